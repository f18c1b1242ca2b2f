package io.quorate.sql.exec.coprocessor;

import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.sql.plan.Fragment;
import io.quorate.sql.row.LongValue;
import io.quorate.sql.row.LongValueReader;
import io.quorate.sql.vector.Column;
import org.jspecify.annotations.Nullable;

/// The references that a region gives in place of long values that the gateway may never need. The
/// result's columns have NULL for them, and the references follow up to the result's end.
///
/// ```
/// given := column (var), row (var), the row's key (bytes), count (var), reference*, index (var)
/// ```
final class GivenReferences {
    private final Fragment.Output.Rows output;
    private final ByteWriter given = new ByteWriter(0);

    GivenReferences(Fragment.Output.Rows output) {
        this.output = output;
    }

    /// Returns the long value of a row if its reference is enough; otherwise null.
    ///
    /// @param column the position of `values` among the result's columns
    @Nullable LongValue unneeded(int column, Column values, int row) {
        return values.unread(row) instanceof LongValue value
                        && !output.needed().includes(output.slots().get(column), value)
                ? value
                : null;
    }

    /// Adds the reference for a column and a row of the result.
    void add(int column, int row, LongValue value) {
        given.putVarInt(column);
        given.putVarInt(row);
        value.writeReference(given);
    }

    int bytes() {
        return given.length();
    }

    void write(ByteWriter out) {
        out.putRaw(given.backingArray(), 0, given.length());
    }

    /// Puts the references that [#write] wrote into the result's columns.
    static void read(ByteReader in, Column[] columns, LongValueReader reader) {
        while (in.remaining() > 0) {
            Column column = columns[in.getVarInt()];
            column.set(in.getVarInt(), LongValue.readReference(in, reader, column.type()));
        }
    }
}

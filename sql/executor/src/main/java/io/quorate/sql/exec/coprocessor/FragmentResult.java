package io.quorate.sql.exec.coprocessor;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.error.InternalErrors;
import io.quorate.sql.row.LongValueReader;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.vector.Column;
import io.quorate.sql.vector.ColumnCodec;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a fragment made of some rows: columns of equal length, and for groups the states of their
/// accumulators behind them, group by group. Rows have their [GivenReferences] there.
public final class FragmentResult {
    /// The only byte of the result where the gateway has to compute the rows itself.
    static final int GAVE_UP = 0;

    static final int MADE = 1;

    private final long rowsRead;
    private final int count;
    private final Column[] columns;
    private final ByteReader states;

    private FragmentResult(long rowsRead, int count, Column[] columns, ByteReader states) {
        this.rowsRead = rowsRead;
        this.count = count;
        this.columns = columns;
        this.states = states;
    }

    /// @param types of the columns
    /// @return null where the region gave up
    public static @Nullable FragmentResult read(List<SqlType> types, ByteSlice bytes) {
        ByteReader in = new ByteReader(bytes);
        int kind = in.getByte();
        if (kind == CountingRun.MARKER) {
            in.getVarLong();
            kind = in.getByte();
        }
        if (kind == GAVE_UP) {
            if (in.remaining() > 0) {
                throw InternalErrors.ofTrace(in.getString());
            }
            return null;
        }
        long rowsRead = in.getVarLong();
        int count = in.getVarInt();
        Column[] columns = new Column[types.size()];
        for (int i = 0; i < columns.length; i++) {
            columns[i] = ColumnCodec.read(types.get(i), count, in);
        }
        return new FragmentResult(rowsRead, count, columns, in);
    }

    /// How many rows the region examined for a result; 0 unless the program asked for the count.
    public static long keysRead(ByteSlice bytes) {
        ByteReader in = new ByteReader(bytes);
        return in.getByte() == CountingRun.MARKER ? in.getVarLong() : 0;
    }

    /// The result of a run that met a bug.
    static ByteSlice failed(String trace) {
        ByteWriter out = new ByteWriter();
        out.putByte(GAVE_UP);
        out.putString(trace);
        return out.toSlice();
    }

    static ByteWriter begin(long rowsRead, Column[] columns, int count) {
        ByteWriter out = header(rowsRead, count, 256);
        for (Column column : columns) {
            ColumnCodec.write(column, count, out);
        }
        return out;
    }

    /// What precedes the columns.
    static ByteWriter header(long rowsRead, int count, int capacityBytes) {
        ByteWriter out = new ByteWriter(capacityBytes);
        out.putByte(MADE);
        out.putVarLong(rowsRead);
        out.putVarInt(count);
        return out;
    }

    /// How many rows passed the filter.
    public long rowsRead() {
        return rowsRead;
    }

    /// How many rows or groups.
    public int count() {
        return count;
    }

    public Column[] columns() {
        return columns;
    }

    /// Puts the references to long values into the columns. Called once, for a result of rows.
    public void placeLongValues(LongValueReader reader) {
        GivenReferences.read(states, columns, reader);
    }

    /// Stands on the states of the first group's accumulators.
    public ByteReader states() {
        return states;
    }
}

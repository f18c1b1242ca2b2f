package io.quorate.sql.exclusion;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.ErrorObject;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.exclusion.ExclusionIndex.Entry;
import io.quorate.sql.row.LongValueReader;
import io.quorate.sql.stored.Deparser;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.encoding.TypeText;
import io.quorate.txn.internal.StatementAccess;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Two rows that violate an exclusion constraint.
public final class Conflict {
    private final ExclusionIndex index;
    private final Entry first;
    private final Entry second;

    /// What it takes to show a row's values. They are read from the row, since a key drops the scale of a number.
    ///
    /// @param hiddenColumns computes a row's index expressions
    public record Display(
            StatementAccess statement,
            Consumer<@Nullable Object[]> hiddenColumns,
            Schema schema,
            SessionFormat format) {}

    Conflict(ExclusionIndex index, Entry first, Entry second) {
        this.index = index;
        this.first = first;
        this.second = second;
    }

    Entry first() {
        return first;
    }

    Entry second() {
        return second;
    }

    /// The error of a schema change.
    public QuorateException ofExistingRows(Display display) {
        return error("could not create exclusion constraint", detail(display))
                .withRedactedDetail("Key conflicts exist.");
    }

    /// Names both rows.
    public String detail(Display display) {
        return "Key %s conflicts with key %s."
                .formatted(describe(first, display), describe(second, display));
    }

    /// The error of a writer.
    ///
    /// @param isFirstNew which of the two rows was written later
    QuorateException ofNewRow(boolean isFirstNew, Display display) {
        return error(
                        "conflicting key value violates exclusion constraint",
                        "Key %s conflicts with existing key %s."
                                .formatted(
                                        describe(isFirstNew ? first : second, display),
                                        describe(isFirstNew ? second : first, display)))
                .withRedactedDetail("Key conflicts with existing key.");
    }

    private QuorateException error(String message, String detail) {
        TableDescriptor table = index.rows().table();
        String name = index.descriptor().name();
        return new QuorateException(ErrorCode.EXCLUSION_VIOLATION, message + " \"" + name + "\"")
                .withDetail(detail)
                .withObject(ErrorObject.ofConstraint(table.schema(), table.name(), name));
    }

    private String describe(Entry entry, Display display) {
        TableDescriptor table = index.rows().table();
        ByteSlice stored = display.statement().get(entry.rowKey());
        if (stored == null) {
            // This transaction deleted an older version of the row, so it cannot commit.
            throw new QuorateException(
                            ErrorCode.SERIALIZATION_FAILURE,
                            "a row was changed by another transaction since it was read")
                    .withHint("Run the transaction again.");
        }
        @Nullable Object[] row =
                index.rows()
                        .decode(entry.rowKey(), stored, LongValueReader.of(display.statement()));
        display.hiddenColumns().accept(row);
        StringJoiner names = new StringJoiner(", ", "(", ")");
        StringJoiner values = new StringJoiner(", ", "(", ")");
        for (int position : table.positionsOf(index.descriptor().asDeclared())) {
            ColumnDescriptor column = table.columns().get(position);
            Object value = row[position];
            names.add(
                    Deparser.label(
                            column,
                            table,
                            display.schema(),
                            List.of(Schema.PUBLIC),
                            display.format()));
            values.add(
                    value == null
                            ? "null"
                            : TypeText.encode(column.type(), value, display.format()));
        }
        return names + "=" + values;
    }
}

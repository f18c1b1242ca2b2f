package io.quorate.sql.exec.constraint;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.ErrorObject;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.row.Keys;
import io.quorate.sql.row.TableRows;
import io.quorate.sql.stored.Deparser;
import io.quorate.sql.type.LazyValue;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.encoding.TypeText;
import io.quorate.txn.api.DuplicateError;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The error if the key of a new row exists in an index, made from what was to be written there.
public record DuplicateKey(
        TableRows rows, IndexDescriptor index, SessionFormat format, Schema schema)
        implements DuplicateError {
    /// The hint for a [deferrable row key][IndexDescriptor#isDeferrableRowKey].
    public static final String REINDEX_HINT =
            "This primary key has the format of an earlier release. REINDEX INDEX converts it, so that it can be deferred.";

    @Override
    public QuorateException of(ByteSlice key, ByteSlice value) {
        TableDescriptor table = rows.table();
        @Nullable Object[] row =
                index.equals(table.primary())
                        ? rows.decodePrimaryKey(key, value)
                        : rows.decodeEntry(index, key, value);
        return error(table, index, row, format, schema);
    }

    /// Compares `rows` first, which tells tables apart at once. The write buffer calls this for each row.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof DuplicateKey that
                && rows.equals(that.rows)
                && Objects.equals(index, that.index)
                && Objects.equals(format, that.format)
                && Objects.equals(schema, that.schema);
    }

    @Override
    public int hashCode() {
        return Objects.hash(rows, index, format, schema);
    }

    /// Returns the error for the entries of the deferrable key whose index has `key`; null if there is no such index.
    public static @Nullable DuplicateError ofDeferrable(
            ByteSlice key, SessionFormat format, Schema schema) {
        for (TableDescriptor table : schema.tables()) {
            for (IndexDescriptor index : table.secondary()) {
                if (index.isDistinct()
                        && index.deferral().isDeferrable()
                        && !table.isPartitioned()
                        && Keys.ofIndex(table, index).contains(key)) {
                    TableRows rows = new TableRows(table);
                    return rows.tellsColumnsOf(index)
                            ? new DuplicateKey(rows, index, format, schema)
                            : (_, _) -> violation(table, index);
                }
            }
        }
        return null;
    }

    private static QuorateException violation(TableDescriptor table, IndexDescriptor index) {
        return new QuorateException(
                        ErrorCode.UNIQUE_VIOLATION,
                        "duplicate key value violates unique constraint \"" + index.name() + "\"")
                .withObject(ErrorObject.ofConstraint(table.schema(), table.name(), index.name()));
    }

    /// For an index whose entries do not tell the values of its columns.
    @SuppressWarnings("ArrayRecordComponent") // Two are equal only if they share the row.
    public record OfColumns(
            TableDescriptor table,
            IndexDescriptor index,
            @Nullable Object[] row,
            SessionFormat format,
            Schema schema)
            implements DuplicateError {
        @Override
        public QuorateException of(ByteSlice key, ByteSlice value) {
            return error(table, index, row, format, schema);
        }
    }

    public static QuorateException error(
            TableDescriptor table,
            IndexDescriptor index,
            @Nullable Object[] row,
            SessionFormat format,
            Schema schema) {
        List<String> names = new ArrayList<>();
        List<String> values = new ArrayList<>();
        for (int position : table.positionsOf(index)) {
            names.add(
                    Deparser.label(
                            table.columns().get(position),
                            table,
                            schema,
                            List.of(Schema.PUBLIC),
                            format));
            values.add(shown(table, position, row, format));
        }
        QuorateException error =
                violation(table, index)
                        .withDetail(
                                "Key ("
                                        + String.join(", ", names)
                                        + ")=("
                                        + String.join(", ", values)
                                        + ") already exists.");
        return index.isDeferrableRowKey() ? error.withHint(REINDEX_HINT) : error;
    }

    public static String shown(
            TableDescriptor table, int position, @Nullable Object[] row, SessionFormat format) {
        Object value = LazyValue.resolve(row[position]);
        return value == null
                ? "null"
                : TypeText.encode(table.columns().get(position).type(), value, format);
    }
}

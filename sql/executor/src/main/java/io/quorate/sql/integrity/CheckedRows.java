package io.quorate.sql.integrity;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.row.LongReference;
import io.quorate.sql.row.LongValueReader;
import io.quorate.sql.row.TableRows;
import io.quorate.sql.stored.Deparser;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.cast.Casts;
import io.quorate.sql.type.encoding.TypeText;
import java.util.HexFormat;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Decodes stored rows and verifies what can be told from a row alone.
///
/// @param revalidation as in [TableCheck#run]
record CheckedRows(
        TableRows rows,
        LongValueReader longValues,
        UnaryOperator<@Nullable Object[]> revalidation,
        SessionFormat format,
        Schema schema) {

    /// @param values with the hidden columns of indexes
    record Row(ByteSlice key, @Nullable Object[] values, int storedBytes) {}

    TableDescriptor table() {
        return rows.table();
    }

    /// Decodes a row and computes its hidden columns, without verifying it.
    Row compute(ByteSlice key, ByteSlice value) {
        return new Row(
                key, revalidation.apply(rows.decode(key, value, longValues)), sizeOf(key, value));
    }

    Row read(ByteSlice key, ByteSlice value) {
        Row stored;
        try {
            stored = new Row(key, rows.decode(key, value, longValues), sizeOf(key, value));
        } catch (CorruptBytes cause) {
            throw corrupt("a row cannot be decoded: " + cause.getMessage())
                    .withDetail("Row " + hex(key) + ".");
        }
        Row computed = new Row(key, revalidate(stored), stored.storedBytes());
        List<ColumnDescriptor> columns = table().visibleColumns();
        for (int i = 0; i < columns.size(); i++) {
            ColumnDescriptor column = columns.get(i);
            // A materialized view is restored from its query, so its modifiers limit nothing.
            if (table().query() == null && !Casts.fitsModifier(column.type(), stored.values()[i])) {
                throw corrupt(
                                "a value of column \"%s\" does not fit its type %s"
                                        .formatted(column.name(), column.type().format()),
                                stored)
                        .withHint(
                                "Widen the column with ALTER TABLE ... ALTER COLUMN ... TYPE, or correct the value.");
            }
            if (column.isGenerated()
                    && differ(column.type(), stored.values()[i], computed.values()[i])) {
                throw corrupt(
                        "generated column \"" + column.name() + "\" differs from its expression",
                        stored);
            }
        }
        if (!table().hasHiddenRowId() && !rows.rowKey(stored.values()).equals(key)) {
            throw corrupt("a row is stored under the wrong key", stored);
        }
        return computed;
    }

    private static int sizeOf(ByteSlice key, ByteSlice value) {
        return Math.clamp(key.length() + LongReference.wholeBytes(value), 0, Integer.MAX_VALUE);
    }

    private @Nullable Object[] revalidate(Row stored) {
        try {
            return revalidation.apply(stored.values());
        } catch (QuorateException error) {
            if (error.code().fault() == ErrorCode.Fault.DATA) {
                throw corrupt(error.message(), stored).withObject(error.object());
            }
            throw error;
        }
    }

    private static boolean differ(SqlType type, @Nullable Object left, @Nullable Object right) {
        if (left == null || right == null) {
            return left != right;
        }
        // As text, because not every type has an equality.
        return !TypeText.encode(type, left, SessionFormat.DEFAULT)
                .equals(TypeText.encode(type, right, SessionFormat.DEFAULT));
    }

    QuorateException corrupt(String problem, Row row) {
        return corrupt(problem).withDetail("Row " + identify(row) + ".");
    }

    QuorateException corrupt(String problem) {
        return new QuorateException(
                ErrorCode.DATA_CORRUPTED,
                "table \"" + table().name() + "\" is inconsistent: " + problem);
    }

    /// The primary key, or all columns of a table without one.
    String identify(Row row) {
        return describe(
                table().hasHiddenRowId()
                        ? IntStream.range(0, table().visibleColumns().size()).toArray()
                        : table().positionsOf(table().primary()),
                row.values());
    }

    /// `(a, b)=(1, 2)`.
    String describe(int[] positions, @Nullable Object[] values) {
        StringJoiner names = new StringJoiner(", ", "(", ")");
        StringJoiner texts = new StringJoiner(", ", "(", ")");
        for (int position : positions) {
            ColumnDescriptor column = table().columns().get(position);
            Object value = values[position];
            names.add(Deparser.label(column, rows.table(), schema, List.of(Schema.PUBLIC), format));
            // An index entry may have a sort key in place of its string.
            SqlType type =
                    value instanceof ByteSlice && column.type().kind().isString()
                            ? SqlType.BYTEA
                            : column.type();
            texts.add(value == null ? "null" : TypeText.encode(type, value, format));
        }
        return names + "=" + texts;
    }

    static String hex(ByteSlice key) {
        return "\\x" + HexFormat.of().formatHex(key.toByteArray());
    }
}

package io.quorate.sql.session.forward;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.plan.PhysicalPlan;
import io.quorate.sql.session.prepared.StatementHandle;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.encoding.ValueEncoding;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Rows and parameters as bytes, between nodes that agree on their types. A value is its length plus one and its
/// [ValueEncoding]; NULL is 0.
public final class RowBytes {
    private final List<SqlType> types;
    private final ByteWriter rows = new ByteWriter();
    private final ByteWriter value = new ByteWriter();
    private int count;

    public RowBytes(List<SqlType> types) {
        this.types = types;
    }

    static boolean supports(List<SqlType> types) {
        for (SqlType type : types) {
            if (!supports(type)) {
                return false;
            }
        }
        return true;
    }

    /// False for the types that cannot be stored, such as an anonymous record.
    private static boolean supports(SqlType type) {
        return switch (type.kind()) {
            case PSEUDO -> false;
            case RECORD ->
                    type.hasKnownFields()
                            && type.fields().stream().allMatch(field -> supports(field.type()));
            case ARRAY -> type.element() != null && supports(type.element());
            default -> true;
        };
    }

    public static List<SqlType> typesOf(PhysicalPlan plan) {
        List<SqlType> types = new ArrayList<>(plan.columns().size());
        for (OutputColumn column : plan.columns()) {
            types.add(column.type());
        }
        return types;
    }

    public static List<SqlType> typesOf(StatementHandle utility) {
        List<OutputColumn> columns = utility.outputs();
        return columns == null ? List.of() : columns.stream().map(OutputColumn::type).toList();
    }

    public static List<Integer> oidsOf(List<SqlType> types) {
        List<Integer> oids = new ArrayList<>(types.size());
        for (SqlType type : types) {
            oids.add(type.oid());
        }
        return oids;
    }

    public void add(@Nullable Object[] row) {
        for (int i = 0; i < types.size(); i++) {
            Object field = row[i];
            if (field == null) {
                rows.putVarInt(0);
            } else {
                value.clear();
                ValueEncoding.encode(types.get(i), field, value);
                rows.putVarInt(value.length() + 1);
                rows.putRaw(value.backingArray(), 0, value.length());
            }
        }
        count++;
    }

    public int count() {
        return count;
    }

    public int length() {
        return rows.length();
    }

    /// After the last row.
    public ByteSlice bytes() {
        return rows.intoSlice();
    }

    public static Iterator<@Nullable Object[]> read(
            List<SqlType> types, int count, ByteSlice bytes) {
        ByteReader in = new ByteReader(bytes);
        return new Iterator<>() {
            private int left = count;

            @Override
            public boolean hasNext() {
                return left > 0;
            }

            @Override
            public @Nullable Object[] next() {
                left--;
                @Nullable Object[] row = new Object[types.size()];
                for (int i = 0; i < row.length; i++) {
                    int length = in.getVarInt() - 1;
                    row[i] =
                            length < 0
                                    ? null
                                    : ValueEncoding.decode(types.get(i), in.getRaw(length));
                }
                return row;
            }
        };
    }
}

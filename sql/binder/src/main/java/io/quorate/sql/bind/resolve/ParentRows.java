package io.quorate.sql.bind.resolve;

import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.type.Coercion;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypedDatum;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Converts the row of a partition or inheritor to the row type of a table above it. Columns correspond by name.
public final class ParentRows {
    private ParentRows() {}

    /// The row types that a type converts to, the nearest first.
    public static List<SqlType> typesAbove(SqlType type, Schema schema) {
        TableDescriptor table = type.fields().isEmpty() ? null : schema.table(type.oid());
        return table == null
                ? List.of()
                : Hierarchy.ancestors(table, schema).stream()
                        .map(each -> each.rowType().type())
                        .toList();
    }

    /// Null unless the target is one of the types above the source.
    static @Nullable Coercion find(SqlType source, SqlType target, Schema schema) {
        if (typesAbove(source, schema).stream().noneMatch(target::sameTypeAs)) {
            return null;
        }
        List<String> names = source.fields().stream().map(SqlType.Field::name).toList();
        return new ByName(
                target.fields(),
                target.fields().stream().map(field -> names.indexOf(field.name())).toList());
    }

    /// @param positions of the fields in the child's row
    private record ByName(List<SqlType.Field> fields, List<Integer> positions) implements Coercion {
        @Override
        public boolean isIdentity() {
            return false;
        }

        @Override
        public boolean dependsOnSession() {
            return false;
        }

        @Override
        public @Nullable Object apply(@Nullable Object value, SessionFormat format) {
            if (!(value instanceof List<?> child)) {
                return null;
            }
            List<TypedDatum> row = new ArrayList<>(fields.size());
            for (SqlType.Field field : fields) {
                TypedDatum datum = (TypedDatum) child.get(positions.get(row.size()));
                row.add(new TypedDatum(field.name(), field.type(), datum.value()));
            }
            return row;
        }
    }
}

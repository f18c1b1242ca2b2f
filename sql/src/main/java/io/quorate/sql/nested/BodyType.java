package io.quorate.sql.nested;

import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.type.RowTypes;
import io.quorate.sql.type.SqlType;
import java.util.List;

/// The type of a variable.
///
/// @param type for a domain, its base type
/// @param domain its oid; 0 for none
/// @param fields of a row; empty for other types, and for `record`
public record BodyType(SqlType type, long domain, List<OutputColumn> fields) {
    public static BodyType of(SqlType type) {
        return of(type, 0);
    }

    public static BodyType of(SqlType type, long domain) {
        List<RowTypes.Field> fields = RowTypes.fieldsOf(type);
        return new BodyType(
                type,
                domain,
                fields == null
                        ? List.of()
                        : fields.stream()
                                .map(field -> OutputColumn.computed(field.name(), field.type()))
                                .toList());
    }

    /// False for `record` and for types that are no rows.
    public boolean hasKnownFields() {
        return !fields.isEmpty() || type.hasKnownFields();
    }

    public static BodyType of(OutputColumn column) {
        return column.declared().fields().isEmpty()
                ? of(column.type(), column.declared().domain())
                : new BodyType(column.type(), 0, column.declared().fields());
    }
}

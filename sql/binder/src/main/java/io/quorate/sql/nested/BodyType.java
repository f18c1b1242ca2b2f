package io.quorate.sql.nested;

import io.quorate.sql.algebra.DeclaredType;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.catalog.DeclaredDomains;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.type.RowTypes;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.collation.Collation;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The type of a variable.
///
/// @param type for a domain, its base type
/// @param domain its [declared oid][DeclaredDomains]
/// @param fields of a row; empty for other types, and for `record`
/// @param collation null for the default; see also [#hidingLocales]
public record BodyType(
        SqlType type, long domain, List<OutputColumn> fields, @Nullable Collation collation) {
    public BodyType(SqlType type, long domain, List<OutputColumn> fields) {
        this(type, domain, fields, null);
    }

    /// With its domain's collation, and the domains and collations of its fields.
    public static BodyType of(SqlType type, long domain, Schema schema) {
        return new BodyType(
                type,
                domain,
                DeclaredType.PLAIN.fieldsOf(type, schema),
                DeclaredDomains.collationOf(domain, schema));
    }

    /// Unchanged for null, and if the type has no collation.
    public BodyType under(@Nullable Collation newCollation) {
        return newCollation == null || !Collation.appliesTo(type)
                ? this
                : new BodyType(type, domain, fields, newCollation);
    }

    /// Marks an anonymous record, or an array of them, as one whose fields may have collations that
    /// are not known. Such a type has no collation of its own, so the default one is the mark.
    public BodyType hidingLocales(boolean hides) {
        return hides && DeclaredType.isAnonymous(type)
                ? new BodyType(type, domain, fields, Collation.DEFAULT)
                : this;
    }

    public boolean hidesLocales() {
        return collation != null && DeclaredType.isAnonymous(type);
    }

    /// Without its fields.
    public DeclaredType declared() {
        return hidesLocales() ? DeclaredType.OPAQUE : DeclaredType.of(domain, collation);
    }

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
        return column.declared().fields().isEmpty() || column.type().isArray()
                ? of(column.type(), column.declared().domain())
                        .under(column.declared().collation().result())
                        .hidingLocales(
                                column.declared().hidesLocale()
                                        && !column.declared().equals(DeclaredType.DYNAMIC))
                : new BodyType(column.type(), 0, column.declared().fields());
    }
}

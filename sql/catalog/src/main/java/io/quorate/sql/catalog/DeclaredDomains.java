package io.quorate.sql.catalog;

import io.quorate.sql.catalog.TypeDescriptor.CompositeType;
import io.quorate.sql.catalog.TypeDescriptor.DomainType;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.Types;
import io.quorate.sql.type.collation.Collation;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Finds the domains of a value and of its parts. A value's [SqlType] has base types only. Beside it, columns, attributes and
/// variables keep a *declared* oid: that of a domain, that of the array type of a domain, or 0.
public final class DeclaredDomains {
    private DeclaredDomains() {}

    /// A field of a row, or all elements of an array.
    ///
    /// @param field its position, or [#ELEMENTS]
    public record Part(int field, SqlType type, long declared) {
        public static final int ELEMENTS = -1;
    }

    /// The declared oid of a written type.
    ///
    /// @param made null for a built-in type
    public static long oidOf(@Nullable TypeDescriptor made, boolean isArray) {
        if (!(made instanceof DomainType)) {
            return 0;
        }
        return isArray ? made.arrayOid() : made.oid();
    }

    /// The declared oid of the type with this oid.
    public static long oidOf(long typeOid, Schema schema) {
        return schema.domain(typeOid) == null && ofElements(typeOid, schema) == null ? 0 : typeOid;
    }

    /// Null unless the oid is that of an array of a domain.
    public static @Nullable DomainType ofElements(long oid, Schema schema) {
        return oid != 0
                        && Types.byOid((int) oid) == null
                        && schema.typeOfElements(oid) instanceof DomainType domain
                ? domain
                : null;
    }

    /// The collation of a domain, which is also that of its array type; null for the default and for other types.
    public static @Nullable Collation collationOf(long declared, Schema schema) {
        DomainType own = schema.domain(declared);
        DomainType domain = own == null ? ofElements(declared, schema) : own;
        return domain == null ? null : domain.collation();
    }

    /// Empty unless it is an array or a row of a named type.
    public static List<Part> partsOf(SqlType type, long declared, Schema schema) {
        SqlType element = type.element();
        if (type.kind() == TypeKind.ARRAY && element != null) {
            DomainType own = schema.domain(declared);
            long array = own == null ? declared : own.chain(schema).getFirst().domain();
            return List.of(
                    new Part(Part.ELEMENTS, element, oidOf(ofElements(array, schema), false)));
        }
        if (!type.hasKnownFields()
                || !(schema.typeOrRowType(type.oid()) instanceof CompositeType composite)) {
            return List.of();
        }
        List<Part> parts = new ArrayList<>();
        for (SqlType.Field field : type.fields()) {
            parts.add(new Part(parts.size(), field.type(), composite.domainOf(field.number())));
        }
        return parts;
    }

    /// The domains that the value as a whole is of, innermost first.
    public static List<DomainType> ofWhole(long declared, Schema schema) {
        DomainType own = schema.domain(declared);
        return own == null ? List.of() : own.chain(schema);
    }

    /// The domains of its parts, at any depth.
    public static List<DomainType> ofParts(SqlType type, long declared, Schema schema) {
        List<DomainType> found = new ArrayList<>();
        for (Part part : partsOf(type, declared, schema)) {
            found.addAll(ofWhole(part.declared(), schema));
            found.addAll(ofParts(part.type(), part.declared(), schema));
        }
        return found;
    }
}

package io.quorate.sql.type;

import java.util.List;

/// The types that extensions provide. PostgreSQL has no fixed oids for them; these are stored in descriptors.
public final class ExtensionTypes {
    public static final SqlType HSTORE = custom(13_710, "hstore");
    public static final SqlType LTREE = custom(14_200, "ltree");
    public static final SqlType LQUERY = custom(14_203, "lquery");
    public static final SqlType LTXTQUERY = custom(14_206, "ltxtquery");
    public static final SqlType VECTOR = custom(14_400, "vector");
    public static final SqlType HALFVEC = custom(14_403, "halfvec");

    public static final SqlType QUERY_INT = custom(14_700, "query_int");

    public static final List<SqlType> ALL =
            List.of(SqlType.CITEXT, HSTORE, LTREE, LQUERY, LTXTQUERY, VECTOR, HALFVEC, QUERY_INT);

    private ExtensionTypes() {}

    private static SqlType custom(int oid, String name) {
        return new SqlType(
                oid,
                name,
                TypeKind.CUSTOM,
                TypeCategory.USER,
                false,
                -1,
                oid + 1,
                null,
                Typmods.NONE);
    }

    /// The name of the extension that provides one of these types.
    public static String extensionOf(SqlType type) {
        if (isVector(type)) {
            return VECTOR.name();
        }
        if (type.sameTypeAs(QUERY_INT)) {
            return "intarray";
        }
        return isQuery(type) ? LTREE.name() : type.name();
    }

    public static boolean isVector(SqlType type) {
        return type.sameTypeAs(VECTOR) || type.sameTypeAs(HALFVEC);
    }

    /// Whether the type of this oid, which is not built in, takes a modifier. The others ignore one that is written.
    public static boolean takesModifier(long oid) {
        return oid == VECTOR.oid() || oid == HALFVEC.oid();
    }

    /// Such a type has neither equality nor order.
    public static boolean isQuery(SqlType type) {
        return type.sameTypeAs(LQUERY) || type.sameTypeAs(LTXTQUERY) || type.sameTypeAs(QUERY_INT);
    }

    public static boolean has(long oid) {
        return ALL.stream().anyMatch(type -> type.oid() == oid);
    }
}

package io.quorate.sql.type;

import java.util.List;

/// The types that extensions provide. PostgreSQL has no fixed oids for them; these are stored in descriptors.
public final class ExtensionTypes {
    public static final SqlType HSTORE =
            new SqlType(
                    13_710,
                    "hstore",
                    TypeKind.CUSTOM,
                    TypeCategory.USER,
                    false,
                    -1,
                    13_711,
                    null,
                    Typmods.NONE);

    /// Each has the name of its extension.
    public static final List<SqlType> ALL = List.of(SqlType.CITEXT, HSTORE);

    private ExtensionTypes() {}

    public static boolean has(long oid) {
        return ALL.stream().anyMatch(type -> type.oid() == oid);
    }
}

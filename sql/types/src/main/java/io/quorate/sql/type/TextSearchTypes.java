package io.quorate.sql.type;

import java.util.List;

/// The types of documents and queries in text search.
public final class TextSearchTypes {
    public static final SqlType TSVECTOR = type(3614, "tsvector", 3643);
    public static final SqlType TSQUERY = type(3615, "tsquery", 3645);

    private TextSearchTypes() {}

    static List<SqlType> all() {
        return List.of(TSVECTOR, TSQUERY);
    }

    private static SqlType type(int oid, String name, int arrayOid) {
        return new SqlType(
                oid,
                name,
                TypeKind.CUSTOM,
                TypeCategory.USER,
                false,
                -1,
                arrayOid,
                null,
                Typmods.NONE);
    }
}

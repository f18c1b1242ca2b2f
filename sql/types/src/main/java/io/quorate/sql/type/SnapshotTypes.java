package io.quorate.sql.type;

import java.util.List;

/// The types of snapshots of transaction ids. They differ only in their names, and have no order.
public final class SnapshotTypes {
    public static final SqlType PG_SNAPSHOT = type(5038, "pg_snapshot", 5039);
    public static final SqlType TXID_SNAPSHOT = type(2970, "txid_snapshot", 2949);

    private SnapshotTypes() {}

    public static boolean contains(SqlType type) {
        return type.sameTypeAs(PG_SNAPSHOT) || type.sameTypeAs(TXID_SNAPSHOT);
    }

    static List<SqlType> all() {
        return List.of(PG_SNAPSHOT, TXID_SNAPSHOT);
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

package io.quorate.sql.catalog;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TextSearchTypes;
import java.util.Set;

/// Keeps built-in types out of the catalog until every node can read a descriptor that names them.
public final class TypeVersions {
    private static final int CLUSTER_VERSION = 3;

    /// The types that came with [#CLUSTER_VERSION].
    private static final Set<Integer> LATER =
            Set.of(
                    TextSearchTypes.TSVECTOR.oid(),
                    TextSearchTypes.TSQUERY.oid(),
                    SqlType.REGCONFIG.oid(),
                    SqlType.REGDICTIONARY.oid());

    private TypeVersions() {}

    public static void check(TableDescriptor table, int clusterVersion) {
        if (clusterVersion < CLUSTER_VERSION) {
            table.columns().forEach(column -> check(column.type()));
        }
    }

    public static void check(ViewDescriptor view, int clusterVersion) {
        if (clusterVersion < CLUSTER_VERSION) {
            view.columns().forEach(column -> check(column.type()));
        }
    }

    public static void check(TypeDescriptor type, int clusterVersion) {
        if (clusterVersion < CLUSTER_VERSION) {
            check(type.type());
        }
    }

    public static void check(Catalog catalog, int clusterVersion) {
        catalog.scopes()
                .values()
                .forEach(objects -> {
                    objects.tables().values().forEach(table -> check(table, clusterVersion));
                    objects.views().values().forEach(view -> check(view, clusterVersion));
                    objects.types().values().forEach(type -> check(type, clusterVersion));
                });
    }

    private static void check(SqlType type) {
        SqlType element = type.element();
        if (element != null) {
            check(element);
        } else if (type.hasKnownFields()) {
            type.fields().forEach(field -> check(field.type()));
        } else if (LATER.contains(type.oid())) {
            throw new QuorateException(
                            ErrorCode.FEATURE_NOT_SUPPORTED,
                            "type " + type.name() + " needs cluster version " + CLUSTER_VERSION)
                    .withHint("Upgrade all nodes first.");
        }
    }
}

package io.quorate.sql.catalog;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.version.ClusterFeature;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TextSearchTypes;
import io.quorate.sql.type.Types;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Keeps built-in types, their constants and their trigger functions out of the catalog until every node can read a
/// descriptor that has them.
public final class TypeVersions {

    /// The types that came with [ClusterFeature#BUILT_INS_3].
    private static final Set<Integer> LATER =
            Set.of(
                    TextSearchTypes.TSVECTOR.oid(),
                    TextSearchTypes.TSQUERY.oid(),
                    SqlType.REGCONFIG.oid(),
                    SqlType.REGDICTIONARY.oid());

    /// A constant in bound SQL, up to the oid of its type.
    private static final Pattern CONSTANT = Pattern.compile("pg_bound\\.constant\\((\\d{1,9}),");

    private TypeVersions() {}

    public static void check(TableDescriptor table, int clusterVersion) {
        if (!ClusterFeature.BUILT_INS_3.isActiveAt(clusterVersion)) {
            for (ColumnDescriptor column : table.columns()) {
                check(column.type());
                checkConstants(column.defaultSql());
            }
            table.checks().forEach(check -> checkConstants(check.expressionSql()));
            table.triggers().forEach(TypeVersions::check);
            if (table.partitioning() != null) {
                table.partitioning().allKeys().forEach(TypeVersions::checkConstants);
            }
            if (table.query() != null) {
                checkConstants(table.query().definition().sql());
            }
        }
    }

    public static void check(ViewDescriptor view, int clusterVersion) {
        if (!ClusterFeature.BUILT_INS_3.isActiveAt(clusterVersion)) {
            check(view.asTable(), clusterVersion);
            checkConstants(view.query().sql());
        }
    }

    public static void check(TypeDescriptor type, int clusterVersion) {
        if (!ClusterFeature.BUILT_INS_3.isActiveAt(clusterVersion)) {
            check(type.type());
            if (type instanceof TypeDescriptor.DomainType domain) {
                checkConstants(domain.defaultSql());
                domain.checks().forEach(check -> checkConstants(check.expressionSql()));
            }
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

    /// Any other trigger needs a user's function, which has a check of its own.
    private static void check(TriggerDescriptor trigger) {
        BuiltInTrigger function = BuiltInTrigger.of(trigger);
        if (function != null) {
            throw clusterTooOld(function.sqlName());
        }
    }

    private static void checkConstants(@Nullable String sql) {
        if (sql == null) {
            return;
        }
        for (Matcher constant = CONSTANT.matcher(sql); constant.find(); ) {
            SqlType type = Types.builtIn(Integer.parseInt(constant.group(1)));
            if (type != null) {
                check(type);
            }
        }
    }

    /// Throws if it is or contains a type that came with [ClusterFeature#BUILT_INS_3].
    public static void check(SqlType type) {
        SqlType element = type.element();
        if (element != null) {
            check(element);
        } else if (type.hasKnownFields()) {
            type.fields().forEach(field -> check(field.type()));
        } else if (LATER.contains(type.oid())) {
            throw clusterTooOld("type " + type.name());
        }
    }

    public static QuorateException clusterTooOld(String what) {
        return new QuorateException(
                        ErrorCode.FEATURE_NOT_SUPPORTED,
                        what + " needs cluster version " + ClusterFeature.BUILT_INS_3.since())
                .withHint("Upgrade all nodes first.");
    }
}

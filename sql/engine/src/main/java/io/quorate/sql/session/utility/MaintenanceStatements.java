package io.quorate.sql.session.utility;

import io.quorate.common.check.Check;
import io.quorate.common.env.Env;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionClient;
import io.quorate.region.internal.maintenance.Compaction;
import io.quorate.region.internal.maintenance.ReplicaCheck;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.UtilityStatement;
import io.quorate.sql.placement.RegionListing;
import io.quorate.sql.session.state.SessionScope;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import io.quorate.tso.api.ClusterMeta;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// ADMIN CHECK REPLICAS and ADMIN COMPACT. Neither locks a table, or changes what a query sees.
record MaintenanceStatements(
        Env env, ClusterMeta meta, RegionClient regions, SessionScope session) {
    static final List<OutputColumn> CHECK_COLUMNS =
            List.of(
                    OutputColumn.computed("region", SqlType.INT8),
                    OutputColumn.computed("result", SqlType.TEXT),
                    OutputColumn.computed(
                            "nodes",
                            Check.present(SqlType.arrayOf(SqlType.INT4), "integers have arrays")));

    UtilityResult checkReplicas(UtilityStatement.CheckReplicas statement) {
        List<KeyRange> ranges = rangesOf(statement.table());
        List<@Nullable Object[]> rows = new ArrayList<>();
        for (ReplicaCheck.Result result : new ReplicaCheck(env, false).run(regions, ranges)) {
            rows.add(
                    new @Nullable Object[] {
                        result.region().value(),
                        result.outcome().name().toLowerCase(Locale.ROOT),
                        SqlArray.of(
                                SqlType.INT4,
                                result.nodes().stream().map(node -> (long) node.value()).toList())
                    });
        }
        return new UtilityResult.Rows(rows, "ADMIN CHECK REPLICAS");
    }

    /// Returns the command tag.
    String compact(UtilityStatement.Compact statement) {
        Compaction.run(env, meta.nodes(), rangesOf(statement.table()));
        return "ADMIN COMPACT";
    }

    private List<KeyRange> rangesOf(@Nullable QualifiedName table) {
        Schema schema = session.schema();
        return RegionListing.rangesOf(
                table == null ? null : session.requireRelation(table, schema), schema);
    }
}

package io.quorate.sql.system;

import io.quorate.common.check.Check;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SystemView.SystemContext;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.statistics.UsageCounter;
import io.quorate.sql.catalog.statistics.UsageCounter.Kind;
import io.quorate.sql.catalog.statistics.UsageTotals;
import io.quorate.sql.system.pgcatalog.UsageFamily;
import org.jspecify.annotations.Nullable;

/// The `pg_stat_get_…` functions, which give single figures of the views of [UsageFamily].
public record UsageFunctions(SystemContext context) {
    private static final String PREFIX = "pg_stat_get_";

    public static boolean answers(String function) {
        return function.startsWith(PREFIX);
    }

    /// @param oid of a table, an index or a database. An unknown one has counts of 0
    public @Nullable Long call(String function, long oid) {
        Schema schema = context.schema();
        return switch (function.substring(PREFIX.length())) {
            case "live_tuples" -> {
                TableDescriptor table = schema.table(oid);
                yield table == null ? 0 : UsageFamily.liveRows(table);
            }
            case "dead_tuples" -> UsageFamily.DEAD_ROWS;
            case "numscans" ->
                    count(
                            schema.holderOf(oid) instanceof TableDescriptor table
                                            && table.oid() != oid
                                    ? UsageCounter.ofIndex(table.oid(), oid)
                                    : Kind.SEQUENTIAL_SCANS.of(oid));
            case "tuples_inserted" -> count(Kind.INSERTS.of(oid));
            case "tuples_updated" -> count(Kind.UPDATES.of(oid));
            case "tuples_hot_updated" -> count(Kind.HOT_UPDATES.of(oid));
            case "tuples_deleted" -> count(Kind.DELETES.of(oid));
            case "analyze_count" -> ofTables().ofAnalyses(Kind.ANALYSES.of(oid));
            case "autoanalyze_count" -> ofTables().ofAnalyses(Kind.AUTOMATIC_ANALYSES.of(oid));
            case "last_analyze_time" -> UsageFamily.analysisMicros(ofTables(), Kind.LAST_ANALYSIS.of(oid));
            case "last_autoanalyze_time" ->
                    UsageFamily.analysisMicros(ofTables(), Kind.LAST_AUTOMATIC_ANALYSIS.of(oid));
            case "mod_since_analyze" -> {
                TableDescriptor table = schema.table(oid);
                yield table == null ? Long.valueOf(0) : UsageFamily.unanalyzedRows(ofTables(), table);
            }
            case "db_xact_commit" -> count(Kind.COMMITS.of(oid));
            case "db_xact_rollback" -> count(Kind.ROLLBACKS.of(oid));
            case "db_deadlocks" -> count(Kind.DEADLOCKS.of(oid));
            case "db_numbackends" ->
                    context.sessions().get().stream()
                            .filter(each -> each.database() == oid)
                            .count();
            case "db_stat_reset_time" ->
                    UsageFamily.resetMicros(context.usage().apply(Catalog.SHARED), oid);
            default -> throw Check.unreachable("only counted figures are asked for");
        };
    }

    private @Nullable Long count(UsageCounter counter) {
        return (counter.kind().isOfDatabase() ? context.usage().apply(Catalog.SHARED) : ofTables())
                .get(counter);
    }

    private UsageTotals ofTables() {
        return context.usage().apply(context.schema().databaseOid());
    }
}

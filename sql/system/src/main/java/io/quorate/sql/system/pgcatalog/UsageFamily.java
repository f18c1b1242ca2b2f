package io.quorate.sql.system.pgcatalog;

import static io.quorate.sql.catalog.Schema.PG_CATALOG;

import io.quorate.sql.activity.SessionActivity;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.SystemView.SystemContext;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.statistics.UsageCounter;
import io.quorate.sql.catalog.statistics.UsageCounter.Kind;
import io.quorate.sql.catalog.statistics.UsageTotals;
import io.quorate.sql.system.view.RowSet;
import io.quorate.sql.type.datetime.DateTimes;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The `pg_stat` views of databases, tables, indexes and sequences. A figure that is not counted is NULL.
public final class UsageFamily {

    /// No row version waits for a VACUUM.
    public static final long DEAD_ROWS = 0;

    private UsageFamily() {}

    /// The planner's estimate; 0 before the table is first analyzed.
    public static long liveRows(TableDescriptor table) {
        return table.statistics() == null ? 0 : Math.round(table.statistics().rows());
    }

    /// When the counters of a database were last reset, as a `timestamptz`; null if never.
    public static @Nullable Long resetMicros(UsageTotals usage, long database) {
        return timestampOf(usage.resetMillis().get(database));
    }

    /// Returns a counter that holds the time of an ANALYZE, as a `timestamptz`; null if none has run.
    public static @Nullable Long analysisMicros(UsageTotals usage, UsageCounter counter) {
        return timestampOf(usage.ofAnalyses(counter));
    }

    /// Returns the rows that have changed since the last ANALYZE; null if they are not counted.
    public static @Nullable Long unanalyzedRows(UsageTotals usage, TableDescriptor table) {
        Map<Long, Long> byTable = usage.unanalyzedRows();
        return byTable == null || Schema.isTemporary(table.schema())
                ? null
                : byTable.getOrDefault(table.oid(), 0L);
    }

    private static @Nullable Long timestampOf(@Nullable Long millis) {
        return millis == null || millis == 0 ? null : Long.valueOf(DateTimes.fromWallMillis(millis));
    }

    /// The system relations are computed, so the `sys` views are empty and `all` equals `user`.
    public static void register(Contents contents) {
        contents.ofSession(PG_CATALOG, "pg_stat_database", UsageFamily::databases);
        for (String which : List.of("all", "user")) {
            contents.ofSession(PG_CATALOG, "pg_stat_" + which + "_tables", UsageFamily::tables);
            contents.ofSession(PG_CATALOG, "pg_stat_" + which + "_indexes", UsageFamily::indexes);
            contents.ofSession(
                    PG_CATALOG, "pg_stat_xact_" + which + "_tables", UsageFamily::tablesInTransaction);
            contents.ofSchema(
                    PG_CATALOG,
                    "pg_statio_" + which + "_tables",
                    (schema, rows) -> schema.tables().forEach(table -> rowOf(table, rows)));
            contents.ofSchema(
                    PG_CATALOG,
                    "pg_statio_" + which + "_indexes",
                    (schema, rows) -> forEachIndex(schema, (table, index) -> rowOf(table, index, rows)));
            contents.ofSchema(PG_CATALOG, "pg_statio_" + which + "_sequences", UsageFamily::sequences);
        }
    }

    private static void databases(SystemContext context, RowSet rows) {
        UsageTotals usage = context.usage().apply(Catalog.SHARED);
        Map<Long, Long> sessions =
                context.sessions().get().stream()
                        .collect(
                                Collectors.groupingBy(
                                        SessionActivity::database, Collectors.counting()));
        for (DatabaseDescriptor database : context.schema().catalog().databases()) {
            long oid = database.oid();
            rows.row()
                    .set("datid", oid)
                    .set("datname", database.name())
                    .set("numbackends", sessions.getOrDefault(oid, 0L))
                    .set("xact_commit", usage.get(Kind.COMMITS.of(oid)))
                    .set("xact_rollback", usage.get(Kind.ROLLBACKS.of(oid)))
                    .set("deadlocks", usage.get(Kind.DEADLOCKS.of(oid)))
                    .set("stats_reset", resetMicros(usage, oid));
        }
    }

    private static void tables(SystemContext context, RowSet rows) {
        UsageTotals usage = context.usage().apply(context.schema().databaseOid());
        for (TableDescriptor table : context.schema().tables()) {
            long oid = table.oid();
            scansAndChanges(table, usage, rows)
                    .set("n_live_tup", liveRows(table))
                    .set("n_dead_tup", DEAD_ROWS)
                    .set("n_mod_since_analyze", unanalyzedRows(usage, table))
                    .set("last_analyze", analysisMicros(usage, Kind.LAST_ANALYSIS.of(oid)))
                    .set("last_autoanalyze", analysisMicros(usage, Kind.LAST_AUTOMATIC_ANALYSIS.of(oid)))
                    .set("analyze_count", usage.ofAnalyses(Kind.ANALYSES.of(oid)))
                    .set("autoanalyze_count", usage.ofAnalyses(Kind.AUTOMATIC_ANALYSES.of(oid)))
                    .set("total_analyze_time", millisOf(usage, Kind.ANALYSIS_MICROS.of(oid)))
                    .set("total_autoanalyze_time", millisOf(usage, Kind.AUTOMATIC_ANALYSIS_MICROS.of(oid)));
        }
    }

    private static @Nullable Double millisOf(UsageTotals usage, UsageCounter duration) {
        Long micros = usage.ofAnalyses(duration);
        return micros == null ? null : Double.valueOf(micros / 1e3);
    }

    private static void tablesInTransaction(SystemContext context, RowSet rows) {
        UsageTotals usage = context.transactionUsage().get();
        context.schema().tables().forEach(table -> scansAndChanges(table, usage, rows));
    }

    private static RowSet.Row scansAndChanges(TableDescriptor table, UsageTotals usage, RowSet rows) {
        long oid = table.oid();
        List<UsageCounter> indexes =
                ClassFamily.visibleIndexes(table).stream()
                        .map(index -> UsageCounter.ofIndex(oid, index.oid()))
                        .toList();
        return rowOf(table, rows)
                .set("seq_scan", usage.get(Kind.SEQUENTIAL_SCANS.of(oid)))
                .set("idx_scan", usage.sum(indexes))
                .set("n_tup_ins", usage.get(Kind.INSERTS.of(oid)))
                .set("n_tup_upd", usage.get(Kind.UPDATES.of(oid)))
                .set("n_tup_hot_upd", usage.get(Kind.HOT_UPDATES.of(oid)))
                .set("n_tup_del", usage.get(Kind.DELETES.of(oid)));
    }

    private static void indexes(SystemContext context, RowSet rows) {
        UsageTotals usage = context.usage().apply(context.schema().databaseOid());
        forEachIndex(
                context.schema(),
                (table, index) ->
                        rowOf(table, index, rows)
                                .set("idx_scan", usage.get(UsageCounter.ofIndex(table.oid(), index.oid()))));
    }

    /// Leaves out the indexes of partitioned tables, which would look unused: their partitions' are scanned.
    private static void forEachIndex(Schema schema, BiConsumer<TableDescriptor, IndexDescriptor> action) {
        for (TableDescriptor table : schema.tables()) {
            if (!table.isPartitioned()) {
                ClassFamily.visibleIndexes(table).forEach(index -> action.accept(table, index));
            }
        }
    }

    private static void sequences(Schema schema, RowSet rows) {
        for (SequenceDescriptor sequence : schema.sequences()) {
            rows.row()
                    .set("relid", sequence.oid())
                    .set("schemaname", sequence.schema())
                    .set("relname", sequence.name());
        }
    }

    private static RowSet.Row rowOf(TableDescriptor table, IndexDescriptor index, RowSet rows) {
        return rowOf(table, rows).set("indexrelid", index.oid()).set("indexrelname", index.name());
    }

    private static RowSet.Row rowOf(TableDescriptor table, RowSet rows) {
        return rows.row()
                .set("relid", table.oid())
                .set("schemaname", table.schema())
                .set("relname", table.name());
    }
}

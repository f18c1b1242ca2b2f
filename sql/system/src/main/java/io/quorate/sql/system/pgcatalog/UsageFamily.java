package io.quorate.sql.system.pgcatalog;

import static io.quorate.sql.catalog.Schema.PG_CATALOG;

import io.quorate.sql.activity.SessionActivity;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.DatabaseDescriptor;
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
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The `pg_stat` views of databases, tables and indexes. A figure that is not counted is NULL.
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
        Long millis = usage.resetMillis().get(database);
        return millis == null ? null : (Long) ((millis - DateTimes.EPOCH_SECONDS * 1_000) * 1_000);
    }

    public static void register(Contents contents) {
        contents.ofSession(PG_CATALOG, "pg_stat_database", UsageFamily::databases);
        for (String which : List.of("all", "user")) {
            contents.ofSession(PG_CATALOG, "pg_stat_" + which + "_tables", UsageFamily::tables);
            contents.ofSession(PG_CATALOG, "pg_stat_" + which + "_indexes", UsageFamily::indexes);
            contents.ofSchema(
                    PG_CATALOG,
                    "pg_statio_" + which + "_tables",
                    (schema, rows) -> schema.tables().forEach(table -> rowOf(table, rows)));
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
            List<UsageCounter> indexes =
                    ClassFamily.visibleIndexes(table).stream()
                            .map(index -> UsageCounter.ofIndex(oid, index.oid()))
                            .toList();
            rowOf(table, rows)
                    .set("seq_scan", usage.get(Kind.SEQUENTIAL_SCANS.of(oid)))
                    .set("idx_scan", usage.sum(indexes))
                    .set("n_live_tup", liveRows(table))
                    .set("n_dead_tup", DEAD_ROWS)
                    .set("n_tup_ins", usage.get(Kind.INSERTS.of(oid)))
                    .set("n_tup_upd", usage.get(Kind.UPDATES.of(oid)))
                    .set("n_tup_hot_upd", usage.get(Kind.HOT_UPDATES.of(oid)))
                    .set("n_tup_del", usage.get(Kind.DELETES.of(oid)));
        }
    }

    /// Leaves out the indexes of partitioned tables, which would look unused: their partitions' are scanned.
    private static void indexes(SystemContext context, RowSet rows) {
        UsageTotals usage = context.usage().apply(context.schema().databaseOid());
        for (TableDescriptor table : context.schema().tables()) {
            if (!table.isPartitioned()) {
                for (IndexDescriptor index : ClassFamily.visibleIndexes(table)) {
                    rowOf(table, rows)
                            .set("indexrelid", index.oid())
                            .set("indexrelname", index.name())
                            .set(
                                    "idx_scan",
                                    usage.get(UsageCounter.ofIndex(table.oid(), index.oid())));
                }
            }
        }
    }

    private static RowSet.Row rowOf(TableDescriptor table, RowSet rows) {
        return rows.row()
                .set("relid", table.oid())
                .set("schemaname", table.schema())
                .set("relname", table.name());
    }
}

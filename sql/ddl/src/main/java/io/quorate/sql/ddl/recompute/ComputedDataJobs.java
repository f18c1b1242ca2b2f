package io.quorate.sql.ddl.recompute;

import io.quorate.common.env.Env;
import io.quorate.common.error.QuorateException;
import io.quorate.common.event.Events;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.upgrade.ComputedData;
import io.quorate.sql.ddl.schema.SchemaManager;
import io.quorate.sql.ddl.schema.TableSelection;
import io.quorate.sql.internal.job.JobSource;
import io.quorate.sql.parse.print.Identifiers;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Schedules a [TableRecomputation] for each table that is older than the last correction of a
/// built-in, one table at a time. The catalog is the only durable state, so after a crash any node
/// goes on.
///
/// A table with a problem is examined again and again, so that the problem leaves the cluster's
/// health once a user has mended it. A schema change of the table ends the pause in between.
public final class ComputedDataJobs implements JobSource {
    private static final Logger log = LoggerFactory.getLogger(ComputedDataJobs.class);
    private static final long SECOND_NANOS = 1_000_000_000L;
    private static final long PAUSE_NANOS_MIN = 3 * SECOND_NANOS;
    private static final long RECHECK_NANOS_MIN = 30 * SECOND_NANOS;
    private static final long PAUSE_NANOS_MAX = 3_600 * SECOND_NANOS;

    /// The pause after a check that finds a problem, as a multiple of the check's duration.
    private static final int RECHECK_FACTOR = 20;

    private static final int LISTED_PROBLEMS_MAX = 20;

    private final Env env;
    private final SchemaManager schemas;
    private final YieldingSessions sessions;
    private final TableSelection unfinished = new TableSelection(TableRecomputation::isNeeded);

    /// By the table's oid. Owned by the scheduler's thread.
    private final Map<Long, Schedule> schedules = new TreeMap<>();

    /// When a table is due. The thread of the table's attempt writes the fields.
    private static final class Schedule {
        volatile long dueNanos;

        /// The table's version after the last attempt, whose own rebuilds change it.
        volatile int version;

        volatile long pauseNanos = PAUSE_NANOS_MIN;

        Schedule(TableDescriptor table, long nowNanos) {
            dueNanos = nowNanos;
            version = table.version();
        }

        boolean isDue(TableDescriptor table, long nowNanos) {
            return dueNanos - nowNanos <= 0 || version != table.version();
        }
    }

    public ComputedDataJobs(SchemaManager schemas, YieldingSessions sessions) {
        this.env = schemas.env();
        this.schemas = schemas;
        this.sessions = sessions;
    }

    /// Lists the problems of all databases for the cluster's health.
    ///
    /// @param catalog null if the node has none yet
    public static List<String> problemsIn(@Nullable Catalog catalog) {
        if (catalog == null) {
            return List.of();
        }
        List<String> problems = new ArrayList<>();
        for (TableDescriptor table : catalog.tablesByOid().values()) {
            for (String problem : table.computed().problems()) {
                problems.add(inDatabase(schemaOf(table, catalog), problem));
            }
        }
        int more = problems.size() - LISTED_PROBLEMS_MAX;
        if (more > 0) {
            problems.subList(LISTED_PROBLEMS_MAX, problems.size()).clear();
            problems.add("the upgrade has found " + more + " more such problems");
        }
        return problems;
    }

    static String inDatabase(Schema schema, String message) {
        return "in database " + Identifiers.quote(schema.database().name()) + ", " + message;
    }

    private static Schema schemaOf(TableDescriptor table, Catalog catalog) {
        return catalog.schema(catalog.databaseOfTable(table.oid(), Catalog.SHARED));
    }

    /// The table that has been due longest comes first.
    @Override
    public List<Due> due() {
        Catalog catalog = schemas.leases().current();
        // Older nodes write old results until the version of the last correction.
        if (catalog == null
                || !sessions.runHere()
                || env.clusterVersion() < ComputedData.LAST_CORRECTION) {
            return List.of();
        }
        long now = env.clock().nanos();
        schedules.keySet().removeIf(oid -> current(oid, catalog) == null);
        List<Map.Entry<Long, Schedule>> due = new ArrayList<>();
        for (TableDescriptor table : unfinished.in(catalog)) {
            Schedule schedule =
                    schedules.computeIfAbsent(table.oid(), _ -> new Schedule(table, now));
            if (schedule.isDue(table, now)) {
                due.add(Map.entry(table.oid(), schedule));
            }
        }
        return due.stream()
                .sorted(Comparator.comparingLong(each -> each.getValue().dueNanos - now))
                .map(each ->
                        new Due(
                                "computed data " + each.getKey(),
                                () -> run(each.getKey(), each.getValue())))
                .toList();
    }

    /// Returns a table if the upgrade has work in it, and null otherwise.
    private @Nullable TableDescriptor current(long oid, Catalog catalog) {
        TableDescriptor table = catalog.table(oid);
        return table != null && TableRecomputation.isNeeded(table) ? table : null;
    }

    private void run(long oid, Schedule schedule) {
        Catalog catalog = schemas.catalog();
        TableDescriptor table = current(oid, catalog);
        long began = env.clock().nanos();
        if (table == null || !schedule.isDue(table, began)) {
            return;
        }
        Schema schema = schemaOf(table, catalog);
        try {
            if (!env.tasks().attempt("computed-data", () -> attempt(table, schema, schedule))) {
                schedule.pauseNanos = PAUSE_NANOS_MAX;
                warnOfFailure(table, schema, "an internal error, see the log");
            }
        } finally {
            Catalog after = schemas.leases().current();
            TableDescriptor changed = after == null ? null : after.table(oid);
            schedule.version = (changed == null ? table : changed).version();
            schedule.dueNanos = env.clock().nanos() + schedule.pauseNanos;
        }
    }

    private void attempt(TableDescriptor table, Schema schema, Schedule schedule) {
        long began = env.clock().nanos();
        TableRecomputation.Outcome outcome;
        try {
            outcome = new TableRecomputation(schemas, sessions, table, schema).run();
        } catch (QuorateException error) {
            String state = error.code().sqlState();
            log.info(
                    "computed data is not upgraded table={} sqlstate={} reason=\"{}\"",
                    table.name(),
                    state,
                    error.message());
            if (YieldingSessions.isTransient(error)) {
                outcome = TableRecomputation.Outcome.BUSY;
            } else {
                // The message may quote a row, which an event must not.
                warnOfFailure(table, schema, "SQLSTATE " + state);
                outcome = TableRecomputation.Outcome.FAILED;
            }
        }
        long tookNanos = env.clock().nanos() - began;
        long pauseNanos =
                switch (outcome) {
                    case EXAMINED -> Math.max(RECHECK_NANOS_MIN, RECHECK_FACTOR * tookNanos);
                    case BUSY -> 2 * (schedule.pauseNanos + tookNanos);
                    case FAILED -> PAUSE_NANOS_MAX;
                };
        schedule.pauseNanos = Math.min(PAUSE_NANOS_MAX, pauseNanos);
    }

    private void warnOfFailure(TableDescriptor table, Schema schema, String reason) {
        Events.warning(
                env,
                "upgrade",
                inDatabase(
                        schema,
                        "the check of table %1$s has failed (%2$s). It runs again in an hour, and `ADMIN CHECK TABLE %1$s` checks the table now"
                                .formatted(Remedies.nameOf(table), reason)));
    }
}

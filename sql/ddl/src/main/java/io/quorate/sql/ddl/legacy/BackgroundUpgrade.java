package io.quorate.sql.ddl.legacy;

import io.quorate.common.check.Check;
import io.quorate.common.env.Env;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.event.Events;
import io.quorate.common.version.Migration;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TablePart;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.SchemaManager;
import io.quorate.sql.ddl.schema.TableSelection;
import io.quorate.sql.ddl.statistics.StatisticsKeeper;
import io.quorate.sql.internal.job.JobSource;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs [PartitionUpgrade] and [NarrowColumns] on the tables of all databases, one at a time, on the node that hosts the table
/// locks. No table needs both. The catalog is its only durable state, so after a crash any node goes on.
///
/// An attempt keeps the table's writers out, so it yields to the application. It does not begin beside an old transaction,
/// and runs in [UpgradeSessions].
public final class BackgroundUpgrade implements JobSource {
    private static final Logger log = LoggerFactory.getLogger(BackgroundUpgrade.class);
    private static final long SECOND_NANOS = 1_000_000_000L;
    private static final long PAUSE_NANOS_MIN = 3 * SECOND_NANOS;
    private static final long PAUSE_NANOS_MAX = 3_600 * SECOND_NANOS;

    /// A table that is only busy is reported after this time.
    private static final long REPORT_NANOS = 60 * SECOND_NANOS;

    /// The free space to demand per stored byte. The sort files and the Raft log of the copy are larger than the table.
    private static final int SPACE_FACTOR = 10;

    private final Env env;
    private final SchemaManager schemas;
    private final StatisticsKeeper statistics;
    private final UpgradeSessions sessions;
    private final TableSelection outdated =
            new TableSelection(table -> nextMigration(table) != null);

    /// By oid. Owned by the scheduler's thread.
    private final Map<Long, Pending> pending = new TreeMap<>();

    private long seenVersion = -1;
    private int seenClusterVersion;

    /// The schedule of one version of a table.
    private static final class Pending {
        final TableDescriptor table;
        final long sinceNanos;
        volatile long dueNanos;
        long pauseNanos = PAUSE_NANOS_MIN;
        @Nullable String reported;

        /// The result of the scan for narrow columns, which later attempts reuse; null before it.
        @Nullable List<ColumnDescriptor> narrow;

        Pending(TableDescriptor table, long nowNanos) {
            this.table = table;
            sinceNanos = nowNanos;
            dueNanos = nowNanos + pauseNanos;
        }
    }

    public BackgroundUpgrade(
            SchemaManager schemas, StatisticsKeeper statistics, UpgradeSessions sessions) {
        this.env = schemas.env();
        this.schemas = schemas;
        this.statistics = statistics;
        this.sessions = sessions;
    }

    /// The table that has been due longest comes first.
    @Override
    public List<Due> due() {
        Catalog catalog = schemas.leases().current();
        if (catalog == null || !sessions.runHere()) {
            return List.of();
        }
        long now = env.clock().nanos();
        if (catalog.version() != seenVersion || env.clusterVersion() != seenClusterVersion) {
            seenClusterVersion = env.clusterVersion();
            seenVersion = catalog.version();
            pending.values().removeIf(each -> !isCurrent(each.table, catalog));
            for (TableDescriptor table : outdated.in(catalog)) {
                if (needsUpgrade(table)) {
                    pending.putIfAbsent(table.oid(), new Pending(table, now));
                }
            }
        }
        return pending.values().stream()
                .filter(each -> each.dueNanos - now <= 0)
                .sorted(Comparator.comparingLong(each -> each.dueNanos - now))
                .map(next -> new Due(subject(next.table) + " " + next.table.oid(), () -> run(next)))
                .toList();
    }

    private boolean needsUpgrade(TableDescriptor table) {
        Migration next = nextMigration(table);
        return next != null && next.isAllowed(env);
    }

    /// The first step that a table still needs; null if it needs none.
    private static @Nullable Migration nextMigration(TableDescriptor table) {
        for (Migration step : Migration.values()) {
            boolean isNeeded =
                    switch (step) {
                        case CLUSTER_VERSION, DEFINITIONS, ROW_LAYOUT, COMPUTED_DATA -> false;
                        case PARTITIONS -> table.partitioning() != null;
                        case COLUMN_TYPES -> !NarrowColumns.candidates(table).isEmpty();
                    };
            if (isNeeded) {
                return step;
            }
        }
        return null;
    }

    private boolean isCurrent(TableDescriptor table, Catalog catalog) {
        TableDescriptor now = catalog.table(table.oid());
        return now != null && now.version() == table.version() && needsUpgrade(now);
    }

    private void run(Pending next) {
        Catalog catalog = schemas.catalog();
        if (!isCurrent(next.table, catalog) || next.dueNanos - env.clock().nanos() > 0) {
            return;
        }
        Schema schema = catalog.schema(catalog.databaseOfTable(next.table.oid(), Catalog.SHARED));
        try {
            if (!env.tasks().attempt("table-upgrade", () -> attempt(next, schema))) {
                next.pauseNanos = PAUSE_NANOS_MAX;
                report(next, schema, "an internal error, see the log");
            }
        } finally {
            next.dueNanos = env.clock().nanos() + next.pauseNanos;
        }
    }

    private void attempt(Pending next, Schema schema) {
        long began = env.clock().nanos();
        try {
            if (nextMigration(next.table) == Migration.PARTITIONS
                    ? tryConvert(next.table, schema)
                    : tryWiden(next, schema)) {
                return;
            }
        } catch (QuorateException error) {
            String state = error.code().sqlState();
            log.info(
                    "{} are not upgraded table={} sqlstate={} reason=\"{}\"",
                    subject(next.table),
                    next.table.name(),
                    state,
                    error.message());
            if (!UpgradeSessions.isTransient(error)) {
                next.pauseNanos = PAUSE_NANOS_MAX;
                // The message may quote a row, which an event must not.
                report(next, schema, "SQLSTATE " + state);
                return;
            }
            next.pauseNanos =
                    Math.min(PAUSE_NANOS_MAX, 2 * (next.pauseNanos + env.clock().nanos() - began));
        }
        if (env.clock().nanos() - next.sinceNanos >= REPORT_NANOS) {
            report(next, schema, "the table or its database is busy");
        }
    }

    private boolean tryConvert(TableDescriptor table, Schema schema) {
        if (sessions.hasOldTransaction(schema)) {
            return false;
        }
        requireSpace(table, schema);
        runJob(table, schema, "copying rows", () -> convert(table, schema));
        return true;
    }

    private boolean tryWiden(Pending next, Schema schema) {
        TableDescriptor table = next.table;
        if (next.narrow == null) {
            Consumer<DdlSession> scan = session -> next.narrow = NarrowColumns.find(table, session);
            runJob(
                    table,
                    schema,
                    "checking values",
                    () -> sessions.changeSchema(table, schema, scan));
        }
        List<ColumnDescriptor> narrow = Check.present(next.narrow, "the scan has ended");
        if (narrow.isEmpty()) {
            markChecked(table);
            return true;
        }
        if (sessions.hasOldTransaction(schema)) {
            return false;
        }
        Consumer<DdlSession> widen = session -> NarrowColumns.widen(table, narrow, session);
        runJob(
                table,
                schema,
                "widening columns",
                () -> sessions.changeSchema(table, schema, widen));
        String oldTypes =
                narrow.stream()
                        .map(each -> "\"%s\" was %s".formatted(each.name(), each.type().format()))
                        .collect(Collectors.joining(", "));
        Events.warning(
                env,
                "upgrade",
                describe(table, schema) + " were too narrow and have been widened: " + oldTypes);
        return true;
    }

    /// Takes no lock on the table. A concurrent change of it may overwrite the mark, which only repeats the scan.
    private void markChecked(TableDescriptor table) {
        schemas.inBackground(publisher ->
                publisher.publish(change -> {
                    TableDescriptor now = change.working().table(table.oid());
                    if (now != null && now.version() == table.version()) {
                        change.put(now.withModifiersChecked());
                    }
                }));
    }

    private void runJob(TableDescriptor table, Schema schema, String phase, Runnable work) {
        sessions.runJob(subject(table), table, schema, phase, work);
    }

    private void requireSpace(TableDescriptor table, Schema schema) {
        Long bytes = sessions.bytesOf(table, schema);
        if (bytes == null) {
            throw new QuorateException(
                    ErrorCode.CANNOT_CONNECT_NOW, "a region of the table does not answer");
        }
        if (bytes > env.disk().freeBytes() / SPACE_FACTOR) {
            throw new QuorateException(
                    ErrorCode.DISK_FULL, "a copy of the table might fill the disk");
        }
    }

    private void convert(TableDescriptor table, Schema schema) {
        sessions.changeSchema(
                table, schema, session -> PartitionUpgrade.runUnattended(table.oid(), session));
        Catalog after = schemas.catalog();
        for (TablePart part : TablePart.of(table)) {
            TableDescriptor partition = after.table(part.oid());
            if (partition != null && partition.statistics() != null) {
                statistics.changed(part.oid(), (long) partition.statistics().rows());
            }
        }
        if (after.table(table.oid()) != null) {
            Events.info(env, "upgrade", describe(table, schema) + " have their own storage now");
        }
    }

    private void report(Pending failed, Schema schema, String reason) {
        if (!reason.equals(failed.reported)) {
            failed.reported = reason;
            String state =
                    nextMigration(failed.table) == Migration.PARTITIONS
                            ? "still share its storage (%s); run %s there"
                                    .formatted(reason, PartitionUpgrade.COMMAND)
                            : "may still be too narrow (%s); run ADMIN CHECK TABLE there"
                                    .formatted(reason);
            Events.warning(env, "upgrade", describe(failed.table, schema) + " " + state);
        }
    }

    private static String subject(TableDescriptor table) {
        return Check.present(nextMigration(table), "the table is pending").subject();
    }

    private static String describe(TableDescriptor table, Schema schema) {
        return "the %s of table \"%s.%s\" in database \"%s\""
                .formatted(subject(table), table.schema(), table.name(), schema.database().name());
    }
}

package io.quorate.sql.statistics;

import io.quorate.common.check.InvariantBroken;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.error.InternalErrors;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.BoundStatement.Assignment;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.codec.CatalogSize;
import io.quorate.sql.catalog.statistics.ColumnStatistics;
import io.quorate.sql.catalog.statistics.TableStatistics;
import io.quorate.sql.catalog.statistics.UsageCounter.Kind;
import io.quorate.sql.catalog.statistics.UsageTally.Count;
import io.quorate.sql.ddl.schema.SchemaManager;
import io.quorate.sql.ddl.schema.SchemaPublisher;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.internal.job.JobSource;
import io.quorate.sql.internal.job.JobSpec;
import io.quorate.sql.internal.job.Jobs;
import io.quorate.txn.internal.Transaction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the statistics of tables: ANALYZE makes them anew, and so does a scheduled job where
/// sessions changed many rows since. They are part of the schema, so a new version of it brings them to all
/// nodes, and ends the plans that were made with very different ones; the table's own version stays, and nobody who
/// writes to it need wait.
public final class StatisticsKeeper implements JobSource {
    /// The phase of a job that has its sample.
    public static final String COMPUTING = "computing statistics";

    private static final Logger log = LoggerFactory.getLogger(StatisticsKeeper.class);
    private static final Duration INTERVAL = Duration.ofSeconds(45);
    private static final long LOOK_MILLIS = 60_000;

    /// A table is worth another look when so many rows changed, and this share of them.
    private static final long CHANGED_MIN = 500;

    private static final double CHANGED_SHARE = 0.1;

    /// A large table rests for a millisecond per row, up to this long.
    private static final long REST_MILLIS_MAX = 1_800_000;

    /// Once this share of the rows has changed, a table rests no longer than a small one.
    private static final double URGENT_SHARE = 0.5;

    private final Env env;
    private final SchemaManager schemas;
    private final IndexExpressions expressions;
    private final Jobs jobs;
    private final TableSampler sampler;

    private final BooleanSupplier isLockHost;
    private final ClusterUsage usage;
    private volatile Runnable unschedule = () -> {};

    /// @param isLockHost true on the one node that sums the changes of all
    public StatisticsKeeper(
            Jobs jobs,
            TableSampler sampler,
            ClusterUsage usage,
            BooleanSupplier isLockHost,
            SchemaManager schemas,
            IndexExpressions expressions) {
        this.env = schemas.env();
        this.jobs = jobs;
        this.sampler = sampler;
        this.usage = usage;
        this.isLockHost = isLockHost;
        this.schemas = schemas;
        this.expressions = expressions;
    }

    public void start() {
        unschedule = jobs.schedule(this);
    }

    /// Ends the scheduled job. ANALYZE still works.
    public void stop() {
        unschedule.run();
    }

    /// Runs an ANALYZE of a table, and returns what it adds to the usage counters.
    public List<Count> counted(long table, boolean isAutomatic, Runnable analysis) {
        long startNanos = env.clock().nanos();
        analysis.run();
        Kind runs = isAutomatic ? Kind.AUTOMATIC_ANALYSES : Kind.ANALYSES;
        Kind duration = isAutomatic ? Kind.AUTOMATIC_ANALYSIS_MICROS : Kind.ANALYSIS_MICROS;
        Kind end = isAutomatic ? Kind.LAST_AUTOMATIC_ANALYSIS : Kind.LAST_ANALYSIS;
        return List.of(
                new Count(runs.of(table), 1),
                new Count(duration.of(table), (env.clock().nanos() - startNanos) / 1_000),
                new Count(end.of(table), env.clock().wallMillis()));
    }

    /// Makes a table's statistics anew, and tells all nodes at once.
    ///
    /// @param columnIds those to look at; empty for all
    /// @param reader sees the rows; null for what is committed
    /// @param role starts the job; 0 for the cluster
    public void analyze(
            TableDescriptor table,
            Set<Integer> columnIds,
            @Nullable Transaction reader,
            SchemaPublisher publisher,
            long role) {
        TableStatistics found = reader == null ? lookAt(table, role) : lookAt(table, reader, role);
        publisher.publish(change -> {
            TableDescriptor now = change.working().table(table.oid());
            if (now != null
                    && !now.writesBlocked()
                    && now.primary().storage() == table.primary().storage()) {
                // A column's type may have changed while the rows were sampled.
                TableStatistics valid = table.statisticsFor(now.columns(), found);
                change.put(
                        within(
                                schemas.sizeOf(change.working()),
                                now,
                                merged(now, valid, columnIds)));
            }
        });
    }

    private TableStatistics lookAt(TableDescriptor table, long role) {
        Transaction transaction = schemas.begin(true);
        try {
            transaction.beginStatement();
            return lookAt(table, transaction, role);
        } finally {
            transaction.rollback();
        }
    }

    private TableStatistics lookAt(TableDescriptor table, Transaction reader, long role) {
        Catalog catalog = schemas.catalog();
        Schema schema = catalog.schema(catalog.databaseOfTable(table.oid(), Catalog.SHARED));
        return runJob(table, schema, reader, role);
    }

    private TableStatistics runJob(
            TableDescriptor table, Schema schema, Transaction reader, long role) {
        return jobs.run(
                new JobSpec(JobSpec.Kind.ANALYZE, jobNameOf(table), schema.databaseOid(), role),
                job ->
                        TableAnalysis.of(
                                env,
                                table,
                                () -> hiddenColumns(table, schema),
                                sampler,
                                job,
                                reader));
    }

    /// Returns the description of the job that analyzes a table.
    public static String jobNameOf(TableDescriptor table) {
        return table.schema() + "." + table.name();
    }

    private List<Assignment> hiddenColumns(TableDescriptor table, Schema schema) {
        try {
            return expressions.of(table, schema);
        } catch (QuorateException e) {
            // What they name may have been dropped together with the index or table.
            Cancellation.check();
            log.info(
                    "index expressions get no statistics table={} why={}",
                    table.name(),
                    e.message());
            return List.of();
        }
    }

    /// The same for a temporary table, or one that the transaction has changed.
    public void analyzeWithin(
            TableDescriptor table, Set<Integer> columnIds, SchemaTransaction change, long role) {
        TableStatistics found = runJob(table, change.known(), change.transaction(), role);
        TableStatistics statistics = merged(table, found, columnIds);
        change.put(
                change.temporary().has(table)
                        ? table.withStatistics(statistics)
                        : within(change.size(), table, statistics));
    }

    /// The table with as much of its statistics as the catalog has room for.
    private static TableDescriptor within(
            CatalogSize size, TableDescriptor table, TableStatistics statistics) {
        if (size.hasRoomFor(statistics, table)) {
            return table.withStatistics(statistics);
        }
        log.warn(
                "statistics are at their size limit, histograms and common values are left out table={}",
                table.name());
        return table.withStatistics(statistics.withoutValues());
    }

    /// What was found, with what was known of the columns that were not asked for.
    private static TableStatistics merged(
            TableDescriptor table, TableStatistics found, Set<Integer> columnIds) {
        TableStatistics before = table.statistics();
        if (columnIds.isEmpty()) {
            return found;
        }
        List<ColumnStatistics> columns = new ArrayList<>();
        for (ColumnStatistics column : found.columns()) {
            if (columnIds.contains(column.columnId())) {
                columns.add(column);
            }
        }
        if (before != null) {
            before.columns().stream()
                    .filter(column -> !columnIds.contains(column.columnId()))
                    .forEach(columns::add);
        }
        return new TableStatistics(found.rows(), found.madeMillis(), columns, found.terms());
    }

    @Override
    public Duration interval() {
        return INTERVAL;
    }

    @Override
    public List<Due> due() {
        Catalog catalog = schemas.leases().current();
        List<Due> due = new ArrayList<>();
        if (catalog != null && isLockHost.getAsBoolean()) {
            usage.changedRows(catalog)
                    .forEach((oid, rows) -> {
                        TableDescriptor table = catalog.table(oid);
                        if (table != null && !table.writesBlocked() && isDue(table, rows)) {
                            due.add(new Due("analyze " + oid, () -> analyzeIfUnchanged(table)));
                        }
                    });
        }
        return due;
    }

    private boolean isDue(TableDescriptor table, long changes) {
        TableStatistics known = table.statistics();
        return known == null
                ? isDue(0, changes, Long.MAX_VALUE)
                : isDue(known.rows(), changes, env.clock().wallMillis() - known.madeMillis());
    }

    /// Whether statistics of that age, made from so many rows, are to be renewed.
    static boolean isDue(double rows, long changes, long ageMillis) {
        long restMillis =
                changes >= URGENT_SHARE * rows
                        ? LOOK_MILLIS
                        : Math.clamp((long) rows, LOOK_MILLIS, REST_MILLIS_MAX);
        return changes >= CHANGED_MIN + CHANGED_SHARE * rows && ageMillis > restMillis;
    }

    private void analyzeIfUnchanged(TableDescriptor due) {
        TableDescriptor table = schemas.catalog().table(due.oid());
        if (table == null || NodeUsage.analyzedMillis(table) != NodeUsage.analyzedMillis(due)) {
            return;
        }
        try {
            Runnable run =
                    () ->
                            schemas.inBackground(
                                    publisher -> analyze(table, Set.of(), null, publisher, 0));
            counted(table.oid(), true, run).forEach(usage::add);
        } catch (QuorateException e) {
            log.info("table is analyzed later table={} why={}", table.name(), e.message());
        } catch (RuntimeException | InvariantBroken failure) {
            InternalErrors.rethrowIfFatal(failure);
            log.error("automatic ANALYZE failed table={}", table.name(), failure);
        }
    }
}

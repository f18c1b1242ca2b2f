package io.quorate.sql.backup;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.event.Events;
import io.quorate.common.internal.Deadline;
import io.quorate.region.api.ExportedPages;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionClient;
import io.quorate.region.api.VersionPage;
import io.quorate.region.api.VersionQuery;
import io.quorate.sql.activity.ClusterSessions;
import io.quorate.sql.api.BackupService;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.store.CatalogStore;
import io.quorate.sql.ddl.schema.SchemaManager;
import io.quorate.sql.internal.PartialRestoreWire;
import io.quorate.sql.internal.backup.JobControl;
import io.quorate.sql.internal.backup.JobControlWire;
import io.quorate.sql.internal.backup.ScheduledChain;
import io.quorate.sql.internal.job.JobSpec;
import io.quorate.tso.api.ClusterMeta;
import io.quorate.tso.api.Timestamp;
import io.quorate.tso.api.TimestampOracle;
import io.quorate.txn.api.Graveyard;
import io.quorate.txn.internal.OwnTransactions;
import io.quorate.txn.internal.TransactionManager;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A node's [BackupService], and what backups and restores ask of garbage collection and of new connections.
public final class Backups implements BackupService {
    /// A file ends early after this time, so that its call is answered before the driver gives up.
    private static final long FILE_NANOS = 10_000_000_000L;

    private final Env env;
    private final TransactionManager transactions;
    private final OwnTransactions own;
    private final TimestampOracle oracle;
    private final RegionClient regions;
    private final ClusterMeta meta;
    private final BackupPlanner planner;
    private final Restores restores;
    private final PartialRestores partialRestores;
    private final DrivenJobs jobs;

    /// The owner of the jobs that its calls start; 0 for the cluster.
    private final long role;

    /// The driver of the restore that last reported on this connection.
    private volatile @Nullable Long restoreDriver;

    public Backups(
            Env env,
            TransactionManager transactions,
            TimestampOracle oracle,
            ClusterMeta meta,
            SchemaManager schemas,
            ClusterSessions sessions,
            RegionClient regions,
            SchemaSessions schemaSessions,
            DrivenJobs jobs) {
        this.jobs = jobs;
        role = 0;
        this.env = env;
        this.transactions = transactions;
        this.own = new OwnTransactions(transactions);
        this.oracle = oracle;
        this.regions = regions;
        this.meta = meta;
        CatalogStore store = schemas.store();
        planner = new BackupPlanner(env, transactions, store, meta, regions);
        restores = new Restores(env, transactions, oracle, meta, schemas, sessions, regions);
        partialRestores =
                new PartialRestores(env, own, meta, store, schemaSessions, restores, regions);
    }

    private Backups(Backups node, long role) {
        env = node.env;
        transactions = node.transactions;
        own = node.own;
        oracle = node.oracle;
        regions = node.regions;
        meta = node.meta;
        planner = node.planner;
        restores = node.restores;
        partialRestores = node.partialRestores;
        jobs = node.jobs;
        this.role = role;
    }

    /// The service for one connection of a role.
    public BackupService forRole(long oid) {
        return new Backups(this, oid);
    }

    @Override
    public Plan begin(long backup, @Nullable Point parent, long holdMillis) {
        requireNoRestore();
        Plan plan = planner.begin(backup, parent, holdMillis);
        // An event for each minute's incremental backup would displace all other events.
        if (parent == null) {
            Events.info(env, "backup", "a full backup began");
        }
        return plan;
    }

    @Override
    public VersionQuery.Result export(VersionQuery query) {
        requireValid(query);
        return Cancellation.callAsMaintenance(env, () -> transactions.export(query));
    }

    @Override
    public ExportedPages exportFile(List<VersionQuery> queries) {
        if (queries.isEmpty()) {
            throw new QuorateException(ErrorCode.PROTOCOL_VIOLATION, "a backup file needs a query");
        }
        queries.forEach(this::requireValid);
        Deadline deadline = Deadline.exactlyIn(env, FILE_NANOS);
        return ExportedPages.fillFile(
                queries, transactions::exportPages, () -> deadline.leftNanos() > 0);
    }

    private void requireValid(VersionQuery query) {
        // A region would place its later commits after a timestamp that the oracle has not reached.
        if (query.range().isEmpty()
                || query.since().isAfter(query.until())
                || (query.until().value() & 1) != 0
                || (query.until().isAfter(oracle.lastSeen())
                        && query.until().isAfter(oracle.next()))) {
            throw new QuorateException(
                    ErrorCode.PROTOCOL_VIOLATION,
                    "a backup reads a range of keys at a past timestamp");
        }
    }

    @Override
    public void hold(Point point, long millis) {
        own.run(transaction -> {
            // A backup that retried through a recovery has read parts of two histories.
            if (Hold.row(point.backup()).read(transaction) == null) {
                throw new QuorateException(
                                ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                                "this backup did not begin on this cluster")
                        .withHint("The cluster was recovered or replaced. Take a full backup.");
            }
            Hold.row(point.backup())
                    .write(
                            transaction,
                            new Hold(point.at(), transaction.start().millis() + millis));
        });
    }

    @Override
    public void release(long backup) {
        own.run(transaction -> Hold.release(transaction, backup));
    }

    @Override
    public ByteSlice clockHistory() {

        ByteWriter out = new ByteWriter();

        meta.clockHistory().write(out);

        return out.intoSlice();
    }

    @Override
    public Lifted liftUnmetRules(VersionPage catalog) {
        return restores.liftUnmetRules(catalog);
    }

    @Override
    public List<KeyRange> beginRestore(Point point, long nextId, VersionPage catalog) {
        return restores.begin(point, nextId, catalog);
    }

    @Override
    public ByteSlice restorePart(ByteSlice call) {
        return PartialRestoreWire.serve(partialRestores, call);
    }

    @Override
    public void split(ByteSlice key) {
        regions.splitAhead(key);
    }

    @Override
    public void ingest(Point point, VersionPage rows) {
        restores.ingest(point, rows);
    }

    @Override
    public void finishRestore(Point point, VersionPage catalog) {
        restores.finish(point, catalog);
        // The restored roles may refuse the driver's next call, which would end the job.
        Long driver = restoreDriver;
        if (driver != null) {
            jobs.end(driver, null);
        }
    }

    @Override
    public ByteSlice controlJob(ByteSlice call) {
        return JobControlWire.serve(new Control(), call);
    }

    private final class Control implements JobControl {
        @Override
        public JobControl.Status exchange(JobControl.Update update) {
            if (update.kind() == JobSpec.Kind.RESTORE) {
                restoreDriver = update.driver();
            }
            return jobs.exchange(update, role);
        }

        @Override
        public void end(long driver, @Nullable String error) {
            jobs.end(driver, error);
        }

        @Override
        public List<ByteSlice> boundaries() {
            return planner.boundaries();
        }

        @Override
        public Restored advanceRestore(Point point, Restored restored) {
            return restores.advance(point, restored);
        }

        @Override
        public Origin origin(List<Long> backups) {
            requireNoRestore();
            return own.call(transaction ->
                    new Origin(
                            ClusterIdentity.of(transaction, env),
                            Hold.recorded(transaction, backups)));
        }

        @Override
        public List<Scheduled> scheduledChains() {
            return own.call(ScheduledChain::current);
        }
    }

    /// Throws if a restore has closed the cluster. Reads nothing while a database is open.
    public void requireOpen(Catalog catalog) {
        if (isClosed(catalog)) {
            requireNoRestore();
        }
    }

    /// Only a restore closes all databases: SQL cannot close the one that it runs in.
    public static boolean isClosed(Catalog catalog) {
        return catalog.databases().stream().noneMatch(DatabaseDescriptor::allowsConnections);
    }

    /// Adds the holds of backups, and spares the rows of an unfinished restore, which no catalog names.
    public Graveyard guard(Graveyard graveyard) {
        return new Graveyard() {
            @Override
            public Timestamp heldAt(long keptMillis) {
                return Timestamp.min(graveyard.heldAt(keptMillis), held(keptMillis));
            }

            @Override
            public List<KeyRange> deadSince(Timestamp safePoint) {
                List<KeyRange> dead = isRestoring() ? List.of() : graveyard.deadSince(safePoint);
                return dead.isEmpty() || isRestoring() ? List.of() : dead;
            }

            @Override
            public void buried(List<KeyRange> ranges) {
                graveyard.buried(ranges);
            }
        };
    }

    /// Returns the lowest hold. One that an outage has outlasted stays for `keptMillis` of running
    /// time, so that the next incremental backup can renew it.
    private Timestamp held(long keptMillis) {
        return own.call(transaction -> {
            long nowMillis = transaction.start().millis();
            return Hold.lowest(
                    transaction, meta.runningTime().firstStopWithin(nowMillis, keptMillis));
        });
    }

    private boolean isRestoring() {
        return own.call(transaction -> RestoreState.unfinished(transaction) != null);
    }

    private void requireNoRestore() {
        own.run(transaction -> {
            RestoreState state = RestoreState.unfinished(transaction);
            if (state != null) {
                throw state.refusal();
            }
        });
    }
}

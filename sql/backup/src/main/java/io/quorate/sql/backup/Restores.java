package io.quorate.sql.backup;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.event.Events;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionClient;
import io.quorate.region.api.VersionPage;
import io.quorate.sql.activity.ClusterSessions;
import io.quorate.sql.activity.SessionActivity;
import io.quorate.sql.api.BackupService;
import io.quorate.sql.backup.RestoreState.Phase;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.store.CatalogImage;
import io.quorate.sql.catalog.store.CatalogStore;
import io.quorate.sql.catalog.store.CatalogVersions;
import io.quorate.sql.ddl.schema.SchemaManager;
import io.quorate.sql.internal.backup.JobControl;
import io.quorate.sql.placement.LiftedRules;
import io.quorate.sql.placement.NewStorage;
import io.quorate.sql.placement.RuleChange;
import io.quorate.sql.placement.RuleCheck;
import io.quorate.sql.row.Keys;
import io.quorate.sql.sequence.CounterStore;
import io.quorate.tso.api.ClusterMeta;
import io.quorate.tso.api.Timestamp;
import io.quorate.tso.api.TimestampOracle;
import io.quorate.txn.internal.OwnTransactions;
import io.quorate.txn.internal.Transaction;
import io.quorate.txn.internal.TransactionManager;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Restores into an empty cluster in three steps, each of which may be repeated. The first closes all databases. The
/// second writes the rows, which no catalog names yet. The third commits the backup's catalog in one transaction, and
/// so opens its databases. A restore that stops earlier leaves a cluster that takes no SQL connections.
final class Restores {
    private static final Logger log = LoggerFactory.getLogger(Restores.class);

    private static final long POLL_NANOS = 20_000_000L;
    private static final long SESSIONS_END_NANOS = 30_000_000_000L;

    /// The oracle's clock is waited for if it is at most so far behind the backup.
    private static final long CLOCK_WAIT_MILLIS = 10_000;

    /// The oracle is not moved beyond this time: positions in the change log overflow a few years later.
    private static final Instant TIME_MAX = Instant.parse("2100-01-01T00:00:00Z");

    private final Env env;
    private final OwnTransactions own;
    private final TimestampOracle oracle;
    private final ClusterMeta meta;
    private final SchemaManager schemas;
    private final CatalogStore store;
    private final ClusterSessions sessions;
    private final Ingester ingester;

    Restores(
            Env env,
            TransactionManager transactions,
            TimestampOracle oracle,
            ClusterMeta meta,
            SchemaManager schemas,
            ClusterSessions sessions,
            RegionClient regions) {
        this.env = env;
        this.own = new OwnTransactions(transactions);
        this.oracle = oracle;
        this.meta = meta;
        this.schemas = schemas;
        this.store = schemas.store();
        this.sessions = sessions;
        this.ingester = new Ingester(env, regions);
    }

    /// See [BackupService#beginRestore].
    List<KeyRange> begin(BackupService.Point point, long nextId, VersionPage catalog) {
        Catalog restored = read(catalog);
        List<KeyRange> ranges = rangesOf(restored);
        // A restore that is refused must not move the oracle.
        own.dryRun(transaction -> close(transaction, point));
        new RuleCheck(meta).require(RuleChange.allIn(restored));
        moveClockPast(point.at());
        RestoreState state = changeCatalog(transaction -> close(transaction, point));
        if (state.phase() == Phase.CLOSING) {
            for (long id = meta.allocateIds(1); id < nextId; id = meta.allocateIds(1)) {
                meta.allocateIds((int) Math.min(nextId - id, Integer.MAX_VALUE));
            }
            awaitCatalogEverywhere();
            endSessions();
            if (!changeCatalog(transaction -> beginLoading(transaction, point))) {
                awaitCatalogEverywhere();
                throw notEmpty();
            }
        }
        NewStorage storage = new NewStorage(schemas.catalog()).addAll(restored);
        schemas.inBackground(publisher -> publisher.place(storage.rules()));
        log.info("restore begins at={} indexes={}", point.at(), ranges.size());
        Events.info(env, "restore", "a restore of the cluster began");
        return ranges;
    }

    /// See [BackupService#liftUnmetRules].
    BackupService.Lifted liftUnmetRules(VersionPage catalog) {
        Map<ByteSlice, ByteSlice> rows = rowsOf(catalog);
        CatalogImage.requireReadable(rows, env.clusterVersion());
        LiftedRules lifted = new LiftedRules(store.of(rows), new RuleCheck(meta));
        lifted.rows().forEach(row -> rows.compute(row.key(), (_, _) -> row.value()));
        VersionPage.Builder page = new VersionPage.Builder();
        rows.forEach((key, value) -> page.add(key, Timestamp.ZERO, value));
        return new BackupService.Lifted(page.take(), lifted.messages());
    }

    void ingest(BackupService.Point point, VersionPage rows) {
        own.run(transaction ->
                ingester.ingest(rows, loading(transaction, point).start(), transaction.start()));
    }

    /// See [JobControl#advanceRestore].
    JobControl.Restored advance(BackupService.Point point, JobControl.Restored restored) {
        return own.call(transaction ->
                new RestoreProgress(loading(transaction, point).start(), restored)
                        .advance(transaction));
    }

    void finish(BackupService.Point point, VersionPage catalog) {
        changeCatalog(transaction -> {
            if (stateOf(transaction, point).phase() == Phase.FINISHED) {
                return false;
            }
            RestoreState state = loading(transaction, point);
            if (!CatalogImage.isEmpty(transaction)) {
                throw notEmpty();
            }
            CatalogImage.replace(store, transaction, rowsOf(catalog));
            RestoreState.ROW.write(transaction, state.in(Phase.FINISHED));
            return true;
        });
        awaitCatalogEverywhere();
        log.info("restore finished at={}", point.at());
        Events.info(env, "restore", "the cluster is restored");
    }

    /// Commits a transaction that may write a schema version, in its turn among the schema changes.
    private <T> T changeCatalog(Function<Transaction, T> body) {
        return schemas.commitRows(own.options(), body);
    }

    /// Also shows, before anything is written, that this release can read the catalog.
    private Catalog read(VersionPage catalog) {
        CatalogImage.requireReadable(rowsOf(catalog), env.clusterVersion());
        return own.dryRun(transaction -> {
            CatalogImage.replace(store, transaction, rowsOf(catalog));
            Catalog restored = store.load(transaction);
            CatalogVersions.check(restored, env.clusterVersion());
            return restored;
        });
    }

    private static List<KeyRange> rangesOf(Catalog restored) {
        return Stream.concat(
                        Keys.ofLargeObjects(restored).stream(),
                        restored.tables().stream()
                                .flatMap(table -> Keys.prefixesOf(table).stream()))
                .distinct()
                .sorted()
                .map(KeyRange::prefix)
                .toList();
    }

    static Map<ByteSlice, ByteSlice> rowsOf(VersionPage catalog) {
        Map<ByteSlice, ByteSlice> rows = new TreeMap<>();
        VersionPage.Cursor cursor = catalog.cursor();
        while (cursor.next()) {
            ByteSlice value = cursor.value();
            if (value == null || !BackupService.CATALOG.contains(cursor.key())) {
                throw new QuorateException(
                        ErrorCode.PROTOCOL_VIOLATION, "a restored catalog has only catalog rows");
            }
            rows.put(cursor.key(), CounterStore.withoutOwner(cursor.key(), value));
        }
        return rows;
    }

    /// Rows of tables without a primary key are keyed by timestamps, which must not be handed out again.
    void moveClockPast(Timestamp backup) {
        for (Timestamp now = oracle.next(); !now.isAfter(backup); now = oracle.next()) {
            if (backup.millis() - now.millis() > CLOCK_WAIT_MILLIS) {
                advanceOracle(now, backup);
            } else {
                pause();
            }
        }
    }

    /// The jump cannot be undone, so a cluster that already has tables is spared it.
    private void advanceOracle(Timestamp now, Timestamp backup) {
        Instant time = Instant.ofEpochMilli(backup.millis());
        if (time.isAfter(TIME_MAX)) {
            throw new QuorateException(
                            ErrorCode.PROGRAM_LIMIT_EXCEEDED,
                            "the time to restore, %s, is after %s".formatted(time, TIME_MAX))
                    .withHint("Choose an earlier backup with --time.");
        }
        if (!own.call(store::load).tables().isEmpty()) {
            throw new QuorateException(
                            ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                            "the cluster's time, %s, is before the time to restore, %s"
                                    .formatted(Instant.ofEpochMilli(now.millis()), time))
                    .withHint(
                            "Restore into a cluster without tables, whose time is then moved ahead, and copy the data from there with pg_dump.");
        }
        meta.advancePast(backup);
        log.warn("a restore moved the oracle's time ahead to={}", time);
        Events.warning(env, "clock", "a restore moved the oracle's time ahead to " + time);
    }

    private RestoreState close(Transaction transaction, BackupService.Point point) {
        RestoreState running = RestoreState.unfinished(transaction);
        if (running != null) {
            if (!running.point().equals(point)) {
                throw running.refusal();
            }
            return running;
        }
        if (!isEmpty(transaction)) {
            throw notEmpty();
        }
        RestoreState state = new RestoreState(point, Phase.CLOSING, transaction.start());
        RestoreState.ROW.write(transaction, state);
        CatalogImage.allowConnections(store, transaction, false);
        return state;
    }

    /// False, with the cluster open again, if a session wrote something before it ended.
    private boolean beginLoading(Transaction transaction, BackupService.Point point) {
        RestoreState state = stateOf(transaction, point);
        if (state.phase() != Phase.CLOSING) {
            return true;
        }
        if (isEmpty(transaction)) {
            RestoreState.ROW.write(transaction, state.in(Phase.LOADING));
            return true;
        }
        RestoreState.ROW.delete(transaction);
        CatalogImage.allowConnections(store, transaction, true);
        return false;
    }

    /// The rows of a dropped table count, since a restored table may have the same id.
    private static boolean isEmpty(Transaction transaction) {
        try (Transaction.RowCursor rows =
                transaction.statement().scan(KeyRange.prefix(Keys.ROWS), false, 1)) {
            return rows.next() == null && CatalogImage.isEmpty(transaction);
        }
    }

    private static RestoreState stateOf(Transaction transaction, BackupService.Point point) {
        RestoreState state = RestoreState.ROW.read(transaction);
        if (state == null || !state.point().equals(point)) {
            throw notRunning();
        }
        return state;
    }

    private static RestoreState loading(Transaction transaction, BackupService.Point point) {
        RestoreState state = stateOf(transaction, point);
        if (state.phase() != Phase.LOADING) {
            throw notRunning();
        }
        return state;
    }

    /// Nodes poll the catalog. One that does not loses its lease.
    private void awaitCatalogEverywhere() {
        long version = own.call(store::version);
        while (!meta.raiseMinimumSchemaVersion(version).isEmpty()) {
            pause();
        }
    }

    /// Their temporary tables and roles have ids that mean something else in the backup.
    private void endSessions() {
        long deadline = env.clock().nanos() + SESSIONS_END_NANOS;
        for (List<SessionActivity> open = sessions.all(); !open.isEmpty(); open = sessions.all()) {
            if (env.clock().nanos() - deadline > 0) {
                throw new QuorateException(
                                ErrorCode.OBJECT_IN_USE,
                                "session " + open.getFirst().processId() + " does not end")
                        .withHint("Close it or restart its node, then run the restore again.");
            }
            open.forEach(session -> sessions.end(session.processId()));
            pause();
        }
    }

    private void pause() {
        Cancellation.sleep(env, POLL_NANOS);
        Cancellation.check();
    }

    private static QuorateException notEmpty() {
        return new QuorateException(
                        ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                        "the cluster is not empty: it has tables, roles or other objects, or rows of dropped tables")
                .withHint(
                        "A restore overwrites nothing. Start a cluster with new data directories and restore into that.");
    }

    private static QuorateException notRunning() {
        return new QuorateException(
                        ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                        "the cluster is not waiting for this restore")
                .withHint("Another restore command may have finished it.");
    }
}

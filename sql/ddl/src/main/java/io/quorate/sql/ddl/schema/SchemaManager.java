package io.quorate.sql.ddl.schema;

import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.internal.Backoff;
import io.quorate.common.internal.Periodic;
import io.quorate.common.internal.Periodic.Option;
import io.quorate.common.version.ClusterFeature;
import io.quorate.region.api.VersionQuery;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.codec.CatalogSize;
import io.quorate.sql.catalog.part.DatabaseLocale;
import io.quorate.sql.catalog.store.CatalogEdits;
import io.quorate.sql.catalog.store.CatalogStore;
import io.quorate.sql.ddl.lease.Announcements;
import io.quorate.sql.ddl.lease.Announcements.Announcement;
import io.quorate.sql.ddl.lease.SchemaLeases;
import io.quorate.sql.ddl.lease.SchemaPin;
import io.quorate.sql.ddl.schema.CatalogOverlay.NewVersion;
import io.quorate.sql.lock.SessionLocks;
import io.quorate.sql.placement.StoragePlacement;
import io.quorate.sql.sequence.CounterStore;
import io.quorate.tso.api.ClusterMeta;
import io.quorate.tso.api.ClusterMeta.OldLease;
import io.quorate.tso.api.Timestamp;
import io.quorate.tso.api.TimestampOracle;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.api.LockMode;
import io.quorate.txn.api.PageLoader;
import io.quorate.txn.api.TransactionOptions;
import io.quorate.txn.internal.Transaction;
import io.quorate.txn.internal.TransactionManager;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps this node's schema up to date and leased, and publishes new versions to the cluster.
public final class SchemaManager {
    private static final Logger log = LoggerFactory.getLogger(SchemaManager.class);
    private static final long SECOND_NANOS = 1_000_000_000L;
    private static final long RENEW_NANOS = SECOND_NANOS;
    private static final long POLL_NANOS_MIN = 1_000_000L;
    private static final long POLL_NANOS_MAX = 200_000_000L;
    private static final int LEASE_TRIES = 3;

    private final Env env;
    private final TransactionManager transactions;
    private final TimestampOracle oracle;
    private final ClusterMeta meta;
    private final CatalogStore store;
    private final StoragePlacement placement;
    private final SchemaLeases leases;
    private final Announcements announcements;
    private final Supplier<SessionLocks> backgroundLocks;

    /// Of a recent catalog; others are measured from it.
    private volatile CatalogSize size = CatalogSize.NONE;

    /// The latest of what this node has read, committed or been told; null before the first.
    private final AtomicReference<@Nullable Newest> newest = new AtomicReference<>();

    private final Periodic renewal;
    private volatile Runnable catalogListener = () -> {};

    /// A catalog, and a timestamp at which it was the newest. The next version is written on
    /// condition that none has committed after that timestamp, so it must come from the read or the
    /// commit of this very version.
    record Newest(Catalog catalog, Timestamp at) {}

    /// @param backgroundLocks opens the locks of a task that has no session
    public SchemaManager(
            Env env,
            TransactionManager transactions,
            TimestampOracle oracle,
            ClusterMeta meta,
            CatalogStore store,
            StoragePlacement placement,
            Supplier<SessionLocks> backgroundLocks) {
        this.placement = placement;
        this.backgroundLocks = backgroundLocks;
        this.env = env;
        renewal = new Periodic(env, "schema-lease", Option.STARTS_AT_ONCE);
        this.transactions = transactions;
        this.oracle = oracle;
        this.meta = meta;
        this.store = store;
        this.leases = new SchemaLeases(env, oracle, meta);
        announcements = new Announcements(env, leases, oracle, meta);
    }

    /// Serves the other nodes' announcements and keeps the lease alive from now on.
    public void start() {
        announcements.serve(this::learn);
        renewal.start(RENEW_NANOS, this::renewOrReload);
    }

    public void stop() {
        renewal.requestStop();
    }

    public boolean isStopped() {
        return renewal.isStopped();
    }

    /// The newest catalog this node knows; loads it if it never did.
    public Catalog catalog() {
        Catalog known = leases.current();
        return known != null ? known : reload();
    }

    /// The size of a committed catalog.
    public CatalogSize sizeOf(Catalog committed) {
        CatalogSize measured = size.measure(committed);
        size = measured;
        return measured;
    }

    public SchemaLeases leases() {
        return leases;
    }

    /// Catches up if the lease may have expired, as after a pause or a partition.
    public void refresh() {
        Catalog known = catalog();
        if (!leases.isLeased(known) && !leases.renew(known.version())) {
            reload();
        }
    }

    /// Whether a table of this schema may be in the middle of a change.
    public boolean mayHaveBlockedTables(Catalog schema) {
        return schema != leases.current() || schema.hasBlockedTables();
    }

    /// The catalog in a transaction's snapshot.
    public Catalog catalogAt(Transaction transaction) {
        return catalogAt(transaction, leases.current());
    }

    /// The catalog at the snapshot of a running transaction.
    public Catalog catalogAt(Timestamp snapshot) {
        return catalogAt(readAt(snapshot));
    }

    /// As [TransactionManager#readAt].
    public Transaction readAt(Timestamp snapshot) {
        return transactions.readAt(snapshot);
    }

    /// As [TransactionManager#export].
    public VersionQuery.Result versions(VersionQuery query) {
        return transactions.export(query);
    }

    /// As [CatalogStore#forEachVersion].
    void forEachVersion(
            Timestamp since,
            Timestamp until,
            Consumer<TableDescriptor> tables,
            LongConsumer databases) {
        CatalogStore.forEachVersion(transactions, since, until, tables, databases);
    }

    /// @param known another committed version, so that only the differences are read
    public Catalog catalogAt(Transaction transaction, @Nullable Catalog known) {
        Catalog loaded = store.load(transaction, known, () -> readAt(oracle.next()));
        if (installIfNewer(loaded)) {
            leases.transferOld();
        }
        Catalog now = catalog();
        return now.version() == loaded.version() ? now : loaded;
    }

    /// An oid that nothing else ever has.
    public long newId() {
        return meta.allocateIds(1);
    }

    long newIds(int count) {
        return meta.allocateIds(count);
    }

    StoragePlacement placement() {
        return placement;
    }

    public CatalogStore store() {
        return store;
    }

    /// The last timestamp at which a transaction may commit that relies on `pin`. Throws
    /// SERIALIZATION_FAILURE if a table that it wrote no longer accepts its writes.
    public Timestamp maxCommit(SchemaPin pin) {
        for (int tries = 0; tries < LEASE_TRIES; tries++) {
            Timestamp until = leases.maxCommit(pin);
            if (!until.equals(Timestamp.ZERO)) {
                return until;
            }
            pin.requireValidIn(reload(), TableDescriptor::writesBlocked);
        }
        throw SchemaPin.schemaChanged();
    }

    /// Gives the databases of a new cluster their locale. This is the first change of the catalog,
    /// so no object depends on another locale. Throws while a new cluster does not answer.
    public void initializeCatalog() {
        if (catalog().version() != 0) {
            return;
        }
        if (!ClusterFeature.EXACT_LOCALES.isActive(env)) {
            // A new node assumes the oldest cluster version until it has read the members.
            meta.currentNodes();
        }
        if (ClusterFeature.EXACT_LOCALES.isActive(env)) {
            withPublisher(publisher -> publisher.publish(SchemaManager::putFirstLocale));
        }
    }

    private static void putFirstLocale(CatalogOverlay change) {
        // Another node may have been first.
        if (change.base().version() == 0) {
            change.base()
                    .databases()
                    .forEach(each -> change.put(each.with(DatabaseLocale.OF_NEW_CLUSTER)));
        }
    }

    /// Runs work that publishes versions without a session, or apart from its session's locks.
    public void inBackground(Consumer<SchemaPublisher> work) {
        initializeCatalog();
        withPublisher(work);
    }

    private void withPublisher(Consumer<SchemaPublisher> work) {
        try (SessionLocks locks = backgroundLocks.get()) {
            work.accept(new SchemaPublisher(this, locks, () -> 0));
        }
    }

    /// As [SchemaPublisher#commitRows], without a session.
    public <T> T commitRows(TransactionOptions options, Function<Transaction, T> body) {
        initializeCatalog();
        try (SessionLocks locks = backgroundLocks.get()) {
            return new SchemaPublisher(this, locks, () -> 0)
                    .commitRows(() -> transactions.begin(options), body);
        }
    }

    /// Waits until no node holds a lease below `version`, which this node or another has committed.
    /// Nodes that do not answer lose their lease by time.
    void awaitEveryoneAt(long version, long timeoutNanos) {
        if (!leases.isEveryoneAt(version)) {
            awaitLeasesBelow(version, timeoutNanos);
            leases.noteEveryoneAt(version);
        }
    }

    private void awaitLeasesBelow(long version, long timeoutNanos) {
        Backoff backoff = new Backoff(env, POLL_NANOS_MIN, POLL_NANOS_MAX);
        List<OldLease> old = meta.raiseMinimumSchemaVersion(version);
        if (!old.isEmpty()) {
            // Another session may still be announcing it. Asking is quicker than polling.
            announcements.remind(version, old.stream().map(OldLease::node).distinct().toList());
        }
        while (!old.isEmpty() && !leases.isEveryoneAt(version)) {
            if (backoff.spentNanos() > timeoutNanos) {
                List<String> nodes =
                        old.stream()
                                .map(lease -> String.valueOf(lease.node().value()))
                                .distinct()
                                .toList();
                throw new QuorateException(
                                ErrorCode.LOCK_NOT_AVAILABLE,
                                "canceling statement due to lock timeout")
                        .withDetail(
                                "The previous schema version is still leased by node "
                                        + String.join(", ", nodes)
                                        + ".")
                        .withHint("The lease of a node that does not answer ends within seconds.");
            }
            backoff.pause();
            old = meta.raiseMinimumSchemaVersion(version);
        }
    }

    /// Tells every node, this one included, of a schema that was just committed here. Returns when all
    /// of them work with it, or have lost their leases; where the caller's work is cancelled, when this one does.
    void announce(NewVersion committed, Timestamp commit) {
        install(committed.catalog(), commit);
        Cancellation.seeThrough(env, "spread-schema", () -> awaitPublished(committed, commit));
    }

    /// The change is committed, so an unreachable oracle delays the answer and does not fail it.
    private void awaitPublished(NewVersion committed, Timestamp commit) {
        long version = committed.catalog().version();
        while (!isStopped()) {
            try {
                spread(committed, commit);
                awaitEveryoneAt(version, Long.MAX_VALUE);
                return;
            } catch (QuorateException unreachable) {
                log.info(
                        "schema not yet published version={} reason=\"{}\"",
                        version,
                        unreachable.message());
                env.tasks().sleepNanos(RENEW_NANOS);
            }
        }
    }

    /// Installs a version that was just committed here, and tells the other nodes.
    void spread(NewVersion committed, Timestamp commit) {
        install(committed.catalog(), commit);
        announcements.spread(committed.catalog().version(), committed.edits(), commit);
    }

    /// Installs an announced version unless this node has it. Leaves the old leases as they are.
    private boolean learn(Announcement announcement) {
        try {
            Catalog known = catalog();
            if (known.version() < announcement.version()) {
                Catalog learned = catalogOf(announcement, known);
                installIfNewer(learned);
                Timestamp commit = announcement.commit();
                if (commit != null && learned.version() == announcement.version()) {
                    noteNewest(learned, commit);
                }
            }
            return true;
        } catch (QuorateException unreachable) {
            log.debug("schema not loaded reason=\"{}\"", unreachable.message());
            return false;
        }
    }

    /// Returns the announced version or a later one, once the node's last timestamp is after its
    /// commit. Some statements read at that timestamp, and must find there the rows that were
    /// committed with their schema.
    private Catalog catalogOf(Announcement announcement, Catalog known) {
        List<CatalogEdits.Row> rows = announcement.rows();
        if (rows != null && announcement.version() == known.version() + 1) {
            Timestamp commit = announcement.commit();
            if (commit == null || oracle.lastSeen().isBefore(commit)) {
                oracle.next();
            }
            return store.apply(rows, known).withVersion(announcement.version());
        }
        Transaction transaction = begin(true);
        try {
            return store.load(transaction, known);
        } finally {
            transaction.rollback();
        }
    }

    CounterStore counters() {
        return new CounterStore(transactions);
    }

    public Env env() {
        return env;
    }

    /// A transaction that takes no locks before its commit.
    public Transaction beginOptimistic() {
        return begin(LockMode.OPTIMISTIC, false);
    }

    public PageLoader loader() {
        return transactions.loader();
    }

    /// A timestamp that nothing else ever has.
    public Timestamp newTimestamp() {
        return oracle.next();
    }

    /// A transaction of the catalog's own.
    public Transaction begin(boolean readOnly) {
        return begin(LockMode.PESSIMISTIC, readOnly);
    }

    private Transaction begin(LockMode mode, boolean readOnly) {
        return begin(new TransactionOptions(Isolation.READ_COMMITTED, mode, readOnly, false, 0));
    }

    /// These transactions never wait for a client, and may scan a whole table, so they have no age limit.
    public Transaction begin(TransactionOptions options) {
        Transaction transaction = transactions.begin(options);
        transaction.suspendAgeLimit();
        return transaction;
    }

    /// Reads and installs the newest catalog.
    public Catalog reload() {
        return readNewest().catalog();
    }

    private Newest readNewest() {
        Transaction transaction = begin(true);
        try {
            return readNewest(transaction);
        } finally {
            transaction.rollback();
        }
    }

    /// Reads and installs the catalog in the snapshot of a new transaction.
    Newest readNewest(Transaction transaction) {
        Timestamp snapshot = transaction.statement().readTimestamp();
        return noteNewest(catalogAt(transaction), snapshot);
    }

    /// Returns a catalog with all that the earlier holders of a session's locks have committed.
    /// Reads it only if the lock service knows of a version that this node may lack.
    Newest catchUp(SessionLocks locks) {
        Newest known = newest.get();
        Catalog current = catalog();
        return known != null
                        && known.catalog().version() == current.version()
                        && locks.schemaHint().isCoveredBy(current.version(), known.at())
                ? new Newest(current, known.at())
                : readNewest();
    }

    private Newest noteNewest(Catalog catalog, Timestamp at) {
        Newest noted = new Newest(catalog, at);
        newest.updateAndGet(known -> known == null || at.isAfter(known.at()) ? noted : known);
        return noted;
    }

    private boolean installIfNewer(Catalog committed) {
        Catalog known = leases.current();
        if (known != null && committed.version() <= known.version()) {
            return false;
        }
        if (known == null || !leases.isLeased(known)) {
            leases.renew(committed.version());
        }
        install(committed);
        return true;
    }

    /// Sets the listener that runs after a new catalog is installed. It must not block.
    public void onNewCatalog(Runnable listener) {
        catalogListener = listener;
    }

    private void install(Catalog committed, Timestamp commit) {
        install(committed);
        noteNewest(committed, commit);
    }

    private void install(Catalog committed) {
        if (leases.install(committed)) {
            log.info("schema learned node={} version={}", env.node(), committed.version());
            catalogListener.run();
        }
    }

    /// Also polls the catalog: a node may die between committing a change and announcing it.
    private void renewOrReload() {
        try {
            boolean isRenewed = leases.renew(catalog().version());
            Catalog loaded = reload();
            if (!isRenewed) {
                leases.renew(loaded.version());
            }
        } catch (QuorateException notNow) {
            log.debug("schema lease not renewed reason=\"{}\"", notNow.message());
        }
    }
}

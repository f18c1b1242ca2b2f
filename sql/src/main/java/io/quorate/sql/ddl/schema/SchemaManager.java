package io.quorate.sql.ddl.schema;

import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.Codec;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Network.Service;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Tasks;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.store.CatalogStore;
import io.quorate.sql.ddl.lease.SchemaLeases;
import io.quorate.sql.ddl.lease.SchemaPin;
import io.quorate.sql.ddl.lease.SchemaWaiter;
import io.quorate.sql.sequence.CounterStore;
import io.quorate.tso.api.ClusterMeta;
import io.quorate.tso.api.ClusterMeta.OldLease;
import io.quorate.tso.api.Timestamp;
import io.quorate.tso.api.TimestampOracle;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.api.LockMode;
import io.quorate.txn.api.Transaction;
import io.quorate.txn.api.TransactionManager;
import io.quorate.txn.api.TransactionOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps this node's schema up to date and leased, and publishes new versions to the cluster.
public final class SchemaManager {
    private static final Logger log = LoggerFactory.getLogger(SchemaManager.class);
    private static final long SECOND_NANOS = 1_000_000_000L;
    private static final long RENEW_NANOS = SECOND_NANOS;
    private static final long CALL_NANOS = 2 * SECOND_NANOS;
    private static final long POLL_NANOS_MIN = 1_000_000L;
    private static final long POLL_NANOS_MAX = 200_000_000L;

    /// Idle nodes also need a moment to move on, which a short lock_timeout must not count.
    private static final long DRAIN_NANOS_MIN = SECOND_NANOS;

    static final Service<Long, Boolean> CHANGED =
            new Service<>("schema-changed", new LongCodec(), new BooleanCodec());

    private final Env env;
    private final TransactionManager transactions;
    private final TimestampOracle oracle;
    private final ClusterMeta meta;
    private final CatalogStore store;
    private final SchemaLeases leases;

    /// The last schema installed in which no table is blocked.
    private volatile @Nullable Catalog unblocked;

    /// No node has, nor ever gets again, a lease on a version below this one.
    private volatile long everyoneAt;

    private volatile boolean stopped;

    public SchemaManager(
            Env env,
            TransactionManager transactions,
            TimestampOracle oracle,
            ClusterMeta meta,
            CatalogStore store) {
        this.env = env;
        this.transactions = transactions;
        this.oracle = oracle;
        this.meta = meta;
        this.store = store;
        this.leases = new SchemaLeases(env, oracle, meta);
    }

    /// Serves the other nodes' announcements and keeps the lease alive from now on.
    public void start() {
        env.network().serve(CHANGED, (_, version) -> learn(version));
        env.tasks().start("schema-lease", this::keepLease);
    }

    public void stop() {
        stopped = true;
    }

    /// The newest catalog this node knows; loads it if it never did.
    public Catalog catalog() {
        Catalog known = leases.current();
        return known != null ? known : reload();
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
        return schema != unblocked;
    }

    /// The catalog in the snapshot of a transaction that has not changed it.
    ///
    /// @param known an earlier version, so that only the differences are read
    public Catalog catalogAt(Transaction transaction, @Nullable Catalog known) {
        Catalog loaded = store.load(transaction, known);
        adopt(loaded);
        Catalog now = catalog();
        return now.version() == loaded.version() ? now : loaded;
    }

    /// An oid that nothing else ever has.
    public long newId() {
        return meta.allocateIds(1);
    }

    public CatalogStore store() {
        return store;
    }

    /// The last timestamp at which a transaction may commit that relies on `pin`. Throws
    /// SERIALIZATION_FAILURE where a table it wrote to changed since and the old version's lease ran
    /// out.
    public Timestamp maxCommit(SchemaPin pin) {
        while (true) {
            Catalog before = catalog();
            Timestamp until = leases.maxCommit(pin);
            if (!until.equals(Timestamp.ZERO)) {
                return until;
            }
            pin.requireUnchangedIn(before);
            if (reload().version() == before.version()) {
                throw SchemaPin.schemaChanged();
            }
        }
    }

    /// Commits a version that forbids writes to these tables, and returns it once all nodes obey.
    ///
    /// @param hasTurn whether the caller has the turn to change the schema in another transaction
    long blockWrites(Set<Long> tables, boolean hasTurn, SchemaWaiter waiter) {
        Catalog blocking =
                commitAlone(
                                hasTurn,
                                waiter,
                                change -> {
                                    for (long oid : tables) {
                                        TableDescriptor table = change.openCatalog().table(oid);
                                        if (table != null) {
                                            change.block(table);
                                        }
                                    }
                                })
                        .result();
        notifyNodes(blocking.version());
        adopt(blocking);
        awaitEveryoneAt(blocking.version(), waiter.lockTimeoutMillis());
        return blocking.version();
    }

    /// Waits for the running schema change, then lifts the blocks that it left on these tables.
    public void unblockWrites(Set<Long> tables, SchemaWaiter waiter) {
        SchemaTransaction unblocking =
                commitAlone(
                        false,
                        waiter,
                        change -> {
                            // The previous change may not have reached this node yet.
                            adopt(change.openCatalog());
                            for (long oid : tables) {
                                TableDescriptor table = change.openCatalog().table(oid);
                                if (table != null && table.writesBlocked()) {
                                    change.put(table);
                                }
                            }
                        });
        Catalog result = unblocking.result();
        if (unblocking.hasChanges()) {
            notifyNodes(result.version());
        }
        adopt(result);
    }

    /// Changes tables of any database in a transaction of its own.
    public void changeAlone(SchemaWaiter waiter, Consumer<SchemaTransaction> body) {
        commitAlone(false, waiter, body).afterCommit();
    }

    private SchemaTransaction commitAlone(
            boolean hasTurn, SchemaWaiter waiter, Consumer<SchemaTransaction> body) {
        Transaction transaction =
                transactions.begin(
                        new TransactionOptions(
                                Isolation.READ_COMMITTED,
                                LockMode.PESSIMISTIC,
                                false,
                                false,
                                waiter.lockTimeoutMillis()));
        if (waiter.transaction() != null) {
            transaction.waitOnBehalfOf(waiter.transaction());
        }
        SchemaTransaction change =
                new SchemaTransaction(
                        this,
                        transaction,
                        Isolation.READ_COMMITTED,
                        new TemporaryObjects(this::newId),
                        () -> null,
                        hasTurn);
        change.limitWaits(waiter.lockTimeoutMillis());
        try {
            body.accept(change);
            change.beforeCommit();
            transaction.commit(Timestamp.MAX);
            return change;
        } catch (QuorateException failed) {
            // The client's own transaction is not in doubt, whatever became of this one.
            throw failed.code() == ErrorCode.TRANSACTION_RESOLUTION_UNKNOWN
                    ? new QuorateException(
                            ErrorCode.SERIALIZATION_FAILURE,
                            "the catalog did not answer during a schema change",
                            failed)
                    : failed;
        } finally {
            transaction.rollback();
        }
    }

    /// Waits until no node holds a lease below `version`, which this node or another has committed.
    /// Nodes learn of it by [#announce]; those that do not answer lose their lease by time.
    ///
    /// @param lockTimeoutMillis 0 for no limit but the expiry of the leases
    void awaitEveryoneAt(long version, long lockTimeoutMillis) {
        if (version <= everyoneAt) {
            return;
        }
        awaitLeasesBelow(
                version,
                lockTimeoutMillis == 0
                        ? Long.MAX_VALUE
                        : Math.max(DRAIN_NANOS_MIN, lockTimeoutMillis * 1_000_000));
        everyoneAt = version;
    }

    private void awaitLeasesBelow(long version, long timeoutNanos) {
        long began = env.clock().nanos();
        long pollNanos = POLL_NANOS_MIN;
        List<OldLease> old = meta.raiseMinimumSchemaVersion(version);
        while (!old.isEmpty()) {
            Timestamp now = oracle.next();
            if (old.stream().noneMatch(lease -> lease.until().isAfter(now))) {
                return;
            }
            if (env.clock().nanos() - began > timeoutNanos) {
                throw new QuorateException(
                                ErrorCode.LOCK_NOT_AVAILABLE,
                                "schema change waits for transactions on " + old)
                        .withHint("End the transactions that use the old schema, then try again.");
            }
            Cancellation.sleep(env, pollNanos);
            pollNanos = Math.min(2 * pollNanos, POLL_NANOS_MAX);
            Cancellation.check();
            old = meta.raiseMinimumSchemaVersion(version);
        }
    }

    /// Tells every node, this one included, of a schema that was just committed here. Returns when all
    /// of them work with it, or have lost their leases; where the caller's work is cancelled, when this one does.
    void announce(Catalog committed) {
        List<Tasks.Task> calls = notifyNodes(committed.version());
        install(committed);
        Cancellation.seeThrough(env, "spread-schema", () -> spread(committed.version(), calls));
    }

    /// The change is committed, so an unreachable oracle delays the answer and does not fail it.
    private void spread(long version, List<Tasks.Task> calls) {
        while (!stopped) {
            try {
                leases.renew(version);
                calls.forEach(Tasks.Task::join);
                awaitEveryoneAt(version, 0);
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

    private List<Tasks.Task> notifyNodes(long version) {
        List<Tasks.Task> calls = new ArrayList<>();
        for (NodeId node : meta.nodes()) {
            if (!node.equals(env.node())) {
                calls.add(
                        env.tasks()
                                .start(
                                        "announce-schema",
                                        () ->
                                                env.network()
                                                        .call(node, CHANGED, version, CALL_NANOS)));
            }
        }
        return calls;
    }

    /// Whether this node has `version` or a later one, after loading it if necessary.
    private boolean learn(long version) {
        try {
            return catalog().version() >= version || reload().version() >= version;
        } catch (QuorateException unreachable) {
            log.debug("schema not loaded reason=\"{}\"", unreachable.message());
            return false;
        }
    }

    CounterStore counters() {
        return new CounterStore(transactions);
    }

    public Env env() {
        return env;
    }

    /// A transaction for a piece of a backfill: nobody else writes these keys, so it takes no locks
    /// before its commit.
    Transaction beginPiece() {
        return transactions.begin(
                new TransactionOptions(
                        Isolation.READ_COMMITTED, LockMode.OPTIMISTIC, false, false, 0));
    }

    /// A transaction of the catalog's own.
    public Transaction begin(boolean readOnly) {

        return transactions.begin(
                new TransactionOptions(
                        Isolation.READ_COMMITTED, LockMode.PESSIMISTIC, readOnly, false, 0));
    }

    private Catalog reload() {
        Transaction transaction = begin(true);
        try {
            return catalogAt(transaction, leases.current());
        } finally {
            transaction.rollback();
        }
    }

    private void adopt(Catalog committed) {
        Catalog known = leases.current();
        if (known == null || committed.version() > known.version()) {
            leases.renew(committed.version());
            install(committed);
        }
    }

    private void install(Catalog committed) {
        if (leases.install(committed)) {
            if (committed.tables().stream().noneMatch(TableDescriptor::writesBlocked)) {
                unblocked = committed;
            }
            log.info("schema learned node={} version={}", env.node(), committed.version());
        }
    }

    /// Also polls the catalog: a node may die between committing a change and announcing it.
    private void keepLease() {
        while (!stopped) {
            env.tasks().attempt("schema-lease", this::renewOrReload);
            env.tasks().sleepNanos(RENEW_NANOS);
        }
    }

    private void renewOrReload() {
        try {
            leases.renew(catalog().version());
            reload();
        } catch (QuorateException notNow) {
            log.debug("schema lease not renewed reason=\"{}\"", notNow.message());
        }
    }

    private record LongCodec() implements Codec<Long> {
        @Override
        public void write(Long value, ByteWriter out) {
            out.putVarLong(value);
        }

        @Override
        public Long read(ByteReader in) {
            return in.getVarLong();
        }
    }

    private record BooleanCodec() implements Codec<Boolean> {
        @Override
        public void write(Boolean value, ByteWriter out) {
            out.putBoolean(value);
        }

        @Override
        public Boolean read(ByteReader in) {
            return in.getBoolean();
        }
    }
}

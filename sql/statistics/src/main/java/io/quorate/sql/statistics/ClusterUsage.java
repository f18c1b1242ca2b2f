package io.quorate.sql.statistics;

import io.quorate.common.broadcast.Broadcast;
import io.quorate.common.codec.Codecs;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Network.Service;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.common.error.QuorateException;
import io.quorate.common.internal.Periodic;
import io.quorate.common.internal.Periodic.Option;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.statistics.UsageCounter;
import io.quorate.sql.catalog.statistics.UsageTally;
import io.quorate.sql.catalog.statistics.UsageTally.Count;
import io.quorate.sql.catalog.statistics.UsageTotals;
import io.quorate.sql.ddl.schema.SchemaManager;
import io.quorate.txn.internal.TransactionManager;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sums the usage counters of all nodes, for automatic ANALYZE and the `pg_stat` views.
///
/// Each node counts in memory and saves in the background. A reader first has all nodes save, and then reads only what is
/// saved, so a value that it has seen survives any restart.
public final class ClusterUsage {
    private static final Logger log = LoggerFactory.getLogger(ClusterUsage.class);
    private static final long TICK_NANOS = 1_000_000_000L;
    private static final int TICKS_PER_SAVE = 60;
    private static final int TICKS_PER_SWEEP = 3_600;
    private static final long SAVE_NANOS = 2_500_000_000L;
    private static final long CALL_NANOS = 3_000_000_000L;

    /// The last nodes of a cluster to stop have no majority to save with.
    private static final long STOP_NANOS = 300_000_000L;

    private static final Service<Request, Reply> SERVICE =
            new Service<>(
                    "usage", Codecs.versioned(1, Request.class), Codecs.versioned(1, Reply.class));

    private final Env env;
    private final SchemaManager schemas;
    private final Supplier<List<NodeId>> nodes;
    private final BooleanSupplier isLockHost;
    private final NodeUsage counters = new NodeUsage();
    private final UsageStore store;
    private final Periodic loop;
    private long tick; // owned by the loop

    /// Taken from the counters, and not known to be saved. Owned by the running save.
    private final Deque<UsageStore.Batch> unsaved = new ArrayDeque<>();

    /// Whether the last save that was asked for has succeeded. Guarded by this, as is the next field.
    private Promise<Boolean> lastSave = Promise.completed(true);

    private boolean hasLastSaveBegun = true;

    /// The ordinals are sent between nodes.
    enum Request {
        LIST_CHANGES,
        SAVE,
        SAVE_FOR_RESET
    }

    record Reply(List<NodeUsage.Changes> changes, boolean isSaved) {}

    /// @param isLockHost true on the one node that deletes the counters of dropped objects
    public ClusterUsage(
            SchemaManager schemas,
            TransactionManager transactions,
            Supplier<List<NodeId>> nodes,
            BooleanSupplier isLockHost) {
        this.schemas = schemas;
        this.nodes = nodes;
        this.isLockHost = isLockHost;
        env = schemas.env();
        loop = new Periodic(env, "usage", Option.STARTS_AT_ONCE, Option.CANCELLABLE);
        store = new UsageStore(env.node(), transactions);
    }

    public void start() {
        env.network().serve(SERVICE, (_, request) -> handle(request));
        loop.start(TICK_NANOS, this::saveIfDue);
    }

    public void stop() {
        save().await(env, STOP_NANOS);
        loop.requestStop();
    }

    public void countDeadlock(long database) {
        add(new Count(UsageCounter.Kind.DEADLOCKS.of(database), 1));
    }

    /// What this node has counted since the last call, for its history. For one thread at a time.
    public List<Count> takeUnrecorded() {
        return counters.takeUnrecorded();
    }

    /// See [NodeUsage#add].
    boolean add(Count count) {
        return counters.add(count, schemas.catalog());
    }

    /// See [NodeUsage#addInitial].
    boolean addInitial(Count count) {
        return counters.addInitial(count, schemas.catalog());
    }

    /// By table, the rows that have changed since it was analyzed, on the nodes that answer.
    SortedMap<Long, Long> changedRows(Catalog catalog) {
        return changedRows(ask(nodes.get(), Request.LIST_CHANGES).values(), catalog);
    }

    private static SortedMap<Long, Long> changedRows(Collection<Reply> replies, Catalog catalog) {
        SortedMap<Long, Long> sums = new TreeMap<>();
        for (Reply reply : replies) {
            for (NodeUsage.Changes changes : reply.changes()) {
                if (changes.analyzedMillis()
                        == NodeUsage.analyzedMillis(catalog.table(changes.table()))) {
                    sums.merge(changes.table(), changes.rows(), Long::sum);
                }
            }
        }
        return sums;
    }

    /// See [UsageStore#read].
    ///
    /// @param onUnsaved takes each node whose latest counts are missing
    UsageTotals read(long scope, UsageTally own, Consumer<NodeId> onUnsaved) {

        Collection<Reply> replies = saveAll(Request.SAVE, onUnsaved);
        return store.read(scope, own, changedRows(replies, schemas.catalog()));
    }

    /// @param onUnsaved takes each node that may still add older counts
    void reset(long database, Predicate<UsageCounter> which, Consumer<NodeId> onUnsaved) {
        saveAll(Request.SAVE_FOR_RESET, onUnsaved);
        store.reset(database, which);
    }

    private Collection<Reply> saveAll(Request request, Consumer<NodeId> onUnsaved) {
        List<NodeId> all = nodes.get();
        Map<NodeId, Reply> replies = ask(all, request);
        Cancellation.check();
        for (NodeId node : all) {
            Reply reply = replies.get(node);
            if (reply == null || !reply.isSaved()) {
                onUnsaved.accept(node);
            }
        }
        return replies.values();
    }

    private Map<NodeId, Reply> ask(List<NodeId> asked, Request request) {
        return new Broadcast<>(env, SERVICE, CALL_NANOS, this::handle).ask(asked, request);
    }

    private Reply handle(Request request) {
        if (request == Request.LIST_CHANGES) {
            return new Reply(ownChanges(), false);
        }
        boolean isSaved = Boolean.TRUE.equals(save().await(env, SAVE_NANOS));
        if (request == Request.SAVE_FOR_RESET) {
            counters.noteReset();
        }
        return new Reply(ownChanges(), isSaved);
    }

    private List<NodeUsage.Changes> ownChanges() {
        Catalog catalog = schemas.leases().current();
        return catalog == null ? List.of() : counters.changes(catalog);
    }

    private void saveIfDue() {
        tick++;
        if (tick % TICKS_PER_SAVE == 0 || hasFailed() || counters.hasUnsavedFirstUse()) {
            save().awaitUnlessCancelled();
        }
        if (tick % TICKS_PER_SWEEP == 0 && isLockHost.getAsBoolean()) {
            attempt(() -> store.removeDropped(schemas::reload));
        }
    }

    private synchronized boolean hasFailed() {
        return Boolean.FALSE.equals(lastSave.peek());
    }

    /// Saves all counts so far on another thread. One save runs at a time, and callers share the next.
    private Promise<Boolean> save() {
        Promise<Boolean> earlier;
        Promise<Boolean> result = new Promise<>();
        synchronized (this) {
            if (!hasLastSaveBegun) {
                return lastSave;
            }
            earlier = lastSave;
            lastSave = result;
            hasLastSaveBegun = false;
        }
        env.tasks()
                .start(
                        "usage-save",
                        () -> {
                            earlier.await();
                            synchronized (this) {
                                hasLastSaveBegun = true;
                            }
                            loop.cancellation()
                                    .run(env, () -> attempt(() -> result.complete(saveNow())));
                            result.complete(false);
                        });
        return result;
    }

    private boolean saveNow() {
        Catalog catalog = schemas.leases().current();
        if (catalog == null) {
            return true;
        }
        counters.removeDropped(catalog);
        saveBatches();
        List<Count> counts = counters.takeUnsaved();
        // Only a catalog from after the counts has all their tables.
        unsaved.addAll(store.batchesOf(counts, schemas.catalog()));
        saveBatches();
        return true;
    }

    private void saveBatches() {
        while (!unsaved.isEmpty()) {
            store.add(unsaved.getFirst());
            unsaved.removeFirst();
        }
    }

    private void attempt(Runnable work) {
        env.tasks()
                .attempt(
                        "usage",
                        () -> {
                            try {
                                work.run();
                            } catch (QuorateException error) {
                                log.debug(
                                        "usage counters are written later reason=\"{}\"",
                                        error.message());
                            }
                        });
    }
}

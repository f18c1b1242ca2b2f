package io.quorate.sql.lock;

import io.quorate.common.broadcast.Broadcast;
import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Network.CallResult;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Priority;
import io.quorate.common.env.Slack;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.trace.Wait;
import io.quorate.common.version.ClusterFeature;
import io.quorate.sql.lock.host.LockHost;
import io.quorate.sql.lock.host.TermStart;
import io.quorate.sql.lock.model.LockListing;
import io.quorate.sql.lock.model.LockSpace;
import io.quorate.sql.lock.node.LockClient;
import io.quorate.sql.lock.rpc.LockNews;
import io.quorate.sql.lock.rpc.LockSync;
import io.quorate.sql.lock.rpc.LockSync.Reply;
import io.quorate.sql.lock.rpc.LockWire;
import io.quorate.sql.lock.share.ClusterShares;
import io.quorate.sql.lock.xid.ClusterIds;
import io.quorate.tso.api.ClusterMeta;
import io.quorate.tso.api.LockAuthority;
import io.quorate.tso.api.Timestamp;
import io.quorate.tso.api.TimestampOracle;
import io.quorate.txn.api.WaitGraph;
import io.quorate.txn.api.WaitGraph.Blocker;
import io.quorate.txn.api.WaitGraph.Waiter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/// One node's part in the lock service: the client for its sessions, and the host while it leads the oracle.
public final class ClusterLocks {
    private static final long CALL_NANOS = 1_000_000_000L;

    /// A node that is silent for so long may lose its row and table locks to others as well.
    private static final long SILENCE_NANOS = 3_000_000_000L;

    /// How long a complete list waits for a node. It covers an election and the longest lease.
    private static final long LISTING_NANOS = 15_000_000_000L;

    private static final long RETRY_NANOS = 200_000_000L;

    /// A waiter asks between two looks at its decision, so it must not wait long.
    private static final long BLOCKERS_NANOS = 200_000_000L;

    private final Env env;
    private final ClusterMeta meta;
    private final TimestampOracle oracle;
    private final WaitGraph waitGraph;
    private final LockAuthority authority;
    private final TermStart termStart = new TermStart();
    private final Part tables;
    private final Part advisory;
    private final ClusterIds ids;
    private final ClusterShares shares;
    private final Map<Integer, SessionLocks> sessions = new ConcurrentSkipListMap<>();

    /// The grants that came before the node's last timestamp.
    private final AtomicLong fencedGrants = new AtomicLong();

    private record Part(LockHost host, LockClient client) {}

    public ClusterLocks(Env env, ClusterMeta meta, TimestampOracle oracle, WaitGraph waitGraph) {
        this.env = env;
        this.meta = meta;
        this.oracle = oracle;
        this.waitGraph = waitGraph;
        authority = meta.lockAuthority();
        tables = newPart(LockSpace.TABLES);
        advisory = newPart(LockSpace.ADVISORY);
        ids = new ClusterIds(env, oracle, authority, tables.host(), tables.client());
        shares = new ClusterShares(env, oracle, authority, tables.host(), tables.client());
        env.network().serve(LockWire.SYNC, (from, sync) -> host(sync.space()).handle(from, sync));
        env.network().serve(LockWire.BLOCKERS, (_, question) -> blockersHere(question));
        env.network().serve(LockWire.LIST, (_, _) -> listHere());
        env.network().serve(LockWire.LEASED, (_, nodes) -> leasedHere(nodes));

        env.network()
                .listen(LockWire.NEWS, (_, news) -> client(news.space()).receive(news.reply()));
        waitGraph.identifyWaiters(this::waiterOf);
    }

    private Part newPart(LockSpace space) {
        return new Part(
                new LockHost(space, env, authority, termStart, this::tell),
                new LockClient(env, space, this::report));
    }

    /// Makes sure that the last timestamp this node has seen is after the leases of all who held its locks before.
    void fence() {
        long grants = tables.client().grants() + advisory.client().grants();
        if (grants > fencedGrants.get()) {
            oracle.next();
            fencedGrants.accumulateAndGet(grants, Math::max);
        }
    }

    public void start() {
        tables.client().start();
        advisory.client().start();
    }

    public void stop() {
        tables.client().stop();
        advisory.client().stop();
    }

    /// The locks of a new session. Close them when it ends.
    ///
    /// @param processId unique in the cluster
    /// @param timeoutMillis its `lock_timeout` at the time of the call; 0 for none
    /// @param disconnect ends the session, from any thread and without waiting
    public SessionLocks open(int processId, LongSupplier timeoutMillis, Runnable disconnect) {
        SessionLocks locks = new SessionLocks(this, processId, timeoutMillis, disconnect);
        sessions.put(processId, locks);
        return locks;
    }

    /// Whether this node hosts the locks of the cluster, as far as it knows.
    public boolean isHost() {
        return env.node().equals(authority.leader());
    }

    /// The locks and transactions of all nodes that answer.
    public LockListing list() {
        return merged(listOn(meta.nodes(), _ -> false).values());
    }

    /// The locks and transactions of the cluster. Waits until a silent node answers or has lost its
    /// locks, and throws CONNECTION_FAILURE if neither happens.
    public LockListing listAll() {
        long beganNanos = env.clock().nanos();
        while (true) {
            List<NodeId> silent = new ArrayList<>(meta.nodes());
            Map<NodeId, LockListing> listings = listOn(silent, _ -> false);
            silent.removeAll(listings.keySet());
            List<NodeId> missing =
                    silent.isEmpty() || !ClusterFeature.LEASED_NODES.isActive(env)
                            ? List.of()
                            : leased(silent);
            if (missing.isEmpty()) {
                return merged(listings.values());
            }
            if (env.clock().nanos() - beganNanos >= Slack.stretch(env, LISTING_NANOS)) {
                throw new QuorateException(
                                ErrorCode.CONNECTION_FAILURE,
                                "cannot list the locks, because node %d does not answer"
                                        .formatted(missing.getFirst().value()))
                        .withHint("Check SHOW NODES, and ask another node.");
            }
            Cancellation.sleep(env, RETRY_NANOS);
        }
    }

    /// Returns those of the nodes that may hold locks, or all if the host does not answer.
    private List<NodeId> leased(List<NodeId> nodes) {
        NodeId host = authority.leader();
        return host == null
                ? nodes
                : new Broadcast<>(env, LockWire.LEASED, CALL_NANOS, this::leasedHere)
                        .ask(List.of(host), nodes)
                        .getOrDefault(host, nodes);
    }

    private List<NodeId> leasedHere(List<NodeId> nodes) {
        Set<NodeId> leased = new TreeSet<>();
        for (LockSpace space : LockSpace.values()) {
            leased.addAll(Objects.requireNonNullElse(host(space).leasedNodes(), nodes));
        }
        return nodes.stream().filter(leased::contains).toList();
    }

    private static LockListing merged(Collection<LockListing> listings) {
        List<LockListing.Lock> locks = new ArrayList<>();
        List<LockListing.Running> transactions = new ArrayList<>();
        SortedMap<Timestamp, Timestamp> assigned = new TreeMap<>();
        SortedMap<Integer, ByteSlice> keys = new TreeMap<>();
        for (LockListing listing : listings) {
            locks.addAll(listing.locks());
            transactions.addAll(listing.transactions());
            if (listing.ids() != null) {
                assigned.putAll(listing.ids());
            }
            if (listing.awaitedKeys() != null) {
                keys.putAll(listing.awaitedKeys());
            }
        }
        return new LockListing(locks, transactions, assigned, keys);
    }

    /// Whether a session of any node runs the transaction. Waits some seconds for nodes that do not answer.
    public boolean isRunning(Timestamp start) {
        long began = env.clock().nanos();
        List<NodeId> silent = new ArrayList<>(meta.nodes());
        Predicate<LockListing> runsIt =
                listing ->
                        listing.transactions().stream()
                                .anyMatch(each -> each.start().equals(start));
        while (true) {
            Map<NodeId, LockListing> listings = listOn(silent, runsIt);
            if (listings.values().stream().anyMatch(runsIt)) {
                return true;
            }
            silent.removeAll(listings.keySet());
            if (silent.isEmpty() || env.clock().nanos() - began >= SILENCE_NANOS) {
                return false;
            }
            Cancellation.sleep(env, RETRY_NANOS);
        }
    }

    private Map<NodeId, LockListing> listOn(List<NodeId> nodes, Predicate<LockListing> suffices) {
        Map<NodeId, LockListing> listings =
                new Broadcast<>(env, LockWire.LIST, CALL_NANOS, _ -> listHere())
                        .askUntil(nodes, new LockWire.ListLocks(), suffices);
        Cancellation.check();
        return listings;
    }

    /// The sessions that a session waits for, whatever the lock, in ascending order.
    public List<Integer> blockingSessions(int processId) {
        Set<Integer> blocking = new TreeSet<>();
        blockersOf(processId, true).forEach(each -> blocking.add(LockWire.sessionOf(each)));
        if (blocking.isEmpty()) {
            List<LockListing.Running> transactions = list().transactions();
            Set<Timestamp> awaited = new TreeSet<>();
            transactions.stream()
                    .filter(running -> running.session() == processId)
                    .forEach(running -> awaited.addAll(running.waitsFor()));
            transactions.stream()
                    .filter(running -> awaited.contains(running.start()))
                    .forEach(running -> blocking.add(running.session()));
        }
        return List.copyOf(blocking);
    }

    Env env() {
        return env;
    }

    ClusterIds ids() {
        return ids;
    }

    ClusterShares shares() {
        return shares;
    }

    TimestampOracle oracle() {
        return oracle;
    }

    WaitGraph waitGraph() {
        return waitGraph;
    }

    LockClient client(LockSpace space) {
        return (space == LockSpace.TABLES ? tables : advisory).client();
    }

    void closed(SessionLocks locks) {
        sessions.remove(locks.processId(), locks);
    }

    /// Whom a session waits for at the host; empty if the host does not answer.
    List<Blocker> blockersOf(int processId, boolean wholeQueue) {
        LockWire.WhoBlocks question = new LockWire.WhoBlocks(processId, wholeQueue);
        NodeId host = authority.leader();
        if (host == null) {
            return List.of();
        }
        if (host.equals(env.node())) {
            return blockersHere(question);
        }
        long timeoutNanos = wholeQueue ? CALL_NANOS : BLOCKERS_NANOS;
        return env.network().call(host, LockWire.BLOCKERS, question, timeoutNanos)
                        instanceof CallResult.Answered<List<Blocker>>(List<Blocker> blockers)
                ? blockers
                : List.of();
    }

    private LockHost host(LockSpace space) {
        return (space == LockSpace.TABLES ? tables : advisory).host();
    }

    /// Sends a report. The time in its answer also confirms the schema lease, so point reads on an idle node need no timestamp.
    private Reply report(LockSync sync) {
        Consumer<Timestamp> answered = oracle.beginRequest();
        Reply reply = send(sync);
        if (reply instanceof Reply.Renewed renewed) {
            answered.accept(renewed.now());
        }
        return reply;
    }

    private Reply send(LockSync sync) {
        NodeId host = authority.leader();
        if (host == null) {
            return new Reply.NotHost();
        }
        if (host.equals(env.node())) {
            return host(sync.space()).handle(host, sync);
        }
        return Priority.SYSTEM.call(() -> env.network().call(host, LockWire.SYNC, sync, CALL_NANOS))
                        instanceof CallResult.Answered<Reply>(Reply reply)
                ? reply
                : new Reply.NotHost();
    }

    private void tell(NodeId node, LockNews news) {
        if (node.equals(env.node())) {
            client(news.space()).receive(news.reply());
        } else {
            Priority.SYSTEM.run(() -> env.network().send(node, LockWire.NEWS, news));
        }
    }

    private List<Blocker> blockersHere(LockWire.WhoBlocks question) {
        List<Blocker> blockers = new ArrayList<>();
        for (LockSpace space : LockSpace.values()) {
            blockers.addAll(host(space).blockersOf(question.session(), question.wholeQueue()));
        }
        return List.copyOf(blockers);
    }

    private LockListing listHere() {
        List<LockListing.Lock> locks = new ArrayList<>(tables.client().list());
        locks.addAll(advisory.client().list());
        Map<Integer, List<Timestamp>> rowWaits = new HashMap<>();
        SortedMap<Integer, ByteSlice> keys = new TreeMap<>();
        for (WaitGraph.RowWait wait : waitGraph.rowWaits()) {
            rowWaits.put(wait.waiter().session(), wait.holders());
            keys.put(wait.waiter().session(), Wait.shortCopy(wait.key()));
        }
        List<LockListing.Running> transactions = new ArrayList<>();
        SortedMap<Timestamp, Timestamp> assigned = new TreeMap<>();
        sessions.values()
                .forEach(session -> {
                    int processId = session.processId();
                    Timestamp start = session.transactionStart();
                    Timestamp id = session.id().ifAssigned();
                    if (start != null && id != null) {
                        assigned.put(start, id);
                    }
                    List<Timestamp> awaited = rowWaits.getOrDefault(processId, List.of());
                    if (start != null || !awaited.isEmpty()) {
                        Timestamp shown = start == null ? Timestamp.ZERO : start;
                        transactions.add(new LockListing.Running(processId, shown, awaited));
                    }
                });
        return new LockListing(
                List.copyOf(locks),
                List.copyOf(transactions),
                assigned,
                ClusterFeature.AWAITED_KEYS.isActive(env) ? keys : null);
    }

    /// A transaction that a session runs beside its own, as schema changes do, is recognized by the thread.
    private Waiter waiterOf(Timestamp transaction) {
        for (SessionLocks session : sessions.values()) {
            Timestamp own = session.transactionStart();
            if (transaction.equals(own) || session.runsOnThisThread()) {
                return new Waiter(
                        session.processId(),
                        own == null || own.equals(transaction)
                                ? List.of(transaction)
                                : List.of(own, transaction));
            }
        }
        return Waiter.of(transaction);
    }
}

package io.quorate.sql.lock.xid;

import io.quorate.common.broadcast.Broadcast;
import io.quorate.common.codec.Codecs;
import io.quorate.common.codec.Fixed;
import io.quorate.common.codec.Tag;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Network.Service;
import io.quorate.common.env.NodeId;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.lock.host.LockHost;
import io.quorate.sql.lock.node.LockClient;
import io.quorate.sql.lock.node.LockLease;
import io.quorate.tso.api.LockAuthority;
import io.quorate.tso.api.LockAuthority.Lease;
import io.quorate.tso.api.Timestamp;
import io.quorate.tso.api.TimestampOracle;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Assigns transaction ids, and finds those that run at a snapshot anywhere in the cluster.
///
/// Invariant: a transaction whose id is below a snapshot and not listed for it has committed by then, or never commits.
///
/// - An id commits only if it is later than the grant of its node's table lock lease, and only within that lease.
/// - The lock host asks the node of every lease, which lists its ids and assigns no lower one afterwards.
/// - A silent node is awaited until its lease is revoked. No list is made for a snapshot before the end of that lease.
///
/// A writer without an id is listed too (see [TransactionId]). Its table locks keep its commit within the lease.
public final class ClusterIds {
    private static final long NANOS_PER_MILLI = 1_000_000;

    /// A commit that takes longer is listed as running, though the snapshot may turn out to include it.
    private static final long COMMIT_NANOS = 500 * NANOS_PER_MILLI;

    private static final long NODE_NANOS = 1_500 * NANOS_PER_MILLI;
    private static final long HOST_NANOS = 3_000 * NANOS_PER_MILLI;
    private static final long RETRY_NANOS = 50 * NANOS_PER_MILLI;
    private static final long PATIENCE_NANOS = 15_000 * NANOS_PER_MILLI;

    private static final Service<Request, Reply> SERVICE =
            new Service<>(
                    "running-ids",
                    Codecs.versioned(1, Request.class),
                    Codecs.versioned(1, Reply.class));

    private final Env env;
    private final TimestampOracle oracle;
    private final LockAuthority authority;
    private final LockHost host;
    private final LockClient client;
    private final NodeIds local = new NodeIds();

    sealed interface Request {
        /// To the lock host.
        @Tag(1)
        record OfCluster(Timestamp snapshot) implements Request {}

        /// From the host to the node of a lease.
        @Tag(2)
        record OfLease(Timestamp snapshot, @Fixed long lease) implements Request {}
    }

    sealed interface Reply {
        @Tag(1)
        record Running(List<Long> ids) implements Reply {}

        /// Some commits after the snapshot are no longer known.
        @Tag(2)
        record Forgotten() implements Reply {}

        @Tag(3)
        record AskAgain() implements Reply {}
    }

    record Assigned(long id, LockLease lease) {
        /// False for an id from before the lease, which a snapshot may have counted as ended.
        boolean mayCommit() {
            return id >= lease.id();
        }
    }

    public ClusterIds(
            Env env,
            TimestampOracle oracle,
            LockAuthority authority,
            LockHost host,
            LockClient client) {
        this.env = env;
        this.oracle = oracle;
        this.authority = authority;
        this.host = host;
        this.client = client;
        env.network().serve(SERVICE, (_, request) -> handle(request));
    }

    NodeIds local() {
        return local;
    }

    /// Lists a writer under a placeholder, and returns that. Asks no other node.
    long addWriter() {
        LockLease lease = client.lease();
        return local.addWriter(
                Timestamp.max(oracle.lastSeen(), new Timestamp(lease == null ? 0 : lease.id())));
    }

    /// Lists a writer under its start instead. Null if a snapshot may already count that as ended. Asks no other node.
    @Nullable Assigned reserve(long placeholder, Timestamp start) {
        LockLease lease = client.lease();
        return lease != null
                        && start.value() >= lease.id()
                        && local.reserve(placeholder, start.value())
                ? new Assigned(start.value(), lease)
                : null;
    }

    /// An id above all that were assigned before the call.
    Assigned assignFresh() {
        return assign(oracle.next(), false);
    }

    /// The id is the transaction's start, unless a snapshot may already count that as ended.
    ///
    /// @param keepsSnapshot whether the start is the transaction's only snapshot. After a lost lease its id still names
    ///     that snapshot for AS OF SYSTEM TIME, and it cannot commit writes
    Assigned assign(Timestamp start, boolean keepsSnapshot) {
        LockLease lease = client.trustedLease();
        long id = start.value();
        if (keepsSnapshot && id < lease.id()) {
            return new Assigned(id, lease);
        }
        while (id < lease.id() || !local.register(id)) {
            Cancellation.check();
            id = oracle.next().value();
        }
        return new Assigned(id, lease);
    }

    /// In ascending order.
    List<Long> runningAt(Timestamp snapshot) {
        long since = env.clock().nanos();
        while (env.clock().nanos() - since < PATIENCE_NANOS) {
            switch (askHost(new Request.OfCluster(snapshot))) {
                case Reply.Running(List<Long> ids) -> {
                    return ids;
                }
                case Reply.Forgotten() ->
                        throw new QuorateException(
                                        ErrorCode.SERIALIZATION_FAILURE,
                                        "the transactions that ran at this snapshot are no longer known")
                                .withDetail(
                                        "Since then a node has left, the oracle has moved, or over "
                                                + NodeIds.COMMITS_MAX
                                                + " transactions with ids have committed on one node.")
                                .withHint("Run the transaction again.");
                case Reply.AskAgain() -> Cancellation.sleep(env, RETRY_NANOS);
            }
            Cancellation.check();
        }
        throw new QuorateException(
                        ErrorCode.CANNOT_CONNECT_NOW,
                        "could not learn the running transactions of all nodes")
                .withHint("SHOW NODES tells which nodes do not answer.");
    }

    private Reply askHost(Request request) {
        NodeId leader = authority.leader();
        return leader == null
                ? new Reply.AskAgain()
                : new Broadcast<>(env, SERVICE, HOST_NANOS, this::handle)
                        .ask(List.of(leader), request)
                        .getOrDefault(leader, new Reply.AskAgain());
    }

    private Reply handle(Request request) {
        return switch (request) {
            case Request.OfCluster(Timestamp snapshot) -> gather(snapshot);
            case Request.OfLease(Timestamp snapshot, long lease) -> listHere(snapshot, lease);
        };
    }

    private Reply gather(Timestamp snapshot) {
        LockHost.Leases leases = host.leases();
        if (leases == null) {
            return new Reply.AskAgain();
        }
        if (leases.endedBy().isAfter(snapshot)) {
            return new Reply.Forgotten();
        }
        List<Lease> older = new ArrayList<>(leases.current());
        older.removeIf(lease -> lease.id() > snapshot.value());
        SortedMap<NodeId, Request> requests = new TreeMap<>();
        older.forEach(
                lease -> requests.put(lease.node(), new Request.OfLease(snapshot, lease.id())));
        // A node that has restarted has two leases, and answers for one.
        int missing = older.size();
        SortedSet<Long> all = new TreeSet<>();
        for (Reply reply :
                new Broadcast<>(env, SERVICE, NODE_NANOS, this::handle)
                        .askEach(requests)
                        .values()) {
            if (reply instanceof Reply.Running(List<Long> ids)) {
                all.addAll(ids);
                missing--;
            } else if (reply instanceof Reply.Forgotten) {
                return reply;
            }
        }
        if (missing > 0) {
            host.revokeExpired();
            return new Reply.AskAgain();
        }
        return new Reply.Running(List.copyOf(all));
    }

    private Reply listHere(Timestamp snapshot, long lease) {
        LockLease own = client.lease();
        if (own == null || own.id() != lease) {
            return new Reply.AskAgain();
        }
        // The rows of a transaction that begins after the snapshot get a later xmin.
        oracle.discardSparesUpTo(snapshot);
        long deadline = env.clock().nanos() + COMMIT_NANOS;
        local.fence(snapshot).forEach(commit -> commit.await(env, deadline - env.clock().nanos()));
        List<Long> ids = local.runningAt(snapshot);
        return ids == null ? new Reply.Forgotten() : new Reply.Running(ids);
    }
}

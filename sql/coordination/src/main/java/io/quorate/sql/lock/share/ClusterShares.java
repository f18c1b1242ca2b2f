package io.quorate.sql.lock.share;

import io.quorate.common.broadcast.Broadcast;
import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.Codecs;
import io.quorate.common.codec.Fixed;
import io.quorate.common.codec.Tag;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Network.Service;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Slack;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.lock.host.LockHost;
import io.quorate.sql.lock.node.LockClient;
import io.quorate.sql.lock.node.LockLease;
import io.quorate.tso.api.LockAuthority;
import io.quorate.tso.api.Timestamp;
import io.quorate.tso.api.TimestampOracle;
import io.quorate.txn.internal.ReferenceLocks;
import io.quorate.txn.internal.ReferenceLocks.Shares;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Collects the KEY SHARE locks that the nodes have granted. The lock host asks the node of every lease. A silent node is awaited
/// until its lease is revoked, and the end of that lease then counts as a commit on every key.
public final class ClusterShares {
    private static final long NODE_NANOS = 1_500_000_000L;
    private static final long HOST_NANOS = 3_000_000_000L;
    private static final long RETRY_NANOS = 50_000_000L;
    private static final long PATIENCE_NANOS = 15_000_000_000L;

    private static final Service<Request, Reply> SERVICE =
            new Service<>(
                    "key-shares",
                    Codecs.versioned(1, Request.class),
                    Codecs.versioned(1, Reply.class));

    private final Env env;
    private final TimestampOracle oracle;
    private final LockAuthority authority;
    private final LockHost host;
    private final LockClient client;
    private final NodeShares local = new NodeShares();

    sealed interface Request {
        /// To the lock host.
        @Tag(1)
        record OfCluster(List<ByteSlice> keys, Timestamp asker) implements Request {}

        /// From the host to the node of a lease.
        @Tag(2)
        record OfLease(List<ByteSlice> keys, Timestamp asker, @Fixed long lease)
                implements Request {}
    }

    sealed interface Reply {
        @Tag(1)
        record Found(Shares shares) implements Reply {}

        @Tag(2)
        record AskAgain() implements Reply {}
    }

    public ClusterShares(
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

    /// See [ReferenceLocks#openSharer].
    public ReferenceLocks.Sharer open(
            Supplier<@Nullable Timestamp> start, BooleanSupplier hasExpired) {
        return local.open(start, hasExpired, client.lease());
    }

    /// See [ReferenceLocks#sharesOf].
    public Shares find(List<ByteSlice> keys, Timestamp asker) {
        long since = env.clock().nanos();
        while (env.clock().nanos() - since < Slack.stretch(env, PATIENCE_NANOS)) {
            if (askHost(new Request.OfCluster(List.copyOf(keys), asker))
                            instanceof Reply.Found(Shares shares)
                    && hasPassed(shares.lastCommit())) {
                return shares;
            }
            Cancellation.sleep(env, RETRY_NANOS);
            Cancellation.check();
        }
        throw new QuorateException(
                        ErrorCode.CANNOT_CONNECT_NOW,
                        "could not learn the locks of all nodes on a reference table")
                .withHint("SHOW NODES tells which nodes do not answer.");
    }

    /// A commit with an unknown outcome is reported at its limit, which may lie in the future.
    private boolean hasPassed(Timestamp commit) {
        return commit.isBefore(oracle.lastSeen()) || commit.isBefore(oracle.next());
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
            case Request.OfCluster(List<ByteSlice> keys, Timestamp asker) -> gather(keys, asker);
            case Request.OfLease(List<ByteSlice> keys, Timestamp asker, long lease) -> {
                // Holders are left out once their lease is lost, so it is checked last.
                Shares shares = local.find(keys, asker);
                LockLease own = client.lease();
                yield own != null && own.id() == lease
                        ? new Reply.Found(shares)
                        : new Reply.AskAgain();
            }
        };
    }

    private Reply gather(List<ByteSlice> keys, Timestamp asker) {
        LockHost.Leases leases = host.leases();
        if (leases == null) {
            return new Reply.AskAgain();
        }
        SortedMap<NodeId, Request> requests = new TreeMap<>();
        leases.current()
                .forEach(lease ->
                        requests.put(lease.node(), new Request.OfLease(keys, asker, lease.id())));
        // A node that has restarted has two leases, and answers for one.
        int missing = leases.current().size();
        Shares all = new Shares(null, List.of(), leases.endedBy());
        for (Reply reply :
                new Broadcast<>(env, SERVICE, NODE_NANOS, this::handle)
                        .askEach(requests)
                        .values()) {
            if (reply instanceof Reply.Found(Shares shares)) {
                all = all.merge(shares);
                missing--;
            }
        }
        if (missing > 0) {
            host.revokeExpired();
            return new Reply.AskAgain();
        }
        return new Reply.Found(all);
    }
}

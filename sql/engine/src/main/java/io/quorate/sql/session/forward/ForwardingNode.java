package io.quorate.sql.session.forward;

import io.quorate.common.check.Check;
import io.quorate.common.codec.VersionRange;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Network.CallResult;
import io.quorate.common.env.NodeId;
import io.quorate.sql.session.forward.KeyLeaders.Home;
import io.quorate.txn.internal.LeafTransactions;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// What the sessions of a node share for forwarding.
public final class ForwardingNode {
    private static final long WAIT_NANOS_MIN = 2_000_000;
    private static final long WAIT_NANOS_MAX = 20_000_000;

    private final Env env;
    private final @Nullable LeafTransactions leaves;
    private final @Nullable KeyLeaders leaders;
    private final Supplier<List<NodeId>> nodes;
    private final Function<ForwardRequest, ForwardReply> here;
    private final LongAdder forwarded;
    private final LongAdder returned;
    private volatile long lastCallNanos;

    /// @param leaves null if the node's transactions cannot have any
    /// @param leaders null if the node has no route cache
    /// @param here runs a request on this node
    public ForwardingNode(
            Env env,
            @Nullable LeafTransactions leaves,
            @Nullable KeyLeaders leaders,
            Supplier<List<NodeId>> nodes,
            Function<ForwardRequest, ForwardReply> here) {
        this.env = env;
        this.leaves = leaves;
        this.leaders = leaders;
        this.nodes = nodes;
        this.here = here;
        forwarded = env.metrics().counter("quorate_sql_forwarded_total");
        returned = env.metrics().counter("quorate_sql_forward_returned_total");
    }

    /// False during a rolling upgrade: the receiver binds the text again, and an older release may lack its built-ins
    /// or give it another meaning.
    boolean isEnabled() {
        return leaves != null
                && leaders != null
                && !env.network().isDirect()
                && env.clusterVersion() >= VersionRange.SUPPORTED.newest()
                && nodes.get().size() > 1;
    }

    Env env() {
        return env;
    }

    LeafTransactions leaves() {
        return Check.present(leaves, "forwarding is enabled");
    }

    KeyLeaders leaders() {
        return Check.present(leaders, "forwarding is enabled");
    }

    ForwardReply runHere(ForwardRequest request) {
        return here.apply(request);
    }

    CallResult<ForwardReply> call(Home home, ForwardRequest request) {
        long beganNanos = env.clock().nanos();
        CallResult<ForwardReply> result =
                env.network()
                        .call(home.node(), ForwardWire.SERVICE, request, ForwardWire.CALL_NANOS);
        if (result instanceof CallResult.Answered<ForwardReply>(ForwardReply reply)) {
            lastCallNanos = env.clock().nanos() - beganNanos;
            if (reply.correction() != null) {
                leaders().learn(reply.correction());
            }
        } else if (!Cancellation.isWanted()) {
            leaders().doubt(home);
        }
        return result;
    }

    /// @param statements how many ran on the other node
    /// @param isReturned whether the next one has to run here
    void count(int statements, boolean isReturned) {
        forwarded.add(statements);
        returned.add(isReturned ? 1 : 0);
    }

    /// How long the next message of a pipeline is worth waiting for: about as long as another request would take.
    long pipelineWaitNanos() {
        return Math.clamp(lastCallNanos, WAIT_NANOS_MIN, WAIT_NANOS_MAX);
    }
}

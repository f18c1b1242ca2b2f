package io.quorate.sql.session.forward;

import io.quorate.common.codec.VersionRange;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Network.CallResult;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Trace;
import io.quorate.raftstore.api.NodeRecord;
import io.quorate.region.api.RegionLocation;
import io.quorate.sql.session.forward.KeyLeaders.Home;
import io.quorate.sql.session.runner.Fact;
import io.quorate.tso.api.ClusterMeta;
import io.quorate.txn.internal.LeafTransactions;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// What the sessions of a node share for forwarding.
public final class ForwardingNode {
    private static final long WAIT_NANOS_MIN = 2_000_000;
    private static final long WAIT_NANOS_MAX = 20_000_000;

    /// No limit in practice: a [DelegateCall] ends when its polls get no answer.
    private static final long ROUTINE_RUN_NANOS = TimeUnit.DAYS.toNanos(365);

    private final Env env;
    private final LeafTransactions leaves;
    private final KeyLeaders leaders;
    private final ClusterMeta meta;
    private final Function<ForwardRequest, ForwardReply> here;
    private final LongAdder forwarded;
    private final LongAdder returned;
    private volatile long lastCallNanos;

    /// @param here runs a request on this node
    public ForwardingNode(
            Env env,
            LeafTransactions leaves,
            KeyLeaders leaders,
            ClusterMeta meta,
            Function<ForwardRequest, ForwardReply> here) {
        this.env = env;
        this.leaves = leaves;
        this.leaders = leaders;
        this.meta = meta;
        this.here = here;
        forwarded = env.metrics().counter("quorate_sql_forwarded_total");
        returned = env.metrics().counter("quorate_sql_forward_returned_total");
    }

    boolean isEnabled() {
        return !env.network().isDirect() && meta.nodes().size() > 1;
    }

    /// Returns the fact that says who leads a statement's keys.
    Fact leaderOf(@Nullable Home home) {
        if (home == null) {
            return Fact.NO_SINGLE_LEADER;
        }
        if (home.node().equals(env.node())) {
            return Fact.LED_HERE;
        }
        return runsOtherRelease(home.node()) ? Fact.LED_BY_OTHER_RELEASE : Fact.LED_BY_OTHER_NODE;
    }

    /// Whether the cluster map records a node with another release. It takes no statements from here: it would bind the text
    /// again, and may lack its built-ins or give it another meaning.
    ///
    /// A hold lowers the newest version that a node records, so a node with a lower one than this node may run either release.
    /// A node of another release that passes this test does not serve the call, and the statement then runs here.
    private boolean runsOtherRelease(NodeId node) {
        Map<NodeId, NodeRecord> records = meta.membership().map().nodes();
        NodeRecord other = records.get(node);
        NodeRecord own = records.get(env.node());
        return other != null
                && (other.versions().oldest() != VersionRange.SUPPORTED.oldest()
                        || (own != null && other.versions().newest() < own.versions().newest()));
    }

    Env env() {
        return env;
    }

    LeafTransactions leaves() {
        return leaves;
    }

    KeyLeaders leaders() {
        return leaders;
    }

    ForwardReply runHere(ForwardRequest request) {
        return here.apply(request);
    }

    /// Calls the delegate, and keeps the route cache current.
    ForwardReply call(Home home, ForwardRequest request) {
        long beganNanos = env.clock().nanos();
        long timeoutNanos = request.isRoutineRun() ? ROUTINE_RUN_NANOS : ForwardWire.SILENCE_NANOS;
        Trace trace = Trace.current();
        trace.openSpan(env);
        CallResult<ForwardReply> result;
        try {
            result = env.network().call(home.node(), ForwardWire.RUN, request, timeoutNanos);
        } finally {
            trace.closeSpan(env, "forward", home.node());
        }
        if (result instanceof CallResult.Answered<ForwardReply>(ForwardReply reply)) {
            lastCallNanos = env.clock().nanos() - beganNanos;
            RegionLocation correction = reply.remains().correction();
            if (correction != null) {
                leaders().learn(correction);
            }
            return reply;
        }
        if (!Cancellation.isWanted()) {
            leaders().doubt(home);
        }
        return result instanceof CallResult.NotSent
                ? ForwardReply.declined(request.sequences())
                : new ForwardReply.Unknown(ForwardReply.Remains.none(request.sequences()));
    }

    void countForwarded(int statements) {
        forwarded.add(statements);
    }

    void countReturned() {
        returned.increment();
    }

    /// How long the next message of a pipeline is worth waiting for: about as long as another request would take.
    long pipelineWaitNanos() {
        return Math.clamp(lastCallNanos, WAIT_NANOS_MIN, WAIT_NANOS_MAX);
    }
}

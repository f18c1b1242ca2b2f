package io.quorate.sql.session.forward;

import io.quorate.common.check.Check;
import io.quorate.common.codec.VersionRange;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Network.CallResult;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Trace;
import io.quorate.raftstore.api.NodeRecord;
import io.quorate.sql.session.forward.KeyLeaders.Home;
import io.quorate.tso.api.ClusterMeta;
import io.quorate.tso.api.ClusterNodes;
import io.quorate.txn.internal.LeafTransactions;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// What the sessions of a node share for forwarding.
public final class ForwardingNode {
    private static final long WAIT_NANOS_MIN = 2_000_000;
    private static final long WAIT_NANOS_MAX = 20_000_000;

    /// No limit in practice: a [PolledCall] ends when its polls get no answer.
    private static final long POLLED_CALL_NANOS = TimeUnit.DAYS.toNanos(365);

    private final Env env;
    private final @Nullable LeafTransactions leaves;
    private final @Nullable KeyLeaders leaders;
    private final ClusterMeta meta;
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
        return leaves != null
                && leaders != null
                && !env.network().isDirect()
                && meta.nodes().size() > 1;
    }

    /// Whether the cluster map records a node with another release. It takes no statements from here: it would bind the text
    /// again, and may lack its built-ins or give it another meaning. A hold hides a release's newest version, but not its oldest.
    boolean runsOtherRelease(NodeId node) {
        ClusterNodes members = isUpgrading() ? meta.membership() : null;
        NodeRecord record = members == null ? null : members.map().nodes().get(node);
        return record != null && record.versions().oldest() != VersionRange.SUPPORTED.oldest();
    }

    private boolean isUpgrading() {
        return env.clusterVersion() < VersionRange.SUPPORTED.newest();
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
        Trace trace = Trace.current();
        trace.openSpan(env);
        CallResult<ForwardReply> result;
        try {
            result =
                    env.network()
                            .call(
                                    home.node(),
                                    isUpgrading()
                                            ? ForwardWire.WITHIN_RELEASE
                                            : ForwardWire.SERVICE,
                                    request,
                                    request.routine() == null
                                            ? ForwardWire.CALL_NANOS
                                            : POLLED_CALL_NANOS);
        } finally {
            trace.closeSpan(env, "forward", home.node());
        }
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

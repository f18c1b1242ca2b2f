package io.quorate.tso;

import io.quorate.common.check.InvariantBroken;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Network.CallResult;
import io.quorate.common.env.Network.Service;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Priority;
import io.quorate.common.env.Slack;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.internal.Backoff;
import io.quorate.tso.oracle.LeaderTerm;
import io.quorate.tso.rpc.TsoReply;
import io.quorate.tso.rpc.TsoRequest;
import io.quorate.tso.rpc.TsoService;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Finds the oracle's leader and asks it, until it answers. Where this node leads there is no network
/// between.
final class OracleChannel {
    /// An idle node asks once a second.
    private static final long LATELY_NANOS = 1_200_000_000L;

    private static final long NANOS_PER_MILLI = 1_000_000;

    /// Longer than a leader takes before it gives up by itself.
    private static final long CALL_NANOS = 1_500 * NANOS_PER_MILLI;

    static final long PATIENCE_NANOS = 10_000 * NANOS_PER_MILLI;
    private static final long BACKOFF_FIRST_NANOS = 5 * NANOS_PER_MILLI;
    private static final long BACKOFF_MAX_NANOS = 50 * NANOS_PER_MILLI;

    private final Env env;
    private final OracleReplica replica;
    private final OracleLeader local;
    private final Supplier<List<NodeId>> nodes;
    private final Service<TsoRequest, TsoReply> service = TsoService.service();

    private volatile @Nullable NodeId lastToAnswer;
    private volatile long answeredNanos;

    /// @param nodes who may lead
    OracleChannel(
            Env env, OracleReplica replica, OracleLeader local, Supplier<List<NodeId>> nodes) {
        this.env = env;
        this.replica = replica;
        this.local = local;
        this.nodes = nodes;
    }

    /// Never a NotLeader or TryAgain. Throws CANNOT_CONNECT_NOW after ten seconds without a leader, plus [Slack].
    TsoReply ask(TsoRequest request) {
        return ask(request, 0, Integer.MAX_VALUE, Long.MAX_VALUE);
    }

    /// As [#ask(TsoRequest)], but also gives up after this many attempts, or at the first failure
    /// after `nanosMax` that names no leader.
    ///
    /// @param failedBefore how many such calls have failed in a row, so that they begin at different nodes
    TsoReply ask(TsoRequest request, int failedBefore, int attemptsMax, long nanosMax) {
        Backoff backoff = new Backoff(env, BACKOFF_FIRST_NANOS, BACKOFF_MAX_NANOS, PATIENCE_NANOS);
        @Nullable NodeId hint = null;
        for (int attempt = 0; true; attempt++) {
            NodeId target = target(hint, failedBefore + attempt);
            hint = null;
            String why;
            switch (askNode(target, request)) {
                case TsoReply.NotLeader(NodeId leader) -> {
                    hint = target.equals(leader) ? null : leader;
                    why = target + " does not lead the oracle's group";
                }
                case TsoReply.TryAgain(String reason) -> why = target + ": " + reason;
                case TsoReply answer -> {
                    if (!target.equals(lastToAnswer)) {
                        lastToAnswer = target;
                    }
                    answeredNanos = env.clock().bootNanos();
                    return answer;
                }
            }
            Cancellation.check();
            if (backoff.hasTimedOut()
                    || attempt + 1 >= attemptsMax
                    || (hint == null && backoff.spentNanos() >= nanosMax)) {
                throw new QuorateException(
                                ErrorCode.CANNOT_CONNECT_NOW,
                                "the timestamp oracle cannot be reached from node " + env.node())
                        .withDetail("Last try: " + why + ".");
            }
            if (hint == null || attempt % 2 == 1) {
                backoff.pause();
            }
        }
    }

    private TsoReply askNode(NodeId target, TsoRequest request) {
        if (target.equals(env.node())) {
            try {
                return local.handle(request);
            } catch (InvariantBroken broken) {
                throw broken.fatal();
            }
        }
        CallResult<TsoReply> result =
                Priority.SYSTEM.call(() ->
                        env.network()
                                .call(
                                        target,
                                        service,
                                        request,
                                        Slack.shortenIfSilent(env, target, CALL_NANOS)));
        return switch (result) {
            case CallResult.Answered<TsoReply>(TsoReply reply) -> reply;
            case CallResult.NotSent<TsoReply>(String why) -> new TsoReply.TryAgain(why);
            case CallResult.NoAnswer<TsoReply>(String why) -> new TsoReply.TryAgain(why);
        };
    }

    boolean answeredLately() {
        return lastToAnswer != null && env.clock().bootNanos() - answeredNanos < LATELY_NANOS;
    }

    /// Whether this node leads the oracle, as far as it knows.
    boolean isLedHere() {
        return replica.term().term() != LeaderTerm.NOT_LEADING;
    }

    /// The leader as of the last answer; null before the first.
    @Nullable NodeId lastToAnswer() {
        return lastToAnswer;
    }

    /// The node told of, then the leader this replica knows, and every third time some other: the
    /// leader this replica knows may be one it cannot reach. A node without a replica begins with the last to answer.
    private NodeId target(@Nullable NodeId hint, int attempt) {
        if (hint != null) {
            return hint;
        }
        @Nullable NodeId known = replica.leader();
        if (known != null && attempt % 3 != 2) {
            return known;
        }
        @Nullable NodeId last = lastToAnswer;
        if (last != null && attempt == 0) {
            return last;
        }
        List<NodeId> candidates = nodes.get();
        return candidates.get(env.random().nextInt(candidates.size()));
    }
}

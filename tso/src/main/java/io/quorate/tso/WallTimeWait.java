package io.quorate.tso;

import io.quorate.common.env.Env;
import io.quorate.tso.clock.PeerClocks;
import io.quorate.tso.oracle.ClockReading;
import io.quorate.tso.oracle.LeaderTerm;
import io.quorate.tso.oracle.TimestampAllocator;
import java.util.concurrent.atomic.AtomicReference;

/// Holds back a leader's first timestamp until it knows the cluster's wall time. After an outage the oracle jumps to that
/// time, which would expire the locks and leases of every transaction that started before.
final class WallTimeWait {
    /// Half of the time for which a node keeps asking the oracle.
    private static final long LAGGING_NANOS_MAX = 5_000_000_000L;

    private final Env env;
    private final LeaderTerm leader;
    private final PeerClocks clocks;
    private final AtomicReference<Start> start =
            new AtomicReference<>(new Start(LeaderTerm.NOT_LEADING, 0));

    /// The last term in which the wait has ended.
    private volatile long endedTerm = LeaderTerm.NOT_LEADING;

    private record Start(long term, long nanos) {}

    WallTimeWait(Env env, LeaderTerm leader, PeerClocks clocks) {
        this.env = env;
        this.leader = leader;
        this.clocks = clocks;
    }

    /// Waits a moment. False if the caller is to ask again.
    boolean await() {
        long term = leader.term();
        if (term == endedTerm || term == LeaderTerm.NOT_LEADING) {
            return true;
        }
        Start now = new Start(term, env.clock().nanos());
        Start first = start.updateAndGet(known -> known.term() >= term ? known : now);
        clocks.awaitMajority();
        if (expectsJump() && env.clock().nanos() - first.nanos() < LAGGING_NANOS_MAX) {
            return false;
        }
        endedTerm = term;
        return true;
    }

    /// Whether the oracle is far behind this node's clock, and too few other clocks were heard to confirm that.
    private boolean expectsJump() {
        ClockReading now = clocks.now();
        long oracleMillis = leader.currentMillis();
        return now.source() == ClockReading.Source.LOCAL
                && oracleMillis > 0
                && now.wallMillis() - oracleMillis > TimestampAllocator.JUMP_MILLIS_MAX;
    }
}

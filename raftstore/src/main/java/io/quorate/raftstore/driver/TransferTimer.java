package io.quorate.raftstore.driver;

import io.quorate.common.env.Env;
import java.util.OptionalLong;

/// Spaces a replica's offers of leadership, and its re-elections after failed transfers. Owned by the loop.
final class TransferTimer {
    private static final long PAUSE_NANOS = 10_000_000_000L;

    private final Env env;
    private long offeredTerm;
    private long offeredNanos;
    private OptionalLong leaselessSinceNanos = OptionalLong.empty();

    TransferTimer(Env env) {
        this.env = env;
    }

    /// Records an offer, unless this term has had a recent one.
    boolean tryOffer(long term) {
        long now = env.clock().nanos();
        if (offeredTerm == term && now - offeredNanos < PAUSE_NANOS) {
            return false;
        }
        offeredTerm = term;
        offeredNanos = now;
        return true;
    }

    /// Whether to ask for a re-election at this tick. It waits out the pause between offers, which a new term would end.
    boolean isReelectionDue(boolean hasLostLease, boolean isIdle) {
        if (!hasLostLease) {
            leaselessSinceNanos = OptionalLong.empty();
        } else if (leaselessSinceNanos.isEmpty()) {
            leaselessSinceNanos = OptionalLong.of(env.clock().nanos());
        } else if (isIdle && env.clock().nanos() - leaselessSinceNanos.getAsLong() >= PAUSE_NANOS) {
            leaselessSinceNanos = OptionalLong.empty();
            return true;
        }
        return false;
    }
}

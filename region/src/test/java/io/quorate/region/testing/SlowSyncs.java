package io.quorate.region.testing;

import io.quorate.raftstore.internal.DiskWriteLimiter;
import io.quorate.raftstore.internal.DiskWriteLimiter.EngineWrites;
import io.quorate.sim.SimWorld;
import java.time.Duration;

/// Drives a limiter to its lowest rates, by reporting compactions that delay a busy log.
public final class SlowSyncs {
    /// What snapshots and bulk writes each get afterwards, until the limiter's next round.
    public static final long BYTES_PER_SECOND = (32 << 20) / 3;

    private SlowSyncs() {}

    public static void throttle(SimWorld world, DiskWriteLimiter limiter) {
        for (long round = 0; round < 6; round++) {
            world.runFor(Duration.ofMillis(250));
            limiter.logSynced(100, round == 0 ? 1_000_000 : 500_000_000);
            limiter.endRound(new EngineWrites(0, round * (16 << 20), 0));
        }
    }
}

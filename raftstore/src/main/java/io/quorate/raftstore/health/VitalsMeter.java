package io.quorate.raftstore.health;

import io.quorate.raftstore.internal.ClusterHealth.Vitals;
import io.quorate.raftstore.log.TimedDisk.Totals;

/// Turns the ticks of a timer and the totals of the log's disk into [Vitals]. Pure; owned by one thread.
///
/// A tick that comes late shows a pause of the process. That time is never held against the disk.
final class VitalsMeter {
    private static final long NANOS_PER_MILLI = 1_000_000;

    /// Timers are this late on a healthy, busy machine.
    private static final long SLACK_NANOS = 10 * NANOS_PER_MILLI;

    /// A large sync is allowed the time of its bytes at 50 MB/s, so that a bulk load is no slow disk.
    private static final long NANOS_PER_BYTE = 20;

    private static final long SMALL_SYNC_BYTES = 256 << 10;

    private final Window syncNanos = new Window(5);
    private final Window pauseMillis = new Window(10);
    private Totals atTick;
    private Totals atRound;
    private long pendingNanos;
    private long roundNanos;
    private long pausedNanos;

    VitalsMeter(Totals disk) {
        atTick = disk;
        atRound = disk;
    }

    /// Takes a wait that was to last `plannedNanos`.
    void tick(long plannedNanos, long elapsedNanos, Totals disk) {
        long lateNanos = elapsedNanos - plannedNanos;
        roundNanos += elapsedNanos;
        pausedNanos += lateNanos > SLACK_NANOS ? lateNanos : 0;
        boolean isPending = atTick.begun() > atTick.ended() && disk.ended() == atTick.ended();
        pendingNanos = isPending ? pendingNanos + plannedNanos : 0;
        atTick = disk;
    }

    /// For how long the process has run while one operation of the disk was under way.
    long pendingNanos() {
        return pendingNanos;
    }

    /// The time since the last [#endRound].
    long roundNanos() {
        return roundNanos;
    }

    /// Takes one sample of each measure. Needs a tick since the last call.
    Vitals endRound() {
        long syncs = atTick.syncs() - atRound.syncs();
        if (syncs > 0) {
            long bulkBytes =
                    Math.max(
                            0,
                            atTick.syncedBytes()
                                    - atRound.syncedBytes()
                                    - syncs * SMALL_SYNC_BYTES);
            long excusedNanos = pausedNanos + bulkBytes * NANOS_PER_BYTE;
            syncNanos.add(
                    Math.max(0, atTick.syncNanos() - atRound.syncNanos() - excusedNanos) / syncs);
        } else if (pendingNanos > 0) {
            syncNanos.add(Math.max(pendingNanos, syncNanos.median()));
        }
        pauseMillis.add(Math.round(1_000.0 * pausedNanos / roundNanos));
        atRound = atTick;
        roundNanos = 0;
        pausedNanos = 0;
        return new Vitals(
                syncNanos.median() / 1_000,
                pendingNanos / NANOS_PER_MILLI,
                pauseMillis.trimmedMean());
    }
}

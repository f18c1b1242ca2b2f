package io.quorate.raftstore.internal;

/// Chooses the rate of a store's background writes from the sync times of its Raft log. Pure; owned
/// by one thread.
///
/// The *baseline* is the sync time of rounds in which no lower rate could help. A round is *slow* if
/// its syncs take much longer than that, so a disk that is always slow or erratic has no slow rounds.
/// A slow round cuts the limit, and rounds near the baseline raise it slowly while it is in use.
///
/// The engine, snapshots and bulk writes share the limit. Each gets what the other two leave, and at
/// least a third. The engine gets more than that whenever writes would otherwise stall.
final class DiskWriteRate {
    static final long UNLIMITED = 16L << 30;

    /// A quarter of an ordinary cloud disk's throughput.
    static final long BYTES_PER_SECOND_MIN = 32 << 20;

    /// An idle node appends about four times a second, for its leases and timestamps.
    private static final double BUSY_APPENDS_PER_SECOND = 10;

    /// A sync that is this much later than usual delays no client noticeably.
    private static final double SLACK_NANOS = 4e6;

    /// The factors by which a round changes the limit.
    private static final double CUT = 0.8;

    private static final double GROWTH = 1.02;

    /// The weights of a new round in the moving averages.
    private static final double BYTES_WEIGHT = 1.0 / 4;

    private static final double APPENDS_WEIGHT = 1.0 / 8;

    /// The baseline covers enough rounds to include a disk's occasional slow syncs.
    private static final int BASELINE_ROUNDS = 128;

    private double limit = UNLIMITED;

    // Moving averages, per second.
    private double appends;
    private double batchBytes;
    private double engineBytes;
    private double snapshotBytes;
    private double bulkBytes;

    // The baseline: its mean, its variance, and the number of its samples.
    private double baselineNanos;
    private double variance;
    private int samples;

    /// What a store did in about a quarter of a second.
    ///
    /// @param appends to the log, without those that shared a sync with bulk entries
    /// @param syncNanos the typical sync time of those appends; zero if there were none
    /// @param batchBytes written to memtables
    /// @param engineBytes written by flushes and compactions
    /// @param backlog of flushes and compactions, from 0 to 1
    record Round(
            long nanos,
            long appends,
            double syncNanos,
            long batchBytes,
            long engineBytes,
            long snapshotBytes,
            long bulkBytes,
            double backlog) {
        double perSecond(long count) {
            return count * 1e9 / Math.max(1, nanos);
        }
    }

    /// Bytes per second: the limit, and what each writer may use.
    record Rates(long limit, long engine, long snapshots, long bulk) {
        static final Rates NONE = new Rates(UNLIMITED, UNLIMITED, UNLIMITED, UNLIMITED);
    }

    /// Takes a round that has ended, and returns the rates for the next one.
    Rates next(Round round) {
        appends += APPENDS_WEIGHT * (round.perSecond(round.appends()) - appends);
        batchBytes += BYTES_WEIGHT * (round.perSecond(round.batchBytes()) - batchBytes);
        engineBytes += BYTES_WEIGHT * (round.perSecond(round.engineBytes()) - engineBytes);
        snapshotBytes += BYTES_WEIGHT * (round.perSecond(round.snapshotBytes()) - snapshotBytes);
        bulkBytes += BYTES_WEIGHT * (round.perSecond(round.bulkBytes()) - bulkBytes);
        boolean isBusy = appends >= BUSY_APPENDS_PER_SECOND;
        if (round.syncNanos() > 0) {
            adapt(round, isBusy);
        }
        if (!isBusy || limit >= UNLIMITED) {
            return Rates.NONE;
        }
        return new Rates(
                (long) limit,
                Math.max(shareOf(engineBytes), engineNeed(round)),
                shareOf(snapshotBytes),
                shareOf(bulkBytes));
    }

    private void adapt(Round round, boolean isBusy) {
        long roundBytes = round.engineBytes() + round.snapshotBytes() + round.bulkBytes();
        double written = Math.max(round.perSecond(roundBytes), allBytes());
        boolean isSlow = samples > 0 && round.syncNanos() > slowNanos();
        if (isSlow && isBusy && written > BYTES_PER_SECOND_MIN) {
            boolean wasLowest = isLowest();
            limit = Math.max(BYTES_PER_SECOND_MIN, CUT * Math.min(limit, written));
            if (!wasLowest) {
                return;
            }
            // The disk has changed by itself, so its earlier samples count less.
            samples = Math.min(samples, BASELINE_ROUNDS / 4);
        } else if (round.syncNanos() < (baselineNanos + slowNanos()) / 2 && written >= limit / 2) {
            limit = Math.min(UNLIMITED, GROWTH * limit);
        }
        if (written <= BYTES_PER_SECOND_MIN || (isBusy && isLowest())) {
            addToBaseline(round.syncNanos());
        }
    }

    private boolean isLowest() {
        return limit <= 1.25 * BYTES_PER_SECOND_MIN;
    }

    private double slowNanos() {
        return 1.5 * baselineNanos + 4 * Math.sqrt(variance) + SLACK_NANOS;
    }

    /// Caps the sample, so that one stall of the disk does not hide the slow rounds after it.
    private void addToBaseline(double syncNanos) {
        samples = Math.min(samples + 1, BASELINE_ROUNDS);
        if (samples == 1) {
            baselineNanos = syncNanos;
            variance = syncNanos * syncNanos / 4;
            return;
        }
        double error = Math.min(syncNanos, 2 * slowNanos()) - baselineNanos;
        baselineNanos += error / samples;
        variance += (error * error - variance) / samples;
    }

    private double allBytes() {
        return engineBytes + snapshotBytes + bulkBytes;
    }

    private long shareOf(double ownBytes) {
        return (long) Math.max(limit / 3, limit - (allBytes() - ownBytes));
    }

    /// Returns the least rate that keeps writes from stalling. It flushes a memtable before the next
    /// one is half full. It also rises with the backlog, and is unlimited at half of a stall's.
    private long engineNeed(Round round) {
        double flushes = 2 * Math.max(batchBytes, round.perSecond(round.batchBytes()));
        double range = (double) UNLIMITED / BYTES_PER_SECOND_MIN;
        double compactions =
                round.backlog() == 0
                        ? 0
                        : BYTES_PER_SECOND_MIN * StrictMath.pow(range, 2 * round.backlog());
        return (long) Math.min(UNLIMITED, Math.max(flushes, compactions));
    }
}

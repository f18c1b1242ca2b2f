package io.quorate.region.admission;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/// Decides from the latency of small commits how much of a store bulk writes get.
///
/// The share is a number of small pages at once, and at least one. It halves after a
/// round in which commits were slow, here or on a follower, and grows otherwise. Without commits bulk writes get everything.
final class BulkShare {
    private static final long PAGE_BYTES = 2 << 20;
    private static final double SHARE_MIN = 1;
    private static final double GROWTH = 1.15;

    /// Fewer commits in a round are taken for housekeeping.
    private static final int COMMITS_MIN = 4;

    /// Commits are slow if they take twice their usual time and this much more.
    private static final long TOLERANCE_NANOS = 3_000_000;

    /// An activity is over after so many rounds without it.
    private static final int QUIET_ROUNDS = 3;

    /// The rounds over which the usual latency adapts: in general, and upwards beside bulk writes.
    private static final int FAST_ROUNDS = 3;

    private static final int SLOW_ROUNDS = 256;

    private final int processors;
    private final LongAdder commits = new LongAdder();
    private final LongAdder commitNanos = new LongAdder();
    private final AtomicLong roundsSinceBulk = new AtomicLong(QUIET_ROUNDS);
    private final AtomicLong slowFollowers = new AtomicLong();
    private volatile double share;
    private volatile boolean areCommitsSlow;

    // Owned by the thread that ends rounds.
    private double usualNanos;
    private long roundsSinceCommits = QUIET_ROUNDS;

    BulkShare(int processors) {
        this.processors = Math.max(2, processors);
        share = everything();
    }

    void noteCommit(long nanos) {
        commits.increment();
        commitNanos.add(nanos);
    }

    /// The store leads or follows a bulk write.
    void noteBulk() {
        roundsSinceBulk.set(0);
    }

    void noteSlowCommitsOnFollower() {
        slowFollowers.incrementAndGet();
    }

    boolean areCommitsSlow() {
        return areCommitsSlow;
    }

    /// A bulk write may start while fewer bytes than this are running.
    long runningBytesMax() {
        return 1 + (long) ((share - SHARE_MIN) * PAGE_BYTES);
    }

    long percent() {
        return (long) Math.ceil(100 * share / everything());
    }

    void endRound() {
        boolean hasBulk = roundsSinceBulk.getAndIncrement() < QUIET_ROUNDS;
        boolean isFollowerSlow = slowFollowers.getAndSet(0) > 0;
        long count = commits.sumThenReset();
        double meanNanos = (double) commitNanos.sumThenReset() / Math.max(1, count);
        roundsSinceCommits = count >= COMMITS_MIN || isFollowerSlow ? 0 : roundsSinceCommits + 1;
        boolean hasCommits = roundsSinceCommits < QUIET_ROUNDS;
        areCommitsSlow = hasCommits && meanNanos > 2 * usualNanos + TOLERANCE_NANOS;
        if (count >= COMMITS_MIN) {
            usualNanos +=
                    (meanNanos - usualNanos)
                            / (hasBulk && meanNanos > usualNanos ? SLOW_ROUNDS : FAST_ROUNDS);
        }
        double current = share;
        double ceiling = processors / 2.0;
        if (!hasCommits) {
            share = everything();
        } else if (!hasBulk) {
            // A load starts slowly, because feedback takes a round.
            share = Math.max(SHARE_MIN, ceiling / 4);
        } else if (areCommitsSlow || isFollowerSlow) {
            share = Math.max(SHARE_MIN, Math.min(current, ceiling) / 2);
        } else {
            share = Math.min(current * GROWTH, ceiling);
        }
    }

    /// About one full page for each processor.
    private double everything() {
        return 4.0 * processors;
    }
}

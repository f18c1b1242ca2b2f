package io.quorate.raftstore.placement.scheduler;

/// Keeps leaders apart after they were spread because of disk reads. Owned by one thread.
///
/// Other uses of a node move with its leaders, so they show what gathering would cost. Cache misses
/// may vanish instead:
///
/// 1. The home misses its cache, and spreads its leaders.
/// 2. Each share fits into its node's cache, so all nodes have capacity to spare.
/// 3. The home gathers the leaders, and misses again.
///
/// So the hold lasts until the load has fallen to half of what the home could not serve. The data in
/// use may also shrink, or the cache was only cold, and only a trial shows that. So the hold also ends
/// after a time, which doubles with each trial that fails.
final class CacheHold {
    private static final long FIRST_ROUNDS = 3_600;
    private static final long ROUNDS_MAX = 16 * FIRST_ROUNDS;

    private long nextRounds = FIRST_ROUNDS;
    private long roundsLeft;

    /// The cluster's load when the last hold began.
    private long loadAtShortage;

    /// Begins a hold, unless one is in force.
    ///
    /// @param load of the whole cluster
    void begin(long load) {
        if (!isInForce()) {
            loadAtShortage = load;
            roundsLeft = nextRounds;
            nextRounds = Math.min(2 * nextRounds, ROUNDS_MAX);
        }
    }

    /// @param load of the whole cluster
    void round(long load) {
        if (2 * load < loadAtShortage) {
            roundsLeft = 0;
            nextRounds = FIRST_ROUNDS;
        } else if (isInForce()) {
            roundsLeft--;
        }
    }

    boolean isInForce() {
        return roundsLeft > 0;
    }
}

package io.quorate.tso.batch;

import io.quorate.common.env.Clock;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// The timestamps that a node's last request to the oracle fetched beyond those of its callers. Each answer replaces them.
///
/// A spare is later than every timestamp that the node was given, than the start of every writer that
/// has committed through the node, and than every snapshot that has listed the node's transaction ids.
/// It expires 100 ms after its request, and holds garbage collection back until then.
///
/// Their number follows recent demand, because unused ones use up 32-bit transaction ids too. In sum a node fetches at most four
/// for each that was wanted, and one for each request soon after that.
public final class SpareTimestamps {
    /// Counted from the request. It bounds how far the order of transactions' starts on different nodes departs from real time.
    private static final long AGE_NANOS_MAX = 100_000_000;

    /// So many starts within a spare's life justify that one of them waits for a request.
    private static final int FREQUENT_STARTS = 8;

    private static final int COUNT_MAX = 1_024;
    private static final int STEP = 2;

    private final Clock clock;

    /// No value up to this one is given out any more.
    private final AtomicLong passed = new AtomicLong();

    // Guarded by this. Times are by the boot clock.
    private long lastValue;
    private long requestedNanos;
    private boolean isOracleDistant;
    private long wantedNanos;
    private int wantedSinceRequest;
    private int count;

    /// The times of the last calls of [#expect], oldest first.
    private final Deque<Long> expectedNanos = new ArrayDeque<>();

    public SpareTimestamps(Clock clock) {
        this.clock = clock;
        requestedNanos = clock.bootNanos() - AGE_NANOS_MAX;
        wantedNanos = requestedNanos;
    }

    /// How many the next request is to fetch. Call it once for each request.
    public synchronized int nextCount() {
        int least = isRecent(wantedNanos) ? 1 : 0;
        count = Math.clamp(count / 2 + 2L * wantedSinceRequest, least, COUNT_MAX);
        wantedSinceRequest = 0;
        return count;
    }

    /// Replaces the spares by the `fetched` timestamps that follow `used`.
    public synchronized void refill(Timestamp used, int fetched, long askedNanos) {
        discardUpTo(used);
        lastValue = used.value() + (long) STEP * fetched;
        requestedNanos = askedNanos;
        isOracleDistant = clock.bootNanos() - askedNanos > AGE_NANOS_MAX / 4;
    }

    public void discardUpTo(Timestamp timestamp) {
        if (timestamp.value() > passed.get()) {
            passed.accumulateAndGet(timestamp.value(), Math::max);
        }
    }

    /// Gives out the oldest spare; null if there is none.
    public synchronized @Nullable Timestamp take() {
        wantedSinceRequest++;
        wantedNanos = clock.bootNanos();
        Timestamp spare = peek();
        if (spare != null) {
            discardUpTo(spare);
        }
        return spare;
    }

    /// The oldest spare; null if there is none.
    public synchronized @Nullable Timestamp peek() {
        long nextEven = (passed.get() | 1) + 1;
        return nextEven <= lastValue && isRecent(requestedNanos) ? new Timestamp(nextEven) : null;
    }

    /// Whether there is a spare, or a request would fetch some that get used. They would not if this is seldom asked, if they
    /// arrive old, or if timestamps from other nodes have just overtaken the last ones.
    public synchronized boolean expect() {
        expectedNanos.addLast(clock.bootNanos());
        boolean isFrequent =
                expectedNanos.size() > FREQUENT_STARTS && isRecent(expectedNanos.removeFirst());
        boolean isOvertaken = isRecent(requestedNanos) && passed.get() > lastValue;
        return peek() != null || (isFrequent && !isOracleDistant && !isOvertaken);
    }

    private boolean isRecent(long nanos) {
        return clock.bootNanos() - nanos < AGE_NANOS_MAX;
    }
}

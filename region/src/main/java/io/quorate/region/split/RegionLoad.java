package io.quorate.region.split;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Clock;
import io.quorate.common.metrics.KeyObserver;
import io.quorate.region.api.KeyGroups;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.LockKind;
import io.quorate.region.api.Mutation;
import io.quorate.region.api.RegionRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/// Counts the requests that a leader gets, and samples their keys.
///
/// A split helps only if it divides the load and goes on doing so. So there is none for a single hot key or a moving
/// hot spot, nor where it would turn many one-phase commits into two-phase ones.
public final class RegionLoad {
    private static final int HOT_ROUNDS = 10;
    private static final int SAMPLES_PER_ROUND = 64;

    private static final int CANDIDATES_MAX = 32;

    /// A longer key is truncated in a sample.
    private static final int SAMPLE_BYTES_MAX = 512;

    /// Each side must get one in so many requests.
    private static final int SIDE_SHARE = 4;

    /// At most one in so many commits may have keys on both sides.
    private static final int CROSSING_SHARE = 10;

    /// A new leader knows the load after so many rounds.
    private static final int MEASURED_ROUNDS = 3;

    private final Clock clock;
    private final AtomicInteger ledRounds = new AtomicInteger();
    private final LongAdder requests = new LongAdder();
    private final BlockingQueue<Span> sampling = new LinkedBlockingQueue<>(SAMPLES_PER_ROUND);
    private final CommitSample commits = new CommitSample();
    private final PeakSize peakSize;
    private volatile long perSecond;

    /// Whether it was split or busy in the last round.
    private volatile boolean isBusy;

    private volatile long idleSinceNanos;

    /// The samples of the last rounds, oldest first.
    private volatile List<List<Span>> rounds = List.of();

    // Owned by the thread that calls endRound.
    private int hotRounds;
    private long counted;
    private boolean isLoaded;
    private boolean reportsLast;

    /// The first and last key of a request.
    private record Span(ByteSlice first, ByteSlice last, boolean commits) {
        boolean isBelow(ByteSlice key) {
            return last.compareTo(key) < 0;
        }

        boolean isFrom(ByteSlice key) {
            return first.compareTo(key) >= 0;
        }
    }

    public RegionLoad(Clock clock) {
        this.clock = clock;
        peakSize = new PeakSize(clock);
        idleSinceNanos = clock.nanos();
    }

    public void count(RegionRequest request) {
        requests.increment();
        if (request instanceof RegionRequest.Prewrite prewrite) {
            commits.add(prewrite.start());
        }
        if (sampling.remainingCapacity() > 0) {
            Span span = spanOf(request);
            if (span != null) {
                sampling.offer(span);
            }
        }
    }

    public long perSecond() {
        return perSecond;
    }

    public CommitSample commits() {
        return commits;
    }

    public PeakSize peakSize() {
        return peakSize;
    }

    /// The first keys of some requests of the last ten rounds, oldest first. For any thread.
    public List<ByteSlice> sampledKeys() {
        return rounds.stream().flatMap(List::stream).map(Span::first).toList();
    }

    /// For how long the region was neither split nor busy, as far as this replica saw; -1 until it has led for some rounds.
    public long idleNanos() {
        if (ledRounds.get() < MEASURED_ROUNDS) {
            return -1;
        }
        return isBusy ? 0 : clock.nanos() - idleSinceNanos;
    }

    public void wasSplit() {
        idleSinceNanos = clock.nanos();
        isBusy = true;
    }

    /// After [#endRound]. Returns whether rounds can be left out until the next request or change of role.
    public boolean countIdleness(boolean isLeading, long idlePerSecondMax) {
        ledRounds.updateAndGet(rounds -> isLeading ? Math.min(rounds + 1, MEASURED_ROUNDS) : 0);
        if (perSecond > idlePerSecondMax) {
            idleSinceNanos = clock.nanos();
        }
        isBusy = perSecond > idlePerSecondMax;
        return perSecond == 0 && (!isLeading || ledRounds.get() == MEASURED_ROUNDS);
    }

    /// Returns a key to split at, or null.
    ///
    /// @param nanos since the last call
    /// @param perSecondMax 0 for no limit
    /// @param observer takes the round's samples
    public @Nullable ByteSlice endRound(
            long nanos, long perSecondMax, KeyGroups groups, KeyObserver observer) {
        long total = requests.sum();
        perSecond = (long) ((total - counted) * 1e9 / Math.max(1, nanos));
        List<Span> samples = new ArrayList<>();
        sampling.drainTo(samples);
        report(samples, total - counted, observer);
        counted = total;
        hotRounds = perSecondMax > 0 && perSecond > perSecondMax ? hotRounds + 1 : 0;
        boolean wasLoaded = isLoaded;
        isLoaded = perSecondMax > 0 && perSecond > 0;
        if (!isLoaded) {
            rounds = List.of();
            return null;
        }
        if (wasLoaded) {
            List<List<Span>> last = rounds;
            List<List<Span>> kept =
                    new ArrayList<>(last.subList(last.size() < HOT_ROUNDS ? 0 : 1, last.size()));
            kept.add(samples);
            rounds = kept;
        }
        if (hotRounds <= HOT_ROUNDS) {
            return null;
        }
        hotRounds = 1;
        ByteSlice boundary = bestKey(groups);
        return boundary == null ? bestKey(KeyGroups.NONE) : boundary;
    }

    /// Shares a round's requests among its samples. Those with several keys take turns to count at their first and their last.
    private void report(List<Span> samples, long requestCount, KeyObserver observer) {
        long left =
                samples.size() < SAMPLES_PER_ROUND
                        ? samples.size()
                        : Math.max(requestCount, samples.size());
        for (int i = 0; i < samples.size(); i++) {
            Span span = samples.get(i);
            long share = left / (samples.size() - i);
            left -= share;
            reportsLast ^= !span.first().equals(span.last());
            observer.sampled(reportsLast ? span.last() : span.first(), share);
        }
    }

    /// Among the starts of groups.
    private @Nullable ByteSlice bestKey(KeyGroups groups) {
        List<Span> all = rounds.stream().flatMap(List::stream).toList();
        ByteSlice best = null;
        int bestSide = 0;
        List<ByteSlice> keys =
                all.stream().map(span -> groups.startOf(span.first())).sorted().toList();
        for (int i = 0; i < keys.size(); i += Math.ceilDiv(keys.size(), CANDIDATES_MAX)) {
            ByteSlice key = keys.get(i);
            int side = smallerSide(all, key);
            if (side > bestSide
                    && divides(all, key)
                    && divides(rounds.getFirst(), key)
                    && divides(rounds.getLast(), key)
                    && keepsCommitsWhole(all, key)) {
                best = key;
                bestSide = side;
            }
        }
        return best;
    }

    private static boolean divides(List<Span> spans, ByteSlice key) {
        return smallerSide(spans, key) * SIDE_SHARE >= spans.size();
    }

    private static int smallerSide(List<Span> spans, ByteSlice key) {
        int below = 0;
        int from = 0;
        for (Span span : spans) {
            below += span.isBelow(key) ? 1 : 0;
            from += span.isFrom(key) ? 1 : 0;
        }
        return Math.min(below, from);
    }

    private static boolean keepsCommitsWhole(List<Span> spans, ByteSlice key) {
        List<Span> commits = spans.stream().filter(Span::commits).toList();
        long crossing =
                commits.stream().filter(span -> !span.isBelow(key) && !span.isFrom(key)).count();
        return isFewCrossing(crossing, commits.size());
    }

    /// Whether few enough of some commits have keys on both sides of a boundary.
    static boolean isFewCrossing(long crossing, long commits) {
        return crossing * CROSSING_SHARE <= commits;
    }

    /// A scan counts where it starts: its range does not say how far it gets.
    private static @Nullable Span spanOf(RegionRequest request) {
        return switch (request) {
            case RegionRequest.Get get -> spanOf(get.keys(), false);
            case RegionRequest.PessimisticLock lock -> spanOf(lock.keys(), false);
            case RegionRequest.Prewrite prewrite -> spanOf(rowKeysOf(prewrite), true);
            case RegionRequest.Scan scan -> spanOf(List.of(scan.range().start()), false);
            case RegionRequest.ScanEach scan ->
                    spanOf(scan.ranges().stream().map(KeyRange::start).toList(), false);
            case RegionRequest.RunProgram run -> spanOf(List.of(run.range().start()), false);
            default -> null;
        };
    }

    /// Leaves out a receipt, which follows the rows into their region after a split.
    private static List<ByteSlice> rowKeysOf(RegionRequest.Prewrite prewrite) {
        List<ByteSlice> keys = new ArrayList<>(prewrite.mutations().size());
        for (Mutation each : prewrite.mutations()) {
            if (each.kind() != LockKind.LOCK || each.value().isEmpty()) {
                keys.add(each.key());
            }
        }
        return keys;
    }

    private static @Nullable Span spanOf(List<ByteSlice> keys, boolean commits) {
        if (keys.isEmpty()) {
            return null;
        }
        ByteSlice first = keys.getFirst();
        ByteSlice last = first;
        for (ByteSlice key : keys) {
            if (key.compareTo(last) >= 0) {
                last = key;
            } else if (key.compareTo(first) < 0) {
                first = key;
            }
        }
        return new Span(copy(first), copy(last), commits);
    }

    /// A key is a view of its whole message, which a sample must not keep alive.
    private static ByteSlice copy(ByteSlice key) {
        return ByteSlice.wrap(key.slice(0, Math.min(key.length(), SAMPLE_BYTES_MAX)).toByteArray());
    }
}

package io.quorate.region.split;

import io.quorate.tso.api.Timestamp;
import java.util.Arrays;

/// Samples the transactions that commit in a region, so that the share that two regions have in
/// common can be estimated. For any thread.
///
/// It keeps the lowest hashes of their start timestamps (MinHash). So all regions choose the same
/// transactions, and one that sends many prewrites counts once.
public final class CommitSample {
    /// The most transactions in a sample.
    public static final int SIZE_MAX = 128;

    private static final long[] NONE = {};

    /// Ascending. It is replaced, under this object's monitor, and never changed.
    private volatile long[] hashes = NONE;

    /// A uniform sample of the transactions that committed in either of two regions.
    ///
    /// @param commits the size of the sample
    /// @param shared how many of those committed in both
    public record Overlap(int commits, int shared) {
        /// Whether so many commits cross the boundary that a split by load would not make it.
        public boolean forbidsSplit() {
            return !RegionLoad.isFewCrossing(shared, commits);
        }
    }

    void add(Timestamp start) {
        long hash = hashOf(start);
        long[] known = hashes;
        if (known.length < SIZE_MAX || hash < known[SIZE_MAX - 1]) {
            insert(hash);
        }
    }

    /// Returns the sample so far, and begins a new one.
    public synchronized CommitSample take() {
        CommitSample taken = new CommitSample();
        taken.hashes = hashes;
        hashes = NONE;
        return taken;
    }

    /// Compares this sample with another region's from the same period.
    public Overlap overlap(CommitSample other) {
        long[] left = hashes;
        long[] right = other.hashes;
        int commits = 0;
        int shared = 0;
        int l = 0;
        int r = 0;
        while (commits < SIZE_MAX && (l < left.length || r < right.length)) {
            int order =
                    l == left.length ? 1 : r == right.length ? -1 : Long.compare(left[l], right[r]);
            commits++;
            shared += order == 0 ? 1 : 0;
            l += order <= 0 ? 1 : 0;
            r += order >= 0 ? 1 : 0;
        }
        return new Overlap(commits, shared);
    }

    private synchronized void insert(long hash) {
        long[] known = hashes;
        int at = -Arrays.binarySearch(known, hash) - 1;
        if (at < 0 || at == SIZE_MAX) {
            return;
        }
        long[] next = Arrays.copyOf(known, Math.min(known.length + 1, SIZE_MAX));
        System.arraycopy(known, at, next, at + 1, next.length - at - 1);
        next[at] = hash;
        hashes = next;
    }

    /// Mixes the bits as SplitMix64 does, since timestamps are nearly evenly spaced.
    private static long hashOf(Timestamp start) {
        long bits = start.value();
        bits = (bits ^ (bits >>> 30)) * 0xbf58476d1ce4e5b9L;
        bits = (bits ^ (bits >>> 27)) * 0x94d049bb133111ebL;
        return bits ^ (bits >>> 31);
    }
}

package io.quorate.txn.read;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.region.api.KeyRange;
import io.quorate.tso.api.Timestamp;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Tells a row that has moved to another key from one that was deleted.
///
/// A transaction that moves a row also deletes a *marker*: the old key followed by the new one. That key never has a value, so
/// no read sees it, and garbage collection removes it like any deletion. It sorts next to the old key, and so costs the commit
/// no further region. A search for writes between two timestamps finds it.
public final class MoveMarkers {
    /// Snapshots have even timestamps.
    private static final long STEP = 2;

    /// Finds a key that another transaction wrote or deleted after one snapshot, and up to another.
    public interface WriteSearch {
        /// @param ranges in ascending order
        @Nullable ByteSlice firstWritten(List<KeyRange> ranges, Timestamp from, Timestamp to);
    }

    /// @param after the first snapshot that has the row under its new key
    public record Move(ByteSlice newKey, Timestamp after) {}

    private final WriteSearch search;
    private final Function<Timestamp, SnapshotReader> readers;

    /// The snapshot after the move that was found last. One commit often moves many rows.
    private Timestamp lastFound = Timestamp.ZERO;

    public MoveMarkers(WriteSearch search, Function<Timestamp, SnapshotReader> readers) {
        this.search = search;
        this.readers = readers;
    }

    public static ByteSlice keyOf(ByteSlice oldKey, ByteSlice newKey) {
        return oldKey.concat(newKey);
    }

    /// Whether a row has left one of the keys between two snapshots.
    public boolean hasAnyMoved(SortedSet<ByteSlice> keys, Timestamp from, Timestamp to) {
        return !keys.isEmpty()
                && search.firstWritten(keys.stream().map(MoveMarkers::rangeOf).toList(), from, to)
                        != null;
    }

    /// Returns where the first commit between two snapshots that moved a row from the key has left it; null if there is none.
    public @Nullable Move firstMove(ByteSlice key, Timestamp from, Timestamp to) {
        ByteSlice newKey = target(key, from, to);
        if (newKey == null) {
            return null;
        }
        long low = from.value();
        long high = to.value();
        while (high - low > STEP) {
            Cancellation.check();
            long middle = middleOf(low, high);
            ByteSlice earlier = target(key, new Timestamp(low), new Timestamp(middle));
            if (earlier == null) {
                low = middle;
            } else {
                high = middle;
                newKey = earlier;
            }
        }
        lastFound = new Timestamp(high);
        return new Move(finalKey(newKey, new Timestamp(low), lastFound), lastFound);
    }

    /// Chooses the next snapshot of a bisection, strictly between the bounds.
    private long middleOf(long low, long high) {
        for (long guess : List.of(lastFound.value(), lastFound.value() - STEP)) {
            if (low < guess && guess < high) {
                return guess;
            }
        }
        return Math.max((low + (high - low) / 2) / STEP, low / STEP + 1) * STEP;
    }

    /// Follows a row that one commit has moved several times. The marker of a key that had a row before is that row's.
    private ByteSlice finalKey(ByteSlice first, Timestamp before, Timestamp after) {
        Set<ByteSlice> passed = new HashSet<>();
        ByteSlice key = first;
        while (passed.add(key)) {
            ByteSlice next = target(key, before, after);
            if (next == null || readers.apply(before).get(key) != null) {
                break;
            }
            key = next;
        }
        return key;
    }

    private @Nullable ByteSlice target(ByteSlice key, Timestamp from, Timestamp to) {
        ByteSlice marker =
                to.isAfter(from) ? search.firstWritten(List.of(rangeOf(key)), from, to) : null;
        return marker == null ? null : marker.slice(key.length());
    }

    private static KeyRange rangeOf(ByteSlice oldKey) {
        return new KeyRange(oldKey.successor(), oldKey.prefixEnd());
    }
}

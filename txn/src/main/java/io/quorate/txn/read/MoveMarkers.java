package io.quorate.txn.read;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.env.Cancellation;
import io.quorate.region.api.KeyRange;
import io.quorate.region.internal.AttachedKeys;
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
///
/// One transaction may move several rows through one key. A marker therefore has two numbers: how many
/// rows the transaction had moved from the old key before, and how many from the new one. A row that arrives with the number n
/// leaves again by that key's marker number n, if there is one. Release 0.7.0 writes no numbers at cluster version 6.
public final class MoveMarkers {
    /// Snapshots have even timestamps.
    private static final long STEP = 2;

    /// Follows the old key in a numbered marker. It sorts after the first byte of every row's key.
    private static final int NUMBERED = 0xfe;

    private static final int NUMBERS_BYTES = 1 + 2 * Integer.BYTES;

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

    /// Returns a numbered marker.
    ///
    /// @param departure how many rows the transaction has moved from the old key before this row
    /// @param arrival how many rows it has moved from the new key before this row came
    public static ByteSlice keyOf(ByteSlice oldKey, int departure, ByteSlice newKey, int arrival) {
        ByteWriter out = numberedPrefix(oldKey);
        out.putInt(departure);
        out.putInt(arrival);
        out.putRaw(newKey);
        return out.intoSlice();
    }

    /// Returns the range of the numbered markers under a key, which are in the order of their departures.
    public static KeyRange numberedRangeOf(ByteSlice oldKey) {
        return KeyRange.prefix(numberedPrefix(oldKey).intoSlice());
    }

    public static int departureOf(ByteSlice oldKey, ByteSlice marker) {
        return new ByteReader(marker.slice(oldKey.length() + 1)).getInt();
    }

    private static ByteWriter numberedPrefix(ByteSlice oldKey) {
        ByteWriter out = new ByteWriter(2 * oldKey.length() + NUMBERS_BYTES);
        out.putRaw(oldKey);
        out.putByte(NUMBERED);
        return out;
    }

    /// Whether a row has left one of the keys between two snapshots.
    public boolean hasAnyMoved(SortedSet<ByteSlice> keys, Timestamp from, Timestamp to) {
        return !keys.isEmpty()
                && search.firstWritten(keys.stream().map(MoveMarkers::rangeOf).toList(), from, to)
                        != null;
    }

    /// Returns where the first commit between two snapshots that moved a row from the key has left it; null if there is none.
    public @Nullable Move firstMove(ByteSlice key, Timestamp from, Timestamp to) {
        ByteSlice marker = anyMarker(key, from, to);
        if (marker == null) {
            return null;
        }
        long low = from.value();
        long high = to.value();
        while (high - low > STEP) {
            Cancellation.check();
            long middle = middleOf(low, high);
            ByteSlice earlier = anyMarker(key, new Timestamp(low), new Timestamp(middle));
            if (earlier == null) {
                low = middle;
            } else {
                high = middle;
                marker = earlier;
            }
        }
        lastFound = new Timestamp(high);
        return new Move(finalKey(key, marker, new Timestamp(low), lastFound), lastFound);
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

    /// Follows the row that a key had before one commit through all moves of that commit.
    ///
    /// @param found any marker of that commit under the key
    private ByteSlice finalKey(
            ByteSlice start, ByteSlice found, Timestamp before, Timestamp after) {
        Set<ByteSlice> passed = new HashSet<>();
        ByteSlice key = start;
        ByteSlice marker =
                isNumbered(key, found) && departureOf(key, found) > 0
                        ? numberedMarker(key, 0, before, after)
                        : found;
        while (marker != null && passed.add(marker)) {
            if (isNumbered(key, marker)) {
                int arrival =
                        new ByteReader(marker.slice(key.length() + 1 + Integer.BYTES)).getInt();
                key = marker.slice(key.length() + NUMBERS_BYTES);
                marker = numberedMarker(key, arrival, before, after);
            } else {
                key = marker.slice(key.length());
                marker = anyMarker(key, before, after);
                // Without numbers, the marker of a key that had a row before is taken for that
                // row's.
                if (marker != null && readers.apply(before).get(key) != null) {
                    break;
                }
            }
        }
        return key;
    }

    private static boolean isNumbered(ByteSlice oldKey, ByteSlice marker) {
        return (marker.get(oldKey.length()) & 0xff) == NUMBERED;
    }

    private @Nullable ByteSlice numberedMarker(
            ByteSlice key, int departure, Timestamp from, Timestamp to) {
        ByteWriter prefix = numberedPrefix(key);
        prefix.putInt(departure);
        return search.firstWritten(List.of(KeyRange.prefix(prefix.intoSlice())), from, to);
    }

    private @Nullable ByteSlice anyMarker(ByteSlice key, Timestamp from, Timestamp to) {
        return to.isAfter(from) ? search.firstWritten(List.of(rangeOf(key)), from, to) : null;
    }

    private static KeyRange rangeOf(ByteSlice oldKey) {
        return new KeyRange(oldKey.successor(), AttachedKeys.startOf(oldKey));
    }
}

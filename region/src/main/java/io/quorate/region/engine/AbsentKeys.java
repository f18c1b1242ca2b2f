package io.quorate.region.engine;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.KeyRange;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Remembers one range in which a snapshot has no key of a column family. For any thread.
///
/// A loop or trigger that inserts rows looks up one absent key after another, in ascending order.
/// After a run of such misses, one seek checks all further keys that share the run's prefix. The
/// seek is repeated only when the run has doubled, so it adds little where it finds keys. A snapshot
/// never changes, so nothing invalidates the range.
final class AbsentKeys {
    /// The misses before the first seek, which costs about as much as these lookups. A power of two.
    private static final int RUN_LENGTH_MIN = 8;

    private volatile @Nullable Run run;
    private volatile @Nullable KeyRange empty;

    /// The last misses, whose keys ascend.
    private record Run(ByteSlice first, ByteSlice last, int length) {}

    /// Whether the key is known to be absent.
    boolean contains(ByteSlice key) {
        KeyRange known = empty;
        return known != null && known.contains(key);
    }

    /// Notes that a lookup has not found a key.
    ///
    /// @param isEmpty searches the snapshot, and returns true only if it has no key in a range
    void addMiss(ByteSlice key, Predicate<KeyRange> isEmpty) {
        Run before = run;
        Run now =
                before != null && before.last().compareTo(key) < 0
                        ? new Run(before.first(), key, before.length() + 1)
                        : new Run(key, key, 1);
        run = now;
        if (now.length() >= RUN_LENGTH_MIN && Integer.bitCount(now.length()) == 1) {
            ByteSlice end = commonPrefix(now.first(), key).prefixEnd();
            if (end != null) {
                KeyRange ahead = new KeyRange(key, end);
                if (isEmpty.test(ahead)) {
                    empty = ahead;
                }
            }
        }
    }

    private static ByteSlice commonPrefix(ByteSlice one, ByteSlice other) {
        int length = 0;
        while (length < Math.min(one.length(), other.length())
                && one.get(length) == other.get(length)) {
            length++;
        }
        return one.slice(0, length);
    }
}

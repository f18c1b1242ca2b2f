package io.quorate.region.cache;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.region.api.KeyRange;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The keys that one write changes, collected and sorted on first use.
final class ChangedKeys {
    /// Null once sorted, since it retains the whole write batch.
    private volatile @Nullable Supplier<? extends Collection<ByteSlice>> unsorted;

    private volatile ByteSlice @Nullable [] sorted;

    /// @param keys always the same
    ChangedKeys(Supplier<? extends Collection<ByteSlice>> keys) {
        unsorted = keys;
    }

    /// Ascending and distinct.
    List<ByteSlice> keys() {
        // Read before `sorted`: if it is null, `sorted` is set.
        Supplier<? extends Collection<ByteSlice>> keys = unsorted;
        ByteSlice[] inOrder = sorted;
        if (inOrder == null) {
            inOrder = Check.present(keys, "keys to sort").get().toArray(ByteSlice[]::new);
            Arrays.sort(inOrder);
            int distinct = 0;
            for (ByteSlice key : inOrder) {
                if (distinct == 0 || !key.equals(inOrder[distinct - 1])) {
                    inOrder[distinct++] = key;
                }
            }
            inOrder = Arrays.copyOf(inOrder, distinct);
            sorted = inOrder;
            unsorted = null;
        }
        return Arrays.asList(inOrder);
    }

    /// Those of some ascending, distinct keys that lie in a range.
    static List<ByteSlice> within(List<ByteSlice> keys, KeyRange range) {
        ByteSlice end = range.end();
        return keys.subList(
                firstFrom(keys, range.start()), end == null ? keys.size() : firstFrom(keys, end));
    }

    /// The position of the first key that is not below this one.
    static int firstFrom(List<ByteSlice> keys, ByteSlice key) {
        int place = Collections.binarySearch(keys, key);
        return place < 0 ? -place - 1 : place;
    }
}

package io.quorate.txn.collect;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.region.api.KeyRange;
import io.quorate.tso.api.Timestamp;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// A timestamp for every key that only rises, kept by ranges.
final class Watermarks {
    /// Each holds up to the next key; neighbours differ.
    private final TreeMap<ByteSlice, Timestamp> steps =
            new TreeMap<>(Map.of(ByteSlice.EMPTY, Timestamp.ZERO));

    void raise(KeyRange range, Timestamp to) {
        ByteSlice end = range.end();
        if (end != null) {
            steps.put(end, at(end));
        }
        steps.put(range.start(), at(range.start()));
        Map<ByteSlice, Timestamp> inside =
                end == null ? steps.tailMap(range.start()) : steps.subMap(range.start(), end);
        inside.replaceAll((_, mark) -> Timestamp.max(mark, to));
        for (ByteSlice key : List.copyOf(inside.keySet())) {
            joinAt(key);
        }
        if (end != null) {
            joinAt(end);
        }
    }

    /// The lowest of all keys.
    Timestamp lowest() {
        return Collections.min(steps.values());
    }

    private Timestamp at(ByteSlice key) {
        return Check.present(steps.floorEntry(key), "the empty key has a step").getValue();
    }

    private void joinAt(ByteSlice key) {
        Map.Entry<ByteSlice, Timestamp> lower = steps.lowerEntry(key);
        if (lower != null && lower.getValue().equals(steps.get(key))) {
            steps.remove(key);
        }
    }
}

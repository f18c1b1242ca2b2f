package io.quorate.common.trace;

import io.quorate.common.bytes.ByteSlice;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/// A wait for a lock, in the terms of the layer that waited.
///
/// @param key the beginning of the key for a row or a latch, or the name of another lock in UTF-8; empty if it is unknown
/// @param relation its oid for a table lock; otherwise 0
/// @param holder the start timestamp of its transaction for a row, and otherwise its process id; 0 if it is unknown
/// @param queueLength how many other requests waited for the key when the wait began
public record Wait(
        Kind kind, ByteSlice key, long relation, long holder, int queueLength, long nanos) {
    /// A statement keeps this many of its waits.
    public static final int KEPT_MAX = 8;

    private static final int KEY_BYTES_MAX = 256;

    public enum Kind {
        ROW,

        /// Another transaction's write of the key is on its way through the Raft log.
        LATCH,
        TABLE,
        ADVISORY,

        /// Any other object of the catalog.
        OBJECT;

        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public static Wait forRow(ByteSlice key, long holderStart, int queueLength) {
        return new Wait(Kind.ROW, shortCopy(key), 0, holderStart, queueLength, 0);
    }

    public static Wait forLatch(ByteSlice key, int queueLength) {
        return new Wait(Kind.LATCH, shortCopy(key), 0, 0, queueLength, 0);
    }

    /// Copies the beginning of a key. A slice would keep its whole request alive.
    public static ByteSlice shortCopy(ByteSlice key) {
        return ByteSlice.wrap(key.slice(0, Math.min(key.length(), KEY_BYTES_MAX)).toByteArray());
    }

    public Wait lasting(long newNanos) {
        return new Wait(kind, key, relation, holder, queueLength, newNanos);
    }

    /// The longest waits of both lists, in descending order. Those for the same lock and holder are added up.
    public static List<Wait> merge(List<Wait> earlier, List<Wait> later) {
        if (earlier.isEmpty() || later.isEmpty()) {
            return earlier.isEmpty() ? later : earlier;
        }
        List<Wait> all = new ArrayList<>(earlier);
        later.forEach(wait -> wait.addTo(all));
        all.sort(Comparator.comparingLong(Wait::nanos).reversed());
        return List.copyOf(all.subList(0, Math.min(all.size(), KEPT_MAX)));
    }

    private void addTo(List<Wait> waits) {
        for (int i = 0; i < waits.size(); i++) {
            Wait other = waits.get(i);
            if (kind == other.kind
                    && holder == other.holder
                    && relation == other.relation
                    && key.equals(other.key)) {
                // A later slice of a wait for one holder also counts the requests behind it.
                boolean isNewQueue = holder == 0 && queueLength > other.queueLength;
                waits.set(i, (isNewQueue ? this : other).lasting(nanos + other.nanos));
                return;
            }
        }
        waits.add(this);
    }
}

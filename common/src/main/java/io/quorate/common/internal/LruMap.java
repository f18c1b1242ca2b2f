package io.quorate.common.internal;

import java.util.LinkedHashMap;
import java.util.Map;

/// A map whose first entry is the least recently used one. A lookup changes the order, so readers need the same lock as writers.
public final class LruMap<K, V> extends LinkedHashMap<K, V> {
    private final int entriesMax;

    /// Drops its first entry whenever it has more than so many.
    public LruMap(int entriesMax) {
        super(16, 0.75f, /* accessOrder= */ true);
        this.entriesMax = entriesMax;
    }

    /// Drops nothing, for an owner that evicts by a measure of its own.
    public static <K, V> LruMap<K, V> unbounded() {
        return new LruMap<>(Integer.MAX_VALUE);
    }

    @Override
    protected boolean removeEldestEntry(Map.Entry<K, V> eldest) {
        return size() > entriesMax;
    }
}

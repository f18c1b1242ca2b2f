package io.quorate.common.cache;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A map whose entries a [CacheBudget] may evict. Thread-safe; reads take no lock.
public final class CacheMap<K, V> {
    private static final int ENTRY_BYTES = 256;

    private final Map<K, Entry> entries = new ConcurrentHashMap<>();
    private final Consumer<V> onEviction;
    private final AtomicLong heldBytes = new AtomicLong();

    /// @param onEviction clears the maps inside a value that is evicted or removed, but not of one that is replaced
    public CacheMap(Consumer<V> onEviction) {
        this.onEviction = onEviction;
    }

    public @Nullable V get(K key) {
        Entry entry = entries.get(key);
        if (entry == null) {
            return null;
        }
        entry.markRead();
        return entry.value;
    }

    /// @param bytes of the key and the value
    /// @param budget the same for all entries
    public void put(K key, V value, long bytes, CacheBudget budget) {
        Entry entry = new Entry(key, value, ENTRY_BYTES + bytes, budget);
        synchronized (budget) {
            if (budget.makeRoom(entry.bytes)) {
                budget.add(entry);
                heldBytes.addAndGet(entry.bytes);
                Entry replaced = entries.put(key, entry);
                if (replaced != null && budget.remove(replaced)) {
                    heldBytes.addAndGet(-replaced.bytes);
                }
            }
        }
    }

    /// Returns an action that counts as a read of the key's present entry, for a caller that keeps the value.
    public Runnable readMarker(K key) {
        Entry entry = entries.get(key);
        return entry == null ? () -> {} : entry::markRead;
    }

    public int size() {
        return entries.size();
    }

    public long bytes() {
        return heldBytes.get();
    }

    public void forEach(Consumer<V> action) {
        entries.values().forEach(entry -> action.accept(entry.value));
    }

    public void removeIf(Predicate<V> isUnwanted) {
        for (Entry entry : entries.values()) {
            if (isUnwanted.test(entry.value)) {
                entry.evict();
            }
        }
    }

    public void clear() {
        removeIf(_ -> true);
    }

    final class Entry {
        private final K key;
        private final V value;
        private final CacheBudget budget;
        final long bytes;
        volatile boolean wasRead;

        private Entry(K key, V value, long bytes, CacheBudget budget) {
            this.key = key;
            this.value = value;
            this.bytes = bytes;
            this.budget = budget;
        }

        private void markRead() {
            if (!wasRead) {
                wasRead = true;
            }
        }

        void evict() {
            synchronized (budget) {
                if (budget.remove(this)) {
                    entries.remove(key);
                    heldBytes.addAndGet(-bytes);
                    onEviction.accept(value);
                }
            }
        }
    }
}

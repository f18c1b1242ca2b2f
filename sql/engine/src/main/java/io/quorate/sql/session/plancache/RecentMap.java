package io.quorate.sql.session.plancache;

import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A map that keeps what was asked for lately: two halves, of which the older is dropped when the newer
/// is full. What is found in the older one moves to the newer. For any number of threads; it may hold a
/// few more than it should while several of them add.
final class RecentMap<K, V> {
    private final int halfMax;
    private volatile ConcurrentHashMap<K, Entry<K, V>> newer = new ConcurrentHashMap<>();
    private volatile ConcurrentHashMap<K, Entry<K, V>> older = new ConcurrentHashMap<>();

    /// The key is the one that was put, not the one that is looked up by.
    private record Entry<K, V>(K key, V value) {}

    RecentMap(int most) {
        this.halfMax = Math.max(1, most / 2);
    }

    @Nullable V get(K key) {
        Entry<K, V> found = newer.get(key);
        if (found == null) {
            found = older.get(key);
            if (found == null) {
                return null;
            }
            put(found.key(), found.value());
        }
        return found.value();
    }

    void put(K key, V value) {
        newer.put(key, new Entry<>(key, value));
        if (newer.size() > halfMax) {
            turn();
        }
    }

    void removeIf(Predicate<V> isUnwanted) {
        newer.values().removeIf(entry -> isUnwanted.test(entry.value()));
        older.values().removeIf(entry -> isUnwanted.test(entry.value()));
    }

    synchronized void clear() {
        older = new ConcurrentHashMap<>();
        newer = new ConcurrentHashMap<>();
    }

    private synchronized void turn() {
        if (newer.size() > halfMax) {
            older = newer;
            newer = new ConcurrentHashMap<>();
        }
    }
}

package io.quorate.region.known;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RowPrograms.Memo;
import io.quorate.region.skip.DeadSpans;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The rows of a region's replica that are known without reading them.
///
/// Whoever writes to the engine says so before and after: what is changed is forgotten before anybody can
/// see the change. Whoever wants to remember rows says so before he takes the snapshot that he reads them from,
/// by a [Look], which notes what is changed from then on.
public final class KnownRows {
    private final MemoCache cache;
    private final CachedRows rows;
    private final DeadSpans dead = new DeadSpans();
    private final ReentrantLock lock = new ReentrantLock();

    /// By their first keys, without overlaps. Guarded by `lock`, as all below.
    private final TreeMap<ByteSlice, Stretch> stretches = new TreeMap<>();

    private final List<Look> looks = new ArrayList<>();

    /// What is being changed just now.
    private @Nullable Changes underway;

    public KnownRows(MemoCache cache, RowCache rowCache) {
        this.cache = cache;
        rows = new CachedRows(rowCache);
    }

    /// Those that were read by their keys or in short scans.
    public CachedRows rows() {
        return rows;
    }

    /// Where there are none. It is told of writes separately, with their records.
    public DeadSpans dead() {
        return dead;
    }

    /// Values or locks of these keys are about to change in the engine.
    ///
    /// @param keys asked for only if it matters, maybe later; always the same
    public void beginWrite(Supplier<? extends Collection<ByteSlice>> keys) {
        Changes changes = new Changes(keys);
        rows.beginWrite();
        lock.lock();
        try {
            underway = changes;
            if (stretches.isEmpty() && looks.isEmpty()) {
                return;
            }
        } finally {
            lock.unlock();
        }
        // Finding and sorting thousands of keys takes a while, and nobody has to wait for it.
        changes.keys();
        List<Stretch> gone;
        lock.lock();
        try {
            looks.forEach(look -> look.note(changes));
            gone = changedStretches(changes);
            gone.forEach(stretch -> stretches.remove(stretch.range().start()));
        } finally {
            lock.unlock();
        }
        cache.forget(gone);
    }

    private List<Stretch> changedStretches(Changes changes) {
        List<ByteSlice> keys = changes.keys();
        List<Stretch> changed = new ArrayList<>();
        int next = 0;
        while (next < keys.size()) {
            Stretch stretch = at(keys.get(next));
            if (stretch != null) {
                changed.add(stretch);
            }
            ByteSlice further = stretches.higherKey(keys.get(next));
            if (further == null) {
                break;
            }
            next = changes.firstFrom(further);
        }
        return changed;
    }

    /// What was about to change has changed.
    ///
    /// @param updates to cached heads, by key; asked for only if it matters
    public void endWrite(Supplier<? extends Map<ByteSlice, ? extends HeadUpdate>> updates) {
        rows.endWrite(updates);
        lock.lock();
        try {
            underway = null;
        } finally {
            lock.unlock();
        }
    }

    /// Anything may have changed.
    public void forgetAll() {
        rows.forgetAll();
        dead.forgetAll();
        List<Stretch> gone;
        lock.lock();
        try {
            looks.forEach(look -> look.isBlind = true);
            gone = List.copyOf(stretches.values());
            stretches.clear();
        } finally {
            lock.unlock();
        }
        cache.forget(gone);
    }

    /// Before a snapshot is taken.
    public Look look() {
        Look look = new Look();
        Changes current;
        lock.lock();
        try {
            looks.add(look);
            current = underway;
        } finally {
            lock.unlock();
        }
        if (current != null) {
            current.keys();
            lock.lock();
            try {
                look.note(current);
            } finally {
                lock.unlock();
            }
        }
        return look;
    }

    void drop(Stretch stretch) {
        lock.lock();
        try {
            stretches.remove(stretch.range().start(), stretch);
        } finally {
            lock.unlock();
        }
    }

    private @Nullable Stretch at(ByteSlice key) {
        Map.Entry<ByteSlice, Stretch> before = stretches.floorEntry(key);
        return before != null && before.getValue().range().contains(key) ? before.getValue() : null;
    }

    /// Those that have a key in common with a range.
    private List<Stretch> overlapping(KeyRange range) {
        List<Stretch> found = new ArrayList<>();
        Stretch first = at(range.start());
        ByteSlice from = first == null ? range.start() : first.range().start();
        for (Stretch stretch : stretches.tailMap(from, true).values()) {
            if (range.end() != null && stretch.range().start().compareTo(range.end()) >= 0) {
                break;
            }
            found.add(stretch);
        }
        return found;
    }

    /// What somebody read and would remember.
    ///
    /// @param range all of it
    /// @param keys how many were looked at
    /// @param newest of all versions in it; the reader saw it
    public record Reading(KeyRange range, int keys, Timestamp newest, Memo memo) {}

    /// One reader's view of what is known, and what he may add to it.
    public final class Look implements AutoCloseable {
        /// Of all writes since. Keys keep the log entries in memory that they came with.
        private static final int KEYS_MAX = 20_000;

        /// Keys with locks. For the reader's own thread.
        private final TreeSet<ByteSlice> excluded = new TreeSet<>();

        /// Guarded by the region's lock, as all below.
        private final List<Changes> changes = new ArrayList<>();

        private int changedKeys;
        private boolean isBlind;

        private Look() {}

        private void note(Changes written) {
            if (isBlind || !changes.isEmpty() && changes.getLast() == written) {
                return;
            }
            changes.add(written);
            changedKeys += written.keys().size();
            if (changedKeys > KEYS_MAX) {
                isBlind = true;
                changes.clear();
            }
        }

        /// The first stretch from a key on that ends at `end` at the latest and is what is seen at `read`.
        public @Nullable Stretch next(ByteSlice from, @Nullable ByteSlice end, Timestamp read) {
            lock.lock();
            try {
                for (Stretch stretch : stretches.tailMap(from, true).values()) {
                    if (stretch.isFor(end, read)) {
                        return stretch;
                    }
                    if (end != null && stretch.range().start().compareTo(end) >= 0) {
                        return null;
                    }
                }
                return null;
            } finally {
                lock.unlock();
            }
        }

        /// Says that a stretch was of use.
        public void use(Stretch stretch) {
            stretch.use(cache.nowNanos());
        }

        /// Whether it makes sense to remember something.
        public boolean hasRoom() {
            return cache.hasRoom();
        }

        /// Whether so many keys are worth it.
        public boolean isWorth(int keys) {
            return keys >= cache.keysMin();
        }

        /// There is a lock on a key, so nothing around it can be remembered.
        public void exclude(ByteSlice key) {
            excluded.add(key);
        }

        /// Remembers what was read, unless something changed there.
        public void keep(Reading reading) {
            KeyRange range = reading.range();
            ByteSlice locked = excluded.ceiling(range.start());
            if (locked != null && range.contains(locked)) {
                return;
            }
            Stretch stretch = new Stretch(KnownRows.this, reading, cache.nowNanos());
            List<Stretch> replaced;
            lock.lock();
            try {
                if (isBlind || changes.stream().anyMatch(written -> written.touch(range))) {
                    return;
                }
                replaced = overlapping(range);
                replaced.forEach(old -> stretches.remove(old.range().start()));
                stretches.put(range.start(), stretch);
            } finally {
                lock.unlock();
            }
            cache.forget(replaced);
            cache.add(stretch);
        }

        @Override
        public void close() {
            lock.lock();
            try {
                looks.remove(this);
            } finally {
                lock.unlock();
            }
        }
    }
}

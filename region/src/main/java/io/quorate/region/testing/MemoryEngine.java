package io.quorate.region.testing;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.internal.PersistentTreeMap;
import io.quorate.raftstore.internal.DiskWriteLimiter;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.SstFormat;
import io.quorate.region.api.StorageEngine;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// An engine in memory. To crash it, forget it and open another one on the same [MemoryStorage].
/// Closing it does not flush.
public final class MemoryEngine implements StorageEngine {
    /// The keys that a cursor gets with one read of a [SimulatedDisk].
    private static final int KEYS_PER_BLOCK = 16;

    private final MemoryStorage storage;
    private final ReentrantLock lock = new ReentrantLock();
    private final long incarnation;

    /// Null if reads take no time.
    private final @Nullable SimulatedDisk disk;

    /// Guarded by `lock`; the maps in it never change.
    private Map<Family, PersistentTreeMap<ByteSlice, ByteSlice>> contents =
            new EnumMap<>(Family.class);

    private boolean closed;
    private volatile double backlog;
    private volatile @Nullable DiskWriteLimiter limiter;

    public MemoryEngine(MemoryStorage storage) {
        this(storage, null);
    }

    /// @param disk makes reads wait; null if they take no time
    public MemoryEngine(MemoryStorage storage, @Nullable SimulatedDisk disk) {
        this.disk = disk;
        this.storage = storage;
        incarnation = storage.open(contents);
    }

    @Override
    public void write(EngineBatch batch) {
        lock.lock();
        try {
            Check.that(!closed, "nobody writes to a closed engine");
            Map<Family, PersistentTreeMap<ByteSlice, ByteSlice>> changed = new EnumMap<>(contents);
            for (EngineBatch.Write write : batch.writes()) {
                PersistentTreeMap<ByteSlice, ByteSlice> before =
                        Objects.requireNonNull(changed.get(write.family()));
                ByteSlice value = write.value();
                changed.put(
                        write.family(),
                        value == null
                                ? before.without(write.key())
                                : before.with(write.key(), value));
                if (disk != null) {
                    disk.cache(write.family(), write.key());
                }
            }
            contents = changed;
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void deleteRange(Family family, ByteSlice lower, @Nullable ByteSlice upper) {
        EngineBatch batch = new EngineBatch();
        try (EngineSnapshot now = new View(current(), null);
                EngineSnapshot.Cursor cursor = now.cursor(family, lower, upper)) {
            for (cursor.seekToFirst(); cursor.valid(); cursor.next()) {
                batch.delete(family, cursor.key());
            }
        }
        write(batch);
    }

    @Override
    public SstFormat sstFormat() {
        return new MemorySsts(
                batch -> {
                    lock.lock();
                    try {
                        if (batch.writes().stream().anyMatch(this::replacesUnflushedLock)) {
                            flush();
                        }
                        write(batch);
                        storage.ingest(incarnation, batch);
                    } finally {
                        lock.unlock();
                    }
                },
                this::chargeFile);
    }

    @Override
    public void limitWritesBy(DiskWriteLimiter ofStore) {
        limiter = ofStore;
    }

    private void chargeFile(long bytes) {
        DiskWriteLimiter attached = limiter;
        if (attached != null) {
            attached.bulk().charge(bytes);
        }
    }

    @Override
    public @Nullable ByteSlice get(Family family, ByteSlice key) {
        ByteSlice value = newest(family, key);
        if (disk != null) {
            disk.readAlone(family, key);
        }
        return value;
    }

    private @Nullable ByteSlice newest(Family family, ByteSlice key) {
        return Objects.requireNonNull(current().get(family)).get(key);
    }

    @Override
    public boolean readsSlowly() {
        return disk != null && disk.isSlow();
    }

    @Override
    public void sampleReads() {
        if (disk != null) {
            disk.sample();
        }
    }

    @Override
    public EngineSnapshot snapshot() {
        return new View(current(), disk);
    }

    @Override
    public void flush() {
        lock.lock();
        try {
            storage.flush(incarnation, contents);
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void tidy() {}

    @Override
    public double backlog() {
        return backlog;
    }

    /// Has the engine report that it is behind.
    public void setBacklog(double share) {
        backlog = share;
    }

    @Override
    public @Nullable ByteSlice persisted(Family family, ByteSlice key) {
        return storage.durable(family).get(key);
    }

    @Override
    public void close() {
        lock.lock();
        try {
            closed = true;
        } finally {
            lock.unlock();
        }
    }

    private boolean replacesUnflushedLock(EngineBatch.Write write) {
        return write.family() == Family.LOCK
                && write.value() != null
                && !Objects.equals(
                        newest(Family.LOCK, write.key()), persisted(Family.LOCK, write.key()));
    }

    private Map<Family, PersistentTreeMap<ByteSlice, ByteSlice>> current() {
        lock.lock();
        try {
            return contents;
        } finally {
            lock.unlock();
        }
    }

    private record View(
            Map<Family, PersistentTreeMap<ByteSlice, ByteSlice>> contents,
            @Nullable SimulatedDisk disk)
            implements EngineSnapshot {
        @Override
        public @Nullable ByteSlice get(Family family, ByteSlice key) {
            if (disk != null) {
                disk.read(family, List.of(key));
            }
            return mapOf(family).get(key);
        }

        @Override
        public List<@Nullable ByteSlice> getAll(Family family, List<ByteSlice> keys) {
            if (disk != null) {
                disk.read(family, keys);
            }
            List<@Nullable ByteSlice> values = new ArrayList<>(keys.size());
            keys.forEach(key -> values.add(mapOf(family).get(key)));
            return values;
        }

        @Override
        public boolean readsSlowly() {
            return disk != null && disk.isSlow();
        }

        private PersistentTreeMap<ByteSlice, ByteSlice> mapOf(Family family) {
            return Objects.requireNonNull(contents.get(family));
        }

        /// Returns what reads the block of a cursor's key, which also holds the keys after it.
        private Consumer<ByteSlice> readerOf(Family family) {
            if (disk == null) {
                return _ -> {};
            }
            return key -> {
                disk.read(family, List.of(key));
                Iterator<Map.Entry<ByteSlice, ByteSlice>> after =
                        mapOf(family).entriesFrom(key, false);
                for (int i = 1; i < KEYS_PER_BLOCK && after.hasNext(); i++) {
                    disk.cache(family, after.next().getKey());
                }
            };
        }

        @Override
        public Cursor cursor(Family family, ByteSlice lower, @Nullable ByteSlice upper) {
            return new MapCursor(mapOf(family), lower, upper, false, readerOf(family));
        }

        @Override
        public Cursor impatientCursor(
                Family family, ByteSlice lower, @Nullable ByteSlice upper, int tombstonesMax) {
            return new MapCursor(mapOf(family), lower, upper, true, readerOf(family));
        }

        @Override
        public void close() {}
    }

    /// A map has no tombstones. So that simulations take the paths for them, an impatient cursor gives up one move in
    /// so many, chosen by the keys.
    private static final class MapCursor implements EngineSnapshot.Cursor {
        private static final int MOVES_PER_GIVING_UP = 5;

        private final Consumer<ByteSlice> reader;
        private int steps;
        private final boolean isImpatient;
        private boolean gaveUp;
        private final PersistentTreeMap<ByteSlice, ByteSlice> map;
        private final ByteSlice lower;
        private final @Nullable ByteSlice upper;
        private Map.@Nullable Entry<ByteSlice, ByteSlice> at;

        /// The entries after `at`, if the last move went forward.
        private @Nullable Iterator<Map.Entry<ByteSlice, ByteSlice>> walk;

        MapCursor(
                PersistentTreeMap<ByteSlice, ByteSlice> map,
                ByteSlice lower,
                @Nullable ByteSlice upper,
                boolean isImpatient,
                Consumer<ByteSlice> reader) {
            this.reader = reader;
            this.isImpatient = isImpatient;
            this.map = map;
            this.lower = lower;
            this.upper = upper;
        }

        @Override
        public boolean valid() {
            return at != null;
        }

        @Override
        public boolean gaveUp() {
            return gaveUp;
        }

        @Override
        public void seek(ByteSlice key) {
            advance(map.entriesFrom(key.compareTo(lower) < 0 ? lower : key, true));
            readBlock();
        }

        @Override
        public void seekForPrevious(ByteSlice key) {
            if (upper != null && key.compareTo(upper) >= 0) {
                seekToLast();
            } else {
                stand(map.entryBefore(key, true));
                readBlock();
            }
        }

        @Override
        public void seekToFirst() {
            seek(lower);
        }

        @Override
        public void seekToLast() {
            stand(map.entryBefore(upper, false));
            readBlock();
        }

        @Override
        public void next() {
            advance(walk == null ? map.entriesFrom(key(), false) : walk);
            countStep();
        }

        @Override
        public void previous() {
            stand(map.entryBefore(key(), false));
            countStep();
        }

        private void countStep() {
            if (++steps % KEYS_PER_BLOCK == 0) {
                readBlock();
            }
        }

        private void readBlock() {
            if (at != null) {
                reader.accept(at.getKey());
            }
        }

        @Override
        public ByteSlice key() {
            return entry().getKey();
        }

        @Override
        public ByteSlice value() {
            return entry().getValue();
        }

        @Override
        public void close() {}

        private Map.Entry<ByteSlice, ByteSlice> entry() {
            return Check.present(at, "a cursor is asked only where it stands");
        }

        private void advance(Iterator<Map.Entry<ByteSlice, ByteSlice>> onward) {
            stand(onward.hasNext() ? onward.next() : null);
            walk = at == null ? null : onward;
        }

        private void stand(Map.@Nullable Entry<ByteSlice, ByteSlice> entry) {
            boolean inside =
                    entry != null
                            && entry.getKey().compareTo(lower) >= 0
                            && (upper == null || entry.getKey().compareTo(upper) < 0);
            if (isImpatient) {
                int hash = Objects.hash(lower, entry == null ? upper : entry.getKey());
                gaveUp = Math.floorMod(hash, MOVES_PER_GIVING_UP) == 0;
            }
            walk = null;
            at = inside && !gaveUp ? entry : null;
        }
    }
}

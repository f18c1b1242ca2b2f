package io.quorate.region.engine;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.StorageEngine.Family;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.Snapshot;

/// A snapshot of RocksDB. Its maker entered the engine for it; closing it leaves.
///
/// Closed ones are kept and given out again as long as nothing is written ([RocksEngine#snapshot]): a search
/// for one key costs less than making and freeing what it needs. So a snapshot also keeps its last cursor.
final class RocksSnapshot implements EngineSnapshot {
    /// So many keys at once are worth a cursor.
    private static final int NEIGHBOURS_MIN = 32;

    private static final int DELETED_MAX = 1_000;

    private final RocksEngine engine;
    private final RocksDB db;
    private final long ingestions;
    private final Snapshot snapshot;
    private final ReadOptions options;
    private final AtomicReference<@Nullable RocksCursor> spare = new AtomicReference<>();

    private final long lockGeneration;
    private final IntPredicate lockProbe = this::hasNoLocks;

    RocksSnapshot(RocksEngine engine, RocksDB db) {
        this.engine = engine;
        this.db = db;
        ingestions = engine.ingestions();
        long before = engine.locks().beforeSnapshot();
        snapshot = db.getSnapshot();
        lockGeneration = engine.locks().generationSince(before);
        options = new ReadOptions().setSnapshot(snapshot);
    }

    /// Whether nothing was written since.
    boolean isNewest() {
        return snapshot.getSequenceNumber() == db.getLatestSequenceNumber()
                && ingestions == engine.ingestions();
    }

    @Override
    public @Nullable ByteSlice get(Family family, ByteSlice key) {
        return isKnownEmpty(family) ? null : engine.get(options, family, key);
    }

    private boolean isKnownEmpty(Family family) {
        return family == Family.LOCK && engine.locks().isEmpty(lockGeneration, lockProbe);
    }

    private boolean hasNoLocks(int tombstonesMax) {
        try (RocksCursor cursor =
                new RocksCursor(
                        engine,
                        engine.handle(Family.LOCK),
                        snapshot,
                        ByteSlice.EMPTY,
                        null,
                        tombstonesMax,
                        RocksCursor::free)) {
            cursor.seekToFirst();
            return !cursor.valid() && !cursor.gaveUp();
        }
    }

    /// Neighbours are found by one cursor: it costs a step for each key that exists, and next to nothing
    /// for the others. Where it would have to step over many deleted keys, each is looked up by itself.
    @Override
    public List<@Nullable ByteSlice> getAll(Family family, List<ByteSlice> keys) {
        if (isKnownEmpty(family)) {
            return Collections.<@Nullable ByteSlice>nCopies(keys.size(), null);
        }
        // A cursor would not consult the Bloom filters.
        if (family == Family.WRITE && keys.size() > 2) {
            return engine.getAll(options, family, keys);
        }
        if (keys.size() < NEIGHBOURS_MIN) {
            return EngineSnapshot.super.getAll(family, keys);
        }
        ByteSlice first = Collections.min(keys);
        ByteSlice behind = Collections.max(keys).successor();
        List<@Nullable ByteSlice> values = new ArrayList<>(keys.size());
        try (RocksCursor cursor =
                new RocksCursor(
                        engine,
                        engine.handle(family),
                        snapshot,
                        first,
                        behind,
                        DELETED_MAX,
                        RocksCursor::free)) {
            boolean isWorthIt = true;
            for (ByteSlice key : keys) {
                if (isWorthIt) {
                    cursor.seek(key);
                    isWorthIt = !cursor.gaveUp();
                }
                if (!isWorthIt) {
                    values.add(get(family, key));
                } else if (cursor.valid() && cursor.key().equals(key)) {
                    values.add(cursor.value());
                } else {
                    values.add(null);
                }
            }
        }
        return values;
    }

    @Override
    public Cursor cursor(Family family, ByteSlice lower, @Nullable ByteSlice upper) {
        return impatientCursor(family, lower, upper, 0);
    }

    @Override
    public Cursor impatientCursor(
            Family family, ByteSlice lower, @Nullable ByteSlice upper, int tombstonesMax) {
        if (isKnownEmpty(family)) {
            return new EmptyCursor();
        }
        RocksCursor known = spare.getAndSet(null);
        if (known != null) {
            if (known.isOver(engine.handle(family), lower, upper, tombstonesMax)) {
                return known;
            }
            known.free();
        }
        return new RocksCursor(
                engine, engine.handle(family), snapshot, lower, upper, tombstonesMax, this::keep);
    }

    private void keep(RocksCursor cursor) {
        RocksCursor before = spare.getAndSet(cursor);
        if (before != null) {
            before.free();
        }
    }

    @Override
    public void close() {
        engine.keep(this);
        engine.leave();
    }

    /// Frees what RocksDB keeps for it. Whoever does so is in the engine.
    void free() {
        RocksCursor cursor = spare.getAndSet(null);
        if (cursor != null) {
            cursor.free();
        }
        options.close();
        db.releaseSnapshot(snapshot);
        snapshot.close();
    }
}

package io.quorate.region.engine;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.StorageEngine.Family;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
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

    RocksSnapshot(RocksEngine engine, RocksDB db) {
        this.engine = engine;
        this.db = db;
        ingestions = engine.ingestions();
        snapshot = db.getSnapshot();
        options = new ReadOptions().setSnapshot(snapshot);
    }

    /// Whether nothing was written since.
    boolean isNewest() {
        return snapshot.getSequenceNumber() == db.getLatestSequenceNumber()
                && ingestions == engine.ingestions();
    }

    @Override
    public @Nullable ByteSlice get(Family family, ByteSlice key) {
        return engine.get(options, family, key);
    }

    /// Neighbours are found by one cursor: it costs a step for each key that exists, and next to nothing
    /// for the others. Where it would have to step over many deleted keys, each is looked up by itself.
    @Override
    public List<@Nullable ByteSlice> getAll(Family family, List<ByteSlice> keys) {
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
                        engine.handle(family, first),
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
        RocksCursor known = spare.getAndSet(null);
        if (known != null) {
            if (known.isOver(engine.handle(family, lower), lower, upper, tombstonesMax)) {
                return known;
            }
            known.free();
        }
        return new RocksCursor(
                engine,
                engine.handle(family, lower),
                snapshot,
                lower,
                upper,
                tombstonesMax,
                this::keep);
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

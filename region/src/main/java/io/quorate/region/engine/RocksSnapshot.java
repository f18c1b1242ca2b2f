package io.quorate.region.engine;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.engine.BoundedIterator.Scope;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.Snapshot;

/// A snapshot of RocksDB. Its maker entered the engine for it; closing it leaves.
///
/// Closed ones are kept and given out again as long as nothing is written ([RocksEngine#snapshot]): a search
/// for one key costs less than making and freeing what it needs. So a snapshot also keeps its last cursor.
///
/// A cancelled caller may close the snapshot while its read still waits for the disk on another thread.
/// The last such read then frees the snapshot, and leaves the engine.
final class RocksSnapshot implements EngineSnapshot {
    /// So many keys at once are worth a cursor.
    private static final int NEIGHBOURS_MIN = 32;

    private static final int DELETED_MAX = 1_000;

    /// Added to `runningReads` when the snapshot is closed before they have ended.
    private static final int CLOSED = 1 << 30;

    private final RocksEngine engine;
    private final RocksDB db;
    private final long ingestions;
    private final boolean fillsCache;
    private final Snapshot snapshot;
    private final ReadOptions options;
    private final AtomicReference<@Nullable RocksCursor> spare = new AtomicReference<>();
    private final AtomicInteger runningReads = new AtomicInteger();

    /// Closed cursors that a read may still be using. Null if there were none.
    private volatile @Nullable Queue<RocksCursor> abandoned;

    RocksSnapshot(RocksEngine engine, RocksDB db, boolean fillsCache) {
        this.fillsCache = fillsCache;
        this.engine = engine;
        this.db = db;
        ingestions = engine.ingestions();
        snapshot = db.getSnapshot();
        options = new ReadOptions().setSnapshot(snapshot).setFillCache(fillsCache);
    }

    /// Returns whether its reads add the blocks that they miss to the cache.
    boolean fillsCache() {
        return fillsCache;
    }

    /// Whether nothing was written since.
    boolean isNewest() {
        return snapshot.getSequenceNumber() == db.getLatestSequenceNumber()
                && ingestions == engine.ingestions();
    }

    @Override
    public @Nullable ByteSlice get(Family family, ByteSlice key) {
        return engine.reads().get(this, options, family, key);
    }

    @Override
    public boolean readsSlowly() {
        return engine.readsSlowly();
    }

    /// Neighbours are found by one cursor: it costs a step for each key that exists, and next to nothing
    /// for the others. Where it would have to step over many deleted keys, each is looked up by itself.
    @Override
    public List<@Nullable ByteSlice> getAll(Family family, List<ByteSlice> keys) {
        RocksReads reads = engine.reads();
        if (!fillsCache) {
            return reads.getInBatches(this, options, family, keys);
        }
        if (reads.mustHandOver()) {
            return reads.getWithoutBlocking(this, options, family, keys);
        }
        // A cursor would not consult the Bloom filters.
        if (family == Family.WRITE && keys.size() > 2) {
            List<@Nullable ByteSlice> values = new ArrayList<>(0);
            return reads.tryInline(() -> values.addAll(engine.getAll(options, family, keys)))
                    ? values
                    : reads.getWithoutBlocking(this, options, family, keys);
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
                        this,
                        new Scope(engine.handle(family, first), first, behind, DELETED_MAX),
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
        Scope scope = new Scope(engine.handle(family, lower), lower, upper, tombstonesMax);
        RocksCursor known = spare.getAndSet(null);
        if (known != null) {
            if (known.isOver(scope)) {
                return known;
            }
            known.free();
        }
        return new RocksCursor(engine, this, scope, this::keep);
    }

    private void keep(RocksCursor cursor) {
        RocksCursor before = spare.getAndSet(cursor);
        if (before != null) {
            before.free();
        }
    }

    @Override
    public void close() {
        if (fillsCache && runningReads.get() == 0 && abandoned == null) {
            engine.keep(this);
            engine.leave();
        } else if (runningReads.addAndGet(CLOSED) == CLOSED) {
            freeAndLeave();
        }
    }

    Snapshot raw() {
        return snapshot;
    }

    /// Keeps the snapshot and its cursors from being freed until [#release].
    void retain() {
        runningReads.incrementAndGet();
    }

    void release() {
        if (runningReads.decrementAndGet() == CLOSED) {
            freeAndLeave();
        }
    }

    /// Frees a cursor together with the snapshot.
    synchronized void freeLater(RocksCursor cursor) {
        Queue<RocksCursor> cursors = abandoned;
        if (cursors == null) {
            cursors = new ConcurrentLinkedQueue<>();
            abandoned = cursors;
        }
        cursors.add(cursor);
    }

    private void freeAndLeave() {
        Queue<RocksCursor> cursors = abandoned;
        if (cursors != null) {
            cursors.forEach(RocksCursor::free);
        }
        free();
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

package io.quorate.region.engine;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Priority;
import io.quorate.region.api.EngineSnapshot;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.PerfLevel;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;
import org.rocksdb.Status;

/// An iterator of RocksDB with its bounds, which RocksDB keeps to: a cursor sought outside of them
/// stands on the nearest key inside, or nowhere.
///
/// Whoever scans asks for the key of one place several times, and each answer of RocksDB is a call out
/// of Java and a copy: what was asked is kept until the cursor moves.
///
/// A seek costs as much as many steps. Whoever looks for many keys in ascending order often seeks what
/// lies just ahead, or between the last target and where the cursor stands, where there is nothing: then
/// the cursor steps, or stays. How many steps it tries follows from how the last tries went.
///
/// At [Priority#BULK], a long run of steps continues on a second iterator, which reads ahead and fills no cache. Seeks
/// always use the cache: without it, each would read its index and data blocks again.
final class RocksCursor implements EngineSnapshot.Cursor {
    /// A seek costs about twice as much.
    private static final int STEPS_MAX = 8;

    /// Above this the second copy costs more than an array that JNI allocates.
    private static final int BUFFER_BYTES = 512;

    private static final int STEPS_BEFORE_STREAMING = 128;
    private static final int READAHEAD_BYTES = 128 << 10;

    private final RocksEngine engine;
    private final ColumnFamilyHandle family;
    private final ByteSlice lower;
    private final @Nullable ByteSlice upper;
    private final int deletedMax;
    private final Consumer<RocksCursor> onClose;
    private final List<Slice> bounds = new ArrayList<>(2);
    private final ReadOptions options;
    private final RocksIterator caching;
    private @Nullable RocksIterator streaming;

    /// The one of the two that has the position.
    private RocksIterator iterator;

    private int stepsSinceSeek;

    /// Short keys and values are copied through it, since allocating an array costs more in JNI than in Java.
    private final byte[] buffer = new byte[BUFFER_BYTES];

    private Place place = Place.UNKNOWN;
    private @Nullable ByteSlice key;

    /// From there up to where the cursor stands no key exists; null when that is not known.
    private @Nullable ByteSlice emptyFrom;

    private int stepsMax = STEPS_MAX;
    private boolean wasValueLong;

    private enum Place {
        UNKNOWN,
        ON_A_KEY,
        NOWHERE,
        GAVE_UP
    }

    /// @param deletedMax how many deleted keys the cursor steps over before it [gives up][#gaveUp]; 0: all
    /// @param onClose gets the cursor when it is closed, to [free][#free] it then or later
    RocksCursor(
            RocksEngine engine,
            ColumnFamilyHandle family,
            Snapshot snapshot,
            ByteSlice lower,
            @Nullable ByteSlice upper,
            int deletedMax,
            Consumer<RocksCursor> onClose) {
        this.engine = engine;
        this.family = family;
        this.lower = lower;
        this.upper = upper;
        this.deletedMax = deletedMax;
        this.onClose = onClose;
        options = new ReadOptions().setSnapshot(snapshot).setMaxSkippableInternalKeys(deletedMax);
        if (!lower.isEmpty()) {
            options.setIterateLowerBound(bound(lower));
        }
        if (upper != null) {
            options.setIterateUpperBound(bound(upper));
        }
        caching = engine.db().newIterator(family, options);
        iterator = caching;
    }

    /// Whether it has these bounds in that family, and that patience.
    boolean isOver(ColumnFamilyHandle other, ByteSlice from, @Nullable ByteSlice to, int deleted) {
        return family == other
                && deletedMax == deleted
                && lower.equals(from)
                && Objects.equals(upper, to);
    }

    @Override
    public boolean valid() {
        if (place == Place.UNKNOWN) {
            place = look();
        }
        return place == Place.ON_A_KEY;
    }

    /// Whether there were too many deleted keys on the way: it is not known then what is there.
    @Override
    public boolean gaveUp() {
        return !valid() && place == Place.GAVE_UP;
    }

    private Place look() {
        if (iterator.isValid()) {
            return Place.ON_A_KEY;
        }
        try {
            iterator.status();
        } catch (RocksDBException e) {
            if (e.getStatus() != null && e.getStatus().getCode() == Status.Code.Incomplete) {
                return Place.GAVE_UP;
            }
            throw engine.failed("read", e);
        }
        return Place.NOWHERE;
    }

    private void leave() {
        place = Place.UNKNOWN;
        key = null;
        emptyFrom = null;
    }

    @Override
    public void seek(ByteSlice target) {
        if (!isNear(target)) {
            beginSeek();
            iterator.seek(target.asReadOnlyArray());
        }
        emptyFrom = target;
    }

    /// Whether the cursor stands, after a few steps at most, where seeking would bring it.
    private boolean isNear(ByteSlice target) {
        if (emptyFrom == null || emptyFrom.compareTo(target) > 0) {
            return false;
        }
        for (int steps = 0; valid() && key().compareTo(target) < 0; steps++) {
            if (steps == stepsMax) {
                stepsMax = Math.max(1, stepsMax / 2);
                return false;
            }
            next();
        }
        stepsMax = Math.min(2 * stepsMax, STEPS_MAX);
        return valid() || place == Place.NOWHERE;
    }

    @Override
    public void seekForPrevious(ByteSlice target) {
        beginSeek();
        iterator.seekForPrev(target.asReadOnlyArray());
    }

    @Override
    public void seekToFirst() {
        beginSeek();
        iterator.seekToFirst();
    }

    @Override
    public void seekToLast() {
        beginSeek();
        iterator.seekToLast();
    }

    @Override
    public void next() {
        beginStep();
        iterator.next();
    }

    @Override
    public void previous() {
        beginStep();
        iterator.prev();
    }

    private void beginSeek() {
        leave();
        iterator = caching;
        stepsSinceSeek = 0;
    }

    /// The priority is checked repeatedly, because it may drop during a scan.
    private void beginStep() {
        if (++stepsSinceSeek % STEPS_BEFORE_STREAMING == 0
                && iterator == caching
                && Priority.current() == Priority.BULK) {
            startStreaming();
        }
        leave();
    }

    private void startStreaming() {
        // RocksDB keeps unused counters for each thread, which cost a tenth of a step.
        engine.db().setPerfLevel(PerfLevel.DISABLE);
        if (streaming == null) {
            // An iterator copies its options, so the first one keeps its own.
            options.setFillCache(false).setReadaheadSize(READAHEAD_BYTES);
            streaming = engine.db().newIterator(family, options);
        }
        streaming.seek(key().asReadOnlyArray());
        // If the seek gave up or failed, the first iterator goes on and meets any error itself.
        if (streaming.isValid()) {
            iterator = streaming;
        }
    }

    @Override
    public ByteSlice key() {
        ByteSlice known = key;
        if (known == null) {
            int length = iterator.key(buffer);
            known = length <= buffer.length ? buffered(length) : ByteSlice.wrap(iterator.key());
            key = known;
        }
        return known;
    }

    @Override
    public ByteSlice value() {
        int length = wasValueLong ? Integer.MAX_VALUE : iterator.value(buffer);
        ByteSlice value =
                length <= buffer.length ? buffered(length) : ByteSlice.wrap(iterator.value());
        wasValueLong = value.length() > buffer.length;
        return value;
    }

    private ByteSlice buffered(int length) {
        return ByteSlice.wrap(Arrays.copyOf(buffer, length));
    }

    @Override
    public void close() {
        leave();
        onClose.accept(this);
    }

    void free() {
        caching.close();
        if (streaming != null) {
            streaming.close();
        }
        options.close();
        bounds.forEach(Slice::close);
    }

    private Slice bound(ByteSlice key) {
        Slice slice = new Slice(key.asReadOnlyArray());
        bounds.add(slice);
        return slice;
    }
}

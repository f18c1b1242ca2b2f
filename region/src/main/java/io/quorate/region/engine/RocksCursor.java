package io.quorate.region.engine;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Priority;
import io.quorate.common.env.Trace;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.engine.BoundedIterator.Scope;
import io.quorate.region.engine.ScanStreams.Stream;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.PerfLevel;
import org.rocksdb.ReadOptions;
import org.rocksdb.ReadTier;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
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
/// One of three iterators has the position, and another takes it over by seeking the current key:
///
/// - The *plain* one reads missing blocks from the disk, and caches them if its snapshot does.
/// - The *cache-only* one fails instead. It moves while the thread has to keep off the disk, and a
///   move that misses is handed over to the plain one.
/// - A *stream* continues a long run of steps. It reads ahead, and at [Priority#BULK] fills no cache.
///   Any of its steps may read the disk, so they are handed over in batches.
final class RocksCursor implements EngineSnapshot.Cursor {
    /// A seek costs about twice as much.
    private static final int STEPS_MAX = 8;

    /// Above this the second copy costs more than an array that JNI allocates.
    private static final int BUFFER_BYTES = 512;

    /// What a step counts for in the length of a run, besides a value that is asked for.
    private static final int STEP_BYTES = 32;

    private static final int STEPS_PER_CHECK = 32;
    private static final int BULK_STEPS_BEFORE_STREAMING = 128;
    private static final int FOREGROUND_BYTES_BEFORE_STREAMING = 256 << 10;

    /// The length of the run of steps that one hand-over makes.
    private static final int BATCH_BYTES = 64 << 10;

    /// How RocksDB's `Incomplete` for too many deleted keys begins. Any other is a miss of the cache.
    private static final String TOO_MANY_DELETED = "Too many internal keys";

    private final RocksEngine engine;
    private final RocksReads reads;
    private final RocksSnapshot snapshot;
    private final Scope scope;
    private final Consumer<RocksCursor> onClose;

    private @Nullable BoundedIterator plain;
    private @Nullable BoundedIterator cacheOnly;
    private @Nullable Stream stream;

    /// The iterator that has the position, or that is beyond it by `batch`.
    private @Nullable RocksIterator iterator;

    /// The stream's entries after the position. The stream stands on the last.
    private final Deque<Entry> batch = new ArrayDeque<>(0);

    /// Whether the iterator cannot simply step: it may miss the cache, or its blocks are counted.
    private boolean stepsWithCare;

    /// Whether another thread may still be using the iterators, after a wait for it was cancelled.
    private boolean isAbandoned;

    private int runSteps;
    private long runBytes;

    /// Short keys and values are copied through it, since allocating an array costs more in JNI than in Java.
    private final byte[] buffer = new byte[BUFFER_BYTES];

    private Place place = Place.NOWHERE;
    private @Nullable ByteSlice key;

    /// Set only for an entry of a batch.
    private @Nullable ByteSlice value;

    /// From there up to where the cursor stands no key exists; null when that is not known.
    private @Nullable ByteSlice emptyFrom;

    private int stepsMax = STEPS_MAX;
    private boolean wasValueLong;

    private enum Place {
        UNKNOWN,
        ON_A_KEY,
        NOWHERE,
        GAVE_UP,
        /// Only the cache-only iterator gets here, and only during a move.
        MISSED_CACHE
    }

    /// A place that a stream has passed. It has no key and no value where the stream has ended.
    private record Entry(@Nullable ByteSlice key, @Nullable ByteSlice value) {}

    /// @param onClose gets the cursor when it is closed, to [free][#free] it then or later
    RocksCursor(
            RocksEngine engine,
            RocksSnapshot snapshot,
            Scope scope,
            Consumer<RocksCursor> onClose) {
        this.engine = engine;
        this.reads = engine.reads();
        this.snapshot = snapshot;
        this.scope = scope;
        this.onClose = onClose;
    }

    boolean isOver(Scope other) {
        return scope.endsLike(other) && scope.lower().equals(other.lower());
    }

    @Override
    public boolean valid() {
        if (place == Place.UNKNOWN) {
            place = look(false);
        }
        return place == Place.ON_A_KEY;
    }

    /// Whether there were too many deleted keys on the way: it is not known then what is there.
    @Override
    public boolean gaveUp() {
        return !valid() && place == Place.GAVE_UP;
    }

    private Place look(boolean mayHaveMissed) {
        if (positioned().isValid()) {
            return Place.ON_A_KEY;
        }
        try {
            positioned().status();
        } catch (RocksDBException e) {
            if (!EngineErrors.hasCode(e, Status.Code.Incomplete)) {
                throw engine.failed("read", e);
            }
            return mayHaveMissed && !String.valueOf(e.getMessage()).contains(TOO_MANY_DELETED)
                    ? Place.MISSED_CACHE
                    : Place.GAVE_UP;
        }
        return Place.NOWHERE;
    }

    private RocksIterator positioned() {
        return Check.present(iterator, "a cursor is asked only where it stands");
    }

    private void leave(Place next) {
        place = next;
        key = null;
        value = null;
        emptyFrom = null;
    }

    @Override
    public void seek(ByteSlice target) {
        if (!isNear(target)) {
            endRun();
            if (target.compareTo(scope.lower()) < 0 || !resume(target)) {
                move(raw -> raw.seek(target.asReadOnlyArray()));
            }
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
        endRun();
        move(raw -> raw.seekForPrev(target.asReadOnlyArray()));
    }

    @Override
    public void seekToFirst() {
        endRun();
        if (!resume(scope.lower())) {
            move(RocksIterator::seekToFirst);
        }
    }

    @Override
    public void seekToLast() {
        endRun();
        move(RocksIterator::seekToLast);
    }

    @Override
    public void next() {
        step(true);
    }

    @Override
    public void previous() {
        step(false);
    }

    /// A quick step takes no slot of [io.quorate.region.disk.DiskReads]: most read no block at all.
    private void step(boolean isForward) {
        runSteps++;
        runBytes += STEP_BYTES;
        if (stream != null && stream.isForward() != isForward) {
            runSteps = 0;
            runBytes = 0;
            stepOn(null, isForward);
        } else if (!batch.isEmpty()) {
            takeFromBatch();
        } else if (runSteps % STEPS_PER_CHECK == 0 && needsNewStream(isForward)) {
            stepOn(newStream(isForward), isForward);
        } else if (stepsWithCare || reads.mustHandOver()) {
            stepOn(stream, isForward);
        } else {
            leave(Place.UNKNOWN);
            stepRaw(positioned(), isForward);
        }
    }

    private static void stepRaw(RocksIterator raw, boolean isForward) {
        if (isForward) {
            raw.next();
        } else {
            raw.prev();
        }
    }

    /// Steps on a stream, which replaces the present one, or with null on no stream.
    @SuppressWarnings("ReferenceEquality")
    private void stepOn(@Nullable Stream wanted, boolean isForward) {
        ByteSlice from = key();
        RocksIterator standing = iterator;
        if (stream != null && stream != wanted) {
            engine.streams().free(stream);
            batch.clear();
        }
        stream = wanted;
        Consumer<RocksIterator> step =
                raw -> {
                    if (raw != standing) {
                        raw.seek(from.asReadOnlyArray());
                    }
                    if (raw == standing || raw.isValid()) {
                        stepRaw(raw, isForward);
                    }
                };
        if (wanted == null) {
            move(step);
        } else {
            moveStream(wanted, step);
        }
    }

    /// The priority is checked repeatedly, because it may drop during a scan. An iterator's readahead
    /// is fixed, so each doubling takes a new one. Bulk work begins a stream early only to spare the cache.
    private boolean needsNewStream(boolean isForward) {
        boolean isBulk = Priority.current() == Priority.BULK;
        if (stream == null) {
            return (isBulk && snapshot.fillsCache() && runSteps >= BULK_STEPS_BEFORE_STREAMING)
                    || (isForward && runBytes >= FOREGROUND_BYTES_BEFORE_STREAMING);
        }
        return (isBulk && stream.fillsCache())
                || (isForward && readaheadBytes() > stream.readaheadBytes());
    }

    private int readaheadBytes() {
        return engine.streams().readaheadBytes(runBytes);
    }

    private Stream newStream(boolean isForward) {
        int readaheadBytes = isForward ? readaheadBytes() : 0;
        boolean fillsCache = snapshot.fillsCache() && Priority.current() != Priority.BULK;
        if (!fillsCache) {
            // RocksDB keeps unused counters for each thread, which cost a tenth of a step.
            engine.db().setPerfLevel(PerfLevel.DISABLE);
        }
        return engine.streams()
                .open(
                        open(
                                new ReadOptions()
                                        .setFillCache(fillsCache)
                                        .setReadaheadSize(readaheadBytes)),
                        readaheadBytes,
                        fillsCache,
                        stream == null ? key() : stream.from());
    }

    /// Seeks on the stream of the request that this one continues. Returns false if there is none.
    private boolean resume(ByteSlice target) {
        ScanStreams.Paused paused = engine.streams().resume(scope, target);
        if (paused == null) {
            return false;
        }
        stream = paused.stream().resumedAt(target);
        runBytes = paused.runBytes();
        moveStream(
                stream,
                raw -> {
                    try {
                        raw.refresh(snapshot.raw());
                    } catch (RocksDBException e) {
                        throw engine.failed("read", e);
                    }
                    raw.seek(target.asReadOnlyArray());
                });
        return true;
    }

    /// Leaves the position, and keeps a stream that has not reached its end for the next request.
    private void endRun() {
        Check.that(!isAbandoned, "a cursor is only closed after its read was cancelled");
        if (stream != null) {
            if (stream.isForward() && place != Place.NOWHERE && standsOnKey()) {
                engine.streams().pause(stream, key(), runBytes);
            } else {
                engine.streams().free(stream);
            }
            stream = null;
            batch.clear();
        }
        leave(Place.NOWHERE);
        iterator = null;
        runSteps = 0;
        runBytes = 0;
    }

    /// As [#valid], but throws no error of the iterator.
    private boolean standsOnKey() {
        return place == Place.ON_A_KEY || positioned().isValid();
    }

    /// Moves the plain iterator, or the cache-only one if the thread has to keep off the disk.
    private void move(Consumer<RocksIterator> move) {
        leave(Place.NOWHERE);
        Runnable onPlain = () -> move.accept(plain());
        if (!reads.tryInline(onPlain)) {
            if (movesInCache(move)) {
                return;
            }
            handOver(onPlain);
        }
        standOn(plain());
    }

    private RocksIterator plain() {
        if (plain == null) {
            plain = open(new ReadOptions().setFillCache(snapshot.fillsCache()));
        }
        return plain.get();
    }

    private boolean movesInCache(Consumer<RocksIterator> move) {
        if (cacheOnly == null) {
            cacheOnly = open(new ReadOptions().setReadTier(ReadTier.BLOCK_CACHE_TIER));
        }
        RocksIterator raw = cacheOnly.get();
        reads.counted(() -> move.accept(raw)).run();
        iterator = raw;
        stepsWithCare = true;
        place = look(true);
        if (place != Place.MISSED_CACHE) {
            return true;
        }
        // It would not look for the missing block again.
        cacheOnly.free();
        cacheOnly = null;
        iterator = null;
        place = Place.NOWHERE;
        return false;
    }

    private void moveStream(Stream moved, Consumer<RocksIterator> move) {
        leave(Place.NOWHERE);
        BoundedIterator owner = moved.iterator();
        Runnable moving = () -> move.accept(owner.get());
        if (!reads.tryInline(moving)) {
            // Blocks that are read ahead can be counted only one step at a time.
            Runnable first = reads.counted(moving);
            Runnable step = reads.counted(() -> stepRaw(owner.get(), moved.isForward()));
            handOver(() -> {
                first.run();
                fillBatch(owner.get(), step);
            });
        }
        standOn(owner.get());
        if (!batch.isEmpty()) {
            takeFromBatch();
        }
    }

    /// Copies the entries from the stream's position on.
    private void fillBatch(RocksIterator raw, Runnable step) {
        for (long bytes = 0; raw.isValid(); step.run()) {
            ByteSlice stored = valueOf(raw);
            batch.add(new Entry(keyOf(raw), stored));
            bytes += STEP_BYTES + stored.length();
            if (bytes >= BATCH_BYTES) {
                return;
            }
        }
        batch.add(new Entry(null, null));
    }

    private void takeFromBatch() {
        Entry entry = batch.remove();
        leave(entry.key() == null ? Place.UNKNOWN : Place.ON_A_KEY);
        key = entry.key();
        value = entry.value();
    }

    private void handOver(Runnable read) {
        isAbandoned = true;
        reads.handOver(snapshot, List.of(read));
        isAbandoned = false;
    }

    private void standOn(RocksIterator raw) {
        iterator = raw;
        place = Place.UNKNOWN;
        stepsWithCare = Trace.current().blocks() != null;
    }

    private BoundedIterator open(ReadOptions options) {
        return new BoundedIterator(engine.db(), scope, snapshot.raw(), options);
    }

    @Override
    public ByteSlice key() {
        ByteSlice known = key;
        if (known == null) {
            known = keyOf(positioned());
            key = known;
        }
        return known;
    }

    @Override
    public ByteSlice value() {
        ByteSlice found = value == null ? valueOf(positioned()) : value;
        runBytes += found.length();
        return found;
    }

    private ByteSlice keyOf(RocksIterator raw) {
        int length = raw.key(buffer);
        return length <= buffer.length ? buffered(length) : ByteSlice.wrap(raw.key());
    }

    private ByteSlice valueOf(RocksIterator raw) {
        int length = wasValueLong ? Integer.MAX_VALUE : raw.value(buffer);
        ByteSlice found = length <= buffer.length ? buffered(length) : ByteSlice.wrap(raw.value());
        wasValueLong = found.length() > buffer.length;
        return found;
    }

    private ByteSlice buffered(int length) {
        return ByteSlice.wrap(Arrays.copyOf(buffer, length));
    }

    @Override
    public void close() {
        if (isAbandoned) {
            snapshot.freeLater(this);
        } else {
            endRun();
            onClose.accept(this);
        }
    }

    void free() {
        if (plain != null) {
            plain.free();
        }
        if (cacheOnly != null) {
            cacheOnly.free();
        }
        if (stream != null) {
            engine.streams().free(stream);
        }
    }
}

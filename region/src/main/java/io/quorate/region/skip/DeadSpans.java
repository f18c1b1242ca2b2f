package io.quorate.region.skip;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.layout.KeyedWrites;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// The spans of one replica in which a scan finds no row, or no lock.
///
/// A write cuts the spans before it reaches the engine, so they hold for the engine as it is. A reader registers before
/// it takes its snapshot and is told of every write from then on. It takes those out of the spans that it uses, which
/// then hold for its snapshot, and out of those that it adds, which then hold for the present.
public final class DeadSpans {
    /// A reader that is told of more records neither uses nor adds spans: batches keep their log entries in memory.
    private static final int RECORDS_MAX = 50_000;

    private final ReentrantLock lock = new ReentrantLock();

    /// Guarded by `lock`, as all below.
    private final List<Reader> readers = new ArrayList<>();

    private SpanSet versions = SpanSet.EMPTY;
    private SpanSet locks = SpanSet.EMPTY;
    private @Nullable KeyedWrites underway;
    private long reads;

    /// Before a batch is written to the engine; one at a time.
    public void beginWrite(KeyedWrites batch) {
        lock.lock();
        try {
            underway = batch;
            versions = versions.without(batch, Layout.VERSIONS);
            locks = locks.without(batch, Layout.LOCKS);
            for (Reader reader : readers) {
                reader.note(batch);
            }
        } finally {
            lock.unlock();
        }
    }

    public void endWrite() {
        lock.lock();
        try {
            underway = null;
        } finally {
            lock.unlock();
        }
    }

    /// Anything may have changed, the region's borders included.
    public void forgetAll() {
        lock.lock();
        try {
            versions = SpanSet.EMPTY;
            locks = SpanSet.EMPTY;
            readers.forEach(Reader::disable);
        } finally {
            lock.unlock();
        }
    }

    /// Before a snapshot is taken.
    ///
    /// @param deadKeys counts the keys without a row that the reader steps over
    public Reader register(LongAdder deadKeys) {
        lock.lock();
        try {
            Reader reader = new Reader(++reads, deadKeys);
            readers.add(reader);
            if (underway != null) {
                reader.note(underway);
            }
            return reader;
        } finally {
            lock.unlock();
        }
    }

    /// One read's share in the spans.
    public final class Reader implements AutoCloseable {
        final long number;
        final LongAdder deadKeys;

        /// Guarded by the replica's `lock`, as all below.
        private final List<KeyedWrites> written = new ArrayList<>(0);

        private final SpanSet versionsBefore = versions;
        private final SpanSet locksBefore = locks;
        private int records;
        private boolean isDisabled;

        private Reader(long number, LongAdder deadKeys) {
            this.number = number;
            this.deadKeys = deadKeys;
        }

        /// @param snapshot taken after the reader registered
        public SkippingSnapshot over(EngineSnapshot snapshot) {
            lock.lock();
            try {
                return new SkippingSnapshot(
                        snapshot,
                        unwritten(versionsBefore, Layout.VERSIONS),
                        unwritten(locksBefore, Layout.LOCKS),
                        this);
            } finally {
                lock.unlock();
            }
        }

        /// Adds a span of the reader's snapshot.
        void add(Layout layout, ByteSlice from, ByteSlice to, Timestamp since) {
            SpanSet found = SpanSet.of(from, to, since, number);
            lock.lock();
            try {
                switch (layout) {
                    case VERSIONS -> versions = versions.with(unwritten(found, layout));
                    case LOCKS -> locks = locks.with(unwritten(found, layout));
                }
            } finally {
                lock.unlock();
            }
        }

        private SpanSet unwritten(SpanSet spans, Layout layout) {
            SpanSet left = isDisabled ? SpanSet.EMPTY : spans;
            for (KeyedWrites batch : written) {
                left = left.without(batch, layout);
            }
            return left;
        }

        private void note(KeyedWrites batch) {
            if (!isDisabled) {
                written.add(batch);
                records += batch.size();
                if (records > RECORDS_MAX) {
                    disable();
                }
            }
        }

        private void disable() {
            isDisabled = true;
            written.clear();
        }

        @Override
        public void close() {
            lock.lock();
            try {
                readers.remove(this);
            } finally {
                lock.unlock();
            }
        }
    }
}

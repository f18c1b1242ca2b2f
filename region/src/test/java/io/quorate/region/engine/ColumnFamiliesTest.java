package io.quorate.region.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.ReadOptions;
import org.rocksdb.ReadTier;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

class ColumnFamiliesTest {
    private static final byte[] KEY = {1};

    @TempDir Path directory;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFlushKeepsABatchWholeThatCreatesTheHistory(boolean isPartOfCompaction)
            throws RocksDBException, InterruptedException, ExecutionException {
        try (RocksEngine engine = RocksEngine.open(directory, 64 << 20);
                ColumnFamilyOptions options = new ColumnFamilyOptions();
                FlushOptions flush = new FlushOptions().setWaitForFlush(true);
                CompactRangeOptions compaction = new CompactRangeOptions();
                Overtaken db = new Overtaken(engine.db())) {
            ColumnFamilies families = familiesOf(engine, db, options);
            FutureTask<Boolean> applier = new FutureTask<>(() -> apply(db, families));
            db.rival = new Thread(applier);
            db.listed = families.handles();

            if (isPartOfCompaction) {
                families.compact(ColumnFamily.WRITE, null, null, compaction);
            } else {
                families.flush(flush);
            }

            assertThat(applier.get()).isTrue();
            try (ColumnFamilyHandle history = families.get(ColumnFamily.HISTORY).handle()) {
                assertThat(isDurable(db, history))
                        .isEqualTo(isDurable(db, engine.handle(ColumnFamily.STATE)));
            }
        }
    }

    /// The flush loop compacts the locks itself, and would flush nothing while it waited.
    @Test
    void aCompactionDoesNotQueueBehindTheCreationOfTheHistory()
            throws RocksDBException, InterruptedException, ExecutionException {
        try (RocksEngine engine = RocksEngine.open(directory, 64 << 20);
                ColumnFamilyOptions options = new ColumnFamilyOptions();
                CompactRangeOptions compaction = new CompactRangeOptions();
                LongCompaction db = new LongCompaction(engine.db())) {
            ColumnFamilies families = familiesOf(engine, db, options);
            FutureTask<Boolean> creation = new FutureTask<>(() -> apply(db, families));
            FutureTask<Boolean> tidying =
                    new FutureTask<>(() -> {
                        families.compact(ColumnFamily.LOCK, null, null, compaction);
                        return families.has(ColumnFamily.HISTORY);
                    });
            db.meanwhile = List.of(new Thread(creation), new Thread(tidying));

            families.compact(ColumnFamily.WRITE, KEY, KEY, compaction);

            assertThat(creation.get()).isTrue();
            families.get(ColumnFamily.HISTORY).handle().close();
            assertThat(tidying.get()).as("whether it ran after the creation").isFalse();
        }
    }

    private ColumnFamilies familiesOf(RocksEngine engine, RocksDB db, ColumnFamilyOptions options) {
        return new ColumnFamilies(
                db,
                new EngineDirectory(directory),
                Stream.of(ColumnFamily.values()).filter(engine::has).map(engine::handle).toList(),
                new ColumnFamilyDescriptor(ColumnFamily.HISTORY.rocksName(), options),
                handle -> new ColumnFamilies.Open(handle, handle.getID(), null, null));
    }

    private static void runUntilEndedOrWaiting(Thread thread) {
        thread.start();
        while (thread.isAlive() && thread.getState() != Thread.State.WAITING) {
            Thread.onSpinWait();
        }
    }

    private static boolean apply(RocksDB db, ColumnFamilies families) throws RocksDBException {
        families.create(ColumnFamily.HISTORY);
        try (WriteBatch batch = new WriteBatch();
                WriteOptions unlogged = new WriteOptions().setDisableWAL(true)) {
            batch.put(families.get(ColumnFamily.HISTORY).handle(), KEY, KEY);
            batch.put(families.get(ColumnFamily.STATE).handle(), KEY, KEY);
            db.write(unlogged, batch);
        }
        return true;
    }

    private static boolean isDurable(RocksDB db, ColumnFamilyHandle family)
            throws RocksDBException {
        try (ReadOptions persisted = new ReadOptions().setReadTier(ReadTier.PERSISTED_TIER)) {
            return db.get(family, persisted, KEY) != null;
        }
    }

    /// An open database whose flush begins only after another thread has ended, or waits for a lock.
    private static final class Overtaken extends RocksDB {
        Thread rival;
        List<ColumnFamilyHandle> listed;

        Overtaken(RocksDB open) {
            super(open.getNativeHandle());
            disOwnNativeHandle();
        }

        /// Flushes the families that existed at its start, as RocksDB does for a range with unflushed keys.
        @Override
        public void compactRange(
                ColumnFamilyHandle family, byte[] lower, byte[] upper, CompactRangeOptions options)
                throws RocksDBException {
            try (FlushOptions flush = new FlushOptions().setWaitForFlush(true)) {
                flush(flush, listed);
            }
        }

        @Override
        public void flush(FlushOptions options, List<ColumnFamilyHandle> families)
                throws RocksDBException {
            runUntilEndedOrWaiting(rival);
            super.flush(options, families);
        }
    }

    /// An open database that runs other threads, one after another, while it compacts a bounded range.
    private static final class LongCompaction extends RocksDB {
        List<Thread> meanwhile;

        LongCompaction(RocksDB open) {
            super(open.getNativeHandle());
            disOwnNativeHandle();
        }

        @Override
        public void compactRange(
                ColumnFamilyHandle family,
                byte[] lower,
                byte[] upper,
                CompactRangeOptions options) {
            if (lower != null) {
                meanwhile.forEach(ColumnFamiliesTest::runUntilEndedOrWaiting);
            }
        }
    }
}

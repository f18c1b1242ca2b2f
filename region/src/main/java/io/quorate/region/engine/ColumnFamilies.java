package io.quorate.region.engine;

import io.quorate.common.check.Check;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/// The open column families of one database. For any thread.
final class ColumnFamilies implements AutoCloseable {
    private final RocksDB db;
    private final EngineDirectory home;
    private final ColumnFamilyDescriptor history;
    private final Function<ColumnFamilyHandle, Open> opener;

    /// Exclusive while a column family is created, and shared during a flush.
    private final ReadWriteLock lock = new ReentrantReadWriteLock();

    /// Like `lock`, for manual compactions. They take long, and no flush may queue behind them.
    private final ReadWriteLock compactionLock = new ReentrantReadWriteLock();

    /// In the order of [ColumnFamily], of which the last may be missing.
    private volatile List<Open> open;

    /// A column family, and what the engine keeps for it.
    record Open(ColumnFamilyHandle handle, int id, RangeSizes sizes, SmallFileMerger merger) {}

    /// @param handles in the order of [ColumnFamily]
    /// @param history describes the column family that may be missing
    ColumnFamilies(
            RocksDB db,
            EngineDirectory home,
            List<ColumnFamilyHandle> handles,
            ColumnFamilyDescriptor history,
            Function<ColumnFamilyHandle, Open> opener) {
        this.db = db;
        this.home = home;
        this.history = history;
        this.opener = opener;
        open = handles.stream().map(opener).toList();
    }

    boolean has(ColumnFamily family) {
        return family.ordinal() < open.size();
    }

    /// Returns a column family. Until the history exists, WRITE answers for it: it has no such keys.
    Open get(ColumnFamily family) {
        return open.get((has(family) ? family : ColumnFamily.WRITE).ordinal());
    }

    List<Open> all() {
        return open;
    }

    List<ColumnFamilyHandle> handles() {
        return open.stream().map(Open::handle).toList();
    }

    /// Flushes all column families as of one moment. None is created meanwhile, because:
    ///
    /// 1. The flush would list the families without the new one.
    /// 2. An applier would write a replaced version to the new one, and its applied index to STATE.
    /// 3. RocksDB would flush only the listed ones, and a crash would lose that version for good.
    void flush(FlushOptions options) throws RocksDBException {
        lock.readLock().lock();
        try {
            db.flush(options, handles());
        } finally {
            lock.readLock().unlock();
        }
    }

    /// Compacts a range of a column family, or all of it if the bounds are null. RocksDB may [flush][#flush]
    /// first, so no column family is created meanwhile.
    void compact(
            ColumnFamily family,
            byte @Nullable [] lower,
            byte @Nullable [] upper,
            CompactRangeOptions options)
            throws RocksDBException {
        // tryLock() passes a creation that waits for a long compaction. The flush loop compacts the
        // locks, and would flush nothing behind it.
        if (!compactionLock.readLock().tryLock()) {
            compactionLock.readLock().lock();
        }
        try {
            db.compactRange(get(family).handle(), lower, upper, options);
        } finally {
            compactionLock.readLock().unlock();
        }
    }

    /// Creates a column family before its first write, unless it exists. Waits for manual compactions.
    void create(ColumnFamily family) throws RocksDBException {
        if (has(family)) {
            return;
        }
        Check.that(family == ColumnFamily.HISTORY, "the others are created with the database");
        compactionLock.writeLock().lock();
        lock.writeLock().lock();
        try {
            if (!has(family)) {
                home.raiseFormat();
                List<Open> more = new ArrayList<>(open);
                more.add(opener.apply(db.createColumnFamily(history)));
                open = List.copyOf(more);
            }
        } finally {
            lock.writeLock().unlock();
            compactionLock.writeLock().unlock();
        }
    }

    @Override
    public void close() {
        open.forEach(family -> family.handle().close());
    }
}

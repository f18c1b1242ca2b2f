package io.quorate.region.engine;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.descriptor.DescriptorBudget;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.raftstore.internal.DiskWriteLimiter;
import io.quorate.region.api.BulkLoad;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.SstFormat;
import io.quorate.region.api.StorageEngine;
import io.quorate.region.disk.DiskReads;
import io.quorate.region.layout.TieredLock;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.HyperClockCache;
import org.rocksdb.IngestExternalFileOptions;
import org.rocksdb.Options;
import org.rocksdb.PerfLevel;
import org.rocksdb.ReadOptions;
import org.rocksdb.ReadTier;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Statistics;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteBufferManager;
import org.rocksdb.WriteOptions;

/// The engine on RocksDB: its [column families][ColumnFamily], no write-ahead log, atomic flushes.
///
/// Atomic flushes are what makes the applied index on disk exact: it stands in STATE, what was
/// applied in the other families, and after a crash all of them are of one moment.
///
/// Native objects are closed in the reverse order of their making, and only after the last snapshot
/// was closed by its user; a call after [#close()] is refused instead of reading freed memory.
public final class RocksEngine implements StorageEngine {
    private static final int BLOOM_BITS = 12;

    private static final String DELETES_IN_MEMORY = "rocksdb.num-deletes-active-mem-table";
    private static final String MEMTABLE_BYTES = "rocksdb.cur-size-all-mem-tables";
    private static final int REMOVED_LOCKS_MAX = 1_000;

    /// RocksDB estimates by blocks; smaller ranges are counted.
    private static final long COUNTED_BYTES_MAX = 256 << 10;

    /// As many readers as there may be at one time, or some more.
    private static final int IDLE_MAX = 8;

    private final RocksDB db;
    private final EngineErrors errors;
    private final WriteBacklog backlog;
    private final BackgroundWrites backgroundWrites;
    private final FileDeletions deletions;
    private final List<LevelShape> shapes;
    private final Statistics statistics;
    private volatile DiskReads.Totals lastTotals = new DiskReads.Totals(0, 0, 0, 0);
    private final ScanStreams streams = new ScanStreams();
    private final Options forFiles;
    private final Options forUnfilteredFiles;
    private final AtomicLong ingestFiles = new AtomicLong();
    private final AtomicLong ingestFilesAtLastMerge = new AtomicLong();
    private final AtomicLong ingestions = new AtomicLong();
    private final DiskFullWait diskFull = new DiskFullWait();
    private final SpaceReclaimer reclaimer;
    private final CompactionHold hold;

    /// In the order of [ColumnFamily].
    private final List<OpenFamily> families;

    private final List<AutoCloseable> owned;
    private final WriteOptions unlogged;
    private final ReadOptions newest;
    private final ReadOptions persistedOnly;

    /// How many were flushed since the last [#tidy()]. An ingested file of locks counts as many.
    private final AtomicLong removedLocks = new AtomicLong();

    private final SharedFlush sharedFlush = new SharedFlush(this::flushNow);

    /// Snapshots that are closed and as good as new ones.
    private final AtomicReferenceArray<@Nullable RocksSnapshot> idle =
            new AtomicReferenceArray<>(IDLE_MAX);

    /// Every call and every open snapshot is inside.
    private final Gate gate = new Gate();

    /// Shared while keys are added, exclusive while the files of an empty range are deleted.
    private final TieredLock deletingFiles = new TieredLock();

    private volatile @Nullable QuorateException corruption;
    private volatile boolean isStopping;

    /// Replaced only while the engine is being opened.
    private RocksReads reads = new RocksReads(this, null);

    private RocksEngine(
            RocksDB db,
            List<ColumnFamilyHandle> handles,
            List<AutoCloseable> owned,
            EngineErrors errors,
            Statistics statistics,
            WriteBacklog backlog,
            RocksTuning tuning,
            BackgroundWrites backgroundWrites,
            FileDeletions deletions,
            Options forFiles)
            throws RocksDBException {
        this.backgroundWrites = backgroundWrites;
        this.deletions = deletions;
        this.errors = errors;
        this.statistics = statistics;
        this.backlog = backlog;
        this.forFiles = forFiles;
        forUnfilteredFiles =
                own(
                        owned,
                        new Options()
                                .setCompressionType(CompressionType.LZ4_COMPRESSION)
                                .setTableFormatConfig(
                                        RocksTuning.newTableConfig().setNoBlockCache(true)));
        this.db = db;
        this.owned = owned;
        hold = new CompactionHold(db);
        families =
                handles.stream()
                        .map(handle ->
                                new OpenFamily(
                                        own(owned, handle),
                                        handle.getID(),
                                        new RangeSizes(db, handle, forUnfilteredFiles),
                                        new SmallFileMerger(
                                                db,
                                                handle,
                                                backlog.fileBytes(),
                                                tuning,
                                                errors.home()::freeBytes,
                                                () -> isStopping)))
                        .toList();
        // The other families hold short-lived data, and the history has no filters.
        shapes =
                List.of(
                        new LevelShape(db, handle(ColumnFamily.WRITE), backlog, tuning),
                        new LevelShape(db, handle(ColumnFamily.DEFAULT), backlog, tuning));
        adjustShapes();
        // RocksDB shares a batch's insert hint between a memtable's keys and its range deletions.
        // The hint is safe only while no batch holds both, so each range is deleted on its own.
        unlogged =
                own(
                        owned,
                        new WriteOptions().setDisableWAL(true).setMemtableInsertHintPerBatch(true));
        newest = own(owned, new ReadOptions());
        persistedOnly = own(owned, new ReadOptions().setReadTier(ReadTier.PERSISTED_TIER));
        reclaimer =
                own(
                        owned,
                        new SpaceReclaimer(
                                this, db, backlog.fileBytes(), errors.home()::freeBytes));
    }

    /// Opens the engine in a directory, making it if need be. Throws [QuorateException] if the data
    /// is of a newer format, if another process has it open, or if the disk fails.
    ///
    /// @param memoryBytes for the block cache and the memtables together; memtables are flushed at half of it
    public static RocksEngine open(Path directory, long memoryBytes) {
        return open(directory, memoryBytes, DescriptorBudget.ofThisProcess(1).engineFiles());
    }

    /// @param openFilesMax how many files it keeps open; others are opened when they are read
    public static RocksEngine open(Path directory, long memoryBytes, int openFilesMax) {
        return open(
                directory,
                memoryBytes,
                new RocksTuning(Runtime.getRuntime().availableProcessors(), openFilesMax));
    }

    /// Opens the engine of a node, which compacts at other times than the nodes with the next ids.
    public static RocksEngine open(
            Path directory, long memoryBytes, int openFilesMax, NodeId node) {
        int processors = Runtime.getRuntime().availableProcessors();
        return open(
                directory,
                memoryBytes,
                new RocksTuning(processors, openFilesMax, RocksTuning.level0FilesOf(node)));
    }

    /// Opens the engine of a running node, which also keeps slow reads off the node's carriers.
    public static RocksEngine open(Path directory, long memoryBytes, int openFilesMax, Env env) {
        return open(directory, memoryBytes, openFilesMax, env.node()).readingBy(new DiskReads(env));
    }

    /// Chooses the threads of reads. To be called before the engine is used.
    RocksEngine readingBy(DiskReads disk) {
        reads = new RocksReads(this, disk);
        return this;
    }

    static RocksEngine open(Path directory, long memoryBytes, RocksTuning tuning) {
        return open(directory, memoryBytes, tuning, () -> directory.toFile().getTotalSpace());
    }

    /// @param diskBytes returns the size of the disk, once the directory exists
    static RocksEngine open(
            Path directory, long memoryBytes, RocksTuning tuning, LongSupplier diskBytes) {
        EngineDirectory home = new EngineDirectory(directory);
        home.prepare();
        home.loadLibrary();
        EngineErrors errors = new EngineErrors(home);
        List<AutoCloseable> owned = new ArrayList<>();
        try {
            DBOptions options = own(owned, tuning.newDatabaseOptions());
            BackgroundWrites writes = own(owned, new BackgroundWrites(tuning));
            options.setRateLimiter(writes.jobs());
            FileDeletions deletions = own(owned, new FileDeletions(tuning));
            options.setSstFileManager(deletions.manager());
            Statistics statistics = own(owned, ReadStatistics.create());
            options.setStatistics(statistics);
            // A search costs 6.5 µs with it and 8.7 with an LRUCache, which locks for each block.
            Cache cache = own(owned, new HyperClockCache(memoryBytes, 0, -1, false));
            // Memtables are charged to the cache, which evicts blocks for them.
            options.setWriteBufferManager(
                    own(owned, new WriteBufferManager(memoryBytes / 2, cache)));
            WriteBacklog backlog = new WriteBacklog(memoryBytes, diskBytes.getAsLong());
            BloomFilter bloom = own(owned, new BloomFilter(BLOOM_BITS, false));
            List<ColumnFamilyDescriptor> descriptors = new ArrayList<>();
            for (ColumnFamily family : ColumnFamily.values()) {
                ColumnFamilyOptions familyOptions =
                        own(owned, backlog.limit(tuning.newFamilyOptions(family, cache, bloom)));
                descriptors.add(new ColumnFamilyDescriptor(family.rocksName(), familyOptions));
            }
            List<ColumnFamilyHandle> handles = new ArrayList<>();
            RocksDB db = RocksDB.open(options, directory.toString(), descriptors, handles);
            owned.add(db);
            home.clearIngestFiles();
            CompactionPriority.lower();
            Options forFiles =
                    own(
                            owned,
                            RocksTuning.newFileOptions(
                                    options, descriptors.getFirst().getOptions()));
            return new RocksEngine(
                    db,
                    handles,
                    owned,
                    errors,
                    statistics,
                    backlog,
                    tuning,
                    writes,
                    deletions,
                    forFiles);
        } catch (RocksDBException e) {
            closeAll(owned);
            throw errors.of("open", e);
        }
    }

    @Override
    public void write(EngineBatch batch) {
        if (batch.isEmpty()) {
            return;
        }
        byte[] encoded = bytesOf(batch);
        backgroundWrites.addBatch(encoded.length);
        enter();
        try (WriteBatch bytes = new WriteBatch(encoded)) {
            // RocksDB keeps unused counters for each thread, which cost a sixth of an insertion.
            db.setPerfLevel(PerfLevel.DISABLE);
            add(() -> db.write(unlogged, bytes));
            freeIdleSnapshots();
        } catch (RocksDBException e) {
            throw failed("write", e);
        } finally {
            leave();
        }
    }

    private byte[] bytesOf(EngineBatch batch) {
        return BatchBytes.of(
                batch, write -> opened(ColumnFamily.of(write.family(), write.key())).id());
    }

    @Override
    public void deleteRange(Family family, ByteSlice lower, @Nullable ByteSlice upper) {
        deleteRange(family, lower, upper, false);
    }

    @Override
    public void discardRange(Family family, ByteSlice lower, @Nullable ByteSlice upper) {
        deleteRange(family, lower, upper, true);
    }

    private void deleteRange(
            Family family, ByteSlice lower, @Nullable ByteSlice upper, boolean isDiscarded) {
        ByteSlice end = upper == null ? behindLast(family, lower) : upper;
        if (end == null || end.compareTo(lower) <= 0) {
            return;
        }
        enter();
        try {
            diskFull.retry(() ->
                    db.deleteRange(
                            handle(family, lower),
                            unlogged,
                            lower.asReadOnlyArray(),
                            end.asReadOnlyArray()));
            reclaimer.addRange(ColumnFamily.of(family, lower), lower, end, isDiscarded);
            freeIdle();
        } catch (RocksDBException e) {
            throw failed("delete from", e);
        } finally {
            leave();
        }
    }

    /// Deletes the files that lie wholly in a deleted range, unless something was written there since. No snapshot may be
    /// older than the deletion.
    void deleteFilesIfEmpty(ColumnFamily family, ByteSlice lower, ByteSlice upper)
            throws RocksDBException {
        deletingFiles.exclusive().lock();
        try (EngineSnapshot now = snapshot()) {
            if (now.countBytes(family.family(), lower, upper, 1) == 0) {
                byte[] from = lower.asReadOnlyArray();
                byte[] to = upper.asReadOnlyArray();
                // Part of the first tombstone may be in one of those files.
                db.deleteRange(handle(family), unlogged, from, to);
                db.deleteFilesInRanges(handle(family), List.of(from, to), false);
            }
        } finally {
            deletingFiles.exclusive().unlock();
        }
        freeIdle();
    }

    /// Runs a write that may add keys.
    private void add(DiskFullWait.Write write) throws RocksDBException {
        diskFull.retry(() -> {
            deletingFiles.shared().lock();
            try {
                write.run();
            } finally {
                deletingFiles.shared().unlock();
            }
        });
    }

    @Override
    public void markGarbage(Family family, ByteSlice lower, ByteSlice upper) {
        markGarbage(family, lower, upper, Long.MAX_VALUE);
    }

    @Override
    public void markGarbage(Family family, ByteSlice lower, ByteSlice upper, long bytes) {
        enter();
        try {
            reclaimer.addKeys(ColumnFamily.of(family, lower), lower, upper, bytes);
        } finally {
            leave();
        }
    }

    @Override
    public boolean hasGarbage() {
        return reclaimer.hasGarbage();
    }

    @Override
    public void reclaimSpace() {
        enter();
        try {
            freeIdle();
            reclaimer.run();
            long ingested = ingestFiles.get();
            boolean isLoading = ingestFilesAtLastMerge.getAndSet(ingested) != ingested;
            for (OpenFamily family : families) {
                family.merger().merge(isLoading);
            }
            // Idle iterators keep the replaced files.
            freeIdle();
            adjustShapes();
        } catch (RocksDBException e) {
            if (!isStopping) {
                throw failed("compact", e);
            }
        } finally {
            leave();
        }
    }

    private void adjustShapes() throws RocksDBException {
        for (LevelShape shape : shapes) {
            shape.adjust(errors.home().freeBytes());
        }
    }

    @Override
    public void limitCompactions(long roomBytes) {
        enter();
        try {
            hold.adjust(families, roomBytes);
            deletions.adjust(roomBytes != Long.MAX_VALUE);
        } catch (RocksDBException e) {
            throw failed("measure", e);
        } finally {
            leave();
        }
    }

    @Override
    public long compactedBytes() {
        enter();
        try {
            return backgroundWrites.jobs().getTotalBytesThrough();
        } finally {
            leave();
        }
    }

    @Override
    public void limitWritesBy(DiskWriteLimiter limiter) {
        backgroundWrites.attach(limiter);
    }

    @Override
    public void adjustWriteRate(double backlog) {
        enter();
        try {
            backgroundWrites.adjust(backlog);
        } finally {
            leave();
        }
    }

    @Override
    public void withoutWriteLimit(Runnable work) {
        enter();
        backgroundWrites.lift();
        try {
            work.run();
        } finally {
            backgroundWrites.endLift();
            leave();
        }
    }

    @Override
    public void compact(
            Family family, ByteSlice lower, @Nullable ByteSlice upper, Promise<Boolean> cancelled) {
        // The compaction would flush without waiting for room.
        flush();
        enter();
        try (ManualCompaction compaction = new ManualCompaction()) {
            cancelled.whenDone(_ -> compaction.cancel());
            freeIdle();
            compaction.run(db, handle(family, lower), lower, upper);
            freeIdle();
        } catch (RocksDBException e) {
            if (!cancelled.isDone()) {
                throw failed("compact", e);
            }
        } finally {
            leave();
        }
    }

    @Override
    public void stopWaiting() {
        if (gate.enter()) {
            isStopping = true;
            diskFull.stop();
            backgroundWrites.detach();
            reclaimer.cancel();
            leave();
        }
    }

    /// RocksDB deletes up to a key: the one behind the last there is; null if there is none.
    private @Nullable ByteSlice behindLast(Family family, ByteSlice lower) {
        try (EngineSnapshot snapshot = snapshot();
                EngineSnapshot.Cursor cursor = snapshot.cursor(family, lower, null)) {
            cursor.seekToLast();
            return cursor.valid() ? cursor.key().successor() : null;
        }
    }

    @Override
    public @Nullable ByteSlice get(Family family, ByteSlice key) {
        return reads.get(null, newest, family, key);
    }

    @Override
    public boolean readsSlowly() {
        return reads.areSlow();
    }

    @Override
    public void sampleReads() {
        enter();
        try {
            reads.sample(readTotals());
            streams.age();
        } finally {
            leave();
        }
    }

    DiskReads.Totals readTotals() {
        DiskReads.Totals totals = ReadStatistics.totals(statistics, lastTotals);
        lastTotals = totals;
        return totals;
    }

    @Override
    public EngineSnapshot snapshot() {
        enter();
        RocksSnapshot known = takeIdle();
        if (known != null) {
            if (known.isNewest()) {
                return known;
            }
            known.free();
        }
        return new RocksSnapshot(this, db, true);
    }

    @Override
    public EngineSnapshot uncachedSnapshot() {
        enter();
        return new RocksSnapshot(this, db, false);
    }

    @Override
    public List<ByteSlice> cutKeys(
            Family family, ByteSlice lower, @Nullable ByteSlice upper, long partBytes) {
        enter();
        try {
            return opened(ColumnFamily.of(family, lower))
                    .sizes()
                    .cutKeys(new KeyRange(lower, upper), partBytes);
        } catch (RocksDBException e) {
            throw failed("measure", e);
        } finally {
            leave();
        }
    }

    /// Takes a snapshot that its user closed, for the next one who wants to see the same.
    void keep(RocksSnapshot closed) {
        for (int i = 0; i < IDLE_MAX; i++) {
            if (idle.get(i) == null && idle.compareAndSet(i, null, closed)) {
                return;
            }
        }
        closed.free();
    }

    private @Nullable RocksSnapshot takeIdle() {
        for (int i = 0; i < IDLE_MAX; i++) {
            RocksSnapshot known = idle.get(i) == null ? null : idle.getAndSet(i, null);
            if (known != null) {
                return known;
            }
        }
        return null;
    }

    /// Frees the snapshots and iterators that nobody uses, for which RocksDB keeps old files.
    private void freeIdle() {
        freeIdleSnapshots();
        streams.clear();
    }

    /// They are of no use any more, and RocksDB keeps old data for them.
    private void freeIdleSnapshots() {
        for (RocksSnapshot old = takeIdle(); old != null; old = takeIdle()) {
            old.free();
        }
    }

    @Override
    public long estimateBytes(Family family, ByteSlice lower, @Nullable ByteSlice upper) {
        long counted;
        try (EngineSnapshot snapshot = snapshot()) {
            counted = snapshot.countBytes(family, lower, upper, COUNTED_BYTES_MAX);
        }
        ByteSlice end =
                upper == null && counted >= COUNTED_BYTES_MAX ? behindLast(family, lower) : upper;
        if (counted < COUNTED_BYTES_MAX || end == null) {
            return counted;
        }
        return Math.max(counted, reads.call(() -> estimateStored(family, lower, end)));
    }

    private long estimateStored(Family family, ByteSlice lower, ByteSlice upper) {
        enter();
        try {
            return storedBytes(ColumnFamily.of(family, lower), lower, upper);
        } catch (RocksDBException e) {
            throw failed("measure", e);
        } finally {
            leave();
        }
    }

    /// About how many bytes a range has before compression, deleted keys included.
    long storedBytes(ColumnFamily family, ByteSlice lower, ByteSlice upper)
            throws RocksDBException {
        return opened(family).sizes().estimate(lower, upper);
    }

    /// See [RangeSizes#compactionBytes].
    long compactionBytes(ColumnFamily family, ByteSlice lower, ByteSlice upper)
            throws RocksDBException {
        return opened(family).sizes().compactionBytes(lower, upper);
    }

    @Override
    public long unflushedBytes() {
        enter();
        try {
            return db.getAggregatedLongProperty(MEMTABLE_BYTES);
        } catch (RocksDBException e) {
            throw failed("measure", e);
        } finally {
            leave();
        }
    }

    @Override
    public void flush() {
        sharedFlush.await();
    }

    private void flushNow() {
        enter();
        try (FlushOptions options = new FlushOptions().setWaitForFlush(true)) {
            removedLocks.addAndGet(
                    db.getLongProperty(handle(ColumnFamily.LOCK), DELETES_IN_MEMORY));
            diskFull.retry(() -> {
                requireRoomToFlush();
                db.flush(options, families.stream().map(OpenFamily::handle).toList());
            });
        } catch (RocksDBException e) {
            throw failed("flush", e);
        } finally {
            leave();
        }
    }

    /// A flush that fails stops all writes, and one that is requested after that disturbs RocksDB's recovery.
    private void requireRoomToFlush() throws RocksDBException {
        requireNoBackgroundError();
        requireRoom(db.getAggregatedLongProperty(MEMTABLE_BYTES));
    }

    /// Before writing to a file that is lost if a write fails.
    void awaitRoom(long bytes) throws RocksDBException {
        diskFull.retry(() -> requireRoom(bytes));
    }

    private void requireRoom(long bytes) throws RocksDBException {
        if (errors.home().freeBytes() < bytes) {
            String message = "no room for " + bytes + " bytes";
            throw new RocksDBException(
                    message, new Status(Status.Code.IOError, Status.SubCode.NoSpace, message));
        }
    }

    /// An empty write fails with the error that stopped a flush or a compaction.
    private void requireNoBackgroundError() throws RocksDBException {
        try (WriteOptions probe = new WriteOptions().setDisableWAL(true).setNoSlowdown(true);
                WriteBatch empty = new WriteBatch()) {
            db.write(probe, empty);
        } catch (RocksDBException e) {
            if (!EngineErrors.hasCode(e, Status.Code.Incomplete)) {
                throw e;
            }
        }
    }

    /// Of nearly every lock soon only its removal is left, and whoever looks for locks would step over all of
    /// those until RocksDB has a reason of its own to leave them out.
    @Override
    public void tidy() {
        if (removedLocks.get() < REMOVED_LOCKS_MAX) {
            return;
        }
        // The compaction would flush without waiting for room.
        flush();
        removedLocks.set(0);
        enter();
        try (CompactRangeOptions options =
                new CompactRangeOptions()
                        .setExclusiveManualCompaction(false)
                        .setBottommostLevelCompaction(BottommostLevelCompaction.kForce)) {
            db.compactRange(handle(ColumnFamily.LOCK), null, null, options);
        } catch (RocksDBException e) {
            throw failed("compact", e);
        } finally {
            leave();
        }
    }

    @Override
    public @Nullable ByteSlice persisted(Family family, ByteSlice key) {
        return reads.call(() -> Optional.ofNullable(get(persistedOnly, family, key))).orElse(null);
    }

    @Override
    public Health health() {
        QuorateException found = corruption;
        if (found != null) {
            throw found;
        }
        enter();
        try {
            requireNoBackgroundError();
            return db.getLongProperty("rocksdb.is-write-stopped") > 0 || backlog() >= 1
                    ? Health.STALLED
                    : Health.OK;
        } catch (RocksDBException e) {
            if (EngineErrors.isDiskFull(e)) {
                return Health.DISK_FULL;
            }
            throw failed("flush or compact", e);
        } finally {
            leave();
        }
    }

    @Override
    public double backlog() {
        enter();
        try {
            return backlog.of(db, hold.running(families));
        } catch (RocksDBException e) {
            throw failed("measure", e);
        } finally {
            leave();
        }
    }

    @Override
    public BulkLoad bulkLoad() {
        return new SstLoad(this, forFiles, this::newIngestFile);
    }

    @Override
    public SstFormat sstFormat() {
        return new RocksSsts(this, forFiles, forUnfilteredFiles, this::newIngestFile);
    }

    private Path newIngestFile() {
        return errors.home().ingestFile(ingestFiles.incrementAndGet());
    }

    /// Moves sorted files that do not overlap into a family, durably.
    void ingest(ColumnFamily family, List<String> files) throws RocksDBException {
        if (!backgroundWrites.isLimited() || !ingest(family, files, false)) {
            // RocksDB blocks all writes while it flushes the memtables that the files overlap.
            backgroundWrites.lift();
            try {
                ingest(family, files, true);
            } finally {
                backgroundWrites.endLift();
            }
        }
        ingestions.incrementAndGet();
        if (family == ColumnFamily.LOCK) {
            removedLocks.addAndGet(REMOVED_LOCKS_MAX);
        }
        freeIdle();
    }

    /// Returns false, and leaves the files, if they need a flush that is not allowed.
    private boolean ingest(ColumnFamily family, List<String> files, boolean mayFlush)
            throws RocksDBException {
        try (IngestExternalFileOptions options =
                new IngestExternalFileOptions()
                        .setMoveFiles(true)
                        .setAllowBlockingFlush(mayFlush)) {
            add(() -> db.ingestExternalFile(handle(family), files, options));
            return true;
        } catch (RocksDBException e) {
            if (mayFlush || !EngineErrors.hasCode(e, Status.Code.InvalidArgument)) {
                throw e;
            }
            return false;
        }
    }

    /// Files that overlap nothing may be ingested without a new sequence number.
    long ingestions() {
        return ingestions.get();
    }

    @Override
    public void close() {
        stopWaiting();
        if (gate.shut()) {
            freeIdle();
            closeAll(owned);
        }
    }

    RocksReads reads() {
        return reads;
    }

    ScanStreams streams() {
        return streams;
    }

    BackgroundWrites backgroundWrites() {
        return backgroundWrites;
    }

    DiskFullWait diskFull() {
        return diskFull;
    }

    RocksDB db() {
        return db;
    }

    private OpenFamily opened(ColumnFamily family) {
        return families.get(family.ordinal());
    }

    ColumnFamilyHandle handle(ColumnFamily family) {
        return opened(family).handle();
    }

    ColumnFamilyHandle handle(Family family, ByteSlice key) {
        return handle(ColumnFamily.of(family, key));
    }

    /// Looks up a key on the calling thread, which may wait for the disk. See [RocksReads].
    @Nullable ByteSlice get(ReadOptions options, Family family, ByteSlice key) {
        enter();
        try {
            byte[] value = db.get(handle(family, key), options, key.asReadOnlyArray());
            return value == null ? null : ByteSlice.wrap(value);
        } catch (RocksDBException e) {
            throw failed("read", e);
        } finally {
            leave();
        }
    }

    /// Looks up keys in one call, which reads each file's filter and each block once.
    List<@Nullable ByteSlice> getAll(ReadOptions options, Family family, List<ByteSlice> keys) {
        List<byte[]> arrays = new ArrayList<>(keys.size());
        List<ColumnFamilyHandle> handles = new ArrayList<>(keys.size());
        for (ByteSlice key : keys) {
            handles.add(handle(family, key));
            arrays.add(key.asReadOnlyArray());
        }
        List<@Nullable ByteSlice> values = new ArrayList<>(keys.size());
        try {
            for (byte[] value : db.multiGetAsList(options, handles, arrays)) {
                // RocksJava returns null for an error too, such as a corrupt block. A single lookup
                // throws it.
                values.add(
                        value == null
                                ? get(options, family, keys.get(values.size()))
                                : ByteSlice.wrap(value));
            }
        } catch (RocksDBException e) {
            throw failed("read", e);
        }
        return values;
    }

    /// Keeps the engine open until [#leave()].
    void enter() {
        if (!gate.enter()) {
            throw new QuorateException(ErrorCode.ADMIN_SHUTDOWN, "the storage engine is closed");
        }
    }

    void leave() {
        gate.leave();
    }

    QuorateException failed(String action, RocksDBException cause) {
        QuorateException error = errors.of(action, cause);
        if (error.code() == ErrorCode.DATA_CORRUPTED) {
            corruption = error;
        }
        return error;
    }

    private static <T extends AutoCloseable> T own(List<AutoCloseable> owned, T object) {
        owned.add(object);
        return object;
    }

    private static void closeAll(List<AutoCloseable> owned) {
        for (int i = owned.size() - 1; i >= 0; i--) {
            try {
                owned.get(i).close();
            } catch (Exception e) {
                throw new IllegalStateException("closing a native object never fails", e);
            }
        }
        owned.clear();
    }
}

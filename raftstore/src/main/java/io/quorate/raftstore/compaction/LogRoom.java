package io.quorate.raftstore.compaction;

import io.quorate.common.env.Disk;
import io.quorate.raftstore.log.GroupLog;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;

/// The disk space and the heap that a store's log may take for members that are away. For any thread.
public final class LogRoom {
    /// The log may take this part of the disk space that is free without it.
    private static final int DISK_SHARE = 10;

    /// Bounds the time of a restart, which reads the whole log.
    private static final long BYTES_MAX = 16L << 30;

    /// On any disk, the log may be this many times as large as the entry cache.
    private static final int LOG_BYTES_PER_CACHE_BYTE = 32;

    /// Until [#limitIndex], the indexes may be this many times as large as the entry cache.
    private static final int INDEX_BYTES_PER_CACHE_BYTE = 8;

    private final Disk disk;
    private final LongSupplier segmentBytes;
    private final long allowedBytesMin;
    private final LongAdder entryBytes = new LongAdder();
    private final LongAdder indexBytes = new LongAdder();
    private volatile long indexBytesMax;

    /// As of the last [#measure].
    private volatile long logBytes;

    private volatile boolean fitsDisk = true;

    /// What one group's log adds to the store's totals. Owned by the group's loop.
    public final class Share {
        private long ownEntryBytes;
        private long ownIndexBytes;

        public void update(GroupLog log) {
            set(log.bytes(), log.indexBytes());
        }

        public void release() {
            set(0, 0);
        }

        private void set(long entries, long index) {
            if (entries != ownEntryBytes || index != ownIndexBytes) {
                entryBytes.add(entries - ownEntryBytes);
                indexBytes.add(index - ownIndexBytes);
                ownEntryBytes = entries;
                ownIndexBytes = index;
            }
        }
    }

    /// @param segmentBytes gives the size of the log's files
    public LogRoom(Disk disk, LongSupplier segmentBytes, long entryCacheBytes) {
        this.disk = disk;
        this.segmentBytes = segmentBytes;
        allowedBytesMin = LOG_BYTES_PER_CACHE_BYTE * entryCacheBytes;
        indexBytesMax = INDEX_BYTES_PER_CACHE_BYTE * entryCacheBytes;
    }

    public Share newShare() {
        return new Share();
    }

    /// Sets how much heap the indexes of all groups' logs may take.
    public void limitIndex(long bytes) {
        indexBytesMax = bytes;
    }

    /// Measures the log and the disk. May wait for the disk.
    public void measure() {
        long bytes = segmentBytes.getAsLong();
        long shareBytes = disk.freeBytes() / DISK_SHARE + bytes / DISK_SHARE;
        logBytes = bytes;
        fitsDisk = bytes <= Math.max(allowedBytesMin, Math.min(shareBytes, BYTES_MAX));
    }

    public boolean fitsDisk() {
        return fitsDisk;
    }

    public boolean fitsHeap() {
        return indexBytes() <= indexBytesMax;
    }

    public long indexBytes() {
        return indexBytes.sum();
    }

    /// Whether most of the log's files are no longer needed. Otherwise moving entries out of the oldest segment would fill a
    /// new one, without end.
    public boolean isMostlyGarbage() {
        return logBytes > 2 * entryBytes.sum();
    }
}

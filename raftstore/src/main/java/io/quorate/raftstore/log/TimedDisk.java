package io.quorate.raftstore.log;

import io.quorate.common.env.Clock;
import io.quorate.common.env.Disk;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/// The log's disk, with a count of the operations that change it and the time of its syncs. Reads are not counted: the file
/// cache answers them even when the disk hangs.
public final class TimedDisk implements Disk {
    private final Disk disk;
    private final Clock clock;

    // Guarded by this object's monitor, which is never held during an operation.
    private long begun;
    private long ended;
    private long syncs;
    private long syncNanos;
    private long syncedBytes;
    private long writtenBytes;

    /// Totals since the log was opened.
    ///
    /// @param begun operations; more than `ended` while one is under way
    public record Totals(long begun, long ended, long syncs, long syncNanos, long syncedBytes) {}

    private interface Operation {
        void run() throws IOException;
    }

    TimedDisk(Disk disk, Clock clock) {
        this.disk = disk;
        this.clock = clock;
    }

    synchronized Totals totals() {
        return new Totals(begun, ended, syncs, syncNanos, syncedBytes);
    }

    @Override
    public DiskFile open(String path) throws IOException {
        begin(0);
        try {
            return new TimedFile(disk.open(path));
        } finally {
            end();
        }
    }

    @Override
    public boolean exists(String path) {
        return disk.exists(path);
    }

    @Override
    public List<String> list(String directory) throws IOException {
        return disk.list(directory);
    }

    @Override
    public void delete(String path) throws IOException {
        count(0, () -> disk.delete(path));
    }

    @Override
    public void rename(String from, String to) throws IOException {
        count(0, () -> disk.rename(from, to));
    }

    @Override
    public void syncDirectory(String directory) throws IOException {
        count(0, () -> disk.syncDirectory(directory));
    }

    @Override
    public Closeable lock(String path) throws IOException {
        return disk.lock(path);
    }

    @Override
    public long freeBytes() {
        return disk.freeBytes();
    }

    @Override
    public long totalBytes() {
        return disk.totalBytes();
    }

    @Override
    public String machinePath(String path) {
        return disk.machinePath(path);
    }

    private void count(long bytes, Operation operation) throws IOException {
        begin(bytes);
        try {
            operation.run();
        } finally {
            end();
        }
    }

    private synchronized void begin(long bytes) {
        begun++;
        writtenBytes += bytes;
    }

    private synchronized void end() {
        ended++;
    }

    private synchronized void synced(long nanos) {
        syncs++;
        syncNanos += nanos;
        syncedBytes = writtenBytes;
    }

    private final class TimedFile implements DiskFile {
        private final DiskFile file;

        TimedFile(DiskFile file) {
            this.file = file;
        }

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            return file.read(target, position);
        }

        @Override
        public void write(ByteBuffer source, long position) throws IOException {
            count(source.remaining(), () -> file.write(source, position));
        }

        @Override
        public void sync() throws IOException {
            long beganNanos = clock.nanos();
            count(0, file::sync);
            synced(clock.nanos() - beganNanos);
        }

        @Override
        public long size() throws IOException {
            return file.size();
        }

        @Override
        public void truncate(long size) throws IOException {
            count(0, () -> file.truncate(size));
        }

        @Override
        public void close() throws IOException {
            count(0, file::close);
        }
    }
}

package io.quorate.common.descriptor;

import io.quorate.common.env.Disk;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// A disk on which any number of files in one folder can be open, with a bounded number of descriptors. Files beyond that
/// number are opened anew for each read and write.
public final class BoundedTemporaryFiles implements Disk {
    private final Disk disk;
    private final String prefix;

    /// One for each file that keeps its descriptor.
    private final Semaphore kept;

    /// One for each operation on another file.
    private final Semaphore borrowed;

    /// @param descriptorsMax at least 2
    public BoundedTemporaryFiles(Disk disk, String folder, int descriptorsMax) {
        this.disk = disk;
        prefix = folder + "/";
        int borrowedMax = Math.max(1, descriptorsMax / 4);
        borrowed = new Semaphore(borrowedMax);
        kept = new Semaphore(descriptorsMax - borrowedMax);
    }

    @Override
    public DiskFile open(String path) throws IOException {
        if (!path.startsWith(prefix)) {
            return disk.open(path);
        }
        if (!kept.tryAcquire()) {
            TemporaryFile file = new TemporaryFile(path, null);
            // Creates it.
            file.size();
            return file;
        }
        try {
            return new TemporaryFile(path, disk.open(path));
        } catch (IOException | RuntimeException failure) {
            kept.release();
            throw failure;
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
        disk.delete(path);
    }

    @Override
    public void rename(String from, String to) throws IOException {
        disk.rename(from, to);
    }

    @Override
    public void syncDirectory(String directory) throws IOException {
        disk.syncDirectory(directory);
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

    private interface Operation {
        long on(DiskFile file) throws IOException;
    }

    private final class TemporaryFile implements DiskFile {
        private final String path;
        private final @Nullable DiskFile open;
        private final AtomicBoolean isClosed = new AtomicBoolean();

        /// @param open null if it keeps no descriptor
        TemporaryFile(String path, @Nullable DiskFile open) {
            this.path = path;
            this.open = open;
        }

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            return (int) run(file -> file.read(target, position));
        }

        @Override
        public void write(ByteBuffer source, long position) throws IOException {
            run(file -> {
                file.write(source, position);
                return 0;
            });
        }

        @Override
        public void sync() throws IOException {
            run(file -> {
                file.sync();
                return 0;
            });
        }

        @Override
        public long size() throws IOException {
            return run(DiskFile::size);
        }

        @Override
        public void truncate(long size) throws IOException {
            run(file -> {
                file.truncate(size);
                return 0;
            });
        }

        @Override
        public void close() throws IOException {
            if (!isClosed.getAndSet(true) && open != null) {
                try {
                    open.close();
                } finally {
                    kept.release();
                }
            }
        }

        private long run(Operation operation) throws IOException {
            if (isClosed.get()) {
                throw new ClosedChannelException();
            }
            if (open != null) {
                return operation.on(open);
            }
            borrowed.acquireUninterruptibly();
            try (DiskFile file = disk.open(path)) {
                return operation.on(file);
            } finally {
                borrowed.release();
            }
        }
    }
}

package io.quorate.sql.script;

import io.quorate.common.env.Disk;
import java.io.Closeable;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;

/// Files in memory that no crash can harm. The tasks of a stage open and delete them concurrently.
public final class MemoryDisk implements Disk {
    private final Map<String, MemoryFile> files = new ConcurrentSkipListMap<>();

    @Override
    public DiskFile open(String path) {
        return files.computeIfAbsent(path, _ -> new MemoryFile());
    }

    @Override
    public boolean exists(String path) {
        return files.containsKey(path);
    }

    @Override
    public List<String> list(String directory) {
        String prefix = directory + "/";
        return files.keySet().stream()
                .filter(path -> path.startsWith(prefix))
                .map(path -> path.substring(prefix.length()))
                .toList();
    }

    @Override
    public void delete(String path) {
        files.remove(path);
    }

    @Override
    public void rename(String from, String to) {
        files.put(to, files.remove(from));
    }

    @Override
    public void syncDirectory(String directory) {}

    @Override
    public Closeable lock(String path) {
        return () -> {};
    }

    @Override
    public long totalBytes() {
        return Long.MAX_VALUE;
    }

    @Override
    public long freeBytes() {
        return Long.MAX_VALUE;
    }

    @Override
    public String machinePath(String path) {
        return path;
    }

    private static final class MemoryFile implements DiskFile {
        private byte[] bytes = new byte[64];
        private int size;

        @Override
        public synchronized int read(ByteBuffer target, long position) {
            int count = Math.clamp(size - position, 0, target.remaining());
            target.put(bytes, (int) position, count);
            return count;
        }

        @Override
        public synchronized void write(ByteBuffer source, long position) {
            int end = Math.toIntExact(position + source.remaining());
            if (end > bytes.length) {
                bytes = Arrays.copyOf(bytes, Math.max(end, 2 * bytes.length));
            }
            source.get(bytes, (int) position, source.remaining());
            size = Math.max(size, end);
        }

        @Override
        public void sync() {}

        @Override
        public synchronized long size() {
            return size;
        }

        @Override
        public synchronized void truncate(long newSize) {
            size = (int) newSize;
        }

        @Override
        public void close() {}
    }
}

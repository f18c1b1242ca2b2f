package io.quorate.server.internal.fault;

import io.quorate.common.env.Disk;
import io.quorate.common.env.Env;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/// A disk whose syncs are delayed or stalled. A repair releases those that wait.
record SlowDisk(Env env, FaultInjector faults) implements Disk {
    @Override
    public DiskFile open(String path) throws IOException {
        return new SlowFile(this, env.disk().open(path));
    }

    @Override
    public void syncDirectory(String directory) throws IOException {
        delaySync();
        env.disk().syncDirectory(directory);
    }

    @Override
    public boolean exists(String path) {
        return env.disk().exists(path);
    }

    @Override
    public List<String> list(String directory) throws IOException {
        return env.disk().list(directory);
    }

    @Override
    public void delete(String path) throws IOException {
        env.disk().delete(path);
    }

    @Override
    public void rename(String from, String to) throws IOException {
        env.disk().rename(from, to);
    }

    @Override
    public Closeable lock(String path) throws IOException {
        return env.disk().lock(path);
    }

    @Override
    public long freeBytes() {
        return env.disk().freeBytes();
    }

    @Override
    public long totalBytes() {
        return env.disk().totalBytes();
    }

    @Override
    public String machinePath(String path) {
        return env.disk().machinePath(path);
    }

    private void delaySync() {
        long startNanos = env.clock().nanos();
        long leftNanos = faults.syncNanos(env.node());
        while (leftNanos > 0) {
            env.tasks().sleepNanos(Math.min(leftNanos, FaultInjector.POLL_NANOS));
            leftNanos = faults.syncNanos(env.node()) - (env.clock().nanos() - startNanos);
        }
    }

    private record SlowFile(SlowDisk disk, DiskFile file) implements DiskFile {
        @Override
        public void sync() throws IOException {
            disk.delaySync();
            file.sync();
        }

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            return file.read(target, position);
        }

        @Override
        public void write(ByteBuffer source, long position) throws IOException {
            file.write(source, position);
        }

        @Override
        public long size() throws IOException {
            return file.size();
        }

        @Override
        public void truncate(long size) throws IOException {
            file.truncate(size);
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}

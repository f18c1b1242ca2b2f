package io.quorate.tests.sim.backup;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.server.backup.storage.BackupStorage;
import io.quorate.server.backup.storage.DirectoryStorage;
import io.quorate.server.backup.storage.Folder;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// A directory without a lock, like a bucket, in which a test decides what happens before each write.
final class UnlockedStorage implements BackupStorage {
    private final DirectoryStorage directory;
    private final Fault beforeWrite;

    interface Fault {
        void strike() throws IOException;
    }

    UnlockedStorage(Path root, Fault beforeWrite) {
        directory = new DirectoryStorage(root);
        this.beforeWrite = beforeWrite;
    }

    @Override
    public String pathOf(Folder folder) {
        return directory.pathOf(folder);
    }

    @Override
    public boolean isRemote() {
        return true;
    }

    @Override
    public Closeable lock() {
        return () -> {};
    }

    @Override
    public List<Folder> folders() throws IOException {
        return directory.folders();
    }

    @Override
    public Map<String, Long> sizes(Folder folder) throws IOException {
        return directory.sizes(folder);
    }

    @Override
    public byte[] read(Folder folder, String file) throws IOException {
        return directory.read(folder, file);
    }

    @Override
    public byte[] read(Folder folder, String file, long offset, int length) throws IOException {
        return directory.read(folder, file, offset, length);
    }

    @Override
    public Folder create(boolean isFull, long id) throws IOException {
        return directory.create(isFull, id);
    }

    @Override
    public void write(Folder folder, String file, ByteSlice bytes) throws IOException {
        beforeWrite.strike();
        directory.write(folder, file, bytes);
    }

    @Override
    public Folder finish(Folder folder, ByteSlice manifest) throws IOException {
        beforeWrite.strike();
        return directory.finish(folder, manifest);
    }

    @Override
    public void delete(Folder folder) throws IOException {
        directory.delete(folder);
    }

    @Override
    public void close() {}
}

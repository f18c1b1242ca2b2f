package io.quorate.tests.sim.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.server.backup.storage.BackupStorage;
import io.quorate.server.backup.storage.DirectoryStorage;
import io.quorate.server.backup.storage.Folder;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/// A directory without locks and renames, like a bucket, in which a test decides what happens before each access to a file.
class UnlockedStorage implements BackupStorage {
    static final String NAME = "bucket";

    private final Path root;
    private final DirectoryStorage directory;
    private final Fault fault;

    interface Fault {
        void strike(String file, boolean isWrite) throws IOException;
    }

    UnlockedStorage(Path root, Fault fault) {
        this.root = root;
        directory = new DirectoryStorage(root);
        this.fault = fault;
    }

    @Override
    public String toString() {
        return NAME;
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
    public Closeable lock(Folder.Kind kind) {
        return () -> {};
    }

    @Override
    public List<Folder> folders(int from, Predicate<Folder> isWanted) throws IOException {
        Files.createDirectories(root);
        return directory.folders(from, isWanted).stream()
                .map(each -> each.withFinished(Files.exists(root.resolve(each.name(), MANIFEST))))
                .toList();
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
        fault.strike(file, false);
        return directory.read(folder, file, offset, length);
    }

    @Override
    public Folder create(Folder.Kind kind, int number, long id) {
        return Folder.withId(kind, number, id);
    }

    @Override
    public void write(Folder folder, String file, ByteSlice bytes) throws IOException {
        fault.strike(file, true);
        Path path = Files.createDirectories(root.resolve(folder.name())).resolve(file);
        if (file.endsWith(".data")) {
            assertThat(path).as("a name, and so a key, is used once").doesNotExist();
        }
        Files.write(path, bytes.toByteArray());
    }

    @Override
    public Folder finish(Folder folder, ByteSlice manifest) throws IOException {
        write(folder, MANIFEST, manifest);
        return folder.withFinished(true);
    }

    @Override
    public void delete(Folder folder) throws IOException {
        directory.delete(folder);
    }

    @Override
    public List<String> markers() throws IOException {
        Files.createDirectories(root);
        return directory.markers();
    }

    @Override
    public void mark(String name) throws IOException {
        directory.mark(name);
    }

    @Override
    public void unmark(String name) throws IOException {
        directory.unmark(name);
    }

    @Override
    public void close() {}
}

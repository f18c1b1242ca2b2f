package io.quorate.server.recovery;

import io.quorate.common.env.Disk;
import io.quorate.common.env.MachineDisk;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.PrivateFiles;
import io.quorate.region.StorageEngines;
import io.quorate.region.api.StorageEngine;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// The directory that a recovery fills, locked for this process. While it runs, `recovery/scratch` holds the copies of
/// the survivors' engines.
public final class TargetDirectory implements Closeable {
    private static final String ENGINE = "kv";
    private static final long ENGINE_MEMORY_BYTES = 128L << 20;

    private final Path path;
    private final Path scratch;
    private final Disk disk;
    private final Closeable lock;

    /// Throws unless the directory is absent, empty, or that of an earlier attempt.
    public TargetDirectory(Path directory, List<Path> survivors) throws IOException {
        path = directory.toAbsolutePath().normalize();
        for (Path survivor : survivors) {
            if (real(path).startsWith(real(survivor.toAbsolutePath().normalize()))) {
                throw new IllegalStateException(
                        "--into must lie outside " + survivor + ", whose data stays as it is");
            }
        }
        scratch = path.resolve(Journal.DIRECTORY).resolve("scratch");
        disk = new MachineDisk(path);
        if (Journal.read(disk) == null
                && !Set.of(Journal.DIRECTORY, "lost+found").containsAll(disk.list(""))) {
            throw new IllegalStateException(
                    directory + " is not empty; recover into a new directory");
        }
        lock = disk.lock(Journal.DIRECTORY + "/LOCK");
        deleteScratch();
    }

    public Path path() {
        return path;
    }

    public Disk disk() {
        return disk;
    }

    public Path changesFile() {
        return path.resolve(Journal.DIRECTORY).resolve("changes.tsv");
    }

    public Path reportFile() {
        return path.resolve(Journal.DIRECTORY).resolve("report.txt");
    }

    public StorageEngine openEngine() {
        return StorageEngines.rocksWithin(path.resolve(ENGINE), ENGINE_MEMORY_BYTES);
    }

    /// The engine never changes a table file, so those are linked where both directories share a file system.
    public StorageEngine openCopyOf(Path survivor, NodeId node) {
        Path copy = scratch.resolve(node.toString());
        Path engine = survivor.resolve(ENGINE);
        try {
            PrivateFiles.createDirectory(copy);
            for (String name : new MachineDisk(survivor).list(ENGINE)) {
                Path file = engine.resolve(name);
                if (Files.isRegularFile(file)
                        && !(name.endsWith(".sst") && link(copy.resolve(name), file))) {
                    Files.copy(file, copy.resolve(name));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return StorageEngines.rocksWithin(copy, ENGINE_MEMORY_BYTES);
    }

    /// After the copies are closed.
    public void deleteScratch() throws IOException {
        if (Files.exists(scratch)) {
            try (Stream<Path> files = Files.walk(scratch)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }

    @Override
    public void close() throws IOException {
        try {
            deleteScratch();
        } finally {
            lock.close();
        }
    }

    /// False where the file system does not allow it.
    private static boolean link(Path link, Path file) throws IOException {
        try {
            Files.createLink(link, file);
            return true;
        } catch (FileSystemException | UnsupportedOperationException otherDevice) {
            return false;
        }
    }

    /// Resolves the symbolic links in the part that exists.
    private static Path real(Path absolute) throws IOException {
        Path parent = absolute.getParent();
        return parent == null || Files.exists(absolute)
                ? absolute.toRealPath()
                : real(parent).resolve(parent.relativize(absolute));
    }
}

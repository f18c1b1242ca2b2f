package io.quorate.server.backup.storage;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.MachineDisk;
import io.quorate.common.env.PrivateFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/// Backups in a directory. A folder is written under a name that ends in `.partial`, and renamed once all of it is durable.
public final class DirectoryStorage implements BackupStorage {
    /// Ends the name of a file that is about to replace another.
    private static final String NEXT = ".next";

    private final Path root;
    private final MachineDisk disk;

    public DirectoryStorage(Path root) {
        this.root = root;
        disk = new MachineDisk(root);
    }

    @Override
    public String pathOf(Folder folder) {
        return path(folder).toString();
    }

    @Override
    public boolean isRemote() {
        return false;
    }

    /// Also creates the directory.
    @Override
    public Closeable lock(Folder.Kind kind) throws IOException {
        return disk.lock(kind.isSequential() ? "LOCK" : "LOCK-" + kind.label());
    }

    @Override
    public List<Folder> folders(int from, Predicate<Folder> isWanted) throws IOException {
        List<Folder> folders = new ArrayList<>();
        for (String name : names()) {
            Folder folder = Folder.named(name);
            if (folder != null && folder.number() >= from && isWanted.test(folder)) {
                folders.add(folder);
            }
        }
        Collections.sort(folders);
        return folders;
    }

    @Override
    public Map<String, Long> sizes(Folder folder) throws IOException {
        return sizes(folder, "");
    }

    @Override
    public Map<String, Long> sizes(Folder folder, String prefix) throws IOException {
        Map<String, Long> sizes = new TreeMap<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(path(folder))) {
            for (Path file : files) {
                String name = String.valueOf(file.getFileName());
                if (name.startsWith(prefix) && Files.exists(file)) {
                    sizes.put(name, Files.size(file));
                }
            }
        } catch (NoSuchFileException _) {
            // A deleted folder has no files, as in a bucket.
        }
        return sizes;
    }

    @Override
    public byte[] read(Folder folder, String file) throws IOException {
        return Files.readAllBytes(path(folder).resolve(file));
    }

    @Override
    public byte[] read(Folder folder, String file, long offset, int length) throws IOException {
        byte[] bytes = new byte[length];
        ByteBuffer target = ByteBuffer.wrap(bytes);
        try (FileChannel channel = FileChannel.open(path(folder).resolve(file))) {
            while (target.hasRemaining()) {
                if (channel.read(target, offset + target.position()) < 0) {
                    return Arrays.copyOf(bytes, target.position());
                }
            }
        }
        return bytes;
    }

    /// Only its owner may read the folder: it holds all data and the password verifiers.
    @Override
    public Folder create(Folder.Kind kind, int number, long id) throws IOException {
        String name =
                kind.isSequential()
                        ? Folder.digits(number) + "-" + kind.label()
                        : Folder.withId(kind, number, id).name();
        Folder folder = new Folder(name + Folder.PARTIAL, number, kind, false);
        PrivateFiles.createDirectory(path(folder));
        return folder;
    }

    @Override
    public void write(Folder folder, String file, ByteSlice bytes) throws IOException {
        Path path = path(folder).resolve(file);
        if (Files.exists(path)) {
            Path next = path(folder).resolve(file + NEXT);
            Files.deleteIfExists(next);
            writeNew(next, bytes);
            Files.move(next, path, StandardCopyOption.ATOMIC_MOVE);
        } else {
            writeNew(path, bytes);
        }
    }

    private static void writeNew(Path path, ByteSlice bytes) throws IOException {
        try (FileChannel channel =
                FileChannel.open(path, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            ByteBuffer source = bytes.asByteBuffer();
            while (source.hasRemaining()) {
                channel.write(source);
            }
            channel.force(true);
        }
    }

    @Override
    public Folder finish(Folder folder, ByteSlice manifest) throws IOException {
        String partial = folder.name();
        String finished = partial.substring(0, partial.length() - Folder.PARTIAL.length());
        try {
            write(folder, MANIFEST, manifest);
            Files.deleteIfExists(path(folder).resolve(CHECKPOINT));
            disk.syncDirectory(partial);
            disk.rename(partial, finished);
        } catch (IOException failure) {
            try {
                delete(folder);
            } catch (IOException left) {
                failure.addSuppressed(left);
            }
            throw failure;
        }
        disk.syncDirectory("");
        return new Folder(finished, folder.number(), folder.kind(), true);
    }

    /// Retention takes no lock, so another thread or process may delete the same folder at once.
    @Override
    public void delete(Folder folder) throws IOException {
        String name = folder.isFinished() ? folder.name() + Folder.PARTIAL : folder.name();
        try {
            if (folder.isFinished()) {
                disk.rename(folder.name(), name);
                disk.syncDirectory("");
            }
            try (DirectoryStream<Path> files = Files.newDirectoryStream(root.resolve(name))) {
                for (Path file : files) {
                    Files.deleteIfExists(file);
                }
            }
            Files.deleteIfExists(root.resolve(name));
        } catch (NoSuchFileException _) {
            // The folder is already gone.
        }
    }

    @Override
    public List<String> markers() throws IOException {
        return names().stream().filter(name -> name.startsWith(MARKER)).sorted().toList();
    }

    @Override
    public void mark(String name) throws IOException {
        Files.createFile(root.resolve(name));
    }

    @Override
    public void unmark(String name) throws IOException {
        Files.deleteIfExists(root.resolve(name));
    }

    @Override
    public void close() {}

    @Override
    public String toString() {
        return root.toString();
    }

    private Path path(Folder folder) {
        return root.resolve(folder.name());
    }

    private List<String> names() throws IOException {
        if (Files.exists(root) && !Files.isDirectory(root)) {
            throw new IOException(root + " is not a directory");
        }
        List<String> names = new ArrayList<>();
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(root)) {
            entries.forEach(entry -> names.add(String.valueOf(entry.getFileName())));
        }
        return names;
    }
}

package io.quorate.server.backup;

import io.quorate.common.check.Check;
import io.quorate.common.env.MachineDisk;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.tso.api.Timestamp;
import io.quorate.tso.internal.ClockHistory;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A directory of backups, each in a numbered folder. A folder is written under a name that ends in `.partial`, and
/// renamed once all of it is durable. An incremental backup follows the one with the next lower number.
final class BackupDirectory {
    private static final Pattern FOLDER =
            Pattern.compile("(\\d{6,9})-(full|incremental)(\\.partial)?");
    private static final String PARTIAL = ".partial";

    private final Path root;

    BackupDirectory(Path root) {
        this.root = root;
    }

    private record Folder(Path path, int number, boolean isPartial) {}

    /// The backups that a restore reads, from a full one on, and the timestamp that it restores.
    record Chain(List<StoredBackup> backups, Timestamp at) {
        Manifest last() {
            return backups.getLast().manifest();
        }

        /// Reads every byte, and throws DATA_CORRUPTED unless all are as they were written.
        void verify(JobContext context, Workers workers) throws IOException {
            List<Map.Entry<DataFile, List<Manifest.Block>>> files = new ArrayList<>();
            for (StoredBackup backup : backups) {
                backup.manifest()
                        .files()
                        .forEach((number, blocks) ->
                                files.add(Map.entry(backup.file(number), blocks)));
            }
            Progress progress = new Progress(context, "verified", files.size(), "files");
            workers.run(
                    files.size(),
                    context.parallel(),
                    (number, _) -> {
                        List<Manifest.Block> blocks = files.get(number).getValue();
                        files.get(number).getKey().verify(blocks);
                        progress.add(blocks.stream().mapToLong(Manifest.Block::versions).sum());
                        progress.endPart();
                    },
                    progress::show);
        }
    }

    /// Keeps other backup commands out, and deletes what interrupted ones left.
    Closeable lock() throws IOException {
        Closeable lock = new MachineDisk(root).lock("LOCK");
        try {
            for (Folder folder : folders()) {
                if (folder.isPartial) {
                    delete(folder.path);
                }
            }
        } catch (IOException failure) {
            lock.close();
            throw failure;
        }
        return lock;
    }

    /// Only its owner may read the folder: it holds all data and the password verifiers.
    Path createPartial(boolean isFull) throws IOException {
        List<Folder> folders = folders();
        int number = folders.isEmpty() ? 1 : folders.getLast().number + 1;
        Path path =
                root.resolve(
                        String.format(
                                        Locale.ROOT,
                                        "%06d-%s",
                                        number,
                                        isFull ? "full" : "incremental")
                                + PARTIAL);
        return root.getFileSystem().supportedFileAttributeViews().contains("posix")
                ? Files.createDirectory(
                        path,
                        PosixFilePermissions.asFileAttribute(
                                PosixFilePermissions.fromString("rwx------")))
                : Files.createDirectory(path);
    }

    /// Returns the finished folder.
    Path finish(Path partial, Manifest manifest) throws IOException {
        try (FileChannel file =
                FileChannel.open(
                        partial.resolve(StoredBackup.MANIFEST),
                        StandardOpenOption.CREATE_NEW,
                        StandardOpenOption.WRITE)) {
            DataFile.writeAll(file, manifest.encode().asByteBuffer());
            file.force(true);
        }
        MachineDisk disk = new MachineDisk(root);
        String name = String.valueOf(partial.getFileName());
        String finished = name.substring(0, name.length() - PARTIAL.length());
        disk.syncDirectory(name);
        disk.rename(name, finished);
        disk.syncDirectory("");
        return root.resolve(finished);
    }

    static void delete(Path folder) throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder)) {
            for (Path file : files) {
                Files.delete(file);
            }
        }
        Files.delete(folder);
    }

    /// The folder of the newest finished backup; null if there is none.
    @Nullable Path newest() throws IOException {
        List<Folder> finished = finished();
        return finished.isEmpty() ? null : finished.getLast().path;
    }

    /// The chain that ends with the newest backup, which must be finished.
    Chain latest() throws IOException {
        List<Folder> all = folders();
        if (all.isEmpty()) {
            throw noBackup();
        }
        if (all.getLast().isPartial) {
            throw new QuorateException(
                            ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                            "the newest backup, " + all.getLast().path + ", is incomplete")
                    .withHint(
                            "It was interrupted or is still running. "
                                    + coverage()
                                    + " Choose a time with --time.");
        }
        List<Folder> finished = finished();
        List<StoredBackup> chain = chain(finished, finished.size() - 1);
        return new Chain(chain, chain.getLast().manifest().at());
    }

    /// The timestamp that a time stands for: that of a backup taken in its millisecond, or else the first of it.
    Timestamp timestampOf(Instant time, Consumer<String> output) throws IOException {
        long millis = time.toEpochMilli();
        Manifest covering = null;
        for (Folder folder : finished().reversed()) {
            StoredBackup backup = openUnlessDamaged(folder, _ -> {});
            Manifest manifest = backup == null ? null : backup.manifest();
            if (manifest != null && manifest.at().millis() == millis) {
                return manifest.at();
            }
            if (manifest != null
                    && covering == null
                    && manifest.since().millis() < millis
                    && millis < manifest.at().millis()) {
                covering = manifest;
            }
        }
        Timestamp at = Timestamp.of(Math.clamp(millis, 0, Timestamp.MAX.millis()), 0);
        if (covering != null) {
            requireWallTime(covering.clocks(), at, output);
        }
        return at;
    }

    private static void requireWallTime(
            @Nullable ClockHistory clocks, Timestamp at, Consumer<String> output) {
        if (clocks == null) {
            output.accept(
                    "warning: this backup has no clock history. If its cluster had been stopped, its times lag behind"
                            + " the wall clock for twice as long as the stop, and a later state is restored");
            return;
        }
        ClockHistory.Period skew = clocks.skewAt(at.millis());
        if (skew != null) {
            throw new QuorateException(
                            ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                            Progress.time(at) + " cannot be mapped to a timestamp")
                    .withDetail(skew.explanation())
                    .withHint(
                            "Choose another time, or give --time a timestamp, such as a value of txid_current()."
                                    + " By the oracle's clock this time is "
                                    + at.value()
                                    + ".");
        }
    }

    /// The newest chain that covers a timestamp. Damage in other backups does not matter.
    Chain covering(Timestamp at) throws IOException {
        Check.that((at.value() & 1) == 0, "snapshots are even");
        List<Folder> finished = finished();
        if (finished.isEmpty()) {
            throw noBackup();
        }
        List<QuorateException> damage = new ArrayList<>();
        for (int index = finished.size() - 1; index >= 0; index--) {
            StoredBackup backup = openUnlessDamaged(finished.get(index), damage::add);
            if (backup != null
                    && (at.equals(backup.manifest().at())
                            || (at.isAfter(backup.manifest().since())
                                    && at.isBefore(backup.manifest().at())))) {
                return new Chain(chain(finished, index), at);
            }
        }
        String problem = damage.isEmpty() ? "" : "; " + damage.getLast().message();
        throw new QuorateException(
                        ErrorCode.INVALID_PARAMETER_VALUE,
                        "no backup in " + root + " covers " + Progress.time(at) + problem)
                .withHint(coverage());
    }

    /// A sentence that names the times which the manifests cover.
    String coverage() throws IOException {
        List<String> periods = new ArrayList<>();
        Manifest full = null;
        Manifest last = null;
        for (Folder folder : finished()) {
            StoredBackup backup = openUnlessDamaged(folder, _ -> {});
            Manifest manifest = backup == null ? null : backup.manifest();
            if (manifest != null && manifest.isFull()) {
                full = manifest;
                last = manifest;
                periods.add(Progress.time(manifest.at()));
            } else if (manifest != null
                    && full != null
                    && last != null
                    && manifest.parent() == last.id()) {
                last = manifest;
                periods.set(
                        periods.size() - 1,
                        Progress.time(full.at()) + " to " + Progress.time(last.at()));
            }
        }
        return periods.isEmpty()
                ? "The backups cover no time."
                : "The backups cover " + String.join(", ", periods) + ".";
    }

    private static List<StoredBackup> chain(List<Folder> finished, int last) throws IOException {
        List<StoredBackup> chain =
                new ArrayList<>(List.of(StoredBackup.open(finished.get(last).path)));
        for (int index = last - 1; !chain.getLast().manifest().isFull(); index--) {
            StoredBackup child = chain.getLast();
            StoredBackup parent = index < 0 ? null : StoredBackup.open(finished.get(index).path);
            if (parent == null || parent.manifest().id() != child.manifest().parent()) {
                throw StoredBackup.damaged(
                        child.path(),
                        "follows a backup of "
                                + Progress.time(child.manifest().since())
                                + ", which is missing");
            }
            chain.add(parent);
        }
        return List.copyOf(chain.reversed());
    }

    private static @Nullable StoredBackup openUnlessDamaged(
            Folder folder, Consumer<QuorateException> damage) throws IOException {
        try {
            return StoredBackup.open(folder.path);
        } catch (QuorateException damaged) {
            damage.accept(damaged);
            return null;
        }
    }

    private List<Folder> finished() throws IOException {
        return folders().stream().filter(folder -> !folder.isPartial).toList();
    }

    private List<Folder> folders() throws IOException {
        if (Files.exists(root) && !Files.isDirectory(root)) {
            throw new IOException(root + " is not a directory");
        }
        List<Folder> folders = new ArrayList<>();
        try (DirectoryStream<Path> children = Files.newDirectoryStream(root)) {
            for (Path child : children) {
                Matcher name = FOLDER.matcher(String.valueOf(child.getFileName()));
                if (name.matches()) {
                    folders.add(
                            new Folder(
                                    child, Integer.parseInt(name.group(1)), name.group(3) != null));
                }
            }
        }
        folders.sort(Comparator.comparingInt(Folder::number).thenComparing(Folder::path));
        return folders;
    }

    private QuorateException noBackup() {
        return new QuorateException(
                        ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                        root + " holds no finished backup")
                .withHint(
                        "Name the directory that was given to quorate backup. Its first backup is a full one, taken without --incremental.");
    }
}

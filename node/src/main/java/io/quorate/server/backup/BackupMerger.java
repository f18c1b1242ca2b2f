package io.quorate.server.backup;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.memory.HeapBudget;
import io.quorate.common.memory.MemoryPool;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.VersionPage;
import io.quorate.server.backup.format.BackupFiles;
import io.quorate.server.backup.format.Block;
import io.quorate.server.backup.format.IndexWriter;
import io.quorate.server.backup.format.Manifest;
import io.quorate.server.backup.format.MergedVersions;
import io.quorate.server.backup.format.PageReader;
import io.quorate.server.backup.format.PageWriter;
import io.quorate.server.backup.format.StoredBackup;
import io.quorate.server.backup.storage.Folder;
import io.quorate.tso.api.Timestamp;
import io.quorate.tso.internal.ClockHistory;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/// Replaces the incremental backups of each period by one that has all their versions, so that a
/// restore reads few backups. The *sources* of a merged backup are deleted by the next run, after it
/// has read that backup back, and only while no restore runs. A restore that starts later finds the
/// merged backup, and does not choose its sources.
final class BackupMerger {
    /// The size of a file as a multiple of the page size, which makes it 4 MiB.
    private static final long FILE_PAGES = 16;

    /// An index block lists one block for this many bytes of the page size, which makes 512.
    private static final int PAGE_BYTES_PER_ENTRY = 512;

    /// A merge takes more sources than this only while memory is ample.
    private static final int SOURCES_ASSURED = 16;

    private final JobContext context;
    private final BackupLocation location;
    private final BackupDirectory directory;
    private final MemoryPool memory;
    private final Runnable keepAlive;
    private final Consumer<Timestamp> damaged;

    /// @param keepAlive runs often, and throws to end the work
    /// @param damaged gets the timestamp of a backup that cannot be restored, since a source is damaged
    BackupMerger(
            JobContext context,
            BackupLocation location,
            Runnable keepAlive,
            Consumer<Timestamp> damaged) {
        this.damaged = damaged;
        this.context = context;
        this.location = location;
        this.keepAlive = keepAlive;
        directory = new BackupDirectory(location, 0);
        memory =
                Objects.requireNonNullElseGet(
                        context.gateways().memory(), () -> HeapBudget.ofThisProcess().backups());
    }

    /// Returns the name of the first folder that a later run has to look at.
    ///
    /// @param newest a backup of the cluster. Its period is not merged yet
    /// @param from the lowest number of a folder to look at
    String run(Taken newest, int from, Duration period) throws IOException {
        LocationContents contents =
                LocationContents.read(location, Math.min(from, newest.number()), _ -> true);
        Manifest last =
                contents.manifests().stream()
                        .filter(each -> each.id() == newest.id())
                        .findFirst()
                        .orElseThrow(() ->
                                StoredBackup.damaged(newest.folder(), "is missing or unreadable"));
        for (Folder folder : contents.folders(Folder.Kind.MERGED)) {
            if (!folder.isFinished()) {
                directory.abandon(folder);
            }
        }
        List<StoredBackup> left = new ArrayList<>(contents.readable(Folder.Kind.INCREMENTAL));
        left.removeIf(each ->
                !each.manifest().sharesHistory(last)
                        || each.files().folder().number() >= newest.number());
        List<Folder> pending = new ArrayList<>();
        for (StoredBackup merged : contents.readable(Folder.Kind.MERGED)) {
            List<StoredBackup> sources = left.stream().filter(merged::replaces).toList();
            left.removeIf(merged::replaces);
            if (!sources.isEmpty()) {
                unlessDamaged(sources, pending, () -> !deleteSources(merged, sources));
            }
        }
        for (List<StoredBackup> sources : groups(left, period)) {
            if (periodOf(sources.getFirst().manifest(), period) >= periodOf(last, period)) {
                pending.add(sources.getFirst().files().folder());
            } else if (sources.size() > 1) {
                unlessDamaged(sources, pending, () -> merge(sources));
            }
        }
        return pending.isEmpty() ? newest.folder() : Collections.min(pending).name();
    }

    /// Runs a step, which returns whether a later run must look at its sources. Damage ends only this step.
    private void unlessDamaged(
            List<StoredBackup> sources, List<Folder> pending, TaskRunner.Body<Boolean> step)
            throws IOException {
        try {
            if (step.run()) {
                pending.add(sources.getFirst().files().folder());
            }
        } catch (QuorateException failure) {
            if (failure.code() != ErrorCode.DATA_CORRUPTED) {
                throw failure;
            }
            context.output()
                    .accept(
                            "warning: "
                                    + sources.getFirst().path()
                                    + " and the backups after it are not replaced by a merged one: "
                                    + failure.message());
        }
    }

    /// Returns false if a restore keeps the sources.
    private boolean deleteSources(StoredBackup merged, List<StoredBackup> sources)
            throws IOException {
        if (RestoreMarker.forbidsDeletion(location.storage(), context.clock(), context.output())) {
            return false;
        }
        readBack(merged);
        for (StoredBackup source : sources.reversed()) {
            location.storage().delete(source.files().folder());
            keepAlive.run();
        }
        return true;
    }

    /// Throws if the backup is damaged. Restores then read its sources again.
    private void readBack(StoredBackup merged) throws IOException {
        directory.requireIntact(merged, keepAlive);
        try {
            PageReader pages =
                    new PageReader(merged.files(), merged.manifest().blocks(), _ -> true);
            while (pages.next() != null) {
                keepAlive.run();
            }
        } catch (QuorateException failure) {
            if (failure.code() == ErrorCode.DATA_CORRUPTED) {
                directory.writeTombstone(merged.files().folder());
            }
            throw failure;
        }
    }

    /// Cuts backups into runs of parents and children within one period.
    private List<List<StoredBackup>> groups(List<StoredBackup> backups, Duration period) {
        List<List<StoredBackup>> groups = new ArrayList<>();
        for (StoredBackup backup : backups) {
            if (groups.isEmpty() || !continues(groups.getLast(), backup.manifest(), period)) {
                groups.add(new ArrayList<>());
            }
            groups.getLast().add(backup);
        }
        return groups;
    }

    /// A manifest records only the last outage, which retention must not lose sight of.
    private boolean continues(List<StoredBackup> group, Manifest next, Duration period) {
        Manifest last = group.getLast().manifest();
        return next.parent() == last.id()
                && periodOf(next, period) == periodOf(last, period)
                && lastOutage(next).equals(lastOutage(last))
                && (group.size() < SOURCES_ASSURED || memory.hasAmpleRoom(bufferBytes(group)));
    }

    private static long periodOf(Manifest manifest, Duration period) {
        return manifest.at().millis() / period.toMillis();
    }

    private static ClockHistory.Period lastOutage(Manifest manifest) {
        return Objects.requireNonNullElse(manifest.clocks(), ClockHistory.EMPTY).lastOutage();
    }

    /// The file's buffer doubles as it grows, and an upload copies it.
    private long bufferBytes(List<StoredBackup> sources) {
        return 4 * FILE_PAGES * context.pageBytes()
                + sources.stream()
                        .mapToLong(source -> PageReader.bufferBytes(source.manifest().blocks()))
                        .sum();
    }

    /// Returns true. After a failure, the next run abandons the folder.
    private boolean merge(List<StoredBackup> sources) throws IOException {
        Manifest first = sources.getFirst().manifest();
        Manifest last = sources.getLast().manifest();
        long id = context.random().nextLong() | 1;
        BackupFiles files =
                directory.create(
                        Folder.Kind.MERGED,
                        sources.getLast().files().folder().number(),
                        id,
                        context.random());
        long bytes = bufferBytes(sources);
        List<Block> blocks;
        memory.force(bytes);
        try {
            blocks = copyVersions(sources, new Output(files));
        } catch (QuorateException failure) {
            if (failure.code() == ErrorCode.DATA_CORRUPTED) {
                damaged.accept(last.at());
            }
            throw failure;
        } finally {
            memory.release(bytes);
        }
        Manifest manifest =
                new Manifest(
                        files.format(),
                        id,
                        first.parent(),
                        first.since(),
                        last.at(),
                        last.nextId(),
                        blocks,
                        last.clocks(),
                        last.cluster());
        new StoredBackup(files, manifest).requireFiles(keepAlive);
        StoredBackup merged =
                directory.finish(files, manifest, context.random(), keepAlive, context.output());
        context.output().accept(merged.path() + " replaces " + sources.size() + " backups");
        return true;
    }

    /// A base value becomes a version at the start of its source, since it does not hold for earlier times.
    private List<Block> copyVersions(List<StoredBackup> sources, Output output) throws IOException {
        List<PageReader> readers = new ArrayList<>();
        for (StoredBackup source : sources) {
            readers.add(new PageReader(source.files(), source.manifest().blocks(), _ -> true));
            keepAlive.run();
        }
        MergedVersions versions = new MergedVersions(readers, KeyRange.ALL, Timestamp.MAX);
        for (ByteSlice previous = null; versions.next(); previous = versions.key()) {
            boolean isInSameIndex = versions.isWithinPage() || versions.key().equals(previous);
            if (!isInSameIndex || output.page.bytes() >= context.pageBytes()) {
                output.endPage();
            }
            Timestamp commit =
                    versions.commit().equals(Timestamp.ZERO)
                            ? sources.get(versions.position()).manifest().since()
                            : versions.commit();
            output.page.add(versions.key(), commit, versions.value());
        }
        output.endPage();
        output.endFile();
        return output.index.roots();
    }

    /// The pages, files and index of a merged backup.
    private final class Output {
        private final BackupFiles files;
        private final int fanout = Math.max(2, context.pageBytes() / PAGE_BYTES_PER_ENTRY);
        private final IndexWriter index;
        private final VersionPage.Builder page = new VersionPage.Builder();
        private int fileNumber = 1;
        private PageWriter file;
        private int filePages;
        private long fileBytes;

        Output(BackupFiles files) {
            this.files = files;
            index = new IndexWriter(files, fanout, List.of(), context.random());
            file = new PageWriter(files, fileNumber, context.random());
        }

        void endPage() throws IOException {
            if (page.bytes() > 0) {
                fileBytes += file.add(page.take()).storedBytes();
                if (++filePages >= Math.max(FILE_PAGES, fanout)
                        || fileBytes >= FILE_PAGES * context.pageBytes()) {
                    endFile();
                }
                keepAlive.run();
            }
        }

        void endFile() throws IOException {
            for (Block block : file.finish()) {
                index.add(block);
            }
            file = new PageWriter(files, ++fileNumber, context.random());
            filePages = 0;
            fileBytes = 0;
        }
    }
}

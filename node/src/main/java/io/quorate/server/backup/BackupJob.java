package io.quorate.server.backup;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.VersionQuery;
import io.quorate.server.backup.storage.BackupStorage;
import io.quorate.server.backup.storage.Folder;
import io.quorate.sql.api.BackupService;
import io.quorate.tso.api.Timestamp;
import io.quorate.tso.internal.ClockHistory;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableSet;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Takes one backup: reads all regions at one timestamp, each into files of its own, then writes the manifest.
public final class BackupJob {
    private static final Logger log = LoggerFactory.getLogger(BackupJob.class);

    /// How long a backup that was killed still holds back garbage collection.
    private static final long HOLD_MILLIS = 600_000;

    private static final long RENEW_NANOS = 60_000_000_000L;

    /// The size of a data file as a multiple of the page size, which makes it 4 MiB.
    private static final long FILE_PAGES = 16;

    private final JobContext context;
    private final BackupStorage storage;
    private final BackupDirectory directory;
    private final Workers workers;
    private final long id;
    private final AtomicInteger lastFile = new AtomicInteger();
    private long renewedNanos;
    private boolean hasFailed;

    public BackupJob(JobContext context, Path directory, long random) {
        this(context, BackupLocation.of(directory), random);
    }

    /// @param random becomes the backup's id, which is never 0
    public BackupJob(JobContext context, BackupLocation location, long random) {
        this.context = context;
        storage = location.storage();
        directory = new BackupDirectory(location);
        workers = new Workers(context);
        id = random | 1;
    }

    /// Returns the backup's timestamp. A backup that fails deletes its files if it can.
    ///
    /// @param keepHistory how long the cluster keeps the versions that the next incremental backup needs
    public Timestamp run(boolean isIncremental, Duration keepHistory) throws IOException {
        return take(isIncremental, keepHistory).manifest().at();
    }

    @SuppressWarnings("try") // the lock is only held
    StoredBackup take(boolean isIncremental, Duration keepHistory) throws IOException {
        long began = context.clock().nanos();
        try (ClusterLink link = ClusterLink.open(context, () -> hasFailed || workers.hasFailed());
                Closeable lock = storage.lock()) {
            BackupService service = link.service();
            Manifest parent = isIncremental ? parent() : null;
            long replaced = parent == null ? newestId() : parent.id();
            BackupFiles partial = directory.create(parent == null, id);
            Manifest manifest;
            try {
                manifest = export(service, parent, partial);
                service.hold(new BackupService.Point(id, manifest.at()), keepHistory.toMillis());
                directory.requireNotOvertaken(partial.folder());
            } catch (IOException | RuntimeException failure) {
                abandon(service, partial, failure);
                if (failure instanceof QuorateException error
                        && error.code() == ErrorCode.SNAPSHOT_TOO_OLD) {
                    throw historyGone(parent, error);
                }
                throw failure;
            }
            StoredBackup backup = finish(service, partial, manifest);
            context.output()
                    .accept(
                            String.format(
                                    Locale.ROOT,
                                    "%s is complete: %,d records, %s, in %s",
                                    backup.path(),
                                    manifest.blocks().stream()
                                            .mapToLong(Manifest.Block::versions)
                                            .sum(),
                                    Progress.size(manifest.storedBytes()),
                                    Progress.seconds(context.clock().nanos() - began)));
            if (keepHistory.isPositive()) {
                context.output()
                        .accept(
                                "the cluster keeps old row versions for the next incremental backup until "
                                        + Instant.ofEpochMilli(context.clock().wallMillis())
                                                .plus(keepHistory)
                                                .truncatedTo(ChronoUnit.SECONDS));
            }
            release(service, replaced);
            deleteOvertaken(backup);
            return backup;
        }
    }

    /// After a failure here the folder stays: its manifest may be stored, and another backup may build on it.
    private StoredBackup finish(BackupService service, BackupFiles partial, Manifest manifest)
            throws IOException {
        try {
            StoredBackup backup = StoredBackup.finish(partial, manifest);
            directory.requireNotOvertaken(backup.files().folder());
            return backup;
        } catch (IOException | RuntimeException failure) {
            hasFailed = true;
            release(service, id);
            throw failure;
        }
    }

    private void deleteOvertaken(StoredBackup backup) {
        try {
            directory.deleteOvertaken(backup.files().folder());
        } catch (IOException failure) {
            context.output()
                    .accept(
                            "warning: files of an interrupted backup remain: "
                                    + failure.getMessage());
        }
    }

    /// Extending a chain that cannot be restored would only look like a backup. Remote files are not downloaded for
    /// this: their sizes are checked.
    private Manifest parent() throws IOException {
        BackupDirectory.Chain chain = directory.newestChain();
        try {
            if (storage.isRemote()) {
                chain.requireFiles();
            } else {
                chain.verify(context, workers);
            }
        } catch (QuorateException damaged) {
            throw damaged.withHint(
                    "An incremental backup on top of it could not be restored. Take a full backup.");
        }
        return chain.last();
    }

    /// Of the backup whose hold a full one replaces; 0 if there is none.
    private long newestId() throws IOException {
        Folder newest = directory.newest();
        StoredBackup backup =
                newest == null
                        ? null
                        : directory.openIfReadable(
                                newest,
                                problem ->
                                        context.output().accept("warning: " + problem.message()));
        return backup == null ? 0 : backup.manifest().id();
    }

    private Manifest export(BackupService service, @Nullable Manifest parent, BackupFiles folder)
            throws IOException {
        renewedNanos = context.clock().nanos();
        BackupService.Plan plan =
                service.begin(
                        id,
                        parent == null ? null : new BackupService.Point(parent.id(), parent.at()),
                        HOLD_MILLIS);
        Timestamp since = parent == null ? plan.at() : parent.at();
        List<List<VersionQuery>> regions = queriesByRegion(plan, since);
        context.output()
                .accept(
                        (parent == null
                                        ? "full backup at "
                                        : "incremental backup from "
                                                + Progress.time(since)
                                                + " to ")
                                + Progress.time(plan.at()));
        Progress progress = new Progress(context, "read", regions.size(), "regions");
        Map<Integer, List<Manifest.Block>> files = new ConcurrentSkipListMap<>();
        workers.run(
                regions.size(),
                context.parallel(),
                (number, own) ->
                        files.put(number, exportRegion(own, regions.get(number), folder, progress)),
                () -> {
                    progress.show();
                    if (context.clock().nanos() - renewedNanos >= RENEW_NANOS) {
                        renewedNanos = context.clock().nanos();
                        service.hold(new BackupService.Point(id, since), HOLD_MILLIS);
                    }
                });
        ByteSlice clocks = service.clockHistory();
        return new Manifest(
                id,
                parent == null ? 0 : parent.id(),
                since,
                plan.at(),
                plan.nextId(),
                files.values().stream().flatMap(List::stream).toList(),
                clocks.isEmpty() ? null : ClockHistory.read(new ByteReader(clocks)));
    }

    /// Regions may split and merge later: a query continues across their boundaries.
    private List<List<VersionQuery>> queriesByRegion(BackupService.Plan plan, Timestamp since) {
        NavigableSet<ByteSlice> boundaries = new TreeSet<>(plan.boundaries());
        boundaries.add(ByteSlice.EMPTY);
        SortedMap<ByteSlice, List<VersionQuery>> regions = new TreeMap<>();
        for (BackupService.Span span : plan.spans()) {
            ByteSlice start = boundaries.floor(span.range().start());
            while (start != null) {
                ByteSlice end = boundaries.higher(start);
                KeyRange part = span.range().intersect(new KeyRange(start, end));
                if (part.isEmpty()) {
                    break;
                }
                regions.computeIfAbsent(start, _ -> new ArrayList<>())
                        .add(
                                new VersionQuery(
                                        part, since, plan.at(), span.isNew(), context.pageBytes()));
                start = end;
            }
        }
        return List.copyOf(regions.values());
    }

    private List<Manifest.Block> exportRegion(
            BackupService service,
            List<VersionQuery> queries,
            BackupFiles folder,
            Progress progress)
            throws IOException {
        try (PageWriter writer =
                new PageWriter(
                        folder, lastFile::incrementAndGet, FILE_PAGES * context.pageBytes())) {
            for (VersionQuery first : queries) {
                VersionQuery query = first;
                while (query != null && !workers.hasFailed()) {
                    VersionQuery.Result result = service.export(query);
                    if (!result.page().isEmpty()) {
                        progress.add(writer.add(result.page()).versions());
                    }
                    query = result.rest();
                }
            }
            progress.endPart();
            return writer.finish();
        }
    }

    private void abandon(BackupService service, BackupFiles partial, Exception failure) {
        hasFailed = true;
        release(service, id);
        try {
            storage.delete(partial.folder());
        } catch (IOException left) {
            failure.addSuppressed(left);
        }
    }

    private static void release(BackupService service, long backup) {
        try {
            service.release(backup);
        } catch (QuorateException unreachable) {
            log.debug("a backup's hold is left to expire", unreachable);
        }
    }

    private static QuorateException historyGone(@Nullable Manifest parent, QuorateException cause) {
        if (parent == null) {
            return new QuorateException(
                            ErrorCode.SNAPSHOT_TOO_OLD,
                            "garbage collection has passed the backup's timestamp",
                            cause)
                    .withHint(
                            "The backup was out of touch with the cluster for too long. Run it again.");
        }
        return new QuorateException(
                        ErrorCode.SNAPSHOT_TOO_OLD,
                        "the cluster no longer has all changes since the backup of "
                                + Progress.time(parent.at()),
                        cause)
                .withHint(
                        "Take a full backup, with a --keep-history that lasts until the next incremental one.");
    }
}

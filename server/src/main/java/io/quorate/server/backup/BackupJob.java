package io.quorate.server.backup;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.VersionQuery;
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
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Takes one backup: reads all regions at one timestamp, each into a file of its own, then writes the manifest.
public final class BackupJob {
    private static final Logger log = LoggerFactory.getLogger(BackupJob.class);

    /// How long a backup that was killed still holds back garbage collection.
    private static final long HOLD_MILLIS = 600_000;

    private static final long RENEW_NANOS = 60_000_000_000L;

    private final JobContext context;
    private final BackupDirectory directory;
    private final Workers workers;
    private final long id;
    private long renewedNanos;
    private boolean hasFailed;

    /// @param random becomes the backup's id, which is never 0
    public BackupJob(JobContext context, Path directory, long random) {
        this.context = context;
        this.directory = new BackupDirectory(directory);
        workers = new Workers(context);
        id = random | 1;
    }

    /// Returns the backup's timestamp. A backup that fails leaves nothing in the directory.
    ///
    /// @param keepHistory how long the cluster keeps the versions that the next incremental backup needs
    @SuppressWarnings("try") // the lock is only held
    public Timestamp run(boolean isIncremental, Duration keepHistory) throws IOException {
        long began = context.clock().nanos();
        try (ClusterLink link = ClusterLink.open(context, () -> hasFailed || workers.hasFailed());
                Closeable lock = directory.lock()) {
            BackupService service = link.service();
            Manifest parent = isIncremental ? parent() : null;
            long replaced = parent == null ? newestId() : parent.id();
            Path partial = directory.createPartial(parent == null);
            Manifest manifest;
            Path folder;
            try {
                manifest = export(service, parent, partial);
                service.hold(new BackupService.Point(id, manifest.at()), keepHistory.toMillis());
                folder = directory.finish(partial, manifest);
            } catch (IOException | RuntimeException failure) {
                abandon(service, partial, failure);
                if (failure instanceof QuorateException error
                        && error.code() == ErrorCode.SNAPSHOT_TOO_OLD) {
                    throw historyGone(parent, error);
                }
                throw failure;
            }
            context.output()
                    .accept(
                            String.format(
                                    Locale.ROOT,
                                    "%s is complete: %,d records, %s, in %s",
                                    folder,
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
            return manifest.at();
        }
    }

    /// Extending a chain that cannot be restored would only look like a backup.
    private Manifest parent() throws IOException {
        BackupDirectory.Chain chain = directory.latest();
        try {
            chain.verify(context, workers);
        } catch (QuorateException damaged) {
            throw damaged.withHint(
                    "An incremental backup on top of it could not be restored. Take a full backup.");
        }
        return chain.last();
    }

    /// Of the backup whose hold a full one replaces; 0 if there is none.
    private long newestId() throws IOException {
        Path newest = directory.newest();
        try {
            return newest == null ? 0 : StoredBackup.open(newest).manifest().id();
        } catch (QuorateException damaged) {
            context.output().accept("warning: " + damaged.message());
            return 0;
        }
    }

    private Manifest export(BackupService service, @Nullable Manifest parent, Path folder)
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
                        files.put(
                                number,
                                exportRegion(
                                        own,
                                        regions.get(number),
                                        new DataFile(folder, number + 1),
                                        progress)),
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
            BackupService service, List<VersionQuery> queries, DataFile file, Progress progress)
            throws IOException {
        try (DataFile.Writer writer = new DataFile.Writer(file)) {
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

    private void abandon(BackupService service, Path partial, Exception failure) {
        hasFailed = true;
        release(service, id);
        try {
            BackupDirectory.delete(partial);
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

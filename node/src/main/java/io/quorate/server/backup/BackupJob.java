package io.quorate.server.backup;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.server.backup.format.BackupFiles;
import io.quorate.server.backup.format.Block;
import io.quorate.server.backup.format.Manifest;
import io.quorate.server.backup.format.StoredBackup;
import io.quorate.server.backup.storage.BackupStorage;
import io.quorate.sql.api.BackupService;
import io.quorate.sql.internal.backup.JobControl;
import io.quorate.sql.internal.job.JobSpec;
import io.quorate.tso.api.Timestamp;
import io.quorate.tso.internal.ClockHistory;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Takes one backup: reads all regions at one timestamp, each into files of its own, then writes the manifest.
public final class BackupJob {
    private static final Logger log = LoggerFactory.getLogger(BackupJob.class);

    /// How long a backup that was killed still holds back garbage collection.
    private static final long HOLD_MILLIS = 600_000;

    private static final long RENEW_NANOS = 60_000_000_000L;

    private static final long CHECKPOINT_NANOS = 10_000_000_000L;

    /// How much of its parents an incremental backup to a directory reads.
    private static final long VERIFIED_BYTES = 256 << 20;

    /// The errors after which a backup or its chain cannot be continued: the history is gone, or files are damaged or have
    /// another key.
    static final Set<ErrorCode> FINAL =
            Set.of(
                    ErrorCode.SNAPSHOT_TOO_OLD,
                    ErrorCode.DATA_CORRUPTED,
                    ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE);

    private final JobContext context;
    private final BackupLocation location;
    private final BackupStorage storage;
    private final BackupDirectory directory;
    private final TaskRunner runner;
    private final long random;
    private long renewedNanos;

    /// The identity of the cluster; 0 if it has none.
    private long cluster;

    /// The id of the location's newest backup, whose hold a full backup replaces; 0 if there is none.
    private long newest;

    /// Whether it may have a checkpoint. Another driver may then finish it at any time, so its files must stay.
    private boolean isShared;

    /// @param random becomes the backup's id, which is never 0
    public BackupJob(JobContext context, BackupLocation location, long random) {
        this.context = context;
        this.location = location;
        storage = location.storage();
        directory = new BackupDirectory(location);
        this.random = random;
        runner = new TaskRunner(context, location);
    }

    /// Returns the backup's timestamp. If an interrupted backup of this kind has a checkpoint, it is
    /// finished instead, and an incremental one adds the changes up to now.
    ///
    /// @param keepHistory how long the cluster keeps the versions that the next incremental backup needs
    public Timestamp run(boolean isIncremental, Duration keepHistory) throws IOException {
        // Reports a wrong address or password before the location is touched.
        ClusterLink.open(context).close();
        StoredBackup resumed =
                new BackupJob(context, location, context.random().nextLong())
                        .resume(
                                begun -> begun.isFull() != isIncremental,
                                Duration.ofMillis(HOLD_MILLIS));
        return take(isIncremental || resumed != null, keepHistory).manifest().at();
    }

    /// Finishes the newest backup from its checkpoint. Returns null if there is none that can be continued.
    @SuppressWarnings("try") // the lock is only held
    @Nullable StoredBackup resume(Predicate<Manifest> isWanted, Duration keepHistory)
            throws IOException {
        try (Closeable lock = storage.lock()) {
            ExportState.Saved saved = ExportState.find(location);
            return saved != null && isWanted.test(saved.state().manifest())
                    ? resume(saved, keepHistory)
                    : null;
        } catch (QuorateException failure) {
            if (!FINAL.contains(failure.code())) {
                throw failure;
            }
            context.output().accept("warning: taking a new backup, since " + failure.message());
            return null;
        }
    }

    /// Continues a backup under its own id and timestamp.
    private StoredBackup resume(ExportState.Saved saved, Duration keepHistory) throws IOException {
        isShared = true;
        Manifest begun = saved.state().manifest();
        BackupService.Point parent =
                begun.isFull() ? null : new BackupService.Point(begun.parent(), begun.since());
        context.output().accept("resuming " + saved.files().path());
        try (ClusterLink link = ClusterLink.open(context);
                runner) {
            BackupService service = link.service();
            checkLocation(link, !begun.isFull());
            // Fails for the backup of another cluster.
            service.hold(new BackupService.Point(begun.id(), begun.since()), HOLD_MILLIS);
            TaskRunner.Body<Manifest> rest =
                    () ->
                            export(
                                    service,
                                    saved.files(),
                                    saved.state(),
                                    link.control().boundaries());
            return runner.asJob(
                    link,
                    random,
                    JobSpec.Kind.BACKUP,
                    description(begun.isFull()),
                    () -> complete(service, saved.files(), begun.id(), parent, keepHistory, rest));
        }
    }

    @SuppressWarnings("try") // the lock is only held
    StoredBackup take(boolean isIncremental, Duration keepHistory) throws IOException {
        try (ClusterLink link = ClusterLink.open(context);
                Closeable lock = storage.lock();
                runner) {
            return runner.asJob(
                    link,
                    random,
                    JobSpec.Kind.BACKUP,
                    description(!isIncremental),
                    () -> {
                        checkLocation(link, isIncremental);
                        return takeAfter(
                                isIncremental ? parent() : null, link.service(), keepHistory);
                    });
        }
    }

    /// Throws if the location is another cluster's, or the keys do not fit it.
    private void checkLocation(ClusterLink link, boolean isIncremental) throws IOException {
        LocationContents contents = LocationContents.read(location);
        JobControl.Origin origin = contents.originAt(link.control());
        newest = contents.requireWritable(origin, isIncremental);
        cluster = origin == null ? 0 : origin.cluster();
    }

    private StoredBackup takeAfter(
            BackupService.@Nullable Point parent, BackupService service, Duration keepHistory)
            throws IOException {
        long id = random | 1;
        BackupFiles files = directory.create(parent == null, id, context.random());
        return complete(
                service, files, id, parent, keepHistory, () -> begin(service, files, id, parent));
    }

    private String description(boolean isFull) {
        return (isFull ? "full" : "incremental") + " backup to " + storage;
    }

    /// Runs the export and finishes the backup, or cleans up after its failure.
    private StoredBackup complete(
            BackupService service,
            BackupFiles partial,
            long id,
            BackupService.@Nullable Point parent,
            Duration keepHistory,
            TaskRunner.Body<Manifest> export)
            throws IOException {
        long began = context.clock().nanos();
        long replaced = parent == null ? newest : parent.backup();
        Manifest manifest;
        try {
            manifest = export.run().withCluster(cluster);
            runner.exchange();
            service.hold(new BackupService.Point(id, manifest.at()), keepHistory.toMillis());
            directory.requireNotOvertaken(partial.folder());
        } catch (IOException | RuntimeException failure) {
            abandon(service, partial, id, failure);
            if (failure instanceof QuorateException error
                    && error.code() == ErrorCode.SNAPSHOT_TOO_OLD) {
                throw historyGone(parent, error);
            }
            throw failure;
        }
        StoredBackup backup = finish(service, partial, manifest);
        reportComplete(backup, keepHistory, began);
        if (replaced != id) {
            release(service, replaced);
        }
        deleteOvertaken(backup);
        return backup;
    }

    private void reportComplete(StoredBackup backup, Duration keepHistory, long beganNanos) {
        runner.reportTasks();
        Block.Totals totals = backup.manifest().totals();
        context.output()
                .accept(
                        String.format(
                                Locale.ROOT,
                                "%s is complete: %,d records, %s, in %s",
                                backup.path(),
                                totals.versions(),
                                Progress.size(totals.storedBytes()),
                                Progress.seconds(context.clock().nanos() - beganNanos)));
        if (keepHistory.isPositive()) {
            context.output()
                    .accept(
                            "the cluster keeps old row versions for the next incremental backup until "
                                    + Instant.ofEpochMilli(context.clock().wallMillis())
                                            .plus(keepHistory)
                                            .truncatedTo(ChronoUnit.SECONDS));
        }
    }

    /// After a failure here the folder stays: its manifest may be stored, and another backup may build on it.
    private StoredBackup finish(BackupService service, BackupFiles partial, Manifest manifest)
            throws IOException {
        try {
            StoredBackup backup = StoredBackup.finish(partial, manifest, context.random());
            directory.requireNotOvertaken(backup.files().folder());
            return backup;
        } catch (IOException | RuntimeException failure) {
            runner.fail(failure);
            if (!isShared) {
                release(service, manifest.id());
            }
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
    private BackupService.Point parent() throws IOException {
        BackupDirectory.Chain chain = directory.newestChain();
        try {
            Verification.run(
                    chain.backups(), runner, storage.isRemote() ? 0 : VERIFIED_BYTES, random);
        } catch (QuorateException damaged) {
            if (damaged.code() != ErrorCode.DATA_CORRUPTED) {
                throw damaged;
            }
            throw damaged.withHint(
                    "An incremental backup on top of it could not be restored. Take a full backup.");
        }
        return new BackupService.Point(chain.last().id(), chain.last().at());
    }

    private Manifest begin(
            BackupService service, BackupFiles files, long id, BackupService.@Nullable Point parent)
            throws IOException {
        BackupService.Plan plan = service.begin(id, parent, HOLD_MILLIS);
        Timestamp since = parent == null ? plan.at() : parent.at();
        context.output()
                .accept(
                        (parent == null
                                        ? "full backup at "
                                        : "incremental backup from "
                                                + Progress.time(since)
                                                + " to ")
                                + Progress.time(plan.at()));
        if (runner.isDistributed()) {
            storage.write(files.folder(), ExportTask.MARKER, ByteSlice.EMPTY);
        }
        Manifest empty =
                new Manifest(
                        files.format(),
                        id,
                        parent == null ? 0 : parent.backup(),
                        since,
                        plan.at(),
                        plan.nextId(),
                        List.of(),
                        null,
                        0);
        return export(
                service,
                files,
                new ExportState(empty, List.of(), 0, plan.spans()),
                plan.boundaries());
    }

    private Manifest export(
            BackupService service, BackupFiles files, ExportState from, List<ByteSlice> boundaries)
            throws IOException {
        BackupService.Point held =
                new BackupService.Point(from.manifest().id(), from.manifest().since());
        Exporter exporter = new Exporter(runner, files, context, from, boundaries);
        renewedNanos = context.clock().nanos();
        long savedNanos = renewedNanos;
        while (exporter.advance()) {
            renewIfDue(service, held);
            if (context.clock().nanos() - savedNanos >= CHECKPOINT_NANOS) {
                isShared = true;
                exporter.state().save(files, context.random());
                savedNanos = context.clock().nanos();
            }
        }
        Manifest manifest = exporter.state().manifest();
        directory.requireNotOvertaken(files.folder());
        new StoredBackup(files, manifest)
                .requireFiles(() -> {
                    runner.keepAlive();
                    renewIfDue(service, held);
                });
        ByteSlice clocks = service.clockHistory();
        return manifest.with(
                manifest.blocks(),
                clocks.isEmpty() ? null : ClockHistory.read(new ByteReader(clocks)));
    }

    private void renewIfDue(BackupService service, BackupService.Point held) {
        if (context.clock().nanos() - renewedNanos >= RENEW_NANOS) {
            renewedNanos = context.clock().nanos();
            service.hold(held, HOLD_MILLIS);
        }
    }

    private void abandon(BackupService service, BackupFiles partial, long id, Exception failure) {
        runner.fail(failure);
        try {
            boolean isFinal =
                    runner.isCancelled()
                            || (failure instanceof QuorateException error
                                    && FINAL.contains(error.code()));
            if (!isShared || (isFinal && !storage.isRemote())) {
                release(service, id);
                storage.delete(partial.folder());
            } else if (isFinal) {
                ExportState.discard(partial);
            }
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

    private static QuorateException historyGone(
            BackupService.@Nullable Point parent, QuorateException cause) {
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

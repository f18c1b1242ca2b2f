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
import io.quorate.server.backup.storage.Folder;
import io.quorate.sql.api.BackupService;
import io.quorate.sql.internal.job.JobSpec;
import io.quorate.tso.api.Timestamp;
import io.quorate.tso.internal.ClockHistory;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Takes one backup: reads all regions at one timestamp, each into files of its own, then writes the manifest.
final class BackupWriter {
    /// How long a backup that was killed still holds back garbage collection.
    static final Duration HOLD = Duration.ofMinutes(10);

    private static final Logger log = LoggerFactory.getLogger(BackupWriter.class);
    private static final long RENEW_NANOS = 60_000_000_000L;
    private static final long CHECKPOINT_NANOS = 10_000_000_000L;

    /// The errors after which a backup or its chain cannot be continued: the history is gone, or files are damaged or have
    /// another key.
    private static final Set<ErrorCode> FINAL =
            Set.of(
                    ErrorCode.SNAPSHOT_TOO_OLD,
                    ErrorCode.DATA_CORRUPTED,
                    ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE);

    private final JobContext context;
    private final BackupStorage storage;
    private final BackupDirectory directory;
    private final TaskRunner runner;
    private final long cluster;
    private final long replaced;
    private final Duration keepHistory;
    private long renewedNanos;

    /// Whether it may have a checkpoint. Another driver may then finish it at any time, so its files must stay.
    private boolean isShared;

    /// @param cluster its identity; 0 if it has none
    /// @param replaced the id of the backup whose hold ends with this one's success; 0 for none
    /// @param keepHistory how long the cluster keeps the versions that the next incremental backup needs
    BackupWriter(
            JobContext context,
            BackupLocation location,
            BackupDirectory directory,
            long cluster,
            long replaced,
            Duration keepHistory) {
        this.context = context;
        storage = location.storage();
        this.directory = directory;
        runner = new TaskRunner(context, location);
        this.cluster = cluster;
        this.replaced = replaced;
        this.keepHistory = keepHistory;
    }

    /// Returns a writer of a concurrent full backup, which neither replaces a hold nor leaves one.
    static BackupWriter concurrent(JobContext context, BackupLocation location, long cluster) {
        return new BackupWriter(
                context, location, new BackupDirectory(location, 0), cluster, 0, Duration.ZERO);
    }

    /// Takes a new backup. If it fails before its first checkpoint, it deletes its files if it can.
    ///
    /// @param previous the backup that an incremental one follows; null for a full one
    StoredBackup take(Folder.Kind kind, int number, long id, @Nullable Manifest previous)
            throws IOException {
        BackupService.Point parent =
                previous == null ? null : new BackupService.Point(previous.id(), previous.at());
        try (ClusterLink link = ClusterLink.open(context);
                runner) {
            BackupService service = link.service();
            return runner.asJob(
                    link,
                    id,
                    JobSpec.Kind.BACKUP,
                    description(parent == null),
                    () -> {
                        BackupFiles files = directory.create(kind, number, id, context.random());
                        return complete(
                                service,
                                files,
                                id,
                                parent,
                                () -> begin(service, files, id, parent));
                    });
        }
    }

    /// Continues a backup from its checkpoint, under its own id and timestamp. Returns null, with a
    /// warning, if it cannot be continued.
    @Nullable StoredBackup resume(ExportState.Saved saved) throws IOException {
        isShared = true;
        Manifest begun = saved.state().manifest();
        BackupService.Point parent =
                begun.isFull() ? null : new BackupService.Point(begun.parent(), begun.since());
        context.output().accept("resuming " + saved.files().path());
        try (ClusterLink link = ClusterLink.open(context);
                runner) {
            BackupService service = link.service();
            // Fails for the backup of another cluster.
            service.hold(new BackupService.Point(begun.id(), begun.since()), HOLD.toMillis());
            TaskRunner.Body<Manifest> rest =
                    () ->
                            export(
                                    service,
                                    saved.files(),
                                    saved.state(),
                                    link.control().boundaries());
            return runner.asJob(
                    link,
                    context.random().nextLong(),
                    JobSpec.Kind.BACKUP,
                    description(begun.isFull()),
                    () -> complete(service, saved.files(), begun.id(), parent, rest));
        } catch (QuorateException failure) {
            warnIfFinal(failure, "taking a new backup", context);
            return null;
        }
    }

    /// Warns of a failure after which a backup or its chain cannot be continued. Throws any other.
    static void warnIfFinal(QuorateException failure, String remedy, JobContext context) {
        if (!FINAL.contains(failure.code())) {
            throw failure;
        }
        context.output().accept("warning: " + remedy + ", since " + failure.message());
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
            TaskRunner.Body<Manifest> export)
            throws IOException {
        long began = context.clock().nanos();
        Manifest manifest;
        try {
            manifest = export.run().withCluster(cluster);
            runner.exchange();
            service.hold(new BackupService.Point(id, manifest.at()), keepHistory.toMillis());
        } catch (IOException | RuntimeException failure) {
            abandon(service, partial, id, failure);
            if (failure instanceof QuorateException error
                    && error.code() == ErrorCode.SNAPSHOT_TOO_OLD) {
                throw historyGone(parent, error);
            }
            throw failure;
        }
        StoredBackup backup = finish(service, partial, manifest);
        reportComplete(backup, began);
        if (replaced != 0 && replaced != id) {
            release(service, replaced);
        }
        return backup;
    }

    private void reportComplete(StoredBackup backup, long beganNanos) {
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

    private StoredBackup finish(BackupService service, BackupFiles partial, Manifest manifest)
            throws IOException {
        try {
            StoredBackup backup =
                    directory.finish(
                            partial,
                            manifest,
                            context.random(),
                            runner::keepAlive,
                            context.output());
            if (runner.isDistributed()) {
                StartMarker.clear(storage, backup.files().folder());
            }
            return backup;
        } catch (IOException | RuntimeException failure) {
            runner.fail(failure);
            if (!isShared) {
                release(service, manifest.id());
            }
            throw failure;
        }
    }

    private Manifest begin(
            BackupService service, BackupFiles files, long id, BackupService.@Nullable Point parent)
            throws IOException {
        BackupService.Plan plan = service.begin(id, parent, HOLD.toMillis());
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
            StartMarker.write(storage, files.folder());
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
            service.hold(held, HOLD.toMillis());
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

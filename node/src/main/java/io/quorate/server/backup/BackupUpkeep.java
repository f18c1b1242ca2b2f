package io.quorate.server.backup;

import io.quorate.common.error.QuorateException;
import io.quorate.server.backup.format.StoredBackup;
import io.quorate.server.backup.storage.BackupStorage;
import io.quorate.server.backup.storage.Folder;
import io.quorate.sql.internal.backup.JobControl;
import io.quorate.sql.internal.job.JobSpec;
import io.quorate.tso.api.Timestamp;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The work of a schedule that its turns do not wait for.
@SuppressWarnings("try") // locks are only held
public final class BackupUpkeep {
    private final JobContext context;
    private final BackupLocation location;
    private final BackupStorage storage;
    private final BackupDirectory directory;
    private final Consumer<Timestamp> damaged;

    /// @param damaged gets the timestamp of a backup as soon as its chain is found to be damaged
    public BackupUpkeep(JobContext context, BackupLocation location, Consumer<Timestamp> damaged) {
        this.damaged = damaged;
        this.context = context;
        this.location = location;
        storage = location.storage();
        directory = new BackupDirectory(location, 0);
    }

    /// Checks the newest chain, and takes a concurrent full backup if the chain is damaged or its full
    /// backup is from an earlier period. Also deletes what interrupted work has left. Returns whether
    /// it has finished a backup.
    ///
    /// @param newest the newest backup that the schedule has taken
    /// @param fullEvery null if the turns take only full backups
    /// @param damagedAt a chain that begins before this timestamp is known to be damaged
    public boolean renew(Taken newest, @Nullable Duration fullEvery, Timestamp damagedAt)
            throws IOException {
        try (ClusterLink link = ClusterLink.open(context);
                Closeable lock = storage.lock(Folder.Kind.CONCURRENT_FULL)) {
            LocationContents contents = LocationContents.read(location);
            JobControl.Origin origin = contents.originAt(link.control());
            contents.requireWritable(origin, false);
            // If the location was emptied, the sequence begins again below this backup's number.
            if (contents.entries().stream()
                    .noneMatch(entry -> entry.folder().number() >= newest.number())) {
                throw StoredBackup.damaged(newest.folder(), "is missing");
            }
            directory.deleteOvertaken(newest.number(), contents.folders(), context.output());
            abandonOldMerges(contents);

            long cluster = origin == null ? 0 : origin.cluster();
            List<Folder> fulls = contents.folders(Folder.Kind.CONCURRENT_FULL);
            ExportState.Saved saved = ExportState.find(location, fulls);
            StoredBackup resumed = saved == null ? null : writer(cluster).resume(saved);
            for (Folder folder : contents.folders(Folder.Kind.CONCURRENT_FULL)) {
                boolean isResumed =
                        resumed != null && saved != null && folder.equals(saved.files().folder());
                if (!folder.isFinished() && !isResumed) {
                    directory.abandon(folder);
                }
            }
            if (resumed != null && !resumed.manifest().at().isBefore(damagedAt)) {
                return true;
            }
            if (fullEvery == null || !needsFull(contents, newest.at(), fullEvery, damagedAt)) {
                return resumed != null;
            }
            writer(cluster)
                    .take(
                            Folder.Kind.CONCURRENT_FULL,
                            newest.number(),
                            context.random().nextLong() | 1,
                            null);
            return true;
        }
    }

    /// Merges the incremental backups of each period before that of the newest one, and deletes those
    /// that earlier calls have merged. Returns `newest` with the first folder that is left to do.
    ///
    /// @param previous what the last call has returned
    public Taken merge(Taken newest, Taken previous, Duration period) throws IOException {
        try (ClusterLink link = ClusterLink.open(context);
                Closeable lock = storage.lock(Folder.Kind.MERGED);
                TaskRunner runner = new TaskRunner(context, location)) {
            BackupMerger merger = new BackupMerger(context, location, runner::keepAlive, damaged);
            String next =
                    runner.asJob(
                            link,
                            context.random().nextLong(),
                            JobSpec.Kind.BACKUP,
                            "merge of the backups in " + storage,
                            () -> merger.run(newest, previous.number(), period));
            return new Taken(newest.id(), newest.at(), next);
        }
    }

    /// Whether the full backup of a chain is from an earlier period than a timestamp.
    static boolean isFullDue(BackupChains.Chain chain, Timestamp now, Duration fullEvery) {
        long period = fullEvery.toMillis();
        return chain.backups().getFirst().manifest().at().millis() / period < now.millis() / period;
    }

    private boolean needsFull(
            LocationContents contents, Timestamp now, Duration fullEvery, Timestamp damagedAt)
            throws IOException {
        try {
            BackupChains.Chain chain = new BackupChains(contents).newest();
            Verification.sample(chain, context, location);
            return isFullDue(chain, now, fullEvery)
                    || chain.backups().getFirst().manifest().at().isBefore(damagedAt);
        } catch (QuorateException failure) {
            BackupWriter.warnIfFinal(failure, "taking a full backup", context);
            damaged.accept(now);
            return true;
        }
    }

    /// Merges go in ascending order, so a running one comes after the finished ones.
    private void abandonOldMerges(LocationContents contents) throws IOException {
        int finished = 0;
        for (Folder folder : contents.folders(Folder.Kind.MERGED).reversed()) {
            if (folder.isFinished()) {
                finished = Math.max(finished, folder.number());
            } else if (folder.number() < finished) {
                directory.abandon(folder);
            }
        }
    }

    private BackupWriter writer(long cluster) {
        return BackupWriter.concurrent(context, location, cluster);
    }
}

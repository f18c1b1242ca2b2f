package io.quorate.server.backup;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.server.backup.format.Manifest;
import io.quorate.server.backup.format.StoredBackup;
import io.quorate.server.backup.storage.BackupStorage;
import io.quorate.server.backup.storage.Folder;
import io.quorate.sql.internal.backup.JobControl;
import io.quorate.tso.api.Timestamp;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Adds to the sequence of a location, for `quorate backup` or for one turn of a schedule.
@SuppressWarnings("try") // locks are only held
public final class BackupJob {
    private final JobContext context;
    private final BackupLocation location;
    private final BackupStorage storage;
    private final long random;

    /// The end of a location that the cluster may write to.
    ///
    /// @param contents has the backups from the number `from` on
    /// @param from 0 unless the chain is taken on trust
    /// @param cluster its identity; 0 if it has none
    /// @param newest the id of the newest backup, whose hold the next one replaces; 0 if there is none
    private record Tail(LocationContents contents, int from, long cluster, long newest) {}

    /// @param random becomes the backup's id, which is never 0
    public BackupJob(JobContext context, BackupLocation location, long random) {
        this.context = context;
        this.location = location;
        storage = location.storage();
        this.random = random;
    }

    /// Returns the backup's timestamp. If an interrupted backup of this kind has a checkpoint, it is
    /// finished instead, and an incremental one adds the changes up to now.
    ///
    /// @param keepHistory how long the cluster keeps the versions that the next incremental backup needs
    public Timestamp run(boolean isIncremental, Duration keepHistory) throws IOException {
        try (ClusterLink link = ClusterLink.open(context);
                Closeable lock = storage.lock(Folder.Kind.FULL)) {
            Tail tail = survey(link, isIncremental);
            ExportState.Saved saved = checkpoint(tail);
            boolean isResumed =
                    saved != null
                            && saved.state().manifest().isFull() != isIncremental
                            && writer(tail, BackupWriter.HOLD).resume(saved) != null;
            if (isResumed) {
                tail = survey(link, true);
            }
            Manifest parent = isIncremental || isResumed ? parent(tail) : null;
            return take(tail, parent, random, keepHistory).manifest().at();
        }
    }

    /// Finishes an interrupted backup, or takes an incremental one, or a full one if that is
    /// impossible. If nobody else has added to the location, its cost does not depend on the number
    /// of backups there.
    ///
    /// @param previous the newest backup that the schedule has taken
    /// @param keepHistory zero if all backups are full ones
    /// @param fullEvery used only while backups do not name their cluster, and none can overlap
    /// @param taken is told of each backup as soon as it is finished
    public void turn(
            Taken previous, Duration keepHistory, Duration fullEvery, Consumer<Taken> taken)
            throws IOException {
        try (ClusterLink link = ClusterLink.open(context);
                Closeable lock = storage.lock(Folder.Kind.FULL)) {
            Tail tail = after(previous, link);
            ExportState.Saved saved = checkpoint(tail);
            StoredBackup resumed = saved == null ? null : writer(tail, keepHistory).resume(saved);
            if (resumed != null) {
                taken.accept(Taken.of(resumed));
                return;
            }
            if (keepHistory.isPositive() && tail.newest() != 0) {
                try {
                    StoredBackup incremental = take(tail, parent(tail), random, keepHistory);
                    taken.accept(Taken.of(incremental));
                    if (tail.cluster() != 0
                            || !BackupUpkeep.isFullDue(
                                    new BackupChains(tail.contents()).newest(),
                                    incremental.manifest().at(),
                                    fullEvery)) {
                        return;
                    }
                } catch (QuorateException failure) {
                    BackupWriter.warnIfFinal(failure, "taking a full backup", context);
                }
                tail = survey(link, false);
            }
            taken.accept(Taken.of(take(tail, null, context.random().nextLong(), keepHistory)));
        }
    }

    /// Reads all manifests. Throws if the location is another cluster's, or the keys do not fit it.
    private Tail survey(ClusterLink link, boolean isIncremental) throws IOException {
        LocationContents contents = LocationContents.read(location);
        JobControl.Origin origin = contents.originAt(link.control());
        long newest = contents.requireWritable(origin, isIncremental);
        return new Tail(contents, 0, origin == null ? 0 : origin.cluster(), newest);
    }

    /// Reads only the manifest of the schedule's previous backup, if that is still the newest one.
    private Tail after(Taken previous, ClusterLink link) throws IOException {
        if (previous.id() != 0) {
            LocationContents contents =
                    LocationContents.read(location, previous.number(), Folder::isSequential);
            StoredBackup newest =
                    contents.entries().isEmpty() ? null : contents.entries().getLast().backup();
            JobControl.Origin origin = contents.originAt(link.control());
            if (newest != null
                    && newest.manifest().id() == previous.id()
                    && origin != null
                    && origin.cluster() != 0
                    && origin.cluster() == newest.manifest().cluster()) {
                return new Tail(contents, previous.number(), origin.cluster(), previous.id());
            }
        }
        return survey(link, false);
    }

    private ExportState.@Nullable Saved checkpoint(Tail tail) throws IOException {
        return ExportState.find(
                location, tail.contents().folders().stream().filter(Folder::isSequential).toList());
    }

    /// Returns the backup that an incremental one follows. Extending a chain that cannot be restored
    /// would only look like a backup, so the chain is checked, unless a schedule does that daily.
    private Manifest parent(Tail tail) throws IOException {
        if (tail.from() == 0) {
            try {
                Verification.sample(new BackupChains(tail.contents()).newest(), context, location);
            } catch (QuorateException damaged) {
                if (damaged.code() != ErrorCode.DATA_CORRUPTED) {
                    throw damaged;
                }
                throw damaged.withHint(
                        "An incremental backup on top of it could not be restored. Take a full backup.");
            }
        }
        return tail.contents().entries().getLast().open().manifest();
    }

    private StoredBackup take(Tail tail, @Nullable Manifest parent, long id, Duration keepHistory)
            throws IOException {
        int highest = 0;
        for (Folder folder : tail.contents().folders()) {
            if (!storage.isRemote() && folder.isSequential() && !folder.isFinished()) {
                // The directory's lock proves that its writer is gone, and its space may be needed.
                storage.delete(folder);
            } else {
                highest = folder.number();
            }
        }
        Folder.Kind kind = parent == null ? Folder.Kind.FULL : Folder.Kind.INCREMENTAL;
        return writer(tail, keepHistory).take(kind, highest + 1, id | 1, parent);
    }

    private BackupWriter writer(Tail tail, Duration keepHistory) {
        return new BackupWriter(
                context,
                location,
                new BackupDirectory(location, tail.from()),
                tail.cluster(),
                tail.newest(),
                keepHistory);
    }
}

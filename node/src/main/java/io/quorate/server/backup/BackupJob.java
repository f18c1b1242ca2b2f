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
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Adds a backup to a location, for `quorate backup` or for one turn of a schedule.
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
    private record Tail(LocationContents contents, int from, long cluster, long newest) {
        boolean isTrusted() {
            return from > 0;
        }

        Manifest last() {
            return contents.entries().getLast().open().manifest();
        }
    }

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
    /// In the location of a schedule, a full backup is a concurrent one, as the schedule's own are,
    /// and an incremental one keeps at least the history that the schedule needs.
    ///
    /// @param keepHistory how long the cluster keeps the versions that the next incremental backup needs
    public Timestamp run(boolean isIncremental, Duration keepHistory) throws IOException {
        try (ClusterLink link = ClusterLink.open(context)) {
            Duration scheduled = historyOfSchedule(link);
            if (scheduled.isZero()) {
                return extend(link, isIncremental, keepHistory);
            }
            StoredBackup full = isIncremental ? null : takeConcurrentFull(link);
            return full != null
                    ? full.manifest().at()
                    : extend(link, true, Collections.max(List.of(keepHistory, scheduled)));
        }
    }

    private Timestamp extend(ClusterLink link, boolean isIncremental, Duration keepHistory)
            throws IOException {
        try (Closeable lock = storage.lock(Folder.Kind.FULL)) {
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

    /// Returns null if it has finished an interrupted backup instead, which lacks the latest changes.
    private @Nullable StoredBackup takeConcurrentFull(ClusterLink link) throws IOException {
        context.output()
                .accept("this backup joins the chain of a schedule, which keeps its own history");
        try (Closeable lock = storage.lock(Folder.Kind.CONCURRENT_FULL)) {
            Tail tail = survey(link, false);
            if (tail.newest() == 0) {
                throw StoredBackup.damaged(storage.toString(), "was emptied meanwhile");
            }
            ExportState.Saved saved =
                    ExportState.find(
                            location, tail.contents().folders(Folder.Kind.CONCURRENT_FULL));
            if (saved != null
                    && BackupWriter.concurrent(context, location, tail.cluster()).resume(saved)
                            != null) {
                return null;
            }
            int number = tail.contents().entries().getLast().folder().number();
            return BackupWriter.concurrent(context, location, tail.cluster())
                    .take(Folder.Kind.CONCURRENT_FULL, number, random | 1, null);
        }
    }

    /// Returns for how much longer a schedule may continue the location's chain; zero if none does.
    private Duration historyOfSchedule(ClusterLink link) throws IOException {
        try {
            List<JobControl.Scheduled> chains = link.control().scheduledChains();
            List<Manifest> manifests =
                    chains.isEmpty() ? List.of() : LocationContents.read(location).manifests();
            for (JobControl.Scheduled chain : chains) {
                if (manifests.stream().anyMatch(manifest -> manifest.id() == chain.backup())) {
                    return Duration.ofMillis(chain.leftMillis());
                }
            }
        } catch (NoSuchFileException _) {
            // The first backup creates the directory.
        } catch (QuorateException refused) {
            // A node of 0.7.0 lacks the call, and its cluster has no concurrent backups.
            if (refused.code() != ErrorCode.PROTOCOL_VIOLATION) {
                throw refused;
            }
        }
        return Duration.ZERO;
    }

    /// Finishes an interrupted backup, or takes an incremental one, or a full one if that is
    /// impossible. If nobody else has added to the location, its cost does not depend on the number
    /// of backups there.
    ///
    /// @param previous the newest backup that the schedule has taken
    /// @param keepHistory zero if all backups are full ones
    /// @param fullEvery used only while backups do not name their cluster, and none can overlap
    /// @param lastGood is told of each backup as soon as it is finished, and of a `previous` that is
    ///     [lost][Taken#asLost]
    /// @param damaged gets a timestamp before which the chain that was found damaged begins
    public void turn(
            Taken previous,
            Duration keepHistory,
            Duration fullEvery,
            Consumer<Taken> lastGood,
            Consumer<Timestamp> damaged)
            throws IOException {
        try (ClusterLink link = ClusterLink.open(context);
                Closeable lock = storage.lock(Folder.Kind.FULL)) {
            Findings findings = new Findings(previous, lastGood, damaged);
            Tail tail = after(previous, link, findings);
            boolean hasChain =
                    keepHistory.isPositive() && (tail.isTrusted() || findings.isRestorable(tail));
            ExportState.Saved saved = checkpoint(tail);
            if (saved != null && saved.isFullOrFollows(hasChain ? tail.newest() : 0)) {
                StoredBackup resumed = writer(tail, keepHistory).resume(saved);
                if (resumed != null) {
                    lastGood.accept(Taken.of(resumed));
                    return;
                }
            }
            if (hasChain) {
                try {
                    StoredBackup incremental = take(tail, tail.last(), random, keepHistory);
                    lastGood.accept(Taken.of(incremental));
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
                boolean wasTrusted = tail.isTrusted();
                tail = findings.survey(link);
                if (wasTrusted) {
                    // The recovery point rests on the old chain until the full backup is complete.
                    findings.isRestorable(tail);
                }
            }
            lastGood.accept(Taken.of(take(tail, null, context.random().nextLong(), keepHistory)));
        }
    }

    /// Examines the location for a turn, and reports at once if the schedule has lost its backups.
    private final class Findings {
        private final Taken previous;
        private final Consumer<Taken> lastGood;
        private final Consumer<Timestamp> damaged;

        Findings(Taken previous, Consumer<Taken> lastGood, Consumer<Timestamp> damaged) {
            this.previous = previous;
            this.lastGood = lastGood;
            this.damaged = damaged;
        }

        /// As [BackupJob#survey]. Reports a missing backup also if the location is then refused.
        Tail survey(ClusterLink link) throws IOException {
            LocationContents contents = LocationContents.read(location);
            if (previous.exists() && !contents.has(previous)) {
                context.output()
                        .accept("warning: " + previous.folder() + " is missing or unreadable");
                lastGood.accept(previous.asLost());
            }
            return writable(contents, link, false);
        }

        /// Whether the location has a newest chain, and that passes its check.
        boolean isRestorable(Tail tail) throws IOException {
            if (tail.newest() == 0) {
                return false;
            }
            try {
                checkChain(tail);
                return true;
            } catch (QuorateException failure) {
                BackupWriter.warnIfFinal(failure, "taking a full backup", context);
                lastGood.accept(previous.asLost());
                // The next check samples other bytes, and may miss the damage.
                Timestamp newest = tail.contents().manifests().getLast().at();
                damaged.accept(new Timestamp(newest.value() + 1));
                return false;
            }
        }
    }

    /// Reads all manifests. Throws if the location is another cluster's, or the keys do not fit it.
    private Tail survey(ClusterLink link, boolean isIncremental) throws IOException {
        return writable(LocationContents.read(location), link, isIncremental);
    }

    private static Tail writable(
            LocationContents contents, ClusterLink link, boolean isIncremental) {
        JobControl.Origin origin = contents.originAt(link.control());
        long newest = contents.requireWritable(origin, isIncremental);
        return new Tail(contents, 0, origin == null ? 0 : origin.cluster(), newest);
    }

    /// Reads only the manifest of the schedule's previous backup, if that is still the newest one.
    private Tail after(Taken previous, ClusterLink link, Findings findings) throws IOException {
        if (previous.exists()) {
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
        return findings.survey(link);
    }

    private ExportState.@Nullable Saved checkpoint(Tail tail) throws IOException {
        return ExportState.find(
                location, tail.contents().folders().stream().filter(Folder::isSequential).toList());
    }

    /// Returns the backup that the command's incremental one follows. Extending a chain that cannot be
    /// restored would only look like a backup, so the chain is checked.
    private Manifest parent(Tail tail) throws IOException {
        try {
            checkChain(tail);
        } catch (QuorateException damaged) {
            if (damaged.code() != ErrorCode.DATA_CORRUPTED) {
                throw damaged;
            }
            throw damaged.withHint(
                    "An incremental backup on top of it could not be restored. Take a full backup.");
        }
        return tail.last();
    }

    private void checkChain(Tail tail) throws IOException {
        Verification.sample(new BackupChains(tail.contents()).newest(), context, location);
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

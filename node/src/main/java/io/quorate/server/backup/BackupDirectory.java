package io.quorate.server.backup;

import io.quorate.common.check.Check;
import io.quorate.common.env.RandomSource;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.server.backup.format.BackupFiles;
import io.quorate.server.backup.format.BackupFormat;
import io.quorate.server.backup.format.Manifest;
import io.quorate.server.backup.format.StoredBackup;
import io.quorate.server.backup.storage.BackupStorage;
import io.quorate.server.backup.storage.Folder;
import io.quorate.tso.api.Timestamp;
import io.quorate.tso.internal.ClockHistory;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The backups in one location, each in a numbered folder. An incremental backup names its parent, an earlier one, by id.
///
/// Backups may run at once where the storage has no locks. One that finishes *overtakes* the unfinished ones whose
/// number is not higher, and deletes their files. Each backup writes its manifest and only then lists the folders. So
/// if another saw it as unfinished, it sees that other one as finished, and reports a failure.
final class BackupDirectory {
    private final BackupLocation location;
    private final BackupStorage storage;

    BackupDirectory(BackupLocation location) {
        this.location = location;
        storage = location.storage();
    }

    /// The backups that a restore reads, from a full one on, and the timestamp that it restores.
    record Chain(List<StoredBackup> backups, Timestamp at) {
        Manifest last() {
            return backups.getLast().manifest();
        }
    }

    /// Begins the folder of a new backup. In a directory, the caller's lock proves that unfinished
    /// backups are dead, so their space is freed first.
    BackupFiles create(boolean isFull, long id, RandomSource random) throws IOException {
        if (!storage.isRemote()) {
            for (Folder folder : storage.folders()) {
                if (!folder.isFinished()) {
                    storage.delete(folder);
                }
            }
        }
        return new BackupFiles(
                storage,
                storage.create(isFull, id),
                BackupFormat.INDEXED,
                location.keys().newCipher(random));
    }

    /// Throws if another backup may have deleted files of this one.
    void requireNotOvertaken(Folder own) throws IOException {
        for (Folder other : finished()) {
            if (other.number() >= own.number() && !other.name().equals(own.name())) {
                throw new QuorateException(
                                ErrorCode.OBJECT_IN_USE,
                                "another backup, "
                                        + storage.pathOf(other)
                                        + ", finished while this one ran")
                        .withHint("Run one backup at a time for each location.");
            }
        }
    }

    /// Deletes what the backups that a finished one has overtaken left.
    void deleteOvertaken(Folder finished) throws IOException {
        for (Folder folder : storage.folders()) {
            if (!folder.isFinished() && folder.number() <= finished.number()) {
                storage.delete(folder);
            }
        }
    }

    /// The folder of the newest finished backup; null if there is none.
    @Nullable Folder newest() throws IOException {
        List<Folder> finished = finished();
        return finished.isEmpty() ? null : finished.getLast();
    }

    /// The chain that ends with the newest backup, which must be finished.
    Chain latest() throws IOException {
        List<Folder> all = storage.folders();
        if (!all.isEmpty() && !all.getLast().isFinished()) {
            throw new QuorateException(
                            ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                            "the newest backup, "
                                    + storage.pathOf(all.getLast())
                                    + ", is incomplete")
                    .withHint(
                            "It was interrupted or is still running. "
                                    + coverage()
                                    + " Choose a time with --time.");
        }
        return newestChain();
    }

    /// The chain that ends with the newest finished backup.
    Chain newestChain() throws IOException {
        List<Folder> finished = finished();
        if (finished.isEmpty()) {
            throw noBackup();
        }
        List<StoredBackup> chain = chain(finished, finished.size() - 1);
        return new Chain(chain, chain.getLast().manifest().at());
    }

    /// The timestamp that a time stands for: that of a backup taken in its millisecond, or else the first of it.
    Timestamp timestampOf(Instant time) throws IOException {
        long millis = time.toEpochMilli();
        Manifest covering = null;
        for (Folder folder : finished().reversed()) {
            StoredBackup backup = openIfReadable(folder, _ -> {});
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
            requireWallTime(covering.clocks(), at);
        }
        return at;
    }

    private static void requireWallTime(@Nullable ClockHistory clocks, Timestamp at) {
        ClockHistory.Period skew = clocks == null ? null : clocks.skewAt(at.millis());
        if (clocks == null || skew != null) {
            throw new QuorateException(
                            ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                            Progress.time(at) + " cannot be mapped to a timestamp")
                    .withDetail(
                            skew != null
                                    ? skew.explanation()
                                    : "The backup has no clock history. After a stop of its cluster, its times lagged behind the wall clock, so a later state could be restored.")
                    .withHint(
                            "Choose another time, such as that of a backup, or give --time a timestamp, such as a value of txid_current()."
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
            StoredBackup backup = openIfReadable(finished.get(index), damage::add);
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
                        "no backup in " + storage + " covers " + Progress.time(at) + problem)
                .withHint(coverage());
    }

    /// A sentence that names the times which the manifests cover.
    String coverage() throws IOException {
        // The timestamps of each chain, and the chain of each backup by its id.
        List<List<Timestamp>> chains = new ArrayList<>();
        Map<Long, List<Timestamp>> chainOf = new HashMap<>();
        for (Folder folder : finished()) {
            StoredBackup backup = openIfReadable(folder, _ -> {});
            if (backup == null) {
                continue;
            }
            Manifest manifest = backup.manifest();
            List<Timestamp> chain =
                    manifest.isFull() ? new ArrayList<>() : chainOf.get(manifest.parent());
            if (chain != null) {
                if (manifest.isFull()) {
                    chains.add(chain);
                }
                chain.add(manifest.at());
                chainOf.put(manifest.id(), chain);
            }
        }
        List<String> periods = chains.stream().map(BackupDirectory::period).toList();
        return periods.isEmpty()
                ? "The backups cover no time."
                : "The backups cover " + String.join(", ", periods) + ".";
    }

    private static String period(List<Timestamp> chain) {
        String start = Progress.time(chain.getFirst());
        return chain.size() == 1 ? start : start + " to " + Progress.time(Collections.max(chain));
    }

    /// A backup's parent is the one before it, unless another ran at the same time.
    private List<StoredBackup> chain(List<Folder> finished, int last) throws IOException {
        List<StoredBackup> chain = new ArrayList<>(List.of(location.open(finished.get(last))));
        List<QuorateException> unreadable = new ArrayList<>();
        for (int index = last - 1; index >= 0 && !chain.getLast().manifest().isFull(); index--) {
            StoredBackup earlier = openIfReadable(finished.get(index), unreadable::add);
            if (earlier != null && earlier.manifest().id() == chain.getLast().manifest().parent()) {
                chain.add(earlier);
                unreadable.clear();
            }
        }
        StoredBackup first = chain.getLast();
        if (first.manifest().isFull()) {
            return List.copyOf(chain.reversed());
        }
        if (!unreadable.isEmpty()) {
            throw unreadable.getFirst();
        }
        throw StoredBackup.damaged(
                first.path(),
                "follows a backup of "
                        + Progress.time(first.manifest().since())
                        + ", which is missing");
    }

    /// Null if its manifest is damaged or the keys do not fit.
    @Nullable StoredBackup openIfReadable(Folder folder, Consumer<QuorateException> problem)
            throws IOException {
        try {
            return location.open(folder);
        } catch (QuorateException unreadable) {
            problem.accept(unreadable);
            return null;
        }
    }

    List<Folder> finished() throws IOException {
        return storage.folders().stream().filter(Folder::isFinished).toList();
    }

    private QuorateException noBackup() {
        return new QuorateException(
                        ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                        storage + " holds no finished backup")
                .withHint(
                        "Name the location that was given to quorate backup. Its first backup is a full one, taken without --incremental.");
    }
}

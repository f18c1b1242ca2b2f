package io.quorate.server.backup;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.server.backup.encryption.BackupKeys;
import io.quorate.server.backup.format.Manifest;
import io.quorate.server.backup.format.StoredBackup;
import io.quorate.server.backup.storage.Folder;
import io.quorate.sql.internal.backup.JobControl;
import io.quorate.sql.internal.backup.JobControl.Origin;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The finished backups of a location, and the clusters that they come from.
///
/// A manifest names its cluster. If it does not, the backup is a cluster's own only while that
/// cluster remembers it, or another backup of its chain.
///
/// @param folders also the unfinished ones, in ascending order
/// @param entries for each finished folder
record LocationContents(BackupLocation location, List<Folder> folders, List<Entry> entries) {
    /// @param backup null if it cannot be restored with the location's keys
    /// @param problem why there is no `backup`
    /// @param manifest null if it is unreadable
    record Entry(
            Folder folder,
            @Nullable StoredBackup backup,
            @Nullable QuorateException problem,
            @Nullable Manifest manifest) {
        /// Returns the backup, or throws its problem.
        StoredBackup open() {
            if (backup == null) {
                throw Check.present(problem, "an unreadable backup has a problem");
            }
            return backup;
        }

        boolean lacksKey() {
            return manifest == null
                    && problem != null
                    && problem.code() != ErrorCode.DATA_CORRUPTED;
        }
    }

    /// Reads all manifests. With keys it also reads unencrypted ones, of the time before a location was encrypted.
    static LocationContents read(BackupLocation location) throws IOException {
        return read(location, 0, _ -> true);
    }

    /// Reads the manifests of the wanted folders from a number on.
    static LocationContents read(BackupLocation location, int from, Predicate<Folder> isWanted)
            throws IOException {
        List<Folder> folders = location.storage().folders(from, isWanted);
        List<Entry> entries = new ArrayList<>();
        for (Folder folder : folders) {
            if (folder.isFinished()) {
                entries.add(entryOf(location, folder));
            }
        }
        return new LocationContents(location, folders, entries);
    }

    private static Entry entryOf(BackupLocation location, Folder folder) throws IOException {
        try {
            StoredBackup backup = location.open(folder);
            return new Entry(folder, backup, null, backup.manifest());
        } catch (QuorateException problem) {
            Manifest plain =
                    location.keys().isEmpty()
                            ? null
                            : entryOf(
                                            new BackupLocation(location.storage(), BackupKeys.NONE),
                                            folder)
                                    .manifest();
            return new Entry(folder, null, problem, plain);
        }
    }

    LocationContents without(Folder folder) {
        return new LocationContents(
                location,
                folders,
                entries.stream().filter(entry -> !entry.folder().equals(folder)).toList());
    }

    /// Whether a backup is here with its manifest, even if that has another key.
    boolean has(Taken backup) {
        return entries.stream()
                .anyMatch(entry ->
                        entry.manifest() == null
                                ? entry.lacksKey() && entry.folder().name().equals(backup.folder())
                                : entry.manifest().id() == backup.id());
    }

    List<Folder> folders(Folder.Kind kind) {
        return folders.stream().filter(folder -> folder.kind() == kind).toList();
    }

    /// Returns the backups of a kind that the location's keys can restore.
    List<StoredBackup> readable(Folder.Kind kind) {
        return entries.stream()
                .filter(entry -> entry.backup() != null && entry.folder().kind() == kind)
                .map(Entry::open)
                .toList();
    }

    /// Asks a cluster about these backups. Returns null if the node's release has no such call.
    @Nullable Origin originAt(JobControl cluster) {
        try {
            return cluster.origin(
                    manifests().stream()
                            .filter(each -> each.cluster() == 0)
                            .map(Manifest::id)
                            .toList());
        } catch (QuorateException refused) {
            if (refused.code() != ErrorCode.PROTOCOL_VIOLATION) {
                throw refused;
            }
            return null;
        }
    }

    /// Returns the ids of the backups that are known to come from a cluster.
    Set<Long> takenFrom(Origin origin) {
        Set<Long> own = new HashSet<>(origin.remembered());
        for (Manifest manifest : manifests().reversed()) {
            if ((manifest.cluster() != 0 && manifest.cluster() == origin.cluster())
                    || own.contains(manifest.id())) {
                own.add(manifest.id());
                if (!manifest.isFull()) {
                    own.add(manifest.parent());
                }
            }
        }
        for (Manifest manifest : manifests()) {
            if (own.contains(manifest.parent())) {
                own.add(manifest.id());
            }
        }
        return own;
    }

    /// Throws unless a cluster may add a backup, which a restore would then choose. Returns the id of
    /// the newest readable backup; 0 if the location is empty.
    ///
    /// @param origin null if the cluster cannot tell. It then checks the parent of an incremental backup itself
    long requireWritable(@Nullable Origin origin, boolean isIncremental) {
        if (entries.isEmpty()) {
            return 0;
        }
        for (Entry entry : location.keys().isEmpty() ? entries : List.of(entries.getLast())) {
            if (entry.problem() != null && entry.lacksKey()) {
                throw entry.problem()
                        .withHint(
                                "Give a key file that has the old key too, or choose an empty location.");
            }
        }
        for (Entry entry : entries.reversed()) {
            Manifest newest = entry.manifest();
            if (newest != null) {
                if (origin == null ? !isIncremental : !takenFrom(origin).contains(newest.id())) {
                    throw foreign(entry.folder(), newest, origin);
                }
                return newest.id();
            }
        }
        throw refusal(
                        "no backup in "
                                + location.storage()
                                + " is readable, so its cluster is unknown")
                .withHint("Choose an empty location, or move the damaged backups away.");
    }

    private QuorateException foreign(Folder folder, Manifest manifest, @Nullable Origin origin) {
        String backup = "the newest backup, " + location.storage().pathOf(folder) + ", ";
        if (origin == null) {
            return refusal(
                            "the node's release cannot tell whether "
                                    + backup
                                    + "is from its cluster")
                    .withHint(
                            "Give --url an upgraded node, or use the quorate command of that node's release.");
        }
        return refusal(
                        backup
                                + "is not from this cluster"
                                + (manifest.cluster() == 0
                                        ? ", or is too old for the cluster to remember it"
                                        : ""))
                .withHint(
                        "Check that this is the right cluster. A restored or recovered cluster counts as a new one:"
                                + " give it an empty location, and keep this one for restores.");
    }

    /// Throws if the backups are known to come from several clusters, so that the newest may be the wrong one.
    void requireOneCluster() {
        List<String> series = new ArrayList<>();
        Manifest previous = null;
        long cluster = 0;
        for (Entry entry : entries) {
            Manifest manifest = entry.manifest();
            if (manifest == null) {
                continue;
            }
            if (previous != null && continues(manifest, previous, cluster)) {
                series.removeLast();
            } else {
                cluster = 0;
            }
            series.add(entry.folder().name() + " (" + Progress.time(manifest.at()) + ")");
            cluster = manifest.cluster() == 0 ? cluster : manifest.cluster();
            previous = manifest;
        }
        if (series.size() > 1) {
            throw refusal(location.storage() + " holds backups of more than one cluster")
                    .withHint(
                            "Their series end with "
                                    + String.join(", ", series)
                                    + ". Choose one of these times with --time, or move the other cluster's folders away.");
        }
    }

    /// Whether the newest backup lacks the name of its cluster, and another chain precedes its own.
    boolean mayBeMixed() {
        List<Manifest> manifests = manifests();
        return manifests.stream().filter(Manifest::isFull).count() > 1
                && manifests.getLast().cluster() == 0;
    }

    /// Whether a backup can come from the cluster of the one before it. A cluster's object ids only grow.
    ///
    /// @param cluster the last one that the series has named; 0 if none
    private static boolean continues(Manifest manifest, Manifest previous, long cluster) {
        if (cluster != 0 && manifest.cluster() != 0) {
            return cluster == manifest.cluster();
        }
        return !manifest.isFull()
                || !manifest.at().isAfter(previous.at())
                || manifest.nextId() >= previous.nextId();
    }

    List<Manifest> manifests() {
        return entries.stream().map(Entry::manifest).filter(Objects::nonNull).toList();
    }

    private static QuorateException refusal(String message) {
        return new QuorateException(ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE, message);
    }
}

package io.quorate.server.backup;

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
import org.jspecify.annotations.Nullable;

/// The finished backups of a location, and the clusters that they come from.
///
/// A manifest names its cluster. If it does not, the backup is a cluster's own only while that
/// cluster remembers it, or another backup of its chain.
///
/// @param entries oldest first
record LocationContents(BackupLocation location, List<Entry> entries) {
    /// @param manifest null if it is unreadable
    /// @param problem null if the manifest is readable
    record Entry(Folder folder, @Nullable Manifest manifest, @Nullable QuorateException problem) {
        boolean lacksKey() {
            return problem != null && problem.code() != ErrorCode.DATA_CORRUPTED;
        }
    }

    /// Reads all manifests. With keys it also reads unencrypted ones, of the time before a location was encrypted.
    static LocationContents read(BackupLocation location) throws IOException {
        BackupDirectory directory = new BackupDirectory(location);
        BackupDirectory plain =
                new BackupDirectory(new BackupLocation(location.storage(), BackupKeys.NONE));
        List<Entry> entries = new ArrayList<>();
        for (Folder folder : directory.finished()) {
            List<QuorateException> problems = new ArrayList<>();
            StoredBackup backup = directory.openIfReadable(folder, problems::add);
            if (backup == null && !location.keys().isEmpty()) {
                backup = plain.openIfReadable(folder, _ -> {});
            }
            entries.add(
                    backup == null
                            ? new Entry(folder, null, problems.getFirst())
                            : new Entry(folder, backup.manifest(), null));
        }
        return new LocationContents(location, entries);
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

    private List<Manifest> manifests() {
        return entries.stream().map(Entry::manifest).filter(Objects::nonNull).toList();
    }

    private static QuorateException refusal(String message) {
        return new QuorateException(ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE, message);
    }
}

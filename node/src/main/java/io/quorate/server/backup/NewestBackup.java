package io.quorate.server.backup;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.server.backup.LocationContents.Entry;
import io.quorate.server.backup.format.StoredBackup;
import io.quorate.server.backup.storage.BackupStorage;
import io.quorate.server.backup.storage.Folder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/// Chooses the chain of a restore without a time. It passes over the backups at the end of the
/// sequence only if they are known to be unfinished, since a finished one that has lost its manifest
/// looks much the same.
record NewestBackup(LocationContents contents) {
    /// Returns the chain of the newest finished backup, and warns of the backups that may be later.
    ///
    /// @param choice gives the newest chain, or refuses it
    BackupChains.Chain chain(
            Function<BackupChains, BackupChains.Chain> choice, Consumer<String> output)
            throws IOException {
        LocationContents finished = contents;
        List<Folder> unfinished = unfinishedAtEnd();
        for (Folder folder : unfinished) {
            finished = finished.without(folder);
        }
        BackupChains.Chain chain = BackupChains.preferIntact(finished, choice, output);
        int lastNumber = finished.entries().getLast().folder().number();
        for (Folder folder : contents.folders(Folder.Kind.CONCURRENT_FULL)) {
            // A concurrent full backup begins after the backup whose number it repeats.
            boolean isLater = folder.number() >= lastNumber;
            if (hasManifest(folder)) {
                checkManifest(entryOf(folder), isLater, output);
            } else if (!isUnfinished(folder)) {
                warnOfDamage(lostManifest(folder), output);
            } else if (isLater) {
                unfinished.add(folder);
            }
        }
        if (!unfinished.isEmpty()) {
            output.accept(
                    "warning: using the newest finished backup, of "
                            + Progress.time(chain.at())
                            + ", since "
                            + storage().pathOf(unfinished.getFirst())
                            + " is unfinished: it was interrupted or is still running");
        }
        return chain;
    }

    /// Lists the folders of the sequence after the last one with a manifest, the newest first. Throws
    /// if one of them may have lost its manifest.
    private List<Folder> unfinishedAtEnd() throws IOException {
        List<Folder> unfinished = new ArrayList<>();
        for (Folder folder : contents.folders().reversed()) {
            if (!folder.isSequential()) {
                continue;
            }
            if (hasManifest(folder)) {
                break;
            }
            if (!isUnfinished(folder)) {
                throw lostManifest(folder)
                        .withHint(
                                "The backup may have been complete. "
                                        + new BackupChains(contents).coverage()
                                        + " Choose a time with --time.");
            }
            unfinished.add(folder);
        }
        return unfinished;
    }

    /// Warns if the manifest of a concurrent full backup is damaged. Throws if the keys do not fit a
    /// backup that is later than the sequence.
    private static void checkManifest(Entry full, boolean isLater, Consumer<String> output) {
        QuorateException problem = full.problem();
        if (problem != null && problem.code() == ErrorCode.DATA_CORRUPTED) {
            warnOfDamage(problem, output);
        } else if (problem != null && isLater) {
            throw problem.withHint(
                    "It is the newest backup. Give its key, or choose an earlier time with --time.");
        }
    }

    private static void warnOfDamage(QuorateException damage, Consumer<String> output) {
        output.accept("warning: passing over an " + damage.message());
    }

    /// A directory lists the copy of a bucket's unfinished folder as finished.
    private boolean hasManifest(Folder folder) throws IOException {
        return folder.isFinished()
                && (entryOf(folder).manifest() != null
                        || !storage().sizes(folder, BackupStorage.MANIFEST).isEmpty());
    }

    /// Whether a folder without a manifest was unfinished when it was listed. Its driver may have
    /// finished or deleted it since, so the folder is listed again after its marker is read.
    private boolean isUnfinished(Folder folder) throws IOException {
        return folder.hasPartialName()
                || StartMarker.saysUnfinished(storage(), folder)
                || !storage()
                        .folders(folder.number(), each -> each.name().equals(folder.name()))
                        .contains(folder);
    }

    private QuorateException lostManifest(Folder folder) {
        return StoredBackup.damaged(
                storage().pathOf(folder) + "/" + BackupStorage.MANIFEST, "is missing");
    }

    private Entry entryOf(Folder finished) {
        return contents.entries().stream()
                .filter(entry -> entry.folder().equals(finished))
                .findFirst()
                .orElseThrow();
    }

    private BackupStorage storage() {
        return contents.location().storage();
    }
}

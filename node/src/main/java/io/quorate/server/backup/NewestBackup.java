package io.quorate.server.backup;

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
import org.jspecify.annotations.Nullable;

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
        for (Folder folder : contents.folders(Folder.Kind.CONCURRENT_FULL)) {
            QuorateException damage = damageOf(folder);
            if (damage != null) {
                output.accept("warning: passing over an " + damage.message());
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

    /// Returns the error of a manifest that is lost or damaged; null if it is neither.
    private @Nullable QuorateException damageOf(Folder folder) throws IOException {
        if (!hasManifest(folder)) {
            return isUnfinished(folder) ? null : lostManifest(folder);
        }
        Entry entry = entryOf(folder);
        return entry.manifest() != null || entry.lacksKey() ? null : entry.problem();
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

package io.quorate.server.backup;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.RandomSource;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.server.backup.format.BackupFiles;
import io.quorate.server.backup.format.BackupFormat;
import io.quorate.server.backup.format.Manifest;
import io.quorate.server.backup.format.StoredBackup;
import io.quorate.server.backup.storage.BackupStorage;
import io.quorate.server.backup.storage.Folder;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Begins and finishes the folders of a location, and deletes unfinished ones. Where the storage has
/// no locks, their writers may still be running. Two rules keep anybody from relying on a backup
/// whose files are being deleted:
///
/// - In the sequence, a finished backup *overtakes* the unfinished ones with lower numbers. Each
///   backup writes its manifest and only then lists the folders. So if another saw it as unfinished,
///   it sees that other one as finished, and reports a failure. Nobody deletes the highest number.
/// - Any other folder is [abandoned][#abandon]: the deleter writes a tombstone, and only then checks
///   that there is no manifest. So a backup is safe if its manifest was seen, and then no tombstone.
final class BackupDirectory {
    private static final String TOMBSTONE = "abandoned";

    private final BackupLocation location;
    private final BackupStorage storage;
    private final int from;

    /// @param from the lowest number of a folder that is listed
    BackupDirectory(BackupLocation location, int from) {
        this.location = location;
        storage = location.storage();
        this.from = from;
    }

    /// Begins the folder of a new backup.
    BackupFiles create(Folder.Kind kind, int number, long id, RandomSource random)
            throws IOException {
        return new BackupFiles(
                storage,
                storage.create(kind, number, id),
                BackupFormat.INDEXED,
                location.keys().newCipher(random));
    }

    /// Writes the manifest, and throws if another driver may delete files of the backup. The folder
    /// then stays unless it lacks files, since another backup may build on it.
    ///
    /// @param meanwhile runs for each file that is checked
    StoredBackup finish(
            BackupFiles files,
            Manifest manifest,
            RandomSource random,
            Runnable meanwhile,
            Consumer<String> output)
            throws IOException {
        StoredBackup backup = StoredBackup.finish(files, manifest, random);
        Folder own = backup.files().folder();
        try {
            if (own.isSequential()) {
                List<Folder> others = othersInSequence(own);
                requireNotOvertaken(own, others);
                deleteOvertaken(own.number(), others, output);
            } else {
                requireIntact(backup, meanwhile);
            }
            return backup;
        } catch (QuorateException failure) {
            if (damageFrom(() -> backup.requireFiles(() -> {})) != null) {
                storage.delete(own);
            }
            throw failure;
        }
    }

    /// Throws if the folder is in the sequence, and another backup may have deleted its files.
    void requireNotOvertaken(Folder own) throws IOException {
        if (own.isSequential()) {
            requireNotOvertaken(own, othersInSequence(own));
        }
    }

    /// Deletes the unfinished backups of the sequence that a finished one has overtaken.
    ///
    /// @param number of a backup that was finished before the folders were listed
    void deleteOvertaken(int number, List<Folder> folders, Consumer<String> output) {
        try {
            for (Folder folder : folders) {
                if (folder.isSequential() && !folder.isFinished() && folder.number() < number) {
                    storage.delete(folder);
                }
            }
        } catch (IOException failure) {
            output.accept(
                    "warning: files of an interrupted backup remain: " + failure.getMessage());
        }
    }

    /// Deletes a concurrent full or merged backup, unless it is finished by now.
    void abandon(Folder unfinished) throws IOException {
        if (!writeTombstone(unfinished)) {
            return;
        }
        for (Folder folder :
                storage.folders(
                        unfinished.number(), each -> each.name().equals(unfinished.name()))) {
            if (!folder.isFinished()) {
                storage.delete(folder);
            }
        }
    }

    /// Makes restores avoid a concurrent full or merged backup wherever others can stand in. Returns
    /// false if its directory was renamed or deleted meanwhile.
    boolean writeTombstone(Folder folder) throws IOException {
        try {
            storage.write(folder, TOMBSTONE, ByteSlice.EMPTY);
            return true;
        } catch (NoSuchFileException _) {
            return false;
        }
    }

    /// Throws DATA_CORRUPTED unless a concurrent full or merged backup has all its files and will keep them.
    void requireIntact(StoredBackup backup, Runnable meanwhile) throws IOException {
        try {
            storage.read(backup.files().folder(), TOMBSTONE);
        } catch (NoSuchFileException _) {
            backup.requireFiles(meanwhile);
            return;
        }
        throw StoredBackup.damaged(backup.path(), "was abandoned by its schedule");
    }

    /// Returns the message of [#requireIntact]; null if it passes.
    @Nullable String damageOf(StoredBackup backup) throws IOException {
        return damageFrom(() -> requireIntact(backup, () -> {}));
    }

    private List<Folder> othersInSequence(Folder own) throws IOException {
        return storage.folders(
                from, each -> each.isSequential() && !each.name().equals(own.name()));
    }

    private void requireNotOvertaken(Folder own, List<Folder> others) {
        for (Folder other : others) {
            if (other.isFinished() && other.number() >= own.number()) {
                throw new QuorateException(
                                ErrorCode.OBJECT_IN_USE,
                                "another backup, "
                                        + storage.pathOf(other)
                                        + ", finished while this one ran")
                        .withHint("Run one backup at a time for each location.");
            }
        }
    }

    private interface FileCheck {
        void run() throws IOException;
    }

    private static @Nullable String damageFrom(FileCheck check) throws IOException {
        try {
            check.run();
            return null;
        } catch (QuorateException failure) {
            if (failure.code() != ErrorCode.DATA_CORRUPTED) {
                throw failure;
            }
            return failure.message();
        }
    }
}

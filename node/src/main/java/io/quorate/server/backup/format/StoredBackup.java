package io.quorate.server.backup.format;

import io.quorate.common.codec.CorruptBytes;
import io.quorate.common.env.RandomSource;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.server.backup.encryption.BackupKeys;
import io.quorate.server.backup.storage.BackupStorage;
import io.quorate.server.backup.storage.Folder;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.Map;

/// A backup's files and their manifest.
public record StoredBackup(BackupFiles files, Manifest manifest) {
    /// The files of an indexed backup are numbered in key order. One listing takes those that share so many first digits,
    /// which are those of a thousand regions.
    private static final int LISTED_DIGITS = 4;

    /// Writes the manifest, which finishes the folder.
    public static StoredBackup finish(BackupFiles files, Manifest manifest, RandomSource random)
            throws IOException {
        Folder finished =
                files.storage()
                        .finish(files.folder(), Envelope.seal(files, manifest.encode(), random));
        return new StoredBackup(
                new BackupFiles(files.storage(), finished, files.format(), files.cipher()),
                manifest);
    }

    /// Throws DATA_CORRUPTED if the manifest is missing or damaged, and OBJECT_NOT_IN_PREREQUISITE_STATE if the keys do not
    /// fit it.
    public static StoredBackup open(BackupStorage storage, BackupKeys keys, Folder folder)
            throws IOException {
        String path = storage.pathOf(folder);
        try {
            Envelope envelope =
                    Envelope.open(storage.read(folder, BackupStorage.MANIFEST), keys, path);
            Manifest manifest = Manifest.decode(envelope.content());
            return new StoredBackup(
                    new BackupFiles(storage, folder, manifest.format(), envelope.cipher()),
                    manifest);
        } catch (NoSuchFileException missing) {
            throw damaged(path + "/" + BackupStorage.MANIFEST, "is missing");
        } catch (CorruptBytes unreadable) {
            throw damaged(
                    path + "/" + BackupStorage.MANIFEST, String.valueOf(unreadable.getMessage()));
        }
    }

    public String path() {
        return files.path();
    }

    public Folder.Kind kind() {
        return files.folder().kind();
    }

    /// Whether this is a merged backup that has all versions of an incremental one.
    public boolean replaces(StoredBackup other) {
        return kind() == Folder.Kind.MERGED
                && other.kind() == Folder.Kind.INCREMENTAL
                && manifest.sharesHistory(other.manifest)
                && !other.manifest.since().isBefore(manifest.since())
                && !other.manifest.at().isAfter(manifest.at());
    }

    /// The highest blocks that lie in one file with all their pages.
    public BlockCursor fileBlocks() {
        return new BlockCursor(files, manifest.blocks(), _ -> true, block -> block.level() > 1);
    }

    /// Throws DATA_CORRUPTED unless each file is there and ends with its last block. Reads no page.
    ///
    /// @param meanwhile runs for each file
    public void requireFiles(Runnable meanwhile) throws IOException {
        String listed = null;
        Map<String, Long> sizes = Map.of();
        BlockCursor blocks = fileBlocks();
        for (Block next = blocks.next(); next != null; ) {
            Block block = next;
            next = blocks.next();
            if (next != null && next.file().equals(block.file())) {
                continue;
            }
            if (listed == null || !block.file().startsWith(listed)) {
                listed =
                        files.format() == BackupFormat.FLAT
                                ? ""
                                : block.file().substring(0, LISTED_DIGITS);
                sizes = files.storage().sizes(files.folder(), listed);
            }
            Long size = sizes.get(block.file());
            if (size == null) {
                throw files.damaged(block.file(), "is missing");
            }
            if (size != block.end()) {
                throw files.damaged(
                        block.file(), "has " + size + " bytes instead of " + block.end());
            }
            meanwhile.run();
        }
    }

    public static QuorateException damaged(String path, String what) {
        return new QuorateException(
                ErrorCode.DATA_CORRUPTED, "unusable backup: " + path + " " + what);
    }
}

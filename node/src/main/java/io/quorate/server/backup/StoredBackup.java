package io.quorate.server.backup;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.server.backup.encryption.BackupCipher;
import io.quorate.server.backup.storage.BackupStorage;
import io.quorate.server.backup.storage.Folder;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.Map;

/// A finished backup in its folder.
record StoredBackup(BackupFiles files, Manifest manifest) {
    /// Begins an encrypted manifest. Earlier releases report it as a version that they cannot read.
    private static final ByteSlice ENCRYPTED = ByteSlice.utf8("QBKM").concat(ByteSlice.of(128));

    /// Stands for the manifest in its nonce. Data files count from 1.
    private static final int MANIFEST_NUMBER = 0;

    /// Writes the manifest, which finishes the folder.
    static StoredBackup finish(BackupFiles files, Manifest manifest) throws IOException {
        ByteSlice stored = manifest.encode();
        BackupCipher cipher = files.cipher();
        if (cipher != null) {
            ByteWriter out = new ByteWriter();
            out.putRaw(ENCRYPTED);
            out.putRaw(cipher.header());
            out.putRaw(cipher.encrypt(MANIFEST_NUMBER, 0, stored));
            out.putInt(DataFile.checksum(out.backingArray(), out.length()));
            stored = out.intoSlice();
        }
        Folder finished = files.storage().finish(files.folder(), stored);
        return new StoredBackup(new BackupFiles(files.storage(), finished, cipher), manifest);
    }

    /// Throws DATA_CORRUPTED if the manifest is missing or damaged, and OBJECT_NOT_IN_PREREQUISITE_STATE if the
    /// location's keys do not fit it.
    static StoredBackup open(BackupLocation location, Folder folder) throws IOException {
        BackupFiles plain = new BackupFiles(location.storage(), folder, null);
        try {
            byte[] stored = location.storage().read(folder, BackupStorage.MANIFEST);
            if (ByteSlice.wrap(stored).startsWith(ENCRYPTED)) {
                return decrypted(location, folder, stored);
            }
            Manifest manifest = Manifest.decode(stored);
            if (!location.keys().isEmpty()) {
                // Otherwise anyone who can write to the storage could pass off a backup of their
                // own.
                throw wrongKeys(plain.path(), "is not encrypted, but --backup-key-file is given");
            }
            return new StoredBackup(plain, manifest);
        } catch (NoSuchFileException missing) {
            throw plain.damaged(BackupStorage.MANIFEST, "is missing");
        } catch (CorruptBytes unreadable) {
            throw plain.damaged(BackupStorage.MANIFEST, String.valueOf(unreadable.getMessage()));
        }
    }

    private static StoredBackup decrypted(BackupLocation location, Folder folder, byte[] stored) {
        ByteSlice all = ByteSlice.wrap(stored);
        int start = ENCRYPTED.length() + BackupCipher.HEADER_BYTES;
        int end = stored.length - Integer.BYTES;
        if (end < start
                || new ByteReader(all.slice(end)).getInt() != DataFile.checksum(stored, end)) {
            throw new CorruptBytes("fails its checksum");
        }
        BackupCipher cipher = location.keys().cipherOf(all.slice(ENCRYPTED.length(), start));
        if (cipher == null) {
            throw wrongKeys(
                    location.storage().pathOf(folder),
                    location.keys().isEmpty()
                            ? "is encrypted; give its key with --backup-key-file"
                            : "is encrypted with a key that is not in --backup-key-file");
        }
        ByteSlice manifest = cipher.decrypt(MANIFEST_NUMBER, 0, all.slice(start, end));
        if (manifest == null) {
            throw new CorruptBytes("fails authentication");
        }
        return new StoredBackup(
                new BackupFiles(location.storage(), folder, cipher),
                Manifest.decode(manifest.asReadOnlyArray()));
    }

    String path() {
        return files.path();
    }

    DataFile file(int number) {
        return new DataFile(files, number);
    }

    /// Throws DATA_CORRUPTED unless each data file is there and ends with its last block. Reads none of them.
    void requireFiles() throws IOException {
        Map<String, Long> sizes = files.storage().sizes(files.folder());
        manifest.files()
                .forEach((number, blocks) -> {
                    String name = file(number).name();
                    long expected = blocks.getLast().end();
                    Long size = sizes.get(name);
                    if (size == null) {
                        throw files.damaged(name, "is missing");
                    }
                    if (size != expected) {
                        throw files.damaged(name, "has " + size + " bytes instead of " + expected);
                    }
                });
    }

    static QuorateException damaged(String path, String what) {
        return new QuorateException(
                ErrorCode.DATA_CORRUPTED, "unusable backup: " + path + " " + what);
    }

    private static QuorateException wrongKeys(String path, String what) {
        return new QuorateException(
                ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE, "the backup " + path + " " + what);
    }
}

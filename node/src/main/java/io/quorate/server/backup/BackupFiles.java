package io.quorate.server.backup;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.QuorateException;
import io.quorate.server.backup.encryption.BackupCipher;
import io.quorate.server.backup.storage.BackupStorage;
import io.quorate.server.backup.storage.Folder;
import org.jspecify.annotations.Nullable;

/// The files of one backup, finished or not.
///
/// @param cipher null if they are not encrypted
record BackupFiles(BackupStorage storage, Folder folder, @Nullable BackupCipher cipher) {
    String path() {
        return storage.pathOf(folder);
    }

    /// What is stored for these bytes at a position.
    ByteSlice encrypt(int file, long offset, ByteSlice plain) {
        return cipher == null ? plain : cipher.encrypt(file, offset, plain);
    }

    /// Null if the bytes were altered or moved.
    @Nullable ByteSlice decrypt(int file, long offset, ByteSlice stored) {
        return cipher == null ? stored : cipher.decrypt(file, offset, stored);
    }

    QuorateException damaged(String file, String what) {
        return StoredBackup.damaged(path() + "/" + file, what);
    }
}

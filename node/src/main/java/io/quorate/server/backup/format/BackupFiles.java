package io.quorate.server.backup.format;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.server.backup.encryption.BackupCipher;
import io.quorate.server.backup.encryption.BackupKeys;
import io.quorate.server.backup.storage.BackupStorage;
import io.quorate.server.backup.storage.Folder;
import org.jspecify.annotations.Nullable;

/// The files of one backup, finished or not.
///
/// @param cipher null if they are not encrypted
public record BackupFiles(
        BackupStorage storage, Folder folder, BackupFormat format, @Nullable BackupCipher cipher) {
    /// Names a backup to another process. It holds no secret.
    ///
    /// @param keyHeader identifies the key; null without encryption
    public record Reference(String folder, BackupFormat format, @Nullable ByteSlice keyHeader) {
        /// Throws unless the keys fit.
        public BackupFiles open(BackupStorage storage, BackupKeys keys) {
            Folder named = Folder.named(folder);
            if (named == null) {
                throw new QuorateException(
                        ErrorCode.PROTOCOL_VIOLATION, "invalid name of a backup's folder");
            }
            return new BackupFiles(
                    storage,
                    named,
                    format,
                    Envelope.cipherOf(keyHeader, keys, storage.pathOf(named)));
        }
    }

    public Reference reference() {
        return new Reference(folder.name(), format, cipher == null ? null : cipher.header());
    }

    public String path() {
        return storage.pathOf(folder);
    }

    QuorateException damaged(String file, String what) {
        return StoredBackup.damaged(path() + "/" + file, what);
    }
}

package io.quorate.server.backup;

import io.quorate.server.backup.encryption.BackupKeys;
import io.quorate.server.backup.format.BackupFiles;
import io.quorate.server.backup.format.StoredBackup;
import io.quorate.server.backup.storage.BackupStorage;
import io.quorate.server.backup.storage.DirectoryStorage;
import io.quorate.server.backup.storage.Folder;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;

/// Where backups are, and the keys to them. With keys, only encrypted backups are written or read.
public record BackupLocation(BackupStorage storage, BackupKeys keys) implements Closeable {
    /// A directory of unencrypted backups, which needs no closing.
    public static BackupLocation of(Path directory) {
        return new BackupLocation(new DirectoryStorage(directory), BackupKeys.NONE);
    }

    BackupFiles open(BackupFiles.Reference backup) {
        return backup.open(storage, keys);
    }

    StoredBackup open(Folder folder) throws IOException {
        return StoredBackup.open(storage, keys, folder);
    }

    @Override
    public void close() throws IOException {
        storage.close();
    }
}

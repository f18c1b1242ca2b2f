package io.quorate.server.backup;

import io.quorate.common.codec.CorruptBytes;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/// A finished backup in its folder.
record StoredBackup(Path path, Manifest manifest) {
    static final String MANIFEST = "manifest";

    /// Throws DATA_CORRUPTED if the manifest is missing or damaged.
    static StoredBackup open(Path path) throws IOException {
        Path file = path.resolve(MANIFEST);
        try {
            return new StoredBackup(path, Manifest.decode(Files.readAllBytes(file)));
        } catch (NoSuchFileException missing) {
            throw damaged(file, "is missing");
        } catch (CorruptBytes unreadable) {
            throw damaged(file, String.valueOf(unreadable.getMessage()));
        }
    }

    DataFile file(int number) {
        return new DataFile(path, number);
    }

    static QuorateException damaged(Path file, String what) {
        return new QuorateException(
                ErrorCode.DATA_CORRUPTED, "unusable backup: " + file + " " + what);
    }
}

package io.quorate.server.backup;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.server.backup.storage.BackupStorage;
import io.quorate.server.backup.storage.Folder;
import java.io.IOException;

/// The first file of a backup's folder in a remote storage. It proves two things:
///
/// - A node that finds the file has the driver's storage, and not only a bucket of the same name.
/// - A folder without a manifest was never reported as complete if the file has content. The driver
///   empties it after the manifest. Earlier releases left it empty from the start.
final class StartMarker {
    static final String FILE = "started";

    private StartMarker() {}

    static void write(BackupStorage storage, Folder folder) throws IOException {
        storage.write(folder, FILE, ByteSlice.utf8("unfinished"));
    }

    static void clear(BackupStorage storage, Folder folder) throws IOException {
        storage.write(folder, FILE, ByteSlice.EMPTY);
    }

    static boolean saysUnfinished(BackupStorage storage, Folder folder) throws IOException {
        return storage.sizes(folder, FILE).getOrDefault(FILE, 0L) > 0;
    }
}

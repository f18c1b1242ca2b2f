package io.quorate.server.backup;

import io.quorate.common.codec.Fixed;
import io.quorate.server.backup.format.StoredBackup;
import io.quorate.server.backup.storage.Folder;
import io.quorate.tso.api.Timestamp;

/// A finished backup, as the row of a schedule names it.
public record Taken(@Fixed long id, Timestamp at, String folder) {
    public static final Taken NONE = new Taken(0, Timestamp.ZERO, "");

    static Taken of(StoredBackup backup) {
        return new Taken(
                backup.manifest().id(), backup.manifest().at(), backup.files().folder().name());
    }

    public boolean isFull() {
        Folder named = Folder.named(folder);
        return named != null && named.kind() == Folder.Kind.FULL;
    }

    /// The number of the folder; 0 for [#NONE].
    int number() {
        Folder named = Folder.named(folder);
        return named == null ? 0 : named.number();
    }
}

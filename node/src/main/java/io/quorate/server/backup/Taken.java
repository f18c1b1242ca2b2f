package io.quorate.server.backup;

import io.quorate.common.codec.Fixed;
import io.quorate.server.backup.format.StoredBackup;
import io.quorate.server.backup.storage.Folder;
import io.quorate.tso.api.Timestamp;

/// A finished backup, as the row of a schedule names it.
///
/// @param id 0 if there is no backup that can be restored
public record Taken(@Fixed long id, Timestamp at, String folder) {
    public static final Taken NONE = new Taken(0, Timestamp.ZERO, "");

    static Taken of(StoredBackup backup) {
        return new Taken(
                backup.manifest().id(), backup.manifest().at(), backup.files().folder().name());
    }

    /// Returns what replaces this backup once it is known that it cannot be restored. The timestamp
    /// stays, so that a late report of the backup does not bring it back.
    Taken asLost() {
        return new Taken(0, at, "");
    }

    public boolean exists() {
        return id != 0;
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

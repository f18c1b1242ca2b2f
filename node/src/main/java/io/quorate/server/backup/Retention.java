package io.quorate.server.backup;

import io.quorate.server.backup.format.Manifest;
import io.quorate.server.backup.format.StoredBackup;
import io.quorate.server.backup.storage.Folder;
import io.quorate.tso.internal.ClockHistory;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;

/// Deletes the backups that no restore to a recent time needs.
public final class Retention {
    /// A backup that began before the newest one finished builds on the second newest.
    private static final int NEWEST_KEPT = 2;

    private Retention() {}

    /// Keeps the backups taken within `period` before the newest one, the two newest, and all that those build on.
    /// A jump of the oracle's time does not count as age.
    /// An unreadable backup has no known time, so it goes only once a later one has expired. Deletes the newest
    /// first, so that an interruption leaves no backup without its parent.
    @SuppressWarnings("try") // the lock is only held
    public static void apply(BackupLocation location, Duration period, Consumer<String> output)
            throws IOException {
        BackupDirectory directory = new BackupDirectory(location);
        try (Closeable lock = location.storage().lock()) {
            Set<Long> parents = new HashSet<>();
            Manifest newer = null;
            long ageMillis = 0;
            int readable = 0;
            boolean hasExpired = false;
            for (Folder folder : directory.finished().reversed()) {
                StoredBackup backup = directory.openIfReadable(folder, _ -> {});
                if (backup != null) {
                    Manifest manifest = backup.manifest();
                    readable++;
                    ageMillis += newer == null ? 0 : millisBetween(manifest, newer);
                    newer = manifest;
                    if (parents.remove(manifest.id())
                            || readable <= NEWEST_KEPT
                            || ageMillis <= period.toMillis()) {
                        if (!manifest.isFull()) {
                            parents.add(manifest.parent());
                        }
                        continue;
                    }
                    hasExpired = true;
                } else if (!hasExpired || !parents.isEmpty()) {
                    continue;
                }
                location.storage().delete(folder);
                output.accept(location.storage().pathOf(folder) + " has expired and is deleted");
            }
        }
    }

    private static long millisBetween(Manifest older, Manifest newer) {
        return Objects.requireNonNullElse(newer.clocks(), ClockHistory.EMPTY)
                .runningMillis(older.at().millis(), newer.at().millis());
    }
}

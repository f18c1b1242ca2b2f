package io.quorate.server.backup;

import io.quorate.common.env.Clock;
import io.quorate.common.env.Promise;
import io.quorate.common.env.Tasks;
import io.quorate.server.backup.storage.BackupStorage;
import java.io.IOException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// An empty file by which a restore keeps retention and merges from deleting finished backups. It is
/// in the location, because the cluster that deletes is usually not the one that restores. Its name
/// holds its expiry, which is a day ahead and renewed every hour.
final class RestoreMarker implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(RestoreMarker.class);
    private static final Duration LIFETIME = Duration.ofDays(1);
    private static final Duration RENEWAL = Duration.ofHours(1);
    private static final Pattern NAME =
            Pattern.compile(BackupStorage.MARKER + "(\\d{1,18})-[0-9a-f]{16}");

    private final JobContext context;
    private final BackupStorage storage;
    private final Promise<Boolean> closed = new Promise<>();
    private Tasks.@Nullable Task renewals;
    private boolean isKept;

    /// Null while no file is written. Owned by the thread of `renewals` while that runs.
    private @Nullable String name;

    /// Call it before the backups are chosen. If the storage is read-only, it only warns.
    RestoreMarker(JobContext context, BackupStorage storage) throws IOException {
        this.context = context;
        this.storage = storage;
        // Throws if the storage cannot even be read.
        storage.markers();
        try {
            renew();
            renewals = context.tasks().startLoop("restore-marker", this::renewUntilClosed);
        } catch (IOException refused) {
            context.output()
                    .accept(
                            "warning: a schedule may delete backups while they are read, since the location takes no marker: "
                                    + refused.getMessage());
        }
    }

    /// Whether a restore runs or was interrupted. It then warns. It also removes expired markers.
    static boolean forbidsDeletion(BackupStorage storage, Clock clock, Consumer<String> output)
            throws IOException {
        for (String marker : storage.markers()) {
            Matcher parts = NAME.matcher(marker);
            if (!parts.matches()) {
                continue;
            }
            if (Long.parseLong(parts.group(1)) > clock.wallMillis()) {
                output.accept(
                        "warning: no backup is deleted for now, since a restore has left the file "
                                + marker
                                + " in "
                                + storage);
                return true;
            }
            storage.unmark(marker);
        }
        return false;
    }

    /// Leaves the file until it expires, so that the restore can be resumed.
    void keep() {
        isKept = true;
    }

    @Override
    public void close() {
        closed.complete(true);
        if (renewals != null) {
            renewals.join();
        }
        try {
            if (name != null && !isKept) {
                storage.unmark(name);
            }
        } catch (IOException failure) {
            context.output()
                    .accept("warning: no backup is deleted for a day: " + failure.getMessage());
        }
    }

    private void renewUntilClosed() {
        Thread self = Thread.currentThread();
        closed.whenDone(_ -> LockSupport.unpark(self));
        while (!closed.isDone()) {
            context.tasks().parkNanos(RENEWAL.toNanos());
            try {
                if (!closed.isDone()) {
                    renew();
                }
            } catch (IOException failure) {
                log.warn(
                        "the marker of a restore is not renewed reason=\"{}\"", failure.toString());
            }
        }
    }

    private void renew() throws IOException {
        String previous = name;
        String next =
                BackupStorage.MARKER
                        + (context.clock().wallMillis() + LIFETIME.toMillis())
                        + "-"
                        + HexFormat.of().toHexDigits(context.random().nextLong());
        storage.mark(next);
        name = next;
        if (previous != null) {
            storage.unmark(previous);
        }
    }
}

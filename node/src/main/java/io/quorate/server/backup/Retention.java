package io.quorate.server.backup;

import io.quorate.server.backup.format.Manifest;
import io.quorate.sql.internal.backup.JobControl.Origin;
import io.quorate.tso.internal.ClockHistory;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Deletes the backups that no restore to a recent time needs.
public final class Retention {
    /// A backup that began before the newest one finished builds on the second newest.
    private static final int NEWEST_KEPT = 2;

    private Retention() {}

    /// Keeps the cluster's backups taken within `period` before its newest one, its two newest, and all
    /// that those build on. A jump of the oracle's time does not count as age. A backup that is
    /// unreadable, or is not known to come from the cluster, is never deleted.
    public static void apply(JobContext context, BackupLocation location, Duration period)
            throws IOException {
        try (ClusterLink link = ClusterLink.open(context)) {
            apply(
                    location,
                    contents -> contents.originAt(link.control()),
                    period,
                    context.output());
        }
    }

    /// Deletes the newest first, so that an interruption leaves no backup without its parent.
    ///
    /// @param cluster gives null if the cluster cannot tell which backups are its own
    @SuppressWarnings("try") // the lock is only held
    static void apply(
            BackupLocation location,
            Function<LocationContents, @Nullable Origin> cluster,
            Duration period,
            Consumer<String> output)
            throws IOException {
        try (Closeable lock = location.storage().lock()) {
            LocationContents contents = LocationContents.read(location);
            Origin origin = cluster.apply(contents);
            Set<Long> own = origin == null ? Set.of() : contents.takenFrom(origin);
            List<String> skipped = new ArrayList<>();
            Set<Long> parents = new HashSet<>();
            Manifest newer = null;
            long ageMillis = 0;
            int count = 0;
            for (LocationContents.Entry entry : contents.entries().reversed()) {
                Manifest manifest = entry.manifest();
                if (manifest == null || !own.contains(manifest.id())) {
                    skipped.add(entry.folder().name());
                    continue;
                }
                count++;
                ageMillis += newer == null ? 0 : millisBetween(manifest, newer);
                newer = manifest;
                if (parents.remove(manifest.id())
                        || count <= NEWEST_KEPT
                        || ageMillis <= period.toMillis()) {
                    parents.add(manifest.parent());
                } else {
                    location.storage().delete(entry.folder());
                    output.accept(
                            location.storage().pathOf(entry.folder())
                                    + " has expired and is deleted");
                }
            }
            if (!skipped.isEmpty()) {
                output.accept(
                        "warning: these backups are unreadable or not known to be from this cluster, and do not expire: "
                                + String.join(", ", skipped.reversed()));
            }
        }
    }

    private static long millisBetween(Manifest older, Manifest newer) {
        return Objects.requireNonNullElse(newer.clocks(), ClockHistory.EMPTY)
                .runningMillis(older.at().millis(), newer.at().millis());
    }
}

package io.quorate.server.backup;

import io.quorate.common.check.Check;
import io.quorate.common.env.Clock;
import io.quorate.server.backup.LocationContents.Entry;
import io.quorate.server.backup.format.Manifest;
import io.quorate.server.backup.format.StoredBackup;
import io.quorate.server.backup.storage.Folder;
import io.quorate.sql.internal.backup.JobControl.Origin;
import io.quorate.tso.internal.ClockHistory;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Deletes the backups that no restore to a recent time needs. It goes from the newest backup to the
/// oldest, so an interruption leaves no backup without its parent.
public final class Retention {
    /// A backup that began before the newest one finished builds on the second newest.
    private static final int NEWEST_KEPT = 2;

    private final BackupLocation location;
    private final Duration period;
    private final Consumer<String> output;

    /// The kept incremental and merged backups whose parents may still come.
    private final List<Child> children = new ArrayList<>();

    private @Nullable Manifest newer;
    private long ageMillis;
    private int count;
    private boolean isRecent = true;

    /// A kept backup that is not a full one.
    private static final class Child {
        private final Manifest manifest;

        /// If not, only its end is needed, for which a full backup within it can replace its parent.
        private final boolean isRecent;

        private boolean needsParent = true;

        /// Whether a kept backup was found that covers its start, or makes that needless.
        private boolean hasBase;

        Child(Manifest manifest, boolean isRecent) {
            this.manifest = manifest;
            this.isRecent = isRecent;
        }
    }

    private Retention(BackupLocation location, Duration period, Consumer<String> output) {
        this.location = location;
        this.period = period;
        this.output = output;
    }

    /// Keeps the cluster's backups taken within `period` before its newest one, its two newest, and all
    /// that those build on. A jump of the oracle's time does not count as age. A backup that is
    /// unreadable, or is not known to come from the cluster, is never deleted. Returns false if a
    /// restore has kept it from deleting.
    public static boolean apply(JobContext context, BackupLocation location, Duration period)
            throws IOException {
        try (ClusterLink link = ClusterLink.open(context)) {
            return apply(
                    location,
                    contents -> contents.originAt(link.control()),
                    period,
                    context.clock(),
                    context.output());
        }
    }

    /// @param cluster gives null if the cluster cannot tell which backups are its own
    static boolean apply(
            BackupLocation location,
            Function<LocationContents, @Nullable Origin> cluster,
            Duration period,
            Clock clock,
            Consumer<String> output)
            throws IOException {
        LocationContents contents = LocationContents.read(location);
        Origin origin = cluster.apply(contents);
        Set<Long> ids = origin == null ? Set.of() : contents.takenFrom(origin);
        List<Entry> own = new ArrayList<>();
        List<String> skipped = new ArrayList<>();
        for (Entry entry : contents.entries()) {
            if (entry.manifest() != null && ids.contains(entry.manifest().id())) {
                own.add(entry);
            } else {
                skipped.add(entry.folder().name());
            }
        }
        own.sort(Comparator.comparing(entry -> manifestOf(entry).at()));
        for (Folder folder : new Retention(location, period, output).expired(own.reversed())) {
            if (RestoreMarker.forbidsDeletion(location.storage(), clock, output)) {
                return false;
            }
            location.storage().delete(folder);
            output.accept(location.storage().pathOf(folder) + " has expired and is deleted");
        }
        if (!skipped.isEmpty()) {
            output.accept(
                    "warning: these backups are unreadable or not known to be from this cluster, and do not expire: "
                            + String.join(", ", skipped));
        }
        return true;
    }

    /// Nothing expires before a gap in a kept chain. A merge may have closed the gap since the folders
    /// were listed, and older backups are then needed.
    private List<Folder> expired(List<Entry> newestFirst) throws IOException {
        List<Folder> expired = new ArrayList<>();
        for (Entry entry : newestFirst) {
            Manifest manifest = manifestOf(entry);
            for (Child child : children) {
                if (child.manifest.since().isAfter(manifest.at()) && !child.hasBase) {
                    output.accept(
                            "warning: the backup of "
                                    + Progress.time(child.manifest.since())
                                    + " is missing, so older ones do not expire yet");
                    return expired;
                }
            }
            children.removeIf(child -> child.manifest.since().isAfter(manifest.at()));
            boolean isKept =
                    entry.folder().kind() == Folder.Kind.CONCURRENT_FULL
                            ? keepsConcurrentFull(entry)
                            : keeps(entry);
            if (!isKept) {
                expired.add(entry.folder());
            }
        }
        return expired;
    }

    private boolean keeps(Entry entry) {
        Manifest manifest = manifestOf(entry);
        // A merged backup and its last source count once.
        count += newer != null && newer.at().equals(manifest.at()) ? 0 : 1;
        ageMillis += newer == null ? 0 : millisBetween(manifest, newer);
        newer = manifest;
        isRecent = count <= NEWEST_KEPT || ageMillis <= period.toMillis();
        boolean isKept = isRecent;
        for (Child child : children) {
            if (child.needsParent
                    && (child.manifest.parent() == manifest.id()
                            || (entry.folder().kind() == Folder.Kind.MERGED
                                    && manifest.reaches(child.manifest)))) {
                child.hasBase = true;
                isKept = true;
            }
        }
        if (isKept && !manifest.isFull()) {
            Child child = new Child(manifest, isRecent);
            child.hasBase = children.stream().anyMatch(each -> each.manifest.reaches(manifest));
            children.add(child);
        }
        return isKept;
    }

    private boolean keepsConcurrentFull(Entry entry) throws IOException {
        List<Child> overlapping =
                children.stream()
                        .filter(child -> child.manifest.overlaps(manifestOf(entry)))
                        .toList();
        if (overlapping.stream().anyMatch(child -> !child.isRecent) && isIntact(entry.backup())) {
            for (Child child : overlapping) {
                child.needsParent &= child.isRecent;
                child.hasBase |= !child.isRecent;
            }
        }
        return isRecent || !overlapping.isEmpty();
    }

    private boolean isIntact(@Nullable StoredBackup full) throws IOException {
        String damage = full == null ? null : new BackupDirectory(location, 0).damageOf(full);
        if (damage != null) {
            output.accept("warning: older backups are kept, since " + damage);
        }
        return full != null && damage == null;
    }

    private static Manifest manifestOf(Entry entry) {
        return Check.present(entry.manifest(), "an own backup is readable");
    }

    private static long millisBetween(Manifest older, Manifest newer) {
        return Objects.requireNonNullElse(newer.clocks(), ClockHistory.EMPTY)
                .runningMillis(older.at().millis(), newer.at().millis());
    }
}

package io.quorate.server.backup;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.server.backup.LocationContents.Entry;
import io.quorate.server.backup.format.Manifest;
import io.quorate.server.backup.format.StoredBackup;
import io.quorate.server.backup.storage.BackupStorage;
import io.quorate.server.backup.storage.Folder;
import io.quorate.tso.api.Timestamp;
import io.quorate.tso.internal.ClockHistory;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Chooses the backups that a restore reads. It walks back from the last one. Before an incremental
/// or merged backup comes a concurrent full one that it overlaps, or else its parent, or else the
/// merged backup that has replaced the parent. It never chooses a backup that a merged one replaces.
final class BackupChains {
    private static final Logger log = LoggerFactory.getLogger(BackupChains.class);

    private final LocationContents contents;
    private final BackupStorage storage;

    /// The readable backups that no merged one replaces, in the order of their folders.
    private final List<StoredBackup> usable = new ArrayList<>();

    private final Map<Long, StoredBackup> byId = new HashMap<>();
    private final List<StoredBackup> merged;
    private final List<StoredBackup> concurrentFulls;

    /// The backups that a restore reads, from a full one on, and the timestamp that it restores.
    record Chain(List<StoredBackup> backups, Timestamp at) {
        Manifest last() {
            return backups.getLast().manifest();
        }
    }

    BackupChains(LocationContents contents) {
        this.contents = contents;
        storage = contents.location().storage();
        merged = contents.readable(Folder.Kind.MERGED);
        concurrentFulls =
                contents.readable(Folder.Kind.CONCURRENT_FULL).stream()
                        .sorted(Comparator.comparing(full -> full.manifest().at()))
                        .toList();
        for (Entry entry : contents.entries()) {
            StoredBackup backup = entry.backup();
            if (backup != null && merged.stream().noneMatch(each -> each.replaces(backup))) {
                usable.add(backup);
                byId.put(backup.manifest().id(), backup);
            }
        }
    }

    static BackupChains read(BackupLocation location) throws IOException {
        return new BackupChains(LocationContents.read(location));
    }

    /// Chooses a chain. If others can stand in, it avoids the concurrent full and merged backups that
    /// lack files or were abandoned, as a driver leaves them that was paused and then killed.
    static Chain preferIntact(
            LocationContents contents,
            Function<BackupChains, Chain> choice,
            Consumer<String> output)
            throws IOException {
        Chain first = choice.apply(new BackupChains(contents));
        BackupDirectory directory = new BackupDirectory(contents.location(), 0);
        for (StoredBackup backup : first.backups()) {
            String damage = backup.kind().isSequential() ? null : directory.damageOf(backup);
            if (damage != null) {
                try {
                    Chain other =
                            preferIntact(contents.without(backup.files().folder()), choice, output);
                    output.accept("warning: reading other backups, since " + damage);
                    return other;
                } catch (QuorateException uncovered) {
                    log.debug("no other backups stand in for {}", backup.path(), uncovered);
                }
            }
        }
        return first;
    }

    /// The chain that ends with the newest finished backup.
    Chain newest() {
        requireBackup();
        StoredBackup last = contents.entries().getLast().open();
        for (StoredBackup full : concurrentFulls) {
            if (full.manifest().sharesHistory(last.manifest())
                    && full.manifest().at().isAfter(last.manifest().at())) {
                last = full;
            }
        }
        return chain(last, last.manifest().at());
    }

    /// The timestamp that a time stands for: that of a backup taken in its millisecond, or else the first of it.
    Timestamp timestampOf(Instant time) {
        long millis = time.toEpochMilli();
        Manifest covering = null;
        for (Entry entry : contents.entries().reversed()) {
            StoredBackup backup = entry.backup();
            if (backup == null) {
                continue;
            }
            Manifest manifest = backup.manifest();
            if (manifest.at().millis() == millis) {
                return manifest.at();
            }
            if (covering == null
                    && manifest.since().millis() < millis
                    && millis < manifest.at().millis()) {
                covering = manifest;
            }
        }
        Timestamp at = Timestamp.of(Math.clamp(millis, 0, Timestamp.MAX.millis()), 0);
        if (covering != null) {
            requireWallTime(covering.clocks(), at);
        }
        return at;
    }

    private static void requireWallTime(@Nullable ClockHistory clocks, Timestamp at) {
        ClockHistory.Period skew = clocks == null ? null : clocks.skewAt(at.millis());
        if (clocks == null || skew != null) {
            throw new QuorateException(
                            ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                            Progress.time(at) + " cannot be mapped to a timestamp")
                    .withDetail(
                            skew != null
                                    ? skew.explanation()
                                    : "The backup has no clock history. After a stop of its cluster, its times lagged behind the wall clock, so a later state could be restored.")
                    .withHint(
                            "Choose another time, such as that of a backup, or give --time a timestamp, such as a value of txid_current()."
                                    + " By the oracle's clock this time is "
                                    + at.value()
                                    + ".");
        }
    }

    /// The newest chain that covers a timestamp. Damage in other backups does not matter.
    Chain covering(Timestamp at) {
        Check.that((at.value() & 1) == 0, "snapshots are even");
        requireBackup();
        QuorateException broken = null;
        for (StoredBackup backup : usable.reversed()) {
            Manifest manifest = backup.manifest();
            if (at.equals(manifest.at())
                    || (at.isAfter(manifest.since()) && at.isBefore(manifest.at()))) {
                try {
                    return chain(backup, at);
                } catch (QuorateException failure) {
                    // Retention deletes the parent of a backup that overlaps a full one.
                    if (broken == null && fullsWithin(manifest).isEmpty()) {
                        broken = failure;
                    }
                }
            }
        }
        if (broken != null) {
            throw broken;
        }
        String problem = "";
        for (Entry entry : contents.entries().reversed()) {
            problem = entry.problem() == null ? problem : "; " + entry.problem().message();
        }
        throw new QuorateException(
                        ErrorCode.INVALID_PARAMETER_VALUE,
                        "no backup in " + storage + " covers " + Progress.time(at) + problem)
                .withHint(coverage());
    }

    /// A sentence that names the times which the manifests cover.
    String coverage() {
        // The end of each period by its start, and the start of each backup's period by its id.
        NavigableMap<Timestamp, Timestamp> periods = new TreeMap<>();
        Map<Long, Timestamp> starts = new HashMap<>();
        for (StoredBackup backup : usable) {
            Manifest manifest = backup.manifest();
            Timestamp start = startOf(backup, starts);
            if (start != null && backup.kind() != Folder.Kind.CONCURRENT_FULL) {
                starts.put(manifest.id(), start);
                periods.merge(start, manifest.at(), Timestamp::max);
            }
        }
        for (StoredBackup full : concurrentFulls) {
            Timestamp at = full.manifest().at();
            if (periods.headMap(at, true).values().stream().allMatch(at::isAfter)) {
                periods.put(at, at);
            }
        }
        return periods.isEmpty()
                ? "The backups cover no time."
                : periods.entrySet().stream()
                        .map(each -> period(each.getKey(), each.getValue()))
                        .collect(Collectors.joining(", ", "The backups cover ", "."));
    }

    /// Returns where the period that reaches a backup's timestamp starts; null if none reaches it.
    private @Nullable Timestamp startOf(StoredBackup backup, Map<Long, Timestamp> earlierStarts) {
        if (backup.manifest().isFull()) {
            return backup.manifest().at();
        }
        StoredBackup parent = parentOf(backup);
        Timestamp start = parent == null ? null : earlierStarts.get(parent.manifest().id());
        List<StoredBackup> fulls = fullsWithin(backup.manifest());
        return start != null || fulls.isEmpty() ? start : fulls.getFirst().manifest().at();
    }

    private static String period(Timestamp start, Timestamp end) {
        return Progress.time(start) + (start.equals(end) ? "" : " to " + Progress.time(end));
    }

    private Chain chain(StoredBackup last, Timestamp at) {
        List<StoredBackup> chain = new ArrayList<>(List.of(last));
        while (!chain.getLast().manifest().isFull()) {
            StoredBackup earlier = parentOf(chain.getLast());
            for (StoredBackup full : fullsWithin(chain.getLast().manifest())) {
                earlier = full.manifest().at().isAfter(at) ? earlier : full;
            }
            if (earlier == null) {
                throw lackOfParent(chain.getLast());
            }
            chain.add(earlier);
        }
        return new Chain(List.copyOf(chain.reversed()), at);
    }

    /// Returns the concurrent full backups that a backup overlaps, the oldest first.
    private List<StoredBackup> fullsWithin(Manifest manifest) {
        return concurrentFulls.stream().filter(full -> manifest.overlaps(full.manifest())).toList();
    }

    private @Nullable StoredBackup parentOf(StoredBackup child) {
        StoredBackup parent = byId.get(child.manifest().parent());
        if (parent != null) {
            return parent;
        }
        for (StoredBackup each : merged.reversed()) {
            if (each.manifest().reaches(child.manifest())) {
                return each;
            }
        }
        return null;
    }

    /// Blames the nearest unreadable backup before the child, if there is one.
    private QuorateException lackOfParent(StoredBackup child) {
        for (Entry entry : contents.entries().reversed()) {
            if (entry.problem() != null && entry.folder().compareTo(child.files().folder()) < 0) {
                return entry.problem();
            }
        }
        return StoredBackup.damaged(
                child.path(),
                "follows a backup of "
                        + Progress.time(child.manifest().since())
                        + ", which is missing");
    }

    private void requireBackup() {
        if (contents.entries().isEmpty()) {
            throw new QuorateException(
                            ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                            storage + " holds no finished backup")
                    .withHint(
                            "Name the location that was given to quorate backup. Its first backup is a full one, taken without --incremental.");
        }
    }
}

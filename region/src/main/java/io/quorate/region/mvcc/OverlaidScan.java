package io.quorate.region.mvcc;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Trace;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.LockInfo;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.region.api.RowPrograms;
import io.quorate.region.format.LockRecord;
import io.quorate.region.format.WriteRecord;
import io.quorate.region.internal.AttachedKeys;
import io.quorate.region.skip.SkippingCursor;
import io.quorate.region.skip.SkippingSnapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Reads a range forwards for a reader who knows of committed transactions: where their locks still are, these
/// hold the values that he sees. Versions and locks are read a stretch at a time and put together by their keys.
final class OverlaidScan {
    private static final int KEYS_PER_STRETCH = 1_024;

    private final SkippingSnapshot snapshot;
    private final KeyRange range;
    private final ReadView view;
    private final RangeScan versions;

    /// What there is at a key.
    ///
    /// @param value null where there is no row, or it cannot be known for the lock
    private record Place(ByteSlice key, @Nullable ByteSlice value, @Nullable LockInfo blocking) {}

    /// All places up to `behind`, in order; that is null at the end of the range.
    private record Stretch(List<Place> places, @Nullable ByteSlice behind) {}

    /// @param versions over the same range
    OverlaidScan(SkippingSnapshot snapshot, KeyRange range, ReadView view, RangeScan versions) {
        this.snapshot = snapshot;
        this.range = range;
        this.view = view;
        this.versions = versions;
    }

    /// As [RangeScan#scan].
    RangeScan.Page page(int limit, int bytesMax) {
        List<KeyValue> rows = new ArrayList<>();
        long bytes = 0;
        ByteSlice at = range.start();
        // Stretches grow: where few keys have a row, each would otherwise cost a cursor over the
        // locks.
        for (int keys = Math.min(limit, KEYS_PER_STRETCH);
                at != null;
                keys = Math.min(2 * keys, KEYS_PER_STRETCH)) {
            Stretch stretch = stretch(at, keys);
            for (Place place : stretch.places()) {
                if (place.blocking() != null) {
                    return new RangeScan.Page(place.blocking(), List.of(), null);
                }
                ByteSlice value = place.value();
                if (value != null) {
                    rows.add(new KeyValue(place.key(), value));
                    bytes += place.key().length() + value.length();
                }
                if (rows.size() == limit || bytes >= bytesMax) {
                    return new RangeScan.Page(null, rows, place.key().successor());
                }
            }
            at = stretch.behind();
        }
        return new RangeScan.Page(null, rows, null);
    }

    /// As [FillingScan#feed], but caches nothing.
    ProgramFeed.Fed feed(int keysMax, RowPrograms.Run run, BooleanSupplier hasTime) {
        int keys = 0;
        ByteSlice at = range.start();
        boolean isInTime = true;
        while (at != null && isInTime && keys < keysMax) {
            long bytes = 0;
            Stretch stretch = stretch(at, Math.min(keysMax - keys, KEYS_PER_STRETCH));
            for (Place place : stretch.places()) {
                if (place.blocking() != null) {
                    return new ProgramFeed.Fed(place.blocking(), null, keysMax);
                }
                ByteSlice value = place.value();
                Trace.current().addKeysRead(1);
                if (value != null && !run.take(place.key(), value)) {
                    return new ProgramFeed.Fed(null, place.key().successor(), keysMax);
                }
                bytes += value == null ? 0 : value.length();
            }
            keys += stretch.places().size() + (int) (bytes / ProgramFeed.BYTES_PER_KEY);
            at = stretch.behind();
            isInTime = hasTime.getAsBoolean();
        }
        return new ProgramFeed.Fed(null, at, keys);
    }

    /// @param keysMax how many keys with versions it has, and how many with locks, at most
    private Stretch stretch(ByteSlice from, int keysMax) {
        List<Place> changed = new ArrayList<>();
        ByteSlice behind =
                versions.look(
                        from, keysMax, (key, value) -> changed.add(new Place(key, value, null)));
        List<Place> locked = new ArrayList<>();
        try (SkippingCursor locks =
                snapshot.locks(new KeyRange(from, behind == null ? range.end() : behind), false)) {
            for (locks.begin(); locks.valid(); locks.passLock()) {
                if (locked.size() == keysMax) {
                    behind = locks.key();
                    break;
                }
                LockRecord lock = view.lockToJudge(locks.key(), locks.value());
                if (view.isBlockedBy(locks.key(), lock)) {
                    locked.add(new Place(locks.key(), null, lock.info(locks.key())));
                } else if (view.seesThrough(locks.key(), lock)
                        && !AttachedKeys.isAttached(locks.key())) {
                    locked.add(
                            new Place(
                                    locks.key(),
                                    snapshot.engine()
                                            .value(locks.key(), WriteRecord.committing(lock)),
                                    null));
                }
            }
        }
        return new Stretch(merged(changed, locked, behind), behind);
    }

    /// By their keys; a lock hides the versions of its key.
    private static List<Place> merged(
            List<Place> changed, List<Place> locked, @Nullable ByteSlice behind) {
        if (locked.isEmpty()) {
            return changed;
        }
        List<Place> all = new ArrayList<>(changed.size() + locked.size());
        int next = 0;
        for (Place place : changed) {
            if (behind != null && place.key().compareTo(behind) >= 0) {
                break;
            }
            while (next < locked.size() && locked.get(next).key().compareTo(place.key()) < 0) {
                all.add(locked.get(next++));
            }
            if (next == locked.size() || !locked.get(next).key().equals(place.key())) {
                all.add(place);
            }
        }
        all.addAll(locked.subList(next, locked.size()));
        return all;
    }
}

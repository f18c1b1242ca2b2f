package io.quorate.region.internal.recovery;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.format.FamilyRanges;
import io.quorate.region.format.LockRecord;
import io.quorate.region.format.VersionKey;
import io.quorate.region.replica.RegionReplay.Replayed;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// A range of keys that becomes one region, and the newest replica of it that survives.
///
/// @param source null if no replica survives
/// @param complete the source has all versions up to this timestamp, or their locks; zero if that is unknown
record Piece(KeyRange range, @Nullable Source source, Timestamp complete) {
    /// Of two replicas that share a key, the one with newer borders has the later data. With the same borders they are of
    /// one group, and compare as in an election.
    private static final Comparator<Replayed> AGE =
            Comparator.<Replayed>comparingLong(replica -> replica.region().epoch().version())
                    .thenComparingLong(Replayed::term)
                    .thenComparingLong(Replayed::index);

    record Source(SurvivingStore store, Replayed replica, EngineSnapshot data) {}

    /// Covers all keys, in order.
    static List<Piece> choose(List<SurvivingStore> stores) {
        TreeSet<ByteSlice> borders = new TreeSet<>(Set.of(ByteSlice.EMPTY));
        for (SurvivingStore store : stores) {
            for (Replayed replica : store.replicas()) {
                KeyRange range = replica.region().range();
                borders.add(range.start());
                Optional.ofNullable(range.end()).ifPresent(borders::add);
            }
        }
        List<Piece> pieces = new ArrayList<>();
        for (ByteSlice start : borders) {
            Piece next = newest(new KeyRange(start, borders.higher(start)), stores);
            if (!pieces.isEmpty() && Objects.equals(pieces.getLast().source, next.source)) {
                Piece last = pieces.removeLast();
                next =
                        new Piece(
                                new KeyRange(last.range.start(), next.range.end()),
                                next.source,
                                Timestamp.min(last.complete, next.complete));
            }
            pieces.add(next);
        }
        return pieces;
    }

    /// Visits the stored keys and values of the part that lies in a range.
    void forEach(Family family, KeyRange within, BiConsumer<ByteSlice, ByteSlice> visitor) {
        KeyRange common = range.intersect(within);
        if (source != null && !common.isEmpty()) {
            FamilyRanges.forEach(source.data, family, common, visitor);
        }
    }

    /// Visits the prewritten locks. Pessimistic ones change nothing, and end with their nodes.
    void forEachLock(KeyRange within, BiConsumer<ByteSlice, LockRecord> visitor) {
        forEach(
                Family.LOCK,
                within,
                (key, value) -> {
                    for (LockRecord lock : LockRecord.decodeAll(value)) {
                        if (!lock.isPessimistic()) {
                            visitor.accept(key, lock);
                        }
                    }
                });
    }

    /// Whether a transaction has prewritten the key, or has its record at that timestamp.
    boolean hasChange(ByteSlice key, Timestamp start, @Nullable Timestamp commit) {
        if (source == null) {
            return false;
        }
        if (commit != null
                && source.data.get(Family.WRITE, VersionKey.encode(key, commit)) != null) {
            return true;
        }
        ByteSlice locks = source.data.get(Family.LOCK, key);
        return locks != null
                && LockRecord.decodeAll(locks).stream()
                        .anyMatch(lock -> !lock.isPessimistic() && lock.start().equals(start));
    }

    /// What a PUT wrote.
    ByteSlice valueOf(ByteSlice key, Timestamp start, @Nullable ByteSlice shortValue) {
        ByteSlice value =
                shortValue != null || source == null
                        ? shortValue
                        : source.data.get(Family.DEFAULT, VersionKey.encode(key, start));
        if (value == null) {
            throw new QuorateException(
                    ErrorCode.DATA_CORRUPTED, "the value of the key " + key + " is missing");
        }
        return value;
    }

    /// The newest replica has all that an older one has, so the best of their closed timestamps holds for it.
    private static Piece newest(KeyRange range, List<SurvivingStore> stores) {
        Source best = null;
        Timestamp complete = Timestamp.ZERO;
        for (SurvivingStore store : stores) {
            Replayed replica = store.replicaOf(range.start());
            if (replica == null) {
                continue;
            }
            if (best == null || AGE.compare(replica, best.replica) > 0) {
                best = new Source(store, replica, store.data());
            }
            if (replica.isIntact()) {
                complete = Timestamp.max(complete, store.closed().lowestIn(range));
            }
        }
        return new Piece(range, best, complete);
    }
}

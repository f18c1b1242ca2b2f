package io.quorate.region.expiry;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.EngineSnapshot.Cursor;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.format.LockRecord;
import io.quorate.region.internal.CollectionSurvey;
import io.quorate.region.replica.RegionReplica;
import io.quorate.region.replica.RegionReplica.Idle;
import io.quorate.region.replica.ReplicaContext;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;

/// Raises the safe point of all regions that a store leads, without a log entry, and finds those
/// that have no older lock. It wakes no group. For any thread.
///
/// A region is reported only if none of these can have, or later bring, an older lock:
///
/// | Source | Why it cannot |
/// |---|---|
/// | A later command of this leader | The store's safe point is raised first, and refuses it |
/// | A command under way | It holds latches, or its entry is in the log's tail, and the region has neither |
/// | Another leader, now or before | This one has its lease, and has applied all that is committed |
/// | A later leader, also of a part after a split | It learns the stored safe point first |
/// | The leader of a merge's target | It draws a timestamp after the freeze, and this region is not frozen |
/// | The leader's memory, or the engine | Both are searched, in the order in which a lock moves |
///
/// The collector visits all other regions, and fences them through their logs.
///
/// @param replicas a live view
public record StoreFence(ReplicaContext context, Collection<RegionReplica> replicas) {
    /// A region with more locks is being written, and is left to the collector's visit.
    private static final int LOCKS_MAX = 1_024;

    /// @param safePoint is stored in the oracle's group
    public CollectionSurvey raise(Timestamp safePoint) {
        CollectionSurvey survey = new CollectionSurvey(new ArrayList<>(), new ArrayList<>());
        context.oracle().learnSafePoint(safePoint);
        List<Idle> regions =
                replicas.stream()
                        .map(replica -> replica.idleAbove(safePoint))
                        .filter(Objects::nonNull)
                        .sorted(Comparator.comparing(region -> region.range().start()))
                        .toList();
        try (EngineSnapshot snapshot = context.engine().snapshot();
                Cursor locks = snapshot.cursor(Family.LOCK, ByteSlice.EMPTY, null)) {
            // Regions that are unchanged do not overlap, so the cursor only moves forward.
            List<Idle> unchanged =
                    regions.stream().filter(each -> each.isUnchanged().getAsBoolean()).toList();
            locks.seekToFirst();
            for (Idle region : unchanged) {
                if (isLockFree(locks, region.range(), safePoint)) {
                    append(survey.lockFree(), region.range());
                    if (!region.hasGarbage()) {
                        append(survey.clean(), region.range());
                    }
                }
            }
        }
        return survey;
    }

    private static boolean isLockFree(Cursor locks, KeyRange range, Timestamp safePoint) {
        if (locks.valid() && locks.key().compareTo(range.start()) < 0) {
            locks.seek(range.start());
        }
        for (int seen = 0; locks.valid() && range.contains(locks.key()); locks.next()) {
            if (++seen > LOCKS_MAX
                    || LockRecord.decodeAll(locks.value()).stream()
                            .anyMatch(lock -> lock.start().isBefore(safePoint))) {
                return false;
            }
        }
        return true;
    }

    private static void append(List<KeyRange> ranges, KeyRange next) {
        boolean continues = !ranges.isEmpty() && next.start().equals(ranges.getLast().end());
        ranges.add(continues ? new KeyRange(ranges.removeLast().start(), next.end()) : next);
    }
}

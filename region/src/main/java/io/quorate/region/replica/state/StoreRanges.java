package io.quorate.region.replica.state;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Clock;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionDescriptor;
import io.quorate.region.api.RegionId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Which replica of a store owns which keys of the engine, with O(log n) lookup. Owned ranges never overlap.
///
/// A range is owned from the moment its descriptor is in the engine, whether or not its replica is open. A snapshot
/// reserves its range while it is in transit: otherwise a region from before a split and its child could both be
/// accepted, and one would overwrite the other. Reservations never overlap each other, and overlap only those owners that
/// the snapshot replaces.
public final class StoreRanges {
    /// A reservation is renewed when its snapshot has arrived, and is kept from when Raft accepts that.
    private static final long RESERVED_NANOS = 30_000_000_000L;

    private final Clock clock;
    private final Runnable flush;
    private final Predicate<RegionId> isInstalling;
    private final ReentrantLock lock = new ReentrantLock();

    /// Guarded by `lock`, as all below.
    private final TreeMap<ByteSlice, Owner> byStart = new TreeMap<>();

    private final Map<RegionId, Owner> byId = new HashMap<>();
    private final Map<RegionId, Reservation> reservations = new TreeMap<>();

    /// How often keys were given up, and how many of those changes are known to be durable.
    private long releases;

    private long durableReleases;

    private record Owner(RegionId region, KeyRange range) {}

    private record Reservation(KeyRange range, long version, long untilNanos) {}

    /// @param flush makes the engine durable
    /// @param isInstalling whether Raft has accepted a snapshot for a region and not installed it yet
    public StoreRanges(Clock clock, Runnable flush, Predicate<RegionId> isInstalling) {
        this.clock = clock;
        this.flush = flush;
        this.isInstalling = isInstalling;
    }

    /// The owners of keys in a range, in key order.
    public List<RegionId> in(KeyRange range) {
        lock.lock();
        try {
            return owners(range);
        } finally {
            lock.unlock();
        }
    }

    /// Records the ranges that the engine now has for these regions. A region that shrinks comes first.
    public void own(List<RegionDescriptor> regions) {
        own(regions, List.of());
    }

    /// As [#own(List)], in one step with the release of the regions that they took over.
    public void own(List<RegionDescriptor> regions, List<RegionId> merged) {
        lock.lock();
        try {
            merged.forEach(this::release);
            for (RegionDescriptor region : regions) {
                put(region.id(), region.range());
                endReservation(region.id(), region.epoch().version() - 1);
            }
        } finally {
            lock.unlock();
        }
    }

    /// A snapshot is about to be written. What its region owned before stays its own until [#endInstall].
    public void beginInstall(RegionDescriptor region) {
        lock.lock();
        try {
            Owner before = byId.get(region.id());
            put(
                    region.id(),
                    before == null ? region.range() : wider(before.range(), region.range()));
        } finally {
            lock.unlock();
        }
    }

    public void endInstall(RegionDescriptor region) {
        lock.lock();
        try {
            put(region.id(), region.range());
            endReservation(region.id(), region.epoch().version());
        } finally {
            lock.unlock();
        }
    }

    /// Whether a snapshot of the region may be on its way in.
    boolean isReserved(RegionId region) {
        lock.lock();
        try {
            expireReservations();
            return reservations.containsKey(region);
        } finally {
            lock.unlock();
        }
    }

    /// Whether a snapshot of a third region may be on its way to the keys of a merge's source.
    boolean isReservedByOthers(RegionDescriptor source, RegionId target) {
        lock.lock();
        try {
            return reservers(source.range()).stream()
                    .anyMatch(id -> !id.equals(source.id()) && !id.equals(target));
        } finally {
            lock.unlock();
        }
    }

    /// The engine has no descriptor of the region any more.
    public void release(RegionId region) {
        lock.lock();
        try {
            reservations.remove(region);
            remove(region);
        } finally {
            lock.unlock();
        }
    }

    /// Reserves the range of a snapshot. Returns the region that is in the way; null on success. Then no crash
    /// brings back an earlier owner of these keys.
    ///
    /// @param yields whether the snapshot may replace that owner
    public @Nullable RegionId reserve(RegionDescriptor offered, Predicate<RegionId> yields) {
        long seenReleases;
        lock.lock();
        try {
            RegionId obstacle = obstacle(offered, yields);
            if (obstacle != null) {
                return obstacle;
            }
            // An earlier snapshot of the region may still be installed.
            Reservation renewed =
                    new Reservation(
                            offered.range(),
                            offered.epoch().version(),
                            clock.nanos() + RESERVED_NANOS);
            reservations.merge(
                    offered.id(),
                    renewed,
                    (earlier, _) ->
                            new Reservation(
                                    wider(earlier.range(), renewed.range()),
                                    Math.max(earlier.version(), renewed.version()),
                                    renewed.untilNanos()));
            if (releases == durableReleases) {
                return null;
            }
            seenReleases = releases;
        } finally {
            lock.unlock();
        }
        flush.run();
        lock.lock();
        try {
            durableReleases = Math.max(durableReleases, seenReleases);
            return null;
        } finally {
            lock.unlock();
        }
    }

    private @Nullable RegionId obstacle(RegionDescriptor offered, Predicate<RegionId> yields) {
        for (RegionId other : reservers(offered.range())) {
            if (!other.equals(offered.id())) {
                return other;
            }
        }
        for (RegionId other : owners(offered.range())) {
            if (!other.equals(offered.id()) && !yields.test(other)) {
                return other;
            }
        }
        return null;
    }

    private List<RegionId> reservers(KeyRange range) {
        expireReservations();
        return reservations.entrySet().stream()
                .filter(each -> !each.getValue().range().intersect(range).isEmpty())
                .map(Map.Entry::getKey)
                .toList();
    }

    private void expireReservations() {
        long now = clock.nanos();
        reservations
                .entrySet()
                .removeIf(each ->
                        each.getValue().untilNanos() - now < 0
                                && !isInstalling.test(each.getKey()));
    }

    private void endReservation(RegionId region, long upToVersion) {
        reservations.computeIfPresent(
                region, (_, reserved) -> reserved.version() <= upToVersion ? null : reserved);
    }

    /// Of two ranges of one region, which have the same start.
    private static KeyRange wider(KeyRange one, KeyRange other) {
        return one.intersect(other).equals(other) ? one : other;
    }

    private void put(RegionId region, KeyRange range) {
        Owner owner = new Owner(region, range);
        if (owner.equals(byId.get(region))) {
            return;
        }
        remove(region);
        List<RegionId> others = owners(range);
        Check.that(
                others.isEmpty(), "regions of a store never overlap: %s", List.of(owner, others));
        byId.put(region, owner);
        byStart.put(range.start(), owner);
    }

    private void remove(RegionId region) {
        Owner owner = byId.remove(region);
        if (owner != null) {
            byStart.remove(owner.range().start());
            releases++;
        }
    }

    private List<RegionId> owners(KeyRange range) {
        List<RegionId> found = new ArrayList<>();
        ByteSlice first = byStart.floorKey(range.start());
        for (Owner owner : byStart.tailMap(first == null ? range.start() : first, true).values()) {
            if (!owner.range().intersect(range).isEmpty()) {
                found.add(owner.region());
            } else if (owner.range().start().compareTo(range.start()) > 0) {
                break;
            }
        }
        return found;
    }
}

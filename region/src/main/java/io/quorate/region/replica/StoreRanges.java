package io.quorate.region.replica;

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
/// accepted, and one would overwrite the other.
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

    private record Reservation(KeyRange range, long untilNanos) {}

    /// @param flush makes the engine durable
    /// @param isInstalling whether Raft has accepted a snapshot for a region that owns nothing yet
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
        lock.lock();
        try {
            regions.forEach(this::put);
        } finally {
            lock.unlock();
        }
    }

    /// A snapshot is about to be written. What its region owned before stays its own until [#own].
    void beginInstall(RegionDescriptor region) {
        lock.lock();
        try {
            if (!byId.containsKey(region.id())) {
                put(region);
            }
        } finally {
            lock.unlock();
        }
    }

    /// The engine has no descriptor of the region any more.
    public void release(RegionId region) {
        lock.lock();
        try {
            remove(region);
        } finally {
            lock.unlock();
        }
    }

    /// Reserves the range of a snapshot. Returns the region that is in the way; null on success. Then no crash
    /// brings back an earlier owner of these keys.
    @Nullable RegionId reserve(RegionDescriptor offered) {
        long seenReleases;
        lock.lock();
        try {
            RegionId obstacle = obstacle(offered);
            if (obstacle != null) {
                return obstacle;
            }
            if (!byId.containsKey(offered.id())) {
                // An earlier, wider snapshot of the region may still be installed.
                Reservation earlier = reservations.get(offered.id());
                KeyRange range =
                        earlier != null
                                        && earlier.range()
                                                .intersect(offered.range())
                                                .equals(offered.range())
                                ? earlier.range()
                                : offered.range();
                reservations.put(
                        offered.id(), new Reservation(range, clock.nanos() + RESERVED_NANOS));
            }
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

    private @Nullable RegionId obstacle(RegionDescriptor offered) {
        long now = clock.nanos();
        reservations
                .entrySet()
                .removeIf(each ->
                        each.getValue().untilNanos() - now < 0
                                && !isInstalling.test(each.getKey()));
        List<RegionId> others = owners(offered.range());
        reservations.forEach((region, reserved) -> {
            if (!reserved.range().intersect(offered.range()).isEmpty()) {
                others.add(region);
            }
        });
        return others.stream()
                .filter(region -> !region.equals(offered.id()))
                .findFirst()
                .orElse(null);
    }

    private void put(RegionDescriptor region) {
        Owner owner = new Owner(region.id(), region.range());
        if (owner.equals(byId.get(region.id()))) {
            return;
        }
        remove(region.id());
        List<RegionId> others = owners(region.range());
        Check.that(
                others.isEmpty(), "regions of a store never overlap: %s", List.of(region, others));
        byId.put(region.id(), owner);
        byStart.put(region.range().start(), owner);
    }

    private void remove(RegionId region) {
        reservations.remove(region);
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

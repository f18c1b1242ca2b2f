package io.quorate.region.route;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.NodeId;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionDescriptor;
import io.quorate.region.api.RegionEpoch;
import io.quorate.region.api.RegionLocation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// What this node knows of where the regions are. It may be out of date, and then a store says so;
/// it never goes back: where two descriptors overlap, the one with the higher epoch is the newer.
public final class RouteCache {
    private final ReentrantLock lock = new ReentrantLock();

    /// By start key, without overlaps. Changed under `lock`; every request reads it, without.
    private final NavigableMap<ByteSlice, RegionLocation> routes = new ConcurrentSkipListMap<>();

    /// The region that holds the key; null if unknown.
    public @Nullable RegionLocation find(ByteSlice key) {
        RegionLocation found = holderOf(key);
        if (found != null) {
            return found;
        }
        // It may be between the old descriptor and the new one.
        lock.lock();
        try {
            return holderOf(key);
        } finally {
            lock.unlock();
        }
    }

    private @Nullable RegionLocation holderOf(ByteSlice key) {
        Map.Entry<ByteSlice, RegionLocation> entry = routes.floorEntry(key);
        return entry != null && entry.getValue().region().range().contains(key)
                ? entry.getValue()
                : null;
    }

    /// The known region that starts last before `end` (null: the last of all); null if there is none.
    public @Nullable RegionLocation lastBefore(@Nullable ByteSlice end) {
        Map.Entry<ByteSlice, RegionLocation> entry =
                end == null ? routes.lastEntry() : routes.lowerEntry(end);
        return entry == null ? null : entry.getValue();
    }

    /// Takes over what is not older than what is known. A null leader leaves the known one.
    public void learn(RegionDescriptor region, @Nullable NodeId leader) {
        put(region, leader, true);
    }

    /// As [#learn], for second-hand answers: they do not replace the leader of a known epoch.
    void learnIfNewer(RegionLocation location) {
        put(location.region(), location.leader(), false);
    }

    private void put(RegionDescriptor region, @Nullable NodeId leader, boolean replacesEqual) {
        if (region.range().isEmpty()) {
            // A replica that waits for its snapshot.
            return;
        }
        lock.lock();
        try {
            NodeId newLeader = leader;
            List<ByteSlice> replaced = new ArrayList<>();
            for (RegionLocation known : overlapping(region.range(), Integer.MAX_VALUE)) {
                RegionEpoch epoch = known.region().epoch();
                if (epoch.isAfter(region.epoch())
                        || (!replacesEqual && epoch.equals(region.epoch()))) {
                    return;
                }
                if (newLeader == null && known.region().id().equals(region.id())) {
                    newLeader = known.leader();
                }
                replaced.add(known.region().range().start());
            }
            replaced.forEach(routes::remove);
            routes.put(region.range().start(), new RegionLocation(region, newLeader));
        } finally {
            lock.unlock();
        }
    }

    /// Someone said who leads the region; null: not the one we thought.
    public void learnLeader(RegionDescriptor region, @Nullable NodeId leader) {
        lock.lock();
        try {
            RegionLocation known = routes.get(region.range().start());
            if (known != null && known.region().id().equals(region.id())) {
                routes.put(region.range().start(), new RegionLocation(known.region(), leader));
            }
        } finally {
            lock.unlock();
        }
    }

    /// The first known regions that meet a range, in key order.
    List<RegionLocation> overlapping(KeyRange range, int limit) {
        List<RegionLocation> found = new ArrayList<>();
        Map.Entry<ByteSlice, RegionLocation> at = routes.floorEntry(range.start());
        if (at == null) {
            at = routes.ceilingEntry(range.start());
        }
        while (at != null
                && found.size() < limit
                && (range.end() == null || at.getKey().compareTo(range.end()) < 0)) {
            if (!at.getValue().region().range().intersect(range).isEmpty()) {
                found.add(at.getValue());
            }
            at = routes.higherEntry(at.getKey());
        }
        return found;
    }
}

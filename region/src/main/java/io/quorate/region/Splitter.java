package io.quorate.region;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.error.QuorateException;
import io.quorate.raftstore.RaftStore;
import io.quorate.raftstore.api.GroupFeed;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.api.KeySpan;
import io.quorate.raftstore.api.MemberChange;
import io.quorate.raftstore.api.ProposeResult;
import io.quorate.raftstore.api.RaftGroup;
import io.quorate.raftstore.internal.PlacementRules;
import io.quorate.region.api.KeyGroups;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionDescriptor;
import io.quorate.region.api.RegionId;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.internal.AttachedKeys;
import io.quorate.region.merge.ReshapeRequest;
import io.quorate.region.replica.RegionReplica;
import io.quorate.region.split.ScatterTargets;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Splits the regions that a store leads when they are too large, or too busy for one node. One thread runs the rounds.
final class Splitter {
    private static final Logger log = LoggerFactory.getLogger(Splitter.class);
    private static final long SPLIT_NANOS = 5_000_000_000L;

    /// Only a region below this part of the maximum size is scattered.
    private static final int SCATTERED_SHARE = 16;

    private final Env env;
    private final RaftStore groups;
    private final Map<RegionId, RegionReplica> replicas;
    private final RegionManagement management;
    private final KeyGroups keyGroups;
    private final GroupFeed.Reader changes;
    private final GroupFeed.Reader requests;

    /// The replicas that have load, or have not led for long enough to tell.
    private final Map<RegionId, RegionReplica> loaded = new LinkedHashMap<>();

    /// The regions that changed since their size was last found in order.
    private final SortedSet<RegionId> unmeasured = new TreeSet<>();

    private long lastRoundNanos;

    /// @param replicas a live view
    Splitter(
            Env env,
            RaftStore groups,
            Map<RegionId, RegionReplica> replicas,
            RegionManagement management,
            KeyGroups keyGroups) {
        this.keyGroups = keyGroups;
        this.env = env;
        this.groups = groups;
        changes = groups.changes().reader();
        requests = groups.requests().reader();
        this.replicas = replicas;
        this.management = management;
        lastRoundNanos = env.clock().nanos();
    }

    void round() {
        for (GroupId group : changes.take()) {
            RegionId id = new RegionId(group.value());
            loaded.compute(id, (_, _) -> replicas.get(id));
            unmeasured.add(id);
        }
        requests.take()
                .forEach(group ->
                        loaded.computeIfAbsent(new RegionId(group.value()), replicas::get));
        try {
            splitByLoad();
            splitBySize();
        } catch (QuorateException error) {
            log.info("regions are split later why={}", error.message());
        }
    }

    /// Answers [ReshapeRequest.Split], on any thread. The ids are drawn here, so that no repeated request can bring back
    /// a region that was merged away.
    boolean split(ReshapeRequest.Split request) {
        RegionReplica replica = replicas.get(request.region().region());
        if (replica == null || !replica.isLeading()) {
            return false;
        }
        int count = request.at().size();
        try {
            List<RegionId> ids =
                    RegionId.sequence(management.allocateIds().applyAsLong(count), count);
            return replica.splitAutomatically(
                    new RegionRequest.Split(request.region(), request.at(), ids), SPLIT_NANOS);
        } catch (QuorateException noIds) {
            log.info(
                    "region is split later region={} why={}",
                    request.region().region(),
                    noIds.message());
            return false;
        }
    }

    /// Splits where placement asks for it, on any thread. Keys that the region no longer has inside are left out.
    void splitForPlacement(RegionReplica replica, List<ByteSlice> keys) {
        RegionDescriptor region = replica.descriptor();
        KeyRange range = region.range();
        List<ByteSlice> inside =
                keys.stream()
                        .filter(key -> range.contains(key) && !key.equals(range.start()))
                        .toList();
        if (!inside.isEmpty()) {
            split(region, inside, "placement");
        }
    }

    /// Answers [ReshapeRequest.Scatter]. It adds a learner, which placement then swaps for the fullest follower.
    boolean scatter(RegionId region) {
        RegionReplica replica = replicas.get(region);
        RaftGroup group = groups.group(region.group());
        if (replica == null || group == null || !replica.isLeading()) {
            return false;
        }
        KeyRange range = replica.descriptor().range();
        KeySpan keys = new KeySpan(range.start(), range.end());
        PlacementRules rules = groups.regionPlacement().rules();
        if (rules == null) {
            return true;
        }
        NodeId target =
                ScatterTargets.choose(
                        groups.nodes(),
                        node ->
                                groups.takesSpareReplicas(node.id())
                                        && rules.admits(keys, node.zone()),
                        group.status().members(),
                        env.node(),
                        env.random());
        long smallBytes = management.split().regionBytesMax() / SCATTERED_SHARE;
        if (target == null
                || replica.size().bytes(() -> replica.descriptor().range(), smallBytes)
                        >= smallBytes) {
            return true;
        }
        boolean isAdded =
                replica.changeMembers(MemberChange.addLearner(target), SPLIT_NANOS)
                        instanceof ProposeResult.Applied;
        if (isAdded) {
            log.info("scatter region={} to={}", region, target);
        }
        return isAdded;
    }

    private void splitByLoad() {
        long now = env.clock().nanos();
        long nanos = now - lastRoundNanos;
        lastRoundNanos = now;
        Map<RegionDescriptor, ByteSlice> hot = new LinkedHashMap<>();
        for (Iterator<RegionReplica> each = loaded.values().iterator(); each.hasNext(); ) {
            RegionReplica replica = each.next();
            RegionDescriptor region = replica.descriptor();
            // With one replica the load has nowhere to go.
            long limit =
                    region.replicas().size() > 1 ? management.split().requestsPerSecondMax() : 0;
            ByteSlice key = replica.load().endRound(nanos, limit, keyGroups, env.metrics().keys());
            if (replica.load()
                    .countIdleness(replica.isLeading(), management.split().idlePerSecondMax())) {
                each.remove();
            }
            // Placement cuts co-located keys itself, in all members at once.
            if (key != null
                    && !groups.regionPlacement().isColocated(new KeySpan(key, key.successor()))
                    && groups.wouldSpread(region.id().group())) {
                ByteSlice owner = AttachedKeys.ownerOf(key);
                if (owner.compareTo(region.range().start()) > 0) {
                    hot.put(region, owner);
                }
            }
        }
        hot.forEach((region, key) -> split(region, List.of(key), "load"));
    }

    private void splitBySize() {
        for (Iterator<RegionId> each = unmeasured.iterator(); each.hasNext(); ) {
            Cancellation.check();
            RegionReplica replica = replicas.get(each.next());
            if (replica == null || !replica.isLeading() || !splitIfLarge(replica)) {
                each.remove();
            }
        }
    }

    /// Returns whether the region was too large.
    private boolean splitIfLarge(RegionReplica replica) {
        RegionDescriptor region = replica.descriptor();
        List<ByteSlice> keys =
                replica.size()
                        .splitKeys(
                                () -> replica.descriptor().range(),
                                management.split().regionBytesMax(),
                                keyGroups);
        if (!keys.isEmpty()) {
            replica.load().peakSize().note(management.split().regionBytesMax());
            split(region, keys, "size");
        }
        return !keys.isEmpty();
    }

    /// A split that is refused, because the region changed meanwhile, is found necessary again.
    private void split(RegionDescriptor region, List<ByteSlice> keys, String reason) {
        if (split(new ReshapeRequest.Split(RegionLeaders.headerOf(region), keys))) {
            env.metrics().counter("quorate_region_" + reason + "_splits_total").increment();
            log.info("split region={} by={} new={}", region.id(), reason, keys.size());
        }
    }
}

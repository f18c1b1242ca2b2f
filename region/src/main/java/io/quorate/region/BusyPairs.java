package io.quorate.region;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Clock;
import io.quorate.raftstore.api.GroupFeed;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.internal.RegionPlacement;
import io.quorate.region.api.MergePolicy;
import io.quorate.region.api.RegionDescriptor;
import io.quorate.region.api.RegionId;
import io.quorate.region.api.StorageEngine;
import io.quorate.region.replica.RegionReplica;
import io.quorate.region.replica.ReplicaContext;
import io.quorate.region.split.CommitSample;
import io.quorate.region.split.PeakSize;
import io.quorate.region.split.RegionSize;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Finds the neighbours that a store leads and that commit together, so that they merge although
/// they are busy. It decides at the end of each period, by that period's commits. Owned by the
/// thread of the [Merger].
///
/// No split undoes such a merge under a steady load:
///
/// - A split by load needs a node that is short of capacity, and few commits across the boundary.
///   A pair needs the opposite of both.
/// - A split by size counts old versions. So does a pair's size, which is the sum of the regions'
///   peaks over [SplitConfig#mergeIdleNanos], and must stay a quarter below the limit.
final class BusyPairs {
    private static final int PERIODS_PER_IDLE_TIME = 10;
    private static final int ROUNDS_PER_PERIOD_MIN = 10;

    /// The fewest commits in a period by which a pair is judged. Above that, one a second is needed.
    private static final int COMMITS_MIN = 10;

    private static final long NANOS_PER_SECOND = 1_000_000_000L;

    private final Clock clock;
    private final StorageEngine engine;
    private final RegionPlacement placement;
    private final GroupFeed.Reader requests;
    private final Map<RegionId, RegionReplica> replicas;
    private final SplitConfig config;
    private final long periodNanos;
    private final int commitsMin;

    /// The pairs of the last period, by their left regions.
    private final Map<RegionId, Pair> pairs = new HashMap<>();

    private long periodBeganNanos;

    /// Whether the node was short of capacity in a round of this period.
    private boolean wasShort;

    private record Pair(RegionDescriptor target, RegionDescriptor source) {}

    /// A region that is led here, with its commits of one period.
    private record Sampled(RegionReplica replica, RegionDescriptor region, CommitSample commits) {}

    /// @param replicas a live view
    BusyPairs(ReplicaContext context, Map<RegionId, RegionReplica> replicas, SplitConfig config) {
        clock = context.env().clock();
        engine = context.engine();
        placement = context.groups().regionPlacement();
        requests = context.groups().requests().reader();
        this.replicas = replicas;
        this.config = config;
        periodNanos =
                Math.max(
                        config.mergeIdleNanos() / PERIODS_PER_IDLE_TIME,
                        ROUNDS_PER_PERIOD_MIN * config.roundNanos());
        commitsMin = Math.clamp(periodNanos / NANOS_PER_SECOND, COMMITS_MIN, CommitSample.SIZE_MAX);
        periodBeganNanos = clock.nanos();
    }

    /// Updates the pairs, and returns the left regions of those that it has found or given up.
    Set<RegionId> round(MergePolicy policy) {
        wasShort |= placement.leading().isShortOfCapacity();
        boolean endsPeriod = clock.nanos() - periodBeganNanos >= periodNanos;
        if (!endsPeriod && !wasShort) {
            return Set.of();
        }
        Set<RegionId> changed = new TreeSet<>(pairs.keySet());
        pairs.clear();
        if (endsPeriod) {
            findPairs(policy);
            changed.addAll(pairs.keySet());
            periodBeganNanos = clock.nanos();
            wasShort = false;
        }
        return changed;
    }

    /// Whether a region is to take over its right neighbour.
    boolean isTarget(RegionId region) {
        return pairs.containsKey(region);
    }

    /// Whether two regions are a pair, and still as they were found. An aborted merge raises the
    /// source's version, so a region is frozen at most once in a period.
    boolean contains(RegionDescriptor target, RegionDescriptor source) {
        Pair pair = pairs.get(target.id());
        return pair != null && isStill(pair.target(), target) && isStill(pair.source(), source);
    }

    private boolean isStill(RegionDescriptor found, RegionDescriptor now) {
        RegionReplica replica = replicas.get(now.id());
        return found.id().equals(now.id())
                && found.epoch().version() == now.epoch().version()
                && replica != null
                && replica.isLeading();
    }

    private void findPairs(MergePolicy policy) {
        Map<ByteSlice, Sampled> byStart = takeSamples();
        for (Sampled left : byStart.values()) {
            Cancellation.check();
            ByteSlice boundary = left.region().range().end();
            Sampled right = boundary == null ? null : byStart.get(boundary);
            if (right == null || !commitTogether(left, right) || !mayJoin(left, right, policy)) {
                continue;
            }
            // Also while the node is short of capacity, so that no peak is missed.
            long bytes = peakBytes(left) + peakBytes(right);
            if (!wasShort && bytes <= config.mergedBytesMax()) {
                pairs.put(left.region().id(), new Pair(left.region(), right.region()));
            }
        }
    }

    /// Ends the period of all regions that got requests, and returns those that are led here.
    private Map<ByteSlice, Sampled> takeSamples() {
        Map<ByteSlice, Sampled> byStart = new TreeMap<>();
        for (GroupId group : requests.take()) {
            RegionReplica replica = replicas.get(new RegionId(group.value()));
            if (replica == null) {
                continue;
            }
            CommitSample commits = replica.load().commits().take();
            if (replica.isLeading()) {
                RegionDescriptor region = replica.descriptor();
                byStart.put(region.range().start(), new Sampled(replica, region, commits));
            }
        }
        return byStart;
    }

    private boolean commitTogether(Sampled left, Sampled right) {
        CommitSample.Overlap overlap = left.commits().overlap(right.commits());
        return overlap.commits() >= commitsMin && overlap.forbidsSplit();
    }

    /// Whether a merge would keep what users have asked for. The merged region is placed as the left one was.
    private boolean mayJoin(Sampled left, Sampled right, MergePolicy policy) {
        Set<GroupId> pinned = placement.leading().pinned();
        return (pinned.contains(left.region().id().group())
                        || !pinned.contains(right.region().id().group()))
                && policy.allows(
                        left.region().range(),
                        right.region().range(),
                        right.replica().mergeState().isManual());
    }

    private long peakBytes(Sampled sampled) {
        PeakSize peak = sampled.replica().load().peakSize();
        peak.note(RegionSize.estimate(engine, sampled.region().range()));
        return peak.within(config.mergeIdleNanos());
    }
}

package io.quorate.region;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Tasks;
import io.quorate.common.error.QuorateException;
import io.quorate.raftstore.api.GroupFeed;
import io.quorate.raftstore.api.KeySpan;
import io.quorate.raftstore.internal.RegionPlacement;
import io.quorate.region.api.MergePolicy;
import io.quorate.region.api.RegionDescriptor;
import io.quorate.region.api.RegionId;
import io.quorate.region.api.RegionStatus;
import io.quorate.region.merge.Neighbour;
import io.quorate.region.replica.RegionReplica;
import io.quorate.region.replica.ReplicaContext;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Decides which of the regions that a store leads take over their right neighbours: small idle ones, and
/// [busy ones that commit together][BusyPairs]. One thread runs the rounds.
final class Merger {
    private static final Logger log = LoggerFactory.getLogger(Merger.class);
    private static final int CHECKS_PER_ROUND = 64;
    private static final long CHECKING_NANOS = 1_000_000_000L;

    /// They run together, so that they share the stores' flushes.
    private static final int MERGES_PER_ROUND = 8;

    /// A pair that does not qualify is checked so many times per idle time.
    private static final int CHECKS_PER_IDLE_TIME = 10;

    private static final int RETRY_ROUNDS_MAX = 3;

    /// A region is small below this share of the size at which it splits.
    private static final double SMALL_SHARE = 0.2;

    private final Env env;
    private final Map<RegionId, RegionReplica> replicas;
    private final RegionLeaders leaders;
    private final Merges merges;
    private final BusyPairs busyPairs;
    private final LongAdder busyMerges;
    private final SplitConfig config;
    private final GroupFeed.Reader changes;
    private final RegionPlacement placement;

    /// The neighbour that placement has allowed a region to take over at its next check.
    private final Map<RegionId, RegionId> permits = new ConcurrentHashMap<>();

    /// The next check of each region that is led here. A running merge postpones its own target only.
    private final Map<RegionId, Turn> turns = new ConcurrentHashMap<>();

    private final Set<Turn> queue =
            new ConcurrentSkipListSet<>(
                    Comparator.comparingLong(Turn::dueNanos).thenComparing(Turn::region));

    /// The permits of this round. Owned by its thread.
    private final Map<RegionId, RegionId> permitted = new HashMap<>();

    private record Turn(RegionId region, long dueNanos) {}

    /// @param replicas a live view
    Merger(
            ReplicaContext context,
            Map<RegionId, RegionReplica> replicas,
            RegionLeaders leaders,
            Merges merges,
            SplitConfig config) {
        env = context.env();
        this.replicas = replicas;
        changes = context.groups().changes().reader();
        placement = context.groups().regionPlacement();
        busyPairs = new BusyPairs(context, replicas, config);
        busyMerges = env.metrics().counter("quorate_region_busy_merges_total");
        this.leaders = leaders;
        this.merges = merges;
        this.config = config;
    }

    /// Answers [Neighbour#SERVICE].
    Optional<Neighbour> describe(long region) {
        RegionReplica replica = replicas.get(new RegionId(region));
        long idleNanos = replica == null ? -1 : idleNanos(replica);
        if (replica == null || idleNanos < 0) {
            return Optional.empty();
        }
        // First, so that a boundary that becomes manual meanwhile makes it stale.
        RegionDescriptor descriptor = replica.descriptor();
        return Optional.of(
                new Neighbour(
                        descriptor, replica.mergeState().isManual(), bytesOf(replica), idleNanos));
    }

    /// For any thread.
    void permit(RegionId target, RegionId source) {
        permits.put(target, source);
    }

    void round(MergePolicy policy) {
        changes.take().forEach(group -> schedule(new RegionId(group.value())));
        permitted.clear();
        for (RegionId id : List.copyOf(permits.keySet())) {
            permitted.put(id, permits.remove(id));
            checkNow(id);
        }
        Set<RegionId> taken = new HashSet<>();
        List<Tasks.Task> running = new ArrayList<>();
        try {
            busyPairs.round(policy).forEach(this::checkNow);
            long beganNanos = env.clock().nanos();
            for (RegionReplica replica : due(beganNanos)) {
                if (running.size() == MERGES_PER_ROUND
                        || env.clock().nanos() - beganNanos > CHECKING_NANOS) {
                    break;
                }
                Runnable merge = check(replica, policy, taken);
                if (merge != null) {
                    running.add(env.tasks().start("merge", Cancellation.shared(env, merge)));
                }
            }
        } catch (QuorateException error) {
            log.info("regions are merged later why={}", error.message());
        } finally {
            running.forEach(Tasks.Task::join);
        }
    }

    /// A region has a turn while it is led here.
    private void schedule(RegionId id) {
        RegionReplica replica = replicas.get(id);
        if (replica == null) {
            cancel(id);
        } else if (!replica.isLeading()) {
            cancel(id);
            replica.seekPartner(null);
        } else if (!turns.containsKey(id)) {
            postpone(replica.descriptor(), 0);
        }
    }

    /// The regions whose turn it is and that are idle or in a busy pair, longest waiting first. The others are postponed until
    /// they can be idle.
    private List<RegionReplica> due(long nowNanos) {
        List<RegionReplica> due = new ArrayList<>();
        for (Turn turn : queue) {
            if (turn.dueNanos() > nowNanos || due.size() == CHECKS_PER_ROUND) {
                break;
            }
            RegionReplica replica = replicas.get(turn.region());
            if (replica == null) {
                continue;
            }
            long idleNanos = idleNanos(replica);
            if (idleNanos >= config.mergeIdleNanos()
                    || (idleNanos >= 0 && busyPairs.isTarget(turn.region()))) {
                due.add(replica);
            } else {
                replica.seekPartner(null);
                postpone(
                        replica.descriptor(),
                        idleNanos < 0 ? 1 : config.mergeIdleNanos() - idleNanos);
            }
        }
        return due;
    }

    /// The merge to run now, if any. Neighbours on different nodes are left to placement first, and
    /// co-located ones need its permit.
    ///
    /// @param taken the regions in this round's merges
    private @Nullable Runnable check(
            RegionReplica replica, MergePolicy policy, Set<RegionId> taken) {
        RegionDescriptor target = replica.descriptor();
        ByteSlice boundary = target.range().end();
        if (boundary == null) {
            checkLater(target);
            return null;
        }
        checkSoon(target);
        if (taken.contains(target.id())) {
            return null;
        }
        RegionStatus next = leaders.locate(boundary);
        NodeId leader = next.leader();
        Optional<Neighbour> answer =
                leaders.call(leader, Neighbour.SERVICE, next.region().id().value());
        if (leader == null || answer == null || answer.isEmpty()) {
            return null;
        }
        RegionDescriptor source = answer.get().region();
        if (!source.range().start().equals(boundary) || taken.contains(source.id())) {
            return null;
        }
        boolean isBusyPair = busyPairs.contains(target, source);
        if (!policy.allows(target.range(), source.range(), answer.get().isManual())
                || !(isBusyPair || areIdleAndSmall(replica, answer.get()))) {
            replica.seekPartner(null);
            checkLater(target);
            return null;
        }
        replica.seekPartner(source.id());
        if (placement.isColocated(new KeySpan(target.range().start(), source.range().end()))
                && !source.id().equals(permitted.get(target.id()))) {
            checkLater(target);
            return null;
        }
        if (!Set.copyOf(source.replicas()).equals(Set.copyOf(target.replicas()))) {
            return null;
        }
        taken.addAll(List.of(target.id(), source.id()));
        return () -> {
            Merges.Outcome outcome = merges.merge(replica, target, source, leader);
            replica.seekPartner(null);
            switch (outcome) {
                case MERGED -> {
                    busyMerges.add(isBusyPair ? 1 : 0);
                    postpone(target, 0);
                }
                case NOT_READY -> checkLater(target);
                case ABORTED -> checkSoon(target);
            }
        };
    }

    private boolean areIdleAndSmall(RegionReplica target, Neighbour source) {
        // A partner may have been moved to a new replica, which has not seen it idle for long.
        long idleNanosMin =
                source.region().id().equals(target.partner()) ? 1 : config.mergeIdleNanos();
        if (idleNanos(target) < config.mergeIdleNanos() || source.idleNanos() < idleNanosMin) {
            return false;
        }
        long bytes = bytesOf(target);
        long smaller = Math.min(bytes, source.bytes());
        return smaller == 0
                || (smaller < smallBytes() && bytes + source.bytes() <= config.mergedBytesMax());
    }

    /// Negative unless the region is led here, has been measured and is in no merge.
    private static long idleNanos(RegionReplica replica) {
        return replica.isLeading() && !replica.mergeState().isMerging()
                ? replica.load().idleNanos()
                : -1;
    }

    private long bytesOf(RegionReplica replica) {
        return replica.size().bytes(() -> replica.descriptor().range(), smallBytes());
    }

    private long smallBytes() {
        return Math.max(1, (long) (SMALL_SHARE * (double) config.regionBytesMax()));
    }

    private void checkNow(RegionId id) {
        RegionReplica replica = replicas.get(id);
        if (replica != null && turns.containsKey(id)) {
            postpone(replica.descriptor(), 0);
        }
    }

    /// After a random pause, so that neighbours on different stores do not keep aborting each other's merges.
    private void checkSoon(RegionDescriptor region) {
        postpone(region, env.random().nextInt(RETRY_ROUNDS_MAX) * config.roundNanos());
    }

    private void checkLater(RegionDescriptor region) {
        postpone(region, config.mergeIdleNanos() / CHECKS_PER_IDLE_TIME);
    }

    private void postpone(RegionDescriptor region, long nanos) {
        cancel(region.id());
        Turn turn = new Turn(region.id(), env.clock().nanos() + nanos);
        turns.put(region.id(), turn);
        queue.add(turn);
    }

    private void cancel(RegionId region) {
        Turn turn = turns.remove(region);
        if (turn != null) {
            queue.remove(turn);
        }
    }
}

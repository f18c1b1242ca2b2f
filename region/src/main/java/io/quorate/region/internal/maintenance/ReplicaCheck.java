package io.quorate.region.internal.maintenance;

import io.quorate.common.broadcast.Broadcast;
import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Parallel;
import io.quorate.common.event.Events;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionClient;
import io.quorate.region.api.RegionDescriptor;
import io.quorate.region.api.RegionHeader;
import io.quorate.region.api.RegionId;
import io.quorate.region.api.RegionLocation;
import io.quorate.region.internal.maintenance.MaintenanceRequest.Reply;
import io.quorate.region.internal.maintenance.MaintenanceRequest.Reply.Status;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Compares the replicas of a region as of one entry of its log. A replica is rebuilt only if it differs twice in a row
/// from a majority of all replicas, and only one in a check.
public final class ReplicaCheck {
    public static final String MISMATCHES = "quorate_region_replica_mismatches_total";

    private static final Logger log = LoggerFactory.getLogger(ReplicaCheck.class);
    private static final long CALL_NANOS = 5_000_000_000L;

    /// A replica that has not reached the entry by then is left out.
    private static final long APPLY_NANOS = 30_000_000_000L;

    private static final long REBUILD_NANOS = 30_000_000_000L;
    private static final long RETRY_NANOS = 500_000_000L;
    private static final int TRIES_MAX = 10;

    private final Env env;
    private final boolean isPaced;

    public enum Outcome {
        CONSISTENT,
        /// Those that answered agree.
        INCOMPLETE,
        /// A replica differed from the majority, and was dropped to be filled again.
        REBUILDING,
        /// The replicas differ, and none was dropped.
        INCONSISTENT,
        /// No leader logged the entry.
        UNAVAILABLE
    }

    /// @param nodes those that the outcome is about: that did not answer, that is rebuilt, or that differ
    public record Result(RegionId region, Outcome outcome, List<NodeId> nodes) {}

    /// @param isPaced whether the replicas compute slowly, for the sake of clients
    public ReplicaCheck(Env env, boolean isPaced) {
        this.env = env;
        this.isPaced = isPaced;
    }

    /// Checks each region that has keys of the ranges, one after the other.
    public List<Result> run(RegionClient regions, List<KeyRange> ranges) {
        List<Result> results = new ArrayList<>();
        KeyRange checked = new KeyRange(ByteSlice.EMPTY, ByteSlice.EMPTY);
        for (KeyRange range :
                ranges.stream().sorted(Comparator.comparing(KeyRange::start)).toList()) {
            ByteSlice from = range.start();
            for (int tries = 1; from != null && range.contains(from); tries++) {
                if (checked.contains(from)) {
                    from = checked.end();
                    tries = 0;
                    continue;
                }
                RegionLocation location =
                        regions.askLeadersOf(new KeyRange(from, from.successor())).getFirst();
                Result result = run(location);
                if (result.outcome() == Outcome.UNAVAILABLE && tries < TRIES_MAX) {
                    Cancellation.sleep(env, RETRY_NANOS);
                } else {
                    results.add(result);
                    checked = new KeyRange(from, location.region().range().end());
                }
                Cancellation.check();
            }
        }
        return results;
    }

    public Result run(RegionLocation location) {
        RegionDescriptor region = location.region();
        SortedMap<NodeId, ByteSlice> checksums = checksums(location);
        if (checksums == null) {
            return new Result(region.id(), Outcome.UNAVAILABLE, List.of());
        }
        env.metrics().counter("quorate_region_replica_checks_total").increment();
        if (new HashSet<>(checksums.values()).size() > 1) {
            return mismatch(location, checksums);
        }
        List<NodeId> silent =
                region.replicas().stream()
                        .filter(node -> !checksums.containsKey(node))
                        .sorted()
                        .toList();
        return new Result(
                region.id(), silent.isEmpty() ? Outcome.CONSISTENT : Outcome.INCOMPLETE, silent);
    }

    private Result mismatch(RegionLocation location, SortedMap<NodeId, ByteSlice> first) {
        RegionDescriptor region = location.region();
        env.metrics().counter(MISMATCHES).increment();
        Events.warning(env, "storage", "the replicas of region " + region.id().value() + " differ");
        log.error("replicas differ region={} checksums={}", region.id(), first);
        List<NodeId> outvoted = outvoted(region, first);
        SortedMap<NodeId, ByteSlice> second = outvoted.isEmpty() ? null : checksums(location);
        if (second != null) {
            for (NodeId node : outvoted(region, second)) {
                if (outvoted.contains(node) && rebuild(region, node)) {
                    return new Result(region.id(), Outcome.REBUILDING, List.of(node));
                }
            }
        }
        return new Result(
                region.id(),
                Outcome.INCONSISTENT,
                outvoted.isEmpty() ? List.copyOf(first.keySet()) : outvoted);
    }

    /// The nodes whose checksum is not that of a majority of all replicas; none if there is no majority.
    private static List<NodeId> outvoted(
            RegionDescriptor region, SortedMap<NodeId, ByteSlice> checksums) {
        for (ByteSlice checksum : checksums.values()) {
            if (2 * Collections.frequency(checksums.values(), checksum)
                    > region.replicas().size()) {
                return checksums.keySet().stream()
                        .filter(node -> !checksum.equals(checksums.get(node)))
                        .toList();
            }
        }
        return List.of();
    }

    /// An idle leader would not notice that the replica is gone, so it is given an entry to replicate.
    private boolean rebuild(RegionDescriptor region, NodeId node) {
        if (!ask(node, new MaintenanceRequest.Rebuild(region.id()), REBUILD_NANOS)) {
            return false;
        }
        for (NodeId other : region.replicas()) {
            if (ask(other, new MaintenanceRequest.Log(headerOf(region), 0), CALL_NANOS)) {
                break;
            }
        }
        return true;
    }

    /// Of the replicas that answer; null if the entry was not logged.
    private @Nullable SortedMap<NodeId, ByteSlice> checksums(RegionLocation location) {
        RegionDescriptor region = location.region();
        NodeId leader = location.leader();
        if (leader == null) {
            return null;
        }
        long id = env.random().nextLong() | 1;
        List<NodeId> nodes = region.replicas();
        MaintenanceRequest expect = new MaintenanceRequest.Expect(region.id(), id, isPaced);
        Map<NodeId, Reply> expecting =
                new Broadcast<>(env, MaintenanceRequest.SERVICE, CALL_NANOS).ask(nodes, expect);
        expecting.values().removeIf(reply -> reply.status() != Status.DONE);
        if (!ask(leader, new MaintenanceRequest.Log(headerOf(region), id), CALL_NANOS)) {
            return null;
        }
        List<NodeId> asked = nodes.stream().filter(expecting::containsKey).toList();
        List<Reply> replies = Parallel.map(env, "replica-check", asked, node -> collect(node, id));
        SortedMap<NodeId, ByteSlice> checksums = new TreeMap<>();
        for (int i = 0; i < asked.size(); i++) {
            if (replies.get(i).status() == Status.DONE) {
                checksums.put(asked.get(i), replies.get(i).checksum());
            }
        }
        return checksums;
    }

    private Reply collect(NodeId node, long id) {
        long beganNanos = env.clock().nanos();
        Reply reply;
        do {
            reply = new MaintenanceRequest.Collect(id).sendTo(node, env, CALL_NANOS);
        } while (!Cancellation.isWanted()
                && (reply.status() == Status.COMPUTING
                        || (reply.status() == Status.WAITING
                                && env.clock().nanos() - beganNanos < APPLY_NANOS)));
        return reply;
    }

    private boolean ask(NodeId node, MaintenanceRequest request, long timeoutNanos) {
        return request.sendTo(node, env, timeoutNanos).status() == Status.DONE;
    }

    private static RegionHeader headerOf(RegionDescriptor region) {
        return new RegionHeader(region.id(), region.epoch());
    }
}

package io.quorate.region.route;

import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Network.CallResult;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Slack;
import io.quorate.common.env.Trace;
import io.quorate.common.trace.Step;
import io.quorate.common.version.ClusterFeature;
import io.quorate.region.api.CommitProtocol;
import io.quorate.region.api.KeyError;
import io.quorate.region.api.LockInfo;
import io.quorate.region.api.RegionCall;
import io.quorate.region.api.RegionDescriptor;
import io.quorate.region.api.RegionError;
import io.quorate.region.api.RegionHeader;
import io.quorate.region.api.RegionLocation;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RegionReply.Answer;
import io.quorate.region.api.RegionRequest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Chooses the replica that serves a region's large scans, its *scan replica*, and reads there.
/// Thread-safe.
///
/// The choice follows from the region's id, so all gateways agree, and only one node caches a
/// region's columns. No answer depends on it: a follower reads what the leader would, or refuses.
///
/// A backup caches nothing, so it leaves out the leader, and asks one follower after the other.
public final class ScanReplicas {
    /// The longest round trip to a scan replica. It admits the zones of one site, where the extra
    /// call to the leader takes less time than the rows of a request.
    public static final long ROUND_TRIP_MICROS_MAX = 5_000;

    /// Allows for a follower to catch up, and then to work for as long as a request may.
    static final long TRY_NANOS = 1_000_000_000L;

    /// Allows for a replica to read its list of changed keys and a file's pages while it is paced.
    private static final long BACKUP_EXTRA_NANOS = 8_000_000_000L;

    /// A node that takes this long to fail a read is avoided for [#AVOID_NANOS], also if the read
    /// was cancelled, or a short `statement_timeout` would hide a stall. A prompt refusal, as after
    /// a split, costs too little to give up its cache.
    private static final long SLOW_FAILURE_NANOS = 250_000_000L;

    private static final long AVOID_NANOS = 10_000_000_000L;

    private final Env env;
    private final @Nullable LocalRegions local;
    private final RegionFinder finder;
    private final Supplier<Set<NodeId>> nearby;
    private final Map<NodeId, Long> avoidedUntilNanos = new ConcurrentHashMap<>();

    /// @param local the regions of this node; null if it has none
    /// @param nearby the healthy nodes within [#ROUND_TRIP_MICROS_MAX]
    public ScanReplicas(
            Env env,
            @Nullable LocalRegions local,
            RegionFinder finder,
            Supplier<Set<NodeId>> nearby) {
        this.env = env;
        this.local = local;
        this.finder = finder;
        this.nearby = nearby;
    }

    /// Returns the time that a request gets beyond the usual timeouts, on any replica.
    public static long extraNanos(RegionRequest request) {
        return request instanceof RegionRequest.ExportPages ? BACKUP_EXTRA_NANOS : 0;
    }

    /// Returns a region's scan replica. Null if that is the leader, and the leader is unknown.
    public @Nullable NodeId choose(RegionLocation route) {
        List<NodeId> usable = usable(route);
        if (usable.isEmpty()) {
            return route.leader();
        }
        // The regions of a split have consecutive ids, so a remainder spreads even a few evenly.
        List<NodeId> replicas = route.region().replicas().stream().sorted().toList();
        long id = route.region().id().value();
        NodeId first = replicas.get(Math.floorMod(id, replicas.size()));
        return usable.contains(first)
                ? first
                : usable.get(Math.floorMod(id / replicas.size(), usable.size()));
    }

    /// Returns the followers of a region in the order in which a backup asks them.
    public List<NodeId> backupFollowers(RegionLocation route) {
        List<NodeId> followers = new ArrayList<>(usable(route));
        followers.remove(route.leader());
        if (!followers.isEmpty()) {
            Collections.rotate(
                    followers, Math.floorMod(route.region().id().value(), followers.size()));
        }
        return followers;
    }

    /// Returns the replicas that may serve a read, by their ids. There are none if the leader is not
    /// nearby, since a follower would have to call it for each request.
    private List<NodeId> usable(RegionLocation route) {
        NodeId leader = route.leader();
        if (leader == null || !ClusterFeature.FOLLOWER_SCANS.isActive(env)) {
            return List.of();
        }
        Set<NodeId> near = nearby.get();
        return route.region().replicas().stream()
                .filter(node -> near.contains(leader) && near.contains(node) && !isAvoided(node))
                .sorted()
                .toList();
    }

    /// Reads at a follower that is chosen for the request. Null if the leader has to answer.
    public @Nullable Answer readOnFollower(
            RegionLocation route, Function<RegionHeader, RegionRequest> request) {
        RegionDescriptor region = route.region();
        RegionCall call =
                RegionCall.onAnyReplica(
                        request.apply(new RegionHeader(region.id(), region.epoch())));
        for (NodeId replica : followersFor(call.request(), route)) {
            Answer answer = Cancellation.isWanted() ? null : read(region, replica, call);
            // Only the leader can wait for the decision of an async commit. It has usually arrived
            // by now, and a second try keeps the region's rows out of the leader's cache.
            if (awaitsDecision(answer)) {
                answer = read(region, replica, call);
            }
            if (answer != null) {
                return awaitsDecision(answer) ? null : answer;
            }
        }
        return null;
    }

    private List<NodeId> followersFor(RegionRequest request, RegionLocation route) {
        if (request instanceof RegionRequest.ExportPages) {
            return backupFollowers(route);
        }
        NodeId replica = choose(route);
        return replica == null || replica.equals(route.leader()) ? List.of() : List.of(replica);
    }

    private static boolean awaitsDecision(@Nullable Answer answer) {
        return answer != null
                && answer.error() instanceof KeyError.Locked(LockInfo lock)
                && lock.protocol() == CommitProtocol.ASYNC;
    }

    private @Nullable Answer read(RegionDescriptor region, NodeId replica, RegionCall call) {
        long beganNanos = env.clock().nanos();
        if (send(replica, call) instanceof CallResult.Answered<RegionReply>(RegionReply reply)) {
            if (reply instanceof Answer answer) {
                return answer;
            }
            if (reply instanceof RegionError.RegionNotFound) {
                // The leader would not tell that a replica has moved.
                finder.repair(region.range().start(), region);
            }
        }
        long nowNanos = env.clock().nanos();
        if (nowNanos - beganNanos >= SLOW_FAILURE_NANOS) {
            avoidedUntilNanos.put(replica, nowNanos + AVOID_NANOS);
        }
        return null;
    }

    private CallResult<RegionReply> send(NodeId replica, RegionCall call) {
        Trace trace = Trace.current();
        long mark = trace.begin(env);
        long timeoutNanos = TRY_NANOS + extraNanos(call.request());
        try {
            return local != null && replica.equals(env.node())
                    ? callOwnStore(local, call, timeoutNanos)
                    : env.network()
                            .call(
                                    replica,
                                    RegionServices.REGION,
                                    call,
                                    Slack.shortenIfSilent(env, replica, timeoutNanos));
        } finally {
            trace.end(env, mark, Step.READ, call.request().header().region());
        }
    }

    private CallResult<RegionReply> callOwnStore(
            LocalRegions store, RegionCall call, long timeoutNanos) {
        DetachedRead read = DetachedRead.start(env, () -> store.execute(call, TRY_NANOS));
        RegionReply reply = read.await(timeoutNanos) ? read.reply() : null;
        if (reply == null) {
            read.cancel();
            return new CallResult.NoAnswer<>("the node's own replica did not answer in time");
        }
        return new CallResult.Answered<>(reply);
    }

    private boolean isAvoided(NodeId node) {
        Long untilNanos = avoidedUntilNanos.get(node);
        return untilNanos != null && env.clock().nanos() - untilNanos < 0;
    }
}

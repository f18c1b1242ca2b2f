package io.quorate.region.route;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Network.CallResult;
import io.quorate.common.env.NodeId;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionLocation;
import io.quorate.region.api.RegionStatus;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Asks the regions of a range for their status, and corrects the route cache on the way. For one use.
public final class RegionSurvey {
    private static final long CALL_NANOS = 2_000_000_000L;

    private final Env env;
    private final RegionFinder finder;
    private final RouteCache cache;
    private final Function<ByteSlice, RegionLocation> routes;

    /// Each is waited for once, not once per region.
    private final Set<NodeId> silent = new HashSet<>();

    public RegionSurvey(
            Env env,
            RegionFinder finder,
            RouteCache cache,
            Function<ByteSlice, RegionLocation> routes) {
        this.env = env;
        this.finder = finder;
        this.cache = cache;
        this.routes = routes;
    }

    public List<RegionStatus> describe(KeyRange range) {
        return survey(range, from -> new KeyRange(from, range.end()));
    }

    /// Each region measures one key only.
    public List<RegionLocation> leadersOf(KeyRange range) {
        return survey(range, from -> new KeyRange(from, from.successor())).stream()
                .map(status -> new RegionLocation(status.region(), status.leader()))
                .toList();
    }

    /// @param measured the keys whose size a region tells, given the first
    private List<RegionStatus> survey(KeyRange range, Function<ByteSlice, KeyRange> measured) {
        List<RegionStatus> found = new ArrayList<>();
        ByteSlice from = range.start();
        while (from != null && range.contains(from)) {
            KeyRange rest = measured.apply(from);
            RegionLocation route = routes.apply(from);
            RegionStatus status = askReplicas(route, rest);
            if (status.leader() == null) {
                finder.refresh(from, route.region());
                status = askReplicas(routes.apply(from), rest);
            }
            found.add(status);
            from = status.region().range().end();
        }
        return found;
    }

    /// Follows hints until the leader answers.
    private RegionStatus askReplicas(RegionLocation route, KeyRange range) {
        RegionStatus best = new RegionStatus(route.region(), null, null, 0);
        Deque<NodeId> candidates = new ArrayDeque<>(route.region().replicas());
        if (route.leader() != null) {
            candidates.addFirst(route.leader());
        }
        Set<NodeId> asked = new HashSet<>(silent);
        while (!candidates.isEmpty()) {
            NodeId node = candidates.removeFirst();
            RegionStatus told = asked.add(node) ? ask(node, range) : null;
            if (told == null) {
                continue;
            }
            if (node.equals(told.leader())) {
                cache.learn(told.region(), node);
                return told;
            }
            if (!best.region().epoch().isAfter(told.region().epoch())) {
                best = new RegionStatus(told.region(), null, told.bytes(), 0);
            }
            candidates.addAll(told.region().replicas());
            if (told.leader() != null) {
                candidates.addFirst(told.leader());
            }
        }
        return best;
    }

    private @Nullable RegionStatus ask(NodeId node, KeyRange range) {
        CallResult<List<RegionStatus>> result =
                env.network().call(node, RegionServices.STATUS, range, CALL_NANOS);
        Cancellation.check();
        if (result instanceof CallResult.Answered<List<RegionStatus>>(List<RegionStatus> told)) {
            return told.isEmpty() ? null : told.getFirst();
        }
        silent.add(node);
        return null;
    }
}

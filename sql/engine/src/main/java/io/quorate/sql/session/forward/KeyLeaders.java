package io.quorate.sql.session.forward;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.NodeId;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionClient;
import io.quorate.region.api.RegionDescriptor;
import io.quorate.region.api.RegionLocation;
import io.quorate.sql.exec.route.PlanKeys;
import io.quorate.sql.function.CallContext;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Finds the node that leads a statement's keys in the route cache, and keeps that cache current for a gateway that only forwards.
/// A wrong answer costs round trips, no more: the delegate still runs the statement, and its reply corrects the cache.
public final class KeyLeaders {
    /// So many regions of a range stand for all.
    private static final int REGIONS_MAX = 64;

    private final NodeId self;
    private final RegionClient routes;

    /// Where a statement should run.
    ///
    /// @param key the first of its keys that the node leads
    /// @param region of that key
    public record Home(NodeId node, ByteSlice key, RegionDescriptor region) {}

    public KeyLeaders(NodeId self, RegionClient routes) {
        this.self = self;
        this.routes = routes;
    }

    /// The node that leads at least half of the named keys, or all of the tables if no key is named. Null if there is none.
    @Nullable Home of(PlanKeys keys, @Nullable Object[] parameters, CallContext call) {
        return of(keys.ranges(parameters, call), keys.namesKeys());
    }

    /// Whether a statement that runs on a node is known to call another. A table with several leaders may be co-located.
    boolean callsOthers(
            NodeId node, PlanKeys keys, @Nullable Object[] parameters, CallContext call) {
        for (KeyRange range : keys.otherRanges(parameters, call)) {
            Home home = of(range);
            if (home != null && !home.node().equals(node)) {
                return true;
            }
        }
        return false;
    }

    /// The home of the statements that routines have run.
    public @Nullable Home of(List<PlanKeys.Run> runs, CallContext call) {
        boolean namesKeys = false;
        for (PlanKeys.Run run : runs) {
            namesKeys |= run.keys().namesKeys();
        }
        List<KeyRange> ranges = new ArrayList<>();
        for (PlanKeys.Run run : runs) {
            if (run.keys().namesKeys() == namesKeys) {
                ranges.addAll(run.keys().ranges(run.parameters(), call));
            }
        }
        return of(ranges, namesKeys);
    }

    private @Nullable Home of(List<KeyRange> ranges, boolean areNamed) {
        if (ranges.size() == 1) {
            return of(ranges.getFirst());
        }
        List<Home> homes = new ArrayList<>(ranges.size());
        for (KeyRange range : ranges) {
            Home home = of(range);
            if (home != null) {
                homes.add(home);
            }
        }
        int needed = areNamed ? Math.ceilDiv(ranges.size(), 2) : ranges.size();
        for (int first = 0; first + needed <= homes.size() && first < homes.size(); first++) {
            int count = 0;
            for (Home other : homes) {
                count += other.node().equals(homes.get(first).node()) ? 1 : 0;
            }
            if (count >= needed) {
                return homes.get(first);
            }
        }
        return null;
    }

    /// Null if its regions have several leaders, or the first has no known one.
    private @Nullable Home of(KeyRange range) {
        RegionLocation first = routes.knownRoute(range.start());
        NodeId leader = first == null ? null : first.leader();
        if (first == null || leader == null) {
            return null;
        }
        ByteSlice next = first.region().range().end();
        for (int seen = 1; seen < REGIONS_MAX && next != null && range.contains(next); seen++) {
            RegionLocation route = routes.knownRoute(next);
            if (route == null || (route.leader() != null && !leader.equals(route.leader()))) {
                return null;
            }
            next = route.region().range().end();
        }
        return new Home(leader, range.start(), first.region());
    }

    /// On the delegate's node, once the statements have used their regions: the route that the gateway lacks, or null.
    public @Nullable RegionLocation correctionOf(ForwardRequest.RoutedBy used) {
        RegionLocation route = routes.knownRoute(used.key());
        return route == null
                        || (self.equals(route.leader())
                                && route.region().epoch().version() <= used.regionVersion())
                ? null
                : route;
    }

    void learn(RegionLocation correction) {
        routes.learn(correction);
        if (correction.leader() == null) {
            routes.forgetLeader(correction.region());
        }
    }

    /// The node did not answer. The next statement runs on the gateway, whose requests find the leader.
    void doubt(Home home) {
        routes.forgetLeader(home.region());
    }
}

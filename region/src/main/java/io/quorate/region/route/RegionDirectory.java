package io.quorate.region.route;

import io.quorate.common.env.Env;

/// The regions of the whole cluster by key, with O(log n) lookup. Every node can keep one; stores report to, and
/// routers ask, the node that leads the oracle's group.
///
/// It is soft state, rebuilt from [reports][DirectoryReporter] when that node changes. It may lag: each region
/// checks the epoch of every request.
public final class RegionDirectory {
    /// A lookup also returns the following regions, which a scan needs next.
    private static final int LOOKUP_MAX = 128;

    private RegionDirectory() {}

    /// Answers reports and lookups on this node from now on.
    public static void serve(Env env) {
        RouteCache routes = new RouteCache();
        long incarnation = env.random().nextLong();
        env.network()
                .serve(
                        RegionServices.REPORT,
                        (_, led) -> {
                            led.forEach(
                                    location -> routes.learn(location.region(), location.leader()));
                            return incarnation;
                        });
        env.network()
                .serve(RegionServices.LOOKUP, (_, range) -> routes.overlapping(range, LOOKUP_MAX));
    }
}

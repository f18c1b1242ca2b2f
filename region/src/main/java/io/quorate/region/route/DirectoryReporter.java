package io.quorate.region.route;

import io.quorate.common.env.Env;
import io.quorate.common.env.Network.CallResult;
import io.quorate.common.env.NodeId;
import io.quorate.region.api.RegionLocation;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Tells the [RegionDirectory] about the regions that this store leads: changes only, and everything when the
/// directory has moved or restarted. For one thread.
public final class DirectoryReporter {
    private static final long CALL_NANOS = 1_000_000_000L;
    private static final int REPORT_MAX = 1_024;

    /// An empty report after so many quiet rounds finds out whether the directory restarted.
    private static final int QUIET_ROUNDS_MAX = 10;

    private final Env env;
    private final Supplier<List<RegionLocation>> replicas;
    private final Supplier<@Nullable NodeId> host;
    private final Set<RegionLocation> reported = new HashSet<>();
    private @Nullable NodeId lastHost;
    private long lastIncarnation;
    private int quietRounds;

    public DirectoryReporter(
            Env env, Supplier<List<RegionLocation>> replicas, Supplier<@Nullable NodeId> host) {
        this.env = env;
        this.replicas = replicas;
        this.host = host;
    }

    /// One round. What is not acknowledged is sent again in the next.
    public void report() {
        NodeId target = host.get();
        if (target == null) {
            return;
        }
        if (!target.equals(lastHost)) {
            lastHost = target;
            reported.clear();
        }
        List<RegionLocation> led =
                replicas.get().stream().filter(each -> env.node().equals(each.leader())).toList();
        reported.retainAll(new HashSet<>(led));
        List<RegionLocation> news = led.stream().filter(each -> !reported.contains(each)).toList();
        if (news.isEmpty() && ++quietRounds < QUIET_ROUNDS_MAX) {
            return;
        }
        quietRounds = 0;
        int from = 0;
        do {
            List<RegionLocation> page =
                    news.subList(from, Math.min(news.size(), from + REPORT_MAX));
            if (!(env.network().call(target, RegionServices.REPORT, page, CALL_NANOS)
                    instanceof CallResult.Answered<Long>(Long incarnation))) {
                return;
            }
            if (incarnation != lastIncarnation) {
                lastIncarnation = incarnation;
                reported.clear();
            }
            reported.addAll(page);
            from += page.size();
        } while (from < news.size());
    }
}

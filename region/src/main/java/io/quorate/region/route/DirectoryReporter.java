package io.quorate.region.route;

import io.quorate.common.env.Env;
import io.quorate.common.env.Network.CallResult;
import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.GroupFeed;
import io.quorate.region.api.RegionId;
import io.quorate.region.api.RegionLocation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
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
    private final GroupFeed.Reader changes;
    private final Function<RegionId, @Nullable RegionLocation> replicas;
    private final Supplier<@Nullable NodeId> host;
    private final Map<RegionId, RegionLocation> led = new HashMap<>();
    private final Map<RegionId, RegionLocation> unreported = new TreeMap<>();
    private @Nullable NodeId lastHost;
    private long lastIncarnation;
    private int quietRounds;

    /// @param replicas gives null for a region that has no replica here
    public DirectoryReporter(
            Env env,
            GroupFeed.Reader changes,
            Function<RegionId, @Nullable RegionLocation> replicas,
            Supplier<@Nullable NodeId> host) {
        this.env = env;
        this.changes = changes;
        this.replicas = replicas;
        this.host = host;
    }

    /// One round. What is not acknowledged is sent again in the next.
    public void report() {
        changes.take().forEach(group -> update(new RegionId(group.value())));
        NodeId target = host.get();
        if (target == null) {
            return;
        }
        if (!target.equals(lastHost)) {
            lastHost = target;
            unreported.putAll(led);
        }
        List<RegionLocation> news = List.copyOf(unreported.values());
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
                unreported.putAll(led);
            }
            page.forEach(location -> unreported.remove(location.region().id()));
            from += page.size();
        } while (from < news.size());
    }

    private void update(RegionId id) {
        RegionLocation location = replicas.apply(id);
        if (location == null || !env.node().equals(location.leader())) {
            led.remove(id);
            unreported.remove(id);
        } else if (!location.equals(led.put(id, location))) {
            unreported.put(id, location);
        }
    }
}

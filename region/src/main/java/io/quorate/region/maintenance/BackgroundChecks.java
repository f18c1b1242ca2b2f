package io.quorate.region.maintenance;

import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.region.api.RegionDescriptor;
import io.quorate.region.api.RegionLocation;
import io.quorate.region.internal.maintenance.ReplicaCheck;
import io.quorate.region.replica.RegionReplica;
import java.util.Collection;

/// Checks the regions that a store leads, spread evenly over an interval. For one thread.
///
/// Each region is due at a point of the interval that follows from its id and the wall time. So restarts and changes of
/// leader neither repeat checks nor starve a region, and nothing is stored.
public final class BackgroundChecks {
    public static final long ROUND_NANOS = 60_000_000_000L;

    /// Spreads consecutive ids: 2^64 divided by the golden ratio.
    private static final long SPREAD = 0x9e37_79b9_7f4a_7c15L;

    private final Env env;
    private final Collection<RegionReplica> replicas;
    private final long intervalMillis;
    private long lastMillis;

    /// @param replicas a live view
    public BackgroundChecks(Env env, Collection<RegionReplica> replicas, long intervalMillis) {
        this.env = env;
        this.replicas = replicas;
        this.intervalMillis = intervalMillis;
        lastMillis = env.clock().wallMillis();
    }

    public void round() {
        long fromMillis = lastMillis;
        lastMillis = env.clock().wallMillis();
        ReplicaCheck check = new ReplicaCheck(env, true);
        for (RegionReplica replica : replicas) {
            RegionDescriptor region = replica.descriptor();
            long offsetMillis =
                    Long.remainderUnsigned(region.id().value() * SPREAD, intervalMillis);
            if (Math.floorMod(offsetMillis - fromMillis, intervalMillis) < lastMillis - fromMillis
                    && region.replicas().size() > 1
                    && replica.isLeading()
                    && !Cancellation.isWanted()) {
                check.run(new RegionLocation(region, env.node()));
            }
        }
    }
}

package io.quorate.region;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.RegionDescriptor;
import io.quorate.region.api.RegionId;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.merge.ReshapeRequest;
import io.quorate.region.replica.RegionReplica;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Splits the regions that a store leads when they are too large or too busy. One thread runs the rounds.
final class Splitter {
    private static final Logger log = LoggerFactory.getLogger(Splitter.class);
    private static final long SPLIT_NANOS = 5_000_000_000L;

    private final Env env;
    private final Map<RegionId, RegionReplica> replicas;
    private final RegionManagement management;
    private long lastRoundNanos;

    /// @param replicas a live view
    Splitter(Env env, Map<RegionId, RegionReplica> replicas, RegionManagement management) {
        this.env = env;

        this.replicas = replicas;
        this.management = management;
        lastRoundNanos = env.clock().nanos();
    }

    void round() {
        try {
            splitByLoad();
            splitBySize();
        } catch (QuorateException error) {
            log.info("regions are split later why={}", error.message());
        }
    }

    /// Answers [ReshapeRequest.Split], on any thread. The ids are drawn here, so that no repeated request can bring back
    /// a region that was merged away.
    boolean split(ReshapeRequest.Split request) {
        RegionReplica replica = replicas.get(request.region().region());
        if (replica == null || !replica.isLeading()) {
            return false;
        }
        int count = request.at().size();
        try {
            List<RegionId> ids =
                    RegionId.sequence(management.allocateIds().applyAsLong(count), count);
            return replica.splitAutomatically(
                    new RegionRequest.Split(request.region(), request.at(), ids), SPLIT_NANOS);
        } catch (QuorateException noIds) {
            log.info(
                    "region is split later region={} why={}",
                    request.region().region(),
                    noIds.message());
            return false;
        }
    }

    private void splitByLoad() {
        long now = env.clock().nanos();
        long nanos = now - lastRoundNanos;
        lastRoundNanos = now;
        Map<RegionDescriptor, ByteSlice> hot = new LinkedHashMap<>();
        for (RegionReplica replica : replicas.values()) {
            RegionDescriptor region = replica.descriptor();
            // With one replica the load has nowhere to go.
            long limit =
                    region.replicas().size() > 1 ? management.split().requestsPerSecondMax() : 0;
            ByteSlice key = replica.load().endRound(nanos, limit);
            replica.load()
                    .countIdleness(
                            nanos, replica.isLeading(), management.split().idlePerSecondMax());
            if (key != null) {
                hot.put(region, key);
            }
        }
        hot.forEach((region, key) -> split(region, List.of(key), "load"));
    }

    private void splitBySize() {
        for (RegionReplica replica : replicas.values()) {
            Cancellation.check();
            if (replica.isLeading()) {
                RegionDescriptor region = replica.descriptor();
                List<ByteSlice> keys =
                        replica.size()
                                .splitKeys(
                                        () -> replica.descriptor().range(),
                                        management.split().regionBytesMax());
                if (!keys.isEmpty()) {
                    split(region, keys, "size");
                }
            }
        }
    }

    /// A split that is refused, because the region changed meanwhile, is found necessary again.
    private void split(RegionDescriptor region, List<ByteSlice> keys, String reason) {
        if (split(new ReshapeRequest.Split(RegionLeaders.headerOf(region), keys))) {
            env.metrics().counter("quorate_region_" + reason + "_splits_total").increment();
            log.info("split region={} by={} new={}", region.id(), reason, keys.size());
        }
    }
}

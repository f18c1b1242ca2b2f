package io.quorate.region;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.RegionDescriptor;
import io.quorate.region.api.RegionHeader;
import io.quorate.region.api.RegionId;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.api.RegionService;
import io.quorate.region.replica.RegionReplica;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Splits the regions that a store leads when they are too large or too busy. For one thread.
final class Splitter {
    private static final Logger log = LoggerFactory.getLogger(Splitter.class);

    private final Env env;
    private final RegionService store;
    private final Collection<RegionReplica> replicas;
    private final RegionManagement management;
    private long lastRoundNanos;

    /// @param replicas a live view
    Splitter(
            Env env,
            RegionService store,
            Collection<RegionReplica> replicas,
            RegionManagement management) {
        this.env = env;
        this.store = store;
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

    private void splitByLoad() {
        long now = env.clock().nanos();
        long nanos = now - lastRoundNanos;
        lastRoundNanos = now;
        Map<RegionDescriptor, ByteSlice> hot = new LinkedHashMap<>();
        for (RegionReplica replica : replicas) {
            RegionDescriptor region = replica.descriptor();
            // With one replica the load has nowhere to go.
            long limit =
                    region.replicas().size() > 1 ? management.split().requestsPerSecondMax() : 0;
            ByteSlice key = replica.load().endRound(nanos, limit);
            if (key != null) {
                hot.put(region, key);
            }
        }
        hot.forEach((region, key) -> split(region, List.of(key), "load"));
    }

    private void splitBySize() {
        for (RegionReplica replica : replicas) {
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
        List<RegionId> ids =
                RegionId.sequence(management.allocateIds().applyAsLong(keys.size()), keys.size());
        RegionHeader header = new RegionHeader(region.id(), region.epoch());
        if (store.handle(new RegionRequest.Split(header, keys, ids)) instanceof RegionReply.Split) {
            env.metrics().counter("quorate_region_" + reason + "_splits_total").increment();
            log.info("split region={} by={} new={}", region.id(), reason, ids);
        }
    }
}

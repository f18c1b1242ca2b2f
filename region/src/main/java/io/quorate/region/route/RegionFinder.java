package io.quorate.region.route;

import io.quorate.common.broadcast.Broadcast;
import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Env;
import io.quorate.common.env.Network.Service;
import io.quorate.common.env.NodeId;
import io.quorate.common.internal.Deadline;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionDescriptor;
import io.quorate.region.api.RegionId;
import io.quorate.region.api.RegionLocation;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Fills and repairs the route cache: from this node's store, then the [RegionDirectory], and only when that
/// is unreachable or behind, from all stores.
public final class RegionFinder {
    private static final long CALL_NANOS = 1_000_000_000L;

    /// The least time between two repairs of one route.
    private static final long REPAIR_PAUSE_NANOS = 200_000_000L;

    private final Env env;
    private final @Nullable LocalRegions local;
    private final Supplier<List<NodeId>> nodes;
    private final Supplier<@Nullable NodeId> directoryHost;
    private final RouteCache cache;
    private final Set<RegionId> repairing = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean isPrefetching = new AtomicBoolean();
    private final LongAdder lookups;
    private final LongAdder storesAsked;

    public RegionFinder(
            Env env,
            @Nullable LocalRegions local,
            Supplier<List<NodeId>> nodes,
            Supplier<@Nullable NodeId> directoryHost,
            RouteCache cache) {
        this.env = env;
        this.local = local;
        this.nodes = nodes;
        this.directoryHost = directoryHost;
        this.cache = cache;
        lookups = env.metrics().counter("quorate_region_directory_lookups_total");
        storesAsked = env.metrics().counter("quorate_region_store_lookups_total");
    }

    /// The region of the key as known, or as someone tells; null if nobody does in time.
    public @Nullable RegionLocation find(ByteSlice key, long timeoutNanos) {
        RegionLocation known = cache.find(key);
        if (known != null) {
            return known;
        }
        search(key, timeoutNanos, List.of(), () -> cache.find(key) != null);
        return cache.find(key);
    }

    /// As [#find], from the cache and this node's store. Other nodes are asked in the background, for one key at a time.
    public @Nullable RegionLocation findWithoutWaiting(ByteSlice key) {
        RegionLocation known = cache.find(key);
        if (known == null) {
            known = findLatestHere(key);
        }
        if (known == null && isPrefetching.compareAndSet(false, true)) {
            env.tasks()
                    .start(
                            "find-route",
                            () -> {
                                try {
                                    find(key, CALL_NANOS);
                                } finally {
                                    isPrefetching.set(false);
                                }
                            });
        }
        return known;
    }

    /// Returns the newer of the cached route and that of this node's replica. Asks no other node.
    public @Nullable RegionLocation findLatestHere(ByteSlice key) {
        if (local != null) {
            local.locate(new KeyRange(key, key.successor())).forEach(cache::learnIfNewer);
        }
        return cache.find(key);
    }

    /// Looks for a newer route than one whose replicas may have moved. In the background: mostly the region only
    /// elects a leader, and requests must not wait for a lookup at a dead node then.
    public void repair(ByteSlice key, RegionDescriptor stale) {
        if (!repairing.add(stale.id())) {
            return;
        }
        env.tasks()
                .start(
                        "repair-route",
                        () -> {
                            try {
                                refresh(key, stale);
                                env.tasks().sleepNanos(REPAIR_PAUSE_NANOS);
                            } finally {
                                repairing.remove(stale.id());
                            }
                        });
    }

    /// Replaces cached leaders that do not answer, since the next request would wait for its timeout. Unless this node's replica
    /// knows the successor, another replica stands in, and redirects that request.
    public void replaceLeaders(Set<NodeId> silent) {
        for (RegionLocation route : cache.overlapping(KeyRange.ALL, Integer.MAX_VALUE)) {
            RegionDescriptor region = route.region();
            if (route.leader() != null && silent.contains(route.leader())) {
                List<RegionLocation> here =
                        local == null ? List.of() : local.locate(region.range());
                Stream.concat(
                                here.stream()
                                        .filter(each -> each.region().id().equals(region.id()))
                                        .map(RegionLocation::leader),
                                region.replicas().stream())
                        .filter(node -> node != null && !silent.contains(node))
                        .findFirst()
                        .ifPresent(node -> cache.learnLeader(region, node));
            }
        }
    }

    /// As [#repair], on the caller's thread.
    void refresh(ByteSlice key, RegionDescriptor stale) {
        search(
                key,
                Long.MAX_VALUE,
                stale.replicas(),
                () -> {
                    RegionLocation now = cache.find(key);
                    return now == null || !now.region().equals(stale);
                });
    }

    /// @param skipped stores that are not worth asking
    private void search(
            ByteSlice key, long timeoutNanos, List<NodeId> skipped, BooleanSupplier isDone) {
        Deadline time = Deadline.in(env, timeoutNanos);
        KeyRange asked = new KeyRange(key, key.successor());
        if (local != null) {
            local.locate(asked).forEach(cache::learnIfNewer);
        }
        NodeId host = directoryHost.get();
        if (host != null && !isDone.getAsBoolean()) {
            lookups.increment();
            ask(List.of(host), RegionServices.LOOKUP, new KeyRange(key, null), time, isDone);
        }
        if (!isDone.getAsBoolean()) {
            List<NodeId> stores = new ArrayList<>(nodes.get());
            stores.removeIf(
                    node -> skipped.contains(node) || (local != null && node.equals(env.node())));
            storesAsked.add(stores.size());
            ask(stores, RegionServices.LOCATE, asked, time, isDone);
        }
    }

    private void ask(
            List<NodeId> asked,
            Service<KeyRange, List<RegionLocation>> service,
            KeyRange range,
            Deadline time,
            BooleanSupplier isDone) {
        long nanos = Math.min(time.leftNanos(), CALL_NANOS);
        if (nanos > 0) {
            new Broadcast<>(env, service, nanos)
                    .askUntil(
                            asked,
                            range,
                            found -> {
                                found.forEach(cache::learnIfNewer);
                                return isDone.getAsBoolean();
                            });
        }
    }
}

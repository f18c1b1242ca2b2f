package io.quorate.region;

import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Network.Topic;
import io.quorate.common.env.NodeId;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.codec.RegionCodecs;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;

/// Paces the prewrites that a store leads while its engine, or that of another replica of the region, is behind.
/// Writers wait here, before the log, so that Raft's threads never do.
final class WriteThrottle {
    /// A store's [backlog][io.quorate.region.api.StorageEngine#backlog] in percent, sent while it is not zero.
    private static final Topic<Long> BACKLOG = new Topic<>("region-backlog", RegionCodecs.NUMBER);

    static final long ANNOUNCE_NANOS = 500_000_000L;
    private static final long BELIEVED_NANOS = 3 * ANNOUNCE_NANOS;

    /// The rate falls from the first to the second as the backlog grows. A lagging follower never stops a majority.
    private static final double BYTES_PER_SECOND_MAX = 64 << 20;

    private static final double BYTES_PER_SECOND_MIN = 2 << 20;

    /// A request that would wait for longer is sent back, before its sender takes it for lost.
    private static final long WAIT_NANOS_MAX = 1_000_000_000L;

    private final Env env;
    private final DoubleSupplier own;
    private final Map<NodeId, Heard> peers = new ConcurrentHashMap<>();
    private final AtomicLong freeAtNanos;
    private final LongAdder delayed;

    private record Heard(double backlog, long atNanos) {}

    WriteThrottle(Env env, DoubleSupplier own) {
        this.env = env;
        this.own = own;
        freeAtNanos = new AtomicLong(env.clock().nanos());
        delayed = env.metrics().counter("quorate_region_delayed_writes_total");
    }

    void listen() {
        env.network()
                .listen(
                        BACKLOG,
                        (from, percent) ->
                                peers.put(from, new Heard(percent / 100.0, env.clock().nanos())));
    }

    /// Tells the other stores if this one is behind.
    void announce(Supplier<List<NodeId>> nodes) {
        long now = env.clock().nanos();
        peers.values().removeIf(heard -> now - heard.atNanos() > BELIEVED_NANOS);
        long percent = Math.round(100 * own.getAsDouble());
        if (percent > 0) {
            nodes.get().stream()
                    .filter(node -> !node.equals(env.node()))
                    .forEach(node -> env.network().send(node, BACKLOG, percent));
        }
    }

    /// Waits for the request's turn. False, at once, if too many are waiting.
    boolean admit(RegionRequest request, List<NodeId> replicas) {
        double backlog = own.getAsDouble();
        if (!peers.isEmpty()) {
            for (NodeId replica : replicas) {
                Heard heard = peers.get(replica);
                backlog = heard == null ? backlog : Math.max(backlog, heard.backlog());
            }
        }
        if (backlog == 0) {
            return true;
        }
        long bytes =
                switch (request) {
                    case RegionRequest.Prewrite prewrite ->
                            prewrite.mutations().stream()
                                    .mapToLong(each ->
                                            (long) each.key().length() + each.value().length())
                                    .sum();
                    case RegionRequest.Ingest ingest -> ingest.page().bytes().length();
                    case RegionRequest.Load load -> load.page().bytes().length();
                    default -> 0;
                };
        long nanos =
                (long)
                        (bytes
                                * 1e9
                                / Math.max(
                                        BYTES_PER_SECOND_MIN,
                                        BYTES_PER_SECOND_MAX * (1 - backlog)));
        while (true) {
            long now = env.clock().nanos();
            long freeAt = freeAtNanos.get();
            long wait = Math.max(0, freeAt - now);
            if (wait > WAIT_NANOS_MAX) {
                return false;
            }
            if (freeAtNanos.compareAndSet(freeAt, now + wait + Math.min(nanos, WAIT_NANOS_MAX))) {
                if (wait > 0) {
                    delayed.increment();
                    Cancellation.sleep(env, wait);
                }
                return true;
            }
        }
    }
}

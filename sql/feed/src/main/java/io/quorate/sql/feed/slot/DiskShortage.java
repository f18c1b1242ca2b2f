package io.quorate.sql.feed.slot;

import io.quorate.common.broadcast.Broadcast;
import io.quorate.common.codec.Codecs;
import io.quorate.common.env.Env;
import io.quorate.common.env.Network.Service;
import io.quorate.common.env.NodeId;
import io.quorate.common.version.ClusterFeature;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/// Finds the nodes whose disks are nearly full. A disk is short well before it refuses writes, so
/// that garbage collection has the time and room to free what slots have held.
public final class DiskShortage {
    private static final long CALL_NANOS = 1_000_000_000L;
    private static final long ONE_GIB = 1L << 30;
    private static final Service<Boolean, Boolean> SERVICE =
            new Service<>(
                    "disk-shortage",
                    Codecs.versioned(1, Codecs.NOTHING),
                    Codecs.versioned(1, Boolean.class));

    private final Env env;
    private final Supplier<List<NodeId>> nodes;

    public DiskShortage(Env env, Supplier<List<NodeId>> nodes) {
        this.env = env;
        this.nodes = nodes;
        env.network().serve(SERVICE, (_, _) -> isShortHere());
    }

    /// Returns the nodes that answer and are short of space. Until all nodes serve the request, it
    /// checks only this one.
    List<NodeId> shortNodes() {
        List<NodeId> asked =
                ClusterFeature.SLOTS_WITHOUT_LIMIT.isActive(env)
                        ? nodes.get()
                        : List.of(env.node());
        return new Broadcast<>(env, SERVICE, CALL_NANOS, _ -> isShortHere())
                .ask(asked, true).entrySet().stream()
                        .filter(Map.Entry::getValue)
                        .map(Map.Entry::getKey)
                        .toList();
    }

    /// Whether less than a twentieth is free, but at least 1 and at most 8 GiB. A disk below 4 GiB
    /// needs a quarter.
    private boolean isShortHere() {
        long totalBytes = env.disk().totalBytes();
        return env.disk().freeBytes()
                < Math.clamp(totalBytes / 20, Math.min(ONE_GIB, totalBytes / 4), 8 * ONE_GIB);
    }
}

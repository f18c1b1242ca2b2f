package io.quorate.region.admission;

import io.quorate.common.env.Env;
import io.quorate.common.env.Network.Topic;
import io.quorate.common.env.NodeId;
import io.quorate.region.codec.RegionCodecs;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;

/// The [compaction backlogs][io.quorate.region.api.StorageEngine#backlog] of this store and of its peers.
final class Backlogs {
    /// In percent, sent while it is not zero.
    private static final Topic<Long> BACKLOG = new Topic<>("region-backlog", RegionCodecs.NUMBER);

    private static final long EXPIRY_NANOS = 3 * WriteAdmission.ROUND_NANOS;

    private final Env env;
    private final DoubleSupplier own;
    private final Map<NodeId, Heard> peers = new ConcurrentHashMap<>();

    private record Heard(double backlog, long atNanos) {}

    Backlogs(Env env, DoubleSupplier own) {
        this.env = env;
        this.own = own;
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
        peers.values().removeIf(heard -> now - heard.atNanos() > EXPIRY_NANOS);
        long percent = Math.round(100 * own.getAsDouble());
        if (percent > 0) {
            nodes.get().stream()
                    .filter(node -> !node.equals(env.node()))
                    .forEach(node -> env.network().send(node, BACKLOG, percent));
        }
    }

    /// The worst backlog in the best majority that includes this store.
    double ofMajority(List<NodeId> replicas) {
        return ofBest(replicas.size() / 2 + 1, replicas);
    }

    double ofAll(List<NodeId> replicas) {
        return ofBest(replicas.size(), replicas);
    }

    private double ofBest(int count, List<NodeId> replicas) {
        return peers.isEmpty()
                ? own.getAsDouble()
                : replicas.stream()
                        .mapToDouble(this::ofPeer)
                        .sorted()
                        .limit(count)
                        .reduce(own.getAsDouble(), Math::max);
    }

    private double ofPeer(NodeId node) {
        Heard heard = peers.get(node);
        return heard == null ? 0 : heard.backlog();
    }
}

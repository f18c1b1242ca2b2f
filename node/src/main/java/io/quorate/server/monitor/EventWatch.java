package io.quorate.server.monitor;

import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.event.Events;
import io.quorate.common.internal.Periodic;
import io.quorate.common.internal.Periodic.Option;
import io.quorate.raftstore.api.NodeRecord;
import io.quorate.raftstore.api.NodeStatus;
import io.quorate.raftstore.api.NodeStatus.Liveness;
import io.quorate.tso.api.ClusterNodes;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;

/// Turns changes of membership, liveness, the cluster version and the oracle's leader into events, and saves the node's
/// events, once a second.
///
/// Every node sees these changes. So that each is listed once, only the live node with the lowest id records them; in a
/// partition that is one node on each side.
final class EventWatch {
    private static final long ROUND_NANOS = 1_000_000_000L;

    private final Env env;
    private final ClusterNodes cluster;
    private final BooleanSupplier leadsOracle;
    private final Runnable checkCertificate;
    private final EventFile file;
    private final Periodic watcher;

    // Owned by the watcher.
    private final Map<NodeId, NodeStatus> seen = new HashMap<>();
    private final Set<NodeId> lost = new HashSet<>();
    private int version;
    private boolean ledOracle;

    EventWatch(
            Env env, ClusterNodes cluster, BooleanSupplier leadsOracle, Runnable checkCertificate) {
        this.env = env;
        this.cluster = cluster;
        this.leadsOracle = leadsOracle;
        this.checkCertificate = checkCertificate;
        file = new EventFile(env);
        file.load();
        cluster.status().forEach(status -> seen.put(status.node().id(), status));
        version = cluster.map().version();
        Events.info(env, "node", name(env.node()) + " started, version " + Release.version());
        watcher =
                new Periodic(env, "events", Option.PLATFORM_THREAD).start(ROUND_NANOS, this::round);
    }

    void close() {
        watcher.stop();
        Events.info(env, "node", name(env.node()) + " stopped");
        // Saves on a thread of its own, because an interrupt of the caller would close the file.
        env.tasks().startLoop("events", file::saveIfChanged).join();
    }

    private void round() {
        List<NodeStatus> nodes = cluster.status();
        boolean records =
                nodes.stream()
                        .filter(status -> status.liveness() == Liveness.LIVE)
                        .noneMatch(status -> status.node().id().compareTo(env.node()) < 0);
        for (NodeStatus now : nodes) {
            NodeRecord node = now.node();
            NodeStatus before = seen.put(node.id(), now);
            if (records && (before == null || before.node().state() != node.state())) {
                Events.info(env, "membership", name(node.id()) + " is " + node.state().label());
            }
            if (before != null && node.isMember() && before.liveness() != now.liveness()) {
                noteLiveness(node.id(), now.liveness(), records);
                if (records && before.liveness() == Liveness.LIVE && before.leaders() > 0) {
                    Events.warning(
                            env,
                            "failover",
                            name(node.id())
                                    + " stopped answering while it led "
                                    + before.leaders()
                                    + " of the Raft groups");
                }
            }
        }
        int versionNow = cluster.map().version();
        boolean leads = leadsOracle.getAsBoolean();
        // Not the lowest node: that may be the one whose start raised the version.
        if (leads && versionNow != version) {
            Events.info(env, "upgrade", "the cluster version is " + versionNow);
        }
        version = versionNow;
        if (leads && !ledOracle) {
            Events.info(env, "leader", name(env.node()) + " leads the timestamp oracle");
        }
        ledOracle = leads;
        checkCertificate.run();
        file.saveIfChanged();
    }

    /// The node that recorded a loss also records the return. A first heartbeat is no event.
    private void noteLiveness(NodeId node, Liveness now, boolean records) {
        if (now == Liveness.LIVE) {
            if (lost.remove(node)) {
                Events.info(env, "liveness", name(node) + " answers again");
            }
        } else if (records) {
            lost.add(node);
            Events.warning(
                    env,
                    "liveness",
                    name(node) + (now == Liveness.DEAD ? " is dead" : " is unreachable"));
        }
    }

    private static String name(NodeId node) {
        return "node " + node.value();
    }
}

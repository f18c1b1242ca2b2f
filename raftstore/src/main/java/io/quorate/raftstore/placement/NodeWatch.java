package io.quorate.raftstore.placement;

import io.quorate.common.env.Env;
import io.quorate.common.env.Network.CallResult;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Priority;
import io.quorate.raftstore.api.ClusterMap;
import io.quorate.raftstore.api.NodeDirectory;
import io.quorate.raftstore.api.NodeRecord;
import io.quorate.raftstore.api.NodeStatus.Liveness;
import io.quorate.raftstore.api.PlacementConfig;
import io.quorate.raftstore.placement.report.Greeting;
import io.quorate.raftstore.placement.report.Roster;
import io.quorate.raftstore.placement.report.Roster.Sight;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/// Exchanges heartbeats with the other members.
///
/// Silence is counted in heartbeats without an answer, not by the clock: a node that was suspended must not conclude
/// that all others were silent.
///
/// Of two nodes, the one that joined later knows the other's address. So the cluster map that heartbeats carry reaches
/// every node even while the oracle has no majority.
final class NodeWatch {
    private static final long NANOS_PER_MILLI = 1_000_000L;

    /// A node that missed so many heartbeats in a row is unreachable.
    private static final int MISSES_MAX = 3;

    /// A node that answered so many in a row is steady.
    private static final int ANSWERS_MIN = 30;

    private final Env env;
    private final NodeDirectory directory;
    private final PlacementConfig config;
    private final Supplier<Greeting.Stats> own;
    private final ConcurrentSkipListMap<NodeId, Other> others = new ConcurrentSkipListMap<>();

    /// One other node. After the first contact, only the thread that is asking it writes the counts.
    private static final class Other {
        private final AtomicBoolean isAsked = new AtomicBoolean();
        private volatile boolean wasHeard;
        private volatile long silentMillis;
        private volatile int answersInRow;
        private volatile Greeting.Stats stats = Greeting.Stats.EMPTY;
        private volatile long revision = Long.MAX_VALUE;
    }

    NodeWatch(
            Env env,
            NodeDirectory directory,
            PlacementConfig config,
            Supplier<Greeting.Stats> own) {
        this.env = env;
        this.directory = directory;
        this.config = config;
        this.own = own;
        env.network().serve(PlacementWire.GREETING, this::answer);
    }

    /// Sends a heartbeat to each member that has none outstanding, without waiting.
    void ask() {
        others.keySet().removeIf(directory.map()::isRemoved);
        for (NodeId node : directory.members()) {
            if (node.equals(env.node())) {
                continue;
            }
            Other other = other(node);
            if (other.isAsked.compareAndSet(false, true)) {
                Priority.SYSTEM.start(
                        env.tasks(),
                        "greet-" + node,
                        () -> {
                            try {
                                ask(node, other);
                            } finally {
                                other.isAsked.set(false);
                            }
                        });
            }
        }
    }

    /// Whether another node last said that it has no room.
    boolean knowsFullDisk() {
        for (Other other : others.values()) {
            if (!other.stats.hasRoom()) {
                return true;
            }
        }
        return false;
    }

    Roster roster() {
        TreeMap<NodeId, Sight> nodes = new TreeMap<>();
        for (NodeRecord node : directory.map().nodes().values()) {
            if (node.isMember()) {
                nodes.put(node.id(), sightOf(node));
            }
        }
        return new Roster(nodes);
    }

    private void ask(NodeId node, Other other) {
        CallResult<Greeting> result =
                env.network()
                        .call(
                                node,
                                PlacementWire.GREETING,
                                greeting(other.revision),
                                config.lookMillis() * NANOS_PER_MILLI);
        if (result instanceof CallResult.Answered<Greeting>(Greeting greeting)) {
            take(other, greeting);
            other.silentMillis = 0;
            int answersBefore = other.answersInRow;
            other.answersInRow = Math.min(answersBefore + 1, ANSWERS_MIN);
            other.wasHeard = true;
        } else {
            long silentBefore = other.silentMillis;
            other.silentMillis = silentBefore + config.lookMillis();
            other.answersInRow = 0;
        }
    }

    private Greeting answer(NodeId from, Greeting greeting) {
        Other other = other(from);
        take(other, greeting);
        if (!other.wasHeard) {
            // It started later than this node. Waiting for the next round would show it as
            // unreachable meanwhile.
            other.silentMillis = 0;
            other.wasHeard = true;
        }
        return greeting(greeting.revision());
    }

    private void take(Other other, Greeting greeting) {
        other.stats = greeting.stats();
        other.revision = greeting.revision();
        ClusterMap map = greeting.map();
        if (map != null) {
            directory.learn(map);
        }
    }

    private Greeting greeting(long theirRevision) {
        ClusterMap map = directory.map();
        return new Greeting(own.get(), map.revision(), theirRevision < map.revision() ? map : null);
    }

    private Other other(NodeId node) {
        return others.computeIfAbsent(node, _ -> new Other());
    }

    private Sight sightOf(NodeRecord node) {
        if (node.id().equals(env.node())) {
            return new Sight(node, Liveness.LIVE, true, own.get());
        }
        Other other = other(node.id());
        return new Sight(node, livenessOf(other), other.answersInRow == ANSWERS_MIN, other.stats);
    }

    private Liveness livenessOf(Other other) {
        long silentMillis = other.silentMillis;
        if (silentMillis >= config.goneMillis()) {
            return Liveness.DEAD;
        }
        boolean isLive = other.wasHeard && silentMillis < (long) MISSES_MAX * config.lookMillis();
        return isLive ? Liveness.LIVE : Liveness.UNREACHABLE;
    }
}

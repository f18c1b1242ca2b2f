package io.quorate.raftstore.placement;

import io.quorate.common.env.Env;
import io.quorate.common.env.Network.CallResult;
import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.PlacementConfig;
import io.quorate.raftstore.placement.Roster.Presence;
import io.quorate.raftstore.placement.Roster.Sight;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Supplier;

/// Asks the other nodes, again and again, whether they are there.
///
/// Silence is counted in questions without an answer, not by the clock: a node that was suspended must
/// not believe that everybody else was silent.
final class NodeWatch {
    private static final long NANOS_PER_MILLI = 1_000_000L;

    /// A node that did not answer so many questions in a row is not given new work.
    private static final int QUESTIONS_MISSED_MAX = 3;

    /// A node that answered so many in a row is steady.
    private static final int ANSWERS_MIN = 30;

    private final Env env;
    private final PlacementConfig config;
    private final Supplier<Greeting> own;
    private final TreeMap<NodeId, Other> others = new TreeMap<>();

    /// One other node. Written by the thread that asks it, save for `silentMillis`, which the loop
    /// raises while nobody asks.
    private static final class Other {
        private volatile boolean isAsked;
        private volatile boolean wasHeard;
        private volatile long silentMillis;
        private volatile int answersInRow;
        private volatile Greeting greeting = new Greeting(0, true);
    }

    NodeWatch(Env env, List<NodeId> nodes, PlacementConfig config, Supplier<Greeting> own) {
        this.env = env;
        this.config = config;
        this.own = own;
        for (NodeId node : nodes) {
            if (!node.equals(env.node())) {
                others.put(node, new Other());
            }
        }
        env.network().serve(Greeting.SERVICE, (_, _) -> own.get());
    }

    /// Asks everybody who is not being asked, without waiting for answers.
    void ask() {
        others.forEach((node, other) -> {
            if (!other.isAsked) {
                other.isAsked = true;
                env.tasks()
                        .start(
                                "greet-" + node,
                                () -> {
                                    try {
                                        ask(node, other);
                                    } finally {
                                        other.isAsked = false;
                                    }
                                });
            }
        });
    }

    private void ask(NodeId node, Other other) {
        CallResult<Greeting> result =
                env.network()
                        .call(
                                node,
                                Greeting.SERVICE,
                                own.get(),
                                config.lookMillis() * NANOS_PER_MILLI);
        if (result instanceof CallResult.Answered<Greeting>(Greeting greeting)) {
            other.greeting = greeting;
            other.silentMillis = 0;
            int answersBefore = other.answersInRow;
            other.answersInRow = Math.min(answersBefore + 1, ANSWERS_MIN);
            other.wasHeard = true;
        } else {
            // Only one question at a time is under way.
            long silentBefore = other.silentMillis;
            other.silentMillis = silentBefore + config.lookMillis();
            other.answersInRow = 0;
        }
    }

    Roster roster() {
        TreeMap<NodeId, Sight> nodes = new TreeMap<>();
        nodes.put(env.node(), sight(Presence.THERE, true, own.get()));
        others.forEach((node, other) -> {
            boolean isSteady = other.answersInRow == ANSWERS_MIN;
            nodes.put(node, sight(presenceOf(other), isSteady, other.greeting));
        });
        return new Roster(Math.min(config.replicas(), nodes.size()), nodes);
    }

    private static Sight sight(Presence presence, boolean isSteady, Greeting greeting) {
        return new Sight(presence, isSteady, greeting.replicas(), greeting.hasRoom());
    }

    private Presence presenceOf(Other other) {
        long silentMillis = other.silentMillis;
        if (silentMillis >= config.goneMillis()) {
            return Presence.GONE;
        }
        boolean isThere =
                other.wasHeard && silentMillis < (long) QUESTIONS_MISSED_MAX * config.lookMillis();
        return isThere ? Presence.THERE : Presence.SILENT;
    }
}

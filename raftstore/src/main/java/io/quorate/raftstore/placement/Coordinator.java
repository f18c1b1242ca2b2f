package io.quorate.raftstore.placement;

import io.quorate.common.env.Env;
import io.quorate.common.env.Network;
import io.quorate.common.env.Network.CallResult;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Tasks;
import io.quorate.raftstore.api.NodeRecord;
import io.quorate.raftstore.api.NodeStatus.Liveness;
import io.quorate.raftstore.api.PlacementConfig;
import io.quorate.raftstore.api.ReplicaPolicy;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs the [Scheduler] for the whole cluster. Two coordinators at a time are safe, because a leader takes an operator
/// only for the state that it was planned for. Owned by one thread.
///
/// Collecting reports and planning are linear in the number of groups. After a plan without operators both are skipped
/// until the stores' heartbeats show a change, except for the rounds that weigh load while a group may be hot.
final class Coordinator {
    private static final long NANOS_PER_MILLI = 1_000_000L;

    /// A new leader needs a few rounds to measure its load; until then its node looks idler than it is.
    private static final int ROUNDS_PER_LOAD_ROUND = 5;

    /// A node is removed after so many rounds without a replica, by when operators in flight have taken effect.
    private static final int DRAINED_ROUNDS_MIN = 3;

    /// A report that changed and changed back between two heartbeats keeps its stamp, so a plan is not trusted forever.
    private static final int SKIPPED_ROUNDS_MAX = 60;

    private final Env env;
    private final PlacementConfig config;
    private final Supplier<@Nullable ReplicaPolicy> policy;
    private final Consumer<NodeId> drained;
    private final TreeMap<NodeId, Integer> drainedRounds = new TreeMap<>();
    private long rounds;
    private long plannedRound;
    private final LongAdder plans;

    /// Those of the last plan, if it had all reports and found nothing to do.
    private @Nullable Inputs settled;

    /// What a plan depends on, as far as that is known without reports.
    private record Inputs(List<NodeInputs> nodes, @Nullable ReplicaPolicy policy) {}

    private record NodeInputs(
            NodeRecord record,
            Liveness liveness,
            boolean isUsable,
            boolean hasSpareRoom,
            boolean mayBeHot,
            long reportStamp) {
        static NodeInputs of(Roster.Sight node) {
            Greeting.Stats stats = node.stats();
            return new NodeInputs(
                    node.record(),
                    node.liveness(),
                    node.isUsable(),
                    stats.hasSpareRoom(),
                    stats.load() >= Balancer.HOT_LOAD,
                    stats.reportStamp());
        }
    }

    Coordinator(
            Env env,
            PlacementConfig config,
            Supplier<@Nullable ReplicaPolicy> policy,
            Consumer<NodeId> drained) {
        this.env = env;
        this.config = config;
        this.policy = policy;
        this.drained = drained;
        plans = env.metrics().counter("quorate_raftstore_placement_plans_total");
    }

    void round(Roster roster) {
        rounds++;
        Inputs inputs =
                new Inputs(
                        roster.nodes().values().stream().map(NodeInputs::of).toList(),
                        policy.get());
        boolean weighsLoad = rounds % ROUNDS_PER_LOAD_ROUND == 0;
        if (!inputs.equals(settled)
                || rounds - plannedRound > SKIPPED_ROUNDS_MAX
                || (weighsLoad && inputs.nodes().stream().anyMatch(NodeInputs::mayBeHot))) {
            plannedRound = rounds;
            settled = null;
            plan(roster, inputs, weighsLoad);
        }
    }

    private void plan(Roster roster, Inputs inputs, boolean weighsLoad) {
        plans.increment();
        TreeMap<NodeId, Boolean> live = new TreeMap<>();
        roster.nodes()
                .forEach((id, node) -> {
                    if (node.isLive()) {
                        live.put(id, true);
                    }
                });
        ClusterState state =
                new ClusterState(
                        roster,
                        callAll(PlacementWire.REPORT, live),
                        config,
                        inputs.policy(),
                        weighsLoad);
        TreeMap<NodeId, List<Operator>> byLeader = new TreeMap<>();
        for (Operator operator : Scheduler.plan(state)) {
            byLeader.computeIfAbsent(operator.leader(), _ -> new ArrayList<>()).add(operator);
        }
        callAll(PlacementWire.OPERATORS, byLeader);
        List<NodeId> empty = state.drained();
        removeDrained(empty);
        if (state.isComplete() && byLeader.isEmpty() && empty.isEmpty()) {
            settled = inputs;
        }
    }

    private void removeDrained(List<NodeId> nodes) {
        drainedRounds.keySet().retainAll(nodes);
        for (NodeId node : nodes) {
            if (drainedRounds.merge(node, 1, Integer::sum) >= DRAINED_ROUNDS_MIN) {
                drained.accept(node);
            }
        }
    }

    /// Calls the nodes in parallel and returns the answers that came within a round's time.
    private <Q, R> List<R> callAll(Network.Service<Q, R> service, SortedMap<NodeId, Q> requests) {
        long timeoutNanos = config.lookMillis() * NANOS_PER_MILLI;
        ConcurrentSkipListMap<NodeId, R> answers = new ConcurrentSkipListMap<>();
        List<Tasks.Task> calls = new ArrayList<>();
        requests.forEach((node, request) -> {
            Runnable call =
                    () -> {
                        if (env.network().call(node, service, request, timeoutNanos)
                                instanceof CallResult.Answered<R>(R answer)) {
                            answers.put(node, answer);
                        }
                    };
            calls.add(env.tasks().start(service.name(), call));
        });
        calls.forEach(Tasks.Task::join);
        return List.copyOf(answers.values());
    }
}

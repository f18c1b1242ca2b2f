package io.quorate.raftstore.placement;

import io.quorate.common.broadcast.Broadcast;
import io.quorate.common.env.Env;
import io.quorate.common.env.Network;
import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.NodeRecord;
import io.quorate.raftstore.api.NodeStatus.Liveness;
import io.quorate.raftstore.api.PlacementConfig;
import io.quorate.raftstore.internal.ClusterHealth.Fault;
import io.quorate.raftstore.internal.PlacementRules;
import io.quorate.raftstore.internal.RegionPlacement;
import io.quorate.raftstore.placement.report.Greeting;
import io.quorate.raftstore.placement.report.Roster;
import io.quorate.raftstore.placement.report.Usage;
import io.quorate.raftstore.placement.scheduler.ClusterState;
import io.quorate.raftstore.placement.scheduler.Home;
import io.quorate.raftstore.placement.scheduler.Operator;
import io.quorate.raftstore.placement.scheduler.Scheduler;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the [Scheduler] for the whole cluster. Two coordinators at a time are safe, because a leader takes an operator
/// only for the state that it was planned for. Owned by one thread.
///
/// Collecting reports and planning are linear in the number of groups. After a plan without operators both are skipped
/// until the stores' heartbeats show a change, except for the rounds that may spread leaders while a node is short of
/// capacity.
final class Coordinator {
    private static final Logger log = LoggerFactory.getLogger(Coordinator.class);
    private static final long NANOS_PER_MILLI = 1_000_000L;

    /// A node's use shows the leaders that it was given only after some rounds; until then it looks idler than it is.
    private static final int ROUNDS_PER_SPREAD = 10;

    /// Spreading is at rest after so many of its rounds without an operator. New leaders have settled after three.
    private static final int BALANCED_SPREADS = 5;

    /// A node is removed after so many rounds without a replica, by when operators in flight have taken effect.
    private static final int DRAINED_ROUNDS_MIN = 3;

    /// A report that changed and changed back between two heartbeats keeps its stamp, so a plan is not trusted forever.
    private static final int SKIPPED_ROUNDS_MAX = 60;

    private static final int AWAITED_STEPS_PER_ROUND = 10;

    private final Env env;
    private final PlacementConfig config;
    private final RegionPlacement regions;
    private final CopyMeter copies;
    private final Consumer<NodeId> drained;
    private final TreeMap<NodeId, Integer> drainedRounds = new TreeMap<>();

    /// The rounds for which each node has been stopping, as a drained node is until it restarts.
    private final TreeMap<NodeId, Long> stoppingRounds = new TreeMap<>();

    private Home home;
    private long rounds;
    private long plannedRound;

    /// The rounds of spreading since the last operator, while some node has been short of capacity.
    private long quietSpreads;

    private final LongAdder plans;

    /// Those of the last plan, if it had all reports and found nothing to do.
    private @Nullable Inputs settled;

    /// What a plan depends on, as far as that is known without reports.
    private record Inputs(
            List<NodeInputs> nodes,
            Set<NodeId> overdue,
            @Nullable PlacementRules rules,
            Home.@Nullable Goal goal) {}

    /// @param isIdleGuest whether it is not the home, and leads groups that are all idle
    private record NodeInputs(
            NodeRecord record,
            Liveness liveness,
            boolean isUsable,
            @Nullable Fault handicap,
            boolean hasSpareRoom,
            boolean isSteady,
            boolean isShort,
            boolean isIdleGuest,
            long reportStamp) {
        static NodeInputs of(Roster.Sight node, Home.@Nullable Goal goal) {
            Greeting.Stats stats = node.stats();
            Usage usage = stats.usage();
            boolean isGuest =
                    goal != null && !goal.home().equals(node.record().id()) && stats.leaders() > 0;
            return new NodeInputs(
                    node.record(),
                    node.liveness(),
                    node.isUsable(),
                    node.handicap(),
                    stats.hasSpareRoom(),
                    node.isSteady(),
                    usage != null && usage.isShort(),
                    isGuest && usage != null && usage.meanLoad() == 0,
                    stats.reportStamp());
        }
    }

    Coordinator(
            Env env,
            PlacementConfig config,
            RegionPlacement regions,
            CopyMeter copies,
            Consumer<NodeId> drained) {
        this.copies = copies;
        this.env = env;
        this.config = config;
        this.regions = regions;
        this.drained = drained;
        home = new Home(env.node());
        plans = env.metrics().counter("quorate_raftstore_placement_plans_total");
    }

    /// For a round in which another node coordinates, or none.
    void rest() {
        home = new Home(env.node());
        settled = null;
        quietSpreads = 0;
        stoppingRounds.clear();
        copies.clear();
    }

    void round(Roster roster) {
        rounds++;
        PlacementRules rules = regions.rules();
        Home.Goal goal = home.round(roster, Objects.requireNonNullElse(rules, PlacementRules.NONE));
        Inputs inputs =
                new Inputs(
                        roster.nodes().values().stream()
                                .map(node -> NodeInputs.of(node, goal))
                                .toList(),
                        findOverdue(roster),
                        rules,
                        goal);
        boolean maySpread = rounds % ROUNDS_PER_SPREAD == 0;
        boolean isAnyShort = inputs.nodes().stream().anyMatch(NodeInputs::isShort);
        if (maySpread) {
            quietSpreads = isAnyShort ? quietSpreads + 1 : 0;
        }
        if (!inputs.equals(settled)
                || rounds - plannedRound > SKIPPED_ROUNDS_MAX
                || (maySpread && isAnyShort)) {
            plannedRound = rounds;
            settled = null;
            plan(roster, inputs, maySpread);
        }
    }

    /// Counts a round for each node that is stopping, and returns those that are [overdue][ClusterState#overdue].
    private Set<NodeId> findOverdue(Roster roster) {
        stoppingRounds.keySet().removeIf(node -> !roster.sightOf(node).stats().isStopping());
        Set<NodeId> overdue = new TreeSet<>();
        roster.nodes()
                .forEach((id, node) -> {
                    if (node.stats().isStopping()
                            && stoppingRounds.merge(id, 1L, Long::sum) * config.lookMillis()
                                    >= config.goneMillis()) {
                        overdue.add(id);
                    }
                });
        return overdue;
    }

    private void plan(Roster roster, Inputs inputs, boolean maySpread) {
        plans.increment();
        ClusterState state = collect(roster, inputs, inputs.rules(), maySpread);
        List<Operator> planned = Scheduler.plan(state);
        SortedMap<NodeId, List<Operator>> byLeader = byLeader(planned);
        if (!planned.isEmpty()) {
            quietSpreads = 0;
        }
        byLeader.forEach((node, operators) -> noteSpread(roster.sightOf(node), operators));
        callAll(PlacementWire.OPERATORS, byLeader);
        if (state.isComplete()) {
            copies.update(state, planned);
        }
        List<NodeId> empty = state.drained();
        removeDrained(empty);
        if (state.isComplete() && byLeader.isEmpty() && empty.isEmpty()) {
            settled = inputs;
        }
        if (!state.awaitedAmong(planned).isEmpty()) {
            continueAwaitedMoves(roster, inputs);
        }
    }

    /// Takes further steps of the moves that a statement may be waiting for, without waiting a round
    /// for each. A plan can be empty while a leader changes, so only two in a row end this.
    private void continueAwaitedMoves(Roster roster, Inputs inputs) {
        int emptyPlans = 0;
        for (int step = 1; step < AWAITED_STEPS_PER_ROUND && emptyPlans < 2; step++) {
            env.tasks().sleepNanos(config.lookMillis() * NANOS_PER_MILLI / AWAITED_STEPS_PER_ROUND);
            ClusterState state = collect(roster, inputs, regions.rules(), false);
            List<Operator> awaited = state.awaitedAmong(Scheduler.plan(state));
            callAll(PlacementWire.OPERATORS, byLeader(awaited));
            emptyPlans = awaited.isEmpty() ? emptyPlans + 1 : 0;
        }
    }

    private ClusterState collect(
            Roster roster, Inputs inputs, @Nullable PlacementRules rules, boolean maySpread) {
        TreeMap<NodeId, Boolean> live = new TreeMap<>();
        roster.nodes()
                .forEach((id, node) -> {
                    if (node.isLive()) {
                        live.put(id, true);
                    }
                });
        return new ClusterState(
                roster,
                inputs.overdue(),
                callAll(PlacementWire.REPORT, live),
                config,
                rules,
                regions.regions().limits(),
                inputs.goal(),
                maySpread,
                quietSpreads > BALANCED_SPREADS);
    }

    private static SortedMap<NodeId, List<Operator>> byLeader(List<Operator> operators) {
        return operators.stream()
                .collect(
                        Collectors.groupingBy(Operator::leader, TreeMap::new, Collectors.toList()));
    }

    private void noteSpread(Roster.Sight node, List<Operator> operators) {
        long spread =
                operators.stream()
                        .filter(operator ->
                                operator.step() instanceof Operator.TransferLeader transfer
                                        && transfer.reason() == Operator.Reason.SPREAD)
                        .count();
        Usage usage = node.stats().usage();
        if (spread > 0 && usage != null) {
            home.spread();
            log.info(
                    "node is short of capacity, leaders spread node={} leaders={} use={}% own_cpu={}% disk={}%",
                    node.record().id(), spread, usage.recent(), usage.cpu(), usage.disk());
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
        return List.copyOf(new Broadcast<>(env, service, timeoutNanos).askEach(requests).values());
    }
}

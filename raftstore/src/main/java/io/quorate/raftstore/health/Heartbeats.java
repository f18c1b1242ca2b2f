package io.quorate.raftstore.health;

import io.quorate.common.broadcast.Broadcast;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Network.CallResult;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Priority;
import io.quorate.common.env.Promise;
import io.quorate.raftstore.api.ClusterMap;
import io.quorate.raftstore.api.NodeDirectory;
import io.quorate.raftstore.api.NodeRecord;
import io.quorate.raftstore.api.PlacementConfig;
import io.quorate.raftstore.health.HeartbeatWire.Answer;
import io.quorate.raftstore.health.HeartbeatWire.Heartbeat;
import io.quorate.raftstore.health.HeartbeatWire.Relayed;
import io.quorate.raftstore.health.Report.Contact;
import io.quorate.raftstore.internal.ClusterHealth;
import io.quorate.raftstore.internal.ClusterHealth.Vitals;
import io.quorate.raftstore.internal.HealthModel;
import io.quorate.raftstore.placement.report.Greeting;
import io.quorate.raftstore.placement.report.Roster;
import io.quorate.raftstore.placement.report.Usage;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Exchanges heartbeats with the other members. One exchange measures the link, and carries both nodes' load and health, the
/// cluster map and a reading of the wall clock. Safe for several threads.
///
/// Of two nodes, the one that joined later knows the other's address. So the cluster map reaches every node even while the
/// oracle has no majority.
public final class Heartbeats {
    /// A test waits for an answer this much longer than the link's known round trip.
    private static final long LINK_TEST_NANOS = 1_500_000_000L;

    private final Env env;
    private final HealthMonitor monitor;
    private final NodeDirectory directory;
    private final Supplier<Greeting.Stats> stats;
    private final Peers peers;

    /// Spans several rounds, so that a slow link is measured rather than taken for a broken one.
    private final long timeoutNanos;

    // As of the last round.
    private volatile SortedMap<NodeId, Contact> contacts = Collections.emptySortedMap();
    private volatile boolean isInPreferredZone;

    Heartbeats(
            Env env,
            HealthMonitor monitor,
            NodeDirectory directory,
            PlacementConfig config,
            Supplier<Greeting.Stats> stats) {
        this.env = env;
        this.monitor = monitor;
        this.directory = directory;
        this.stats = stats;
        peers = new Peers(env.node(), config);
        timeoutNanos = Peer.MISSES_MAX * 1_000_000L * config.lookMillis();
        env.network().serve(HeartbeatWire.HEARTBEAT, this::answer);
        env.network().serve(HeartbeatWire.LINK_TEST, (_, _) -> testLinks());

        env.metrics()
                .gauge(
                        "quorate_raftstore_longest_round_trip_micros",
                        () -> roundTrips().stream().reduce(0L, Math::max));
        env.metrics().gauge("quorate_raftstore_members_count", this::members);
        env.metrics().gauge("quorate_raftstore_missing_members_count", this::missingMembers);
    }

    /// Counts the missing answers and sends the next heartbeats, without waiting. Once in [PlacementConfig#lookMillis].
    ///
    /// @param isPreferred whether the cluster or some table prefers this node's zone
    public void round(boolean isPreferred) {
        isInPreferredZone = isPreferred;
        peers.beginRound(directory.map(), env.clock().nanos());
        contacts = peers.contacts();
        sendToAll();
        monitor.tellUnresponsive(peers.unresponsive());
    }

    /// Tells the others of this node's state now, and not with the next round.
    public void announce() {
        sendToAll();
    }

    /// Whether another node last said that it has no room.
    public boolean knowsFullDisk() {
        return peers.knowsFullDisk();
    }

    public Roster roster() {
        return peers.roster(directory.map(), stats.get(), monitor.verdict());
    }

    /// As [HealthModel#healthyWithin].
    Set<NodeId> healthyWithin(long roundTripMicros) {
        Set<NodeId> nodes = peers.healthyWithin(roundTripMicros);
        if (monitor.verdict().handicap() == null && !stats.get().isStopping()) {
            nodes.add(env.node());
        }
        nodes.retainAll(directory.map().nodesIn(NodeRecord.State.ACTIVE));
        return nodes;
    }

    ClusterHealth view() {
        SortedMap<NodeId, Report> reports = reports();
        reports.put(env.node(), new Report(monitor.verdict(), peers.contacts()));
        Set<NodeId> up = new TreeSet<>(peers.reached());
        up.addAll(reports.keySet());
        return Report.combine(directory.members(), up, reports).withFullDisks(fullDisks());
    }

    /// As [#view], after each member that this node reaches has tested its links.
    ClusterHealth probe() {
        Set<NodeId> asked = new TreeSet<>(Set.of(env.node()));
        asked.addAll(peers.reached());
        Map<NodeId, Report> tested =
                Priority.SYSTEM.call(() ->
                        new Broadcast<>(
                                        env,
                                        HeartbeatWire.LINK_TEST,
                                        2 * LINK_TEST_NANOS,
                                        _ -> testLinks())
                                .ask(asked, true));
        Cancellation.check();
        List<NodeId> members = directory.members();
        Set<NodeId> up = new TreeSet<>(tested.keySet());
        tested.values()
                .forEach(report -> members.stream().filter(report::reaches).forEach(up::add));
        SortedMap<NodeId, Report> reports = reports();
        reports.keySet().retainAll(up);
        // Links that were not tested may be out of date. The opposite directions stand for them, if
        // those were.
        reports.replaceAll((_, report) -> report.without(tested.keySet()));
        reports.putAll(tested);
        return Report.combine(members, up, reports).withFullDisks(fullDisks());
    }

    private List<NodeId> fullDisks() {
        return roster().nodes().values().stream()
                .filter(node -> node.isLive() && !node.stats().hasRoom())
                .map(node -> node.record().id())
                .toList();
    }

    /// Of the other members that are up.
    SortedMap<NodeId, Report> reports() {
        return peers.reports(env.clock().nanos());
    }

    Figures figures(Vitals vitals, SortedMap<NodeId, Report> reports) {
        return peers.figures(vitals, reports, directory.map(), isInPreferredZone);
    }

    int members() {
        return directory.members().size();
    }

    boolean isBusy() {
        Usage usage = stats.get().usage();
        return usage != null && usage.ofLeaders() >= Usage.RELIEVED;
    }

    private long missingMembers() {
        ClusterHealth health = view();
        return health.members().keySet().stream().filter(node -> !health.isUp(node)).count();
    }

    private Report testLinks() {
        long deadline = env.clock().nanos() + LINK_TEST_NANOS;
        Report before = report();
        Set<NodeId> silent = new TreeSet<>();
        sendToAll()
                .forEach((node, isAnswered) -> {
                    long waitNanos =
                            deadline + 1_000 * before.roundTripMicros(node) - env.clock().nanos();
                    if (!Boolean.TRUE.equals(isAnswered.await(env, waitNanos))) {
                        silent.add(node);
                    }
                });
        SortedMap<NodeId, Contact> tested = new TreeMap<>(peers.contacts());
        for (NodeId node : silent) {
            tested.merge(
                    node,
                    new Contact(false, null),
                    (known, lost) -> known.isAnswered() ? lost : known);
        }
        return new Report(monitor.verdict(), tested);
    }

    /// Each promise tells whether its member has answered.
    private Map<NodeId, Promise<Boolean>> sendToAll() {
        List<NodeId> missing = List.copyOf(peers.missing());
        Map<NodeId, Promise<Boolean>> outcomes = new TreeMap<>();
        for (NodeId node : directory.members()) {
            if (!node.equals(env.node())) {
                Promise<Boolean> outcome = new Promise<>();
                outcomes.put(node, outcome);
                Priority.SYSTEM.start(
                        env.tasks(),
                        "heartbeat",
                        () -> {
                            Greeting answer = exchange(node, missing);
                            outcome.complete(answer != null);
                            if (answer != null) {
                                learnMap(answer);
                            }
                        });
            }
        }
        return outcomes;
    }

    private @Nullable Greeting exchange(NodeId node, List<NodeId> missing) {
        Heartbeat heartbeat = new Heartbeat(greeting(peers.revisionOf(node)), report(), missing);
        long sentNanos = env.clock().nanos();
        if (!(env.network().call(node, HeartbeatWire.HEARTBEAT, heartbeat, timeoutNanos)
                instanceof CallResult.Answered<Answer>(Answer answer))) {
            return null;
        }
        long nowNanos = env.clock().nanos();
        HealthModel.Clocks clocks = monitor.clocks();
        if (clocks != null) {
            clocks.read(
                    node, nowNanos - sentNanos, answer.wallMillis(), answer.oracleOffsetMillis());
        }
        peers.learn(node, answer.report(), nowNanos);
        for (Relayed relayed : answer.relayed()) {
            // Counted from the request, so that no report gets younger by being passed around.
            peers.learn(relayed.node(), relayed.report(), sentNanos - relayed.ageNanos());
        }
        peers.answered(node, answer.greeting(), (nowNanos - sentNanos) / 1_000);
        return answer.greeting();
    }

    private Answer answer(NodeId from, Heartbeat heartbeat) {
        peers.learn(from, heartbeat.report(), env.clock().nanos());
        HealthModel.Clocks clocks = monitor.clocks();
        return new Answer(
                answerGreeting(from, heartbeat.greeting()),
                report(),
                peers.relay(heartbeat.missing(), env.clock().nanos()),
                env.clock().wallMillis(),
                clocks == null ? null : clocks.oracleOffsetMillis());
    }

    private Greeting answerGreeting(NodeId from, Greeting greeting) {
        peers.heard(from, greeting);
        learnMap(greeting);
        return greeting(greeting.revision());
    }

    private void learnMap(Greeting greeting) {
        ClusterMap map = greeting.map();
        if (map != null) {
            directory.learn(map);
        }
    }

    private Greeting greeting(long theirRevision) {
        ClusterMap map = directory.map();
        return new Greeting(
                stats.get(), map.revision(), theirRevision < map.revision() ? map : null);
    }

    private Report report() {
        return new Report(monitor.verdict(), contacts);
    }

    private List<Long> roundTrips() {
        return contacts.values().stream()
                .map(Contact::roundTripMicros)
                .filter(Objects::nonNull)
                .toList();
    }
}

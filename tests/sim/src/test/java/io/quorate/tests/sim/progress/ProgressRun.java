package io.quorate.tests.sim.progress;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.codec.VersionRange;
import io.quorate.common.env.NodeId;
import io.quorate.region.SplitConfig;
import io.quorate.sim.GrayFailure;
import io.quorate.sim.SimRandom;
import io.quorate.sim.SimWorld;
import io.quorate.sim.check.ListAppendChecker;
import io.quorate.sim.check.Transaction;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.Engines;
import io.quorate.txn.api.GarbageConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Three nodes with SQL clients, and one fault that lasts.
///
/// Progress: a client on a node of a healthy, connected majority commits within the times of its [Workload]. The fault stays
/// until each such client has committed, so a repair hides no wait. Safety: the history of all clients is strictly serializable.
final class ProgressRun implements AutoCloseable {
    private static final Duration FAULT_LASTS = Duration.ofSeconds(45);
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(50);
    private static final int PRODUCTION_TICK_MILLIS = 100;

    final SimWorld world;
    private final SimRandom random;
    final Engines engines = new Engines(new GarbageConfig(5_000, 10_000_000_000L));
    final Cluster cluster;
    private final List<Transaction> history = new ArrayList<>();
    private final List<ListClient> clients = new ArrayList<>();
    private int clientsStarted;

    /// Consecutive seeds take the kinds of failure in turn.
    static void run(long seed) {
        try (ProgressRun run = new ProgressRun(seed)) {
            run.startClients();
            run.survive(GrayFailure.values()[Math.floorMod(seed, GrayFailure.values().length)]);
        }
    }

    ProgressRun(long seed) {
        world = new SimWorld(seed);
        world.varyShortcuts();
        random = world.random("progress");
        cluster = Cluster.withoutCollector(world, SplitConfig.STANDARD, this::opened);
        cluster.tickEvery(PRODUCTION_TICK_MILLIS);
        assertThat(world.runUntil(cluster::isOpen, Duration.ofMinutes(1))).isTrue();
        inSession(Cluster.NODES.getFirst(), ListClient.SCHEMA.toArray(String[]::new));
    }

    void startClients() {
        cluster.running().forEach(this::startClientsOn);
        world.runFor(Duration.ofMillis(random.between(2_000, 8_000)));
    }

    private void survive(GrayFailure failure) {
        NodeId leader = cluster.node(Cluster.NODES.getFirst()).tso().leader();
        NodeId victim =
                leader != null && random.chance(0.6)
                        ? leader
                        : Cluster.NODES.get(random.nextInt(Cluster.NODES.size()));
        List<NodeId> peers = Cluster.NODES.stream().filter(node -> !node.equals(victim)).toList();
        GrayFailure.Injected fault = failure.inject(world, victim, peers, random);
        // Each end of a single bad link forms a healthy majority with the third node.
        requireProgress(
                fault.description() + " (" + leader + " led)",
                fault.isSingleLink() ? Cluster.NODES : peers,
                FAULT_LASTS);

        fault.repair().run();
        if (!world.machine(victim).up()) {
            cluster.restartAs(victim, VersionRange.SUPPORTED);
            assertThat(world.runUntil(cluster::isOpen, Duration.ofMinutes(1)))
                    .as("the node restarts")
                    .isTrue();
        }
        requireProgress("the repair of: " + fault.description(), Cluster.NODES, Duration.ZERO);
        assertThat(world.halts())
                .as("a node ends if and only if its disk has stalled: %s", fault.description())
                .hasSize(failure == GrayFailure.STALLED_DISK ? 1 : 0)
                .allMatch(halt -> halt.node().equals(victim) && halt.reason().contains("stalled"));
        Cluster.NODES.forEach(this::readAll);
        assertThat(ListAppendChecker.checkStrictSerializable(history))
                .as(fault.description())
                .isEmpty();
    }

    /// Runs for that long after an event, and until each client of these nodes has committed once more.
    void requireProgress(String event, List<NodeId> healthy, Duration length) {
        long eventNanos = world.nowNanos();
        long endNanos = eventNanos + length.toNanos();
        List<ListClient> checked =
                clients.stream().filter(client -> healthy.contains(client.gateway())).toList();
        while (checked.stream().anyMatch(client -> client.committedAtNanos() <= endNanos)) {
            world.runFor(CHECK_INTERVAL);
            assertThat(healthy)
                    .as("halts: %s", world.halts())
                    .allMatch(node -> world.machine(node).up());
            for (ListClient client : checked) {
                Workload limits = client.workload;
                long sinceNanos =
                        Math.max(client.waitingSinceNanos(), eventNanos + limits.grace.toNanos());
                if (world.nowNanos() - sinceNanos > limits.commitMax.toNanos()) {
                    throw new AssertionError(
                            "no progress at %.3f s, after %s at %.3f s: %s%nThe other clients:%n%s"
                                    .formatted(
                                            world.nowNanos() / 1e9,
                                            event,
                                            eventNanos / 1e9,
                                            client,
                                            othersWaiting(client)));
                }
            }
        }
    }

    /// Runs statements in a new session, which stays open. Returns the rows of the last.
    List<Object[]> inSession(NodeId gateway, String... statements) {
        Cluster.Node node = cluster.node(gateway);
        return world.call(
                node.env(),
                () ->
                        Stream.of(statements)
                                .map(engines.converse(node)::execute)
                                .toList()
                                .getLast());
    }

    private String othersWaiting(ListClient late) {
        return clients.stream()
                .filter(client -> client != late && client.waitingSinceNanos() != Long.MAX_VALUE)
                .map(ListClient::toString)
                .collect(Collectors.joining("\n"));
    }

    /// Adds a read of every list to the history, so that the loss of a last write shows.
    private void readAll(NodeId gateway) {
        long calledAt = world.nowNanos();
        List<Transaction.Step> reads =
                inSession(gateway, ListClient.READ_ALL).stream().map(ListClient::read).toList();
        history.add(
                new Transaction(
                        0, Transaction.Outcome.COMMITTED, reads, calledAt, world.nowNanos()));
    }

    private void opened(Cluster.Node node) {
        engines.start(node);
        if (clients.removeIf(client -> client.gateway().equals(node.id()))) {
            startClientsOn(node);
        }
    }

    private void startClientsOn(Cluster.Node node) {
        for (Workload workload : Workload.values()) {
            clients.add(new ListClient(world, node, engines, workload, history, ++clientsStarted));
        }
    }

    @Override
    public void close() {
        world.close();
    }
}

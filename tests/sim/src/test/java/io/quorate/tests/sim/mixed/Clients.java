package io.quorate.tests.sim.mixed;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.codec.VersionRange;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.common.error.QuorateException;
import io.quorate.region.SplitConfig;
import io.quorate.sim.FaultKind;
import io.quorate.sim.FaultPlan;
import io.quorate.sim.Faults;
import io.quorate.sim.SimMachine;
import io.quorate.sim.SimRandom;
import io.quorate.sim.SimWorld;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.Engines;
import io.quorate.tests.sim.LostNotices;
import io.quorate.tests.sim.ReferenceSeeds;
import io.quorate.tests.sim.SqlConversation;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Three simulated nodes that keep old versions for a second, and the clients of one workload.
final class Clients implements AutoCloseable {
    private static final long POLL_NANOS = 200_000_000L;
    private static final Duration ENDING_MAX = Duration.ofMinutes(5);

    /// Conflicts and faults cause these. Any other error fails the run.
    private static final Set<String> TRANSIENT =
            Set.of("40001", "40P01", "55P03", "57P01", "57P03", "72000", "08007");

    final SimWorld world;
    final Cluster cluster;
    final LostNotices lostNotices;
    private final Engines engines;
    private final Map<NodeId, Life> lives = new TreeMap<>();
    private int started;
    private int running;
    private boolean isOver;

    private record Life(Cluster.Node node, Env machine) {}

    Clients(long seed) {
        this(seed, VersionRange.SUPPORTED, new Engines());
    }

    Clients(long seed, VersionRange release, Engines engines) {
        this.engines = engines;
        world = new SimWorld(seed);
        world.varyShortcuts();
        lostNotices = LostNotices.bySeed(world);
        cluster = Cluster.withoutCollector(world, SplitConfig.STANDARD, this::opened);
        cluster.startAs(release);
        assertThat(world.runUntil(cluster::isOpen, Duration.ofMinutes(1))).isTrue();
    }

    private void opened(Cluster.Node node) {
        engines.start(node);
        lives.put(node.env().node(), new Life(node, world.machine(node.env().node()).env()));
    }

    /// Runs work while no client does, until it succeeds.
    void alone(Consumer<Connection> work) {
        SimRandom random = world.random("alone " + started++);
        world.run(
                world.env(),
                () -> {
                    while (!attempt(Cluster.NODES.getFirst(), random, work)) {
                        world.env().tasks().sleepNanos(POLL_NANOS);
                    }
                });
    }

    /// Makes these reference tables in some of the runs.
    void maybeSetReference(String... tables) {
        if (ReferenceSeeds.includes(world.seed())) {
            for (String table : tables) {
                alone(sql -> sql.run("ALTER TABLE " + table + " SET (reference)"));
            }
        }
    }

    /// Splits and scatters a table in the runs that lose commit notices, because a commit in one region sends none.
    void maybeSpread(String table, int splitKey) {
        if (LostNotices.isChosen(world.seed())) {
            alone(sql ->
                    sql.run(
                            "ALTER TABLE %1$s SPLIT AT (%2$d); ALTER TABLE %1$s SCATTER"
                                    .formatted(table, splitKey)));
        }
    }

    /// Starts clients that repeat the work, each time in a new session. They are dealt out to the nodes in turn.
    void start(int count, Consumer<Connection> work) {
        for (int client = 0; client < count; client++) {
            NodeId gateway = Cluster.NODES.get((started + (int) (world.seed() % 3)) % 3);
            SimRandom random = world.random("client " + started++);
            running++;
            world.env().tasks().start("client", () -> repeat(gateway, random, work));
        }
    }

    /// Kills, freezes and partitions nodes in some of the runs; returns whether in this one.
    boolean maybeStartFaults(Duration length) {
        if (!world.random("whether faults").chance(0.4)) {
            return false;
        }
        startFaults(length);
        return true;
    }

    void startFaults(Duration length) {
        List<FaultKind> kinds =
                List.of(
                        FaultKind.KILL,
                        FaultKind.PAUSE,
                        FaultKind.PARTITION,
                        FaultKind.BAD_NETWORK);
        FaultPlan plan =
                new FaultPlan(kinds, length, Duration.ofSeconds(12), Duration.ofSeconds(6));
        new Faults(world, Cluster.NODES, plan).start();
    }

    /// Lets the clients work for that long, and then finish what they have begun.
    void runFor(Duration length) {
        world.runFor(length);
        isOver = true;
        assertThat(world.runUntil(() -> running == 0, ENDING_MAX)).as("the clients end").isTrue();
    }

    private void repeat(NodeId gateway, SimRandom random, Consumer<Connection> work) {
        while (!isOver) {
            world.env().tasks().sleepNanos(random.between(1, POLL_NANOS));
            attempt(gateway, random, work);
        }
        running--;
    }

    /// False if it met a transient error, or its node died.
    private boolean attempt(NodeId gateway, SimRandom random, Consumer<Connection> work) {
        Life life = lives.get(gateway);
        Promise<Boolean> result = new Promise<>();
        if (isAlive(life)) {
            life.machine()
                    .tasks()
                    .start("session", () -> result.complete(converse(life.node(), random, work)));
        }
        while (!result.isDone() && isAlive(life)) {
            result.await(world.env(), POLL_NANOS);
        }
        return Boolean.TRUE.equals(result.peek());
    }

    private boolean converse(Cluster.Node node, SimRandom random, Consumer<Connection> work) {
        try (SqlConversation sql = engines.converse(node)) {
            Connection connection = new Connection(node.env(), sql, random);
            try {
                work.accept(connection);
                return true;
            } catch (QuorateException error) {
                if (!TRANSIENT.contains(error.code().sqlState())) {
                    throw new AssertionError(error.code() + " after " + connection, error);
                }
                return false;
            }
        }
    }

    private boolean isAlive(Life life) {
        SimMachine machine = world.machine(life.machine().node());
        return machine.up() && machine.env() == life.machine();
    }

    @Override
    public void close() {
        world.close();
        assertThat(world.halts()).isEmpty();
    }
}

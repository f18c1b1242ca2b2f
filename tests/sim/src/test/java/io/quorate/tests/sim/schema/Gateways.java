package io.quorate.tests.sim.schema;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.common.error.QuorateException;
import io.quorate.raftstore.api.SnapshotConfig;
import io.quorate.region.SplitConfig;
import io.quorate.sim.SimMachine;
import io.quorate.sim.SimRandom;
import io.quorate.sim.SimWorld;
import io.quorate.sql.QuorateSql;
import io.quorate.sql.internal.replication.ReplicationSession;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.Engines;
import io.quorate.tests.sim.SqlConversation;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/// The nodes of a simulated cluster as clients see them: any may die in the middle of a request.
public final class Gateways {
    private static final long POLL_NANOS = 200_000_000L;

    private static final long LEASE_EXPIRED_NANOS = 7_000_000_000L;

    private final SimWorld world;
    private final Cluster cluster;
    private final Engines engines = new Engines();
    private final Map<NodeId, Life> lives = new TreeMap<>();

    private final Map<NodeId, Long> lastSeenRunningNanos = new TreeMap<>();

    private BiConsumer<Cluster.Node, QuorateSql> onStart = (_, _) -> {};

    private record Life(Cluster.Node node, Env machine) {}

    public interface Work<T> {
        T on(Cluster.Node node, SqlConversation sql);
    }

    public Gateways(SimWorld world) {
        this(world, SplitConfig.STANDARD, SnapshotConfig.STANDARD);
    }

    Gateways(SimWorld world, SplitConfig split, SnapshotConfig snapshots) {
        this(world, snapshots, clients -> new Cluster(world, split, clients));
    }

    /// Only the SQL engines collect garbage, so what they hold back stays.
    public static Gateways withHolds(SimWorld world, SplitConfig split) {
        return new Gateways(
                world,
                SnapshotConfig.STANDARD,
                clients -> Cluster.withoutCollector(world, split, clients));
    }

    private Gateways(
            SimWorld world,
            SnapshotConfig snapshots,
            Function<Consumer<Cluster.Node>, Cluster> start) {
        this.world = world;
        cluster = start.apply(this::started);
        cluster.sendSnapshotsBy(snapshots);
        assertThat(world.runUntil(cluster::isOpen, Duration.ofMinutes(1))).isTrue();
    }

    public long everCounted(String metric) {
        return cluster.everCounted(metric);
    }

    /// The highest value of a gauge on any node.
    public long highest(String gauge) {
        return Cluster.NODES.stream()
                .mapToLong(node -> cluster.node(node).env().metrics().snapshot().get(gauge))
                .max()
                .orElseThrow();
    }

    public ReplicationSession replicate(Cluster.Node node) {
        return engines.replicate(node);
    }

    public SqlConversation converse(Cluster.Node node, String database) {
        return engines.converse(node, database);
    }

    /// Runs an action on each node now, and whenever one starts again.
    public void onEachStart(BiConsumer<Cluster.Node, QuorateSql> action) {
        onStart = action;
        lives.forEach((id, life) -> action.accept(life.node(), engines.of(id)));
    }

    private void started(Cluster.Node node) {
        engines.start(node);
        onStart.accept(node, engines.of(node.id()));
        lives.put(node.env().node(), new Life(node, world.machine(node.env().node()).env()));
    }

    /// Runs work in a new session on a random gateway; null if the gateway dies first.
    public <T> T call(SimRandom random, Work<T> work) {
        Life life = choose(random);
        Promise<T> result = new Promise<>();
        life.node()
                .env()
                .tasks()
                .start(
                        "session",
                        () -> {
                            try (SqlConversation sql = engines.converse(life.node())) {
                                result.complete(work.on(life.node(), sql));
                            }
                        });
        while (!result.isDone() && isAlive(life)) {
            result.await(world.env(), POLL_NANOS);
        }
        return result.peek();
    }

    /// Repeats idempotent work until it succeeds.
    public <T> T retry(SimRandom random, Work<T> work) {
        T result = null;
        while (result == null) {
            List<T> answer =
                    call(
                            random,
                            (node, sql) -> {
                                try {
                                    return List.of(work.on(node, sql));
                                } catch (QuorateException error) {
                                    ClientTransaction.requireAbort(error);
                                    return List.of();
                                }
                            });
            result = answer == null || answer.isEmpty() ? null : answer.getFirst();
        }
        return result;
    }

    /// A paused gateway is chosen only once schema changes have had time to go on without it.
    private Life choose(SimRandom random) {
        while (true) {
            NodeId id = Cluster.NODES.get(random.nextInt(Cluster.NODES.size()));
            boolean paused = world.machine(id).paused();
            if (!paused) {
                lastSeenRunningNanos.put(id, world.nowNanos());
            }
            long pausedNanos = world.nowNanos() - lastSeenRunningNanos.getOrDefault(id, 0L);
            if (isAlive(lives.get(id)) && (!paused || pausedNanos > LEASE_EXPIRED_NANOS)) {
                return lives.get(id);
            }
            world.env().tasks().sleepNanos(POLL_NANOS);
        }
    }

    private boolean isAlive(Life life) {
        SimMachine machine = world.machine(life.machine().node());
        return machine.up() && machine.env() == life.machine();
    }
}

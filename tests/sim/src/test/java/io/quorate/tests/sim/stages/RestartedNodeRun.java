package io.quorate.tests.sim.stages;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.raftstore.RaftStore;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.api.RaftGroup;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionDescriptor;
import io.quorate.sim.SimWorld;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.Engines;
import io.quorate.tests.sim.SqlConversation;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A node dies and is started again.
final class RestartedNodeRun {
    private static final Duration OPENING_MAX = Duration.ofSeconds(30);
    private static final Duration LOSS_MAX = Duration.ofSeconds(10);
    private static final Duration RETURN_MAX = Duration.ofSeconds(60);
    private static final NodeId GATEWAY = Cluster.NODES.getFirst();
    private static final NodeId RESTARTED = Cluster.NODES.getLast();

    private static final int WRITES = 10;
    private static final long PAUSE_NANOS = 100_000_000L;

    /// A hand-over that fails takes as long by itself.
    private static final Duration WRITES_MAX = Duration.ofMillis(500);

    /// Of the table `sale`.
    private static final int REGIONS = 4;

    private final SimWorld world;
    private final Cluster cluster;
    private final Engines engines = new Engines();
    private final Cluster.Node gateway;
    private final SqlConversation sql;

    private RestartedNodeRun(SimWorld world) {
        this.world = world;
        cluster = new Cluster(world, Cluster.Switches.NONE, engines::start);
        assertThat(world.runUntil(cluster::isOpen, OPENING_MAX)).as("nodes open").isTrue();
        gateway = cluster.node(GATEWAY);
        sql = world.call(gateway.env(), () -> engines.converse(gateway));
        world.run(gateway.env(), () -> StagesTables.open(sql));
    }

    /// It is to lead the regions of a table as soon as it is there again.
    static void moveLeaders(long seed) {
        try (SimWorld world = new SimWorld(seed)) {
            RestartedNodeRun run = new RestartedNodeRun(world);
            run.restart(() -> {});
            run.lead(RESTARTED);
            assertThat(run.ledBy(RESTARTED)).hasSizeGreaterThanOrEqualTo(REGIONS);
        }
    }

    /// It leads what it led before, after a while.
    static void returnLeaders(long seed) {
        try (SimWorld world = new SimWorld(seed)) {
            RestartedNodeRun run = new RestartedNodeRun(world);
            run.lead(RESTARTED);
            List<RegionDescriptor> before = run.ledBy(RESTARTED);
            run.restart(() -> run.awaitLeaders(before, false, LOSS_MAX));
            run.awaitLeaders(before, true, RETURN_MAX);
        }
    }

    /// While it is away, whoever wants it to lead a table keeps nobody from writing there.
    static void writeMeanwhile(long seed) {
        try (SimWorld world = new SimWorld(seed)) {
            RestartedNodeRun run = new RestartedNodeRun(world);
            run.lead(GATEWAY);
            world.machine(RESTARTED).kill();
            Env env = run.gateway.env();
            SqlConversation writer =
                    world.call(
                            env,
                            () -> {
                                env.tasks().sleepNanos(LOSS_MAX.toNanos());
                                return run.engines.converse(run.gateway);
                            });
            env.tasks().start("transfer", () -> run.transfer(RESTARTED));
            long nanos = world.call(env, () -> nanosOfWrites(env, writer));
            assertThat(Duration.ofNanos(nanos)).isLessThan(WRITES_MAX);
        }
    }

    private static long nanosOfWrites(Env env, SqlConversation writer) {
        long beginNanos = env.clock().nanos();
        for (int i = 0; i < WRITES; i++) {
            writer.execute("UPDATE sale SET item = item WHERE id = " + i);
            env.tasks().sleepNanos(PAUSE_NANOS);
        }
        return env.clock().nanos() - beginNanos - WRITES * PAUSE_NANOS;
    }

    private void restart(Runnable meanwhile) {
        Cluster.Node before = cluster.node(RESTARTED);
        world.machine(RESTARTED).kill();
        meanwhile.run();
        world.machine(RESTARTED).restart();
        boolean opens =
                world.runUntil(
                        () -> cluster.isOpen() && cluster.node(RESTARTED) != before, OPENING_MAX);
        assertThat(opens).as("it opens again").isTrue();
    }

    private void lead(NodeId node) {
        world.run(gateway.env(), () -> transfer(node));
    }

    private void transfer(NodeId node) {
        sql.execute("ALTER TABLE sale TRANSFER LEADER TO " + node.value());
    }

    private List<RegionDescriptor> ledBy(NodeId node) {
        RaftStore raft = cluster.node(node).raft();
        return world.call(gateway.env(), () -> gateway.router().regionsOf(KeyRange.ALL)).stream()
                .filter(region -> leads(raft, region))
                .toList();
    }

    /// Until all these regions are led by the restarted node, or by others.
    private void awaitLeaders(
            List<RegionDescriptor> regions, boolean areRestarteds, Duration most) {
        boolean isSo =
                world.runUntil(
                        () -> {
                            RaftStore raft =
                                    cluster.node(areRestarteds ? RESTARTED : GATEWAY).raft();
                            return regions.stream()
                                    .allMatch(region -> isLed(raft, region, areRestarteds));
                        },
                        most);
        assertThat(isSo)
                .as("%s are led by the restarted node: %s", regions, areRestarteds)
                .isTrue();
    }

    private static boolean isLed(RaftStore raft, RegionDescriptor region, boolean isRestarteds) {
        RaftGroup group = groupOf(raft, region);
        NodeId leader = group == null ? null : group.status().leader();
        return leader != null && leader.equals(RESTARTED) == isRestarteds;
    }

    private static boolean leads(RaftStore raft, RegionDescriptor region) {
        RaftGroup group = groupOf(raft, region);
        return group != null && group.status().leading();
    }

    private static @Nullable RaftGroup groupOf(RaftStore raft, RegionDescriptor region) {
        return raft.group(new GroupId(region.id().value()));
    }
}

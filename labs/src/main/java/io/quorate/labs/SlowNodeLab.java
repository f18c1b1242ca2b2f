package io.quorate.labs;

import static io.quorate.labs.LabCluster.NODES;

import io.quorate.common.env.NodeId;
import io.quorate.labs.timeline.Timeline;
import io.quorate.raftstore.internal.ClusterHealth;
import io.quorate.sim.DiskSpeed;
import io.quorate.sim.SimWorld;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/// A slow leader answers often enough to prevent an election, so its leaders have to be moved. When all nodes are slow,
/// moving them would not help.
final class SlowNodeLab {
    private static final String UPDATE = "UPDATE counter SET n = n + 1 WHERE id = 1";
    private static final Duration PAUSE = Duration.ofMillis(400);
    private static final Duration RUN = Duration.ofMillis(20);
    private static final Duration SYNC = Duration.ofMillis(700);
    private static final Duration LEADERS_LEAVE_WITHIN = Duration.ofSeconds(15);
    private static final Duration POLL = Duration.ofMillis(100);
    private static final long FAST_MILLIS_MAX = 50;

    private final SimWorld world;
    private final Timeline timeline;
    private final LabCluster cluster;
    private final NodeId slow;
    private final NodeId gateway;
    private final LabClient client;

    static void run(LabRun run) {
        SlowNodeLab lab = new SlowNodeLab(run);
        lab.slowLeader();
        lab.slowDisksEverywhere();
    }

    private SlowNodeLab(LabRun run) {
        world = run.world();
        timeline = run.timeline();
        cluster = new LabCluster(run, LabCluster.Routing.DIRECT);
        cluster.startPlacement();
        cluster.connect("admin", LabCluster.N1)
                .setUp(
                        "CREATE TABLE counter (id int PRIMARY KEY, n int)",
                        "INSERT INTO counter VALUES (1, 0)");
        do {
            world.runFor(Duration.ofSeconds(5));
        } while (cluster.leaders().size() != 1 && world.nowNanos() < LabCluster.PATIENCE.toNanos());
        slow = cluster.leaders().iterator().next();
        gateway = NODES.get(slow.value() % NODES.size());
        client = cluster.connect("client", gateway);
        cluster.watch("counter");

        cluster.observer().showFacts(node -> List.of(vitals(node)));
    }

    private void slowLeader() {
        timeline.part("%s leads every Raft group. The client is on %s.".formatted(slow, gateway));
        timed(UPDATE, "UPDATE 1");
        world.machine(slow).throttle(PAUSE, RUN);
        long deadline = world.nowNanos() + LEADERS_LEAVE_WITHIN.toNanos();
        timeline.fault(slow, "is short of CPU: it stops for 400 ms and runs for 20 ms, in turns");
        timeline.check(
                "a slow leader slows the clients of other nodes",
                timed(UPDATE, "UPDATE 1") > FAST_MILLIS_MAX);

        timeline.explain(
                """
                The slow node still answers in time, so nobody calls an election. Instead the nodes
                measure themselves, and exchange the figures with their heartbeats.
                """);
        boolean isReported = false;
        while (cluster.leaders().contains(slow) && world.nowNanos() < deadline) {
            world.runFor(POLL);
            isReported = isReported || reportHandicap();
        }
        timeline.check("its leaders leave within 15 s", !cluster.leaders().contains(slow));
        timeline.event(
                slow,
                cluster.leaders().contains(slow) ? "still leads" : "has handed over its leaders");
        world.runFor(Duration.ofSeconds(5));
        timed(UPDATE, "UPDATE 1");
        timeline.check(
                "commits are fast again while it stays slow",
                timed(UPDATE, "UPDATE 1") <= FAST_MILLIS_MAX);
        world.machine(slow).unthrottle();
        timeline.event(slow, "has enough CPU again");
        world.runFor(Duration.ofSeconds(10));
    }

    private void slowDisksEverywhere() {
        timeline.part("Now every sync takes 700 ms, on all three nodes.");
        Set<NodeId> leaders = cluster.leaders();
        NODES.forEach(node -> world.machine(node).diskSpeed(DiskSpeed.syncing(SYNC)));
        world.runFor(LEADERS_LEAVE_WITHIN);
        reportVitals();
        timed(UPDATE, "UPDATE 1");
        timed("SELECT n FROM counter WHERE id = 1", "5");
        timeline.check(
                "leaders stay when no node is better off", cluster.leaders().equals(leaders));
    }

    /// Prints why the gateway takes the slow node to be worse off; false if it does not yet.
    private boolean reportHandicap() {
        ClusterHealth.Member member = cluster.healthSeenBy(gateway).member(slow);
        ClusterHealth.Fault handicap = member == null ? null : member.handicap();
        if (handicap != null) {
            reportVitals();
            timeline.event(
                    gateway,
                    "finds %s worse off than a majority: %s".formatted(slow, handicap.label()));
        }
        return handicap != null;
    }

    private void reportVitals() {
        NODES.forEach(node -> timeline.event(node, vitals(node)));
    }

    /// The node's figures, as the gateway has last heard them.
    private String vitals(NodeId node) {
        ClusterHealth.Member member = cluster.healthSeenBy(gateway).member(node);
        ClusterHealth.Vitals vitals = member == null ? null : member.vitals();
        return vitals == null
                ? "has not reported lately"
                : String.format(
                        Locale.ROOT,
                        "pauses %d ms per second, and syncs in %.1f ms",
                        vitals.pauseMillis(),
                        vitals.syncMicros() / 1e3);
    }

    /// Runs and prints a statement, and returns its time in milliseconds.
    private long timed(String sql, String expected) {
        long startNanos = world.nowNanos();
        LabClient.Answer answer = client.timed(sql);
        long millis = Duration.ofNanos(world.nowNanos() - startNanos).toMillis();

        timeline.check("no statement fails, and no update is lost", answer.is(expected));
        return millis;
    }
}

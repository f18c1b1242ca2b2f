package io.quorate.tests.sim.isolation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.NodeId;
import io.quorate.common.error.QuorateException;
import io.quorate.raftstore.api.PlacementConfig;
import io.quorate.raftstore.internal.PlacementRules;
import io.quorate.region.SplitConfig;
import io.quorate.region.api.RegionId;
import io.quorate.region.api.RegionRequest;
import io.quorate.sim.FaultPlan;
import io.quorate.sim.SimRandom;
import io.quorate.sim.SimWorld;
import io.quorate.sim.check.Anomaly;
import io.quorate.tests.sim.Administrator;
import io.quorate.tests.sim.BusyMerges;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.LeaderMover;
import io.quorate.tests.sim.LostNotices;
import io.quorate.tests.sim.ReferencePrefixes;
import io.quorate.tests.sim.ReferenceSeeds;
import io.quorate.tests.sim.SlowReads;
import io.quorate.tests.sim.Statements;
import io.quorate.tests.sim.Worker;
import io.quorate.tests.sim.Workers;
import io.quorate.tests.sim.slices.MovingSlices;
import io.quorate.tests.sim.slices.PrefixGroup;
import io.quorate.tests.sim.slices.SliceChanges;
import io.quorate.txn.api.Isolation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// List appends at SERIALIZABLE and at REPEATABLE READ, and foreign key locks, under faults drawn from the seed.
/// Meanwhile regions split and leaders move; in one run of four a node joins and is given replicas. In one run of six the keys
/// are a co-location group with [moving slices][MovingSlices] instead. In two runs of five, each list and parent is a reference table.
/// In one of six, [busy regions merge][BusyMerges] again.
final class IsolationRun {
    private static final Duration FAULTS_LAST = Duration.ofSeconds(3);
    private static final NodeId SPARE = new NodeId(4);
    private static final int SPLITS_MAX = 6;
    private static final int MERGED_SPLITS_MAX = 3;
    private static final long THINK_NANOS_MAX = 120_000_000L;

    private static final PlacementRules GROUP =
            PrefixGroup.rules(
                    Isolation.SERIALIZABLE + "/",
                    Isolation.REPEATABLE_READ + "/",
                    "parent/",
                    "child/");

    private final SimWorld world;
    private final LostNotices lostNotices;
    private final boolean hasSlices;
    private final boolean hasBusyMerges;
    private final FaultPlan plan;
    private final Cluster cluster;
    private final Workers workers;
    private final AppendClient.History serializable =
            new AppendClient.History(Isolation.SERIALIZABLE);
    private final AppendClient.History repeatable =
            new AppendClient.History(Isolation.REPEATABLE_READ);
    private int lives;
    private int splits;
    private long busyMergesInFaults;

    /// @param committed at SERIALIZABLE
    /// @param hasWriteSkew at REPEATABLE READ
    /// @param movedReplicas whether the node that joined got some
    /// @param copyReads of reference tables
    record Outcome(
            long committed,
            boolean hasWriteSkew,
            boolean movedReplicas,
            SliceChanges slices,
            long copyReads,
            long busyMergesInFaults,
            int lostNotices) {}

    static Outcome run(long seed) {
        try (SimWorld world = new SimWorld(seed)) {
            world.varyShortcuts();
            return new IsolationRun(world).run();
        }
    }

    private IsolationRun(SimWorld world) {
        this.world = world;
        lostNotices = LostNotices.bySeed(world);
        hasSlices = MovingSlices.isChosen(world.seed(), 6);
        hasBusyMerges = !hasSlices && BusyMerges.isChosen(world.seed());
        FaultPlan drawn = FaultPlan.drawn(world.random("run"), FAULTS_LAST);
        plan =
                hasSlices
                        ? MovingSlices.faults(world.random("slice faults"))
                        : new FaultPlan(
                                drawn.kinds(),
                                FAULTS_LAST.multipliedBy(hasBusyMerges ? 2 : 1),
                                drawn.gapMax().dividedBy(3),
                                drawn.lastsMax().dividedBy(3));
        workers = new Workers(world, plan);
        Cluster.Layout layout =
                new Cluster.Layout(
                        PlacementConfig.STANDARD.withMillis(300, 600_000),
                        1,
                        hasBusyMerges ? BusyMerges.SPLITS : SplitConfig.STANDARD);
        cluster =
                hasSlices
                        ? MovingSlices.cluster(world, this::startWorkers)
                        : new Cluster(world, Cluster.Switches.NONE, layout, this::startWorkers);
        if (hasBusyMerges) {
            BusyMerges.allowIn(cluster);
        }
        SlowReads.bySeed(world, cluster);
    }

    private Outcome run() {
        assertThat(world.runUntil(cluster::isOpen, Duration.ofSeconds(30)))
                .as("the nodes open")
                .isTrue();
        SliceChanges slices = SliceChanges.NONE;
        if (hasSlices) {
            slices = new MovingSlices(world, cluster).workThroughFaults(workers);
        } else {
            if (world.random("join").nextInt(4) == 0) {
                cluster.addSpare(SPARE);
                world.run(world.env(), () -> new Administrator(world, cluster).join(SPARE));
            }
            long before = BusyMerges.count(cluster);
            workers.workThroughFaults(
                    Cluster.NODES, () -> busyMergesInFaults = BusyMerges.count(cluster) - before);
        }
        assertThat(serializable.anomalies()).as("at SERIALIZABLE").isEmpty();
        List<Anomaly> allowed = repeatable.anomalies();
        assertThat(allowed)
                .as("at REPEATABLE READ")
                .allMatch(anomaly -> anomaly.kind() == Anomaly.Kind.G2_ITEM);
        boolean moved =
                cluster.running().stream()
                        .anyMatch(node ->
                                node.id().equals(SPARE)
                                        && node.env()
                                                        .metrics()
                                                        .snapshot()
                                                        .getOrDefault(
                                                                "quorate_raftstore_voting_replicas_count",
                                                                0L)
                                                > 0);
        return new Outcome(
                serializable.committed(),
                !allowed.isEmpty(),
                moved,
                slices,
                cluster.everCounted("quorate_txn_reference_local_reads_total"),
                busyMergesInFaults,
                lostNotices.count());
    }

    /// In each life of a node.
    private void startWorkers(Cluster.Node node) {
        if (ReferenceSeeds.includes(world.seed())) {
            referenceTables().start(node);
        }
        if (hasSlices) {
            node.raft().regionPlacement().follow(() -> GROUP);
        }
        if (!Cluster.NODES.contains(node.id())) {
            return;
        }
        List<Worker> started = new ArrayList<>();
        for (AppendClient.History history : List.of(serializable, serializable, repeatable)) {
            String name = "lists " + ++lives;
            started.add(
                    new Worker(
                            world,
                            node.env(),
                            name,
                            THINK_NANOS_MAX,
                            new AppendClient(world, node, lives, world.random(name), history)
                                    ::operate));
        }
        started.add(
                new Worker(
                        world,
                        node.env(),
                        "children " + lives,
                        THINK_NANOS_MAX,
                        new ForeignKeyClient(node, world.random("children " + lives))::operate));
        if (!hasSlices) {
            started.add(reshaper(node));
        }
        workers.started(node.id(), started);
    }

    private ReferencePrefixes referenceTables() {
        List<ByteSlice> keys = new ArrayList<>();
        for (int list = 0; list < AppendClient.LISTS; list++) {
            keys.add(serializable.key(list));
            keys.add(repeatable.key(list));
        }
        for (int parent = 0; parent < ForeignKeyClient.PARENTS; parent++) {
            keys.add(ForeignKeyClient.parent(parent));
        }
        return new ReferencePrefixes(keys);
    }

    private Worker reshaper(Cluster.Node node) {
        SimRandom choice = world.random("reshaping " + lives);
        LeaderMover mover = new LeaderMover(node, choice);
        return new Worker(
                world,
                node.env(),
                "reshaping " + lives,
                8 * THINK_NANOS_MAX,
                () -> {
                    if (hasBusyMerges) {
                        return reshapeForMerges(node, choice, mover);
                    }
                    return splits < SPLITS_MAX && choice.chance(0.7)
                            ? split(node, choice)
                            : mover.move();
                });
    }

    /// Keeps a few boundaries among the lists that are written most, and seldom moves a leader: only neighbours with one leader and many
    /// shared commits merge.
    private boolean reshapeForMerges(Cluster.Node node, SimRandom choice, LeaderMover mover) {
        if (splits < MERGED_SPLITS_MAX + BusyMerges.count(cluster)) {
            return split(node, serializable.key(1 + choice.nextInt(AppendClient.LISTS - 1)));
        }
        return !choice.chance(0.05) || mover.move();
    }

    private boolean split(Cluster.Node node, SimRandom choice) {
        ByteSlice key =
                switch (choice.nextInt(4)) {
                    case 0 -> ForeignKeyClient.parent(choice.nextInt(ForeignKeyClient.PARENTS));
                    case 1 -> repeatable.key(choice.nextInt(AppendClient.LISTS));
                    default -> serializable.key(choice.nextInt(AppendClient.LISTS));
                };
        return split(node, key);
    }

    private boolean split(Cluster.Node node, ByteSlice key) {
        splits++;
        try {
            List<RegionId> ids = List.of(new RegionId(node.tso().meta().allocateIds(1)));
            node.router()
                    .send(
                            key,
                            3_000_000_000L,
                            header -> new RegionRequest.Split(header, List.of(key), ids));
            return true;
        } catch (QuorateException error) {
            Statements.checkAborted(error);
            return false;
        }
    }
}

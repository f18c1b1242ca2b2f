package io.quorate.tests.sim.slices;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.api.PlacementConfig;
import io.quorate.raftstore.internal.PlacedRegions;
import io.quorate.raftstore.internal.RegionPlacement;
import io.quorate.region.SplitConfig;
import io.quorate.sim.FaultPlan;
import io.quorate.sim.SimRandom;
import io.quorate.sim.SimWorld;
import io.quorate.tests.sim.Administrator;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.Workers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Keeps the scheduler at work on a co-location group: the group's leaders are short of capacity, so that slices are cut and
/// spread, and then idle, so that they gather and merge. The workload must bring the load, and place nothing by hand.
public final class MovingSlices {
    /// Long enough for a slice to be cut, copied and merged.
    private static final Duration FAULTS_LAST = Duration.ofSeconds(7);

    private static final int ROUND_MILLIS = 40;

    /// A node waits three election timeouts before it takes a new replica.
    private static final int TICK_MILLIS = 20;

    private static final long LOOK_NANOS = 100_000_000L;

    /// A turn has from so many looks to half as many more. A leader is settled after 30 rounds.
    private static final int TURN_LOOKS = 15;

    private static final Duration WAIT_MAX = Duration.ofSeconds(30);

    private final SimWorld world;
    private final Cluster cluster;
    private final SimRandom random;
    private final List<NodeId> nodes = new ArrayList<>(Cluster.NODES);
    private final Map<ByteSlice, NodeId> leaders = new TreeMap<>();
    private final Map<ByteSlice, Set<NodeId>> replicas = new TreeMap<>();
    private List<ByteSlice> cuts = List.of();
    private int splits;
    private int merges;
    private int leaderMoves;
    private int replicaMoves;
    private boolean isStopped;

    /// With a limit of requests that no region reaches, regions merge under load. This lets placement cut them nevertheless.
    private record CutAtAnyLoad(PlacedRegions regions) implements PlacedRegions {
        @Override
        public Limits limits() {
            return new Limits(regions.limits().regionBytesMax(), 1);
        }

        @Override
        public List<ByteSlice> sampledKeys(GroupId group) {
            return regions.sampledKeys(group);
        }

        @Override
        public void split(GroupId group, List<ByteSlice> keys) {
            regions.split(group, keys);
        }

        @Override
        public void permitMerge(GroupId group, GroupId partner) {
            regions.permitMerge(group, partner);
        }
    }

    /// Whether a run has slices: one in `period`, or each with `-Dquorate.slices=true`.
    public static boolean isChosen(long seed, int period) {
        return seed % period == period - 1 || Boolean.getBoolean("quorate.slices");
    }

    /// Short rounds and early merges. In some runs a lost node is replaced soon, and in some regions also split by size.
    public static Cluster cluster(SimWorld world, Consumer<Cluster.Node> clients) {
        SimRandom random = world.random("slice layout");
        Cluster.Layout layout =
                new Cluster.Layout(
                        PlacementConfig.STANDARD.withMillis(
                                ROUND_MILLIS, random.chance(0.3) ? 2_000 : 600_000),
                        random.chance(0.3) ? 3 : 1,
                        new SplitConfig(
                                random.chance(0.2) ? 6_000 : 1 << 20,
                                1_000_000,
                                LOOK_NANOS,
                                3 * LOOK_NANOS));
        Cluster cluster =
                new Cluster(
                        world,
                        Cluster.Switches.NONE,
                        layout,
                        node -> {
                            RegionPlacement placement = node.raft().regionPlacement();
                            placement.attach(new CutAtAnyLoad(placement.regions()));
                            clients.accept(node);
                        });
        cluster.tickEvery(TICK_MILLIS);
        return cluster;
    }

    /// Short faults, since placement only repairs while a node is unsteady or a region has no leader.
    public static FaultPlan faults(SimRandom random) {
        FaultPlan drawn = FaultPlan.drawn(random, FAULTS_LAST);
        return new FaultPlan(
                drawn.kinds(),
                FAULTS_LAST,
                drawn.gapMax().dividedBy(2),
                drawn.lastsMax().dividedBy(5));
    }

    /// Adds up to two nodes to a cluster that is open; none in one seed of five.
    public MovingSlices(SimWorld world, Cluster cluster) {
        this.world = world;
        this.cluster = cluster;
        random = world.random("slices");
        Administrator administrator = new Administrator(world, cluster);
        for (int left = world.seed() % 5 == 4 ? 0 : 1 + random.nextInt(2); left > 0; left--) {
            NodeId spare = new NodeId(nodes.size() + 1);
            nodes.add(spare);
            cluster.addSpare(spare);
            world.run(world.env(), () -> administrator.join(spare));
        }
        await(cluster::isOpen);
        assertThat(cluster.isOpen()).as("the new nodes open").isTrue();
    }

    public List<NodeId> nodes() {
        return nodes;
    }

    public void start() {
        world.env().tasks().start("slices", this::takeTurns);
    }

    /// As [Workers#workThroughFaults], on all nodes, from the first cut on. After the faults each value must come together, under the last turn's load.
    ///
    /// @return the changes during the faults
    public SliceChanges workThroughFaults(Workers workers) {
        List<SliceChanges> underFaults = new ArrayList<>();
        start();
        await(() -> !cuts.isEmpty());
        assertThat(cuts).as("the group is cut under load").isNotEmpty();
        splits = 0;
        workers.workThroughFaults(
                nodes,
                () -> {
                    underFaults.add(changes());
                    isStopped = true;
                    await(this::isTogether);
                    assertThat(isTogether())
                            .as("each value is on one leader: %s", GroupLayout.of(cluster))
                            .isTrue();
                });
        return underFaults.getFirst();
    }

    public SliceChanges changes() {
        return new SliceChanges(1, splits, merges, leaderMoves, replicaMoves);
    }

    private boolean isTogether() {
        GroupLayout layout = GroupLayout.of(cluster);
        return layout != null && layout.isTogether();
    }

    private void await(BooleanSupplier condition) {
        long deadline = world.nowNanos() + WAIT_MAX.toNanos();
        while (!condition.getAsBoolean() && world.nowNanos() < deadline) {
            world.runFor(Duration.ofNanos(LOOK_NANOS));
        }
    }

    private void takeTurns() {
        for (boolean isBusy = true; !isStopped; isBusy = !isBusy) {
            occupy(isBusy ? busyNodes(GroupLayout.of(cluster)) : Set.of());
            for (int left = TURN_LOOKS + random.nextInt(TURN_LOOKS / 2); left > 0; left--) {
                world.env().tasks().sleepNanos(LOOK_NANOS);
                GroupLayout layout = GroupLayout.of(cluster);
                if (layout != null) {
                    count(layout);
                }
            }
        }
    }

    private Set<NodeId> busyNodes(@Nullable GroupLayout layout) {
        return layout == null || layout.leaders().size() == nodes.size()
                ? Set.of(nodes.get(random.nextInt(nodes.size())))
                : layout.leaders();
    }

    private void occupy(Set<NodeId> busy) {
        nodes.forEach(node -> world.machine(node).processor().occupy(busy.contains(node) ? 1 : 0));
    }

    private void count(GroupLayout layout) {
        List<ByteSlice> before = cuts;
        cuts = layout.cuts();
        splits += (int) cuts.stream().filter(cut -> !before.contains(cut)).count();
        merges += (int) before.stream().filter(cut -> !cuts.contains(cut)).count();
        leaderMoves += moves(leaders, layout.sliceLeaders(), layout);
        replicaMoves += moves(replicas, layout.sliceReplicas(), layout);
    }

    /// Updates where the slices were last seen whole, and counts those that are elsewhere now.
    private static <T> int moves(
            Map<ByteSlice, T> last, Map<ByteSlice, T> now, GroupLayout layout) {
        last.keySet().retainAll(layout.sliceStarts());
        int moves = 0;
        for (Map.Entry<ByteSlice, T> slice : now.entrySet()) {
            T before = last.put(slice.getKey(), slice.getValue());
            moves += before == null || before.equals(slice.getValue()) ? 0 : 1;
        }
        return layout.cuts().isEmpty() ? 0 : moves;
    }
}

package io.quorate.tests.sim.bank;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.NodeId;
import io.quorate.common.error.QuorateException;
import io.quorate.raftstore.api.PlacementConfig;
import io.quorate.raftstore.api.SnapshotConfig;
import io.quorate.region.SplitConfig;
import io.quorate.region.api.RegionId;
import io.quorate.region.api.RegionRequest;
import io.quorate.sim.FaultPlan;
import io.quorate.sim.SimRandom;
import io.quorate.sim.SimWorld;
import io.quorate.tests.sim.Administrator;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.Engines;
import io.quorate.tests.sim.HaltJudge;
import io.quorate.tests.sim.LeaderMover;
import io.quorate.tests.sim.SlowReads;
import io.quorate.tests.sim.Statements;
import io.quorate.tests.sim.Worker;
import io.quorate.tests.sim.Workers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Three nodes join a cluster of three, and the first three are decommissioned, under faults drawn from the seed.
/// Meanwhile regions split, merge and move, and every node runs the bank, the SQL bank, registers and list appends.
final class ElasticRun implements AutoCloseable {
    private static final List<NodeId> SPARES = List.of(new NodeId(4), new NodeId(5), new NodeId(6));
    private static final Duration OPENING_MAX = Duration.ofSeconds(30);
    private static final Duration FAULTS_LAST = Duration.ofSeconds(15);
    private static final Duration RESHAPED_WITHIN = Duration.ofMinutes(3);
    private static final long STEP_PAUSE_NANOS_MAX = 2_000_000_000L;
    private static final long SPLIT_NANOS = 3_000_000_000L;
    private static final int SPLITS_MAX = 24;

    /// Keeps next to no log for a replica that lags.
    private static final SnapshotConfig EAGER_SNAPSHOTS =
            new SnapshotConfig(256, 500, 1 << 20, 64 << 20, 32, 600_000);

    private final SimWorld world;
    private final SimRandom random;
    private final FaultPlan plan;
    private final SplitConfig reshaping;
    private final Cluster cluster;
    private final Workers workers;
    private final Engines engines = new Engines();
    private final BankBook book = new BankBook();
    private final BankBook sqlBook = new BankBook();
    private final RegisterHistory registers = new RegisterHistory();
    private final ListAppendClient.History lists = new ListAppendClient.History();
    private final long thinkNanosMax;
    private final boolean movesLeaders;
    private int lives;
    private int splits;
    private long mergesInFaults;
    private boolean open;

    /// @param mergesInFaults those committed before the last fault ended
    record Outcome(long merges, long mergesInFaults, long abortedMerges) {
        static final Outcome NONE = new Outcome(0, 0, 0);

        Outcome plus(Outcome other) {
            return new Outcome(
                    merges + other.merges,
                    mergesInFaults + other.mergesInFaults,
                    abortedMerges + other.abortedMerges);
        }
    }

    static Outcome run(long seed) {
        try (ElasticRun run = new ElasticRun(seed)) {
            return run.run();
        }
    }

    private ElasticRun(long seed) {
        world = new SimWorld(seed);
        random = world.random("run");
        plan = FaultPlan.drawn(random, FAULTS_LAST);
        workers = new Workers(world, plan);
        thinkNanosMax = random.between(400_000_000, 1_500_000_000);
        movesLeaders = random.chance(0.3);
        // Some runs give a node up so soon that one that is only restarting gets replaced.
        PlacementConfig placement =
                PlacementConfig.STANDARD.withMillis(300, random.chance(0.5) ? 2_000 : 600_000);
        reshaping = drawReshaping();
        Cluster.Layout layout =
                new Cluster.Layout(placement, random.chance(0.5) ? 3 : 1, reshaping);
        cluster = new Cluster(world, Cluster.Switches.NONE, layout, this::started);
        SlowReads.bySeed(world, cluster);
        cluster.mergeBy(_ -> (_, _, _) -> open);
        if (random.chance(0.5)) {
            cluster.sendSnapshotsBy(EAGER_SNAPSHOTS);
        }
        SPARES.forEach(cluster::addSpare);
    }

    /// Regions merge soon in every run, across manual boundaries too. In some they also split by size or load.
    private SplitConfig drawReshaping() {
        return new SplitConfig(
                random.chance(0.4)
                        ? random.between(1_500, 6_000)
                        : SplitConfig.STANDARD.regionBytesMax(),
                random.chance(0.2) ? random.between(10, 40) : 0,
                100_000_000L,
                random.between(100_000_000L, 4_000_000_000L));
    }

    @Override
    public void close() {
        world.close();
    }

    private Outcome run() {
        openBanks();
        world.env().tasks().start("reshape", this::reshape);
        List<NodeId> machines = Stream.concat(Cluster.NODES.stream(), SPARES.stream()).toList();
        workers.workThroughFaults(machines, this::awaitReshaped);

        Cluster.Node last = cluster.node(SPARES.getLast());
        awaitMerged();
        new BankClosing(world, last).judge(book);
        world.run(
                last.env(),
                () -> {
                    SqlBankClient closing = sqlClient(last, "closing");
                    sqlBook.judge(closing.ledger(), closing.balances());
                });
        registers.judge();
        assertThat(lists.judge()).as("list transactions that committed").isPositive();
        assertThat(book.committed()).as("transfers that committed").isPositive();
        assertThat(sqlBook.committed()).as("SQL transfers that committed").isPositive();
        HaltJudge.judge(world, plan);

        return new Outcome(
                merges(),
                mergesInFaults,
                cluster.everCounted("quorate_region_aborted_merges_total"));
    }

    /// Where regions cannot split by themselves, they all end up as one, and no node keeps a replica of another.
    private void awaitMerged() {
        boolean splitsItself =
                reshaping.requestsPerSecondMax() > 0
                        || reshaping.regionBytesMax() < SplitConfig.STANDARD.regionBytesMax();
        boolean isDone = false;
        for (int second = 0; second < RESHAPED_WITHIN.toSeconds() && !isDone; second++) {
            world.runFor(Duration.ofSeconds(1));
            isDone =
                    merges() > 0
                            && (splitsItself
                                    || cluster.running().stream()
                                            .allMatch(ElasticRun::holdsOneRegion));
        }
        assertThat(isDone).as("regions merge: %s; %s; %s", reshaping, plan, cluster).isTrue();
    }

    private static boolean holdsOneRegion(Cluster.Node node) {
        return Cluster.groupsOf(node).stream().filter(group -> !group.members().isEmpty()).count()
                == 2;
    }

    private long merges() {
        return cluster.everCounted("quorate_region_merges_total");
    }

    private void openBanks() {
        assertThat(world.runUntil(cluster::isOpen, OPENING_MAX)).as("the nodes open").isTrue();
        Cluster.Node first = cluster.node(Cluster.NODES.getFirst());
        world.run(
                first.env(),
                () -> {
                    new BankOpening(first).open();
                    sqlClient(first, "opening").open(false);
                });
        open = true;
        cluster.running().forEach(node -> world.run(node.env(), () -> startWorkers(node)));
    }

    /// Each join allows one more decommission, which may follow at once or wait. One node may die for good first.
    private void reshape() {
        Administrator administrator = new Administrator(world, cluster);
        List<NodeId> joining = new ArrayList<>(SPARES);
        List<NodeId> leaving = new ArrayList<>(Cluster.NODES);
        boolean mayDie = random.chance(0.3);
        while (!leaving.isEmpty()) {
            world.env().tasks().sleepNanos(random.between(1, STEP_PAUSE_NANOS_MAX));
            if (!joining.isEmpty() && (joining.size() >= leaving.size() || random.chance(0.5))) {
                administrator.join(joining.removeFirst());
                continue;
            }
            NodeId node = leaving.remove(random.nextInt(leaving.size()));
            if (mayDie && random.chance(0.5)) {
                mayDie = false;
                cluster.retire(node);
            }
            administrator.decommission(node);
        }
    }

    private void awaitReshaped() {
        mergesInFaults = merges();
        boolean isDone = false;
        for (int second = 0; second < RESHAPED_WITHIN.toSeconds() && !isDone; second++) {
            world.runFor(Duration.ofSeconds(1));
            isDone =
                    cluster.running().stream().map(Cluster.Node::id).toList().equals(SPARES)
                            && cluster.running().stream().allMatch(ElasticRun::knowsSparesOnly)
                            && cluster.isWhole();
        }
        assertThat(isDone).as("the new nodes hold everything: %s; %s", plan, cluster).isTrue();
        Cluster.NODES.forEach(workers::forget);
    }

    private static boolean knowsSparesOnly(Cluster.Node node) {
        return node.tso().meta().nodes().equals(SPARES);
    }

    /// In each life of a node.
    private void started(Cluster.Node node) {
        engines.start(node);
        if (open) {
            startWorkers(node);
        }
    }

    private void startWorkers(Cluster.Node node) {
        int life = ++lives;
        String name = Integer.toString(life);
        BankClient bank = new BankClient(node, name, world.random("bank " + name), book);
        SqlBankClient sql = sqlClient(node, name);
        SimRandom choice = world.random("choice " + name);
        Map<String, BooleanSupplier> work = new TreeMap<>();
        work.put("bank", () -> choice.chance(0.6) ? bank.transfer() : bank.audit());
        work.put("sql", () -> choice.chance(0.6) ? sql.transfer() : sql.audit());
        work.put(
                "registers",
                new TxnRegisterClient(
                                world, node, life, world.random("registers " + name), registers)
                        ::operate);
        work.put(
                "lists",
                new ListAppendClient(world, node, life, world.random("lists " + name), lists)
                        ::operate);
        List<Worker> started = new ArrayList<>();
        work.forEach((kind, once) ->
                started.add(new Worker(world, node.env(), kind + " " + name, thinkNanosMax, once)));
        LeaderMover mover = new LeaderMover(node, choice);
        BooleanSupplier reshape =
                () -> movesLeaders && choice.chance(0.5) ? mover.move() : split(node, choice);
        started.add(new Worker(world, node.env(), "splits " + name, 4 * thinkNanosMax, reshape));
        workers.started(node.id(), started);
    }

    private boolean split(Cluster.Node node, SimRandom choice) {
        if (splits++ >= SPLITS_MAX) {
            return true;
        }
        ByteSlice key =
                switch (choice.nextInt(3)) {
                    case 0 -> BankKeys.account(choice.nextInt(BankKeys.ACCOUNTS));
                    case 1 -> BankKeys.register(choice.nextInt(BankKeys.REGISTERS));
                    default -> ListAppendClient.key(choice.nextInt(ListAppendClient.LISTS));
                };
        try {
            // New ids for each try: these regions may merge again before a request is repeated.
            Supplier<List<RegionId>> ids =
                    () -> List.of(new RegionId(node.tso().meta().allocateIds(1)));
            node.router()
                    .send(
                            key,
                            SPLIT_NANOS,
                            header -> new RegionRequest.Split(header, List.of(key), ids.get()));
            return true;
        } catch (QuorateException error) {
            Statements.checkAborted(error);
            return false;
        }
    }

    private SqlBankClient sqlClient(Cluster.Node node, String name) {
        return new SqlBankClient(
                node.env(), engines.converse(node), name, world.random("sql " + name), sqlBook);
    }
}

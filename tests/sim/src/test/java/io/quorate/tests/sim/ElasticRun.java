package io.quorate.tests.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.NodeId;
import io.quorate.common.error.QuorateException;
import io.quorate.raftstore.api.PlacementConfig;
import io.quorate.region.api.RegionId;
import io.quorate.region.api.RegionRequest;
import io.quorate.sim.FaultPlan;
import io.quorate.sim.SimRandom;
import io.quorate.sim.SimWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/// Three nodes join a cluster of three, and the first three are decommissioned, under faults drawn from the seed.
/// Meanwhile regions split and move, and every node runs the bank, the SQL bank, registers and list appends.
final class ElasticRun implements AutoCloseable {
    private static final List<NodeId> SPARES = List.of(new NodeId(4), new NodeId(5), new NodeId(6));
    private static final Duration OPENING_MAX = Duration.ofSeconds(30);
    private static final Duration FAULTS_LAST = Duration.ofSeconds(15);
    private static final Duration RESHAPED_WITHIN = Duration.ofMinutes(3);
    private static final long STEP_PAUSE_NANOS_MAX = 2_000_000_000L;
    private static final long SPLIT_NANOS = 3_000_000_000L;
    private static final int SPLITS_MAX = 8;

    private final SimWorld world;
    private final SimRandom random;
    private final FaultPlan plan;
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
    private boolean open;

    static void run(long seed) {
        try (ElasticRun run = new ElasticRun(seed)) {
            run.run();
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
        Cluster.Layout layout =
                new Cluster.Layout(
                        placement, random.chance(0.5) ? 3 : 1, Cluster.drawSplits(world));
        cluster = new Cluster(world, Cluster.Switches.NONE, layout, this::started);
        SPARES.forEach(cluster::addSpare);
    }

    @Override
    public void close() {
        world.close();
    }

    private void run() {
        openBanks();
        world.env().tasks().start("reshape", this::reshape);
        List<NodeId> machines = Stream.concat(Cluster.NODES.stream(), SPARES.stream()).toList();
        workers.workThroughFaults(machines, this::awaitReshaped);

        Cluster.Node last = cluster.node(SPARES.getLast());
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
    }

    private void openBanks() {
        assertThat(world.runUntil(cluster::isOpen, OPENING_MAX)).as("the nodes open").isTrue();
        Cluster.Node first = cluster.node(Cluster.NODES.getFirst());
        world.run(
                first.env(),
                () -> {
                    new BankOpening(first).open();
                    sqlClient(first, "opening").open();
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
        BooleanSupplier reshaping =
                () -> movesLeaders && choice.chance(0.5) ? mover.move() : split(node, choice);
        started.add(new Worker(world, node.env(), "splits " + name, 8 * thinkNanosMax, reshaping));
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
            List<RegionId> ids = List.of(new RegionId(node.tso().meta().allocateIds(1)));
            node.router()
                    .send(
                            key,
                            SPLIT_NANOS,
                            header -> new RegionRequest.Split(header, List.of(key), ids));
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

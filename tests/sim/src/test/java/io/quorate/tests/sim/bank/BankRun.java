package io.quorate.tests.sim.bank;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.error.QuorateException;
import io.quorate.raftstore.internal.PlacementRules;
import io.quorate.sim.FaultKind;
import io.quorate.sim.FaultPlan;
import io.quorate.sim.SimRandom;
import io.quorate.sim.SimWorld;
import io.quorate.tests.sim.BusyMerges;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.HaltJudge;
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
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One run of a bank on a cluster of three nodes, under faults drawn from the seed: clients on every
/// node move money, count it and use registers, and die with their node. In one run of four the keys are a co-location group with
/// [moving slices][MovingSlices]. In two runs of five, each account and register is a reference table. In one of six,
/// [busy regions merge][BusyMerges] and are split again.
final class BankRun implements AutoCloseable {
    private static final Duration OPENING_MAX = Duration.ofSeconds(30);
    private static final Duration FAULTS_LAST = Duration.ofSeconds(6);

    private static final Duration WHOLE_WITHIN = Duration.ofSeconds(60);

    /// Placement limits its rate: a leader rebuilds four replicas in three rounds of a second.
    private static final Duration REBUILD_PER_REGION = Duration.ofMillis(750);

    private static final FaultPlan LOSING_DISKS =
            new FaultPlan(
                    List.of(
                            FaultKind.KILL,
                            FaultKind.POWER_LOSS,
                            FaultKind.PARTITION,
                            FaultKind.BAD_NETWORK),
                    Duration.ofSeconds(40),
                    Duration.ofSeconds(10),
                    Duration.ofSeconds(2));

    private static final PlacementRules GROUP =
            PrefixGroup.rules("account/", "ledger/", "register/");

    private final SimWorld world;
    private final LostNotices lostNotices;
    private final boolean hasSlices;
    private final boolean hasBusyMerges;
    private final FaultPlan plan;
    private final Cluster cluster;
    private final BankBook book = new BankBook();
    private final RegisterHistory registers = new RegisterHistory();
    private final Workers workers;
    private final long thinkNanosMax;
    private @Nullable DiskLoser loser;
    private int lives;
    private long busyMergesInFaults;
    private boolean open;

    /// What came of a run.
    record Outcome(
            long traceHash,
            long steps,
            int committed,
            int audits,
            long swept,
            long splits,
            long busyMergesInFaults,
            long copyReads,
            SliceChanges slices,
            int lostNotices) {}

    /// Prints what came of the runs of the given seeds, for another JVM to be compared with.
    public static void main(String[] seeds) {
        for (String seed : seeds) {
            System.out.println(run(Long.parseLong(seed), Cluster.Switches.NONE));
        }
    }

    static Outcome run(long seed, Cluster.Switches switches) {
        try (BankRun run = new BankRun(seed, switches, null)) {
            return run.run();
        }
    }

    /// One in which nodes lose their disks, besides other faults. Returns how many.
    static int runLosingDisks(long seed, Cluster.Switches switches) {
        try (BankRun run = new BankRun(seed, switches, LOSING_DISKS)) {
            run.loser = new DiskLoser(run.world, run.cluster);
            long splits = run.run().splits();
            Duration limit = WHOLE_WITHIN.plus(REBUILD_PER_REGION.multipliedBy(splits));
            // Asking after every step would take most of the run's time.
            for (int s = 0; s < limit.toSeconds() && !run.cluster.isWhole(); s++) {
                run.world.runFor(Duration.ofSeconds(1));
            }
            assertThat(run.cluster.isWhole())
                    .as("every node votes in every group again: %s", run.cluster)
                    .isTrue();
            return run.loser.lost();
        }
    }

    /// @param given the faults; drawn from the seed where null
    private BankRun(long seed, Cluster.Switches switches, @Nullable FaultPlan given) {
        world = new SimWorld(seed);
        lostNotices = LostNotices.bySeed(world);
        SimRandom random = world.random("run");
        boolean isPlain = given == null && switches.equals(Cluster.Switches.NONE);
        hasSlices = isPlain && MovingSlices.isChosen(seed, 4);
        hasBusyMerges = isPlain && !hasSlices && BusyMerges.isChosen(seed);
        plan =
                given != null
                        ? given
                        : hasSlices
                                ? MovingSlices.faults(random)
                                : FaultPlan.drawn(random, FAULTS_LAST);
        workers = new Workers(world, plan);
        thinkNanosMax = random.between(hasSlices ? 100_000_000 : 30_000_000, 300_000_000);
        cluster =
                hasSlices
                        ? MovingSlices.cluster(world, this::startNode)
                        : new Cluster(
                                world,
                                switches,
                                hasBusyMerges ? BusyMerges.SPLITS : Cluster.drawSplits(world),
                                this::startNode);
        if (hasBusyMerges) {
            BusyMerges.allowIn(cluster);
        }
        if (isPlain) {
            SlowReads.bySeed(world, cluster);
        }
    }

    /// Runs and judges: throws an AssertionError if a promise was broken.
    private Outcome run() {
        openBank();
        if (loser != null) {
            loser.start(plan.length());
        }
        SliceChanges slices = SliceChanges.NONE;
        if (hasSlices) {
            slices = new MovingSlices(world, cluster).workThroughFaults(workers);
        } else {
            workers.workThroughFaults(
                    Cluster.NODES, () -> busyMergesInFaults = BusyMerges.count(cluster));
        }
        assertThat(book.committed()).as("transfers that committed").isPositive();
        assertThat(book.audits()).as("audits").isPositive();
        new BankClosing(world, cluster.node(Cluster.NODES.getLast())).judge(book);
        registers.judge();
        HaltJudge.judge(world, plan);
        return new Outcome(
                world.traceHash(),
                world.steps(),
                book.committed(),
                book.audits(),
                cluster.swept(),
                cluster.automaticSplits(),
                busyMergesInFaults,
                cluster.everCounted("quorate_txn_reference_local_reads_total"),
                slices,
                lostNotices.count());
    }

    @Override
    public void close() {
        world.close();
    }

    private void openBank() {
        assertThat(world.runUntil(cluster::isOpen, OPENING_MAX)).as("the nodes open").isTrue();
        Cluster.Node first = cluster.node(Cluster.NODES.getFirst());
        world.run(
                first.env(),
                () -> new BankOpening(first).open(hasSlices ? List.of() : BankKeys.BORDERS));
        open = true;
        Cluster.NODES.forEach(id -> startWorkers(cluster.node(id)));
    }

    /// In each life of a node.
    private void startNode(Cluster.Node node) {
        if (ReferenceSeeds.includes(world.seed())) {
            new ReferencePrefixes(
                            Stream.concat(
                                            BankKeys.accounts().stream(),
                                            BankKeys.registers().stream())
                                    .toList())
                    .start(node);
        }
        if (hasSlices) {
            node.raft().regionPlacement().follow(() -> GROUP);
        }
        if (open && Cluster.NODES.contains(node.id())) {
            startWorkers(node);
        }
    }

    private void startWorkers(Cluster.Node node) {
        int life = ++lives;
        List<Worker> started = new ArrayList<>();
        for (int number = 0; number < 2; number++) {
            String name = life + "-" + number;
            BankClient client = new BankClient(node, name, world.random("client " + name), book);
            started.add(worker(node, "transfers " + name, client::transfer));
        }
        String name = Integer.toString(life);
        BankClient auditor = new BankClient(node, name, world.random("auditor " + name), book);
        started.add(worker(node, "audits " + name, auditor::audit));
        TxnRegisterClient register =
                new TxnRegisterClient(
                        world, node, life, world.random("register client " + name), registers);
        started.add(worker(node, "registers " + name, register::operate));
        if (!hasSlices) {
            LeaderMover mover = new LeaderMover(node, world.random("mover " + name));
            started.add(
                    new Worker(
                            world, node.env(), "moves " + name, 20 * thinkNanosMax, mover::move));
        }
        if (hasBusyMerges) {
            SimRandom choice = world.random("splitter " + name);
            started.add(
                    new Worker(
                            world,
                            node.env(),
                            "splits " + name,
                            10 * thinkNanosMax,
                            () -> splitAgain(node, choice)));
        }
        workers.started(node.id(), started);
    }

    private static boolean splitAgain(Cluster.Node node, SimRandom choice) {
        try {
            new BankOpening(node)
                    .split(BankKeys.BORDERS.get(choice.nextInt(BankKeys.BORDERS.size())));
            return true;
        } catch (QuorateException error) {
            Statements.checkAborted(error);
            return false;
        }
    }

    private Worker worker(Cluster.Node node, String name, BooleanSupplier work) {
        return new Worker(world, node.env(), name, thinkNanosMax, work);
    }
}

package io.quorate.tests.sim.bank;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.NodeId;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sim.FaultPlan;
import io.quorate.sim.SimRandom;
import io.quorate.sim.SimWorld;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.Engines;
import io.quorate.tests.sim.LostNotices;
import io.quorate.tests.sim.ReferenceSeeds;
import io.quorate.tests.sim.SlowReads;
import io.quorate.tests.sim.Statements;
import io.quorate.tests.sim.Worker;
import io.quorate.tests.sim.Workers;
import io.quorate.tests.sim.slices.MovingSlices;
import io.quorate.tests.sim.slices.SliceChanges;
import io.quorate.txn.internal.Transaction;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// The bank in SQL: sessions on every node of a cluster, under faults drawn from the seed. In every other run the tables are a
/// co-location group with [moving slices][MovingSlices]. In two runs of five, the accounts are a reference table.
final class SqlRun implements AutoCloseable {
    private static final Duration OPENING_MAX = Duration.ofSeconds(30);
    private static final Duration FAULTS_LAST = Duration.ofSeconds(6);

    private final SimWorld world;
    private final boolean hasSlices;
    private final Cluster cluster;
    private final Workers workers;
    private final BankBook book = new BankBook();
    private static final int ROWS_GONE_SECONDS = 60;
    private static final int STORAGE_BYTES = 7;

    private final Engines engines = new Engines();
    private final long thinkNanosMax;
    private int lives;
    private boolean open;

    /// What came of a run.
    record Outcome(long traceHash, long steps, int committed, int audits, SliceChanges slices) {}

    /// Prints what came of the runs of the given seeds, for another JVM to be compared with.
    public static void main(String[] seeds) {
        for (String seed : seeds) {
            System.out.println(run(Long.parseLong(seed)));
        }
    }

    static Outcome run(long seed) {
        try (SqlRun run = new SqlRun(seed)) {
            return run.run();
        }
    }

    private SqlRun(long seed) {
        world = new SimWorld(seed);
        world.varyShortcuts();
        world.varyScans();
        LostNotices.bySeed(world);
        SimRandom random = world.random("run");
        hasSlices = MovingSlices.isChosen(seed, 2);
        workers =
                new Workers(
                        world,
                        hasSlices
                                ? MovingSlices.faults(random)
                                : FaultPlan.drawn(random, FAULTS_LAST));
        thinkNanosMax = random.between(30_000_000, hasSlices ? 120_000_000 : 300_000_000);
        cluster =
                hasSlices
                        ? MovingSlices.cluster(world, this::startEngine)
                        : new Cluster(
                                world,
                                Cluster.Switches.NONE,
                                Cluster.drawSplits(world),
                                this::startEngine);
        SlowReads.bySeed(world, cluster);
    }

    /// Runs and judges: throws an AssertionError if a promise was broken.
    private Outcome run() {
        assertThat(world.runUntil(cluster::isOpen, OPENING_MAX)).as("the nodes open").isTrue();
        Cluster.Node first = cluster.node(Cluster.NODES.getFirst());
        world.run(first.env(), () -> client(first, "opening").open(hasSlices));
        if (ReferenceSeeds.includes(world.seed())) {
            world.run(first.env(), () -> client(first, "copying").makeAccountsAReferenceTable());
        }
        open = true;
        for (NodeId id : Cluster.NODES) {
            Cluster.Node node = cluster.node(id);
            world.run(node.env(), () -> startWorkers(node));
        }
        SliceChanges slices = SliceChanges.NONE;
        if (hasSlices) {
            slices = new MovingSlices(world, cluster).workThroughFaults(workers);
        } else {
            workers.workThroughFaults();
        }
        Cluster.Node last = cluster.node(Cluster.NODES.getLast());
        world.run(
                last.env(),
                () -> {
                    SqlBankClient closing = client(last, "closing");
                    book.judge(closing.ledger(), closing.balances());
                });
        assertThat(book.committed()).as("transfers that committed").isPositive();
        judgeDroppedRows(last);
        return new Outcome(
                world.traceHash(), world.steps(), book.committed(), book.audits(), slices);
    }

    /// The rows of a dropped table are there at first, and gone before long.
    private void judgeDroppedRows(Cluster.Node node) {
        Set<ByteSlice> before = world.call(node.env(), () -> storages(node));
        SqlBankClient client = world.call(node.env(), () -> client(node, "dropping"));
        world.run(node.env(), client::makeAndDropATable);
        assertThat(world.call(node.env(), () -> storages(node))).hasSize(before.size() + 1);
        boolean gone = false;
        for (int second = 0; second < ROWS_GONE_SECONDS && !gone; second++) {
            world.runUntil(() -> false, Duration.ofSeconds(1));
            gone = world.call(node.env(), () -> storages(node)).equals(before);
        }
        assertThat(gone).as("rows of a dropped table are deleted").isTrue();
    }

    /// What the keys of rows begin with, for each table and index that has some.
    private static Set<ByteSlice> storages(Cluster.Node node) {
        Set<ByteSlice> found = new TreeSet<>();
        Transaction transaction = node.transactions().begin(Statements.SNAPSHOT);
        transaction.beginStatement();
        try (Transaction.RowCursor rows =
                transaction.statement().scan(KeyRange.prefix(ByteSlice.utf8("t")), false, 0)) {
            for (KeyValue row = rows.next(); row != null; row = rows.next()) {
                found.add(row.key().slice(0, STORAGE_BYTES));
            }
        }
        transaction.rollback();
        return found;
    }

    @Override
    public void close() {
        world.close();
    }

    /// In each life of a node.
    private void startEngine(Cluster.Node node) {
        engines.start(node);
        if (open && Cluster.NODES.contains(node.id())) {
            startWorkers(node);
        }
    }

    private void startWorkers(Cluster.Node node) {
        int life = ++lives;
        SqlBankClient client = client(node, life + "-a");
        SqlBankClient auditor = client(node, life + "-b");
        workers.started(
                node.id(),
                List.of(
                        new Worker(
                                world,
                                node.env(),
                                "transfers " + life,
                                thinkNanosMax,
                                client::transfer),
                        new Worker(
                                world,
                                node.env(),
                                "audits " + life,
                                thinkNanosMax,
                                auditor::audit)));
    }

    private SqlBankClient client(Cluster.Node node, String name) {
        return new SqlBankClient(
                node.env(), engines.converse(node), name, world.random("sql client " + name), book);
    }
}

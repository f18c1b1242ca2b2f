package io.quorate.tests.sim.bank;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.error.QuorateException;
import io.quorate.raftstore.api.ClusterMap;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.api.NodeDirectory;
import io.quorate.raftstore.wire.RaftBatch;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionLocation;
import io.quorate.region.internal.recovery.RegionRecovery;
import io.quorate.region.replica.state.RegionRecords;
import io.quorate.region.testing.MemoryEngine;
import io.quorate.region.testing.MemoryStorage;
import io.quorate.server.recovery.Recovery;
import io.quorate.server.recovery.RecoveryPlan;
import io.quorate.server.recovery.Survivor;
import io.quorate.sim.DiskSpeed;
import io.quorate.sim.FaultKind;
import io.quorate.sim.FaultPlan;
import io.quorate.sim.Faults;
import io.quorate.sim.SimMachine;
import io.quorate.sim.SimRandom;
import io.quorate.sim.SimWorld;
import io.quorate.sql.QuorateSql;
import io.quorate.sql.internal.recovery.TableChecks;
import io.quorate.tests.sim.Administrator;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.Engines;
import io.quorate.tests.sim.HaltJudge;
import io.quorate.tests.sim.LostNotices;
import io.quorate.tests.sim.SlowReads;
import io.quorate.tests.sim.SqlConversation;
import io.quorate.tests.sim.Statements;
import io.quorate.tests.sim.StoredLocks;
import io.quorate.tests.sim.Worker;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.GarbageConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The bank works under faults until nodes are destroyed. The recovery is interrupted a few times, and its cluster judged.
final class RecoveryRun implements AutoCloseable {
    private static final NodeId NEW = new NodeId(4);
    private static final Duration FAULTS_LAST = Duration.ofSeconds(3);
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final long THINK_NANOS_MAX = 150_000_000L;

    private final SimWorld world;
    private final SimRandom random;
    private final Engines engines;
    private final Cluster cluster;
    private final BankBook book = new BankBook();

    /// For each transfer that was told committed, a timestamp that was drawn afterwards.
    private final Map<String, Timestamp> acknowledged = new TreeMap<>();

    private final List<NodeId> survivors = new ArrayList<>();
    private Timestamp newestDrawn = Timestamp.ZERO;
    private boolean isWorking;
    private boolean haveClocksJumped;
    private int lives;
    private int copiedRegions;

    /// What a recovery has said.
    ///
    /// @param changes the lines of its list
    record Told(
            RegionRecovery.Mode mode,
            Timestamp complete,
            boolean hasGaps,
            List<String> plan,
            List<String> changes) {}

    RecoveryRun(long seed) {
        world = new SimWorld(seed);
        world.varyShortcuts();
        LostNotices.bySeed(world);
        random = world.random("recovery");
        engines = new Engines(new GarbageConfig(random.between(3_000, 8_000), 500_000_000L));
        cluster = Cluster.withoutCollector(world, Cluster.drawSplits(world), this::startEngine);
        SlowReads.bySeed(world, cluster);
        assertThat(world.runUntil(cluster::isOpen, MINUTE)).as("the nodes open").isTrue();
        Cluster.Node first = cluster.node(Cluster.NODES.getFirst());
        world.run(first.env(), () -> client(first, "opening").open(false));
        sql(first.id(), "CREATE INDEX ON ledger (debit)", "ALTER TABLE account SCATTER");
    }

    /// One whole run. Returns what the recovery said.
    static Told run(long seed) {
        try (RecoveryRun run = new RecoveryRun(seed)) {
            run.work(FaultPlan.drawn(run.world.random("faults of the bank"), FAULTS_LAST));
            run.destroy(seed % 5 == 4 ? 2 : 1, true);
            Told told = run.recover(false);
            run.start();
            run.judge(told);
            run.grow();
            return told;
        }
    }

    /// Starts the clients, and returns when the faults are over.
    void work(FaultPlan plan) {
        world.runFor(Duration.ofSeconds(2));
        isWorking = true;
        cluster.running().forEach(node -> world.run(node.env(), () -> startWorkers(node)));
        Faults faults = new Faults(world, Cluster.NODES, plan);
        faults.start();
        assertThat(world.runUntil(faults::over, MINUTE)).as("the faults end").isTrue();
        HaltJudge.judge(world, plan);
        haveClocksJumped = plan.kinds().contains(FaultKind.CLOCK_JUMP);
        world.runFor(Duration.ofMillis(random.between(0, 3_000)));
    }

    /// Has clients on each node repeat a statement without a pause, until their nodes stop. Syncs
    /// become slow, so that the commits overlap.
    void repeat(String statement, int clientsPerNode) {
        for (Cluster.Node node : cluster.running()) {
            world.machine(node.id()).diskSpeed(new DiskSpeed(10_000_000, 20_000_000, 0));
            for (int i = 0; i < clientsPerNode; i++) {
                node.env()
                        .tasks()
                        .start(
                                "client",
                                () -> {
                                    SqlConversation session = engines.converse(node);
                                    while (true) {
                                        session.execute(statement);
                                    }
                                });
            }
        }
    }

    /// Loses the leader's messages of the region that has the last keys, and chooses one of its
    /// followers as the survivor.
    void stallLastRegion() {
        RegionLocation last =
                cluster.regionsOf(Cluster.NODES.getFirst()).locate(KeyRange.ALL).getLast();
        GroupId stalled = last.region().id().group();
        survivors.add(
                Cluster.NODES.stream()
                        .filter(node -> !node.equals(last.leader()))
                        .findFirst()
                        .orElseThrow());
        world.network()
                .filterMessages((from, _, message) ->
                        message instanceof RaftBatch batch && from.equals(last.leader())
                                ? new RaftBatch(
                                        batch.groups().stream()
                                                .filter(each -> !each.group().equals(stalled))
                                                .toList())
                                : message);
    }

    /// Destroys all nodes but some, which then lose their power.
    ///
    /// @param lags whether a survivor first misses the entries of one leader, so that its regions end at different times
    void destroy(int surviving, boolean lags) {
        List<NodeId> lost = new ArrayList<>(Cluster.NODES);
        lost.removeAll(survivors);
        while (survivors.size() < surviving) {
            survivors.add(lost.remove(random.nextInt(lost.size())));
        }
        if (lags) {
            world.network().cut(lost.get(random.nextInt(lost.size())), survivors.getFirst());
            world.runFor(Duration.ofMillis(random.between(0, 1_500)));
        }
        for (NodeId node : lost) {
            stop(node);
            world.machine(node).disk().wipe();
        }
        world.runFor(Duration.ofMillis(random.between(0, 2) * random.between(0, 1_000)));
        survivors.forEach(this::stop);
        isWorking = false;
        world.network().heal();
        cluster.addSpare(NEW);
        world.runFor(Duration.ofMillis(random.between(0, 2_000)));
    }

    /// Stops one node for good, so that the two others have every later commit.
    void loseOneEarly() {
        NodeId lost = Cluster.NODES.getLast();
        survivors.add(Cluster.NODES.get(random.nextInt(2)));
        stop(lost);
        world.runFor(Duration.ofSeconds(8));
    }

    /// Each acknowledged transfer is kept or listed.
    void judgeList(Told told) {
        Cluster.Node node = cluster.node(NEW);
        Set<String> known =
                new TreeSet<>(
                        world.call(node.env(), () -> client(node, "listing").ledger()).keySet());
        told.changes()
                .forEach(change -> known.add(change.split("\t", -1)[2].replace("ledger/", "")));
        assertThat(known).as("%s", told.plan()).containsAll(acknowledged.keySet());
    }

    <T> T onSql(NodeId node, Function<QuorateSql, T> call) {
        return world.call(cluster.node(node).env(), () -> call.apply(engines.of(node)));
    }

    /// Removes the replica of a key from the first survivor, as if it had never had one.
    void loseReplicaOf(ByteSlice key) {
        try (MemoryEngine engine = new MemoryEngine(cluster.storageOf(survivors.getFirst()))) {
            EngineBatch batch = new EngineBatch();
            RegionRecords.readDescriptors(engine).stream()
                    .filter(region -> region.range().contains(key))
                    .forEach(region -> RegionRecords.delete(batch, region.id()));
            engine.write(batch);
            engine.flush();
        }
    }

    /// Throws what the recovery refuses with.
    Told recover(boolean keepsLatest) {
        for (int interruptions = random.nextInt(4); interruptions > 0; interruptions--) {
            interrupt(keepsLatest, random.between(0, 30_000_000));
        }
        Env target = world.machine(NEW).env();
        return world.call(target, () -> attempt(target, keepsLatest)).get();
    }

    /// Begins a recovery, and cuts the power of all machines after that time.
    void interrupt(boolean keepsLatest, long afterNanos) {
        Env target = world.machine(NEW).env();
        target.tasks().start("recover", () -> attempt(target, keepsLatest));
        world.runFor(Duration.ofNanos(afterNanos));
        losePower();
    }

    /// Begins a recovery, and cuts the power once it has copied a region.
    void interruptWhileCopying() {
        Env target = world.machine(NEW).env();
        target.tasks().start("recover", () -> attempt(target, false));
        assertThat(world.runUntil(() -> copiedRegions > 0, MINUTE)).isTrue();
        losePower();
    }

    /// Starts the recovered node. No survivor can.
    void start() {
        for (NodeId node : survivors) {
            assertThatThrownBy(() ->
                            NodeDirectory.open(
                                    world.machine(node).env().disk(), node, ClusterMap.EMPTY))
                    .hasMessageContaining("was removed from the cluster");
        }
        losePower();
        cluster.admitted(NEW, ClusterMap.EMPTY);
        assertThat(world.runUntil(cluster::isOpen, MINUTE)).as("the recovered node opens").isTrue();
    }

    void judge(Told told) {
        Cluster.Node node = cluster.node(NEW);
        Timestamp first = world.call(node.env(), () -> node.tso().oracle().next());
        assertThat(first).isGreaterThan(haveClocksJumped ? told.complete() : newestDrawn);
        boolean isConsistent =
                told.mode() == RegionRecovery.Mode.CUT
                        || told.mode() == RegionRecovery.Mode.ONE_REGION;
        if (!isConsistent || told.hasGaps()) {
            assertThat(told.plan())
                    .anyMatch(line -> line.matches("LOST: no replica.*|.*may be kept in part.*"));
            return;
        }
        assertThat(failedChecks()).isEmpty();
        assertThat(booksBalance()).as("the books balance: %s", told.plan()).isTrue();
        Set<String> ledger =
                world.call(node.env(), () -> client(node, "closing").ledger()).keySet();
        acknowledged.forEach((id, after) -> {
            if (!after.isAfter(told.complete())) {
                assertThat(ledger).as("committed before the cut").contains(id);
            }
        });
        for (String change : told.changes()) {
            List<String> fields = List.of(change.split("\t"));
            if (fields.get(1).equals("quorate.public.ledger")) {
                assertThat(ledger.contains(fields.get(2).substring("ledger/".length())))
                        .as(change)
                        .isEqualTo(fields.getFirst().equals("completed"));
            }
        }
    }

    /// Whether the balances are what the ledger makes of the opening ones.
    boolean booksBalance() {
        Cluster.Node node = cluster.node(NEW);
        return world.call(
                node.env(),
                () -> {
                    SqlBankClient client = client(node, "auditor");
                    Map<Integer, Long> balances = new TreeMap<>(client.balances());
                    for (Transfer transfer : client.ledger().values()) {
                        balances.merge(transfer.from(), transfer.amount(), Long::sum);
                        balances.merge(transfer.to(), -transfer.amount(), Long::sum);
                    }
                    return balances.size() == BankKeys.ACCOUNTS
                            && balances.values().stream()
                                    .allMatch(each -> each == BankKeys.OPENING_BALANCE);
                });
    }

    /// The names of the tables that fail the check of a recovery.
    List<String> failedChecks() {
        List<TableChecks.Result> results = new ArrayList<>();
        world.run(cluster.node(NEW).env(), () -> TableChecks.run(engines.of(NEW), results::add));
        assertThat(results)
                .map(TableChecks.Result::name)
                .contains("quorate.public.account", "quorate.public.ledger");
        return results.stream()
                .filter(each -> each.failure() != null)
                .map(TableChecks.Result::name)
                .toList();
    }

    /// Two nodes join. The cluster then takes changes without the recovered node.
    void grow() {
        Administrator administrator = new Administrator(world, cluster);
        for (NodeId spare : List.of(new NodeId(5), new NodeId(6))) {
            cluster.addSpare(spare);
            world.run(world.env(), () -> administrator.join(spare));
        }
        boolean isReplicated = false;
        for (int second = 0; second < 120 && !isReplicated; second++) {
            world.runFor(Duration.ofSeconds(1));
            isReplicated =
                    cluster.isOpen()
                            && world
                                    .call(
                                            cluster.node(NEW).env(),
                                            () -> cluster.node(NEW).raft().health())
                                    .stream()
                                    .allMatch(node ->
                                            Objects.equals(node.underReplicated(), 0)
                                                    && node.status().replicas() > 1);
        }
        assertThat(isReplicated).as("every region has three replicas").isTrue();
        world.runFor(Duration.ofSeconds(5));
        stop(NEW);
        world.runFor(Duration.ofSeconds(5));
        assertThat(
                        sql(
                                new NodeId(5),
                                "CREATE TABLE later (id INT PRIMARY KEY)",
                                "INSERT INTO later VALUES (1) RETURNING id"))
                .hasSize(1);
    }

    List<@Nullable Object[]> sql(NodeId gateway, String... statements) {
        Cluster.Node node = cluster.node(gateway);
        return world.call(
                node.env(),
                () -> {
                    List<@Nullable Object[]> rows = List.of();
                    try (SqlConversation session = engines.converse(node)) {
                        for (String statement : statements) {
                            rows = session.execute(statement);
                        }
                    }
                    return rows;
                });
    }

    void loseAllNotices() {
        LostNotices.all(world);
    }

    List<ByteSlice> storedLocks() {
        return StoredLocks.onLeaders(cluster);
    }

    void runFor(Duration time) {
        world.runFor(time);
    }

    @Override
    public void close() {
        world.close();
    }

    /// Gives what the recovery said, or throws its refusal.
    private Supplier<Told> attempt(Env target, boolean keepsLatest) {
        List<Survivor> given = new ArrayList<>();
        for (NodeId node : survivors) {
            MemoryStorage storage = cluster.storageOf(node);
            given.add(
                    new Survivor(
                            node.toString(),
                            world.machine(node).env(),
                            () -> new MemoryEngine(storage.copy())));
        }
        try (Recovery recovery = new Recovery(given, keepsLatest)) {
            RecoveryPlan plan = recovery.plan();
            StringBuilder changes = new StringBuilder();
            Told told =
                    new Told(
                            plan.regions().mode(),
                            plan.regions().complete(),
                            !plan.regions().gaps().isEmpty(),
                            plan.describe(plan.listChanges(changes)),
                            changes.toString().lines().skip(1).toList());
            assertThat(recovery.newNode(target.disk())).isEqualTo(NEW);
            MemoryEngine engine = new MemoryEngine(cluster.storageOf(NEW));
            recovery.carryOut(
                    target,
                    () -> engine,
                    copied -> {
                        copiedRegions = copied;
                        if (random.chance(0.5)) {
                            engine.flush();
                        }
                        target.tasks().sleepNanos(1_000_000);
                    });
            return () -> told;
        } catch (QuorateException refusal) {
            return () -> {
                throw refusal;
            };
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void losePower() {
        world.machine(NEW).losePower();
        world.machine(NEW).restart();
        survivors.forEach(this::stop);
    }

    /// The machine loses its power, and comes back without running a node.
    private void stop(NodeId node) {
        SimMachine machine = world.machine(node);
        if (machine.up()) {
            machine.losePower();
        }
        cluster.retire(node);
        machine.restart();
    }

    private void startEngine(Cluster.Node node) {
        engines.start(node);
        if (isWorking) {
            startWorkers(node);
        }
    }

    private void startWorkers(Cluster.Node node) {
        String name = String.valueOf(++lives);
        SqlBankClient client = client(node, name);
        AtomicInteger transfers = new AtomicInteger();
        new Worker(
                world,
                node.env(),
                "transfers " + name,
                THINK_NANOS_MAX,
                () -> {
                    String id = name + "." + transfers.getAndIncrement();
                    return client.transfer() && acknowledge(node, id);
                });
        SqlConversation checker = engines.converse(node);
        new Worker(
                world,
                node.env(),
                "checks " + name,
                20 * THINK_NANOS_MAX,
                () -> checkReplicas(checker));
    }

    private boolean acknowledge(Cluster.Node node, String id) {
        try {
            Timestamp after = node.tso().oracle().next();
            acknowledged.put(id, after);
            newestDrawn = Timestamp.max(newestDrawn, after);
            return true;
        } catch (QuorateException error) {
            Statements.checkAborted(error);
            return false;
        }
    }

    /// No fault, split, merge or sweep makes sound replicas look different.
    private static boolean checkReplicas(SqlConversation checker) {
        try {
            for (@Nullable Object[] row : checker.execute("ADMIN CHECK REPLICAS")) {
                assertThat(row[1]).isIn("consistent", "incomplete", "unavailable");
            }
            return true;
        } catch (QuorateException error) {
            Statements.checkAborted(error);
            return false;
        }
    }

    private SqlBankClient client(Cluster.Node node, String name) {
        return new SqlBankClient(
                node.env(), engines.converse(node), name, world.random("sql client " + name), book);
    }
}

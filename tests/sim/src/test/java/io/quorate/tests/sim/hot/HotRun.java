package io.quorate.tests.sim.hot;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.common.env.Shortcut;
import io.quorate.common.error.QuorateException;
import io.quorate.region.SplitConfig;
import io.quorate.sim.FaultPlan;
import io.quorate.sim.SimMachine;
import io.quorate.sim.SimRandom;
import io.quorate.sim.SimWorld;
import io.quorate.sim.check.Transaction.Outcome;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.Engines;
import io.quorate.tests.sim.HaltJudge;
import io.quorate.tests.sim.SlowReads;
import io.quorate.tests.sim.SqlConversation;
import io.quorate.tests.sim.Statements;
import io.quorate.tests.sim.hot.Attempt.Role;
import io.quorate.txn.api.GarbageConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Runs a workload on three nodes through rounds of faults, and judges it.
///
/// The first rounds have only planned changes, so that their clients may get no error of an outage.
final class HotRun implements HotFaults.Clients {
    private static final int PLANNED_ROUNDS = 2;
    private static final int OUTAGE_ROUNDS = 3;

    private static final Duration ROUND_MAX = Duration.ofMinutes(2);

    /// A little longer than a region logs its row locks after a split, merge or hand-over.
    private static final Duration LOCKS_ARE_LOGGED = Duration.ofMillis(3_100);

    private static final Duration POLL = Duration.ofMillis(20);

    /// Every region counts as idle, so that regions merge as soon as [HotFaults] allows it.
    private static final SplitConfig EAGER_MERGES =
            new SplitConfig(SplitConfig.STANDARD.regionBytesMax(), 1 << 30, 20_000_000, 20_000_000);

    private final SimWorld world;
    private final SimRandom random;
    private final HotWorkload workload;
    private final Engines engines;
    private final Cluster cluster;
    private final HotFaults faults;
    private final @Nullable HotFeed feed;
    private final List<HotClient> clients = new ArrayList<>();

    /// The machine's life of each thread of this round that has not ended.
    private final List<Env> working = new ArrayList<>();

    /// Wakes the resting clients.
    private Promise<Boolean> allowed = new Promise<>();

    private boolean isRoundOver;
    private int attempts;
    private int attemptsLeft;
    private int commits;

    /// Runs one seed, and throws an AssertionError with the first finding.
    ///
    /// @param outages those to draw from
    /// @return how often some things happened, by their names in [HotPaths]
    static Map<String, Long> run(
            long seed,
            Function<SimRandom, HotWorkload> workloads,
            Cluster.Switches switches,
            List<HotFaults.Outage> outages) {
        try (SimWorld world = new SimWorld(seed)) {
            HotRun run = new HotRun(world, workloads.apply(world.random("workload")), switches);
            try {
                return run.run(outages);
            } catch (AssertionError failure) {
                // The world appends the stacks of all threads.
                String finding = String.valueOf(failure.getMessage()).split("\nseed ", 2)[0];
                throw new AssertionError(finding + "\nfaults:\n  " + run.faults, failure);
            }
        }
    }

    private HotRun(SimWorld world, HotWorkload workload, Cluster.Switches switches) {
        this.world = world;
        this.workload = workload;
        random = world.random("hot run");
        world.varyShortcuts();
        if (random.chance(0.1)) {
            world.decline(Shortcut.INLINE_VALUES);
        }
        feed = random.chance(0.25) ? new HotFeed() : null;
        engines = new Engines(new GarbageConfig(100, random.between(200_000_000, 1_500_000_000)));
        cluster = new Cluster(world, switches, EAGER_MERGES, engines::start);
        cluster.collectNoGarbage();
        SlowReads.bySeed(world, cluster);
        faults = new HotFaults(world, cluster, workload.tables(), this);
    }

    private Map<String, Long> run(List<HotFaults.Outage> outages) {
        await("the nodes open", cluster::isOpen);
        List<String> setup = new ArrayList<>(workload.schema());
        setup.addAll(feed == null ? List.of() : HotFeed.SCHEMA);
        inSession(sql -> setup.stream().map(sql::execute).toList());
        faults.repair();
        for (int round = 0; round < PLANNED_ROUNDS + OUTAGE_ROUNDS; round++) {
            arrange(round);
            round(round < PLANNED_ROUNDS ? faults::change : () -> faults.causeOutage(outages));
        }
        workload.judge(this::query);
        if (feed != null) {
            workload.judgeFeed(feed.judge(query(HotFeed.PEEK)));
        }
        workload.tables().forEach(table -> query("ADMIN CHECK TABLE " + table));
        Map<String, Long> counts = new TreeMap<>();
        HotPaths.METRICS.forEach(metric -> counts.put(metric, cluster.everCounted(metric)));
        counts.put(HotPaths.COMMITS, (long) commits);
        counts.put(HotPaths.HITS, (long) faults.hits());
        counts.put("steps", world.steps());
        return counts;
    }

    /// Separates the hot rows in three runs of four, and mostly gathers the leaders on one node.
    private void arrange(int round) {
        if (world.seed() / 4 % 4 != 3 && (round == 0 || random.chance(0.7))) {
            query("ALTER TABLE hot SPLIT AT (" + HotWorkload.MIDDLE + ")");
        }
        faults.placeLeaders(random.chance(0.85));
        if (random.chance(0.75)) {
            world.runFor(LOCKS_ARE_LOGGED);
        }
    }

    private void round(Runnable fault) {
        clients.clear();
        working.clear();
        isRoundOver = false;
        NodeId leading = faults.leadingNode();
        double shareOnLeader = List.of(0.0, 0.5, 0.5, 0.8, 1.0).get(random.nextInt(5));
        for (int left = 6 + random.nextInt(7); left > 0; left--) {
            start(random.chance(shareOnLeader) ? leading : anyNode(), this::work);
        }
        assertThat(world.runUntil(() -> clients.size() == working.size(), ROUND_MAX))
                .as("the clients connect")
                .isTrue();
        fault.run();
        isRoundOver = true;
        allow(0);
        faults.repair();
        await(
                "the clients end",
                () -> cluster.isOpen() && working.stream().noneMatch(this::isAlive));
    }

    private void work(Env env, SqlConversation sql) {
        HotClient client = connect(env, sql);
        while (mayBegin()) {
            transact(client, Role.ANY);
        }
    }

    private HotClient connect(Env env, SqlConversation sql) {
        long pauseNanosMax = random.chance(0.7) ? 200_000 : 3_000_000;
        Runnable pause = () -> env.tasks().sleepNanos(random.between(1, pauseNanosMax));
        clients.add(new HotClient(world, env, sql, faults, workload.locksInOrder(), pause));
        return clients.getLast();
    }

    private void transact(HotClient client, Role role) {
        Attempt attempt =
                new Attempt(++attempts, role, world.nowNanos(), client.env.node().toString());
        // A forwarded statement runs again when its delegate dies, which hides what it saw there.
        attempt.forwards = random.chance(role == Role.SUCCESSOR ? 0.3 : 0.9);
        if (feed != null && role == Role.ANY && random.chance(0.04)) {
            feed.plan(attempt);
        } else {
            workload.plan(attempt);
        }
        client.run(attempt);
        commits += attempt.outcome == Outcome.COMMITTED ? 1 : 0;
    }

    /// Waits until a client may begin a transaction. Returns false if the round has no more.
    private boolean mayBegin() {
        while (attemptsLeft == 0 && !isRoundOver) {
            allowed.await();
        }
        if (attemptsLeft == 0) {
            return false;
        }
        attemptsLeft--;
        return true;
    }

    @Override
    public void allow(int transactions) {
        attemptsLeft = Math.max(attemptsLeft, transactions);
        Promise<Boolean> awaited = allowed;
        allowed = new Promise<>();
        awaited.complete(true);
    }

    @Override
    public void rest() {
        attemptsLeft = 0;
    }

    @Override
    public void startOne(NodeId gateway, Role role) {
        start(gateway, (env, sql) -> transact(connect(env, sql), role));
    }

    @Override
    public int commits() {
        return commits;
    }

    @Override
    public boolean readFeed() {
        return feed != null;
    }

    @Override
    public void cancelOne() {
        HotClient client = clients.get(random.nextInt(clients.size()));
        if (isAlive(client.env)) {
            client.env.tasks().start("cancel", client::cancel);
        }
    }

    @Override
    public void administer(String statement) {
        start(anyNode(), (env, sql) -> Statements.patiently(env, () -> sql.execute(statement)));
    }

    private void start(NodeId gateway, BiConsumer<Env, SqlConversation> body) {
        Cluster.Node node = cluster.node(gateway);
        Env life = world.machine(gateway).env();
        working.add(life);
        life.tasks()
                .start(
                        "client",
                        () -> {
                            try (SqlConversation sql = engines.converse(node)) {
                                body.accept(life, sql);
                            }
                            working.remove(life);
                        });
    }

    private boolean isAlive(Env life) {
        SimMachine machine = world.machine(life.node());
        return machine.up() && machine.env().equals(life);
    }

    /// Runs a statement until the cluster has recovered enough to answer it.
    private List<List<String>> query(String statement) {
        return inSession(sql -> {
            long deadlineNanos = world.nowNanos() + ROUND_MAX.toNanos();
            while (true) {
                try {
                    return HotClient.texts(sql.execute(statement));
                } catch (QuorateException error) {
                    if (!error.sqlState().matches("53100|55006|57P03|40001|72000")
                            || world.nowNanos() > deadlineNanos) {
                        throw new AssertionError(statement + ": " + error.message(), error);
                    }
                    sql.execute("SELECT pg_sleep(0.2)");
                }
            }
        });
    }

    private <T> T inSession(Function<SqlConversation, T> body) {
        Cluster.Node node = cluster.node(anyNode());
        return world.call(
                node.env(),
                () -> {
                    try (SqlConversation sql = engines.converse(node)) {
                        return body.apply(sql);
                    }
                });
    }

    private void await(String event, BooleanSupplier condition) {
        long deadlineNanos = world.nowNanos() + ROUND_MAX.toNanos();
        do {
            world.runFor(POLL);
            HaltJudge.judge(world, FaultPlan.quiet(ROUND_MAX));
            assertThat(world.nowNanos()).as("the time until %s", event).isLessThan(deadlineNanos);
        } while (!condition.getAsBoolean());
    }

    private NodeId anyNode() {
        return Cluster.NODES.get(random.nextInt(Cluster.NODES.size()));
    }
}

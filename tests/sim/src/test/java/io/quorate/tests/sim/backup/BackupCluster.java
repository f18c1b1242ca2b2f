package io.quorate.tests.sim.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.VersionRange;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.memory.HeapBudget;
import io.quorate.raftstore.api.PlacementConfig;
import io.quorate.region.SplitConfig;
import io.quorate.server.backup.BackupJob;
import io.quorate.server.backup.BackupLocation;
import io.quorate.server.backup.BackupUpkeep;
import io.quorate.server.backup.Gateways;
import io.quorate.server.backup.JobContext;
import io.quorate.server.backup.NodeTasks;
import io.quorate.server.backup.RestoreJob;
import io.quorate.server.backup.Retention;
import io.quorate.server.backup.Taken;
import io.quorate.server.backup.schedule.BackupSchedule;
import io.quorate.server.backup.schedule.BackupScheduler;
import io.quorate.sim.SimMachine;
import io.quorate.sim.SimRandom;
import io.quorate.sim.SimWorld;
import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.BackupWire;
import io.quorate.sql.api.Portal;
import io.quorate.sql.api.Session;
import io.quorate.sql.internal.PartialRestore;
import io.quorate.sql.script.OldData;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.StoredLocks;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.GarbageConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A simulated cluster in a world of its own, as SQL clients and the backup commands see it. Its regions and pages are
/// tiny, and it keeps old versions for a second.
public final class BackupCluster implements Gateways, AutoCloseable {
    private static final SplitConfig SPLITS =
            new SplitConfig(20_000, 0, 200_000_000L, 5_000_000_000L);
    private static final GarbageConfig GARBAGE = new GarbageConfig(1_000, 1_000_000_000L);
    private static final long POLL_NANOS = 50_000_000L;
    private static final long TIMEOUT_NANOS = 60_000_000_000L;
    private static final long DAY_MILLIS = 86_400_000;

    private static final Set<ErrorCode> PASSING =
            Set.of(
                    ErrorCode.CONNECTION_FAILURE,
                    ErrorCode.CANNOT_CONNECT_NOW,
                    ErrorCode.SERIALIZATION_FAILURE,
                    ErrorCode.NEWER_ROW,
                    ErrorCode.DEADLOCK_DETECTED,
                    ErrorCode.LOCK_NOT_AVAILABLE,
                    ErrorCode.SNAPSHOT_TOO_OLD,
                    ErrorCode.TRANSACTION_RESOLUTION_UNKNOWN,
                    ErrorCode.ADMIN_SHUTDOWN);

    public final SimWorld world;
    private final Cluster cluster;
    private final SimRandom random;
    private final GarbageConfig garbage;
    private final BiConsumer<Cluster.Node, QuorateSql> started;
    private final Map<NodeId, Life> lives = new TreeMap<>();

    /// Runs before each call of a backup or restore.
    Runnable beforeCall = () -> {};

    /// Stands for the backup command among the nodes' indexes.
    static final int COMMAND = -1;

    /// Gives each node and the command their access to a bucket; null for backups in a directory.
    @Nullable IntFunction<BackupLocation> bucket;

    /// The schedule that a node joins whenever it starts; null for none.
    private @Nullable IntFunction<BackupSchedule> schedules;

    /// What the commands have printed.
    final List<String> output = new ArrayList<>();

    /// Whether restores run as with `--lift-placement-rules`.
    boolean liftsRules;

    final HeapBudget heap = HeapBudget.ofThisProcess();

    private record Life(Cluster.Node node, Env machine, QuorateSql engine, NodeTasks tasks) {}

    /// @param day by which its clocks are ahead
    public BackupCluster(long seed, int day) {
        this(seed, day, VersionRange.SUPPORTED);
    }

    BackupCluster(long seed, int day, VersionRange release) {
        this(seed, day, release, new Cluster.Layout(PlacementConfig.STANDARD, 1, SPLITS));
    }

    BackupCluster(long seed, int day, VersionRange release, Cluster.Layout layout) {
        this(seed, day, release, layout, GARBAGE, _ -> {}, (_, _) -> {});
    }

    /// @param configure runs before the nodes start
    /// @param started runs whenever a node has started its engine
    BackupCluster(
            long seed,
            Cluster.Layout layout,
            Consumer<Cluster> configure,
            BiConsumer<Cluster.Node, QuorateSql> started) {
        this(seed, 0, VersionRange.SUPPORTED, layout, GARBAGE, configure, started);
    }

    /// A cluster whose Raft ticks and background rounds are rare, which makes hours cheap.
    static BackupCluster forHours() {
        long roundNanos = 30_000_000_000L;
        return new BackupCluster(
                0,
                0,
                VersionRange.SUPPORTED,
                new Cluster.Layout(
                        PlacementConfig.STANDARD,
                        1,
                        new SplitConfig(SPLITS.regionBytesMax(), 0, roundNanos, 0)),
                new GarbageConfig(GARBAGE.keptMillis(), roundNanos),
                cluster -> cluster.tickEvery(1_000),
                (_, _) -> {});
    }

    private BackupCluster(
            long seed,
            int day,
            VersionRange release,
            Cluster.Layout layout,
            GarbageConfig garbage,
            Consumer<Cluster> configure,
            BiConsumer<Cluster.Node, QuorateSql> started) {
        this.started = started;
        this.garbage = garbage;
        world = new SimWorld(seed);
        world.varyLongValues();
        random = world.random("backup");
        Cluster.NODES.forEach(node -> world.machine(node).clock().jumpMillis(day * DAY_MILLIS));
        cluster = new Cluster(world, Cluster.Switches.NONE, layout, this::start);
        cluster.collectNoGarbage();
        cluster.startAs(release);
        configure.accept(cluster);
        cluster.mergeBy(node ->
                lives.containsKey(node)
                        ? lives.get(node).engine().mergePolicy()
                        : (_, _, _) -> false);
        assertThat(world.runUntil(cluster::isOpen, Duration.ofMinutes(1))).isTrue();
    }

    private void start(Cluster.Node node) {
        QuorateSql engine =
                new QuorateSql(
                        node.env(),
                        node.transactions(),
                        node.tso().oracle(),
                        node.tso().meta(),
                        node.router(),
                        1,
                        4);
        NodeTasks tasks = new NodeTasks(node.env(), engine, heap);
        tasks.allow(
                UnlockedStorage.NAME, () -> bucket.apply(Cluster.NODES.indexOf(node.env().node())));
        engine.start();
        started.accept(node, engine);
        node.transactions()
                .collectGarbage(node.tso().meta()::currentNodes, garbage, engine.graveyard());
        Life life = new Life(node, world.machine(node.env().node()).env(), engine, tasks);
        lives.put(node.env().node(), life);
        if (schedules != null) {
            join(life, schedules.apply(Cluster.NODES.indexOf(node.env().node())));
        }
    }

    Cluster nodes() {
        return cluster;
    }

    /// Fills the empty cluster with [OldData], and restarts its nodes as that release.
    void load(String oldData, VersionRange release) {
        Cluster.Node first = cluster.node(Cluster.NODES.getFirst());
        world.run(
                first.env(), () -> OldData.load(oldData, first.transactions(), first.tso().meta()));
        Cluster.NODES.forEach(node -> cluster.restartAs(node, release));
        assertThat(world.runUntil(cluster::isOpen, Duration.ofMinutes(1))).isTrue();
    }

    /// Runs the world until a client's work is done. All methods below block such a client.
    public <T> T client(Supplier<T> work) {
        return world.call(world.env(), () -> outcome(work)).get();
    }

    public Timestamp backup(Path directory, boolean isIncremental, Duration keepHistory) {
        try {
            return new BackupJob(context(), location(directory), random.nextLong())
                    .run(isIncremental, keepHistory);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /// Takes a concurrent full backup, as a schedule does if its newest backup is later than the full one.
    void takeConcurrentFull(Path directory, Taken newest) {
        try {
            assertThat(
                            new BackupUpkeep(context(), location(directory), _ -> {})
                                    .renew(newest, Duration.ofMillis(1), Timestamp.ZERO))
                    .isTrue();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    void retain(Path directory, Duration period) throws IOException {
        Retention.apply(context(), location(directory), period);
    }

    boolean restore(Path directory, @Nullable Timestamp at) {
        try {
            new RestoreJob(context(), location(directory), liftsRules).run(at);
            return true;
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    void restorePart(Path directory, @Nullable Timestamp at, PartialRestore.Selection selection) {
        restorePart(directory, at, selection, null);
    }

    void restorePart(
            Path directory,
            @Nullable Timestamp at,
            PartialRestore.Selection selection,
            PartialRestore.@Nullable Parts parts) {
        try {
            new RestoreJob(context(), location(directory), liftsRules)
                    .runPart(at, selection, parts, random.nextLong());
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /// As `--time` does.
    public void restoreTo(Path directory, Instant time) {
        try {
            restore(
                    directory,
                    new RestoreJob(context(), location(directory), false).timestampOf(time));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    BackupScheduler schedule(int gateway, BackupSchedule schedule) {
        return on(gateway, life -> join(life, schedule));
    }

    /// Gives each node its schedule, also after its restarts.
    void scheduleForGood(IntFunction<BackupSchedule> scheduleOfNode) {
        for (int node = 0; node < count(); node++) {
            schedule(node, scheduleOfNode.apply(node));
        }
        schedules = scheduleOfNode;
    }

    private static BackupScheduler join(Life life, BackupSchedule schedule) {
        return new BackupScheduler(
                life.node().env(),
                life.node().transactions(),
                life.engine().jobs(),
                life.tasks(),
                schedule);
    }

    /// Returns the sentence of `restore --check` that names the covered times.
    String coverage(Path directory, @Nullable Timestamp verified) {
        try {
            new RestoreJob(context(), location(directory), false).check(verified);
            return output.getLast();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    Timestamp now() {
        return retry(() -> on(random.nextInt(count()), life -> life.node().tso().oracle().next()));
    }

    /// A counter, added up over the nodes.
    long counted(String metric) {
        return lives.values().stream()
                .mapToLong(life -> life.node().env().metrics().snapshot().getOrDefault(metric, 0L))
                .sum();
    }

    List<ByteSlice> storedLocks() {
        return StoredLocks.onLeaders(cluster);
    }

    void sleep(Duration time) {
        world.env().tasks().sleepNanos(time.toNanos());
    }

    /// Runs a script in a new session on any node, and returns the rows of all its statements. A semicolon ends
    /// a statement only if white space follows.
    public List<String> sql(String script) {
        return sql(random.nextInt(count()), QuorateSql.DATABASE, script);
    }

    List<String> sql(int gateway, String database, String script) {
        return on(
                gateway,
                life -> {
                    try (Session session =
                            life.engine().open(QuorateSql.SUPERUSER, database, Map.of())) {
                        List<String> rows = new ArrayList<>();
                        for (String statement : script.split(";\\s")) {
                            session.attend(() -> {
                                try (Portal portal =
                                        session.bind(
                                                session.prepare(statement, new int[0]),
                                                List.of(),
                                                new boolean[0])) {
                                    session.expectSync();
                                    portal.execute(
                                            0,
                                            row ->
                                                    rows.add(
                                                            Stream.of(row)
                                                                    .map(String::valueOf)
                                                                    .collect(
                                                                            Collectors.joining(
                                                                                    " "))));
                                }
                                session.sync();
                                return true;
                            });
                        }
                        return rows;
                    }
                });
    }

    boolean isClosedForRestore(int gateway) {
        return on(gateway, life -> life.engine().isClosedForRestore());
    }

    /// Repeats work that may fail because of faults.
    public <T> T retry(Supplier<T> work) {
        while (true) {
            try {
                return work.get();
            } catch (QuorateException error) {
                requirePassing(error);
                sleep(Duration.ofMillis(200));
            }
        }
    }

    static void requirePassing(QuorateException error) {
        if (!PASSING.contains(error.code())) {
            throw error;
        }
    }

    @Override
    public int count() {
        return Cluster.NODES.size();
    }

    @Override
    public Gateways.Connection connect(int index) {
        return new Gateways.Connection() {
            @Override
            public ByteSlice call(ByteSlice request) {
                beforeCall.run();
                return on(index, life -> serve(life.engine(), request));
            }

            @Override
            public void close() {}
        };
    }

    private static ByteSlice serve(QuorateSql engine, ByteSlice request) {
        try (Session session =
                        engine.open(QuorateSql.SUPERUSER, "", Map.of(BackupWire.SETTING, "on"));
                Portal portal =
                        session.bind(
                                session.prepare(BackupWire.STATEMENT, new int[0]),
                                List.of(request),
                                new boolean[] {true})) {
            List<Object> reply = new ArrayList<>();
            session.attend(() -> portal.execute(0, row -> reply.add(row[0])));
            return (ByteSlice) reply.getFirst();
        }
    }

    private JobContext context() {
        return new JobContext(
                this,
                world.env().tasks(),
                world.env().clock(),
                world.env().random(),
                1 + random.nextInt(4),
                (int) random.between(50, 2_000),
                random.between(2_000, 20_000),
                output::add);
    }

    private BackupLocation location(Path directory) {
        return bucket == null ? BackupLocation.of(directory) : bucket.apply(COMMAND);
    }

    /// Fails as a connection does if the node dies or stays silent.
    private <T> T on(int gateway, Function<Life, T> work) {
        Life life = lives.get(Cluster.NODES.get(gateway));
        Promise<Supplier<T>> result = new Promise<>();
        if (isAlive(life)) {
            life.machine()
                    .tasks()
                    .start("session", () -> result.complete(outcome(() -> work.apply(life))));
        }
        long deadline = world.nowNanos() + TIMEOUT_NANOS;
        do {
            result.await(world.env(), POLL_NANOS);
        } while (!result.isDone() && isAlive(life) && world.nowNanos() < deadline);
        if (!result.isDone()) {
            throw new QuorateException(ErrorCode.CONNECTION_FAILURE, "the node does not answer");
        }
        return result.peek().get();
    }

    private static <T> Supplier<T> outcome(Supplier<T> work) {
        try {
            T value = work.get();
            return () -> value;
        } catch (QuorateException error) {
            return () -> {
                throw error;
            };
        }
    }

    private boolean isAlive(Life life) {
        SimMachine machine = world.machine(life.machine().node());
        return machine.up() && machine.env() == life.machine();
    }

    @Override
    public void close() {
        world.close();
        assertThat(world.halts()).isEmpty();
    }
}

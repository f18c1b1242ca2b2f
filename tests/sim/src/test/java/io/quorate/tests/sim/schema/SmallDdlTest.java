package io.quorate.tests.sim.schema;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.quorate.common.env.Env;
import io.quorate.common.env.Promise;
import io.quorate.raftstore.api.PlacementConfig;
import io.quorate.region.SplitConfig;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.StorageEngine;
import io.quorate.sim.DiskSpeed;
import io.quorate.sim.LinkQuality;
import io.quorate.sim.SimWorld;
import io.quorate.testing.Scaled;
import io.quorate.testing.Tier;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.Engines;
import io.quorate.tests.sim.SqlConversation;
import io.quorate.txn.api.GarbageConfig;
import java.lang.management.ManagementFactory;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// The budgets of a migration's statements on three nodes. Messages and syncs take a nanosecond, so only a timer leaves the cluster idle.
@Scaled
final class SmallDdlTest {
    private static final int FEW = 100;
    private static final int MANY = Tier.size(1_000, 10_000);

    /// Below the shortest pause of any loop that polls.
    private static final long NO_TIMER_NANOS = 50_000;

    /// Longer than most statements, and too short to fill the pause of one that waits for a timer.
    private static final long TRAFFIC_NANOS = 300_000;

    /// The cheapest round counts: others also fill caches or extend a simulated file.
    private static final int ROUNDS_MAX = 6;

    private static final Set<String> KEY_READS =
            Set.of("get", "getAll", "seek", "seekForPrevious", "next", "previous");

    /// Leaves the schema as it found it. Other nodes use the table `busy`.
    private static final List<String> MIGRATION =
            """
            CREATE SCHEMA s
            CREATE TYPE mood AS ENUM ('ok')
            ALTER TYPE mood ADD VALUE 'fine'
            CREATE DOMAIN amount AS int
            CREATE TABLE x (id serial PRIMARY KEY, code text, n int, up int, price amount)
            INSERT INTO x (code, n, up) VALUES ('a', 1, 1), ('b', 2, 1)
            ALTER DOMAIN amount ADD CHECK (VALUE > 0)
            CREATE INDEX ON x (n)
            ALTER TABLE x ADD UNIQUE (code)
            ALTER TABLE x ADD CONSTRAINT up FOREIGN KEY (up) REFERENCES busy DEFERRABLE
            SET CONSTRAINTS up IMMEDIATE
            ALTER TABLE x ADD CONSTRAINT positive CHECK (n > 0) NOT VALID
            ALTER TABLE x VALIDATE CONSTRAINT positive
            ALTER TABLE x ALTER n SET NOT NULL, ALTER n SET DEFAULT 1
            ALTER TABLE x ALTER n TYPE numeric
            ALTER TABLE x DROP CONSTRAINT up
            ALTER TABLE busy ADD extra int DEFAULT 1
            CREATE INDEX plain ON busy (extra)
            DROP INDEX plain
            CREATE INDEX CONCURRENTLY online ON busy (extra)
            DROP INDEX CONCURRENTLY online
            ALTER TABLE busy RENAME extra TO other
            ALTER TABLE busy DROP other
            COMMENT ON COLUMN x.n IS 'n'
            GRANT SELECT ON x TO PUBLIC
            CREATE TABLE y (LIKE x INCLUDING ALL)
            ALTER TABLE y RENAME TO z
            ALTER TABLE z SET SCHEMA s
            CREATE TABLE s.copy AS TABLE x
            CREATE VIEW s.v AS SELECT id FROM x
            CREATE FUNCTION s.f() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NEW;END'
            CREATE TRIGGER f BEFORE INSERT ON x FOR EACH ROW EXECUTE FUNCTION s.f()
            CREATE POLICY own ON x USING (n > 0)
            CREATE TABLE s.p (id int) PARTITION BY LIST (id)
            CREATE TABLE s.p1 PARTITION OF s.p FOR VALUES IN (1)
            GRANT SELECT ON ALL TABLES IN SCHEMA s TO PUBLIC
            ALTER SEQUENCE x_id_seq INCREMENT 2
            TRUNCATE x RESTART IDENTITY
            CREATE TEMPORARY TABLE scratch (id int PRIMARY KEY)
            INSERT INTO scratch VALUES (1)
            DROP TABLE scratch
            DROP SCHEMA s CASCADE
            DROP TABLE x
            DROP TYPE mood, amount
            """
                    .lines()
                    .toList();

    private final SimWorld world = new SimWorld(1);
    private final Engines engines = new Engines(GarbageConfig.STANDARD);
    private final Cluster cluster =
            new Cluster(
                    world,
                    Cluster.Switches.NONE,
                    new Cluster.Layout(
                            PlacementConfig.STANDARD,
                            1,
                            SplitConfig.STANDARD,
                            (_, engine) -> counting(StorageEngine.class, engine)),
                    engines::start);
    private final List<Client> clients;
    private long keysRead;

    /// The sums of all nodes.
    private record Work(long keysRead, long bytesAllocated) {
        /// Allows for deeper trees, and for other hits in the caches.
        boolean exceeds(Work other) {
            return keysRead > other.keysRead * 5 / 4 + 10
                    || bytesAllocated > other.bytesAllocated * 9 / 8;
        }

        Work min(Work other) {
            return new Work(
                    Math.min(keysRead, other.keysRead),
                    Math.min(bytesAllocated, other.bytesAllocated));
        }
    }

    private record Client(Env env, SqlConversation sql) {
        void execute(String script) {
            List.of(script.split("; ", -1)).forEach(sql::execute);
        }
    }

    SmallDdlTest() {
        cluster.collectNoGarbage();
        cluster.replicateBy(engines::policyOf);
        assertThat(world.runUntil(cluster::isOpen, Duration.ofMinutes(1))).isTrue();
        clients =
                cluster.running().stream()
                        .map(node ->
                                new Client(
                                        node.env(),
                                        world.call(node.env(), () -> engines.converse(node))))
                        .toList();
        run(
                clients.getFirst(),
                "CREATE TABLE busy (id int PRIMARY KEY, n int); INSERT INTO busy VALUES (1, 0), (2, 0)");
        run(clients.getFirst(), "CREATE TABLE log (n int)");
        Cluster.NODES.forEach(node -> world.machine(node).diskSpeed(new DiskSpeed(1, 1, 0)));
        world.network().quality(new LinkQuality(1, 1, 0, 0, 0, 0));
        // Leaders get their leases.
        world.runFor(Duration.ofSeconds(2));
    }

    @AfterEach
    void close() {
        world.close();
    }

    @Test
    void noStatementWaitsForATimerBesideWritersAndReaders() {
        Map<String, Long> nanos = new LinkedHashMap<>();
        List<String> traffic =
                List.of("UPDATE busy SET n = n + 1 WHERE id = 2", "SELECT sum(n) FROM busy");
        for (int round = 0; round < Tier.size(1, clients.size()); round++) {
            for (int i = 0; i < MIGRATION.size(); i++) {
                String statement = MIGRATION.get(i);
                int gateway = statement.contains("scratch") ? round : round + i;
                nanos.merge(statement, idleNanosBeside(traffic, gateway, statement), Math::max);
            }
            nanos.merge("a block", idleNanosBeside(traffic, round + 1, inOneBlock()), Math::max);
        }
        nanos.values().removeIf(idle -> idle < NO_TIMER_NANOS);
        assertThat(nanos).isEmpty();
    }

    @Test
    void concurrentChangesWaitForNoTimer() {
        List<String> traffic = List.of("TRUNCATE log", "CREATE TABLE other (); DROP TABLE other");
        for (int gateway = 0; gateway < clients.size(); gateway++) {
            assertThat(
                            idleNanosBeside(
                                    traffic,
                                    gateway,
                                    "ALTER TABLE busy ADD extra int; ALTER TABLE busy DROP extra"))
                    .isLessThan(NO_TIMER_NANOS);
        }
    }

    /// The lock of an index build does not wait for such a reader, but its commit keeps the old schema leased.
    @Test
    void aSerializableCommitInFlightCostsNoTimer() {
        String transaction =
                "BEGIN ISOLATION LEVEL SERIALIZABLE; TABLE busy; INSERT INTO log VALUES (1)";
        Client gateway = clients.getFirst();
        Client reader = clients.get(1);
        run(gateway, "ALTER TABLE log TRANSFER LEADER TO 3");
        world.network().delay(Cluster.NODES.get(1), Cluster.NODES.get(2), Duration.ofMillis(20));
        world.runFor(Duration.ofSeconds(1));
        run(reader, transaction);
        long began = world.nowNanos();
        run(reader, "COMMIT");
        Duration commitTime = Duration.ofNanos(world.nowNanos() - began);

        run(reader, transaction);
        Promise<Long> committed = start(reader, () -> reader.execute("COMMIT"));
        world.runFor(commitTime.minusMillis(15));
        Promise<Long> built = start(gateway, () -> gateway.execute("CREATE INDEX ON busy (n)"));
        assertThat(await(built) - await(committed)).isBetween(0L, NO_TIMER_NANOS);
    }

    @Test
    void noNodeReadsTheCatalogForAChange() {
        for (Client gateway : clients) {
            long before = cluster.everCounted("quorate_region_reads_total");
            run(gateway, "TRUNCATE log");
            assertThat(cluster.everCounted("quorate_region_reads_total") - before).isZero();
        }
    }

    @Test
    void workIsTheSameAmongManyTables() {
        createTables(0, FEW);
        // The first round loads classes, and leaves a dropped column.
        measureRound();
        Map<String, Work> amongFew = measureRound();
        createTables(FEW, MANY);
        Map<String, Work> grown = measureRound();
        for (int round = 1; round < ROUNDS_MAX && !grown.isEmpty(); round++) {
            Map<String, Work> next = measureRound();
            grown.replaceAll((what, work) -> work.min(next.get(what)));
            grown.entrySet()
                    .removeIf(each -> !each.getValue().exceeds(amongFew.get(each.getKey())));
        }
        amongFew.keySet().retainAll(grown.keySet());
        assertThat(grown).as("among few tables: %s", amongFew).isEmpty();
    }

    /// The idle time during a script, while each other node repeats one of the transactions.
    private long idleNanosBeside(List<String> traffic, int gateway, String script) {
        long idleBefore = world.idleNanos();
        long trafficEnd = world.nowNanos() + TRAFFIC_NANOS;
        Client own = clients.get(gateway % clients.size());
        Promise<Long> end = start(own, () -> own.execute(script));
        List<Promise<Long>> others = new ArrayList<>();
        for (String transaction : traffic) {
            Client other = clients.get((gateway + 1 + others.size()) % clients.size());
            others.add(
                    start(
                            other,
                            () -> {
                                while (!end.isDone() && world.nowNanos() < trafficEnd) {
                                    other.execute(transaction);
                                    // On the leader's node a query takes no time.
                                    other.env().tasks().sleepNanos(TRAFFIC_NANOS / 30);
                                }
                            }));
        }
        others.forEach(this::await);
        return await(end) - idleBefore;
    }

    /// Completes with the world's idle time at the end of the work.
    private Promise<Long> start(Client client, Runnable work) {
        Promise<Long> end = new Promise<>();
        client.env()
                .tasks()
                .start(
                        "client",
                        () -> {
                            work.run();
                            end.complete(world.idleNanos());
                        });
        return end;
    }

    private long await(Promise<Long> end) {
        assertThat(world.runUntil(end::isDone, Duration.ofSeconds(10))).isTrue();
        return end.peek();
    }

    private void createTables(int from, int until) {
        Client client = clients.getFirst();
        run(client, "BEGIN");
        for (int i = from; i < until; i++) {
            run(
                    client,
                    "CREATE TABLE t%1$d (id int %2$s); COMMENT ON TABLE t%1$d IS 'one'"
                            .formatted(i, i % 2 == 0 ? "PRIMARY KEY" : ""));
        }
        run(client, "COMMIT");
        world.runFor(Duration.ofSeconds(2));
    }

    private Map<String, Work> measureRound() {
        Client gateway = clients.get(1);
        Map<String, Work> work = new LinkedHashMap<>();
        MIGRATION.forEach(statement -> work.put(statement, workOf(() -> run(gateway, statement))));
        work.put("a block", workOf(() -> run(gateway, inOneBlock())));

        run(gateway, "BEGIN ISOLATION LEVEL REPEATABLE READ; TABLE busy");
        run(clients.get(2), "TRUNCATE log");
        work.put(
                "a change from an older snapshot",
                workOf(() -> run(gateway, "ALTER TABLE busy ALTER n DROP DEFAULT; COMMIT")));
        work.put(
                "the background work after changes",
                workOf(() -> world.runFor(Duration.ofSeconds(2))));
        return work;
    }

    private static String inOneBlock() {
        return "BEGIN; " + String.join("; ", MIGRATION) + "; COMMIT";
    }

    private void run(Client client, String script) {
        world.run(client.env(), () -> client.execute(script));
    }

    /// The test's thread carries all threads of the simulation.
    private Work workOf(Runnable action) {
        // A follower that the majority does not need catches up with earlier work.
        world.runFor(Duration.ofMillis(25));
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long keys = keysRead;
        long bytes = threads.getCurrentThreadAllocatedBytes();
        action.run();
        return new Work(keysRead - keys, threads.getCurrentThreadAllocatedBytes() - bytes);
    }

    /// Wraps an engine, its snapshots and their cursors.
    private <T> T counting(Class<T> type, T target) {
        InvocationHandler handler =
                (_, method, arguments) -> {
                    Object result = method.invoke(target, arguments);
                    if (KEY_READS.contains(method.getName())) {
                        keysRead += result instanceof List<?> values ? values.size() : 1;
                    }
                    return switch (result) {
                        case EngineSnapshot snapshot -> counting(EngineSnapshot.class, snapshot);
                        case EngineSnapshot.Cursor cursor ->
                                counting(EngineSnapshot.Cursor.class, cursor);
                        case null, default -> result;
                    };
                };
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }
}

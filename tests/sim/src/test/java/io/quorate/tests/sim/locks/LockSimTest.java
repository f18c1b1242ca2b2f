package io.quorate.tests.sim.locks;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.sim.FaultKind;
import io.quorate.sim.FaultPlan;
import io.quorate.sim.Faults;
import io.quorate.sim.SimMachine;
import io.quorate.sim.SimRandom;
import io.quorate.sim.SimWorld;
import io.quorate.sql.QuorateSql;
import io.quorate.testing.Scaled;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.HaltJudge;
import io.quorate.tests.sim.SeedRunner;
import io.quorate.tests.sim.SqlConversation;
import io.quorate.tests.sim.locks.SimulatedDatabase.Watcher;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// Locks exclude under crashes, pauses, partitions and clock faults. Clients number rows by counting them, which only
/// a lock makes safe, and check that a table stands still under their SHARE lock.
@Scaled
class LockSimTest {
    private static final int CLIENTS = 6;
    private static final int SUCCESSES_AFTER_FAULTS = 2;
    private static final Set<String> EXPECTED_ERRORS =
            Set.of(
                    "ERROR 40001",
                    "ERROR 55P03",
                    "ERROR 57P01",
                    "ERROR 57P03",
                    "ERROR 08007",
                    "ERROR 72000");

    @Test
    void noLockIsHeldByTwo() {
        new SeedRunner(2, 200)
                .run(seed -> {
                    try (SimulatedDatabase database = new SimulatedDatabase(seed)) {
                        new Run(database).run();
                    }
                });
    }

    private static final class Run {
        private final SimulatedDatabase database;
        private final SimWorld world;
        private final List<String> violations = new ArrayList<>();
        private final List<Attempt> advisoryHolders = new ArrayList<>();
        private int finished;
        private int ids;

        Run(SimulatedDatabase database) {
            this.database = database;
            this.world = database.world;
        }

        void run() {
            SimulatedDatabase.Session setup = database.connect(0);
            for (String table : List.of("by_table", "by_advisory", "plain")) {
                setup.run("CREATE TABLE " + table + " (id int PRIMARY KEY, n int)");
            }
            setup.run("ALTER TABLE by_advisory SPLIT AT (0)");
            FaultPlan plan = plan(world.random("plan"));
            Faults faults = new Faults(world, Cluster.NODES, plan);
            faults.start();
            for (int i = 0; i < CLIENTS; i++) {
                SimRandom random = world.random("client " + i);
                // Clients that chose nodes at random would all end up waiting for a silent one.
                NodeId node = Cluster.NODES.get(i % Cluster.NODES.size());
                world.env().tasks().start("client " + i, () -> work(node, random, faults));
            }
            boolean ended = world.runUntil(() -> finished == CLIENTS, Duration.ofMinutes(4));
            HaltJudge.judge(world, plan);
            assertThat(violations).isEmpty();
            assertThat(ended).as("every client makes progress after %s", plan).isTrue();
            database.awaitOpen();
            SimulatedDatabase.Session check = database.connect(0);
            for (String table : List.of("by_table", "by_advisory")) {
                assertThat(check.ask("SELECT n FROM " + table + " GROUP BY n HAVING count(*) > 1"))
                        .as("numbers used twice in %s", table)
                        .isEmpty();
            }
            check.run("BEGIN; LOCK by_table, by_advisory, plain; SELECT pg_advisory_xact_lock(1)");
        }

        private static FaultPlan plan(SimRandom random) {
            return random.chance(0.4)
                    ? FaultPlan.drawn(random, Duration.ofSeconds(15))
                    : new FaultPlan(
                            List.of(FaultKind.PAUSE, FaultKind.PARTITION, FaultKind.KILL),
                            Duration.ofSeconds(25),
                            Duration.ofSeconds(6),
                            Duration.ofSeconds(14));
        }

        private void work(NodeId node, SimRandom random, Faults faults) {
            int successes = 0;
            while (successes < SUCCESSES_AFTER_FAULTS) {
                world.env().tasks().sleepNanos(random.between(1, 400_000_000));
                if (database.isServing(node) && new Attempt(node, random).run() && faults.over()) {
                    successes++;
                }
            }
            finished++;
        }

        /// One session.
        private final class Attempt {
            private final Cluster.Node node;
            private final SimMachine machine;
            private final Env life;
            private final SimRandom random;
            private final Watcher client = new Watcher();
            private SqlConversation sql;
            private String answer = "";

            /// When its node was last seen frozen: until it has run again it cannot end its sessions.
            private long pausedNanos = Long.MIN_VALUE / 2;

            Attempt(NodeId id, SimRandom random) {
                this.node = database.cluster.node(id);
                this.machine = world.machine(id);
                this.life = machine.env();
                this.random = random;
            }

            boolean run() {
                Promise<Boolean> result = new Promise<>();
                node.env().tasks().start("session", () -> result.complete(converse()));
                while (!result.isDone() && isAlive()) {
                    pausedNanos = machine.paused() ? world.nowNanos() : pausedNanos;
                    result.await(world.env(), 100_000_000L);
                }
                return Boolean.TRUE.equals(result.peek());
            }

            private boolean isAlive() {
                return machine.up() && machine.env() == life;
            }

            private boolean converse() {
                try (SqlConversation opened =
                        database.engines.converse(node, QuorateSql.DATABASE, client)) {
                    sql = opened;
                    return switch (random.nextInt(5)) {
                        case 0 ->
                                send("BEGIN; LOCK by_table IN EXCLUSIVE MODE")
                                        && number("by_table")
                                        && send("COMMIT");
                        case 1 ->
                                send("BEGIN; SELECT pg_advisory_xact_lock(1)")
                                        && number("by_advisory")
                                        && send("COMMIT");
                        case 2 -> numberUnderSessionLock();
                        case 3 ->
                                send("BEGIN; INSERT INTO plain VALUES (" + ++ids + ", 0)")
                                        && think()
                                        && send("COMMIT");
                        default -> countTwice();
                    };
                }
            }

            private boolean numberUnderSessionLock() {
                if (!send("SELECT pg_advisory_lock(1)")) {
                    return false;
                }
                advisoryHolders.add(this);
                if (advisoryHolders.stream().filter(Attempt::believesItHolds).count() > 1) {
                    violations.add("two sessions hold the advisory lock at " + world.nowNanos());
                }
                boolean succeeded = number("by_advisory");
                advisoryHolders.remove(this);
                return succeeded && send("SELECT pg_advisory_unlock(1)");
            }

            private boolean believesItHolds() {
                return isAlive()
                        && !client.isDisconnected
                        && !machine.paused()
                        && world.nowNanos() - pausedNanos > 400_000_000L;
            }

            private boolean number(String table) {
                return send("SELECT count(*) FROM " + table)
                        && think()
                        && send("INSERT INTO %s VALUES (%d, %s)".formatted(table, ++ids, answer));
            }

            private boolean countTwice() {
                if (!send("BEGIN; LOCK plain IN SHARE MODE; SELECT count(*) FROM plain")) {
                    return false;
                }
                String before = answer;
                boolean committed = think() && send("SELECT count(*) FROM plain");
                String after = answer;
                committed = committed && send("COMMIT");
                if (committed && !before.equals(after)) {
                    violations.add("%s rows became %s under SHARE".formatted(before, after));
                }
                return committed;
            }

            private boolean think() {
                node.env().tasks().sleepNanos(random.between(1, 500_000_000));
                return true;
            }

            private boolean send(String statements) {
                answer = SimulatedDatabase.execute(sql, statements);
                if (answer.startsWith("ERROR") && !EXPECTED_ERRORS.contains(answer)) {
                    violations.add(statements + ": " + answer);
                }
                return !answer.startsWith("ERROR");
            }
        }
    }
}

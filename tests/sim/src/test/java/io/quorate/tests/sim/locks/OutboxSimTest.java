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
import io.quorate.testing.Scaled;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.HaltJudge;
import io.quorate.tests.sim.SeedRunner;
import io.quorate.tests.sim.SqlConversation;
import io.quorate.tests.sim.locks.SimulatedDatabase.Session;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/// A query sees every row, also those committed later, whose writer its `pg_current_snapshot()` counts as ended.
@Scaled
class OutboxSimTest {
    /// Takes a snapshot and keeps no table lock, whose loss would fail a transaction that is cut off.
    private static final String READ_AND_UNLOCK =
            "SAVEPOINT s; TABLE outbox; ROLLBACK TO s; RELEASE s";

    private static final String CREATE =
            "CREATE TABLE outbox (n int PRIMARY KEY, writer int8 DEFAULT txid_current()); CREATE INDEX ON outbox (writer); ALTER TABLE outbox SPLIT AT (0)";
    private static final String POLL =
            "SELECT pg_current_snapshot(), coalesce(string_agg(DISTINCT writer::text, ','), '') FROM outbox";
    private static final Set<String> EXPECTED_ERRORS =
            Set.of("ERROR 40001", "ERROR 57P03", "ERROR 08007", "ERROR 72000");

    private record Poll(long xmin, long xmax, Set<Long> running, Set<Long> seen) {
        static Poll of(String answer) {
            String[] parts = answer.split("[:|]", -1);
            assertThat(parts).hasSize(4);
            return new Poll(
                    Long.parseLong(parts[0]),
                    Long.parseLong(parts[1]),
                    idsOf(parts[2]),
                    idsOf(parts[3]));
        }

        private static Set<Long> idsOf(String list) {
            return Arrays.stream(list.split(",", -1))
                    .filter(id -> !id.isEmpty())
                    .map(Long::valueOf)
                    .collect(Collectors.toSet());
        }

        Set<Long> endedAmong(Set<Long> writers) {
            return writers.stream()
                    .filter(id -> id < xmin || (id < xmax && !running.contains(id)))
                    .collect(Collectors.toSet());
        }
    }

    @Test
    void noRowIsMissedUnderFaults() {
        new SeedRunner(1, 200)
                .run(seed -> {
                    try (SimulatedDatabase database = new SimulatedDatabase(seed)) {
                        database.connect(0).run(CREATE);
                        FaultPlan plan =
                                seed % 3 == 2
                                        ? FaultPlan.drawn(
                                                database.world.random("plan"),
                                                Duration.ofSeconds(15))
                                        : new FaultPlan(
                                                List.of(
                                                        FaultKind.PAUSE,
                                                        FaultKind.PARTITION,
                                                        FaultKind.KILL),
                                                Duration.ofSeconds(15),
                                                Duration.ofSeconds(3),
                                                Duration.ofSeconds(8));
                        Faults faults = new Faults(database.world, Cluster.NODES, plan);
                        faults.start();
                        Clients clients = new Clients(database, 400_000_000, faults::over);
                        Set<Long> writers = clients.run();
                        HaltJudge.judge(database.world, plan);
                        for (Poll poll : clients.polls) {
                            assertThat(poll.endedAmong(writers)).isSubsetOf(poll.seen());
                        }
                    }
                });
    }

    @Test
    void snapshotsAreExactWithoutFaults() {
        new SeedRunner(1, 50)
                .run(seed -> {
                    try (SimulatedDatabase database = new SimulatedDatabase(seed)) {
                        database.connect(0).run(CREATE);
                        long end = database.world.nowNanos() + 200_000_000;
                        Clients clients =
                                new Clients(
                                        database, 3_000_000, () -> database.world.nowNanos() > end);
                        Set<Long> writers = clients.run();
                        assertThat(clients.polls).anyMatch(poll -> !poll.running().isEmpty());
                        for (Poll poll : clients.polls) {
                            assertThat(poll.endedAmong(writers)).isEqualTo(poll.seen());
                        }
                    }
                });
    }

    /// Each seed stops the writer's node at another moment of its commit, beside a reader whose snapshot is older.
    @Test
    void noRowIsMissedWhenANodeFailsDuringItsCommit() {
        new SeedRunner(3, 300)
                .run(seed -> {
                    try (SimulatedDatabase database = new SimulatedDatabase(seed)) {
                        NodeId node = Cluster.NODES.get((int) (seed / 3 % 3));
                        Session writer = database.connect(node);
                        Session old = database.connect(database.others(node).getFirst());
                        Session reader = database.connect(database.others(node).getLast());
                        writer.run(CREATE + "; BEGIN; INSERT INTO outbox VALUES (1), (-1)");
                        old.run("BEGIN ISOLATION LEVEL REPEATABLE READ; TABLE outbox");
                        writer.send("COMMIT");
                        database.world.runFor(
                                Duration.ofNanos(
                                        database.world.random("moment").between(1, 4_000_000)));
                        Runnable repair = stop(database, node, (int) (seed % 3));
                        List<String> answers =
                                new ArrayList<>(List.of(old.ask(POLL), reader.ask(POLL)));
                        Poll without = Poll.of(reader.ask(POLL));
                        repair.run();
                        database.world.runFor(Duration.ofSeconds(5));
                        Set<Long> writers = Poll.of(reader.ask(POLL)).seen();

                        assertThat(without.running()).isEmpty();
                        assertThat(without.seen()).isEqualTo(writers);
                        answers.removeAll(EXPECTED_ERRORS);
                        answers.stream()
                                .map(Poll::of)
                                .forEach(poll ->
                                        assertThat(poll.endedAmong(writers))
                                                .isSubsetOf(poll.seen()));
                    }
                });
    }

    /// Returns the repair.
    private static Runnable stop(SimulatedDatabase database, NodeId node, int how) {
        SimMachine machine = database.machine(node);
        switch (how) {
            case 0 -> {
                machine.kill();
                return machine::restart;
            }
            case 1 -> {
                machine.pause();
                return machine::resume;
            }
            default -> {
                database.isolate(node);
                return database.world.network()::heal;
            }
        }
    }

    @Test
    void aNodeThatWasCutOffCommitsNoIdThatAReaderHasPassed() {
        try (SimulatedDatabase database = new SimulatedDatabase(1)) {
            NodeId node = database.others(database.host()).getFirst();
            Session reader = database.connect(database.host());
            Session withId = database.connect(node);
            Session withoutId = database.connect(node);
            Session withSnapshot = database.connect(node);
            reader.run(CREATE);
            withSnapshot.run("BEGIN ISOLATION LEVEL REPEATABLE READ; " + READ_AND_UNLOCK);
            withId.run("BEGIN; SELECT txid_current()");
            withoutId.run("BEGIN; " + READ_AND_UNLOCK);
            database.isolate(node);
            assertThat(reader.ask(POLL)).isEqualTo("ERROR 40001");
            long xmin = Poll.of(reader.ask(POLL)).xmin();
            database.world.network().heal();
            database.world.runFor(Duration.ofSeconds(3));

            withId.run("INSERT INTO outbox VALUES (1)");
            assertThat(withId.ask("COMMIT")).isEqualTo("ERROR 40001");
            withSnapshot.run("INSERT INTO outbox VALUES (3)");
            assertThat(withSnapshot.ask("COMMIT")).isEqualTo("ERROR 40001");
            withoutId.run("INSERT INTO outbox VALUES (2); COMMIT");
            assertThat(reader.ask("SELECT n, writer >= " + xmin + " FROM outbox")).isEqualTo("2|t");
            assertThat(
                            reader.ask(
                                    "EXPLAIN SELECT n FROM outbox WHERE writer > 5 AND writer < txid_snapshot_xmin(txid_current_snapshot()) ORDER BY writer LIMIT 9"))
                    .contains("outbox_writer_idx");
        }
    }

    @Test
    void anIdNamesTheSnapshotOfATransactionThatWasCutOff() {
        try (SimulatedDatabase database = new SimulatedDatabase(1)) {
            NodeId node = database.others(database.host()).getFirst();
            Session writer = database.connect(database.host());
            Session reader = database.connect(node);
            writer.run(CREATE);
            reader.run("BEGIN ISOLATION LEVEL REPEATABLE READ; " + READ_AND_UNLOCK);
            database.isolate(node);
            writer.run("BEGIN; LOCK outbox; INSERT INTO outbox VALUES (1); COMMIT");
            database.world.network().heal();
            database.world.runFor(Duration.ofSeconds(3));

            String id = reader.ask("SELECT txid_current()");
            assertThat(writer.ask("SELECT count(*) FROM outbox AS OF SYSTEM TIME " + id))
                    .isEqualTo("0");
            reader.run("COMMIT");
        }
    }

    /// Two writers and a reader on each node.
    private static final class Clients {
        private static final int COUNT = 9;
        private static final List<String> WRITES =
                List.of(
                        "#",
                        "BEGIN; #; COMMIT",
                        "BEGIN; #; ROLLBACK",
                        "BEGIN; SELECT txid_current(); #; COMMIT",
                        "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT count(*) FROM outbox; #; COMMIT",
                        "BEGIN ISOLATION LEVEL SERIALIZABLE; SAVEPOINT s; #; ROLLBACK TO s; #; COMMIT");
        private static final List<String> READS =
                List.of(
                        POLL,
                        "BEGIN; " + POLL + "; " + POLL,
                        "BEGIN ISOLATION LEVEL REPEATABLE READ; TABLE outbox; " + POLL);

        final List<Poll> polls = new ArrayList<>();
        private final SimulatedDatabase database;
        private final long pauseNanosMax;
        private final BooleanSupplier isOver;
        private final Set<String> errors = new TreeSet<>();
        private int finished;
        private int rows;

        Clients(SimulatedDatabase database, long pauseNanosMax, BooleanSupplier isOver) {
            this.database = database;
            this.pauseNanosMax = pauseNanosMax;
            this.isOver = isOver;
        }

        /// Returns the ids of all that committed.
        Set<Long> run() {
            SimWorld world = database.world;
            for (int i = 0; i < COUNT; i++) {
                NodeId node = Cluster.NODES.get(i % 3);
                List<String> scripts = i < 3 ? READS : WRITES;
                SimRandom random = world.random("client " + i);
                world.env().tasks().start("client " + i, () -> work(node, scripts, random));
            }
            assertThat(world.runUntil(() -> finished == COUNT, Duration.ofMinutes(3)))
                    .as("every client makes progress")
                    .isTrue();
            assertThat(errors).isSubsetOf(EXPECTED_ERRORS);
            Set<Long> writers =
                    Poll.idsOf(
                            database.connect(0)
                                    .ask("SELECT string_agg(writer::text, ',') FROM outbox"));
            assertThat(polls).anyMatch(poll -> !poll.endedAmong(writers).isEmpty());
            return writers;
        }

        private void work(NodeId id, List<String> scripts, SimRandom random) {
            Env outside = database.world.env();
            for (int successes = 0; successes < 3; ) {
                outside.tasks().sleepNanos(random.between(1, pauseNanosMax));
                if (database.isServing(id)) {
                    Cluster.Node node = database.cluster.node(id);
                    String script = scripts.get(random.nextInt(scripts.size()));
                    Promise<Boolean> done = new Promise<>();
                    node.env()
                            .tasks()
                            .start("session", () -> done.complete(attempt(node, script, random)));
                    // A killed node never answers.
                    if (Boolean.TRUE.equals(done.await(outside, 5_000_000_000L))
                            && isOver.getAsBoolean()) {
                        successes++;
                    }
                }
            }
            finished++;
        }

        private boolean attempt(Cluster.Node node, String script, SimRandom random) {
            try (SqlConversation sql = database.engines.converse(node)) {
                for (String statement : script.split("; ", -1)) {
                    rows++;
                    String answer =
                            SimulatedDatabase.execute(
                                    sql,
                                    statement.replace(
                                            "#",
                                            "INSERT INTO outbox VALUES (%d), (-%d)"
                                                    .formatted(rows, rows)));
                    if (answer.startsWith("ERROR")) {
                        errors.add(answer);
                        return false;
                    }
                    if (statement.equals(POLL)) {
                        polls.add(Poll.of(answer));
                    }
                    node.env().tasks().sleepNanos(random.between(1, pauseNanosMax));
                }
                return true;
            }
        }
    }
}

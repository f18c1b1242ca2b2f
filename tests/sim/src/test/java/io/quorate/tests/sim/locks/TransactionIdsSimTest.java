package io.quorate.tests.sim.locks;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.NodeId;
import io.quorate.common.env.Shortcut;
import io.quorate.sim.SimRandom;
import io.quorate.testing.Scaled;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.SeedRunner;
import io.quorate.tests.sim.SqlConversation;
import io.quorate.tests.sim.locks.SimulatedDatabase.Session;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Writers on all gateways increment a counter, ask for their ids early, late or never, and log the new value.
@Scaled
class TransactionIdsSimTest {
    private static final String CREATE =
            "CREATE TABLE counter (id int PRIMARY KEY, n int); INSERT INTO counter VALUES (1, 0); "
                    + "CREATE TABLE event (id serial PRIMARY KEY, n int); CREATE TABLE outbox (n int, writer xid8 DEFAULT pg_current_xact_id())";
    private static final String INCREMENT = "UPDATE counter SET n = n + 1 WHERE id = 1";
    private static final String EVENT = "INSERT INTO event (n) SELECT n FROM counter";
    private static final String ASK = "INSERT INTO outbox SELECT n FROM counter";
    private static final String ALONE =
            "WITH u AS ("
                    + INCREMENT
                    + " RETURNING n), e AS (INSERT INTO event (n) TABLE u) INSERT INTO outbox TABLE u";
    private static final String UNRELATED = "INSERT INTO event DEFAULT VALUES";
    private static final String SCAN = "SELECT count(*) FROM event";
    private static final List<List<String>> SCRIPTS =
            List.of(
                    List.of(ALONE),
                    List.of(UNRELATED),
                    List.of("BEGIN", UNRELATED, SCAN, "COMMIT"),
                    List.of("BEGIN", SCAN, UNRELATED, "SELECT txid_current()", "COMMIT"),
                    List.of("BEGIN", INCREMENT, EVENT, ASK, "COMMIT"),
                    List.of("BEGIN", SCAN, INCREMENT, EVENT, ASK, "COMMIT"),
                    List.of("BEGIN", SCAN, INCREMENT, ASK, EVENT, "COMMIT"),
                    List.of("BEGIN", SCAN, INCREMENT, EVENT + " RETURNING xmin", ASK, "COMMIT"),
                    List.of(
                            "BEGIN ISOLATION LEVEL REPEATABLE READ",
                            SCAN,
                            INCREMENT,
                            EVENT,
                            ASK,
                            "COMMIT"),
                    List.of(
                            "SET transaction_mode = optimistic",
                            "BEGIN",
                            SCAN,
                            INCREMENT,
                            EVENT,
                            ASK,
                            "COMMIT"));
    private static final String POLL =
            "SELECT pg_snapshot_xmin(pg_current_snapshot()), pg_snapshot_xmax(pg_current_snapshot()), string_agg(id::text, '|') FROM event";
    private static final int WRITERS = 4;
    private static final int TRANSACTIONS = 15;

    private record Poll(long xmin, long xmax, NavigableSet<Long> events) {
        static Poll of(String answer) {
            List<Long> values = Stream.of(answer.split("\\|", -1)).map(Long::valueOf).toList();
            return new Poll(
                    values.get(0), values.get(1), new TreeSet<>(values.subList(2, values.size())));
        }
    }

    @Test
    void writersAreListedOrderedAndStored() {
        new SeedRunner(2, 100)
                .run(seed -> {
                    try (SimulatedDatabase database = new SimulatedDatabase(seed)) {
                        Session reader = database.connect((int) (seed % 3));
                        reader.run(CREATE + "; " + UNRELATED);
                        if (seed % 2 == 0) {
                            reader.run(
                                    "ALTER TABLE event SPLIT AT (10); ALTER TABLE event SCATTER");
                        }
                        requireNoGapIsFilledLate(pollBesideWriters(database, reader));
                        assertThat(reader.ask("SELECT array_agg(n ORDER BY writer) FROM outbox"))
                                .isEqualTo(
                                        reader.ask(
                                                "SELECT array_agg(g) FROM counter, generate_series(1, n) g"));
                        assertThat(
                                        reader.ask(
                                                "SELECT bool_and(e.xmin = writer::xid AND o.xmin = e.xmin) FROM outbox o JOIN event e USING (n)"))
                                .isEqualTo("t");
                    }
                });
    }

    @Test
    void aDeadGatewaysWriterHoldsNoReaderBack() {
        try (SimulatedDatabase database = new SimulatedDatabase(1)) {
            NodeId node = database.others(database.host()).getFirst();
            Session reader = database.connect(database.host());
            reader.run(CREATE + "; " + UNRELATED);
            database.connect(node).run("BEGIN; " + UNRELATED);
            Poll before = Poll.of(reader.ask(POLL));
            assertThat(before.xmin()).isLessThan(before.xmax());
            database.machine(node).kill();
            // The first snapshot may precede the end of the node's lease, and then fails.
            reader.ask(POLL);
            Poll after = Poll.of(reader.ask(POLL));
            assertThat(after).isEqualTo(new Poll(after.xmax(), after.xmax(), before.events()));
        }
    }

    @Test
    void theTasksOfARewriteAndTheChangeFeedKeepALateId() {
        try (SimulatedDatabase database = new SimulatedDatabase(1)) {
            database.decline(Shortcut.LOCAL_BUILD);
            Session session = database.connect(0);
            session.run(CREATE + "; CREATE PUBLICATION p FOR TABLE counter");
            session.run("SELECT 1 FROM pg_create_logical_replication_slot('s', 'pgoutput')");
            session.run(String.join("; ", "BEGIN", SCAN, INCREMENT, ASK, "COMMIT"));
            String xid = session.ask("SELECT writer::xid FROM outbox");
            assertThat(
                            session.ask(
                                    "SELECT xid FROM pg_logical_slot_peek_binary_changes('s', NULL, NULL, 'proto_version', '1', 'publication_names', 'p') LIMIT 1"))
                    .isEqualTo(xid);
            session.run("REINDEX INDEX counter_pkey");
            assertThat(session.ask("SELECT xmin FROM counter")).isEqualTo(xid);
        }
    }

    /// Once `xmin` has reached the `xmax` of an earlier poll, no event appears below the highest that this had seen.
    private static void requireNoGapIsFilledLate(List<Poll> polls) {
        assertThat(polls).extracting(Poll::xmin).isSorted();
        Poll last = polls.getLast();
        assertThat(last.xmin()).isEqualTo(last.xmax());
        for (Poll earlier : polls) {
            Poll passed =
                    polls.stream()
                            .filter(poll -> poll.xmin() >= earlier.xmax())
                            .findFirst()
                            .orElseThrow();
            assertThat(passed.events())
                    .containsAll(last.events().headSet(earlier.events().last(), true));
        }
    }

    private static List<Poll> pollBesideWriters(SimulatedDatabase database, Session reader) {
        AtomicInteger finished = new AtomicInteger();
        List<String> errors = new ArrayList<>();
        for (int i = 0; i < WRITERS; i++) {
            Cluster.Node node = database.cluster.node(Cluster.NODES.get(i % 3));
            SimRandom random = database.world.random("writer " + i);
            node.env()
                    .tasks()
                    .start(
                            "writer",
                            () -> {
                                for (int n = 0; n < TRANSACTIONS; n++) {
                                    write(database, node, random, errors);
                                }
                                finished.incrementAndGet();
                            });
        }
        List<Poll> polls = new ArrayList<>();
        SimRandom pauses = database.world.random("reader");
        while (finished.get() < WRITERS) {
            assertThat(polls.size()).as("the writers make progress").isLessThan(10_000);
            polls.add(Poll.of(reader.ask(POLL)));
            database.world.runFor(Duration.ofNanos(pauses.between(1, 10_000_000)));
        }
        polls.add(Poll.of(reader.ask(POLL)));
        assertThat(errors).isSubsetOf("ERROR 40001");
        return polls;
    }

    private static void write(
            SimulatedDatabase database, Cluster.Node node, SimRandom random, List<String> errors) {
        try (SqlConversation sql = database.engines.converse(node)) {
            for (String statement : SCRIPTS.get(random.nextInt(SCRIPTS.size()))) {
                String answer = SimulatedDatabase.execute(sql, statement);
                if (answer.startsWith("ERROR")) {
                    errors.add(answer);
                    return;
                }
                node.env().tasks().sleepNanos(random.between(1, 3_000_000));
            }
        }
    }
}

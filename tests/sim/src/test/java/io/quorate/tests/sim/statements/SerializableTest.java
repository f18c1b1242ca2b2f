package io.quorate.tests.sim.statements;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tests.sim.schema.Scenario;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Every way in which SQL reads counts at SERIALIZABLE, in both modes, and none does at REPEATABLE READ.
class SerializableTest {
    private final Scenario cluster = new Scenario();
    private final Scenario.Connection a = cluster.connect(1);
    private final Scenario.Connection b = cluster.connect(2);

    SerializableTest() {
        a.run("CREATE TABLE item (id int PRIMARY KEY, kind int, amount int)");
        a.run("CREATE INDEX ON item (kind)");
        a.run("CREATE TABLE result (id serial PRIMARY KEY, n bigint)");
        a.run("INSERT INTO item SELECT 2 * n, n % 100, n FROM generate_series(1, 600) n");
        a.run("ALTER TABLE item SPLIT AT (400), (800), (5000)");
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void aChangeOfWhatWasReadFailsTheCommit() {
        String insert = "INSERT INTO item VALUES (1101, 7, 0)";
        String update = "UPDATE item SET amount = amount + 1 WHERE id = 14";
        List<List<String>> readsAndChanges =
                List.of(
                        List.of(
                                "SELECT * FROM item WHERE id = 14; SELECT * FROM item WHERE id = 14",
                                update),
                        List.of("SELECT * FROM item WHERE id = 1101", insert),
                        List.of("SELECT * FROM item WHERE kind = 7", insert),
                        List.of("SELECT * FROM item WHERE kind = 7", update),
                        List.of(
                                "SELECT sum(amount) FROM item; SELECT sum(amount) FROM item",
                                update),
                        List.of("SELECT count(*) FROM item WHERE amount < 0", insert),
                        List.of(
                                "SELECT * FROM item WHERE id < 1102 ORDER BY id DESC LIMIT 1",
                                insert),
                        List.of(
                                "SELECT * FROM item WHERE id > 4000",
                                "INSERT INTO item VALUES (6000)"),
                        List.of(
                                "SELECT * FROM (VALUES (7), (8)) v (k) JOIN item ON kind = k",
                                insert),
                        List.of(
                                "DECLARE c CURSOR FOR SELECT * FROM item WHERE id > 1100; FETCH 2 FROM c",
                                insert),
                        List.of("UPDATE item SET amount = 0 WHERE id = 1101", insert),
                        List.of("INSERT INTO item VALUES (14) ON CONFLICT DO NOTHING", update));
        for (List<String> pair : readsAndChanges) {
            assertThat(
                            commitAfter(
                                    "REPEATABLE READ",
                                    "pessimistic",
                                    pair.getFirst(),
                                    pair.getLast()))
                    .as("%s", pair)
                    .isEmpty();
            for (String mode : List.of("pessimistic", "optimistic")) {
                assertThat(commitAfter("SERIALIZABLE", mode, pair.getFirst(), pair.getLast()))
                        .as("%s, %s", pair, mode)
                        .isEqualTo("ERROR 40001");
            }
        }
    }

    @Test
    void whatOtherNodesReadInStagesCounts() {
        a.run("SET distributed_queries = on");
        String join = "SELECT count(*) FROM item x JOIN item y ON x.amount = y.amount + 1";
        assertThat(
                        commitAfter(
                                "SERIALIZABLE",
                                "pessimistic",
                                join,
                                "INSERT INTO item VALUES (1101, 7, 0)"))
                .isEqualTo("ERROR 40001");
        assertThat(cluster.metric(1, "quorate_sql_stage_tasks_total")).isPositive();
        assertThat(cluster.metric(1, "quorate_sql_stage_failures_total")).isZero();
    }

    @Test
    void otherChangesDoNot() {
        String insert = "INSERT INTO item VALUES (1101, 7, 0)";
        for (String read :
                List.of(
                        "SELECT * FROM item WHERE id = 1100",
                        "SELECT * FROM item WHERE kind = 50",
                        "SELECT * FROM item ORDER BY id LIMIT 3",
                        "SELECT sum(amount) FROM item WHERE id < 1000")) {
            assertThat(commitAfter("SERIALIZABLE", "pessimistic", read, insert)).as(read).isEmpty();
        }
        assertThat(
                        commitAfter(
                                "SERIALIZABLE",
                                "pessimistic",
                                "SELECT * FROM item",
                                "CREATE TABLE other ()"))
                .isEmpty();
        a.run("BEGIN ISOLATION LEVEL SERIALIZABLE READ ONLY DEFERRABLE; SELECT * FROM item");
        b.run(insert);
        assertThat(a.query("SHOW transaction_deferrable")).isEqualTo("on");
        assertThat(a.query("SELECT count(*) FROM item")).isEqualTo("600");
        a.run("COMMIT");
    }

    @Test
    void aRefusedInsertIsARead() {
        a.run("BEGIN ISOLATION LEVEL SERIALIZABLE; SAVEPOINT s");
        assertThat(a.query("INSERT INTO item VALUES (14)")).isEqualTo("ERROR 23505");
        a.run("ROLLBACK TO s; INSERT INTO result (n) VALUES (1)");
        b.run("DELETE FROM item WHERE id = 14");
        assertThat(a.query("COMMIT")).isEqualTo("ERROR 40001");
    }

    @Test
    void aKeyThatWasSeenAbsentIsNoDuplicate() {
        a.run("BEGIN ISOLATION LEVEL SERIALIZABLE; SELECT * FROM item WHERE id = 1");
        b.run("INSERT INTO item VALUES (1)");
        assertThat(a.query("INSERT INTO item VALUES (1)")).isEqualTo("ERROR 40001");
    }

    @Test
    void singleStatementsAreSerializableAndRetried() {
        List<Scenario.Connection> clients =
                IntStream.range(0, 6).mapToObj(i -> cluster.connect(1 + i % 3)).toList();
        clients.forEach(client -> client.run("SET default_transaction_isolation = serializable"));
        var running =
                clients.stream()
                        .map(client ->
                                client.start("INSERT INTO result (n) SELECT count(*) FROM result"))
                        .toList();
        assertThat(running.stream().map(cluster::promptly)).containsOnly("");
        assertThat(a.query("SELECT n FROM result ORDER BY n")).isEqualTo("0 1 2 3 4 5");
    }

    @Test
    void aTransactionThatWritesWhatItReadsNeedsNoValidation() {
        long before = cluster.metric(1, "quorate_txn_committed_validated_total");
        a.run(
                "BEGIN ISOLATION LEVEL SERIALIZABLE; SELECT * FROM item WHERE id = 2; UPDATE item SET amount = 0 WHERE id = 2; UPDATE item SET amount = 0 WHERE id = 1000; COMMIT");
        assertThat(cluster.metric(1, "quorate_txn_committed_validated_total")).isEqualTo(before);
    }

    private String commitAfter(String level, String mode, String read, String change) {
        a.run("SET transaction_mode = " + mode + "; BEGIN ISOLATION LEVEL " + level + "; " + read);
        b.run(change);
        String outcome = a.query("INSERT INTO result (n) VALUES (1); COMMIT");
        b.run("DELETE FROM item WHERE id IN (1101, 6000)");
        return outcome;
    }
}

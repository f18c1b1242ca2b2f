package io.quorate.tests.sim.statements;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tests.sim.schema.Scenario;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// The lock modes that statements and foreign keys take, between two gateways.
class RowLockModesTest {
    private final Scenario cluster = new Scenario();
    private final Scenario.Connection a = cluster.connect(1);
    private final Scenario.Connection b = cluster.connect(2);

    RowLockModesTest() {
        a.run("CREATE TABLE team (id int PRIMARY KEY, code text UNIQUE, name text)");
        a.run("CREATE TABLE player (id serial PRIMARY KEY, team int REFERENCES team)");
        a.run("INSERT INTO team VALUES (1, 'r', 'red'), (2, 'b', 'blue')");
        b.run("SET lock_timeout = 200");
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void eachStatementTakesItsMode() {
        Map<String, String> blocked = new LinkedHashMap<>();
        blocked.put("INSERT INTO player (team) VALUES (1)", "...#");
        blocked.put("SELECT * FROM team FOR KEY SHARE", "...#");
        blocked.put("SELECT * FROM team FOR SHARE", "..##");
        blocked.put("SELECT * FROM team FOR NO KEY UPDATE", ".###");
        blocked.put("UPDATE team SET id = id, code = code, name = 'x'", ".###");
        blocked.put(
                "INSERT INTO team VALUES (1) ON CONFLICT (id) DO UPDATE SET name = 'x'", ".###");
        blocked.put("UPDATE team SET code = 'x' WHERE id = 1", "####");
        blocked.put("UPDATE team SET id = 3 WHERE id = 1", "####");
        blocked.put(
                "MERGE INTO team USING (SELECT 1 AS n) s ON id = n WHEN MATCHED THEN DELETE",
                "####");
        blocked.put("DELETE FROM team", "####");
        blocked.put("SELECT * FROM team FOR UPDATE", "####");
        blocked.put("SAVEPOINT s; DELETE FROM team; ROLLBACK TO s", "....");
        blocked.put(
                "SELECT * FROM team FOR SHARE; SAVEPOINT s; DELETE FROM team; ROLLBACK TO s",
                "..##");
        blocked.forEach((statement, expected) -> {
            a.run("BEGIN; " + statement);
            assertThat(
                            Stream.of("KEY SHARE", "SHARE", "NO KEY UPDATE", "UPDATE")
                                    .map(mode ->
                                            b.query(
                                                    "SELECT id FROM team WHERE id = 1 FOR "
                                                            + mode
                                                            + " NOWAIT"))
                                    .map(answer ->
                                            answer.replace("ERROR 55P03", "#").replace("1", "."))
                                    .collect(Collectors.joining()))
                    .as(statement)
                    .isEqualTo(expected);
            a.run("ROLLBACK");
        });
    }

    @Test
    void childrenAndAnUpdateOfOtherColumnsPassEachOtherAtEveryLevel() {
        for (String level : List.of("READ COMMITTED", "REPEATABLE READ", "SERIALIZABLE")) {
            for (String mode : List.of("pessimistic", "optimistic")) {
                String begin =
                        "SET transaction_mode = "
                                + mode
                                + "; BEGIN ISOLATION LEVEL "
                                + level
                                + "; SELECT 1; ";
                String child = "INSERT INTO player (team) VALUES (1)";
                String rename = "UPDATE team SET name = name || '.' WHERE id = 1";
                for (List<String> pair :
                        List.of(
                                List.of(child, child),
                                List.of(child, rename),
                                List.of(rename, child))) {
                    a.run(begin + pair.getFirst());
                    b.run(begin + pair.getLast() + "; COMMIT");
                    a.run("COMMIT");
                    a.run(begin + "SELECT * FROM team WHERE id = 2");
                    b.run(pair.getLast());
                    a.run(pair.getFirst() + "; COMMIT");
                }
            }
        }
        assertThat(a.query("SELECT count(*) FROM player")).isEqualTo("48");
    }

    @Test
    void aDeletionOrKeyChangeWaitsForAChildAndThenFindsIt() {
        b.run("RESET lock_timeout");
        for (String change :
                List.of("DELETE FROM team WHERE id = 1", "UPDATE team SET id = 9 WHERE id = 1")) {
            for (String begin : List.of("", "BEGIN; ")) {
                a.run("DELETE FROM player; BEGIN; INSERT INTO player (team) VALUES (1)");
                var waiting = b.startBlocked(begin + change);
                a.run("COMMIT");
                assertThat(cluster.promptly(waiting)).isEqualTo("ERROR 23503");
                b.run("ROLLBACK");
            }
        }
    }

    @Test
    void aSnapshotThatMissedAChildCannotDeleteItsParent() {
        a.run("BEGIN ISOLATION LEVEL REPEATABLE READ; UPDATE team SET name = 'x' WHERE id = 1");
        b.run("INSERT INTO player (team) VALUES (1)");
        assertThat(a.query("DELETE FROM team WHERE id = 1")).isEqualTo("ERROR 40001");
    }

    @Test
    void anErrorReleasesTheLocksSinceTheSavepoint() {
        assertThat(a.query("BEGIN; SAVEPOINT s; UPDATE team SET name = 'x'; SELECT 1 / 0"))
                .isEqualTo("ERROR 22012");
        b.run("UPDATE team SET name = 'y'");
        assertThat(
                        a.query(
                                "ROLLBACK TO s; UPDATE team SET name = name || 'z'; COMMIT; SELECT name FROM team"))
                .isEqualTo("yz yz");
    }
}

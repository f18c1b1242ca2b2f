package io.quorate.tests.sim.statements;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.Promise;
import io.quorate.tests.sim.schema.Scenario;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// At READ COMMITTED a statement on many rows ends after a few runs, however busy other writers are.
class BusyWritersTest {
    private static final int ROWS = 1_200;
    private static final int RUNS_MAX = 4;

    /// True, and counts the runs of its statement.
    private static final String COUNTED = "(SELECT nextval('runs')) > 0";

    private final Scenario cluster = new Scenario();
    private final Scenario.Connection a = cluster.connect(1);
    private final List<Promise<Integer>> writers = new ArrayList<>();
    private boolean isStopping;
    private Scenario.Connection holder;

    BusyWritersTest() {
        a.run("CREATE TABLE t (id int PRIMARY KEY, n int DEFAULT 0, m int DEFAULT 0)");
        a.run("INSERT INTO t SELECT generate_series(1, %d); CREATE SEQUENCE runs".formatted(ROWS));
        a.run("ALTER TABLE t SPLIT AT (800)");
        cluster.moveLeaderTo(3);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void everyKindOfChangeEndsBesideHotRows() {
        for (int id : new int[] {7, 300, 1_100}) {
            write(_ -> "BEGIN; UPDATE t SET m = m + 1 WHERE id = " + id + "; COMMIT");
            write(_ -> "UPDATE t SET m = m + 1 WHERE id = " + id);
        }
        write(i -> "UPDATE t SET m = m + 1 WHERE id = " + (1 + i * 37 % ROWS));
        String all = "SELECT i FROM generate_series(1, %d) i WHERE %s".formatted(ROWS, COUNTED);
        List<String> changes =
                List.of(
                        "UPDATE t SET n = n + 1 WHERE " + COUNTED,
                        "MERGE INTO t USING (%s) s ON id = i WHEN MATCHED THEN UPDATE SET n = n + 1"
                                .formatted(all),
                        "INSERT INTO t %s ON CONFLICT (id) DO UPDATE SET n = t.n + 1"
                                .formatted(all));
        for (String change : changes) {
            assertThat(inFewRuns(change)).as(change).isEmpty();
            assertThat(inFewRuns("BEGIN; " + change + "; COMMIT")).as(change).isEmpty();
        }
        int updates = stopWriters();
        assertThat(a.query("SELECT min(n), max(n), sum(m) FROM t")).isEqualTo("6|6|" + updates);
    }

    @Test
    void aLockingQueryAndADeleteEndBesideHotRows() {
        a.run("DELETE FROM t WHERE id % 20 <> 0");
        for (int id : new int[] {200, 400, 600, 800, 1_000, 1_200}) {
            write(_ -> "UPDATE t SET m = m + 1 WHERE id = " + id);
        }
        String query = "SELECT n FROM t WHERE " + COUNTED + " FOR UPDATE";
        assertThat(inFewRuns(query).split(" ")).hasSize(ROWS / 20);
        assertThat(inFewRuns("BEGIN; " + query).split(" ")).hasSize(ROWS / 20);
        a.run("COMMIT");
        assertThat(inFewRuns("DELETE FROM t WHERE " + COUNTED)).isEmpty();
        stopWriters();
        assertThat(a.query("SELECT count(*) FROM t")).isEqualTo("0");
    }

    @Test
    void anUpsertWithTriggersEndsBesideHotRows() {
        a.run("CREATE FUNCTION keep() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NEW;END'");
        a.run("CREATE TRIGGER x BEFORE INSERT OR UPDATE ON t FOR EACH ROW EXECUTE FUNCTION keep()");
        for (int id : new int[] {2, 4, 6, 8, 10, 12}) {
            write(_ -> "UPDATE t SET m = m + 1 WHERE id = " + id);
        }
        inFewRuns(
                "INSERT INTO t SELECT i FROM generate_series(1, 12) i WHERE "
                        + COUNTED
                        + " ON CONFLICT (id) DO UPDATE SET n = t.n + 1");
        int updates = stopWriters();
        assertThat(a.query("SELECT sum(n), sum(m) FROM t")).isEqualTo("12|" + updates);
    }

    @Test
    void aCascadeEndsBesideWritersOfTheChildren() {
        a.run("CREATE TABLE c (id int PRIMARY KEY, p int REFERENCES t ON DELETE CASCADE, m int)");
        a.run("CREATE INDEX ON c (p); INSERT INTO c SELECT i, i, 0 FROM generate_series(1, 30) i");
        for (int id : new int[] {5, 10, 15, 20, 25, 30}) {
            write(_ -> "UPDATE c SET m = m + 1 WHERE id = " + id);
        }
        assertThat(inFewRuns("BEGIN; DELETE FROM t WHERE id <= 30 AND " + COUNTED + "; COMMIT"))
                .isEmpty();
        stopWriters();
        assertThat(a.query("SELECT count(*) FROM c")).isEqualTo("0");
    }

    @Test
    void newRowsThatChangeUnderEachRunDoNotKeepAStatementFromEnding() {
        List<String> statements =
                List.of(
                        "UPDATE t SET n = 1 WHERE id < 0 RETURNING m",
                        "DELETE FROM t WHERE id < 0 RETURNING m");
        for (String statement : statements) {
            Promise<String> result = besideNewRows(statement, "m = 1");
            Scenario.Connection late = cluster.connect(2);
            late.run("INSERT INTO t VALUES (-4)");
            late.run("BEGIN; UPDATE t SET m = 1 WHERE id = -4");
            holder.run("COMMIT");
            assertThat(cluster.promptly(result)).as(statement).isEqualTo("1 1 1");
            a.run("COMMIT");
            late.run("ROLLBACK; DELETE FROM t WHERE id < 0");
        }
    }

    @Test
    void aLockingQueryLeavesOutNoRow() {
        Promise<String> result = besideNewRows("SELECT m FROM t WHERE id < 0 FOR UPDATE", "m = 1");
        holder.run("COMMIT");
        assertThat(cluster.promptly(result)).isEqualTo("1 1 1");
    }

    @Test
    void aBulkUpdateEndsBesideWritersThatInsertRowsAndChangeThem() {

        for (int writer = 1; writer <= 6; writer++) {
            int first = writer * 100_000;
            write(i ->
                    """
                    BEGIN; \
                    UPDATE t SET m = 1 WHERE id = (SELECT id FROM t WHERE id = %1$d FOR UPDATE SKIP LOCKED); \
                    INSERT INTO t VALUES (%1$d + 1); \
                    COMMIT\
                    """
                            .formatted(first + i));
        }
        assertThat(inFewRuns("UPDATE t SET n = (%s)::int WHERE m >= 0".formatted(COUNTED)))
                .isEmpty();
        stopWriters();
        assertThat(a.query("SELECT min(n) FROM t WHERE id <= " + ROWS)).isEqualTo("1");
    }

    @Test
    void aRowThatMovesToAnotherKeyIsNotLeftOut() {
        Promise<String> result =
                besideNewRows("UPDATE t SET n = 1 WHERE id < 0 RETURNING id", "id = id * 10");
        holder.run("COMMIT");
        assertThat(cluster.promptly(result)).isEqualTo("-30 -20 -10");
    }

    /// Starts a statement whose first three runs each find a new row that is being changed. The change of the third is
    /// left open.
    private Promise<String> besideNewRows(String statement, String assignment) {
        Promise<String> result = null;
        for (int id = -1; id >= -3; id--) {
            Scenario.Connection previous = holder;
            holder = cluster.connect(2);
            holder.run("INSERT INTO t VALUES (%d)".formatted(id));
            holder.run("BEGIN; UPDATE t SET %s WHERE id = %d".formatted(assignment, id));
            if (result == null) {
                result = a.start("BEGIN; " + statement);
            } else {
                previous.run("COMMIT");
            }
            cluster.world.runFor(Duration.ofMillis(100));
        }
        return result;
    }

    @Test
    void anErrorThatOnlyTheOutdatedRowCausesIsNotReported() {
        Scenario.Connection b = cluster.connect(2);
        b.run("BEGIN; UPDATE t SET m = 2 WHERE id <= 3");
        Promise<String> update =
                a.startBlocked("BEGIN; UPDATE t SET n = 10 / m WHERE id <= 3 RETURNING n");
        b.run("COMMIT");
        assertThat(cluster.promptly(update)).isEqualTo("5 5 5");
    }

    @Test
    void theFirstLocksStayAliveWhileTheStatementWaitsForALaterOne() {
        Scenario.Connection b = cluster.connect(2);
        b.run("BEGIN; SELECT 1 FROM t WHERE id = 801 FOR UPDATE");
        Promise<String> update =
                a.startBlocked("BEGIN; UPDATE t SET n = 1 WHERE id IN (799, 801); COMMIT");
        Promise<String> later =
                cluster.connect(3)
                        .startBlocked("UPDATE t SET n = n * 10 WHERE id = 799 RETURNING n");
        cluster.world.runFor(Duration.ofSeconds(5));
        b.run("COMMIT");
        assertThat(cluster.promptly(update)).isEmpty();
        assertThat(cluster.promptly(later)).isEqualTo("10");
    }

    private String inFewRuns(String script) {
        cluster.world.runFor(Duration.ofMillis(30));
        int before = Integer.parseInt(a.query("SELECT nextval('runs')"));
        String result = cluster.promptly(a.start(script));
        assertThat(result).as(script).doesNotStartWith("ERROR");
        assertThat(Integer.parseInt(a.query("SELECT currval('runs')")) - before)
                .as("runs of %s", script)
                .isBetween(1, RUNS_MAX);
        return result;
    }

    /// Starts a writer that runs one script after the other without a pause.
    private void write(IntFunction<String> script) {
        Promise<Integer> count = new Promise<>();
        writers.add(count);
        Scenario.Connection connection = cluster.connect(2 + writers.size() % 2);
        cluster.world
                .env()
                .tasks()
                .start(
                        "writer",
                        () -> {
                            int done = 0;
                            while (!isStopping) {
                                assertThat(connection.start(script.apply(done++)).await())
                                        .isEmpty();
                            }
                            count.complete(done);
                        });
    }

    /// Returns how many scripts they ran.
    private int stopWriters() {
        isStopping = true;
        assertThat(
                        cluster.world.runUntil(
                                () -> writers.stream().allMatch(Promise::isDone),
                                Duration.ofSeconds(5)))
                .isTrue();
        return writers.stream().mapToInt(Promise::peek).sum();
    }
}

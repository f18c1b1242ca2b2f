package io.quorate.tests.sim.statements;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.quorate.common.env.Promise;
import io.quorate.region.command.CheckTxnStatusCommand;
import io.quorate.tests.sim.schema.Scenario;
import io.quorate.tso.api.Timestamp;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/// FOR UPDATE in autocommit statements and across the loss of a leader.
class RowLocksTest {
    private static final String NEXT_JOB =
            "SELECT id FROM job WHERE NOT taken ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED";

    private final Scenario cluster = new Scenario();
    private final Scenario.Connection a = cluster.connect(1);
    private final Scenario.Connection b = cluster.connect(2);

    RowLocksTest() {
        a.run("CREATE TABLE job (id int PRIMARY KEY, taken bool DEFAULT false)");
        a.run("INSERT INTO job SELECT generate_series(1, 40)");
        cluster.moveLeaderTo(3);
        a.run("BEGIN; SELECT * FROM job WHERE id = 1 FOR UPDATE");
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void aLostLockFailsTheCommitIfTheRowChanged() {
        cluster.machine(3).kill();
        b.run("SET lock_timeout = 5000; UPDATE job SET taken = true WHERE id = 1");
        assertThat(a.query("COMMIT")).isEqualTo("ERROR 40001");
    }

    @Test
    void aViolationThatALostLockAllowedIsASerializationFailure() {
        cluster.machine(3).kill();
        b.run(
                "BEGIN; UPDATE job SET taken = true WHERE id = 1; INSERT INTO job VALUES (41); COMMIT");
        assertThat(a.query("INSERT INTO job VALUES (41)")).isEqualTo("ERROR 40001");
    }

    @Test
    void soIsADeferredOne() {
        b.run(
                "CREATE TABLE run (id int PRIMARY KEY, turn int UNIQUE DEFERRABLE INITIALLY DEFERRED)");
        cluster.machine(3).kill();
        b.run(
                "BEGIN; UPDATE job SET taken = true WHERE id = 1; INSERT INTO run VALUES (1, 1); COMMIT");
        a.run("INSERT INTO run VALUES (2, 1)");
        assertThat(a.query("COMMIT")).isEqualTo("ERROR 40001");
    }

    @Test
    void soIsADuplicateOfAKeyThatWasInsertedFirst() {
        a.run("INSERT INTO job VALUES (41)");
        cluster.machine(3).kill();
        b.run("INSERT INTO job VALUES (41)");
        assertThat(a.query("COMMIT")).isEqualTo("ERROR 40001");
    }

    @Test
    void soIsAChangeOfALockedRowThatIsGone() {
        cluster.machine(3).kill();
        b.run("DELETE FROM job WHERE id = 1");
        assertThat(a.query("DELETE FROM job WHERE id = 1")).isEqualTo("ERROR 40001");
    }

    @Test
    void soIsThatChangeAfterAPauseOfTheGateway() {
        cluster.machine(1).pause();
        b.run("DELETE FROM job WHERE id = 1");
        cluster.machine(1).resume();
        assertThat(a.query("UPDATE job SET taken = true WHERE id = 1")).isEqualTo("ERROR 40001");
    }

    @Test
    void aTransactionMayMissARowThatItDeletedItself() {
        a.run("DELETE FROM job WHERE id = 1");
        assertThat(a.query("DELETE FROM job WHERE id = 1 RETURNING id")).isEmpty();
        a.run("COMMIT");
    }

    @Test
    void aViolationStandsIfNobodyUsedTheLostLock() {
        cluster.machine(3).kill();
        b.run("INSERT INTO job VALUES (41)");
        assertThat(a.query("INSERT INTO job VALUES (41)")).isEqualTo("ERROR 23505");
    }

    @Test
    void aDuplicateThatItsStatementsFunctionLocksIsNoLostLock() {
        for (String body :
                List.of(
                        "UPDATE job SET taken = true WHERE id = $1",
                        "DELETE FROM job WHERE id = $1",
                        "SELECT FROM job WHERE id = $1 FOR UPDATE",
                        "SELECT FROM job WHERE id = $1 FOR SHARE")) {
            b.run(
                    "CREATE OR REPLACE FUNCTION touch(int) RETURNS void LANGUAGE sql AS '"
                            + body
                            + "'");
            b.run("BEGIN; INSERT INTO job VALUES (41) RETURNING touch(id)");
            String duplicate = "INSERT INTO job VALUES (2) RETURNING touch(id)";
            assertThat(b.query(duplicate)).as(body).isEqualTo("ERROR 23505");
            b.run("ROLLBACK");
            assertThat(b.query(duplicate)).as(body).isEqualTo("ERROR 23505");
        }
    }

    @Test
    void locksThatAreTakenDuringASplitAreKept() {
        b.run("INSERT INTO job SELECT generate_series(41, 1000)");
        int locked = 1;
        for (int boundary = 990; boundary > 985; boundary--) {
            Promise<String> split = b.start("ALTER TABLE job SPLIT AT (" + boundary + ")");
            while (!split.isDone()) {
                a.run("SELECT * FROM job WHERE id = " + ++locked + " FOR UPDATE");
            }
        }
        assertThat(b.query(NEXT_JOB)).isEqualTo(String.valueOf(locked + 1));
        a.run("COMMIT");
    }

    @Test
    void aLostLockThatNobodyUsedIsHarmless() {
        cluster.machine(3).kill();
        b.run("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT * FROM job");
        a.run("COMMIT");
        assertThat(b.query("UPDATE job SET taken = true WHERE id = 1; COMMIT")).isEmpty();
    }

    @Test
    void aHolderWhoseLockExpiredCannotCommit() {
        cluster.machine(1).pause();
        Promise<String> taker = b.start("SELECT id FROM job WHERE id = 1 FOR UPDATE");
        assertThat(cluster.within(Duration.ofSeconds(30), taker)).isEqualTo("1");
        cluster.machine(1).resume();
        assertThat(a.query("COMMIT")).isEqualTo("ERROR 40001");
    }

    @Test
    void theLogNamesTheTransactionWhoseLockExpired() {
        Timestamp holder = new Timestamp(Long.parseLong(a.query("SELECT txid_current()")));
        Logger logger = (Logger) LoggerFactory.getLogger(CheckTxnStatusCommand.class);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.list = new CopyOnWriteArrayList<>();
        lines.start();
        Level before = logger.getLevel();
        logger.setLevel(Level.WARN);
        logger.addAppender(lines);
        try {
            cluster.machine(1).pause();
            cluster.within(Duration.ofSeconds(30), b.start("DELETE FROM job WHERE id = 1"));
        } finally {
            logger.detachAppender(lines);
            logger.setLevel(before);
        }
        assertThat(lines.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .anyMatch(line -> line.startsWith("lock expired") && line.contains("=" + holder));
    }

    @Test
    void autocommitStatementsRespectLocksAndReleaseTheirOwn() {
        for (int i = 0; i < 10; i++) {
            assertThat(b.query(NEXT_JOB)).isEqualTo("2");
        }
        assertThat(b.query("SELECT * FROM job WHERE id = 1 FOR UPDATE NOWAIT"))
                .isEqualTo("ERROR 55P03");
        var waiting = b.startBlocked("SELECT * FROM job WHERE id = 1 FOR UPDATE");
        a.run("UPDATE job SET taken = true WHERE id = 1; COMMIT");
        assertThat(cluster.promptly(waiting)).isEqualTo("1|true");
    }

    @Test
    void concurrentWorkersClaimDifferentJobsWithoutWaiting() {
        List<String> forms =
                List.of(
                        "UPDATE job SET taken = true WHERE id = (%s) RETURNING id",
                        "WITH j AS (%s) UPDATE job SET taken = true FROM j WHERE job.id = j.id RETURNING j.id",
                        "DELETE FROM job WHERE id IN (%s) RETURNING id",
                        "WITH d AS (DELETE FROM job WHERE id = (%s) RETURNING id) SELECT * FROM d");
        List<Scenario.Connection> workers = new ArrayList<>();
        for (int i = 0; i < 24; i++) {
            workers.add(cluster.connect(1 + i % 3));
        }
        List<Promise<String>> claims = new ArrayList<>();
        for (var worker : workers) {
            claims.add(worker.start(forms.get(claims.size() % forms.size()).formatted(NEXT_JOB)));
        }
        assertThat(claims.stream().map(cluster::promptly).map(Integer::valueOf))
                .doesNotHaveDuplicates()
                .allMatch(id -> id >= 2 && id <= 25);
    }
}

package io.quorate.tests.sim.statements;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tests.sim.schema.Scenario;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// A sequence gives PostgreSQL's values whichever gateways draw them.
class SequencesTest {
    private static final String NEXT = "SELECT nextval('s')";

    private final Scenario cluster = new Scenario();
    private final Scenario.Connection a = cluster.connect(1);
    private final Scenario.Connection b = cluster.connect(2);

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void gatewaysShareOnePosition() {
        a.run("CREATE SEQUENCE s MAXVALUE 3");
        assertThat(a.query(NEXT)).isEqualTo("1");
        assertThat(b.query(NEXT)).isEqualTo("2");
        assertThat(b.query("SELECT setval('s', 1, false); " + NEXT)).isEqualTo("1");
        cluster.moveLeaderTo(3);
        assertThat(a.query(NEXT)).isEqualTo("2");
        assertThat(b.query(NEXT)).isEqualTo("3");
        assertThat(a.query(NEXT)).isEqualTo("ERROR 2200H");
    }

    @Test
    void cachedValuesBelongToTheSession() {
        a.run("CREATE SEQUENCE s CACHE 10");
        assertThat(a.query(NEXT)).isEqualTo("1");
        assertThat(b.query(NEXT)).isEqualTo("11");
        assertThat(cluster.connect(1).query(NEXT)).isEqualTo("21");
        assertThat(a.query(NEXT)).isEqualTo("2");
    }

    @Test
    void aBulkDrawThroughAnotherGatewayLeavesNoGapAndNeedsFewMessages() {
        a.run("CREATE SEQUENCE s; " + NEXT);
        long before = cluster.world.steps();
        assertThat(b.query("SELECT max(nextval('s')) FROM generate_series(1, 50000)"))
                .isEqualTo("50001");
        assertThat(cluster.world.steps() - before).isLessThan(10_000);
        assertThat(a.query(NEXT)).isEqualTo("50002");
    }

    @Test
    void aBatchLogsAheadForTheNextBatches() {
        a.run("CREATE SEQUENCE s; CREATE TABLE t (id bigint DEFAULT nextval('s'), n int)");
        a.run("INSERT INTO t (n) SELECT i FROM generate_series(1, 50) i");
        cluster.machine(1).pause();
        assertThat(Long.parseLong(b.query(NEXT))).as("after what was logged").isBetween(300L, 450L);
    }

    @Test
    void aRoutineLogsFarAheadUnlessItsSequenceIsShort() {
        a.run("CREATE SEQUENCE s; CREATE SEQUENCE short AS smallint");
        a.run("DO $$BEGIN PERFORM nextval('s'), nextval('short');\nEND$$");
        cluster.machine(1).pause();
        assertThat(b.query(NEXT)).isEqualTo("8193");
        assertThat(b.query("SELECT nextval('short')")).isEqualTo("33");
    }

    @Test
    void aPausedOwnerDoesNotServeItsOldValues() {
        a.run("CREATE SEQUENCE s; " + NEXT);
        cluster.machine(1).pause();
        assertThat(b.query(NEXT)).isEqualTo("33");
        b.run("SELECT setval('s', 500)");
        var late = a.start(NEXT);
        cluster.machine(1).resume();
        assertThat(cluster.promptly(late)).isEqualTo("501");
    }

    @Test
    void anIdleSequenceLosesNothingWithItsLastOwner() {
        a.run("CREATE SEQUENCE s; " + NEXT);
        cluster.world.runFor(Duration.ofSeconds(3));
        cluster.machine(1).kill();
        assertThat(b.query(NEXT)).isEqualTo("2");
    }

    @Test
    void aResignedNodeKeepsNoSequence() {
        a.run("CREATE SEQUENCE s; CREATE SEQUENCE late; " + NEXT);
        cluster.world.run(cluster.machine(1).env(), () -> cluster.engine(1).resign(1_000_000_000L));
        assertThat(a.query("SELECT nextval('late'), nextval('late')")).isEqualTo("1|2");
        cluster.machine(1).kill();
        assertThat(b.query(NEXT + ", nextval('late')")).isEqualTo("2|3");
    }

    @Test
    void aDropDoesNotConflictWithTheOwner() {
        a.run("CREATE SEQUENCE s; " + NEXT);
        b.run("BEGIN; SAVEPOINT p; DROP SEQUENCE s; ROLLBACK TO p; COMMIT");
        assertThat(b.query(NEXT)).isEqualTo("2");
        b.run("BEGIN; DROP SEQUENCE s");
        cluster.world.runFor(Duration.ofSeconds(3));
        assertThat(b.query("COMMIT")).isEmpty();
    }
}

package io.quorate.tests.sim.schema.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tests.sim.schema.Scenario;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// The commit enforces an exclusion constraint where no lock has made a writer wait.
class ExclusionLocksTest {
    private final Scenario cluster = new Scenario();
    private final Scenario.Connection a = cluster.connect(1);
    private final Scenario.Connection b = cluster.connect(2);
    private final Scenario.Connection c = cluster.connect(2);
    private final Scenario.Connection d = cluster.connect(1);

    ExclusionLocksTest() {
        a.run("CREATE TABLE t (id int PRIMARY KEY, r int4range, EXCLUDE USING gist (r WITH &&))");
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void locksThatAreLostWithTheLeaderFailOnlyOverlappingCommits() {
        cluster.moveLeaderTo(3);
        a.run("BEGIN; INSERT INTO t VALUES (1, '[101,103)')");
        c.run("BEGIN; INSERT INTO t VALUES (2, '[200,300)')");
        d.run("BEGIN; INSERT INTO t VALUES (3, '[300,305)')");
        cluster.machine(3).kill();
        b.run("SET lock_timeout = 5000; INSERT INTO t VALUES (4, '[100,200)'), (5, '[250,251)')");
        assertThat(a.query("COMMIT")).isEqualTo("ERROR 40001");
        assertThat(c.query("COMMIT")).isEqualTo("ERROR 40001");
        d.run("COMMIT");
        assertThat(b.query("SELECT id FROM t ORDER BY id")).isEqualTo("3 4 5");
    }

    @Test
    void optimisticCommitsFailOnlyIfTheyOverlap() {
        String begin = "SET transaction_mode = optimistic; BEGIN ISOLATION LEVEL ";
        a.run(begin + "READ COMMITTED; INSERT INTO t VALUES (1, '[101,103)')");
        c.run(begin + "REPEATABLE READ; INSERT INTO t VALUES (2, '[200,300)')");
        d.run(begin + "SERIALIZABLE; INSERT INTO t VALUES (3, '[300,305)')");
        b.run("INSERT INTO t VALUES (4, '[100,200)'), (5, '[250,251)')");
        assertThat(a.query("COMMIT")).isEqualTo("ERROR 40001");
        assertThat(c.query("COMMIT")).isEqualTo("ERROR 40001");
        d.run("COMMIT");

        // A transaction that has changed an outdated row does not conflict with its newer version.
        a.run("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT count(*) FROM t");
        b.run("UPDATE t SET r = '[110,200)' WHERE id = 4");
        a.run("UPDATE t SET r = '[120,200)' WHERE id = 4");
        assertThat(a.query("COMMIT")).isEqualTo("ERROR 40001");
        c.run("BEGIN; DELETE FROM t WHERE id = 4");
        b.run("UPDATE t SET r = '[130,200)' WHERE id = 4");
        assertThat(c.query("INSERT INTO t VALUES (6, '[150,160)')")).isEqualTo("ERROR 40001");
    }
}

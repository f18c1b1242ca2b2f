package io.quorate.tests.sim.schema.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.codec.VersionRange;
import io.quorate.common.env.Promise;
import io.quorate.common.env.Shortcut;
import io.quorate.tests.sim.schema.Scenario;
import io.quorate.tests.sim.schema.Scenario.Connection;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// A change of a database's values, beside other nodes and transactions.
final class ValuesChangeTest {
    private static final String TO_18 = "ALTER DATABASE quorate POSTGRES_VERSION 18";
    private static final String TABLE =
            """
            CREATE TABLE t (id int PRIMARY KEY, body text, n numeric, p numeric GENERATED ALWAYS AS (n ^ 20) STORED); \
            CREATE INDEX ON t USING gin (to_tsvector('english', body)); \
            INSERT INTO t SELECT i, 'added', 0.1 FROM generate_series(1, 30) i\
            """;

    /// Counts the rows that have the values of 18: in the index, in the column, and by a scan.
    private static final String NEWER_ROWS =
            """
            ADMIN CHECK TABLE t; SET enable_seqscan = off; \
            SELECT (SELECT count(*) FROM t WHERE to_tsvector('english', body) @@ 'add'),
                (SELECT count(*) FROM t WHERE p > 0), (SELECT count(*) FROM t WHERE power(n, 21) > 0)
            """;

    @AutoClose private final Scenario scenario = new Scenario();

    @Test
    void anUpgradeKeepsTheValuesAndAChangeReachesAllNodes() {
        scenario.startAs(new VersionRange(6, 7));
        scenario.connect(1).run(TO_18 + " POSTGRES_VALUES 15; " + TABLE);
        scenario.upgrade();
        Connection reader = scenario.connect(2);
        reader.run("ALTER TABLE t SPLIT AT (10), (20)");
        reader.run("ALTER TABLE t SCATTER");
        assertThat(reader.query(NEWER_ROWS)).isEqualTo("0|0|0");

        Connection old = scenario.connect(3);
        old.run("BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY; SELECT 1");
        scenario.world.decline(Shortcut.LOCAL_BUILD);
        scenario.connect(1, "postgres").run(TO_18);
        assertThat(reader.query(NEWER_ROWS)).isEqualTo("30|30|30");
        assertThat(old.query("SELECT count(*) FROM t WHERE p = n ^ 20")).isEqualTo("30");
    }

    @Test
    void writersBeforeAndAfterTheChangeLeaveOnlyNewValues() {
        Connection owner = scenario.connect(1, "postgres");
        Connection writer = scenario.connect(2);
        writer.run(TABLE);
        writer.run("BEGIN; INSERT INTO t VALUES (31, 'added', 0.1)");
        Promise<String> change = owner.startBlocked("BEGIN; " + TO_18);
        writer.run("COMMIT");
        assertThat(scenario.promptly(change)).doesNotStartWith("ERROR");
        Promise<String> insert = writer.startBlocked("INSERT INTO t VALUES (32, 'added', 0.1)");
        owner.run("COMMIT");
        assertThat(scenario.promptly(insert)).doesNotStartWith("ERROR");
        assertThat(scenario.connect(3).query(NEWER_ROWS)).isEqualTo("32|32|32");
    }

    @Test
    void aChangeThatCannotSeeAWritersRowsFails() {
        Connection owner = scenario.connect(1);
        Connection writer = scenario.connect(2);
        writer.run(TABLE);
        owner.run("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT count(*) FROM t");
        writer.run("INSERT INTO t VALUES (31, 'added', 0.1)");
        assertThat(owner.query(TO_18)).isEqualTo("ERROR 40001");
        owner.run("ROLLBACK");

        writer.run("BEGIN; INSERT INTO t VALUES (32, 'added', 0.1)");
        owner.run("SET lock_timeout = '1s'");
        assertThat(owner.query(TO_18)).isEqualTo("ERROR 55P03");
        writer.run("COMMIT");
        assertThat(owner.query(NEWER_ROWS)).isEqualTo("0|0|0");
        owner.run(TO_18);
        assertThat(owner.query(NEWER_ROWS)).isEqualTo("32|32|32");
    }

    @Test
    void tablesThatAreCreatedMeanwhileGetTheNewValues() {
        Connection owner = scenario.connect(1);
        Connection other = scenario.connect(2);
        other.run("BEGIN; " + TABLE);
        Promise<String> change = owner.startBlocked(TO_18);
        other.run("COMMIT");
        assertThat(scenario.promptly(change)).doesNotStartWith("ERROR");
        assertThat(other.query(NEWER_ROWS)).isEqualTo("30|30|30");

        other.run("DROP TABLE t");
        owner.run("BEGIN; ALTER DATABASE quorate POSTGRES_VALUES 15");
        Promise<String> creation = other.startBlocked(TABLE);
        owner.run("COMMIT");
        assertThat(scenario.promptly(creation)).doesNotStartWith("ERROR");
        assertThat(other.query(NEWER_ROWS)).isEqualTo("0|0|0");
    }

    @Test
    void aTableThatReturnsFromThePastIsRecomputed() {
        Connection owner = scenario.connect(1);
        owner.run(TABLE);
        owner.run("DROP TABLE t");
        owner.run(TO_18);
        owner.run("FLASHBACK TABLE t TO BEFORE DROP");
        assertThat(owner.query(NEWER_ROWS)).isEqualTo("30|30|30");
    }
}

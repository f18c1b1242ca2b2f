package io.quorate.tests.sim.schema.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.Promise;
import io.quorate.tests.sim.schema.Scenario;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Inverted indexes and exclusion constraints beside a transaction that stays open. This cluster keeps old versions for a second.
class OpenTransactionsTest {
    private static final Duration COLLECTION = Duration.ofSeconds(6);
    private static final String SEARCH = "SELECT sum(id) FROM t WHERE tags @> '{1}'";
    private static final String BUILD = "CREATE INDEX CONCURRENTLY by_tag ON t USING gin (tags)";

    private final Scenario cluster = new Scenario();
    private final Scenario.Connection a = cluster.connect(1);
    private final Scenario.Connection b = cluster.connect(2);
    private final Scenario.Connection c = cluster.connect(3);

    OpenTransactionsTest() {
        a.run(
                "CREATE TABLE t (id int PRIMARY KEY, tags int[], during int4range, CONSTRAINT apart EXCLUDE USING gist (during WITH &&))");
        a.run(
                "INSERT INTO t VALUES (1, '{1,2}', '[10,20)'), (2, '{1}', '[20,30)'), (4, '{2}', '[40,50)')");
        List.of(a, b, c).forEach(each -> each.run("SET enable_seqscan = off"));
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"REPEATABLE READ", "SERIALIZABLE"})
    void aSnapshotOutlastsABuildARebuildAndGarbageCollection(String level) {
        a.run("BEGIN ISOLATION LEVEL " + level + "; " + SEARCH);
        b.run("UPDATE t SET tags = '{3}' WHERE id = 1");
        assertThat(cluster.promptly(b.start(BUILD))).isEmpty();
        c.run("BEGIN ISOLATION LEVEL " + level + "; " + SEARCH);
        assertThat(c.query("EXPLAIN " + SEARCH)).contains("by_tag");
        b.run("DELETE FROM t WHERE id = 2; UPDATE t SET tags = '{1}' WHERE id = 4");
        assertThat(cluster.promptly(b.start("REINDEX INDEX CONCURRENTLY by_tag"))).isEmpty();
        cluster.world.runFor(COLLECTION);
        assertThat(a.query(SEARCH)).isEqualTo("3");
        assertThat(c.query(SEARCH)).isEqualTo("2");
        // Its rows would get no entries.
        assertThat(a.query("INSERT INTO t VALUES (8, '{1}'); COMMIT")).isEqualTo("ERROR 40001");
        c.run("COMMIT");
        assertThat(b.query("ADMIN CHECK TABLE t; " + SEARCH)).isEqualTo("4");
    }

    @Test
    void aBuildGetsTheRowsOfAWriterThatOutlastsGarbageCollection() {
        a.run(
                "BEGIN; INSERT INTO t VALUES (8, '{1}', '[80,90)'); UPDATE t SET tags = '{3}' WHERE id = 1");
        Promise<String> build = b.startBlocked(BUILD);
        Promise<String> overlap = c.startBlocked("INSERT INTO t VALUES (16, '{1}', '[85,86)')");
        cluster.world.runFor(COLLECTION);
        a.run("UPDATE t SET tags = '{1}' WHERE id = 4; COMMIT");
        assertThat(cluster.promptly(overlap)).isEqualTo("ERROR 23P01");
        assertThat(cluster.promptly(build)).isEmpty();
        assertThat(c.query("ADMIN CHECK TABLE t; " + SEARCH)).isEqualTo("14");
    }

    @ParameterizedTest
    @ValueSource(strings = {"READ COMMITTED", "REPEATABLE READ"})
    void anExclusionHoldsAgainstRowsThatAnOldSnapshotLacks(String level) {
        a.run("BEGIN ISOLATION LEVEL " + level + "; " + SEARCH);
        b.run("UPDATE t SET during = '[60,70)' WHERE id = 1");
        b.run("UPDATE t SET during = '[70,80)' WHERE id = 1");
        cluster.world.runFor(COLLECTION);
        a.run("INSERT INTO t VALUES (8, '{}', '[60,70)')");
        assertThat(a.query("INSERT INTO t VALUES (16, '{}', '[75,76)')")).isEqualTo("ERROR 23P01");
        a.run("ROLLBACK; ADMIN CHECK TABLE t");
    }

    @Test
    void regionsThatBeginInsideAnInvertedIndexAreListed() {
        a.run(BUILD);
        a.run("ALTER TABLE t SPLIT AT RANDOM 2 SEED 1");
        assertThat(a.query("SHOW REGIONS FROM TABLE t")).contains("t@by_tag/\\x");
    }
}

package io.quorate.tests.sim.schema.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tests.sim.schema.Scenario;
import io.quorate.tests.sim.schema.Scenario.Connection;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// An index from before cluster version 4 has entries that were computed with ASCII character classes.
final class PatternIndexUpgradeTest {
    private static final String KEY = "regexp_replace(s, '\\W', '', 'g')";

    private final Scenario scenario = new Scenario();

    @AfterEach
    void close() {
        scenario.close();
    }

    @Test
    void anOldIndexKeepsItsClassesUntilItIsRebuilt() {
        scenario.startWith("ascii-index");
        scenario.upgrade();
        Connection client = scenario.connect(2);
        client.run("SET enable_seqscan = off");
        String lookup = "SELECT id FROM t WHERE " + KEY + " = 'éb'";
        String upsert =
                "INSERT INTO t VALUES (2, 'b') ON CONFLICT ("
                        + KEY
                        + ") DO UPDATE SET s = t.s RETURNING id";
        assertThat(client.query(lookup)).isEqualTo("1");
        assertThat(client.query(upsert)).isEqualTo("1");
        client.run("ALTER TABLE t ALTER id TYPE bigint");
        client.run("ADMIN CHECK TABLE t");

        client.run("REINDEX INDEX words");
        assertThat(client.query("EXPLAIN " + lookup)).contains("words");
        assertThat(client.query(lookup)).isEqualTo("1");
        assertThat(client.query(upsert)).isEqualTo("2");
        client.run("CREATE UNIQUE INDEX ON t (" + KEY + ")");
        client.run("CREATE TABLE copy (LIKE t INCLUDING ALL); INSERT INTO copy TABLE t");
        client.run("ADMIN CHECK TABLE t");
    }
}

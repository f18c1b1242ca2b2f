package io.quorate.tests.sim.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.codec.VersionRange;
import io.quorate.tests.sim.schema.Scenario;
import io.quorate.tests.sim.schema.Scenario.Connection;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// Definitions that release 0.4.0 cannot read stay out of the catalog until cluster version 5.
final class VersionGatesTest {
    @AutoClose private final Scenario scenario = new Scenario();

    @Test
    void newerConnectionOptionsWait() {
        String create =
                "CREATE SUBSCRIPTION %s CONNECTION 'host=127.0.0.1 %s' PUBLICATION p WITH (connect = false)";
        String alter = "ALTER SUBSCRIPTION plain CONNECTION 'postgresql://127.0.0.1?keepalives=1'";
        Connection before = atVersionFour();
        before.run(create.formatted("plain", "sslmode=require"));
        assertRefused(before, create.formatted("newer", "keepalives_idle=30"));
        assertRefused(before, create.formatted("newer", "passfile="));
        assertRefused(before, alter);

        Connection after = upgraded();
        after.run(create.formatted("newer", "keepalives_idle=30"));
        after.run(alter);
        assertThat(
                        after.query(
                                "SELECT count(*) FROM pg_subscription WHERE subconninfo LIKE '%keepalives%'"))
                .isEqualTo("2");
    }

    @Test
    void onlyIndexesOfVersionFiveTakeLongTerms() {
        String index = "CREATE INDEX terms ON t USING gin (a)";
        String insert = "INSERT INTO t VALUES (ARRAY[repeat('x', 50000)])";
        Connection before = atVersionFour();
        before.run("CREATE TABLE t (a text[]); " + index);
        assertThat(before.query(insert)).isEqualTo("ERROR 54000");

        Connection after = upgraded();
        assertThat(after.query(insert)).isEqualTo("ERROR 54000");
        after.run("DROP INDEX terms");
        after.run(insert);
        after.run(index);
        after.run(insert);
        after.run("SET enable_seqscan = off");
        assertThat(after.query("SELECT count(*) FROM t WHERE a @> ARRAY[repeat('x', 50000)]"))
                .isEqualTo("2");
    }

    @Test
    void theExtensionLoWaits() {
        assertRefused(atVersionFour(), "CREATE EXTENSION lo");
        upgraded().run("CREATE EXTENSION lo");
        assertThat(scenario.connect(3).query("DROP DOMAIN lo")).isEqualTo("ERROR 2BP01");
    }

    private Connection atVersionFour() {
        scenario.startAs(new VersionRange(4, 4));
        return scenario.connect(1);
    }

    private Connection upgraded() {
        scenario.upgrade();
        return scenario.connect(2);
    }

    private static void assertRefused(Connection client, String statement) {
        assertThat(client.query(statement)).isEqualTo("ERROR 0A000");
        assertThat(client.lastError().message()).contains("cluster version 5");
    }
}

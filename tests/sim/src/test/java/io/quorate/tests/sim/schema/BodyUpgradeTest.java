package io.quorate.tests.sim.schema;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.NodeId;
import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Client;
import io.quorate.sql.script.OldData;
import io.quorate.sql.upgrade.CatalogUpgrade;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.schema.Scenario.Connection;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Bodies in standard SQL meet the routines that older cluster versions stored.
final class BodyUpgradeTest {
    private final Scenario scenario = new Scenario();

    @AfterEach
    void close() {
        scenario.close();
    }

    @Test
    void aTextBodyKeepsABuiltInTypeThatAUsersTypeHides() {
        scenario.startWith("hidden-type");
        scenario.upgrade();
        Connection client = scenario.connect(2);
        String calls = "SELECT inlined('b a'), called(), own()";
        assertThat(client.query(calls)).isEqualTo("'a' 'b'|'a' 'b'|b a");
        assertThat(client.query("SELECT pg_get_functiondef('called'::regproc)"))
                .contains("pg_catalog.tsvector");
        client.run("ALTER TABLE t RENAME words TO renamed");
        assertThat(client.query(calls)).isEqualTo("'a' 'b'|'a' 'b'|b a");
    }

    @Test
    void aRestoredBodyIgnoresColumnsThatWereAddedMeanwhile() {
        scenario.followHistoryRetention();
        scenario.startWith("restored-bodies");
        scenario.upgrade();
        Connection old = unconverted();
        old.run("ALTER SYSTEM SET history_retention = '1h'");
        old.run("DROP TABLE w; DROP FUNCTION f; ALTER TABLE t ADD wanted int DEFAULT 1");
        String restore = "FLASHBACK TABLE w TO BEFORE DROP RENAME TO x";
        scenario.connect(2).run(restore);
        assertThat(scenario.connect(3).query("INSERT INTO x DEFAULT VALUES RETURNING a"))
                .isEqualTo("2");
    }

    @Test
    void aSchemaThatWasDroppedBeforeTheUpgradeReturnsAsACopy() {
        scenario.followHistoryRetention();
        scenario.startWith("restored-bodies");
        scenario.upgrade();
        Connection old = unconverted();
        old.run("ALTER SYSTEM SET history_retention = '1h'");
        String copy =
                "FLASHBACK SCHEMA s AS OF SYSTEM TIME %s RENAME TO u"
                        .formatted(old.query("SELECT txid_current()"));
        old.run("DROP SCHEMA s CASCADE");
        Connection client = scenario.connect(2);
        client.run(copy);
        assertThat(scenario.connect(3).query("SELECT u.f()")).isEqualTo("7");
    }

    /// That version did not log the drops of schemas.
    @Test
    void aSchemaThatVersion3DroppedIsFoundOnlyByItsTime() {
        scenario.followHistoryRetention();
        scenario.startWith("kept-schema");
        Cluster.Node node = scenario.cluster().node(new NodeId(1));
        long before = scenario.world.call(node.env(), () -> node.tso().oracle().next().value());
        scenario.world.run(
                node.env(),
                () -> OldData.replace("kept-schema", "dropped-schema", node.transactions()));
        scenario.upgrade();
        Connection client = scenario.connect(2);
        assertThat(client.query("SELECT to_regnamespace('s')")).isEqualTo("null");
        assertThat(client.query("FLASHBACK SCHEMA s TO BEFORE DROP")).isEqualTo("ERROR 3F000");
        client.run("FLASHBACK SCHEMA s AS OF SYSTEM TIME " + before + " RENAME TO u");
        assertThat(scenario.connect(3).query("SELECT u.f()")).isEqualTo("7");
    }

    @Test
    void aTextBodyThatDoesNotBindIsKeptAsAQuotedOne() {
        scenario.startWith("restored-bodies");
        scenario.upgrade();
        unconverted().run("ALTER TABLE s.t RENAME TO away");

        Connection client = scenario.connect(2);
        assertThat(client.query("SELECT prosrc FROM pg_proc WHERE oid = 's.f'::regproc"))
                .contains("FROM s.t");
        assertThat(client.query("SELECT s.f()")).isEqualTo("ERROR 42P01");
        assertThat(client.query("ALTER TABLE s.away RENAME TO t; SELECT s.f()")).isEqualTo("7");
    }

    private Connection unconverted() {
        return scenario.logIn(
                1, QuorateSql.SUPERUSER, Map.of(CatalogUpgrade.SKIP_SETTING, "on"), Client.LOCAL);
    }
}

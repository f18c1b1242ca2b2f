package io.quorate.tests.sim.schema;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.codec.VersionRange;
import io.quorate.common.env.NodeId;
import io.quorate.sql.script.OldData;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.schema.Scenario.Connection;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Bodies in standard SQL meet the routines and partitions that older cluster versions stored.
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
        scenario.upgradeTo(new VersionRange(2, 4));
        Connection old = scenario.connect(1);
        old.run("ALTER SYSTEM SET history_retention = '1h'");
        old.run("DROP TABLE w; DROP FUNCTION f; ALTER TABLE t ADD wanted int DEFAULT 1");
        String restore = "FLASHBACK TABLE w TO BEFORE DROP RENAME TO x";
        scenario.upgrade();
        scenario.connect(2).run(restore);
        assertThat(scenario.connect(3).query("INSERT INTO x DEFAULT VALUES RETURNING a"))
                .isEqualTo("2");
    }

    @Test
    void aSchemaThatWasDroppedBeforeTheUpgradeReturnsAsACopy() {
        scenario.followHistoryRetention();
        scenario.startWith("restored-bodies");
        scenario.upgradeTo(new VersionRange(2, 4));
        Connection old = scenario.connect(1);
        old.run("ALTER SYSTEM SET history_retention = '1h'");
        String copy =
                "FLASHBACK SCHEMA s AS OF SYSTEM TIME %s RENAME TO u"
                        .formatted(old.query("SELECT txid_current()"));
        old.run("DROP SCHEMA s CASCADE");
        scenario.upgrade();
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
    void aBodyFollowsAPartitionOutOfItsParentsStorage() {
        scenario.startWith("two-partitions");
        scenario.upgrade();
        Connection client = scenario.connect(2);
        client.run(
                "CREATE FUNCTION bump() RETURNS int BEGIN ATOMIC UPDATE p_0 SET n = n + 1 WHERE id = 2 RETURNING n + 5;END");
        assertThat(client.query("SELECT bump()")).isEqualTo("6");
        client.run("ADMIN UPGRADE PARTITIONS");
        assertThat(client.query("SELECT bump()")).isEqualTo("7");
        assertThat(client.query("ALTER TABLE p DROP n")).contains("2BP01");
    }
}

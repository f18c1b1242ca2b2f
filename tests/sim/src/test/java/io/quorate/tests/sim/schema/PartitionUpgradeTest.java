package io.quorate.tests.sim.schema;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.NodeId;
import io.quorate.common.error.QuorateException;
import io.quorate.sim.SimDisk;
import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Client;
import io.quorate.sql.api.Session;
import io.quorate.sql.upgrade.CatalogUpgrade;
import io.quorate.tests.sim.schema.Scenario.Connection;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Partitions that share the storage of their table are converted before their database opens.
final class PartitionUpgradeTest {
    private static final Map<String, String> SKIP = Map.of(CatalogUpgrade.SKIP_SETTING, "on");

    /// The copy of each row of a table takes as many seconds as the table `pace` says.
    private static final String SLOW_INDEX =
            """
            BEGIN; CREATE TABLE pace AS SELECT 0.0 AS seconds; \
            CREATE FUNCTION slow(id int) RETURNS int IMMUTABLE LANGUAGE sql \
            AS 'SELECT id FROM public.pace, pg_sleep(seconds)'; CREATE INDEX slowly ON %s (slow(id)); \
            UPDATE pace SET seconds = 5; COMMIT\
            """;

    private static final String CONVERSIONS =
            " FROM quorate_internal.jobs WHERE description LIKE 'partitions of%' AND status = 'running'";

    private final Scenario scenario = new Scenario();

    @AfterEach
    void close() {
        scenario.close();
    }

    @Test
    void viewsKeysAndPrivilegesSurvive() {
        start("dependents");
        Connection client = scenario.connect(2);

        client.run("UPDATE v SET n = 1 WHERE id = 2; INSERT INTO child VALUES (3, 1)");
        assertThat(client.query("SELECT sum(id), sum(n) FROM v")).isEqualTo("30|1");
        assertThat(client.query("EXPLAIN TABLE p")).contains("p_1");
        assertThat(client.query("ADMIN UPGRADE PARTITIONS; ADMIN CHECK TABLE p")).isEmpty();
        assertThat(client.query("DELETE FROM p_1 WHERE id = 3")).isEqualTo("ERROR 23503");
        assertThat(client.query("SET ROLE clerk; SELECT count(*) FROM p_0")).isEqualTo("5");
        assertThat(client.query("TABLE p_1")).isEqualTo("ERROR 42501");
    }

    @Test
    void boundBodiesAndPoliciesFollowTheColumnsOfAPartition() {
        start("bound-dependents");
        Connection client = scenario.connect(2);

        assertThat(client.query("SELECT bump()")).isEqualTo("6");
        assertThat(client.query("REFRESH MATERIALIZED VIEW m; TABLE m")).isEqualTo("30|1");
        assertThat(client.query("ALTER TABLE p DROP n")).contains("2BP01");
        assertThat(client.query("SET ROLE clerk; TABLE guarded")).isEqualTo("2");
    }

    /// The open session stands for one of the previous release, on another node.
    @Test
    void twoNodesWaitForAWriterAndKeepItsChange() {
        start("two-partitions");
        Connection writer = unconverted(1);
        writer.run("BEGIN; DELETE FROM p WHERE id = 1");

        for (int node : List.of(2, 3)) {
            assertThat(refusal(node))
                    .isEqualTo(
                            "57P03 database \"quorate\" is being upgraded: partitions of table \"public.p\" (1 of 1), waiting for a lock on the table");
        }
        writer.run("DELETE FROM p WHERE id = 3; COMMIT");

        for (int node : List.of(2, 3)) {
            assertThat(scenario.connect(node).query("SELECT sum(id) FROM p_1")).isEqualTo("21");
        }
        assertThat(
                        writer.query(
                                "SELECT count(*) FROM quorate_internal.events WHERE kind = 'upgrade'"))
                .isEqualTo("1");
    }

    @Test
    void aLongCopyShowsItsProgressAndCanBeCancelled() {
        start("two-partitions");
        Connection admin = unconverted(1);
        admin.run("CREATE DATABASE other TEMPLATE template0");
        admin.run(SLOW_INDEX.formatted("p"));

        assertThat(refusal(1)).startsWith("57P03").endsWith("copying, 0 of 10 rows copied");
        assertThat(scenario.engine(1).upgradeProblems())
                .singleElement()
                .asString()
                .contains("public.p");
        Connection other = scenario.connect(1, "other");
        other.run("CANCEL JOB " + other.query("SELECT id" + CONVERSIONS));

        assertThat(refusal(1)).startsWith("55000").contains("has failed", "cancel");
        assertThat(admin.query("SELECT sum(id) FROM p")).isEqualTo("55");
    }

    @Test
    void theUpgradeGoesOnAfterALossOfPower() {
        start("two-tables");
        unconverted(1).run(SLOW_INDEX.formatted("late"));
        assertThat(refusal(1)).contains("public.late", "copying");

        scenario.losePowerAndRestart();
        Connection admin = unconverted(3);
        assertThat(admin.query("SELECT count(*) FROM early_1")).isEqualTo("15");
        assertThat(admin.query("SELECT count(*), to_regclass('late_1') FROM late"))
                .isEqualTo("30|null");
        admin.run("UPDATE pace SET seconds = 0");
        // An attempt that has begun meanwhile reads the old pace.
        scenario.losePowerAndRestart();

        Connection client = scenario.connect(2);
        assertThat(client.query("SELECT count(*), sum(id) FROM late_1")).isEqualTo("15|225");
        assertThat(client.query("ADMIN CHECK TABLE early; ADMIN CHECK TABLE late")).isEmpty();
    }

    @Test
    void aTableThatMightFillTheDiskIsCopiedOnceThereIsRoom() {
        start("two-partitions");
        Connection admin = unconverted(1);
        admin.run("ALTER TABLE p ADD t text DEFAULT repeat('x', 100000)");
        SimDisk disk = scenario.machine(2).disk();
        disk.limitBytes(1L << 40);
        disk.limitBytes(disk.totalBytes() - disk.freeBytes() + 3_000_000);

        assertThat(refusal(2))
                .startsWith("55000")
                .containsPattern("needs 400\\d{4} bytes of free disk space");
        assertThat(admin.query("SELECT sum(length(t)) FROM p")).isEqualTo("1000000");

        disk.limitBytes(1L << 40);
        scenario.world.runFor(Duration.ofSeconds(6));
        assertThat(scenario.connect(2).query("SELECT sum(length(t)) FROM p_0")).isEqualTo("500000");
        assertThat(scenario.engine(2).upgradeProblems()).isEmpty();
    }

    @Test
    void afterAFailureASuperuserReadsAndRepairsTheTable() {
        start("dependents");
        Connection admin = unconverted(1);
        admin.run(
                "BEGIN; CREATE TABLE factor AS SELECT 1 AS n; GRANT SELECT ON factor TO keeper; CREATE FUNCTION f(id int) RETURNS int IMMUTABLE RETURN id * (SELECT n FROM factor); CREATE UNIQUE INDEX broken ON p (k, f(id)); UPDATE factor SET n = 0; ALTER ROLE clerk LOGIN; COMMIT");

        assertThat(refusal(2)).startsWith("55000").contains("public.p", "unique");
        assertThat(scenario.engine(2).upgradeProblems())
                .singleElement()
                .asString()
                .contains("has failed");
        assertThat(
                        admin.query(
                                "SELECT message FROM quorate_internal.events WHERE severity = 'warning'"))
                .contains("the upgrade has failed");
        assertThat(refusal(2, "clerk", SKIP)).startsWith("42501");
        assertThat(admin.query("SELECT sum(id) FROM p")).isEqualTo("55");
        assertThat(admin.query("INSERT INTO p VALUES (11, 2)")).isEqualTo("ERROR 55000");

        admin.run("DROP INDEX broken; CREATE TABLE p_0 ()");
        scenario.world.runFor(Duration.ofSeconds(10));
        assertThat(refusal(2)).contains("its name is free");

        admin.run("DROP TABLE p_0");
        scenario.world.runFor(Duration.ofSeconds(10));
        assertThat(scenario.connect(2).query("SELECT sum(id) FROM v")).isEqualTo("30");
    }

    @Test
    void copiesOfTemplatesAndDroppedTablesAreConverted() {
        start("template");
        unconverted(1).run("ALTER SYSTEM SET history_retention = '1h'; DROP TABLE p");
        Connection client = scenario.connect(2);

        client.run("CREATE DATABASE copied TEMPLATE model; FLASHBACK TABLE p TO BEFORE DROP");

        for (Connection each :
                List.of(client, scenario.connect(3, "copied"), scenario.connect(1, "model"))) {
            assertThat(each.query("SELECT sum(id) FROM p_1")).isEqualTo("25");
        }
    }

    @Test
    void theTimeBeforeTheConversionCanBeCopiedButNotQueried() {
        start("default-partition");
        Connection admin = unconverted(1);
        admin.run("ALTER SYSTEM SET history_retention = '1h'");
        String past = " AS OF SYSTEM TIME " + admin.query("SELECT txid_current()");
        Connection client = scenario.connect(2);
        client.run("DELETE FROM p");

        assertThat(client.query("SELECT count(*) FROM p" + past)).isEqualTo("ERROR 55000");
        assertThat(client.query("FLASHBACK TABLE p" + past)).isEqualTo("ERROR 55000");
        client.run("FLASHBACK TABLE p" + past + " RENAME TO q");

        assertThat(client.query("ADMIN CHECK TABLE q")).isEmpty();
        assertThat(client.query("SELECT a.v, b.v FROM q_0 a, rest_restored b")).isEqualTo("5|6");
        assertThat(
                        client.query(
                                "SELECT relname FROM pg_class WHERE relnamespace = 'public'::regnamespace GROUP BY 1 HAVING count(*) > 1"))
                .isEmpty();
    }

    @Test
    void aCopyOfASchemaBringsTheViewsOfItsPartitions() {
        start("tree");
        Connection admin = unconverted(1);
        admin.run("ALTER SYSTEM SET history_retention = '1h'");
        String past = " AS OF SYSTEM TIME " + admin.query("SELECT txid_current()");
        Connection client = scenario.connect(2);

        assertThat(client.query("FLASHBACK SCHEMA s" + past + " RENAME TO u"))
                .isEqualTo("ERROR 55000");
        client.run("DELETE FROM t; FLASHBACK SCHEMA public" + past + " RENAME TO u");

        assertThat(client.query("SELECT * FROM u.w, u.low")).isEqualTo("1|1|2|2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"FULL", "USING INDEX by_k"})
    void publishedPartitionsKeepTheReplicaIdentityOfTheirTable(String identity) {
        start("published");
        unconverted(1)
                .run(
                        "ALTER TABLE p DROP CONSTRAINT p_pkey; CREATE UNIQUE INDEX by_k ON p (k); ALTER TABLE p REPLICA IDENTITY "
                                + identity);

        assertThat(scenario.connect(2).query("UPDATE p_1 SET k = 3 RETURNING k")).isEqualTo("3");
    }

    private void start(String oldData) {
        scenario.followHistoryRetention();
        scenario.startWith(oldData);
        scenario.upgrade();
    }

    /// Connects without the upgrade.
    private Connection unconverted(int node) {
        assertThat(scenario.world.runUntil(scenario.cluster()::isOpen, Duration.ofMinutes(1)))
                .isTrue();
        return scenario.logIn(node, QuorateSql.SUPERUSER, SKIP, Client.LOCAL);
    }

    /// Returns the SQLSTATE and the message with which a node refuses a connection.
    private String refusal(int node) {
        return refusal(node, QuorateSql.SUPERUSER, Map.of());
    }

    private String refusal(int node, String user, Map<String, String> settings) {
        return scenario.world.call(
                scenario.cluster().node(new NodeId(node)).env(),
                () -> {
                    try (Session _ =
                            scenario.engine(node)
                                    .open(user, QuorateSql.DATABASE, settings, Client.LOCAL)) {
                        return "the connection is open";
                    } catch (QuorateException error) {
                        return error.sqlState() + " " + error.message();
                    }
                });
    }
}

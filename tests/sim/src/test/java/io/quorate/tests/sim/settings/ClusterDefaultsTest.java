package io.quorate.tests.sim.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Client;
import io.quorate.sql.internal.DrainWire;
import io.quorate.sql.internal.login.InternalClient;
import io.quorate.sql.internal.replication.DefaultTimeZone;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.schema.Scenario;
import io.quorate.tests.sim.schema.Scenario.Connection;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// The defaults that ALTER SYSTEM and ALTER ROLE ALL give to the sessions of all nodes.
final class ClusterDefaultsTest {
    private static final String TIMEOUT =
            "SELECT setting, reset_val, source FROM pg_settings WHERE name = 'lock_timeout'";

    private final Scenario scenario = new Scenario();

    @AfterEach
    void close() {
        scenario.close();
    }

    @Test
    void eachLevelOverridesTheOnesBelowIt() {
        Connection admin = scenario.connect(1);
        admin.run("CREATE ROLE ann LOGIN");
        assertThat(logIn("ann", Map.of()).query(TIMEOUT)).isEqualTo("0|0|default");
        List<String> levels =
                List.of(
                        "SYSTEM",
                        "ROLE ALL",
                        "DATABASE quorate",
                        "ROLE ann",
                        "ROLE ann IN DATABASE quorate");
        List<String> shown =
                List.of(
                        "1000|1000|configuration file",
                        "2000|2000|global",
                        "3000|3000|database",
                        "4000|4000|user",
                        "5000|5000|database user");
        for (int i = 0; i < levels.size(); i++) {
            admin.run("ALTER " + levels.get(i) + " SET lock_timeout = " + (i + 1) * 1_000);
            assertThat(logIn("ann", Map.of()).query(TIMEOUT)).isEqualTo(shown.get(i));
        }
        Connection ann = logIn("ann", Map.of("lock_timeout", "6s"));
        assertThat(ann.query("SET lock_timeout = 0; " + TIMEOUT)).isEqualTo("0|6000|session");
        assertThat(ann.query("RESET ALL; " + TIMEOUT)).isEqualTo("6000|6000|client");
        assertThat(
                        ann.query(
                                "SELECT unnest(setconfig) FROM pg_db_role_setting WHERE setrole = 0 AND setdatabase = 0"))
                .isEqualTo("lock_timeout=2s");
        assertThat(ann.query("ALTER ROLE ALL RESET ALL")).isEqualTo("ERROR 42501");
        assertThat(ann.query("ALTER SYSTEM RESET lock_timeout")).isEqualTo("ERROR 42501");

        Cluster.NODES.forEach(scenario.cluster()::losePowerAndRestart);
        admin = scenario.connect(2);
        for (int i = levels.size() - 1; i >= 0; i--) {
            assertThat(logIn("ann", Map.of()).query(TIMEOUT)).isEqualTo(shown.get(i));
            admin.run("ALTER " + levels.get(i) + " RESET lock_timeout");
        }
        assertThat(logIn("ann", Map.of()).query(TIMEOUT)).isEqualTo("0|0|default");
    }

    @Test
    void openSessionsFollowAlterSystemUnlessTheyChoseAValue() {
        Connection admin = scenario.connect(1);
        Connection follows = scenario.connect(2);
        Connection chose = scenario.connect(2);
        Connection undid = scenario.connect(3);
        Connection inBlock = scenario.connect(3);
        chose.run("SET lock_timeout = 0; BEGIN; RESET ALL; ROLLBACK");
        undid.run(
                "BEGIN; SAVEPOINT s; SET lock_timeout = 7; ROLLBACK TO s; SET LOCAL lock_timeout = 8; COMMIT");
        inBlock.run("BEGIN");
        admin.run(
                "ALTER SYSTEM SET lock_timeout = '1s'; ALTER SYSTEM SET app.tier = gold; ALTER ROLE ALL SET work_mem = '8MB'");
        for (Connection each : List.of(admin, follows, undid)) {
            assertThat(each.query(TIMEOUT)).isEqualTo("1000|1000|configuration file");
        }
        assertThat(follows.query("SELECT current_setting('app.tier'), current_setting('work_mem')"))
                .isEqualTo("gold|64MB");
        assertThat(chose.query(TIMEOUT)).isEqualTo("0|1000|session");
        assertThat(inBlock.query("SHOW lock_timeout")).isEqualTo("0");
        assertThat(inBlock.query("COMMIT; SHOW lock_timeout")).isEqualTo("1s");
        assertThat(chose.query("DISCARD ALL; SHOW lock_timeout")).isEqualTo("1s");

        admin.run(
                "ALTER SYSTEM SET timezone = 'Asia/Tokyo'; ALTER SYSTEM SET history_retention = '1h'; CREATE ROLE ann LOGIN");
        assertThat(admin.query("SELECT name FROM pg_file_settings ORDER BY seqno"))
                .isEqualTo("history_retention TimeZone app.tier lock_timeout");
        Connection ann = logIn("ann", Map.of());
        assertThat(ann.query("SELECT count(*) FROM pg_file_settings")).isEqualTo("3");
        assertThat(ann.query(DefaultTimeZone.READS_FILES)).isEqualTo("1");
        assertThat(ann.query(DefaultTimeZone.OF_FILES)).isEqualTo("Asia/Tokyo");

        admin.run("ALTER SYSTEM RESET ALL");
        assertThat(chose.query(TIMEOUT)).isEqualTo("0|0|default");
        assertThat(follows.query("SHOW app.tier")).isEmpty();
        assertThat(logIn("ann", Map.of()).query("SHOW work_mem")).isEqualTo("8MB");
    }

    @Test
    void badDefaultsAreRefusedAndHarshOnesCanBeUndone() {
        Connection admin = scenario.connect(1);
        for (String level : List.of("ALTER SYSTEM", "ALTER ROLE ALL")) {
            assertThat(admin.query(level + " SET lock_timeout = soon")).isEqualTo("ERROR 22023");
            assertThat(admin.query(level + " SET missing = 1")).isEqualTo("ERROR 42704");
            assertThat(admin.query(level + " SET role = quorate")).isEqualTo("ERROR 0A000");
            assertThat(admin.query(level + " SET a.b = '" + "x".repeat(20_000) + "'"))
                    .isEqualTo("ERROR 54000");
        }
        admin.run("BEGIN; ALTER ROLE ALL SET work_mem = '8MB'; ROLLBACK; CREATE ROLE ann LOGIN");
        assertThat(admin.query("SELECT count(*) FROM pg_db_role_setting")).isEqualTo("0");

        admin.run("ALTER SYSTEM SET default_transaction_read_only = on");
        assertThat(admin.query("CREATE TABLE t ()")).isEqualTo("ERROR 25006");
        admin.run("ALTER SYSTEM RESET default_transaction_read_only; CREATE TABLE t ()");

        admin.run(
                "ALTER ROLE ALL SET lock_timeout = 1; ALTER SYSTEM SET app.tier = gold; ALTER SYSTEM SET statement_timeout = 1");
        String slow =
                "SELECT current_setting('lock_timeout'), current_setting('app.tier') FROM pg_sleep(1)";
        assertThat(admin.query(slow)).isEqualTo("ERROR 57014");
        Map<String, String> ofCommand = Map.of("application_name", DrainWire.ADMIN_APPLICATION);
        assertThat(logIn("ann", ofCommand).query(slow)).isEqualTo("ERROR 57014");
        assertThat(logIn(QuorateSql.SUPERUSER, ofCommand).query(slow)).isEqualTo("0|gold");
        assertThat(scenario.connect(2, QuorateSql.DATABASE, InternalClient.BACKGROUND).query(slow))
                .isEqualTo("0|gold");
        logIn(QuorateSql.SUPERUSER, ofCommand)
                .run("ALTER SYSTEM RESET ALL; ALTER ROLE ALL RESET ALL");
        assertThat(admin.query(slow)).isEqualTo("0|");
    }

    private Connection logIn(String user, Map<String, String> settings) {
        return scenario.logIn(2, user, settings, Client.LOCAL);
    }
}

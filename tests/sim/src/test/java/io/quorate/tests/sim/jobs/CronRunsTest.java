package io.quorate.tests.sim.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.api.Client;
import io.quorate.sql.parse.Parser;
import io.quorate.testing.LongTier;
import io.quorate.tests.sim.schema.Scenario;
import io.quorate.tests.sim.schema.Scenario.Connection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// The runs of cron jobs. The session script `pg-cron` covers the functions and tables.
@LongTier
final class CronRunsTest {
    private static final String RUNNING =
            "SELECT count(*) FROM cron.job_run_details WHERE status = 'running'";

    private final Scenario scenario = new Scenario();

    @AfterEach
    void close() {
        scenario.close();
    }

    @Test
    void aRunLogsInAsItsOwner() {
        Connection admin = install();
        admin.run("CREATE TABLE seen (who text, memory text); CREATE TABLE secret ()");
        admin.run("GRANT INSERT ON seen TO ann; ALTER ROLE ann SET work_mem = '7MB'");
        admin.run("SET ROLE ann");
        schedule(admin, "INSERT INTO seen VALUES (session_user, current_setting('work_mem'))");
        admin.run("RESET ROLE");
        awaitMessage(admin, "INSERT 0 1");
        assertThat(admin.query("SELECT DISTINCT * FROM seen")).isEqualTo("ann|7MB");

        admin.run("SELECT cron.alter_job(1, command => 'RESET ROLE;TABLE secret')");
        awaitMessage(admin, "ERROR:  permission denied for table secret\n");
        admin.run("ALTER ROLE ann NOLOGIN");
        awaitMessage(admin, "connection failed: role \"ann\" is not permitted to log in");
        admin.run("ALTER ROLE ann LOGIN; REVOKE CONNECT ON DATABASE quorate FROM PUBLIC");
        awaitMessage(admin, "connection failed: permission denied for database \"quorate\"");
        admin.run("ALTER ROLE ann RENAME TO anna; CREATE ROLE ann LOGIN SUPERUSER");
        awaitMessage(
                admin,
                "connection failed: the job belongs to an earlier role named \"ann\"; schedule it again");
        admin.run("SELECT cron.alter_job(1, username => 'ann')");
        awaitMessage(admin, "0 rows");
        admin.run("SELECT cron.alter_job(1, command => 'COPY seen FROM STDIN')");
        awaitMessage(admin, "ERROR:  COPY not supported\n");
        admin.run("SELECT cron.alter_job(1, command => 'VACUUM seen')");
        awaitMessage(admin, "VACUUM");
        admin.run("UPDATE cron.job SET nodename = 'db2'");
        awaitMessage(admin, "connection failed: a job cannot run on the other server \"db2\"");
    }

    @Test
    void aUsersCodeDoesNotRunAsTheSuperuser() {
        Connection admin = install();
        admin.run(
                "GRANT ALL ON ALL TABLES IN SCHEMA cron TO ann; ALTER DATABASE quorate OWNER TO ann");
        admin.run("SELECT cron.schedule('@yearly', ''); SET ROLE ann");
        admin.run(
                "CREATE FUNCTION fail() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RAISE no_data_found;END'");
        for (String table : List.of("job", "job_claim", "job_run_details")) {
            admin.run(
                    "CREATE TRIGGER t BEFORE INSERT ON cron." + table + " EXECUTE FUNCTION fail()");
        }
        admin.run("CREATE FUNCTION fail(text, text) RETURNS bool RETURN 1 / (length($1) * 0) = 1");
        admin.run("CREATE OPERATOR = (FUNCTION = fail, LEFTARG = text, RIGHTARG = text)");
        admin.run("ALTER DATABASE quorate SET search_path = public, pg_catalog");
        admin.run("SET search_path = public, pg_catalog");
        schedule(admin, "SELECT 1");
        admin.run("RESET search_path");
        awaitMessage(admin, "1 row");
        assertThat(admin.query("SELECT cron.unschedule(1)")).isEqualTo("ERROR 42501");
        assertThat(admin.query("TABLE cron.job_claim")).isEmpty();
        assertThat(admin.query("CREATE FUNCTION f() RETURNS int8 LANGUAGE c AS 'cron_schedule'"))
                .startsWith("ERROR");

        admin.run("RESET ROLE; ALTER SCHEMA cron RENAME TO moved; CREATE SCHEMA cron");
        assertThat(admin.query("SELECT moved.schedule('@daily', '')")).isEqualTo("ERROR 55000");
    }

    @Test
    void theClustersDefaultsLimitRunsButNotTheScheduler() {
        Connection admin = install();
        admin.run("CREATE TABLE t (); SET default_transaction_read_only = off");
        admin.run("SET statement_timeout = 0");
        admin.run("ALTER SYSTEM SET hba_rules = 'host all all all reject'");
        admin.run("ALTER SYSTEM SET default_transaction_read_only = on");
        schedule(admin, "INSERT INTO t DEFAULT VALUES");
        awaitMessage(admin, "ERROR:  cannot execute INSERT in a read-only transaction\n");
        admin.run("ALTER ROLE ALL SET statement_timeout = 1");
        schedule(admin, "SELECT pg_sleep(1)");
        awaitMessage(admin, "ERROR:  canceling statement due to statement timeout\n");
    }

    @Test
    void runsTakeTurnsAndCanBeCanceled() {
        Connection admin = install();
        admin.run("SET ROLE ann");
        schedule(admin, "SELECT pg_sleep(1000)");
        pass(5);
        assertThat(admin.query("SELECT status FROM cron.job_run_details")).isEqualTo("running");
        admin.run(
                "CANCEL JOB "
                        + admin.query("SELECT id FROM quorate_internal.jobs WHERE kind = 'cron'"));
        for (String signal : List.of("pg_cancel_backend", "pg_terminate_backend")) {
            pass(3);
            admin.run(
                    "SELECT "
                            + signal
                            + "(job_pid) FROM cron.job_run_details WHERE status = 'running'");
        }
        pass(3);
        admin.run("SELECT cron.unschedule('job')");
        pass(4);
        assertThat(admin.query("SELECT return_message FROM cron.job_run_details ORDER BY runid"))
                .isEqualTo(
                        "job canceled ERROR:  canceling statement due to user request\n connection lost job canceled");
        assertThat(admin.query("RESET ROLE; TABLE cron.job_claim")).isEmpty();

        schedule(admin, "SELECT pg_sleep(1000)");
        await(admin, RUNNING, "1");
        admin.run("DROP EXTENSION pg_cron");
        await(
                admin,
                "SELECT count(*) FROM pg_stat_activity WHERE application_name = 'pg_cron'",
                "0");
    }

    @Test
    void theRunOfALostNodeIsRecordedAndNotRepeated() {
        Connection admin = install();
        admin.run("SELECT cron.schedule('* * * * *', 'SELECT pg_sleep(50)')");
        await(admin, RUNNING, "1");
        int node =
                Integer.parseInt(
                        admin.query(
                                "SELECT coordinator FROM quorate_internal.jobs WHERE kind = 'cron'"));
        Connection other = scenario.connect(node % 3 + 1);
        scenario.machine(node).kill();
        pass(45);
        assertThat(other.query("SELECT status, return_message FROM cron.job_run_details"))
                .isEqualTo("failed|server restarted");
        await(other, RUNNING, "1");
    }

    @Test
    void aClockThatGoesBackRepeatsNoTime() {
        Connection admin = install();
        schedule(admin, "SELECT 1");
        pass(6);
        List.of(1, 2, 3).forEach(node -> scenario.machine(node).clock().jumpMillis(-3_000));
        pass(6);
        assertThat(
                        admin.query(
                                "SELECT count(*) - count(DISTINCT date_trunc('second', start_time)), count(*) BETWEEN 8 AND 10 FROM cron.job_run_details"))
                .isEqualTo("0|true");
    }

    @Test
    void oneWrongClockNeitherStopsJobsNorUsesUpTheirTimes() {
        Connection admin = install();
        schedule(admin, "SELECT 1");
        awaitMessage(admin, "1 row");
        int node =
                Integer.parseInt(
                        admin.query(
                                "SELECT max(coordinator) FROM quorate_internal.jobs WHERE kind = 'cron'"));
        String runs = "SELECT count(*) FROM cron.job_run_details";
        for (long jumpMillis : List.of(3_600_000L, -7_200_000L)) {
            int before = Integer.parseInt(admin.query(runs));
            scenario.machine(node).clock().jumpMillis(jumpMillis);
            pass(8);
            assertThat(Integer.parseInt(admin.query(runs)) - before).isBetween(5, 9);
        }
    }

    @Test
    void jobsRunsAndRecordsAreLimited() {
        Connection admin = install();
        assertThat(admin.query("SELECT cron.schedule('@daily', repeat('x', 100001))"))
                .isEqualTo("ERROR 54000");
        admin.run(
                "INSERT INTO cron.job (schedule, command, nodeport, active) SELECT '@daily', '', 0, false FROM generate_series(1, 999)");
        schedule(admin, "SELECT 1");
        schedule(admin, "SELECT 2");
        assertThat(admin.query("SELECT cron.schedule('@daily', '')")).isEqualTo("ERROR 54000");
        admin.run("DELETE FROM cron.job; CREATE ROLE bob LOGIN; CREATE ROLE cy LOGIN");

        for (String role : List.of("ann", "bob", "cy")) {
            admin.run(
                    "SELECT cron.schedule_in_database(n::text, '1 second', 'SELECT pg_sleep(1000)', 'quorate', '%s') FROM generate_series(1, 20) n"
                            .formatted(role));
            pass(4);
            assertThat(admin.query(RUNNING)).isEqualTo(role.equals("ann") ? "16" : "32");
        }
        admin.run("DELETE FROM cron.job");
        await(admin, RUNNING, "0");
        admin.run("DELETE FROM cron.job_run_details");
        admin.run("INSERT INTO cron.job_run_details (runid) VALUES (1000), (1001), (101000)");
        await(admin, "SELECT runid FROM cron.job_run_details ORDER BY 1", "1001 101000");
    }

    @Test
    void noJobRunsInAStandbyOrFromACopy() {
        Connection admin = install();
        admin.run("CREATE DATABASE shop");
        Connection shop = scenario.connect(2, "shop", Client.LOCAL);
        shop.run("CREATE EXTENSION pg_cron");
        assertThat(shop.query("SELECT cron.schedule_in_database('j', '@daily', '', 'quorate')"))
                .isEqualTo("ERROR 0A000");
        admin.run("ALTER DATABASE shop SET default_transaction_read_only = on");
        schedule(shop, "SELECT 1");
        admin.run("ALTER DATABASE shop SET quorate_migrate.standby = 's'");
        pass(2);
        String runs = "SELECT count(*) FROM cron.job_run_details";
        String before = shop.query(runs);
        admin.run("SELECT cron.schedule_in_database('j', '1 second', 'SELECT 1', 'shop')");
        pass(4);
        assertThat(shop.query(runs)).isEqualTo(before);
        assertThat(admin.query(runs)).isEqualTo("0");

        shop.disconnect();
        admin.run("CREATE DATABASE copy TEMPLATE shop; ALTER DATABASE shop RESET ALL");
        awaitMessage(admin, "1 row");
        await(
                scenario.connect(2, "shop", Client.LOCAL),
                "SELECT (" + runs + ") > " + before,
                "true");
        Connection copy = scenario.connect(3, "copy", Client.LOCAL);
        assertThat(copy.query(runs)).isEqualTo(before);
        copy.run("SELECT cron.alter_job(1, database => 'copy', command => 'VALUES (1), (2)')");
        awaitMessage(copy, "2 rows");
    }

    @Test
    void aCopyAndItsOriginalDoNotRunJobsInEachOther() {
        Connection admin = scenario.connect(1);
        admin.run("CREATE DATABASE shop");
        Connection shop = scenario.connect(2, "shop", Client.LOCAL);
        shop.run("CREATE EXTENSION pg_cron");
        schedule(shop, "SELECT 1");
        shop.run("SELECT cron.schedule_in_database('other', '1 second', 'SELECT 1', 'quorate')");
        await(shop, "SELECT count(DISTINCT jobid) FROM cron.job_run_details", "2");
        shop.disconnect();
        admin.run("CREATE DATABASE copy TEMPLATE shop");
        admin.run("ALTER DATABASE shop RENAME TO old; ALTER DATABASE copy RENAME TO shop");
        Connection old = scenario.connect(2, "old", Client.LOCAL);
        Connection copy = scenario.connect(2, "shop", Client.LOCAL);
        String afterSwap = jobsThatRun(old) + "/" + jobsThatRun(copy);
        old.run("DROP EXTENSION pg_cron");
        assertThat(List.of(afterSwap, jobsThatRun(copy))).containsExactly("2/1", "1");

        copy.run("SELECT cron.alter_job(2, database => 'quorate')");
        assertThat(jobsThatRun(copy)).isEqualTo("1 2");
        copy.run("UPDATE cron.job SET database = 'old'");
        assertThat(jobsThatRun(copy)).isEqualTo("1 2");
    }

    @Test
    void aFlashbackBringsJobsBack() {
        Connection admin = install();
        schedule(admin, "SELECT 1");
        awaitMessage(admin, "1 row");
        admin.run("DELETE FROM cron.job");
        admin.run("FLASHBACK TABLE cron.job AS OF SYSTEM TIME '-500ms'");
        admin.run("SELECT cron.alter_job(1, command => 'VALUES (1), (2)')");
        awaitMessage(admin, "2 rows");

        admin.run("CREATE TABLE t (); DROP SCHEMA public CASCADE");
        admin.run("FLASHBACK SCHEMA public TO BEFORE DROP");
        admin.run("SELECT cron.alter_job(1, command => 'VALUES (1), (2), (3)')");
        awaitMessage(admin, "3 rows");
    }

    @Test
    void theJobsOfTheManualDoTheirWork() throws IOException {
        Connection admin = scenario.connect(1);
        String page = Files.readString(Path.of("../../docs/reference/sql/scheduled-sql.md"));
        for (MatchResult block :
                Pattern.compile("(?s)```sql\n(.*?)```").matcher(page).results().toList()) {
            Parser.parseScript(block.group(1)).forEach(each -> admin.run(each.text()));
        }
        admin.run(
                "INSERT INTO login_token SELECT gen_random_uuid(), now() + (n - 1200) * interval '1 day' FROM generate_series(1, 1203) n");
        admin.run(
                "CREATE TABLE reading_19600101 PARTITION OF reading FOR VALUES FROM ('1960-01-01') TO ('1960-01-02')");
        admin.run(
                "DROP TABLE "
                        + admin.query("SELECT to_char(current_date + 7, '\"reading_\"YYYYMMDD')"));
        admin.run("SELECT cron.alter_job(jobid, '2 seconds') FROM cron.job");
        await(
                admin,
                "SELECT count(DISTINCT jobid) FROM cron.job_run_details WHERE status = 'succeeded'",
                "2");
        assertThat(admin.query("SELECT count(*) FROM login_token")).isEqualTo("3");
        assertThat(admin.query("SELECT count(*), to_regclass('reading_19600101') FROM pg_inherits"))
                .isEqualTo("8|null");
    }

    private Connection install() {
        Connection admin = scenario.connect(2);
        admin.run(
                "CREATE EXTENSION pg_cron; CREATE ROLE ann LOGIN; GRANT USAGE ON SCHEMA cron TO ann");
        return admin;
    }

    private static void schedule(Connection client, String command) {
        client.run("SELECT cron.schedule('job', '1 second', $$" + command + "$$)");
    }

    /// Returns the ids of the jobs that start a run in the next seconds.
    private String jobsThatRun(Connection client) {
        pass(1);
        String last = client.query("SELECT max(runid) FROM cron.job_run_details");
        pass(3);
        return client.query(
                "SELECT DISTINCT jobid FROM cron.job_run_details WHERE runid > %s ORDER BY 1"
                        .formatted(last));
    }

    private void awaitMessage(Connection client, String message) {
        await(
                client,
                "SELECT return_message FROM cron.job_run_details WHERE end_time IS NOT NULL ORDER BY runid DESC LIMIT 1",
                message);
    }

    private void await(Connection client, String query, String answer) {
        for (int seconds = 0; seconds < 70 && !client.query(query).equals(answer); seconds++) {
            pass(1);
        }
        assertThat(client.query(query)).as(query).isEqualTo(answer);
    }

    private void pass(int seconds) {
        scenario.world.runFor(Duration.ofSeconds(seconds));
    }
}

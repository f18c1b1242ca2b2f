package io.quorate.tests.clients.programs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.embedded.QuorateCluster;
import io.quorate.embedded.junit.QuorateTest;
import io.quorate.testing.LongTier;
import io.quorate.testing.Prerequisite;
import io.quorate.tests.clients.Rows;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// PostgreSQL's monitors and tools read the catalogs, through a node that forwards.
@QuorateTest
@LongTier
@Timeout(900)
class MonitorsTest {
    /// The arguments of check_postgres, and a pattern that its output must contain. The other checks are
    /// about other programs, or read the server's files.
    private static final String CHECKS =
            """
            autovac_freeze => OK
            backends => OK.* of \\d+ connections
            bloat => OK
            commitratio --include=checked => OK.*checked: \\d
            connection => OK.*version 15
            custom_query --query=SELECT*FROM"answer" --warning=43 => OK.*42
            database_size --warning=1GB => OK.*checked: \\d
            dbstats --dbname=checked => commits:[1-9].*idxscan:[1-9].*dbname:checked
            disabled_triggers => WARNING|CRITICAL
            index_size --warning=1GB => OK.*largest index
            indexes_size --warning=1GB => OK.*largest table
            last_analyze => OK.*TABLE: public.item
            last_autoanalyze => UNKNOWN.*No matching tables have ever been analyzed
            locks => OK.*total=\\d
            prepared_txns => OK.*No prepared transactions
            query_runtime --queryname=answer --warning=600 => OK.*query runtime
            query_time --warning=1h => OK
            relation_size --warning=1GB => OK.*largest relation
            replication_slots --warning=1GB => OK
            sequence => CRITICAL.*nearly_used
            settings_checksum --critical=0 => checksum: \\p{XDigit}{32}
            table_size --warning=1GB => OK.*largest table
            timesync --warning=600 => OK.*timediff
            total_relation_size --warning=1GB => OK.*largest table
            txn_idle --warning=1h => OK.*longest idle in txn
            txn_time --warning=1h => OK.*longest txn
            txn_wraparound => OK
            version --warning=15 => OK
            archive_ready --warning=10 => pg_ls_dir.*does not exist
            hitratio => UNKNOWN
            last_autovacuum => UNKNOWN.*No matching tables have ever been vacuumed
            last_vacuum => UNKNOWN.*No matching tables have ever been vacuumed
            listener --warning=channel => pg_listener.*does not exist
            wal_files => pg_ls_dir.*does not exist
            """;

    private final QuorateCluster cluster;

    @TempDir Path work;

    MonitorsTest(QuorateCluster cluster) {
        this.cluster = cluster;
    }

    @Test
    void checkPostgres() throws Exception {
        List<String> command =
                List.of(
                        Prerequisite.CHECK_POSTGRES.require().toString(),
                        "--no-check_postgresrc",
                        "--timeout=300",
                        "--PGBINDIR=" + Prerequisite.POSTGRES15.require());
        AppDatabase database = monitored("checked");
        AppDatabase twin = monitored("twin");
        asSuperuser("ALTER ROLE checked SUPERUSER");
        SoftAssertions all = new SoftAssertions();
        try (Connection idle = database.dataSource(1).getConnection()) {
            Rows.execute(idle, "BEGIN", "UPDATE item SET n = 2 WHERE id = 1");
            for (String line : CHECKS.lines().toList()) {
                String[] parts = line.split(" => ");
                all.assertThat(check(command, database, parts[0])).as(parts[0]).containsPattern(parts[1]);
            }
        }
        String comparison =
                "same_schema --dbname=checked,twin --filter=noowner,noperm,nouser";
        all.assertThat(check(command, database, comparison)).contains("SAME_SCHEMA OK");
        try (Connection connection = twin.dataSource(0).getConnection()) {
            Rows.execute(connection, "ALTER TABLE item ADD extra int");
        }
        all.assertThat(check(command, database, comparison)).contains("CRITICAL", "item.extra");
        all.assertThat(
                        check(
                                database,
                                "replicate_row --dbname=checked --dbport=%d,%d --warning=600 --repinfo=item,id,2,n,2,3"
                                        .formatted(database.ports().get(0), database.ports().get(2))))
                .contains("REPLICATE_ROW OK");
        all.assertAll();
    }

    private String check(List<String> program, AppDatabase database, String arguments) throws IOException {
        List<String> command = new ArrayList<>(program);
        command.addAll(List.of(("--action=" + arguments).split(" ")));
        Process process =
                database.program(work, command.toArray(String[]::new)).redirectErrorStream(true).start();
        try (InputStream output = process.getInputStream()) {
            return new String(output.readAllBytes(), UTF_8);
        } finally {
            process.destroyForcibly();
        }
    }

    @Test
    void prometheusExporter() throws Exception {
        AppDatabase database = monitored("exported");
        asSuperuser("GRANT pg_monitor TO exported");
        ProcessBuilder exporter =
                database.program(
                        work, Prerequisite.POSTGRES_EXPORTER.require().toString(), "--web.listen-address=127.0.0.1:0");
        exporter.environment()
                .put(
                        "DATA_SOURCE_NAME",
                        "host=127.0.0.1 port=%d user=exported dbname=exported sslmode=disable"
                                .formatted(database.ports().getFirst()));
        Process process = exporter.redirectErrorStream(true).start();
        try (BufferedReader log = process.inputReader(UTF_8)) {
            String metrics;
            try (InputStream page = URI.create("http://" + addressIn(log) + "/metrics").toURL().openStream()) {
                metrics = new String(page.readAllBytes(), UTF_8);
            }
            process.toHandle().destroy();
            assertThat(log.lines().filter(line -> line.contains("level=error") || line.contains("level=warn")))
                    .singleElement()
                    .asString()
                    .contains("name=bgwriter", "no rows");
            assertThat(metrics)
                    .contains("\npg_up 1\n", "\npg_exporter_last_scrape_error 0\n")
                    .containsPattern("\npg_settings_work_mem_bytes\\S* [1-9]")
                    .containsPattern("\npg_database_size_bytes\\{datname=\"exported\"\\S* \\d")
                    .containsPattern("\npg_stat_database_xact_commit\\{\\S*datname=\"exported\"\\S* [1-9]")
                    .containsPattern("\npg_stat_activity_count\\{datname=\"exported\"\\S*state=\"active\"\\S* [1-9]")
                    .contains("\npg_locks_count{");
        } finally {
            process.destroyForcibly();
        }
    }

    private static String addressIn(BufferedReader log) throws IOException {
        Pattern listening = Pattern.compile("Listening on.*address=(127\\S+)");
        StringBuilder seen = new StringBuilder();
        for (String line = log.readLine(); line != null; line = log.readLine()) {
            Matcher found = listening.matcher(line);
            if (found.find()) {
                return found.group(1);
            }
            seen.append(line).append('\n');
        }
        throw new AssertionError("the exporter ended:\n" + seen);
    }

    @ParameterizedTest
    @ValueSource(ints = {15, 18})
    void onlyPsqlsCommandsListTheInternalViewsAndDumpsHoldOnlyChangedGrants(int major) throws Exception {
        AppDatabase database = AppDatabase.create(cluster, "described" + major, major);
        asSuperuser("ALTER ROLE " + database.name() + " SUPERUSER");
        Path bin = Prerequisite.postgres(major).require();
        String psql = bin.resolve("psql").toString();
        assertThat(
                        database.run(
                                work, psql, "-XAt", "-vON_ERROR_STOP=1", "-c\\dn+", "-c\\dv+ quorate_internal.*",
                                "-c\\d+ quorate_internal.metrics", "-cSET search_path = quorate_internal", "-c\\d links"))
                .containsPattern("(?m)^quorate_internal\\|quorate\\|\\|")
                .contains("quorate_internal|jobs|view|quorate|", "value|bigint|", "round_trip_ms|");
        assertThat(
                        database.run(
                                work, psql, "-XAt", "-c\\dv",
                                "-cSELECT n.nspname FROM pg_catalog.pg_namespace n",
                                "-cSELECT schemaname FROM pg_views UNION SELECT schema_name FROM information_schema.schemata",
                                "-cGRANT SELECT ON pg_stat_database TO pg_monitor",
                                "-cREVOKE SELECT ON pg_stat_activity FROM PUBLIC"))
                .contains("public")
                .doesNotContain("quorate_internal");

        String dump = database.run(work, bin.resolve("pg_dump").toString(), "--clean");
        assertThat(dump).doesNotContain("quorate_internal");
        assertThat(dump.lines().filter(line -> line.matches("(GRANT|REVOKE) .*")))
                .containsExactly(
                        "REVOKE SELECT ON TABLE pg_catalog.pg_stat_activity FROM PUBLIC;",
                        "GRANT SELECT ON TABLE pg_catalog.pg_stat_database TO pg_monitor;");
    }

    /// Creates a database with something for each check to find.
    private AppDatabase monitored(String name) throws SQLException {
        AppDatabase database = AppDatabase.create(cluster, name);
        try (Connection connection = database.dataSource(0).getConnection()) {
            Rows.execute(
                    connection,
                    "CREATE TABLE item (id serial PRIMARY KEY, n int CHECK (n > 0))",
                    "CREATE INDEX ON item (n)",
                    "INSERT INTO item (n) SELECT generate_series(1, 100)",
                    "CREATE VIEW answer AS SELECT 42 AS result FROM item WHERE id = 42",
                    "CREATE SEQUENCE nearly_used MAXVALUE 100 START 99",
                    "SELECT nextval('nearly_used'), result FROM answer",
                    "CREATE FUNCTION keep() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NEW; END'",
                    "CREATE TRIGGER kept BEFORE UPDATE ON item FOR EACH ROW EXECUTE FUNCTION keep()",
                    "ALTER TABLE item DISABLE TRIGGER kept",
                    "ANALYZE item");
        }
        return database;
    }

    private void asSuperuser(String statement) throws SQLException {
        try (Connection admin = cluster.dataSource().getConnection()) {
            Rows.execute(admin, statement);
        }
    }
}

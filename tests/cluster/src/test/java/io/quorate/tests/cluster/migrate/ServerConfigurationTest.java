package io.quorate.tests.cluster.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.cli.QuorateCommand;
import io.quorate.testing.LongTier;
import io.quorate.testing.Prerequisite;
import io.quorate.tests.cluster.Sql;
import io.quorate.tests.cluster.Subprocess;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A move keeps the results that depend on the source's configuration, and reports its host rules.
@LongTier
final class ServerConfigurationTest {
    private static final String RESULTS =
            """
            SELECT date '01/02/2026' - date '2026-01-01', timestamptz '2026-01-01 20:00+00'::date, interval '1 day',
                to_tsvector('houses'), current_schemas(false), current_setting('app.tenant'), 'a'::bytea
            """;

    private Path home;
    private SourceServer postgres;
    private LocalNode node;
    private String from;

    @BeforeEach
    void start(@TempDir Path directory, @TempDir Path data) throws IOException, SQLException {
        home = directory;
        postgres = new SourceServer(directory, 15);
        node = new LocalNode(data);
        from = postgres.url("shop");
        Sql.execute(postgres.url("postgres"), "CREATE DATABASE shop");
    }

    @AfterEach
    void stop() throws IOException {
        try (SourceServer _ = postgres) {
            if (node != null) {
                node.close();
            }
        }
    }

    @Test
    void serverWideSettingsBecomeThoseOfTheDatabase() throws IOException, SQLException {
        Sql.execute(
                from,
                """
                CREATE SCHEMA "A, b"; ALTER ROLE ALL SET IntervalStyle = iso_8601; ALTER ROLE postgres SET DateStyle = 'ISO, DMY'
                """);
        configure(
                """
                datestyle = 'SQL, DMY'
                search_path = '"A, b", PUBLIC'
                app.tenant = 'hush-hush'
                transform_null_equals = on
                statement_timeout = 1h
                """);
        Sql.execute(node.url("quorate"), "ALTER SYSTEM SET bytea_output = escape");
        assertThat(migrate(1, "start"))
                .containsPattern("REFUSED: .*\n +transform_null_equals")
                .contains("statement_timeout")
                .doesNotContain("hush-hush");
        migrate(0, "start", "--accept=transform_null_equals");

        Sql.execute(from, "ALTER ROLE ALL SET IntervalStyle = sql_standard");
        assertThat(migrate(1, "finish")).contains("DIFFERS intervalstyle");
        Sql.execute(node.url("quorate"), "ALTER DATABASE shop SET IntervalStyle = sql_standard");
        assertThat(migrate(0, "finish")).doesNotContain("TimeZone");

        Sql.execute(postgres.url("postgres"), "ALTER ROLE postgres RESET DateStyle");
        assertThat(psql(node.url("shop"))).isEqualTo(psql(from)).startsWith("31|02/01/2026|");
        assertThat(Sql.longs(node.url("shop"), "SELECT date '01/02/2026' - date '2026-01-01'"))
                .as("the JDBC driver sends a DateStyle without an order")
                .containsExactly(31L);
    }

    @Test
    void aSettingThatTheTargetWouldIgnoreIsRefused() throws IOException, SQLException {
        configure("xmloption = document\n");
        assertThat(migrate(1, "check")).containsPattern("REFUSED: .*not supported.*\n +xmloption");
        migrate(0, "check", "--accept=xmloption");
    }

    @Test
    void whatAPlainUserCannotReadIsRefused() throws IOException, SQLException {
        Sql.execute(
                from,
                """
                CREATE USER admin REPLICATION PASSWORD 'a'; ALTER DATABASE shop OWNER TO admin; ALTER ROLE admin SET IntervalStyle = iso_8601
                """);
        from = from.replaceFirst("user=.*", "user=admin&password=a");
        assertThat(migrate(1, "check"))
                .contains("for --accept: intervalstyle, pg_authid, pg_file_settings\n")
                .containsPattern("ACCESS: .*\n +pg_hba.conf")
                .contains("timezone = Asia/Tokyo");
    }

    @Test
    void hostRulesThatKeepOutARoleAreAnAccessFinding() throws IOException, SQLException {
        Sql.execute(
                from,
                """
                CREATE USER app; CREATE USER banned; CREATE USER unlisted; CREATE USER nearby; CREATE USER elsewhere; CREATE USER peer;
                CREATE ROLE former; CREATE ROLE team IN ROLE former; CREATE USER member IN ROLE team
                """);
        assertThat(migrate(0, "check")).contains("access: 0,");
        Files.writeString(
                home.resolve("data/pg_hba.conf"),
                """
                host all banned,+former 127.0.0.0/24 reject
                host postgres app all reject
                host postgres elsewhere all scram-sha-256
                host all peer all ident
                host all nearby 127.0.0.1/32 scram-sha-256
                host all postgres,app,banned,member all scram-sha-256
                """);
        String report = migrate(1, "start");
        assertThat(
                        report.substring(0, report.indexOf("NOTE"))
                                .lines()
                                .filter(line -> line.startsWith(" ")))
                .map(String::strip)
                .containsExactly("banned", "elsewhere", "member", "nearby", "peer", "unlisted");
        migrate(0, "check", "--accept-wider-access");
    }

    @Test
    void theConfigurationOfAQuorateSourceCountsToo(@TempDir Path data)
            throws IOException, SQLException {
        try (LocalNode primary = new LocalNode(data)) {
            from = primary.url("shop") + "&password=a";
            for (String statement :
                    List.of(
                            "CREATE DATABASE shop",
                            "CREATE USER app; CREATE USER banned; ALTER ROLE quorate PASSWORD 'a'",
                            "ALTER SYSTEM SET TimeZone = 'Asia/Tokyo'",
                            "ALTER SYSTEM SET hba_rules = E'host all banned all reject\\nhost all all 127.0.0.0/8 scram-sha-256\\nhost all all all md5'")) {
                Sql.execute(primary.url("quorate") + "&password=a", statement);
            }
            assertThat(migrate(1, "check"))
                    .containsPattern("ACCESS: host rules .*\n +banned\n(?! )")
                    .contains("timezone = Asia/Tokyo");
        }
    }

    private void configure(String lines) throws IOException {
        Files.writeString(home.resolve("data/postgresql.auto.conf"), lines);
        postgres.restart();
    }

    /// The JDBC driver would override the time zone.
    private String psql(String url) throws IOException {
        return Subprocess.run(
                0, postgres.client("psql", "-XAt", "-c", RESULTS, url.substring("jdbc:".length())));
    }

    private String migrate(int status, String step, String... options) {
        List<String> arguments =
                new ArrayList<>(
                        List.of(
                                "migrate",
                                step,
                                "--source=" + from,
                                "--url=" + node.url("quorate"),
                                "--pg-bin=" + Prerequisite.postgres(15).require()));
        arguments.addAll(List.of(options));
        StringWriter output = new StringWriter();
        assertThat(
                        QuorateCommand.run(
                                new PrintWriter(output, true), arguments.toArray(String[]::new)))
                .as("%s", output)
                .isEqualTo(status);
        return output.toString();
    }
}

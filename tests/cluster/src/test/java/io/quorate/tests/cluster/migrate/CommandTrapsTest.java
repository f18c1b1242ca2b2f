package io.quorate.tests.cluster.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.pgwire.ClientTls.Plaintext;
import io.quorate.server.cli.QuorateCommand;
import io.quorate.server.console.ConsoleApi;
import io.quorate.server.console.RequestGuard;
import io.quorate.server.console.Site;
import io.quorate.server.migrate.side.SqlClient;
import io.quorate.server.migrate.side.Target;
import io.quorate.server.net.http.HttpListener;
import io.quorate.server.node.QuorateNode;
import io.quorate.testing.Prerequisite;
import io.quorate.tests.cluster.Sql;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A plain role owns a database and fills it with [Traps]. The superuser then uses the console and
/// the commands on that database, in Quorate and in PostgreSQL.
///
/// Each test ends with planted faults: the superuser sends such statements in an ordinary session,
/// and the traps must spring.
final class CommandTrapsTest {
    private static final String SHOP = "shop";

    /// The options of the commands that have two sides.
    private List<String> sides = List.of();

    @Test
    void theConsoleAndTheCommandsOfOneCluster(@TempDir Path data, @TempDir Path files)
            throws IOException, SQLException, InterruptedException {
        try (LocalNode node = new LocalNode(data)) {
            String superuser = node.url("quorate");
            String owner = asOwner(superuser);
            Traps.createRole(superuser);
            Sql.execute(superuser, "CREATE SCHEMA work; ALTER DATABASE quorate OWNER TO mallory");
            Sql.execute(owner, Traps.SPRING);
            assertThat(Traps.hideBuiltIns(owner, "quorate")).isGreaterThan(150);

            openEveryPage(node.node());
            String url = "--url=" + superuser;
            run(0, "status", url);
            run(0, "drain", "1", "--cancel", url);
            assertThat(run(1, "decommission", "1", url)).doesNotContain("permission denied");
            run(0, "backup", files.resolve("backups").toString(), url);
            Path script =
                    Files.writeString(
                            files.resolve("one.test"),
                            "query I nosort\nSELECT count(*) WHERE 1 = 1\n----\n1\n");
            run(0, "slt", url, script.toString());

            assertThat(run(1, "tpcc", "load", url)).contains("role \"mallory\"", "currentSchema");
            String inOwnSchema = url + "&currentSchema=work,public,pg_catalog";
            run(0, "tpcc", "load", "--shrink=100", inOwnSchema);
            run(0, "tpcc", "run", "--clients=1", "--warm-up=0", "--transactions=30", inOwnSchema);
            run(0, "tpcc", "check", inOwnSchema);
            Sql.execute(superuser, "CREATE TABLE work.bank_account AS SELECT 7 AS mine");
            run(0, "demo", "bank", "--seconds=1", "--workers=2", inOwnSchema);
            assertThat(Sql.longs(superuser, "SELECT mine FROM work.bank_account"))
                    .containsExactly(7L);
            assertThat(Traps.isSprung(owner)).isFalse();

            assertSprings(superuser, "SELECT * FROM quorate_table_history(NULL, NULL)");
            assertSprings(superuser, "SELECT relname FROM pg_class");
            assertThat(Traps.isSprung(owner)).isTrue();
        }
    }

    @Test
    void aMoveFromPostgresAndBack(@TempDir Path postgres, @TempDir Path data)
            throws IOException, SQLException {
        try (SourceServer source = new SourceServer(postgres, 15);
                LocalNode node = new LocalNode(data)) {
            String from = asOwner(source.url(SHOP));
            String to = asOwner(node.url(SHOP));
            plant(source.url("postgres"), from);
            Sql.execute(
                    from,
                    "CREATE STATISTICS trap.s ON (id + trap.spring('statistics')) FROM trap.hidden");
            Sql.execute(from, "ALTER DATABASE shop SET role = mallory");
            choose(source.url(SHOP), node);

            assertThat(move(1, "migrate", "check", "--reverse"))
                    .contains("trap.logged calls trap.spring(text)", "trap.checked calls")
                    .doesNotContain("permission denied");
            move(0, "migrate", "start");
            move(0, "migrate", "verify");
            change(from);
            assertThat(move(0, "migrate", "verify"))
                    .contains("trap.logged is equal, 1 changed rows");
            assertThat(move(1, "migrate", "finish", "--reverse")).contains("--reverse would fail");
            assertThat(move(0, "migrate", "finish"))
                    .contains("Copying trap.keyless", "Refreshing trap.kept");
            assertThat(Sql.longs(to, "SELECT n FROM trap.keyless ORDER BY n"))
                    .containsExactly(1L, 2L);
            assertThat(Traps.isSprung(from)).isFalse();
            assertThat(Traps.isSprung(to)).isFalse();

            String safePath = "SET search_path = pg_catalog; ";
            assertSprings(source.url(SHOP), "SELECT relname FROM pg_class");
            assertSprings(source.url(SHOP), safePath + "SELECT p::text FROM trap.wide");
            assertSprings(source.url(SHOP), safePath + "SELECT FROM trap.logged LIMIT 0");
            assertSprings(node.url(SHOP), safePath + "INSERT INTO trap.keyless VALUES (3)");
            assertThat(Traps.isSprung(to)).isTrue();
        }
    }

    @Test
    void postgresRefusesWhatItCannotRunAsTheOwner(@TempDir Path postgres, @TempDir Path data)
            throws IOException, SQLException {
        try (SourceServer source = new SourceServer(postgres, 15);
                LocalNode node = new LocalNode(data)) {
            String superuser =
                    source.url(SHOP)
                            + "&options=-c%20role%3Dnone%20-c%20search_path%3Dpg_catalog%20-c%20default_transaction_read_only%3Doff";
            String from =
                    asOwner(source.url(SHOP)) + "&options=-c%20default_transaction_read_only%3Doff";
            String to = asOwner(node.url(SHOP));
            createShop(source.url("postgres"), from);
            Sql.execute(
                    from,
                    "CREATE UNLOGGED TABLE trap.t (n int, g int GENERATED ALWAYS AS (n) STORED UNIQUE); CREATE FUNCTION trap.on_ddl() RETURNS event_trigger LANGUAGE plpgsql AS $$BEGIN END$$");
            Sql.execute(from, "ALTER DATABASE shop SET role = mallory");
            choose(source.url(SHOP), node);

            Sql.execute(
                    superuser,
                    "CREATE EVENT TRIGGER e ON ddl_command_end EXECUTE FUNCTION trap.on_ddl()");
            assertThat(move(1, "migrate", "start"))
                    .contains("the event trigger e calls trap.on_ddl()");
            Sql.execute(superuser, "DROP FUNCTION trap.on_ddl CASCADE");

            move(0, "migrate", "start");
            assertThat(move(1, "migrate", "finish", "--reverse")).contains("RESET role");
            Sql.execute(from, "ALTER DATABASE shop RESET role");
            move(0, "migrate", "finish", "--reverse");
            String check = "ALTER TABLE trap.t ADD CONSTRAINT c CHECK (trap.fire('check') = 0)";
            assertThatThrownBy(() -> Sql.execute(from, check))
                    .as("the stream would run the check as the superuser")
                    .hasMessageContaining("while this database follows Quorate");
            Sql.execute(superuser, check);
            Sql.execute(to, check + "; INSERT INTO trap.t VALUES (1)");
            assertThat(move(1, "migrate", "revert")).contains("trap.t calls trap.fire(text)");
            for (String side : List.of(superuser, to)) {
                Sql.execute(side, "ALTER TABLE trap.t DROP CONSTRAINT c");
            }
            move(0, "migrate", "revert");
            Sql.execute(from, "ALTER TABLE trap.t ADD CHECK (n > 0)");
            assertThat(Sql.longs(from, "SELECT n FROM trap.t")).containsExactly(1L);
            assertThat(Traps.isSprung(from)).isFalse();

            assertSprings(superuser, check);
        }
    }

    @Test
    void aStandby(@TempDir Path first, @TempDir Path second) throws IOException, SQLException {
        try (LocalNode primary = new LocalNode(first);
                LocalNode standby = new LocalNode(second)) {
            String from = asOwner(primary.url(SHOP));
            String to = asOwner(standby.url(SHOP));
            plant(primary.url("quorate"), from);
            Sql.execute(
                    from,
                    """
                    SET search_path = pg_catalog;
                    CREATE FUNCTION trap.on_change() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN PERFORM trap.fire('trigger'); RETURN NULL; END$$;
                    CREATE TABLE trap.watched (n int, g int GENERATED ALWAYS AS (n) STORED UNIQUE); INSERT INTO trap.watched VALUES (1)
                    """);
            choose(primary.url(SHOP), standby);

            move(0, "standby", "create");
            change(from);
            move(0, "migrate", "verify");
            for (String side : List.of(from, to)) {
                Sql.execute(
                        side + "&options=-c%20default_transaction_read_only%3Doff",
                        "CREATE TRIGGER t AFTER INSERT OR TRUNCATE ON trap.watched EXECUTE FUNCTION trap.on_change(); ALTER TABLE trap.watched ENABLE ALWAYS TRIGGER t");
            }
            assertThat(move(0, "standby", "promote")).contains("Copying trap.watched");
            assertThat(Traps.isSprung(from)).isFalse();
            assertThat(Traps.isSprung(to)).isFalse();

            assertSprings(standby.url(SHOP), "TRUNCATE trap.watched");
        }
    }

    @Test
    void aRestore(@TempDir Path data, @TempDir Path files) throws IOException, SQLException {
        try (LocalNode node = new LocalNode(data)) {
            String owner = asOwner(node.url(SHOP));
            plant(node.url("quorate"), owner);
            String location = files.resolve("backups").toString();
            String url = "--url=" + node.url("quorate");
            run(0, "backup", location, url);
            run(0, "restore", location, url, "--database=shop", "--as=copy");
            run(0, "restore", location, url, "--database=shop", "--table=trap.logged", "--as=old");
            assertThat(Traps.isSprung(owner)).isFalse();
            assertThat(Traps.isSprung(asOwner(node.url("copy")))).isFalse();

            assertSprings(node.url("copy"), "INSERT INTO trap.keyless VALUES (3)");
        }
    }

    /// A comparison calls a cast that an owner creates after the command has read the catalog.
    @Test
    void aCastRunsAsItsOwner(@TempDir Path data) throws IOException, SQLException {
        try (LocalNode node = new LocalNode(data)) {
            String owner = asOwner(node.url(SHOP));
            createShop(node.url("quorate"), owner);
            Sql.execute(owner, Traps.TABLES);
            String lookup = "SELECT 1 FROM trap.moody WHERE m::text = 'calm'";
            try (SqlClient command = new Target(List.of(node.url("quorate")), SHOP).connect(SHOP)) {
                assertThat(command.rows(lookup)).hasSize(1);
            }
            assertThat(Traps.isSprung(owner)).isFalse();

            assertSprings(node.url(SHOP), lookup);
        }
    }

    @Test
    void checkNamesWhatAUserWithoutSuperuserLacks(@TempDir Path postgres, @TempDir Path data)
            throws IOException, SQLException, GeneralSecurityException {
        try (ManagedServer source = new ManagedServer(postgres);
                LocalNode node = new LocalNode(data)) {
            Sql.execute(source.url("postgres"), "CREATE DATABASE shop");
            Sql.execute(
                    source.url(SHOP),
                    """
                    GRANT CREATE ON SCHEMA public TO app; CREATE TABLE t (id int PRIMARY KEY);
                    ALTER TABLE t ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY, OWNER TO app
                    """);
            sides = new ArrayList<>(source.options(SHOP));
            sides.add("--url=" + node.url("quorate"));
            String obstacle = "cannot create the event trigger";
            assertThat(move(1, "migrate", "check", "--reverse")).doesNotContain(obstacle);
            sides.remove("--accept-wider-access");
            Sql.execute(source.url(SHOP), "REVOKE TEMPORARY ON DATABASE shop FROM PUBLIC");
            assertThat(move(1, "migrate", "check", "--reverse"))
                    .contains(obstacle, "app needs TEMPORARY");
        }
    }

    private static void createShop(String superuser, String owner) throws SQLException {
        Traps.createRole(superuser);
        Sql.execute(superuser, "CREATE DATABASE shop OWNER mallory");
        Sql.execute(owner, Traps.SPRING);
    }

    private static void plant(String superuser, String owner) throws SQLException, IOException {
        createShop(superuser, owner);
        Sql.execute(owner, Traps.TABLES);
        assertThat(Traps.hideBuiltIns(owner, SHOP)).isGreaterThan(150);
    }

    private static void change(String owner) throws SQLException {
        Sql.execute(
                owner,
                "SET search_path = pg_catalog; INSERT INTO trap.moody VALUES ('sly'); INSERT INTO trap.logged DEFAULT VALUES; INSERT INTO trap.keyless VALUES (2, 2); INSERT INTO trap.parted VALUES (2)");
    }

    private static String asOwner(String url) {
        return url.replaceFirst("\\?.*", "?user=mallory&password=mallory");
    }

    private static void assertSprings(String superuser, String sql) {
        assertThatThrownBy(() ->
                        Sql.execute(superuser, "SET ROLE NONE; SET TRANSACTION READ WRITE; " + sql))
                .as(sql)
                .hasMessageContaining(Traps.MESSAGE);
    }

    private static void openEveryPage(QuorateNode node) throws IOException, InterruptedException {
        List<String> routes =
                Pattern.compile("\"GET (/api/[\\w-]+)\"")
                        .matcher(
                                Files.readString(
                                        Traps.CHECKOUT.resolve(
                                                "server/src/main/java/io/quorate/server/console/ConsoleApi.java")))
                        .results()
                        .map(route -> route.group(1))
                        .toList();
        assertThat(routes).contains("/api/hot-spots");
        Site site =
                new Site(
                        new RequestGuard(List.of(), Plaintext.ANY),
                        node::monitor,
                        new ConsoleApi(node::monitor));
        try (HttpListener http =
                        new HttpListener(
                                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                                null,
                                site);
                HttpClient client = HttpClient.newHttpClient()) {
            for (String route : routes) {
                URI page =
                        URI.create(
                                "http://127.0.0.1:"
                                        + http.address().getPort()
                                        + route
                                        + "?trace=1");
                HttpResponse<String> reply =
                        client.send(
                                HttpRequest.newBuilder(page).build(),
                                HttpResponse.BodyHandlers.ofString());
                assertThat(reply.body()).as(route).doesNotContain(Traps.MESSAGE);
                assertThat(reply.statusCode()).as("%s: %s", route, reply.body()).isEqualTo(200);
            }
        }
    }

    private void choose(String source, LocalNode target) {
        sides =
                List.of(
                        "--source=" + source,
                        "--url=" + target.url("quorate"),
                        "--pg-bin=" + Prerequisite.postgres(15).require(),
                        "--skip-refused",
                        "--accept-wider-access");
    }

    private String move(int status, String... command) {
        List<String> arguments = new ArrayList<>(List.of(command));
        arguments.addAll(sides);
        return run(status, arguments.toArray(String[]::new));
    }

    private static String run(int status, String... arguments) {
        StringWriter output = new StringWriter();
        PrintWriter lines = new PrintWriter(output, true);
        int actual = QuorateCommand.run(lines, lines, arguments);
        assertThat(output.toString()).as("%s", List.of(arguments)).doesNotContain(Traps.MESSAGE);
        assertThat(actual).as("%s: %s", List.of(arguments), output).isEqualTo(status);
        return output.toString();
    }
}

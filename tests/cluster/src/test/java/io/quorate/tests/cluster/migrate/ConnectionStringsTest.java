package io.quorate.tests.cluster.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.error.QuorateException;
import io.quorate.server.cli.admin.ConnectionUrl;
import io.quorate.server.migrate.side.Source;
import io.quorate.server.migrate.side.SqlClient;
import io.quorate.server.migrate.side.Target;
import io.quorate.server.subscription.Connections;
import io.quorate.sql.internal.replication.ConnectionString;
import io.quorate.testing.LongTier;
import io.quorate.testing.Prerequisite;
import io.quorate.tests.cluster.Sql;
import io.quorate.tests.cluster.Subprocess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.Driver;

/// A connection string reaches the same server as in psql 18, or is refused as there, in a
/// subscription, in `--source` and in `--url`.
@LongTier
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ConnectionStringsTest {
    private static final String REFUSED = "refused";

    /// An authority, a certificate for the server, and the keys of the role `keyed` in all forms.
    private static final String CERTIFICATES =
            """
            umask 077
            curve='ec -pkeyopt ec_paramgen_curve:P-256'
            for name in ca other; do openssl req -x509 -newkey $curve -nodes -subj /CN=$name -keyout $name.key -out $name.crt; done
            issue() {
              openssl req -newkey $3 -nodes -subj /CN=$2 -keyout $1.key | openssl x509 -req -CA ca.crt -CAkey ca.key -out $1.crt
            }
            issue server localhost "$curve"; issue rsa keyed rsa:2048; issue ec keyed "$curve"; issue ed keyed ed25519
            for kind in rsa ec; do
              openssl pkey -in $kind.key -traditional -out $kind-plain.key
              openssl pkey -in $kind.key -traditional -aes128 -passout pass:sesame -out $kind-legacy.key
              openssl pkcs8 -topk8 -in $kind.key -passout pass:sesame -out $kind-encrypted.key
              openssl pkcs8 -topk8 -in $kind.key -nocrypt -outform DER -out $kind.pk8
            done
            openssl ec -in ec.key -outform DER -out ec-plain.der
            openssl rsa -in rsa.key -traditional -outform DER -out rsa-plain.der
            openssl pkcs8 -topk8 -in rsa.key -v1 PBE-SHA1-3DES -passout pass:sesame -outform DER -out rsa-encrypted.pk8
            openssl pkcs12 -export -in rsa.crt -inkey rsa.key -name user -passout pass:sesame -out rsa.p12
            openssl ecparam -name prime256v1 | cat - ec-plain.key > ec-parameters.key
            cat ec.key ec.crt > both.pem
            cp ec.key open.key; chmod 644 open.key
            printf '%s\\n' '-----BEGIN PRIVATE KEY-----' 'AAAA' '-----END PRIVATE KEY-----' > broken.key
            echo '*:*:*:guarded:sesame' > passwords
            chown --reference=. server.key server.crt ca.crt
            """;

    /// Each line has the outcome and the rest of a URI. `@1` is a primary with TLS, on which the
    /// role `reader` is read-only by default, and `@2` a standby without TLS. `./` is their files.
    private static final String LIKE_PSQL =
            """
            1       open@@1/postgres
            1       @1/postgres?user=u@srv
            1       @1/postgres?user=u%40srv&connect_timeout=20&keepalives_idle=30&
            1       @1/other?dbname=postgres&user=open
            1       guarded:sesame@@1/postgres?channel_binding=require
            refused guarded:wrong@@1/postgres
            1       guarded@@1/postgres?passfile=./passwords
            refused guarded:sesame@@1/postgres?require_auth=md5
            1       open@@1/postgres?ssl=true&sslmode=require
            refused open@@2/postgres?ssl=true
            2       open@@2/postgres?ssl=true&sslmode=disable
            refused open@@2/postgres?requiressl=1
            1       open@@1/postgres?sslmode=require&sslrootcert=./ca.crt
            refused open@@1/postgres?sslmode=require&sslrootcert=./other.crt
            1       open@@1/postgres?sslmode=require&sslrootcert=./absent.crt
            refused open@@1/postgres?sslmode=verify-ca&sslrootcert=./absent.crt
            refused open@@1/postgres?sslrootcert=system
            refused open@@1/postgres?sslmode=verify-full&sslrootcert=system
            refused open@@1/postgres?sslmode=verify-full&sslrootcert=./ca.crt
            1       open@localhost:#1/postgres?sslmode=verify-full&sslrootcert=./ca.crt&hostaddr=127.0.0.1
            1       open@127.0.0.2:#1/postgres?sslmode=verify-ca&sslrootcert=./ca.crt&hostaddr=127.0.0.1
            refused open@127.0.0.2:#1/postgres?sslmode=verify-full&sslrootcert=./ca.crt&hostaddr=127.0.0.1
            refused keyed@@1/postgres
            1       keyed@@1/postgres?sslcert=./rsa.crt&sslkey=./rsa.key
            1       keyed@@1/postgres?sslcert=./rsa.crt&sslkey=./rsa-plain.key
            1       keyed@@1/postgres?sslcert=./rsa.crt&sslkey=./rsa-legacy.key&sslpassword=sesame
            1       keyed@@1/postgres?sslcert=./rsa.crt&sslkey=./rsa-encrypted.key&sslpassword=sesame
            1       keyed@@1/postgres?sslcert=./rsa.crt&sslkey=./rsa.pk8
            1       keyed@@1/postgres?sslcert=./rsa.crt&sslkey=./rsa-plain.der
            1       keyed@@1/postgres?sslcert=./ec.crt&sslkey=./ec.key
            1       keyed@@1/postgres?sslcert=./ec.crt&sslkey=./ec-plain.key
            1       keyed@@1/postgres?sslcert=./ec.crt&sslkey=./ec-parameters.key
            1       keyed@@1/postgres?sslcert=./ec.crt&sslkey=./ec-legacy.key&sslpassword=sesame
            1       keyed@@1/postgres?sslcert=./ec.crt&sslkey=./ec-encrypted.key&sslpassword=sesame
            1       keyed@@1/postgres?sslcert=./ec.crt&sslkey=./ec.pk8
            1       keyed@@1/postgres?sslcert=./ec.crt&sslkey=./ec-plain.der
            1       keyed@@1/postgres?sslcert=./ed.crt&sslkey=./ed.key
            1       keyed@@1/postgres?sslcert=./both.pem&sslkey=./both.pem&sslmode=verify-ca&sslrootcert=./ca.crt
            refused keyed@@1/postgres?sslcert=./both.pem&sslkey=./both.pem&sslmode=require&sslrootcert=./other.crt
            refused keyed@@1/postgres?sslcert=./ec.crt&sslkey=./ec-encrypted.key&sslpassword=wrong
            refused keyed@@1/postgres?sslcert=./ec.crt&sslkey=./rsa.key
            refused keyed@@1/postgres?sslcert=./ec.crt&sslkey=./open.key
            refused keyed@@1/postgres?sslcert=./ec.crt&sslkey=./broken.key
            refused keyed@@1/postgres?sslcert=./ec.crt&sslkey=./absent.key
            1       open@@1/postgres?sslmode=require&sslcert=./absent.crt&sslkey=./absent.key
            2       open@@2,@1/postgres
            1       reader@@2,@1/postgres?target_session_attrs=primary
            2       reader@@1,@2/postgres?target_session_attrs=standby
            refused reader@@1/postgres?target_session_attrs=standby
            refused reader@@2,@1/postgres?target_session_attrs=read-write
            1       open@@2,@1/postgres?target_session_attrs=read-write&load_balance_hosts=random
            1       reader@@1,@2/postgres?target_session_attrs=read-only
            2       open@@1,@2/postgres?target_session_attrs=read-only
            2       reader@@1,@2/postgres?target_session_attrs=prefer-standby
            1       open@@1/postgres?target_session_attrs=prefer-standby
            """;

    /// Strings that psql refuses, and that have worked in releases.
    private static final String BEYOND_PSQL =
            """
            1 open@@2,@1/postgres?sslmode=require
            1 keyed@@1/postgres?sslkey=./rsa.p12&sslpassword=sesame
            1 keyed@@1/postgres?sslcert=./rsa.crt&sslkey=./rsa-encrypted.pk8&sslpassword=sesame
            """;

    private static final String SERVER = "SELECT 1 + pg_is_in_recovery()::int";

    private Path files;
    private SourceServer primary;
    private SourceServer standby;
    private LocalNode node;

    @BeforeAll
    void start(@TempDir Path first, @TempDir Path second, @TempDir Path data) throws Exception {
        files = first;
        primary = new SourceServer(first);
        standby = new SourceServer(second);
        node = new LocalNode(data);
        Sql.execute(node.url("quorate"), "CREATE TABLE t1 (n int); CREATE TABLE t2 (n int)");
        String publish = "CREATE TABLE t%1$d (n int); CREATE PUBLICATION p FOR TABLE t%1$d";
        Sql.execute(primary.url("postgres"), publish.formatted(1));
        Sql.execute(standby.url("postgres"), publish.formatted(2));
        ProcessBuilder script = new ProcessBuilder("sh", "-ec", CERTIFICATES);
        // Each distribution of PostgreSQL installs openssl, in its own directory or the system's.
        script.environment()
                .merge("PATH", ":" + Prerequisite.postgres(18).require(), String::concat);
        Subprocess.run(0, script.directory(first.toFile()));
        configure(
                primary,
                first,
                "ssl = on\nssl_cert_file = '../server.crt'\nssl_key_file = '../server.key'\nssl_ca_file = '../ca.crt'\n");
        Files.createFile(second.resolve("data/standby.signal"));
        configure(standby, second, "");
    }

    private static void configure(SourceServer server, Path home, String settings)
            throws IOException, SQLException {
        Sql.execute(
                server.url("postgres"),
                """
                CREATE USER open SUPERUSER; CREATE USER "u@srv" SUPERUSER; CREATE USER keyed SUPERUSER;
                CREATE USER guarded SUPERUSER PASSWORD 'sesame';
                CREATE USER reader SUPERUSER; ALTER ROLE reader SET default_transaction_read_only = on
                """);
        Files.writeString(
                home.resolve("data/postgresql.conf"), settings, StandardOpenOption.APPEND);
        Files.writeString(
                home.resolve("data/pg_hba.conf"),
                """
                hostssl all keyed all cert
                host all keyed all reject
                host all guarded all scram-sha-256
                host all all all trust
                """);
        server.restart();
    }

    @AfterAll
    void stop() throws IOException {
        try (SourceServer _ = primary;
                SourceServer _ = standby) {
            if (node != null) {
                node.close();
            }
        }
    }

    @TestFactory
    Stream<DynamicTest> aStringMeansWhatItMeansToPsql() {
        return tests(LIKE_PSQL, true);
    }

    @TestFactory
    Stream<DynamicTest> theStringsOfReleasesStillWork() {
        return tests(BEYOND_PSQL, false);
    }

    /// The server's certificate is for `localhost`.
    @Test
    void sslInACommandsUrlVerifiesTheServerAsInTheReleases() throws IOException {
        String uri = "postgresql://open@127.0.0.1:%d/postgres?".formatted(primary.port());
        assertThat(byPsql(uri + "ssl=true")).startsWith("1");
        assertThat(bySubscription(uri + "ssl=true")).isEqualTo("1");
        assertThat(bySource(uri + "ssl=true")).isEqualTo("1");

        String trusting = uri + "sslrootcert=" + files.resolve("ca.crt");
        assertThat(
                        List.of(
                                byUrl(trusting + "&ssl=true"),
                                byUrl(trusting + "&sslmode=verify-full&ssl=true"),
                                bySource("jdbc:" + trusting + "&ssl=true"),
                                bySource("jdbc:" + trusting + "&sslmode=verify-full&ssl=true")))
                .allSatisfy(outcome -> assertThat(outcome).contains("could not be verified"));
        assertThat(
                        byUrl(
                                trusting.replace("127.0.0.1", "localhost")
                                        + "&hostaddr=127.0.0.1&ssl=true"))
                .isEqualTo("1");
        assertThat(new Target(List.of(jdbcUrl(uri + "ssl=true")), "d").address("d").options())
                .containsEntry("sslmode", "verify-full");
    }

    /// A draining node admits a command by its name.
    @Test
    void aCommandKeepsItsApplicationName() throws SQLException {
        Properties own = new Properties();
        own.setProperty("ApplicationName", "command");
        String uri =
                "postgresql://open@127.0.0.1:%d/postgres?application_name=other"
                        .formatted(primary.port());
        try (Connection connection = Connections.open(jdbcUrl(uri), own)) {
            assertThat(connection.getClientInfo("ApplicationName")).isEqualTo("command");
        }
    }

    private Stream<DynamicTest> tests(String table, boolean asksPsql) {
        return table.lines()
                .map(line -> DynamicTest.dynamicTest(line, () -> check(line, asksPsql)));
    }

    private void check(String line, boolean asksPsql) throws IOException {
        String expected = line.replaceFirst(" .*", "");
        String uri =
                line.replaceFirst("\\S+ +", "postgresql://")
                        .replaceAll("@([12])\\b", "127.0.0.1:#$1")
                        .replace("#1", Integer.toString(primary.port()))
                        .replace("#2", Integer.toString(standby.port()))
                        .replace("./", files + "/");
        // A string whose `hostaddr` is lost fails here, before anything connects.
        assertThat(ConnectionString.parse(uri).addresses())
                .allMatch(address -> address.startsWith("127.0.0.1:"));
        assertThat(Driver.parseURL(jdbcUrl(uri), null).getProperty("PGHOST").split(",", -1))
                .containsOnly("127.0.0.1");
        if (asksPsql) {
            assertThat(byPsql(uri)).as("psql: %s", line).startsWith(expected);
        }
        assertThat(bySubscription(uri)).as("a subscription: %s", line).startsWith(expected);
        assertThat(bySource(uri)).as("--source: %s", line).startsWith(expected);
        assertThat(byUrl(uri)).as("--url: %s", line).startsWith(expected);
    }

    private String byPsql(String uri) throws IOException {
        String psql = Prerequisite.postgres(18).require().resolve("psql").toString();
        ProcessBuilder builder = new ProcessBuilder(psql, "-XAtwc", SERVER, uri);
        builder.environment().keySet().removeIf(name -> name.startsWith("PG"));
        builder.environment().put("HOME", files.toString());
        try (Subprocess child = new Subprocess(builder)) {
            return (child.awaitStatus() == 0 ? "" : REFUSED + ": ") + child.output();
        }
    }

    /// The subscribed table tells which server a subscription has reached.
    private String bySubscription(String uri) {
        String url = node.url("quorate");
        try {
            Sql.execute(
                    url,
                    "CREATE SUBSCRIPTION s CONNECTION '%s' PUBLICATION p WITH (enabled = false, create_slot = false, slot_name = NONE)"
                            .formatted(uri));
            List<Long> server =
                    Sql.longs(
                            url,
                            "SELECT right(srrelid::regclass::text, 1)::int FROM pg_subscription_rel");
            Sql.execute(url, "DROP SUBSCRIPTION s");
            return server.getFirst().toString();
        } catch (SQLException failure) {
            return REFUSED + ": " + failure.getMessage();
        }
    }

    private static String bySource(String uri) {
        try (SqlClient client = Source.parse(uri, null, null).connect()) {
            return client.value(SERVER);
        } catch (SQLException | QuorateException failure) {
            return REFUSED + ": " + failure.getMessage();
        }
    }

    private static String jdbcUrl(String uri) {
        return ConnectionUrl.completed(ConnectionUrl.parse(uri).toJdbc("postgres"), Map.of());
    }

    private static String byUrl(String uri) {
        try (Connection connection = Connections.open(jdbcUrl(uri), new Properties());
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(SERVER)) {
            row.next();
            return row.getString(1);
        } catch (SQLException failure) {
            return REFUSED + ": " + failure.getMessage();
        }
    }
}

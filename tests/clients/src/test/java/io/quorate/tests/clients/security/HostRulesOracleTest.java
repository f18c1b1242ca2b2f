package io.quorate.tests.clients.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.pgwire.ClientTls;
import io.quorate.server.node.LocalCluster;
import io.quorate.server.node.NodeFaults;
import io.quorate.server.security.CertificateAuthority;
import io.quorate.server.security.NodeCertificates;
import io.quorate.sql.compare.PostgresServer;
import io.quorate.testing.LongTier;
import io.quorate.testing.Prerequisite;
import io.quorate.testing.Seeds;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.util.PSQLException;
import org.postgresql.util.ServerErrorMessage;

/// Gives generated host rules to PostgreSQL and to Quorate, and compares their verdicts on logins
/// of psql and pgjdbc, directly and through HAProxy. `-Dquorate.seed` chooses other rules.
@LongTier
@Timeout(900)
final class HostRulesOracleTest {
    private static final int TABLES = 16;
    private static final int ATTEMPTS_PER_TABLE = 7;

    private static final String ACCEPTED = "accepted";
    private static final String BROKEN_OFF = "no answer";
    private static final String PROXY_ADDRESS = "127.0.0.99";
    private static final Pattern FATAL = Pattern.compile("FATAL: +(.*)");

    private static final List<String> SOURCES =
            List.of("127.0.0.1", "127.0.0.2", "127.0.0.5", "127.0.3.2");
    private static final List<String> USERS =
            List.of("ann", "bob", "all", "root", "bare", "late", "mute", "ghost");
    private static final List<String> METHODS =
            List.of(
                    "scram-sha-256",
                    "cert",
                    "scram-sha-256 clientcert=verify-ca",
                    "md5",
                    "cert",
                    "scram-sha-256 clientcert=verify-full",
                    "reject",
                    "cert");
    private static final List<String> SCHEMA =
            List.of(
                    "CREATE ROLE staff",
                    "CREATE ROLE \"night shift\" NOINHERIT IN ROLE staff",
                    "CREATE USER ann REPLICATION PASSWORD 'right' IN ROLE staff",
                    "CREATE USER bob REPLICATION NOINHERIT PASSWORD 'right' IN ROLE \"night shift\"",
                    "CREATE USER \"all\" REPLICATION PASSWORD 'right'",
                    "CREATE USER root SUPERUSER PASSWORD 'right'",
                    "CREATE USER bare REPLICATION",
                    "CREATE USER late REPLICATION PASSWORD 'right' VALID UNTIL '2001-01-01'",
                    "CREATE ROLE mute PASSWORD 'right'",
                    "CREATE DATABASE ann",
                    "CREATE DATABASE staff",
                    "CREATE DATABASE replication");

    private final long seed = Seeds.single(1);
    private final Random random = new Random(seed);
    private final Map<String, Integer> verdicts = new TreeMap<>();
    private final List<String> differences = new ArrayList<>();

    private final Path psql = PostgresServer.program("psql");

    @TempDir private Path directory;

    private enum Route {
        POSTGRESQL,
        DIRECT,
        PROXY_V1,
        PROXY_V2
    }

    /// @param certificate a folder of [#makeCertificates], or `none`
    private record Attempt(
            String user,
            String database,
            String password,
            int source,
            boolean isEncrypted,
            String certificate,
            boolean replicates) {}

    /// The ports of the two servers, and that of all of HAProxy's addresses.
    private record Ports(int postgres, int quorate, int proxy) {
        String addressOf(Route route) {
            return switch (route) {
                case POSTGRESQL -> "127.0.0.1:" + postgres;
                case DIRECT -> "127.0.0.1:" + quorate;
                case PROXY_V1 -> "127.0.9.1:" + proxy;
                case PROXY_V2 -> "127.0.9.2:" + proxy;
            };
        }
    }

    @Test
    void everyLoginGetsTheVerdictOfPostgresql() throws Exception {
        makeCertificates();
        try (PostgresServer postgres = PostgresServer.start();
                LocalCluster cluster =
                        LocalCluster.start(
                                2,
                                directory.resolve("data"),
                                1,
                                NodeFaults.NONE,
                                (_, reason, cause) -> {
                                    throw new AssertionError(reason, cause);
                                })) {
            Path data = Path.of(postgres.host(), "data");
            turnOnTls(data);
            cluster.nodes().forEach(node -> node.trustProxies(List.of(PROXY_ADDRESS)));
            ClientTls tls =
                    new ClientTls(
                            new NodeCertificates(directory.resolve("node")),
                            ClientTls.Plaintext.ANY);
            List<Integer> nodes = cluster.listen("127.0.0.1", 0, true, tls);
            Ports ports = new Ports(postgres.listen(), nodes.getLast(), freePort());
            ProcessHandle proxy = startProxy(ports);
            try (Connection theirs = admin(ports.postgres(), "postgres");
                    Connection ours = admin(nodes.getFirst(), "quorate")) {
                for (String statement : SCHEMA) {
                    rows(theirs, statement);
                    rows(ours, statement);
                }
                rows(ours, "ALTER SYSTEM SET login_throttle = off");
                for (int table = 0; table < TABLES; table++) {
                    String rules = rules(METHODS.get(table % METHODS.size()));
                    install(rules, data, theirs, ours);
                    for (int i = 0; i < ATTEMPTS_PER_TABLE; i++) {
                        compare(attempt(), rules, ports);
                    }
                }
            } finally {
                proxy.destroy();
            }
        }
        assertThat(differences).as("seed %d", seed).isEmpty();
        assertThat(verdicts)
                .containsKeys(
                        ACCEPTED,
                        BROKEN_OFF,
                        "no pg_hba.conf entry for host",
                        "pg_hba.conf rejects connection for host",
                        "password authentication failed for user",
                        "certificate authentication failed for user",
                        "connection requires a valid client certificate");
    }

    /// Ends with broad rules, so that most logins get as far as a method.
    private String rules(String lastMethod) {
        StringBuilder rules = new StringBuilder("# generated\n");
        for (int left = 2 + random.nextInt(6); left > 0; left--) {
            String method = METHODS.get(random.nextInt(METHODS.size()));
            List<String> fields =
                    List.of(
                            method.contains("cert")
                                    ? "hostssl"
                                    : pick("host", "host", "hostssl", "hostnossl"),
                            list(
                                    "all",
                                    "all",
                                    "all",
                                    "ann",
                                    "\"staff\"",
                                    "sameuser",
                                    "samerole",
                                    "replication",
                                    "\"replication\"",
                                    "\"all\""),
                            list(
                                    "all",
                                    "all",
                                    "all",
                                    "ann",
                                    "\"all\"",
                                    "+staff",
                                    "+\"night shift\"",
                                    "\"+staff\"",
                                    "+root",
                                    "+absent",
                                    "\"a\"\"#,b\""),
                            pick(
                                    "all",
                                    "all",
                                    "0.0.0.0/0",
                                    "127.0.0.0/8",
                                    "127.0.0.1/32",
                                    "127.0.0.3/30",
                                    "127.0.0.0/23",
                                    "127.0.0.2 255.255.0.255",
                                    "::/0",
                                    "fe80:0:0:1::/65",
                                    PROXY_ADDRESS + "/32"),
                            method);
            rules.append(String.join(pick(" ", "\t", " \\\n "), fields))
                    .append(pick("\n", "\r\n", "\n\n", "# a remark\n"));
        }
        return rules + "hostssl all all all " + lastMethod + "\nhost all all 127.0.0.0/30 md5";
    }

    private Attempt attempt() {
        String user =
                random.nextBoolean() ? pick("ann", "bob") : USERS.get(random.nextInt(USERS.size()));
        return new Attempt(
                user,
                pick("ann", "ann", "staff", "staff", "replication", "absent"),
                pick("right", "right", "right", "wrong"),
                random.nextInt(SOURCES.size()),
                random.nextInt(4) > 0,
                pick(
                        user, user, user, user, user, "root", "root", "ann", "none", "expired",
                        "foreign"),
                random.nextInt(5) == 0);
    }

    private String list(String... words) {
        return random.nextInt(3) > 0 ? pick(words) : pick(words) + pick(",", ", ") + pick(words);
    }

    private String pick(String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    private static void install(String rules, Path data, Connection theirs, Connection ours)
            throws IOException, SQLException {
        Files.writeString(data.resolve("pg_hba.conf"), rules);
        List<String> before = rows(theirs, "SELECT pg_conf_load_time()");
        rows(theirs, "SELECT pg_reload_conf()");
        rows(ours, "ALTER SYSTEM SET hba_rules = $$" + rules + "$$");
        String view = "SELECT r::text FROM pg_hba_file_rules r";
        assertThat(rows(ours, view)).as(rules).isEqualTo(rows(theirs, view));
        while (rows(theirs, "SELECT pg_conf_load_time()").equals(before)) {
            Thread.onSpinWait();
        }
    }

    private void compare(Attempt attempt, String rules, Ports ports)
            throws IOException, InterruptedException {
        String ofPsql = withPsql(attempt, Route.POSTGRESQL, ports);
        String ofJdbc = withJdbc(attempt, Route.POSTGRESQL, ports);
        verdicts.merge(ofPsql.split(" \"", 2)[0], 1, Integer::sum);
        for (Route route :
                List.of(Route.DIRECT, random.nextBoolean() ? Route.PROXY_V1 : Route.PROXY_V2)) {
            List<String> actual =
                    List.of(withPsql(attempt, route, ports), withJdbc(attempt, route, ports));
            if (!actual.equals(List.of(ofPsql, ofJdbc))) {
                differences.add(
                        "%s by %s gets %s, not [%s, %s], under%n%s"
                                .formatted(attempt, route, actual, ofPsql, ofJdbc, rules));
            }
        }
    }

    private String withPsql(Attempt attempt, Route route, Ports ports)
            throws IOException, InterruptedException {
        Path files = directory.resolve(attempt.certificate());
        String target =
                "host=%s port=%d user=%s dbname=%s password=%s sslmode=%s sslcert=%s sslkey=%s gssencmode=disable replication=%s"
                        .formatted(
                                relayOf(route, attempt.source()),
                                ports.proxy(),
                                attempt.user(),
                                attempt.database(),
                                attempt.password(),
                                attempt.isEncrypted() ? "require" : "disable",
                                files.resolve("client.crt"),
                                files.resolve("client.key"),
                                attempt.replicates() ? "database" : "off");
        Process process =
                new ProcessBuilder(psql.toString(), "-Xw", "-c", "SELECT 1", target)
                        .redirectErrorStream(true)
                        .start();
        Matcher fatal = FATAL.matcher(new String(process.getInputStream().readAllBytes(), UTF_8));
        if (process.waitFor() == 0) {
            return ACCEPTED;
        }
        return fatal.find() ? fatal.group(1) : BROKEN_OFF;
    }

    private String withJdbc(Attempt attempt, Route route, Ports ports) {
        Properties options = new Properties();
        options.setProperty("user", attempt.user());
        options.setProperty("password", attempt.password());
        options.setProperty("localSocketAddress", SOURCES.get(attempt.source()));
        options.setProperty("sslmode", attempt.isEncrypted() ? "require" : "disable");
        options.setProperty("assumeMinServerVersion", "15");
        if (!attempt.certificate().equals("none")) {
            Path files = directory.resolve(attempt.certificate());
            options.setProperty("sslcert", files.resolve("client.crt").toString());
            options.setProperty("sslkey", files.resolve("client.pk8").toString());
        }
        if (attempt.replicates()) {
            options.setProperty("replication", "database");
            options.setProperty("preferQueryMode", "simple");
        }
        String url = "jdbc:postgresql://" + ports.addressOf(route) + "/" + attempt.database();
        try (Connection connection = DriverManager.getConnection(url, options)) {
            rows(connection, "SELECT 1");
            return ACCEPTED;
        } catch (SQLException failure) {
            ServerErrorMessage error =
                    failure instanceof PSQLException refusal
                            ? refusal.getServerErrorMessage()
                            : null;
            return error == null ? BROKEN_OFF : error.getSQLState() + " " + error.getMessage();
        }
    }

    private void makeCertificates() throws IOException {
        Instant now = Instant.now();
        Duration day = Duration.ofDays(1);
        CertificateAuthority.create(directory.resolve("ca"), now)
                .issue(directory.resolve("node"), List.of("127.0.0.1"), now, day);
        Instant earlier = now.minus(Duration.ofDays(2));
        CertificateAuthority clients =
                CertificateAuthority.create(directory.resolve("clients"), earlier);
        clients.trustForClientsIn(directory.resolve("node"));
        for (String user : USERS) {
            clients.issueForClient(directory.resolve(user), user, now, day);
        }
        clients.issueForClient(directory.resolve("expired"), "ann", earlier, day);
        CertificateAuthority.create(directory.resolve("others"), now)
                .issueForClient(directory.resolve("foreign"), "ann", now, day);
    }

    private void turnOnTls(Path data) throws IOException {
        for (String name : List.of("node.crt", "node.key", "client-ca.crt")) {
            Path copy = data.resolve(name);
            Files.copy(
                    directory.resolve("node").resolve(name),
                    copy,
                    StandardCopyOption.COPY_ATTRIBUTES);
            Files.setOwner(copy, Files.getOwner(data));
        }
        Files.writeString(
                data.resolve("postgresql.conf"),
                "ssl = on\nssl_cert_file = 'node.crt'\nssl_key_file = 'node.key'\nssl_ca_file = 'client-ca.crt'\n",
                StandardOpenOption.APPEND);
    }

    /// psql cannot choose its own address, so it connects through a plain relay that has it.
    private static String relayOf(Route route, int source) {
        return "127.0.%d.%d".formatted(10 + List.of(Route.values()).indexOf(route), 1 + source);
    }

    private ProcessHandle startProxy(Ports ports) throws IOException, InterruptedException {
        StringBuilder config =
                new StringBuilder(
                        "global\n maxconn 100\n nbthread 1\ndefaults\n mode tcp\n timeout connect 1m\n timeout client 1m\n timeout server 1m\n");
        String section = "listen %s%n bind %s%n server one %s source %s %s%n";
        for (Route route : Route.values()) {
            if (route == Route.PROXY_V1 || route == Route.PROXY_V2) {
                config.append(
                        section.formatted(
                                route,
                                ports.addressOf(route),
                                ports.addressOf(Route.DIRECT),
                                PROXY_ADDRESS,
                                route == Route.PROXY_V1 ? "send-proxy" : "send-proxy-v2"));
            }
            for (int source = 0; source < SOURCES.size(); source++) {
                config.append(
                        section.formatted(
                                route + "_" + source,
                                relayOf(route, source) + ":" + ports.proxy(),
                                ports.addressOf(route),
                                SOURCES.get(source),
                                ""));
            }
        }
        Path file = Files.writeString(directory.resolve("haproxy.cfg"), config);
        Path pid = directory.resolve("haproxy.pid");
        Path log = directory.resolve("haproxy.log");
        // As a daemon, it returns once it listens.
        int status =
                new ProcessBuilder(
                                Prerequisite.HAPROXY.require().toString(),
                                "-D",
                                "-f",
                                file.toString(),
                                "-p",
                                pid.toString())
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start()
                        .waitFor();
        assertThat(status).as(Files.readString(log)).isZero();
        return ProcessHandle.of(Long.parseLong(Files.readString(pid).strip())).orElseThrow();
    }

    private static int freePort() throws IOException {
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.9.1"))) {
            return free.getLocalPort();
        }
    }

    private static Connection admin(int port, String database) throws SQLException {
        return DriverManager.getConnection(
                "jdbc:postgresql://127.0.0.1:%d/%s?user=quorate".formatted(port, database));
    }

    private static List<String> rows(Connection connection, String sql) throws SQLException {
        List<String> rows = new ArrayList<>();
        try (Statement statement = connection.createStatement()) {
            if (statement.execute(sql)) {
                ResultSet result = statement.getResultSet();
                while (result.next()) {
                    rows.add(result.getString(1));
                }
            }
        }
        return rows;
    }
}

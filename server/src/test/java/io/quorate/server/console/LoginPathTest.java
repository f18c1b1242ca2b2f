package io.quorate.server.console;

import static io.quorate.server.console.ServedCluster.run;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.pgwire.ClientTls;
import io.quorate.pgwire.internal.ProxyProtocol;
import io.quorate.server.cli.QuorateCommand;
import io.quorate.server.console.ServedCluster.Reply;
import io.quorate.server.net.http.HttpListener;
import io.quorate.server.node.LocalCluster;
import io.quorate.server.node.NodeFaults;
import io.quorate.server.node.QuorateNode;
import io.quorate.server.security.CertificateAuthority;
import io.quorate.server.security.ClientTlsFactory;
import io.quorate.server.security.NodeCertificates;
import io.quorate.sql.api.BackupWire;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Host rules, certificates and proxies on one node, for SQL, the console and the commands.
/// `HostRulesOracleTest` compares the rules' verdicts with PostgreSQL's.
@Timeout(120)
final class LoginPathTest {
    private static final String PROXY = "127.0.0.9";
    private static final String ANN = "user=ann&password=right";
    private static final String AS_NODE = "&" + ClientTlsFactory.NODE_KEY + "=true";
    private static final String SESSION = "GET /api/session HTTP/1.0\r\nHost: localhost\r\n\r\n";

    /// The clock by which the console's logins expire.
    private static final AtomicLong NANOS = new AtomicLong();

    @TempDir private static Path directory;
    private static Path certs;
    private static LocalCluster cluster;
    private static QuorateNode node;
    private static HttpListener http;
    private static Connection admin;

    @BeforeAll
    static void start() throws IOException, SQLException {
        certs = directory.resolve("certs");
        assertThat(cert("db1.example.com", "192.0.2.7", "2001:db8::1")).isZero();
        assertThat(cert("--client=ann", "--client-out=" + directory.resolve("ann"))).isZero();
        cluster =
                LocalCluster.start(
                        1,
                        directory.resolve("data"),
                        1,
                        NodeFaults.NONE,
                        (_, reason, cause) -> {
                            throw new AssertionError(reason, cause);
                        });
        node = cluster.nodes().getFirst();
        node.setInitialPassword("secret", false);
        node.trustProxies(List.of(PROXY));
        NodeCertificates certificates = new NodeCertificates(certs);
        cluster.listen("127.0.0.1", 0, true, new ClientTls(certificates, ClientTls.Plaintext.ANY));
        http =
                new HttpListener(
                        ServedCluster.ANY_PORT,
                        certificates,
                        ProxyProtocol.from(List.of(PROXY)),
                        new Site(
                                new RequestGuard(List.of(), ClientTls.Plaintext.ANY),
                                node::monitor,
                                new ConsoleApi(node::monitor, NANOS::get)),
                        16);
        admin = connect("user=quorate&password=secret");
        run(admin, "CREATE USER ann PASSWORD 'right'");
    }

    @AfterEach
    void resetSettings() throws SQLException {
        run(
                admin,
                "ALTER SYSTEM RESET ALL",
                "ALTER SYSTEM RESET hba_rules",
                "ALTER ROLE quorate PASSWORD 'secret'");
    }

    @AfterAll
    static void stop() throws SQLException {
        admin.close();
        http.close();
        cluster.close();
    }

    @Test
    void onlyALoopbackClientNeedsNoProof() throws IOException, SQLException {
        run(admin, "ALTER ROLE quorate PASSWORD NULL");
        assertThat(verdict("user=quorate")).isEqualTo("quorate");
        assertThat(send("127.0.0.1", SESSION).status()).isEqualTo(200);
        assertThat(greeting(header("127.0.0.1"), "quorate")).isEqualTo("admitted");

        for (String remote : List.of(header("192.0.2.1"), "PROXY UNKNOWN\r\n")) {
            for (String user : List.of("quorate", "ann", "nobody")) {
                assertThat(greeting(remote, user)).as(user).isEqualTo("asked for a password");
            }
            assertThat(send(PROXY, remote + SESSION).status()).isEqualTo(401);
            for (String password : List.of("", "secret", "right")) {
                assertThat(send(PROXY, remote + loginRequest("quorate", password)).status())
                        .isEqualTo(401);
            }
            assertThat(logIn(PROXY, remote, "right").status()).isEqualTo(200);
        }
    }

    @Test
    void aRemoteClientIsRefusedWhileNoRoleHasAPassword() throws IOException, SQLException {
        run(admin, "ALTER ROLE quorate PASSWORD NULL", "ALTER ROLE ann PASSWORD NULL");
        try {
            assertThat(greeting(header("192.0.2.1"), "quorate")).contains("28P01");
            assertThat(send(PROXY, header("192.0.2.1") + SESSION).status()).isEqualTo(401);
        } finally {
            run(admin, "ALTER ROLE ann PASSWORD 'right'");
        }
    }

    @Test
    void theTokenOfALoginWithoutProofHoldsOnlyOnLoopback() throws IOException, SQLException {
        run(admin, "ALTER ROLE quorate PASSWORD NULL");
        String token = send("127.0.0.1", loginRequest("quorate", "")).json().get("token").asText();
        String request = SESSION.replace("Host:", "Authorization: Bearer " + token + "\r\nHost:");
        assertThat(send("127.0.0.1", request).status()).isEqualTo(200);
        assertThat(send(PROXY, header("192.0.2.1") + request).status()).isEqualTo(401);
    }

    @Test
    void anInsecureNodeAdmitsRemoteClientsUntilThereIsAPassword() throws IOException, SQLException {
        String remote = header("192.0.2.1");
        run(admin, "ALTER ROLE quorate PASSWORD NULL");
        node.setInsecure(true);
        try {
            node.prepareLogins();
            assertThat(greeting(remote, "quorate")).isEqualTo("admitted");
            assertThat(send(PROXY, remote + SESSION).status()).isEqualTo(200);
            for (String password : List.of("'secret'", "NULL")) {
                run(admin, "ALTER ROLE quorate PASSWORD " + password);
                assertThat(greeting(remote, "quorate"))
                        .as(password)
                        .isEqualTo("asked for a password");
                assertThat(send(PROXY, remote + SESSION).status()).isEqualTo(401);
            }
        } finally {
            node.setInsecure(false);
        }
    }

    @Test
    void anInsecureNodeThatStartsWithAPasswordStaysClosed() throws IOException, SQLException {
        node.setInsecure(true);
        try {
            node.prepareLogins();
            run(admin, "ALTER ROLE quorate PASSWORD NULL");
            assertThat(greeting(header("192.0.2.1"), "quorate")).isEqualTo("asked for a password");
        } finally {
            node.setInsecure(false);
        }
    }

    @Test
    void resetAllKeepsTheRules() throws SQLException {
        setRules("host all ann all reject");
        run(admin, "ALTER SYSTEM SET login_throttle = off", "ALTER SYSTEM RESET ALL");
        assertThat(run(admin, "SHOW login_throttle")).containsExactly("on");
        assertThat(verdict(ANN)).contains("rejects connection");
    }

    @Test
    void aBadRuleIsRefusedWithItsLineAndChangesNothing() throws SQLException {
        setRules("host all all ::1/128 md5");
        Map.ofEntries(
                        Map.entry("local all all peer", "connection type \"local\""),
                        Map.entry("host all all all trust", "method \"trust\""),
                        Map.entry("host all all all", "end-of-line before authentication method"),
                        Map.entry("host all all 10.0.0.0/33 reject", "invalid CIDR mask"),
                        Map.entry("host all all 010.0.0.0/8 reject", "not an IP address"),
                        Map.entry("host all all samenet reject", "not an IP address"),
                        Map.entry("host all all ::ffff:10.0.0.0/104 reject", "as an IPv4 address"),
                        Map.entry("host all all 10.0.0.0 ffff:: reject", "do not match"),
                        Map.entry("host all @admins all reject", "files are not supported"),
                        Map.entry("host /^a all all reject", "regular expressions"),
                        Map.entry("host \"all all all reject", "quote is not closed"),
                        Map.entry("host,hostssl all all all reject", "multiple values"),
                        Map.entry("host all all all cert", "only supported on hostssl"),
                        Map.entry("hostssl all all all cert map=staff", "option \"map=staff\""),
                        Map.entry("hostssl all all all cert clientcert=verify-ca", "only accepts"))
                .forEach((line, reason) ->
                        assertThatThrownBy(() ->
                                        setRules("# first\nhost all \\\n all all md5\n" + line))
                                .hasMessageContainingAll("invalid line 4", reason, line));
        assertThatThrownBy(() -> setRules("#".repeat(300_000))).hasMessageContaining("at most");
        assertThat(run(admin, "SELECT r::text FROM pg_hba_file_rules r"))
                .containsExactly(
                        "(1,host,{all},{all},::1,ffff:ffff:ffff:ffff:ffff:ffff:ffff:ffff,md5,,)");
    }

    @Test
    void aTextWithoutARuleIsRefusedAndChangesNothing() throws SQLException {
        setRules("host all all ::1/128 md5");
        for (String text :
                List.of(
                        "# the office\\nhost all ann all md5",
                        "# a\rhost all ann all md5\r",
                        ",")) {
            assertThatThrownBy(() -> setRules(text))
                    .hasFieldOrPropertyWithValue("SQLState", "22023")
                    .hasMessageContaining("has no rule");
        }
        assertThatThrownBy(() -> setRules("\uFEFF# a\nhost all all all md5"))
                .hasMessageContainingAll("\"<U+FEFF>\"", "byte order mark");
        assertThatThrownBy(() -> setRules("host\u00A0all all all md5"))
                .hasMessageContaining("host<U+00A0>all");
        assertThat(verdict(ANN)).contains("no pg_hba.conf entry");
        setRules(" \n");
        assertThat(verdict(ANN)).isEqualTo("ann");
    }

    @Test
    void rulesForReplicationConfineBackups() throws SQLException {
        String password = "user=quorate&password=secret";
        setRules("host all all all md5\nhost replication ann all reject");
        assertThat(backupVerdict(password)).isEmpty();
        setRules("host other all all md5");
        assertThat(backupVerdict(password)).contains("no pg_hba.conf entry");

        setRules(
                """
                host all all all md5
                host replication quorate 127.0.0.7/32 md5
                host replication all all reject
                """);
        assertThat(backupVerdict(password)).contains("rejects replication connection");
        assertThat(backupVerdict(password + "&localSocketAddress=127.0.0.7")).isEmpty();
        assertThat(verdict(password)).isEqualTo("quorate");

        Path holder = directory.resolve("superuser");
        assertThat(cert("--client=quorate", "--client-out=" + holder)).isZero();
        String certificate = "user=quorate" + key(holder, "client");
        setRules("host all all all md5\nhostssl replication all all cert");
        assertThat(backupVerdict(password + "&sslmode=require"))
                .contains("requires a valid client certificate");
        assertThat(backupVerdict(certificate)).isEmpty();
        setRules("hostssl all all all cert\nhost replication all all md5");
        assertThat(backupVerdict(certificate)).containsIgnoringCase("password");
        assertThat(backupVerdict(password)).isEmpty();
    }

    @Test
    void aRightPasswordIsAcceptedBesideAPoolWithAnOldOne() {
        String source = "&localSocketAddress=127.0.0.8";
        String old = "user=ann&password=old" + source;
        for (int i = 0; i < 9; i++) {
            assertThat(verdict(old)).contains("password authentication failed");
        }
        List<CompletableFuture<String>> verdicts =
                IntStream.range(0, 16)
                        .mapToObj(i ->
                                CompletableFuture.supplyAsync(
                                        () -> verdict(i % 4 == 3 ? ANN + source : old),
                                        Thread::startVirtualThread))
                        .toList();
        assertThat(verdicts.stream().map(CompletableFuture::join))
                .filteredOn(each -> !each.contains("password authentication failed"))
                .containsExactly("ann", "ann", "ann", "ann");
    }

    @Test
    void anOrdinaryRoleNeitherReadsNorChangesTheRules() throws SQLException {
        try (Connection ann = connect(ANN)) {
            for (String sql :
                    List.of(
                            "SHOW hba_rules",
                            "TABLE pg_hba_file_rules",
                            "ALTER SYSTEM RESET hba_rules")) {
                assertThatThrownBy(() -> run(ann, sql))
                        .hasFieldOrPropertyWithValue("SQLState", "42501");
            }
            assertThat(run(ann, "SELECT 1 FROM pg_settings WHERE name = 'hba_rules'")).isEmpty();
        }
    }

    @Test
    void aNodesKeyUndoesALockoutAndDrainsWithoutAPassword() throws SQLException {
        setRules("host all all all reject");
        assertThat(verdict("user=quorate&password=secret")).contains("rejects connection");
        assertThat(verdict("user=ann" + nodeKey())).contains("rejects connection");
        assertThat(verdict("user=quorate" + key(directory.resolve("ann"), "client")))
                .contains("rejects connection");
        assertThat(verdict("user=quorate" + key(certs, "node")))
                .as("the client has not asked for this login")
                .contains("rejects connection");
        String url = "--url=postgresql://127.0.0.1:" + node.port();
        assertThat(command("drain", "self", "--cancel", url, "--certs=" + certs)).isZero();
        assertThat(verdict("user=quorate&sslNegotiation=direct" + nodeKey())).isEqualTo("quorate");
        try (Connection holder = connect("user=quorate" + nodeKey())) {
            run(holder, "ALTER SYSTEM RESET hba_rules");
        }
        assertThat(verdict(ANN)).isEqualTo("ann");

        setRules("host all all all reject");
        node.monitor().sql().resetHostRules();
        assertThat(verdict(ANN)).isEqualTo("ann");
    }

    @Test
    void withoutAClientAuthorityOtherCertificatesAreIgnored(@TempDir Path other)
            throws IOException, SQLException {
        Instant now = Instant.now();
        CertificateAuthority.read(directory.resolve("ca"))
                .issueForClient(other, "quorate", now, Duration.ofDays(1));
        Path aside = Files.move(certs.resolve("client-ca.crt"), other.resolve("aside"));
        try {
            assertThat(verdict(ANN + key(other, "client"))).isEqualTo("ann");
            Path broken =
                    Files.writeString(Files.createTempFile(other, "broken", ""), "no certificate");
            assertThat(verdict(ANN + "&sslmode=require&sslcert=" + broken + "&sslkey=" + broken))
                    .as("the driver reads these files only when the server asks")
                    .isEqualTo("ann");
            assertThat(verdict("user=quorate&password=wrong" + key(other, "client") + AS_NODE))
                    .contains("password authentication failed");
            assertThat(verdict("user=quorate" + nodeKey())).isEqualTo("quorate");
            setRules("hostssl all all all cert");
            assertThat(verdict("user=quorate" + key(other, "client")))
                    .contains("root certificate store");
        } finally {
            Files.move(aside, certs.resolve("client-ca.crt"));
        }
    }

    @Test
    void clientsSeeTheServersOwnCertificateWithoutARestart(@TempDir Path other) throws IOException {
        Instant now = Instant.now();
        CertificateAuthority.create(other.resolve("ca"), now)
                .issue(other, List.of("127.0.0.1"), now, Duration.ofDays(99));
        String trusting = ANN + "&channelBinding=require&sslmode=verify-full&sslrootcert=";
        try {
            Files.copy(other.resolve("node.crt"), certs.resolve("server.crt"));
            assertThat(verdict(trusting + certs.resolve("ca.crt")))
                    .as("it lacks its key")
                    .isEqualTo("ann");
            Files.copy(other.resolve("node.key"), certs.resolve("server.key"));
            assertThat(verdict(trusting + other.resolve("ca.crt"))).isEqualTo("ann");
            assertThat(verdict(trusting + certs.resolve("ca.crt"))).contains("SSL error");
            assertThat(verdict("user=quorate" + nodeKey())).isEqualTo("quorate");
            assertThat(new NodeCertificates(certs).expiry())
                    .isBefore(now.plus(Duration.ofDays(100)));
        } finally {
            Files.deleteIfExists(certs.resolve("server.crt"));
            Files.deleteIfExists(certs.resolve("server.key"));
        }
    }

    @Test
    void aRenewalKeepsTheNamesAndNoClientGetsThatOfNodes() throws IOException {
        assertThat(cert()).isZero();
        assertThat(CertificateAuthority.hostsIn(certs))
                .containsExactly(
                        "db1.example.com",
                        "192.0.2.7",
                        "2001:db8::1",
                        "localhost",
                        "127.0.0.1",
                        "::1");
        assertThat(cert("--client=Quorate-Node", "--client-out=" + directory.resolve("no")))
                .isNotZero();
        assertThat(directory.resolve("no")).doesNotExist();
    }

    @Test
    void theConsoleObeysTheRulesAtEachRequest() throws IOException, SQLException {
        setRules("host all ann 192.0.2.0/24 scram-sha-256");
        assertThat(logIn("127.0.0.1", "", "right").body()).contains("no pg_hba.conf entry");
        String token = logIn(PROXY, header("192.0.2.1"), "right").json().get("token").asText();
        String request =
                "GET /api/session HTTP/1.0\r\nHost: localhost\r\nAuthorization: Bearer "
                        + token
                        + "\r\n\r\n";
        assertThat(send(PROXY, header("192.0.2.2") + request).status()).isEqualTo(200);
        assertThat(send(PROXY, header("198.51.100.1") + request).status()).isEqualTo(401);
        setRules("host all ann all reject");
        assertThat(send(PROXY, header("192.0.2.2") + request).status()).isEqualTo(401);
    }

    @Test
    void theConsoleTakesAClientCertificate() throws Exception {
        setRules("hostssl all all all cert");
        assertThat(sendOverTls("ann", loginRequest("quorate", "")).status()).isEqualTo(401);
        assertThat(sendOverTls(null, loginRequest("ann", "right")).status()).isEqualTo(401);
        String request = sessionRequest(sendOverTls("ann", loginRequest("ann", "")));
        assertThat(sendOverTls("ann", request).json().get("user").asText()).isEqualTo("ann");

        assertThat(cert("--client=bob", "--client-out=" + directory.resolve("bob"))).isZero();
        assertThat(sendOverTls("bob", request).status()).isEqualTo(401);
        assertThat(sendOverTls(null, request).status()).isEqualTo(401);
        assertThat(send("127.0.0.1", request).status()).isEqualTo(401);
    }

    @Test
    void theConsoleAsksForTlsAndBothProofsWhereTheRulesDo() throws Exception {
        setRules("hostssl all ann 127.0.0.1/32 scram-sha-256");
        assertThat(logIn("127.0.0.1", "", "right").body()).contains("no pg_hba.conf entry");
        String request = sessionRequest(sendOverTls(null, loginRequest("ann", "right")));
        assertThat(sendOverTls(null, request).status()).isEqualTo(200);
        assertThat(send("127.0.0.1", request).status()).isEqualTo(401);

        setRules("hostssl all ann 127.0.0.1/32 scram-sha-256 clientcert=verify-full");
        assertThat(sendOverTls(null, request).status()).isEqualTo(401);
        assertThat(sendOverTls(null, loginRequest("ann", "right")).status()).isEqualTo(401);
        assertThat(sendOverTls("ann", loginRequest("ann", "wrong")).status()).isEqualTo(401);
        request = sessionRequest(sendOverTls("ann", loginRequest("ann", "right")));
        assertThat(sendOverTls("ann", request).status()).isEqualTo(200);
    }

    @Test
    void aLoginEndsAfterTwelveHoursAlthoughItIsUsed() throws Exception {
        String request = sessionRequest(sendOverTls(null, loginRequest("ann", "right")));
        NANOS.addAndGet(Duration.ofHours(12).minusSeconds(1).toNanos());
        assertThat(sendOverTls(null, request).status()).isEqualTo(200);
        NANOS.addAndGet(Duration.ofSeconds(2).toNanos());
        assertThat(sendOverTls(null, request).status()).isEqualTo(401);

        request = sessionRequest(sendOverTls(null, loginRequest("ann", "right")));
        assertThat(sendOverTls(null, request).status()).isEqualTo(200);
    }

    @Test
    void onlyAListedProxyNamesTheClientAndItMustDoSo() throws IOException {
        assertThat(logIn("127.0.0.1", header("192.0.2.1"), "right").status()).isEqualTo(400);
        assertThat(logIn(PROXY, "", "right").body()).contains("PROXY header");
        assertThat(verdict(ANN + "&localSocketAddress=" + PROXY)).contains("PROXY header");
        assertThat(verdict("user=quorate&localSocketAddress=" + PROXY + nodeKey()))
                .isEqualTo("quorate");
        assertThat(send(PROXY, "GET /health/live HTTP/1.0\r\n\r\n").status()).isEqualTo(200);
        try (Socket socket = socketFrom(PROXY)) {
            socket.getOutputStream().write(header("nowhere").getBytes(UTF_8));
            assertThat(socket.getInputStream().read()).isEqualTo(-1);
        }
    }

    @Test
    void withoutTheThrottleAnOldPasswordKeepsNobodyOut() throws IOException, SQLException {
        run(admin, "ALTER SYSTEM SET login_throttle = off");
        List<Socket> waiting = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            assertThat(logIn("127.0.0.7", "", "old").status()).isEqualTo(401);
        }
        for (int i = 0; i < 12; i++) {
            waiting.add(socketFrom("127.0.0.7"));
            waiting.getLast().getOutputStream().write(loginRequest("ann", "old").getBytes(UTF_8));
        }
        assertThat(logIn("127.0.0.7", "", "right").status()).isEqualTo(200);
        for (Socket socket : waiting) {
            assertThat(exchange(socket, "").status()).isEqualTo(401);
        }
    }

    private static void setRules(String rules) throws SQLException {
        run(admin, "ALTER SYSTEM SET hba_rules = $$" + rules + "$$");
    }

    private static Connection connect(String options) throws SQLException {
        return DriverManager.getConnection(
                "jdbc:postgresql://127.0.0.1:" + node.port() + "/quorate?" + options);
    }

    /// Returns the session's user, or the error.
    private static String verdict(String options) {
        try (Connection connection = connect(options)) {
            return run(connection, "SELECT current_user").getFirst();
        } catch (SQLException refused) {
            return refused.getMessage();
        }
    }

    /// Describes the first response to a SQL client that connects through the proxy.
    private static String greeting(String header, String user) throws IOException {
        byte[] parameters = ("user\0" + user + "\0database\0quorate\0\0").getBytes(UTF_8);
        try (Socket socket = socketFrom(PROXY, node.port())) {
            DataOutputStream out = new DataOutputStream(socket.getOutputStream());
            out.writeBytes(header);
            out.writeInt(2 * Integer.BYTES + parameters.length);
            out.writeInt(3 << 16);
            out.write(parameters);
            DataInputStream in = new DataInputStream(socket.getInputStream());
            int type = in.read();
            byte[] body = in.readNBytes(in.readInt() - Integer.BYTES);
            if (type != 'R') {
                return new String(body, UTF_8);
            }
            return ByteBuffer.wrap(body).getInt() == 0 ? "admitted" : "asked for a password";
        }
    }

    /// Returns the error with which a connection for a backup is refused, or an empty text.
    private static String backupVerdict(String options) {
        String asBackup = "&assumeMinServerVersion=15&options=-c%20" + BackupWire.SETTING + "=on";
        try (Connection _ = connect(options + asBackup)) {
            return "";
        } catch (SQLException refused) {
            return refused.getMessage();
        }
    }

    private static String key(Path folder, String name) {
        return "&sslmode=require&sslfactory=%s&sslcert=%s&sslkey=%s"
                .formatted(
                        ClientTlsFactory.class.getName(),
                        folder.resolve(name + ".crt"),
                        folder.resolve(name + ".key"));
    }

    private static String nodeKey() {
        return key(certs, "node") + AS_NODE;
    }

    private static int cert(String... arguments) {
        List<String> all =
                new ArrayList<>(
                        List.of("cert", "--ca=" + directory.resolve("ca"), "--out=" + certs));
        all.addAll(List.of(arguments));
        return command(all.toArray(String[]::new));
    }

    private static int command(String... arguments) {
        return QuorateCommand.run(new PrintWriter(new StringWriter()), arguments);
    }

    private static String header(String client) {
        return "PROXY TCP4 " + client + " 127.0.0.1 40000 8433\r\n";
    }

    private static String loginRequest(String user, String password) {
        String body = "{\"user\": \"" + user + "\", \"password\": \"" + password + "\"}";
        return "POST /api/login HTTP/1.0\r\nHost: localhost\r\nContent-Type: application/json\r\nContent-Length: "
                + body.length()
                + "\r\n\r\n"
                + body;
    }

    /// Returns a request that carries the token of a successful login.
    private static String sessionRequest(Reply login) throws IOException {
        String token = login.json().get("token").asText();
        return SESSION.replace("Host:", "Authorization: Bearer " + token + "\r\nHost:");
    }

    /// @param holder the user whose certificate the client shows; null for none
    private static Reply sendOverTls(@Nullable String holder, String request) throws Exception {
        Properties files = new Properties();
        files.setProperty("sslmode", "verify-ca");
        files.setProperty("sslrootcert", certs.resolve("ca.crt").toString());
        if (holder != null) {
            files.setProperty("sslcert", directory.resolve(holder + "/client.crt").toString());
            files.setProperty("sslkey", directory.resolve(holder + "/client.key").toString());
        }
        return exchange(
                new ClientTlsFactory(files)
                        .createSocket(InetAddress.getLoopbackAddress(), http.address().getPort()),
                request);
    }

    private static Reply logIn(String source, String header, String password) throws IOException {
        return send(source, header + loginRequest("ann", password));
    }

    private static Reply send(String source, String request) throws IOException {
        return exchange(socketFrom(source), request);
    }

    private static Socket socketFrom(String source) throws IOException {
        return socketFrom(source, http.address().getPort());
    }

    private static Socket socketFrom(String source, int port) throws IOException {
        return new Socket(InetAddress.getLoopbackAddress(), port, InetAddress.ofLiteral(source), 0);
    }

    private static Reply exchange(Socket socket, String request) throws IOException {
        try (socket) {
            socket.getOutputStream().write(request.getBytes(UTF_8));
            String[] reply =
                    new String(socket.getInputStream().readAllBytes(), UTF_8).split("\r\n\r\n", 2);
            return new Reply(Integer.parseInt(reply[0].substring(9, 12)), reply[0], reply[1]);
        }
    }
}

package io.quorate.server.console;

import static io.quorate.server.console.ServedCluster.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.common.metrics.MetricHelp;
import io.quorate.pgwire.ClientTls.Plaintext;
import io.quorate.server.net.http.HttpListener;
import io.quorate.server.released.Released;
import io.quorate.server.status.ClusterStatus;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.PGConnection;

/// Statistics, metrics, health and the console's API on a cluster whose superuser has a password.
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class MonitoringTest {
    private static final List<String> PAGES =
            List.of(
                    "session",
                    "overview",
                    "regions",
                    "sizes",
                    "statements",
                    "transactions",
                    "jobs",
                    "history",
                    "slow-statements",
                    "hot-spots",
                    "traces",
                    "spans",
                    "events");

    private ServedCluster cluster;
    private Connection first;
    private Connection second;
    private String superuser;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException, SQLException {
        cluster = new ServedCluster(directory);
        first = cluster.connect(0, "quorate", "");
        assertThat(cluster.get("/api/session").json().get("loggedIn").asBoolean()).isFalse();
        run(
                first,
                "CREATE TABLE t (id int PRIMARY KEY, v text)",
                "INSERT INTO t SELECT i, 'v' FROM generate_series(1, 10) i",
                "ALTER TABLE t SPLIT AT (5)",
                "CREATE ROLE ann LOGIN PASSWORD 'secret ann'",
                "ALTER ROLE quorate PASSWORD 'secret'");
        second = cluster.connect(1, "quorate", "secret");
        superuser = logIn("quorate", "secret");
        // A node that has just started is ready only once its replicas have caught up.
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        while (cluster.get("/health/ready").status() != 200) {
            assertThat(deadline - System.nanoTime()).as("the node gets ready").isPositive();
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
        }
    }

    @AfterAll
    void stop() throws SQLException {
        first.close();
        second.close();
        cluster.close();
    }

    @Test
    void statementsAreSummedOverNodesWithoutTheirValues() throws SQLException, IOException {
        for (int i = 0; i < 4; i++) {
            run(
                    i % 2 == 0 ? first : second,
                    "SELECT v FROM t WHERE id <= " + i + " AND v <> 'secret'");
        }
        run(first, "INSERT INTO t VALUES (20, 'secret')");
        assertThatThrownBy(() -> run(second, "INSERT INTO t VALUES (20, 'secret')"))
                .hasMessageContaining("duplicate key");
        first.unwrap(PGConnection.class)
                .getCopyAPI()
                .copyIn("COPY t FROM STDIN", new StringReader("21\ta\n22\tb\n"));
        first.setAutoCommit(false);
        try (PreparedStatement partial = first.prepareStatement("SELECT id FROM t ORDER BY id")) {
            partial.setFetchSize(3);
            assertThat(partial.executeQuery().next()).isTrue();
        }
        first.setAutoCommit(true);

        assertThat(run(second, "SELECT query, calls, rows, errors FROM pg_stat_statements"))
                .contains(
                        "SELECT v FROM t WHERE id <= $1 AND v <> $2|4|6|0",
                        "INSERT INTO t VALUES ($1, $2)|1|1|1",
                        "COPY t FROM STDIN|1|2|0",
                        "SELECT id FROM t ORDER BY id|1|3|0",
                        "ALTER ROLE quorate PASSWORD $1|1|0|0");
        assertThat(run(first, "SELECT * FROM pg_stat_statements"))
                .noneMatch(row -> row.contains("secret"))
                .anyMatch(row ->
                        row.contains("Filter: (t.v <> ?)") || row.contains("Filter: (t.v <> $2)"));

        String copies = "FROM pg_stat_statements WHERE query LIKE 'COPY%'";
        run(
                second,
                "CREATE EXTENSION pg_stat_statements",
                "SELECT pg_stat_statements_reset(0, 0, queryid) " + copies);
        assertThat(run(second, "SELECT count(*) " + copies)).containsExactly("0");
        assertThat(run(second, "SELECT query FROM pg_stat_statements"))
                .contains("INSERT INTO t VALUES ($1, $2)");
    }

    @Test
    void nodesOfOneProcessRunTheirOwnStatementsAndCountOnlyRaftRounds() throws SQLException {
        for (Connection gateway : List.of(first, second)) {
            for (int run = 0; run < 20; run++) {
                run(gateway, "UPDATE t SET v = v WHERE id = 1");
            }
            assertThat(run(gateway, "EXPLAIN ANALYZE UPDATE t SET v = v WHERE id = 1"))
                    .contains("Round Trips: 1");
            assertThat(
                            run(
                                    gateway,
                                    "SELECT value FROM quorate_internal.metrics WHERE name = 'quorate_sql_forwarded_total'"))
                    .containsExactly("0");
        }
    }

    @Test
    void theStatusFitsATerminalAndKeepsThePositionsOfItsColumns() throws SQLException {
        ClusterStatus status = ClusterStatus.read(second);
        assertThat(status.narrowLines())
                .zipSatisfy(
                        status.lines(),
                        (narrow, wide) -> {
                            assertThat(narrow).hasSizeLessThanOrEqualTo(80);
                            assertThat(wide).startsWith(narrow);
                        });
        assertThat(status.narrowLines().getFirst()).contains("liveness");
        assertThat(status.lines().getFirst()).contains("round_trip_ms");
    }

    @Test
    void aPlanThatWouldPrintHugeIsCut() throws SQLException {
        String query = "SELECT id * 0 AS x FROM t";
        for (int depth = 0; depth < 32; depth++) {
            query = "SELECT x + x AS x FROM (" + query + " LIMIT " + (100 + depth) + ") s";
        }
        assertThat(run(first, query + " ORDER BY 1")).contains("0");
        assertThat(
                        run(
                                first,
                                "SELECT length(plan) < 5000 FROM pg_stat_statements WHERE query LIKE 'SELECT x + x%'"))
                .containsExactly("t");
    }

    @Test
    void jobsAreListedWithDetailsForTheirUsers() throws SQLException, IOException {
        run(
                first,
                "CREATE TABLE surveyed (id int)",
                "ANALYZE surveyed",
                "DROP TABLE surveyed",
                "CREATE ROLE bystander LOGIN PASSWORD 'secret'");
        assertThat(cluster.get("/api/jobs", superuser).json())
                .anySatisfy(job -> {
                    assertThat(job.get("description").asText()).isEqualTo("public.surveyed");
                    assertThat(job.get("percent").asInt()).isEqualTo(100);
                });
        assertThat(cluster.get("/api/jobs", logIn("bystander", "secret")).body())
                .contains("analyze")
                .doesNotContain("surveyed");
        String job = "{\"id\": " + cluster.get("/api/jobs", superuser).json().at("/0/id") + "}";
        assertThat(cluster.post("/api/cancel-job", job).status()).isEqualTo(401);
        assertThat(cluster.post("/api/cancel-job", job, logIn("bystander", "secret")).status())
                .isEqualTo(403);
    }

    @Test
    void otherUsersSeeOnlyTheirOwnTexts() throws SQLException, IOException {
        String texts =
                "SELECT DISTINCT query, queryid, plan FROM pg_stat_statements WHERE userid = 10";
        try (Connection ann = cluster.connect(2, "ann", "secret ann")) {
            assertThat(run(ann, texts)).containsExactly("<insufficient privilege>|null|null");
            assertThatThrownBy(() -> run(ann, "SELECT pg_stat_statements_reset()"))
                    .hasMessageContaining("permission denied");
            String login = logIn("ann", "secret ann");
            assertThat(cluster.get("/api/statements", login).body())
                    .contains("SELECT DISTINCT query")
                    .doesNotContain("CREATE TABLE");
            assertThat(cluster.get("/api/overview", login).status()).isEqualTo(403);
            for (String page : List.of("regions", "sizes", "events")) {
                assertThat(cluster.get("/api/" + page, login).status()).isEqualTo(403);
            }
            assertThat(cluster.get("/api/statements?search=CREATE+TABLE", login).json()).isEmpty();
            assertThatThrownBy(() -> run(ann, "SELECT * FROM quorate_internal.events"))
                    .hasMessageContaining("permission denied");

            run(first, "GRANT pg_monitor TO ann");
            assertThat(run(ann, texts)).anyMatch(row -> row.startsWith("CREATE TABLE"));
            assertThat(cluster.get("/api/overview", login).status()).isEqualTo(200);
            assertThat(cluster.get("/api/regions", login).json().findValues("start_key"))
                    .isNotEmpty()
                    .allMatch(JsonNode::isNull);
        }
    }

    @Test
    void historyAndTracesShowARoleOnlyItsOwn() throws SQLException, IOException {
        run(
                first,
                "CREATE ROLE cleo LOGIN PASSWORD 'cleo'",
                "CREATE TABLE payroll (id int PRIMARY KEY)");
        try (Connection owner = cluster.connect(1, "quorate", "secret");
                Connection other = cluster.connect(2, "cleo", "cleo")) {
            run(owner, "SET tracing = on", "INSERT INTO payroll VALUES (1)");
            assertThatThrownBy(() -> run(owner, "SELECT 1 / (id - 1) FROM payroll"))
                    .hasMessageContaining("by zero");
            run(other, "SET tracing = on");
            assertThatThrownBy(() -> run(other, "SELECT 1 / 0 AS of_cleo"))
                    .hasMessageContaining("by zero");
        }
        String trace =
                run(
                                first,
                                "SELECT trace_id FROM quorate_internal.traces WHERE query LIKE 'INSERT INTO payroll%'")
                        .getFirst();
        String cleo = logIn("cleo", "cleo");

        for (String page : List.of("history", "slow-statements", "hot-spots", "traces", "spans")) {
            String path = "/api/" + page + "?trace=" + trace;
            assertThat(cluster.get(path, superuser).json().toString()).as(page).contains("payroll");
            assertThat(cluster.get(path, cleo).json().toString())
                    .as(page)
                    .doesNotContain("payroll");
        }
        assertThat(cluster.get("/api/slow-statements", cleo).body()).contains("of_cleo", "22012");
        assertThat(cluster.get("/api/history", cleo).json().get("events")).isEmpty();
        assertThat(cluster.get("/api/history?seconds=x", cleo).status()).isEqualTo(400);
        assertThat(cluster.get("/api/spans?trace=%00", cleo).status()).isEqualTo(400);
        run(first, "DROP TABLE payroll");
    }

    @Test
    void everyPageNeedsALoginThatIsStillValid() throws SQLException, IOException {
        for (String page : PAGES) {
            assertThat(cluster.get("/api/" + page).status()).isEqualTo(401);
            assertThat(cluster.get("/api/" + page, "Authorization: Bearer x").status())
                    .isEqualTo(401);
            assertThat(cluster.get("/api/" + page, superuser).status()).isEqualTo(200);
        }
        assertThat(tryLogin("quorate", "").status()).isEqualTo(401);
        assertThat(tryLogin("quorate", "wrong").body())
                .isEqualTo(tryLogin("nobody", "wrong").body());
        assertThat(cluster.post("/api/login", "[").status()).isEqualTo(400);

        run(first, "CREATE ROLE bob LOGIN PASSWORD 'secret'");
        String login = logIn("bob", "secret");
        cluster.post("/api/logout", "{}", login);
        assertThat(cluster.get("/api/session", login).status()).isEqualTo(401);
        for (String change :
                List.of("NOLOGIN", "VALID UNTIL '2001-01-01'", "PASSWORD 'secret 2'")) {
            login = logIn("bob", "secret");
            run(first, "ALTER ROLE bob " + change);
            assertThat(cluster.get("/api/session", login).status()).as(change).isEqualTo(401);
            assertThat(tryLogin("bob", "secret").status()).as(change).isEqualTo(401);
            run(first, "ALTER ROLE bob LOGIN VALID UNTIL 'infinity'");
        }
    }

    @Test
    void theReleasedRoutesAndMetricsAreServed() throws IOException {
        String login = logIn("quorate", "secret");
        for (String route : Released.lines("routes")) {
            assertThat(ServedCluster.send(cluster.port(), route, "", login).status())
                    .as(route)
                    .isIn(route.endsWith("/primary") ? List.of(200, 503) : List.of(200));
        }
        for (String route : PageRoutes.ALL) {
            assertThat(ServedCluster.send(cluster.port(), route, "", login).status())
                    .as(route)
                    .isEqualTo(200);
        }
        assertThat(servedMetrics()).containsAll(Released.lines("metrics"));
    }

    /// Run it alone: other tests cause metrics that a new node does not show.
    @Test
    @EnabledIfSystemProperty(named = "quorate.record", matches = "[0-9.]+")
    void aReleaseIsRecorded() throws IOException {
        // Only Linux has the memory of the process.
        Released.record(
                "metrics",
                servedMetrics().stream()
                        .filter(each -> !each.matches("process_.*_memory_.*"))
                        .toList());
    }

    /// The name and type of each metric.
    private List<String> servedMetrics() throws IOException {
        String prefix = "# TYPE ";
        return cluster.get("/metrics")
                .body()
                .lines()
                .filter(line -> line.startsWith(prefix))
                .map(line -> line.substring(prefix.length()))
                .toList();
    }

    @Test
    void theRoutesAndMetricsOfTheDeploymentExamplesAreServed() throws IOException {
        List<String> routes = inExample("kubernetes/quorate.yaml", "path: ([/\\w]+)");
        assertThat(routes).contains("/metrics");
        for (String route : routes) {
            assertThat(cluster.get(route).status()).as(route).isEqualTo(200);
        }
        List<String> served =
                cluster.get("/metrics")
                        .body()
                        .lines()
                        .map(line -> line.split("[ {]", 2)[0])
                        .toList();
        // Some appear only with an option, or with their first event.
        assertThat(inExample("grafana/quorate.json", "\\b((?:quorate|jvm|process)_\\w+)"))
                .isNotEmpty()
                .filteredOn(name -> !served.contains(name) && MetricHelp.of(name) == null)
                .isEmpty();
    }

    private static List<String> inExample(String file, String pattern) throws IOException {
        return Pattern.compile(pattern)
                .matcher(Files.readString(Path.of("../examples", file)))
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    @Test
    void aReadyNodeServesItsMetricsAndItsCluster() throws IOException, SQLException {
        assertThat(cluster.get("/health/ready").body()).isEqualTo("ready\n");
        assertThat(cluster.get("/metrics").body())
                .contains("# TYPE quorate_sql_statement_seconds histogram")
                .contains("\nquorate_server_ready 1")
                .containsPattern("quorate_sql_statement_seconds_bucket\\{le=\"\\+Inf\"} [1-9]")
                .containsPattern("quorate_raftstore_fsync_seconds_count [1-9]")
                .containsPattern("quorate_txn_commit_seconds_count [1-9]")
                .containsPattern("quorate_txn_committed_total [1-9]");
        assertThat(cluster.get("/metrics", "Accept: application/openmetrics-text").body())
                .endsWith("# EOF\n");

        JsonNode overview = cluster.get("/api/overview?seconds=300", superuser).json();
        assertThat(overview.at("/health/level").asText()).isEqualTo("HEALTHY");
        assertThat(overview.get("nodes")).hasSize(3);
        assertThat(overview.at("/nodes/0/cpuPercent").asInt(-1)).isBetween(0, 100);
        assertThat(overview.at("/nodes/1/host/memoryBytes").asLong()).isPositive();
        assertThat(overview.at("/nodes/1/unavailable").asInt(-1)).isZero();
        assertThat(cluster.get("/api/regions", superuser).json())
                .filteredOn(row -> row.get("table").asText().equals("t"))
                .extracting(row -> row.get("replicas").asText())
                .containsExactly("1,2,3", "1,2,3");
        assertThat(run(first, "SELECT query FROM pg_stat_statements"))
                .noneMatch(query -> query.contains("table_regions"));
    }

    @Test
    void statementsAreFoundByPlainText() throws SQLException, IOException {
        run(first, "SELECT 1 AS \"Needle's 100%\"");
        assertThat(
                        cluster.get("/api/statements?search=nEEDLE%27s+100%25", superuser)
                                .json()
                                .findValuesAsText("query"))
                .containsExactly("SELECT $1 AS \"Needle's 100%\"");
        assertThat(cluster.get("/api/statements?search=Needle%25", superuser).json()).isEmpty();
        for (String wrong : List.of("%00", "x".repeat(201))) {
            assertThat(cluster.get("/api/statements?search=" + wrong, superuser).status())
                    .isEqualTo(400);
        }
    }

    @Test
    void tablesOfOneRegionHaveSizesOfTheirOwn() throws SQLException, IOException {
        run(
                first,
                "CREATE TABLE hollow (id int PRIMARY KEY)",
                "CREATE TABLE filled (id int PRIMARY KEY, v text UNIQUE)",
                "INSERT INTO filled SELECT i, md5(i::text) FROM generate_series(1, 2000) i");
        Map<String, JsonNode> sizes = new HashMap<>();
        cluster.get("/api/sizes", superuser)
                .json()
                .forEach(row -> sizes.put(row.get("table").asText(), row));
        assertThat(sizes.get("filled").get("tableBytes").asLong()).isGreaterThan(10_000);
        assertThat(sizes.get("filled").get("indexBytes").asLong()).isGreaterThan(10_000);
        assertThat(sizes.get("hollow").get("tableBytes").asLong(-1)).isZero();
    }

    @Test
    void aPartitionedTableHasTheSizeOfItsPartitions() throws SQLException, IOException {
        run(
                first,
                "CREATE TABLE whole (id int PRIMARY KEY, v text) PARTITION BY RANGE (id)",
                "CREATE TABLE low PARTITION OF whole FOR VALUES FROM (0) TO (500)",
                "CREATE TABLE rest PARTITION OF whole DEFAULT PARTITION BY RANGE (id)",
                "CREATE TABLE high PARTITION OF rest DEFAULT",
                "CREATE INDEX ON whole (v)",
                "INSERT INTO whole SELECT i, md5(i::text) FROM generate_series(1, 1000) i");
        Map<String, JsonNode> sizes = new HashMap<>();
        cluster.get("/api/sizes", superuser)
                .json()
                .forEach(row -> sizes.put(row.get("table").asText(), row));
        for (String size : List.of("tableBytes", "indexBytes")) {
            assertThat(sizes.get("whole").get(size).asLong())
                    .isPositive()
                    .isEqualTo(
                            sizes.get("low").get(size).asLong()
                                    + sizes.get("high").get(size).asLong());
        }
        assertThat(
                        run(
                                first,
                                "SELECT table_bytes, partitions, partition_table_bytes > 0 FROM quorate_internal.table_sizes WHERE table_name = 'whole'"))
                .containsExactly("0|3|t");
    }

    @Test
    void readinessFailsBeforeADrainTouchesClients() throws SQLException, IOException {
        run(second, "ALTER NODE 1 DRAIN DELAY 100000");
        try (Connection late = cluster.connect(0, "quorate", "secret")) {
            assertThat(cluster.get("/health/ready").body()).contains("the node is draining");
            assertThat(late.isValid(0)).isTrue();
            assertThat(cluster.get("/api/overview", superuser).json().at("/health/level").asText())
                    .isEqualTo("DEGRADED");
        } finally {
            run(second, "ALTER NODE 1 RESUME");
        }
        assertThat(cluster.get("/health/ready").status()).isEqualTo(200);
        assertThat(cluster.get("/api/events", superuser).json().findValuesAsText("message"))
                .containsSubsequence(
                        "node 1 serves again: the drain was cancelled", "node 1 is draining")
                .anyMatch(message -> message.startsWith("node 3 started"));
    }

    @Test
    void onlyOneNodeIsPrimary() throws IOException {
        List<String> answers = new ArrayList<>();
        for (int index = 0; index < 3; index++) {
            Site site = ServedCluster.site(cluster.node(index)::monitor, Plaintext.ANY);
            try (HttpListener http = new HttpListener(ServedCluster.ANY_PORT, null, site)) {
                ServedCluster.Reply reply =
                        ServedCluster.send(http.address().getPort(), "GET /health/primary", "");
                answers.add(reply.status() + " " + reply.body().strip());
            }
        }
        String refusal = "503 not primary: this node does not lead the timestamp oracle";
        assertThat(answers).containsExactlyInAnyOrder("200 primary", refusal, refusal);
    }

    @Test
    void aLockWaitNamesItsBlocker() throws Exception {
        String blocker =
                run(first, "BEGIN", "UPDATE t SET v = 'a' WHERE id = 9", "SELECT pg_backend_pid()")
                        .getFirst();
        FutureTask<List<String>> waiter =
                new FutureTask<>(
                        () -> run(second, "BEGIN", "UPDATE t SET v = 'b' WHERE id = 9", "COMMIT"));
        Thread.ofVirtual().start(waiter);
        JsonNode page;
        do {
            page = cluster.get("/api/transactions", superuser).json();
        } while (page.at("/waits/0/blockers").asText().isEmpty() && !waiter.isDone());
        run(first, "COMMIT");
        waiter.get();

        assertThat(page.at("/waits/0/blockers").asText()).isEqualTo(blocker);
        assertThat(page.at("/waits/0/key").asText()).isEqualTo("t/9");
        assertThat(page.at("/sessions/0/state").asText()).isEqualTo("idle in transaction");
    }

    @Test
    void slowStatementsAreLoggedOnOneLineWithoutValues() throws SQLException {
        ByteArrayOutputStream log = new ByteArrayOutputStream();
        PrintStream err = System.err;
        System.setErr(new PrintStream(log, true, StandardCharsets.UTF_8));
        try {
            cluster.node(0).logStatementsSlowerThan(3_600_000);
            run(first, "SELECT 1 AS fast");
            cluster.node(0).logStatementsSlowerThan(0);
            run(first, "SELECT 'secret'\n AS \"a\nb\"");
        } finally {
            cluster.node(0).logStatementsSlowerThan(-1);
            System.setErr(err);
        }
        assertThat(
                        log.toString(StandardCharsets.UTF_8)
                                .lines()
                                .filter(line -> line.contains("slow statement")))
                .singleElement()
                .asString()
                .contains("rows=1", "user=\"quorate\"")
                .endsWith("statement=\"SELECT $1 AS \\\"a b\\\"\"");
    }

    @Test
    void loginsAreLoggedWithoutNamesThatMayBePasswords() throws SQLException, IOException {
        ByteArrayOutputStream log = new ByteArrayOutputStream();
        PrintStream err = System.err;
        System.setErr(new PrintStream(log, true, StandardCharsets.UTF_8));
        try {
            run(first, "CREATE ROLE eve LOGIN PASSWORD 'secret eve'");
            cluster.connect(2, "eve", "secret eve").close();
            run(first, "ALTER SYSTEM SET log_connections = on");
            cluster.connect(2, "eve", "secret eve").close();
            assertThatThrownBy(() -> cluster.connect(2, "secret eve", "eve"))
                    .hasMessageContaining("authentication failed");
            tryLogin("eve", "secret typo");
            logIn("eve", "secret eve");
        } finally {
            System.setErr(err);
            run(first, "ALTER SYSTEM RESET log_connections");
        }
        String text = log.toString(StandardCharsets.UTF_8);
        assertThat(text).doesNotContain("secret");
        assertThat(
                        text.lines()
                                .filter(line -> line.contains("audit login"))
                                .map(line ->
                                        line.replaceAll(
                                                ".*outcome=| pid=\\d+| remote=127.0.0.1:\\d+| database=\"quorate\"",
                                                "")))
                .containsExactly(
                        "accepted via=sql user=\"eve\"",
                        "refused sqlstate=28P01 via=sql user=\"\"",
                        "refused sqlstate=28P01 via=console user=\"eve\"",
                        "accepted via=console user=\"eve\"");
    }

    private ServedCluster.Reply tryLogin(String user, String password) throws IOException {
        return cluster.post(
                "/api/login", "{\"user\": \"%s\", \"password\": \"%s\"}".formatted(user, password));
    }

    /// Returns the header that carries the login.
    private String logIn(String user, String password) throws IOException {
        return "Authorization: Bearer " + tryLogin(user, password).json().get("token").asText();
    }
}

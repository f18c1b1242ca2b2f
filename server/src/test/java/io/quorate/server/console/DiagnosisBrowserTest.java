package io.quorate.server.console;

import static io.quorate.server.console.ServedCluster.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.server.cli.QuorateCommand;
import io.quorate.server.node.FaultInjectionMarker;
import io.quorate.testing.LongTier;
import io.quorate.tools.bank.cluster.NodeProcesses;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Four problems are planted in three node processes. After they have ended, the console names each cause in Chromium.
@Timeout(600)
@LongTier
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class DiagnosisBrowserTest {
    private static final String MARKUP = "<img id=injected src=icon.svg>";
    private static final String MARKUP_TABLE = '"' + MARKUP + '"';
    private static final String CAUSE = "//tr[td[1][.='%s']][contains(., '%s')][contains(., '%s')]";

    private NodeProcesses nodes;
    private Connection sql;
    private Browser browser;

    @BeforeAll
    @Timeout(600)
    void plantTheProblems(@TempDir Path directory) throws Exception {
        browser = new Browser();
        for (int index = 0; index < 3; index++) {
            FaultInjectionMarker.require(NodeProcesses.directoryOf(directory, index));
        }
        nodes = new NodeProcesses(QuorateCommand.class.getName(), 3, directory, null, true);
        sql = connect(0);
        run(
                sql,
                "ALTER SYSTEM SET slow_statement_threshold = '10ms'",
                "CREATE TABLE " + MARKUP_TABLE + " (id text PRIMARY KEY, v int)",
                "CREATE TABLE orders (id int PRIMARY KEY, customer text)",
                "CREATE TABLE counters (id int PRIMARY KEY, n int)",
                "CREATE TABLE visits (id int PRIMARY KEY)",
                "INSERT INTO " + MARKUP_TABLE + " VALUES ('" + MARKUP + "', 0)",
                "INSERT INTO orders SELECT i, md5(i::text) FROM generate_series(1, 50000) i",
                "INSERT INTO counters VALUES (7, 0)",
                "ANALYZE orders",
                "ALTER TABLE visits TRANSFER LEADER TO 2");
        for (int node = 0; node < 3; node++) {
            // A node's first plan loads the optimizer, which would be a fifth cause.
            inNewSession(node, "EXPLAIN UPDATE counters SET n = n + 1 WHERE id = 7").get();
        }
        holdALock();
        run(sql, repeated(5, "SELECT id FROM orders WHERE upper(customer) = upper(md5('77'))"));
        contendForARow();
        slowADisk();
        assertThatThrownBy(() -> run(sql, "INSERT INTO counters VALUES (7, 0)"))
                .hasMessageContaining("duplicate key");
    }

    @AfterEach
    void noScriptFailedAndNoTextBecameMarkup() throws Exception {
        assertThat(browser.evaluate("document.getElementById('injected')").isNull()).isTrue();
        assertThat(browser.errors()).isEmpty();
    }

    @AfterAll
    void stop() throws Exception {
        try (Browser _ = browser;
                NodeProcesses _ = nodes;
                Connection _ = sql) {
            // Closes those that were opened.
        }
    }

    @Test
    void slowStatementsNameTheirCauses() throws Exception {
        open("slow");
        browser.find("//tr[td[.='23505']][td[.='unique_violation']]");
        browser.screenshot("slow-statements");
        browser.find(
                CAUSE.formatted("Full scan", "FROM orders", "An index on orders may be missing"));
        browser.find(CAUSE.formatted("Hot row", "UPDATE counters", "counters/7"));
        browser.find(CAUSE.formatted("Slow disk", "INSERT INTO visits", "the disk of node 2"));
        String holder = "session " + run(sql, "SELECT pg_backend_pid()").getFirst();
        browser.click(CAUSE.formatted("Lock wait", MARKUP, holder) + "//button");
        browser.find("//tr[@class='detail']//pre[contains(., 'FOR UPDATE')]");
        browser.screenshot("lock-wait");
    }

    @Test
    void hotSpotsShowKeysTablesAndRanges() throws Exception {
        open("hot");
        browser.find("//div[@class='heat']/code[contains(., 'counters/7')]");
        browser.screenshot("hot-spots");
        browser.find("//tr[td[.='counters/7']][contains(., 'hot row')]");
        browser.find("//tr[contains(., '" + MARKUP + "')][contains(., 'lock held for long')]");
        browser.find("//tr[td[1][starts-with(., 'orders')]][td[2][. >= 5]]");
    }

    @Test
    void chartsMarkSchemaChangesAndShareTheirPeriod() throws Exception {
        open("history");
        browser.find(
                "//div[contains(@class, 'chart-mark')][contains(@title, 'created table public.orders')]");
        browser.screenshot("history");
        browser.find("//tr[contains(., 'FROM orders')][contains(., 'full scan of')]");

        browser.drag("//div[@class='u-over']", 60);
        browser.find("//div[@class='choices'][not(button[@aria-pressed='true'])]");
        browser.click("//button[.='14 days']");
        browser.await("in steps of 1 h");
        browser.click("//a[.='Hot spots']");
        assertThat(browser.await("in steps of 6 h")).contains("counters/7");
    }

    private void holdALock() throws Exception {
        String row = " WHERE id = '" + MARKUP + "'";
        run(sql, "BEGIN", "SELECT v FROM " + MARKUP_TABLE + row + " FOR UPDATE");
        Future<?> waiter = inNewSession(2, "UPDATE " + MARKUP_TABLE + " SET v = 1" + row);
        open("transactions");
        browser.await("holds the lock");
        run(sql, "SELECT pg_sleep(2)", "COMMIT");
        waiter.get();
    }

    private void contendForARow() throws Exception {
        List<Future<?>> clients = new ArrayList<>();
        for (int client = 0; client < 16; client++) {
            clients.add(
                    inNewSession(
                            client % 3,
                            repeated(
                                    40,
                                    "BEGIN; UPDATE counters SET n = n + 1 WHERE id = 7; COMMIT")));
        }
        for (Future<?> client : clients) {
            client.get();
        }
    }

    private void slowADisk() throws SQLException {
        nodes.inject("slow-disk 2 400");
        for (int id = 0; id < 8; id++) {
            run(sql, "INSERT INTO visits VALUES (" + id + ")");
        }
        nodes.inject("repair");
    }

    private Future<?> inNewSession(int node, String... statements) {
        FutureTask<List<String>> session =
                new FutureTask<>(() -> {
                    try (Connection connection = connect(node)) {
                        return run(connection, statements);
                    }
                });
        Thread.ofVirtual().start(session);
        return session;
    }

    private Connection connect(int node) throws SQLException {
        return DriverManager.getConnection(nodes.urls().get(node));
    }

    /// Loads the console anew, with the default period.
    private void open(String page) throws Exception {
        browser.open("about:blank");
        browser.open("http://127.0.0.1:" + nodes.httpPort(0) + "/#" + page);
    }

    private static String[] repeated(int times, String statement) {
        return Collections.nCopies(times, statement).toArray(String[]::new);
    }
}

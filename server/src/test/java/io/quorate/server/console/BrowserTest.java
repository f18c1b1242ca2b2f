package io.quorate.server.console;

import static io.quorate.server.console.ServedCluster.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.cli.QuorateCommand;
import io.quorate.testing.LongTier;
import java.io.BufferedReader;
import java.io.PipedReader;
import java.io.PipedWriter;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// The console's pages in Chromium.
@Timeout(1000)
@LongTier
final class BrowserTest {
    private static final String MARKUP = "<img id=injected src=icon.svg>";
    private static final String LINK = "//span[@title='From node %d to node %d']";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @Test
    void aUserLogsInAndSeesNamesAndSqlAsText() throws Exception {
        String table = '"' + MARKUP + '"';
        try (ServedCluster cluster = new ServedCluster(directory);
                Connection holder = cluster.connect(0, "quorate", "");
                Browser browser = new Browser()) {
            run(
                    holder,
                    "CREATE TABLE " + table + " (id int PRIMARY KEY, v text)",
                    "CREATE TABLE orders (id int PRIMARY KEY, customer int, total numeric)",
                    "INSERT INTO " + table + " VALUES (1, 'a')",
                    "INSERT INTO orders SELECT i, i % 7, i FROM generate_series(1, 500) i",
                    "ALTER TABLE orders SET (colocation_group = '"
                            + MARKUP.replace("'", "''")
                            + "')",
                    "ALTER TABLE orders SET (leader_zone = '" + MARKUP.replace("'", "''") + "')",
                    "CREATE INDEX ON orders (id, customer)",
                    "ALTER TABLE orders SPLIT AT (100), (200), (300), (400)",
                    "ALTER TABLE orders SCATTER",
                    "SELECT customer, sum(total) FROM orders o JOIN "
                            + table
                            + " m ON m.id = customer WHERE total > 5 GROUP BY 1",
                    "ALTER ROLE quorate PASSWORD 'secret'");

            browser.open("http://127.0.0.1:" + cluster.port());
            browser.await("Use a SQL user");
            browser.type("//input[@name='password']", "wrong\n");
            browser.await("the password is wrong");
            browser.screenshot("login");
            browser.type("//input[@name='password']", "secret\n");
            assertThat(browser.await("The cluster is healthy"))
                    .contains("Node 3")
                    .doesNotContain("Bank");

            browser.click("//a[.='Nodes and regions']");
            browser.click("//button[contains(., 'orders')]");
            assertThat(browser.await("orders/400"))
                    .contains("[300,400)", "group " + MARKUP, "zone " + MARKUP);
            assertShownAsText(browser, "regions");

            browser.click("//a[.='Statements']");
            browser.click("//button[contains(., 'SELECT customer')]");
            assertThat(browser.await("Recent plan")).contains("Scan on orders");
            assertShownAsText(browser, "statements");
            browser.type("//input[@type='search']", MARKUP + " nowhere");
            browser.await("No statement contains this text");
            assertThat(browser.evaluate("document.getElementById('injected')").isNull()).isTrue();

            browser.click("//a[.='Events']");
            browser.await("node 3 started");
            browser.screenshot("events");

            run(holder, "ANALYZE " + table);
            browser.click("//a[.='Jobs']");
            browser.await("succeeded");
            assertShownAsText(browser, "jobs");

            try (Connection other = cluster.connect(1, "quorate", "secret")) {
                String update = "UPDATE " + table + " SET v = 'b' WHERE id = 1";
                run(holder, "BEGIN", update);
                FutureTask<List<String>> waiter =
                        new FutureTask<>(() -> run(other, "BEGIN", update, "COMMIT"));
                Thread.ofVirtual().start(waiter);
                browser.click("//a[.='Transactions']");
                browser.await("holds the lock");
                assertShownAsText(browser, "transactions");
                run(holder, "COMMIT");
                waiter.get();
                browser.await("No session waits for a lock");
            }

            browser.click("//a[.='Overview']");
            browser.await("Statement latency, logarithmic");
            browser.screenshot("latency");

            browser.click("//button[.='Log out']");
            assertThat(browser.await("Use a SQL user")).doesNotContain("Lock waits");
            assertThat(browser.errors()).isEmpty();
        }
    }

    @Test
    void aTraceHasALaneForEachNode() throws Exception {
        try (ServedCluster cluster = new ServedCluster(directory);
                Connection sql = cluster.connect(0, "quorate", "");
                Browser browser = new Browser()) {
            run(
                    sql,
                    "CREATE TABLE accounts (id int PRIMARY KEY, balance int)",
                    "INSERT INTO accounts VALUES (1, 1000), (2, 1000)",
                    "ALTER TABLE accounts SPLIT AT (2)",
                    "ALTER TABLE accounts SCATTER",
                    "SET tracing = on",
                    "BEGIN",
                    "UPDATE accounts SET balance = balance - 100 WHERE id = 1",
                    "UPDATE accounts \"" + MARKUP + "\" SET balance = balance + 100 WHERE id = 2",
                    "COMMIT");
            String traces = "http://127.0.0.1:" + cluster.port() + "/#traces";

            browser.open(traces);
            browser.find(
                    "//*[@class='lanes'][count(*[starts-with(@class, 'lane ')]) > 1]/*[starts-with(@class, 'arrow')]");
            assertShownAsText(browser, "trace");
            browser.click("//button[starts-with(., 'List its')]");
            browser.click("//button[.='prewrite']");
            assertThat(browser.await("Show the whole trace")).contains("Detail", "raft");
            assertShownAsText(browser, "trace-zoomed");

            browser.open(traces + "/" + "0".repeat(32));
            browser.await("This trace is no longer kept");
            assertThat(browser.errors()).isEmpty();
        }
    }

    @Test
    void theBankKeepsItsTotalThroughEachButton() throws Exception {
        PipedReader printed = new PipedReader(1 << 20);
        PrintWriter out = new PrintWriter(new PipedWriter(printed));
        FutureTask<Integer> demo =
                new FutureTask<>(() -> {
                    try (out) {
                        return QuorateCommand.run(
                                out,
                                "demo",
                                "bank",
                                "--console",
                                "--seconds=900",
                                "--workers=4",
                                "--data=" + directory);
                    }
                });
        Thread.ofPlatform().start(demo);
        String url =
                new BufferedReader(printed)
                        .lines()
                        .filter(line -> line.contains("http://"))
                        .findFirst()
                        .orElseThrow();
        try (Browser browser = new Browser()) {
            browser.open(url.substring(url.indexOf("http://")));
            browser.await("The 16 accounts hold 16,000");

            browser.find("//p[@class='leaders']/strong[starts-with(., 'Leads')]");
            losesAndRegainsTheMajority(browser);
            browser.click("//button[@aria-label='Partition node 3' and not(@disabled)]");
            browser.await("partitioned");
            browser.click("//a[.='Overview']");
            browser.await("Node 3 is not answering");
            browser.screenshot("overview");
            browser.await("The cluster is healthy");

            browser.click("//a[.='Bank']");
            browser.await("partitioned");
            showsEachPartialFailure(browser);
            browser.screenshot("bank");
            assertThat(browser.await("found the opening total of 16,000"))
                    .doesNotContain("did not");
            assertThat(browser.errors()).isEmpty();
            browser.click("//button[starts-with(., 'Finish')]");
            assertThat(demo.get()).isZero();
        } finally {
            demo.cancel(true);
        }
    }

    private static void losesAndRegainsTheMajority(Browser browser) throws Exception {
        browser.click("//button[@aria-label='Kill node 1']");
        browser.await("killed");
        browser.click("//button[@aria-label='Pause node 2' and not(@disabled)]");
        browser.await("The majority is lost");
        browser.find("//button[@aria-label='Kill node 3' and @disabled]");
        browser.find("//section[.//h2[.='Node 2']]/p[.='Node 3 does not hear from it']");
        browser.screenshot("lost-majority");
        browser.click("//button[@aria-label='Repair node 2']");
        browser.find("//button[@aria-label='Kill node 2' and not(@disabled)]");
        browser.find("//button[@aria-label='Kill node 1' and not(@disabled)]");
    }

    private static void showsEachPartialFailure(Browser browser) throws Exception {
        assertOverviewShows(
                browser,
                "Partial cut",
                "partly cut",
                "//p[contains(., 'The link between nodes 2 and 3 is broken')]",
                LINK.formatted(2, 3) + "[.='down']",
                LINK.formatted(3, 2) + "[.='down']",
                LINK.formatted(1, 2) + "[contains(., 's')]");
        assertOverviewShows(
                browser,
                "Slow links",
                "slow links",
                LINK.formatted(1, 2)
                        + "/span[contains(@class, 'warn')][number(substring-before(., ' ms')) >= 400]");
        assertOverviewShows(
                browser,
                "Slow disk",
                "slow disk",
                "//p[contains(., 'The disk of node 2 is slow')]",
                "//tr[td[.='Node 2']]/td[.='slow disk']");
        assertOverviewShows(
                browser, "Slow CPU", "slow node", "//p[contains(., 'Node 2 keeps pausing')]");
        assertOverviewShows(
                browser,
                "One-way cut",
                "cut one way",
                "//p[contains(., 'Node 2 is not answering')]");
        assertOverviewShows(
                browser, "Stalled disk", "stalled disk", "//tr[td[.='Node 2']]/td[.='stalled']");
    }

    /// Injects a fault into node 2 from the bank's page, waits for the elements in the overview, and repairs the node.
    private static void assertOverviewShows(
            Browser browser, String button, String badge, String... xpaths) throws Exception {
        browser.click("//button[@aria-label='" + button + " on node 2' and not(@disabled)]");
        browser.find("//span[contains(@class, 'badge')][.='" + badge + "']");
        browser.click("//a[.='Overview']");
        for (String xpath : xpaths) {
            browser.find(xpath);
        }
        browser.screenshot(badge.replace(' ', '-'));
        browser.click("//a[.='Bank']");
        browser.await("accounts hold");
        // On a busy machine the fault may have ended by itself.
        browser.evaluate("document.querySelector('[aria-label=\"Repair node 2\"]')?.click()");
        browser.click("//a[.='Overview']");
        browser.await("The cluster is healthy");
        browser.click("//a[.='Bank']");
        browser.await("accounts hold");
    }

    private static void assertShownAsText(Browser browser, String page) throws Exception {
        browser.await(MARKUP);
        assertThat(browser.evaluate("document.getElementById('injected')").isNull()).isTrue();
        browser.screenshot(page);
    }
}

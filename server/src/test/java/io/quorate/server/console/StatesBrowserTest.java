package io.quorate.server.console;

import static io.quorate.server.console.ServedCluster.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.pgwire.ClientTls.Plaintext;
import io.quorate.server.backup.BackupLocation;
import io.quorate.server.backup.schedule.BackupSchedule;
import io.quorate.server.net.http.HttpListener;
import io.quorate.testing.LongTier;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// What Chromium shows of waits, jobs, long names, a silent server and an expired login.
@Timeout(300)
@LongTier
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class StatesBrowserTest {
    private static final String NAME = "<img id=injected>_customer_order_line_items_of_2026";
    private static final String TABLE = '"' + NAME + '"';

    private Path directory;
    private ServedCluster cluster;
    private Connection sql;
    private Browser browser;

    @BeforeAll
    void start(@TempDir Path temporary) throws Exception {
        directory = temporary;
        browser = new Browser();
        cluster = new ServedCluster(directory.resolve("data"));
        sql = cluster.connect(0, "quorate");
        run(
                sql,
                "CREATE DATABASE shop",
                "CREATE TABLE " + TABLE + " (id bigint PRIMARY KEY, note text)",
                "INSERT INTO "
                        + TABLE
                        + " SELECT i, md5(i::text) FROM generate_series(4000001, 4003000) i");
    }

    @AfterEach
    void noScriptFailedAndNoTextBecameMarkup() throws Exception {
        assertThat(browser.evaluate("document.getElementById('injected')").isNull()).isTrue();
        assertThat(browser.errors()).isEmpty();
    }

    @AfterAll
    void stop() throws Exception {
        try (Browser _ = browser;
                ServedCluster _ = cluster;
                Connection _ = sql) {
            // Closes those that were opened.
        }
    }

    @Test
    void anIdleHolderIsNamedWithItsRowAndItsHintEndsIt() throws Exception {
        String update = "UPDATE " + TABLE + " SET note = 'x' WHERE id = 4000007";
        try (Connection holder = cluster.connect(0, "quorate")) {
            String pid = run(holder, "BEGIN", update, "SELECT pg_backend_pid()").getFirst();
            List<Future<?>> waiters =
                    List.of(inNewSession(1, "quorate", update), inNewSession(2, "quorate", update));
            open("transactions");
            browser.find("//ul[@class='waits']/li/ul[count(li) = 2]");
            assertThat(browser.await("the row " + NAME + "/4000007"))
                    .contains("Last statement: SELECT pg_backend_pid()");
            browser.screenshot("row-wait");
            String hint =
                    browser.evaluate(
                                    "[...document.querySelectorAll('.waits code')].find(each => each.innerText.includes('terminate')).innerText")
                            .asText();
            assertThat(run(sql, "SELECT pg_sleep(2)", hint)).containsExactly("t");
            for (Future<?> waiter : waiters) {
                waiter.get();
            }

            open("slow");
            assertThat(browser.await("which session " + pid + " held"))
                    .contains("Lock wait")
                    .doesNotContain("Hot row");
            browser.screenshot("idle-holder");
        }
        open("hot");
        browser.await(NAME + "/4000007");
        browser.find("//div[@class='heat']/code[span[1][.='" + NAME + "']]");
        assertNothingIsCutOff("long-key");
    }

    @Test
    void aTableOfAnotherDatabaseHasItsName() throws Exception {
        try (Connection holder = cluster.connect(0, "shop")) {
            run(
                    holder,
                    "CREATE SCHEMA sales",
                    "CREATE TABLE sales.carts (id int)",
                    "BEGIN",
                    "LOCK sales.carts");
            Future<?> waiter = inNewSession(1, "shop", "INSERT INTO sales.carts VALUES (1)");
            open("transactions");
            browser.await("waits for RowExclusiveLock on sales.carts in database shop");
            browser.screenshot("table-wait");
            run(holder, "COMMIT");
            waiter.get();
        }
    }

    @Test
    void aConcurrentBuildIsOneJobThatNamesItsWaitAndCanBeCancelled() throws Exception {
        String build = "CREATE INDEX CONCURRENTLY ON " + TABLE + " (lower(note))";
        try (Connection writer = cluster.connect(0, "quorate")) {
            run(writer, "BEGIN", "INSERT INTO " + TABLE + " VALUES (1)");
            Future<?> cancelled = inNewSession(1, "quorate", build);
            open("jobs");
            browser.await("waiting for the open transactions that write to public." + NAME);
            assertNothingIsCutOff("waiting-job");
            browser.click("//a[.='Show them']");
            browser.await("Last statement: INSERT INTO");
            browser.click("//a[.='Jobs']");
            browser.evaluate("void (window.confirm = () => true)");
            browser.click("//button[.='Cancel']");
            assertThatThrownBy(cancelled::get).hasMessageContaining("canceling job");
            run(writer, "ROLLBACK");
        }
        run(sql, build);
        browser.find(
                "//tbody[count(tr[td[.='index build']]) = 2][tr[td[.='index build']][td[.='succeeded']]][tr/td[.='canceled']]");
        assertNothingIsCutOff("ended-jobs");
    }

    @Test
    void sizesStayInViewAndIncludePartitions() throws Exception {
        run(
                sql,
                "CREATE TABLE whole (id int PRIMARY KEY) PARTITION BY RANGE (id)",
                "CREATE TABLE part PARTITION OF whole DEFAULT",
                "INSERT INTO whole SELECT generate_series(1, 1000)",
                "ALTER TABLE " + TABLE + " SET (leader_zone = 'eu-central-1a')");
        open("regions");
        browser.find(
                "//tr[contains(., 'whole quorate, sizes of its 1 partition')][contains(., 'KiB')]");
        browser.click("//button[contains(., 'customer_order')]");
        assertThat(browser.await("First key")).contains("zone eu-central-1a");
        assertNothingIsCutOff("long-name");
    }

    @Test
    void theAdviceOnAnIndexNamesTheTableWithoutItsAlias() throws Exception {
        run(
                sql,
                "CREATE TABLE \"old orders\" AS SELECT generate_series(1, 50000) AS n",
                "ALTER SYSTEM SET slow_statement_threshold = 0");
        for (int i = 0; i < 3; i++) {
            run(sql, "SELECT * FROM \"old orders\" o WHERE md5(o.n::text) = md5('7')");
        }
        run(sql, "ALTER SYSTEM RESET slow_statement_threshold");
        open("slow");
        browser.await("An index on \"old orders\" may be missing");
    }

    @Test
    void thePeriodIsInTheAddress() throws Exception {
        open("history");
        browser.click("//button[.='1 hour']");
        browser.find("//button[.='1 hour'][@aria-pressed='true']");
        browser.drag("//div[@class='u-over']", 60);
        browser.find("//div[@class='choices'][not(button[@aria-pressed='true'])]");
        String zoomed = browser.evaluate("location.hash").asText();
        assertThat(zoomed).matches("#history/seconds=\\d+&until=\\d+");

        browser.evaluate("history.back()");
        browser.find("//button[.='1 hour'][@aria-pressed='true']");
        open(zoomed.substring(1));
        assertThat(browser.await("in steps of")).doesNotContain("to now");
        browser.click("//a[.='Hot spots']");
        assertThat(browser.await("Most contended keys")).doesNotContain("to now");
        assertThat(browser.evaluate("location.hash").asText())
                .isEqualTo(zoomed.replace("history", "hot"));

        open("history/seconds=soon");
        browser.await("seconds is the length of the period");
    }

    @Test
    void healthIsUnknownWhileTheServerIsSilentOrGone() throws Exception {
        Site site = ServedCluster.site(cluster.node(0)::monitor, Plaintext.ANY);
        ReentrantReadWriteLock frozen = new ReentrantReadWriteLock();
        try (HttpListener http =
                new HttpListener(
                        ServedCluster.ANY_PORT,
                        null,
                        request -> {
                            frozen.readLock().lock();
                            try {
                                return site.apply(request);
                            } finally {
                                frozen.readLock().unlock();
                            }
                        })) {
            browser.open("http://127.0.0.1:" + http.address().getPort());
            browser.await("The cluster is healthy");
            frozen.writeLock().lock();
            try {
                assertThat(browser.await("health is unknown"))
                        .contains("slow to answer")
                        .doesNotContain("healthy");
            } finally {
                frozen.writeLock().unlock();
            }
            browser.await("The cluster is healthy");
        }
        assertThat(browser.await("the server does not answer"))
                .contains("health is unknown", "What follows is from")
                .doesNotContain("healthy", "live");
        browser.screenshot("server-gone");
    }

    @Test
    void theOverviewShowsTheRecoveryPoint() throws Exception {
        Duration hour = Duration.ofHours(1);
        cluster.node(0)
                .scheduleBackups(
                        new BackupSchedule(
                                "backups",
                                () -> BackupLocation.of(directory.resolve("backups")),
                                hour,
                                hour,
                                null));
        open("overview");
        browser.find("//div[div[.='Time not backed up']]/div[@class='figure'][contains(., ' s')]");
        assertNothingIsCutOff("recovery-point");
    }

    @Test
    void anExpiredLoginSaysSo() throws Exception {
        AtomicLong nanos = new AtomicLong();
        Site site =
                new Site(
                        new RequestGuard(List.of(), Plaintext.ANY),
                        cluster.node(0)::monitor,
                        new ConsoleApi(cluster.node(0)::monitor, nanos::get));
        run(sql, "ALTER ROLE quorate PASSWORD 'secret'");
        try (HttpListener http = new HttpListener(ServedCluster.ANY_PORT, null, site)) {
            browser.open("http://127.0.0.1:" + http.address().getPort() + "/#jobs");
            assertThat(browser.await("Use a SQL user")).doesNotContain("has ended");
            browser.type("//input[@name='password']", "secret\n");
            browser.await("Running jobs");
            nanos.set(Duration.ofHours(13).toNanos());
            assertThat(browser.await("Your login has ended")).doesNotContain("Running jobs");
            browser.screenshot("expired-login");
            browser.type("//input[@name='password']", "secret\n");
            browser.await("Running jobs");
        } finally {
            run(sql, "ALTER ROLE quorate PASSWORD NULL");
        }
    }

    private void assertNothingIsCutOff(String screenshot) throws Exception {
        browser.screenshot(screenshot);
        assertThat(browser.evaluate("innerWidth").asInt()).isEqualTo(1280);
        assertThat(
                        browser.evaluate(
                                "[...document.querySelectorAll('main .scroll, main code, .figure')].filter(each => each.scrollWidth > each.clientWidth).map(each => each.innerText)"))
                .isEmpty();
    }

    private Future<?> inNewSession(int node, String database, String statement) {
        FutureTask<List<String>> session =
                new FutureTask<>(() -> {
                    try (Connection connection = cluster.connect(node, database)) {
                        return run(connection, statement);
                    }
                });
        Thread.ofVirtual().start(session);
        return session;
    }

    /// Loads the console anew.
    private void open(String address) throws Exception {
        browser.open("about:blank");
        browser.open("http://127.0.0.1:" + cluster.port() + "/#" + address);
    }
}

package io.quorate.tests.cluster.deploy;

import static io.quorate.tests.cluster.deploy.Supervisor.NODES;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.cli.admin.ConnectionUrl;
import io.quorate.testing.LongTier;
import io.quorate.testing.Seeds;
import io.quorate.tests.cluster.Await;
import io.quorate.tests.cluster.Sql;
import io.quorate.tests.cluster.Subprocess;
import io.quorate.tools.bank.BankConfig;
import io.quorate.tools.bank.BankDemo;
import io.quorate.tools.bank.cluster.JdbcUrls;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// A [Supervisor] restarts, wipes and readdresses nodes under the bank's load. Even seeds use the Kubernetes manifests, and odd ones the
/// systemd unit.
///
/// A node stays down until both others have committed without it, so a stop that loses the majority fails the test.
@LongTier
final class SupervisedClusterTest {
    private enum Change {
        NONE,
        WIPE,
        READDRESS,
        WIPE_AND_READDRESS
    }

    private enum Stop {
        /// By the hook, once all nodes are ready.
        ORDERLY,
        /// By SIGKILL, as soon as all nodes are ready.
        KILL,
        /// By the hook, which begins while another node is down, as in an update of a StatefulSet.
        EARLY,
        /// By the hooks of two nodes at once.
        CONCURRENT
    }

    private Supervisor supervisor;
    private long commits;

    @Test
    @Timeout(value = 3, unit = TimeUnit.HOURS)
    void nothingIsLostAndAMajorityAlwaysServes(
            @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory)
            throws IOException, SQLException {
        Seeds seeds = Seeds.of(2, 6);
        for (int seed : seeds) {
            try (Supervisor opened =
                    new Supervisor(directory.resolve("seed-" + seed), seed % 2 == 0)) {
                supervisor = opened;
                bootstrap();
                disturbUnderLoad(new SplittableRandom(seed));
                returnReplacedVolume(shuffled(NODES, new SplittableRandom(seed)));
                readdressAll();
            } catch (AssertionError | RuntimeException failure) {
                seeds.blame(seed);
                throw new AssertionError("seed " + seed + ", with logs in " + directory, failure);
            }
        }
    }

    private void bootstrap() throws IOException, SQLException {
        for (int node : NODES) {
            supervisor.start(node);
        }
        for (int node : NODES) {
            supervisor.awaitOutput(node, "quorate init");
            assertThat(supervisor.isReady(node)).isFalse();
        }
        assertThat(supervisor.init()).contains("is bootstrapped");
        supervisor.awaitReady();
        Sql.execute(supervisor.url(NODES), "CREATE TABLE commits (id bigint PRIMARY KEY)");
        commits = 0;
    }

    private void disturbUnderLoad(SplittableRandom random) throws IOException {
        BankConfig config =
                new BankConfig(
                        ConnectionUrl.parse(supervisor.url(NODES))
                                .jdbcOfEachHost("&" + JdbcUrls.TIMEOUTS),
                        null,
                        NODES.size(),
                        Integer.MAX_VALUE,
                        Map.of(),
                        BankConfig.Isolation.REPEATABLE_READ,
                        List.of(BankConfig.TransactionMode.values()),
                        null,
                        100,
                        false,
                        3,
                        false,
                        0);
        StringWriter report = new StringWriter();
        BankDemo bank = new BankDemo(config, null, new PrintWriter(report));
        CompletableFuture<Boolean> balances =
                CompletableFuture.supplyAsync(bank::run, Thread::startVirtualThread);
        try {
            Await.until(
                    "the bank opens",
                    () -> report.toString().contains("The bank opens") || balances.isDone());
            assertThat(balances).isNotDone();
            List<Change> changes = shuffled(List.of(Change.values()), random);
            for (Stop stop : shuffled(List.of(Stop.values()), random)) {
                disturb(stop, changes.removeLast(), shuffled(NODES, random));
                supervisor.awaitReady();
            }
        } finally {
            bank.finish();
        }
        assertThat(balances.join()).as(report::toString).isTrue();
        report.toString()
                .lines()
                .filter(line -> line.contains(" transfers, "))
                .forEach(System.out::println);
    }

    private void disturb(Stop stop, Change change, List<Integer> nodes) throws IOException {
        System.out.println(stop + " " + change + " " + nodes);
        int first = nodes.get(0);
        int second = nodes.get(1);
        Map<Integer, Subprocess> hooks = new TreeMap<>();
        switch (stop) {
            case ORDERLY -> hooks.put(first, supervisor.beginStop(first));
            case KILL -> {
                supervisor.kill(first);
                bringBack(first, change);
                supervisor.awaitReady();
                supervisor.kill(second);
                bringBack(second, change);
            }
            case EARLY -> {
                supervisor.kill(first);
                hooks.put(second, supervisor.beginStop(second));
                hooks.get(second).awaitOutput("waiting");
                bringBack(first, change);
            }
            case CONCURRENT -> {
                hooks.put(first, supervisor.beginStop(first));
                hooks.put(second, supervisor.beginStop(second));
            }
        }
        while (!hooks.isEmpty()) {
            Await.until(
                    "a hook ends",
                    600,
                    () -> !hooks.values().stream().allMatch(Subprocess::isAlive));
            int node =
                    hooks.keySet().stream()
                            .filter(each -> !hooks.get(each).isAlive())
                            .findFirst()
                            .orElseThrow();
            supervisor.finishStop(node, hooks.remove(node));
            bringBack(node, change);
            assertThat(hooks.values())
                    .as("the other hook still waits")
                    .allMatch(Subprocess::isAlive);
        }
    }

    private void bringBack(int node, Change change) throws IOException {
        NODES.stream().filter(other -> other != node).forEach(this::commitAt);
        if (change == Change.WIPE || change == Change.WIPE_AND_READDRESS) {
            supervisor.wipe(node);
        }
        if (change == Change.READDRESS || change == Change.WIPE_AND_READDRESS) {
            supervisor.readdress(node);
        }
        supervisor.start(node);
    }

    private void commitAt(int node) {
        String insert = "INSERT INTO commits VALUES (" + ++commits + ") ON CONFLICT DO NOTHING";
        Await.until(
                "node " + node + " commits",
                () -> {
                    Sql.execute(supervisor.url(List.of(node)), insert);
                    return true;
                });
    }

    /// A node is rebuilt while its volume is not mounted. After a power cut the volume returns, and
    /// meets only a node that has missed the last commit.
    private void returnReplacedVolume(List<Integer> nodes) throws IOException {
        int complete = nodes.get(0);
        int behind = nodes.get(1);
        int rebuilt = nodes.get(2);
        supervisor.kill(rebuilt);
        Path volume = supervisor.unmount(rebuilt);
        supervisor.start(rebuilt);
        supervisor.awaitReady();
        supervisor.kill(behind);
        commitAt(complete);
        supervisor.kill(complete);
        supervisor.kill(rebuilt);

        supervisor.wipe(rebuilt);
        supervisor.mount(rebuilt, volume);
        supervisor.start(behind);
        supervisor.start(rebuilt);
        assertThat(supervisor.awaitRefusal(rebuilt)).contains("is out of date");
        assertThat(supervisor.isReady(behind)).isFalse();

        supervisor.start(complete);
        bringBack(rebuilt, Change.WIPE);
        supervisor.awaitReady();
    }

    /// All nodes return at new addresses, one of them empty, and the bootstrap step is repeated.
    private void readdressAll() throws IOException, SQLException {
        for (int node : NODES) {
            supervisor.kill(node);
            supervisor.readdress(node);
        }
        supervisor.wipe(1);
        for (int node : NODES) {
            supervisor.start(node);
        }
        assertThat(supervisor.init()).contains("exists already");
        supervisor.awaitReady();
        assertThat(Sql.longs(supervisor.url(NODES), "SELECT count(*) FROM commits"))
                .containsExactly(commits);
        assertThat(Sql.longs(supervisor.url(NODES), "SHOW NODES")).containsExactly(1L, 2L, 3L);
    }

    private static <T> List<T> shuffled(List<T> items, SplittableRandom random) {
        List<T> copy = new ArrayList<>(items);
        Collections.shuffle(copy, random);
        return copy;
    }
}

package io.quorate.tests.cluster.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.cli.QuorateCommand;
import io.quorate.testing.LongTier;
import io.quorate.testing.Seeds;
import io.quorate.tests.cluster.Subprocess;
import io.quorate.tests.cluster.health.SlowDisks;
import io.quorate.tools.bank.cluster.NodeProcesses;
import io.quorate.tools.tpcc.Loader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/// Three node processes serve the TPC-C-like workload, schema changes, backups and a replication slot for
/// `-Dquorate.minutes`, while they are killed, paused, slowed and cut off. `-Dquorate.seed` decides the requests and faults, but
/// not their timing. The logs of the nodes, the journal and the samples stay in `target/soak-*`.
@LongTier(minutes = 65)
@EnabledOnOs(OS.LINUX)
final class SoakTest {
    static final int NODES = 3;

    private static final int MINUTES = Integer.getInteger("quorate.minutes", 60);

    /// The highest JIT tier of the node that is not killed. 1 suits a machine with less than a core to spare.
    private static final int SURVIVOR_TIER = Integer.getInteger("quorate.tier", 4);

    /// The default size, but resident from the start, so that what grows is native memory.
    private static final long HEAP_MIB = 2048;

    /// Less than the default, so that the block cache is full early in the run.
    private static final long STORAGE_MIB = 128;

    /// Less than the default, so that the regions of dropped tables are gone early in the run.
    private static final String MERGE_AFTER = "2min";

    private static final long RESIDENT_BYTES_MAX = (HEAP_MIB + STORAGE_MIB + 512) << 20;

    private final SplittableRandom random = new SplittableRandom(seed());

    @Test
    void nothingIsLostAndResourcesLevelOff()
            throws IOException, SQLException, InterruptedException {
        Path directory = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "soak-");
        System.out.printf(
                "-Dquorate.seed=%d -Dquorate.minutes=%d, logs in %s%n", seed(), MINUTES, directory);
        try (Journal journal = new Journal(directory.resolve("journal.log"))) {
            Backups backups;
            SlowDisks disks = new SlowDisks(directory);
            try (NodeProcesses nodes =
                    new NodeProcesses(
                            arguments -> disks.wrap(command(arguments)),
                            NODES,
                            directory,
                            null,
                            true)) {
                Loader.load(patientUrls(nodes).getFirst(), Orders.SCALE);
                Orders orders = new Orders(nodes.urls(), journal);
                backups = new Backups(nodes.urls(), directory.resolve("backups"), orders, journal);
                soak(nodes, disks, orders, backups, directory, journal);
                nodes.halts().forEach(journal::problem);
                checkLogs(nodes, journal);
            }
            journal.note("the restore begins");
            journal.check("restore", () -> backups.assertRestores(directory.resolve("restored")));
            journal.counts().forEach((what, count) -> System.out.printf("%,10d %s%n", count, what));
            assertThat(journal.problems()).as("seed %d, logs in %s", seed(), directory).isEmpty();
        }
        for (String data : List.of("node-1", "node-2", "node-3", "backups", "restored/node-1")) {
            Subprocess.run("rm", "-r", directory.resolve(data).toString());
        }
    }

    /// For statements that may take long, or wait for a fault to heal.
    static List<String> patientUrls(NodeProcesses nodes) {
        return nodes.urls().stream()
                .map(url -> url.replaceFirst("socketTimeout=\\d+", "socketTimeout=300"))
                .toList();
    }

    private void soak(
            NodeProcesses nodes,
            SlowDisks disks,
            Orders orders,
            Backups backups,
            Path directory,
            Journal journal)
            throws IOException, SQLException, InterruptedException {
        List<String> urls = patientUrls(nodes);
        Feed feed = new Feed(nodes.urls(), journal, random.split());
        Faults faults = new Faults(nodes, disks, orders, feed, journal, random.split());
        Samples samples = new Samples(nodes, directory.resolve("samples"), journal);
        SchemaChanges changes = new SchemaChanges(urls, journal, random.split());
        SplittableRandom auditors = random.split();
        // No multiple of a minute, so that backups and audits meet every phase of the faults.
        Duration period = Duration.ofSeconds(Math.min(140, 13L * MINUTES));
        Activity consumer = new Activity("feed", Duration.ofMillis(50), journal, feed::step);
        List<Activity> activities = new ArrayList<>(orders.clients(random));
        activities.add(new Activity("migrations", Duration.ofSeconds(17), journal, changes::step));
        activities.add(new Activity("backups", period, journal, backups::step));
        activities.add(
                new Activity(
                        "audits",
                        period.multipliedBy(2),
                        journal,
                        () -> audit(urls.get(auditors.nextInt(NODES)), orders, journal)));
        consumer.start();
        activities.forEach(Activity::start);
        try {
            disturb(faults, samples, feed, journal);
        } finally {
            activities.forEach(Activity::stop);
            for (Activity activity : activities) {
                activity.awaitEnd();
            }
            journal.check("the end of the feed", feed::awaitEnd);
            consumer.stop();
            consumer.awaitEnd();
        }
        journal.note("the final checks begin");
        journal.check("the schedule", () -> faults.assertCaused(MINUTES));
        journal.check("the feed's copy", feed::assertCopyEqualsTables);
        checkData(urls, orders, journal);
        journal.check("levels", () -> samples.checkLevels(MINUTES, RESIDENT_BYTES_MAX));
    }

    /// Each minute has about two faults, and ends with a sample of the healed cluster.
    private static void disturb(Faults faults, Samples samples, Feed feed, Journal journal) {
        long start = System.nanoTime();
        for (int passed = 0; passed < MINUTES; passed++) {
            while (since(start).toMinutes() <= passed) {
                journal.check("a fault", faults::next);
            }
            int minute = passed + 1;
            for (int index = 0; index < NODES; index++) {
                int node = index;
                journal.check("a sample", () -> samples.take(minute, node, feed.insertedBytes()));
            }
        }
    }

    private static Duration since(long startNanos) {
        return Duration.ofNanos(System.nanoTime() - startNanos);
    }

    private static void audit(String url, Orders orders, Journal journal) throws SQLException {
        journal.note("an audit begins");
        Audit.assertConditions(url);
        orders.acknowledged().assertPresent(url);
        assertThat(Audit.compareReplicas(url))
                .isSubsetOf("consistent", "incomplete", "unavailable");
        journal.note("the audit has passed");
        journal.count("audits", 1);
    }

    private static void checkData(List<String> urls, Orders orders, Journal journal) {
        String url = urls.getFirst();
        journal.check("the conditions", () -> Audit.assertConditions(url));
        for (String each : urls) {
            journal.check("acknowledged commits", () -> orders.acknowledged().assertPresent(each));
        }
        journal.check("unacknowledged commits", () -> orders.assertNothingRepeated(url));
        journal.check("the tables", () -> Audit.checkTables(url));
        journal.check(
                "the replicas",
                () -> assertThat(Audit.compareReplicas(url)).containsOnly("consistent"));
    }

    /// Errors are problems. Warnings are counted by their logger and first words.
    private static void checkLogs(NodeProcesses nodes, Journal journal) {
        for (int index = 0; index < NODES; index++) {
            for (String line : nodes.said(index).lines().toList()) {
                if (line.matches("\\S+ ERROR .*|Exception in thread .*")) {
                    journal.problem("node " + (index + 1) + " logged " + line);
                } else if (line.matches("\\S+ WARN .*")) {
                    journal.count(
                            "warnings: "
                                    + line.replaceFirst("\\S+ WARN +", "")
                                            .replaceFirst(" (\\w+=|\\d).*", ""),
                            1);
                }
            }
        }
    }

    /// A node with the JVM flags of the launcher, and the classes of this build. Those that are killed every few minutes
    /// would never earn back the time of the optimizing compiler.
    private static List<String> command(List<String> arguments) {
        boolean survives =
                Integer.parseInt(arguments.get(arguments.indexOf("--id") + 1))
                        == Faults.SURVIVOR + 1;
        List<String> command =
                new ArrayList<>(
                        List.of(
                                "env",
                                "JAVA_HOME=" + System.getProperty("java.home"),
                                "QUORATE_HEAP=" + HEAP_MIB + "m",
                                "bash",
                                "-c",
                                "source \"$0\" && configure_jvm && exec \"${jvm[@]}\" \"$@\"",
                                "../../server/src/dist/libexec/jvm.sh",
                                "-XX:TieredStopAtLevel=" + (survives ? SURVIVOR_TIER : 1),
                                "-XX:+UnlockDiagnosticVMOptions",
                                "-XX:-BytecodeVerificationRemote",
                                "-cp",
                                System.getProperty("java.class.path"),
                                QuorateCommand.class.getName()));
        command.addAll(arguments);
        command.addAll(
                List.of(
                        "--storage-memory",
                        STORAGE_MIB + "MB",
                        "--region-merge-after",
                        MERGE_AFTER));
        return command;
    }

    private static long seed() {
        return Seeds.single(1);
    }
}

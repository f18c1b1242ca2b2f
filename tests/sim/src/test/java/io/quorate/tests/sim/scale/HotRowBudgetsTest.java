package io.quorate.tests.sim.scale;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.region.SplitConfig;
import io.quorate.tests.sim.scale.HotCluster.Measurement;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/// Counts what 32 clients achieve on one hot row. *U* is their rate in the same cluster while each
/// has a row of its own.
///
/// `-Dquorate.cases=REGEX` runs only the cases with a matching name, such as `counter|tpcb-split`.
/// Each case prints its figures.
class HotRowBudgetsTest {
    private static final Duration SYNC = Duration.ofMillis(2);

    /// Makes the seconds that merges and transfers need cheap to simulate.
    private static final Duration SLOW_SYNC = Duration.ofMillis(20);

    private static final SplitConfig NO_MERGES = new SplitConfig(512L << 20, 0, 1_000_000_000L, 0);
    private static final SplitConfig QUICK_MERGES =
            new SplitConfig(512L << 20, 0, 50_000_000L, 500_000_000L);

    /// What the leader of release 0.7.0 logs for a commit of `tpcb-split` on the hot row.
    private static final int TPCB_LOG_BYTES = 1176;

    /// What sequences and background work may add to the cost of a commit.
    private static final double COST_NOISE = 0.1;

    private enum Layout {
        /// All tables share a region, and the clients are on its leader.
        WHOLE(""),
        /// Each table has a region, and the clients are on the node that leads them all.
        SPLIT("-split"),
        /// All tables share a region, and the clients are on another node than its leader.
        REMOTE("-remote");

        private final String suffix;

        Layout(String suffix) {
            this.suffix = suffix;
        }
    }

    /// The cost of an uncontended commit in release 0.7.0, as in [Measurement].
    private record Cost(int entries, int requests, int calls) {}

    @TestFactory
    Stream<DynamicTest> budgetsHold() {
        String chosen = System.getProperty("quorate.cases", ".*");
        List<DynamicTest> cases =
                Stream.of(
                                rate("children", Layout.WHOLE, 0.7, new Cost(1, 2, 0)),
                                rate("children", Layout.SPLIT, 0.7, new Cost(2, 3, 0)),
                                rate("counter", Layout.WHOLE, 0.7, new Cost(1, 2, 0)),
                                rate("counter", Layout.SPLIT, 0.55, new Cost(1, 2, 0)),
                                rate("counter", Layout.REMOTE, 0.6, new Cost(1, 2, 1)),
                                rate("merchant", Layout.WHOLE, 0.7, new Cost(1, 4, 0)),
                                rate("merchant", Layout.SPLIT, 0.55, new Cost(3, 6, 0)),
                                rate("tpcb", Layout.WHOLE, 0.7, new Cost(1, 4, 0)),
                                rate("tpcb", Layout.SPLIT, 0.55, new Cost(4, 7, 0)),
                                rate("payment", Layout.WHOLE, 0.7, new Cost(1, 4, 0)),
                                rate("payment", Layout.SPLIT, 0.55, new Cost(4, 7, 0)),
                                rate("sale", Layout.WHOLE, 0.35, new Cost(1, 4, 0)),
                                rate("sale", Layout.SPLIT, 0.35, new Cost(2, 5, 0)),
                                rate("upsert", Layout.WHOLE, 0.35, new Cost(1, 2, 0)),
                                rate("condition", Layout.WHOLE, 0.35, new Cost(1, 2, 0)),
                                rate("unique", Layout.WHOLE, 0.35, new Cost(1, 3, 0)),
                                reads("counter", Layout.WHOLE, "counter"),
                                reads("merchant", Layout.SPLIT, "account"),
                                changes("counter", "counter"),
                                changes("merchant", "account"),
                                DynamicTest.dynamicTest(
                                        "log-bytes",
                                        HotRowBudgetsTest::queuedCommitsLogAtMostFourTimesAsMuch))
                        .filter(each -> each.getDisplayName().matches(chosen))
                        .toList();
        assertThat(cases).as("the cases that match %s", chosen).isNotEmpty();
        return cases.stream();
    }

    /// The hot row reaches a share of U, and uncontended commits cost what they did.
    private static DynamicTest rate(String workload, Layout layout, double shareMin, Cost cost) {
        String name = workload + layout.suffix;
        return DynamicTest.dynamicTest(
                name,
                () -> {
                    try (HotCluster cluster = open(workload, layout)) {
                        Measurement free = cluster.uncontended();
                        Measurement hot = cluster.contended();
                        double share = hot.commitsPerSync() / free.commitsPerSync();
                        print(
                                name,
                                "%.2f U, budget %.2f; hot %s; uncontended %s"
                                        .formatted(share, shareMin, describe(hot), describe(free)));
                        assertUnchanged(free, cost);
                        judge(name, share >= shareMin, "%.2f U of %.2f".formatted(share, shareMin));
                    }
                });
    }

    /// A plain read of the hot row waits for at most two rounds, by key and at a snapshot. A round
    /// lasts as long as an uncontended transaction.
    private static DynamicTest reads(String workload, Layout layout, String table) {
        String name = "reads-" + workload + layout.suffix;
        return DynamicTest.dynamicTest(
                name,
                () -> {
                    try (HotCluster cluster = open(workload, layout)) {
                        double roundSyncs = cluster.uncontended().syncsPerTransaction();
                        cluster.start(true);
                        List<Double> byKey =
                                cluster.startReader("SELECT * FROM " + table + " WHERE id = 1");
                        List<Double> byScan = cluster.startReader("SELECT count(*) FROM " + table);
                        cluster.await(
                                "the readers get on",
                                () -> Math.min(byKey.size(), byScan.size()) >= 15);
                        cluster.stop();
                        double keyRounds = Collections.max(byKey) / roundSyncs;
                        double scanRounds = Collections.max(byScan) / roundSyncs;
                        String longest =
                                "%.2f rounds by key and %.2f by a scan, budget 2"
                                        .formatted(keyRounds, scanRounds);
                        print(name, longest);
                        judge(name, Math.max(keyRounds, scanRounds) <= 2, longest);
                    }
                });
    }

    /// Splits, transfers, merges and cancels fail no other transaction.
    private static DynamicTest changes(String workload, String table) {
        String name = "changes-" + workload;
        return DynamicTest.dynamicTest(
                name,
                () -> {
                    try (HotCluster cluster =
                            new HotCluster(HotWorkload.named(workload), SLOW_SYNC, QUICK_MERGES)) {
                        cluster.connectTo(cluster.leader());
                        cluster.start(true);
                        cluster.startCancels();
                        cluster.awaitCommits(HotCluster.CLIENTS);
                        cluster.split();
                        cluster.await(
                                "regions merge",
                                () -> cluster.count("quorate_region_merges_total") > 0);
                        cluster.awaitCommits(HotCluster.CLIENTS);
                        cluster.transferLeaders(table, cluster.follower());
                        cluster.awaitCommits(HotCluster.CLIENTS);
                        cluster.transferLeaders(table, cluster.leader());
                        cluster.awaitCommits(HotCluster.CLIENTS);
                        cluster.stop();
                        print(name, "no failure beside " + cluster.cancels() + " cancels");
                        assertThat(cluster.cancels()).isPositive();
                    }
                });
    }

    private static void queuedCommitsLogAtMostFourTimesAsMuch() {
        try (HotCluster cluster = open("tpcb", Layout.SPLIT)) {
            double times = cluster.contended().logBytes() / TPCB_LOG_BYTES;
            print("log-bytes", "%.2f times, budget 4".formatted(times));
            judge("log-bytes", times <= 4, "%.2f times".formatted(times));
        }
    }

    private static HotCluster open(String workload, Layout layout) {
        HotCluster cluster = new HotCluster(HotWorkload.named(workload), SYNC, NO_MERGES);
        if (layout == Layout.SPLIT) {
            cluster.split();
        }
        cluster.connectTo(layout == Layout.REMOTE ? cluster.follower() : cluster.leader());
        return cluster;
    }

    private static void assertUnchanged(Measurement free, Cost cost) {
        assertThat(free.entries()).as("entries").isLessThan(cost.entries() + COST_NOISE);
        assertThat(free.requests()).as("requests").isLessThan(cost.requests() + COST_NOISE);
        assertThat(free.calls()).as("calls").isLessThan(cost.calls() + COST_NOISE);
    }

    private static void judge(String name, boolean isMet, String figures) {
        assertThat(isMet).as("%s misses its budget: %s", name, figures).isTrue();
    }

    private static String describe(Measurement run) {
        return "%.2f commits a sync, each with %.2f entries, %.2f requests, %.2f calls, %.0f bytes"
                .formatted(
                        run.commitsPerSync(),
                        run.entries(),
                        run.requests(),
                        run.calls(),
                        run.logBytes());
    }

    private static void print(String name, String result) {
        System.out.println("budget " + name + ": " + result);
    }
}

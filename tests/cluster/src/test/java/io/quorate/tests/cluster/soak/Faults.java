package io.quorate.tests.cluster.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tests.cluster.Await;
import io.quorate.tests.cluster.health.SlowDisks;
import io.quorate.tools.bank.cluster.NodeProcesses;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/// One fault at a time. After each, the clients of every node and the feed must make progress.
final class Faults {
    /// This node is never killed, because a restart would hide its leaks.
    static final int SURVIVOR = 0;

    private final NodeProcesses nodes;
    private final SlowDisks disks;
    private final Orders orders;
    private final Feed feed;
    private final Journal journal;
    private final SplittableRandom random;

    /// Even a short run has these.
    private final Queue<Kind> first = new ArrayDeque<>(List.of(Kind.values()));

    private int caused;

    private enum Kind {
        PAUSE,
        KILL,
        PARTITION,
        KILL_MAJORITY,
        SLOW_DISK,
        SLOW_LINKS,
        CUT_LINK,
        ALL_DISKS_SLOW
    }

    Faults(
            NodeProcesses nodes,
            SlowDisks disks,
            Orders orders,
            Feed feed,
            Journal journal,
            SplittableRandom random) {
        this.nodes = nodes;
        this.disks = disks;
        this.orders = orders;
        this.feed = feed;
        this.journal = journal;
        this.random = random;
    }

    /// A machine that is too slow leaves no time for faults.
    void assertCaused(int faults) {
        assertThat(caused).as("faults").isGreaterThanOrEqualTo(faults);
    }

    /// After a calm, causes a fault, heals it, and waits for progress. Both last for a number of the clients' transactions.
    void next() throws IOException {
        orders.awaitAttempts(random.nextInt(50, 250));
        restartHalted();
        Kind kind = first.isEmpty() ? draw() : first.remove();
        List<Integer> victims =
                switch (kind) {
                    case PAUSE, PARTITION, SLOW_DISK, SLOW_LINKS ->
                            List.of(random.nextInt(SoakTest.NODES));
                    case CUT_LINK -> othersThan(random.nextInt(SoakTest.NODES));
                    case ALL_DISKS_SLOW -> IntStream.range(0, SoakTest.NODES).boxed().toList();
                    case KILL -> List.of(random.nextInt(SURVIVOR + 1, SoakTest.NODES));
                    case KILL_MAJORITY ->
                            IntStream.range(SURVIVOR + 1, SoakTest.NODES).boxed().toList();
                };
        // Most are about as long as the leases; some outlast the clients' timeouts too.
        int attempts = random.nextInt(8) == 0 ? random.nextInt(150, 300) : random.nextInt(5, 60);
        String fault =
                "%s of nodes %s for %d transactions"
                        .formatted(
                                kind, victims.stream().map(index -> index + 1).toList(), attempts);
        Runnable last =
                () ->
                        journal.check(
                                "clients during " + fault, () -> orders.awaitAttempts(attempts));
        caused++;
        journal.note("FAULT " + fault);
        journal.count("faults: " + kind, 1);
        switch (kind) {
            case PAUSE -> {
                victims.forEach(nodes::pause);
                last.run();
                victims.forEach(nodes::resume);
            }
            case PARTITION -> {
                victims.forEach(nodes::isolate);
                last.run();
                nodes.heal();
            }
            case SLOW_DISK, ALL_DISKS_SLOW -> {
                delaySyncs(
                        victims,
                        Duration.ofMillis(
                                random.nextInt(100, kind == Kind.SLOW_DISK ? 1500 : 400)));
                last.run();
                delaySyncs(victims, Duration.ZERO);
            }
            case SLOW_LINKS -> {
                Duration delay = Duration.ofMillis(random.nextInt(30, 250));
                int victim = victims.getFirst();
                othersThan(victim)
                        .forEach(other -> nodes.links().delay(victim + 1, other + 1, delay));
                last.run();
                nodes.heal();
            }
            case CUT_LINK -> {
                nodes.links().cut(victims.getFirst() + 1, victims.getLast() + 1);
                last.run();
                nodes.heal();
            }
            case KILL, KILL_MAJORITY -> {
                victims.forEach(nodes::kill);
                last.run();
                victims.forEach(nodes::restart);
                journal.note("RESTARTED");
                victims.forEach(nodes::awaitReady);
            }
        }
        journal.note("HEALED");
        journal.check("progress after " + fault, () -> awaitProgress(kind));
    }

    /// All kinds are equally likely, except that the loss of a majority is rare.
    private Kind draw() {
        Kind kind = Kind.values()[random.nextInt(Kind.values().length)];
        return kind == Kind.KILL_MAJORITY && random.nextInt(4) > 0 ? Kind.KILL : kind;
    }

    private static List<Integer> othersThan(int index) {
        return IntStream.range(0, SoakTest.NODES).filter(other -> other != index).boxed().toList();
    }

    private void delaySyncs(List<Integer> indexes, Duration perSync) throws IOException {
        for (int index : indexes) {
            disks.delay(index + 1, perSync);
        }
    }

    private void awaitProgress(Kind kind) {
        long start = System.nanoTime();
        long[] before =
                IntStream.range(0, SoakTest.NODES).mapToLong(orders::placedThrough).toArray();
        for (int index = 0; index < SoakTest.NODES; index++) {
            int node = index;
            // Two answers may have been on their way.
            Await.until(
                    "node " + (node + 1) + " takes orders",
                    () -> orders.placedThrough(node) > before[node] + 2);
        }
        long fed = feed.transactions();
        Await.until("the feed goes on", () -> feed.transactions() > fed);
        long millis = Duration.ofNanos(System.nanoTime() - start).toMillis();
        journal.note("PROGRESS after " + millis + " ms");
        journal.maximum("longest wait for progress, ms: " + kind, millis);
    }

    private void restartHalted() {
        for (int index = 0; index < SoakTest.NODES; index++) {
            if (!nodes.isRunning(index)) {
                journal.problem("node " + (index + 1) + " ended by itself");
                nodes.restart(index);
            }
        }
    }
}

package io.quorate.tools.bank;

import io.quorate.tools.bank.BankConfig.Outage;
import io.quorate.tools.bank.cluster.JdbcUrls;
import io.quorate.tools.bank.cluster.NodeProcesses;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Disrupts the nodes, each outage on a thread of its own. A scheduled outage begins only after the last victim has
/// caught up. The console may begin as many at once as it takes to lose the majority.
final class FaultSchedule implements Runnable {
    private static final long LOOK_MILLIS = 100;
    private static final long DOWN_MILLIS = 1_500;

    /// Long enough for elections, and for the victim's leases to expire.
    private static final long SILENT_MILLIS = 5_000;

    /// Long enough for leaders to leave a node that is worse off than the others.
    private static final long GRAY_MILLIS = 20_000;

    /// Long enough for a user of the console to add a second fault, and to watch both.
    private static final long MANUAL_MILLIS = 20_000;

    /// A node with a stalled disk ends itself well before this.
    private static final long STALLED_MILLIS_MAX = 60_000;

    private static final long SYNC_MILLIS = 700;
    private static final long PAUSE_MILLIS = 500;
    private static final long LINK_MILLIS = 200;

    private static final long CAUGHT_UP_WITHIN_SECONDS = 60;

    private final NodeProcesses nodes;
    private final Map<Outage, Integer> everySeconds;
    private final TransferLog log;
    private final Tally tally;
    private final RunClock clock;
    private final OutageLog outages = new OutageLog();
    private final ExecutorService threads =
            Executors.newThreadPerTaskExecutor(
                    Thread.ofPlatform().name("bank-outage").daemon().factory());

    /// The nodes whose outage the console asked to end early.
    private final Set<Integer> repaired = ConcurrentHashMap.newKeySet();

    /// What injects the fault that each node has now. Guarded by this object's monitor.
    private final Map<Integer, Runnable> injected = new HashMap<>();

    private volatile @Nullable RuntimeException failure;

    FaultSchedule(
            NodeProcesses nodes,
            Map<Outage, Integer> everySeconds,
            TransferLog log,
            Tally tally,
            RunClock clock) {
        this.nodes = nodes;
        this.everySeconds = everySeconds;
        this.log = log;
        this.tally = tally;
        this.clock = clock;
    }

    OutageLog outages() {
        return outages;
    }

    /// The fewest nodes whose loss leaves no majority.
    int concurrentMax() {
        return Math.ceilDiv(nodes.urls().size(), 2);
    }

    /// Begins an outage for the console. False if the node has one, too many are under way or the run is over.
    boolean disrupt(Outage outage, int node) {
        return begin(outage, node, concurrentMax(), MANUAL_MILLIS);
    }

    void repair(int node) {
        repaired.add(node);
    }

    /// A node that does not recover ends the run, whose verdict then names it.
    @Override
    public void run() {
        try {
            disruptUntilOver();
        } finally {
            synchronized (this) {
                clock.end();
            }
            threads.close();
        }
        if (failure != null) {
            throw failure;
        }
    }

    /// Periods count only the time during which all nodes are up.
    private void disruptUntilOver() {
        Map<Outage, Long> waitedMillis = new EnumMap<>(Outage.class);
        while (!clock.isOverWithin(LOOK_MILLIS)) {
            if (!outages.current().isEmpty()) {
                continue;
            }
            for (Outage outage : Outage.values()) {
                Integer period = everySeconds.get(outage);
                int node = (int) (tally.of(outage).sum() % nodes.urls().size()) + 1;
                if (period != null
                        && waitedMillis.merge(outage, LOOK_MILLIS, Long::sum)
                                >= TimeUnit.SECONDS.toMillis(period)
                        && begin(outage, node, 1, scheduledMillis(outage))) {
                    waitedMillis.remove(outage);
                }
            }
        }
    }

    private static long scheduledMillis(Outage outage) {
        return switch (outage) {
            case KILL -> DOWN_MILLIS;
            case PAUSE, PARTITION -> SILENT_MILLIS;
            case SLOW_DISK,
                    STALLED_DISK,
                    SLOW_NODE,
                    SLOW_LINK,
                    ONE_WAY_PARTITION,
                    PARTIAL_PARTITION ->
                    GRAY_MILLIS;
        };
    }

    private synchronized boolean begin(Outage outage, int id, int concurrentMax, long millis) {
        if (clock.isOver() || !outages.begin(outage, id, concurrentMax)) {
            return false;
        }
        repaired.remove(id);
        tally.of(outage).increment();
        threads.execute(() -> carryOut(outage, id, millis));
        return true;
    }

    private void carryOut(Outage outage, int id, long millis) {
        try {
            inflict(outage, id, millis);
            outages.end(id);
            awaitCaughtUp(id - 1);
            outages.recover(id);
        } catch (RuntimeException failed) {
            failure = failed;
            clock.end();
        }
    }

    private void inflict(Outage outage, int id, long millis) {
        int victim = id - 1;
        int next = id % nodes.urls().size() + 1;
        switch (outage) {
            case KILL -> {
                nodes.kill(victim);
                hold(id, millis);
                restart(victim);
            }
            case PAUSE -> {
                nodes.pause(victim);
                hold(id, millis);
                nodes.resume(victim);
            }
            case PARTITION -> {
                add(id, () -> peersOf(id).forEach(peer -> nodes.links().cut(id, peer)));
                hold(id, millis);
                remove(id);
            }
            case SLOW_DISK -> inject(id, millis, Stream.of("slow-disk " + id + " " + SYNC_MILLIS));
            case STALLED_DISK -> stallDisk(id);
            case SLOW_NODE -> inject(id, millis, Stream.of("slow-node " + id + " " + PAUSE_MILLIS));
            case SLOW_LINK ->
                    inject(
                            id,
                            millis,
                            peersOf(id)
                                    .flatMap(peer -> bothWays(id, peer))
                                    .map(link -> "delay " + link + " " + LINK_MILLIS));
            case ONE_WAY_PARTITION ->
                    inject(id, millis, peersOf(id).map(peer -> "cut " + id + " " + peer));
            case PARTIAL_PARTITION ->
                    inject(id, millis, bothWays(id, next).map(link -> "cut " + link));
        }
    }

    private Stream<Integer> peersOf(int id) {
        return IntStream.rangeClosed(1, nodes.urls().size()).filter(peer -> peer != id).boxed();
    }

    private static Stream<String> bothWays(int one, int other) {
        return Stream.of(one + " " + other, other + " " + one);
    }

    private void inject(int id, long millis, Stream<String> commands) {
        List<String> lines = commands.toList();
        add(id, () -> lines.forEach(nodes::inject));
        hold(id, millis);
        remove(id);
    }

    /// Stalls the disk until the node ends itself, and restarts it as a supervisor would. An early repair restarts it too.
    private void stallDisk(int id) {
        int victim = id - 1;
        double began = outages.seconds();
        nodes.expectEnd(victim);
        add(id, () -> nodes.inject("stall-disk " + id));
        boolean keptRunning = hold(id, STALLED_MILLIS_MAX, () -> nodes.isRunning(victim));
        nodes.kill(victim);
        remove(id);
        restart(victim);
        // A node ends itself only while the others can take over.
        if (keptRunning && outages.wasAlone(id, began)) {
            throw new IllegalStateException(
                    "node " + id + " did not end although its disk was stalled");
        }
    }

    private synchronized void add(int id, Runnable fault) {
        injected.put(id, fault);
        fault.run();
    }

    /// Nodes and relays can only drop all faults at once, so the other nodes' faults are injected again.
    private synchronized void remove(int id) {
        injected.remove(id);
        nodes.heal();
        nodes.inject("repair");
        injected.values().forEach(Runnable::run);
    }

    /// The new process has to learn of the faults of its links to other victims.
    private synchronized void restart(int victim) {
        nodes.restart(victim);
        injected.values().forEach(Runnable::run);
    }

    private void hold(int id, long millis) {
        hold(id, millis, () -> true);
    }

    /// Waits that long. False if the outage was repaired, the run ended or the condition failed first.
    private boolean hold(int id, long millis, BooleanSupplier condition) {
        for (long waited = 0; waited < millis; waited += LOOK_MILLIS) {
            if (clock.isOverWithin(LOOK_MILLIS)
                    || repaired.contains(id)
                    || !condition.getAsBoolean()) {
                return false;
            }
        }
        return true;
    }

    /// The node is back when SQL at its own port shows a transfer that was acknowledged after its return.
    private void awaitCaughtUp(int victim) {
        nodes.awaitReady(victim);
        long newest = log.lastAcknowledged();
        if (newest >= 0) {
            String url = nodes.urls().get(victim);
            JdbcUrls.awaitRow(
                    url, () -> Bank.connect(url), Bank.ledgerRow(newest), CAUGHT_UP_WITHIN_SECONDS);
        }
    }
}

package io.quorate.tools.bank;

import io.quorate.tools.bank.BankConfig.Outage;
import io.quorate.tools.bank.cluster.JdbcUrls;
import io.quorate.tools.bank.cluster.NodeProcesses;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Disrupts the nodes in turn, one at a time. The next outage begins only after the last victim has
/// caught up: three nodes cannot bear two at once.
final class FaultSchedule implements Runnable {
    private static final long LOOK_MILLIS = 100;
    private static final long DOWN_MILLIS = 1_500;

    /// Long enough for elections, and for the victim's leases to expire.
    private static final long SILENT_MILLIS = 5_000;

    /// Long enough for leaders to leave a node that is worse off than the others.
    private static final long GRAY_MILLIS = 20_000;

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

    /// The outage that the console asked to end early.
    private volatile OutageLog.@Nullable Entry repaired;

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

    /// An outage that is begun here, by the console, is carried out like a scheduled one.
    OutageLog outages() {
        return outages;
    }

    void repair() {
        repaired = outages.current();
    }

    /// A node that does not recover ends the run, whose verdict then names it.
    @Override
    public void run() {
        try {
            disruptUntilOver();
        } finally {
            clock.end();
        }
    }

    /// Periods count only the time during which all nodes are up.
    private void disruptUntilOver() {
        Map<Outage, Long> waitedMillis = new EnumMap<>(Outage.class);
        while (!clock.isOverWithin(LOOK_MILLIS)) {
            for (Outage outage : Outage.values()) {
                Integer period = everySeconds.get(outage);
                int node = (int) (tally.of(outage).sum() % nodes.urls().size()) + 1;
                if (period != null
                        && waitedMillis.merge(outage, LOOK_MILLIS, Long::sum)
                                >= TimeUnit.SECONDS.toMillis(period)
                        && outages.begin(outage, node)) {
                    waitedMillis.remove(outage);
                }
            }
            OutageLog.Entry begun = outages.current();
            if (begun != null) {
                tally.of(begun.kind()).increment();
                inflict(begun.kind(), begun.node() - 1);
                outages.end();
                awaitCaughtUp(begun.node() - 1);
                outages.recover();
            }
        }
    }

    private void inflict(Outage outage, int victim) {
        int id = victim + 1;
        int next = id % nodes.urls().size() + 1;
        switch (outage) {
            case KILL -> {
                nodes.kill(victim);
                hold(DOWN_MILLIS);
                nodes.restart(victim);
            }
            case PAUSE -> {
                nodes.pause(victim);
                hold(SILENT_MILLIS);
                nodes.resume(victim);
            }
            case PARTITION -> {
                nodes.isolate(victim);
                hold(SILENT_MILLIS);
                nodes.heal();
            }
            case SLOW_DISK -> inject(Stream.of("slow-disk " + id + " " + SYNC_MILLIS));
            case STALLED_DISK -> stallDisk(victim);
            case SLOW_NODE -> inject(Stream.of("slow-node " + id + " " + PAUSE_MILLIS));
            case SLOW_LINK ->
                    inject(
                            peersOf(id)
                                    .flatMap(peer -> bothWays(id, peer))
                                    .map(link -> "delay " + link + " " + LINK_MILLIS));
            case ONE_WAY_PARTITION -> inject(peersOf(id).map(peer -> "cut " + id + " " + peer));
            case PARTIAL_PARTITION -> inject(bothWays(id, next).map(link -> "cut " + link));
        }
    }

    private Stream<Integer> peersOf(int id) {
        return IntStream.rangeClosed(1, nodes.urls().size()).filter(peer -> peer != id).boxed();
    }

    private static Stream<String> bothWays(int one, int other) {
        return Stream.of(one + " " + other, other + " " + one);
    }

    private void inject(Stream<String> commands) {
        commands.forEach(nodes::inject);
        hold(GRAY_MILLIS);
        nodes.inject("repair");
    }

    /// Stalls the disk until the node ends itself, and restarts it as a supervisor would. An early repair restarts it too.
    private void stallDisk(int victim) {
        nodes.expectEnd(victim);
        nodes.inject("stall-disk " + (victim + 1));
        boolean keptRunning = hold(STALLED_MILLIS_MAX, () -> nodes.isRunning(victim));
        nodes.kill(victim);
        nodes.inject("repair");
        nodes.restart(victim);
        if (keptRunning) {
            throw new IllegalStateException(
                    "node " + (victim + 1) + " did not end although its disk was stalled");
        }
    }

    private void hold(long millis) {
        hold(millis, () -> true);
    }

    /// Waits that long. False if the outage was repaired, the run ended or the condition failed first.
    private boolean hold(long millis, BooleanSupplier condition) {
        for (long waited = 0; waited < millis; waited += LOOK_MILLIS) {
            if (clock.isOverWithin(LOOK_MILLIS)
                    || Objects.equals(repaired, outages.current())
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
            JdbcUrls.awaitRow(
                    nodes.urls().get(victim), Bank.ledgerRow(newest), CAUGHT_UP_WITHIN_SECONDS);
        }
    }
}

package io.quorate.tools.bank;

import io.quorate.tools.bank.BankConfig.Outage;
import io.quorate.tools.bank.cluster.JdbcUrls;
import io.quorate.tools.bank.cluster.NodeProcesses;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// Kills, pauses and partitions the nodes in turn, one at a time. The next outage begins only after the last victim has
/// caught up: three nodes cannot bear two at once.
final class FaultSchedule implements Runnable {
    private static final long LOOK_MILLIS = 100;
    private static final long DOWN_MILLIS = 1_500;

    /// Long enough for elections, and for the victim's leases to expire.
    private static final long SILENT_MILLIS = 5_000;

    private static final long CAUGHT_UP_WITHIN_SECONDS = 60;

    private final NodeProcesses nodes;
    private final Map<Outage, Integer> everySeconds;
    private final TransferLog log;
    private final Tally tally;
    private final RunClock clock;
    private final OutageLog outages = new OutageLog();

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

    /// Periods count only the time during which all nodes are up.
    @Override
    public void run() {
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
        switch (outage) {
            case KILL -> {
                nodes.kill(victim);
                clock.isOverWithin(DOWN_MILLIS);
                nodes.restart(victim);
            }
            case PAUSE -> {
                nodes.pause(victim);
                clock.isOverWithin(SILENT_MILLIS);
                nodes.resume(victim);
            }
            case PARTITION -> {
                nodes.isolate(victim);
                clock.isOverWithin(SILENT_MILLIS);
                nodes.heal();
            }
        }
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

package io.quorate.tools.bank;

import io.quorate.tools.bank.BankConfig.Outage;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// Kills, pauses and partitions the nodes in turn, one at a time. The next outage begins only after the last victim has
/// caught up: three nodes cannot bear two at once.
final class FaultSchedule implements Runnable {
    private static final long DOWN_MILLIS = 1_500;

    /// Long enough for elections, and for the victim's leases to expire.
    private static final long SILENT_MILLIS = 5_000;

    private static final long CAUGHT_UP_WITHIN_SECONDS = 60;

    private final NodeProcesses nodes;
    private final Map<Outage, Integer> everySeconds;
    private final TransferLog log;
    private final Tally tally;
    private final RunClock clock;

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

    /// Periods count only the time during which all nodes are up.
    @Override
    public void run() {
        Map<Outage, Integer> dueInSeconds = new EnumMap<>(everySeconds);
        while (true) {
            Map.Entry<Outage, Integer> next =
                    Collections.min(dueInSeconds.entrySet(), Map.Entry.comparingByValue());
            Outage outage = next.getKey();
            int seconds = next.getValue();
            if (clock.isOverWithin(TimeUnit.SECONDS.toMillis(seconds))) {
                return;
            }
            dueInSeconds.replaceAll((each, due) ->
                    each == outage ? everySeconds.getOrDefault(each, 0) : due - seconds);
            int victim = (int) (tally.of(outage).sum() % nodes.urls().size());
            tally.of(outage).increment();
            inflict(outage, victim);
            awaitCaughtUp(victim);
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

package io.quorate.tools.bank;

import io.quorate.tools.bank.BankConfig.Outage;
import io.quorate.tools.bank.cluster.NodeProcesses;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/// A running bank as the console shows and disrupts it. For any thread.
public final class LiveBank {
    private static final int SAMPLES_MAX = 300;

    /// @param outagesMax how many may be under way at once
    /// @param total the last that an audit found
    /// @param wrongTotals how many audits found another than the opening total
    /// @param samples oldest first
    /// @param outages oldest first
    public record State(
            int nodes,
            int outagesMax,
            int accounts,
            long openingTotal,
            long total,
            long audits,
            long wrongTotals,
            long transfers,
            long retries,
            long connectionFailures,
            long unknownOutcomes,
            boolean isOver,
            List<Sample> samples,
            List<OutageLog.Entry> outages) {}

    /// One second of the run.
    ///
    /// @param time its end, in seconds since the bank opened
    public record Sample(long time, long transfers, long total) {}

    private final Bank bank;
    private final NodeProcesses nodes;
    private final FaultSchedule faults;
    private final Tally tally;
    private final Auditor auditor;
    private final Findings wrongTotals;
    private final RunClock clock;

    /// Guarded by this object's monitor.
    private final Deque<Sample> samples = new ArrayDeque<>();

    LiveBank(
            Bank bank,
            NodeProcesses nodes,
            FaultSchedule faults,
            Tally tally,
            Auditor auditor,
            Findings wrongTotals,
            RunClock clock) {
        this.bank = bank;
        this.nodes = nodes;
        this.faults = faults;
        this.tally = tally;
        this.auditor = auditor;
        this.wrongTotals = wrongTotals;
        this.clock = clock;
    }

    public synchronized State state() {
        return new State(
                nodeCount(),
                faults.concurrentMax(),
                bank.accounts(),
                bank.total(),
                auditor.lastTotal(),
                tally.audits.sum(),
                wrongTotals.count(),
                tally.transfers.sum(),
                tally.retries(),
                tally.connectionFailures.sum(),
                tally.unknownOutcomes.sum(),
                clock.isOver(),
                List.copyOf(samples),
                faults.outages().entries());
    }

    public int nodeCount() {
        return nodes.urls().size();
    }

    /// Begins an outage, from which the node recovers by itself. False if it has one, or too many others do.
    ///
    /// @param node counted from 1
    public boolean disrupt(Outage outage, int node) {
        return faults.disrupt(outage, node);
    }

    /// Ends a node's outage early, if it has one.
    public void repair(int node) {
        faults.repair(node);
    }

    /// Ends the run early. The books are checked as usual.
    public void finish() {
        clock.end();
    }

    /// The HTTP port of a node that has no outage.
    public int liveHttpPort() {
        OutageLog outages = faults.outages();
        // A partial partition also affects the node after the victim, so that one is the second
        // choice.
        Comparator<Integer> byHarm =
                Comparator.<Integer, Boolean>comparing(outages::affects)
                        .thenComparing(node -> outages.affects(node == 1 ? nodeCount() : node - 1));
        return nodes.httpPort(
                IntStream.rangeClosed(1, nodeCount()).boxed().min(byHarm).orElseThrow() - 1);
    }

    /// Takes a sample each second until the run is over.
    void sample() {
        long before = 0;
        for (long time = 1; !clock.isOverWithin(millisUntil(time)); time++) {
            long transfers = tally.transfers.sum();
            add(new Sample(time, transfers - before, auditor.lastTotal()));
            before = transfers;
        }
    }

    private long millisUntil(long time) {
        return Math.round((time - faults.outages().seconds()) * TimeUnit.SECONDS.toMillis(1));
    }

    private synchronized void add(Sample sample) {
        samples.addLast(sample);
        if (samples.size() > SAMPLES_MAX) {
            samples.removeFirst();
        }
    }
}

package io.quorate.raftstore.health;

import io.quorate.raftstore.internal.ClusterHealth.Fault;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Decides once a second which faults a node has, and whether it is worse off than the others. Pure; owned by one thread.
///
/// Three things keep leaders from flapping. A finding must last for some rounds to begin or end. Once it has begun, half
/// its threshold sustains it. And a probation follows each handicap, and doubles with each relapse, which also damps a fault
/// that only shows under a leader's load.
final class Judge {
    private static final long STALL_MILLIS = 5_000;
    private static final long SLOW_SYNC_MICROS = 100_000;
    private static final long PAUSE_MILLIS_PER_SECOND = 100;
    private static final long SLOW_LINK_MICROS = 50_000;

    /// A node is worse off than another from this multiple of the other's figure.
    static final int WORSE_FACTOR = 4;

    /// Load causes delays too, and would follow the leaders. So the thresholds of a busy node are this much higher.
    private static final int BUSY_FACTOR = 4;

    private static final int PROBATION_ROUNDS_MIN = 30;
    private static final int PROBATION_ROUNDS_MAX = 480;

    /// A handicap within so many rounds of the last one is a relapse.
    private static final int RELAPSE_ROUNDS = 900;

    private final List<Finding> findings = Stream.of(Fault.values()).map(Finding::new).toList();
    private long healthyRounds = RELAPSE_ROUNDS;
    private int probationRounds;

    private record Finding(Fault fault, Debounce present, Debounce worse) {
        Finding(Fault fault) {
            this(fault, new Debounce(roundsOf(fault)), new Debounce(roundsOf(fault)));
        }
    }

    /// Counts up with each true observation and down with each false one. Turns on at the top, and off at zero.
    private static final class Debounce {
        private final int top;
        private int level;
        private boolean isOn;

        Debounce(int top) {
            this.top = top;
        }

        boolean observe(boolean holds) {
            level = Math.clamp(level + (holds ? 1L : -1L), 0, top);
            isOn = isOn ? level > 0 : level == top;
            return isOn;
        }
    }

    /// @param others of the other members that are up and have reported
    /// @param members all of the cluster, this node included
    /// @param isBusy whether the node's own work takes most of its capacity
    Verdict round(Figures own, List<Figures> others, int members, boolean isBusy) {
        List<Fault> faults = new ArrayList<>();
        Fault handicap = null;
        for (Finding finding : findings) {
            Fault fault = finding.fault();
            double scale = (isBusy ? BUSY_FACTOR : 1) * (finding.present().isOn ? 0.5 : 1);
            int factor = finding.worse().isOn ? WORSE_FACTOR / 2 : WORSE_FACTOR;
            boolean exceeds = exceeds(fault, own, scale);
            boolean isWorse = exceeds && isWorse(fault, own, others, members, factor);
            // Links that are long for all nodes are the cluster's geography.
            if (finding.present().observe(fault == Fault.SLOW_LINKS ? isWorse : exceeds)) {
                faults.add(fault);
            }
            if (finding.worse().observe(isWorse) && handicap == null) {
                handicap = fault;
            }
        }
        if (handicap != null && healthyRounds > 0) {
            probationRounds =
                    healthyRounds < RELAPSE_ROUNDS
                            ? Math.min(2 * probationRounds, PROBATION_ROUNDS_MAX)
                            : PROBATION_ROUNDS_MIN;
        }
        healthyRounds = handicap == null ? healthyRounds + 1 : 0;
        return new Verdict(own, List.copyOf(faults), handicap, healthyRounds <= probationRounds);
    }

    /// A fault that hits all nodes at once must show in the others' figures within this time.
    private static int roundsOf(Fault fault) {
        return switch (fault) {
            case STALLED_DISK -> 1;
            case BROKEN_LINKS -> 4;
            case SLOW_DISK, PAUSES, SLOW_LINKS -> 5;
        };
    }

    private static boolean exceeds(Fault fault, Figures own, double scale) {
        return switch (fault) {
            case STALLED_DISK -> own.vitals().pendingSyncMillis() >= STALL_MILLIS;
            case BROKEN_LINKS -> own.brokenLinks() > 0;
            case SLOW_DISK -> measure(fault, own) >= scale * SLOW_SYNC_MICROS;
            case PAUSES -> measure(fault, own) >= scale * PAUSE_MILLIS_PER_SECOND;
            case SLOW_LINKS -> measure(fault, own) >= scale * SLOW_LINK_MICROS;
        };
    }

    /// A bad link has two ends, which may be a majority. So one node with better links is enough.
    private static boolean isWorse(
            Fault fault, Figures own, List<Figures> others, int members, int factor) {
        long mine = measure(fault, own);
        long farBetter =
                others.stream().filter(other -> factor * measure(fault, other) <= mine).count();
        return switch (fault) {
            case BROKEN_LINKS -> others.stream().anyMatch(other -> measure(fault, other) < mine);
            case SLOW_LINKS -> farBetter > 0;
            case STALLED_DISK, SLOW_DISK, PAUSES -> 2 * farBetter > members;
        };
    }

    private static long measure(Fault fault, Figures figures) {
        return switch (fault) {
            case STALLED_DISK ->
                    Math.max(
                            figures.vitals().syncMicros(),
                            1_000 * figures.vitals().pendingSyncMillis());
            case BROKEN_LINKS -> figures.unservedPeers();
            case SLOW_DISK -> figures.vitals().syncMicros();
            case PAUSES -> figures.vitals().pauseMillis();
            case SLOW_LINKS -> figures.delayMicros();
        };
    }
}

package io.quorate.raftstore.health;

import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.event.Events;
import io.quorate.raftstore.internal.ClusterHealth;
import io.quorate.raftstore.internal.ClusterHealth.Fault;
import java.time.Duration;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Turns changes of health into cluster events and log lines, without blocking. Owned by one thread.
final class HealthEvents {
    private static final Logger log = LoggerFactory.getLogger(HealthEvents.class);
    private static final String KIND = "health";

    private final Env env;
    private final String self;
    private Set<NodeId> stalledPeers = Set.of();

    HealthEvents(Env env) {
        this.env = env;
        self = name(env.node());
    }

    void noteOwn(Verdict before, Verdict now, Duration stallTimeout, Supplier<ClusterHealth> view) {
        for (Fault fault : Fault.values()) {
            if (now.has(fault) && !before.has(fault)) {
                warn(describe(fault, now.figures(), stallTimeout, view));
            } else if (before.has(fault) && !now.has(fault)) {
                inform(self + " has recovered from its " + fault.label());
            }
        }
        Fault handicap = now.handicap();
        if (handicap != null && before.handicap() == null) {
            warn("leaders avoid " + self + " because of its " + handicap.label());
        } else if (handicap == null && before.handicap() != null) {
            inform(self + " is no longer worse off than the others");
        }
    }

    /// A node with a stalled disk cannot save its events, so the lowest other node records the stall too.
    void notePeers(SortedMap<NodeId, Report> reports) {
        Set<NodeId> stalled = new TreeSet<>();
        reports.forEach((node, report) -> {
            if (report.verdict().has(Fault.STALLED_DISK)) {
                stalled.add(node);
            }
        });
        for (NodeId node : stalled) {
            if (!stalledPeers.contains(node)
                    && stalled.containsAll(reports.headMap(env.node()).keySet())) {
                warn(name(node) + " reports a stalled disk");
            }
        }
        stalledPeers = stalled;
    }

    private String describe(
            Fault fault, Figures figures, Duration stallTimeout, Supplier<ClusterHealth> view) {
        return switch (fault) {
            case STALLED_DISK ->
                    "the disk of "
                            + self
                            + " has stalled"
                            + (stallTimeout.isZero()
                                    ? ""
                                    : "; the node ends if that lasts for "
                                            + stallTimeout.toSeconds()
                                            + " s and a majority can take over");
            case BROKEN_LINKS -> self + " has broken links" + cutPeers(view.get());
            case SLOW_DISK ->
                    "the disk of "
                            + self
                            + " is slow: a sync takes "
                            + figures.vitals().syncMicros() / 1_000
                            + " ms";
            case PAUSES ->
                    self + " pauses for " + figures.vitals().pauseMillis() + " ms of each second";
            case SLOW_LINKS ->
                    "the links of "
                            + self
                            + " are slow: they delay a round trip by up to "
                            + figures.delayMicros() / 1_000
                            + " ms";
        };
    }

    private String cutPeers(ClusterHealth health) {
        String peers =
                health.members().keySet().stream()
                        .filter(node -> health.isUp(node) && !health.areConnected(env.node(), node))
                        .map(HealthEvents::name)
                        .collect(Collectors.joining(", "));
        return peers.isEmpty() ? "" : ": it is not connected with " + peers;
    }

    private void warn(String message) {
        Events.warning(env, KIND, message);
        log(message);
    }

    private void inform(String message) {
        Events.info(env, KIND, message);
        log(message);
    }

    /// On a platform thread of its own, which a stalled disk may block. A recovery is logged at the level of its fault.
    private void log(String message) {
        env.tasks().startLoop("health-log", () -> log.warn("{}", message));
    }

    private static String name(NodeId node) {
        return "node " + node.value();
    }
}

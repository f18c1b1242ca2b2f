package io.quorate.raftstore.internal;

import io.quorate.common.env.NodeId;
import io.quorate.common.error.QuorateException;
import io.quorate.raftstore.internal.ClusterHealth.Fault;
import io.quorate.raftstore.internal.ClusterHealth.Link;
import io.quorate.raftstore.internal.ClusterHealth.Member;
import io.quorate.raftstore.internal.ClusterHealth.Vitals;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Describes a [ClusterHealth] in the words that SHOW NODES, the console, readiness checks and errors share. It draws no
/// conclusion: `HealthJudgement` does.
public record Diagnosis(ClusterHealth health) {
    private static final int CAUSES_MAX = 6;

    /// The fewest nodes whose loss can take the majority of a region with three replicas.
    private static final int REGION_MAJORITY = 2;

    /// The faults of a node that make the cluster degraded. Both ends describe a broken link in the same words. Slow links
    /// are not among them, because a node in a distant zone always has them.
    ///
    /// @param host null if the node did not report it
    public List<String> problems(NodeId node, NodeHealth.@Nullable Host host) {
        List<String> problems = new ArrayList<>();
        health.foreign().stream()
                .filter(each -> each.node().equals(node))
                .forEach(each -> problems.add(describe(each)));
        Member member = health.member(node);
        Vitals vitals = member == null ? null : member.vitals();
        if (member != null && vitals != null) {
            if (member.has(Fault.STALLED_DISK)) {
                problems.add("the disk of " + name(node) + " has stalled");
            } else if (member.has(Fault.SLOW_DISK)) {
                long millis = Math.max(vitals.syncMicros() / 1000, vitals.pendingSyncMillis());
                problems.add("the disk of " + name(node) + " is slow (" + millis + " ms per sync)");
            }
            if (member.has(Fault.PAUSES)) {
                problems.add(
                        name(node) + " keeps pausing (" + vitals.pauseMillis() + " ms per second)");
            }
        }
        if (health.fullDisks().contains(node)) {
            problems.add("the disk of " + name(node) + " is full");
        }
        disconnectedPeers(node).forEach(peer -> problems.add(brokenLink(node, peer)));
        if (host != null && host.isCertificateExpired()) {
            problems.add(
                    "the certificate of "
                            + name(node)
                            + " has expired, or an authority that it trusts");
        }
        return problems;
    }

    /// The nodes that are up, like this one, but have a broken link with it in either direction.
    public List<NodeId> disconnectedPeers(NodeId node) {
        return health.members().keySet().stream()
                .filter(peer -> health.isUp(node) && health.isUp(peer))
                .filter(peer -> !health.areConnected(node, peer))
                .toList();
    }

    /// The time in which a node hears back from a majority; null if it reaches none, or is the only member.
    public @Nullable Long majorityRoundTripMicros(NodeId node) {
        Member member = health.member(node);
        int peersNeeded = health.members().size() / 2;
        if (member == null || peersNeeded == 0) {
            return null;
        }
        return member.links().values().stream()
                .map(Link::roundTripMicros)
                .filter(Objects::nonNull)
                .sorted()
                .skip(peersNeeded - 1)
                .findFirst()
                .orElse(null);
    }

    /// The likely causes of a failed request, in one line; empty if nothing is known to be wrong.
    public String causes() {
        List<String> all = new ArrayList<>();
        List<NodeId> silent = new ArrayList<>(down());
        health.foreign().forEach(each -> silent.remove(each.node()));
        silent.forEach(node -> all.add(name(node) + " does not answer"));
        health.members().keySet().forEach(node -> all.addAll(problems(node, null)));
        health.nodesWith(Fault.SLOW_LINKS)
                .forEach(node -> all.add("the links of " + name(node) + " are slow"));
        List<String> causes = all.stream().distinct().toList();
        int shown = Math.min(CAUSES_MAX, causes.size());
        return String.join("; ", causes.subList(0, shown))
                + (shown < causes.size() ? "; and " + (causes.size() - shown) + " more" : "");
    }

    /// Adds the causes and the next step to an error about an unavailable region or service.
    public QuorateException explain(QuorateException error) {
        String causes = causes();
        if (causes.isEmpty()) {
            return error.hint() == null ? error.withHint(advice()) : error;
        }
        return error.withDetail(append(error.detail(), "Cluster health: " + causes + "."))
                .withHint(append(error.hint(), advice()));
    }

    static String describe(ClusterHealth.Foreign foreign) {
        return "there are two clusters: this is cluster %d, and %s holds the data of cluster %d, which may be its last copy"
                .formatted(foreign.ownCluster(), name(foreign.node()), foreign.cluster());
    }

    private String advice() {
        if (!health.foreign().isEmpty()) {
            return "Delete no data directory. Stop the nodes that have started on empty or wrong volumes, and give them their own again.";
        }
        if (!health.members().isEmpty() && 2 * down().size() >= health.members().size()) {
            return "This node reaches no majority. Try another node, and restart or reconnect the missing ones."
                    + " If a majority is lost for good, see `quorate recover`.";
        }
        if (down().size() >= REGION_MAJORITY) {
            return "Restart or reconnect the missing nodes. If they are lost for good and `quorate status`"
                    + " keeps showing unavailable regions, see `quorate recover`.";
        }
        return "Try again, or use another node. `quorate status` shows the nodes, their disks and their links.";
    }

    private List<NodeId> down() {
        return health.members().keySet().stream().filter(node -> !health.isUp(node)).toList();
    }

    private String brokenLink(NodeId one, NodeId other) {
        if (isDown(one, other) && isDown(other, one)) {
            return "the link between nodes %s and %s is broken"
                    .formatted(
                            Math.min(one.value(), other.value()),
                            Math.max(one.value(), other.value()));
        }
        return isDown(one, other)
                ? "the link from " + name(one) + " to " + name(other) + " is broken"
                : "the link from " + name(other) + " to " + name(one) + " is broken";
    }

    private boolean isDown(NodeId from, NodeId to) {
        Link link = health.link(from, to);
        return link != null && !link.isUp();
    }

    private static String append(@Nullable String text, String sentence) {
        return text == null ? sentence : text + " " + sentence;
    }

    private static String name(NodeId node) {
        return "node " + node.value();
    }
}

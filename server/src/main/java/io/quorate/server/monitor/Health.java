package io.quorate.server.monitor;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The cluster's health in words.
public record Health(Level level, String headline, List<String> details) {
    public enum Level {
        HEALTHY,
        DEGRADED,
        UNAVAILABLE
    }

    /// @param problem why the node that was asked is not ready; null if it is
    static Health of(int self, List<Overview.Node> nodes, @Nullable String problem) {
        long live = nodes.stream().filter(node -> node.liveness().equals("live")).count();
        List<String> details = new ArrayList<>();
        add(details, nodes, node -> node.liveness().equals("unreachable"), "not answering.");
        for (String state : List.of("starting", "recovering", "stopping")) {
            add(details, nodes, node -> node.liveness().equals(state), state + ".");
        }
        add(
                details,
                nodes,
                node -> node.liveness().equals("dead"),
                "dead. Lost replicas are rebuilt if another node can take them.");
        add(
                details,
                nodes,
                node -> node.state().equals("decommissioning"),
                "being decommissioned.");
        if (problem != null) {
            details.add("Not ready: " + problem + ".");
            if (2 * live <= nodes.size()) {
                details.add(
                        "Regions need a majority of their replicas. Restart or reconnect the missing nodes.");
            }
            return new Health(Level.UNAVAILABLE, "Node " + self + " cannot commit", details);
        }
        if (live < nodes.size()) {
            details.add("Commits succeed, but a further failure may make regions unavailable.");
            return new Health(
                    Level.DEGRADED,
                    "%d of %d nodes are live".formatted(live, nodes.size()),
                    details);
        }
        details.addFirst(
                live == 1
                        ? "The only node is live and commits succeed."
                        : "All " + live + " nodes are live and commits succeed.");
        if (live < 3) {
            details.add("It takes three nodes to survive the loss of one.");
        }
        return new Health(Level.HEALTHY, "The cluster is healthy", details);
    }

    private static void add(
            List<String> details,
            List<Overview.Node> nodes,
            Predicate<Overview.Node> which,
            String predicate) {
        List<String> ids = nodes.stream().filter(which).map(node -> "" + node.id()).toList();
        if (ids.size() == 1) {
            details.add("Node " + ids.getFirst() + " is " + predicate);
        } else if (ids.size() > 1) {
            String allButLast = String.join(", ", ids.subList(0, ids.size() - 1));
            details.add("Nodes " + allButLast + " and " + ids.getLast() + " are " + predicate);
        }
    }
}

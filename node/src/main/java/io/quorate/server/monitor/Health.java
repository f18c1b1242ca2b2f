package io.quorate.server.monitor;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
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
        for (String state : List.of("starting", "recovering", "draining", "drained", "stopping")) {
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
        List<String> faults =
                nodes.stream().flatMap(node -> node.problems().stream()).distinct().toList();
        faults.forEach(fault ->
                details.add(Character.toUpperCase(fault.charAt(0)) + fault.substring(1) + "."));
        int underReplicated = sum(nodes, Overview.Node::underReplicated);
        if (underReplicated > 0) {
            details.add(regionsAre(underReplicated) + " under-replicated.");
        }
        int unavailable = sum(nodes, Overview.Node::unavailable);
        if (problem != null) {
            if (unavailable > 0) {
                details.add(regionsAre(unavailable) + " unavailable.");
            }
            details.add("Not ready: " + problem + ".");
            if (2 * live <= nodes.size()) {
                details.add(
                        "Regions need a majority of their replicas. Restart or reconnect the missing nodes.");
            }
            return new Health(Level.UNAVAILABLE, "Node " + self + " cannot commit", details);
        }
        if (unavailable > 0) {
            details.add("Statements that need them wait or fail until they have a leader again.");
            return new Health(Level.UNAVAILABLE, regionsAre(unavailable) + " unavailable", details);
        }
        if (live < nodes.size() || underReplicated > 0 || !faults.isEmpty()) {
            details.add("Commits succeed, but a further failure may make regions unavailable.");
            return new Health(
                    Level.DEGRADED,
                    live == nodes.size()
                            ? "The cluster is degraded"
                            : "%d of %d nodes are live".formatted(live, nodes.size()),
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

    private static int sum(
            List<Overview.Node> nodes, Function<Overview.Node, @Nullable Integer> figure) {
        return nodes.stream()
                .mapToInt(node -> Objects.requireNonNullElse(figure.apply(node), 0))
                .sum();
    }

    private static String regionsAre(int count) {
        return count == 1 ? "1 region is" : count + " regions are";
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

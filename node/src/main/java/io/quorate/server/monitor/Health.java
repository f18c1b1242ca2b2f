package io.quorate.server.monitor;

import io.quorate.raftstore.internal.health.HealthJudgement;
import io.quorate.raftstore.internal.health.HealthReport;
import io.quorate.raftstore.internal.health.HealthReport.Level;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A [HealthJudgement] in the sentences of the console.
public record Health(Level level, String headline, List<String> details) {

    /// @param problem why the node that was asked cannot commit; null if it can
    static Health of(
            int self,
            HealthJudgement judgement,
            List<Overview.Node> nodes,
            @Nullable String problem) {
        HealthReport report = judgement.report();
        int live = judgement.live();
        List<String> details = new ArrayList<>();
        if (report.level() == Level.HEALTHY) {
            details.add(
                    live == 1
                            ? "The only node is live and commits succeed."
                            : "All " + live + " nodes are live and commits succeed.");
        }
        report.reasons().forEach(reason -> details.add(sentence(reason)));
        for (Overview.Node node : nodes) {
            if (node.state().equals("decommissioning")) {
                details.add("Node " + node.id() + " is being decommissioned.");
            }
        }
        report.progress().forEach(each -> details.add(sentence(each.description())));
        if (judgement.underReplicated() > 0) {
            details.add(regionsAre(judgement.underReplicated()) + " under-replicated.");
        }

        if (report.level() == Level.UNAVAILABLE) {
            return unavailable(self, judgement, problem, details);
        }
        report.survivalPhrases().forEach(phrase -> details.add("The cluster " + phrase + "."));
        if (nodes.size() < 3) {
            details.add("It takes three nodes to survive the loss of one.");
        }
        String headline =
                live == nodes.size()
                        ? "The cluster is " + report.level().label()
                        : "%d of %d nodes are live".formatted(live, nodes.size());
        return new Health(report.level(), headline, details);
    }

    private static Health unavailable(
            int self, HealthJudgement judgement, @Nullable String problem, List<String> details) {
        String headline = "The cluster is unavailable";
        if (judgement.unavailable() > 0) {
            details.add(regionsAre(judgement.unavailable()) + " unavailable.");
            details.add("Statements that need them wait or fail until they have a leader again.");
        }
        if (problem != null) {
            headline = "Node " + self + " cannot commit";
            details.add("Not ready: " + problem + ".");
        }
        if (judgement.lacksMajority()) {
            details.add(
                    "Regions need a majority of their replicas. Restart or reconnect the missing nodes.");
        }
        return new Health(Level.UNAVAILABLE, headline, details);
    }

    private static String sentence(String phrase) {
        return Character.toUpperCase(phrase.charAt(0)) + phrase.substring(1) + ".";
    }

    private static String regionsAre(int count) {
        return count == 1 ? "1 region is" : count + " regions are";
    }
}

package io.quorate.raftstore.internal.health;

import io.quorate.raftstore.internal.CopyProgress;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The conclusions of a [HealthJudgement], and their form as the rows of SHOW HEALTH.
///
/// @param summary the counts of members and regions, in words
/// @param reasons why the cluster is not healthy
/// @param spareNodes how many nodes, whichever they are, the cluster can lose at once
/// @param nodeLosses for each member that answers
/// @param zoneLosses for each zone, and each prefix of a zone's path
/// @param stopRisks by node number, why stopping it is not safe; a member that may stop maps to ""
/// @param progress for each node that receives replicas or is being decommissioned
public record HealthReport(
        Level level,
        String summary,
        List<String> reasons,
        int spareNodes,
        List<Loss> nodeLosses,
        List<Loss> zoneLosses,
        Map<Integer, String> stopRisks,
        List<Progress> progress) {
    private static final String HEALTH = "health";
    private static final String REASON = "reason";
    private static final String SPARE_NODES = "spare nodes";
    private static final String NODE_LOSS = "node loss";
    private static final String ZONE_LOSS = "zone loss";
    private static final String NODE_STOP = "node stop";
    private static final String PROGRESS = "progress";
    private static final String TIME_LEFT = "time left";
    private static final String SAFE = "safe";
    private static final String UNSAFE = "unsafe";

    public enum Level {
        HEALTHY,
        DEGRADED,
        UNAVAILABLE;

        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /// Whether every group can still commit after a loss.
    public enum Survival {
        SURVIVED,
        NOT_SURVIVED,
        /// Depends on groups whose voters are not known.
        UNKNOWN;

        public String label() {
            return name().toLowerCase(Locale.ROOT).replace('_', ' ');
        }
    }

    /// @param subject a node's number or a zone's path
    /// @param reason null if the loss is survived
    public record Loss(String subject, Survival survival, @Nullable String reason) {}

    /// A [CopyProgress] as operators see it.
    public record Progress(int node, int percent, long secondsLeft, String description) {
        static Progress of(CopyProgress copy) {
            return new Progress(
                    copy.node().value(), copy.percent(), copy.secondsLeft(), copy.describe());
        }
    }

    /// A row of SHOW HEALTH.
    public record Row(
            String topic,
            @Nullable String subject,
            @Nullable String verdict,
            @Nullable String detail) {}

    /// Reverses [#rows]. It skips the topics that a later release adds.
    public static HealthReport ofRows(List<Row> rows) {
        Row health = about(HEALTH, rows).getFirst();
        Map<Integer, String> stopRisks = new TreeMap<>();
        for (Row row : about(NODE_STOP, rows)) {
            stopRisks.put(Integer.valueOf(text(row.subject())), text(row.detail()));
        }
        return new HealthReport(
                Level.valueOf(constantOf(health)),
                text(health.detail()),
                about(REASON, rows).stream().map(row -> text(row.detail())).toList(),
                Integer.parseInt(text(about(SPARE_NODES, rows).getFirst().verdict())),
                about(NODE_LOSS, rows).stream().map(HealthReport::lossOf).toList(),
                about(ZONE_LOSS, rows).stream().map(HealthReport::lossOf).toList(),
                stopRisks,
                progressOf(rows));
    }

    private static List<Progress> progressOf(List<Row> rows) {
        List<Row> percents = about(PROGRESS, rows);
        List<Row> times = about(TIME_LEFT, rows);
        List<Progress> all = new ArrayList<>();
        for (int i = 0; i < percents.size(); i++) {
            Row row = percents.get(i);
            all.add(
                    new Progress(
                            Integer.parseInt(text(row.subject())),
                            Integer.parseInt(text(row.verdict())),
                            Long.parseLong(text(times.get(i).verdict())),
                            text(row.detail())));
        }
        return all;
    }

    public List<Row> rows() {
        List<Row> rows = new ArrayList<>();
        rows.add(new Row(HEALTH, null, level.label(), summary));
        reasons.forEach(reason -> rows.add(new Row(REASON, null, null, reason)));
        rows.add(new Row(SPARE_NODES, null, String.valueOf(spareNodes), null));
        nodeLosses.forEach(loss -> rows.add(rowOf(NODE_LOSS, loss)));
        zoneLosses.forEach(loss -> rows.add(rowOf(ZONE_LOSS, loss)));
        stopRisks.forEach((node, risk) ->
                rows.add(
                        risk.isEmpty()
                                ? new Row(NODE_STOP, node.toString(), SAFE, null)
                                : new Row(NODE_STOP, node.toString(), UNSAFE, risk)));
        for (Progress each : progress) {
            String node = String.valueOf(each.node());
            rows.add(new Row(PROGRESS, node, String.valueOf(each.percent()), each.description()));
            rows.add(new Row(TIME_LEFT, node, String.valueOf(each.secondsLeft()), null));
        }
        return rows;
    }

    /// Returns why stopping a node is not safe; null if it is, or if the node is no member.
    public @Nullable String riskOfStopping(int node) {
        String risk = stopRisks.getOrDefault(node, "");
        return risk.isEmpty() ? null : risk;
    }

    /// Describes the losses in up to three phrases, such as `survives the loss of: any one node`.
    public List<String> survivalPhrases() {
        List<String> phrases = new ArrayList<>();
        for (Survival survival : Survival.values()) {
            List<String> lost = new ArrayList<>();
            if (spareNodes == 0) {
                lost.addAll(named("node ", nodeLosses, survival));
            } else if (survival == Survival.SURVIVED) {
                lost.add(spareNodes == 1 ? "any one node" : "any " + spareNodes + " nodes");
            }
            lost.addAll(named("zone ", zoneLosses, survival));
            String verb =
                    switch (survival) {
                        case SURVIVED -> "survives";
                        case NOT_SURVIVED -> "does not survive";
                        case UNKNOWN -> "may not survive";
                    };
            if (!lost.isEmpty()) {
                phrases.add(verb + " the loss of: " + String.join(", ", lost));
            }
        }
        return phrases;
    }

    private static List<String> named(String prefix, List<Loss> losses, Survival survival) {
        return losses.stream()
                .filter(loss -> loss.survival() == survival)
                .map(loss -> prefix + loss.subject())
                .toList();
    }

    private static Row rowOf(String topic, Loss loss) {
        return new Row(topic, loss.subject(), loss.survival().label(), loss.reason());
    }

    private static Loss lossOf(Row row) {
        return new Loss(text(row.subject()), Survival.valueOf(constantOf(row)), row.detail());
    }

    private static List<Row> about(String topic, List<Row> rows) {
        return rows.stream().filter(row -> row.topic().equals(topic)).toList();
    }

    private static String constantOf(Row row) {
        return text(row.verdict()).toUpperCase(Locale.ROOT).replace(' ', '_');
    }

    private static String text(@Nullable String value) {
        return Objects.requireNonNullElse(value, "");
    }
}

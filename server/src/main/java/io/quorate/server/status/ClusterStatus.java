package io.quorate.server.status;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.raftstore.internal.health.HealthReport;
import io.quorate.raftstore.internal.health.HealthReport.Level;
import io.quorate.raftstore.internal.health.RecoveryPoint;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The results of SHOW NODES and SHOW HEALTH.
///
/// @param nodes each by column name, in the order of the columns
/// @param recoveryPoint null if the node that was asked has no backup schedule
public record ClusterStatus(
        List<Map<String, @Nullable Object>> nodes,
        HealthReport health,
        @Nullable RecoveryPoint recoveryPoint) {
    private static final String CLUSTER_VERSION = "cluster_version";
    private static final String UPGRADE_HELD = "upgrade_held";
    private static final String PROBLEMS = "problems";
    private static final String BYTES = "_bytes";
    private static final int NARROW_COLUMNS = 8;

    public static ClusterStatus read(Connection connection) throws SQLException {
        // In this order, the table of a cluster that has just become healthy shows it so.
        List<HealthReport.Row> health = readHealth(connection);
        return new ClusterStatus(
                readNodes(connection), HealthReport.ofRows(health), RecoveryPoint.ofRows(health));
    }

    private static List<HealthReport.Row> readHealth(Connection connection) throws SQLException {
        List<HealthReport.Row> all = new ArrayList<>();
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("SHOW HEALTH")) {
            while (rows.next()) {
                all.add(
                        new HealthReport.Row(
                                rows.getString("topic"),
                                rows.getString("subject"),
                                rows.getString("verdict"),
                                rows.getString("detail")));
            }
        }
        return all;
    }

    private static List<Map<String, @Nullable Object>> readNodes(Connection connection)
            throws SQLException {
        List<Map<String, @Nullable Object>> nodes = new ArrayList<>();
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("SHOW NODES")) {
            while (rows.next()) {
                Map<String, @Nullable Object> node = new LinkedHashMap<>();
                for (int column = 1; column <= rows.getMetaData().getColumnCount(); column++) {
                    node.put(rows.getMetaData().getColumnName(column), rows.getObject(column));
                }
                nodes.add(node);
            }
        }
        return nodes;
    }

    public Level level() {
        return health.level();
    }

    /// Slow and full disks, pauses, broken links and expired certificates, each once.
    public List<String> problems() {
        return nodes.stream()
                .flatMap(row -> items(row.get(PROBLEMS), "; ").stream())
                .distinct()
                .toList();
    }

    /// A column of a node's row; null also if there is no such node.
    public @Nullable Object get(int node, String column) {
        for (Map<String, @Nullable Object> row : nodes) {
            if (row.get("node") instanceof Integer id && id == node) {
                return row.get(column);
            }
        }
        return null;
    }

    /// Why stopping the node could make regions unavailable; null if nothing says so.
    public @Nullable String riskOfStopping(int node) {
        return health.riskOfStopping(node);
    }

    public String json() throws JsonProcessingException {
        Map<String, @Nullable Object> all = new LinkedHashMap<>();
        all.put("health", level().label());
        all.put("members", liveness().size());
        all.put("live", live());
        all.put("under_replicated", sum("under_replicated"));
        all.put("unavailable", sum("unavailable"));
        all.put(CLUSTER_VERSION, nodes.getFirst().get(CLUSTER_VERSION));
        all.put(UPGRADE_HELD, isUpgradeHeld());
        all.put(PROBLEMS, problems());
        all.put("reasons", health.reasons());
        all.put("spare_nodes", health.spareNodes());
        all.put("node_losses", bySubject(health.nodeLosses()));
        all.put("zone_losses", bySubject(health.zoneLosses()));
        all.put("progress", health.progress().stream().map(ClusterStatus::fieldsOf).toList());
        all.put("backup_age_seconds", recoveryPoint == null ? null : recoveryPoint.ageSeconds());
        all.put("nodes", nodes);
        return new ObjectMapper().writerWithDefaultPrettyPrinter().writeValueAsString(all);
    }

    /// A table, the losses that the cluster survives, the recovery point, the progress of copies, and a line of summary.
    public List<String> lines() {
        return linesAfter(table());
    }

    /// As [#lines()], for a terminal. It keeps the first columns, so each has the same position in both tables.
    public List<String> narrowLines() {
        return linesAfter(table(nodes.getFirst().keySet().stream().limit(NARROW_COLUMNS).toList()));
    }

    /// As [#lines()], with only the table and the summary: scripts take all lines between the heading and the summary for nodes.
    public List<String> linesForScripts() {
        return Stream.concat(table().stream(), summary().stream()).toList();
    }

    private List<String> linesAfter(List<String> table) {
        List<String> progress =
                health.progress().stream().map(HealthReport.Progress::description).toList();
        List<String> backups =
                recoveryPoint == null ? List.of() : List.of(recoveryPoint.description());
        return Stream.of(table, losses(), backups, progress, summary())
                .flatMap(List::stream)
                .toList();
    }

    /// Returns a heading and a line for each node.
    private List<String> table() {
        return table(nodes.getFirst().keySet());
    }

    private List<String> table(Iterable<String> columns) {
        List<StringBuilder> table = new ArrayList<>();
        for (int row = 0; row <= nodes.size(); row++) {
            table.add(new StringBuilder());
        }
        for (String column : columns) {
            if (column.equals(CLUSTER_VERSION)
                    || column.equals(PROBLEMS)
                    || (column.equals(UPGRADE_HELD) && !isUpgradeHeld())) {
                continue;
            }
            List<String> cells = new ArrayList<>(List.of(column.replace(BYTES, "")));
            nodes.forEach(node -> cells.add(text(column, node.get(column))));
            int width = cells.stream().mapToInt(String::length).max().orElse(0) + 2;
            for (int row = 0; row < cells.size(); row++) {
                table.get(row).append(cells.get(row)).repeat(' ', width - cells.get(row).length());
            }
        }
        return table.stream().map(line -> line.toString().stripTrailing()).toList();
    }

    /// Returns the lines that say which losses the cluster survives.
    private List<String> losses() {
        return level() == Level.UNAVAILABLE ? List.of() : health.survivalPhrases();
    }

    /// Returns the lines that count the live members and give the cluster version.
    private List<String> summary() {
        List<String> lines = new ArrayList<>();
        lines.add(
                "%d of %d members live, cluster version %s"
                        .formatted(
                                live(), liveness().size(), nodes.getFirst().get(CLUSTER_VERSION)));
        if (isUpgradeHeld()) {
            lines.add("upgrade held: confirm it with ADMIN UPGRADE CLUSTER");
        }
        return lines;
    }

    /// A line of summary, and one for each reason why the cluster is not healthy.
    public String verdict() {
        List<String> lines = new ArrayList<>();
        lines.add("the cluster is " + level().label() + ": " + health.summary());
        lines.addAll(health.reasons());
        return String.join("\n  ", lines);
    }

    private static Map<String, Object> fieldsOf(HealthReport.Progress progress) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("node", progress.node());
        fields.put("percent", progress.percent());
        fields.put("seconds_left", progress.secondsLeft());
        fields.put("description", progress.description());
        return fields;
    }

    private static Map<String, String> bySubject(List<HealthReport.Loss> losses) {
        Map<String, String> verdicts = new LinkedHashMap<>();
        losses.forEach(loss -> verdicts.put(loss.subject(), loss.survival().label()));
        return verdicts;
    }

    private static List<String> items(@Nullable Object value, String separator) {
        return value instanceof String list ? List.of(list.split(separator)) : List.of();
    }

    private static String text(String column, @Nullable Object value) {
        if (column.endsWith(BYTES) && value instanceof Long bytes) {
            return bytes < 10L << 30 ? (bytes >> 20) + "MiB" : (bytes >> 30) + "GiB";
        }
        return value == null ? "" : value.toString();
    }

    private boolean isUpgradeHeld() {
        return nodes.stream()
                .anyMatch(row -> row.get(UPGRADE_HELD) instanceof Boolean isHeld && isHeld);
    }

    /// Of each member. Joining and removed nodes have none.
    private List<String> liveness() {
        List<String> states = new ArrayList<>();
        for (Map<String, @Nullable Object> row : nodes) {
            if (row.get("liveness") instanceof String liveness) {
                states.add(liveness);
            }
        }
        return states;
    }

    private long live() {
        return liveness().stream().filter("live"::equals).count();
    }

    private long sum(String column) {
        return nodes.stream().mapToLong(row -> count(row, column)).sum();
    }

    private static int count(Map<String, @Nullable Object> row, String column) {
        return row.get(column) instanceof Integer count ? count : 0;
    }
}

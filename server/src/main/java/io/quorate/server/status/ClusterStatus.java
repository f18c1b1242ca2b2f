package io.quorate.server.status;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.server.monitor.Health.Level;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The result of SHOW NODES, and what it says of the cluster. An older release has fewer columns.
///
/// @param nodes each by column name, in the order of the columns
public record ClusterStatus(List<Map<String, @Nullable Object>> nodes) {
    private static final String CLUSTER_VERSION = "cluster_version";
    private static final String UPGRADE_HELD = "upgrade_held";
    private static final String PROBLEMS = "problems";
    private static final String BYTES = "_bytes";
    private static final int NARROW_COLUMNS = 8;
    private static final Set<String> FAILED = Set.of("unreachable", "dead", "stalled");

    public static ClusterStatus read(Connection connection) throws SQLException {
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
        return new ClusterStatus(nodes);
    }

    public Level level() {
        List<String> members = liveness();
        long failed = members.stream().filter(FAILED::contains).count();
        if (sum("unavailable") > 0 || 2 * failed >= members.size()) {
            return Level.UNAVAILABLE;
        }
        return live() < members.size() || sum("under_replicated") > 0 || !problems().isEmpty()
                ? Level.DEGRADED
                : Level.HEALTHY;
    }

    /// Slow disks, pauses, broken links and expired certificates, each once.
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
        for (Map<String, @Nullable Object> row : nodes) {
            if (row.get("node") instanceof Integer id
                    && id != node
                    && row.get("liveness") instanceof String liveness
                    && !liveness.equals("live")) {
                return "node " + id + " is " + liveness;
            }
        }
        // Any two of the remaining nodes may hold the other replicas of a region.
        for (Map<String, @Nullable Object> row : nodes) {
            for (String peer : items(row.get("broken_links"), ",")) {
                if (row.get("node") instanceof Integer id
                        && id != node
                        && Integer.parseInt(peer) != node) {
                    return "the link between nodes " + id + " and " + peer + " is broken";
                }
            }
        }
        if (liveness().size() == 2 && get(node, "liveness") != null) {
            return "the other node alone is no majority";
        }
        long lacking = sum("under_replicated") + sum("unavailable");
        return lacking == 0 ? null : "regions lack replicas that are up to date (" + lacking + ")";
    }

    public String json() throws JsonProcessingException {
        Map<String, @Nullable Object> all = new LinkedHashMap<>();
        all.put("health", label());
        all.put("members", liveness().size());
        all.put("live", live());
        all.put("under_replicated", sum("under_replicated"));
        all.put("unavailable", sum("unavailable"));
        all.put(CLUSTER_VERSION, nodes.getFirst().get(CLUSTER_VERSION));
        all.put(UPGRADE_HELD, isUpgradeHeld());
        all.put(PROBLEMS, problems());
        all.put("nodes", nodes);
        return new ObjectMapper().writerWithDefaultPrettyPrinter().writeValueAsString(all);
    }

    /// A table, and a line of summary.
    public List<String> lines() {
        return lines(nodes.getFirst().keySet());
    }

    /// As [#lines()], for a terminal. It keeps the first columns, so each has the same position in both tables.
    public List<String> narrowLines() {
        return lines(nodes.getFirst().keySet().stream().limit(NARROW_COLUMNS).toList());
    }

    private List<String> lines(Iterable<String> columns) {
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
        List<String> lines = new ArrayList<>();
        table.forEach(line -> lines.add(line.toString().stripTrailing()));
        lines.add(
                "%d of %d members live, cluster version %s"
                        .formatted(
                                live(), liveness().size(), nodes.getFirst().get(CLUSTER_VERSION)));
        if (isUpgradeHeld()) {
            lines.add("upgrade held: confirm it with ADMIN UPGRADE CLUSTER");
        }
        return lines;
    }

    /// A line of summary, and one for each problem.
    public String verdict() {
        String summary =
                "the cluster is %s: %d of %d members live, %d under-replicated and %d unavailable regions"
                        .formatted(
                                label(),
                                live(),
                                liveness().size(),
                                sum("under_replicated"),
                                sum("unavailable"));
        List<String> lines = new ArrayList<>(List.of(summary));
        lines.addAll(problems());
        if (liveness().size() < 3 && sum("under_replicated") > 0) {
            lines.add("three replicas need three nodes: add nodes with `quorate node --join`");
        }
        return String.join("\n  ", lines);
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

    private String label() {
        return level().name().toLowerCase(Locale.ROOT);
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
        return nodes.stream()
                .mapToLong(row -> row.get(column) instanceof Integer count ? count : 0)
                .sum();
    }
}

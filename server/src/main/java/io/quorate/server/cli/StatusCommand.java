package io.quorate.server.cli;

import java.io.PrintWriter;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/// `quorate status`: SHOW NODES as a table.
@Command(
        name = "status",
        description = "Lists the nodes of a running cluster.",
        mixinStandardHelpOptions = true)
final class StatusCommand implements Callable<Integer> {
    private static final String CLUSTER_VERSION = "cluster_version";

    @Spec private @Nullable CommandSpec spec;

    @Mixin private ClusterOptions cluster = new ClusterOptions();

    @Override
    public Integer call() throws SQLException {
        List<Map<String, String>> nodes;
        try (Connection connection = cluster.connect()) {
            nodes = ClusterOptions.nodes(connection);
        }
        Map<String, String> header = new LinkedHashMap<>();
        nodes.getFirst().keySet().forEach(column -> header.put(column, column));
        header.remove(CLUSTER_VERSION);
        List<Map<String, String>> rows = Stream.concat(Stream.of(header), nodes.stream()).toList();
        Map<String, Integer> widths = new LinkedHashMap<>();
        for (String column : header.keySet()) {
            rows.forEach(
                    row -> widths.merge(column, row.getOrDefault(column, "").length(), Math::max));
        }
        PrintWriter out = Objects.requireNonNull(spec).commandLine().getOut();
        for (Map<String, String> row : rows) {
            StringBuilder line = new StringBuilder();
            widths.forEach((column, width) -> {
                String value = row.getOrDefault(column, "");
                line.append(value).repeat(' ', width + 2 - value.length());
            });
            out.println(line.toString().stripTrailing());
        }
        out.printf(
                "%d of %d members live, cluster version %s%n",
                nodes.stream().filter(node -> "live".equals(node.get("liveness"))).count(),
                nodes.stream().filter(node -> !"".equals(node.get("liveness"))).count(),
                nodes.getFirst().get(CLUSTER_VERSION));
        out.flush();
        return 0;
    }
}

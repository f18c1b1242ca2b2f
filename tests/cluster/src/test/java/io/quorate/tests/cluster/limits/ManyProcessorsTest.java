package io.quorate.tests.cluster.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.cli.QuorateCommand;
import io.quorate.tests.cluster.Sql;
import io.quorate.tests.cluster.Subprocess;
import io.quorate.tools.bank.cluster.NodeProcesses;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Three processes that each see 16 processors, and so run several shards, event loops, Raft loops and appliers. Peers and
/// clients use TLS. `bench/run threads` measures how evenly the threads are loaded.
final class ManyProcessorsTest {
    private static final String MAIN = QuorateCommand.class.getName();
    private static final int REGIONS = 16;
    private static final int CLIENTS = 12;

    @TempDir private Path directory = Path.of("");

    @Test
    void transactionsAcrossRegionsCommitThroughEveryNode() throws Exception {
        Subprocess.run(
                0,
                new ProcessBuilder(commandLine(List.of("cert", "localhost")))
                        .directory(directory.toFile()));
        try (NodeProcesses nodes = new NodeProcesses(this::nodeCommand, 3, directory, null, false);
                ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
            String first = nodes.urls().getFirst();
            Sql.execute(
                    first, "CREATE TABLE t (region int, client int, PRIMARY KEY (region, client))");
            Sql.execute(
                    first,
                    IntStream.range(1, REGIONS)
                            .mapToObj(i -> "(" + i + ", 0)")
                            .collect(Collectors.joining(", ", "ALTER TABLE t SPLIT AT ", "")));
            List<Future<List<Long>>> inserts = new ArrayList<>();
            for (int client = 0; client < CLIENTS; client++) {
                String url = nodes.urls().get(client % 3);
                String sql =
                        "INSERT INTO t SELECT i - 1, %d FROM generate_series(1, %d) i RETURNING region"
                                .formatted(client, REGIONS);
                inserts.add(clients.submit(() -> Sql.longs(url, sql)));
            }
            for (Future<List<Long>> insert : inserts) {
                assertThat(insert.get()).hasSize(REGIONS);
            }

            for (String url : nodes.urls()) {
                assertThat(Sql.longs(url, "SELECT count(*) FROM t GROUP BY region"))
                        .hasSize(REGIONS)
                        .containsOnly((long) CLIENTS);
            }
            assertThat(loopsThatRan(nodes.httpPort(0)))
                    .contains(
                            "peer-io-0",
                            "peer-io-7",
                            "client-io-0",
                            "client-io-4",
                            "raft-3",
                            "raft-apply-7",
                            "raft-log");
            assertThat(nodes.halts()).isEmpty();
        }
    }

    private List<String> nodeCommand(List<String> arguments) {
        List<String> command = commandLine(arguments);
        command.addAll(List.of("--certs", directory.resolve("quorate-certs").toString()));
        return command;
    }

    private static List<String> commandLine(List<String> arguments) {
        List<String> command = new ArrayList<>(NodeProcesses.commandLine(MAIN, arguments));
        command.addAll(1, List.of("-XX:ActiveProcessorCount=16", "-XX:TieredStopAtLevel=1"));
        return command;
    }

    private static List<String> loopsThatRan(int httpPort) throws IOException {
        try (InputStream metrics =
                URI.create("http://127.0.0.1:" + httpPort + "/metrics").toURL().openStream()) {
            return Pattern.compile("loop=\"([^\"]+)\"\\S* (\\S+)")
                    .matcher(new String(metrics.readAllBytes(), StandardCharsets.UTF_8))
                    .results()
                    .filter(loop -> Double.parseDouble(loop.group(2)) > 0)
                    .map(loop -> loop.group(1))
                    .toList();
        }
    }
}

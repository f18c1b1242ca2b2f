package io.quorate.server.cli;

import io.quorate.server.node.LocalCluster;
import io.quorate.server.node.NodeFaults;
import io.quorate.tools.bank.JdbcUrls;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `quorate rehearse`: a cluster that starts, answers what a user's first statements are like, and
/// ends. The launcher runs it once while the JVM records which classes are loaded and which methods are
/// hot; later starts begin with that knowledge.
@Command(
        name = "rehearse",
        description =
                "Runs a cluster through some statements, for the JVM to learn from, and ends.",
        hidden = true,
        mixinStandardHelpOptions = true)
final class RehearseCommand implements Callable<Integer> {
    private static final String SCRIPT = "rehearsal.sql";
    private static final Pattern BETWEEN_STATEMENTS = Pattern.compile(";\\s*\\n");
    private static final String HOST = "127.0.0.1";
    private static final int NODES = 3;

    /// The second one meets tables with rows.
    private static final int ROUNDS = 2;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            required = true,
            description = "an empty directory; what is in it afterwards is of no use")
    private Path data = Path.of("");

    @Override
    public Integer call() throws IOException, SQLException {
        try (LocalCluster cluster =
                LocalCluster.start(
                        NODES,
                        data.toAbsolutePath(),
                        Addresses.clusterId("rehearsal"),
                        NodeFaults.NONE,
                        new Running())) {
            List<Integer> ports = cluster.listen(HOST, 0, false);
            cluster.nodes().forEach(node -> Running.awaitReady(node, Duration.ofMinutes(1)));
            List<String> statements = statements();
            for (int round = 0; round < ROUNDS; round++) {
                int port = ports.get(round % NODES);
                try (Connection connection =
                        DriverManager.getConnection(JdbcUrls.ofLoopbackPort(port))) {
                    runAll(connection, statements);
                    lookAround(connection.getMetaData());
                }
            }
        }
        return 0;
    }

    private static List<String> statements() throws IOException {
        try (InputStream script =
                Objects.requireNonNull(RehearseCommand.class.getResourceAsStream(SCRIPT))) {
            String text = new String(script.readAllBytes(), StandardCharsets.UTF_8);
            return BETWEEN_STATEMENTS.splitAsStream(text).filter(sql -> !sql.isBlank()).toList();
        }
    }

    private static void runAll(Connection connection, List<String> statements) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                if (statement.execute(sql)) {
                    readAll(statement.getResultSet());
                }
            }
        }
    }

    private static void lookAround(DatabaseMetaData database) throws SQLException {
        readAll(database.getTables(null, "public", "%", null));
        readAll(database.getColumns(null, "public", "%", "%"));
        readAll(database.getIndexInfo(null, "public", "purchase", false, false));
    }

    private static void readAll(ResultSet rows) throws SQLException {
        try (rows) {
            int columns = rows.getMetaData().getColumnCount();
            while (rows.next()) {
                for (int column = 1; column <= columns; column++) {
                    rows.getString(column);
                }
            }
        }
    }
}

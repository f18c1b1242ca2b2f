package io.quorate.server.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.server.node.LocalCluster;
import io.quorate.server.node.NodeFaults;
import io.quorate.testing.DefaultTier;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/// A data directory holds a cluster with all its scripts, or none.
@DefaultTier
final class PreparationTest {
    private final StringWriter err = new StringWriter();
    private Path data;
    private Path scripts;

    @BeforeEach
    void createDirectories(@TempDir Path directory) throws IOException {
        data = directory.resolve("data");
        scripts = Files.createDirectory(directory.resolve("scripts"));
    }

    @Test
    void scriptsRunOnceAndAFailureLeavesNoCluster() throws IOException, SQLException {
        String[] options = {
            "--postgres-version=18", "--database=My \"shop\"+", "--init-scripts=" + scripts
        };
        Files.writeString(
                scripts.resolve("1.SQL"), "CREATE TABLE t (a int); SET search_path = '';");
        Files.writeString(scripts.resolve("2.sql"), "INSERT INTO t VALUES (1);\nSELECT 1 / 0;");
        Files.writeString(scripts.resolve("README.md"), "No SQL.");
        assertThatThrownBy(() -> prepare(options)).hasMessageContaining("2.sql failed");
        assertThat(err.toString()).contains("2.sql:2: ERROR:  division by zero");
        assertThat(data.toFile().list()).containsExactly("preparation.lock");

        // A crash has left a part of a cluster.
        Files.writeString(
                Files.createDirectories(data.resolve("preparing/n1/raft")).resolve("cluster"),
                "torn");
        Files.writeString(scripts.resolve("2.sql"), "INSERT INTO t VALUES (1);");
        prepare(options);

        // A crash has come between the commit and the move.
        Files.move(
                data.resolve("n1"), Files.createDirectory(data.resolve("prepared")).resolve("n1"));
        Preparation again = prepare(options);
        assertThat(data.toFile().list()).containsExactlyInAnyOrder("preparation.lock", "n1");

        try (LocalCluster cluster = open(data)) {
            int port = cluster.listen("127.0.0.1", 0, false).getFirst();
            Running.awaitReady(cluster.nodes().getFirst());
            String server = "jdbc:postgresql://127.0.0.1:" + port + "/";
            assertThat(value(server + again.encodedDatabase(), "SELECT count(*) FROM t"))
                    .isEqualTo("1");
            for (String database :
                    new String[] {again.encodedDatabase(), "quorate", "postgres", "template1"}) {
                assertThat(
                                value(
                                        server + database,
                                        "SELECT current_setting('server_version_num') || current_setting('postgres_values')"))
                        .isEqualTo("18000018");
            }
            again.checkVersion(cluster.nodes().getFirst());
            assertThatThrownBy(() ->
                            parse("--postgres-version=15").checkVersion(cluster.nodes().getFirst()))
                    .hasMessageContaining("exists already as PostgreSQL 18");
        }
    }

    @Test
    void wrongInputIsRefusedBeforeAnythingIsCreated() throws IOException {
        assertThatThrownBy(() -> prepare("--postgres-version=17")).hasMessageContaining("15 or 18");
        assertThatThrownBy(() -> prepare("--database=" + "é".repeat(32)))
                .hasMessageContaining("63 bytes");
        assertThatThrownBy(() -> prepare("--init-scripts=" + scripts.resolve("none.sql")))
                .hasMessageContaining("none.sql");
        Files.createFile(scripts.resolve("load.sh"));
        assertThatThrownBy(() -> prepare("--init-scripts=" + scripts))
                .hasMessageContaining("load.sh cannot be run");
        assertThat(data).doesNotExist();

        Path foreign = Files.createDirectories(data.resolve("preparing/notes"));
        assertThatThrownBy(() -> prepare("--database=shop"))
                .hasMessageContaining("holds other files");
        assertThat(foreign).exists();
    }

    @Test
    void otherFilesStayAlsoAfterAPreparation() throws IOException, SQLException {
        Files.createFile(Files.createDirectory(data).resolve("preparation.lock"));
        Path draft =
                Files.createFile(Files.createDirectory(data.resolve("preparing")).resolve("a"));
        Path done = Files.createFile(Files.createDirectory(data.resolve("prepared")).resolve("b"));

        prepare();
        assertThat(draft).exists();
        assertThat(done).exists();
        assertThatThrownBy(() -> prepare("--database=shop"))
                .hasMessageContaining("holds other files");
    }

    private Preparation prepare(String... options) throws IOException, SQLException {
        Preparation preparation = parse(options);
        preparation.check();
        try (Lifetime lifetime = new Lifetime()) {
            preparation.run(data, PreparationTest::open, lifetime, new PrintWriter(err));
        }
        return preparation;
    }

    private static Preparation parse(String... options) {
        return CommandLine.populateCommand(new Preparation(), options);
    }

    private static LocalCluster open(Path directory) {
        return LocalCluster.start(
                1,
                directory,
                1,
                NodeFaults.NONE,
                (_, reason, cause) -> {
                    throw new AssertionError(reason, cause);
                });
    }

    private static String value(String url, String query) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url, "quorate", "");
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(query)) {
            assertThat(row.next()).isTrue();
            return row.getString(1);
        }
    }
}

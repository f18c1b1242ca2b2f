package io.quorate.tests.cluster.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.server.cli.QuorateCommand;
import io.quorate.tests.cluster.Sql;
import io.quorate.tools.bank.cluster.NodeProcesses;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Many connections read one wide row at once, on nodes with a heap of 512 MiB. Each gets the row or
/// waits for it, and the nodes live.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ManyReadersTest {
    private static final int READERS = 150;
    private static final int COLUMNS = 500;
    private static final int COLUMN_BYTES = 16_000;

    private NodeProcesses nodes;

    /// The table `inline` has its 8 MB in the row itself, as a row of release 0.6.0 has.
    @BeforeAll
    void start(@TempDir Path data) throws SQLException {
        nodes = new NodeProcesses(QuorateCommand.class.getName(), 2, data, null);
        String url = nodes.urls().getFirst();
        Sql.execute(url, "CREATE TABLE pieces (id int PRIMARY KEY, v text)");
        Sql.execute(
                url,
                "INSERT INTO pieces VALUES (1, repeat('x', %d))".formatted(COLUMNS * COLUMN_BYTES));
        String columns =
                IntStream.range(1, COLUMNS)
                        .mapToObj(i -> ", v" + i + " text")
                        .collect(Collectors.joining());
        Sql.execute(url, "CREATE TABLE inline (id int PRIMARY KEY, v text%s)".formatted(columns));
        Sql.execute(
                url,
                "INSERT INTO inline SELECT 1%s FROM repeat('x', %d) s"
                        .formatted(", s".repeat(COLUMNS), COLUMN_BYTES));
    }

    @AfterAll
    void stop() {
        nodes.close();
    }

    /// One of the two nodes leads the row, and the other reads it over the network.
    @ParameterizedTest
    @ValueSource(
            strings = {
                "pieces WHERE id = 1",
                "pieces LIMIT 1",
                "inline WHERE id = 1",
                "inline LIMIT 1"
            })
    void everyReaderGetsTheRowOrAMemoryError(String source) throws IOException {
        for (String url : nodes.urls()) {
            List<String> answers =
                    readAtOnce(url, "SELECT length(md5(v || random())) FROM " + source);

            assertThat(nodes.halts()).isEmpty();
            assertThat(answers)
                    .contains("32")
                    .allMatch(answer -> answer.equals("32") || answer.startsWith("53200"));
        }
    }

    /// Each text takes twice its stored length once it is read, so together they exceed the heap.
    @Test
    void aRowOfLongValuesThatExceedsTheMemoryIsRefused() throws SQLException {
        String url = nodes.urls().getFirst();
        Sql.execute(url, "CREATE TABLE texts (id int PRIMARY KEY); INSERT INTO texts VALUES (1)");
        for (int i = 0; i < 11; i++) {
            Sql.execute(url, "ALTER TABLE texts ADD v%d text".formatted(i));
            Sql.execute(url, "UPDATE texts SET v%d = repeat('a', 19000000) || '€'".formatted(i));
        }
        for (String each : nodes.urls()) {
            assertThatThrownBy(() -> Sql.execute(each, "SELECT * FROM texts"))
                    .isInstanceOfSatisfying(
                            SQLException.class,
                            error -> assertThat(error.getSQLState()).isIn("54000", "53200"));
        }
        assertThat(nodes.halts()).isEmpty();
    }

    private static List<String> readAtOnce(String url, String sql) throws IOException {
        List<RawClient> clients = new ArrayList<>();
        try {
            for (int i = 0; i < READERS; i++) {
                clients.add(new RawClient(URI.create(url.substring("jdbc:".length())).getPort()));
                assertThat(clients.getLast().start()).isEqualTo("ok");
            }
            for (RawClient client : clients) {
                client.send('Q', sql + "\0");
                client.flush();
            }
            List<String> answers = new ArrayList<>();
            for (RawClient client : clients) {
                answers.add(client.answer());
            }
            return answers;
        } finally {
            for (RawClient client : clients) {
                client.close();
            }
        }
    }
}

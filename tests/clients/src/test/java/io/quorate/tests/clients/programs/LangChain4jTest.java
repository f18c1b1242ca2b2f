package io.quorate.tests.clients.programs;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.embedded.QuorateCluster;
import io.quorate.embedded.junit.QuorateTest;
import io.quorate.testing.LongTier;
import io.quorate.tests.clients.Rows;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@QuorateTest
@LongTier
final class LangChain4jTest {
    private static final Path PROGRAM = Path.of("src/test/resources/programs/langchain4j");

    @Test
    @Timeout(900)
    void searchesUseTheIndexThroughANodeThatForwards(QuorateCluster cluster, @TempDir Path work)
            throws Exception {
        AppDatabase database = AppDatabase.create(cluster, "langchain4j");
        Files.copy(PROGRAM.resolve("pom.xml"), work.resolve("pom.xml"));
        database.run(
                work,
                "mvn",
                "-B",
                "-q",
                "dependency:build-classpath",
                "-Dmdep.outputFile=classpath");
        String classPath = Files.readString(work.resolve("classpath"));
        run(database, classPath, 0, "load");

        int gateway;
        try (Connection connection = database.dataSource(0).getConnection();
                Statement statement = connection.createStatement()) {
            Rows.execute(connection, "VACUUM ANALYZE passage");
            try (ResultSet regions = statement.executeQuery("SHOW REGIONS FROM TABLE passage")) {
                assertThat(regions.next()).isTrue();
                // Nodes are numbered from 1, so this is the position of the one after the leader.
                gateway = regions.getInt("leader") % QuorateCluster.NODES;
            }
        }
        fillCaches(database);
        double forwarded = forwarded(cluster, gateway);
        String output = run(database, classPath, gateway, "search");
        assertThat(forwarded(cluster, gateway)).isGreaterThan(forwarded);

        Map<String, Long> keys = new TreeMap<>();
        output.lines()
                .filter(line -> line.startsWith("keys "))
                .map(line -> line.split(" ", -1))
                .forEach(words -> keys.put(words[1], Long.valueOf(words[2])));
        assertThat(keys)
                .containsOnlyKeys(
                        "plain", "threshold", "nothing", "filter", "user", "sixty", "hybrid");
        long plain = keys.getOrDefault("plain", 0L);
        assertThat(plain).as(output).isBetween(3L, 200L);
        for (String search : List.of("threshold", "nothing", "filter")) {
            assertThat(keys.get(search)).as(output).isLessThanOrEqualTo(5 * plain);
        }
        // A hybrid search ranks the 60 nearest passages. The keys of "user" are not checked: the
        // planner expects few rows of an equality on JSON, and scans a table as small as this one,
        // as PostgreSQL's does.
        long sixty = keys.getOrDefault("sixty", 0L);
        assertThat(sixty).as(output).isBetween(60L, 500L);
        assertThat(keys.get("hybrid")).as(output).isLessThanOrEqualTo(2 * sixty);
    }

    /// A busy delegate returns statements to their gateway, so each node needs the postings.
    private static void fillCaches(AppDatabase database) throws SQLException {
        for (int node = 0; node < QuorateCluster.NODES; node++) {
            try (Connection connection = database.dataSource(node).getConnection()) {
                Rows.execute(
                        connection,
                        "SET statement_forwarding = off",
                        "SELECT text FROM passage ORDER BY embedding <=> '[0,1]' LIMIT 50");
            }
        }
    }

    private static String run(AppDatabase database, String classPath, int node, String step)
            throws IOException, InterruptedException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        return database.run(
                PROGRAM,
                java,
                "-XX:TieredStopAtLevel=1",
                "-cp",
                classPath,
                "EmbeddingStoreClient.java",
                database.url(node),
                step);
    }

    private static double forwarded(QuorateCluster cluster, int node) throws SQLException {
        try (Connection connection = cluster.dataSource(node + 1).getConnection()) {
            return Double.parseDouble(
                    Rows.query(
                                    connection,
                                    "SELECT value FROM quorate_internal.metrics WHERE name = 'quorate_sql_forwarded_total'")
                            .getFirst());
        }
    }
}

package io.quorate.tests.sqllogic;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.compare.Answer;
import io.quorate.sql.compare.Chance;
import io.quorate.sql.compare.PostgresConnection;
import io.quorate.sql.compare.queries.Queries;
import io.quorate.sql.compare.queries.SampleTables;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import io.quorate.testing.Tier;
import io.quorate.tests.sqllogic.cluster.Database;
import io.quorate.tests.sqllogic.cluster.MemoryDatabase;
import io.quorate.tests.sqllogic.cluster.RestlessCluster;
import io.quorate.tools.slt.SltReport;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Answers do not depend on regions, leaders, page sizes or the gateway, whatever the session's settings.
///
/// The corpus brings its answers. Generated queries print dates, so their reference is the
/// in-memory engine with the same settings, which the tests of the SQL module compare with PostgreSQL.
@Scaled
final class RestlessClusterTest {
    private static final int QUERIES = Integer.getInteger("quorate.queries", Tier.size(100, 3_000));

    @TempDir private Path data = Path.of("");

    @Test
    void generatedQueriesAnswerTheSame() throws IOException {
        try (RestlessCluster cluster = new RestlessCluster(data, seed());
                Database memory = new MemoryDatabase();
                PostgresConnection actual = connect(cluster, seed());
                PostgresConnection expected = connect(memory, seed())) {
            for (String sql : SampleTables.statements(seed())) {
                assertThat(List.of(expected.ask(sql), actual.ask(sql)))
                        .as(sql)
                        .hasOnlyElementsOfType(Answer.Rows.class);
            }
            for (int i = 0; i < QUERIES; i++) {
                Queries.Query query = Queries.mixed(seed(), i);
                Answer right = expected.ask(query.sql());
                Answer given = actual.ask(query.sql());
                assertThat(query.judge().difference(right, given))
                        .as(
                                "-Dquorate.seed=%d, query %d: %s%nin memory: %s%ncluster: %s",
                                seed(), i, query.sql(), right, given)
                        .isNull();
            }
            assertThat(cluster.inconsistencies()).isEmpty();
            cluster.assertDisturbed();
        }
    }

    @Test
    void theCorpusSamplePasses() throws IOException, SQLException {
        List<String> files = new ArrayList<>(List.of("select1.test"));
        if (Tier.isLong()) {
            files.addAll(Corpus.SAMPLE);
        }
        try (RestlessCluster cluster = new RestlessCluster(data, seed());
                Connection connection =
                        DriverManager.getConnection(
                                "jdbc:postgresql://"
                                        + InetAddress.getLoopbackAddress().getHostAddress()
                                        + ":"
                                        + cluster.port()
                                        + "/quorate?user=quorate");
                Statement statement = connection.createStatement()) {
            // pgjdbc insists on ISO output.
            statement.execute(
                    "CREATE SCHEMA app; SET search_path = missing, app; SET DateStyle = 'ISO, DMY';"
                            + " SET TimeZone = 'Pacific/Chatham'");
            for (String file : files) {
                SltReport report = Corpus.runBeginning(connection, seed(), file);
                assertThat(Corpus.unexpected(report))
                        .as("%s, -Dquorate.seed=%d", file, seed())
                        .isEmpty();
                assertThat(report.passed()).isPositive();
            }
            cluster.assertDisturbed();
        }
    }

    @Test
    void evenASmallIndexIsBuiltByTasks() throws IOException {
        try (RestlessCluster cluster = new RestlessCluster(data, seed());
                PostgresConnection connection = cluster.connect()) {
            for (String sql :
                    List.of(
                            "CREATE TABLE t AS SELECT generate_series(1, 100) AS n",
                            "CREATE INDEX ON t (n)")) {
                assertThat(connection.ask(sql)).as(sql).isInstanceOf(Answer.Rows.class);
            }
            assertThat(cluster.onAllNodes("quorate_sql_job_tasks_total")).isPositive();
        }
    }

    private static PostgresConnection connect(Database database, long seed) throws IOException {
        Chance random = new Chance(seed, 0);
        PostgresConnection connection = database.connect();
        String settings =
                "SET TimeZone = '%s'; SET DateStyle = '%s'; SET search_path = %s"
                        .formatted(
                                random.oneOf(
                                        "Pacific/Chatham", "America/Los_Angeles", "Asia/Kathmandu"),
                                random.oneOf("German", "SQL, DMY", "Postgres, MDY"),
                                random.oneOf(
                                        "missing, public",
                                        "public, pg_catalog",
                                        "public, information_schema"));
        assertThat(connection.ask(settings)).isInstanceOf(Answer.Rows.class);
        return connection;
    }

    private static long seed() {
        return Seeds.single(1);
    }
}

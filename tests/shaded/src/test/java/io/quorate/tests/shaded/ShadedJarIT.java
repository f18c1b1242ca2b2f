package io.quorate.tests.shaded;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.quorate.embedded.QuorateCluster;
import io.quorate.embedded.junit.QuorateTest;
import io.quorate.testing.LongTier;
import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

/// The shaded jar runs a cluster beside other versions of its libraries, and exposes none of its own.
@QuorateTest
@LongTier
final class ShadedJarIT {
    @Test
    void theProjectKeepsItsOwnVersions() throws URISyntaxException {
        assertThat(jarOf(io.netty.channel.Channel.class).getName())
                .startsWith("netty-transport-4.1.");
        assertThat(jarOf(com.google.common.collect.ImmutableList.class))
                .hasName("guava-16.0.1.jar");
        assertThat(jarOf(com.fasterxml.jackson.databind.ObjectMapper.class))
                .hasName("jackson-databind-2.17.2.jar");
        assertThat(System.getProperty("java.class.path"))
                .doesNotContain("calcite-core", "icu4j", "quorate-node");
    }

    @Test
    void theJarHasOnlyQuoratesNamesAndTheLicences() throws IOException, URISyntaxException {
        try (JarFile jar = new JarFile(jarOf(QuorateCluster.class))) {
            List<String> files =
                    jar.stream()
                            .map(JarEntry::getName)
                            .filter(name -> !name.endsWith("/"))
                            .toList();
            Pattern own =
                    Pattern.compile(
                            "^(io/quorate/|META-INF/(licenses/|maven/|services/io.quorate))");
            Pattern unneeded = Pattern.compile("^io/quorate/(sim|labs|tools|server/cli)/");
            assertThat(files)
                    .filteredOn(own.asPredicate().negate())
                    .containsExactly(JarFile.MANIFEST_NAME);
            assertThat(files).filteredOn(unneeded.asPredicate()).isEmpty();
            assertThat(files)
                    .filteredOn(name -> name.endsWith("/NOTICE"))
                    .contains("META-INF/licenses/NOTICE")
                    .anyMatch(name -> name.contains("calcite-core"));
            assertThat(jar.getManifest().getMainAttributes().getValue("Implementation-Version"))
                    .isNotBlank();
        }
    }

    @Test
    void calcitePlansJoinsAndLogsToTheApplication(DataSource database) throws SQLException {
        Logger calcite = (Logger) LoggerFactory.getLogger("io.quorate.shaded.org.apache.calcite");
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        calcite.addAppender(log);
        run(database, "CREATE TABLE t AS SELECT i, i % 3 AS k FROM generate_series(1, 9) i");
        run(database, "ANALYZE t");
        String query =
                """
                SELECT sum(a.i) + rank() OVER (ORDER BY a.k)
                FROM t a JOIN t b ON a.k = b.k LEFT JOIN t c ON c.i = b.i + 1
                WHERE a.i > (SELECT min(i) FROM t WHERE k = a.k) AND b.i IN (SELECT 1 UNION SELECT 2)
                GROUP BY a.k ORDER BY 1\
                """;
        assertThat(run(database, query)).containsExactly("12", "15");
        assertThat(log.list).isNotEmpty();
        assertThat(DriverManager.drivers()).hasOnlyElementsOfType(org.postgresql.Driver.class);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    'ä' < 'z' COLLATE "de-x-icu"                        | t
                    'ä' < 'z' COLLATE "sv-x-icu"                        | f
                    upper('i' COLLATE "tr-x-icu")                       | İ
                    to_tsvector('english', 'The running dogs')          | 'dog':3 'run':2
                    to_tsvector('german', 'die Häuser')                 | 'haus':2
                    """)
    void librariesFindTheirData(String expression, String expected, DataSource database)
            throws SQLException {
        assertThat(run(database, "SELECT " + expression)).containsExactly(expected);
    }

    @Test
    void passwordsAreNormalizedAndHashed(DataSource database) throws SQLException {
        run(database, "CREATE EXTENSION pgcrypto; CREATE ROLE ann LOGIN PASSWORD 'päß Ⅸ'");
        try (Connection connection = database.getConnection("ann", "päß IX")) {
            assertThat(connection.getMetaData().getUserName()).isEqualTo("ann");
        }
        assertThat(run(database, "SELECT crypt('a', h) = h FROM crypt('a', gen_salt('bf')) h"))
                .containsExactly("t");
        assertThat(
                        run(
                                database,
                                "SELECT pgp_sym_decrypt(dearmor(armor(pgp_sym_encrypt('a', 'k'))), 'k')"))
                .containsExactly("a");
    }

    @Test
    void aNodeRestarts(DataSource database, QuorateCluster cluster) throws SQLException {
        run(database, "CREATE TABLE item AS SELECT 7 AS id");
        int node = cluster.killLeaderOf("item");
        run(database, "INSERT INTO item VALUES (8)");
        cluster.restart(node);
        assertThat(run(cluster.dataSource(node), "TABLE item ORDER BY id"))
                .containsExactly("7", "8");
    }

    private static File jarOf(Class<?> type) throws URISyntaxException {
        return new File(type.getProtectionDomain().getCodeSource().getLocation().toURI());
    }

    /// Returns the first column of the result, if there is one.
    private static List<String> run(DataSource database, String sql) throws SQLException {
        List<String> values = new ArrayList<>();
        try (Connection connection = database.getConnection();
                Statement statement = connection.createStatement()) {
            if (statement.execute(sql)) {
                ResultSet rows = statement.getResultSet();
                while (rows.next()) {
                    values.add(rows.getString(1));
                }
            }
        }
        return values;
    }
}

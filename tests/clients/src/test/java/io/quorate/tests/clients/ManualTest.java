package io.quorate.tests.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/// Checks the README and the manual against the product: examples run, and links lead somewhere.
class ManualTest {
    private static final Path ROOT = Path.of("../..");
    private static final Pattern SQL = Pattern.compile("(?s)```sql\n(.*?)```");
    private static final Pattern JAVA = Pattern.compile("(?s)```java\n(.*?)```");
    private static final Pattern REFUSAL = Pattern.compile("(?m)\\| `([^`]+)` \\| (\\w{5}) \\|$");
    private static final Pattern LINK = Pattern.compile("]\\(([\\w./-]*)(?:#([\\w-]+))?\\)");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)$");
    private static final Pattern WORD = Pattern.compile("\\S+");
    private static final Pattern VERSION = Pattern.compile("<version>(.*?)</version>");

    /// Not the shared one: examples split tables, move leaders and leave their objects behind.
    private static TestCluster cluster;

    @BeforeAll
    static void start() throws IOException {
        cluster = new TestCluster();
    }

    @AfterAll
    static void stop() throws IOException {
        cluster.close();
    }

    static List<Path> pages() throws IOException {
        try (Stream<Path> top = Files.list(ROOT);
                Stream<Path> docs = Files.walk(ROOT.resolve("docs"))) {
            return Stream.concat(top, docs)
                    .filter(file -> file.toString().endsWith(".md"))
                    .sorted()
                    .toList();
        }
    }

    @ParameterizedTest
    @MethodSource("pages")
    void sqlExamplesRun(Path page) throws Exception {
        try (Connection connection = cluster.connect();
                Statement statement = connection.createStatement()) {
            runExamples(statement, page, "page" + pages().indexOf(page));
        }
    }

    @ParameterizedTest
    @CsvSource({"compatibility.md, 15", "reference/postgresql/postgresql-18.md, 18"})
    void missingFeaturesFailAsListed(String name, int version) throws Exception {
        Path page = ROOT.resolve("docs").resolve(name);
        String database = "missing" + version;
        try (Connection connection = cluster.connect()) {
            Rows.execute(
                    connection, "CREATE DATABASE " + database + " POSTGRES_VERSION " + version);
        }
        List<MatchResult> rows = find(REFUSAL, page);
        List<String> wrong = new ArrayList<>();
        try (Connection connection =
                        cluster.connect(
                                cluster.url().replace("/quorate", "/" + database), Map.of());
                Statement statement = connection.createStatement()) {
            runExamples(statement, page, "missing");
            connection.setAutoCommit(false);
            for (MatchResult row : rows) {
                try {
                    statement.execute(row.group(1));
                    wrong.add(row.group(1) + ": succeeds");
                } catch (SQLException error) {
                    if (!row.group(2).equals(error.getSQLState())) {
                        wrong.add(row.group(1) + ": " + error.getSQLState() + " " + error);
                    }
                }
                connection.rollback();
            }
        }
        assertThat(rows).isNotEmpty();
        assertThat(wrong).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("pages")
    void javaExamplesAreTheTestedCode(Path page) throws IOException {
        String tested =
                Files.readString(
                        Path.of("src/test/java/io/quorate/tests/clients/ManualJavaTest.java"));
        for (MatchResult block : find(JAVA, page)) {
            assertThat(tested).containsIgnoringWhitespaces(block.group(1));
        }
    }

    @ParameterizedTest
    @MethodSource("pages")
    void linksResolve(Path page) throws IOException {
        for (MatchResult link : find(LINK, page)) {
            Path target = link.group(1).isEmpty() ? page : page.resolveSibling(link.group(1));
            assertThat(target).exists();
            if (link.group(2) != null) {
                assertThat(find(HEADING, target))
                        .map(heading -> anchor(heading.group(1)))
                        .contains(link.group(2));
            }
        }
    }

    /// Counts words as `wc -w` does. To make room on a page, leave something out.
    @ParameterizedTest
    @CsvSource({
        "transactions.md, 2100",
        "schema-changes.md, 900",
        "compatibility.md, 2400",
        "security.md, 1400",
        "replication.md, 1300",
        "cluster.md, 2200",
        "limits.md, 1000",
        "monitoring.md, 1500",
        "troubleshooting.md, 700",
        "table-design.md, 1700",
        "labs.md, 1000",
        "sql-additions.md, 700",
        "guides/application.md, 1000",
        "guides/junit.md, 450",
        "guides/moving-in.md, 1700",
        "guides/upgrading.md, 2000",
        "internals/transactions.md, 3300",
        "internals/cluster.md, 1500"
    })
    void pagesKeepTheirBudgets(String page, int wordsMax) throws IOException {
        assertThat(find(WORD, ROOT.resolve("docs").resolve(page)).size())
                .as("the words of %s", page)
                .isLessThanOrEqualTo(wordsMax);
    }

    @Test
    void theIndexesListEveryPage() throws IOException {
        List<Path> listed = new ArrayList<>();
        for (String name : List.of("README.md", "docs/README.md", "docs/internals/README.md")) {
            Path index = ROOT.resolve(name);
            for (MatchResult link : find(LINK, index)) {
                listed.add(index.resolveSibling(link.group(1)).normalize());
            }
        }
        assertThat(pages()).isSubsetOf(listed);
    }

    @Test
    void sqlAndTheManualNameTheReleaseOfThePom() throws Exception {
        String release = find(VERSION, ROOT.resolve("pom.xml")).getFirst().group(1);
        try (Connection connection = cluster.connect();
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("SELECT version()")) {
            assertThat(rows.next()).isTrue();
            assertThat(rows.getString(1)).contains("(Quorate " + release + ")");
        }
        for (String file :
                List.of(
                        "CHANGELOG.md",
                        "docs/reference/operations/install.md",
                        "docs/guides/junit.md",
                        "examples/junit/pom.xml")) {
            assertThat(ROOT.resolve(file)).content().contains(release);
        }
    }

    /// Sends the statements one by one, as psql does.
    private static void runExamples(Statement statement, Path page, String schema)
            throws IOException, SQLException {
        statement.execute("CREATE SCHEMA " + schema);
        statement.execute("SET search_path = " + schema);
        for (MatchResult block : find(SQL, page)) {
            for (String sql : statementsOf(block.group(1))) {
                assertThatCode(() -> statement.execute(sql))
                        .as("%s", sql)
                        .doesNotThrowAnyException();
            }
        }
    }

    /// A semicolon at the end of a line ends one, unless it is between dollar quotes.
    private static List<String> statementsOf(String block) {
        List<String> statements = new ArrayList<>();
        String open = "";
        for (String part : block.split("; *(--.*)?\n")) {
            open += part;
            if (open.split("\\$\\$", -1).length % 2 == 1) {
                statements.add(open);
                open = "";
            } else {
                open += ";\n";
            }
        }
        assertThat(open).as("an open dollar quote").isEmpty();
        return statements;
    }

    private static String anchor(String heading) {
        return heading.toLowerCase(Locale.ROOT).replaceAll("[^\\w -]", "").replace(' ', '-');
    }

    private static List<MatchResult> find(Pattern pattern, Path page) throws IOException {
        return pattern.matcher(Files.readString(page)).results().toList();
    }
}

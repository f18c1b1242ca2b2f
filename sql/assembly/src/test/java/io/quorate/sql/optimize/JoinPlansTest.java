package io.quorate.sql.optimize;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Session;
import io.quorate.sql.optimize.option.PlannerRule;
import io.quorate.sql.script.LoneNode;
import io.quorate.sql.script.Statements;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The plans of joins that are too large to run in a test, as EXPLAIN shows them.
class JoinPlansTest {
    private static final Map<String, Double> ROWS = Map.of("fact", 5e6, "mid", 3e5, "dim", 1e3);

    private final Session session =
            new LoneNode()
                    .engine(
                            new Planner(
                                    table -> ROWS.get(table.name()),
                                    EnumSet.allOf(PlannerRule.class)))
                    .open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of());

    @BeforeEach
    void createTables() {
        for (String table : List.of("fact", "mid", "dim")) {
            Statements.run(
                    session,
                    "CREATE TABLE %s (id int PRIMARY KEY, ref int, v int); CREATE INDEX ON %1$s (ref)"
                            .formatted(table));
        }
    }

    @AfterEach
    void close() {
        session.close();
    }

    /// Whether it searches all orders or greedily, it starts at the one selective table, which is written last.
    @ParameterizedTest
    @ValueSource(ints = {3, 10, 14, 64, 150})
    void aSelectiveTableDrivesAnyNumberOfLeftJoins(int tables) {
        String joins =
                IntStream.range(2, tables)
                        .mapToObj(i ->
                                " LEFT JOIN mid m%d ON m%1$d.id = %2$s.v"
                                        .formatted(i, i % 3 == 0 ? "m" + (i - 1) : "f"))
                        .collect(Collectors.joining());
        List<String> plan =
                explain(
                        "SELECT * FROM fact f"
                                + joins
                                + " JOIN dim d ON d.id = f.id WHERE d.ref = 1");
        assertThat(plan)
                .filteredOn(line -> line.contains(" on "))
                .last()
                .asString()
                .contains("on dim d");
        assertThat(plan)
                .noneMatch(
                        line -> line.contains("Nested Loop") || line.contains("Seq Scan on fact"));
    }

    @Test
    void aConstantLeavesOnlyTheSubqueryOfASemiJoin() {
        String query =
                "SELECT * FROM fact f WHERE %s (SELECT FROM mid m WHERE m.v = f.id AND m.v = 15)";
        assertThat(explain(query.formatted("EXISTS")))
                .anyMatch(line -> line.contains("(15 = f.id)"));
        assertThat(explain(query.formatted("NOT EXISTS")))
                .noneMatch(line -> line.contains("(15 = f.id)"));
    }

    /// Each level could be planned with and without the keys of every level around it.
    @Test
    void nestedSubtreesHaveAPlan() {
        String query = "SELECT id, v FROM mid";
        for (int level = 0; level < 25; level++) {
            query =
                    "SELECT m.id, max(s.v) v FROM mid m LEFT JOIN (%s) s ON s.id = m.ref GROUP BY 1"
                            .formatted(query);
        }
        assertThat(explain("SELECT * FROM (" + query + ") s WHERE id = 1"))
                .noneMatch(line -> line.contains("Seq Scan"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    true  | SELECT d.v, count(*) FROM fact f JOIN dim d ON d.id = f.v GROUP BY 1
                    true  | SELECT d.v, count(*) FROM fact f JOIN dim d ON d.id = f.v LEFT JOIN mid m ON m.id = f.ref WHERE m.v IS DISTINCT FROM 1 GROUP BY 1 ORDER BY 2 LIMIT 3
                    false | SELECT d.v, count(*) FROM mid m JOIN dim d ON d.id = m.v GROUP BY 1
                    false | SELECT f.id, d.v FROM fact f JOIN dim d ON d.id = f.v
                    false | SELECT f.id, d.v FROM fact f JOIN dim d ON d.id = f.v LIMIT 10
                    false | SELECT d.v, count(*) FROM fact f JOIN dim d ON d.id = f.v + random() GROUP BY 1
                    """)
    void stagesAreUsedWhereTheySaveMoreThanTheyCost(boolean staged, String sql) {
        assertThat(explain(sql).stream().anyMatch(line -> line.contains("Gather Stages")))
                .as("%s", explain(sql))
                .isEqualTo(staged);
        Statements.run(session, "SET distributed_queries = off");
        assertThat(explain(sql)).noneMatch(line -> line.contains("Gather Stages"));
    }

    private List<String> explain(String sql) {
        List<String> lines = new ArrayList<>();
        Statements.run(session, "EXPLAIN " + sql, row -> lines.add((String) row[0]));
        return lines;
    }
}

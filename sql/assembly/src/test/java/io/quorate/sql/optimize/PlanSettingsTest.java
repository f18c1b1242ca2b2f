package io.quorate.sql.optimize;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.compare.Answer;
import io.quorate.sql.compare.QuorateSource;
import io.quorate.sql.script.LoneNode;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The `enable_*` settings and `join_collapse_limit` steer new plans, and those that were made before.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PlanSettingsTest {
    /// The index on `rank` has the rows of `item` in the reverse of their table's order.
    private static final String TABLES =
            """
            CREATE TABLE item (id int PRIMARY KEY, rank int, owner int, name varchar);
            CREATE INDEX by_rank ON item (rank);
            CREATE TABLE owner (id int PRIMARY KEY, team int, name varchar);
            CREATE TABLE team (id int PRIMARY KEY, size int);
            INSERT INTO item SELECT g, 3001 - g, g % 300, 'o' || g % 300 FROM generate_series(1, 3000) g;
            INSERT INTO owner SELECT g, g % 30, 'o' || g FROM generate_series(0, 299) g;
            INSERT INTO team SELECT g, g FROM generate_series(0, 29) g;
            CREATE FUNCTION in_plpgsql(most int) RETURNS text LANGUAGE plpgsql AS $$
                BEGIN RETURN (SELECT string_agg(id::text, ' ') FROM item WHERE rank <= most); END $$;
            CREATE FUNCTION in_sql(most int) RETURNS text LANGUAGE sql AS $$
                SELECT string_agg(id::text, ' ') FROM item WHERE rank <= most $$;
            CREATE FUNCTION without_indexes(most int) RETURNS text LANGUAGE plpgsql
                SET enable_indexscan = off SET enable_bitmapscan = off AS 'BEGIN RETURN in_plpgsql(most); END';
            ANALYZE
            """;

    private static final String WITHOUT_INDEXES =
            "SET enable_indexscan = off; SET enable_bitmapscan = off";
    private static final String BY_INDEX = "3000 2999";
    private static final String BY_TABLE = "2999 3000";

    private final LoneNode node = new LoneNode();
    private final Answer.Source quorate = new QuorateSource(node.engine());

    @BeforeAll
    void createTables() {
        rows(TABLES);
    }

    @AfterEach
    void reset() {
        rows("RESET ALL; DEALLOCATE ALL");
    }

    @AfterAll
    void close() {
        quorate.close();
        node.close();
    }

    /// The columns are the methods that are switched off, the step before and after, and the query.
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    seqscan              | Seq Scan          | Index Scan        | SELECT * FROM item WHERE rank > 5
                    indexscan            | Index Scan        | Top-N             | SELECT * FROM item ORDER BY rank LIMIT 3
                    indexscan bitmapscan | Index Scan        | Seq Scan          | SELECT * FROM item WHERE rank = 7
                    indexscan bitmapscan | Index Lookup      | Seq Scan          | SELECT * FROM item WHERE id = 7
                    indexscan bitmapscan | Index Lookup Join | Hash Join         | SELECT * FROM team t JOIN item i ON i.rank = t.id WHERE size = 1
                    indexonlyscan        | Index Only Scan   | Index Scan        | SELECT rank FROM item WHERE rank < 7
                    indexonlyscan        | Index Only Lookup | Index Lookup      | SELECT rank FROM team t JOIN item i ON i.rank = t.id WHERE size = 1
                    bitmapscan           | Index Union       | Seq Scan          | SELECT * FROM item WHERE rank = 7 OR id = 7
                    nestloop             | Index Lookup Join | Hash Join         | SELECT * FROM team t JOIN item i ON i.id = t.id WHERE size = 1
                    nestloop             | Index Lookup Join | Hash Semi Join    | SELECT * FROM item WHERE id IN (SELECT id FROM team WHERE size = 1)
                    nestloop hashjoin    | Index Lookup Join | Merge Join        | SELECT * FROM team t JOIN item i ON i.id = t.id WHERE size = 1
                    hashjoin             | Hash Join         | Merge Join        | SELECT * FROM item i JOIN owner o ON o.name = i.name
                    hashjoin             | Hash Anti Join    | Merge Anti Join   | SELECT * FROM item i WHERE NOT EXISTS (SELECT FROM owner o WHERE o.team + 1 = i.owner)
                    hashjoin mergejoin   | Hash Join         | Nested Loop       | SELECT * FROM team t JOIN owner o ON o.team = t.size
                    """)
    void aDisabledMethodGivesWayToAnother(
            String methods, String before, String after, String query) {
        assertThat(plan(query)).contains(before);
        List<String> expected = rows(query);

        switchOff(methods);

        assertThat(plan(query)).contains(after).doesNotContain(before);
        assertThat(rows(query)).containsExactlyInAnyOrderElementsOf(expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    seqscan                      | SELECT * FROM item WHERE owner = 7
                    indexscan                    | SELECT * FROM item WHERE rank = 7
                    seqscan indexscan bitmapscan | SELECT * FROM item WHERE rank = 7
                    nestloop                     | SELECT * FROM team a JOIN team b ON a.size < b.size
                    nestloop                     | SELECT * FROM team t JOIN item i ON i.rank < t.id WHERE size = 3
                    hashjoin                     | SELECT * FROM team t FULL JOIN owner o ON o.team = t.size
                    hashjoin mergejoin nestloop  | SELECT * FROM team t JOIN owner o ON o.team = t.size
                    """)
    void aPlanStaysIfNoEnabledMethodIsBetter(String methods, String query) {
        String before = plan(query);

        switchOff(methods);

        assertThat(plan(query)).isEqualTo(before);
    }

    /// Some of these values are equal without being identical, and some types have no order in SQL.
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    numeric   | numeric     | '1.0', 'NaN', '1.00', '-3'
                    float4    | float8      | '0', 'NaN', '-0', '0.5', '0.1'
                    date      | timestamptz | '2024-03-01', 'infinity', '2024-01-01'
                    interval  | interval    | '1 month', '1 day', '30 days'
                    bpchar    | varchar     | 'b ', 'a', 'b'
                    name      | text        | 'b', 'B', 'é', 'a'
                    jsonb     | jsonb       | '[1.0]', '{}', '[1]', 'null'
                    int[]     | int[]       | '{2,NULL}', '{}', '[0:1]={2,NULL}'
                    int4range | int4range   | '[1,2]', 'empty', '[1,3)'
                    xid       | xid         | '4000000000', '3', '7'
                    aclitem   | aclitem     | 'quorate=r/quorate', '=w/quorate', '=r/quorate'
                    """)
    void aMergeJoinFindsTheRowsOfAHashJoin(String left, String right, String values) {
        String side = "(SELECT v::%s, n FROM unnest(ARRAY[%s, NULL]) WITH ORDINALITY u (v, n))";
        String query =
                "SELECT a.n, b.n FROM %s a LEFT JOIN %s b ON a.v = b.v"
                        .formatted(side.formatted(left, values), side.formatted(right, values));
        List<String> expected = rows(query);

        switchOff("hashjoin nestloop");

        assertThat(plan(query)).contains("Merge Left Join");
        assertThat(rows(query)).containsExactlyInAnyOrderElementsOf(expected);
    }

    /// The best order begins at the one team, and joins the items last.
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    8 | owner team | item i JOIN owner o ON o.id = i.owner JOIN team t ON t.id = o.team
                    3 | owner team | item i JOIN owner o ON o.id = i.owner JOIN team t ON t.id = o.team
                    2 | item owner | item i JOIN owner o ON o.id = i.owner JOIN team t ON t.id = o.team
                    1 | item owner | item i JOIN owner o ON o.id = i.owner JOIN team t ON t.id = o.team
                    1 | item owner | team t JOIN (item i JOIN owner o ON o.id = i.owner) ON t.id = o.team
                    1 | item owner | (SELECT team FROM item i JOIN owner o ON o.id = i.owner) o JOIN team t ON t.id = o.team
                    1 | item owner | owner o LEFT JOIN item i ON o.id = i.owner JOIN team t ON t.id = o.team
                    1 | item team  | item i CROSS JOIN team t JOIN owner o ON o.id = i.owner AND t.id = o.team
                    """)
    void theLimitKeepsTheOrderOfExplicitJoins(int limit, String first, String from) {
        String query = "SELECT count(*) FROM " + from + " WHERE t.size = 7";
        rows("SET enable_nestloop = off; SET join_collapse_limit = " + limit);

        assertThat(firstJoined(query)).isEqualTo(first);
        assertThat(rows(query)).containsExactly("100");
    }

    @Test
    void theLimitLeavesAListOfTablesToTheOptimizer() {
        rows("SET enable_nestloop = off; SET join_collapse_limit = 1");

        assertThat(
                        firstJoined(
                                "SELECT FROM item i, owner o, team t WHERE o.id = i.owner AND t.id = o.team AND t.size = 7"))
                .isEqualTo("owner team");
    }

    /// The order of the ids shows how the table was read.
    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT string_agg(id::text, ' ') FROM item WHERE rank <= 2",
                "EXECUTE ranked (2)",
                "SELECT in_plpgsql(2)",
                "SELECT in_sql(2)"
            })
    void aKeptPlanFollowsTheSettings(String statement) {
        rows("PREPARE ranked AS SELECT string_agg(id::text, ' ') FROM item WHERE rank <= $1");
        for (int round = 0; round < 2; round++) {
            long atDefaults = plansOfSecondRun(statement, BY_INDEX);
            rows(WITHOUT_INDEXES);
            assertThat(plansOfSecondRun(statement, BY_TABLE)).isEqualTo(atDefaults);
            rows("RESET ALL");
        }
    }

    /// Runs a statement twice, and counts the plans that the second run makes. EXECUTE always makes
    /// one for its arguments.
    private long plansOfSecondRun(String statement, String expected) {
        assertThat(rows(statement)).containsExactly(expected);
        long before = node.plansMade();
        assertThat(rows(statement)).containsExactly(expected);
        return node.plansMade() - before;
    }

    @Test
    void theSettingsOfAFunctionHoldOnlyWithinIt() {
        assertThat(rows("SELECT in_plpgsql(2), without_indexes(2), in_plpgsql(2)"))
                .containsExactly(BY_INDEX + "|" + BY_TABLE + "|" + BY_INDEX);
    }

    private void switchOff(String methods) {
        List.of(methods.split(" ")).forEach(method -> rows("SET enable_" + method + " = off"));
    }

    /// Returns the names of the two tables that lie deepest in a plan, sorted.
    private String firstJoined(String query) {
        return Pattern.compile("(?m)^( *)->  (?:Gather\\n *->  )?\\w+ Scan .*?on (\\w+)")
                .matcher(plan(query))
                .results()
                .sorted(Comparator.comparingInt(scan -> -scan.group(1).length()))
                .limit(2)
                .map(scan -> scan.group(2))
                .sorted()
                .collect(Collectors.joining(" "));
    }

    private String plan(String query) {
        return String.join("\n", rows("EXPLAIN (COSTS OFF) " + query));
    }

    private List<String> rows(String sql) {
        Answer answer = quorate.ask(sql);
        assertThat(answer).as(sql).isInstanceOf(Answer.Rows.class);
        return ((Answer.Rows) answer).rows();
    }
}

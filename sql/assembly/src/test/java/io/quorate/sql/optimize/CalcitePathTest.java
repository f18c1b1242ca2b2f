package io.quorate.sql.optimize;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Session;
import io.quorate.sql.script.LoneNode;
import io.quorate.sql.script.Statements;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Which statements Calcite plans, as EXPLAIN VERBOSE reports it.
class CalcitePathTest {
    private static final Path TPCH = Path.of("../../bench/tpch");

    private final Session session =
            new LoneNode().engine().open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of());

    @BeforeEach
    void createTables() throws IOException {
        Statements.run(session, Files.readString(TPCH.resolve("schema.sql")));
    }

    @AfterEach
    void close() {
        session.close();
    }

    @Test
    void plansAllOfTpch() throws IOException {
        for (int query = 1; query <= 22; query++) {
            String sql = Files.readString(TPCH.resolve("queries/%02d.sql".formatted(query)));
            assertThat(explain(sql)).as("query %d", query).endsWith("Planner: Calcite");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT 1",
                "SELECT * FROM generate_series(1, 3)",
                "SELECT r_name FROM region WHERE r_regionkey = 1",
                "SELECT * FROM partsupp WHERE ps_partkey = 1 AND ps_suppkey = 2 LIMIT 1 FOR UPDATE",
                "INSERT INTO region VALUES (1, 'a'), (2, 'b')",
                "UPDATE region SET r_name = 'a' WHERE r_regionkey = 1",
                "DELETE FROM region WHERE r_regionkey = 1"
            })
    void keyAccessTakesTheFastPath(String sql) {
        assertThat(explain(sql)).endsWith("Planner: fast path");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT * FROM region",
                "SELECT * FROM partsupp WHERE ps_partkey = 1",
                "SELECT (SELECT max(r_regionkey) FROM region)",
                "INSERT INTO region SELECT n_nationkey, n_name FROM nation",
                "DELETE FROM region WHERE r_regionkey > 1"
            })
    void everythingElseGoesThroughCalcite(String sql) {
        assertThat(explain(sql)).endsWith("Planner: Calcite");
    }

    /// Their row estimates exceed the range of a double.
    @ParameterizedTest
    @ValueSource(ints = {12, 120, 220})
    void largeCrossJoinsHavePlans(int tables) {
        String from =
                IntStream.range(0, tables)
                        .mapToObj(i -> "region r" + i)
                        .collect(Collectors.joining(", "));
        assertThat(explain("SELECT r0.r_name FROM " + from + " ORDER BY r1.r_regionkey LIMIT 1"))
                .filteredOn(line -> line.contains("Nested Loop"))
                .hasSize(tables - 1);
    }

    private List<String> explain(String sql) {
        List<String> lines = new ArrayList<>();
        Statements.run(session, "EXPLAIN VERBOSE " + sql, row -> lines.add((String) row[0]));
        return lines;
    }
}

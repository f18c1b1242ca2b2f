package io.quorate.tests.clients.vector;

import static io.quorate.tests.clients.Rows.execute;
import static io.quorate.tests.clients.Rows.query;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.embedded.QuorateCluster;
import io.quorate.embedded.junit.QuorateTest;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;

/// Random searches that miss rows, because they probe few partitions, return as many rows as the
/// exact plan. Each page is sorted, and repeats no row of an earlier page.
@QuorateTest
@Scaled
final class RandomSearchesTest {
    private static final int ROWS = 800;
    private static final int DIMENSIONS = 16;
    private static final int PAGES_MAX = 3;
    private static final int SEEDS_MIN = 2;

    /// The rows that another transaction has locked.
    private static final String HELD = "id % 7 = 0";

    /// What lies between the scan and the end of the result.
    private enum Form {
        PLAIN,
        SUBQUERY,
        JOINED_SUBQUERY,
        VOLATILE_OUTPUT,
        WINDOW,
        UNSORTED_WINDOW,
        FILTERED_WINDOW,
        RANK_BOUND,
        TIES,
        LOCK,
        SKIP_LOCKED
    }

    private final Set<Form> inexactForms = EnumSet.noneOf(Form.class);
    private final SoftAssertions softly = new SoftAssertions();
    private Random random = new Random(1);

    @Test
    void aSearchReturnsAsManyRowsAsTheExactPlan(QuorateCluster cluster) throws SQLException {
        try (Connection connection = cluster.dataSource(1).getConnection();
                Connection holder = cluster.dataSource(2).getConnection()) {
            fill(connection);
            holder.setAutoCommit(false);
            for (String table : List.of("t", "p")) {
                query(holder, "SELECT id FROM " + table + " WHERE " + HELD + " FOR UPDATE");
            }
            execute(
                    connection,
                    "SET hnsw.ef_search = 1; SET enable_seqscan = off; SET enable_sort = off",
                    "SET enable_hashjoin = off; SET enable_mergejoin = off");
            connection.setAutoCommit(false);
            Seeds seeds = Seeds.of(SEEDS_MIN, 200);
            for (int seed : seeds) {
                random = new Random(new SplittableRandom(seed).nextLong());
                for (Form form : Form.values()) {
                    check(connection, form, seed);
                }
                if (!softly.wasSuccess()) {
                    seeds.blame(seed);
                }
            }
            softly.assertAll();
            if (seeds.drawn() >= SEEDS_MIN) {
                assertThat(inexactForms)
                        .as("the forms that have missed a row")
                        .hasSizeGreaterThanOrEqualTo(3);
            }
        }
    }

    private void fill(Connection connection) throws SQLException {
        String rows =
                IntStream.range(0, ROWS)
                        .mapToObj(id -> "(%d, %s)".formatted(id, id < 3 ? "NULL" : vector()))
                        .collect(Collectors.joining(","));
        execute(
                connection,
                "CREATE EXTENSION vector",
                "CREATE TABLE t (id int PRIMARY KEY, v vector(%d))".formatted(DIMENSIONS),
                "INSERT INTO t VALUES " + rows,
                """
                CREATE TABLE p (LIKE t INCLUDING ALL) PARTITION BY RANGE (id);
                CREATE TABLE p1 PARTITION OF p FOR VALUES FROM (0) TO (200);
                CREATE TABLE p2 PARTITION OF p DEFAULT;
                CREATE TABLE wanted (id int PRIMARY KEY)
                """,
                "INSERT INTO p TABLE t; INSERT INTO wanted SELECT id FROM t",
                "CREATE INDEX ON t USING hnsw (v vector_l2_ops)",
                "CREATE INDEX ON p USING hnsw (v vector_l2_ops)",
                "VACUUM ANALYZE",
                // The planner expects the join to keep all rows.
                "DELETE FROM wanted WHERE id % 5 > 1");
    }

    private String vector() {
        return random.doubles(DIMENSIONS)
                .mapToObj(element -> Float.toString((float) element))
                .collect(Collectors.joining(",", "'[", "]'"));
    }

    private void check(Connection connection, Form form, int seed) throws SQLException {
        String source =
                pick("t", "p")
                        + " a"
                        + pick(
                                " WHERE true",
                                " JOIN wanted USING (id) WHERE true",
                                " WHERE EXISTS (SELECT FROM wanted w WHERE w.id = a.id)")
                        + pick("", " AND id % 3 = 0", " AND id % 11 < 2")
                        + (form == Form.LOCK ? " AND NOT " + HELD : "");
        String counted = source + (form == Form.SKIP_LOCKED ? " AND NOT " + HELD : "");
        int rows =
                Integer.parseInt(query(connection, "SELECT count(*) FROM " + counted).getFirst());
        int limit = pick(1 + random.nextInt(12), rows / 3 + 1, rows / 2 + 1, rows - 4, rows + 5);
        String search = search(form, source, "v <-> " + vector(), limit);
        boolean isCursor = random.nextInt(4) == 0;

        List<String> ids = new ArrayList<>();
        int pages = search.contains(":offset") ? PAGES_MAX : 1;
        for (int offset = 0; offset < Math.min(rows, pages * limit); offset += limit) {
            String page = search.replace(":offset", offset == 0 ? "" : "OFFSET " + offset);
            String label = "seed %d, %s%s".formatted(seed, isCursor ? "cursor for " : "", page);
            List<String> found = run(connection, page, isCursor);
            execute(connection, "SET LOCAL enable_indexscan = off");
            List<String> exact = run(connection, page, false);

            softly.assertThat(found.size()).as("rows of %s", label).isEqualTo(exact.size());
            if (form != Form.JOINED_SUBQUERY) {
                softly.assertThat(numbers(found, 1)).as("distances of %s", label).isSorted();
                softly.assertThat(numbers(found, 2)).as("ranks of %s", label).isSorted();
            }
            if (!numbers(found, 1).equals(numbers(exact, 1))) {
                inexactForms.add(form);
            }
            found.forEach(row -> ids.add(row.substring(0, row.indexOf('|'))));
        }
        if (form != Form.TIES && form != Form.JOINED_SUBQUERY) {
            softly.assertThat(ids).as("seed %d, pages of %s", seed, search).doesNotHaveDuplicates();
        }
    }

    /// Returns a query for ids, distances and ranks. In its text, `:offset` stands for that clause.
    private String search(Form form, String source, String distance, int limit) {
        String rank = pick("rank()", "row_number()", "dense_rank()") + " OVER (ORDER BY :d)";
        String lock = " FOR " + pick("UPDATE", "NO KEY UPDATE", "SHARE", "KEY SHARE") + " OF a";
        String plain = "SELECT id, :d d, 0 r FROM :source ORDER BY d" + pick("", ", id");
        String ranked = "SELECT id, :d d, " + rank + " r FROM :source";
        String text =
                switch (form) {
                    case PLAIN -> plain + " :page";
                    case SUBQUERY -> "SELECT * FROM (" + plain + ") s :page";
                    case JOINED_SUBQUERY ->
                            "SELECT s.* FROM (" + plain + ") s JOIN wanted USING (id) :page";
                    case VOLATILE_OUTPUT -> plain.replace("0 r", "0 * random() r") + " :page";
                    case WINDOW -> ranked + " ORDER BY d" + pick("", ", id") + " :page";
                    case UNSORTED_WINDOW -> ranked + " :page";
                    case FILTERED_WINDOW ->
                            "SELECT * FROM (" + ranked + ") s WHERE id % 2 = 0 ORDER BY d :page";
                    case RANK_BOUND -> "SELECT * FROM (" + ranked + ") s WHERE r <= " + limit;
                    case TIES -> plain + " :offset FETCH FIRST " + limit + " ROWS WITH TIES";
                    case LOCK -> plain + " :page" + lock + pick("", " NOWAIT");
                    case SKIP_LOCKED -> plain + " :page" + lock + " SKIP LOCKED";
                };
        return text.replace(":page", "LIMIT " + limit + " :offset")
                .replace(":source", source)
                .replace(":d", distance);
    }

    /// Returns the rows of a query, and ends its transaction.
    private static List<String> run(Connection connection, String sql, boolean isCursor)
            throws SQLException {
        List<String> rows = new ArrayList<>();
        if (isCursor) {
            execute(connection, "DECLARE c CURSOR FOR " + sql);
            rows.addAll(query(connection, "FETCH 3 FROM c"));
        }
        rows.addAll(query(connection, isCursor ? "FETCH ALL FROM c" : sql));
        connection.rollback();
        return rows;
    }

    /// Returns one column of the rows, with infinity for NULL.
    private static List<Double> numbers(List<String> rows, int column) {
        return rows.stream()
                .map(row ->
                        Double.valueOf(row.split("\\|", -1)[column].replace("null", "Infinity")))
                .toList();
    }

    @SafeVarargs
    private <T> T pick(T... choices) {
        return choices[random.nextInt(choices.length)];
    }
}

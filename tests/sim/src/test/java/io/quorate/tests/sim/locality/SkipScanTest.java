package io.quorate.tests.sim.locality;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.error.ErrorCode;
import io.quorate.tests.sim.locality.Shop.Placement;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A condition on a later column of an index narrows the scan if the earlier columns have few values.
/// The gateway leads no region, and groups lie across their boundaries.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SkipScanTest {
    /// All tables have the rows of `plain`: two sources with four sessions each, and in a session
    /// two rows of each of 250 kinds. The labels follow the sessions, and one of them is NULL.
    private static final String TABLES =
            """
            SET statement_forwarding = off;
            CREATE TABLE plain AS
                SELECT g AS id, g % 2 AS source, g / 2 % 4 AS session, g / 8 % 250 AS kind,
                    (ARRAY['a', 'ab', 'B', NULL])[1 + g / 2 % 4] AS label, nullif(g / 8 % 250, 3) AS level
                FROM generate_series(0, 3999) g;
            CREATE TABLE indexed AS TABLE plain;
            CREATE INDEX by_kind ON indexed (source, session, kind);
            CREATE TABLE keyed (LIKE plain, PRIMARY KEY (source, session, kind, id));
            INSERT INTO keyed TABLE plain;
            CREATE TABLE labelled AS TABLE plain;
            CREATE INDEX ON labelled (label COLLATE "en-x-icu" DESC, level DESC NULLS LAST);
            ALTER TABLE keyed SPLIT AT (0, 1), (1, 2, 7, 2000), (1, 2, 100);
            ALTER INDEX by_kind SPLIT AT (1, 1, 8);
            ANALYZE plain, indexed, keyed, labelled
            """;

    private final Shop shop = Shop.empty(Placement.FAR);

    SkipScanTest() {
        run(TABLES);
    }

    @AfterAll
    void close() {
        shop.close();
    }

    @AfterEach
    void rollBack() {
        run("ROLLBACK");
    }

    /// A row behind an index is two keys, and each group takes at least one more to find.
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    indexed  | 2 | source = 1 AND session >= 1 AND session <= 2 AND kind IN (7, 8)
                    indexed  | 4 | source = 1 AND kind = 0
                    indexed  | 4 | source IN (0, 1) AND session > 1 AND kind = 249
                    indexed  | 8 | kind BETWEEN 10 AND 12
                    indexed  | 8 | kind = ANY (ARRAY[5, NULL, 900]::bigint[])
                    indexed  | 8 | kind = (SELECT 5) AND id > 100
                    keyed    | 3 | source = 0 AND session < 3 AND kind > 247
                    keyed    | 8 | kind < 2
                    keyed    | 8 | kind = 9 AND id > 1000
                    labelled | 4 | level = 249
                    labelled | 4 | level IS NULL
                    labelled | 4 | level < 2
                    labelled | 4 | level >= 248
                    """)
    void readsOnlyTheMatchesOfEachGroup(String table, int groups, String condition) {
        String query = "SELECT * FROM %s WHERE " + condition;
        List<String> expected = shop.ask(query.formatted("plain"));
        assertThat(shop.ask(query.formatted(table)))
                .isNotEmpty()
                .containsExactlyInAnyOrderElementsOf(expected);
        assertThat(keysRead(query.formatted(table)))
                .isLessThanOrEqualTo(3L * (expected.size() + groups));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT source, session, kind FROM %s WHERE kind IN (0, 7, 249) ORDER BY 1 DESC, 2 DESC, 3 DESC",
                "SELECT session, kind FROM %s WHERE source = 1 AND kind > 247 ORDER BY 1 DESC, 2 DESC",
                "SELECT source, session FROM %s WHERE kind = 7 ORDER BY 1, 2 OFFSET 3",
                "SELECT count(*), max(session) FROM %s WHERE kind = 7",
                "SELECT count(*) FROM %s WHERE kind = (SELECT NULL::int)"
            })
    void keepsTheOrderAndFeedsAggregates(String query) {
        for (String table : List.of("indexed", "keyed")) {
            assertThat(shop.ask(query.formatted(table)))
                    .isEqualTo(shop.ask(query.formatted("plain")));
            assertThat(plan(query.formatted(table))).contains("Skip Scan");
        }
    }

    /// The outer rows repeat a value, and have a NULL and a value without matches.
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    indexed  | SELECT v, t.id FROM %s JOIN %s t ON kind = v
                    keyed    | SELECT v, t.id FROM %s LEFT JOIN %s t ON kind = v AND source = 1 AND id > 900
                    keyed    | SELECT v, t.id FROM %s JOIN %s t ON kind IN (v, v + 2) AND source > 0
                    keyed    | SELECT v FROM %s WHERE NOT EXISTS (SELECT FROM %s WHERE kind = v)
                    labelled | SELECT v, t.level FROM %s JOIN %s t ON level = v
                    """)
    void aJoinReadsOnlyTheMatchesOfEachGroup(String table, String query) {
        String outer = "(VALUES (7), (249), (7), (NULL), (900)) o (v)";
        String skipping = query.formatted(outer, table);

        assertThat(plan(skipping)).contains("Skip Lookup");
        assertThat(shop.ask(skipping))
                .isNotEmpty()
                .containsExactlyInAnyOrderElementsOf(shop.ask(query.formatted(outer, "plain")));
        assertThat(keysRead(skipping)).isLessThan(200);
    }

    /// The planner expects a single outer row.
    @Test
    void aJoinWithManyOuterRowsReadsTheIndexOnce() {
        String query =
                "SELECT count(*) FROM plain o JOIN keyed t ON t.kind = o.id WHERE o.id + 0 = o.id AND o.kind + 0 = o.kind";

        assertThat(plan(query)).contains("Skip Lookup");
        assertThat(shop.ask(query)).containsExactly("4000");
        assertThat(keysRead(query)).isLessThan(3 * 8_000);
        assertThat(number("Round Trips: (\\d+)", query)).isLessThan(60);
    }

    /// The statistics know neither 200 new groups, nor 5,000, which are too many to list.
    @ParameterizedTest
    @ValueSource(ints = {200, 5_000})
    void aJoinFindsTheMatchesOfNewGroups(int groups) {
        String query = "SELECT count(*) FROM (VALUES (7), (8)) o (v) JOIN keyed ON kind = v";
        run(
                "BEGIN; INSERT INTO keyed SELECT g, 2, g, g %% 10 FROM generate_series(1, %d) g"
                        .formatted(groups));

        assertThat(plan(query)).contains("Skip Lookup");
        assertThat(shop.ask(query)).containsExactly(String.valueOf(32 + groups / 5));
    }

    @Test
    void aColumnWithManyValuesIsNotSkipped() {
        assertThat(plan("SELECT * FROM keyed WHERE source = 0 AND id = 8"))
                .doesNotContain("Skip Scan");
    }

    @Test
    void anUpdateThatMovesRowsAheadChangesEachOnce() {
        String update = "UPDATE keyed SET session = session + 1, id = id + 10000 WHERE kind = 7";
        run("BEGIN");
        assertThat(plan(update)).contains("Skip Scan");
        run(update);
        assertThat(shop.ask("SELECT count(*) FROM keyed WHERE kind = 7 AND id / 10000 = 1"))
                .containsExactly("16");
    }

    @Test
    void aCursorDoesNotSeeGroupsThatWereAddedLater() {
        run("BEGIN; DECLARE c CURSOR FOR SELECT id FROM keyed WHERE kind = 7; FETCH 1 FROM c");
        run(
                "INSERT INTO keyed VALUES (-1, 5, 5, 7); DELETE FROM keyed WHERE source = 1 AND kind = 7");
        assertThat(shop.ask("FETCH ALL FROM c")).hasSize(15).doesNotContain("-1");
    }

    /// The new row is in a group that was read, in a new one between two, or behind the last.
    @ParameterizedTest
    @ValueSource(strings = {"0, 2", "0, 9", "7, 0"})
    void aSerializableCommitNoticesANewMatch(String group) {
        assertConflict("SELECT * FROM keyed WHERE kind = 7", group);
        assertConflict("SELECT * FROM (VALUES (7), (8)) o (v) JOIN keyed ON kind = v", group);
    }

    private void assertConflict(String query, String group) {
        assertThat(plan(query)).contains(" Skip ");
        run("BEGIN ISOLATION LEVEL SERIALIZABLE; " + query);
        shop.runElsewhere("INSERT INTO keyed VALUES (-1, " + group + ", 7)");
        run("INSERT INTO orders VALUES (1)");
        assertThat(shop.errorOf("COMMIT")).isEqualTo(ErrorCode.SERIALIZATION_FAILURE);
        shop.runElsewhere("DELETE FROM keyed WHERE id = -1");
    }

    /// The statistics do not know the 1,000 new groups of one row.
    @Test
    void stopsSkippingInSmallGroups() {
        String query = "SELECT count(*) FROM keyed WHERE kind = 7";
        run("BEGIN; INSERT INTO keyed SELECT g, 2, g, g % 10 FROM generate_series(1, 1000) g");
        assertThat(plan(query)).contains("Skip Scan");
        assertThat(shop.ask(query)).containsExactly("116");
        assertThat(number("Round Trips: (\\d+)", query)).isLessThan(40);
    }

    private String plan(String sql) {
        return String.join("\n", shop.ask("EXPLAIN " + sql));
    }

    private long keysRead(String sql) {
        return number("Keys Read: (\\d+)", sql);
    }

    private long number(String pattern, String sql) {
        Matcher found =
                Pattern.compile(pattern)
                        .matcher(String.join("\n", shop.ask("EXPLAIN ANALYZE " + sql)));
        assertThat(found.find()).as(sql).isTrue();
        return Long.parseLong(found.group(1));
    }

    private void run(String statements) {
        List.of(statements.split(";")).forEach(shop::ask);
    }
}

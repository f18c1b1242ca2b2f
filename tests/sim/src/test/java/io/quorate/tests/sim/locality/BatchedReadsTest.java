package io.quorate.tests.sim.locality;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.error.ErrorCode;
import io.quorate.tests.sim.locality.Shop.Placement;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Reads of split tables from a gateway that leads none of them: their answers, keys and round trips.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class BatchedReadsTest {
    /// The parents 0 to 2 have 100 children each, and the others three.
    private static final String SCHEMA =
            """
            SET statement_forwarding = off
            CREATE TABLE parent (id int PRIMARY KEY, name text)
            CREATE TABLE child (id int PRIMARY KEY, parent int, at int, score int, body text)
            CREATE INDEX ON child (parent, at, id)
            CREATE TABLE wide (a int, b numeric, body text, PRIMARY KEY (a, b))
            INSERT INTO parent SELECT i, 'p' || i FROM generate_series(1, 2000) i WHERE i % 7 > 0
            INSERT INTO child SELECT i, CASE WHEN i < 300 THEN i % 3 ELSE i / 3 END, i % 11, nullif(i * 37 % 101, 5), 'c' || i FROM generate_series(0, 2999) i
            INSERT INTO wide SELECT i / 80, i * 1.00, repeat('x', CASE WHEN i % 80 = 9 AND i < 400 THEN 1000000 ELSE 1 END) FROM generate_series(0, 1999) i
            ALTER TABLE child ADD added int DEFAULT 4
            ALTER TABLE child SPLIT AT RANDOM 3 SEED 1
            ALTER TABLE wide SPLIT AT (6, 500), (7, 630)
            ANALYZE
            """;

    private static final String OWN_WRITES =
            """
            DELETE FROM child WHERE id IN (1, 4, 298, 303, 304, 305)
            UPDATE child SET parent = 1, added = NULL WHERE id IN (306, 900)
            INSERT INTO child VALUES (3001, 1, -1, 200), (3002, 1, 99, NULL), (3003, 50, 0, 0)
            INSERT INTO parent VALUES (105, 'own')
            DELETE FROM wide WHERE a = 6 AND b IN (480, 543, 544)
            """;

    private static final String QUERIES =
            """
            SELECT * FROM child WHERE parent IN (1, 50, 101, 102, 900) ORDER BY parent, at, id
            SELECT * FROM child WHERE parent IN (1, 50, 101, 102) ORDER BY parent DESC, at DESC, id DESC LIMIT 90 OFFSET 5
            SELECT * FROM child WHERE parent IN (1, 2) AND score > 50 AND added = 4 ORDER BY parent, at, id LIMIT 9 OFFSET 45
            SELECT * FROM child WHERE parent = 101 ORDER BY at, id OFFSET 4
            SELECT * FROM child WHERE parent = 1 ORDER BY at DESC, score, id LIMIT 12
            SELECT * FROM child WHERE parent = 1 ORDER BY score DESC, id LIMIT 5 OFFSET 1
            SELECT * FROM child WHERE parent = 1 ORDER BY added, id DESC LIMIT 5
            SELECT count(*) FROM child WHERE parent IN (1, 50, 101) AND at <> 3
            SELECT count(*) FROM child c JOIN parent p ON p.id = c.score WHERE c.parent = 1
            SELECT * FROM child c JOIN parent p ON p.id = c.parent WHERE c.id >= 300 ORDER BY c.id LIMIT 9 OFFSET 40
            SELECT * FROM child c LEFT JOIN parent p ON p.id = c.parent AND p.name <> 'p114' WHERE c.id >= 300 ORDER BY c.id LIMIT 9 OFFSET 40
            SELECT p.id FROM parent p LEFT JOIN child c ON c.parent = p.id WHERE p.id >= 99 ORDER BY p.id LIMIT 9 OFFSET 8
            SELECT * FROM child c JOIN parent p ON p.id = c.score WHERE c.parent = 1 ORDER BY p.name, c.id LIMIT 5
            SELECT * FROM child WHERE parent IN (1, 2) AND id % 9 = 1 ORDER BY parent, at, id LIMIT 20 OFFSET 2
            SELECT p.id, c.id FROM child p JOIN child c ON c.parent = p.parent AND c.at < p.at WHERE p.id BETWEEN 298 AND 310 ORDER BY 1, 2
            SELECT id FROM parent p WHERE id BETWEEN 98 AND 108 AND NOT EXISTS (SELECT FROM child WHERE parent = p.id AND at > 6) ORDER BY id
            SELECT id FROM parent p WHERE id < 5 AND EXISTS (SELECT FROM child WHERE parent = p.id AND score = 90) ORDER BY id
            SELECT sum((SELECT max(score) FROM child WHERE parent = p.id)) FROM parent p WHERE id BETWEEN 98 AND 108
            SELECT a, b, length(body) FROM wide WHERE a IN (0, 1, 2, 3, 4) ORDER BY a, b
            SELECT * FROM wide WHERE a IN (6, 7) AND b % 3 > 0 ORDER BY a, b
            """;

    private static final String WITHOUT_INDEXES =
            "WITH child AS MATERIALIZED (TABLE child), parent AS MATERIALIZED (TABLE parent), wide AS MATERIALIZED (TABLE wide) ";

    private final Shop shop = Shop.empty(Placement.FAR);

    BatchedReadsTest() {
        SCHEMA.lines().forEach(shop::ask);
    }

    @AfterAll
    void close() {
        shop.close();
    }

    @ParameterizedTest
    @CsvSource({
        "READ COMMITTED, false",
        "READ COMMITTED, true",
        "REPEATABLE READ, true",
        "SERIALIZABLE, true"
    })
    void answersAreThoseOfPlainScans(String isolation, boolean writes) {
        shop.ask("BEGIN ISOLATION LEVEL " + isolation);
        try {
            if (writes) {
                OWN_WRITES.lines().forEach(shop::ask);
            }
            QUERIES.lines()
                    .forEach(query ->
                            assertThat(shop.ask(query))
                                    .as(query)
                                    .isEqualTo(shop.ask(WITHOUT_INDEXES + query)));
        } finally {
            shop.ask("ROLLBACK");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "ORDER BY parent DESC", "LIMIT 1000"})
    void theRangesOfAListShareARequest(String clause) {
        String list =
                IntStream.range(200, 240)
                        .mapToObj(Integer::toString)
                        .collect(Collectors.joining(","));
        assertThat(
                        counted(
                                "Round Trips",
                                "SELECT * FROM child WHERE parent IN (" + list + ") " + clause))
                .isLessThanOrEqualTo(4);
    }

    /// The last page has four long values of four pieces each.
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    90  | SELECT * FROM child WHERE parent = 1 ORDER BY at LIMIT 5 OFFSET 80
                    95  | SELECT * FROM child c LEFT JOIN parent p ON p.id = c.score WHERE c.parent = 1 ORDER BY at LIMIT 5 OFFSET 80
                    110 | SELECT * FROM child WHERE parent = 1 AND id % 30 = 1
                    6   | SELECT * FROM parent p WHERE id < 3 AND EXISTS (SELECT FROM child WHERE parent = p.id)
                    10  | SELECT * FROM child WHERE parent IN (0, 1, 2) ORDER BY parent, at LIMIT 5
                    316 | SELECT * FROM wide WHERE a >= 0 ORDER BY a, b LIMIT 300
                    """)
    void aPageReadsOnlyTheKeysItNeeds(long keys, String query) {
        assertThat(counted("Keys Read", query)).isLessThanOrEqualTo(keys);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT * FROM parent p WHERE id BETWEEN 200 AND 220 AND EXISTS (SELECT FROM child WHERE parent = p.id AND at > 3)",
                "SELECT json_agg((SELECT json_agg(body) FROM child WHERE parent = p.id)) FROM parent p WHERE id BETWEEN 200 AND 220"
            })
    void theLookupsOfSeveralRowsShareARequest(String query) {
        assertThat(counted("Round Trips", query)).isLessThanOrEqualTo(5);
    }

    /// The entries of parent 0 begin with the ids 0, 33 and 66.
    @Test
    void aFilterOnEntriesFailsOnlyForRowsThatAreReached() {
        String query =
                "SELECT body FROM child WHERE parent = 0 AND 99 / (66 - id) > 0 ORDER BY at, id";
        assertThat(shop.errorOf(query)).isEqualTo(ErrorCode.DIVISION_BY_ZERO);
        assertThat(shop.ask("WITH c AS MATERIALIZED (" + query + ") SELECT * FROM c LIMIT 2"))
                .containsExactly("c0", "c33");
    }

    /// The new row lies in an empty range, in the first rows of a long one, and behind them.
    @ParameterizedTest
    @ValueSource(strings = {"60, 0", "2, -1", "2, 99"})
    void aSerializableCommitValidatesEveryRange(String parentAndTime) {
        shop.ask("BEGIN ISOLATION LEVEL SERIALIZABLE");
        shop.ask("SELECT count(*) FROM child WHERE parent IN (2, 60, 500)");
        shop.runElsewhere("INSERT INTO child VALUES (4000, " + parentAndTime + ")");
        shop.ask("INSERT INTO orders VALUES (1)");
        assertThat(shop.errorOf("COMMIT")).isEqualTo(ErrorCode.SERIALIZATION_FAILURE);
        shop.runElsewhere("DELETE FROM child WHERE id = 4000");
    }

    /// Of a second run, when the routes are known.
    private long counted(String label, String query) {
        shop.ask(query);
        return shop.ask("EXPLAIN ANALYZE " + query).stream()
                .filter(line -> line.startsWith(label))
                .mapToLong(line -> Long.parseLong(line.substring(label.length() + 2)))
                .findFirst()
                .orElseThrow();
    }
}

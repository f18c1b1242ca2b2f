package io.quorate.tests.sim.locality;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.error.ErrorCode;
import io.quorate.tests.sim.locality.Shop.Placement;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What reads of a hash-sharded table cost, with a region for each bucket and a gateway that leads none.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ShardedReadsTest {
    private static final String SCHEMA =
            """
            SET statement_forwarding = off
            CREATE TABLE event (id int PRIMARY KEY WITH (hash_buckets = 8), at int, body text)
            CREATE INDEX ON event (at) WITH (hash_buckets = 8)
            INSERT INTO event SELECT i, i / 2, 'e' || i FROM generate_series(1, 3000) i
            ALTER TABLE event SPLIT AT BUCKETS
            CREATE TABLE plain (id int PRIMARY KEY, at int, body text)
            CREATE INDEX ON plain (at)
            INSERT INTO plain TABLE event
            ANALYZE event, plain
            """;

    private final Shop shop = Shop.empty(Placement.FAR);

    ShardedReadsTest() {
        SCHEMA.lines().forEach(shop::ask);
    }

    @AfterAll
    void close() {
        shop.close();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    1    | SELECT * FROM event WHERE id = 7
                    3    | SELECT * FROM event WHERE id IN (7, 8, 9)
                    4    | SELECT * FROM event WHERE at = 7
                    80   | SELECT * FROM event ORDER BY id LIMIT 10
                    80   | SELECT * FROM event ORDER BY id DESC LIMIT 10
                    90   | SELECT * FROM event WHERE at < 900 ORDER BY at DESC LIMIT 10
                    1100 | SELECT * FROM event WHERE id > 99 ORDER BY id LIMIT 500
                    16   | SELECT min(id), max(id) FROM event
                    100  | SELECT * FROM event WHERE id BETWEEN 1 AND 100
                    3000 | SELECT * FROM event ORDER BY id DESC LIMIT 9999
                    """)
    void bucketsTakeNoRoundTripsAndAreReadOnlyAsFarAsNeeded(long keys, String query) {
        List<String> plan = planOf(query);
        long roundTrips = counted("Round Trips", planOf(query.replace("event", "plain")));
        assertThat(counted("Keys Read", plan)).as("%s", plan).isLessThanOrEqualTo(keys);
        assertThat(counted("Round Trips", plan)).as("%s", plan).isLessThanOrEqualTo(roundTrips);
    }

    @Test
    void regionsAggregateARangeOfEachBucket() {
        for (String column : List.of("id", "at")) {
            String query =
                    "SELECT count(*), sum(%1$s) FROM %%s WHERE %1$s BETWEEN 101 AND %2$d"
                            .formatted(column, column.equals("id") ? 1300 : 700);
            shop.ask("SET enable_seqscan = off");
            List<String> plan = planOf(query.formatted("event"));
            assertThat(String.join("\n", plan)).contains("Partial Aggregate", "Hash Buckets: 8");
            assertThat(counted("Keys Read", plan)).isEqualTo(1200);
            assertThat(shop.ask(query.formatted("event")))
                    .isEqualTo(shop.ask(query.formatted("plain")));
            shop.ask("RESET enable_seqscan");
        }
    }

    @Test
    void aRegionBeginsAtEachBucket() {
        assertThat(String.join("\n", shop.ask("SHOW REGIONS FROM TABLE event")))
                .contains("event/#1", "event/#7", "event@event_at_idx/#7");
        shop.ask("CREATE TABLE log (at int PRIMARY KEY WITH (hash_buckets = 4))");
        shop.ask("ALTER TABLE log SPLIT AT (1), (3, 500)");
        assertThat(String.join("\n", shop.ask("SHOW REGIONS FROM TABLE log")))
                .contains("log/#1", "log/#3/500");
        shop.ask("CREATE INDEX newest ON log (at DESC) WITH (hash_buckets = 2)");
        shop.ask("ALTER INDEX newest SPLIT AT (1, 7)");
        assertThat(String.join("\n", shop.ask("SHOW REGIONS FROM TABLE log")))
                .contains("log@newest/#1/7");
        for (String key : List.of("4", "-1", "NULL")) {
            assertThat(shop.errorOf("ALTER TABLE log SPLIT AT (" + key + ")"))
                    .isEqualTo(ErrorCode.INVALID_PARAMETER_VALUE);
        }
        assertThat(shop.errorOf("ALTER TABLE orders SPLIT AT BUCKETS"))
                .isEqualTo(ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE);
    }

    /// Whichever bucket the new row falls into.
    @ParameterizedTest
    @ValueSource(ints = {3001, 3002, 3003, -1, -2, -3})
    void aSerializableCommitValidatesEveryBucket(int id) {
        shop.ask("BEGIN ISOLATION LEVEL SERIALIZABLE");
        shop.ask("SELECT * FROM event ORDER BY id " + (id > 0 ? "DESC" : "") + " LIMIT 1");
        shop.runElsewhere("INSERT INTO event VALUES (" + id + ")");
        shop.ask("INSERT INTO orders VALUES (1)");
        assertThat(shop.errorOf("COMMIT")).isEqualTo(ErrorCode.SERIALIZATION_FAILURE);
        shop.runElsewhere("DELETE FROM event WHERE id = " + id);
    }

    @Test
    void aSerializableReadOfTheLastRowsIgnoresTheFirst() {
        shop.ask("BEGIN ISOLATION LEVEL SERIALIZABLE");
        shop.ask("SELECT * FROM event ORDER BY id DESC LIMIT 5");
        shop.runElsewhere("UPDATE event SET body = 'changed' WHERE id < 20");
        shop.ask("INSERT INTO orders VALUES (1)");
        assertThat(shop.failureOf("COMMIT")).isEmpty();
    }

    @Test
    void rowsTooWideForOneRoundKeepTheirOrder() {
        shop.ask("CREATE TABLE wide (id int PRIMARY KEY WITH (hash_buckets = 3), body text)");
        shop.ask("INSERT INTO wide SELECT i, repeat('x', 900000) FROM generate_series(1, 9) i");
        String query =
                "SELECT string_agg(id::text, '') FROM (SELECT id FROM wide ORDER BY id %s LIMIT 8) w";
        shop.ask("SET enable_seqscan = off");
        assertThat(shop.ask(query.formatted(""))).containsExactly("12345678");
        assertThat(shop.ask(query.formatted("DESC"))).containsExactly("98765432");
        shop.ask("RESET enable_seqscan");
    }

    /// Of a second run, when the routes are known.
    private List<String> planOf(String query) {
        shop.ask(query);
        return shop.ask("EXPLAIN ANALYZE " + query);
    }

    private static long counted(String label, List<String> plan) {
        return plan.stream()
                .filter(line -> line.startsWith(label))
                .mapToLong(line -> Long.parseLong(line.substring(label.length() + 2)))
                .findFirst()
                .orElseThrow();
    }
}

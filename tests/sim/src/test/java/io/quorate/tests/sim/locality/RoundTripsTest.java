package io.quorate.tests.sim.locality;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.quorate.tests.sim.locality.Shop.Placement;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Holds every [Operation] to its row in `round-trips.txt`, and the product's count to the simulated time.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class RoundTripsTest {
    /// The cheapest run counts. Others also fill caches, renew a lease or log a sequence ahead.
    private static final int RUNS = 4;

    private final Map<Operation, Limits> limits = new EnumMap<>(Operation.class);
    private final Shop far = new Shop(Placement.FAR);

    private record Limits(long near, Limit far, Limit scattered) {}

    private record Limit(long reached, long budget, boolean isMet) {
        static Limit of(String[] fields, int from) {
            return new Limit(
                    Long.parseLong(fields[from]),
                    Long.parseLong(fields[from + 1]),
                    fields[from + 2].equals("met"));
        }
    }

    RoundTripsTest() throws IOException {
        for (String line : Files.readAllLines(Path.of("src/test/resources/round-trips.txt"))) {
            if (!line.startsWith("#")) {
                String[] fields = line.split(" +", -1);
                limits.put(
                        Operation.valueOf(fields[0]),
                        new Limits(
                                Long.parseLong(fields[1]),
                                Limit.of(fields, 2),
                                Limit.of(fields, 5)));
            }
        }
    }

    @AfterAll
    void close() {
        far.close();
    }

    @Test
    void theTableSaysWhichBudgetsAreMet() {
        assertThat(limits).containsOnlyKeys(Operation.values());
        limits.forEach((operation, row) -> {
            assertThat(row.scattered().budget()).isEqualTo(2 * row.far().budget() + 3);
            for (Limit limit : List.of(row.far(), row.scattered())) {
                assertThat(limit.isMet())
                        .as("%s", operation)
                        .isEqualTo(limit.reached() <= limit.budget());
            }
        });
    }

    @Test
    void aNearClientWaitsOnlyForItsCommit() {
        try (Shop shop = new Shop(Placement.NEAR)) {
            limits.forEach((operation, row) ->
                    assertThat(cheapest(shop, operation, 1))
                            .as("%s", operation)
                            .isEqualTo(row.near()));
        }
    }

    @Test
    @Order(1) // Other tests change the same shop.
    void aFarClientWaitsNoLongerThanBefore() {
        SoftAssertions.assertSoftly(softly ->
                limits.forEach((operation, row) ->
                        softly.assertThat(cheapest(far, operation, 1))
                                .as("%s", operation)
                                .isLessThanOrEqualTo(row.far().reached())));
    }

    @Test
    void scatteredTablesCostNoMoreThanBefore() {
        Map<Operation, Long> worst = new EnumMap<>(Operation.class);
        try (Shop shop = new Shop(Placement.SCATTERED)) {
            for (int firstRun : new int[] {1, 1 + RUNS}) {
                for (Operation operation : Operation.values()) {
                    worst.merge(operation, cheapest(shop, operation, firstRun), Math::max);
                }
                shop.moveClient();
            }
        }
        SoftAssertions.assertSoftly(softly ->
                limits.forEach((operation, row) ->
                        softly.assertThat(worst.get(operation))
                                .as("%s", operation)
                                .isLessThanOrEqualTo(row.scattered().reached())));
    }

    @Test
    void explainAndTheStatisticsShowTheCount() {
        String update = "UPDATE customers SET balance = 7 WHERE id = 499";
        long waited = 0;
        for (int run = 0; run < RUNS; run++) {
            waited += far.measure(List.of(List.of(update))).counted();
        }
        assertThat(
                        far.ask(
                                "SELECT calls, round_trips FROM pg_stat_statements WHERE query LIKE 'UPDATE customers SET balance = $1 %'"))
                .containsExactly(RUNS + "|" + waited);

        String explain = "EXPLAIN ANALYZE SELECT * FROM customers WHERE email = 'c9@example.com'";
        far.ask(explain);
        long before = far.roundTrips();
        List<String> plan = far.ask(explain);
        assertThat(far.roundTrips()).isGreaterThan(before);
        assertThat(plan)
                .contains(
                        "Round Trips: " + (far.roundTrips() - before),
                        "Node: " + far.gateway().value());
    }

    /// Each handles 79 rows or more.
    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT (SELECT email FROM customers c WHERE c.id = p.id) FROM products p WHERE id <= 100",
                "SELECT (SELECT max(total) FROM orders o WHERE o.customer = c.id) FROM customers c WHERE id <= 100",
                "SELECT EXISTS (SELECT FROM lines WHERE order_id = o.id AND line > 2) FROM orders o WHERE id <= 100",
                "SELECT id FROM orders o WHERE id <= 100 AND total < (SELECT sum(quantity) FROM lines WHERE order_id = o.id)",
                "SELECT l.* FROM orders o, LATERAL (SELECT * FROM lines WHERE order_id = o.id ORDER BY line DESC LIMIT 1) l WHERE id <= 100",
                "SELECT id FROM customers c WHERE balance > (SELECT price FROM products p WHERE p.id = c.id)",
                "UPDATE orders o SET total = (SELECT sum(quantity) FROM lines WHERE order_id = o.id) WHERE id <= 100",
                "DELETE FROM orders WHERE id BETWEEN 901 AND 1000",
                "DELETE FROM customers WHERE id BETWEEN 221 AND 299",
                "INSERT INTO orders (total) SELECT i FROM generate_series(1, 100) i",
                "INSERT INTO orders (total) SELECT i FROM generate_series(1, 100) i ON CONFLICT DO NOTHING"
            })
    void noStatementWaitsOncePerRow(String statement) {
        assertThat(far.measure(List.of(List.of(statement))).counted())
                .as("%s", far.ask("EXPLAIN " + statement))
                .isLessThan(20);
    }

    @ParameterizedTest
    @CsvSource({
        "(SELECT price FROM products p WHERE p.id = c.id), UPDATE products SET price = price + 1 WHERE id = 9",
        "(SELECT count(*) FROM lines WHERE order_id = c.id), 'INSERT INTO lines VALUES (9, 6, 1, 1)'"
    })
    void aSerializableCommitValidatesPrefetchedRows(String subquery, String change) {
        far.ask("BEGIN ISOLATION LEVEL SERIALIZABLE");
        far.ask("SELECT " + subquery + " FROM customers c WHERE id <= 10");
        far.ask("UPDATE customers SET balance = balance + 1 WHERE id = 500");
        far.runElsewhere(change);
        assertThat(far.failureOf("COMMIT")).isEqualTo("40001");
    }

    private static long cheapest(Shop shop, Operation operation, int firstRun) {
        Shop.Cost least = shop.measure(operation.requests(firstRun));
        for (int run = firstRun + 1; run < firstRun + RUNS; run++) {
            Shop.Cost cost = shop.measure(operation.requests(run));
            least = cost.timed() < least.timed() ? cost : least;
        }
        assertThat(least.timed())
                .as("the time of %s", operation)
                .isCloseTo((double) least.counted(), within(0.5));
        return least.counted();
    }
}

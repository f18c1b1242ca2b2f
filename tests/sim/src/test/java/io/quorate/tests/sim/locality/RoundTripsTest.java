package io.quorate.tests.sim.locality;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.quorate.tests.sim.locality.Shop.Placement;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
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

    private record Limits(long near, long far, long scattered) {}

    RoundTripsTest() throws IOException {
        for (String line : Files.readAllLines(Path.of("src/test/resources/round-trips.txt"))) {
            if (!line.startsWith("#")) {
                String[] fields = line.split(" +", -1);
                limits.put(
                        Operation.valueOf(fields[0]),
                        new Limits(
                                Long.parseLong(fields[1]),
                                Long.parseLong(fields[2]),
                                Long.parseLong(fields[3])));
            }
        }
        assertThat(limits).containsOnlyKeys(Operation.values());
    }

    @AfterAll
    void close() {
        far.close();
    }

    @Test
    void aNearClientWaitsOnlyForItsCommit() {
        try (Shop shop = new Shop(Placement.NEAR)) {
            limits.forEach((operation, row) ->
                    assertThat(cheapest(shop, operation::requests, 1))
                            .as("%s", operation)
                            .isEqualTo(row.near()));
        }
    }

    @Test
    @Order(1) // Other tests change the same shop.
    void aFarClientKeepsItsBudgets() {
        requireBudgets(far, Limits::far, 1);
        far.ask("SET transaction_mode = optimistic");
        requireBudgets(far, Limits::far, 1 + RUNS);
        far.ask("RESET transaction_mode");
    }

    @ParameterizedTest
    @ValueSource(strings = {"pessimistic", "optimistic"})
    void scatteredTablesKeepTheirBudgets(String mode) {
        try (Shop shop = new Shop(Placement.SCATTERED)) {
            for (int firstRun : new int[] {1, 1 + RUNS}) {
                shop.ask("SET transaction_mode = " + mode);
                requireBudgets(shop, Limits::scattered, firstRun);
                for (String statement : BATCHED) {
                    assertThat(cheapest(shop, run -> batchOf(statement, run), firstRun))
                            .as(statement)
                            .isLessThanOrEqualTo(11);
                }
                assertThat(cheapest(shop, run -> List.of(List.of(SUBTREE_JOIN + run)), firstRun))
                        .isLessThanOrEqualTo(5);
                shop.moveClient();
            }
        }
    }

    /// Fewer than ten round trips, where a request for each row would take 60 or 300.
    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT id FROM customers WHERE id <= 300 FOR UPDATE",
                "SELECT id FROM customers ORDER BY id DESC LIMIT 60 FOR UPDATE SKIP LOCKED",
                "WITH c AS (SELECT id FROM customers WHERE id <= 300 FOR SHARE NOWAIT) SELECT count(*) FROM c"
            })
    @Order(2)
    void rowsAreLockedInBatches(String query) {
        far.ask("BEGIN");
        far.ask("SET LOCAL statement_forwarding = off");
        try {
            assertThat(far.ask("EXPLAIN ANALYZE " + query))
                    .anyMatch(line -> line.matches("Round Trips: \\d"));
        } finally {
            far.ask("ROLLBACK");
        }
    }

    /// The trigger's statement needs no request, and the checks of 60 rows around it share theirs.
    @Test
    void checksBetweenTriggersAreBatched() {
        far.ask("CREATE TABLE shelves (id int PRIMARY KEY)");
        far.ask("CREATE TABLE books (shelf int PRIMARY KEY REFERENCES shelves DEFERRABLE)");
        far.ask("INSERT INTO shelves SELECT generate_series(1, 180)");
        far.ask(
                "CREATE FUNCTION idle() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM 1; RETURN NULL; END'");
        far.ask(
                "CREATE CONSTRAINT TRIGGER idle AFTER INSERT ON books DEFERRABLE FOR EACH ROW EXECUTE FUNCTION idle()");
        far.ask("CREATE TRIGGER idle AFTER DELETE ON shelves FOR EACH ROW EXECUTE FUNCTION idle()");
        far.ask("BEGIN");
        far.ask("SET LOCAL statement_forwarding = off");
        SoftAssertions softly = new SoftAssertions();
        for (String statement :
                List.of(
                        "DELETE FROM shelves WHERE id > 120",
                        "INSERT INTO books SELECT generate_series(1, 60)",
                        "SET CONSTRAINTS ALL DEFERRED",
                        "INSERT INTO books SELECT generate_series(61, 120)",
                        "COMMIT")) {
            softly.assertThat(far.measure(List.of(List.of(statement))).counted())
                    .as(statement)
                    .isLessThan(15);
        }
        softly.assertAll();
    }

    private void requireBudgets(Shop shop, ToLongFunction<Limits> budget, int firstRun) {
        SoftAssertions.assertSoftly(softly ->
                limits.forEach((operation, row) ->
                        softly.assertThat(cheapest(shop, operation::requests, firstRun))
                                .as("%s", operation)
                                .isLessThanOrEqualTo(budget.applyAsLong(row))));
    }

    /// A join of three tables whose keys pass into a subtree.
    private static final String SUBTREE_JOIN =
            "SELECT o.id, p.price FROM orders o LEFT JOIN (lines l JOIN products p ON p.id = l.product)"
                    + " ON l.order_id = o.id WHERE o.customer = ";

    /// Other statements that applications send in batches. `@` stands for the row.
    private static final List<String> BATCHED =
            List.of(
                    "INSERT INTO orders (customer, total) VALUES (4@, #)",
                    "INSERT INTO lines VALUES (650 + @, 1#, @, 1)",
                    "DELETE FROM lines WHERE order_id = 650 + @ AND line = 1#",
                    "SELECT price FROM products WHERE id = @#");

    private static List<List<String>> batchOf(String statement, int run) {
        List<String> pipeline = new ArrayList<>(List.of("BEGIN"));
        for (int row = 10; row < 60; row++) {
            pipeline.add(statement.replace("#", "" + run).replace("@", "" + row));
        }
        return List.of(pipeline, List.of("COMMIT"));
    }

    @Test
    void otherBatchesTakeOneHop() {
        for (String statement : BATCHED) {
            assertThat(cheapest(far, run -> batchOf(statement, run), 1))
                    .as(statement)
                    .isLessThanOrEqualTo(3);
        }
    }

    @Test
    void deferredChecksWaitOnlyAtTheCommit() {
        far.ask(
                "CREATE TABLE notes (id serial PRIMARY KEY, customer int REFERENCES customers INITIALLY DEFERRED)");
        far.ask("SELECT * FROM notes, customers");
        far.runElsewhere("INSERT INTO notes (customer) VALUES (1)");
        far.ask("BEGIN");
        for (int customer : new int[] {2, 3, -1}) {
            assertThat(
                            far.measure(
                                            List.of(
                                                    List.of(
                                                            "INSERT INTO notes (customer) VALUES ("
                                                                    + customer
                                                                    + ")")))
                                    .counted())
                    .isEqualTo(1);
        }
        far.ask("UPDATE notes SET id = -id");
        assertThat(far.failureOf("COMMIT")).isEqualTo("23503");
        far.ask("DROP TABLE notes");
    }

    @ParameterizedTest
    @CsvSource({
        "UPDATE customers SET balance = balance + 1 WHERE id = 3#, 0",
        "DELETE FROM lines WHERE order_id = 8# AND line = 5, 0",
        "'INSERT INTO lines VALUES (660, 1#, 1, 1)', 10",
        "UPDATE customers SET email = 'new#' WHERE id = 3#, 10"
    })
    void aFrequentStatementStaysOnItsGatewayOnlyIfThatTakesOneHop(String statement, int ofLastTen) {
        far.ask("BEGIN");
        far.ask("UPDATE products SET price = 1 WHERE id = 1");
        int runs = 64;
        long forwarded = 0;
        long slowRuns = 0;
        for (int run = 0; run < runs; run++) {
            long before = far.counter("quorate_sql_forwarded_total");
            long roundTrips = far.roundTrips();
            far.ask(statement.replace("#", "" + (10 + run)));
            slowRuns += far.roundTrips() - roundTrips > 1 ? 1 : 0;
            forwarded += run < runs - 10 ? 0 : far.counter("quorate_sql_forwarded_total") - before;
        }
        far.ask("ROLLBACK");
        assertThat(forwarded).isEqualTo(ofLastTen);
        assertThat(slowRuns).isLessThanOrEqualTo(2);
    }

    @Test
    void aLateBatchOfALargeTransactionTakesOneHop() {
        far.ask("BEGIN");
        for (int batch = 0; batch < 20; batch++) {
            int first = 500_000 + 50 * batch;
            List<String> inserts =
                    IntStream.range(first, first + 50)
                            .mapToObj(id ->
                                    "INSERT INTO customers VALUES (%d, 'late%d', 0)"
                                            .formatted(id, id))
                            .toList();
            assertThat(far.measure(List.of(inserts)).counted()).as("batch %d", batch).isEqualTo(1);
        }
        far.ask("ROLLBACK");
    }

    @Test
    void aSlowPipelineDoesNotUseUpItsFirstStatementsTimeout() {
        List<String> trickling =
                new AbstractList<>() {
                    private int arrived;

                    @Override
                    public String get(int index) {
                        for (; arrived <= index; arrived++) {
                            far.pause(Duration.ofMillis(2));
                        }
                        return "SELECT count(*) FROM orders WHERE customer = 7";
                    }

                    @Override
                    public int size() {
                        return 100;
                    }
                };
        far.measure(List.of(List.of("SELECT count(*) FROM orders")));
        long before = far.counter("quorate_sql_forwarded_total");
        List<?> answers =
                far.converse(sql -> {
                    sql.execute("SET statement_timeout = '100ms'");
                    return sql.pipeline(trickling);
                });
        assertThat(answers).hasSize(100);
        assertThat(far.counter("quorate_sql_forwarded_total")).isGreaterThan(before + 50);
    }

    @ParameterizedTest
    @CsvSource({"REPEATABLE READ, 5", "SERIALIZABLE, 10"})
    void stricterLevelsAddOnlyToTheCommit(String level, long budget) {
        assertThat(
                        cheapest(
                                far,
                                run ->
                                        List.of(
                                                List.of("BEGIN ISOLATION LEVEL " + level),
                                                List.of(
                                                        "SELECT sum(total) FROM orders WHERE customer = 7"),
                                                List.of(
                                                        "UPDATE customers SET balance = 1 WHERE id = 45"
                                                                + run),
                                                List.of(
                                                        "UPDATE products SET price = 1 WHERE category = 9"
                                                                + run),
                                                List.of("COMMIT")),
                                1))
                .isLessThanOrEqualTo(budget);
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
                        "Node: " + far.leader().value());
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
        far.ask("SET statement_forwarding = off");
        long waited = far.measure(List.of(List.of(statement))).counted();
        far.ask("RESET statement_forwarding");
        assertThat(waited).as("%s", far.ask("EXPLAIN " + statement)).isLessThan(20);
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

    private static long cheapest(
            Shop shop, IntFunction<List<List<String>>> requests, int firstRun) {
        Shop.Cost least = shop.measure(requests.apply(firstRun));
        for (int run = firstRun + 1; run < firstRun + RUNS; run++) {
            Shop.Cost cost = shop.measure(requests.apply(run));
            least = cost.timed() < least.timed() ? cost : least;
        }
        assertThat(least.timed())
                .as("the time of %s", requests.apply(firstRun))
                .isCloseTo((double) least.counted(), within(0.5));
        return least.counted();
    }
}

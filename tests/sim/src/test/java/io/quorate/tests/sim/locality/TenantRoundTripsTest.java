package io.quorate.tests.sim.locality;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testing.Scaled;
import io.quorate.testing.Tier;
import io.quorate.tests.sim.SqlConversation.Bound;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Holds one tenant's operations on six nodes to the budgets of "Another node" in `docs/reference/performance/round-trips.md`.
///
/// In a statement `$1` is the tenant, `$2` a number that is new in each run, and `$3` the position in a batch. Statements that the client
/// waits for are separated by `;`, and `50 x` repeats one in a pipeline with BEGIN.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Scaled
class TenantRoundTripsTest {

    /// The cheapest of so many rounds over the tenants counts. Others fill caches, or renew a lease.
    private static final int ROUNDS_MAX = 4;

    private static final String BATCH = "50 x ";
    private static final String FORWARDED = "quorate_sql_forwarded_total";
    private static final String RETURNED = "quorate_sql_forward_returned_total";

    private final Tenants shop = new Tenants();
    private int runs = 10_000;

    @AfterAll
    void close() {
        shop.close();
    }

    /// @param timestamps calls to the oracle: at most one for each statement
    /// @param outside calls for tables and sequences outside the group
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    1 | 1 | 0 | SELECT * FROM customers WHERE tenant = $1 AND id = 7
                    1 | 1 | 0 | SELECT * FROM customers WHERE tenant = $1 AND email = 'c7'
                    1 | 1 | 0 | SELECT o.id, p.stock FROM orders o JOIN lines l ON (l.tenant, l.order_id) = (o.tenant, o.id) \
                    JOIN products p ON (p.tenant, p.id) = (l.tenant, l.product) WHERE o.tenant = $1 AND o.customer = 7
                    1 | 1 | 0 | SELECT (SELECT count(*) FROM lines l WHERE l.tenant = o.tenant AND order_id = o.id) FROM orders o \
                    WHERE tenant = $1 AND customer = 7
                    1 | 1 | 0 | SELECT category, sum(stock) FROM products WHERE tenant = $1 GROUP BY 1
                    1 | 1 | 1 | SELECT name FROM customers JOIN countries ON code = country WHERE tenant = $1 AND id < 9
                    2 | 1 | 0 | UPDATE customers SET balance = balance + 1 WHERE tenant = $1 AND id = 7
                    2 | 1 | 0 | UPDATE products SET category = category, stock = stock + 1 WHERE tenant = $1 AND category = 7
                    2 | 1 | 0 | INSERT INTO orders VALUES ($1, $2, 8, 0), ($1, -$2, 9, 0)
                    2 | 1 | 1 | INSERT INTO orders (tenant, customer) VALUES ($1, 8) RETURNING id
                    2 | 1 | 0 | INSERT INTO orders SELECT tenant, $2, id, 0 FROM customers WHERE tenant = $1 AND email = 'c9'
                    2 | 1 | 0 | INSERT INTO products VALUES ($1, 7, 7, 1) ON CONFLICT (tenant, id) DO UPDATE SET stock = products.stock + 1
                    4 | 2 | 0 | INSERT INTO orders VALUES ($1, $2, 8, 0); DELETE FROM orders WHERE tenant = $1 AND id = $2
                    2 | 1 | 0 | SELECT transfer(1, $1, 2, $2)
                    4 | 2 | 0 | BEGIN; UPDATE customers SET balance = balance - 1 WHERE tenant = $1 AND id = 3; \
                    UPDATE customers SET balance = balance + 1 WHERE tenant = $1 AND id = 4; COMMIT
                    14 | 2 | 0 | BEGIN; SELECT id FROM customers WHERE tenant = $1 AND email = 'c5'; INSERT INTO orders VALUES ($1, $2, 5, 0); \
                    SELECT stock FROM products WHERE tenant = $1 AND id = 1; UPDATE products SET stock = stock - 1 WHERE tenant = $1 AND id = 1; \
                    INSERT INTO lines VALUES ($1, $2, 1, 1); \
                    SELECT stock FROM products WHERE tenant = $1 AND id = 2; UPDATE products SET stock = stock - 1 WHERE tenant = $1 AND id = 2; \
                    INSERT INTO lines VALUES ($1, $2, 2, 2); \
                    SELECT stock FROM products WHERE tenant = $1 AND id = 3; UPDATE products SET stock = stock - 1 WHERE tenant = $1 AND id = 3; \
                    INSERT INTO lines VALUES ($1, $2, 3, 3); \
                    UPDATE customers SET balance = balance - 1 WHERE tenant = $1 AND id = 5; COMMIT
                    4 | 1 | 0 | 50 x INSERT INTO lines VALUES ($1, -40, $2 * 100 + $3, $3); COMMIT
                    4 | 1 | 0 | 50 x UPDATE products SET stock = stock + 1 WHERE tenant = $1 AND id = $3; COMMIT
                    """)
    void anOperationKeepsItsBudgetFromEveryGateway(
            int budget, int timestamps, int outside, String operation) {
        for (int gateway = 1; gateway <= Tenants.COUNT; gateway++) {
            for (boolean isPrepared : new boolean[] {true, false}) {
                if (Tier.isLong() || isPrepared == (gateway % 2 == 0)) {
                    requireBudget(gateway, operation, isPrepared, budget + timestamps + outside);
                }
            }
        }
    }

    private void requireBudget(int gateway, String operation, boolean isPrepared, long budget) {
        Map<Integer, Long> over = new TreeMap<>();
        // The gateway's own tenant, and others whose slices have or lack a replica there.
        List<Integer> tenants =
                IntStream.range(0, Tenants.COUNT)
                        .filter(step -> Tier.isLong() || step == 0 || step == 1 || step == 3)
                        .mapToObj(step -> (gateway - 1 + step) % Tenants.COUNT + 1)
                        .toList();
        tenants.forEach(tenant -> over.put(tenant, Long.MAX_VALUE));
        for (int round = 0; round < ROUNDS_MAX && !over.isEmpty(); round++) {
            for (int tenant : tenants) {
                long waited = shop.measure(gateway, requestsOf(operation, tenant, 0), isPrepared);
                over.computeIfPresent(
                        tenant, (_, least) -> waited <= budget ? null : Math.min(least, waited));
            }
        }
        assertThat(over)
                .as("round trips by tenant from node %d, prepared: %s", gateway, isPrepared)
                .isEmpty();
    }

    /// @param step from the tenant of one statement of a batch to that of the next
    private List<List<Bound>> requestsOf(String operation, int tenant, int step) {
        int run = ++runs;
        List<List<Bound>> requests = new ArrayList<>();
        for (String part : operation.split("; *", -1)) {
            List<Bound> request = new ArrayList<>();
            if (part.startsWith(BATCH)) {
                request.add(new Bound("BEGIN", List.of()));
                for (int row = 1; row <= 50; row++) {
                    int own = (tenant - 1 + row * step) % Tenants.COUNT + 1;
                    request.add(new Bound(part.substring(BATCH.length()), List.of(own, run, row)));
                }
            } else {
                request.add(new Bound(part, part.contains("$") ? List.of(tenant, run) : List.of()));
            }
            requests.add(request);
        }
        return requests;
    }

    private long cheapest(int gateway, String operation, int tenant, int step) {
        return IntStream.range(0, ROUNDS_MAX)
                .mapToLong(_ -> shop.measure(gateway, requestsOf(operation, tenant, step), true))
                .min()
                .orElseThrow();
    }

    @Test
    void aPointQueryAfterAForwardedStartNeedsNoTimestamp() {
        String operation =
                "BEGIN; SELECT count(*) FROM products WHERE tenant = $1 AND category = 3; "
                        + "SELECT stock FROM products WHERE tenant = $1 AND id = 1; ROLLBACK";
        cheapest(4, operation, 5, 0);
        assertThat(
                        IntStream.range(0, 6)
                                .mapToLong(_ -> shop.measure(4, requestsOf(operation, 5, 0), true)))
                .containsOnly(3L);
    }

    @Test
    void aBatchOfQueriesSharesOneTimestamp() {
        assertThat(
                        cheapest(
                                4,
                                "50 x SELECT * FROM products WHERE tenant = $1 AND category = $3; COMMIT",
                                5,
                                0))
                .isEqualTo(2);
    }

    @Test
    void aBatchOfSeveralTenantsRunsSideBySide() {
        String insert = "50 x INSERT INTO lines VALUES ($1, -39, $2 * 100 + $3, $3); COMMIT";
        assertThat(cheapest(4, insert, 1, 1)).isLessThanOrEqualTo(11);
        assertThat(
                        shop.ask(
                                2,
                                "SELECT count(*), count(DISTINCT tenant) FROM lines WHERE order_id = -39 AND line > 3"))
                .containsExactly(50 * ROUNDS_MAX + "|6");
    }

    @Test
    void aSettingNamesTheTenant() {
        String query =
                "SELECT count(*) FROM products WHERE tenant = current_setting('app.tenant')::int";
        for (int tenant : new int[] {4, 5, 6, 4}) {
            shop.ask(3, "SET app.tenant = " + tenant);
            // The first run corrects the route.
            shop.ask(3, query);
            assertThat(shop.ask(3, "EXPLAIN ANALYZE " + query)).contains("Node: " + tenant);
        }
    }

    /// At first the payer has the tenant's number too, and precedes it among the arguments.
    @Test
    void aFunctionThatWentToTheWrongNodeLearnsItsArgumentAnew() {
        String call = "SELECT transfer($3, $1, 9, $2) AS anew";
        shop.ask(2, "SELECT count(*) FROM customers, orders");
        List<Long> waited = new ArrayList<>();
        int[][] payersAndTenants = {{3, 3}, {3, 4}, {3, 5}, {3, 6}, {3, 4}, {4, 5}};
        for (int[] values : payersAndTenants) {
            Bound bound = new Bound(call, List.of(values[1], ++runs, values[0]));
            waited.add(shop.measure(2, List.of(List.of(bound)), true));
        }
        assertThat(waited.get(1)).isGreaterThan(4);
        assertThat(waited.subList(3, 6)).containsOnly(3L);
    }

    /// The start of the transaction may take a timestamp, and nothing else does.
    @ParameterizedTest
    @ValueSource(strings = {"UPDATE", "NO KEY UPDATE", "SHARE"})
    void aLockOfOneKeyIsOneRequest(String strength) {
        String lock =
                "SELECT stock + 1 FROM products WHERE tenant = $1 AND id = %d FOR "
                        + strength
                        + "; ";
        String one = "BEGIN; " + lock.formatted(1);
        // The last row is missing.
        String four = one + lock.formatted(2) + lock.formatted(1) + lock.formatted(99);
        long first = cheapest(4, one + "ROLLBACK", 5, 0);
        long forwarded = shop.counter(4, FORWARDED);
        assertThat(cheapest(4, four + "ROLLBACK", 5, 0) - first).isEqualTo(3);
        assertThat(shop.counter(4, FORWARDED)).isEqualTo(forwarded);
    }

    @Test
    void anUpdateOfALockedRowTakesNoRequest() {
        String lock = "SELECT balance FROM customers WHERE tenant = $1 AND id = %d FOR UPDATE; ";
        String update = "UPDATE customers SET balance = 1 WHERE tenant = $1 AND id = %d; ";
        String locks = "BEGIN; " + lock.formatted(1) + lock.formatted(2);
        String updates = update.formatted(1) + update.formatted(2);
        assertThat(cheapest(4, locks + updates + "ROLLBACK", 5, 0))
                .isEqualTo(cheapest(4, locks + "ROLLBACK", 5, 0));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "FOR UPDATE NOWAIT", "FOR UPDATE"})
    void anUpdateSeesWhatWasWrittenWhileItsRowWasUnlocked(String secondLock) {
        String row = " WHERE tenant = 5 AND id = 13 ";
        String add = "UPDATE customers SET balance = balance + 1" + row + "RETURNING balance::int";
        shop.ask(4, "BEGIN");
        shop.ask(4, "SAVEPOINT s");
        shop.ask(4, "SELECT balance FROM customers" + row + "FOR UPDATE");
        shop.ask(4, "ROLLBACK TO s");
        int written = Integer.parseInt(shop.ask(2, add).getFirst());
        shop.ask(4, "SELECT balance FROM customers" + row + secondLock);
        assertThat(shop.ask(4, add)).containsExactly(String.valueOf(written + 1));
        assertThat(shop.ask(4, add)).containsExactly(String.valueOf(written + 2));
        shop.ask(4, "COMMIT");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    1 | 0 | FOR UPDATE
                    1 | 0 | FOR SHARE
                    1 | 0 | FOR UPDATE NOWAIT
                    0 | 1 | AND country < 0 FOR UPDATE
                    0 | 1 | LIMIT 0 FOR UPDATE
                    1 | 1 | FOR KEY SHARE
                    """)
    void aQueryOfOneKeyLocksOnlyWhatItReturns(int returned, int free, String rest) {
        String query = "SELECT email FROM customers WHERE tenant = 5 AND id = 12 ";
        String email = "'e" + ++runs + "'";
        shop.ask(4, "BEGIN");
        shop.ask(4, query);
        shop.ask(2, "UPDATE customers SET email = " + email + " WHERE tenant = 5 AND id = 12");
        assertThat(shop.ask(4, query + rest)).isEqualTo(Collections.nCopies(returned, "e" + runs));
        assertThat(shop.ask(2, query + "FOR NO KEY UPDATE SKIP LOCKED")).hasSize(free);
        shop.ask(4, "COMMIT");
    }

    /// A forwarded statement would take more CPU time, and save no round trip.
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    0 | SELECT * FROM customers WHERE tenant = $1 AND id = 11
                    0 | UPDATE customers SET balance = 0 WHERE tenant = $1 AND id = 11
                    0 | DELETE FROM lines WHERE tenant = $1 AND order_id = -1 AND line = 1
                    1 | UPDATE customers SET email = $2::text WHERE tenant = $1 AND id = 11
                    1 | UPDATE orders SET customer = 11 WHERE tenant = $1 AND id = -1
                    1 | INSERT INTO orders VALUES ($1, $2, 11, 0)
                    """)
    void onlyASingleRequestStaysOnItsGateway(int forwarded, String statement) {
        String operation = "BEGIN; " + statement + "; ROLLBACK";
        cheapest(4, operation, 5, 0);
        long forwardedBefore = shop.counter(4, FORWARDED);
        long returnedBefore = shop.counter(4, RETURNED);
        shop.measure(4, requestsOf(operation, 5, 0), true);
        assertThat(shop.counter(4, FORWARDED) - forwardedBefore).isEqualTo(forwarded);
        assertThat(shop.counter(4, RETURNED)).isEqualTo(returnedBefore);
    }
}

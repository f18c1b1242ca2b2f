package io.quorate.tests.sim.locality;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// A node that leads nothing reads a reference table, and checks foreign keys to it, without a round trip.
class ReferenceRoundTripsTest {
    private static final String FORWARDED = "quorate_sql_forwarded_total";
    private static final String RETURNED = "quorate_sql_forward_returned_total";

    private static final List<String> QUERIES =
            List.of(
                    "SELECT * FROM %s WHERE id = 7",
                    "SELECT * FROM %s WHERE id IN (0, 1, 4096, 4097, 5000, 5001) ORDER BY id",
                    "SELECT * FROM %s WHERE code = 'c7'",
                    "SELECT * FROM %s WHERE kind IN (3, 499, 777) ORDER BY id",
                    "SELECT * FROM %s WHERE id BETWEEN 3900 AND 4300 ORDER BY id DESC",
                    "SELECT min(id), max(id) FROM %s",
                    "SELECT count(*), sum(kind) FROM %s WHERE code LIKE '%%7'",
                    "SELECT count(*) FROM %1$s a JOIN %1$s b ON a.kind = b.kind + 490");

    private final Shop shop = Shop.empty(Shop.Placement.FAR);

    ReferenceRoundTripsTest() {
        shop.ask("CREATE SEQUENCE orders_id_seq");
    }

    @AfterEach
    void close() {
        shop.close();
    }

    @Test
    void aQueryNeedsAtMostItsSnapshot() {
        create("plain", false, 5_000);
        create("item", true, 5_000);
        assertThat(cheapest("SELECT * FROM item WHERE id = 7")).isZero();
        for (String query : QUERIES) {
            List<String> expected = shop.ask(query.formatted("plain"));
            long forwarded = shop.counter(FORWARDED);
            shop.ask("BEGIN ISOLATION LEVEL REPEATABLE READ");
            shop.ask("SELECT * FROM item WHERE id = 1");
            long before = shop.roundTrips();
            assertThat(shop.ask(query.formatted("item"))).as(query).isEqualTo(expected);
            assertThat(shop.roundTrips()).as(query).isEqualTo(before);
            shop.ask("COMMIT");
            assertThat(cheapest(query.formatted("item"))).as(query).isLessThanOrEqualTo(1);
            assertThat(shop.counter(FORWARDED)).as(query).isEqualTo(forwarded);
        }
    }

    @Test
    void aForeignKeyCostsNothing() {
        create("item", true, 10);
        shop.ask("CREATE TABLE free (id int UNIQUE, item int, code text)");
        shop.ask(
                "CREATE TABLE bound (id int UNIQUE, item int REFERENCES item, code text REFERENCES item (code))");
        shop.ask("ALTER TABLE item SPLIT AT (5)");
        for (String forwarding : List.of("off", "on")) {
            shop.ask("SET statement_forwarding = " + forwarding);
            for (String mode : List.of("pessimistic", "optimistic")) {
                shop.ask("SET transaction_mode = " + mode);
                for (String work :
                        List.of(
                                "%s",
                                "BEGIN; %s; COMMIT",
                                "BEGIN ISOLATION LEVEL SERIALIZABLE; %s; COMMIT")) {
                    String insert = work.formatted("INSERT INTO %s VALUES (NULL, 1, 'c2')");
                    assertThat(cheapest(insert.formatted("bound")))
                            .as("%s, %s, %s", forwarding, mode, work)
                            .isEqualTo(cheapest(insert.formatted("free")));
                }
            }
        }
        assertThat(shop.counter(RETURNED)).isZero();
        assertThat(shop.failureOf("INSERT INTO bound VALUES (1, 11)")).isEqualTo("23503");
    }

    @Test
    void aChangeOfOneChildTakesOneRequest() {
        create("item", true, 10);
        shop.ask("CREATE TABLE line (id int PRIMARY KEY, item int REFERENCES item)");
        shop.ask("INSERT INTO line VALUES (1, 1)");
        shop.ask("BEGIN");
        shop.ask("SELECT count(*) FROM item");
        for (String change :
                List.of(
                        "INSERT INTO line VALUES (%d, 1)",
                        "UPDATE line SET item = %d WHERE id = 1")) {
            shop.ask(change.formatted(2));
            assertThat(shop.measure(List.of(List.of(change.formatted(3)))).counted())
                    .as(change)
                    .isEqualTo(1);
        }
    }

    @Test
    void aSerializableReadIsValidatedLocally() {
        create("plain", false, 10);
        create("item", true, 10);
        shop.ask("SET statement_forwarding = off");
        String work =
                "BEGIN ISOLATION LEVEL SERIALIZABLE; INSERT INTO orders SELECT kind FROM %s WHERE id = 1; COMMIT";
        assertThat(cheapest(work.formatted("item")))
                .isEqualTo(cheapest(work.formatted("plain")) - 2);
    }

    @Test
    void aQueryOfItDoesNotCutAPipeline() {
        create("plain", false, 10);
        create("item", true, 10);
        String remote = "SELECT * FROM plain WHERE kind = 1";
        String local = "SELECT * FROM item WHERE id = 1";
        assertThat(cheapest(List.of(List.of(remote, local, remote, local, remote)))).isEqualTo(1);
    }

    private void create(String table, boolean isReference, int rows) {
        shop.ask(
                "CREATE TABLE %s (id int PRIMARY KEY, code text UNIQUE, kind int) WITH (reference = %s)"
                        .formatted(table, isReference));
        shop.ask("CREATE INDEX ON " + table + " (kind)");
        shop.ask(
                "INSERT INTO %s SELECT i, 'c' || i, i %% 500 FROM generate_series(1, %d) i"
                        .formatted(table, rows));
        shop.ask("SELECT pg_sleep(1)");
        shop.ask("SELECT count(*) FROM " + table);
        shop.runElsewhere("SELECT count(*) FROM " + table);
        shop.ask("SELECT pg_sleep(1)");
    }

    private long cheapest(String statements) {
        return cheapest(Stream.of(statements.split("; ")).map(List::of).toList());
    }

    /// Some runs also fill caches or renew a lease.
    private long cheapest(List<List<String>> requests) {
        return Stream.generate(() -> shop.measure(requests))
                .limit(3)
                .mapToLong(Shop.Cost::counted)
                .min()
                .orElseThrow();
    }
}

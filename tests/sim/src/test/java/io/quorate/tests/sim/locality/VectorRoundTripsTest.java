package io.quorate.tests.sim.locality;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testing.Scaled;
import io.quorate.testing.Tier;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// The budgets of a vector index, on a node that leads neither a region nor the oracle.
@Scaled
class VectorRoundTripsTest {
    private static final String VECTOR = "array_fill(1, '{1536}')::vector";
    private static final String SEARCH = "SELECT id FROM t ORDER BY v <-> " + VECTOR + " LIMIT 10";

    private final Shop shop = Shop.empty(Shop.Placement.FAR);

    VectorRoundTripsTest() {
        shop.ask("CREATE SEQUENCE orders_id_seq");
        shop.ask("CREATE EXTENSION vector");
    }

    @AfterEach
    void close() {
        shop.close();
    }

    /// In the long tier, the postings are more than one reply holds.
    @Test
    void aSearchTakesAtMostFour() {

        shop.ask(
                "CREATE TABLE t AS SELECT id, array_fill(id, '{1536}')::vector(1536) v FROM generate_series(1, %d) id"
                        .formatted(Tier.size(200, 1_500)));
        shop.ask("CREATE INDEX ON t USING hnsw (v vector_l2_ops)");
        shop.place(List.of("t"), Shop.Placement.FAR);
        shop.ask("SET statement_forwarding = off");
        shop.ask("SET enable_seqscan = off");
        shop.ask("ADMIN CHECK TABLE t");
        assertThat(shop.ask("EXPLAIN " + SEARCH).toString()).contains("Vector Index Scan");
        assertThat(cost(SEARCH)).as("with an empty cache").isEqualTo(4);
        assertThat(cost(SEARCH)).isEqualTo(3);

        shop.ask("INSERT INTO t VALUES (0, " + VECTOR + ")");
        shop.ask("VACUUM t");
        assertThat(cost(SEARCH)).as("after a partition has changed").isEqualTo(4);

        shop.ask("SET statement_forwarding = on");
        shop.ask("SET hnsw.ef_search = 50");
        assertThat(cost(SEARCH)).isEqualTo(1);
    }

    @Test
    void aWriterTakesNoMoreThanWithAnOrderedIndex() {

        shop.ask("CREATE TABLE t (id int PRIMARY KEY, v vector(2))");
        shop.ask("SET statement_forwarding = off");
        List<Long> costs = new ArrayList<>();
        for (String definition : List.of("((v::text))", "USING ivfflat (v)")) {
            shop.ask("CREATE INDEX i ON t " + definition);
            shop.place(List.of("t"), Shop.Placement.FAR);
            List<List<String>> work =
                    Stream.of(
                                    "BEGIN",
                                    "INSERT INTO t VALUES (1, '[1,2]')",
                                    "COMMIT",
                                    "BEGIN",
                                    "UPDATE t SET v = '[3,4]' WHERE id = 1",
                                    "COMMIT",
                                    "DELETE FROM t WHERE id = 1")
                            .map(List::of)
                            .toList();
            costs.add(
                    Stream.generate(() -> shop.measure(work))
                            .limit(3)
                            .mapToLong(Shop.Cost::counted)
                            .min()
                            .orElseThrow());
            shop.ask("DROP INDEX i");
        }
        assertThat(costs.get(1)).isLessThanOrEqualTo(costs.get(0));
    }

    private long cost(String statement) {
        return shop.measure(List.of(List.of(statement))).counted();
    }
}

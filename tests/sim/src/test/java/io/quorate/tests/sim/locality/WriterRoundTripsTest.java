package io.quorate.tests.sim.locality;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Being listed in snapshots costs a writer no round trip.
class WriterRoundTripsTest {
    @Test
    void aWriterThatOthersHavePassedPaysOnlyIfItAsksForItsId() {
        try (Shop shop = Shop.empty(Shop.Placement.FAR)) {
            shop.ask("CREATE SEQUENCE orders_id_seq");
            shop.ask("CREATE TABLE t (id int PRIMARY KEY, n int)");
            shop.ask("INSERT INTO t VALUES (1, 0)");
            String update = "UPDATE t SET n = n + 1 WHERE id = 1";
            assertThat(cheapest(shop, List.of(update))).isEqualTo(3);
            assertThat(cheapest(shop, List.of(update + " RETURNING txid_current()"))).isEqualTo(4);
            assertThat(cheapest(shop, Collections.nCopies(10, update + " RETURNING xmin")))
                    .isEqualTo(4);
        }
    }

    /// Of a pipeline and its commit. Some runs also fill caches or renew a lease.
    private static long cheapest(Shop shop, List<String> pipeline) {
        long least = Long.MAX_VALUE;
        for (int run = 0; run < 4; run++) {
            shop.ask("BEGIN");
            shop.ask("SELECT count(*) FROM t");
            shop.runElsewhere(
                    "UPDATE t SET n = n + 1 RETURNING txid_current(), pg_current_snapshot()");
            least = Math.min(least, shop.measure(List.of(pipeline, List.of("COMMIT"))).counted());
        }
        return least;
    }
}

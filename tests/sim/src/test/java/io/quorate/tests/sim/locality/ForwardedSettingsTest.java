package io.quorate.tests.sim.locality;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tests.sim.locality.Shop.Placement;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The node that runs a forwarded statement plans it under the settings of the client's session.
class ForwardedSettingsTest {
    /// A lookup returns the items in the order of their ranks, and a scan in that of their ids.
    @Test
    void aForwardedJoinFollowsTheSettings() {
        String join =
                "SELECT string_agg(i.id::text, ' ') FROM box b JOIN item i ON i.shelf = b.shelf WHERE b.id = 1";
        try (Shop shop = Shop.empty(Placement.FAR)) {
            shop.ask("CREATE TABLE item (id int PRIMARY KEY, shelf int, rank int)");
            shop.ask("CREATE INDEX ON item (shelf, rank)");
            shop.ask("INSERT INTO item SELECT g, g / 2, -g FROM generate_series(1, 100) g");
            shop.ask("CREATE TABLE box (id int PRIMARY KEY, shelf int)");
            shop.ask("INSERT INTO box VALUES (1, 1)");
            shop.ask("ANALYZE item, box");

            assertThat(forwarded(shop, join)).containsExactly("3 2");
            shop.ask("SET enable_nestloop = off");
            assertThat(forwarded(shop, join)).containsExactly("2 3");
            shop.ask("RESET ALL");
            assertThat(forwarded(shop, join)).containsExactly("3 2");
        }
    }

    private static List<String> forwarded(Shop shop, String query) {
        long before = shop.counter("quorate_sql_forwarded_total");
        List<String> rows = shop.ask(query);
        assertThat(shop.counter("quorate_sql_forwarded_total")).isEqualTo(before + 1);
        return rows;
    }
}

package io.quorate.tests.sim.locality;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tests.sim.locality.Shop.Placement;
import java.util.List;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;

/// Cascades and recursive queries make requests by level, not by row. The counts include those that a node serves for itself.
class LevelRequestsTest {
    /// Three levels: 150 roots, each with one child and one grandchild.
    private static final String FILL =
            "INSERT INTO tree SELECT i, CASE WHEN i > 150 THEN i - 150 END, i FROM generate_series(1, 450) i";

    private static final String TREE = "CREATE TABLE tree (id int PRIMARY KEY, up int, code int);";
    private static final String INDEXED = TREE + "CREATE INDEX ON tree (up);";
    private static final String UNIQUE = INDEXED + "ALTER TABLE tree ADD UNIQUE (code);";
    private static final String COMPUTED = TREE + "CREATE INDEX ON tree (abs(up));";
    private static final String PARTITIONED =
            "CREATE TABLE tree (id int PRIMARY KEY, up int, code int) PARTITION BY RANGE (id);"
                    + "CREATE TABLE low PARTITION OF tree FOR VALUES FROM (0) TO (200);"
                    + "CREATE TABLE high PARTITION OF tree DEFAULT;";
    private static final String TRIGGERS =
            "CREATE TRIGGER early BEFORE DELETE ON tree FOR EACH ROW EXECUTE FUNCTION idle();"
                    + "CREATE TRIGGER late AFTER DELETE OR UPDATE ON tree FOR EACH ROW EXECUTE FUNCTION idle();";
    private static final String KEY = "ALTER TABLE tree ADD FOREIGN KEY (up) REFERENCES tree ";
    private static final String CASCADE = KEY + "ON DELETE CASCADE";
    private static final String DELETE = "DELETE FROM tree WHERE id <= 150";
    private static final String RENUMBER = "UPDATE tree SET id = -id WHERE id <= 150";

    /// @param left the number of rows afterwards, and of those that still have their parent's first key
    private record Change(String schema, String statement, String left) {}

    private static final List<Change> CHANGES =
            List.of(
                    new Change(PARTITIONED + "CREATE INDEX ON tree (up);" + CASCADE, DELETE, "0|0"),
                    new Change(TREE + CASCADE, DELETE, "0|0"),
                    new Change(UNIQUE + TRIGGERS + CASCADE, DELETE, "0|0"),
                    new Change(UNIQUE + KEY + "(code) ON DELETE CASCADE", DELETE, "0|0"),
                    new Change(TREE + "CREATE UNIQUE INDEX ON tree (up);" + CASCADE, DELETE, "0|0"),
                    new Change(PARTITIONED + CASCADE, DELETE, "0|0"),
                    new Change(INDEXED + CASCADE, DELETE, "0|0"),
                    new Change(COMPUTED + CASCADE, DELETE, "0|0"),
                    new Change(COMPUTED + TRIGGERS + KEY + "ON DELETE SET NULL", DELETE, "300|150"),
                    new Change(
                            PARTITIONED + "CREATE INDEX ON tree (code) WHERE code > 200;" + CASCADE,
                            DELETE,
                            "0|0"),
                    new Change(TREE + TRIGGERS + KEY + "ON DELETE SET NULL", DELETE, "300|150"),
                    new Change(INDEXED + KEY + "ON UPDATE SET DEFAULT", RENUMBER, "450|150"),
                    new Change(INDEXED + TRIGGERS + KEY + "ON UPDATE CASCADE", RENUMBER, "450|150"),
                    new Change(
                            TREE + KEY + "ON DELETE RESTRICT",
                            "DELETE FROM tree WHERE id > 300",
                            "300|150"),
                    new Change(TREE + KEY + "INITIALLY DEFERRED", "DELETE FROM tree", "0|0"),
                    new Change(TREE + CASCADE + ";" + KEY, DELETE, "0|0"),
                    new Change(
                            TREE + "ALTER TABLE tree ADD UNIQUE (code) DEFERRABLE",
                            "UPDATE tree SET code = code + 1",
                            "450|300"));

    private static final String ROOTS =
            "WITH RECURSIVE r AS (SELECT id FROM tree WHERE id <= 150 UNION ALL ";

    /// Each counts 450 rows.
    private static final List<String> QUERIES =
            List.of(
                    "SELECT t.code FROM r JOIN tree t ON t.up = r.id) SELECT count(*) FROM r",
                    "SELECT t.id FROM r JOIN tree t ON t.code = r.id + 150) SELECT count(*) FROM r",
                    "SELECT t.code FROM r, LATERAL (SELECT code FROM tree WHERE up = r.id ORDER BY id LIMIT 2) t) SELECT count(*) FROM r",
                    "SELECT (SELECT code FROM tree WHERE up = r.id) FROM r WHERE id <= 300) SELECT count(*) FROM r",
                    "SELECT id + 150 FROM r WHERE id <= 300) SELECT count((SELECT code FROM tree WHERE id = r.id)) FROM r");

    @Test
    void underOneLeader() {
        requireBudgets(Placement.NEAR, CHANGES, 25, 40);
    }

    @Test
    void underSeveralLeaders() {
        requireBudgets(Placement.SCATTERED, CHANGES.subList(0, 3), 60, 60);
    }

    @Test
    void parentsWithManyChildren() {
        SoftAssertions softly = new SoftAssertions();
        try (Shop shop = Shop.withoutCollector(Placement.NEAR)) {
            shop.ask("CREATE TABLE parent (id int PRIMARY KEY)");
            shop.ask("INSERT INTO parent SELECT generate_series(1, 50)");
            for (String key : List.of("PRIMARY KEY (up, id)", "UNIQUE (up, id)")) {
                shop.ask(
                        "CREATE TABLE tree (id int, up int REFERENCES parent ON DELETE CASCADE, "
                                + key
                                + ")");
                shop.ask(
                        "INSERT INTO tree SELECT 1000 * id + i, id FROM parent, generate_series(1, 63 + id) i");
                shop.ask("ANALYZE");
                softly.assertThat(requestsOf(new Change(key, "DELETE FROM parent", "0|0"), shop))
                        .as(key)
                        .isLessThanOrEqualTo(30);
                shop.ask("DROP TABLE tree");
            }
        }
        softly.assertAll();
    }

    @Test
    void childrenWithAnExpressionIndex() {
        try (Shop shop = Shop.withoutCollector(Placement.NEAR)) {
            create(shop, COMPUTED + CASCADE, Placement.NEAR);
            shop.ask("UPDATE tree SET up = 1 WHERE id > 1");

            assertThat(
                            requestsOf(
                                    new Change(COMPUTED, "DELETE FROM tree WHERE id = 1", "0|0"),
                                    shop))
                    .isLessThanOrEqualTo(25);
        }
    }

    private static void requireBudgets(
            Placement placement, List<Change> changes, long changeBudget, long queryBudget) {
        SoftAssertions softly = new SoftAssertions();
        try (Shop shop = Shop.withoutCollector(placement)) {
            create(shop, INDEXED, placement);
            for (String query : QUERIES) {
                long before = shop.regionRequests();
                assertThat(shop.ask(ROOTS + query)).as(query).containsExactly("450");
                softly.assertThat(shop.regionRequests() - before)
                        .as(query)
                        .isLessThanOrEqualTo(queryBudget);
            }
            shop.ask(
                    "CREATE FUNCTION idle() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN OLD; END'");
            for (Change change : changes) {
                shop.ask("DROP TABLE tree");
                create(shop, change.schema(), placement);
                for (String mode : List.of("optimistic", "pessimistic")) {
                    shop.ask("SET transaction_mode = " + mode);
                    softly.assertThat(requestsOf(change, shop))
                            .as("%s %s", mode, change)
                            .isLessThanOrEqualTo(changeBudget);
                }
            }
        }
        softly.assertAll();
    }

    private static long requestsOf(Change change, Shop shop) {
        shop.ask("BEGIN");
        long before = shop.regionRequests();
        shop.ask(change.statement());
        shop.ask("SET CONSTRAINTS ALL IMMEDIATE");
        long requests = shop.regionRequests() - before;
        assertThat(shop.ask("SELECT count(*), count(*) FILTER (WHERE up > 0) FROM tree"))
                .as("%s", change)
                .containsExactly(change.left());
        shop.ask("ROLLBACK");
        return requests;
    }

    private static void create(Shop shop, String schema, Placement placement) {
        schema.replace(';', '\n').lines().forEach(shop::ask);
        shop.ask(FILL);
        if (placement == Placement.SCATTERED) {
            shop.place(
                    schema.startsWith(PARTITIONED) ? List.of("low", "high") : List.of("tree"),
                    placement);
        }
    }
}

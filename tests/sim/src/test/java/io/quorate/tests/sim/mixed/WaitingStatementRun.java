package io.quorate.tests.sim.mixed;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;

/// READ COMMITTED statements wait for a row and sum up a cart in another table, whose rows and schema change meanwhile.
/// Every commit keeps the sum of each cart, so a statement that reads one state can only find that sum.
final class WaitingStatementRun {
    private static final Duration LENGTH = Duration.ofSeconds(20);
    private static final Migrations ITEM = new Migrations("item", "cart", "price");
    private static final int CARTS = 2;
    private static final int ITEMS = 4;
    private static final int PRICE = 25;

    private int lastId = CARTS * ITEMS;
    private int checked;

    private WaitingStatementRun() {}

    static void run(Clients clients) {
        clients.alone(sql ->
                sql.run(
                        "BEGIN; "
                                + ITEM.create()
                                + "; INSERT INTO item SELECT n, n %% %d, %d FROM generate_series(1, %d) n"
                                        .formatted(CARTS, PRICE, CARTS * ITEMS)
                                + "; CREATE TABLE total (id int PRIMARY KEY, amount bigint)"
                                + "; INSERT INTO total VALUES (0, 0), (1, 0); COMMIT"));
        clients.maybeSetReference("item", "total");
        clients.maybeSpread("item", CARTS * ITEMS);
        clients.maybeSpread("total", 1);
        WaitingStatementRun run = new WaitingStatementRun();
        boolean hasFaults = clients.maybeStartFaults(LENGTH);
        clients.start(1, ITEM::runOne);
        clients.start(1, run::replaceItem);
        clients.start(2, WaitingStatementRun::holdTotal);
        clients.start(4, run::sum);
        clients.runFor(LENGTH);
        clients.alone(sql -> assertThat(sql.run("ADMIN CHECK TABLE item")).isEmpty());
        assertThat(hasFaults || run.checked > 0).as("a sum is checked").isTrue();
    }

    /// Gives an item a new key, and so new index entries.
    private void replaceItem(Connection sql) {
        sql.run(
                "UPDATE item SET id = %d WHERE id = (SELECT min(id) FROM item)"
                        .formatted(++lastId));
        sql.pause(200);
    }

    private static void holdTotal(Connection sql) {
        sql.run("BEGIN; UPDATE total SET amount = 0 WHERE id = " + sql.random.nextInt(2));
        sql.pause(2_500);
        sql.run(sql.random.chance(0.8) ? "COMMIT" : "ROLLBACK");
    }

    private void sum(Connection sql) {
        boolean inBlock = sql.random.chance(0.8);
        if (inBlock) {
            sql.run(sql.oneOf("BEGIN", "BEGIN; SELECT amount FROM total WHERE id = 0"));
        }
        String statement =
                sql.oneOf(
                                "UPDATE total SET amount = $sum WHERE id = $id RETURNING amount",
                                "UPDATE total SET amount = $sum WHERE id = $id RETURNING amount",
                                "UPDATE total SET amount = 0 WHERE id = $id RETURNING $sum",
                                "UPDATE total SET amount = s FROM $sum AS q (s) WHERE id = $id RETURNING amount",
                                "INSERT INTO total VALUES ($id, 0) ON CONFLICT (id) DO UPDATE SET amount = $sum RETURNING amount",
                                "SELECT $sum FROM total WHERE id = $id FOR UPDATE")
                        .replace(
                                "$sum",
                                "(SELECT sum(price)::bigint FROM item WHERE cart = %d)"
                                        .formatted(sql.random.nextInt(CARTS)))
                        .replace("$id", String.valueOf(sql.random.nextInt(2)));
        assertThat(sql.run(statement))
                .as("a sum that was never true: %s", sql)
                .containsExactly(String.valueOf(ITEMS * PRICE));
        checked++;
        if (inBlock) {
            sql.run("COMMIT");
        }
    }
}

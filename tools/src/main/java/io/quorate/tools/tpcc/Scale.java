package io.quorate.tools.tpcc;

import java.sql.ResultSet;
import java.sql.SQLException;

/// The size of the database.
///
/// @param customers per district; also the number of its initial orders
public record Scale(int warehouses, int items, int customers) {
    static final int DISTRICTS = 10;

    private static final int ITEMS = 100_000;
    private static final int CUSTOMERS = 3_000;
    private static final int LAST_NAMES = 1_000;
    private static final int SHRINK_MAX = 300;

    /// @param shrink divides the specification's numbers of items and customers
    public static Scale of(int warehouses, int shrink) {
        if (warehouses < 1) {
            throw new IllegalArgumentException("--warehouses is 1 or more, not " + warehouses);
        }
        if (shrink < 1 || shrink > SHRINK_MAX) {
            throw new IllegalArgumentException(
                    "--shrink is 1 to %d, not %d".formatted(SHRINK_MAX, shrink));
        }
        return new Scale(warehouses, ITEMS / shrink, CUSTOMERS / shrink);
    }

    /// The scale that was loaded.
    static Scale read(Session session) throws SQLException {
        if (session.row("SELECT to_regclass('tpcc_warehouse') IS NULL").getBoolean(1)) {
            throw new IllegalStateException("the tables are missing; run `quorate tpcc load`");
        }
        ResultSet row =
                session.row(
                        """
                        SELECT (SELECT max(w_id) FROM tpcc_warehouse), (SELECT max(i_id) FROM tpcc_item),
                               (SELECT max(c_id) FROM tpcc_customer WHERE c_w_id = 1 AND c_d_id = 1)\
                        """);
        Scale scale = new Scale(row.getInt(1), row.getInt(2), row.getInt(3));
        if (scale.warehouses == 0 || scale.items == 0 || scale.customers == 0) {
            throw new IllegalStateException("the tables are incomplete; run `quorate tpcc load`");
        }
        return scale;
    }

    /// How many last names there are. Every district has each of them.
    int lastNames() {
        return Math.min(LAST_NAMES, customers);
    }

    /// How many of a district's initial orders are delivered: the first 70 %.
    int deliveredOrders() {
        return customers * 7 / 10;
    }
}

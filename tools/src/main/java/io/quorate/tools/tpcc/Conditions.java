package io.quorate.tools.tpcc;

import io.quorate.tools.CommandSessions;
import java.io.PrintWriter;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.StringJoiner;

/// The specification's twelve consistency conditions, in its order. They hold in every snapshot, also during a run.
public final class Conditions {
    private static final int EXAMPLES = 3;

    private static final String LINES_BY_ORDER =
            """
            (SELECT ol_w_id, ol_d_id, ol_o_id, count(*) AS lines, count(ol_delivery_d) AS delivered
             FROM tpcc_order_line GROUP BY 1, 2, 3) l\
            """;
    private static final String BILLED_CUSTOMERS =
            """
            tpcc_customer LEFT JOIN
                (SELECT o_w_id, o_d_id, o_c_id, sum(ol_amount) AS billed
                 FROM tpcc_order JOIN tpcc_order_line ON ol_w_id = o_w_id AND ol_d_id = o_d_id AND ol_o_id = o_id
                 WHERE ol_delivery_d IS NOT NULL GROUP BY 1, 2, 3) b
            ON o_w_id = c_w_id AND o_d_id = c_d_id AND o_c_id = c_id\
            """;

    /// @param violations a query for the keys of the rows that break it
    private record Condition(String text, String violations) {}

    private Conditions() {}

    /// Prints a line for each condition, with some keys that break it, and returns whether all hold.
    public static boolean check(String url, PrintWriter out) throws SQLException {
        return check(CommandSessions.openForWorkload(url), out);
    }

    /// As the other, on a connection that it closes.
    public static boolean check(Connection connection, PrintWriter out) throws SQLException {
        boolean allHold = true;
        try (Session session = new Session(connection)) {
            session.change(0, "SET TRANSACTION ISOLATION LEVEL REPEATABLE READ, READ ONLY");
            int number = 1;
            for (Condition condition : all(Scale.read(session))) {
                String keys = keys(session.rows(condition.violations()));
                allHold &= keys.isEmpty();
                out.printf(
                        "%2d %-70s %s%n",
                        number++,
                        condition.text(),
                        keys.isEmpty() ? "holds" : "VIOLATED at " + keys);
                out.flush();
            }
            session.commit();
        }
        return allHold;
    }

    private static String keys(ResultSet rows) throws SQLException {
        StringJoiner keys = new StringJoiner(" ");
        for (int found = 0; rows.next(); found++) {
            if (found == EXAMPLES) {
                return keys + " and more";
            }
            StringJoiner key = new StringJoiner(", ", "(", ")");
            for (int column = 1; column <= rows.getMetaData().getColumnCount(); column++) {
                key.add(rows.getString(column));
            }
            keys.add(key.toString());
        }
        return keys.toString();
    }

    private static List<Condition> all(Scale scale) {
        return List.of(
                new Condition(
                        "a warehouse's takings are the sum of its districts'",
                        """
                        SELECT w_id FROM tpcc_warehouse
                        LEFT JOIN (SELECT d_w_id, sum(d_ytd) AS paid FROM tpcc_district GROUP BY 1) d ON d_w_id = w_id
                        WHERE w_ytd IS DISTINCT FROM paid\
                        """),
                new Condition(
                        "a district's next order id follows its last order and open order",
                        """
                        SELECT d_w_id, d_id FROM tpcc_district
                        LEFT JOIN (SELECT o_w_id, o_d_id, max(o_id) AS last_order FROM tpcc_order GROUP BY 1, 2) o
                            ON o_w_id = d_w_id AND o_d_id = d_id
                        LEFT JOIN (SELECT no_w_id, no_d_id, max(no_o_id) AS last_open FROM tpcc_new_order GROUP BY 1, 2) n
                            ON no_w_id = d_w_id AND no_d_id = d_id
                        WHERE d_next_o_id - 1 IS DISTINCT FROM last_order OR d_next_o_id - 1 <> last_open\
                        """),
                new Condition(
                        "a district's open orders have consecutive ids",
                        """
                        SELECT no_w_id, no_d_id FROM tpcc_new_order
                        GROUP BY 1, 2 HAVING max(no_o_id) - min(no_o_id) + 1 <> count(*)\
                        """),
                new Condition(
                        "a district has as many order lines as its orders say",
                        """
                        SELECT o_w_id, o_d_id
                        FROM (SELECT o_w_id, o_d_id, sum(o_ol_cnt) AS declared FROM tpcc_order GROUP BY 1, 2) o
                        LEFT JOIN (SELECT ol_w_id, ol_d_id, count(*) AS lines FROM tpcc_order_line GROUP BY 1, 2) l
                            ON ol_w_id = o_w_id AND ol_d_id = o_d_id
                        WHERE declared IS DISTINCT FROM lines\
                        """),
                new Condition(
                        "an order is open exactly if it has no carrier",
                        """
                        SELECT o_w_id, o_d_id, o_id FROM tpcc_order
                        LEFT JOIN tpcc_new_order ON no_w_id = o_w_id AND no_d_id = o_d_id AND no_o_id = o_id
                        WHERE (o_carrier_id IS NULL) = (no_o_id IS NULL)\
                        """),
                new Condition(
                        "an order has as many lines as it says",
                        """
                        SELECT o_w_id, o_d_id, o_id FROM tpcc_order
                        LEFT JOIN %s ON ol_w_id = o_w_id AND ol_d_id = o_d_id AND ol_o_id = o_id
                        WHERE o_ol_cnt IS DISTINCT FROM lines\
                        """
                                .formatted(LINES_BY_ORDER)),
                new Condition(
                        "an order's lines are delivered exactly if it has a carrier",
                        """
                        SELECT o_w_id, o_d_id, o_id FROM tpcc_order
                        JOIN %s ON ol_w_id = o_w_id AND ol_d_id = o_d_id AND ol_o_id = o_id
                        WHERE delivered <> CASE WHEN o_carrier_id IS NULL THEN 0 ELSE lines END\
                        """
                                .formatted(LINES_BY_ORDER)),
                new Condition(
                        "a warehouse's takings are the sum of its history",
                        """
                        SELECT w_id FROM tpcc_warehouse
                        LEFT JOIN (SELECT h_w_id, sum(h_amount) AS paid FROM tpcc_history GROUP BY 1) h ON h_w_id = w_id
                        WHERE w_ytd IS DISTINCT FROM paid\
                        """),
                new Condition(
                        "a district's takings are the sum of its history",
                        """
                        SELECT d_w_id, d_id FROM tpcc_district
                        LEFT JOIN (SELECT h_w_id, h_d_id, sum(h_amount) AS paid FROM tpcc_history GROUP BY 1, 2) h
                            ON h_w_id = d_w_id AND h_d_id = d_id
                        WHERE d_ytd IS DISTINCT FROM paid\
                        """),
                new Condition(
                        "a customer's balance is deliveries less the payments in the history",
                        """
                        SELECT c_w_id, c_d_id, c_id FROM %s
                        LEFT JOIN (SELECT h_c_w_id, h_c_d_id, h_c_id, sum(h_amount) AS paid FROM tpcc_history GROUP BY 1, 2, 3) h
                            ON h_c_w_id = c_w_id AND h_c_d_id = c_d_id AND h_c_id = c_id
                        WHERE c_balance IS DISTINCT FROM coalesce(billed, 0) - paid\
                        """
                                .formatted(BILLED_CUSTOMERS)),
                // The specification states this one for the initial data. Counting deliveries
                // extends it to any time.
                new Condition(
                        "a district's closed orders are the initial ones and its deliveries",
                        """
                        SELECT o_w_id, o_d_id FROM (SELECT o_w_id, o_d_id, count(*) AS orders FROM tpcc_order GROUP BY 1, 2) o
                        LEFT JOIN (SELECT no_w_id, no_d_id, count(*) AS open_orders FROM tpcc_new_order GROUP BY 1, 2) n
                            ON no_w_id = o_w_id AND no_d_id = o_d_id
                        LEFT JOIN (SELECT c_w_id, c_d_id, sum(c_delivery_cnt) AS deliveries FROM tpcc_customer GROUP BY 1, 2) c
                            ON c_w_id = o_w_id AND c_d_id = o_d_id
                        WHERE orders - coalesce(open_orders, 0) IS DISTINCT FROM deliveries + %d\
                        """
                                .formatted(scale.deliveredOrders())),
                new Condition(
                        "a customer's balance and payments add up to the deliveries",
                        """
                        SELECT c_w_id, c_d_id, c_id FROM %s
                        WHERE c_balance + c_ytd_payment <> coalesce(billed, 0)\
                        """
                                .formatted(BILLED_CUSTOMERS)));
    }
}

package io.quorate.tools.tpcc;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Optional;

/// Reads a customer's latest order.
record OrderStatus(CustomerChoice customer) implements Transaction {
    private static final String READ_CUSTOMER =
            "SELECT c_balance, c_first, c_middle, c_last FROM tpcc_customer WHERE c_w_id = ? AND c_d_id = ? AND c_id = ?";
    private static final String LATEST_ORDER =
            """
            SELECT o_id, o_ol_cnt, o_entry_d, o_carrier_id FROM tpcc_order
            WHERE o_w_id = ? AND o_d_id = ? AND o_c_id = ? ORDER BY o_id DESC LIMIT 1\
            """;
    private static final String READ_LINES =
            """
            SELECT ol_i_id, ol_supply_w_id, ol_quantity, ol_amount, ol_delivery_d FROM tpcc_order_line
            WHERE ol_w_id = ? AND ol_d_id = ? AND ol_o_id = ?\
            """;

    static OrderStatus draw(RandomValues random, int warehouse) {
        return new OrderStatus(CustomerChoice.draw(random, warehouse, random.district()));
    }

    @Override
    public Optional<PlacedOrder> run(Session session) throws SQLException {
        int id = customer.resolve(session);
        session.row(READ_CUSTOMER, customer.warehouse(), customer.district(), id);
        ResultSet order = session.row(LATEST_ORDER, customer.warehouse(), customer.district(), id);
        Object[] key = {customer.warehouse(), customer.district(), order.getInt(1)};
        ResultSet lines = session.rows(READ_LINES, key);
        int count = 0;
        while (lines.next()) {
            count++;
        }
        Session.expectRows(order.getInt(2), count, READ_LINES, key);
        session.commit();
        return Optional.empty();
    }
}

package io.quorate.tools.tpcc;

import java.math.BigDecimal;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Optional;

/// Delivers the oldest open order of each district of a warehouse, in one database transaction.
record Delivery(int warehouse, int carrier) implements Transaction {
    private static final String LOCK_OLDEST =
            "SELECT no_o_id FROM tpcc_new_order WHERE no_w_id = ? AND no_d_id = ? ORDER BY no_o_id LIMIT 1 FOR UPDATE";
    private static final String DELETE_NEW_ORDER =
            "DELETE FROM tpcc_new_order WHERE no_w_id = ? AND no_d_id = ? AND no_o_id = ?";
    private static final String SET_CARRIER =
            """
            UPDATE tpcc_order SET o_carrier_id = ? WHERE o_w_id = ? AND o_d_id = ? AND o_id = ?
            RETURNING o_c_id, o_ol_cnt\
            """;
    private static final String DELIVER_LINES =
            "UPDATE tpcc_order_line SET ol_delivery_d = localtimestamp WHERE ol_w_id = ? AND ol_d_id = ? AND ol_o_id = ?";
    private static final String SUM_LINES =
            "SELECT sum(ol_amount) FROM tpcc_order_line WHERE ol_w_id = ? AND ol_d_id = ? AND ol_o_id = ?";
    private static final String BILL_CUSTOMER =
            """
            UPDATE tpcc_customer SET c_balance = c_balance + ?, c_delivery_cnt = c_delivery_cnt + 1
            WHERE c_w_id = ? AND c_d_id = ? AND c_id = ?\
            """;

    static Delivery draw(RandomValues random, int warehouse) {
        return new Delivery(warehouse, random.between(1, 10));
    }

    @Override
    public Optional<PlacedOrder> run(Session session) throws SQLException {
        for (int district = 1; district <= Scale.DISTRICTS; district++) {
            ResultSet oldest = session.rows(LOCK_OLDEST, warehouse, district);
            if (oldest.next()) {
                deliver(session, district, oldest.getInt(1));
            }
        }
        session.commit();
        return Optional.empty();
    }

    private void deliver(Session session, int district, int order) throws SQLException {
        session.change(1, DELETE_NEW_ORDER, warehouse, district, order);
        ResultSet header = session.row(SET_CARRIER, carrier, warehouse, district, order);
        session.change(header.getInt(2), DELIVER_LINES, warehouse, district, order);
        BigDecimal amount = session.row(SUM_LINES, warehouse, district, order).getBigDecimal(1);
        session.change(1, BILL_CUSTOMER, amount, warehouse, district, header.getInt(1));
    }
}

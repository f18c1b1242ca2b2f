package io.quorate.tools.tpcc;

import java.sql.SQLException;
import java.util.Optional;

/// Counts the items of a district's latest orders whose stock is below a threshold.
record StockLevel(int warehouse, int district, int threshold) implements Transaction {
    private static final int ORDERS = 20;

    private static final String NEXT_ORDER =
            "SELECT d_next_o_id FROM tpcc_district WHERE d_w_id = ? AND d_id = ?";
    private static final String COUNT_LOW =
            """
            SELECT count(DISTINCT s_i_id) FROM tpcc_order_line JOIN tpcc_stock ON s_w_id = ol_w_id AND s_i_id = ol_i_id
            WHERE ol_w_id = ? AND ol_d_id = ? AND ol_o_id >= ? AND ol_o_id < ? AND s_quantity < ?\
            """;

    static StockLevel draw(RandomValues random, int warehouse, int district) {
        return new StockLevel(warehouse, district, random.between(10, 20));
    }

    @Override
    public Optional<PlacedOrder> run(Session session) throws SQLException {
        int next = session.row(NEXT_ORDER, warehouse, district).getInt(1);
        session.row(COUNT_LOW, warehouse, district, next - ORDERS, next, threshold);
        session.commit();
        return Optional.empty();
    }
}

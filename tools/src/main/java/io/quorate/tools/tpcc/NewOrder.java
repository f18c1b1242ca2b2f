package io.quorate.tools.tpcc;

import java.math.BigDecimal;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Enters an order and takes its items from stock. One order in a hundred ends with an unknown item and is rolled back.
///
/// @param lines in the order of their stock keys, so that two orders cannot deadlock
record NewOrder(int warehouse, int district, int customer, List<Line> lines)
        implements Transaction {
    private static final int UNKNOWN_ITEM = Integer.MAX_VALUE;
    private static final int STOCK_MIN = 10;
    private static final int RESTOCK = 91;

    private static final String READ_CUSTOMER =
            """
            SELECT c_discount, c_last, c_credit, w_tax FROM tpcc_customer JOIN tpcc_warehouse ON w_id = c_w_id
            WHERE c_w_id = ? AND c_d_id = ? AND c_id = ?\
            """;
    private static final String NEXT_ORDER =
            """
            UPDATE tpcc_district SET d_next_o_id = d_next_o_id + 1 WHERE d_w_id = ? AND d_id = ?
            RETURNING d_next_o_id - 1, d_tax\
            """;
    private static final String INSERT_ORDER =
            "INSERT INTO tpcc_order VALUES (?, ?, ?, ?, localtimestamp, NULL, ?, ?)";
    private static final String INSERT_NEW_ORDER = "INSERT INTO tpcc_new_order VALUES (?, ?, ?)";
    private static final String READ_ITEM =
            "SELECT i_price, i_name, i_data FROM tpcc_item WHERE i_id = ?";
    private static final String LOCK_STOCK =
            """
            SELECT s_quantity, s_dist_01, s_dist_02, s_dist_03, s_dist_04, s_dist_05, s_dist_06, s_dist_07, s_dist_08,
                   s_dist_09, s_dist_10, s_data
            FROM tpcc_stock WHERE s_w_id = ? AND s_i_id = ? FOR UPDATE\
            """;
    private static final String UPDATE_STOCK =
            """
            UPDATE tpcc_stock
            SET s_quantity = ?, s_ytd = s_ytd + ?, s_order_cnt = s_order_cnt + 1, s_remote_cnt = s_remote_cnt + ?
            WHERE s_w_id = ? AND s_i_id = ?\
            """;
    private static final String INSERT_LINE =
            "INSERT INTO tpcc_order_line VALUES (?, ?, ?, ?, ?, ?, NULL, ?, ?, ?)";

    record Line(int supplier, int item, int quantity) {}

    static NewOrder draw(RandomValues random, int warehouse) {
        List<Line> lines = new ArrayList<>();
        for (int left = random.between(5, 15); left > 0; left--) {
            lines.add(
                    new Line(random.warehouse(warehouse, 1), random.item(), random.between(1, 10)));
        }
        lines.sort(Comparator.comparingInt(Line::supplier).thenComparingInt(Line::item));
        if (random.percent(1)) {
            lines.set(lines.size() - 1, new Line(warehouse, UNKNOWN_ITEM, 1));
        }
        return new NewOrder(warehouse, random.district(), random.customer(), lines);
    }

    @Override
    public Optional<PlacedOrder> run(Session session) throws SQLException {
        session.row(READ_CUSTOMER, warehouse, district, customer);
        int order = session.row(NEXT_ORDER, warehouse, district).getInt(1);
        boolean allLocal = lines.stream().allMatch(line -> line.supplier() == warehouse);
        session.change(
                1,
                INSERT_ORDER,
                warehouse,
                district,
                order,
                customer,
                lines.size(),
                allLocal ? 1 : 0);
        session.change(1, INSERT_NEW_ORDER, warehouse, district, order);
        List<Object[]> rows = new ArrayList<>();
        for (Line line : lines) {
            ResultSet item = session.rows(READ_ITEM, line.item());
            boolean found = item.next();
            Session.expectRows(
                    line.item() == UNKNOWN_ITEM ? 0 : 1, found ? 1 : 0, READ_ITEM, line.item());
            if (!found) {
                session.rollback();
                return Optional.empty();
            }
            BigDecimal amount = item.getBigDecimal(1).multiply(BigDecimal.valueOf(line.quantity()));
            String districtInfo = takeFromStock(session, line);
            rows.add(
                    new Object[] {
                        warehouse,
                        district,
                        order,
                        rows.size() + 1,
                        line.item(),
                        line.supplier(),
                        line.quantity(),
                        amount,
                        districtInfo
                    });
        }
        session.batch(INSERT_LINE, rows);
        session.commit();
        return Optional.of(new PlacedOrder(warehouse, district, order, customer, lines.size()));
    }

    /// Returns the stock's information for this district.
    private String takeFromStock(Session session, Line line) throws SQLException {
        ResultSet stock = session.row(LOCK_STOCK, line.supplier(), line.item());
        int left = stock.getInt(1) - line.quantity();
        session.change(
                1,
                UPDATE_STOCK,
                left < STOCK_MIN ? left + RESTOCK : left,
                line.quantity(),
                line.supplier() == warehouse ? 0 : 1,
                line.supplier(),
                line.item());
        return stock.getString(1 + district);
    }
}

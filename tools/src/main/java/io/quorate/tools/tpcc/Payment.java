package io.quorate.tools.tpcc;

import java.math.BigDecimal;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Optional;

/// Books a customer's payment. 15 % of the customers belong to another warehouse.
record Payment(int warehouse, int district, CustomerChoice customer, BigDecimal amount)
        implements Transaction {
    private static final String PAY_WAREHOUSE =
            """
            UPDATE tpcc_warehouse SET w_ytd = w_ytd + ? WHERE w_id = ?
            RETURNING w_name, w_street_1, w_street_2, w_city, w_state, w_zip\
            """;
    private static final String PAY_DISTRICT =
            """
            UPDATE tpcc_district SET d_ytd = d_ytd + ? WHERE d_w_id = ? AND d_id = ?
            RETURNING d_name, d_street_1, d_street_2, d_city, d_state, d_zip\
            """;
    private static final String CHARGE_CUSTOMER =
            """
            UPDATE tpcc_customer
            SET c_balance = c_balance - ?, c_ytd_payment = c_ytd_payment + ?, c_payment_cnt = c_payment_cnt + 1
            WHERE c_w_id = ? AND c_d_id = ? AND c_id = ?
            RETURNING c_credit, c_first, c_middle, c_last, c_street_1, c_street_2, c_city, c_state, c_zip, c_phone,
                      c_since, c_credit_lim, c_discount, c_balance\
            """;
    private static final String NOTE_BAD_CREDIT =
            """
            UPDATE tpcc_customer SET c_data = left(? || c_data, 500) WHERE c_w_id = ? AND c_d_id = ? AND c_id = ?
            RETURNING left(c_data, 200)\
            """;
    private static final String INSERT_HISTORY =
            "INSERT INTO tpcc_history VALUES (?, ?, ?, ?, ?, localtimestamp, ?, ?)";

    static Payment draw(RandomValues random, int warehouse) {
        int district = random.district();
        int home = random.warehouse(warehouse, 15);
        CustomerChoice customer =
                CustomerChoice.draw(random, home, home == warehouse ? district : random.district());
        return new Payment(warehouse, district, customer, random.decimal(100, 500_000, 2));
    }

    @Override
    public Optional<PlacedOrder> run(Session session) throws SQLException {
        String warehouseName = session.row(PAY_WAREHOUSE, amount, warehouse).getString(1);
        String districtName = session.row(PAY_DISTRICT, amount, warehouse, district).getString(1);
        int id = customer.resolve(session);
        ResultSet charged =
                session.row(
                        CHARGE_CUSTOMER,
                        amount,
                        amount,
                        customer.warehouse(),
                        customer.district(),
                        id);
        if (charged.getString(1).equals("BC")) {
            String note =
                    "%d %d %d %d %d %s "
                            .formatted(
                                    id,
                                    customer.district(),
                                    customer.warehouse(),
                                    district,
                                    warehouse,
                                    amount);
            session.row(NOTE_BAD_CREDIT, note, customer.warehouse(), customer.district(), id);
        }
        session.change(
                1,
                INSERT_HISTORY,
                customer.warehouse(),
                customer.district(),
                id,
                warehouse,
                district,
                amount,
                warehouseName + "    " + districtName);
        session.commit();
        return Optional.empty();
    }
}

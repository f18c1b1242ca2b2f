package io.quorate.tools.tpcc;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// How a request names its customer: six times in ten by last name, otherwise by id.
record CustomerChoice(int warehouse, int district, int id, @Nullable String lastName) {
    private static final String BY_NAME =
            "SELECT c_id FROM tpcc_customer WHERE c_w_id = ? AND c_d_id = ? AND c_last = ? ORDER BY c_first";

    static CustomerChoice draw(RandomValues random, int warehouse, int district) {
        return random.percent(60)
                ? new CustomerChoice(warehouse, district, 0, random.requestedLastName())
                : new CustomerChoice(warehouse, district, random.customer(), null);
    }

    /// The customer's id. Of several with the last name, it is the middle one by first name.
    int resolve(Session session) throws SQLException {
        if (lastName == null) {
            return id;
        }
        List<Integer> ids = new ArrayList<>();
        ResultSet rows = session.row(BY_NAME, warehouse, district, lastName);
        do {
            ids.add(rows.getInt(1));
        } while (rows.next());
        return ids.get((ids.size() - 1) / 2);
    }
}

package io.quorate.tools.tpcc;

import io.quorate.tools.CommandSessions;
import java.io.IOException;
import java.io.StringReader;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.UUID;
import java.util.stream.IntStream;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyManager;

/// Creates the tables and fills them by COPY. The rows depend only on the scale, so two servers get the same.
public final class Loader {
    private static final long SEED = 1;
    private static final int BATCH_CHARS = 2 << 20;
    private static final String NULL = "\\N";
    private static final String DATE = "2020-01-01 00:00:00";

    /// What each customer has paid so far.
    private static final int FIRST_PAYMENT = 10;

    /// An unknown parameter, a cluster that is not upgraded yet, and the size limit.
    private static final Set<String> OPTION_REFUSALS = Set.of("22023", "0A000", "54000");

    private final Connection connection;
    private final CopyIn copyIn;
    private final Scale scale;
    private final RandomValues random;

    /// Rows that wait for their COPY, by table.
    private final Map<String, StringBuilder> batches = new LinkedHashMap<>();

    private long rows;

    /// COPY FROM STDIN, for which JDBC has no method.
    public interface CopyIn {
        /// Returns the number of rows.
        long run(String sql, String data) throws SQLException, IOException;
    }

    private Loader(Connection connection, CopyIn copyIn, Scale scale) {
        this.connection = connection;
        this.copyIn = copyIn;
        this.scale = scale;
        this.random = new RandomValues(SEED, scale);
    }

    /// Replaces the tables, and returns the number of rows.
    public static long load(String url, Scale scale) throws SQLException, IOException {
        try (Connection connection = CommandSessions.openForWorkload(url)) {
            CopyManager copies = connection.unwrap(PGConnection.class).getCopyAPI();
            return load(
                    connection, (sql, data) -> copies.copyIn(sql, new StringReader(data)), scale);
        }
    }

    /// As the other, on a connection of any driver, which stays open.
    public static long load(Connection connection, CopyIn copyIn, Scale scale)
            throws SQLException, IOException {
        return new Loader(connection, copyIn, scale).load();
    }

    private long load() throws SQLException, IOException {
        execute(Tables.BEFORE_LOAD);
        for (int item = 1; item <= scale.items(); item++) {
            add(
                    "tpcc_item",
                    item,
                    random.between(1, 10_000),
                    random.letters(14, 24),
                    random.decimal(100, 10_000, 2),
                    random.productData());
        }
        for (int warehouse = 1; warehouse <= scale.warehouses(); warehouse++) {
            addWarehouse(warehouse);
        }
        for (Map.Entry<String, StringBuilder> batch : batches.entrySet()) {
            copy(batch.getKey(), batch.getValue());
        }
        execute(Tables.AFTER_LOAD);
        copyItemsToAllNodes();
        return rows;
    }

    /// The table stays an ordinary one where the server lacks the option, or the items are too many.
    private void copyItemsToAllNodes() throws SQLException {
        try {
            execute(List.of("ALTER TABLE tpcc_item SET (reference = true)"));
        } catch (SQLException refused) {
            if (!OPTION_REFUSALS.contains(String.valueOf(refused.getSQLState()))) {
                throw refused;
            }
        }
    }

    private void addWarehouse(int warehouse) throws SQLException, IOException {
        int paidInDistrict = scale.customers() * FIRST_PAYMENT;
        add(
                "tpcc_warehouse",
                warehouse,
                random.letters(6, 10),
                address(),
                random.decimal(0, 2_000, 4),
                Scale.DISTRICTS * paidInDistrict);
        for (int item = 1; item <= scale.items(); item++) {
            StringJoiner districtInfos = new StringJoiner("\t");
            for (int district = 1; district <= Scale.DISTRICTS; district++) {
                districtInfos.add(random.letters(24, 24));
            }
            add(
                    "tpcc_stock",
                    warehouse,
                    item,
                    random.between(10, 100),
                    districtInfos,
                    0,
                    0,
                    0,
                    random.productData());
        }
        for (int district = 1; district <= Scale.DISTRICTS; district++) {
            add(
                    "tpcc_district",
                    warehouse,
                    district,
                    random.letters(6, 10),
                    address(),
                    random.decimal(0, 2_000, 4),
                    paidInDistrict,
                    scale.customers() + 1);
            addCustomers(warehouse, district);
            addOrders(warehouse, district);
        }
    }

    private void addCustomers(int warehouse, int district) throws SQLException, IOException {
        for (int customer = 1; customer <= scale.customers(); customer++) {
            add(
                    "tpcc_customer",
                    warehouse,
                    district,
                    customer,
                    random.letters(8, 16),
                    "OE",
                    random.lastNameOf(customer),
                    address(),
                    random.digits(16),
                    DATE,
                    random.percent(10) ? "BC" : "GC",
                    50_000,
                    random.decimal(0, 5_000, 4),
                    -FIRST_PAYMENT,
                    FIRST_PAYMENT,
                    1,
                    0,
                    random.letters(300, 500));
            add(
                    "tpcc_history",
                    warehouse,
                    district,
                    customer,
                    warehouse,
                    district,
                    DATE,
                    FIRST_PAYMENT,
                    random.letters(12, 24),
                    new UUID(district, customer));
        }
    }

    /// One order for each customer, in random order.
    private void addOrders(int warehouse, int district) throws SQLException, IOException {
        List<Integer> customers =
                new ArrayList<>(IntStream.rangeClosed(1, scale.customers()).boxed().toList());
        random.shuffle(customers);
        for (int order = 1; order <= customers.size(); order++) {
            boolean delivered = order <= scale.deliveredOrders();
            int lines = random.between(5, 15);
            add(
                    "tpcc_order",
                    warehouse,
                    district,
                    order,
                    customers.get(order - 1),
                    DATE,
                    delivered ? String.valueOf(random.between(1, 10)) : NULL,
                    lines,
                    1);
            if (!delivered) {
                add("tpcc_new_order", warehouse, district, order);
            }
            for (int line = 1; line <= lines; line++) {
                add(
                        "tpcc_order_line",
                        warehouse,
                        district,
                        order,
                        line,
                        random.between(1, scale.items()),
                        warehouse,
                        delivered ? DATE : NULL,
                        5,
                        delivered ? "0" : random.decimal(1, 999_999, 2),
                        random.letters(24, 24));
            }
        }
    }

    /// Five columns.
    private String address() {
        return String.join(
                "\t",
                random.letters(10, 20),
                random.letters(10, 20),
                random.letters(10, 20),
                random.letters(2, 2),
                random.digits(4) + "11111");
    }

    private void add(String table, Object... columns) throws SQLException, IOException {
        StringBuilder batch = batches.computeIfAbsent(table, _ -> new StringBuilder());
        for (int i = 0; i < columns.length; i++) {
            batch.append(columns[i]).append(i + 1 < columns.length ? '\t' : '\n');
        }
        if (batch.length() >= BATCH_CHARS) {
            copy(table, batch);
        }
    }

    private void copy(String table, StringBuilder batch) throws SQLException, IOException {
        rows += copyIn.run("COPY " + table + " FROM STDIN", batch.toString());
        batch.setLength(0);
    }

    private void execute(List<String> statements) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        }
    }
}

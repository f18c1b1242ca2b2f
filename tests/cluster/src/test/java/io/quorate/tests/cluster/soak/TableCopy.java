package io.quorate.tests.cluster.soak;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/// A consumer's copy of the loaded tables, as a hash of each row. It notices a missing, repeated, partial or reordered
/// transaction when that is applied: keys must exist or not, order ids are consecutive, and the takings add up.
final class TableCopy {
    private static final int DISTRICT_YTD = 9;
    private static final int DISTRICT_NEXT_ORDER = 10;
    private static final int WAREHOUSE_YTD = 8;
    private static final int EXAMPLES = 5;

    private final Map<String, Integer> keyColumns = new HashMap<>();

    /// By table and key. Equal rows of a table without a key add up.
    private final Map<String, Long> hashes = new HashMap<>();

    private final Map<String, BigDecimal> takings = new HashMap<>();
    private final Map<String, Integer> nextOrders = new HashMap<>();

    /// @param kind `I`, `U` or `D`
    /// @param values in text form; of a deleted row only the key counts
    record Change(char kind, String table, List<String> values) {}

    private TableCopy() {
        Orders.TABLES.forEach(table -> keyColumns.put(table.name(), table.keyColumns()));
    }

    /// Reads the tables while nobody writes to them.
    static TableCopy read(String url) throws SQLException {
        TableCopy copy = new TableCopy();
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement()) {
            connection.setAutoCommit(false);
            statement.setFetchSize(10_000);
            for (Orders.Table table : Orders.TABLES) {
                try (ResultSet rows = statement.executeQuery("TABLE " + table.name())) {
                    while (rows.next()) {
                        copy.apply(new Change('I', table.name(), values(rows)));
                    }
                }
            }
        }
        return copy;
    }

    /// Applies all changes, and returns what was wrong with them.
    List<String> applyTransaction(List<Change> changes) {
        List<String> wrong = new ArrayList<>();
        for (Change change : changes) {
            if (change.table().equals("tpcc_order") && change.kind() == 'I') {
                Integer next = nextOrders.get(district(change.values()));
                if (!Objects.equals(next, Integer.parseInt(change.values().get(2)) + 1)) {
                    wrong.add(change + " does not precede its district's next order " + next);
                }
            }
            if (!apply(change)) {
                wrong.add(change + " does not follow from the copy");
            }
        }
        BigDecimal difference = takings.values().stream().reduce(BigDecimal.ZERO, BigDecimal::add);
        if (difference.signum() != 0) {
            wrong.add("the takings of warehouses and districts differ by " + difference);
        }
        return wrong;
    }

    void assertEqualTo(TableCopy tables) {
        assertThat(
                        Stream.concat(hashes.keySet().stream(), tables.hashes.keySet().stream())
                                .filter(key ->
                                        !Objects.equals(hashes.get(key), tables.hashes.get(key)))
                                .limit(EXAMPLES))
                .as("some rows that differ")
                .isEmpty();
    }

    int rows() {
        return hashes.size();
    }

    /// Returns whether the change fits the row before it.
    private boolean apply(Change change) {
        List<String> values = change.values();
        int columns = Objects.requireNonNull(keyColumns.get(change.table()));
        if (columns == 0) {
            hashes.merge(change.table() + values, 1L, Long::sum);
            return change.kind() == 'I';
        }
        String key = change.table() + values.subList(0, columns);
        if (change.kind() == 'D') {
            return hashes.remove(key) != null;
        }
        boolean fits = (hashes.put(key, hash(values)) == null) == (change.kind() == 'I');
        if (change.table().equals("tpcc_warehouse")) {
            takings.put(key, new BigDecimal(values.get(WAREHOUSE_YTD)));
        } else if (change.table().equals("tpcc_district")) {
            takings.put(key, new BigDecimal(values.get(DISTRICT_YTD)).negate());
            int next = Integer.parseInt(values.get(DISTRICT_NEXT_ORDER));
            Integer before = nextOrders.put(district(values), next);
            fits &= before == null || next == before || next == before + 1;
        }
        return fits;
    }

    private static String district(List<String> values) {
        return values.subList(0, 2).toString();
    }

    private static long hash(List<String> values) {
        return String.join("\t", values)
                .chars()
                .asLongStream()
                .reduce(0, (hash, next) -> hash * 1_000_003 + next);
    }

    private static List<String> values(ResultSet row) throws SQLException {
        List<String> values = new ArrayList<>();
        for (int column = 1; column <= row.getMetaData().getColumnCount(); column++) {
            if (!row.getMetaData().getColumnLabel(column).equals(SchemaChanges.EXTRA_COLUMN)) {
                values.add(String.valueOf(row.getString(column)));
            }
        }
        return values;
    }
}

import io.trino.tpcds.Results;
import io.trino.tpcds.Session;
import io.trino.tpcds.Table;
import io.trino.tpcds.column.Column;
import io.trino.tpcds.column.ColumnType;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Writes a file for each table of TPC-DS, and `load.sql`, a psql script that creates the tables with
/// their primary keys and copies the files: `TpcdsFiles FOLDER SCALE`. Each table is created and
/// filled in one transaction, which makes its COPY a bulk load.
final class TpcdsFiles {
    /// The demographics have 1.9 million rows at every scale. Below scale 1, one in this many is kept.
    private static final int DEMOGRAPHICS_STEP = 53;

    /// The primary keys that are not a table's first column.
    private static final Map<Table, String> KEYS =
            Map.of(
                    Table.STORE_SALES, "ss_item_sk, ss_ticket_number",
                    Table.STORE_RETURNS, "sr_item_sk, sr_ticket_number",
                    Table.CATALOG_SALES, "cs_item_sk, cs_order_number",
                    Table.CATALOG_RETURNS, "cr_item_sk, cr_order_number",
                    Table.WEB_SALES, "ws_item_sk, ws_order_number",
                    Table.WEB_RETURNS, "wr_item_sk, wr_order_number",
                    Table.INVENTORY, "inv_date_sk, inv_item_sk, inv_warehouse_sk");

    public static void main(String[] arguments) throws IOException {
        Path folder = Path.of(arguments[0]);
        double scale = Double.parseDouble(arguments[1]);
        try (Writer script = Files.newBufferedWriter(folder.resolve("load.sql"))) {
            for (Table table : Table.getBaseTables()) {
                if (table != Table.DBGEN_VERSION) {
                    writeRows(table, folder.resolve(table.getName()), scale);
                    script.write("BEGIN;\n" + definition(table));
                    script.write(
                            "\\copy %1$s from %1$s delimiter '|'\nCOMMIT;\n"
                                    .formatted(table.getName()));
                }
            }
        }
    }

    private static String definition(Table table) {
        Column[] columns = table.getColumns();
        return "CREATE TABLE %s (%s, PRIMARY KEY (%s));\n"
                .formatted(
                        table.getName(),
                        Stream.of(columns)
                                .map(column -> column.getName() + " " + typeOf(column.getType()))
                                .collect(Collectors.joining(", ")),
                        KEYS.getOrDefault(table, columns[0].getName()));
    }

    private static String typeOf(ColumnType type) {
        return switch (type.getBase()) {
            case IDENTIFIER, INTEGER -> "integer";
            case DATE -> "date";
            case TIME -> "time";
            case DECIMAL ->
                    "numeric(%d, %d)"
                            .formatted(
                                    type.getPrecision().orElseThrow(),
                                    type.getScale().orElseThrow());
            case CHAR -> "char(%d)".formatted(type.getPrecision().orElseThrow());
            case VARCHAR -> "varchar(%d)".formatted(type.getPrecision().orElseThrow());
        };
    }

    private static void writeRows(Table table, Path file, double scale) throws IOException {
        int step = table == Table.CUSTOMER_DEMOGRAPHICS && scale < 1 ? DEMOGRAPHICS_STEP : 1;
        Session session = Session.getDefaultSession().withScale(scale).withTable(table);
        try (Writer writer = Files.newBufferedWriter(file)) {
            long number = 0;
            for (List<List<String>> rows : Results.constructResults(table, session)) {
                if (number++ % step == 0) {
                    writer.write(
                            rows.getFirst().stream()
                                    .map(value -> Objects.requireNonNullElse(value, "\\N"))
                                    .collect(Collectors.joining("|", "", "\n")));
                }
            }
        }
    }

    private TpcdsFiles() {}
}

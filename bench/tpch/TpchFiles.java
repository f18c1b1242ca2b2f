import io.trino.tpch.TpchEntity;
import io.trino.tpch.TpchTable;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;

/// Writes a file for each table of TPC-H, a line for each row, its values parted by `|`: `TpchFiles FOLDER SCALE`.
/// A scale of 1 is 8.7 million rows, about 1 GiB.
final class TpchFiles {

    public static void main(String[] arguments) throws IOException {
        for (TpchTable<?> table : TpchTable.getTables()) {
            write(
                    table,
                    Path.of(arguments[0], table.getTableName()),
                    Double.parseDouble(arguments[1]));
        }
    }

    private static void write(TpchTable<? extends TpchEntity> table, Path file, double scale)
            throws IOException {
        try (Writer writer = Files.newBufferedWriter(file)) {
            for (TpchEntity row : table.createGenerator(scale, 1, 1)) {
                String line = row.toLine();
                writer.write(line, 0, line.length() - 1); // ends with a separator
                writer.write('\n');
            }
        }
    }

    private TpchFiles() {}
}

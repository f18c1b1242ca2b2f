package io.quorate.sql.catalog.listing;

import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import java.util.List;
import java.util.function.Predicate;

/// The names that PostgreSQL gives to objects that were created without one.
public final class DefaultNames {
    private static final int NAME_BYTES_MAX = 63;

    private DefaultNames() {}

    /// The first of `table_columns_label`, `table_columns_label1` and so on that is free.
    public static String choose(
            String table, String columns, String label, Predicate<String> isFree) {
        for (int attempt = 0; ; attempt++) {
            String name = compose(table, columns, attempt == 0 ? label : label + attempt);
            if (isFree.test(name)) {
                return name;
            }
        }
    }

    /// For an index of a table, as the partition of that name has it.
    public static String ofIndex(
            String partition,
            TableDescriptor table,
            IndexDescriptor index,
            Predicate<String> isFree) {
        if (index.isPrimaryKey()) {
            return choose(partition, "", "pkey", isFree);
        }
        List<String> columns =
                IndexDescriptor.columnNames(
                        table.columnsOf(index.asDeclared()).stream()
                                .map(ColumnDescriptor::name)
                                .toList());
        return choose(
                partition,
                String.join("_", columns),
                index.constraint() == null ? "idx" : index.isExclusion() ? "excl" : "key",
                isFree);
    }

    /// Shortens the longer of the first two parts until the name fits.
    private static String compose(String table, String columns, String suffix) {
        String first = table;
        String second = columns;
        int overhead = suffix.length() + (second.isEmpty() ? 1 : 2);
        while (first.length() + second.length() + overhead > NAME_BYTES_MAX) {
            if (first.length() > second.length()) {
                first = first.substring(0, first.length() - 1);
            } else {
                second = second.substring(0, second.length() - 1);
            }
        }
        return second.isEmpty() ? first + "_" + suffix : first + "_" + second + "_" + suffix;
    }
}

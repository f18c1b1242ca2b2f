package io.quorate.sql.integrity;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorObject;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.TableTree;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.ForeignKeyDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.plan.ReferencedPartitions;
import io.quorate.sql.row.TableRows;
import io.quorate.sql.type.CastContext;
import io.quorate.sql.type.Coercion;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.cast.Casts;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Looks up the key that each row references, in the referenced table's unique index.
final class ForeignKeyCheck {
    private final CheckedRows table;
    private final ForeignKeyDescriptor key;
    private final TableRows referenced;
    private final IndexDescriptor index;
    private final @Nullable ReferencedPartitions partitions;

    /// Of the referencing columns, in the order of the index's columns.
    private final int[] positions;

    private final List<Coercion> coercions = new ArrayList<>();

    ForeignKeyCheck(
            CheckedRows table,
            ForeignKeyDescriptor key,
            Schema schema,
            Function<TableDescriptor, TableTree> trees) {
        this.table = table;
        this.key = key;
        TableDescriptor parent =
                Check.present(schema.table(key.referencedTable()), "a referenced table exists");
        referenced = new TableRows(parent);
        index = Check.present(parent.index(key.referencedIndex()), "a referenced index exists");
        partitions =
                parent.isPartitioned()
                        ? new ReferencedPartitions(trees.apply(parent), index)
                        : null;
        positions = new int[index.columnIds().size()];
        for (int i = 0; i < positions.length; i++) {
            int columnId = index.columnIds().get(i);
            int pair = key.referencedColumnIds().indexOf(columnId);
            positions[i] = table.table().positionOf(key.columnIds().get(pair));
            SqlType from = table.table().columns().get(positions[i]).type();
            // Without the modifier, which would round a value into another key.
            SqlType to = parent.columns().get(parent.positionOf(columnId)).type().withTypmod(-1);
            coercions.add(
                    Check.present(
                            Casts.find(from, to, CastContext.ASSIGNMENT),
                            "the columns of a foreign key have comparable types"));
        }
    }

    void expectReferenced(CheckedRows.Row row, Lookups lookups) {
        long nulls = Arrays.stream(positions).filter(at -> row.values()[at] == null).count();
        if (nulls == 0) {
            lookups.add(
                    referencedKey(row),
                    row.storedBytes(),
                    value -> {
                        if (value == null) {
                            throw violated(row);
                        }
                    });
        } else if (key.full() && nulls < positions.length) {
            throw violated(row);
        }
    }

    private ByteSlice referencedKey(CheckedRows.Row row) {
        @Nullable Object[] values = new Object[positions.length];
        for (int i = 0; i < values.length; i++) {
            Object value = Check.present(row.values()[positions[i]], "a reference has no NULL");
            try {
                values[i] = coercions.get(i).apply(value, table.format());
            } catch (QuorateException outOfRange) {
                throw violated(row).withContext(outOfRange.message());
            }
        }
        ByteSlice found =
                partitions == null ? referenced.prefix(index, values) : partitions.keyOf(values);
        if (found == null) {
            throw violated(row);
        }
        return found;
    }

    private QuorateException violated(CheckedRows.Row row) {
        return table.corrupt("foreign key constraint \"" + key.name() + "\" is violated")
                .withDetail(
                        "Key "
                                + table.describe(positions, row.values())
                                + " of row "
                                + table.identify(row)
                                + " is not present in table \""
                                + referenced.table().name()
                                + "\".")
                .withObject(
                        ErrorObject.ofConstraint(
                                table.table().schema(), table.table().name(), key.name()));
    }
}

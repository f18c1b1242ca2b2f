package io.quorate.sql.integrity;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.AccessMethod.Capability;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.row.Keys;
import io.quorate.sql.row.TableRows;
import io.quorate.sql.type.SessionFormat;
import io.quorate.txn.api.Transaction;
import io.quorate.txn.internal.StatementAccess;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The result of comparing one index with the entries that its table's rows give now.
public sealed interface IndexComparison {
    /// The index has exactly those entries.
    record Equal() implements IndexComparison {}

    /// The index has an entry whose row is gone.
    record SurplusEntry() implements IndexComparison {}

    /// The index holds something else for a row.
    ///
    /// @param values those of all columns of the table
    record DifferingRow(List<@Nullable Object> values) implements IndexComparison {}

    /// Compares at the statement's snapshot, up to the first difference. Throws what an expression
    /// throws.
    ///
    /// @param hiddenColumns sets the index's hidden columns in a row
    static IndexComparison of(
            TableDescriptor table,
            IndexDescriptor index,
            Consumer<@Nullable Object[]> hiddenColumns,
            StatementAccess statement,
            Schema schema) {
        CheckedRows rows =
                new CheckedRows(
                        new TableRows(table),
                        row -> {
                            hiddenColumns.accept(row);
                            return row;
                        },
                        SessionFormat.DEFAULT,
                        schema);
        IndexCheck check = new IndexCheck(rows, index, statement);
        Lookups lookups = new Lookups(statement);
        try (Transaction.RowCursor cursor =
                statement.scan(Keys.ofIndex(table, table.primary()), false, 0)) {
            for (KeyValue stored = cursor.next(); stored != null; stored = cursor.next()) {
                Cancellation.step();
                check.expectEntry(rows.compute(stored.key(), stored.value()), lookups);
            }
            lookups.flush();
            check.finish();
            return new Equal();
        } catch (QuorateException error) {
            if (error.code() != ErrorCode.INDEX_CORRUPTED
                    && error.code() != ErrorCode.DATA_CORRUPTED) {
                throw error;
            }
            CheckedRows.Row row = check.differingRow();
            return row == null ? new SurplusEntry() : new DifferingRow(Arrays.asList(row.values()));
        }
    }

    /// Returns whether an index has an entry that no evaluation of its expressions explains: one
    /// whose row is gone, or a second one for a row of a complete ordered index.
    static boolean hasStrayEntry(
            TableDescriptor table, IndexDescriptor index, StatementAccess statement) {
        // A writer finds the entry of a vector without evaluating anything.
        if (index.offers(Capability.NEAREST_SEARCH)) {
            return false;
        }
        if (index.offers(Capability.RANGE_SCAN) && !index.isPartial()) {
            return count(table, index, statement) != count(table, table.primary(), statement);
        }
        TableRows rows = new TableRows(table);
        Lookups lookups = new Lookups(statement);
        List<ByteSlice> stray = new ArrayList<>();
        try (Transaction.RowCursor cursor = statement.scan(Keys.ofIndex(table, index), false, 0)) {
            KeyValue entry;
            while (stray.isEmpty() && (entry = cursor.next()) != null) {
                Cancellation.step();
                ByteSlice rowKey = rows.rowKeyOf(index, entry.key(), entry.value());
                lookups.add(
                        rowKey,
                        0,
                        row -> {
                            if (row == null) {
                                stray.add(rowKey);
                            }
                        });
            }
        }
        lookups.flush();
        return !stray.isEmpty();
    }

    private static long count(
            TableDescriptor table, IndexDescriptor index, StatementAccess statement) {
        long keys = 0;
        try (Transaction.RowCursor cursor = statement.scan(Keys.ofIndex(table, index), false, 0)) {
            while (cursor.next() != null) {
                Cancellation.step();
                keys++;
            }
        }
        return keys;
    }
}

package io.quorate.sql.integrity;

import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.row.Keys;
import io.quorate.sql.row.LongValueReader;
import io.quorate.sql.row.TableRows;
import io.quorate.sql.type.SessionFormat;
import io.quorate.txn.internal.StatementAccess;
import io.quorate.txn.internal.Transaction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The result of comparing one index with the entries that its table's rows give now.
public enum IndexComparison {
    /// The index has exactly those entries.
    EQUAL,

    /// The index has an entry whose row is gone.
    SURPLUS_ENTRY,

    /// The index holds something else for a row.
    DIFFERING_ROW;

    /// Compares at the statement's snapshot, up to the first difference. Throws what an expression
    /// throws.
    ///
    /// @param hiddenColumns sets the index's hidden columns in a row
    public static IndexComparison of(
            TableDescriptor table,
            IndexDescriptor index,
            Consumer<@Nullable Object[]> hiddenColumns,
            StatementAccess statement,
            Schema schema) {
        CheckedRows rows =
                new CheckedRows(
                        new TableRows(table),
                        LongValueReader.of(statement),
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
            return EQUAL;
        } catch (QuorateException error) {
            if (error.code() != ErrorCode.INDEX_CORRUPTED
                    && error.code() != ErrorCode.DATA_CORRUPTED) {
                throw error;
            }
            return check.hasDifferingRow() ? DIFFERING_ROW : SURPLUS_ENTRY;
        }
    }
}

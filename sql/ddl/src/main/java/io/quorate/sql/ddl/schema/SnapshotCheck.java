package io.quorate.sql.ddl.schema;

import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.row.Keys;
import io.quorate.txn.internal.Transaction;
import java.util.Objects;

/// A transaction that keeps its snapshot validates and copies rows as the snapshot has them. It may
/// therefore change a table only if nobody wrote to it between the snapshot and the write block.
final class SnapshotCheck {
    private SnapshotCheck() {}

    /// Throws SERIALIZATION_FAILURE unless two readers see the same rows in the table.
    static void requireSameRows(TableDescriptor table, Transaction then, Transaction now) {
        KeyRange range = Keys.ofIndex(table, table.primary());
        try (Transaction.RowCursor older = then.statement().scan(range, false, 0);
                Transaction.RowCursor newer = now.statement().scan(range, false, 0)) {
            KeyValue row;
            do {
                Cancellation.step();
                row = older.next();
                if (!Objects.equals(row, newer.next())) {
                    throw changedSinceSnapshot(table);
                }
            } while (row != null);
        }
    }

    static QuorateException changedSinceSnapshot(TableDescriptor table) {
        return new QuorateException(
                        ErrorCode.SERIALIZATION_FAILURE,
                        "could not serialize access: \""
                                + table.name()
                                + "\" has changed since the transaction's snapshot")
                .withHint("Run the transaction again, at READ COMMITTED.");
    }
}

package io.quorate.sql.ddl.online;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sql.catalog.IndexDescriptor;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.ddl.backfill.Backfill;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.SchemaManager;
import io.quorate.sql.row.Keys;
import io.quorate.sql.row.TableRows;
import io.quorate.sql.row.TableRows.IndexEntry;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.Transaction;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Adds the missing entries to an index that all writers maintain. Each batch is one optimistic
/// transaction that reads rows, writes their entries and advances the checkpoint.
///
/// It locks no rows. A writer that outdates an entry locks and deletes its key, whether or not it
/// exists, so a batch that read the old row fails on that key and runs again. Writers that change no
/// indexed column never meet the backfill.
final class OnlineBackfill {
    private static final int BATCH_ROWS_MAX = 1_024;
    private static final long BATCH_BYTES_MAX = 1 << 20;

    /// A batch holds prewrite locks while it waits, so it gives up almost at once: before the deadlock
    /// detector hears of it, which might choose the writer as the victim.
    private static final long LOCK_TIMEOUT_MILLIS = 10;

    private final SchemaManager schemas;
    private final TableDescriptor table;
    private final IndexDescriptor index;
    private final TableRows rows;
    private final KeyRange range;
    private final ByteSlice end;
    private final Consumer<@Nullable Object[]> hiddenColumns;
    private final Backfill errors;
    private int batchRows = BATCH_ROWS_MAX;
    private long rowsDone;

    enum Outcome {
        MORE,
        /// A single row's entry is locked by an open transaction.
        BLOCKED,
        DONE
    }

    /// @param indexed the row's values in the index's columns
    private record Wanted(IndexEntry entry, ByteSlice rowKey, @Nullable Object[] indexed) {}

    /// Needs the session's transaction only while it is constructed.
    OnlineBackfill(
            SchemaManager schemas,
            TableDescriptor table,
            IndexDescriptor index,
            DdlSession session) {
        this.schemas = schemas;
        this.table = table;
        this.index = index;
        rows = new TableRows(table);
        range = Keys.ofIndex(table, table.primary());
        end = Check.present(range.end(), "an index has an end");
        hiddenColumns = session.hiddenColumns(table);
        errors = new Backfill(session);
    }

    long rowsDone() {
        return rowsDone;
    }

    /// Tries the next batch. Throws UNIQUE_VIOLATION for a duplicate.
    Outcome advance() {
        Transaction transaction = schemas.beginOptimistic();
        try {
            transaction.setLockTimeout(LOCK_TIMEOUT_MILLIS);
            JobRecord record = fill(transaction, JobRecord.read(transaction, index.oid()));
            record.write(transaction, index.oid());
            transaction.commit(Timestamp.MAX);
            schemas.env().metrics().counter("quorate_sql_index_backfill_batches_total").increment();
            rowsDone = record.rowsDone();
            batchRows = Math.min(BATCH_ROWS_MAX, 2 * batchRows);
            return record.nextKey().equals(end) ? Outcome.DONE : Outcome.MORE;
        } catch (QuorateException error) {
            boolean isLocked = error.code() == ErrorCode.LOCK_NOT_AVAILABLE;
            if (!isLocked
                    && error.code() != ErrorCode.SERIALIZATION_FAILURE
                    && error.code() != ErrorCode.NEWER_ROW) {
                throw error;
            }
            schemas.env()
                    .metrics()
                    .counter("quorate_sql_index_backfill_conflicts_total")
                    .increment();
            boolean isBlocked = isLocked && batchRows == 1;
            batchRows = Math.max(1, batchRows / 4);
            return isBlocked ? Outcome.BLOCKED : Outcome.MORE;
        } finally {
            transaction.rollback();
        }
    }

    /// Returns the new checkpoint.
    private JobRecord fill(Transaction transaction, JobRecord stored) {
        if (stored.nextKey().equals(end)) {
            return stored;
        }
        // A checkpoint outside the table is from before a rewrite.
        boolean resumes = range.contains(stored.nextKey());
        ByteSlice next = resumes ? stored.nextKey() : range.start();
        Map<ByteSlice, Wanted> wanted = new TreeMap<>();
        int count = 0;
        long bytes = 0;
        try (Transaction.RowCursor cursor =
                transaction.scan(new KeyRange(next, end), false, batchRows)) {
            while (count < batchRows && bytes < BATCH_BYTES_MAX) {
                KeyValue row = cursor.next();
                if (row == null) {
                    next = end;
                    break;
                }
                Cancellation.step();
                want(row, wanted);
                next = row.key().successor();
                bytes += row.key().length() + row.value().length();
                count++;
            }
        }
        writeMissing(transaction, wanted);
        return new JobRecord(stored.replaces(), next, (resumes ? stored.rowsDone() : 0) + count);
    }

    private void want(KeyValue stored, Map<ByteSlice, Wanted> wanted) {
        @Nullable Object[] row = rows.decode(stored.key(), stored.value());
        hiddenColumns.accept(row);
        if (rows.isIn(index, row)) {
            IndexEntry entry = rows.entry(index, row, stored.key());
            if (wanted.put(entry.key(), new Wanted(entry, stored.key(), rows.columnsOf(index, row)))
                    != null) {
                throw errors.duplicate(table, index, row);
            }
        }
    }

    /// Entries are never stale, so one that names another row proves a duplicate in this snapshot.
    private void writeMissing(Transaction transaction, Map<ByteSlice, Wanted> wanted) {
        Map<ByteSlice, ByteSlice> present = transaction.getAll(List.copyOf(wanted.keySet()));
        wanted.forEach((key, each) -> {
            ByteSlice value = present.get(key);
            if (value == null) {
                transaction.put(key, each.entry().value());
            } else if (!rows.rowKeyOf(index, key, value).equals(each.rowKey())) {
                throw errors.duplicate(table, index, each.indexed());
            }
        });
    }
}

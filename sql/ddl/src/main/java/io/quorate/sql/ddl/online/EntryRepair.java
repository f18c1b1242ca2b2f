package io.quorate.sql.ddl.online;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.ddl.schema.SchemaManager;
import io.quorate.sql.exec.scan.KeyReader;
import io.quorate.sql.row.LongValueReader;
import io.quorate.sql.row.TableRows.IndexEntry;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.Transaction;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Adds the entries of rows that the backfill could not load because a writer had touched their keys. Each batch is one
/// optimistic transaction that reads the rows again and writes the entries that are missing.
///
/// It locks no rows. A writer that outdates an entry locks and deletes its key, whether or not it exists, so a batch that
/// read the old row fails on that key and runs again.
final class EntryRepair {
    private static final int BATCH_ROWS_MAX = 64;

    /// A batch takes no further row once it has this many.
    private static final int BATCH_ENTRIES_MAX = 4_096;

    /// A batch holds prewrite locks while it waits, so it gives up almost at once: before the deadlock
    /// detector hears of it, which might choose the writer as the victim.
    private static final long LOCK_TIMEOUT_MILLIS = 10;

    private final SchemaManager schemas;
    private final IndexedRows rows;
    private final Set<ByteSlice> rowKeys = new LinkedHashSet<>();
    private int batchRows = BATCH_ROWS_MAX;

    private record Wanted(IndexEntry entry, ByteSlice rowKey, ByteSlice rowValue) {}

    EntryRepair(SchemaManager schemas, IndexedRows rows) {
        this.schemas = schemas;
        this.rows = rows;
    }

    void add(ByteSlice rowKey) {
        rowKeys.add(rowKey);
    }

    int rowsLeft() {
        return rowKeys.size();
    }

    /// Tries the next batch. False if a single row's entry is locked by an open transaction. Throws UNIQUE_VIOLATION for a
    /// duplicate.
    boolean advance() {
        List<ByteSlice> batch = rowKeys.stream().limit(batchRows).toList();
        Transaction transaction = schemas.beginOptimistic();
        try {
            transaction.setLockTimeout(LOCK_TIMEOUT_MILLIS);
            List<@Nullable ByteSlice> stored = KeyReader.tryRead(transaction.statement(), batch);
            if (stored == null) {
                batchRows = Math.max(1, batch.size() / 4);
                return true;
            }
            Map<ByteSlice, Wanted> wanted = new TreeMap<>();
            int taken = 0;
            while (taken < batch.size() && wanted.size() < BATCH_ENTRIES_MAX) {
                addWanted(
                        batch.get(taken),
                        stored.get(taken),
                        wanted,
                        LongValueReader.of(transaction.statement()));
                taken++;
            }
            writeMissing(transaction, wanted);
            transaction.commit(Timestamp.MAX);
            batch.subList(0, taken).forEach(rowKeys::remove);
            batchRows = Math.min(BATCH_ROWS_MAX, 2 * batchRows);
            return true;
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
            batchRows = Math.max(1, batch.size() / 4);
            return !isLocked || batch.size() > 1;
        } finally {
            transaction.rollback();
        }
    }

    /// @param value null if the row is gone
    private void addWanted(
            ByteSlice key,
            @Nullable ByteSlice value,
            Map<ByteSlice, Wanted> wanted,
            LongValueReader reader) {
        if (value == null) {
            return;
        }
        for (IndexEntry entry : rows.entriesOf(key, value, reader)) {
            if (wanted.put(entry.key(), new Wanted(entry, key, value)) != null) {
                throw rows.duplicate(key, value, reader);
            }
        }
    }

    /// Entries are never stale, so one that names another row proves a duplicate in this snapshot.
    private void writeMissing(Transaction transaction, Map<ByteSlice, Wanted> wanted) {
        Map<ByteSlice, ByteSlice> present =
                transaction.statement().get(List.copyOf(wanted.keySet()));
        wanted.forEach((key, each) -> {
            ByteSlice value = present.get(key);
            if (value == null) {
                transaction.statement().put(key, each.entry().value());
            } else if (!rows.rowKeyOf(key, value).equals(each.rowKey())) {
                throw rows.duplicate(
                        each.rowKey(),
                        each.rowValue(),
                        LongValueReader.of(transaction.statement()));
            }
        });
    }
}

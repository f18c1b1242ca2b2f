package io.quorate.sql.ddl.online;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.LoadPage;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.dependency.Uses;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.SchemaManager;
import io.quorate.sql.exec.load.EntrySorter;
import io.quorate.sql.row.Keys;
import io.quorate.sql.row.TableRows.IndexEntry;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.Transaction;
import io.quorate.txn.internal.InternalTransaction;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Adds the missing entries to an index that all writers maintain, in a few batches with a checkpoint after each.
///
/// A batch reads its rows at one snapshot, sorts their entries, and loads them in pages: in the order of the rows, each
/// entry would cost every replica a random access. Regions refuse the entries whose keys a writer has touched since the
/// snapshot, and [EntryRepair] takes over those rows. A writer that outdates an entry locks and deletes its key, whether
/// or not it exists, so no stale entry is loaded.
final class OnlineBackfill implements AutoCloseable {
    /// More batches lose less when a node dies; in fewer, the sorted entries lie closer together.
    private static final int BATCHES = 5;

    private static final int BATCH_ROWS_MIN = 1_024;

    /// A writer of one of a page's keys waits for the whole page.
    private static final int PAGE_ROWS_MAX = 4_096;

    private static final int PAGE_BYTES_MAX = 512 << 10;

    private final SchemaManager schemas;
    private final DdlSession session;
    private final long indexOid;
    private final IndexedRows rows;
    private final EntryRepair repair;
    private final KeyRange range;
    private final ByteSlice end;
    private final long batchRows;
    private final boolean callsRoutine;
    private @Nullable Batch batch;

    /// Includes the rows that are left to `repair`.
    private long rowsDone;

    enum Outcome {
        MORE,
        /// A single row's entry is locked by an open transaction.
        BLOCKED,
        DONE
    }

    /// Needs a transaction of the session while it is constructed, and if it [#callsRoutine] in each step.
    ///
    /// @param rowsTotal about how many the table has
    OnlineBackfill(
            SchemaManager schemas,
            TableDescriptor table,
            IndexDescriptor index,
            DdlSession session,
            long rowsTotal) {
        this.schemas = schemas;
        this.session = session;
        indexOid = index.oid();
        rows = new IndexedRows(table, index, session);
        repair = new EntryRepair(schemas, rows);
        range = Keys.ofIndex(table, table.primary());
        end = Check.present(range.end(), "an index has an end");
        batchRows = Math.max(BATCH_ROWS_MIN, rowsTotal / BATCHES + 1);
        callsRoutine = Uses.callRoutine(table, session.changes().known());
    }

    /// Whether an expression of the table calls a user's function.
    boolean callsRoutine() {
        return callsRoutine;
    }

    long rowsDone() {
        return Math.max(0, rowsDone - repair.rowsLeft());
    }

    /// Takes the next step. Throws UNIQUE_VIOLATION for a duplicate.
    Outcome advance() {
        if (repair.rowsLeft() > 0) {
            return repair.advance() ? Outcome.MORE : Outcome.BLOCKED;
        }
        Batch current = batch;
        if (current == null) {
            current = new Batch();
            batch = current;
            current.scan();
        }
        if (current.loadPage()) {
            return Outcome.MORE;
        }
        current.checkpoint();
        close();
        return current.reached.nextKey().equals(end) ? Outcome.DONE : Outcome.MORE;
    }

    @Override
    public void close() {
        if (batch != null) {
            batch.entries.close();
            batch.snapshot.rollback();
            batch = null;
        }
    }

    private final class Batch {
        /// Runs until the entries are loaded, so that garbage collection keeps the writers' deletions.
        private final InternalTransaction snapshot = schemas.beginOptimistic();

        private final EntrySorter entries = new EntrySorter(session.workspace());
        private final LoadPage.Builder page = new LoadPage.Builder();
        private JobRecord begun = JobRecord.begun(0);
        private JobRecord reached = begun;
        private long entriesLeft;

        void scan() {
            begun = JobRecord.read(snapshot, indexOid);
            reached = begun;
            if (begun.nextKey().equals(end)) {
                rowsDone = begun.rowsDone();
                return;
            }
            // A checkpoint outside the table is from before a rewrite.
            boolean resumes = range.contains(begun.nextKey());
            long rowsBefore = resumes ? begun.rowsDone() : 0;
            rowsDone = rowsBefore;
            KeyRange rest = new KeyRange(resumes ? begun.nextKey() : range.start(), end);
            try (Transaction.RowCursor cursor = snapshot.scan(rest, false, BATCH_ROWS_MIN)) {
                long count = 0;
                KeyValue row = cursor.next();
                for (; row != null && count < batchRows; row = cursor.next()) {
                    Cancellation.step();
                    List<IndexEntry> ofRow = rows.entriesOf(row.key(), row.value());
                    ofRow.forEach(entries::add);
                    entriesLeft += ofRow.size();
                    if (ofRow.isEmpty()) {
                        rowsDone++;
                    }
                    count++;
                }
                ByteSlice next = row == null ? end : row.key();
                reached = new JobRecord(begun.replaces(), next, rowsBefore + count);
            }
        }

        /// False if no entry was left.
        boolean loadPage() {
            int count = 0;
            for (;
                    count < PAGE_ROWS_MAX && page.bytes() < PAGE_BYTES_MAX && entries.next();
                    count++) {
                if (entries.isRepeated()) {
                    ByteSlice rowKey = rows.rowKeyOf(entries.key(), entries.value());
                    throw rows.duplicate(
                            rowKey,
                            Check.present(snapshot.get(rowKey), "the snapshot has the row"));
                }
                page.add(entries.key(), entries.value());
            }
            LoadPage full = page.take();
            if (full == null) {
                return false;
            }
            for (KeyValue refused : schemas.loader().backfill(full, snapshot.readTimestamp())) {
                repair.add(rows.rowKeyOf(refused.key(), refused.value()));
            }
            // A page has parts of many rows, so it counts as its share of the batch.
            rowsDone += (reached.rowsDone() - rowsDone) * count / entriesLeft;
            entriesLeft -= count;
            return true;
        }

        /// Leaves the record alone if another node that runs the same job has changed it.
        void checkpoint() {
            InternalTransaction transaction = schemas.beginOptimistic();
            try {
                if (JobRecord.read(transaction, indexOid).equals(begun)) {
                    reached.write(transaction, indexOid);
                    transaction.commit(Timestamp.MAX);
                }
            } finally {
                transaction.rollback();
            }
            schemas.env().metrics().counter("quorate_sql_index_backfill_batches_total").increment();
        }
    }
}

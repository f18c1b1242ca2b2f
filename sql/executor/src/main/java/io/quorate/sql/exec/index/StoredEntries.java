package io.quorate.sql.exec.index;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.RowLock;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.row.IndexRecords;
import io.quorate.sql.row.TableRows;
import io.quorate.sql.row.TableRows.IndexEntry;
import io.quorate.txn.api.WaitPolicy;
import io.quorate.txn.internal.StatementAccess;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds the entries that a [computed][IndexRecords] index has for a stored row.
///
/// One read, the *probe*, returns the row's record, or the entry that serves as its record. The
/// probe needs no lock and no validation: only a writer of the row changes what the index holds for
/// it. An index that is being built is the exception, because the build adds records too.
final class StoredEntries {
    private final PlanNode.ChangedTable table;
    private final TableRows rows;
    private final IndexDescriptor index;
    private final @Nullable IndexDescriptor records;
    private final boolean isEntryItsRecord;
    private final EntryWriter writer;
    private final Frame frame;
    private final StatementAccess statement;

    /// The rows whose probes are prefetched together with the next probe.
    private List<StoredRow> expected = List.of();

    /// The keys that a row has for one index. While the index is being built, they include absent
    /// keys that the build might still write.
    ///
    /// @param record empty, or the row's separate record
    record Found(List<IndexEntry> entries, List<IndexEntry> record) {}

    StoredEntries(
            PlanNode.ChangedTable table,
            IndexDescriptor index,
            @Nullable IndexDescriptor records,
            EntryWriter writer,
            Frame frame) {
        this.table = table;
        this.index = index;
        this.records = records;
        this.writer = writer;
        this.frame = frame;
        rows = table.rows();
        isEntryItsRecord = IndexRecords.isEntryItsRecord(rows.table(), index);
        statement = frame.run().latest();
    }

    void expect(List<StoredRow> next) {
        expected = next;
    }

    Found find(ByteSlice key, @Nullable Object[] row) {
        if (records != null) {
            return byRecord(records, key, row);
        }
        return new Found(isEntryItsRecord ? byEntry(key, row) : byEvaluation(key, row), List.of());
    }

    /// Whether the newest keys of an index that is being built already describe a row's new
    /// version. An update then takes no lock, which would conflict with the build above READ
    /// COMMITTED.
    boolean isBuiltFor(ByteSlice key, @Nullable Object[] oldRow, @Nullable Object[] newRow) {
        if (records == null && !isEntryItsRecord) {
            return byEvaluation(key, oldRow).equals(rows.entries(index, newRow, key));
        }
        IndexDescriptor probed = records == null ? index : records;
        List<IndexEntry> wanted = rows.entries(probed, newRow, key);
        ByteSlice probe = rows.entryKey(probed, oldRow, key);
        return !wanted.isEmpty()
                && wanted.getFirst().key().equals(probe)
                && wanted.getFirst().value().equals(statement.constraints().getNewest(probe));
    }

    /// Leaves out a unique entry that names another row. Only evaluation can lead to such an entry.
    List<IndexEntry> ownAmong(List<IndexEntry> entries, ByteSlice key) {
        if (records != null
                || isEntryItsRecord
                || index.isBeingBuilt()
                || entries.isEmpty()
                || !entries.getFirst().mustBeUnique()) {
            return entries;
        }
        ByteSlice entryKey = entries.getFirst().key();
        ByteSlice value = probe(entryKey);
        return value != null && rows.rowKeyOf(index, entryKey, value).equals(key)
                ? entries
                : List.of();
    }

    private Found byRecord(IndexDescriptor stored, ByteSlice key, @Nullable Object[] row) {
        ByteSlice recordKey = rows.entryKey(stored, row, key);
        ByteSlice value =
                index.isBeingBuilt()
                        ? statement
                                .lock(List.of(recordKey), RowLock.UPDATE, WaitPolicy.WAIT)
                                .getFirst()
                                .value()
                        : probe(recordKey);
        if (value != null) {
            return new Found(
                    writer.oldEntries(index, rows.decodeRecord(value), key),
                    List.of(new IndexEntry(recordKey, value, false, 0)));
        }
        if (index.isBeingBuilt()) {
            return new Found(
                    List.of(), List.of(new IndexEntry(recordKey, ByteSlice.EMPTY, false, 0)));
        }
        if (!index.isPartial() && !statement.isRunStale()) {
            throw new QuorateException(
                            ErrorCode.INDEX_CORRUPTED,
                            "index \"%s\" lacks a row of table \"%s\""
                                    .formatted(index.name(), rows.table().name()))
                    .withHint("Rebuild the index with REINDEX.");
        }
        return new Found(List.of(), List.of());
    }

    private List<IndexEntry> byEntry(ByteSlice key, @Nullable Object[] row) {
        ByteSlice entryKey = rows.entryKey(index, row, key);
        ByteSlice value = ByteSlice.EMPTY;
        if (!index.isBeingBuilt()) {
            value = probe(entryKey);
            if (value == null || !rows.rowKeyOf(index, entryKey, value).equals(key)) {
                return List.of();
            }
        }
        boolean mustBeUnique = index.unique() && rows.entry(index, row, key).mustBeUnique();
        return List.of(new IndexEntry(entryKey, value, mustBeUnique, 0));
    }

    /// Computes a row's entries again, for an index that was built before cluster version 6.
    private List<IndexEntry> byEvaluation(ByteSlice key, @Nullable Object[] row) {
        @Nullable Object[] computed = row.clone();
        for (PlanNode.GeneratedColumn column : table.generated()) {
            if (column.hidden()
                    && index.isAbout(rows.table().columns().get(column.position()).id())) {
                computed[column.position()] = frame.evaluate(column.value(), row);
            }
        }
        return writer.oldEntries(index, computed, key);
    }

    private @Nullable ByteSlice probe(ByteSlice key) {
        if (expected.size() > 1) {
            statement.prefetch(expected.stream().flatMap(this::probesOf).toList());
            expected = List.of();
        }
        return statement.constraints().getUnvalidated(key);
    }

    private Stream<ByteSlice> probesOf(StoredRow row) {
        return records == null && !isEntryItsRecord
                ? byEvaluation(row.key(), row.values()).stream().map(IndexEntry::key)
                : Stream.of(
                        rows.entryKey(records == null ? index : records, row.values(), row.key()));
    }
}

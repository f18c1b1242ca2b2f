package io.quorate.sql.exec.index;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.RowLock;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.AccessMethod.Capability;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.exec.constraint.ConstraintChecks;
import io.quorate.sql.exec.constraint.DuplicateKey;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.row.EntryLimits;
import io.quorate.sql.row.IndexRecords;
import io.quorate.sql.row.TableRows;
import io.quorate.sql.row.TableRows.IndexEntry;
import io.quorate.sql.row.VectorEntries;
import io.quorate.sql.row.VectorKeys;
import io.quorate.sql.type.SessionFormat;
import io.quorate.txn.api.DuplicateError;
import io.quorate.txn.api.WaitPolicy;
import io.quorate.txn.internal.StatementAccess;
import io.quorate.txn.internal.Transaction.LockedRow;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Adds and removes the index entries of one table, with the locks and checks that they need.
public final class EntryWriter {
    /// The most entries that one request locks.
    private static final int LOCKED_ENTRIES_MAX = 1_024;

    private final PlanNode.ChangedTable changed;
    private final TableRows rows;
    private final TableDescriptor table;
    private final Frame frame;
    private final ConstraintChecks pending;
    private final StatementAccess statement;
    private final Consumer<ByteSlice> freedKeys;

    /// @param freedKeys receives the key of each unique entry that is removed
    public EntryWriter(PlanNode.ChangedTable changed, Frame frame, Consumer<ByteSlice> freedKeys) {
        this.changed = changed;
        this.frame = frame;
        this.freedKeys = freedKeys;
        rows = changed.rows();
        pending = frame.run().checks();
        table = rows.table();
        statement = frame.context().statement();
    }

    /// Adds the entries of a row that has none in the index.
    ///
    /// @param isAbsent whether the statement has locked the row's key in the index and found it absent
    void addAll(IndexDescriptor index, ByteSlice key, @Nullable Object[] row, boolean isAbsent) {
        List<IndexEntry> entries = takesEntries(index) ? rows.entries(index, row, key) : List.of();
        boolean isExact = isExact(index);
        for (int i = 0; i < entries.size(); i++) {
            IndexEntry entry = entries.get(i);
            // A function of the statement may have taken the key since it was found absent.
            if (isAbsent && !index.isExclusion() && !statement.isWrittenByNested(entry.key())) {
                statement.put(entry.key(), entry.value());
            } else {
                writeEntry(index, entry, key, row, isExact);
            }
        }
    }

    /// Lists the old entries that an update has to remove.
    static List<IndexEntry> outdated(
            IndexDescriptor index, List<IndexEntry> oldEntries, List<IndexEntry> newEntries) {
        List<IndexEntry> outdated = new ArrayList<>();
        for (IndexEntry oldEntry : oldEntries) {
            IndexEntry newEntry = oldEntry.withSameKeyIn(newEntries);
            if (newEntry == null || isReplaced(index, oldEntry, newEntry)) {
                outdated.add(oldEntry);
            }
        }
        return outdated;
    }

    /// Writes the new entries that differ from the old ones, after the [#outdated] ones are
    /// removed.
    void writeChanged(
            IndexDescriptor index,
            List<IndexEntry> oldEntries,
            List<IndexEntry> newEntries,
            ByteSlice key,
            @Nullable Object[] row) {
        boolean isExact = isExact(index);
        for (IndexEntry newEntry : newEntries) {
            IndexEntry oldEntry = newEntry.withSameKeyIn(oldEntries);
            if (oldEntry == null || isReplaced(index, oldEntry, newEntry)) {
                writeEntry(index, newEntry, key, row, isExact && oldEntry == null);
            } else if (!oldEntry.value().equals(newEntry.value())) {
                statement.writeWithRow(newEntry.key(), newEntry.value(), key);
                enqueue(index, newEntry.value(), key);
            }
        }
    }

    /// Lists the keys of the entries that must be unique.
    public static List<ByteSlice> uniqueKeys(List<IndexEntry> entries) {
        return entries.stream().filter(IndexEntry::mustBeUnique).map(IndexEntry::key).toList();
    }

    static boolean takesEntries(IndexDescriptor index) {
        return index.state() != IndexDescriptor.State.DELETE_ONLY;
    }

    /// The entries that a stored row may have. A row that is beyond the limits of an unfinished
    /// index has none: it fails the build, and must stay open to the change that corrects it.
    List<IndexEntry> oldEntries(IndexDescriptor index, @Nullable Object[] row, ByteSlice key) {
        try {
            return rows.storedEntries(index, row, key);
        } catch (QuorateException error) {
            if (index.isBeingBuilt() && EntryLimits.isExceeded(error, index)) {
                return List.of();
            }
            throw error;
        }
    }

    /// Whether an update removes the old entry and adds the new one of the same key, rather than
    /// overwriting or keeping it.
    private static boolean isReplaced(IndexDescriptor index, IndexEntry old, IndexEntry next) {
        return index.isBeingBuilt() && !old.value().equals(next.value());
    }

    /// In an index that is being built the entries are locked first, so that the backfill, not this
    /// transaction, loses a conflict over one. It is deleted even if absent, which stops a backfill
    /// that has read the old row. A unique key may belong to another row, which keeps it.
    void removeEntries(IndexDescriptor index, List<IndexEntry> entries, ByteSlice rowKey) {
        if (!index.isBeingBuilt()) {
            for (int i = 0; i < entries.size(); i++) {
                removeEntry(index, entries.get(i), rowKey);
            }
            return;
        }
        for (int from = 0; from < entries.size(); from += LOCKED_ENTRIES_MAX) {
            List<IndexEntry> batch =
                    entries.subList(from, Math.min(entries.size(), from + LOCKED_ENTRIES_MAX));
            List<ByteSlice> keys = batch.stream().map(IndexEntry::key).toList();
            List<LockedRow> locked =
                    frame.run().latest().lock(keys, RowLock.UPDATE, WaitPolicy.WAIT);
            // The result must be used before the next write.
            List<IndexEntry> own = new ArrayList<>();
            for (int i = 0; i < keys.size(); i++) {
                ByteSlice stored = locked.get(i).value();
                if (stored == null || rows.rowKeyOf(index, keys.get(i), stored).equals(rowKey)) {
                    own.add(batch.get(i));
                }
            }
            own.forEach(entry -> removeEntry(index, entry, rowKey));
        }
    }

    private void removeEntry(IndexDescriptor index, IndexEntry entry, ByteSlice rowKey) {
        Cancellation.step();
        boolean isDeferrable = index.isDistinct() && !index.unique();
        statement.writeWithRow(entry.key(), null, rowKey);
        enqueue(index, VectorEntries.DELETED, rowKey);
        if (entry.mustBeUnique()) {
            freedKeys.accept(entry.key());
        }
        if ((entry.mustBeUnique() || index.isExclusion() || isDeferrable)
                && !statement.isOptimistic()) {
            // An insert of a conflicting value must wait to learn whether the entry goes.
            statement.changesKeyOf(entry.key());
        }
    }

    /// Whether an index has exactly the entries of its table's rows, which only their writers
    /// write. An entry that a row gains then has no value yet.
    private boolean isExact(IndexDescriptor index) {
        return index.isValid()
                && !index.offers(Capability.NEAREST_SEARCH)
                && (IndexRecords.areRecords(index)
                        || !IndexRecords.mayHaveStaleEntries(table, index));
    }

    /// @param isNew whether the entry's key is known to have no value
    private void writeEntry(
            IndexDescriptor index,
            IndexEntry entry,
            ByteSlice rowKey,
            @Nullable Object[] row,
            boolean isNew) {
        Cancellation.step();
        if (entry.mustBeUnique()) {
            statement.insert(entry.key(), entry.value(), duplicate(index, row));
            if (changed.hasOutdatedKeys(index)) {
                pending.entered(changed, index, row);
            }
            return;
        }
        if (isNew) {
            statement.addWithRow(entry.key(), entry.value(), rowKey);
        } else {
            statement.writeWithRow(entry.key(), entry.value(), rowKey);
            enqueue(index, entry.value(), rowKey);
        }
        if (index.isDistinct() || index.isExclusion()) {
            pending.entered(changed, index, row);
        }
    }

    /// Records a changed entry in the queue of a vector index. The key has this transaction's
    /// start, so it conflicts with nothing. The index of a temporary table is never partitioned,
    /// and needs no queue. An unfinished index is neither searched nor maintained, so its writers
    /// are not slowed down.
    private void enqueue(IndexDescriptor index, ByteSlice value, ByteSlice rowKey) {
        if (index.offers(Capability.NEAREST_SEARCH) && !Schema.isTemporary(table.schema())) {
            if (index.isValid()) {
                frame.context().backpressure().admit(table, index);
            }
            ByteSlice key =
                    new VectorKeys(table, index)
                            .key(
                                    VectorKeys.Section.QUEUE,
                                    statement.transaction().start().value(),
                                    rows.referenceOf(rowKey));
            statement.writeWithRow(key, value, rowKey);
        }
    }

    /// The error if a new row's key exists in an index. It is kept until the commit, and rows may
    /// be long: it holds no more of them than it tells.
    public DuplicateError duplicate(IndexDescriptor index, @Nullable Object[] row) {
        SessionFormat format = frame.context().call().format();
        Schema schema =
                Check.present(frame.context().system(), "rows are written on the gateway").schema();
        if (index.equals(table.primary()) || rows.tellsColumnsOf(index)) {
            return new DuplicateKey(rows, index, format, schema);
        }
        return new DuplicateKey.OfColumns(table, index, rows.columnsOf(index, row), format, schema);
    }
}

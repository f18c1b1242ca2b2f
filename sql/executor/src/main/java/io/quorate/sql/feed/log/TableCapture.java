package io.quorate.sql.feed.log;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.memory.StatementMemory;
import io.quorate.sql.catalog.Publication.Action;
import io.quorate.sql.type.ObjectNames;
import io.quorate.sql.type.encoding.RowTextSize;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Logs what one statement does to the rows of a published table.
///
/// An UPDATE frees the unique keys of all its rows before it takes the new ones, so rows can exchange keys. A consumer
/// applies one row at a time. A row whose old key is taken before its own turn is therefore logged as a deletion at that
/// moment and an insertion later.
public final class TableCapture {
    /// Beyond this, every further row that frees a unique key is logged in that way.
    private static final long WAITING_BYTES_MAX = 16 << 20;

    private static final int KEY_BYTES = 128;

    private final CapturedChanges changes;
    private final PublishedTable table;
    private final ObjectNames names;

    /// The rows between the halves of their update, by row key and by each key that they have freed. Looked up by key only.
    private final Map<ByteSlice, Waiting> byRow = new HashMap<>();

    private final Map<ByteSlice, Waiting> byFreed = new HashMap<>();
    private long waitingBytes;

    private record Waiting(ByteSlice rowKey, List<ByteSlice> freed, ByteSlice oldRow) {
        long bytes() {
            return oldRow.length()
                    + KEY_BYTES
                    + rowKey.length()
                    + freed.stream().mapToLong(key -> KEY_BYTES + key.length()).sum();
        }
    }

    TableCapture(CapturedChanges changes, PublishedTable table, ObjectNames names) {
        this.changes = changes;
        this.table = table;
        this.names = names;
    }

    /// Whether [#taking] has anything to look for.
    public boolean hasFreedKeys() {
        return !byFreed.isEmpty();
    }

    /// The next row that is inserted or updated has these unique keys.
    public void taking(List<ByteSlice> keys) {
        for (ByteSlice key : keys) {
            Waiting holder = byFreed.get(key);
            if (holder != null) {
                forget(holder);
                changes.add(table, new Entry.Delete(table.oid(), holder.oldRow()));
            }
        }
    }

    public void inserted(@Nullable Object[] row) {
        if (table.logs(Action.INSERT)) {
            changes.add(
                    table,
                    new Entry.Insert(
                            table.oid(), table.encode(row, _ -> true, names, new RowTextSize())));
        }
    }

    public void deleted(@Nullable Object[] row) {
        table.requireIdentity(Action.DELETE);
        if (table.logs(Action.DELETE)) {
            changes.add(table, new Entry.Delete(table.oid(), identityOf(row)));
        }
    }

    /// The first half of an update.
    ///
    /// @param freed the unique keys that the row gives up; none unless it [orders keys][#ordersKeys]
    public void updating(ByteSlice rowKey, @Nullable Object[] oldRow, List<ByteSlice> freed) {
        table.requireIdentity(Action.UPDATE);
        if (freed.isEmpty()) {
            return;
        }
        Waiting row = new Waiting(rowKey, freed, identityOf(oldRow));
        if (waitingBytes > WAITING_BYTES_MAX) {
            changes.add(table, new Entry.Delete(table.oid(), row.oldRow()));
            return;
        }
        StatementMemory.pin(row.bytes());
        waitingBytes += row.bytes();
        byRow.put(rowKey, row);
        freed.forEach(key -> byFreed.put(key, row));
    }

    /// The second half, with the arguments of the first.
    public void updated(
            ByteSlice rowKey,
            @Nullable Object[] oldRow,
            List<ByteSlice> freed,
            @Nullable Object[] newRow) {
        Waiting row = byRow.get(rowKey);
        if (row != null) {
            forget(row);
        } else if (!freed.isEmpty()) {
            inserted(newRow);
            return;
        }
        if (table.logs(Action.UPDATE)) {
            changes.add(table, updateOf(oldRow, newRow));
        }
    }

    /// Leaves out the long values that stay, unless the row's key changes. A row filter may then turn
    /// the update into an insertion, which needs them. Under REPLICA IDENTITY FULL the old row has them.
    private Entry updateOf(@Nullable Object[] oldRow, @Nullable Object[] newRow) {
        RowTextSize size = new RowTextSize();
        ByteSlice old = table.encodeIdentity(oldRow, names, size);
        boolean keepsKey = !table.hasFullIdentity() && old.equals(identityOf(newRow));
        BitSet kept =
                (keepsKey || table.hasFullIdentity()) && changes.omitsKeptValues()
                        ? table.keptValues(oldRow, newRow)
                        : new BitSet(0);
        return new Entry.Update(
                table.oid(),
                keepsKey ? null : old,
                table.encode(newRow, position -> !kept.get(position), names, size),
                kept);
    }

    private ByteSlice identityOf(@Nullable Object[] row) {
        return table.encodeIdentity(row, names, new RowTextSize());
    }

    /// Whether it needs to be told of unique keys. Where deletions or insertions are not published, consumers keep no copy
    /// that the order could break.
    public boolean ordersKeys() {
        return table.logs(Action.UPDATE) && table.logs(Action.DELETE) && table.logs(Action.INSERT);
    }

    private void forget(Waiting row) {
        byRow.remove(row.rowKey());
        row.freed().forEach(byFreed::remove);
        waitingBytes -= row.bytes();
        StatementMemory.unpin(row.bytes());
    }
}

package io.quorate.sql.changelog;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.sql.catalog.Publication.Action;
import io.quorate.sql.type.ObjectNames;
import io.quorate.sql.type.encoding.RowTextSize;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/// Logs what one statement does to the rows of a published table.
public final class TableCapture {
    private final CapturedChanges changes;
    private final PublishedTable table;
    private final ObjectNames names;

    TableCapture(CapturedChanges changes, PublishedTable table, ObjectNames names) {
        this.changes = changes;
        this.table = table;
        this.names = names;
    }

    public void inserted(@Nullable Object[] row) {
        if (table.logs(Action.INSERT)) {
            inserted(encode(row));
        }
    }

    /// Logs the insertion of a row that [#encode] has returned.
    public void inserted(ByteSlice row) {
        changes.add(table, new Entry.Insert(table.oid(), row));
    }

    public void deleted(@Nullable Object[] row) {
        table.requireIdentity(Action.DELETE);
        if (table.logs(Action.DELETE)) {
            deleted(identityOf(row));
        }
    }

    /// Logs the deletion of a row whose identity [#identityOf] has returned.
    public void deleted(ByteSlice identity) {
        changes.add(table, new Entry.Delete(table.oid(), identity));
    }

    /// Throws 55000 if the table's updates are published, but nothing identifies its rows.
    public void requireUpdatable() {
        table.requireIdentity(Action.UPDATE);
    }

    public void updated(@Nullable Object[] oldRow, @Nullable Object[] newRow) {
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

    public ByteSlice encode(@Nullable Object[] row) {
        return table.encode(row, _ -> true, names, new RowTextSize());
    }

    public ByteSlice identityOf(@Nullable Object[] row) {
        return table.encodeIdentity(row, names, new RowTextSize());
    }

    /// Whether the log must order the changes of unique keys. Where deletions or insertions are not
    /// published, consumers keep no copy that the order could break.
    public boolean ordersKeys() {
        return table.logs(Action.UPDATE) && table.logs(Action.DELETE) && table.logs(Action.INSERT);
    }
}

package io.quorate.txn.read;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.RowLock;
import io.quorate.txn.call.ValueBudget;
import io.quorate.txn.internal.Transaction.LockedRow;
import java.util.AbstractList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The rows of keys that were just locked. A value that did not fit the [ValueBudget] is read again when it is asked for:
/// the lock has kept it from changing.
public final class LockedRows extends AbstractList<LockedRow> {
    private final List<ByteSlice> keys;
    private final List<LockedRow> rows;
    private final RowLock mode;
    private final Function<ByteSlice, @Nullable ByteSlice> reader;

    public LockedRows(
            List<ByteSlice> keys,
            List<LockedRow> rows,
            RowLock mode,
            Function<ByteSlice, @Nullable ByteSlice> reader) {
        this.keys = keys;
        this.rows = rows;
        this.mode = mode;
        this.reader = reader;
    }

    @Override
    public LockedRow get(int index) {
        LockedRow row = rows.get(index);
        if (!ValueBudget.isDropped(row.value())) {
            return row;
        }
        // With KEY SHARE a value tells only that the row exists.
        return new LockedRow(
                false, mode == RowLock.KEY_SHARE ? ByteSlice.EMPTY : reader.apply(keys.get(index)));
    }

    @Override
    public int size() {
        return rows.size();
    }
}

package io.quorate.txn;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.call.ValueBudget;
import io.quorate.txn.internal.Transaction.LockedRow;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Keeps the newer rows that a statement's first run has locked, so that its second run need not
/// read them. That read would wait for the previous holder's commit while the row is locked.
///
/// A leftover lock keeps its row from changing, unless it is lost with its leader. So each kept
/// value that the second run has used is compared with the row at its snapshot before the run ends.
/// The run's own lock request usually returns that row. Otherwise it is read after all.
final class KeptRows {
    private static final int ROWS_MAX = 16;
    private static final int ROW_BYTES_MAX = 8 << 10;

    /// Looked up by key only.
    private final Map<ByteSlice, ByteSlice> values = new HashMap<>();

    /// The values that the second run has used, and that nothing has confirmed yet.
    private final SortedMap<ByteSlice, ByteSlice> unconfirmed = new TreeMap<>();

    /// The one snapshot at which the values stand in for reads; null before the first.
    private @Nullable Timestamp snapshot;

    /// Keeps the rows of a lock reply, as many as fit.
    void keep(Map<ByteSlice, LockedRow> rows) {
        rows.forEach((key, row) -> {
            ByteSlice value = row.value();
            if (value != null
                    && !ValueBudget.isDropped(value)
                    && values.size() < ROWS_MAX
                    && key.length() + value.length() <= ROW_BYTES_MAX) {
                values.put(key, value);
            }
        });
    }

    boolean has(ByteSlice key) {
        return values.containsKey(key);
    }

    /// Returns the kept value of a key in place of a read at a snapshot, or null if there is none.
    @Nullable ByteSlice use(ByteSlice key, Timestamp at) {
        ByteSlice value = snapshot == null || snapshot.equals(at) ? values.get(key) : null;
        if (value != null) {
            snapshot = at;
            unconfirmed.put(key, value);
        }
        return value;
    }

    /// Confirms used values by rows that a lock request has found unchanged since a snapshot.
    void confirm(Map<ByteSlice, LockedRow> rows, Timestamp at) {
        if (at.equals(snapshot)) {
            unconfirmed
                    .entrySet()
                    .removeIf(used -> {
                        LockedRow row = rows.get(used.getKey());
                        return row != null && used.getValue().equals(row.value());
                    });
        }
    }

    /// Reads the used rows that no lock request has confirmed, and returns whether all are as kept.
    ///
    /// @param readers gives the committed values of keys at a snapshot
    boolean wereCurrent(Function<Timestamp, Function<ByteSlice, @Nullable ByteSlice>> readers) {
        if (snapshot == null || unconfirmed.isEmpty()) {
            return true;
        }
        Function<ByteSlice, @Nullable ByteSlice> reader = readers.apply(snapshot);
        return unconfirmed.entrySet().stream()
                .allMatch(used -> used.getValue().equals(reader.apply(used.getKey())));
    }
}

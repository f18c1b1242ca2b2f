package io.quorate.sql.exec.index;

import io.quorate.sql.type.ValueSize;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Iterates over a statement's changes in batches, and announces the stored rows of each batch
/// before it returns the batch's first change.
public final class AnnouncedChanges implements Iterator<@Nullable Object[]> {
    public static final int BATCH_ROWS_MAX = 1_024;
    public static final long BATCH_BYTES_MAX = 512 << 10;

    private final Iterator<@Nullable Object[]> changes;
    private final Function<@Nullable Object[], @Nullable StoredRow> storedRow;
    private final Consumer<List<StoredRow>> listener;
    private final Deque<@Nullable Object[]> batch = new ArrayDeque<>();

    /// @param storedRow gives the row that a change updates or deletes, or null for an insertion
    public AnnouncedChanges(
            Iterator<@Nullable Object[]> changes,
            Function<@Nullable Object[], @Nullable StoredRow> storedRow,
            Consumer<List<StoredRow>> listener) {
        this.changes = changes;
        this.storedRow = storedRow;
        this.listener = listener;
    }

    @Override
    public boolean hasNext() {
        return !batch.isEmpty() || changes.hasNext();
    }

    @Override
    public @Nullable Object[] next() {
        if (batch.isEmpty()) {
            fill();
        }
        return batch.remove();
    }

    private void fill() {
        List<StoredRow> rows = new ArrayList<>();
        long bytes = 0;
        while (batch.size() < BATCH_ROWS_MAX && bytes < BATCH_BYTES_MAX && changes.hasNext()) {
            @Nullable Object[] change = changes.next();
            batch.add(change);
            bytes += ValueSize.ofRow(change);
            StoredRow row = storedRow.apply(change);
            if (row != null) {
                rows.add(row);
            }
        }
        listener.accept(rows);
    }
}

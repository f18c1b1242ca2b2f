package io.quorate.sql.ddl.backfill;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.sql.ddl.schema.RowTarget;
import io.quorate.txn.api.DuplicateError;
import io.quorate.txn.api.Transaction;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Entries on their way into new indexes. They come in the order of the rows and are written in that of
/// their keys, a great many at a time: to the regions, neighbours cost a fraction of what entries do that
/// lie apart.
final class SortedEntries {
    private static final int ENTRIES_MAX = 1 << 18;
    private static final long BYTES_MAX = 32L << 20;

    private final RowTarget target;
    private final int entriesMax;
    private final List<Entry> entries = new ArrayList<>();
    private long bytes;

    /// @param duplicate the error if the key exists; null if it may
    private record Entry(ByteSlice key, ByteSlice value, @Nullable DuplicateError duplicate) {}

    SortedEntries(RowTarget target) {
        this(target, ENTRIES_MAX);
    }

    /// @param entriesMax how many are sorted at once
    SortedEntries(RowTarget target, int entriesMax) {
        this.target = target;
        this.entriesMax = entriesMax;
    }

    void add(ByteSlice key, ByteSlice value, @Nullable DuplicateError duplicate) {
        entries.add(new Entry(key, value, duplicate));
        bytes += key.length() + value.length();
        if (entries.size() >= entriesMax || bytes >= BYTES_MAX) {
            write();
        }
    }

    /// Writes what is left, and [finishes][RowTarget#finish] the target.
    void finish() {
        write();
        target.finish();
    }

    private void write() {
        entries.sort((left, right) -> {
            Cancellation.step();
            return left.key().compareTo(right.key());
        });
        ByteSlice last = ByteSlice.EMPTY;
        for (Entry entry : entries) {
            Transaction transaction = target.transaction();
            if (entry.duplicate() == null) {
                transaction.put(entry.key(), entry.value());
            } else if (entry.key().equals(last)) {
                throw entry.duplicate().of(entry.key(), entry.value());
            } else {
                transaction.insert(entry.key(), entry.value(), entry.duplicate());
            }
            last = entry.key();
            Cancellation.step();
            target.endRow();
        }
        entries.clear();
        bytes = 0;
    }
}

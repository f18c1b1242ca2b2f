package io.quorate.txn.read;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.call.ValueBudget;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Finds the times at which a locking cursor must search for rows whose keys have vanished.
///
/// A change of the primary key is stored as a delete and an insert, with no link between them. Both have one commit
/// timestamp, so the row is among those that the deleting commit wrote.
public final class MovedRows {
    /// Each commit costs the cursor a run of its query. Beyond these limits, one run covers all commits.
    private static final int COMMITS_MAX = 8;

    private static final int KEYS_MAX = 4096;

    /// The oracle hands out even timestamps, and only those are read at.
    private static final long STEP = 2;

    /// Two snapshots. A row that differs between them may be one that has moved.
    public record Window(Timestamp before, Timestamp after) {}

    private final Function<Timestamp, SnapshotReader> readers;
    private final Timestamp first;
    private final SortedSet<ByteSlice> gone = new TreeSet<>();
    private final TreeSet<Window> pending = new TreeSet<>(Comparator.comparing(Window::after));
    private int commits;

    /// @param first the cursor's snapshot
    public MovedRows(Timestamp first, Function<Timestamp, SnapshotReader> readers) {
        this.first = first;
        this.readers = readers;
    }

    public void noteGone(ByteSlice key) {
        if (gone.size() <= KEYS_MAX) {
            gone.add(key);
        }
    }

    public boolean isEmpty() {
        return gone.isEmpty() && pending.isEmpty();
    }

    /// The next window to search. Requires that this is not empty.
    ///
    /// @param seen a snapshot that has the keys noted since the last call
    public Window next(Timestamp seen, Timestamp now) {
        while (!gone.isEmpty()) {
            ByteSlice key = gone.first();
            if (++commits > COMMITS_MAX || gone.size() > KEYS_MAX || valueAt(now, key) != null) {
                gone.clear();
                pending.clear();
                return new Window(first, now);
            }
            Window deletion = deletionOf(key, seen, now);
            pending.add(deletion);
            gone.remove(key);
            Set<ByteSlice> remaining = presentAt(deletion.after());
            presentAt(deletion.before()).stream()
                    .filter(each -> !remaining.contains(each))
                    .forEach(gone::remove);
        }
        return pending.removeFirst();
    }

    public boolean isWrittenIn(Window window, ByteSlice key) {
        return !Objects.equals(valueAt(window.before(), key), valueAt(window.after(), key));
    }

    /// Bisects the time between a snapshot with the key and one without it.
    private Window deletionOf(ByteSlice key, Timestamp present, Timestamp absent) {
        long low = present.value();
        long high = absent.value();
        while (high - low >= 2 * STEP) {
            Cancellation.check();
            long middle = (low + (high - low) / 2) / STEP * STEP;
            if (valueAt(new Timestamp(middle), key) == null) {
                high = middle;
            } else {
                low = middle;
            }
        }
        return new Window(new Timestamp(low), new Timestamp(high));
    }

    private Set<ByteSlice> presentAt(Timestamp snapshot) {
        return gone.isEmpty()
                ? Set.of()
                : readers.apply(snapshot).getAll(List.copyOf(gone), ValueBudget.ofLocks()).keySet();
    }

    private @Nullable ByteSlice valueAt(Timestamp snapshot, ByteSlice key) {
        return readers.apply(snapshot).get(key);
    }
}

package io.quorate.sql.exclusion;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.region.api.RowLock;
import io.quorate.sql.exclusion.ExclusionIndex.Entry;
import io.quorate.sql.exclusion.ExclusionIndex.Values;
import io.quorate.txn.internal.ConstraintAccess;
import io.quorate.txn.internal.StatementAccess;
import io.quorate.txn.internal.Transaction;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Checks the new rows of one statement against an exclusion constraint. It reads first and locks afterwards, so a
/// writer that waits for the deletion of a conflicting row holds nothing that the deleter needs.
public final class ExclusionChecker {
    /// Past this many rows a statement locks whole groups: one key each.
    private static final int ROWS_WITH_CELLS_MAX = 500;

    /// A scan that passes this many entries without reaching a new row starts again at that row.
    private static final int SKIPPED_ENTRIES_MAX = 16;

    /// A new row's entry and its two neighbours.
    private static final int WINDOW_ENTRIES = 3;

    private final StatementAccess statement;
    private final ConstraintAccess constraints;
    private long guardedRows;

    public ExclusionChecker(StatementAccess statement) {
        this.statement = statement;
        constraints = statement.constraints();
    }

    /// Throws 23P01 if the rows that the transaction has written violate the constraint.
    ///
    /// @param written in the order of writing; a row may have been changed or deleted since
    public void check(
            ExclusionIndex index, List<@Nullable Object[]> written, Conflict.Display display) {
        List<Values> rows = new ArrayList<>(written.size());
        SortedMap<ByteSlice, Values> sorted = new TreeMap<>();
        for (@Nullable Object[] row : written) {
            Cancellation.step();
            Values values = index.valuesOf(row);
            if (values != null) {
                rows.add(values);
                sorted.put(values.position(), values);
            }
        }
        if (rows.isEmpty()) {
            return;
        }
        guardedRows += rows.size();
        QuorateException violation =
                constraints.atLatest(() -> {
                    Conflict conflict = findConflict(index, sorted);
                    if (conflict == null) {
                        guard(sorted.values());
                        return null;
                    }
                    // Waits for a transaction that is removing one of the entries.
                    constraints.guard(
                            List.of(conflict.first().key(), conflict.second().key()),
                            RowLock.KEY_SHARE);
                    return conflict.ofNewRow(
                            placeOf(conflict.first(), rows) > placeOf(conflict.second(), rows),
                            display);
                });
        if (violation != null) {
            throw violation;
        }
    }

    /// For ON CONFLICT DO NOTHING: whether a row that is not written yet would conflict. If not, no other transaction
    /// can commit a conflicting row first.
    public boolean excludes(ExclusionIndex index, @Nullable Object[] row) {
        Values values = index.valuesOf(row);
        if (values == null) {
            return false;
        }
        guardedRows++;
        Entry obstacle =
                constraints.atLatest(() -> {
                    Entry found = findObstacle(index, values);
                    if (found == null) {
                        guard(List.of(values));
                    } else {
                        constraints.awaitWriters(List.of(found.key()));
                    }
                    return found;
                });
        if (obstacle != null) {
            constraints.requireVisible(obstacle.key());
        }
        return obstacle != null;
    }

    /// -1 for an entry that the statement did not write.
    private static int placeOf(Entry entry, List<Values> rows) {
        return rows.stream().map(Values::position).toList().lastIndexOf(entry.values().position());
    }

    private @Nullable Conflict findConflict(
            ExclusionIndex index, SortedMap<ByteSlice, Values> rows) {
        Deque<Values> left = new ArrayDeque<>(rows.values());
        Conflict conflict = null;
        while (conflict == null && !left.isEmpty()) {
            Cancellation.check();
            conflict = sweepFromFirst(index, left);
        }
        return conflict;
    }

    /// Sweeps past at least the first of the new rows, and removes those that it has passed.
    ///
    /// In a disjoint index it compares the entries from the one before a row's position to the one after it. That holds
    /// also for a row that is gone again: an earlier check may have seen it between two entries that now are adjacent.
    private @Nullable Conflict sweepFromFirst(ExclusionIndex index, Deque<Values> left) {
        Values first = left.getFirst();
        Sweep sweep = new Sweep(index);
        int skipped = 0;
        try (Transaction.RowCursor cursor = scanAround(index, first)) {
            for (KeyValue stored = cursor.next(); stored != null; stored = cursor.next()) {
                Cancellation.step();
                Conflict conflict = sweep.add(stored);
                if (conflict != null) {
                    return conflict;
                }
                if (!index.isDisjoint()) {
                    continue;
                }
                while (hasRowOf(first.group(), left)
                        && isPast(stored, left.getFirst().position())) {
                    left.removeFirst();
                    skipped = 0;
                }
                if (!hasRowOf(first.group(), left)
                        || (stored.key().compareTo(left.getFirst().position()) < 0
                                && ++skipped > SKIPPED_ENTRIES_MAX)) {
                    return null;
                }
            }
        }
        while (hasRowOf(first.group(), left)) {
            left.removeFirst();
        }
        return null;
    }

    private @Nullable Entry findObstacle(ExclusionIndex index, Values row) {
        try (Transaction.RowCursor cursor = scanAround(index, row)) {
            for (KeyValue stored = cursor.next(); stored != null; stored = cursor.next()) {
                Cancellation.step();
                Entry entry = index.entryOf(stored);
                if (entry != null && entry.values().conflictsWith(row)) {
                    return entry;
                }
                if (entry != null && row.endsBefore(entry.values())) {
                    break;
                }
            }
        }
        return null;
    }

    /// The group's entries from the first that can conflict with the row.
    private Transaction.RowCursor scanAround(ExclusionIndex index, Values row) {
        KeyRange group = index.entriesOf(row.group());
        if (!index.isDisjoint()) {
            return statement.scan(group, false, 0);
        }
        ByteSlice start;
        try (Transaction.RowCursor before =
                statement.scan(new KeyRange(group.start(), row.position()), true, 1)) {
            KeyValue previous = before.next();
            start = previous == null ? row.position() : previous.key();
        }
        return statement.scan(new KeyRange(start, group.end()), false, WINDOW_ENTRIES);
    }

    private static boolean hasRowOf(ByteSlice group, Deque<Values> left) {
        return !left.isEmpty() && left.getFirst().group().equals(group);
    }

    private static boolean isPast(KeyValue stored, ByteSlice position) {
        return stored.key().compareTo(position) > 0 && !stored.key().startsWith(position);
    }

    private void guard(Collection<Values> rows) {
        GuardKeys keys = new GuardKeys();
        for (Values row : rows) {
            Cancellation.step();
            // Adjacent ranges need not share a cell.
            if (row.overlaps() == 0 || guardedRows > ROWS_WITH_CELLS_MAX) {
                keys.addGroup(row.group());
            } else {
                keys.add(row.group(), row.ranges().getFirst());
            }
        }
        constraints.guard(keys.shared(), RowLock.KEY_SHARE);
        constraints.guard(keys.exclusive(), RowLock.UPDATE);
    }
}

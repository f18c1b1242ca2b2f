package io.quorate.sql.exec.constraint;

import io.quorate.common.check.Check;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.TriggerDescriptor;
import io.quorate.sql.catalog.part.TriggerDescriptor.Event;
import io.quorate.sql.exec.spill.HeldRows;
import io.quorate.sql.exec.spill.Workspace;
import io.quorate.sql.nested.RowStore;
import io.quorate.sql.nested.TriggerCall;
import io.quorate.sql.type.LazyValue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.Function;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The AFTER triggers that wait for the end of a statement, and its transition tables. The rows spill to disk.
public final class TriggerQueue {
    private final Workspace workspace;

    /// The row triggers of the next round: the event's number, its kind, the old row and the new row.
    private @Nullable HeldRows rows;

    /// Events are numbered in firing order.
    private long nextNumber;

    private boolean hasDeferrable;

    /// What the kinds in `rows` stand for; the calls have no rows.
    private final List<TriggerCall> kinds = new ArrayList<>();

    // These two are looked up by key only.
    private final Map<Key, Integer> kindNumbers = new HashMap<>();
    private final Map<Key, Change> changes = new HashMap<>();

    /// In the order of their AFTER STATEMENT triggers.
    private final SequencedSet<Change> ended = new LinkedHashSet<>();

    /// @param oid of a trigger or a table
    private record Key(long oid, Event event) {}

    /// All changes of one kind that a statement and its cascades make to a table, until a trigger has seen their transition
    /// tables.
    public static final class Change {
        private final TableDescriptor table;
        private final Event event;

        /// The ids of the columns that an update sets.
        private final Set<Integer> columns = new HashSet<>();

        private final @Nullable RowStore oldTable;
        private final @Nullable RowStore newTable;

        /// The number of the event that fires its AFTER STATEMENT triggers.
        private long number;

        private Change(TableDescriptor table, Event event, Supplier<RowStore> stores) {
            this.table = table;
            this.event = event;
            oldTable = isWanted(TriggerDescriptor::oldTable) ? stores.get() : null;
            newTable = isWanted(TriggerDescriptor::newTable) ? stores.get() : null;
        }

        private boolean isWanted(Function<TriggerDescriptor, @Nullable String> name) {
            return table.triggers().stream()
                    .anyMatch(each -> each.events().contains(event) && name.apply(each) != null);
        }

        public TableDescriptor table() {
            return table;
        }

        public Event event() {
            return event;
        }

        public Set<Integer> columns() {
            return columns;
        }

        /// Adds a changed row to the transition tables that a trigger reads.
        public void capture(
                @Nullable Object @Nullable [] oldRow, @Nullable Object @Nullable [] newRow) {
            capture(oldTable, oldRow);
            capture(newTable, newRow);
        }

        private void capture(@Nullable RowStore store, @Nullable Object @Nullable [] row) {
            if (store != null && row != null) {
                @Nullable Object[] copy = new Object[table.visibleColumns().size()];
                Arrays.setAll(copy, position -> LazyValue.resolve(row[position]));
                store.add(copy);
            }
        }

        /// The firing of one of its AFTER STATEMENT triggers.
        public TriggerCall callOf(TriggerDescriptor trigger) {
            return new TriggerCall(table, trigger, event, null, null, oldTable, newTable);
        }
    }

    TriggerQueue(Workspace workspace) {
        this.workspace = workspace;
    }

    /// Null if the statement has not begun such a change.
    public @Nullable Change find(TableDescriptor table, Event event) {
        return changes.get(new Key(table.oid(), event));
    }

    public Change begin(TableDescriptor table, Event event) {
        Change change = new Change(table, event, () -> new TransitionTable(workspace.holdRows()));
        changes.put(new Key(table.oid(), event), change);
        return change;
    }

    /// Its AFTER STATEMENT triggers fire after the row triggers so far, unless it goes on later.
    public void end(Change change) {
        change.number = nextNumber++;
        ended.addLast(change);
    }

    /// Closes the transition tables of a trigger that is about to fire. Later cascades begin a new change.
    public void closeTablesOf(TriggerCall call) {
        Change change =
                call.trigger().hasTransitionTables() ? find(call.table(), call.event()) : null;
        if (change != null
                && change.oldTable == call.oldTable()
                && change.newTable == call.newTable()) {
            changes.remove(new Key(call.table().oid(), call.event()));
            call.table()
                    .triggers()
                    .forEach(each -> kindNumbers.remove(new Key(each.oid(), call.event())));
        }
    }

    long nextNumber() {
        return nextNumber;
    }

    boolean hasDeferrable() {
        return hasDeferrable;
    }

    void add(TriggerCall call) {
        hasDeferrable |= call.trigger().deferral().isDeferrable();
        int kind =
                kindNumbers.computeIfAbsent(
                        new Key(call.trigger().oid(), call.event()),
                        _ -> {
                            Change change =
                                    call.trigger().hasTransitionTables()
                                            ? find(call.table(), call.event())
                                            : null;
                            kinds.add(
                                    change == null
                                            ? new TriggerCall(
                                                    call.table(),
                                                    call.trigger(),
                                                    call.event(),
                                                    null,
                                                    null)
                                            : change.callOf(call.trigger()));
                            return kinds.size() - 1;
                        });
        if (rows == null) {
            rows = workspace.holdRows();
        }
        rows.add(new @Nullable Object[] {nextNumber++, (long) kind, call.oldRow(), call.newRow()});
    }

    /// Takes the events that were queued since the last round; null if there are none.
    @Nullable Round nextRound() {
        Round round = rows == null && ended.isEmpty() ? null : new Round();
        rows = null;
        return round;
    }

    /// The trigger events of an [EventRound].
    final class Round {
        private final @Nullable HeldRows calls = rows;
        private final long end = nextNumber;

        boolean mayHaveDeferrable() {
            return hasDeferrable;
        }

        /// Passes each row trigger and its number to the action.
        void forEachRow(ObjLongConsumer<TriggerCall> action) {
            if (calls == null) {
                return;
            }
            for (@Nullable Object[] row : calls) {
                TriggerCall kind =
                        kinds.get(((Long) Check.present(row[1], "it has a kind")).intValue());
                action.accept(
                        new TriggerCall(
                                kind.table(),
                                kind.trigger(),
                                kind.event(),
                                row[2],
                                row[3],
                                kind.oldTable(),
                                kind.newTable()),
                        (Long) Check.present(row[0], "it has a number"));
            }
        }

        /// Takes the next change that ended before an event; null if there is none.
        @Nullable Change takeEndedBefore(long number) {
            return !ended.isEmpty() && ended.getFirst().number < Math.min(number, end)
                    ? ended.removeFirst()
                    : null;
        }

        void close() {
            if (calls != null) {
                calls.close();
            }
        }
    }

    /// It can be read any number of times.
    private record TransitionTable(HeldRows rows) implements RowStore {
        @Override
        public void add(@Nullable Object[] row) {
            rows.add(row);
        }

        @Override
        public Iterator<@Nullable Object[]> read() {
            return rows.iterator();
        }
    }
}

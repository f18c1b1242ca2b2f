package io.quorate.sql.exec.dml;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.RowLock;
import io.quorate.sql.catalog.part.TriggerDescriptor.Event;
import io.quorate.sql.exec.index.StoredRow;
import io.quorate.sql.exec.runtime.Evaluator;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.runtime.Operator;
import io.quorate.sql.exec.spill.Account;
import io.quorate.sql.exec.spill.HeldRows;
import io.quorate.sql.exec.spill.Workspace;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.type.ValueSize;
import io.quorate.sql.type.value.HeapSize;
import io.quorate.txn.internal.StatementAccess;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Does for each row of its input what MERGE says: the input's rows are those of the data source, then
/// the columns and the key of the table's row that matches, which are NULL where none does.
public final class MergeOperator extends ChangeOperator {
    /// What happens to one row of the table.
    ///
    /// @param oldKey and `oldRow`: null for an insert
    /// @param newKey and `newRow`: null for a delete
    /// @param source the row of the data source; empty without RETURNING
    private record Change(
            @Nullable Object[] source,
            @Nullable ByteSlice oldKey,
            @Nullable Object @Nullable [] oldRow,
            @Nullable ByteSlice newKey,
            @Nullable Object @Nullable [] newRow) {}

    private final Operator input;
    private final PlanNode.Merge node;
    private final int width;
    private @Nullable Triggers triggers;

    public MergeOperator(Operator input, PlanNode.Merge node, Frame frame) {
        super(frame, node.returning());
        this.input = input;
        this.node = node;
        this.width = node.table().rows().table().columns().size();
    }

    @Override
    void change() {
        TableWriter writer = TableWriter.of(node.table(), frame());
        for (PlanNode.MergeBranch branch : node.branches()) {
            if (branch.action() instanceof PlanNode.MergeAction.Update update) {
                writer.assigns(update.positions());
            }
        }
        beginTriggers();
        Rechecker rechecker = Rechecker.ofRun(node.recheck(), frame());
        if (frame().run().goesRowByRow(node)) {
            changeRowByRow(writer, rechecker);
            return;
        }
        Workspace workspace = frame().run().workspace();
        try (HeldRows changes = workspace.holdRows();
                Account takenKeys = workspace.spillable()) {
            Set<ByteSlice> taken = new HashSet<>();
            Consumer<Choice> add =
                    choice ->
                            decide(choice, writer, taken, takenKeys)
                                    .ifPresent(change -> changes.add(flatten(change)));
            OrderedLocks locks =
                    new OrderedLocks(
                            frame().context().statement(),
                            node.table(),
                            RowLock.NO_KEY_UPDATE,
                            rechecker);
            try (HeldRows rows = frame().run().hold(input)) {
                if (rechecker == null) {
                    rows.forEach(row -> add.accept(choose(row)));
                } else {
                    lockAndChoose(rows, locks, rechecker, add);
                }
            }
            if (rechecker == null) {
                locks.lock(taken);
            }
            carryOut(changes, writer);
        }
    }

    /// A row of the input with the number of its branch, or -1 if none applies.
    @SuppressWarnings("ArrayRecordComponent") // Choices are not compared.
    private record Choice(@Nullable Object[] row, int branch) {}

    /// Locks the rows that the snapshot would have changed, and then passes on the choice for each row of the input.
    private void lockAndChoose(
            HeldRows rows, OrderedLocks locks, Rechecker rechecker, Consumer<Choice> action) {
        try (HeldRows branches = frame().run().workspace().holdRows()) {
            for (@Nullable Object[] row : rows) {
                Choice choice = choose(row);
                branches.add(new Object[] {(long) choice.branch()});
                if (changesMatch(choice)) {
                    locks.add(keyOf(row), ValueSize.ofRow(row));
                }
            }
            Set<ByteSlice> gone = locks.finish();
            Iterator<@Nullable Object[]> chosen = branches.iterator();
            for (@Nullable Object[] row : rows) {
                Long branch = (Long) Check.present(chosen.next()[0], "each row has a choice");
                Choice choice = new Choice(row, branch.intValue());
                if (changesMatch(choice)) {
                    ByteSlice key = keyOf(row);
                    @Nullable Object[] current =
                            gone.contains(key) ? null : rechecker.current(row, List.of(key));
                    chooseAgain(choice, current, rechecker).forEach(action);
                } else {
                    action.accept(choice);
                }
            }
        }
    }

    /// As in PostgreSQL, a row of the source whose match is gone, or fails its recheck, counts as not matched. With NOT MATCHED
    /// BY SOURCE, both rows of a match that has ended get an action.
    ///
    /// @param current the row after its lock and recheck; null if the table's row is gone or fails that
    private List<Choice> chooseAgain(
            Choice first, @Nullable Object @Nullable [] current, Rechecker rechecker) {
        List<Choice> choices = new ArrayList<>(2);
        if (current != null) {
            choices.add(rechecker.hasChanged(keyOf(current)) ? choose(current) : first);
        }
        if (hasSource(first.row()) && (current == null || !hasSource(current))) {
            @Nullable Object[] unmatched = first.row().clone();
            Arrays.fill(unmatched, unmatched.length - 1 - width, unmatched.length, null);
            choices.add(choose(unmatched));
        }
        return choices;
    }

    private boolean hasSource(@Nullable Object[] row) {
        return !node.keepsTarget() || row[row.length - 2 - width] != null;
    }

    private boolean changesMatch(Choice choice) {
        if (choice.branch() < 0) {
            return false;
        }
        PlanNode.MergeBranch branch = node.branches().get(choice.branch());
        return branch.matched() && !(branch.action() instanceof PlanNode.MergeAction.Nothing);
    }

    private void changeRowByRow(TableWriter writer, @Nullable Rechecker rechecker) {
        StatementAccess statement = frame().context().statement();
        Set<ByteSlice> taken = new HashSet<>();
        try (Account takenKeys = frame().run().workspace().spillable()) {
            Consumer<Choice> act =
                    choice ->
                            statement
                                    .beforeStatement(() -> decide(choice, writer, taken, takenKeys))
                                    .filter(change ->
                                            rechecker != null || lock(choice.row(), change))
                                    .ifPresent(change ->
                                            carryOut(
                                                    Collections.<@Nullable Object[]>singletonList(
                                                            flatten(change)),
                                                    writer));
            ChangeInput.forEach(
                    node.input(),
                    input,
                    frame(),
                    row -> {
                        Choice first = statement.beforeStatement(() -> choose(row));
                        if (rechecker == null) {
                            act.accept(first);
                        } else {
                            lockAndChoose(first, rechecker).forEach(act);
                        }
                    });
        }
    }

    private List<Choice> lockAndChoose(Choice first, Rechecker rechecker) {
        if (!changesMatch(first)) {
            return List.of(first);
        }
        @Nullable Object[] current =
                TargetRows.lockBetweenWrites(
                        first.row(), keyOf(first.row()), RowLock.NO_KEY_UPDATE, rechecker, frame());
        return frame().context()
                .statement()
                .beforeStatement(() -> chooseAgain(first, current, rechecker));
    }

    /// Locks the row that a change updates or deletes. False if it is gone.
    private boolean lock(@Nullable Object[] row, Change change) {
        ByteSlice key = change.oldKey();
        return key == null
                || TargetRows.lockBetweenWrites(row, key, RowLock.NO_KEY_UPDATE, null, frame())
                        != null;
    }

    /// What is to be done for a row of the input. Adds the key of the table's row to `taken`.
    private Optional<Change> decide(
            Choice choice, TableWriter writer, Set<ByteSlice> taken, Account takenKeys) {
        Change change =
                choice.branch() < 0
                        ? null
                        : prepare(
                                node.branches().get(choice.branch()).action(),
                                choice.row(),
                                writer);
        if (change != null && change.oldKey() != null) {
            refuseSecond(change.oldKey(), taken);
            takenKeys.take(HeapSize.of(change.oldKey()) + HeapSize.MAP_ENTRY);
        }
        return Optional.ofNullable(change);
    }

    private void beginTriggers() {
        Triggers found = triggersOf(node.table());
        if (found == null) {
            return;
        }
        triggers = found;
        Set<Event> events = new HashSet<>();
        for (PlanNode.MergeBranch branch : node.branches()) {
            switch (branch.action()) {
                case PlanNode.MergeAction.Insert _ -> events.add(Event.INSERT);
                case PlanNode.MergeAction.Delete _ -> events.add(Event.DELETE);
                case PlanNode.MergeAction.Update update -> {
                    events.add(Event.UPDATE);
                    found.assigns(update.positions());
                }
                case PlanNode.MergeAction.Nothing _ -> {}
            }
        }
        Stream.of(Event.INSERT, Event.UPDATE, Event.DELETE)
                .filter(events::contains)
                .forEach(found::begin);
    }

    /// Row by row. The new rows are not checked yet, and their keys are placeholders.
    private void carryOut(
            Iterable<@Nullable Object[]> changes, TableWriter writer, Triggers firing) {
        for (@Nullable Object[] flat : changes) {
            Change change = changeOf(flat);
            ByteSlice key = change.oldKey();
            @Nullable Object[] oldRow = change.oldRow();
            @Nullable Object[] newRow = change.newRow();
            if (key == null || oldRow == null) {
                @Nullable Object[] row =
                        firing.insert(writer, Check.present(newRow, "it is an insert"));
                if (row != null) {
                    // RETURNING takes only the table's oid from the key.
                    done(change, node.returning() == null ? null : writer.newKey(row), row);
                }
            } else if (newRow == null) {
                if (firing.delete(writer, key, oldRow)) {
                    done(change, key, oldRow);
                }
            } else {
                Triggers.Updated updated = firing.update(writer, key, oldRow, newRow);
                if (updated != null) {
                    done(change, updated.key(), updated.row());
                }
            }
        }
    }

    /// Counts a change, and evaluates RETURNING over the row that it wrote or deleted.
    private void done(Change change, @Nullable ByteSlice key, @Nullable Object[] row) {
        if (node.returning() == null) {
            changed(Evaluator.NO_ROW);
            return;
        }
        int first = change.source().length;
        @Nullable Object[] all = Arrays.copyOf(change.source(), first + 2 * width + 4);
        System.arraycopy(row, 0, all, first, width);
        all[first + width] = key;
        all[first + width + 1] =
                change.oldKey() == null ? "INSERT" : change.newKey() == null ? "DELETE" : "UPDATE";
        if (change.oldRow() != null) {
            System.arraycopy(change.oldRow(), 0, all, first + width + 2, width);
        }
        all[all.length - 2] = change.oldKey();
        all[all.length - 1] = change.newKey();
        changed(all);
    }

    /// As one row that can spill: both keys, the old row, the new row and the source's.
    private @Nullable Object[] flatten(Change change) {
        @Nullable Object[] flat = new Object[2 + 2 * width + change.source().length];
        System.arraycopy(change.source(), 0, flat, 2 + 2 * width, change.source().length);
        flat[0] = change.oldKey();
        flat[1] = change.newKey();
        if (change.oldRow() != null) {
            System.arraycopy(change.oldRow(), 0, flat, 2, width);
        }
        if (change.newRow() != null) {
            System.arraycopy(change.newRow(), 0, flat, 2 + width, width);
        }
        return flat;
    }

    private Change changeOf(@Nullable Object[] flat) {
        Cancellation.step();
        return new Change(
                Arrays.copyOfRange(flat, 2 + 2 * width, flat.length),
                (ByteSlice) flat[0],
                flat[0] == null ? null : Arrays.copyOfRange(flat, 2, 2 + width),
                (ByteSlice) flat[1],
                flat[1] == null ? null : Arrays.copyOfRange(flat, 2 + width, 2 + 2 * width));
    }

    private Choice choose(@Nullable Object[] row) {
        Cancellation.step();
        boolean matched = row[row.length - 1] != null;
        for (int number = 0; number < node.branches().size(); number++) {
            PlanNode.MergeBranch branch = node.branches().get(number);
            if (branch.matched() == matched && frame().passes(branch.condition(), row)) {
                return new Choice(row, number);
            }
        }
        return new Choice(row, -1);
    }

    /// Null for DO NOTHING.
    private @Nullable Change prepare(
            PlanNode.MergeAction action, @Nullable Object[] row, TableWriter writer) {
        @Nullable Object[] source =
                node.returning() == null
                        ? Evaluator.NO_ROW
                        : Arrays.copyOf(row, row.length - 1 - width);
        return switch (action) {
            case PlanNode.MergeAction.Nothing nothing -> null;
            case PlanNode.MergeAction.Delete delete ->
                    new Change(source, keyOf(row), tableRow(row), null, null);
            case PlanNode.MergeAction.Insert insert -> {
                @Nullable Object[] newRow = new Object[width];
                for (int i = 0; i < width; i++) {
                    newRow[i] = frame().evaluate(insert.row().get(i), row);
                }
                if (triggers != null) {
                    yield new Change(source, null, null, ByteSlice.EMPTY, newRow);
                }
                writer.check(newRow);
                yield new Change(source, null, null, writer.newKey(newRow), newRow);
            }
            case PlanNode.MergeAction.Update update -> {
                @Nullable Object[] newRow = tableRow(row);
                Assignments.apply(update.positions(), update.values(), row, newRow, frame());
                if (triggers != null) {
                    yield new Change(source, keyOf(row), tableRow(row), ByteSlice.EMPTY, newRow);
                }
                ByteSlice newKey = writer.checkUpdate(keyOf(row), tableRow(row), newRow);
                writer.checkViews(newRow);
                yield new Change(source, keyOf(row), tableRow(row), newKey, newRow);
            }
        };
    }

    private static ByteSlice keyOf(@Nullable Object[] row) {
        return (ByteSlice) Check.present(row[row.length - 1], "a match has a key");
    }

    private @Nullable Object[] tableRow(@Nullable Object[] row) {
        return Arrays.copyOfRange(row, row.length - 1 - width, row.length - 1);
    }

    private void refuseSecond(ByteSlice key, Set<ByteSlice> taken) {
        if (frame().run().isWritten(key) || !taken.add(key)) {
            throw new QuorateException(
                            ErrorCode.CARDINALITY_VIOLATION,
                            "MERGE command cannot affect row a second time")
                    .withHint(
                            "Ensure that not more than one source row matches any one target row.");
        }
    }

    /// What goes, goes before what comes, so that rows may take over keys.
    private void carryOut(Iterable<@Nullable Object[]> changes, TableWriter writer) {
        Iterable<@Nullable Object[]> announced =
                writer.expecting(
                        changes,
                        flat ->
                                flat[0] instanceof ByteSlice key
                                        ? new StoredRow(key, Arrays.copyOfRange(flat, 2, 2 + width))
                                        : null);
        if (triggers != null) {
            carryOut(announced, writer, triggers);
            return;
        }
        for (@Nullable Object[] flat : announced) {
            Change change = changeOf(flat);
            if (change.oldKey() == null || change.oldRow() == null) {
                continue;
            }
            if (change.newKey() == null || change.newRow() == null) {
                writer.delete(change.oldKey(), change.oldRow());
            } else {
                writer.removeOld(
                        change.oldKey(), change.oldRow(), change.newKey(), change.newRow());
            }
        }
        for (@Nullable Object[] flat : changes) {
            Change change = changeOf(flat);
            if (change.newKey() != null && change.newRow() != null) {
                if (change.oldKey() == null || change.oldRow() == null) {
                    writer.insert(change.newKey(), change.newRow());
                } else {
                    writer.writeNew(
                            change.oldKey(), change.oldRow(), change.newKey(), change.newRow());
                }
                done(change, change.newKey(), change.newRow());
            } else {
                done(change, change.oldKey(), Check.present(change.oldRow(), "it is a delete"));
            }
        }
    }
}

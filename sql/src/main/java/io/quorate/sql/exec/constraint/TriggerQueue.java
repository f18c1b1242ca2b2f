package io.quorate.sql.exec.constraint;

import io.quorate.common.check.Check;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TriggerDescriptor.Event;
import io.quorate.sql.exec.spill.HeldRows;
import io.quorate.sql.exec.spill.Workspace;
import io.quorate.sql.nested.TriggerCall;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The AFTER triggers that wait for the end of a statement, and which statement triggers it has met. The rows spill to disk.
public final class TriggerQueue {
    private final HeldRows rows;

    /// What the numbers in `rows` stand for; the calls have no rows.
    private final List<TriggerCall> kinds = new ArrayList<>();

    private final List<Change> changes = new ArrayList<>();

    /// A kind of change that the statement makes to a table.
    ///
    /// @param columns the ids of those that an update sets
    public record Change(TableDescriptor table, Event event, Set<Integer> columns) {}

    TriggerQueue(Workspace workspace) {
        rows = workspace.holdRows();
    }

    /// Notes a kind of change. False if the statement has made one to the table before.
    public boolean begin(Change change) {
        int afterOthers = changes.size();
        for (int i = changes.size() - 1; i >= 0; i--) {
            Change earlier = changes.get(i);
            if (earlier.table().oid() == change.table().oid()) {
                if (earlier.event() == change.event()) {
                    earlier.columns().addAll(change.columns());
                    return false;
                }
                afterOthers = i;
            }
        }
        changes.add(
                afterOthers,
                new Change(change.table(), change.event(), new HashSet<>(change.columns())));
        return true;
    }

    /// In the order of their AFTER STATEMENT triggers: by table, and there the last first.
    public List<Change> changes() {
        return changes;
    }

    public void add(TriggerCall call) {
        int kind = 0;
        while (kind < kinds.size()
                && !(kinds.get(kind).trigger().oid() == call.trigger().oid()
                        && kinds.get(kind).event() == call.event())) {
            kind++;
        }
        if (kind == kinds.size()) {
            kinds.add(new TriggerCall(call.table(), call.trigger(), call.event(), null, null));
        }
        rows.add(new @Nullable Object[] {(long) kind, call.oldRow(), call.newRow()});
    }

    /// Hands over the row triggers in the order in which they came. Called once.
    public void drain(Consumer<TriggerCall> action) {
        for (@Nullable Object[] row : rows) {
            TriggerCall kind =
                    kinds.get(((Long) Check.present(row[0], "it has a kind")).intValue());
            action.accept(
                    new TriggerCall(kind.table(), kind.trigger(), kind.event(), row[1], row[2]));
        }
        rows.close();
    }
}

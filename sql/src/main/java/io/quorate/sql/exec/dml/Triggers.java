package io.quorate.sql.exec.dml;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.catalog.ColumnDescriptor;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TriggerDescriptor;
import io.quorate.sql.catalog.TriggerDescriptor.Event;
import io.quorate.sql.exec.constraint.TriggerQueue;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.nested.TriggerCall;
import io.quorate.sql.nested.TriggerHost;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.type.TypedDatum;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Changes the rows of a table that has triggers, one at a time, so that each BEFORE trigger sees the earlier ones. AFTER
/// triggers are queued until the statement's constraints are checked.
public final class Triggers {
    private final TableDescriptor table;
    private final List<ColumnDescriptor> visible;
    private final List<PlanNode.GeneratedColumn> generated;
    private final TriggerHost host;
    private final TriggerQueue queue;

    private Triggers(PlanNode.ChangedTable changed, TriggerHost host, Frame frame) {
        table = changed.rows().table();
        generated = changed.generated();
        this.host = host;
        visible = table.visibleColumns();
        queue = frame.run().checks().triggers(frame.run().workspace());
    }

    /// Null if the table has none.
    static @Nullable Triggers of(PlanNode.ChangedTable changed, Frame frame) {
        TableDescriptor table = changed.rows().table();
        if (table.triggers().isEmpty()
                && (changed.members() == null
                        || changed.stored().stream()
                                .allMatch(each -> each.rows().table().triggers().isEmpty()))) {
            return null;
        }
        TriggerHost host = (TriggerHost) frame.call();
        if (!host.firesTriggers()) {
            return null;
        }
        if (changed.members() != null) {
            throw new QuorateException(
                            ErrorCode.FEATURE_NOT_SUPPORTED,
                            "changing \""
                                    + table.name()
                                    + "\" together with its partitions or inheritors is not supported where one has triggers")
                    .withHint("Name the partition, or use ONLY.");
        }
        return new Triggers(changed, host, frame);
    }

    /// For an INSERT that may get no row at all.
    public static void beginInsert(PlanNode.Insert insert, Frame frame) {
        Triggers triggers = of(insert.table(), frame);
        if (triggers != null) {
            triggers.begin(Event.INSERT, Set.of());
        }
    }

    /// The ids of the columns that an update sets, with the generated ones that may change.
    Set<Integer> columnsAt(int[] positions) {
        Set<Integer> ids = new HashSet<>();
        for (int position : positions) {
            ids.add(table.columns().get(position).id());
        }
        for (PlanNode.GeneratedColumn each : generated) {
            ColumnDescriptor column = table.columns().get(each.position());
            if (isWatched(column) && mayChange(each, positions)) {
                ids.add(column.id());
            }
        }
        return ids;
    }

    private boolean isWatched(ColumnDescriptor column) {
        return table.triggers().stream()
                .anyMatch(trigger -> trigger.columnIds().contains(column.id()));
    }

    /// A BEFORE trigger can change any column that it is generated from.
    private boolean mayChange(PlanNode.GeneratedColumn column, int[] positions) {
        return table.triggers().stream()
                        .anyMatch(each ->
                                each.isBefore()
                                        && each.isForEachRow()
                                        && each.events().contains(Event.UPDATE))
                || Arrays.stream(positions).anyMatch(Exprs.slots(column.value().expr())::get);
    }

    /// Fires the BEFORE STATEMENT triggers, unless the statement has done so.
    ///
    /// @param columns see [#columnsAt]
    void begin(Event event, Set<Integer> columns) {
        TriggerQueue.Change change = new TriggerQueue.Change(table, event, columns);
        if (queue.begin(change)) {
            fireForStatement(change, true, host);
        }
    }

    /// Once the statement's rows are written and checked.
    static void fireQueued(TriggerQueue queue, Frame frame) {
        // Duplicate keys and outdated rows are found here.
        frame.context().transaction().endStatement();
        TriggerHost host = (TriggerHost) frame.call();
        queue.drain(host::fire);
        queue.changes().forEach(change -> fireForStatement(change, false, host));
    }

    private static void fireForStatement(
            TriggerQueue.Change change, boolean isBefore, TriggerHost host) {
        for (TriggerDescriptor trigger : change.table().triggers()) {
            if (!trigger.isForEachRow()
                    && applies(trigger, isBefore, change.event(), change.columns())) {
                TriggerCall call =
                        new TriggerCall(change.table(), trigger, change.event(), null, null);
                if (host.holds(call)) {
                    host.fire(call);
                }
            }
        }
    }

    private static boolean applies(
            TriggerDescriptor trigger, boolean isBefore, Event event, Set<Integer> columns) {
        return trigger.isBefore() == isBefore
                && trigger.firesOn(event)
                && (event != Event.UPDATE
                        || trigger.columnIds().isEmpty()
                        || !Collections.disjoint(trigger.columnIds(), columns));
    }

    /// Returns the row as it was written; null if a trigger skipped it.
    @Nullable Object @Nullable [] insert(TableWriter writer, @Nullable Object[] given) {
        @Nullable Object[] row = beforeInsert(given);
        if (row != null) {
            writer.check(row);
            writer.insert(writer.newKey(row), row);
            afterInsert(row);
        }
        return row;
    }

    /// Null if a trigger skips the row.
    @Nullable Object @Nullable [] beforeInsert(@Nullable Object[] row) {
        return before(Event.INSERT, Set.of(), null, row);
    }

    void afterInsert(@Nullable Object[] row) {
        after(Event.INSERT, Set.of(), null, row);
    }

    /// A row as it was written, and its key.
    record Updated(ByteSlice key, @Nullable Object[] row) {}

    /// Null if a trigger skipped the row.
    @Nullable Updated update(
            TableWriter writer,
            ByteSlice key,
            @Nullable Object[] oldRow,
            @Nullable Object[] given,
            Set<Integer> columns) {
        @Nullable Object[] row = before(Event.UPDATE, columns, oldRow, given);
        if (row == null) {
            return null;
        }
        ByteSlice newKey = writer.checkUpdate(key, row);
        writer.checkViews(row);
        writer.removeOld(key, oldRow, newKey, row);
        writer.writeNew(key, oldRow, newKey, row);
        after(Event.UPDATE, columns, oldRow, row);
        return new Updated(newKey, row);
    }

    /// False if a trigger skipped the row.
    boolean delete(TableWriter writer, ByteSlice key, @Nullable Object[] row) {
        for (TriggerDescriptor trigger : table.triggers()) {
            if (trigger.isForEachRow() && applies(trigger, true, Event.DELETE, Set.of())) {
                TriggerCall call =
                        new TriggerCall(table, trigger, Event.DELETE, recordOf(row), null);
                if (host.holds(call) && host.fire(call) == null) {
                    return false;
                }
            }
        }
        writer.delete(key, row);
        after(Event.DELETE, Set.of(), row, null);
        return true;
    }

    /// The new row as the triggers leave it, in an array of its own; null if one skips it.
    private @Nullable Object @Nullable [] before(
            Event event,
            Set<Integer> columns,
            @Nullable Object @Nullable [] oldRow,
            @Nullable Object[] given) {
        @Nullable Object[] row = given.clone();
        for (int i = 0; i < visible.size(); i++) {
            if (visible.get(i).isGenerated()) {
                row[i] = null;
            }
        }
        for (TriggerDescriptor trigger : table.triggers()) {
            if (!trigger.isForEachRow() || !applies(trigger, true, event, columns)) {
                continue;
            }
            TriggerCall call =
                    new TriggerCall(table, trigger, event, recordOf(oldRow), recordOf(row));
            if (host.holds(call)) {
                if (!(host.fire(call) instanceof List<?> result)) {
                    return null;
                }
                for (int i = 0; i < visible.size(); i++) {
                    row[i] = ((TypedDatum) result.get(i)).value();
                }
            }
        }
        return row;
    }

    private void after(
            Event event,
            Set<Integer> columns,
            @Nullable Object @Nullable [] oldRow,
            @Nullable Object @Nullable [] newRow) {
        for (TriggerDescriptor trigger : table.triggers()) {
            if (trigger.isForEachRow() && applies(trigger, false, event, columns)) {
                TriggerCall call =
                        new TriggerCall(table, trigger, event, recordOf(oldRow), recordOf(newRow));
                if (host.holds(call)) {
                    queue.add(call);
                }
            }
        }
    }

    private @Nullable List<TypedDatum> recordOf(@Nullable Object @Nullable [] row) {
        if (row == null) {
            return null;
        }
        List<TypedDatum> record = new ArrayList<>(visible.size());
        for (ColumnDescriptor column : visible) {
            record.add(new TypedDatum(column.name(), column.type(), row[record.size()]));
        }
        return record;
    }
}

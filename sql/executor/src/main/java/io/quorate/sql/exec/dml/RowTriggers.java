package io.quorate.sql.exec.dml;

import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.builtin.BuiltInTrigger;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.TriggerDescriptor;
import io.quorate.sql.catalog.part.TriggerDescriptor.Event;
import io.quorate.sql.catalog.part.TriggerDescriptor.Timing;
import io.quorate.sql.exec.constraint.ConstraintChecks;
import io.quorate.sql.nested.TriggerCall;
import io.quorate.sql.nested.TriggerHost;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.type.TypedDatum;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/// The row triggers of one table, for rows that have the columns of the table that the statement names.
final class RowTriggers {
    private final TableDescriptor table;
    private final List<ColumnDescriptor> visible;

    /// For each column, its position in those rows.
    private final IntUnaryOperator slots;

    /// The ids of the columns that an update sets.
    private final Set<Integer> updated;

    private final TriggerHost host;
    private final ConstraintChecks checks;
    private final boolean isReplica;

    /// @param assigned the positions that an update sets, in the statement's rows
    RowTriggers(
            PlanNode.ChangedTable changed,
            IntUnaryOperator slots,
            BitSet assigned,
            TriggerHost host,
            ConstraintChecks checks) {
        table = changed.rows().table();
        visible = table.visibleColumns();
        this.slots = slots;
        this.host = host;
        this.checks = checks;
        isReplica = host.isReplica();
        updated = updatedColumns(changed, slots, assigned);
    }

    /// The ids of the assigned columns and of the generated ones that may change, if any trigger asks.
    static Set<Integer> updatedColumns(
            PlanNode.ChangedTable changed, IntUnaryOperator slots, BitSet assigned) {
        TableDescriptor table = changed.rows().table();
        if (assigned.isEmpty()
                || table.triggers().stream()
                        .allMatch(each ->
                                each.columnIds().isEmpty() && BuiltInTrigger.of(each) == null)) {
            return Set.of();
        }
        Set<Integer> ids = new HashSet<>();
        BitSet own = new BitSet();
        for (int i = 0; i < table.visibleColumns().size(); i++) {
            if (assigned.get(slots.applyAsInt(i))) {
                own.set(i);
                ids.add(table.columns().get(i).id());
            }
        }
        for (PlanNode.GeneratedColumn each : changed.generated()) {
            if (each.isComputedBy(own::get, table)) {
                ids.add(table.columns().get(each.position()).id());
            }
        }
        return ids;
    }

    static boolean applies(
            TriggerDescriptor trigger, Event event, Set<Integer> updated, boolean isReplica) {
        return trigger.firesOn(event, isReplica)
                && (event != Event.UPDATE
                        || trigger.columnIds().isEmpty()
                        || !Collections.disjoint(trigger.columnIds(), updated));
    }

    private boolean applies(TriggerDescriptor trigger, Timing timing, Event event) {
        return trigger.isForEachRow()
                && trigger.timing() == timing
                && applies(trigger, event, updated, isReplica);
    }

    /// Fires the BEFORE or INSTEAD OF triggers of an insert or update. Returns the new row as they leave it, in an array of its
    /// own; null if one skips it.
    ///
    /// @param check sees the row after each trigger
    @Nullable Object @Nullable [] rewrite(
            Timing timing,
            @Nullable Object @Nullable [] oldRow,
            @Nullable Object[] given,
            BiConsumer<TriggerDescriptor, @Nullable Object[]> check) {
        Event event = oldRow == null ? Event.INSERT : Event.UPDATE;
        @Nullable Object[] row = given.clone();
        // An insert has generated values only if an update has moved its row here.
        for (int i = 0; event == Event.UPDATE && i < visible.size(); i++) {
            if (visible.get(i).isGenerated()) {
                row[slots.applyAsInt(i)] = null;
            }
        }
        for (TriggerDescriptor trigger : table.triggers()) {
            if (!applies(trigger, timing, event)) {
                continue;
            }
            TriggerCall call =
                    new TriggerCall(
                            table,
                            trigger,
                            event,
                            recordOf(oldRow),
                            recordOf(row),
                            null,
                            null,
                            updated);
            if (host.holds(call)) {
                if (!(host.fire(call) instanceof List<?> result)) {
                    return null;
                }
                for (int i = 0; i < visible.size(); i++) {
                    row[slots.applyAsInt(i)] = ((TypedDatum) result.get(i)).unresolved();
                }
                check.accept(trigger, row);
            }
        }
        return row;
    }

    /// Fires the BEFORE or INSTEAD OF triggers of a delete. False if one skips the row.
    boolean allowDelete(Timing timing, @Nullable Object[] row) {
        for (TriggerDescriptor trigger : table.triggers()) {
            if (applies(trigger, timing, Event.DELETE)) {
                TriggerCall call =
                        new TriggerCall(table, trigger, Event.DELETE, recordOf(row), null);
                if (host.holds(call) && host.fire(call) == null) {
                    return false;
                }
            }
        }
        return true;
    }

    void queueAfter(
            Event event,
            @Nullable Object @Nullable [] oldRow,
            @Nullable Object @Nullable [] newRow) {
        for (TriggerDescriptor trigger : table.triggers()) {
            if (applies(trigger, Timing.AFTER, event)) {
                TriggerCall call =
                        new TriggerCall(table, trigger, event, recordOf(oldRow), recordOf(newRow));
                if (host.holds(call)) {
                    checks.addTrigger(call);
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
            record.add(
                    new TypedDatum(
                            column.name(), column.type(), row[slots.applyAsInt(record.size())]));
        }
        return record;
    }
}

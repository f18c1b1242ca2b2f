package io.quorate.sql.exec.dml;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.TableTree.Member;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.TriggerDescriptor;
import io.quorate.sql.catalog.part.TriggerDescriptor.Event;
import io.quorate.sql.catalog.part.TriggerDescriptor.Timing;
import io.quorate.sql.exec.constraint.ConstraintChecks;
import io.quorate.sql.exec.constraint.TriggerQueue;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.nested.TriggerCall;
import io.quorate.sql.nested.TriggerHost;
import io.quorate.sql.plan.PlanNode;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Changes rows one at a time where there are triggers, so that each BEFORE trigger sees the earlier rows. AFTER triggers are
/// queued for [AfterEvents].
///
/// Statement triggers and transition tables are those of the table that the statement names. Row triggers are those of the
/// partition or inheritor that has the row.
public final class Triggers {
    private final PlanNode.ChangedTable changed;
    private final Frame frame;
    private final TriggerHost host;
    private final ConstraintChecks checks;
    private final TriggerQueue queue;

    /// The positions of the columns that an update sets.
    private final BitSet assigned = new BitSet();

    /// The last first, which is the order of their AFTER STATEMENT triggers.
    private final Deque<TriggerQueue.Change> begun = new ArrayDeque<>(3);

    /// By the number of the member; 0 for a table without members. Looked up by key only.
    private final Map<Integer, RowTriggers> rowTriggers = new HashMap<>(2);

    private Triggers(PlanNode.ChangedTable changed, TriggerHost host, Frame frame) {
        this.changed = changed;
        this.host = host;
        this.frame = frame;
        checks = frame.run().checks();
        queue = checks.triggers(frame.run().workspace());
    }

    /// Null if the table and its members have none.
    static @Nullable Triggers of(PlanNode.ChangedTable changed, Frame frame) {
        if (!exist(changed)) {
            return null;
        }
        TriggerHost host = (TriggerHost) frame.call();
        return host.firesTriggers() ? new Triggers(changed, host, frame) : null;
    }

    static boolean exist(PlanNode.ChangedTable changed) {
        PlanNode.Members members = changed.members();
        return !changed.rows().table().triggers().isEmpty()
                || (members != null && members.tree().hasTriggers());
    }

    /// For an INSERT that may get no row at all.
    public static void beginInsert(PlanNode.Insert insert, Frame frame) {
        Triggers triggers = of(insert.table(), frame);
        if (triggers != null) {
            triggers.begin(Event.INSERT);
            triggers.end();
        }
    }

    // Statements.

    /// Notes columns that an update sets, before it begins.
    void assigns(int[] positions) {
        for (int position : positions) {
            assigned.set(position);
        }
    }

    /// Fires the BEFORE STATEMENT triggers, unless the statement has done so.
    void begin(Event event) {
        TableDescriptor table = changed.rows().table();
        TriggerQueue.Change known = queue.find(table, event);
        TriggerQueue.Change change = known != null ? known : queue.begin(table, event);
        change.columns()
                .addAll(RowTriggers.updatedColumns(changed, position -> position, assigned));
        begun.push(change);
        if (known == null) {
            forStatement(change, Timing.BEFORE, host, host::fire);
        }
    }

    /// Queues the AFTER STATEMENT triggers.
    void end() {
        begun.forEach(queue::end);
    }

    /// Passes the statement triggers that apply to the action.
    static void forStatement(
            TriggerQueue.Change change,
            Timing timing,
            TriggerHost host,
            Consumer<TriggerCall> action) {
        for (TriggerDescriptor trigger : change.table().triggers()) {
            if (!trigger.isForEachRow()
                    && trigger.timing() == timing
                    && RowTriggers.applies(
                            trigger, change.event(), change.columns(), host.isReplica())) {
                TriggerCall call = change.callOf(trigger);
                if (host.holds(call)) {
                    action.accept(call);
                }
            }
        }
    }

    // Rows.

    /// Returns the row as it was written; null if a trigger skipped it.
    @Nullable Object @Nullable [] insert(TableWriter writer, @Nullable Object[] given) {
        @Nullable Object[] row = beforeInsert(writer, given);
        if (row != null) {
            writer.checkForTable(row);
            ByteSlice key = writer.newKey(row);
            writer.insert(key, row);
            writer.checkViews(row);
            afterInsert(key, row);
        }
        return row;
    }

    /// Null if a trigger skips the row. It cannot send the row to another partition.
    @Nullable Object @Nullable [] beforeInsert(TableWriter writer, @Nullable Object[] given) {
        checks.beginRow();
        if (!(writer instanceof TreeWriter tree)) {
            return own().rewrite(Timing.BEFORE, null, given, (_, _) -> {});
        }
        Member member = tree.route(given);
        @Nullable Object[] row =
                of(member)
                        .rewrite(
                                Timing.BEFORE,
                                null,
                                given,
                                (trigger, now) -> {
                                    if (trigger.isClone() && !tree.belongsTo(member, now)) {
                                        throw movedBy(trigger, member.table());
                                    }
                                });
        if (row != null && !tree.belongsTo(member, row)) {
            throw tree.outsideOf(member, row);
        }
        return row;
    }

    private static QuorateException movedBy(TriggerDescriptor trigger, TableDescriptor partition) {
        return new QuorateException(
                        ErrorCode.FEATURE_NOT_SUPPORTED,
                        "moving row to another partition during a BEFORE FOR EACH ROW trigger is not supported")
                .withDetail(
                        "Before executing trigger \"%s\", the row was to be in partition \"%s.%s\"."
                                .formatted(trigger.name(), partition.schema(), partition.name()));
    }

    void afterInsert(ByteSlice key, @Nullable Object[] row) {
        at(key).queueAfter(Event.INSERT, null, row);
        capture(Event.INSERT, null, row);
    }

    /// A row as it was written, and its key.
    record Updated(ByteSlice key, @Nullable Object[] row) {}

    /// Null if a trigger skipped the row.
    @Nullable Updated update(
            TableWriter writer,
            ByteSlice key,
            @Nullable Object[] oldRow,
            @Nullable Object[] given) {
        RowTriggers triggers = at(key);
        @Nullable Object[] row = triggers.rewrite(Timing.BEFORE, oldRow, given, (_, _) -> {});
        if (row == null) {
            return null;
        }
        if (writer instanceof TreeWriter tree && tree.moves(key, row)) {
            return move(tree, key, oldRow, row);
        }
        ByteSlice newKey = writer.checkUpdate(key, oldRow, row);
        writer.checkViews(row);
        checks.beginRow();
        writer.removeOld(key, oldRow, newKey, row);
        writer.writeNew(key, oldRow, newKey, row);
        triggers.queueAfter(Event.UPDATE, oldRow, row);
        capture(Event.UPDATE, oldRow, row);
        return new Updated(newKey, row);
    }

    /// For row triggers, a row that changes its partition is deleted and inserted. It stays deleted if a trigger skips the insert.
    private @Nullable Updated move(
            TreeWriter writer, ByteSlice key, @Nullable Object[] oldRow, @Nullable Object[] given) {
        writer.computeGenerated(key, given);
        if (!at(key).allowDelete(Timing.BEFORE, oldRow)) {
            return null;
        }
        writer.removeOld(key, oldRow, writer.route(given).prefix(), given);
        @Nullable Object[] row = beforeInsert(writer, given);
        if (row == null) {
            writer.noteDeleted(key, oldRow);
            at(key).queueAfter(Event.DELETE, oldRow, null);
            capture(Event.UPDATE, oldRow, null);
            return null;
        }
        ByteSlice newKey = writer.checkUpdate(key, oldRow, row);
        writer.checkViews(row);
        writer.writeNew(key, oldRow, newKey, row);
        at(key).queueAfter(Event.DELETE, oldRow, null);
        at(newKey).queueAfter(Event.INSERT, null, row);
        capture(Event.UPDATE, oldRow, row);
        return new Updated(newKey, row);
    }

    /// False if a trigger skipped the row.
    boolean delete(TableWriter writer, ByteSlice key, @Nullable Object[] row) {
        RowTriggers triggers = at(key);
        if (!triggers.allowDelete(Timing.BEFORE, row)) {
            return false;
        }
        checks.beginRow();
        writer.delete(key, row);
        triggers.queueAfter(Event.DELETE, row, null);
        capture(Event.DELETE, row, null);
        return true;
    }

    private void capture(
            Event event,
            @Nullable Object @Nullable [] oldRow,
            @Nullable Object @Nullable [] newRow) {
        for (TriggerQueue.Change change : begun) {
            if (change.event() == event) {
                change.capture(oldRow, newRow);
            }
        }
    }

    /// Those of a view, or of a table without members.
    RowTriggers own() {
        return rowTriggers.computeIfAbsent(
                0, _ -> new RowTriggers(changed, position -> position, assigned, host, checks));
    }

    private RowTriggers at(ByteSlice key) {
        PlanNode.Members members = changed.members();
        return members == null ? own() : of(members.tree().memberOf(key));
    }

    private RowTriggers of(Member member) {
        return rowTriggers.computeIfAbsent(
                member.number(),
                _ ->
                        new RowTriggers(
                                TreeWriter.tableOf(
                                        Check.present(changed.members(), "it has members"),
                                        member,
                                        frame),
                                member.slots()::get,
                                assigned,
                                host,
                                checks));
    }
}

package io.quorate.sql.exec.dml;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.ErrorObject;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.region.api.RowLock;
import io.quorate.sql.catalog.Deferral;
import io.quorate.sql.catalog.ForeignKeyDescriptor.Action;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TriggerDescriptor.Event;
import io.quorate.sql.exec.constraint.ConstraintChecks;
import io.quorate.sql.exec.constraint.ConstraintChecks.Distinct;
import io.quorate.sql.exec.constraint.ConstraintChecks.Gone;
import io.quorate.sql.exec.constraint.ConstraintChecks.Referring;
import io.quorate.sql.exec.constraint.DeferredChecks;
import io.quorate.sql.exec.constraint.TriggerQueue;
import io.quorate.sql.exec.runtime.Evaluator;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.runtime.Invocations;
import io.quorate.sql.exec.runtime.Operator;
import io.quorate.sql.nested.TriggerHost;
import io.quorate.sql.plan.ReferencedPartitions;
import io.quorate.sql.plan.TableKeys;
import io.quorate.sql.row.TableRows;
import io.quorate.sql.type.Coercion;
import io.quorate.sql.type.encoding.TypeText;
import io.quorate.txn.api.Transaction;
import io.quorate.txn.api.Transaction.LockedRow;
import io.quorate.txn.api.WaitPolicy;
import java.util.ArrayList;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Runs the queued [ConstraintChecks] at the end of a statement: first the referential actions, in the order
/// of the changes, then the lookups of referenced rows, then the search for duplicates.
///
/// A row may refer to another only while it holds a KEY SHARE lock on the key it refers by. A transaction that
/// removes a key locks it for UPDATE, and then looks for rows that refer to it; the lock is refused as that of a
/// newer row where a referring row was committed since the statement's snapshot, so that the statement
/// runs again and sees it.
public final class ConstraintChecker {
    private static final int LOCK_BATCH_KEYS = 512;

    /// How far into the queue the next keys of a foreign key are looked for.
    private static final int LOOKAHEAD_CHECKS = 2_048;

    private final IdentityHashMap<TableKeys.Dependent, Invocations> searches =
            new IdentityHashMap<>(0);
    private final Deque<Referring> referring;
    private final Deque<Gone> gone;
    private final Deque<Distinct> distinct;

    private ConstraintChecker(ConstraintChecks checks) {
        referring = checks.referring();
        gone = checks.gone();
        distinct = checks.distinct();
    }

    /// Runs the checks of the frame's run that are not deferred, and those that they cause. Then its AFTER triggers fire.
    public static void checkStatement(Frame frame) {
        dropForeignKeysOfReplica(frame);
        checkQueued(frame);
    }

    /// With `session_replication_role = replica`, foreign keys neither check nor act.
    private static void dropForeignKeysOfReplica(Frame frame) {
        ConstraintChecks checks = frame.run().checks();
        if (checks.size() > 0
                && frame.call() instanceof TriggerHost host
                && host.firesTriggers()
                && host.isReplica()) {
            checks.referring().clear();
            checks.gone().clear();
        }
    }

    /// As [#checkStatement], whatever the replication role is now.
    public static void checkQueued(Frame frame) {
        ConstraintChecks checks = frame.run().checks();
        defer(frame);
        if (checks.size() > 0) {
            new ConstraintChecker(checks).checkAll(frame);
        }
        checks.finish();
        TriggerQueue triggers = checks.takeTriggers();
        if (triggers != null) {
            Triggers.fireQueued(triggers, frame);
        }
    }

    /// Looks up what new rows refer to outside their own table, and checks exclusion constraints; the rest waits.
    public static void checkOtherTables(Frame frame) {
        dropForeignKeysOfReplica(frame);
        defer(frame);
        new ConstraintChecker(frame.run().checks()).lookUpInOtherTables(frame);
    }

    /// Hands the deferred checks over to the transaction.
    private static void defer(Frame frame) {
        DeferredChecks later = frame.context().deferred();
        if (later != null) {
            later.takeFrom(frame.run().checks());
        }
    }

    private void checkAll(Frame frame) {
        // Keys that were inserted are locked as such first, or their locks would pass for these.
        frame.context().transaction().endStatement();
        List<Gone> checkedLast = new ArrayList<>();
        DeferredChecks later = frame.context().deferred();
        while (!gone.isEmpty()) {
            Cancellation.check();
            Gone next = gone.remove();
            // Cascades add checks of their own, which may be deferred too.
            if (later != null
                    ? later.isDeferred(next)
                    : next.deferral() == Deferral.INITIALLY_DEFERRED) {
                checkedLast.add(next);
            } else {
                handle(next, next.action(), frame);
            }
        }
        gone.addAll(checkedLast);
        defer(frame);
        while (!gone.isEmpty()) {
            Cancellation.check();
            handle(gone.remove(), Action.NO_ACTION, frame);
        }
        frame.context().transaction().endStatement();
        lookUp(frame);
        Exclusions.check(distinct, frame);
        lookForDuplicates(frame);
    }

    private void lookUpInOtherTables(Frame frame) {
        List<Referring> own = new ArrayList<>();
        List<Referring> others = new ArrayList<>();
        for (Referring each : referring) {
            (refersToItself(each) ? own : others).add(each);
        }
        referring.clear();
        referring.addAll(others);
        frame.context().transaction().endStatement();
        lookUp(frame);
        referring.addAll(own);
        Exclusions.check(distinct, frame);
    }

    private static boolean refersToItself(Referring row) {
        long table = row.table().rows().table().oid();
        ReferencedPartitions partitions = row.reference().partitions();
        return row.reference().key().referencedTable() == table
                || (partitions != null && partitions.contains(table));
    }

    private void handle(Gone change, Action action, Frame frame) {
        TableKeys.Dependent dependent = change.dependent();

        ByteSlice key = keyOf(change);
        Transaction transaction = frame.context().transaction();
        if (!dependent.index().primary()) {
            transaction.lock(List.of(key), RowLock.UPDATE, WaitPolicy.WAIT);
        }
        if (action == Action.NO_ACTION && transaction.get(key) != null) {
            // Another row of the same statement has the key now.
            return;
        }
        @Nullable Object[] values = values(change.oldRow(), dependent.referenced());
        Invocations series =
                gone.isEmpty()
                        ? null
                        : searches.computeIfAbsent(
                                dependent,
                                _ -> new Invocations(count -> queuedKeys(dependent, count)));
        Operator rows = frame.statement().invoke(values, series).operator(dependent.rows());
        int width = dependent.table().rows().table().columns().size();
        boolean stillReferring = false;
        try (TargetRows targets = TargetRows.read(rows, width, lockFor(change, action), frame)) {
            switch (action) {
                case NO_ACTION, RESTRICT -> {
                    if (!targets.rows().isEmpty()) {
                        throw stillReferenced(change, frame);
                    }
                }
                case CASCADE, SET_NULL, SET_DEFAULT ->
                        stillReferring = followAsOwner(change, action, targets, frame);
            }
        }
        if (stillReferring) {
            handle(change, Action.NO_ACTION, frame);
        }
    }

    /// The next keys whose referring rows will be searched for through one foreign key.
    @SuppressWarnings("ReferenceEquality") // Tables refer to each other in circles.
    private List<@Nullable Object[]> queuedKeys(TableKeys.Dependent dependent, int count) {
        List<@Nullable Object[]> keys = new ArrayList<>();
        int seen = 0;
        for (Gone queued : gone) {
            if (keys.size() == count || ++seen > LOOKAHEAD_CHECKS) {
                break;
            }
            if (queued.dependent() == dependent) {
                keys.add(values(queued.oldRow(), dependent.referenced()));
            }
        }
        return keys;
    }

    /// The lock that an action takes on the referring rows.
    private static RowLock lockFor(Gone change, Action action) {
        return switch (action) {
            case NO_ACTION, RESTRICT -> RowLock.SHARE;
            case CASCADE -> change.newRow() == null ? RowLock.UPDATE : RowLock.NO_KEY_UPDATE;
            case SET_NULL, SET_DEFAULT -> RowLock.NO_KEY_UPDATE;
        };
    }

    /// The key of the referenced index that the old row had.
    private static ByteSlice keyOf(Gone change) {
        TableRows rows = change.table().rows();
        TableDescriptor table = rows.table();
        int[] positions = table.positionsOf(change.dependent().index());
        return rows.prefix(change.dependent().index(), values(change.oldRow(), positions));
    }

    private static @Nullable Object[] values(@Nullable Object[] row, int[] positions) {
        @Nullable Object[] values = new Object[positions.length];
        for (int i = 0; i < positions.length; i++) {
            values[i] = row[positions[i]];
        }
        return values;
    }

    /// The referring table's BEFORE triggers, defaults and checks need no privileges of the role that caused the action.
    private static boolean followAsOwner(
            Gone change, Action action, TargetRows targets, Frame frame) {
        return frame.call() instanceof TriggerHost host
                ? host.asOwnerOf(
                        change.dependent().table().rows().table().oid(),
                        () -> follow(change, action, targets, frame))
                : follow(change, action, targets, frame);
    }

    /// Returns whether a row kept the old key: as its default, by rounding, in a generated column, or by a trigger.
    private static boolean follow(Gone change, Action action, TargetRows targets, Frame frame) {
        boolean stillReferring = false;
        TableKeys.Dependent dependent = change.dependent();
        TableWriter writer = TableWriter.ofAction(dependent.table(), frame);
        int width = dependent.table().rows().table().columns().size();
        boolean deletes = action == Action.CASCADE && change.newRow() == null;
        Triggers triggers = Triggers.of(dependent.table(), frame);
        if (triggers != null) {
            triggers.assigns(dependent.positions());
            triggers.begin(deletes ? Event.DELETE : Event.UPDATE);
        }
        for (@Nullable Object[] target : targets.rows()) {
            Cancellation.step();
            ByteSlice key = targets.keyOf(target);
            @Nullable Object[] oldRow = java.util.Arrays.copyOf(target, width);
            if (deletes) {
                if (triggers == null) {
                    writer.delete(key, oldRow);
                } else {
                    stillReferring |= !triggers.delete(writer, key, oldRow);
                }
                continue;
            }
            @Nullable Object[] newRow = oldRow.clone();
            set(change, action, newRow, frame);
            if (triggers != null) {
                Triggers.Updated updated = triggers.update(writer, key, oldRow, newRow);
                stillReferring |=
                        updated == null
                                || !ConstraintChecks.differ(
                                        dependent.table().rows().table(),
                                        oldRow,
                                        updated.row(),
                                        dependent.positions());
                continue;
            }
            ByteSlice newKey = writer.checkUpdate(key, newRow);
            writer.removeOld(key, oldRow, newKey, newRow);
            writer.writeNew(key, oldRow, newKey, newRow);
            stillReferring |=
                    !ConstraintChecks.differ(
                            dependent.table().rows().table(),
                            oldRow,
                            newRow,
                            dependent.positions());
        }
        if (triggers != null) {
            triggers.end();
        }
        return stillReferring;
    }

    private static void set(Gone change, Action action, @Nullable Object[] row, Frame frame) {
        TableKeys.Dependent dependent = change.dependent();
        @Nullable Object[] newParent = change.newRow();
        TableDescriptor table = dependent.table().rows().table();
        List<Integer> chosen = dependent.key().onDeleteColumnIds();
        for (int i = 0; i < dependent.positions().length; i++) {
            int position = dependent.positions()[i];
            boolean isSet =
                    newParent != null
                            || chosen.isEmpty()
                            || chosen.contains(table.columns().get(position).id());
            if (!isSet) {
                continue;
            }
            row[position] =
                    switch (action) {
                        case SET_DEFAULT ->
                                frame.evaluate(dependent.defaults().get(i), Evaluator.NO_ROW);
                        case CASCADE ->
                                newParent == null
                                        ? null
                                        : coerced(
                                                dependent.coercions().get(i),
                                                newParent[dependent.referenced()[i]],
                                                frame);
                        case SET_NULL, NO_ACTION, RESTRICT -> null;
                    };
            frame.evaluate(dependent.domainChecks().get(i), row);
        }
    }

    private static @Nullable Object coerced(
            Coercion coercion, @Nullable Object value, Frame frame) {
        return value == null || coercion.isIdentity()
                ? value
                : coercion.apply(value, frame.context().call().format());
    }

    /// Finds and locks what the new rows refer to, many keys at once.
    private void lookUp(Frame frame) {
        Map<ByteSlice, List<Referring>> wanted = new LinkedHashMap<>();
        while (!referring.isEmpty()) {
            Referring next = referring.remove();
            ByteSlice key = next.isPartlyNull() ? null : keyOf(next, frame);
            if (key != null) {
                wanted.computeIfAbsent(key, _ -> new ArrayList<>(1)).add(next);
            } else if (isThere(next, frame.context().transaction())) {
                throw notPresent(next, frame);
            }
            if (wanted.size() == LOCK_BATCH_KEYS) {
                lock(wanted, frame);
                wanted.clear();
            }
        }
        lock(wanted, frame);
    }

    /// Null if a value is outside the range of the key's type, or of all partitions.
    private static @Nullable ByteSlice keyOf(Referring row, Frame frame) {
        TableKeys.Reference reference = row.reference();
        @Nullable Object[] values = values(row.row(), reference.positions());
        for (int i = 0; i < values.length; i++) {
            try {
                values[i] = coerced(reference.coercions().get(i), values[i], frame);
            } catch (QuorateException error) {
                if (error.code() == ErrorCode.NUMERIC_VALUE_OUT_OF_RANGE) {
                    return null;
                }
                throw error;
            }
        }
        return reference.keyOf(values);
    }

    private static void lock(Map<ByteSlice, List<Referring>> wanted, Frame frame) {
        if (wanted.isEmpty()) {
            return;
        }
        Cancellation.check();
        List<ByteSlice> keys = new ArrayList<>(wanted.keySet());
        Transaction transaction = frame.context().transaction();
        List<LockedRow> locked = transaction.lock(keys, RowLock.KEY_SHARE, WaitPolicy.WAIT);
        for (int i = 0; i < keys.size(); i++) {
            if (locked.get(i).value() != null) {
                continue;
            }
            for (Referring row : wanted.getOrDefault(keys.get(i), List.of())) {
                if (isThere(row, transaction)) {
                    throw notPresent(row, frame);
                }
            }
        }
    }

    /// Throws 23505 where two rows have the same values. Transactions that write the same ones take turns by
    /// the lock of a key that is none: what the entries begin with.
    private void lookForDuplicates(Frame frame) {
        Transaction transaction = frame.context().transaction();
        while (!distinct.isEmpty()) {
            Map<ByteSlice, Distinct> wanted = new LinkedHashMap<>();
            while (!distinct.isEmpty() && wanted.size() < LOCK_BATCH_KEYS) {
                Distinct next = distinct.remove();
                TableRows rows = next.table().rows();
                int[] positions = rows.table().positionsOf(next.index());
                wanted.putIfAbsent(rows.prefix(next.index(), values(next.row(), positions)), next);
            }
            Cancellation.check();
            wanted.forEach((key, each) -> {
                List<ByteSlice> entries = firstTwo(KeyRange.prefix(key), transaction);
                if (!entries.isEmpty()) {
                    // Waits for a transaction that removes one; if that commits, the check runs
                    // again.
                    transaction.lock(entries, RowLock.KEY_SHARE, WaitPolicy.WAIT);
                    throw duplicate(each, frame);
                }
            });
            // Last, because the transaction awaited above may check the same values.
            transaction.lock(List.copyOf(wanted.keySet()), RowLock.UPDATE, WaitPolicy.WAIT);
        }
    }

    /// Empty if the range has fewer.
    private static List<ByteSlice> firstTwo(KeyRange range, Transaction transaction) {
        try (Transaction.RowCursor entries = transaction.scan(range, false, 2)) {
            KeyValue first = entries.next();
            KeyValue second = first == null ? null : entries.next();
            return first == null || second == null ? List.of() : List.of(first.key(), second.key());
        }
    }

    private static QuorateException duplicate(Distinct row, Frame frame) {
        TableDescriptor table = row.table().rows().table();
        String name = row.index().name();
        return new QuorateException(
                        ErrorCode.UNIQUE_VIOLATION,
                        "duplicate key value violates unique constraint \"" + name + "\"")
                .withDetail(
                        keyText(table, table.positionsOf(row.index()), row.row(), frame)
                                + " already exists.")
                .withObject(ErrorObject.ofConstraint(table.schema(), table.name(), name));
    }

    /// Whether the row still refers to it: what came later in the statement may have changed that.
    private static boolean isThere(Referring row, Transaction transaction) {
        TableRows rows = row.table().rows();
        ByteSlice value = transaction.get(row.rowKey());
        return value != null
                && !ConstraintChecks.differ(
                        rows.table(),
                        rows.decode(row.rowKey(), value),
                        row.row(),
                        row.reference().positions());
    }

    private static QuorateException notPresent(Referring row, Frame frame) {
        if (row.isPartlyNull()) {
            return ConstraintChecks.violation(row.table(), row.reference())
                    .withDetail("MATCH FULL does not allow mixing of null and nonnull key values.");
        }
        TableDescriptor table = row.table().rows().table();
        int[] positions =
                row.reference().key().columnIds().stream().mapToInt(table::positionOf).toArray();
        return ConstraintChecks.violation(row.table(), row.reference())
                .withDetail(
                        keyText(table, positions, row.row(), frame)
                                + " is not present in table \""
                                + row.reference().referenced().table().name()
                                + "\".");
    }

    private static QuorateException stillReferenced(Gone change, Frame frame) {
        TableDescriptor table = change.table().rows().table();
        TableDescriptor referring = change.dependent().table().rows().table();
        String name = change.dependent().key().name();
        return new QuorateException(
                        ErrorCode.FOREIGN_KEY_VIOLATION,
                        "update or delete on table \""
                                + table.name()
                                + "\" violates foreign key constraint \""
                                + name
                                + "\" on table \""
                                + referring.name()
                                + "\"")
                .withDetail(
                        keyText(table, change.dependent().referenced(), change.oldRow(), frame)
                                + " is still referenced from table \""
                                + referring.name()
                                + "\".")
                .withObject(ErrorObject.ofConstraint(referring.schema(), referring.name(), name));
    }

    private static String keyText(
            TableDescriptor table, int[] positions, @Nullable Object[] row, Frame frame) {
        List<String> names = new ArrayList<>();
        List<String> values = new ArrayList<>();
        for (int position : positions) {
            Object value = row[position];
            names.add(table.columns().get(position).name());
            values.add(
                    value == null
                            ? "null"
                            : TypeText.encode(
                                    table.columns().get(position).type(),
                                    value,
                                    frame.context().call().format()));
        }
        return "Key (" + String.join(", ", names) + ")=(" + String.join(", ", values) + ")";
    }
}

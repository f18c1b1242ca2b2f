package io.quorate.sql.exec.constraint;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.ErrorObject;
import io.quorate.common.error.QuorateException;
import io.quorate.common.memory.StatementMemory;
import io.quorate.sql.catalog.Deferral;
import io.quorate.sql.catalog.ForeignKeyDescriptor.Action;
import io.quorate.sql.catalog.IndexDescriptor;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.exec.constraint.ConstraintChecks.Distinct;
import io.quorate.sql.exec.constraint.ConstraintChecks.Gone;
import io.quorate.sql.exec.constraint.ConstraintChecks.Referring;
import io.quorate.sql.exec.spill.HeapSize;
import io.quorate.sql.exec.spill.Workspace;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.TableKeys;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.encoding.KeyEncoding;
import io.quorate.sql.type.value.Datums;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The foreign key and uniqueness checks that a statement queues while it writes. They run at its end, as SQL
/// requires, unless [DeferredChecks] keeps them until the commit.
public final class ConstraintChecks {

    /// The most checks that a transaction may have pending.
    public static final long PENDING_MAX = 5_000_000;

    /// Null until the statement meets a table with triggers.
    private @Nullable TriggerQueue triggers;

    /// A check of one row against one constraint.
    sealed interface Pending {
        PlanNode.ChangedTable table();

        long constraintOid();

        Deferral deferral();
    }

    /// A row that refers to another.
    public record Referring(
            PlanNode.ChangedTable table,
            TableKeys.Reference reference,
            ByteSlice rowKey,
            @Nullable Object[] row)
            implements Pending {
        @Override
        public long constraintOid() {
            return reference.key().oid();
        }

        @Override
        public Deferral deferral() {
            return reference.key().deferral();
        }

        /// Such a row violates MATCH FULL, unless it changes before the check.
        public boolean isPartlyNull() {
            return !hasAll(row, reference.positions());
        }
    }

    /// A row whose values must not conflict with another's: for a deferrable unique constraint, or an exclusion constraint.
    public record Distinct(
            PlanNode.ChangedTable table, IndexDescriptor index, @Nullable Object[] row)
            implements Pending {
        @Override
        public long constraintOid() {
            return index.oid();
        }

        @Override
        public Deferral deferral() {
            return index.deferral();
        }
    }

    /// A row that others may have referred to.
    ///
    /// @param newRow null where it was deleted
    public record Gone(
            PlanNode.ChangedTable table,
            TableKeys.Dependent dependent,
            @Nullable Object[] oldRow,
            @Nullable Object @Nullable [] newRow)
            implements Pending {
        @Override
        public long constraintOid() {
            return dependent.key().oid();
        }

        public Action action() {
            return newRow == null ? dependent.key().onDelete() : dependent.key().onUpdate();
        }

        /// What is done about other rows is done at once.
        @Override
        public Deferral deferral() {
            return action() == Action.NO_ACTION
                    ? dependent.key().deferral()
                    : Deferral.NOT_DEFERRABLE;
        }
    }

    private final Deque<Referring> referring = new ArrayDeque<>();
    private final Deque<Gone> gone = new ArrayDeque<>();
    private final Deque<Distinct> distinct = new ArrayDeque<>();

    /// The row keys of `referring`; built when a row first moves to another key.
    private @Nullable Set<ByteSlice> referringKeys;

    /// Of the checks that were queued since the queues were last empty.
    private long queuedBytes;

    /// Null if the statement defers nothing, and no statement writes inside it.
    private final @Nullable DeferredChecks deferred;

    public ConstraintChecks(@Nullable DeferredChecks deferred) {
        this.deferred = deferred;
    }

    /// What a pending check keeps alive.
    static long bytesOf(Pending check) {
        return HeapSize.MAP_ENTRY
                + switch (check) {
                    case Referring each -> HeapSize.of(each.rowKey()) + HeapSize.of(each.row());
                    case Gone each ->
                            HeapSize.of(each.oldRow())
                                    + (each.newRow() == null ? 0 : HeapSize.of(each.newRow()));
                    case Distinct each -> HeapSize.of(each.row());
                };
    }

    private void queue(Pending check) {
        queuedBytes = (size() == 0 ? 0 : queuedBytes) + bytesOf(check);
        StatementMemory.need(queuedBytes);
        add(check);
    }

    void add(Pending check) {
        switch (check) {
            case Referring each -> referring.add(each);
            case Gone each -> gone.add(each);
            case Distinct each -> distinct.add(each);
        }
    }

    /// A row has an entry in an index that takes the same values twice, for a constraint that does not.
    public void entered(
            PlanNode.ChangedTable table, IndexDescriptor index, @Nullable Object[] row) {
        if (index.nullsNotDistinct() || hasAll(row, table.rows().table().positionsOf(index))) {
            queue(new Distinct(table, index, only(row, table.rows().table().positionsOf(index))));
        }
    }

    public void inserted(PlanNode.ChangedTable table, ByteSlice rowKey, @Nullable Object[] row) {
        for (TableKeys.Reference reference : table.keys().references()) {
            refer(table, reference, rowKey, row);
        }
    }

    public void deleted(PlanNode.ChangedTable table, @Nullable Object[] row) {
        for (TableKeys.Dependent dependent : table.keys().dependents()) {
            if (hasAll(row, dependent.referenced())) {
                queue(new Gone(table, dependent, only(row, dependent.referenced()), null));
            }
        }
    }

    public void updated(
            PlanNode.ChangedTable table,
            ByteSlice oldKey,
            ByteSlice newKey,
            @Nullable Object[] oldRow,
            @Nullable Object[] newRow) {
        TableDescriptor descriptor = table.rows().table();
        for (TableKeys.Reference reference : table.keys().references()) {
            // A pending check finds its row by key, so it has to follow a row that moves.
            if (differ(descriptor, oldRow, newRow, reference.positions())
                    || (!oldKey.equals(newKey) && hasPendingCheck(oldKey))) {
                refer(table, reference, newKey, newRow);
            }
        }
        for (TableKeys.Dependent dependent : table.keys().dependents()) {
            if (hasAll(oldRow, dependent.referenced())
                    && (differ(descriptor, oldRow, newRow, dependent.referenced())
                            || differInForm(descriptor, oldRow, newRow, dependent.referenced()))) {
                queue(
                        new Gone(
                                table,
                                dependent,
                                only(oldRow, dependent.referenced()),
                                only(newRow, dependent.referenced())));
            }
        }
    }

    /// A row has left a partition for another, where it counts as inserted. For a foreign key that does not cover both, it
    /// is deleted.
    ///
    /// @param newRow with the columns of `from`
    public void moved(
            PlanNode.ChangedTable from,
            PlanNode.ChangedTable to,
            @Nullable Object[] oldRow,
            @Nullable Object[] newRow) {
        for (TableKeys.Dependent dependent : from.keys().dependents()) {
            if (hasAll(oldRow, dependent.referenced())) {
                boolean stays =
                        to.keys().dependents().stream()
                                .anyMatch(other -> other.key().oid() == dependent.key().oid());
                queue(
                        new Gone(
                                from,
                                dependent,
                                only(oldRow, dependent.referenced()),
                                stays ? only(newRow, dependent.referenced()) : null));
            }
        }
    }

    private boolean hasPendingCheck(ByteSlice rowKey) {
        return hasReferringRow(rowKey) || (deferred != null && deferred.hasReferringRow(rowKey));
    }

    boolean hasReferringRow(ByteSlice rowKey) {
        if (referringKeys == null) {
            referringKeys =
                    referring.stream()
                            .map(Referring::rowKey)
                            .collect(Collectors.toCollection(TreeSet::new));
        }
        return referringKeys.contains(rowKey);
    }

    private void refer(
            PlanNode.ChangedTable table,
            TableKeys.Reference reference,
            ByteSlice rowKey,
            @Nullable Object[] row) {
        int nulls = 0;
        for (int position : reference.positions()) {
            nulls += row[position] == null ? 1 : 0;
        }
        if (nulls == 0 || (reference.key().full() && nulls < reference.positions().length)) {
            queue(new Referring(table, reference, rowKey, only(row, reference.positions())));
            if (deferred != null) {
                deferred.enter(this);
            }
            if (referringKeys != null) {
                referringKeys.add(rowKey);
            }
        }
    }

    /// The row with NULL in the other columns, which a check does not read and which may be wide.
    private static @Nullable Object[] only(@Nullable Object[] row, int[] positions) {
        @Nullable Object[] kept = new Object[row.length];
        for (int position : positions) {
            kept[position] = row[position];
        }
        return kept;
    }

    private static boolean hasAll(@Nullable Object[] row, int[] positions) {
        for (int position : positions) {
            if (row[position] == null) {
                return false;
            }
        }
        return true;
    }

    public static boolean differ(
            TableDescriptor table,
            @Nullable Object[] one,
            @Nullable Object[] other,
            int[] positions) {
        for (int position : positions) {
            Object left = one[position];
            Object right = other[position];
            SqlType type = table.columns().get(position).type();
            boolean same =
                    left == null || right == null
                            ? left == right
                            : Datums.compare(type, left, right) == 0;
            if (!same) {
                return true;
            }
        }
        return false;
    }

    /// Whether equal values are written differently, as 1 and 1.0. For referential actions that is a change.
    private static boolean differInForm(
            TableDescriptor table,
            @Nullable Object[] one,
            @Nullable Object[] other,
            int[] positions) {
        for (int position : positions) {
            if (!KeyEncoding.isExact(table.columns().get(position).type())
                    && !DuplicateKey.shown(table, position, one, SessionFormat.DEFAULT)
                            .equals(
                                    DuplicateKey.shown(
                                            table, position, other, SessionFormat.DEFAULT))) {
                return true;
            }
        }
        return false;
    }

    /// All checks have passed or are deferred.
    public void finish() {
        if (deferred != null) {
            deferred.leave(this);
        }
    }

    public int size() {
        return referring.size() + gone.size() + distinct.size();
    }

    public static QuorateException violation(
            PlanNode.ChangedTable changed, TableKeys.Reference reference) {
        TableDescriptor table = changed.rows().table();
        return new QuorateException(
                        ErrorCode.FOREIGN_KEY_VIOLATION,
                        "insert or update on table \""
                                + table.name()
                                + "\" violates foreign key constraint \""
                                + reference.key().name()
                                + "\"")
                .withObject(
                        ErrorObject.ofConstraint(
                                table.schema(), table.name(), reference.key().name()));
    }

    public Deque<Referring> referring() {
        return referring;
    }

    public Deque<Gone> gone() {
        return gone;
    }

    public Deque<Distinct> distinct() {
        return distinct;
    }

    /// The triggers that fire after these checks.
    public TriggerQueue triggers(Workspace workspace) {
        TriggerQueue queue = triggers == null ? new TriggerQueue(workspace) : triggers;
        triggers = queue;
        return queue;
    }

    /// Null if the statement has met no triggers.
    public @Nullable TriggerQueue takeTriggers() {
        TriggerQueue queue = triggers;
        triggers = null;
        return queue;
    }
}

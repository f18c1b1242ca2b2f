package io.quorate.sql.exec.constraint;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.ErrorObject;
import io.quorate.common.error.QuorateException;
import io.quorate.common.memory.StatementMemory;
import io.quorate.region.api.RowLock;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.Deferral;
import io.quorate.sql.catalog.part.ForeignKeyDescriptor.Action;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.part.TriggerDescriptor;
import io.quorate.sql.exec.constraint.ConstraintChecks.Distinct;
import io.quorate.sql.exec.constraint.ConstraintChecks.Gone;
import io.quorate.sql.exec.constraint.ConstraintChecks.Referring;
import io.quorate.sql.exec.spill.Workspace;
import io.quorate.sql.nested.TriggerCall;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.TableKeys;
import io.quorate.sql.row.LongValue;
import io.quorate.sql.type.LazyValue;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.encoding.KeyEncoding;
import io.quorate.sql.type.value.Datums;
import io.quorate.sql.type.value.HeapSize;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The foreign key and uniqueness checks that a statement queues while it writes. They run at its end, among its
/// AFTER triggers, unless [DeferredChecks] keeps them until the commit.
///
/// PostgreSQL runs these checks as internal triggers, and fires the triggers of a row in the order of their names. Each
/// check has the same position here.
public final class ConstraintChecks {

    /// The most checks that a transaction may have pending.
    public static final long PENDING_MAX = 5_000_000;

    // The prefixes of the names of PostgreSQL's internal triggers.
    private static final String ACTION_TRIGGER = "RI_ConstraintTrigger_a_";
    private static final String REFERENCE_TRIGGER = "RI_ConstraintTrigger_c_";
    private static final String UNIQUE_TRIGGER = "Unique_ConstraintTrigger_";

    /// Null until the statement meets a table with triggers.
    private @Nullable TriggerQueue triggers;

    /// A check of one row against one constraint.
    public sealed interface Pending extends DeferredChecks.Event {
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

        /// The old values of the referenced columns, in the order of the foreign key.
        public @Nullable Object[] values() {
            return ConstraintChecks.values(oldRow, dependent.referenced());
        }

        /// The same in the order of the referenced index.
        public @Nullable Object[] indexValues() {
            return ConstraintChecks.values(
                    oldRow, table.rows().table().positionsOf(dependent.index()));
        }

        /// The key that the old row had in the referenced index.
        public ByteSlice key() {
            return table.rows().prefix(dependent.index(), indexValues());
        }

        /// The lock that an action takes on the referring rows.
        public RowLock lockFor(Action action) {
            return switch (action) {
                case NO_ACTION, RESTRICT -> RowLock.KEY_SHARE;
                case CASCADE -> newRow == null ? RowLock.UPDATE : RowLock.NO_KEY_UPDATE;
                case SET_NULL, SET_DEFAULT -> RowLock.NO_KEY_UPDATE;
            };
        }

        /// What is done about other rows is done at once.
        @Override
        public Deferral deferral() {
            return action() == Action.NO_ACTION
                    ? dependent.key().deferral()
                    : Deferral.NOT_DEFERRABLE;
        }
    }

    /// A check and its position among the triggers.
    static final class Queued {
        Pending check;

        /// The number of the first event of the [TriggerQueue] that follows it.
        long position;

        /// Whether it follows all triggers of its row, whatever their names.
        private boolean isLastOfRow;

        private Queued(Pending check, long position) {
            this.check = check;
            this.position = position;
        }
    }

    private final List<Queued> queue = new ArrayList<>(0);

    // Indexes into the queue: the first check of the current row, of the next round, and of COPY's
    // next batch.
    private int rowStart;
    private int roundStart;
    private int batchStart;

    private boolean hasTriggerBeforeReferences;

    /// The keys of the referring rows in the queue; built when a row first moves to another key.
    private @Nullable Set<ByteSlice> referringKeys;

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
        queuedBytes += bytesOf(check);
        StatementMemory.need(queuedBytes);
        add(check);
    }

    /// Queues a check whose memory is counted already.
    public void add(Pending check) {
        queue.add(new Queued(check, triggers == null ? 0 : triggers.nextNumber()));
    }

    /// Starts a row whose checks are ordered among its AFTER triggers.
    public void beginRow() {
        rowStart = queue.size();
    }

    /// Queues an AFTER trigger of the current row, once that is written. The row's triggers come in firing order.
    public void addTrigger(TriggerCall call) {
        TriggerQueue events = Check.present(triggers, "the table has triggers");
        for (Queued each : queue.subList(rowStart, queue.size())) {
            if (each.position == events.nextNumber()
                    && (each.isLastOfRow || precedes(call, each.check))) {
                each.position++;
                hasTriggerBeforeReferences |= each.check instanceof Referring;
            }
        }
        events.add(call);
    }

    private static boolean precedes(TriggerCall call, Pending check) {
        if (call.table().oid() != check.table().rows().table().oid()) {
            // A row that changes its partition is deleted first, and then inserted.
            return call.event() == TriggerDescriptor.Event.DELETE;
        }
        String name =
                switch (check) {
                    case Gone _ -> ACTION_TRIGGER;
                    case Referring _ -> REFERENCE_TRIGGER;
                    case Distinct _ -> UNIQUE_TRIGGER;
                };
        return call.trigger().name().compareTo(name) <= 0;
    }

    /// Whether a trigger fires before the rows are locked that its own row refers to.
    static boolean precedesReferences(TriggerDescriptor trigger) {
        return trigger.name().compareTo(REFERENCE_TRIGGER) <= 0;
    }

    /// Whether referenced rows may be locked ahead of their checks. A trigger that precedes those may take a stronger lock
    /// first, and two transactions that both upgrade their locks would deadlock.
    public boolean mayLockAhead() {
        return !hasTriggerBeforeReferences;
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
        for (TableKeys.Reference reference : table.keys().references()) {
            // A pending check finds its row by key, so it has to follow a row that moves.
            if (differ(descriptor, oldRow, newRow, reference.positions())
                    || (!oldKey.equals(newKey) && hasPendingCheck(oldKey))
                    || mayPrecedeTrigger(reference, oldKey)) {
                refer(table, reference, newKey, newRow);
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
                queue.getLast().isLastOfRow = stays;
            }
        }
    }

    private boolean mayPrecedeTrigger(TableKeys.Reference reference, ByteSlice rowKey) {
        return deferred != null
                && deferred.mayReorderChecks()
                && deferred.isDeferred(reference.key().oid(), reference.key().deferral())
                && deferred.hasReferringRow(rowKey);
    }

    private boolean hasPendingCheck(ByteSlice rowKey) {
        return hasReferringRow(rowKey) || (deferred != null && deferred.hasReferringRow(rowKey));
    }

    boolean hasReferringRow(ByteSlice rowKey) {
        if (referringKeys == null) {
            referringKeys = new TreeSet<>();
            for (Queued each : queue) {
                if (each.check instanceof Referring row) {
                    referringKeys.add(row.rowKey());
                }
            }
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
            kept[position] = LazyValue.resolve(row[position]);
        }
        return kept;
    }

    public static @Nullable Object[] values(@Nullable Object[] row, int[] positions) {
        @Nullable Object[] values = new Object[positions.length];
        for (int i = 0; i < positions.length; i++) {
            values[i] = LazyValue.resolve(row[positions[i]]);
        }
        return values;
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
            if (LongValue.areSame(one[position], other[position])) {
                continue;
            }
            Object left = LazyValue.resolve(one[position]);
            Object right = LazyValue.resolve(other[position]);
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
                    && !LongValue.areSame(one[position], other[position])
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
        return queue.size();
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

    /// Drops the checks and actions of foreign keys that were queued since the last batch.
    public void dropForeignKeys() {
        removeFromBatch(check -> !(check instanceof Distinct));
    }

    /// The checks that were queued since the last [#endBatch].
    public List<Pending> batch() {
        return queue.subList(batchStart, queue.size()).stream().map(each -> each.check).toList();
    }

    /// Removes the checks of the batch that are done. The others wait for the end of the statement.
    public void endBatch(Predicate<Pending> isDone) {
        removeFromBatch(isDone);
        batchStart = queue.size();
    }

    private void removeFromBatch(Predicate<Pending> isRemoved) {
        queuedBytes -=
                batch().stream().filter(isRemoved).mapToLong(ConstraintChecks::bytesOf).sum();
        queue.subList(batchStart, queue.size()).removeIf(each -> isRemoved.test(each.check));
        referringKeys = null;
    }

    /// Takes the checks and triggers that were queued since the last round; null if there are none.
    public @Nullable EventRound nextRound() {
        TriggerQueue.Round events = triggers == null ? null : triggers.nextRound();
        if (events == null && roundStart == queue.size()) {
            return null;
        }
        EventRound round = new EventRound(queue.subList(roundStart, queue.size()), events);
        roundStart = queue.size();
        return round;
    }

    /// The statement's AFTER triggers.
    public TriggerQueue triggers(Workspace workspace) {
        if (triggers == null) {
            triggers = new TriggerQueue(workspace);
        }
        return triggers;
    }

    /// Whether the statement has met a table with triggers.
    public boolean hasTriggers() {
        return triggers != null;
    }

    public boolean hasDeferrableTriggers() {
        return triggers != null && triggers.hasDeferrable();
    }
}

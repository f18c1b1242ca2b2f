package io.quorate.sql.exec.dml;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.region.api.RowLock;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.exec.runtime.Evaluator;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.runtime.Operator;
import io.quorate.sql.exec.scan.KeyRanges;
import io.quorate.sql.exec.scan.TableScanOperator;
import io.quorate.sql.exec.spill.Account;
import io.quorate.sql.exec.spill.HeldRows;
import io.quorate.sql.exec.spill.Workspace;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.Scalar;
import io.quorate.sql.row.IndexRecords;
import io.quorate.sql.type.ValueSize;
import io.quorate.sql.type.value.HeapSize;
import io.quorate.txn.api.WaitPolicy;
import io.quorate.txn.internal.StatementAccess;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The rows that an UPDATE or DELETE is about: all read before the first is written, each once,
/// locked.
final class TargetRows implements AutoCloseable {
    private final int keySlot;
    private final HeldRows rows;
    private final Account seenKeys;

    private TargetRows(int keySlot, Workspace workspace, HeldRows rows) {
        this.keySlot = keySlot;
        this.rows = rows;
        this.seenKeys = workspace.spillable();
    }

    private TargetRows(int keySlot, Workspace workspace) {
        this(keySlot, workspace, workspace.holdRows());
    }

    /// The rows of a plan: read and locked, or where the plan names one key, locked and read in one
    /// step.
    ///
    /// @param rechecker null if a changed row makes the statement run again
    static TargetRows of(
            PlanNode plan,
            Operator input,
            PlanNode.ChangedTable table,
            RowLock mode,
            @Nullable Rechecker rechecker,
            Frame frame) {
        int keySlot = keySlotOf(table);
        // Locking first may move the snapshot on, which the other changes of the statement share.
        ByteSlice only = frame.run().hasSeveralChanges() ? null : onlyKey(plan, frame);
        if (only != null) {
            return lockFirst((PlanNode.IndexScan) plan, only, keySlot, mode, frame);
        }
        return returnsEachRowOnce(plan)
                        && frame.context().statement().isOptimistic()
                        && !frame.run().hasSeveralChanges()
                ? new TargetRows(keySlot, frame.run().workspace(), frame.run().hold(input))
                : lockTargets(frame.run().hold(input), table, mode, rechecker, frame, _ -> {});
    }

    /// Whether a plan is a scan that cannot repeat a row. A stale index entry leads to its row a
    /// second time.
    private static boolean returnsEachRowOnce(PlanNode plan) {
        return plan instanceof PlanNode.TableScan
                || (plan instanceof PlanNode.IndexScan scan
                        && !IndexRecords.mayHaveStaleEntries(
                                scan.table().table(), scan.access().index()));
    }

    /// Whether rows may be written while the plan is still read: it meets each once, in its table, and none has to be locked.
    static boolean canStream(PlanNode plan, Frame frame) {
        return isPlainScan(plan)
                && frame.context().statement().isOptimistic()
                && !frame.run().hasSeveralChanges()
                && !frame.run().callsVolatileRoutine();
    }

    /// Whether a plan reads ranges of a table, without a subquery or volatile function in its conditions.
    private static boolean isPlainScan(PlanNode plan) {
        return switch (plan) {
            case PlanNode.TableScan scan -> isStable(scan.filter());
            case PlanNode.IndexScan scan ->
                    scan.access().index().primary()
                            && !scan.access().isPoint()
                            && isStable(scan.filter())
                            && scan.access().conditions().stream().allMatch(TargetRows::isStable);
            default -> false;
        };
    }

    private static boolean isStable(@Nullable Scalar filter) {
        return filter == null || isStable(filter.expr());
    }

    private static boolean isStable(Expr condition) {
        return !Exprs.containsSubquery(condition) && !Exprs.isVolatile(condition);
    }

    /// Hands over each row once, locked. Where a volatile function chooses the rows, each is read after the action on the
    /// one before.
    ///
    /// @param beforeLock gets the first of the rows that are locked together, before their locks are requested
    static void forEach(
            PlanNode plan,
            Operator input,
            PlanNode.ChangedTable table,
            TableWriter writer,
            RowLock mode,
            @Nullable Rechecker rechecker,
            Frame frame,
            @Nullable Consumer<@Nullable Object[]> beforeLock,
            Consumer<@Nullable Object[]> action) {
        if (!frame.run().goesRowByRow(plan)) {
            try (TargetRows targets =
                    beforeLock == null
                            ? of(plan, input, table, mode, rechecker, frame)
                            : lockAfter(beforeLock, input, table, mode, rechecker, frame)) {
                writer.expecting(targets.rows, targets.keySlot).forEach(action);
            }
            return;
        }
        Set<ByteSlice> seen = new HashSet<>();
        try (Account seenKeys = frame.run().workspace().spillable()) {
            ChangeInput.forEach(
                    plan,
                    input,
                    frame,
                    row -> {
                        ByteSlice key = keyAt(row, keySlotOf(table));
                        if (!frame.run().isWritten(key) && seen.add(key)) {
                            seenKeys.take(HeapSize.of(key) + HeapSize.MAP_ENTRY);
                            if (beforeLock != null) {
                                beforeLock.accept(row);
                            }
                            @Nullable Object[] current =
                                    lockBetweenWrites(row, key, mode, rechecker, frame);
                            if (current != null) {
                                action.accept(current);
                            } else {
                                // The row may still match another row of a join.
                                seen.remove(key);
                            }
                        }
                    });
        }
    }

    private static TargetRows lockAfter(
            Consumer<@Nullable Object[]> onFirst,
            Operator input,
            PlanNode.ChangedTable table,
            RowLock mode,
            @Nullable Rechecker rechecker,
            Frame frame) {
        HeldRows found = frame.run().hold(input);
        // A row that a function deletes meanwhile stays a target, so that its write fails.
        return frame.context()
                .statement()
                .beforeStatement(() -> lockTargets(found, table, mode, rechecker, frame, onFirst));
    }

    /// Locks a row after the statement has written others, and returns it as it is now. Returns null if it is gone, or fails
    /// its recheck.
    static @Nullable Object @Nullable [] lockBetweenWrites(
            @Nullable Object[] row,
            ByteSlice key,
            RowLock mode,
            @Nullable Rechecker rechecker,
            Frame frame) {
        StatementAccess statement = frame.context().statement();
        if (statement.isOptimistic()) {
            return row;
        }
        // An earlier row may have taken this key. Once it is locked, that duplicate would not be
        // looked for.
        statement.checkWrites();
        List<ByteSlice> keys = List.of(key);
        boolean exists =
                statement.beforeStatement(() ->
                        rechecker == null
                                ? statement.lock(keys, mode, WaitPolicy.WAIT).getFirst().value()
                                        != null
                                : rechecker.lock(keys, mode, WaitPolicy.WAIT).get(0));
        endIfStale(frame);
        if (!exists) {
            return null;
        }
        return rechecker == null ? row : rechecker.current(row, keys);
    }

    /// The key of the only row that can be meant; null where that takes a look at the table.
    private static @Nullable ByteSlice onlyKey(PlanNode plan, Frame frame) {
        if (plan instanceof PlanNode.IndexScan scan
                && scan.access().index().primary()
                && scan.access().isPoint()
                && scan.filter() == null) {
            List<ByteSlice> keys =
                    KeyRanges.points(scan.table(), scan.access(), frame, Evaluator.NO_ROW);
            return keys.size() == 1 ? keys.getFirst() : null;
        }
        return null;
    }

    private static TargetRows lockFirst(
            PlanNode.IndexScan scan, ByteSlice key, int keySlot, RowLock mode, Frame frame) {
        frame.context().countIndexScans(scan.table().table(), scan.access().index(), 1);
        ByteSlice value = frame.context().statement().lockNewest(key, mode);
        TargetRows targets = new TargetRows(keySlot, frame.run().workspace());
        if (value != null) {
            targets.rows.add(
                    TableScanOperator.decodeLazily(
                            scan.table(), scan.withKey(), new KeyValue(key, value), frame));
        }
        return targets;
    }

    /// Locks rows, unless the commit looks for conflicts. Rows that are gone by the time they are
    /// locked are left out, and those that another change of the same statement was faster to write.
    ///
    /// @param mode with KEY SHARE, which allows no change and only proves that a row exists, the first row is enough
    static TargetRows lock(HeldRows found, PlanNode.ChangedTable table, RowLock mode, Frame frame) {
        return mode == RowLock.KEY_SHARE
                ? lockAny(found, keySlotOf(table), frame)
                : lockAll(found, table, mode, null, frame, _ -> {});
    }

    private static TargetRows lockAny(HeldRows found, int keySlot, Frame frame) {
        StatementAccess statement = frame.context().statement();
        TargetRows targets = new TargetRows(keySlot, frame.run().workspace());
        for (@Nullable Object[] row : found) {
            Cancellation.check();
            ByteSlice key = targets.keyOf(row);
            if (!frame.run().isWritten(key)
                    && (statement.isOptimistic()
                            || statement
                                            .lock(List.of(key), RowLock.KEY_SHARE, WaitPolicy.WAIT)
                                            .getFirst()
                                            .value()
                                    != null)) {
                targets.rows.add(row);
                break;
            }
        }
        found.close();
        return targets;
    }

    /// Locks the rows that the statement itself changes.
    private static TargetRows lockTargets(
            HeldRows found,
            PlanNode.ChangedTable table,
            RowLock mode,
            @Nullable Rechecker rechecker,
            Frame frame,
            Consumer<@Nullable Object[]> onFirst) {
        TargetRows targets = lockAll(found, table, mode, rechecker, frame, onFirst);
        endIfStale(frame);
        return targets;
    }

    /// Ends a stale run that would pass outdated rows to a volatile routine, whose locks would stay.
    private static void endIfStale(Frame frame) {
        StatementAccess statement = frame.context().statement();
        if (statement.isRunStale() && frame.run().callsVolatileRoutine()) {
            statement.checkWrites();
        }
    }

    private static TargetRows lockAll(
            HeldRows found,
            PlanNode.ChangedTable table,
            RowLock mode,
            @Nullable Rechecker rechecker,
            Frame frame,
            Consumer<@Nullable Object[]> onFirst) {
        StatementAccess statement = frame.context().statement();
        TargetRows targets = new TargetRows(keySlotOf(table), frame.run().workspace());
        OrderedLocks locks = new OrderedLocks(statement, table, mode, rechecker);
        Set<ByteSlice> keys = new HashSet<>();
        for (@Nullable Object[] row : found) {
            Cancellation.step();
            ByteSlice key = targets.keyOf(row);
            if (!frame.run().isWritten(key) && keys.add(key)) {
                // Never refused: the transaction keeps the same keys, and has a limit for them.
                targets.seenKeys.take(HeapSize.of(key) + HeapSize.MAP_ENTRY);
                if (keys.size() == 1) {
                    onFirst.accept(row);
                }
                targets.rows.add(row);
                if (!statement.isOptimistic()) {
                    locks.add(key, ValueSize.ofRow(row));
                }
            } else if (rechecker != null && keys.contains(key)) {
                // The newest version may match only this row of the join.
                targets.rows.add(row);
            }
        }
        found.close();
        Set<ByteSlice> gone = locks.finish();
        if (rechecker != null) {
            keys.removeAll(gone);
            return targets.rechecked(keys, rechecker, frame.run().workspace());
        }
        return gone.isEmpty() ? targets : targets.without(gone, frame.run().workspace());
    }

    /// Closes these rows, and returns for each key the first that passes its recheck.
    ///
    /// @param open the keys to look for, from which those of the result are removed
    private TargetRows rechecked(Set<ByteSlice> open, Rechecker rechecker, Workspace workspace) {
        TargetRows passed = new TargetRows(keySlot, workspace);
        for (@Nullable Object[] row : rows) {
            Cancellation.step();
            ByteSlice key = keyOf(row);
            @Nullable Object[] current =
                    open.contains(key) ? rechecker.current(row, List.of(key)) : null;
            if (current != null) {
                open.remove(key);
                passed.rows.add(current);
            }
        }
        close();
        return passed;
    }

    /// Closes these rows, and returns those with other keys.
    private TargetRows without(Set<ByteSlice> keys, Workspace workspace) {
        TargetRows rest = new TargetRows(keySlot, workspace);
        for (@Nullable Object[] row : rows) {
            if (!keys.contains(keyOf(row))) {
                rest.rows.add(row);
            }
        }
        close();
        return rest;
    }

    /// The key follows the table's columns.
    static int keySlotOf(PlanNode.ChangedTable table) {
        return table.rows().table().columns().size();
    }

    HeldRows rows() {
        return rows;
    }

    /// Reads rows from the first.
    static Operator operator(Iterable<@Nullable Object[]> rows) {
        Iterator<@Nullable Object[]> rest = rows.iterator();
        return new Operator() {
            @Override
            public void open() {}

            @Override
            public @Nullable Object @Nullable [] next() {
                return rest.hasNext() ? rest.next() : null;
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public void close() {
        rows.close();
        seenKeys.close();
    }

    ByteSlice keyOf(@Nullable Object[] row) {
        return keyAt(row, keySlot);
    }

    static ByteSlice keyAt(@Nullable Object[] row, int keySlot) {
        return (ByteSlice) Check.present(row[keySlot], "a row to change has a key");
    }
}

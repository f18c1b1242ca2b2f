package io.quorate.sql.exec.dml;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.region.api.RowLock;
import io.quorate.sql.exec.runtime.Evaluator;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.runtime.Operator;
import io.quorate.sql.exec.scan.KeyRanges;
import io.quorate.sql.exec.scan.TableScanOperator;
import io.quorate.sql.exec.spill.Account;
import io.quorate.sql.exec.spill.HeldRows;
import io.quorate.sql.exec.spill.Workspace;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.type.ValueSize;
import io.quorate.sql.type.value.HeapSize;
import io.quorate.txn.api.Transaction.LockedRow;
import io.quorate.txn.api.WaitPolicy;
import io.quorate.txn.internal.InternalTransaction;
import java.util.ArrayList;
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
    static TargetRows of(PlanNode plan, Operator input, int keySlot, RowLock mode, Frame frame) {
        // Locking first may move the snapshot on, which the other changes of the statement share.
        ByteSlice only = frame.run().hasSeveralChanges() ? null : onlyKey(plan, frame);
        if (only != null) {
            return lockFirst((PlanNode.IndexScan) plan, only, keySlot, mode, frame);
        }
        boolean comesOnce =
                plan instanceof PlanNode.TableScan || plan instanceof PlanNode.IndexScan;
        return comesOnce
                        && frame.context().transaction().isOptimistic()
                        && !frame.run().hasSeveralChanges()
                ? new TargetRows(keySlot, frame.run().workspace(), frame.run().hold(input))
                : read(input, keySlot, mode, PlainScans.isImmutable(plan), frame);
    }

    /// Whether rows may be written while the plan is still read: it meets each once, in its table, and none has to be locked.
    static boolean canStream(PlanNode plan, Frame frame) {
        return (plan instanceof PlanNode.TableScan
                        || (plan instanceof PlanNode.IndexScan scan
                                && scan.access().index().primary()
                                && !scan.access().isPoint()))
                && frame.context().transaction().isOptimistic()
                && !frame.run().hasSeveralChanges()
                && !frame.run().callsVolatileRoutine()
                && PlainScans.isStable(plan);
    }

    /// Hands over each row once, locked. Where a volatile function chooses the rows, each is read after the action on the
    /// one before.
    ///
    /// @param beforeLock gets the first of the rows that are locked together, before their locks are requested
    static void forEach(
            PlanNode plan,
            Operator input,
            int keySlot,
            RowLock mode,
            Frame frame,
            @Nullable Consumer<@Nullable Object[]> beforeLock,
            Consumer<@Nullable Object[]> action) {
        if (!frame.run().goesRowByRow(plan)) {
            try (TargetRows targets =
                    beforeLock == null
                            ? of(plan, input, keySlot, mode, frame)
                            : lockAfter(beforeLock, plan, input, keySlot, mode, frame)) {
                targets.rows.forEach(action);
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
                        ByteSlice key = keyAt(row, keySlot);
                        if (!frame.run().isWritten(key) && seen.add(key)) {
                            seenKeys.take(HeapSize.of(key) + HeapSize.MAP_ENTRY);
                            if (beforeLock != null) {
                                beforeLock.accept(row);
                            }
                            if (lockBetweenWrites(key, mode, frame)) {
                                action.accept(row);
                            }
                        }
                    });
        }
    }

    private static TargetRows lockAfter(
            Consumer<@Nullable Object[]> onFirst,
            PlanNode plan,
            Operator input,
            int keySlot,
            RowLock mode,
            Frame frame) {
        HeldRows found = frame.run().hold(input);
        // A row that a function deletes meanwhile stays a target, so that its write fails.
        return frame.context()
                .transaction()
                .beforeStatement(() ->
                        lockAll(
                                found,
                                keySlot,
                                mode,
                                PlainScans.isImmutable(plan),
                                frame,
                                onFirst));
    }

    /// Locks a row after the statement has written others. False if it is gone.
    static boolean lockBetweenWrites(ByteSlice key, RowLock mode, Frame frame) {
        InternalTransaction transaction = frame.context().transaction();
        if (transaction.isOptimistic()) {
            return true;
        }
        // An earlier row may have taken this key. Once it is locked, that duplicate would not be
        // looked for.
        transaction.endStatement();
        return transaction
                        .beforeStatement(
                                () -> transaction.lock(List.of(key), mode, WaitPolicy.WAIT))
                        .getFirst()
                        .value()
                != null;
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
        ByteSlice value = frame.context().transaction().lockNewest(key, mode);
        TargetRows targets = new TargetRows(keySlot, frame.run().workspace());
        if (value != null) {
            targets.rows.add(
                    TableScanOperator.decode(
                            scan.table(), scan.withKey(), new KeyValue(key, value)));
        }
        return targets;
    }

    /// Reads and, unless the commit looks for conflicts, locks. Rows that are gone by the time they are
    /// locked are left out, and those that another change of the same statement was faster to write.
    ///
    /// @param mode with KEY SHARE, which allows no change and only proves that a row exists, the first row is enough
    static TargetRows read(Operator input, int keySlot, RowLock mode, Frame frame) {
        return read(input, keySlot, mode, false, frame);
    }

    private static TargetRows read(
            Operator input, int keySlot, RowLock mode, boolean isPlain, Frame frame) {
        return lockAll(frame.run().hold(input), keySlot, mode, isPlain, frame, _ -> {});
    }

    private static TargetRows lockAll(
            HeldRows found,
            int keySlot,
            RowLock mode,
            boolean isPlain,
            Frame frame,
            Consumer<@Nullable Object[]> onFirst) {
        TargetRows targets = new TargetRows(keySlot, frame.run().workspace());
        Set<ByteSlice> seen = new HashSet<>();
        List<@Nullable Object[]> batch = new ArrayList<>();
        long batchBytes = 0;
        boolean needsOne = mode == RowLock.KEY_SHARE;
        for (@Nullable Object[] row : found) {
            ByteSlice key = targets.keyOf(row);
            if (isPlain && frame.context().transaction().mayLeaveOut(key, mode)) {
                continue;
            }
            if (!frame.run().isWritten(key) && seen.add(key)) {
                // Never refused: the transaction keeps the same keys, and has a limit for them.
                targets.seenKeys.take(HeapSize.of(key) + HeapSize.MAP_ENTRY);
                if (seen.size() == 1) {
                    onFirst.accept(row);
                }
                batch.add(row);
                batchBytes += ValueSize.ofRow(row);
            }
            if (needsOne
                    || batch.size() == ChangeOperator.LOCK_BATCH_KEYS
                    || batchBytes >= ChangeOperator.LOCK_BATCH_BYTES) {
                targets.lock(batch, mode, frame);
                batch.clear();
                batchBytes = 0;
            }
            if (needsOne && !targets.rows.isEmpty()) {
                break;
            }
        }
        targets.lock(batch, mode, frame);
        found.close();
        return targets;
    }

    private void lock(List<@Nullable Object[]> batch, RowLock mode, Frame frame) {
        if (batch.isEmpty()) {
            return;
        }
        Cancellation.check();
        if (frame.context().transaction().isOptimistic()) {
            batch.forEach(rows::add);
            return;
        }
        List<ByteSlice> keys = new ArrayList<>(batch.size());
        for (@Nullable Object[] row : batch) {
            keys.add(keyOf(row));
        }
        List<LockedRow> locked = frame.context().transaction().lock(keys, mode, WaitPolicy.WAIT);
        for (int i = 0; i < batch.size(); i++) {
            if (locked.get(i).value() != null) {
                rows.add(batch.get(i));
            }
        }
    }

    HeldRows rows() {
        return rows;
    }

    /// Reads rows from the first.
    static Operator operator(HeldRows rows) {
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

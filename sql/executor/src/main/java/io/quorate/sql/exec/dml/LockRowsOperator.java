package io.quorate.sql.exec.dml;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.memory.StatementMemory;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sql.algebra.Rel.LockTarget;
import io.quorate.sql.algebra.TableTree;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.runtime.Operator;
import io.quorate.sql.exec.spill.Account;
import io.quorate.sql.plan.PhysicalPlan;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.RecheckPlan;
import io.quorate.sql.row.Keys;
import io.quorate.sql.type.ValueSize;
import io.quorate.sql.type.value.HeapSize;
import io.quorate.txn.api.WaitPolicy;
import io.quorate.txn.internal.StatementAccess;
import io.quorate.txn.internal.Transaction;
import io.quorate.txn.internal.Transaction.FollowedRow;
import io.quorate.txn.internal.Transaction.LockedRow;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Locks the rows that pass, for FOR UPDATE and its weaker forms. After a row that is newer than the snapshot, the
/// transaction has the statement run again, and its third run [rechecks][Rechecker] the row. A cursor cannot run again. It always
/// rechecks, and follows a row whose key has changed.
///
/// Rows that are certain to be asked for are locked in batches. No other row is locked before it is asked for.
public final class LockRowsOperator implements Operator {
    /// A region refuses a whole request for each key that is skipped.
    private static final int SKIPPING_BATCH_ROWS = 64;

    private final Operator input;
    private final PlanNode.LockRows node;
    private final Frame frame;
    private Transaction.@Nullable View view;
    private @Nullable Rechecker rechecker;

    /// How many more rows will be asked for, if the node [locks ahead][Batching#locksAhead].
    private long wantedRows = Long.MAX_VALUE;

    private int batchRowsMax = 1;
    private final Deque<@Nullable Object[]> locked = new ArrayDeque<>(1);
    private boolean isDrained;

    /// The keys under which a cursor has found each row that it has returned, by the row's newest keys. Looked up by key only.
    /// A join may repeat the rows of one origin. Any other repetition is a row that has moved, and was met under both keys.
    private final Map<List<ByteSlice>, List<ByteSlice>> returned = new HashMap<>();

    private @Nullable Account returnedKeys;

    public LockRowsOperator(Operator input, PlanNode.LockRows node, Frame frame) {
        this.input = input;
        this.node = node;
        this.frame = frame;
    }

    /// Whether a cursor can lock the rows of a query as they are fetched.
    public static boolean canLockAsFetched(PlanNode query) {
        return switch (query) {
            case PlanNode.Project _, PlanNode.Limit _, PlanNode.PageSort _ ->
                    canLockAsFetched(query.inputs().getFirst());
            case PlanNode.With with -> hasRechecks(with) && canLockAsFetched(with.body());
            case PlanNode.LockRows lock -> hasRechecks(lock);
            default -> false;
        };
    }

    private static boolean hasRechecks(PlanNode node) {
        return !(node instanceof PlanNode.LockRows lock && lock.recheck() == null)
                && PhysicalPlan.partsOf(node).stream().allMatch(LockRowsOperator::hasRechecks);
    }

    @Override
    public void expect(int rows) {
        wantedRows = rows;
        input.expect(rows);
    }

    @Override
    public void open() {
        view = node.recheck() == null ? null : frame.run().view();
        rechecker = Rechecker.ofRun(node.recheck(), frame);
        if (!frame.run().mayStopEarly() && frame.run().batching().locksAhead(node)) {
            batchRowsMax = batchRowsMax();
        }
        input.open();
    }

    /// A batch locks table by table. That changes the order of locks in a join, which matters if one is waited for.
    private int batchRowsMax() {
        int rows = ChangeOperator.LOCK_BATCH_KEYS;
        for (LockTarget target : node.targets()) {
            if (target.waitPolicy() == WaitPolicy.WAIT && node.targets().size() > 1) {
                return 1;
            }
            rows = target.waitPolicy() == WaitPolicy.SKIP_LOCKED ? SKIPPING_BATCH_ROWS : rows;
        }
        return rows;
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        if (view != null) {
            return nextOfCursor(view);
        }
        while (locked.isEmpty() && !isDrained) {
            Cancellation.step();
            List<@Nullable Object[]> batch = readBatch();
            for (LockTarget target : node.targets()) {
                batch = lock(batch, target);
            }
            for (@Nullable Object[] row : batch) {
                @Nullable Object[] current =
                        rechecker == null ? row : rechecker.current(row, keysOf(row));
                if (current != null) {
                    locked.add(current);
                    wantedRows--;
                }
            }
        }
        return locked.poll();
    }

    private List<@Nullable Object[]> readBatch() {
        List<@Nullable Object[]> batch = new ArrayList<>();
        int rowsMax = Math.clamp(wantedRows, 1, batchRowsMax);
        for (long bytes = 0; batch.size() < rowsMax && bytes < ChangeOperator.LOCK_BATCH_BYTES; ) {
            @Nullable Object[] row = input.next();
            if (row == null) {
                isDrained = true;
                break;
            }
            batch.add(row);
            bytes += ValueSize.ofRow(row);
            StatementMemory.need(bytes);
        }
        return batch;
    }

    /// Returns the rows to keep. As in PostgreSQL, a row that a function of the statement has changed is left out.
    private List<@Nullable Object[]> lock(List<@Nullable Object[]> batch, LockTarget target) {
        StatementAccess statement = frame.context().statement();
        List<@Nullable Object[]> candidates = new ArrayList<>(batch.size());
        List<ByteSlice> keys = new ArrayList<>(batch.size());
        for (@Nullable Object[] row : batch) {
            if (!(row[target.keySlot()] instanceof ByteSlice key)) {
                candidates.add(row);
            } else if (!statement.isWrittenByNested(key)) {
                candidates.add(row);
                keys.add(key);
            }
        }
        if (keys.isEmpty()) {
            return candidates;
        }
        BitSet granted = lockKeys(keys, target);
        List<@Nullable Object[]> kept = new ArrayList<>(candidates.size());
        int position = 0;
        for (@Nullable Object[] row : candidates) {
            if (row[target.keySlot()] == null || granted.get(position++)) {
                kept.add(row);
            }
        }
        return kept;
    }

    /// The positions of the keys that are locked and have a row.
    private BitSet lockKeys(List<ByteSlice> keys, LockTarget target) {
        if (rechecker != null) {
            return rechecker.lock(keys, target.mode(), target.waitPolicy());
        }
        StatementAccess statement = frame.context().statement();
        if (target.waitPolicy() == WaitPolicy.WAIT) {
            return statement.lockInOrder(keys, target.mode());
        }
        BitSet granted = new BitSet();
        int position = 0;
        for (LockedRow row : statement.lock(keys, target.mode(), target.waitPolicy())) {
            granted.set(position++, !row.skipped() && row.value() != null);
        }
        return granted;
    }

    private @Nullable Object @Nullable [] nextOfCursor(Transaction.View cursor) {
        while (true) {
            Cancellation.step();
            @Nullable Object[] row = input.next();
            if (row == null) {
                return null;
            }
            List<ByteSlice> origin = keysOf(row);
            @Nullable Object[] latest = lockLatest(cursor, row);
            if (latest != null && !isRepeated(keysOf(latest), origin)) {
                noteReturned(keysOf(latest), origin);
                return latest;
            }
        }
    }

    /// Requires a recheck, with which no locked table is on the optional side of a join.
    private List<ByteSlice> keysOf(@Nullable Object[] row) {
        return node.targets().stream()
                .map(target -> TargetRows.keyAt(row, target.keySlot()))
                .toList();
    }

    private boolean isRepeated(List<ByteSlice> keys, List<ByteSlice> origin) {
        return !returned.getOrDefault(keys, origin).equals(origin);
    }

    private void noteReturned(List<ByteSlice> keys, List<ByteSlice> origin) {
        if (returned.put(keys, origin) != null) {
            return;
        }
        if (returnedKeys == null) {
            returnedKeys = frame.run().workspace().spillable();
        }
        for (ByteSlice key : keys) {
            returnedKeys.take(HeapSize.of(key) + HeapSize.MAP_ENTRY);
        }
    }

    private @Nullable Object @Nullable [] lockLatest(
            Transaction.View cursor, @Nullable Object[] row) {
        RecheckPlan recheck = Check.present(node.recheck(), "a cursor rechecks");
        List<KeyValue> latest = new ArrayList<>();
        boolean changed = false;
        for (LockTarget target : node.targets()) {
            TableTree tree = recheck.tables().get(latest.size()).tree();
            ByteSlice key = TargetRows.keyAt(row, target.keySlot());
            Predicate<ByteSlice> isInTable =
                    newKey ->
                            tree == null
                                    ? newKey.startsWith(key.slice(0, Keys.INDEX_PREFIX_BYTES))
                                    : tree.hasKey(newKey);
            FollowedRow found = cursor.follow(key, target.mode(), target.waitPolicy(), isInTable);
            if (found == null) {
                return null;
            }
            latest.add(new KeyValue(found.key(), found.value()));
            changed |= found.changed();
        }
        return changed ? Rechecker.evaluate(recheck, row, latest, frame) : row;
    }

    @Override
    public void close() {
        input.close();
        returned.clear();
        if (returnedKeys != null) {
            returnedKeys.close();
            returnedKeys = null;
        }
    }
}

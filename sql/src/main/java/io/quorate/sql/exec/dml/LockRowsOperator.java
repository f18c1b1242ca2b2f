package io.quorate.sql.exec.dml;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sql.algebra.Rel.LockTarget;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.runtime.Operator;
import io.quorate.sql.plan.PlanNode;
import io.quorate.txn.api.Transaction;
import io.quorate.txn.api.Transaction.LockedRow;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Locks the rows that pass, for FOR UPDATE and its weaker forms. After a row that is newer than the snapshot, the
/// transaction has the statement run again. A cursor cannot do that, and rechecks the row instead.
public final class LockRowsOperator implements Operator {
    private final Operator input;
    private final PlanNode.LockRows node;
    private final Frame frame;
    private Transaction.@Nullable View view;
    private boolean isPlain;

    public LockRowsOperator(Operator input, PlanNode.LockRows node, Frame frame) {
        this.input = input;
        this.node = node;
        this.frame = frame;
    }

    @Override
    public void expect(int rows) {
        input.expect(rows);
    }

    @Override
    public void open() {
        if (frame.run().view() != null && RowRecheck.supports(node.input())) {
            view = frame.run().view();
        }
        isPlain = PlainScans.returnsAllOf(frame.run().root(), node);
        input.open();
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        while (true) {
            @Nullable Object[] row = input.next();
            if (row == null || (view == null && lock(row))) {
                return row;
            }
            @Nullable Object[] latest = view == null ? null : lockLatest(view, row);
            if (latest != null) {
                return latest;
            }
        }
    }

    private @Nullable Object @Nullable [] lockLatest(
            Transaction.View cursor, @Nullable Object[] row) {
        List<KeyValue> latest = new ArrayList<>();
        boolean changed = false;
        for (LockTarget target : node.targets()) {
            ByteSlice key =
                    (ByteSlice) Check.present(row[target.keySlot()], "inner joins keep all keys");
            Transaction.LatestRow locked = cursor.lock(key, target.mode(), target.waitPolicy());
            if (locked == null) {
                return null;
            }
            latest.add(new KeyValue(key, locked.value()));
            changed |= locked.changed();
        }
        return changed ? RowRecheck.of(node, row, latest, frame) : row;
    }

    /// False where a row is to be left out.
    private boolean lock(@Nullable Object[] row) {
        Transaction transaction = frame.context().transaction();
        for (LockTarget target : node.targets()) {
            ByteSlice key = (ByteSlice) row[target.keySlot()];
            if (key != null) {
                if (isPlain && transaction.mayLeaveOut(key, target.mode())) {
                    return false;
                }
                LockedRow locked =
                        transaction
                                .lock(List.of(key), target.mode(), target.waitPolicy())
                                .getFirst();
                if (locked.skipped() || locked.value() == null) {
                    return false;
                }
            }
        }
        return true;
    }

    @Override
    public void close() {
        input.close();
    }
}

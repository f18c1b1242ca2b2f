package io.quorate.sql.exec;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.sql.exec.dml.AfterEvents;
import io.quorate.sql.exec.dml.ChangeOperator;
import io.quorate.sql.exec.row.CommonOperators;
import io.quorate.sql.exec.runtime.Evaluator;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.runtime.MeasuredOperator;
import io.quorate.sql.exec.runtime.Operator;
import io.quorate.sql.exec.runtime.Run;
import io.quorate.sql.exec.scan.KeyRanges;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.explain.Meter;
import io.quorate.txn.internal.Transaction;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The run of a whole plan.
final class RootExecution implements Execution {
    private enum State {
        NEW,
        OPEN,
        DONE
    }

    /// Null unless this is a [PointQuery].
    private final PlanNode.@Nullable IndexScan scan;

    private final PlanNode plan;
    private final Operator root;
    // The same, but for its being measured.
    private final Operator plain;
    private final Run run;
    private final Frame frame;
    private State state = State.NEW;
    private long returned;
    private final long keysBefore;

    RootExecution(PlanNode plan, PlanNode.@Nullable IndexScan pointScan, Run run) {
        this.scan = pointScan;
        this.run = run;
        this.plan = plan;
        this.frame = Frame.ofStatement(run);
        this.root = frame.operator(plan);
        this.plain = MeasuredOperator.unwrap(root);
        this.keysBefore = run.context().transaction().keysRead();
    }

    @Override
    public void expect(int rows) {
        if (state == State.NEW) {
            run.noteMayStopEarly();
            root.expect(rows);
        }
    }

    @Override
    public @Nullable ByteSlice onlyKey() {
        List<ByteSlice> keys =
                scan == null
                        ? List.of()
                        : KeyRanges.points(scan.table(), scan.access(), frame, Evaluator.NO_ROW);
        return keys.size() == 1 ? keys.getFirst() : null;
    }

    @Override
    public void lockThrough(Transaction.View view) {
        run.lockThrough(view);
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        if (state == State.DONE) {
            return null;
        }
        if (state == State.NEW) {
            Cancellation.check();
            state = State.OPEN;
            root.open();
        }
        @Nullable Object[] row = root.next();
        if (row == null) {
            if (plain instanceof CommonOperators.WithOperator with) {
                with.finish();
            }
            run.finishChanges();
            AfterEvents.endStatement(frame);
            close();
        } else {
            returned++;
        }
        return row;
    }

    @Override
    public long estimatedRows() {
        return (long) plan.rows();
    }

    @Override
    public long affectedRows() {
        Operator last =
                plain instanceof CommonOperators.WithOperator with
                        ? MeasuredOperator.unwrap(with.body())
                        : plain;
        return last instanceof ChangeOperator change ? change.affectedRows() : returned;
    }

    @Override
    public void close() {
        if (state == State.OPEN) {
            root.close();
            frame.close();
            Meter meter = run.context().meter();
            if (meter != null) {
                meter.addKeysRead(run.context().transaction().keysRead() - keysBefore);
            }
        }
        state = State.DONE;
    }
}

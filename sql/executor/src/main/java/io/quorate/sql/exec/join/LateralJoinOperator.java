package io.quorate.sql.exec.join;

import io.quorate.common.env.Cancellation;
import io.quorate.sql.algebra.Rel.JoinKind;
import io.quorate.sql.exec.runtime.Evaluator;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.runtime.GroupedRuns;
import io.quorate.sql.exec.runtime.Operator;
import io.quorate.sql.exec.runtime.RowArrays;
import io.quorate.sql.plan.PlanNode;
import org.jspecify.annotations.Nullable;

/// Runs its right side once per left row, with arguments from it.
public final class LateralJoinOperator implements Operator {
    private final PlanNode.LateralJoin node;
    private final Operator left;
    private final Evaluator[] arguments;
    private final Frame frame;
    private @Nullable Object @Nullable [] leftRow;
    private @Nullable Operator right;
    private @Nullable Frame invocation;
    private boolean matched;

    public LateralJoinOperator(PlanNode.LateralJoin node, Frame frame) {
        this.node = node;
        this.left = frame.lookingAhead(node, frame.operator(node.left()));
        this.arguments = frame.evaluators(node.arguments());
        this.frame = frame;
    }

    @Override
    public void expect(int rows) {
        left.expect(rows);
    }

    @Override
    public void open() {
        left.open();
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        while (true) {
            @Nullable Object[] current = leftRow;
            Operator running = right;
            if (current == null || running == null) {
                if (!advance()) {
                    return null;
                }
                continue;
            }
            @Nullable Object[] row = running.next();
            if (row != null) {
                @Nullable Object[] both = RowArrays.joined(current, row);
                if (frame.passes(node.condition(), both)) {
                    matched = true;
                    return both;
                }
                continue;
            }
            closeRight();
            if (!matched && node.kind() == JoinKind.LEFT) {
                return RowArrays.joined(current, new Object[node.rightWidth()]);
            }
        }
    }

    private boolean advance() {
        @Nullable Object[] row = left.next();
        leftRow = row;
        if (row == null) {
            return false;
        }
        Cancellation.step();
        matched = false;
        invocation =
                frame.invoke(
                        Evaluator.all(arguments, frame, row), frame.seriesFrom(row, arguments));
        Operator opened = GroupedRuns.operator(node.right(), node.grouped(), invocation);
        right = opened;
        opened.open();
        return true;
    }

    private void closeRight() {
        Operator running = right;
        right = null;
        if (running != null) {
            running.close();
        }
        if (invocation != null) {
            invocation.close();
        }
    }

    @Override
    public void close() {
        closeRight();
        left.close();
    }
}

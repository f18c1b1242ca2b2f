package io.quorate.sql.exec.join;

import io.quorate.common.env.Cancellation;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.runtime.Operator;
import io.quorate.sql.exec.runtime.RowOrder;
import io.quorate.sql.exec.spill.RowSource;
import io.quorate.sql.exec.spill.Sorter;
import io.quorate.sql.plan.PlanNode;
import org.jspecify.annotations.Nullable;

/// Runs a hash join or nested loop so that it keeps the order of its left side. The join does that by
/// itself unless its right side spills, and its rows are then sorted.
public final class OrderedJoinOperator implements Operator {
    private final PlanNode.OrderedJoin node;
    private final Frame frame;
    private final JoinOperator join;
    private @Nullable Sorter sorter;
    private @Nullable RowSource sorted;

    public OrderedJoinOperator(PlanNode.OrderedJoin node, Frame frame) {
        this.node = node;
        this.frame = frame;
        join =
                node.join() instanceof PlanNode.HashJoin hashed
                        ? new HashJoinOperator(hashed, frame)
                        : new NestedLoopOperator((PlanNode.NestedLoop) node.join(), frame);
    }

    @Override
    public void expect(int rows) {
        join.expectLeft(rows);
    }

    @Override
    public void open() {
        join.open();
        if (join.keepsOrder()) {
            return;
        }
        Sorter rows = new Sorter(frame.run().workspace(), new RowOrder(node.order()));
        sorter = rows;
        for (@Nullable Object[] row = join.next(); row != null; row = join.next()) {
            Cancellation.step();
            rows.add(row);
        }
        sorted = rows.sorted();
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        return sorted == null ? join.next() : sorted.next();
    }

    @Override
    public void close() {
        join.close();
        if (sorter != null) {
            sorter.close();
        }
    }
}

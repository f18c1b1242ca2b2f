package io.quorate.sql.exec.sort;

import io.quorate.common.env.Cancellation;
import io.quorate.sql.exec.row.RowOperators;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.runtime.Operator;
import io.quorate.sql.exec.runtime.RowOrder;
import io.quorate.sql.exec.spill.RowSource;
import io.quorate.sql.plan.PlanNode;
import org.jspecify.annotations.Nullable;

/// Keeps the first `offset + limit` rows of the order and gives what follows the offset.
public final class TopRowsOperator implements Operator {
    private final Operator input;
    private final PlanNode.TopRows node;
    private final Frame frame;
    private @Nullable BoundedSorter sorter;
    private @Nullable RowSource sorted;
    private long left;

    public TopRowsOperator(Operator input, PlanNode.TopRows node, Frame frame) {
        this.input = input;
        this.node = node;
        this.frame = frame;
    }

    @Override
    public void open() {
        long offset = RowOperators.offset(node.offset(), frame);
        long wanted = BoundedSorter.wanted(RowOperators.limit(node.limit(), frame), offset);
        if (!node.keys().isEmpty()) {
            input.cutOff(
                    node.keys().getFirst().slot(),
                    value -> sorter == null || sorter.mayKeep(value));
        }
        input.open();
        try {
            if (wanted > 0) {
                read(wanted);
            }
        } finally {
            input.close();
        }
        for (left = wanted; offset > 0 && left > 0; offset--) {
            Cancellation.step();
            if (next() == null) {
                left = 0;
            }
        }
    }

    private void read(long wanted) {
        BoundedSorter rows =
                new BoundedSorter(frame.run().workspace(), new RowOrder(node.keys()), wanted);
        sorter = rows;
        for (@Nullable Object[] row = input.next(); row != null; row = input.next()) {
            rows.add(row);
        }
        sorted = rows.sorted();
        rows.note(frame.run(), node);
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        if (left == 0 || sorted == null) {
            return null;
        }
        left--;
        return sorted.next();
    }

    @Override
    public void close() {
        if (sorter != null) {
            sorter.close();
        }
        sorter = null;
        sorted = null;
    }
}

package io.quorate.sql.exec.sort;

import io.quorate.common.env.Cancellation;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.runtime.Operator;
import io.quorate.sql.exec.runtime.RowOrder;
import io.quorate.sql.exec.runtime.Run;
import io.quorate.sql.exec.spill.RowSource;
import io.quorate.sql.exec.spill.Sorter;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.explain.Footprint;
import org.jspecify.annotations.Nullable;

/// Sorts; equal rows stay in the order they came.
public final class SortOperator implements Operator {
    private final Operator input;
    private final PlanNode.Sort node;
    private final Frame frame;
    private @Nullable Sorter sorter;
    private @Nullable RowSource sorted;

    public SortOperator(Operator input, PlanNode.Sort node, Frame frame) {
        this.input = input;
        this.node = node;
        this.frame = frame;
    }

    @Override
    public void open() {
        Run run = frame.run();
        Sorter rows = new Sorter(run.workspace(), new RowOrder(node.keys()));
        sorter = rows;
        input.open();
        try {
            for (@Nullable Object[] row = input.next(); row != null; row = input.next()) {
                Cancellation.step();
                rows.add(row);
            }
        } finally {
            input.close();
        }
        sorted = rows.sorted();
        run.note(node, Footprint.Kind.SORT, rows.account());
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        return sorted == null ? null : sorted.next();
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

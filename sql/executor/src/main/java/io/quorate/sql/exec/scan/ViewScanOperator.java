package io.quorate.sql.exec.scan;

import io.quorate.common.env.Cancellation;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.runtime.Operator;
import io.quorate.sql.plan.PlanNode;
import java.util.Collections;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/// Reads a system view.
public final class ViewScanOperator implements Operator {
    private final PlanNode.ViewScan node;
    private final Frame frame;
    private Iterator<@Nullable Object[]> rows = Collections.emptyIterator();

    public ViewScanOperator(PlanNode.ViewScan node, Frame frame) {
        this.node = node;
        this.frame = frame;
    }

    @Override
    public void open() {
        rows = node.view().rows().apply(frame.context().system()).iterator();
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        while (rows.hasNext()) {
            Cancellation.step();
            @Nullable Object[] row = rows.next();
            if (frame.passes(node.filter(), row)) {
                return row;
            }
        }
        return null;
    }

    @Override
    public void close() {
        rows = Collections.emptyIterator();
    }
}

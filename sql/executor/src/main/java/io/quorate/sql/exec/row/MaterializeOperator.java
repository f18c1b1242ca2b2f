package io.quorate.sql.exec.row;

import io.quorate.common.env.Cancellation;
import io.quorate.sql.exec.runtime.CommonTable;
import io.quorate.sql.exec.runtime.Evaluator;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.runtime.Operator;
import io.quorate.sql.exec.spill.RowSource;
import io.quorate.sql.plan.PlanNode;
import org.jspecify.annotations.Nullable;

/// Runs its input once, and replays the rows to each invocation of its subquery until the session
/// changes.
public final class MaterializeOperator implements Operator {
    /// Identifies the buffer in the statement's frame without hashing the plan.
    private record Key(PlanNode.Materialize node) {
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Key that && node == that.node;
        }

        @Override
        public int hashCode() {
            return System.identityHashCode(node);
        }
    }

    private final PlanNode.Materialize node;
    private final Frame frame;
    private @Nullable RowSource rows;

    public MaterializeOperator(PlanNode.Materialize node, Frame frame) {
        this.node = node;
        this.frame = frame;
    }

    @Override
    public void open() {
        if (frame.admits(node.guard(), Evaluator.NO_ROW)) {
            Frame statement = frame.statement();
            rows =
                    statement
                            .keptWhileValid(
                                    new Key(node),
                                    frame,
                                    () -> new CommonTable(node.input(), statement))
                            .read();
        }
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        Cancellation.step();
        return rows == null ? null : rows.next();
    }

    @Override
    public void close() {
        if (rows != null) {
            rows.close();
            rows = null;
        }
    }
}

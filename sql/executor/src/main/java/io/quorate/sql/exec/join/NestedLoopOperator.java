package io.quorate.sql.exec.join;

import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.plan.PlanNode;
import org.jspecify.annotations.Nullable;

/// Looks at every pair of rows.
public final class NestedLoopOperator extends JoinOperator {
    public NestedLoopOperator(PlanNode.NestedLoop node, Frame frame) {
        super(
                node,
                frame.operator(node.left()),
                frame.operator(node.right()),
                node.kind(),
                node.condition(),
                node.leftWidth(),
                node.rightWidth(),
                frame);
    }

    @Override
    void index(int number, @Nullable Object[] row) {}

    @Override
    long indexBytes() {
        return 0;
    }

    @Override
    void clearIndex() {}

    @Override
    int candidates(@Nullable Object[] row) {
        return following(-1);
    }

    @Override
    int following(int number) {
        return number + 1 < held() ? number + 1 : -1;
    }

    @Override
    int hashOfLeft(@Nullable Object[] row) {
        return 0;
    }

    @Override
    int hashOfRight(@Nullable Object[] row) {
        return 0;
    }

    @Override
    boolean hasHash() {
        return false;
    }
}

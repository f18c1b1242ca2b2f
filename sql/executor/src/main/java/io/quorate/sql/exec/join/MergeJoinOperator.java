package io.quorate.sql.exec.join;

import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.sql.algebra.Rel.JoinKind;
import io.quorate.sql.exec.runtime.Evaluator;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.runtime.GroupKey;
import io.quorate.sql.exec.runtime.Operator;
import io.quorate.sql.exec.runtime.RowArrays;
import io.quorate.sql.exec.runtime.RowOrder;
import io.quorate.sql.exec.spill.HeldRows;
import io.quorate.sql.plan.PlanNode;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Joins two inputs that are ordered by the join's keys. It holds only the right rows of one key, on disk if they are many.
public final class MergeJoinOperator implements Operator {
    private final PlanNode.HashJoin node;
    private final Frame frame;
    private final Operator left;
    private final Operator right;
    private final Evaluator[] leftKeys;
    private final Evaluator[] rightKeys;
    private final @Nullable Evaluator residual;
    private final RowOrder order;

    /// The first right row behind the group; null after the last.
    private @Nullable Object @Nullable [] ahead;

    private @Nullable Object[] aheadKey = Evaluator.NO_ROW;
    private boolean isRightOpen;

    /// The key of the last left row, and the right rows that have it. Most groups have one row, and need no account.
    private @Nullable Object @Nullable [] groupKey;

    private @Nullable Object @Nullable [] groupFirst;
    private @Nullable HeldRows groupRest;

    /// The left row that is being paired with the group, from `position` up to `groupSize`.
    private @Nullable Object @Nullable [] current;

    private long position;
    private long groupSize;
    private boolean isMatched;

    public MergeJoinOperator(PlanNode.MergeJoin merge, Frame frame) {
        this.frame = frame;
        node = merge.join();
        left = frame.operator(node.left());
        right = frame.operator(node.right());
        leftKeys = frame.evaluators(node.leftKeys());
        rightKeys = frame.evaluators(node.rightKeys());
        residual = frame.optionalEvaluator(node.residual());
        order = new RowOrder(merge.order());
    }

    @Override
    public void expect(int rows) {
        left.expect(rows);
        right.expect(rows);
    }

    @Override
    public void open() {
        left.open();
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        while (true) {
            @Nullable Object[] row = current != null ? current : nextLeft();
            if (row == null) {
                return null;
            }
            @Nullable Object[] pair = nextPair(row);
            if (pair != null && (node.kind() == JoinKind.INNER || node.kind() == JoinKind.LEFT)) {
                isMatched = true;
                return pair;
            }
            current = null;
            if (node.kind() == (pair == null ? JoinKind.ANTI : JoinKind.SEMI)) {
                return row;
            }
            if (node.kind() == JoinKind.LEFT && !isMatched) {
                return Arrays.copyOf(row, row.length + node.rightWidth());
            }
        }
    }

    /// Takes the next left row and finds its group; null if no further row can be returned.
    private @Nullable Object @Nullable [] nextLeft() {
        Cancellation.step();
        @Nullable Object[] row = left.next();
        if (row == null) {
            return null;
        }
        @Nullable Object[] key = Evaluator.all(leftKeys, frame, row);
        groupSize = 0;
        if (!GroupKey.hasNull(key)) {
            if (groupKey == null || order.compare(groupKey, key) != 0) {
                readGroup(key);
            }
            if (groupFirst != null) {
                groupSize = groupRest == null ? 1 : 1 + groupRest.size();
            } else if (ahead == null
                    && (node.kind() == JoinKind.INNER || node.kind() == JoinKind.SEMI)) {
                return null;
            }
        }
        current = row;
        position = 0;
        isMatched = false;
        return row;
    }

    private @Nullable Object @Nullable [] nextPair(@Nullable Object[] row) {
        while (position < groupSize) {
            Cancellation.step();
            @Nullable Object[] match =
                    groupRest == null || position == 0 ? groupFirst : groupRest.get(position - 1);
            position++;
            @Nullable Object[] pair =
                    RowArrays.joined(row, Check.present(match, "the group has a row"));
            if (residual == null || residual.holds(frame, pair)) {
                return pair;
            }
        }
        return null;
    }

    private void readGroup(@Nullable Object[] key) {
        closeGroup();
        groupKey = key;
        if (!isRightOpen) {
            isRightOpen = true;
            right.open();
            advanceRight();
        }
        while (ahead != null && order.compare(aheadKey, key) < 0) {
            advanceRight();
        }
        while (ahead != null && order.compare(aheadKey, key) == 0) {
            if (groupFirst == null) {
                groupFirst = ahead;
            } else {
                HeldRows rest = groupRest == null ? frame.run().workspace().holdRows() : groupRest;
                groupRest = rest;
                rest.add(ahead);
            }
            advanceRight();
        }
    }

    /// A key with a NULL matches nothing, and is skipped.
    private void advanceRight() {
        for (ahead = right.next(); ahead != null; ahead = right.next()) {
            Cancellation.step();
            aheadKey = Evaluator.all(rightKeys, frame, ahead);
            if (!GroupKey.hasNull(aheadKey)) {
                return;
            }
        }
    }

    private void closeGroup() {
        if (groupRest != null) {
            groupRest.close();
        }
        groupFirst = null;
        groupRest = null;
    }

    @Override
    public void close() {
        closeGroup();
        left.close();
        right.close();
    }
}

package io.quorate.sql.exec.join;

import io.quorate.common.env.Cancellation;
import io.quorate.sql.exec.runtime.Evaluator;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.runtime.GroupKey;
import io.quorate.sql.exec.runtime.JoinKeys;
import io.quorate.sql.exec.runtime.Lookahead;
import io.quorate.sql.exec.runtime.Operator;
import io.quorate.sql.plan.PlanNode;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reduces the right side of a hash semi-join or anti-join to the rows that have a key of its left
/// side, if that turns out to have few rows. Otherwise it passes on all rows.
///
/// The keys also become runtime filters of the right side's scans. Without a residual condition one
/// row for each key is enough, and the right side ends when every key has its row.
///
/// It is opened after the join has read its first left row.
final class SemiJoinReducer implements Operator {
    /// Reading the left side ahead may be in vain under a LIMIT, so it is given up at this share of
    /// the rows that the right side is expected to have.
    private static final double LEFT_SHARE_MAX = 0.25;

    private final PlanNode.HashJoin node;
    private final Lookahead left;
    private final Operator right;
    private final Evaluator[] rightKeys;
    private final Frame frame;

    /// The distinct keys of the left side, with their numbers; null if it has too many rows.
    private @Nullable KeyedEntries keys;

    /// The numbers of the keys for which more right rows are wanted.
    private final BitSet wanted = new BitSet();

    SemiJoinReducer(PlanNode.HashJoin node, Lookahead left, Operator right, Frame frame) {
        this.node = node;
        this.left = left;
        this.right = right;
        this.rightKeys = frame.evaluators(node.rightKeys());
        this.frame = frame;
    }

    @Override
    public void open() {
        List<@Nullable Object[]> leftKeys =
                left.valuesOfAllRows(
                        frame.evaluators(node.leftKeys()),
                        (long) (node.right().rows() * LEFT_SHARE_MAX));
        if (leftKeys != null) {
            KeyedEntries distinct = new KeyedEntries(GroupKey.types(node.keyTypes()));
            for (@Nullable Object[] key : leftKeys) {
                if (!GroupKey.hasNull(key) && distinct.last(key) < 0) {
                    int number = wanted.length();
                    distinct.add(key, number);
                    wanted.set(number);
                }
            }
            keys = distinct;
            HashJoinOperator.restrict(
                    right,
                    node.rightKeys(),
                    node.keyTypes(),
                    i -> new JoinKeys(distinct.numbers(i)));
            right.reuseRows();
        }
        right.open();
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        KeyedEntries leftKeys = keys;
        if (leftKeys == null) {
            return right.next();
        }
        while (!wanted.isEmpty()) {
            Cancellation.step();
            @Nullable Object[] row = right.next();
            if (row == null) {
                break;
            }
            int number = leftKeys.last(Evaluator.all(rightKeys, frame, row));
            if (number >= 0 && wanted.get(number)) {
                wanted.set(number, node.residual() != null);
                return row.clone();
            }
        }
        return null;
    }

    @Override
    public void close() {
        right.close();
    }
}

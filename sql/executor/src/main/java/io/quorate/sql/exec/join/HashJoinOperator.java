package io.quorate.sql.exec.join;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.exec.runtime.Evaluator;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.runtime.GroupKey;
import io.quorate.sql.exec.runtime.JoinKeys;
import io.quorate.sql.exec.runtime.Lookahead;
import io.quorate.sql.exec.runtime.Operator;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.RuntimeFilter;
import io.quorate.sql.plan.Scalar;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.vector.Column;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// Finds the right rows by a hash table over their keys.
public final class HashJoinOperator extends JoinOperator {
    private final PlanNode.HashJoin node;
    private final Evaluator[] leftKeys;
    private final Evaluator[] rightKeys;
    private final SqlType[] types;
    private final long indexBytes;
    private final Frame frame;
    private final boolean isNumbered;

    /// Where the key is one number; else `keys`.
    private NumberedEntries numbers = new NumberedEntries();

    private KeyedEntries keys;

    private RowRings rings = new RowRings();

    /// The numbers of each key column while the right side spills; otherwise null.
    private RuntimeFilter.Builder @Nullable [] spilledKeys;

    /// The last of the right rows that may match the left one.
    private int last;

    public HashJoinOperator(PlanNode.HashJoin node, Frame frame) {
        Operator left = frame.lookingAhead(node, frame.operator(node.left()));
        Operator right = frame.operator(node.right());
        this(
                node,
                left,
                left instanceof Lookahead ahead
                        ? new SemiJoinReducer(node, ahead, right, frame)
                        : right,
                frame);
    }

    HashJoinOperator(PlanNode.HashJoin node, Operator left, Operator right, Frame frame) {
        super(
                node,
                left,
                right,
                node.kind(),
                node.residual(),
                node.leftWidth(),
                node.rightWidth(),
                frame);
        this.node = node;
        this.leftKeys = frame.evaluators(node.leftKeys());
        this.rightKeys = frame.evaluators(node.rightKeys());
        this.types = GroupKey.types(node.keyTypes());
        this.keys = new KeyedEntries(types);
        this.isNumbered = types.length == 1 && isNumber(types[0]);
        this.indexBytes =
                RowRings.BYTES
                        + (isNumbered ? NumberedEntries.BYTES : KeyedEntries.bytesOf(types.length));
        this.frame = frame;
    }

    private static boolean isNumber(SqlType type) {
        return Column.isNumber(type) && type.kind() != TypeKind.BOOL;
    }

    @Override
    void index(int number, @Nullable Object[] row) {
        int before = -1;
        if (isNumbered) {
            if (rightKeys[0].evaluate(frame, row) instanceof Long key) {
                before = numbers.add(key, number);
            }
        } else {
            @Nullable Object[] values = Evaluator.all(rightKeys, frame, row);
            if (!GroupKey.hasNull(values)) {
                before = keys.add(values, number);
            }
        }
        if (before >= 0) {
            rings.add(before, number);
        }
    }

    @Override
    long indexBytes() {
        return indexBytes;
    }

    @Override
    void clearIndex() {
        numbers = new NumberedEntries();
        keys = new KeyedEntries(types);
        rings = new RowRings();
    }

    @Override
    int candidates(@Nullable Object[] row) {
        last = lastOf(row);
        return last < 0 ? -1 : rings.after(last);
    }

    private int lastOf(@Nullable Object[] row) {
        if (isNumbered) {
            return leftKeys[0].evaluate(frame, row) instanceof Long key ? numbers.last(key) : -1;
        }
        @Nullable Object[] values = Evaluator.all(leftKeys, frame, row);
        return GroupKey.hasNull(values) ? -1 : keys.last(values);
    }

    @Override
    int following(int number) {
        return number == last ? -1 : rings.after(number);
    }

    @Override
    int hashOfLeft(@Nullable Object[] row) {
        return new GroupKey(types, Evaluator.all(leftKeys, frame, row)).hashCode();
    }

    @Override
    int hashOfRight(@Nullable Object[] row) {
        @Nullable Object[] values = Evaluator.all(rightKeys, frame, row);
        for (int i = 0; spilledKeys != null && i < values.length; i++) {
            if (values[i] instanceof Long number) {
                spilledKeys[i].add(number);
            }
        }
        return new GroupKey(types, values).hashCode();
    }

    @Override
    void collectSpilledKeys() {
        spilledKeys = new RuntimeFilter.Builder[types.length];
        Arrays.setAll(spilledKeys, _ -> new RuntimeFilter.Builder(RuntimeFilter.Builder.KEYS_MAX));
    }

    @Override
    boolean hasHash() {
        return true;
    }

    @Override
    void restrictLeft(Operator left) {
        RuntimeFilter.Builder[] spilled = spilledKeys;
        spilledKeys = null;
        restrict(
                left,
                node.leftKeys(),
                node.keyTypes(),
                i ->
                        spilled != null
                                ? new JoinKeys(spilled[i])
                                : new JoinKeys(isNumbered ? numbers : keys.numbers(i)));
    }

    /// Tells one side of a join which numbers the other side has for each of its key columns.
    static void restrict(
            Operator side,
            List<Scalar> sideKeys,
            List<SqlType> keyTypes,
            IntFunction<JoinKeys> numbersOfKey) {
        for (int i = 0; i < sideKeys.size(); i++) {
            if (sideKeys.get(i).expr() instanceof Expr.ColumnRef column
                    && Column.isNumber(column.type())
                    && isNumber(keyTypes.get(i))) {
                side.restrict(column.slot(), numbersOfKey.apply(i));
            }
        }
    }
}

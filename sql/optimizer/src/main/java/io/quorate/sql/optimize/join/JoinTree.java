package io.quorate.sql.optimize.join;

import java.util.BitSet;
import org.apache.calcite.util.ImmutableBitSet;
import org.jspecify.annotations.Nullable;

/// One order of joining some inputs of a [JoinGraph], with its estimates.
///
/// @param edges those that read one of its inputs; never changed
/// @param pair null for a single input
/// @param cost as [Cost#total]
record JoinTree(
        ImmutableBitSet inputs, BitSet edges, @Nullable Pair pair, double rows, double cost) {
    /// The last join of a tree. A dependent input is always the right side.
    ///
    /// @param canLookUp whether an index finds the right rows for a left one
    record Pair(JoinTree left, JoinTree right, boolean canLookUp) {}

    boolean isLeaf() {
        return pair == null;
    }

    int firstInput() {
        return inputs.nextSetBit(0);
    }

    /// Whether both join the same inputs in the same order.
    boolean hasOrderOf(JoinTree other) {
        Pair others = other.pair;
        return inputs.equals(other.inputs)
                && (pair == null
                        || (others != null
                                && pair.left.hasOrderOf(others.left)
                                && pair.right.hasOrderOf(others.right)));
    }
}

package io.quorate.sql.optimize.join;

import io.quorate.common.env.Cancellation;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Searches the valid orders of a [JoinGraph] for the cheapest.
///
/// The work is bounded by counts, so that plans are reproducible. Dynamic programming tries every order that needs no
/// cross product, and if there is none, every order. Where that is too much, two greedy searches compete.
final class JoinOrder {
    /// Enumerating pairs of disjoint sets is O(3ⁿ): about 1 ms for 12 inputs.
    private static final int EXHAUSTIVE_INPUTS_MAX = 12;

    /// Of valid pairs, each of which is costed. A star of 11 inputs has 5,120, and a chain of 12 has 286.
    private static final int EXHAUSTIVE_PAIRS_MAX = 6_000;

    /// Costs within this factor count as equal, and the order found first stays.
    private static final double TOLERANCE = 1 + 1e-9;

    private static final Comparator<JoinTree> SMALLEST =
            Comparator.comparingDouble(JoinTree::rows).thenComparingDouble(JoinTree::cost);

    private final JoinEstimator estimator;
    private final List<JoinTree> leaves;
    private int pairs;

    JoinOrder(JoinEstimator estimator) {
        this.estimator = estimator;
        this.leaves = estimator.leaves();
    }

    JoinTree cheapest() {
        JoinTree best = null;
        if (leaves.size() <= EXHAUSTIVE_INPUTS_MAX) {
            best = exhaustive(false);
            best = best == null ? exhaustive(true) : best;
        }
        if (best != null) {
            return best;
        }
        JoinTree bushy = greedy();
        JoinTree chain = startingAt(smallestIndependent(leaves).firstInput());
        return chain.cost() < bushy.cost() ? chain : bushy;
    }

    /// Finds the cheapest tree for each set of inputs, smaller sets first. A set is the bits of an int.
    private @Nullable JoinTree exhaustive(boolean crosses) {
        int all = (1 << leaves.size()) - 1;
        @Nullable JoinTree[] best = new JoinTree[all + 1];
        for (int set = 1; set <= all; set++) {
            if (pairs > EXHAUSTIVE_PAIRS_MAX) {
                return null;
            }
            best[set] =
                    Integer.bitCount(set) == 1
                            ? leaves.get(Integer.numberOfTrailingZeros(set))
                            : cheapestSplit(set, best, crosses);
        }
        return best[all];
    }

    /// The left half has the set's first input, and the written order is tried first.
    private @Nullable JoinTree cheapestSplit(int set, @Nullable JoinTree[] best, boolean crosses) {
        int rest = set & (set - 1);
        JoinTree cheapest = null;
        for (int half = rest; half != 0; half = (half - 1) & rest) {
            JoinTree left = best[set ^ half];
            JoinTree right = best[half];
            JoinTree joined =
                    left == null || right == null ? null : estimator.join(left, right, crosses);
            if (joined != null) {
                pairs++;
                if (cheapest == null || joined.cost() * TOLERANCE < cheapest.cost()) {
                    cheapest = joined;
                }
            }
        }
        return cheapest;
    }

    /// Joins the two trees with the smallest result, until one is left.
    private JoinTree greedy() {
        List<JoinTree> trees = new ArrayList<>();
        List<JoinTree> candidates = new ArrayList<>();
        for (JoinTree leaf : leaves) {
            candidates.addAll(joins(leaf, trees, false));
            trees.add(leaf);
        }
        while (trees.size() > 1) {
            JoinTree joined =
                    Collections.min(
                            candidates.isEmpty()
                                    ? joins(smallestIndependent(trees), trees, true)
                                    : candidates,
                            SMALLEST);
            trees.removeIf(tree -> tree.inputs().intersects(joined.inputs()));
            candidates.removeIf(tree -> tree.inputs().intersects(joined.inputs()));
            candidates.addAll(joins(joined, trees, false));
            trees.add(joined);
        }
        return trees.getFirst();
    }

    /// A left-deep tree that adds the input with the smallest result each time, if possible by lookups. Those keep
    /// the order of the first input, and stop with it at a LIMIT.
    ///
    /// @param first not dependent
    JoinTree startingAt(int first) {
        JoinTree tree = leaves.get(first);
        for (int joined = 1; joined < leaves.size(); joined++) {
            List<JoinTree> connected = joins(tree, leaves, false);
            tree =
                    Collections.min(
                            connected.isEmpty() ? joins(tree, leaves, true) : connected,
                            Comparator.comparing(JoinOrder::needsFullRead).thenComparing(SMALLEST));
        }
        return tree;
    }

    private static boolean needsFullRead(JoinTree tree) {
        JoinTree.Pair pair = tree.pair();
        return pair == null || !pair.canLookUp();
    }

    /// The valid joins of a tree with those others that share no input with it.
    private List<JoinTree> joins(JoinTree tree, List<JoinTree> others, boolean crosses) {
        Cancellation.check();
        List<JoinTree> joins = new ArrayList<>();
        for (JoinTree other : others) {
            JoinTree joined =
                    tree.inputs().intersects(other.inputs())
                            ? null
                            : estimator.join(tree, other, crosses);
            if (joined != null) {
                joins.add(joined);
            }
        }
        return joins;
    }

    private JoinTree smallestIndependent(List<JoinTree> trees) {
        return trees.stream()
                .filter(tree -> !estimator.isDependent(tree))
                .min(SMALLEST)
                .orElseThrow();
    }
}

package io.quorate.sql.optimize.search;

import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/// Chooses the order of inner joins that minimizes the sum of their result rows.
///
/// The work is bounded. Up to [#EXHAUSTIVE_MAX] inputs, dynamic programming over sets of inputs tries every
/// order. Up to [#GREEDY_MAX], the pair with the smallest result is joined repeatedly. More inputs are joined
/// as written.
final class JoinOrder {
    /// Enumeration is O(3ⁿ): about 1 ms for 12 inputs.
    private static final int EXHAUSTIVE_MAX = 12;

    /// The greedy search is O(n³): a few milliseconds for 200 inputs.
    private static final int GREEDY_MAX = 200;

    /// How the parts are to be joined.
    sealed interface Tree {
        record Leaf(int part) implements Tree {}

        record Pair(Tree left, Tree right) implements Tree {}
    }

    /// @param parts the inputs that its conjuncts read; at least two
    record Edge(BitSet parts, double selectivity) {}

    private final double[] rows;
    private final List<Edge> conditions;

    /// @param rows of each part
    JoinOrder(double[] rows, List<Edge> conditions) {
        this.rows = rows;
        this.conditions = conditions;
    }

    Tree choose() {
        return rows.length <= EXHAUSTIVE_MAX
                ? new AllOrders().best()
                : rows.length <= GREEDY_MAX ? new SmallestFirst(-1).tree() : asWritten();
    }

    /// A left-deep tree that starts at one input and adds the input with the smallest result each time.
    Tree startingAt(int first) {
        return rows.length <= GREEDY_MAX ? new SmallestFirst(first).tree() : asWritten();
    }

    /// The first part with the second, both with the third, and so on.
    Tree asWritten() {
        Tree tree = new Tree.Leaf(0);
        for (int part = 1; part < rows.length; part++) {
            tree = new Tree.Pair(tree, new Tree.Leaf(part));
        }
        return tree;
    }

    /// Finds the cheapest way to join each set of parts, smaller sets first. A set is the bits of an int, and the
    /// index of what is known of it. Parts that no condition connects are joined only where there is no other way.
    private final class AllOrders {
        private final int all = (1 << rows.length) - 1;

        /// The product of the shares of all conditions within the set.
        private final double[] shares = new double[all + 1];

        /// The parts that a condition connects with one of the set.
        private final int[] neighbours = new int[all + 1];

        private final double[] joined = new double[all + 1];
        private final double[] costs = new double[all + 1];

        /// One of the two halves that the set is joined from; 0 for a single part.
        private final int[] halves = new int[all + 1];

        AllOrders() {
            Arrays.fill(shares, 1);
            for (Edge condition : conditions) {
                int parts = (int) condition.parts().toLongArray()[0];
                for (int set = parts; set <= all; set = (set + 1) | parts) {
                    shares[set] *= condition.selectivity();
                }
                for (int part = 0; part < rows.length; part++) {
                    if ((parts >> part & 1) == 1) {
                        neighbours[1 << part] |= parts;
                    }
                }
            }
        }

        Tree best() {
            for (int set = 1; set <= all; set++) {
                int first = set & -set;
                if (set == first) {
                    joined[set] = rows[Integer.numberOfTrailingZeros(set)];
                    continue;
                }
                neighbours[set] = neighbours[first] | neighbours[set ^ first];
                costs[set] = Double.POSITIVE_INFINITY;
                weigh(set, true);
                if (halves[set] == 0) {
                    weigh(set, false);
                }
            }
            return tree(all);
        }

        private void weigh(int set, boolean connectedOnly) {
            // Each pair of halves is met once: with the larger number first.
            for (int left = (set - 1) & set; left > (set ^ left); left = (left - 1) & set) {
                int right = set ^ left;
                if (connectedOnly && (neighbours[left] & right) == 0) {
                    continue;
                }
                double share = shares[set] / (shares[left] * shares[right]);
                double pair = Math.max(1, joined[left] * joined[right] * share);
                double cost = costs[left] + costs[right] + pair;
                if (cost < costs[set] || halves[set] == 0) {
                    costs[set] = cost;
                    joined[set] = pair;
                    halves[set] = left;
                }
            }
        }

        private Tree tree(int set) {
            int left = halves[set];
            return left == 0
                    ? new Tree.Leaf(Integer.numberOfTrailingZeros(set))
                    : new Tree.Pair(tree(left), tree(set ^ left));
        }
    }

    /// Joins the two whose join has the fewest rows, until one is left; those that a condition connects first.
    /// What was joined goes on under the number of its first part.
    private final class SmallestFirst {
        private final int count = rows.length;
        private final Tree[] trees = new Tree[count];
        private final boolean[] isGone = new boolean[count];
        private final double[] size = rows.clone();

        /// The share of the pairs of rows of two parts that conditions over just these two let pass.
        private final double[][] share = new double[count][count];

        private final boolean[][] isConnected = new boolean[count][count];

        /// Those over more than two.
        private List<Edge> wide;

        /// The part that every join must extend; -1 for any.
        private final int anchor;

        SmallestFirst(int anchor) {
            this.anchor = anchor;
            for (int part = 0; part < count; part++) {
                trees[part] = new Tree.Leaf(part);
                Arrays.fill(share[part], 1);
            }
            wide = conditions;
            takeNarrow();
        }

        Tree tree() {
            for (int left = count - 1; left > 0; left--) {
                joinSmallest();
            }
            return trees[Math.max(0, anchor)];
        }

        /// Moves conditions over two parts from the list into the tables.
        private void takeNarrow() {
            for (Edge condition : wide) {
                int[] parts = condition.parts().stream().toArray();
                for (int one : parts) {
                    for (int other : parts) {
                        isConnected[one][other] = true;
                    }
                }
                if (parts.length == 2) {
                    share[parts[0]][parts[1]] *= condition.selectivity();
                    share[parts[1]][parts[0]] *= condition.selectivity();
                }
            }
            wide = wide.stream().filter(each -> each.parts().cardinality() > 2).toList();
        }

        private void joinSmallest() {
            int first = -1;
            int second = -1;
            double fewest = 0;
            boolean connected = false;
            for (int i = 0; i < count; i++) {
                if (isGone[i] || (anchor >= 0 && i != anchor)) {
                    continue;
                }
                for (int j = anchor < 0 ? i + 1 : 0; j < count; j++) {
                    if (j == i || isGone[j] || connected && !isConnected[i][j]) {
                        continue;
                    }
                    double pair = Math.max(1, size[i] * size[j] * share[i][j]);
                    if (first < 0 || isConnected[i][j] && !connected || pair < fewest) {
                        first = i;
                        second = j;
                        fewest = pair;
                        connected = isConnected[i][j];
                    }
                }
            }
            join(first, second, fewest);
        }

        private void join(int first, int second, double pair) {
            trees[first] = new Tree.Pair(trees[first], trees[second]);
            isGone[second] = true;
            size[first] = pair;
            for (int other = 0; other < count; other++) {
                share[first][other] *= share[second][other];
                share[other][first] = share[first][other];
                isConnected[first][other] |= isConnected[second][other];
                isConnected[other][first] = isConnected[first][other];
            }
            if (!wide.isEmpty()) {
                wide = wide.stream().map(each -> renumbered(each, first, second)).toList();
                takeNarrow();
            }
        }

        private static Edge renumbered(Edge condition, int first, int second) {
            if (!condition.parts().get(second)) {
                return condition;
            }
            BitSet parts = (BitSet) condition.parts().clone();
            parts.clear(second);
            parts.set(first);
            return new Edge(parts, condition.selectivity());
        }
    }
}

package io.quorate.sql.optimize.join;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel.JoinKind;
import io.quorate.sql.optimize.cost.Cost;
import io.quorate.sql.optimize.cost.CostModel;
import io.quorate.sql.optimize.metadata.EqualColumns;
import io.quorate.sql.optimize.metadata.Equality;
import io.quorate.sql.optimize.metadata.Metadata;
import io.quorate.sql.optimize.metadata.RowCounts;
import io.quorate.sql.optimize.metadata.Selectivities;
import io.quorate.sql.optimize.option.PlannerRule;
import io.quorate.sql.optimize.range.Slots;
import io.quorate.sql.optimize.rel.MultiJoin;
import io.quorate.sql.optimize.rel.Nodes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.DoubleFunction;
import java.util.stream.Stream;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.util.ImmutableBitSet;
import org.jspecify.annotations.Nullable;

/// Joins trees over the inputs of a [JoinGraph] where that is valid, and estimates the result with the cheapest
/// algorithm. It uses the row counts and the [CostModel] of the physical search, without making nodes.
final class JoinEstimator {
    /// Conjuncts that read the same inputs. They are estimated together, because they often form one key.
    ///
    /// @param equalities the inputs that both operands of each hashable equality read
    private record Edge(
            ImmutableBitSet inputs,
            List<Expr> conjuncts,
            double selectivity,
            List<Operands> equalities) {}

    private record Operands(ImmutableBitSet first, ImmutableBitSet second) {}

    private record LookupKey(int input, BitSet edges) {}

    private static final Comparator<Edge> LEAST_SELECTIVE_FIRST =
            Comparator.comparingDouble(Edge::selectivity).reversed();

    private final JoinGraph graph;
    private final MultiJoin row;
    private final InputCosts costs;
    private final Set<PlannerRule> rules;

    /// The condition of each dependent input has the input's number; the others' are empty. Then come the edges of
    /// inner joins.
    private final List<Edge> edges = new ArrayList<>();

    private final List<JoinTree> leaves = new ArrayList<>();
    private final Map<LookupKey, Optional<DoubleFunction<Cost>>> lookups = new HashMap<>();

    /// The selectivity of the filters that read one input alone.
    private final double[] ownSelectivities;

    /// The classes of equal columns within the inputs; null if no equality follows from others.
    private final @Nullable EqualColumns equalWithinInputs;

    /// The selectivities of the parts of edges that remain without their implied equalities.
    private final Map<List<Expr>, Double> partSelectivities = new HashMap<>();

    /// @param row the graph's inputs side by side
    JoinEstimator(JoinGraph graph, MultiJoin row, InputCosts costs, Set<PlannerRule> rules) {
        this.rules = rules;
        this.graph = graph;
        this.row = row;
        this.costs = costs;
        int count = graph.inputs().size();
        List<Expr> all = new ArrayList<>(graph.conjuncts());
        graph.inputs().forEach(input -> all.addAll(input.conjuncts()));
        EqualColumns equal = EqualColumns.ofInputs(row);
        equalWithinInputs = equal.copy().add(all).size() < all.size() ? equal : null;
        for (JoinGraph.Input input : graph.inputs()) {
            BitSet needed = row.inputsOf(Exprs.and(input.conjuncts()));
            needed.clear(edges.size());
            edges.add(edge(needed, input.kind(), input.conjuncts()));
        }
        Map<BitSet, List<Expr>> byInputs = new LinkedHashMap<>();
        for (Expr conjunct : graph.conjuncts()) {
            byInputs.computeIfAbsent(row.inputsOf(conjunct), _ -> new ArrayList<>()).add(conjunct);
        }
        List<BitSet> touching = Stream.generate(BitSet::new).limit(count).toList();
        ownSelectivities = new double[count];
        Arrays.fill(ownSelectivities, 1);
        byInputs.forEach((inputs, conjuncts) -> {
            Edge edge = edge(inputs, JoinKind.INNER, conjuncts);
            if (inputs.cardinality() == 1) {
                ownSelectivities[inputs.nextSetBit(0)] = edge.selectivity();
            } else {
                inputs.stream().forEach(input -> touching.get(input).set(edges.size()));
                edges.add(edge);
            }
        });
        for (RelNode input : row.getInputs()) {
            int number = leaves.size();
            leaves.add(
                    new JoinTree(
                            ImmutableBitSet.of(number),
                            touching.get(number),
                            null,
                            Metadata.rows(input),
                            costs.ofReading(input).total()));
        }
    }

    private Edge edge(BitSet inputs, JoinKind kind, List<Expr> conjuncts) {
        List<Operands> equalities = new ArrayList<>();
        for (Expr conjunct : conjuncts) {
            if (conjunct instanceof Expr.Call call && Equality.hashType(call) != null) {
                Operands operands =
                        new Operands(
                                inputsOf(call.children().getFirst()),
                                inputsOf(call.children().getLast()));
                if (!operands.first().isEmpty() && !operands.second().isEmpty()) {
                    equalities.add(operands);
                }
            }
        }
        double selectivity = conjuncts.isEmpty() ? 1 : Selectivities.ofJoin(row, kind, conjuncts);
        return new Edge(ImmutableBitSet.fromBitSet(inputs), conjuncts, selectivity, equalities);
    }

    private ImmutableBitSet inputsOf(Expr expr) {
        return ImmutableBitSet.fromBitSet(row.inputsOf(expr));
    }

    /// A tree for each input.
    List<JoinTree> leaves() {
        return leaves;
    }

    /// Whether the tree is a dependent input alone.
    boolean isDependent(JoinTree tree) {
        return kindOf(tree) != JoinKind.INNER;
    }

    private JoinKind kindOf(JoinTree tree) {
        return tree.isLeaf() ? graph.inputs().get(tree.firstInput()).kind() : JoinKind.INNER;
    }

    /// Null if the join is not valid.
    ///
    /// @param crosses whether an inner join without a condition is acceptable
    @Nullable JoinTree join(JoinTree one, JoinTree other, boolean crosses) {
        boolean swaps = isDependent(one);
        JoinTree left = swaps ? other : one;
        JoinTree right = swaps ? one : other;
        JoinKind kind = kindOf(right);
        boolean possible =
                kind == JoinKind.INNER
                        ? crosses || left.edges().intersects(right.edges())
                        : !isDependent(left)
                                && left.inputs().contains(edges.get(right.firstInput()).inputs());
        if (!possible) {
            return null;
        }
        ImmutableBitSet inputs = left.inputs().union(right.inputs());
        BitSet completed = (BitSet) left.edges().clone();
        completed.and(right.edges());
        for (int i = completed.nextSetBit(0); i >= 0; i = completed.nextSetBit(i + 1)) {
            if (!inputs.contains(edges.get(i).inputs())) {
                completed.clear(i);
            }
        }
        double selectivity =
                ownSelectivity(left) * ownSelectivity(right) * selectivity(completed, left, right);
        double rows = left.rows() * right.rows();
        if (kind != JoinKind.INNER) {
            rows =
                    RowCounts.ofJoin(
                            kind,
                            left.rows(),
                            right.rows(),
                            selectivity(
                                    edges.get(right.firstInput()), kind, equalWithin(left, right)));
            completed.clear();
            completed.set(right.firstInput());
        } else if (completed.isEmpty() && !crosses) {
            return null;
        }
        double intoRight = lookingUp(left, right, completed);
        double cost =
                Math.min(
                        intoRight,
                        Math.min(
                                hashing(left, right, completed),
                                lookingUpInLeft(left, right, completed)));
        return new JoinTree(
                inputs,
                Slots.union(left.edges(), right.edges()),
                new JoinTree.Pair(left, right, Double.isFinite(intoRight)),
                RowCounts.bounded(rows * selectivity),
                cost);
    }

    /// Multiplies the selectivities of the edges that a join completes. As in [Selectivities], the
    /// least selective come first, and an equality that follows from earlier ones does not count.
    private double selectivity(BitSet completed, JoinTree left, JoinTree right) {
        List<Edge> sorted = new ArrayList<>();
        for (int i = completed.nextSetBit(0); i >= 0; i = completed.nextSetBit(i + 1)) {
            sorted.add(edges.get(i));
        }
        sorted.sort(LEAST_SELECTIVE_FIRST);
        EqualColumns equal = sorted.isEmpty() ? null : equalWithin(left, right);
        double selectivity = 1;
        for (Edge edge : sorted) {
            selectivity *= selectivity(edge, JoinKind.INNER, equal);
        }
        return selectivity;
    }

    /// Adds the edge's equalities to `equal`, and estimates the conjuncts that did not follow from it.
    private double selectivity(Edge edge, JoinKind kind, @Nullable EqualColumns equal) {
        List<Expr> part = equal == null ? edge.conjuncts() : equal.add(edge.conjuncts());
        if (part.size() == edge.conjuncts().size()) {
            return edge.selectivity();
        }
        return part.isEmpty()
                ? 1
                : partSelectivities.computeIfAbsent(
                        part, _ -> Selectivities.ofJoin(row, kind, part));
    }

    /// Returns the classes of equal columns in two trees; null if no equality follows from others.
    private @Nullable EqualColumns equalWithin(JoinTree left, JoinTree right) {
        if (equalWithinInputs == null) {
            return null;
        }
        EqualColumns equal = equalWithinInputs.copy();
        for (JoinTree tree : List.of(left, right)) {
            BitSet touching = tree.edges();
            for (int i = touching.nextSetBit(0); i >= 0; i = touching.nextSetBit(i + 1)) {
                if (tree.inputs().contains(edges.get(i).inputs())) {
                    equal.add(edges.get(i).conjuncts());
                }
            }
        }
        return equal;
    }

    private double ownSelectivity(JoinTree tree) {
        return tree.isLeaf() ? ownSelectivities[tree.firstInput()] : 1;
    }

    /// The cost of a join that reads both sides, with its inputs.
    private double hashing(JoinTree left, JoinTree right, BitSet condition) {
        boolean swaps =
                right.rows() > left.rows()
                        && (kindOf(right) == JoinKind.INNER || kindOf(right) == JoinKind.LEFT);
        double outerRows = swaps ? right.rows() : left.rows();
        double innerRows = swaps ? left.rows() : right.rows();
        Cost own = ofMethod(hashKeys(left, right, condition) > 0, outerRows, innerRows);
        return left.cost() + (right.cost() + own.total()) * rightShare(left, right);
    }

    /// Returns the cost of the cheapest method that is enabled, without its inputs.
    private Cost ofMethod(boolean hasKeys, double outerRows, double innerRows) {
        if (hasKeys && rules.contains(PlannerRule.HASH_JOIN)) {
            return CostModel.hashJoin(outerRows, innerRows);
        }
        Cost loop =
                CostModel.nestedLoop(outerRows, innerRows)
                        .disabledIf(!rules.contains(PlannerRule.NESTED_LOOP));
        if (!hasKeys) {
            return loop;
        }
        Cost other =
                rules.contains(PlannerRule.MERGE_JOIN)
                        ? CostModel.sortMergeJoin(outerRows, innerRows)
                        : CostModel.hashJoin(outerRows, innerRows).disabledIf(true);
        return other.isLt(loop) ? other : loop;
    }

    /// Returns how much of its right side a join is expected to read. A semi-join or anti-join with
    /// a smaller left side ends at the last of n first matches, which lies n/(n + 1) into the right
    /// side, and reads nothing for no left row. So a costly subquery comes after the selective joins.
    private double rightShare(JoinTree left, JoinTree right) {
        boolean needsOneMatch = kindOf(right) == JoinKind.SEMI || kindOf(right) == JoinKind.ANTI;
        return needsOneMatch && left.rows() < right.rows() ? left.rows() / (left.rows() + 1) : 1;
    }

    private int hashKeys(JoinTree left, JoinTree right, BitSet condition) {
        int keys = 0;
        for (int i = condition.nextSetBit(0); i >= 0; i = condition.nextSetBit(i + 1)) {
            for (Operands each : edges.get(i).equalities()) {
                if ((left.inputs().contains(each.first()) && right.inputs().contains(each.second()))
                        || (left.inputs().contains(each.second())
                                && right.inputs().contains(each.first()))) {
                    keys++;
                }
            }
        }
        return keys;
    }

    /// A semi-join on equalities alone can look up the distinct keys of its right side.
    private double lookingUpInLeft(JoinTree left, JoinTree right, BitSet condition) {
        return switch (kindOf(right)) {
            case INNER -> lookingUp(right, left, condition);
            case SEMI ->
                    hashKeys(left, right, condition)
                                    == edges.get(right.firstInput()).conjuncts().size()
                            ? lookingUp(right, left, condition)
                                    + CostModel.hashing(right.rows()).total()
                            : Double.POSITIVE_INFINITY;
            case LEFT, RIGHT, FULL, ANTI -> Double.POSITIVE_INFINITY;
        };
    }

    /// The cost of the outer side and its lookups; infinite if there can be none.
    private double lookingUp(JoinTree outer, JoinTree inner, BitSet condition) {
        if (!inner.isLeaf() || condition.isEmpty()) {
            return Double.POSITIVE_INFINITY;
        }
        return lookups.computeIfAbsent(
                        new LookupKey(inner.firstInput(), condition), this::lookupCost)
                .map(cost -> outer.cost() + cost.apply(outer.rows()).total())
                .orElse(Double.POSITIVE_INFINITY);
    }

    /// The outer row is that of all inputs, whichever of them are joined.
    private Optional<DoubleFunction<Cost>> lookupCost(LookupKey key) {
        int width = Nodes.width(row);
        int distance = width - row.firstSlot(key.input());
        List<Expr> conjuncts =
                key.edges().stream()
                        .mapToObj(edges::get)
                        .flatMap(edge -> edge.conjuncts().stream())
                        .map(conjunct ->
                                Exprs.mapSlots(
                                        conjunct,
                                        slot ->
                                                row.inputOf(slot) == key.input()
                                                        ? slot + distance
                                                        : slot))
                        .toList();
        return Optional.ofNullable(costs.ofLookups(row.getInput(key.input()), width, conjuncts));
    }
}

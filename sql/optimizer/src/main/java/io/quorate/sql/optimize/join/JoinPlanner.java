package io.quorate.sql.optimize.join;

import com.google.common.primitives.Ints;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel.JoinKind;
import io.quorate.sql.optimize.cost.Cost;
import io.quorate.sql.optimize.option.PlannerRule;
import io.quorate.sql.optimize.range.Slots;
import io.quorate.sql.optimize.rel.JoinBlock;
import io.quorate.sql.optimize.rel.MultiJoin;
import io.quorate.sql.optimize.rel.Nodes;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.calcite.plan.RelOptPlanner;
import org.apache.calcite.rel.RelNode;

/// Turns a [JoinBlock] into trees of binary joins, among which the physical search chooses: the cheapest for all rows,
/// and a chain of lookups that can keep an order or stop early.
public final class JoinPlanner {
    /// Larger blocks are joined as written. The greedy search takes some milliseconds for so many inputs.
    private static final int REORDERED_INPUTS_MAX = 200;

    private final JoinBlock block;
    private final JoinGraph graph;
    private final MultiJoin row;

    /// @param slots which column of the graph each of the node's columns is
    private record Subtree(RelNode node, BitSet inputs, int[] slots) {}

    private record Conjunct(Expr expr, BitSet inputs) {}

    private JoinPlanner(JoinBlock block, JoinGraph graph) {
        this.block = block;
        this.graph = graph;
        // Registered, so that all trees share the plans of their inputs.
        RelOptPlanner planner = block.getCluster().getPlanner();
        this.row =
                MultiJoin.of(
                        graph.inputs().stream()
                                .map(input -> planner.ensureRegistered(input.node(), null))
                                .toList(),
                        List.of());
    }

    /// @param mayStopEarly whether the query has a LIMIT or is only asked for its first row
    public static List<RelNode> trees(
            JoinBlock block, Set<PlannerRule> rules, InputCosts costs, boolean mayStopEarly) {
        JoinGraph graph = new JoinGraph(block, rules.contains(PlannerRule.MOVE_OUTER_JOINS));
        int count = graph.inputs().size();
        if (count == 1) {
            return List.of(
                    block.written() instanceof MultiJoin closed
                            ? Nodes.filter(closed.getInput(0), closed.conjuncts())
                            : block.written());
        }
        JoinPlanner planner = new JoinPlanner(block, graph);
        return count == 2
                        || count > REORDERED_INPUTS_MAX
                        || !rules.contains(PlannerRule.REORDER_JOINS)
                ? List.of(planner.asWritten())
                : planner.reordered(rules, costs, mayStopEarly);
    }

    /// About the cost of all rows of a join in its cheapest order; infinite for a node that has no order to choose.
    public static Cost estimate(RelNode node, Set<PlannerRule> rules, InputCosts costs) {
        JoinGraph graph = new JoinGraph(node, rules.contains(PlannerRule.MOVE_OUTER_JOINS));
        List<RelNode> inputs = graph.inputs().stream().map(JoinGraph.Input::node).toList();
        if (inputs.size() == 1 || inputs.size() > REORDERED_INPUTS_MAX) {
            return Cost.INFINITE;
        }
        JoinEstimator estimator =
                new JoinEstimator(graph, MultiJoin.of(inputs, List.of()), costs, rules);
        return Cost.ofCpu(new JoinOrder(estimator).cheapest().cost());
    }

    private RelNode asWritten() {
        List<Conjunct> open = conjuncts();
        Subtree whole = leaf(0);
        for (int input = 1; input < graph.inputs().size(); input++) {
            whole = join(whole, leaf(input), open);
        }
        return finish(whole, open);
    }

    private List<RelNode> reordered(
            Set<PlannerRule> rules, InputCosts costs, boolean mayStopEarly) {
        JoinOrder order = new JoinOrder(new JoinEstimator(graph, row, costs, rules));
        List<JoinTree> trees = new ArrayList<>(List.of(order.cheapest()));
        int first = sortedInput();
        if (first >= 0 || mayStopEarly) {
            JoinTree chain = order.startingAt(Math.max(0, first));
            if (!chain.hasOrderOf(trees.getFirst())) {
                trees.add(chain);
            }
        }
        List<RelNode> nodes = new ArrayList<>();
        for (JoinTree tree : trees) {
            List<Conjunct> open = conjuncts();
            nodes.add(finish(subtree(tree, open), open));
        }
        return nodes;
    }

    /// The input whose order a sort above could use; -1 if there is none.
    private int sortedInput() {
        int input =
                block.orderSlot() < 0
                        ? -1
                        : row.inputsOf(graph.columns().get(block.orderSlot())).nextSetBit(0);
        return input >= 0 && graph.inputs().get(input).kind() == JoinKind.INNER ? input : -1;
    }

    private List<Conjunct> conjuncts() {
        List<Conjunct> conjuncts = new ArrayList<>();
        graph.conjuncts().forEach(expr -> conjuncts.add(new Conjunct(expr, row.inputsOf(expr))));
        return conjuncts;
    }

    /// @param open the conjuncts that read no column
    private RelNode finish(Subtree whole, List<Conjunct> open) {
        RelNode filtered = Nodes.filter(whole.node(), open.stream().map(Conjunct::expr).toList());
        List<Expr> columns = placed(graph.columns(), whole.slots());
        return Slots.isIdentity(columns, whole.slots().length)
                ? filtered
                : Nodes.project(filtered, columns);
    }

    private Subtree subtree(JoinTree tree, List<Conjunct> open) {
        JoinTree.Pair pair = tree.pair();
        return pair == null
                ? leaf(tree.firstInput())
                : join(subtree(pair.left(), open), subtree(pair.right(), open), open);
    }

    private Subtree leaf(int input) {
        RelNode node = row.getInput(input);
        BitSet inputs = new BitSet();
        inputs.set(input);
        int first = row.firstSlot(input);
        return new Subtree(
                node, inputs, IntStream.range(first, first + Nodes.width(node)).toArray());
    }

    /// Removes from `open` the conjuncts that the join, or a filter over it, evaluates.
    private Subtree join(Subtree left, Subtree right, List<Conjunct> open) {
        BitSet inputs = Slots.union(left.inputs(), right.inputs());
        int[] slots = Ints.concat(left.slots(), right.slots());
        List<Expr> completed = placed(takeWithin(inputs, open), slots);
        JoinGraph.Input last = graph.inputs().get(right.inputs().nextSetBit(0));
        JoinKind kind = right.inputs().cardinality() == 1 ? last.kind() : JoinKind.INNER;
        if (kind == JoinKind.INNER) {
            return new Subtree(
                    Nodes.join(kind, left.node(), right.node(), Exprs.and(completed)),
                    inputs,
                    slots);
        }
        RelNode joined =
                Nodes.join(
                        kind,
                        left.node(),
                        right.node(),
                        Exprs.and(placed(last.conjuncts(), slots)));
        return new Subtree(
                Nodes.filter(joined, completed),
                inputs,
                kind == JoinKind.LEFT ? slots : left.slots());
    }

    private static List<Expr> takeWithin(BitSet inputs, List<Conjunct> open) {
        List<Expr> taken = new ArrayList<>();
        for (Iterator<Conjunct> each = open.iterator(); each.hasNext(); ) {
            Conjunct conjunct = each.next();
            if (conjunct.inputs().intersects(inputs)
                    && Slots.union(conjunct.inputs(), inputs).equals(inputs)) {
                taken.add(conjunct.expr());
                each.remove();
            }
        }
        return taken;
    }

    /// Expressions of the graph as expressions over a subtree's row.
    private List<Expr> placed(List<Expr> expressions, int[] slots) {
        int[] positions = new int[Nodes.width(row)];
        for (int i = 0; i < slots.length; i++) {
            positions[slots[i]] = i;
        }
        return expressions.stream()
                .map(expr -> Exprs.mapSlots(expr, slot -> positions[slot]))
                .toList();
    }
}

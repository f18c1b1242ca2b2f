package io.quorate.sql.optimize.search;

import com.google.common.primitives.Ints;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel.JoinKind;
import io.quorate.sql.optimize.metadata.Metadata;
import io.quorate.sql.optimize.metadata.Selectivities;
import io.quorate.sql.optimize.range.Slots;
import io.quorate.sql.optimize.rel.MultiJoin;
import io.quorate.sql.optimize.rel.NodeRule;
import io.quorate.sql.optimize.rel.Nodes;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.calcite.rel.RelNode;

/// Turns a [MultiJoin] into trees of binary joins: the one with the fewest intermediate rows, and under a sort
/// also a chain that starts at the sorted table, which lookup joins can keep in order.
final class JoinOrderRule extends NodeRule<MultiJoin> {
    private final boolean reorders;

    /// @param slots which column of the multi-join each of the node's columns is
    private record Subtree(RelNode node, BitSet inputs, int[] slots) {}

    private record Conjunct(Expr expr, BitSet inputs) {}

    JoinOrderRule(boolean reorders) {
        super(MultiJoin.class);
        this.reorders = reorders;
    }

    @Override
    protected List<RelNode> apply(MultiJoin join) {
        List<JoinOrder.Edge> edges = new ArrayList<>();
        Selectivities.ofEdges(join)
                .forEach((inputs, selectivity) -> {
                    if (inputs.cardinality() > 1) {
                        edges.add(new JoinOrder.Edge(inputs, selectivity));
                    }
                });
        JoinOrder order =
                new JoinOrder(
                        join.getInputs().stream().mapToDouble(Metadata::rows).toArray(), edges);
        Set<JoinOrder.Tree> trees = new LinkedHashSet<>();
        trees.add(reorders ? order.choose() : order.asWritten());
        if (reorders && join.orderedInput() >= 0 && join.getInputs().size() > 2) {
            trees.add(order.startingAt(join.orderedInput()));
        }
        return trees.stream().map(tree -> node(join, tree)).toList();
    }

    private static RelNode node(MultiJoin join, JoinOrder.Tree tree) {
        List<Conjunct> open = new ArrayList<>();
        join.conjuncts().forEach(expr -> open.add(new Conjunct(expr, join.inputsOf(expr))));
        Subtree whole = subtree(join, tree, open);
        int[] positions = positions(join, whole.slots());
        List<Expr> columns = new ArrayList<>();
        for (SqlType type : Nodes.types(join)) {
            columns.add(new Expr.ColumnRef(positions[columns.size()], type));
        }
        // What is left reads no column.
        RelNode filtered = Nodes.filter(whole.node(), open.stream().map(Conjunct::expr).toList());
        return Slots.isIdentity(columns, columns.size())
                ? filtered
                : Nodes.project(filtered, columns);
    }

    /// Removes from `open` the conjuncts that the subtree evaluates.
    private static Subtree subtree(MultiJoin join, JoinOrder.Tree tree, List<Conjunct> open) {
        return switch (tree) {
            case JoinOrder.Tree.Leaf(int input) -> {
                RelNode node = join.getInput(input);
                BitSet inputs = new BitSet();
                inputs.set(input);
                int first = join.firstSlot(input);
                yield new Subtree(
                        node, inputs, IntStream.range(first, first + Nodes.width(node)).toArray());
            }
            case JoinOrder.Tree.Pair(JoinOrder.Tree left, JoinOrder.Tree right) ->
                    pair(join, subtree(join, left, open), subtree(join, right, open), open);
        };
    }

    private static Subtree pair(MultiJoin join, Subtree left, Subtree right, List<Conjunct> open) {
        BitSet inputs = Slots.union(left.inputs(), right.inputs());
        int[] slots = Ints.concat(left.slots(), right.slots());
        int[] positions = positions(join, slots);
        List<Expr> conjuncts = new ArrayList<>();
        for (Iterator<Conjunct> each = open.iterator(); each.hasNext(); ) {
            Conjunct conjunct = each.next();
            if (conjunct.inputs().intersects(inputs)
                    && Slots.union(conjunct.inputs(), inputs).equals(inputs)) {
                conjuncts.add(Exprs.mapSlots(conjunct.expr(), slot -> positions[slot]));
                each.remove();
            }
        }
        return new Subtree(
                Nodes.join(JoinKind.INNER, left.node(), right.node(), Exprs.and(conjuncts)),
                inputs,
                slots);
    }

    private static int[] positions(MultiJoin join, int[] slots) {
        int[] positions = new int[Nodes.width(join)];
        for (int i = 0; i < slots.length; i++) {
            positions[slots[i]] = i;
        }
        return positions;
    }
}

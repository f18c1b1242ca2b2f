package io.quorate.sql.optimize.join;

import io.quorate.common.check.Check;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.algebra.Rel.JoinKind;
import io.quorate.sql.algebra.Rels;
import io.quorate.sql.optimize.normalize.NullRejection;
import io.quorate.sql.optimize.range.Slots;
import io.quorate.sql.optimize.rel.MultiJoin;
import io.quorate.sql.optimize.rel.Nodes;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Stream;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.logical.LogicalFilter;
import org.apache.calcite.rel.logical.LogicalJoin;
import org.apache.calcite.rel.logical.LogicalProject;

/// A tree of joins, with the filters and projections between them, as a set of inputs and conditions.
///
/// The right side of a left, semi- or anti-join is one *dependent* input. Such a join turns each left row into some
/// rows by the columns that its condition reads, whatever else the row has. So it commutes with inner joins, filters and
/// other dependent joins, and these two rules give all valid orders:
///
/// - a dependent input joins a subtree that has every input that its condition reads;
/// - any other conjunct is evaluated as soon as its inputs are joined.
///
/// Nothing moves into or out of a dependent input, whose own joins are another graph. A full join is one input,
/// and so is a closed [MultiJoin] below the root.
/// Expressions read the columns of all inputs in order, including those that a semi-join hides.
final class JoinGraph {
    /// @param kind how it is joined; INNER unless it is dependent
    /// @param conjuncts the join condition of a dependent input
    record Input(RelNode node, JoinKind kind, List<Expr> conjuncts) {}

    private final boolean movesOuterJoins;

    /// A dependent input comes after those that its condition reads.
    private final List<Input> inputs = new ArrayList<>();

    private final List<Expr> conjuncts = new ArrayList<>();
    private final List<Expr> columns;
    private int width;

    /// @param movesOuterJoins false to take every join but an inner one as an input
    JoinGraph(RelNode root, boolean movesOuterJoins) {
        this.movesOuterJoins = movesOuterJoins;
        this.columns =
                Nodes.logical(root) instanceof MultiJoin join
                        ? addInner(join.getInputs(), Exprs.and(join.conjuncts()), new BitSet())
                        : add(root, new BitSet());
    }

    List<Input> inputs() {
        return inputs;
    }

    /// Those of inner joins and filters.
    List<Expr> conjuncts() {
        return conjuncts;
    }

    /// The columns of the tree's root.
    List<Expr> columns() {
        return columns;
    }

    /// Returns the node's columns.
    ///
    /// @param rejected the columns in which a NULL keeps a row of the node out of the result
    private List<Expr> add(RelNode node, BitSet rejected) {
        RelNode logical = Nodes.logical(node);
        if (!isJoinTree(logical)) {
            return addInput(node, JoinKind.INNER, List.of());
        }
        if (logical instanceof MultiJoin join) {
            return addInner(join.getInputs(), Exprs.and(join.conjuncts()), rejected);
        }
        return switch (Nodes.requireOperator(logical)) {
            case Rel.Filter filter -> addInner(logical.getInputs(), filter.condition(), rejected);
            case Rel.Project project ->
                    addProject(logical.getInput(0), project.expressions(), rejected);
            case Rel.Join join -> addJoin(node, join, rejected);
            default -> throw Check.unreachable("a join tree has no other operators");
        };
    }

    private boolean isJoinTree(RelNode logical) {
        return switch (logical) {
            case MultiJoin join -> !join.isClosed();
            case LogicalJoin _ -> movesOuterJoins;
            case LogicalFilter filter -> isJoinTree(Nodes.logical(filter.getInput()));
            case LogicalProject project ->
                    isJoinTree(Nodes.logical(project.getInput()))
                            && Rels.expressions(Nodes.requireOperator(project)).stream()
                                    .noneMatch(Exprs::containsSubquery);
            default -> false;
        };
    }

    private List<Expr> addInner(List<RelNode> nodes, Expr condition, BitSet rejectedAbove) {
        BitSet rejected = Slots.union(rejectedAbove, NullRejection.of(condition));
        List<Expr> joined = new ArrayList<>();
        for (RelNode node : nodes) {
            joined.addAll(
                    add(node, rejected.get(joined.size(), joined.size() + Nodes.width(node))));
        }
        conjuncts.addAll(Exprs.conjuncts(Exprs.replaceColumns(condition, joined)));
        return joined;
    }

    private List<Expr> addProject(RelNode input, List<Expr> expressions, BitSet rejectedAbove) {
        BitSet rejected = new BitSet();
        rejectedAbove.stream()
                .forEach(slot -> rejected.or(NullRejection.strictSlots(expressions.get(slot))));
        List<Expr> below = add(input, rejected);
        return expressions.stream().map(expr -> Exprs.replaceColumns(expr, below)).toList();
    }

    private List<Expr> addJoin(RelNode node, Rel.Join join, BitSet rejected) {
        List<RelNode> sides = Nodes.logical(node).getInputs();
        int leftWidth = Nodes.width(sides.getFirst());
        JoinKind kind =
                NullRejection.reduced(
                        join.kind(),
                        !rejected.get(0, leftWidth).isEmpty(),
                        rejected.length() > leftWidth);
        if (kind == JoinKind.INNER) {
            return addInner(sides, join.condition(), rejected);
        }
        if (kind == JoinKind.FULL) {
            return addInput(node, JoinKind.INNER, List.of());
        }
        if (kind == JoinKind.RIGHT) {
            List<Expr> right = add(sides.getLast(), rejected.get(leftWidth, Nodes.width(node)));
            List<Expr> both = concat(Nodes.columns(sides.getFirst(), width), right);
            addDependent(sides.getFirst(), JoinKind.LEFT, join.condition(), both);
            return both;
        }
        BitSet ofLeft =
                kind == JoinKind.SEMI
                        ? Slots.union(rejected, NullRejection.of(join.condition()))
                        : rejected;
        List<Expr> left = add(sides.getFirst(), ofLeft.get(0, leftWidth));
        List<Expr> both = concat(left, Nodes.columns(sides.getLast(), width));
        addDependent(sides.getLast(), kind, join.condition(), both);
        return kind == JoinKind.LEFT ? both : left;
    }

    private void addDependent(RelNode node, JoinKind kind, Expr condition, List<Expr> both) {
        addInput(node, kind, Exprs.conjuncts(Exprs.replaceColumns(condition, both)));
    }

    private List<Expr> addInput(RelNode node, JoinKind kind, List<Expr> condition) {
        List<Expr> own = Nodes.columns(node, width);
        inputs.add(new Input(node, kind, condition));
        width += own.size();
        return own;
    }

    private static List<Expr> concat(List<Expr> left, List<Expr> right) {
        return Stream.concat(left.stream(), right.stream()).toList();
    }
}

package io.quorate.sql.optimize.metadata;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.algebra.Rel.JoinKind;
import io.quorate.sql.optimize.rel.AlgebraRel;
import io.quorate.sql.optimize.rel.LogicalScan;
import io.quorate.sql.optimize.rel.MultiJoin;
import io.quorate.sql.optimize.rel.Nodes;
import java.util.List;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Filter;
import org.apache.calcite.rel.core.Join;
import org.apache.calcite.rel.core.Project;
import org.apache.calcite.rel.core.Sort;
import org.apache.calcite.rex.RexInputRef;
import org.jspecify.annotations.Nullable;

/// One output column of a logical node.
public record Column(RelNode node, int slot) {
    /// A column of the row that consists of the node's inputs, in order.
    public static Column ofInputs(RelNode node, int slot) {
        if (node instanceof MultiJoin join) {
            int input = join.inputOf(slot);
            return new Column(Nodes.logical(join.getInput(input)), slot - join.firstSlot(input));
        }
        int leftWidth = Nodes.width(node.getInput(0));
        return slot < leftWidth
                ? new Column(Nodes.logical(node.getInput(0)), slot)
                : new Column(Nodes.logical(node.getInput(1)), slot - leftWidth);
    }

    /// The table column that it is a copy of, apart from NULLs of outer joins; null if there is none.
    @Nullable Column origin() {
        Column column = this;
        while (column != null && !(column.node instanceof LogicalScan)) {
            column = column.source(true);
        }
        return column;
    }

    /// The table column of which it is an exact copy in every row; null if there is none.
    public @Nullable Column copied() {
        Column column = this;
        while (column != null && !(column.node instanceof LogicalScan)) {
            column = column.source(false);
        }
        return column;
    }

    /// An equality with a value that holds for all rows; null if none is known.
    public @Nullable Equality constant() {
        for (Column column = this; column != null; column = column.valueSource()) {
            for (Expr conjunct : column.ownConjuncts()) {
                Equality equality = Equality.of(conjunct);
                if (equality != null && equality.isConstant() && equality.slot() == column.slot) {
                    return equality;
                }
            }
        }
        return null;
    }

    /// The most distinct values that it can have: no more than the rows of any node that it passes through, or that a
    /// column passes through to which an inner join equates it.
    public double distinctMax() {
        double max = fewestRows();
        for (Column column = this; column != null; column = column.source(false)) {
            for (Expr conjunct : column.innerJoinConjuncts()) {
                Equality equality = Equality.of(conjunct);
                Equality mirrored = equality == null ? null : equality.mirrored();
                if (equality != null
                        && mirrored != null
                        && (equality.slot() == column.slot || mirrored.slot() == column.slot)) {
                    int other = equality.slot() == column.slot ? mirrored.slot() : equality.slot();
                    max = Math.min(max, ofInputs(column.node, other).fewestRows());
                }
            }
        }
        return max;
    }

    double fewestRows() {
        double rows = Double.POSITIVE_INFINITY;
        for (Column column = this; column != null; column = column.source(true)) {
            rows = Math.min(rows, Metadata.rows(column.node));
        }
        return rows;
    }

    private List<Expr> innerJoinConjuncts() {
        if (node instanceof MultiJoin join) {
            return join.conjuncts();
        }
        return node instanceof Join
                        && Nodes.operator(node) instanceof Rel.Join join
                        && join.kind() == JoinKind.INNER
                ? Exprs.conjuncts(join.condition())
                : List.of();
    }

    private List<Expr> ownConjuncts() {
        if (node instanceof LogicalScan scan) {
            return scan.read().conjuncts();
        }
        return Nodes.operator(node) instanceof Rel.Filter filter
                ? Exprs.conjuncts(filter.condition())
                : List.of();
    }

    /// Returns the input column that has all values of this column: the one that it copies, or
    /// that every grouping set groups by.
    private @Nullable Column valueSource() {
        if (node instanceof AlgebraRel algebra
                && algebra.operator() instanceof Rel.Aggregate aggregate) {
            return aggregate.sets().sets().stream().allMatch(set -> set.contains(slot))
                            && aggregate.groups().get(slot) instanceof Expr.ColumnRef key
                    ? ofInputs(node, key.slot())
                    : null;
        }
        return source(false);
    }

    /// The input column that it copies.
    ///
    /// @param throughOuterJoins whether the copy may be NULL in rows without a match
    private @Nullable Column source(boolean throughOuterJoins) {
        return switch (node) {
            case LogicalScan _ -> null;
            case MultiJoin _, Sort _, Filter _ -> ofInputs(node, slot);
            case Project project ->
                    project.getProjects().get(slot) instanceof RexInputRef column
                            ? ofInputs(node, column.getIndex())
                            : null;
            case Join join -> {
                boolean padded =
                        slot < Nodes.width(join.getLeft())
                                ? join.getJoinType().generatesNullsOnLeft()
                                : join.getJoinType().generatesNullsOnRight();
                yield padded && !throughOuterJoins ? null : ofInputs(node, slot);
            }
            default ->
                    switch (Nodes.requireOperator(node)) {
                        case Rel.Filter _, Rel.LockRows _, Rel.Distinct _ -> ofInputs(node, slot);
                        case Rel.Window _ -> ofFirstInput();
                        case Rel.Lateral lateral
                                when lateral.kind() != JoinKind.RIGHT
                                        && lateral.kind() != JoinKind.FULL ->
                                ofFirstInput();
                        default -> null;
                    };
        };
    }

    private @Nullable Column ofFirstInput() {
        return slot < Nodes.width(node.getInput(0)) ? ofInputs(node, slot) : null;
    }
}

package io.quorate.sql.optimize.physical.operator;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.SortKey;
import io.quorate.sql.optimize.rel.Nodes;
import io.quorate.sql.plan.PlanNode;
import java.util.List;
import org.apache.calcite.rel.RelNode;
import org.jspecify.annotations.Nullable;

/// A plan whose columns may be in another order than those of its logical node. Joins reorder columns, and
/// most operators can adapt their expressions instead of copying each row.
///
/// @param columns where each logical column is in the plan's rows; null if all are in place
public record PlanOutput(PlanNode node, @Nullable List<Expr> columns) {
    public static PlanOutput of(PlanNode node) {
        return new PlanOutput(node, null);
    }

    /// An expression over the logical columns as one over the plan's rows.
    public Expr map(Expr expr) {
        return columns == null ? expr : Exprs.replaceColumns(expr, columns);
    }

    public List<SortKey> mapKeys(List<SortKey> keys) {
        return columns == null
                ? keys
                : keys.stream()
                        .map(key -> key.withSlot(((Expr.ColumnRef) columns.get(key.slot())).slot()))
                        .toList();
    }

    public List<Expr> mapAll(List<Expr> expressions) {
        return expressions.stream().map(this::map).toList();
    }

    /// Where each column of the logical node is, in a row where the plan's columns begin at a slot.
    public List<Expr> columns(RelNode logical, int firstSlot) {
        return columns == null
                ? Nodes.columns(logical, firstSlot)
                : columns.stream().map(column -> Exprs.shift(column, firstSlot)).toList();
    }
}

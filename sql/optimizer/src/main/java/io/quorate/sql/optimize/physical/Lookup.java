package io.quorate.sql.optimize.physical;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Rel.JoinKind;
import io.quorate.sql.optimize.cost.Cost;
import io.quorate.sql.optimize.physical.operator.PlanBuilder;
import io.quorate.sql.optimize.physical.operator.PlanOutput;
import io.quorate.sql.plan.PlanNode;
import java.util.List;
import org.apache.calcite.rel.RelNode;

/// One way to find the rows of a join's inner side that match outer rows, without reading all of it.
sealed interface Lookup permits BatchedLookup, IndexLookup, ViewLookup {
    /// The logical nodes that it reads for so many outer rows: none or one.
    List<RelNode> inputs(double outerRows);

    /// Whether the join returns its rows in the order of the outer side.
    default boolean keepsOrder() {
        return true;
    }

    /// Its own cost, without that of its inputs.
    Cost cost(double outerRows);

    /// As [#cost(double)], for rows of a known node, whose keys may repeat.
    default Cost cost(RelNode outer, double outerRows) {
        return cost(outerRows);
    }

    /// About its cost with its inputs, before they are planned.
    Cost estimate(double outerRows);

    /// The join. Its rows have the columns of `outer` followed by the inner side's.
    ///
    /// @param outerColumns where the outer row's columns are in the rows of `outer`
    /// @param inputs the plans chosen for [#inputs]
    PlanNode build(
            JoinKind kind,
            PlanNode outer,
            List<Expr> outerColumns,
            List<PlanOutput> inputs,
            double rows,
            PlanBuilder builder);
}

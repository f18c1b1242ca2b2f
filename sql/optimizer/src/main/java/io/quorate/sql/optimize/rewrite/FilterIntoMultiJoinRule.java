package io.quorate.sql.optimize.rewrite;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.optimize.rel.MultiJoin;
import io.quorate.sql.optimize.rel.NodeRule;
import io.quorate.sql.optimize.rel.Nodes;
import java.util.ArrayList;
import java.util.List;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.logical.LogicalFilter;

/// Adds a filter's conjuncts to the inner join below it.
final class FilterIntoMultiJoinRule extends NodeRule<LogicalFilter> {
    FilterIntoMultiJoinRule() {
        super(LogicalFilter.class);
    }

    @Override
    protected List<RelNode> apply(LogicalFilter filter) {
        if (!(Nodes.logical(filter.getInput()) instanceof MultiJoin join)) {
            return List.of();
        }
        List<Expr> conjuncts = new ArrayList<>(join.conjuncts());
        conjuncts.addAll(Nodes.conjuncts(filter));
        return List.of(join.with(join.getInputs(), conjuncts));
    }
}

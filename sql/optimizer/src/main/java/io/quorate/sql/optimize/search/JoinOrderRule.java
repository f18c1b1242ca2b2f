package io.quorate.sql.optimize.search;

import io.quorate.sql.optimize.join.InputCosts;
import io.quorate.sql.optimize.join.JoinPlanner;
import io.quorate.sql.optimize.option.PlannerRule;
import io.quorate.sql.optimize.rel.JoinBlock;
import io.quorate.sql.optimize.rel.NodeRule;
import java.util.List;
import java.util.Set;
import org.apache.calcite.rel.RelNode;

/// Offers Volcano the join orders of a [JoinBlock].
final class JoinOrderRule extends NodeRule<JoinBlock> {
    private final Set<PlannerRule> rules;
    private final InputCosts costs;
    private final boolean mayStopEarly;

    JoinOrderRule(Set<PlannerRule> rules, InputCosts costs, boolean mayStopEarly) {
        super(JoinBlock.class);
        this.rules = rules;
        this.costs = costs;
        this.mayStopEarly = mayStopEarly;
    }

    @Override
    protected List<RelNode> apply(JoinBlock block) {
        return JoinPlanner.trees(block, rules, costs, mayStopEarly);
    }
}

package io.quorate.sql.optimize.search;

import io.quorate.common.check.Check;
import io.quorate.sql.optimize.physical.operator.PhysicalOperator;
import io.quorate.sql.optimize.physical.operator.Requirement;
import io.quorate.sql.optimize.rel.JoinBlock;
import io.quorate.sql.optimize.rel.NodeRule;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.apache.calcite.plan.RelOptRuleCall;
import org.apache.calcite.plan.volcano.RelSubset;
import org.apache.calcite.rel.RelNode;

/// Offers Volcano every physical operator for a logical node. Volcano passes requirements down to them.
final class ImplementationRule extends NodeRule<RelNode> {
    private final Function<RelNode, List<PhysicalOperator>> implementations;

    ImplementationRule(Function<RelNode, List<PhysicalOperator>> implementations) {
        super(RelNode.class);
        this.implementations = implementations;
    }

    @Override
    public boolean matches(RelOptRuleCall call) {
        RelNode node = call.rel(0);
        return !(node instanceof JoinBlock || node instanceof RelSubset);
    }

    @Override
    protected List<PhysicalRel> apply(RelNode node) {
        List<PhysicalRel> physical = new ArrayList<>();
        for (PhysicalOperator operator : implementations.apply(node)) {
            physical.add(
                    Check.present(
                            PhysicalRel.of(node, operator, Requirement.NONE),
                            "every operator can return all its rows"));
        }
        return physical;
    }
}

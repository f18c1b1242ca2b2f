package io.quorate.sql.optimize.rel;

import io.quorate.common.env.Cancellation;
import java.util.List;
import org.apache.calcite.plan.Convention;
import org.apache.calcite.plan.RelOptRule;
import org.apache.calcite.plan.RelOptRuleCall;
import org.apache.calcite.rel.RelNode;

/// A rule that matches one logical node and inspects its inputs itself.
public abstract class NodeRule<N extends RelNode> extends RelOptRule {
    private final Class<N> type;

    @SuppressWarnings("deprecation") // The replacement needs a generated configuration class.
    protected NodeRule(Class<N> type) {
        super(operand(type, Convention.NONE, any()));
        this.type = type;
    }

    /// Equivalent nodes; empty if the rule does not apply. Hep rules return at most one.
    protected abstract List<? extends RelNode> apply(N node);

    @Override
    public final void onMatch(RelOptRuleCall call) {
        Cancellation.check();
        apply(type.cast(call.rel(0))).forEach(call::transformTo);
    }
}

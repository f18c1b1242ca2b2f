package io.quorate.sql.optimize.physical.operator;

import io.quorate.sql.optimize.cost.Cost;
import java.util.List;
import org.apache.calcite.rel.RelNode;
import org.jspecify.annotations.Nullable;

/// One way to compute a logical node.
public interface PhysicalOperator {
    /// The logical nodes that it reads.
    List<RelNode> inputs();

    /// The nodes that it reads in order to meet a requirement.
    default List<RelNode> inputs(Requirement required) {
        return inputs();
    }

    /// What it requires of each input in order to meet a requirement; null if it cannot meet it.
    @Nullable List<Requirement> requirements(Requirement required);

    /// Its own cost, without that of its inputs.
    Cost cost(Requirement required);

    /// Its own cost in tasks on all nodes, below a `GatherStages`; null if it can run only at the gateway.
    default @Nullable Cost stagedCost() {
        return null;
    }

    /// Called only for the chosen operator, so subqueries in its expressions are planned once.
    ///
    /// @param inputs the plans chosen for [#inputs]
    PlanOutput build(Requirement required, List<PlanOutput> inputs, PlanBuilder builder);
}

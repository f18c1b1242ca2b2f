package io.quorate.sql.optimize.metadata;

import io.quorate.sql.algebra.Rel;
import io.quorate.sql.optimize.cost.CostedPlan;
import java.util.Map;

/// The parts of a statement that lie outside the query being optimized.
public interface StatementScope {
    /// Plans a lateral subquery. Repeated calls return the same plan.
    CostedPlan lateral(Rel query);

    /// The estimated rows of each WITH query that has been planned, by id. The optimizer adds to it.
    Map<Integer, Double> commonTableRows();
}

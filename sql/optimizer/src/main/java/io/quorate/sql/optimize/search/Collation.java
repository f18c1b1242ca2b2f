package io.quorate.sql.optimize.search;

import io.quorate.sql.algebra.AggregateCall.Order;
import io.quorate.sql.optimize.physical.operator.Accuracy;
import java.util.List;
import org.apache.calcite.plan.RelOptPlanner;
import org.apache.calcite.plan.RelTrait;
import org.apache.calcite.plan.RelTraitDef;

/// The trait of rows in an order. Unlike Calcite's own collation its keys are expressions, so that an order
/// can be required through a projection and supplied by an expression index.
record Collation(List<Order> keys, Accuracy accuracy) implements RelTrait {
    static final Collation ANY = new Collation(List.of(), Accuracy.EXACT);
    static final RelTraitDef<Collation> DEFINITION =
            new RequiredTraitDef<>(Collation.class, "collation", ANY);

    @Override
    public RelTraitDef<Collation> getTraitDef() {
        return DEFINITION;
    }

    /// Operators deliver exactly the order that is required of them, so a longer one need not be compared.
    @Override
    public boolean satisfies(RelTrait required) {
        return equals(required);
    }

    @Override
    public void register(RelOptPlanner planner) {}
}

package io.quorate.sql.optimize.search;

import org.apache.calcite.plan.RelOptPlanner;
import org.apache.calcite.plan.RelTrait;
import org.apache.calcite.plan.RelTraitDef;

/// The trait of a plan that is costed for a fraction of its rows, because a LIMIT stops it early.
record RowGoal(double fraction) implements RelTrait {
    static final RowGoal ALL = new RowGoal(1);
    static final RelTraitDef<RowGoal> DEFINITION =
            new RequiredTraitDef<>(RowGoal.class, "rowGoal", ALL);

    @Override
    public RelTraitDef<RowGoal> getTraitDef() {
        return DEFINITION;
    }

    @Override
    public boolean satisfies(RelTrait required) {
        return equals(required);
    }

    @Override
    public void register(RelOptPlanner planner) {}
}

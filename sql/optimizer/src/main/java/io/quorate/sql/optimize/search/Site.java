package io.quorate.sql.optimize.search;

import org.apache.calcite.plan.RelOptPlanner;
import org.apache.calcite.plan.RelTrait;
import org.apache.calcite.plan.RelTraitDef;

/// The trait of where an operator runs.
enum Site implements RelTrait {
    GATEWAY,
    /// In tasks on all nodes, as all operators below it do.
    STAGES;

    static final RelTraitDef<Site> DEFINITION = new RequiredTraitDef<>(Site.class, "site", GATEWAY);

    @Override
    public RelTraitDef<Site> getTraitDef() {
        return DEFINITION;
    }

    @Override
    public boolean satisfies(RelTrait required) {
        return this == required;
    }

    @Override
    public void register(RelOptPlanner planner) {}
}

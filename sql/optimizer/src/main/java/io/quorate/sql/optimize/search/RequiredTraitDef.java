package io.quorate.sql.optimize.search;

import org.apache.calcite.plan.RelOptPlanner;
import org.apache.calcite.plan.RelTrait;
import org.apache.calcite.plan.RelTraitDef;
import org.apache.calcite.rel.RelNode;
import org.jspecify.annotations.Nullable;

/// Defines a trait that has no enforcer. A sort is an implementation of ORDER BY that competes with requiring
/// the order, so a requirement that no operator meets simply has no plan.
final class RequiredTraitDef<T extends RelTrait> extends RelTraitDef<T> {
    private final Class<T> type;
    private final String name;
    private final T defaultTrait;

    RequiredTraitDef(Class<T> type, String name, T defaultTrait) {
        this.type = type;
        this.name = name;
        this.defaultTrait = canonize(defaultTrait);
    }

    @Override
    public Class<T> getTraitClass() {
        return type;
    }

    @Override
    public String getSimpleName() {
        return name;
    }

    @Override
    public T getDefault() {
        return defaultTrait;
    }

    @Override
    public boolean canConvert(RelOptPlanner planner, T from, T to) {
        return false;
    }

    @Override
    public @Nullable RelNode convert(
            RelOptPlanner planner, RelNode node, T to, boolean allowInfiniteCost) {
        return null;
    }
}

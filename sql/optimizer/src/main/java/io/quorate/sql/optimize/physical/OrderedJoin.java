package io.quorate.sql.optimize.physical;

import io.quorate.common.check.Check;
import io.quorate.sql.algebra.Rel.JoinKind;
import io.quorate.sql.algebra.SortKey;
import io.quorate.sql.optimize.cost.Cost;
import io.quorate.sql.optimize.metadata.Metadata;
import io.quorate.sql.optimize.physical.operator.PhysicalOperator;
import io.quorate.sql.optimize.physical.operator.PlanBuilder;
import io.quorate.sql.optimize.physical.operator.PlanOutput;
import io.quorate.sql.optimize.physical.operator.Requirement;
import io.quorate.sql.plan.PlanNode;
import java.util.List;
import org.apache.calcite.rel.RelNode;
import org.jspecify.annotations.Nullable;

/// A hash join or nested loop that keeps the order of its outer side, so that a LIMIT can end it
/// early. Its inner side is expected to fit in memory.
record OrderedJoin(HashJoin join) implements PhysicalOperator {
    private static final double INNER_ROWS_MAX = 10_000;

    /// Returns null if the join has a large inner side, or adds its unmatched rows.
    static @Nullable OrderedJoin of(HashJoin join) {
        JoinSides sides = join.sides();
        return sides.kind() == JoinKind.RIGHT
                        || sides.kind() == JoinKind.FULL
                        || Metadata.rows(sides.inner()) > INNER_ROWS_MAX
                ? null
                : new OrderedJoin(join);
    }

    @Override
    public List<RelNode> inputs() {
        return join.inputs();
    }

    @Override
    public @Nullable List<Requirement> requirements(Requirement required) {
        if (!required.isOrdered()) {
            return join.requirements(required);
        }
        if (required.fraction() == 1 || required.isApproximate()) {
            return null;
        }
        Requirement outer = join.sides().ofOuter(required);
        return outer == null || !outer.isOrdered() || outer.sortKeys() == null
                ? null
                : List.of(outer, Requirement.NONE);
    }

    @Override
    public Cost cost(Requirement required) {
        return required.isOrdered() ? join.cost(required) : Cost.INFINITE;
    }

    @Override
    public PlanOutput build(Requirement required, List<PlanOutput> inputs, PlanBuilder builder) {
        Requirement outer =
                Check.present(join.sides().ofOuter(required), "the order is the outer side's");
        List<SortKey> order = Check.present(outer.sortKeys(), "the order is by columns");
        PlanOutput joined = join.build(required, inputs, builder);
        return new PlanOutput(
                new PlanNode.OrderedJoin(
                        joined.node(), inputs.getFirst().mapKeys(order), joined.node().rows()),
                joined.columns());
    }
}

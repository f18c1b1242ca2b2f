package io.quorate.sql.optimize.physical;

import io.quorate.sql.optimize.cost.Cost;
import io.quorate.sql.optimize.cost.CostModel;
import io.quorate.sql.optimize.metadata.Metadata;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.DoubleFunction;
import org.apache.calcite.rel.RelNode;

/// Runs the inner side of a join once for each batch of outer rows, restricted to their matches.
abstract sealed class BatchedLookup implements Lookup permits SubtreeLookup, UnionLookup {
    private final RelNode inner;
    private final List<DoubleFunction<Cost>> reached;
    private final Lookups lookups;

    /// By the number of outer rows; empty where restricting does not pay.
    private final Map<Double, List<RelNode>> restricted = new HashMap<>();

    /// @param reached the cost of lookups into each table that the keys reach through an index
    BatchedLookup(RelNode inner, List<DoubleFunction<Cost>> reached, Lookups lookups) {
        this.inner = inner;
        this.reached = reached;
        this.lookups = lookups;
    }

    /// Returns the inner side, joined to the keys of this many outer rows.
    abstract RelNode restrict(double outerRows);

    /// Returns the cost that the lookups must save to be worth planning.
    Cost withoutLookups(double outerRows) {
        return lookups.ofReading(inner);
    }

    @Override
    public final List<RelNode> inputs(double outerRows) {
        return restricted.computeIfAbsent(
                outerRows,
                rows ->
                        estimate(rows).isLt(withoutLookups(rows)) && lookups.tryRestrict()
                                ? List.of(restrict(rows))
                                : List.of());
    }

    @Override
    public final Cost cost(double outerRows) {
        List<RelNode> inputs = inputs(outerRows);
        return inputs.isEmpty()
                ? Cost.INFINITE
                : CostModel.batchedJoin(outerRows, Metadata.rows(inputs.getFirst()));
    }

    /// Counts only the lookups that the keys start, so it is a lower bound.
    @Override
    public Cost estimate(double outerRows) {
        Cost cost = CostModel.batchedJoin(outerRows, outerRows);
        for (DoubleFunction<Cost> table : reached) {
            cost = cost.plus(table.apply(outerRows));
        }
        return cost;
    }
}

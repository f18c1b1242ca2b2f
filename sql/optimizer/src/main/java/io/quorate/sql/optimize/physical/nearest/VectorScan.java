package io.quorate.sql.optimize.physical.nearest;

import io.quorate.common.check.Check;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.optimize.cost.Cost;
import io.quorate.sql.optimize.cost.CostModel;
import io.quorate.sql.optimize.metadata.Metadata;
import io.quorate.sql.optimize.metadata.Selectivities;
import io.quorate.sql.optimize.physical.operator.PhysicalOperator;
import io.quorate.sql.optimize.physical.operator.PlanBuilder;
import io.quorate.sql.optimize.physical.operator.PlanOutput;
import io.quorate.sql.optimize.physical.operator.Requirement;
import io.quorate.sql.optimize.range.TableRead;
import io.quorate.sql.optimize.range.VectorPath;
import io.quorate.sql.optimize.rel.LogicalScan;
import io.quorate.sql.plan.IndexAccess;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.SearchEffort;
import java.util.List;
import java.util.stream.Stream;
import org.apache.calcite.rel.RelNode;
import org.jspecify.annotations.Nullable;

/// Reads a table in approximate order of a distance.
public record VectorScan(LogicalScan scan, VectorPath path) implements PhysicalOperator {
    /// A search starts as if at least this fraction of the rows passed its filter, since the estimate may be far too low.
    private static final double SELECTIVITY_MIN = 0.05;

    @Override
    public List<RelNode> inputs() {
        return List.of();
    }

    @Override
    public @Nullable List<Requirement> requirements(Requirement required) {
        return !required.isOrdered()
                        || (required.isApproximate() && path.queryOf(distance(required)) != null)
                ? List.of()
                : null;
    }

    @Override
    public Cost cost(Requirement required) {
        if (!required.isOrdered()) {
            return Cost.INFINITE;
        }
        double tableRows = scan.getTable().getRowCount();
        int columns = scan.read().requireTable().columns().size();
        double candidates =
                SearchEffort.DEFAULT.candidates(
                        Metadata.rows(scan) * required.fraction() / selectivity());
        Cost search = CostModel.vectorSearch(Math.min(tableRows, candidates), columns);
        return candidates > SearchEffort.CANDIDATES_MAX || required.fraction() == 1
                ? search.plus(CostModel.tableScan(tableRows, tableRows, columns))
                : search;
    }

    @Override
    public PlanOutput build(Requirement required, List<PlanOutput> inputs, PlanBuilder builder) {
        TableRead read = scan.read();
        Expr distance = distance(required);
        IndexAccess.Nearest nearest =
                new IndexAccess.Nearest(
                        distance,
                        builder.compile(path.indexed()),
                        builder.compile(
                                Check.present(path.queryOf(distance), "the index has the order")),
                        Math.max(SELECTIVITY_MIN, selectivity()));
        // The filter keeps the conjuncts that the index's predicate implies: a posting may be
        // outdated.
        return PlanOutput.of(
                new PlanNode.IndexScan(
                        read.rows(
                                Stream.concat(read.conjuncts().stream(), Stream.of(distance))
                                        .toList()),
                        read.scan().alias(),
                        read.scan().withKey(),
                        IndexAccess.of(path.index(), nearest)
                                .withGuard(read.guard(builder.compiler())),
                        read.filter(read.conjuncts(), builder.compiler()),
                        Metadata.rows(scan)));
    }

    private Expr distance(Requirement required) {
        return scan.read().typed(required.order().getFirst().key(), 0);
    }

    private double selectivity() {
        return path.rest().isEmpty() ? 1 : Selectivities.ofScan(scan, 0).of(Exprs.and(path.rest()));
    }
}

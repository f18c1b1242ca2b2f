package io.quorate.sql.optimize.physical.nearest;

import io.quorate.common.check.Check;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.index.vector.SearchEffort;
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
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.calcite.rel.RelNode;
import org.jspecify.annotations.Nullable;

/// Reads the rows of a table through a vector index, in the approximate order of their distances.
public record VectorScan(LogicalScan scan, VectorPath path) implements PhysicalOperator {
    @Override
    public List<RelNode> inputs() {
        return List.of();
    }

    @Override
    public @Nullable List<Requirement> requirements(Requirement required) {
        return !required.isOrdered() || serves(required) ? List.of() : null;
    }

    /// As in pgvector, an order by the distance's function instead of its operator is exact.
    private boolean serves(Requirement required) {
        return required.isApproximate()
                && required.mayBeByDistance()
                && VectorPath.isDistance(distance(required))
                && path.queryOf(distance(required)) != null;
    }

    @Override
    public Cost cost(Requirement required) {
        if (!required.isOrdered()) {
            return Cost.INFINITE;
        }
        double tableRows = scan.getTable().getRowCount();
        int columns = scan.read().requireTable().columns().size();
        // A bound rejects only the rows at which the search ends.
        List<Expr> bounds = new BoundFinder(path, query(required)).bounds();
        List<Expr> filter = path.rest().stream().filter(each -> !bounds.contains(each)).toList();
        double selectivity = Selectivities.ofScan(scan, 0).ofAll(filter);
        double candidates =
                SearchEffort.DEFAULT.candidates(
                        Metadata.rows(scan) * required.fraction() / selectivity);
        Cost search =
                CostModel.vectorSearch(Math.min(tableRows, candidates), columns, scan.fetchRows());
        return candidates > SearchEffort.CANDIDATES_MAX
                        || (required.fraction() == 1 && bounds.isEmpty())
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
                        builder.compile(query(required)),
                        read.filter(measurable(), builder.compiler()),
                        new BoundFinder(path, query(required)).compile(builder));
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

    private Expr query(Requirement required) {
        return Check.present(path.queryOf(distance(required)), "the index has the order");
    }

    /// The conditions under which the scan may compute the vector of a row that its filter rejects:
    /// the row is in the index, and no user's function sees it if policies hide it.
    private List<Expr> measurable() {
        List<Expr> conditions = new ArrayList<>();
        if (Exprs.callsRoutine(path.indexed()) || Exprs.callsRoutine(Exprs.and(path.predicate()))) {
            TableRead read = scan.read();
            read.conjuncts().stream()
                    .filter(each -> read.isOfPolicy(each, 0))
                    .forEach(conditions::add);
        }
        conditions.addAll(path.predicate());
        return conditions;
    }
}

package io.quorate.sql.optimize.physical.scan;

import io.quorate.common.check.Check;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.optimize.cost.Cost;
import io.quorate.sql.optimize.cost.CostModel;
import io.quorate.sql.optimize.distribute.Distribution;
import io.quorate.sql.optimize.distribute.RegionPushdown;
import io.quorate.sql.optimize.metadata.Metadata;
import io.quorate.sql.optimize.metadata.Selectivities;
import io.quorate.sql.optimize.physical.operator.PhysicalOperator;
import io.quorate.sql.optimize.physical.operator.PlanBuilder;
import io.quorate.sql.optimize.physical.operator.PlanOutput;
import io.quorate.sql.optimize.physical.operator.Requirement;
import io.quorate.sql.optimize.range.Slots;
import io.quorate.sql.optimize.range.TableRead;
import io.quorate.sql.optimize.rel.LogicalScan;
import io.quorate.sql.optimize.rel.Nodes;
import io.quorate.sql.optimize.statistics.Statistics;
import io.quorate.sql.plan.PartitionGuard;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.row.TableRows;
import java.util.BitSet;
import java.util.List;
import org.apache.calcite.rel.RelNode;
import org.jspecify.annotations.Nullable;

/// Reads a whole table.
///
/// @param pushed how many leading conjuncts the regions evaluate; the gateway evaluates the rest, so their
///     order is kept. -1 if the gateway reads whole rows
/// @param isDisabled whether it is only for want of another plan
public record SeqScan(LogicalScan scan, int pushed, boolean isDisabled)
        implements PhysicalOperator {
    public boolean isFullyPushed() {
        return pushed == scan.read().conjuncts().size();
    }

    public double tableRows() {
        return scan.getTable().getRowCount();
    }

    @Override
    public List<RelNode> inputs() {
        return List.of();
    }

    @Override
    public @Nullable List<Requirement> requirements(Requirement required) {
        return required.isOrdered() ? null : List.of();
    }

    @Override
    public Cost cost(Requirement required) {
        double fraction = required.fraction();
        // Rows in a range of the primary key lie together, perhaps at the end of the table.
        boolean clustered =
                scan.read().paths().stream()
                        .anyMatch(path -> path.isClustered() && path.isConstrained());
        double read = clustered ? chargedRows() : chargedRows() * fraction;
        return CostModel.tableScan(
                        read,
                        sentRows() * fraction,
                        pushed < 0 ? Nodes.width(scan) : sentColumns().cardinality())
                .plus(surcharge(read));
    }

    /// Returns the rows that a scan is charged for. A small table can grow manyfold before its next
    /// ANALYZE, so beside an ordered secondary index it costs as much as one without statistics.
    public double chargedRows() {
        boolean hasIndex = scan.read().paths().stream().anyMatch(path -> !path.index().primary());
        return hasIndex ? Math.max(tableRows(), Statistics.ROWS) : tableRows();
    }

    /// What it costs besides reading and sending rows.
    public Cost surcharge(double rowsRead) {
        return CostModel.filter(scan.read(), scan.read().conjuncts(), rowsRead)
                .disabledIf(isDisabled);
    }

    @Override
    public @Nullable Cost stagedCost() {
        return isFullyPushed()
                        && sentColumns().stream()
                                .mapToObj(Nodes.types(scan)::get)
                                .allMatch(Distribution::isPortable)
                ? CostModel.tableScan(chargedRows(), 0, 0).plus(surcharge(tableRows()))
                : null;
    }

    @Override
    public PlanOutput build(Requirement required, List<PlanOutput> inputs, PlanBuilder builder) {
        return PlanOutput.of(build(builder));
    }

    public PlanNode build(PlanBuilder builder) {
        TableRead read = scan.read();
        String alias = read.scan().alias();
        List<Expr> conjuncts = read.conjuncts();
        double rows = Metadata.rows(scan);
        TableRows table = read.rows(conjuncts);
        PartitionGuard guard = read.guard(builder.compiler());
        if (pushed < 0) {
            return new PlanNode.TableScan(
                    table,
                    alias,
                    read.scan().withKey(),
                    read.filter(conjuncts, builder.compiler()),
                    guard,
                    rows);
        }
        List<Expr> remote = conjuncts.subList(0, pushed);
        // A subquery over a small table asks its regions once, not for each outer row.
        boolean isShared =
                isCorrelated(local())
                        && !isCorrelated(remote)
                        && tableRows() < RegionPushdown.CORRELATED_ROWS_MIN;
        PlanNode gathered =
                builder.pushdown()
                        .scan(
                                new PlanNode.TableScan(
                                        table,
                                        alias,
                                        false,
                                        read.filter(remote, builder.compiler()),
                                        isShared ? null : guard,
                                        sentRows()),
                                remote,
                                sentColumns());
        if (isFullyPushed()) {
            return gathered;
        }
        PlanNode input =
                isShared ? new PlanNode.Materialize(gathered, guard, gathered.rows()) : gathered;
        return new PlanNode.Filter(
                input,
                Check.present(read.filter(local(), builder.compiler()), "some conjuncts stay"),
                rows);
    }

    private static boolean isCorrelated(List<Expr> conjuncts) {
        return Exprs.any(Exprs.and(conjuncts), Expr.Correlated.class::isInstance);
    }

    private List<Expr> local() {
        return scan.read().conjuncts().subList(pushed, scan.read().conjuncts().size());
    }

    private BitSet sentColumns() {
        return Slots.union(scan.read().columns(), Slots.of(local()));
    }

    private double sentRows() {
        if (isFullyPushed()) {
            return Metadata.rows(scan);
        }
        Expr remote = Exprs.and(scan.read().conjuncts().subList(0, Math.max(0, pushed)));
        return Math.max(1, tableRows() * Selectivities.ofScan(scan, 0).of(remote));
    }
}

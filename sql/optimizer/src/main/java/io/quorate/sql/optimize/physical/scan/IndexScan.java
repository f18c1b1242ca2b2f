package io.quorate.sql.optimize.physical.scan;

import io.quorate.common.check.Check;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.optimize.cost.Cost;
import io.quorate.sql.optimize.cost.CostModel;
import io.quorate.sql.optimize.distribute.Distribution;
import io.quorate.sql.optimize.metadata.Metadata;
import io.quorate.sql.optimize.metadata.Selectivities;
import io.quorate.sql.optimize.option.PlannerRule;
import io.quorate.sql.optimize.physical.operator.PhysicalOperator;
import io.quorate.sql.optimize.physical.operator.PlanBuilder;
import io.quorate.sql.optimize.physical.operator.PlanOutput;
import io.quorate.sql.optimize.physical.operator.Requirement;
import io.quorate.sql.optimize.range.AccessPath;
import io.quorate.sql.optimize.range.Slots;
import io.quorate.sql.optimize.range.TableRead;
import io.quorate.sql.optimize.range.TermEstimate;
import io.quorate.sql.optimize.rel.LogicalScan;
import io.quorate.sql.optimize.rel.Nodes;
import io.quorate.sql.optimize.statistics.AnalyzedColumn;
import io.quorate.sql.plan.PlanNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.calcite.rel.RelNode;
import org.jspecify.annotations.Nullable;

/// Reads the ranges of an access path, in the direction that gives the required order.
public record IndexScan(LogicalScan scan, AccessPath path, Set<PlannerRule> rules)
        implements PhysicalOperator {
    /// The fraction of an ordered scan that its filter is assumed to reject before any row passes. Filters often correlate
    /// with the order, as finished jobs do with their ids, and statistics do not show that.
    private static final double REJECTED_FIRST = 0.01;

    /// Regions reject this many cached rows while the gateway rejects one, so they may read that far beyond a LIMIT.
    private static final double PUSHED_FILTER_GAIN = 8;

    /// A skip scan needs this many entries in the average group. It takes two requests for each.
    private static final double GROUP_ENTRIES_MIN = 256;

    /// Returns a path as a skip scan, or null if it cannot skip or its groups are small. A
    /// correlated scan never skips, because the runs of a subquery share their requests.
    ///
    /// @param firstSlot where the table's columns begin in the row that the path's conjuncts read
    public static @Nullable AccessPath skipping(LogicalScan scan, AccessPath path, int firstSlot) {
        AccessPath skipping = path.skipping();
        return skipping == null
                        || scan.read().conjuncts().stream()
                                .anyMatch(
                                        each -> Exprs.any(each, Expr.Correlated.class::isInstance))
                        || entries(scan, path, firstSlot)
                                < GROUP_ENTRIES_MIN * groups(scan, skipping, firstSlot)
                ? null
                : skipping;
    }

    /// Estimates the groups of a skip scan. Without statistics, each row counts as one.
    public static double groups(LogicalScan scan, AccessPath path, int firstSlot) {
        TableDescriptor table = scan.read().requireTable();
        return path.groups(
                Selectivities.ofScan(scan, firstSlot)::of,
                column -> {
                    AnalyzedColumn known =
                            AnalyzedColumn.of(
                                    scan,
                                    table,
                                    table.positionsOf(path.index())[column],
                                    scan.highestValues());
                    return known == null
                            ? scan.getTable().getRowCount()
                            : known.statistics().distinct();
                });
    }

    /// What a path costs for one set of operands, without its skips.
    ///
    /// @param firstSlot where the table's columns begin in the row that the path's conjuncts read
    /// @param fraction of its rows that are read
    public static Cost cost(
            LogicalScan scan, AccessPath path, int firstSlot, boolean covering, double fraction) {
        TableRead read = scan.read();
        TableDescriptor table = read.requireTable();
        TermEstimate search =
                path.estimateSearch(table, each -> Selectivities.ofScan(scan, firstSlot).of(each));
        Cost cost = Cost.ZERO;
        double rows = 0;
        List<Expr> evaluated = new ArrayList<>(path.rest());
        if (search == null || path.isUnion()) {
            rows = entries(scan, path, firstSlot) * fraction;
            cost = CostModel.indexScan(table, path, covering, rows, scan.fetchRows());
        }
        if (search != null) {
            double tableRows = scan.getTable().getRowCount();
            double entries = search.sorted() + (search.entries() - search.sorted()) * fraction;
            double found = Math.max(1, tableRows * search.rows()) * fraction;
            cost =
                    cost.plus(
                            CostModel.termSearch(
                                    table, tableRows * entries, found, scan.fetchRows()));
            rows += found;
            evaluated.addAll(search.isExact() ? List.of() : path.rechecked());
        }
        evaluated.removeIf(each -> !Slots.isOn(each, firstSlot, Integer.MAX_VALUE));
        evaluated.replaceAll(each -> Exprs.shift(each, -firstSlot));
        return cost.plus(CostModel.filter(read, evaluated, rows));
    }

    /// The index entries that a path reads for one set of operands.
    public static double entries(LogicalScan scan, AccessPath path, int firstSlot) {
        if (path.isPoint()) {
            return path.seeks();
        }
        double selectivity = path.selectivity(Selectivities.ofScan(scan, firstSlot)::of);
        return Math.max(path.seeks(), scan.getTable().getRowCount() * selectivity);
    }

    @Override
    public List<RelNode> inputs() {
        return List.of();
    }

    @Override
    public @Nullable List<Requirement> requirements(Requirement required) {
        return directed(required) == null ? null : List.of();
    }

    @Override
    public Cost cost(Requirement required) {
        if (!required.isOrdered() && !path.isConstrained()) {
            return Cost.INFINITE;
        }
        // A union collects all row keys before it returns the first row.
        double fraction = path.isUnion() ? 1 : required.fraction();
        if (required.isOrdered() && !path.rest().isEmpty()) {
            fraction += (1 - fraction) * REJECTED_FIRST;
        }
        Cost cost =
                cost(scan, path, 0, scan.read().isCoveredBy(path, path.rest()), fraction)
                        .disabledIf(path.isDisabledBy(rules, required.isOrdered()));
        return path.seeksPerGroup() == 0
                ? cost
                : cost.plus(CostModel.skips(path, Math.max(1, groups(scan, path, 0) * fraction)));
    }

    @Override
    public @Nullable Cost stagedCost() {
        // The gateway reads the rows and sends them to the tasks.
        return !scan.read().scan().withKey()
                        && Nodes.types(scan).stream().allMatch(Distribution::isPortable)
                ? cost(Requirement.NONE).plus(CostModel.shuffle(Metadata.rows(scan)))
                : null;
    }

    @Override
    public PlanOutput build(Requirement required, List<PlanOutput> inputs, PlanBuilder builder) {
        PlanNode node =
                scan.read()
                        .indexScan(
                                Check.present(directed(required), "the path has the order"),
                                builder.compiler(),
                                Metadata.rows(scan));
        double fraction =
                Math.min(1, required.fraction() * (path.rest().isEmpty() ? 1 : PUSHED_FILTER_GAIN));
        // Regions gain nothing on rows that are all returned, in their order. They cannot merge
        // buckets.
        boolean isPushed =
                path.isClustered()
                        && path.seeks() == 1
                        && !(required.isOrdered()
                                && (path.rest().isEmpty() || path.index().hashBuckets() > 0));
        return PlanOutput.of(
                isPushed && node instanceof PlanNode.IndexScan range
                        ? builder.pushdown()
                                .range(
                                        range,
                                        scan.read().columns(),
                                        entries(scan, path, 0) * fraction)
                        : node);
    }

    private @Nullable AccessPath directed(Requirement required) {
        return required.isOrdered()
                ? path.orderedBy(required.mapKeys(key -> scan.read().typed(key, 0)).order())
                : path;
    }
}

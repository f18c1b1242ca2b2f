package io.quorate.sql.optimize.physical;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.algebra.Rel.JoinKind;
import io.quorate.sql.optimize.cost.Cost;
import io.quorate.sql.optimize.cost.CostModel;
import io.quorate.sql.optimize.metadata.Column;
import io.quorate.sql.optimize.physical.operator.PlanBuilder;
import io.quorate.sql.optimize.physical.operator.PlanOutput;
import io.quorate.sql.optimize.physical.scan.IndexScan;
import io.quorate.sql.optimize.range.AccessPath;
import io.quorate.sql.optimize.range.AccessPaths;
import io.quorate.sql.optimize.range.MemberFilter;
import io.quorate.sql.optimize.range.Slots;
import io.quorate.sql.optimize.range.TableRead;
import io.quorate.sql.optimize.rel.LogicalScan;
import io.quorate.sql.optimize.rel.Nodes;
import io.quorate.sql.plan.IndexAccess;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.Scalar;
import io.quorate.sql.row.TableRows;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.apache.calcite.rel.RelNode;
import org.jspecify.annotations.Nullable;

/// An access path to a table whose key operands come from an outer row.
///
/// @param path over the outer row followed by the table's
/// @param once the cost of the path for one outer row
/// @param pruning null unless the table is a partition that only some outer rows lead to
record IndexLookup(
        LogicalScan scan,
        int outerWidth,
        AccessPath path,
        Cost once,
        @Nullable MemberFilter pruning)
        implements Lookup {
    /// The most groups of a skip scan in which each outer row is looked up.
    private static final double GROUPS_MAX = 1_024;

    /// The paths that use at least one join conjunct.
    ///
    /// @param conjuncts over the outer row followed by the table's
    static List<IndexLookup> all(RelNode inner, int outerWidth, List<Expr> conjuncts) {
        if (!(Nodes.logical(inner) instanceof LogicalScan scan)
                || scan.read().table() == null
                || scan.read().conjuncts().stream().anyMatch(Exprs::isVolatile)) {
            return List.of();
        }
        TableRead read = scan.read();
        List<Expr> all = new ArrayList<>();
        conjuncts.forEach(conjunct -> all.add(read.typed(conjunct, outerWidth)));
        List<Expr> joining = List.copyOf(all);
        read.conjuncts().forEach(conjunct -> all.add(Exprs.shift(conjunct, outerWidth)));
        MemberFilter pruning = MemberFilter.of(read.scan(), all, outerWidth);
        return AccessPaths.of(
                        read.requireTable(),
                        read.scan().hidden(),
                        all,
                        outerWidth,
                        expr -> !Exprs.isVolatile(expr) && Exprs.slots(expr).length() <= outerWidth)
                .stream()
                .map(path -> uses(path, joining) ? path : skipping(scan, outerWidth, path))
                .filter(path -> path != null && uses(path, joining))
                .map(path -> of(scan, outerWidth, path, pruning))
                .toList();
    }

    private static boolean uses(AccessPath path, List<Expr> conjuncts) {
        return !Collections.disjoint(path.conditions(), conjuncts);
    }

    /// Returns a path as a skip scan, or null unless it has few groups.
    private static @Nullable AccessPath skipping(
            LogicalScan scan, int outerWidth, AccessPath path) {
        AccessPath skipping = IndexScan.skipping(scan, path, outerWidth);
        return skipping == null || IndexScan.groups(scan, skipping, outerWidth) > GROUPS_MAX
                ? null
                : skipping;
    }

    private static IndexLookup of(
            LogicalScan scan, int outerWidth, AccessPath path, @Nullable MemberFilter pruning) {
        boolean covering = read(scan, outerWidth, path).isCoveredBy(path, List.of());
        Cost once = IndexScan.cost(scan, path, outerWidth, covering, 1);
        return new IndexLookup(scan, outerWidth, path, once, pruning);
    }

    @Override
    public List<RelNode> inputs(double outerRows) {
        return List.of();
    }

    @Override
    public Cost cost(double outerRows) {
        return pruning == null
                ? ofLookups(outerRows)
                : ofLookups(outerRows * pruning.share()).plus(CostModel.pipelined(outerRows));
    }

    private Cost ofLookups(double lookups) {
        return path.seeksPerGroup() == 0
                ? CostModel.lookupJoin(path, once, lookups)
                : CostModel.skipLookupJoin(
                        path, once, IndexScan.groups(scan, path, outerWidth), lookups);
    }

    /// A batch reads each of its keys or short ranges once, however many outer rows lead to it.
    @Override
    public Cost cost(RelNode outer, double outerRows) {
        double entries = IndexScan.entries(scan, path, outerWidth);
        boolean isBatched =
                path.isPoint()
                        || (path.hasDiscretePrefix() && entries < PlanNode.LookupJoin.RANGE_ROWS);
        if (!isBatched || outerRows <= 1 || pruning != null) {
            return cost(outerRows);
        }
        double batches = Math.ceil(outerRows / PlanNode.LookupJoin.BATCH_ROWS);
        double lookups = Math.min(outerRows, batches * distinctKeysMax(outer));
        return cost(lookups).plus(CostModel.sharedLookups(outerRows - lookups, entries));
    }

    private double distinctKeysMax(RelNode outer) {
        return Slots.of(path.conditions()).get(0, outerWidth).stream()
                .mapToDouble(slot -> new Column(Nodes.logical(outer), slot).distinctMax())
                .reduce(1, (product, values) -> product * values);
    }

    @Override
    public Cost estimate(double outerRows) {
        return cost(outerRows);
    }

    @Override
    public PlanNode build(
            JoinKind kind,
            PlanNode outer,
            List<Expr> outerColumns,
            List<PlanOutput> inputs,
            double rows,
            PlanBuilder builder) {
        List<Expr> both = new ArrayList<>(outerColumns);
        both.addAll(Nodes.columns(scan, outerWidth));
        UnaryOperator<Expr> placed = expr -> Exprs.replaceColumns(expr, both);
        List<Expr> filter = new ArrayList<>();
        List<Expr> residual = new ArrayList<>();
        for (Expr conjunct : path.rest()) {
            if (Slots.isOn(conjunct, outerWidth, Integer.MAX_VALUE)
                    || scan.read().isOfPolicy(conjunct, outerWidth)) {
                filter.add(Exprs.shift(conjunct, -outerWidth));
            } else {
                residual.add(placed.apply(conjunct));
            }
        }
        Function<Expr, Scalar> compiler = operand -> builder.compile(placed.apply(operand));
        IndexAccess access =
                scan.read()
                        .access(path, outerWidth, compiler)
                        .withGuard(pruning == null ? null : pruning.guard(compiler));
        Rel.Scan table = scan.read().scan();
        return new PlanNode.LookupJoin(
                kind,
                outer,
                table.withKey()
                        ? new TableRows(scan.read().requireTable())
                        : read(scan, outerWidth, path).rows(List.of()),
                table.alias(),
                table.withKey(),
                access.withConditions(access.conditions().stream().map(placed).toList()),
                scan.read().filter(filter, builder.compiler()),
                builder.condition(residual),
                rows);
    }

    /// With the columns that the remaining conjuncts read.
    private static TableRead read(LogicalScan scan, int outerWidth, AccessPath path) {
        BitSet rest = Slots.of(path.rest()).get(outerWidth, outerWidth + Nodes.width(scan));
        return scan.read().withColumns(Slots.union(scan.read().columns(), rest));
    }
}

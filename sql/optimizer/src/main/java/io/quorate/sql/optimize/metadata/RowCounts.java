package io.quorate.sql.optimize.metadata;

import io.quorate.common.check.Check;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.algebra.Rel.JoinKind;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.optimize.range.AccessPath;
import io.quorate.sql.optimize.range.TableRead;
import io.quorate.sql.optimize.range.ViewCondition;
import io.quorate.sql.optimize.rel.LogicalKeys;
import io.quorate.sql.optimize.rel.LogicalScan;
import io.quorate.sql.optimize.rel.MultiJoin;
import io.quorate.sql.optimize.rel.Nodes;
import io.quorate.sql.optimize.statistics.AnalyzedColumn;
import io.quorate.sql.optimize.statistics.GroupCount;
import io.quorate.sql.optimize.statistics.Selectivity;
import io.quorate.sql.type.TypeKind;
import java.util.List;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Sort;

/// Estimates how many rows a logical node returns.
public final class RowCounts {
    private static final double ROWS_PER_SET = 10;

    /// A query that asks for rows without a match expects some.
    private static final double UNMATCHED_MIN = 0.1;

    /// Keeps the estimates of large cross joins finite.
    private static final double ROWS_MAX = 1e40;

    /// The rows of a system view for one name. Many schemas may have it, so the join that picks the schema should come first.
    private static final double NAMESAKES = 4;

    private final Metadata metadata;

    RowCounts(Metadata metadata) {
        this.metadata = metadata;
    }

    double of(RelNode node) {
        double rows =
                switch (node) {
                    case LogicalScan scan -> scan(scan);
                    case LogicalKeys keys -> keys.rows();
                    case MultiJoin join -> multiJoin(join);
                    case Sort sort -> Nodes.spec(sort).outputRows(input(sort, 0));
                    default -> operator(node, Nodes.requireOperator(node));
                };
        return bounded(rows);
    }

    /// At least 1, and finite.
    public static double bounded(double rows) {
        return rows >= 1 ? Math.min(rows, ROWS_MAX) : 1;
    }

    private static double scan(LogicalScan scan) {
        Selectivity selectivity = Selectivities.ofScan(scan, 0);
        for (AccessPath path : scan.read().paths()) {
            if (path.isPoint()) {
                return path.seeks() * selectivity.of(Exprs.and(path.rest()));
            }
        }
        double rows =
                scan.getTable().getRowCount() * selectivity.of(Exprs.and(scan.read().conjuncts()));
        return isSearchByName(scan.read()) ? Math.max(NAMESAKES, rows) : rows;
    }

    private static boolean isSearchByName(TableRead read) {
        return read.scan().relation() instanceof SystemView view
                && view.keys().stream()
                        .map(SystemView.Key::column)
                        .filter(column -> view.columns().get(column).type().kind() == TypeKind.NAME)
                        .anyMatch(column ->
                                read.conjuncts().stream()
                                        .anyMatch(each -> ViewCondition.of(each, column) != null));
    }

    private double multiJoin(MultiJoin join) {
        double logarithm = 0;
        for (RelNode input : join.getInputs()) {
            logarithm += Math.log(metadata.getRowCount(input));
        }
        for (double selectivity : Selectivities.ofEdges(join).values()) {
            logarithm += Math.log(selectivity);
        }
        return Math.exp(logarithm);
    }

    private double operator(RelNode node, Rel operator) {
        return switch (operator) {
            case Rel.Values values -> values.rows().size();
            case Rel.TableFunction _, Rel.Recursive _, Rel.Change _ -> Metadata.UNKNOWN_ROWS;
            case Rel.CommonScan scan ->
                    metadata.scope()
                            .commonTableRows()
                            .getOrDefault(scan.id(), Metadata.UNKNOWN_ROWS);
            case Rel.With with -> input(node, with.tables().size());
            case Rel.Project _, Rel.Window _, Rel.LockRows _ -> input(node, 0);
            case Rel.Distinct distinct ->
                    groups(
                            node,
                            distinct.slots().stream().map(Nodes.columns(node, 0)::get).toList());
            case Rel.ProjectSet _ -> input(node, 0) * ROWS_PER_SET;
            case Rel.Filter filter -> filter(node, filter.condition());
            case Rel.Join join -> join(node, join);
            case Rel.Lateral lateral ->
                    input(node, 0)
                            * Math.max(1, metadata.scope().lateral(lateral.right()).node().rows());
            case Rel.Aggregate aggregate ->
                    aggregate.sets().sets().size() * groups(node, aggregate.groups());
            case Rel.SetOperation operation ->
                    input(node, 0) + (operation.kind() == Rel.SetKind.UNION ? input(node, 1) : 0);
            case Rel.Scan _, Rel.SecuredScan _, Rel.Sort _, Rel.Limit _ ->
                    throw Check.unreachable("scans and sorts have nodes of their own");
        };
    }

    private double filter(RelNode node, Expr condition) {
        double rows = input(node, 0);
        double selectivity = new Selectivity(Selectivities.ofInputs(node)).of(condition);
        RankBound rank = RankBound.of(node, condition);
        return rows
                * (rank != null && rank.bound() instanceof Expr.Constant
                        ? Math.min(selectivity, rank.fraction(rows))
                        : selectivity);
    }

    private double join(RelNode node, Rel.Join join) {
        return ofJoin(
                join.kind(),
                input(node, 0),
                input(node, 1),
                Selectivities.ofJoin(node, join.kind(), Exprs.conjuncts(join.condition())));
    }

    /// @param selectivity the fraction of row pairs that match
    public static double ofJoin(JoinKind kind, double left, double right, double selectivity) {
        double pairs = left * right * selectivity;
        // The fraction of left rows with a match, if pairs are spread over them at random.
        double matched = -Math.expm1(-Math.max(1, pairs) / left);
        return switch (kind) {
            case INNER -> pairs;
            case LEFT -> Math.max(pairs, left);
            case RIGHT -> Math.max(pairs, right);
            case FULL -> Math.max(pairs, left + right);
            case SEMI -> left * matched;
            case ANTI -> left * Math.max(UNMATCHED_MIN, 1 - matched);
        };
    }

    double groups(RelNode node, List<Expr> keys) {
        return GroupCount.of(
                keys, Selectivities.ofInputs(node), this::fractionScanned, input(node, 0));
    }

    private double fractionScanned(AnalyzedColumn column) {
        LogicalScan scan = (LogicalScan) column.source();
        return metadata.getRowCount(scan) / scan.getTable().getRowCount();
    }

    private double input(RelNode node, int ordinal) {
        return metadata.getRowCount(node.getInput(ordinal));
    }
}

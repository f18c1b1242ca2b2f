package io.quorate.sql.plan.explain;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.statistics.ColumnStatistics;
import io.quorate.sql.catalog.statistics.TableStatistics;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.Scalar;
import io.quorate.sql.row.TableRows;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The cost and row width that EXPLAIN shows for a step, with all below it.
///
/// Costs follow from the expected rows, on about PostgreSQL's scale: postgres_fdw compares them with its own. They are not
/// the figures by which the optimizer chose the plan.
///
/// @param startup the cost up to the first row
/// @param widths in bytes, of each column; 0 for one that is not read
record Estimate(double startup, double total, List<Integer> widths) {
    private static final double ROW_COST = 0.01;
    private static final double COMPARISON_COST = 0.0025;
    private static final double SEEK_COST = 0.25;

    // Without statistics.
    private static final double TABLE_ROWS = 1_000;
    private static final int VALUE_BYTES = 32;

    /// @param steps the node's inputs, then its common tables and subplans
    static Estimate of(PlanNode node, List<PlanStep> steps) {
        if (node instanceof PlanNode.OrderedJoin ordered) {
            return of(ordered.join(), steps);
        }
        List<PlanNode> inputs = node.inputs();
        double inputRows = inputs.stream().mapToDouble(PlanNode::rows).sum();
        double startup = 0;
        double total = ownCost(node, inputRows);
        for (int i = 0; i < steps.size(); i++) {
            PlanStep step = steps.get(i);
            Estimate below = step.estimate();
            if (step.label().startsWith("SubPlan")
                    || (node instanceof PlanNode.LateralJoin && i == 1)) {
                double runs = (inputs.isEmpty() ? node : inputs.getFirst()).rows();
                total += below.total * (step.label().endsWith(PlanStep.FOR_ALL_ROWS) ? 1 : runs);
            } else {
                boolean isReadFirst =
                        i >= inputs.size() || (node instanceof PlanNode.HashJoin && i == 1);
                startup += isReadFirst ? below.total : below.startup;
                total += below.total;
            }
        }
        if (node instanceof PlanNode.Limit && node.rows() < inputRows) {
            total = startup + (total - startup) * node.rows() / inputRows;
        }
        return new Estimate(isBlocking(node) ? total : startup, total, widthsOf(node, steps));
    }

    int width() {
        return widths.stream().mapToInt(Integer::intValue).sum();
    }

    /// The estimate above a projection that EXPLAIN leaves out.
    Estimate projected(List<Scalar> expressions) {
        return new Estimate(startup, total, widthsOf(expressions, widths));
    }

    private static double ownCost(PlanNode node, double inputRows) {
        double output = node.rows() * ROW_COST;
        return switch (node) {
            case PlanNode.TableScan scan -> {
                TableStatistics statistics = scan.table().table().statistics();
                yield SEEK_COST + (statistics == null ? TABLE_ROWS : statistics.rows()) * ROW_COST;
            }
            case PlanNode.IndexScan scan ->
                    SEEK_COST
                            + output
                                    * (scan.access().index().primary() || scan.isIndexOnly()
                                            ? 1
                                            : 4);
            case PlanNode.LookupJoin _ -> output + inputRows * SEEK_COST;
            case PlanNode.NestedLoop join ->
                    output + join.left().rows() * join.right().rows() * COMPARISON_COST;
            case PlanNode.Sort _, PlanNode.TopRows _ ->
                    output + inputRows * COMPARISON_COST * Math.log(node.rows() + 2) / Math.log(2);
            case PlanNode.Limit _, PlanNode.With _ -> 0;
            default -> output + inputRows * COMPARISON_COST;
        };
    }

    private static boolean isBlocking(PlanNode node) {
        return switch (node) {
            case PlanNode.Sort _,
                    PlanNode.TopRows _,
                    PlanNode.Aggregate _,
                    PlanNode.FinalAggregate _ ->
                    true;
            case PlanNode.Insert _, PlanNode.Update _, PlanNode.Delete _, PlanNode.Merge _ -> true;
            case PlanNode.Window window -> !window.presorted();
            default -> false;
        };
    }

    private static List<Integer> widthsOf(PlanNode node, List<PlanStep> steps) {
        List<Integer> input =
                node.inputs().isEmpty() ? List.of(VALUE_BYTES) : steps.getFirst().estimate().widths;
        return switch (node) {
            case PlanNode.Scan scan -> widthsOf(scan.table());
            case PlanNode.ViewScan scan ->
                    scan.view().columns().stream().map(column -> widthOf(column.type())).toList();
            case PlanNode.Values values -> values.types().stream().map(Estimate::widthOf).toList();
            case PlanNode.FunctionScan scan -> widthsOf(scan.calls(), input);
            case PlanNode.Project project -> widthsOf(project.expressions(), input);
            case PlanNode.ProjectSet project -> widthsOf(project.expressions(), input);
            case PlanNode.LookupJoin join -> concat(input, widthsOf(join.table()));
            case PlanNode.HashJoin _,
                    PlanNode.MergeJoin _,
                    PlanNode.NestedLoop _,
                    PlanNode.BatchedJoin _,
                    PlanNode.LateralJoin _ ->
                    concat(input, steps.get(1).estimate().widths);
            case PlanNode.Aggregate aggregate ->
                    concat(
                            widthsOf(aggregate.groups(), input),
                            aggregate.calls().stream()
                                    .map(each -> widthOf(each.call().type()))
                                    .toList());
            case PlanNode.StreamAggregate stream -> widthsOf(stream.aggregate(), steps);
            case PlanNode.PartialAggregate partial -> widthsOf(partial.aggregate(), steps);
            case PlanNode.Window window ->
                    concat(
                            input,
                            window.calls().stream()
                                    .map(each -> widthOf(each.call().type()))
                                    .toList());
            case PlanNode.Insert insert -> widthsOf(insert.returning(), input);
            case PlanNode.Update update -> widthsOf(update.returning(), input);
            case PlanNode.Delete delete -> widthsOf(delete.returning(), input);
            case PlanNode.Merge _ -> List.of();
            default -> input;
        };
    }

    private static List<Integer> widthsOf(TableRows rows) {
        TableStatistics statistics = rows.table().statistics();
        BitSet wanted = rows.wantedPositions();
        List<Integer> widths = new ArrayList<>();
        for (ColumnDescriptor column : rows.table().columns()) {
            ColumnStatistics measured =
                    statistics == null || column.type().lengthBytes() > 0
                            ? null
                            : statistics.column(column.id());
            int width = measured == null ? widthOf(column.type()) : measured.width();
            widths.add(wanted.get(widths.size()) ? width : 0);
        }
        return widths;
    }

    private static List<Integer> widthsOf(@Nullable List<Scalar> expressions, List<Integer> input) {
        return expressions == null
                ? List.of()
                : expressions.stream()
                        .map(each ->
                                each.expr() instanceof Expr.ColumnRef(int slot, SqlType type)
                                                && type.lengthBytes() < 0
                                                && slot < input.size()
                                        ? input.get(slot)
                                        : widthOf(each.expr().type()))
                        .toList();
    }

    private static int widthOf(SqlType type) {
        return type.lengthBytes() > 0 ? type.lengthBytes() : VALUE_BYTES;
    }

    private static List<Integer> concat(List<Integer> left, List<Integer> right) {
        return Stream.concat(left.stream(), right.stream()).toList();
    }
}

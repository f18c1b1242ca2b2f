package io.quorate.sql.optimize.distribute;

import io.quorate.sql.algebra.AggregateCall;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.function.PortableAccumulator;
import io.quorate.sql.optimize.option.StageChoice;
import io.quorate.sql.plan.Fragment.Output;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.Pushdown;
import io.quorate.sql.plan.Scalar;
import io.quorate.sql.row.TableRows;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Finds what of a plan several nodes can carry out together: joins by hash of tables, and what stands over
/// them. Each step is looked at once what is below it is planned.
public final class Distribution {
    private final RegionPushdown pushdown;
    private final StageChoice choice;

    public Distribution(RegionPushdown pushdown, StageChoice choice) {
        this.pushdown = pushdown;
        this.choice = choice;
    }

    /// The step, spread over the nodes if that is possible and worth it.
    public PlanNode spread(PlanNode node) {
        if (choice == StageChoice.OFF
                || node instanceof PlanNode.Staged
                || joinedRows(node) < choice.rowsMin()) {
            return node;
        }
        PlanNode part = part(node);
        return part == null ? node : new PlanNode.Staged(part, node.rows());
    }

    /// The step for somebody who may stop after a few rows: stages would make all of them first. Groups are
    /// made from all rows anyway.
    public static PlanNode rowByRow(PlanNode node) {
        return switch (node) {
            case PlanNode.Staged staged when !endsWithGroups(staged.input()) -> staged.input();
            case PlanNode.Project project ->
                    new PlanNode.Project(
                            rowByRow(project.input()), project.expressions(), project.rows());
            case PlanNode.Filter filter ->
                    new PlanNode.Filter(
                            rowByRow(filter.input()), filter.condition(), filter.rows());
            default -> node;
        };
    }

    private static boolean endsWithGroups(PlanNode node) {
        return switch (node) {
            case PlanNode.Aggregate _ -> true;
            case PlanNode.Project project -> endsWithGroups(project.input());
            case PlanNode.Filter filter -> endsWithGroups(filter.input());
            default -> false;
        };
    }

    /// What the largest join takes in; -1 where there is none.
    private static double joinedRows(PlanNode node) {
        return switch (node) {
            case PlanNode.Staged _ -> Double.MAX_VALUE;
            case PlanNode.HashJoin join ->
                    Math.max(
                            join.left().rows() + join.right().rows(),
                            Math.max(joinedRows(join.left()), joinedRows(join.right())));
            case PlanNode.Aggregate aggregate -> joinedRows(aggregate.input());
            case PlanNode.Project project -> joinedRows(project.input());
            case PlanNode.Filter filter -> joinedRows(filter.input());
            default -> -1;
        };
    }

    /// The same without steps that are spread already; null where it has to be done at the gateway.
    private @Nullable PlanNode part(PlanNode node) {
        return switch (node) {
            case PlanNode.Staged staged -> staged.input();
            case PlanNode.Gather gather -> isPortable(gather) ? gather : null;
            case PlanNode.TableScan scan when scan.filter() == null -> wholeTable(scan);
            // The asked node reads it and gives the rows to the others.
            case PlanNode.IndexScan scan when !scan.withKey() && isPortable(scan.table()) -> scan;
            case PlanNode.Filter filter -> {
                PlanNode input = part(filter.input());
                yield input == null || !isPortable(filter.condition())
                        ? null
                        : new PlanNode.Filter(input, filter.condition(), filter.rows());
            }
            case PlanNode.Project project -> {
                PlanNode input = part(project.input());
                yield input == null || !arePortable(project.expressions())
                        ? null
                        : new PlanNode.Project(input, project.expressions(), project.rows());
            }
            case PlanNode.HashJoin join -> join(join);
            case PlanNode.FinalAggregate grouped -> groupedTable(grouped);
            case PlanNode.Aggregate aggregate -> {
                PlanNode input = part(aggregate.input());
                yield input == null
                                || !aggregate.sets().isPlain()
                                || !arePortable(aggregate.groups())
                                || !aggregate.calls().stream().allMatch(Distribution::isPortable)
                        ? null
                        : new PlanNode.Aggregate(
                                input,
                                aggregate.groups(),
                                aggregate.calls(),
                                aggregate.sets(),
                                aggregate.rows());
            }
            default -> null;
        };
    }

    private @Nullable PlanNode join(PlanNode.HashJoin join) {
        PlanNode left = part(join.left());
        PlanNode right = left == null ? null : part(join.right());
        Scalar residual = join.residual();
        return left == null
                        || right == null
                        || !arePortable(join.leftKeys())
                        || !arePortable(join.rightKeys())
                        || (residual != null && !isPortable(residual))
                ? null
                : new PlanNode.HashJoin(
                        join.kind(),
                        left,
                        right,
                        join.leftKeys(),
                        join.rightKeys(),
                        join.keyTypes(),
                        residual,
                        join.leftWidth(),
                        join.rightWidth(),
                        join.rows());
    }

    /// A table whose groups are joined: its regions give rows, and the stages group them.
    private @Nullable PlanNode groupedTable(PlanNode.FinalAggregate grouped) {
        PlanNode.Aggregate aggregate = grouped.aggregate();
        PlanNode.TableScan scan = grouped.input().scan();
        Scalar filter = scan.filter();
        BitSet read = new BitSet();
        aggregate.groups().forEach(group -> read.or(Exprs.slots(group.expr())));
        for (PlanNode.GroupedCall call : aggregate.calls()) {
            call.call().children().forEach(child -> read.or(Exprs.slots(child)));
        }
        PlanNode rows =
                pushdown.scan(
                        scan, filter == null ? List.of() : Exprs.conjuncts(filter.expr()), read);
        return part(
                new PlanNode.Aggregate(
                        rows,
                        aggregate.groups(),
                        aggregate.calls(),
                        aggregate.sets(),
                        aggregate.rows()));
    }

    private @Nullable PlanNode wholeTable(PlanNode.TableScan scan) {
        BitSet all = new BitSet();
        all.set(0, scan.table().table().columns().size());
        return pushdown.scan(scan, List.of(), all) instanceof PlanNode.Gather gather
                        && isPortable(gather)
                ? gather
                : null;
    }

    private static boolean isPortable(PlanNode.Gather gather) {
        return gather.limit() == null
                && gather.part() == gather.scan()
                && gather.fragment().output() instanceof Output.Rows
                && gather.fragment().givenTypes().stream().allMatch(Distribution::isPortable);
    }

    private static boolean isPortable(TableRows table) {
        return table.table().columns().stream().allMatch(column -> isPortable(column.type()));
    }

    /// Values between stages say what they are, but not of what.
    private static boolean isPortable(SqlType type) {
        return Pushdown.isPortable(type) && type.kind() != TypeKind.ARRAY;
    }

    private static boolean arePortable(List<Scalar> all) {
        return all.stream().allMatch(Distribution::isPortable);
    }

    /// Whether a column can travel was asked where it is read; one that is not read is NULL.
    private static boolean isPortable(Scalar computed) {
        if (computed.expr() instanceof Expr.ColumnRef) {
            return true;
        }
        Expr expr =
                Exprs.rewrite(
                        computed.expr(),
                        each ->
                                each instanceof Expr.Parameter parameter
                                        ? new Expr.Constant(null, parameter.type())
                                        : each);
        return isPortable(expr.type())
                && Pushdown.isPortable(expr)
                && !Exprs.any(expr, each -> each instanceof Expr.Correlated);
    }

    private static boolean isPortable(PlanNode.GroupedCall grouped) {
        AggregateCall call = grouped.call();
        Scalar filter = grouped.filter();
        return PortableAccumulator.isMadeBy(call.resolved())
                && call.order().isEmpty()
                && isPortable(call.type())
                && arePortable(grouped.arguments())
                && (filter == null || isPortable(filter));
    }
}

package io.quorate.sql.optimize.distribute;

import io.quorate.sql.algebra.AggregateCall;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.function.PortableAccumulator;
import io.quorate.sql.optimize.option.StageChoice;
import io.quorate.sql.plan.Fragment.Output;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.Pushdown;
import io.quorate.sql.plan.Scalar;
import io.quorate.sql.row.TableRows;
import io.quorate.sql.type.SqlType;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decides which parts of a plan can run in stages: hash joins of tables and of their UNION ALLs, and what stands over them.
public final class Distribution {
    /// Each table or partition is read by tasks of its own, which the gateway follows with a thread each.
    private static final int SCANS_MAX = 256;

    private final RegionPushdown pushdown;
    private final StageChoice choice;

    public Distribution(RegionPushdown pushdown, StageChoice choice) {
        this.pushdown = pushdown;
        this.choice = choice;
    }

    /// Whether the search is to choose stages by their cost.
    public boolean isByCost() {
        return choice == StageChoice.AUTO;
    }

    /// The step in stages if the session asks for them everywhere, and it has a hash join.
    public PlanNode spread(PlanNode node) {
        return choice == StageChoice.ON && hasJoin(node) ? staged(node) : node;
    }

    /// The step in stages, unless it has to run at the gateway.
    public PlanNode staged(PlanNode node) {
        PlanNode part = node instanceof PlanNode.Staged ? null : part(node);
        return part == null || scans(part) > SCANS_MAX
                ? node
                : new PlanNode.Staged(part, node.rows());
    }

    private static int scans(PlanNode node) {
        return node instanceof PlanNode.Gather
                ? 1
                : node.inputs().stream().mapToInt(Distribution::scans).sum();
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

    private static boolean hasJoin(PlanNode node) {
        return switch (node) {
            case PlanNode.Staged _, PlanNode.HashJoin _ -> true;
            case PlanNode.Aggregate _, PlanNode.Project _, PlanNode.Filter _ ->
                    hasJoin(node.inputs().getFirst());
            default -> false;
        };
    }

    /// The same without steps that are spread already; null where it has to be done at the gateway.
    private @Nullable PlanNode part(PlanNode node) {
        return switch (node) {
            case PlanNode.Staged staged -> staged.input();
            case PlanNode.Gather gather when gather.scan() instanceof PlanNode.IndexScan ->
                    isPortable(gather) ? part(gather.scan()) : null;
            case PlanNode.Gather gather -> isPortable(gather) ? gather : null;
            case PlanNode.TableScan scan when scan.filter() == null -> wholeTable(scan);
            // The asked node reads it and gives the rows to the others.
            case PlanNode.IndexScan scan
                    when !scan.withKey()
                            && scan.access().nearest() == null
                            && isPortable(scan.table()) ->
                    scan;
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

            case PlanNode.SetOperation union when union.isAppend() -> append(union);
            case PlanNode.FinalAggregate grouped ->
                    grouped.parts().size() == 1 ? groupedTable(grouped) : part(grouped.aggregate());

            case PlanNode.Aggregate aggregate -> {
                PlanNode input = part(aggregate.input());
                yield input == null
                                || !aggregate.sets().isPlain()
                                || !arePortable(aggregate.groups())
                                || !aggregate.calls().stream()
                                        .allMatch(each -> isPortable(each.call()))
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

    private @Nullable PlanNode append(PlanNode.SetOperation union) {
        PlanNode left = part(union.left());
        PlanNode right = left == null ? null : part(union.right());
        return left == null || right == null ? null : union.withInputs(left, right);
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
        if (!(grouped.parts().getFirst().scan() instanceof PlanNode.TableScan scan)) {
            return part(aggregate);
        }
        Scalar filter = scan.filter();
        BitSet read = RegionPushdown.columnsOf(aggregate);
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

    /// Whether stages can exchange values of a type. Their rows carry no types, which some values need to be decoded.
    public static boolean isPortable(SqlType type) {
        return Pushdown.isPortable(type)
                && switch (type.kind()) {
                    case ARRAY, VECTOR, CUSTOM, RANGE, MULTIRANGE -> false;
                    default -> true;
                };
    }

    private static boolean arePortable(List<Scalar> all) {
        return all.stream().allMatch(Distribution::isPortable);
    }

    private static boolean isPortable(Scalar computed) {
        return isPortable(computed.expr());
    }

    /// Whether a column can travel was asked where it is read; one that is not read is NULL.
    public static boolean isPortable(Expr computed) {
        if (computed instanceof Expr.ColumnRef) {
            return true;
        }
        Expr expr =
                Exprs.rewrite(
                        computed,
                        each ->
                                each instanceof Expr.Parameter parameter
                                        ? new Expr.Constant(null, parameter.type())
                                        : each);
        return isPortable(expr.type())
                && Pushdown.isPortable(expr)
                && !Exprs.any(expr, each -> each instanceof Expr.Correlated);
    }

    public static boolean isPortable(Rel.Aggregate aggregate) {
        return aggregate.sets().isPlain()
                && aggregate.groups().stream().allMatch(Distribution::isPortable)
                && aggregate.calls().stream().allMatch(Distribution::isPortable);
    }

    private static boolean isPortable(AggregateCall call) {
        return PortableAccumulator.isMadeBy(call.resolved())
                && call.order().isEmpty()
                && isPortable(call.type())
                && call.children().stream().allMatch(Distribution::isPortable);
    }
}

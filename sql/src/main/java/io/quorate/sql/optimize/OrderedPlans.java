package io.quorate.sql.optimize;

import io.quorate.sql.algebra.AggregateCall;
import io.quorate.sql.algebra.AggregateCall.Order;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.algebra.Rel.JoinKind;
import io.quorate.sql.algebra.Rels;
import io.quorate.sql.algebra.SortKey;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.Scalar;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.IntUnaryOperator;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Plans that take their order from an index. They need no sort, so a LIMIT, min or max stops them early.
final class OrderedPlans {
    /// The fraction of rows that a LIMIT is assumed to fetch when its value is not a constant.
    private static final double UNKNOWN_LIMIT = 0.1;

    /// The extra cost per row of filtering at the gateway what a table scan filters in the regions.
    private static final double TRANSFER_COST = 2;

    /// Per row, in the unit of [PlanCost].
    private static final double SORT_COST = 1.5;

    /// Each alternative plans its subqueries again, which is exponential in their nesting depth.
    private static final int NESTED_CHOICES_MAX = 2;

    private final PhysicalPlanner planner;
    private final JoinPlanner joins;
    private final ScalarCompiler compiler;
    private final PlanCost cost;

    OrderedPlans(
            PhysicalPlanner planner, JoinPlanner joins, ScalarCompiler compiler, PlanCost cost) {
        this.planner = planner;
        this.joins = joins;
        this.compiler = compiler;
        this.cost = cost;
    }

    /// Plans a sort, with the projections and locks above it, without sorting. Null if no index has the
    /// order or sorting is cheaper.
    ///
    /// @param limit that reads the relation; null if all rows are read
    @Nullable PlanNode withoutSort(Rel rel, @Nullable BitSet wanted, Rel.@Nullable Limit limit) {
        return switch (rel) {
            case Rel.Project project -> {
                List<Expr> columns = PhysicalPlanner.needed(project.expressions(), wanted);
                yield project(
                        withoutSort(project.input(), PhysicalPlanner.slots(columns), limit),
                        columns);
            }
            case Rel.LockRows lock -> {
                PlanNode input = withoutSort(lock.input(), null, limit);
                yield input == null
                        ? null
                        : new PlanNode.LockRows(input, lock.targets(), input.rows());
            }
            case Rel.Sort sort when isEligible(sort.input()) -> ifCheaper(sort, wanted, limit);
            default -> null;
        };
    }

    private @Nullable PlanNode ifCheaper(
            Rel.Sort sort, @Nullable BitSet wanted, Rel.@Nullable Limit limit) {
        List<Order> order = new ArrayList<>();
        for (SortKey key : sort.keys()) {
            order.add(
                    new Order(
                            new Expr.ColumnRef(key.slot(), key.type()),
                            key.descending(),
                            key.nullsFirst()));
        }
        BitSet read = PhysicalPlanner.and(wanted, slots(order));
        PlanNode ordered = ordered(sort.input(), order, read, limit != null);
        if (ordered == null) {
            return null;
        }
        PlanNode unordered = planner.plan(sort.input(), read);
        double fetched = fraction(limit, Math.min(ordered.rows(), unordered.rows()));
        return costOf(ordered) * fetched <= cost.of(unordered) + SORT_COST * unordered.rows()
                ? ordered
                : null;
    }

    /// The cheapest input for an aggregate. If it has only min and max, one row per call is enough: the
    /// first in the order of its argument.
    ///
    /// @param all the plan for all input rows
    PlanNode aggregateInput(Rel.Aggregate aggregate, BitSet wanted, PlanNode all) {
        Rel input = aggregate.input();
        if (!aggregate.groups().isEmpty()
                || !aggregate.sets().isPlain()
                || !aggregate.calls().stream().allMatch(OrderedPlans::isMinOrMax)
                || !isEligible(input)
                || Rels.isVolatile(aggregate)) {
            return all;
        }
        Scalar one = compiler.compile(new Expr.Constant(1L, SqlType.INT8));
        PlanNode extremes = null;
        double total = 0;
        for (AggregateCall call : aggregate.calls()) {
            Expr argument = call.arguments().getFirst();
            boolean max = call.function().name().equals("max");
            Rel present = JoinPlanner.filtered(input, List.of(new Expr.IsNull(argument, true)));
            PlanNode ordered =
                    ordered(present, List.of(new Order(argument, max, max)), wanted, true);
            if (ordered == null) {
                return all;
            }
            total += costOf(ordered) / Math.max(1, Math.min(ordered.rows(), all.rows()));
            PlanNode first = new PlanNode.Limit(ordered, one, null, 1);
            extremes =
                    extremes == null
                            ? first
                            : new PlanNode.SetOperation(
                                    Rel.SetKind.UNION,
                                    true,
                                    extremes,
                                    first,
                                    input.types(),
                                    extremes.rows() + 1);
        }
        return extremes != null && total < cost.of(all) ? extremes : all;
    }

    private static boolean isMinOrMax(AggregateCall call) {
        String name = call.function().name();
        return (name.equals("min") || name.equals("max"))
                && call.filter() == null
                && call.order().isEmpty();
    }

    private boolean isEligible(Rel input) {
        if (!planner.uses(PlannerRule.INDEX_ORDER) || !planner.uses(PlannerRule.INDEX_ACCESS)) {
            return false;
        }
        return nestedChoices(input) <= NESTED_CHOICES_MAX;
    }

    /// How deeply sorts and aggregates are nested in a relation and its subqueries.
    private static int nestedChoices(Rel rel) {
        int depth = rel instanceof Rel.Lateral lateral ? nestedChoices(lateral.right()) : 0;
        for (Rel input : rel.inputs()) {
            depth = Math.max(depth, nestedChoices(input));
        }
        for (Expr expr : Rels.expressions(rel)) {
            depth = Math.max(depth, nestedChoices(expr));
        }
        return rel instanceof Rel.Sort || rel instanceof Rel.Aggregate ? depth + 1 : depth;
    }

    private static int nestedChoices(Expr expr) {
        int depth = expr instanceof Expr.Subquery subquery ? nestedChoices(subquery.query()) : 0;
        for (Expr child : expr.children()) {
            depth = Math.max(depth, nestedChoices(child));
        }
        return depth;
    }

    private static double fraction(Rel.@Nullable Limit limit, double rows) {
        if (limit == null) {
            return 1;
        }
        double fetched = count(limit.limit(), rows, rows) + count(limit.offset(), rows, 0);
        return Math.min(1, Math.max(1, fetched) / Math.max(1, rows));
    }

    private static double count(@Nullable Expr count, double rows, double ifNull) {
        if (count instanceof Expr.Constant constant) {
            return constant.value() instanceof Long value ? value.doubleValue() : ifNull;
        }
        return count == null ? ifNull : rows * UNKNOWN_LIMIT;
    }

    private double costOf(PlanNode ordered) {
        PlanNode leaf = ordered;
        while (!leaf.inputs().isEmpty()) {
            leaf = leaf.inputs().getFirst();
        }
        boolean losesPushdown =
                leaf instanceof PlanNode.IndexScan scan
                        && scan.filter() != null
                        && scan.access().index().primary()
                        && scan.access().conditions().isEmpty();
        return cost.of(ordered) + (losesPushdown ? TRANSFER_COST * cost.of(leaf) : 0);
    }

    /// @param limited whether only the first rows are read; otherwise joins keep their own best order
    private @Nullable PlanNode ordered(
            Rel rel, List<Order> order, @Nullable BitSet wanted, boolean limited) {
        if (order.stream().anyMatch(each -> Exprs.hasSideEffects(each.key()))) {
            return null;
        }
        return switch (rel) {
            case Rel.Scan scan -> planner.indexScan(scan, List.of(), order, wanted);
            case Rel.Filter filter when filter.input() instanceof Rel.Scan scan ->
                    planner.indexScan(scan, Exprs.conjuncts(filter.condition()), order, wanted);
            case Rel.Filter filter -> {
                BitSet read = PhysicalPlanner.and(wanted, Exprs.slots(filter.condition()));
                PlanNode input = ordered(filter.input(), order, read, limited);
                yield input == null ? null : planner.filter(filter, input);
            }
            case Rel.Project project -> {
                List<Expr> columns = PhysicalPlanner.needed(project.expressions(), wanted);
                List<Order> below =
                        map(order, key -> Exprs.replaceColumns(key, project.expressions()));
                yield project(
                        ordered(project.input(), below, PhysicalPlanner.slots(columns), limited),
                        columns);
            }
            case Rel.Lateral lateral
                    when keepsLeftOrder(lateral.kind())
                            && slots(order).length() <= lateral.left().types().size() -> {
                PlanNode left = ordered(lateral.left(), order, null, limited);
                yield left == null ? null : planner.lateral(lateral, left);
            }
            case Rel.Join join
                    when limited
                            && keepsLeftOrder(join.kind())
                            && !Exprs.isVolatile(join.condition()) ->
                    join(join, order, wanted);
            default -> null;
        };
    }

    private static boolean keepsLeftOrder(JoinKind kind) {
        return kind != JoinKind.RIGHT && kind != JoinKind.FULL;
    }

    /// Reads the side that has the sort keys in order, and looks up the other.
    private @Nullable PlanNode join(Rel.Join join, List<Order> order, @Nullable BitSet wanted) {
        int width = join.left().types().size();
        boolean inner = join.kind() == JoinKind.INNER;
        BitSet keys = slots(order);
        if (keys.length() > width) {
            return inner && keys.nextSetBit(0) >= width
                    ? ordered(commuted(join), order, wanted, true)
                    : null;
        }
        List<Expr> leftOnly = new ArrayList<>();
        List<Expr> conditions = new ArrayList<>();
        for (Expr conjunct : Exprs.conjuncts(join.condition())) {
            (inner && Exprs.slots(conjunct).length() <= width ? leftOnly : conditions)
                    .add(conjunct);
        }
        BitSet read = PhysicalPlanner.and(wanted, Exprs.slots(join.condition()));
        Rel outer = TableJoins.withConditions(JoinPlanner.filtered(join.left(), leftOnly));
        PlanNode left = ordered(outer, order, JoinPlanner.part(read, 0, width), true);
        JoinPart.Base right =
                new JoinPart.Base(
                        join.right(), JoinPlanner.part(read, width, join.right().types().size()));
        return left == null
                ? null
                : joins.lookup(join.kind(), left, right, width, conditions, true);
    }

    private static Rel commuted(Rel.Join join) {
        int left = join.left().types().size();
        int right = join.right().types().size();
        IntUnaryOperator moved = slot -> slot < left ? slot + right : slot - left;
        List<Expr> columns = new ArrayList<>();
        for (SqlType type : join.types()) {
            columns.add(new Expr.ColumnRef(moved.applyAsInt(columns.size()), type));
        }
        Expr condition = Exprs.mapSlots(join.condition(), moved);
        return new Rel.Project(
                new Rel.Join(
                        JoinKind.INNER,
                        /* left= */ join.right(),
                        /* right= */ join.left(),
                        condition),
                columns);
    }

    private @Nullable PlanNode project(@Nullable PlanNode input, List<Expr> columns) {
        return input == null
                ? null
                : new PlanNode.Project(input, compiler.compileAll(columns), input.rows());
    }

    private static BitSet slots(List<Order> order) {
        return PhysicalPlanner.slots(order.stream().map(Order::key).toList());
    }

    private static List<Order> map(List<Order> order, UnaryOperator<Expr> mapping) {
        return order.stream()
                .map(each ->
                        new Order(mapping.apply(each.key()), each.descending(), each.nullsFirst()))
                .toList();
    }
}

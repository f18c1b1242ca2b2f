package io.quorate.sql.optimize.rel;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.algebra.Rel.JoinKind;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.optimize.cost.CostModel;
import io.quorate.sql.optimize.option.PlanSettings;
import io.quorate.sql.optimize.range.TableRead;
import io.quorate.sql.optimize.statistics.Statistics;
import java.util.ArrayList;
import java.util.List;
import org.apache.calcite.plan.RelOptCluster;
import org.apache.calcite.plan.RelOptPlanner;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.logical.LogicalIntersect;
import org.apache.calcite.rel.logical.LogicalMinus;
import org.apache.calcite.rel.logical.LogicalUnion;

/// Translates a bound relation into logical nodes. Subqueries and the right sides of lateral joins stay
/// inside their expressions and operators until a rule decorrelates them.
public final class ToCalcite {
    private static final double SYSTEM_VIEW_ROWS = 100;

    private final RelOptCluster cluster;
    private final Statistics statistics;
    private final Options options;

    /// What the session's settings decide in the translation. It is the context of the cluster's
    /// planner, because rules that all sessions share translate subqueries.
    ///
    /// @param joinCollapseLimit as in [PlanSettings]
    public record Options(boolean hasIndexOnlyScans, int joinCollapseLimit) {}

    public ToCalcite(RelOptCluster cluster, Statistics statistics) {
        this.options = cluster.getPlanner().getContext().unwrapOrThrow(Options.class);
        this.cluster = cluster;
        this.statistics = statistics;
    }

    /// The cluster for one query.
    public static RelOptCluster newCluster(RelOptPlanner planner) {
        return RelOptCluster.create(planner, new RexTranslator(new ExprTypes()));
    }

    /// Each node has a row type of its own, so a chain of windows or outer joins takes quadratic memory.
    public RelNode convert(Rel rel) {
        RelNode node = nodeOf(rel);
        RexTranslator.of(cluster).types().countRow(Nodes.width(node));
        return node;
    }

    private RelNode nodeOf(Rel rel) {
        return switch (rel) {
            case Rel.Scan scan -> scan(new TableRead(scan));
            case Rel.SecuredScan secured -> scan(TableRead.of(secured));
            case Rel.Filter filter ->
                    filter(convert(filter.input()), Exprs.conjuncts(filter.condition()));
            case Rel.Project project ->
                    Nodes.project(convert(project.input()), project.expressions());
            case Rel.Join join when join.kind() == JoinKind.INNER -> innerJoin(join);
            case Rel.Join join ->
                    Nodes.join(
                            join.kind(),
                            side(join, join.left()),
                            side(join, join.right()),
                            join.condition());
            case Rel.Sort sort ->
                    Nodes.sort(convert(sort.input()), new SortSpec(sort.keys(), null, null));
            case Rel.Limit limit -> limit(limit, limit.input());
            case Rel.SetOperation operation -> setOperation(operation);
            default ->
                    Nodes.algebra(cluster, rel, rel.inputs().stream().map(this::convert).toList());
        };
    }

    private RelNode scan(TableRead read) {
        Rel.Scan scan = read.scan();
        TableDescriptor table = read.table();
        return new LogicalScan(
                cluster,
                new CatalogTable(
                        scan.relation(),
                        RexTranslator.of(cluster).types().rowOf(scan.types()),
                        table == null ? SYSTEM_VIEW_ROWS : statistics.rows(table)),
                options.hasIndexOnlyScans() ? read : read.fetchingRows(),
                table == null ? 0 : CostModel.fetchRows(table, statistics),
                statistics.highestValues());
    }

    /// Volatile conjuncts become a filter of their own that no rule moves. Above a scan it also keeps the
    /// conjuncts after them, to preserve the order of evaluation, except those that may become joins.
    private static RelNode filter(RelNode input, List<Expr> conjuncts) {
        List<Expr> movable = new ArrayList<>();
        List<Expr> fixed = new ArrayList<>();
        for (Expr conjunct : conjuncts) {
            Expr test = conjunct instanceof Expr.Not not ? not.operand() : conjunct;
            boolean follows =
                    !fixed.isEmpty()
                            && input instanceof LogicalScan
                            && !(test instanceof Expr.Subquery);
            (follows || Exprs.isVolatile(conjunct) ? fixed : movable).add(conjunct);
        }
        return Nodes.filter(Nodes.filter(input, movable), fixed);
    }

    private RelNode innerJoin(Rel.Join join) {
        List<RelNode> inputs = new ArrayList<>();
        List<Expr> conjuncts = new ArrayList<>();
        flatten(join, 0, inputs, conjuncts);
        List<Expr> volatiles = conjuncts.stream().filter(Exprs::isVolatile).toList();
        conjuncts.removeAll(volatiles);
        return Nodes.filter(MultiJoin.of(inputs, conjuncts), volatiles);
    }

    /// Adds the inputs and conjuncts of an inner join, and returns the slot after its last column.
    private int flatten(Rel.Join join, int firstSlot, List<RelNode> inputs, List<Expr> conjuncts) {
        int end = firstSlot;
        for (Rel side : join.inputs()) {
            if (side instanceof Rel.Join nested
                    && nested.kind() == JoinKind.INNER
                    && !closes(join, side)) {
                end = flatten(nested, end, inputs, conjuncts);
            } else {
                inputs.add(side(join, side));
                end += Nodes.width(inputs.getLast());
            }
        }
        for (Expr conjunct : Exprs.conjuncts(join.condition())) {
            conjuncts.add(Exprs.shift(conjunct, firstSlot));
        }
        return end;
    }

    private RelNode side(Rel.Join join, Rel side) {
        return closes(join, side) ? MultiJoin.closed(convert(side)) : convert(side);
    }

    /// Returns whether `join_collapse_limit` keeps the joins within one side of a join together.
    private boolean closes(Rel.Join join, Rel side) {
        return options.joinCollapseLimit() < PlanSettings.NO_COLLAPSE_LIMIT
                && exceedsLimit(join, members(join.left()) + members(join.right()))
                && members(side) > 1;
    }

    /// Counts the relations that could be ordered together, as PostgreSQL does.
    private int members(Rel rel) {
        return switch (rel) {
            case Rel.Join join -> {
                int both = members(join.left()) + members(join.right());
                yield exceedsLimit(join, both) ? 2 : both;
            }
            case Rel.Project _, Rel.Filter _ -> members(rel.inputs().getFirst());
            default -> 1;
        };
    }

    private boolean exceedsLimit(Rel.Join join, int members) {
        return join.isExplicit() && members > options.joinCollapseLimit();
    }

    /// Joins a limit with the sort below it, if only projections without volatile functions lie between.
    private RelNode limit(Rel.Limit limit, Rel input) {
        Rel below = input;
        while (below instanceof Rel.Project project
                && project.expressions().stream().noneMatch(Exprs::isVolatile)) {
            below = project.input();
        }
        if (!(below instanceof Rel.Sort sort)) {
            return Nodes.sort(
                    convert(input), new SortSpec(List.of(), limit.limit(), limit.offset()));
        }
        return input instanceof Rel.Project project
                ? Nodes.project(limit(limit, project.input()), project.expressions())
                : Nodes.sort(
                        convert(sort.input()),
                        new SortSpec(sort.keys(), limit.limit(), limit.offset()));
    }

    private RelNode setOperation(Rel.SetOperation operation) {
        List<RelNode> inputs = List.of(convert(operation.left()), convert(operation.right()));
        return switch (operation.kind()) {
            case UNION -> LogicalUnion.create(inputs, operation.all());
            case INTERSECT -> LogicalIntersect.create(inputs, operation.all());
            case EXCEPT -> LogicalMinus.create(inputs, operation.all());
        };
    }
}

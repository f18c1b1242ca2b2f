package io.quorate.sql.optimize.rel;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.algebra.Rel.JoinKind;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.optimize.cost.CostModel;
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

    public ToCalcite(RelOptCluster cluster, Statistics statistics) {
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
                            convert(join.left()),
                            convert(join.right()),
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
                read,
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

    /// Returns the slot after the relation's last column.
    private int flatten(Rel rel, int firstSlot, List<RelNode> inputs, List<Expr> conjuncts) {
        if (!(rel instanceof Rel.Join join) || join.kind() != JoinKind.INNER) {
            inputs.add(convert(rel));
            return firstSlot + Nodes.width(inputs.getLast());
        }
        int middle = flatten(join.left(), firstSlot, inputs, conjuncts);
        int end = flatten(join.right(), middle, inputs, conjuncts);
        for (Expr conjunct : Exprs.conjuncts(join.condition())) {
            conjuncts.add(Exprs.shift(conjunct, firstSlot));
        }
        return end;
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

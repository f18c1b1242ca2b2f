package io.quorate.sql.optimize.rewrite;

import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Expr.Subquery;
import io.quorate.sql.algebra.Expr.SubqueryKind;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.algebra.Rel.JoinKind;
import io.quorate.sql.algebra.Rels;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.optimize.normalize.ConstantFolding;
import io.quorate.sql.optimize.normalize.EmptyJoins;
import io.quorate.sql.optimize.rel.AlgebraRel;
import io.quorate.sql.optimize.rel.LogicalScan;
import io.quorate.sql.optimize.rel.NodeRule;
import io.quorate.sql.optimize.rel.Nodes;
import io.quorate.sql.plan.GroupedPlan;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.value.Datums;
import java.util.ArrayList;
import java.util.List;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.logical.LogicalFilter;
import org.jspecify.annotations.Nullable;

/// Turns the conjuncts `EXISTS (…)`, `NOT EXISTS (…)` and `x IN (…)` into semi-joins and anti-joins. NOT IN
/// stays a hashed subquery, because a NULL makes it differ from an anti-join.
final class SubqueryToJoinRule extends NodeRule<LogicalFilter> {
    private final Decorrelation decorrelation;

    SubqueryToJoinRule(Decorrelation decorrelation) {
        super(LogicalFilter.class);
        this.decorrelation = decorrelation;
    }

    @Override
    protected List<RelNode> apply(LogicalFilter filter) {
        RelNode input = filter.getInput();
        List<Expr> kept = new ArrayList<>();
        boolean changed = false;
        for (Expr written : Nodes.conjuncts(filter)) {
            Expr conjunct = asKeyLookup(Nodes.logical(filter.getInput()), written);
            RelNode joined = Nodes.width(input) == 0 ? null : join(input, conjunct);
            if (joined == null) {
                kept.add(conjunct);
                changed |= conjunct != written;
            } else {
                input = joined;
                changed = true;
            }
        }
        return changed ? List.of(Nodes.filter(input, kept)) : List.of();
    }

    private @Nullable RelNode join(RelNode input, Expr conjunct) {
        boolean negated = conjunct instanceof Expr.Not;
        if (!((negated ? conjunct.children().getFirst() : conjunct) instanceof Subquery subquery)
                || !isJoin(subquery, negated)
                || (subquery.kind() == SubqueryKind.EXISTS && readsMatches(input))) {
            return null;
        }
        Decorrelation.Parts parts =
                decorrelation.split(
                        subquery.initPlan() == 0 ? subquery.query() : runningOnce(subquery),
                        subquery.arguments(),
                        Nodes.width(input));
        if (parts == null) {
            return null;
        }
        List<Expr> conjuncts = new ArrayList<>();
        for (Callee comparison : subquery.comparisons()) {
            int i = conjuncts.size();
            conjuncts.add(
                    ConstantFolding.fold(
                            new Expr.Call(
                                    comparison,
                                    List.of(subquery.left().get(i), parts.outputs().get(i)))));
        }
        conjuncts.addAll(parts.conjuncts());
        if (EmptyJoins.neverMatches(parts.relation(), Exprs.and(conjuncts))) {
            return negated
                    ? input
                    : Nodes.algebra(input.getCluster(), Nodes.placeholder(input), List.of());
        }
        return decorrelation.join(
                negated ? JoinKind.ANTI : JoinKind.SEMI, input, parts.relation(), conjuncts);
    }

    /// Whether it reads the matches of a [GroupedQuery]. A join would read its other side again for
    /// each key, whereas a subquery can run once for all of them.
    private static boolean readsMatches(RelNode input) {
        return Nodes.logical(input) instanceof AlgebraRel rel
                && rel.operator() instanceof Rel.CommonScan scan
                && scan.id() == GroupedPlan.MATCHES;
    }

    /// An uncorrelated EXISTS runs only once as it is.
    private static boolean isJoin(Subquery subquery, boolean negated) {
        return switch (subquery.kind()) {
                    case EXISTS -> !subquery.arguments().isEmpty();
                    case ANY ->
                            !negated
                                    && subquery.comparisons().stream()
                                            .allMatch(each -> each.isOperator("="));
                    case SCALAR, ALL, ARRAY -> false;
                }
                && (!Exprs.hasSideEffects(subquery) || canRunOnce(subquery));
    }

    private static boolean canRunOnce(Subquery in) {
        return in.initPlan() != 0
                && in.left().stream().noneMatch(Exprs::hasSideEffects)
                && in.comparisons().stream()
                        .allMatch(each ->
                                Datums.commonHashType(
                                                each.argumentTypes().getFirst(),
                                                each.argumentTypes().getLast())
                                        != null)
                && Rels.outerTables(in.query()).isEmpty();
    }

    /// A query with side effects as a relation that a join may read again or in part. As a WITH query it runs once for
    /// the statement, and the grouping reads it to its end.
    private static Rel runningOnce(Subquery in) {
        // The ids of the statement's own WITH queries are not negative.
        Rel.CommonTable table = new Rel.CommonTable(-in.initPlan(), "subquery", in.query());
        List<Expr> columns = new ArrayList<>();
        in.query().types().forEach(type -> columns.add(new Expr.ColumnRef(columns.size(), type)));
        Rel rows = new Rel.CommonScan(table.id(), table.name(), in.query().types());
        return new Rel.With(List.of(table), new Rel.Aggregate(rows, columns, List.of()));
    }

    /// `key IN (SELECT … LIMIT n FOR UPDATE)` as `key = ANY (ARRAY(SELECT …))`. Unlike a join it always finds the rows by
    /// their primary key, also in a queue that was empty at ANALYZE.
    private static Expr asKeyLookup(RelNode input, Expr conjunct) {
        if (!(conjunct instanceof Subquery in)
                || in.kind() != SubqueryKind.ANY
                || in.initPlan() == 0
                || in.left().size() != 1
                || !in.comparisons().getFirst().isOperator("=")
                || !leadsPrimaryKey(input, in.left().getFirst())) {
            return conjunct;
        }
        SqlType element = in.query().types().getFirst().withTypmod(-1);
        SqlType array = element.isArray() ? null : SqlType.arrayOf(element);
        return array == null
                ? conjunct
                : new Expr.QuantifiedArray(
                        in.comparisons().getFirst(),
                        false,
                        in.left().getFirst(),
                        new Subquery(
                                SubqueryKind.ARRAY,
                                in.query(),
                                List.of(),
                                List.of(),
                                List.of(),
                                array,
                                in.initPlan()));
    }

    private static boolean leadsPrimaryKey(RelNode input, Expr expr) {
        TableDescriptor table = input instanceof LogicalScan scan ? scan.read().table() : null;
        return table != null
                && !table.hasHiddenRowId()
                && expr instanceof Expr.ColumnRef column
                && column.slot() == table.positionsOf(table.primary())[0];
    }
}

package io.quorate.sql.optimize.rewrite;

import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Expr.Subquery;
import io.quorate.sql.algebra.Expr.SubqueryKind;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel.JoinKind;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.optimize.normalize.ConstantFolding;
import io.quorate.sql.optimize.normalize.EmptyJoins;
import io.quorate.sql.optimize.rel.LogicalScan;
import io.quorate.sql.optimize.rel.NodeRule;
import io.quorate.sql.optimize.rel.Nodes;
import io.quorate.sql.type.SqlType;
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
        for (Expr conjunct : Nodes.conjuncts(filter)) {
            RelNode joined = Nodes.width(input) == 0 ? null : join(input, conjunct);
            if (joined == null) {
                kept.add(asKeyLookup(Nodes.logical(filter.getInput()), conjunct));
                changed |= kept.getLast() != conjunct;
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
                || !isJoin(subquery, negated)) {
            return null;
        }
        Decorrelation.Parts parts =
                decorrelation.split(subquery.query(), subquery.arguments(), Nodes.width(input));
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
                && !Exprs.hasSideEffects(subquery);
    }

    /// `key IN (SELECT … LIMIT n FOR UPDATE)` cannot become a join, which might run the query again or in part.
    /// As `key = ANY (ARRAY(SELECT …))` it runs once and the rows are found by their primary key.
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

package io.quorate.sql.optimize.rewrite;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.algebra.Rel.JoinKind;
import io.quorate.sql.algebra.Rels;
import io.quorate.sql.optimize.normalize.QueryNormalizer;
import io.quorate.sql.optimize.option.PlannerRule;
import io.quorate.sql.optimize.range.Slots;
import io.quorate.sql.optimize.rel.Nodes;
import io.quorate.sql.optimize.rel.ToCalcite;
import io.quorate.sql.optimize.statistics.Statistics;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.apache.calcite.rel.RelNode;
import org.jspecify.annotations.Nullable;

/// Takes apart subqueries that refer to the outer row only in their WHERE clause and select list. Such a
/// subquery is a join, and a lookup join runs it row by row again where that is cheaper.
final class Decorrelation {
    /// A subquery as an uncorrelated relation. The expressions read the outer row followed by its row.
    record Parts(Rel relation, List<Expr> conjuncts, List<Expr> outputs) {}

    private final Statistics statistics;
    private final Set<PlannerRule> rules;

    Decorrelation(Statistics statistics, Set<PlannerRule> rules) {
        this.statistics = statistics;
        this.rules = rules;
    }

    /// Null if the query is correlated in another way.
    ///
    /// @param arguments the values of its correlated references, over the outer row
    @Nullable Parts split(Rel query, List<Expr> arguments, int outerWidth) {
        Rel rel = QueryNormalizer.apply(query, rules);
        List<Expr> outputs = new ArrayList<>();
        for (SqlType type : rel.types()) {
            outputs.add(new Expr.ColumnRef(outputs.size(), type));
        }
        while (rel instanceof Rel.Project project) {
            outputs.replaceAll(output -> Exprs.replaceColumns(output, project.expressions()));
            rel = project.input();
        }
        List<Expr> conjuncts = new ArrayList<>();
        while (rel instanceof Rel.Filter filter) {
            conjuncts.addAll(0, Exprs.conjuncts(filter.condition()));
            rel = filter.input();
        }
        if (Rels.isCorrelated(rel)) {
            return null;
        }
        UnaryOperator<Expr> joined = expr -> joined(expr, arguments, outerWidth);
        conjuncts.replaceAll(joined);
        outputs.replaceAll(joined);
        return new Parts(rel, conjuncts, outputs);
    }

    /// Conjuncts on the subquery alone filter its relation, where subqueries in them can be removed in turn.
    RelNode join(JoinKind kind, RelNode outer, Rel relation, List<Expr> conjuncts) {
        int width = Nodes.width(outer);
        List<Expr> own = new ArrayList<>();
        List<Expr> shared = new ArrayList<>();
        for (Expr conjunct : conjuncts) {
            if (Slots.isOn(conjunct, width, Integer.MAX_VALUE)) {
                own.add(Exprs.shift(conjunct, -width));
            } else {
                shared.add(conjunct);
            }
        }
        RelNode inner = new ToCalcite(outer.getCluster(), statistics).convert(relation);
        return Nodes.join(kind, outer, Nodes.filter(inner, own), Exprs.and(shared));
    }

    private static Expr joined(Expr expr, List<Expr> arguments, int outerWidth) {
        return Exprs.rewrite(
                expr,
                each ->
                        switch (each) {
                            case Expr.ColumnRef column ->
                                    new Expr.ColumnRef(column.slot() + outerWidth, column.type());
                            case Expr.Correlated reference -> arguments.get(reference.index());
                            default -> each;
                        });
    }
}

package io.quorate.sql.optimize.rewrite;

import io.quorate.sql.algebra.AggregateCall;
import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Expr.Subquery;
import io.quorate.sql.algebra.Expr.SubqueryKind;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.algebra.Rels;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.value.Datums;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A correlated subquery as one query for all arguments: `(SELECT f(x) FROM t WHERE a = $0)` as
/// `SELECT a, f(x) FROM t GROUP BY a`.
///
/// @param rel gives the keys, then the results of the calls
/// @param keys what the keys are to equal, over the subquery's arguments
/// @param value the subquery's, over the results of the calls and its arguments
public record GroupedQuery(
        Rel.Aggregate rel,
        List<Expr> keys,
        List<SqlType> keyTypes,
        List<AggregateCall> calls,
        Expr value) {

    /// Null for a subquery of another form. Those with queries inside are left alone: each would be planned twice,
    /// and what is inside it again.
    public static @Nullable GroupedQuery of(Subquery subquery) {
        if (subquery.kind() != SubqueryKind.SCALAR
                || subquery.arguments().isEmpty()
                || Rels.isVolatile(subquery.query())) {
            return null;
        }
        Rel rel = subquery.query();
        Expr value = new Expr.ColumnRef(0, rel.types().getFirst());
        while (rel instanceof Rel.Project project) {
            value = Exprs.replaceColumns(value, project.expressions());
            rel = project.input();
        }
        return rel instanceof Rel.Aggregate aggregate
                        && aggregate.groups().isEmpty()
                        && aggregate.sets().isPlain()
                        && !hasQueries(rel)
                        && !Exprs.containsSubquery(value)
                ? of(aggregate, value)
                : null;
    }

    private static boolean hasQueries(Rel rel) {
        boolean[] found = new boolean[1];
        Rels.walk(
                rel,
                each ->
                        found[0] |=
                                Rels.expressions(each).stream().anyMatch(Exprs::containsSubquery));
        return found[0];
    }

    private static @Nullable GroupedQuery of(Rel.Aggregate aggregate, Expr value) {
        List<Expr> own = new ArrayList<>();
        List<Expr> groups = new ArrayList<>();
        List<Expr> keys = new ArrayList<>();
        List<SqlType> keyTypes = new ArrayList<>();
        Rel input = aggregate.input();
        while (input instanceof Rel.Filter filter) {
            for (Expr conjunct : Exprs.conjuncts(filter.condition())) {
                if (!isCorrelated(conjunct)) {
                    own.add(conjunct);
                } else if (!addKey(conjunct, groups, keys, keyTypes)) {
                    return null;
                }
            }
            input = filter.input();
        }
        Rel rows = own.isEmpty() ? input : new Rel.Filter(input, Exprs.and(own));
        Rel.Aggregate grouped = new Rel.Aggregate(rows, groups, aggregate.calls());
        return groups.isEmpty() || Rels.isCorrelated(grouped)
                ? null
                : new GroupedQuery(grouped, keys, keyTypes, aggregate.calls(), value);
    }

    /// Takes an equality between what rows have and what arguments say.
    private static boolean addKey(
            Expr conjunct, List<Expr> groups, List<Expr> keys, List<SqlType> keyTypes) {
        if (!(conjunct instanceof Expr.Call call) || !call.callee().isOperator("=")) {
            return false;
        }
        Callee callee = call.callee();
        SqlType type =
                Datums.commonHashType(callee.argumentTypes().get(0), callee.argumentTypes().get(1));
        boolean isFirst = !isCorrelated(call.children().get(0));
        Expr ofRow = call.children().get(isFirst ? 0 : 1);
        Expr ofArguments = call.children().get(isFirst ? 1 : 0);
        if (type == null || isCorrelated(ofRow) || !Exprs.slots(ofArguments).isEmpty()) {
            return false;
        }
        groups.add(ofRow);
        keys.add(ofArguments);
        keyTypes.add(type);
        return true;
    }

    private static boolean isCorrelated(Expr expr) {
        return Exprs.any(expr, each -> each instanceof Expr.Correlated);
    }
}

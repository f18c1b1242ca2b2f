package io.quorate.sql.bind.scope;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel;
import java.util.ArrayList;
import java.util.List;

/// Expressions whose set-returning calls have become columns of a relation. Calls at the same depth advance
/// together; one that takes the result of another runs for each of its rows.
///
/// @param rel begins with the columns of the input
/// @param expressions over `rel`
public record SetFunctions(Rel rel, List<Expr> expressions) {
    public static boolean occurIn(Expr expr) {
        return Exprs.any(expr, SetFunctions::isSet);
    }

    /// A projection whose expressions may return sets.
    public static Rel project(Rel input, List<Expr> expressions) {
        SetFunctions expanded = expand(input, expressions);
        return new Rel.Project(expanded.rel, expanded.expressions);
    }

    static SetFunctions expand(Rel input, List<Expr> expressions) {
        if (expressions.stream().noneMatch(SetFunctions::occurIn)) {
            return new SetFunctions(input, List.copyOf(expressions));
        }
        List<Expr> columns = new ArrayList<>(BoundRel.references(input));
        List<Expr> above =
                expressions.stream().map(expr -> withoutInnermost(expr, columns)).toList();
        return expand(new Rel.ProjectSet(input, columns), above);
    }

    private static Expr withoutInnermost(Expr expr, List<Expr> columns) {
        List<Expr> children = expr.children();
        if (isSet(expr) && children.stream().noneMatch(SetFunctions::occurIn)) {
            columns.add(expr);
            return new Expr.ColumnRef(columns.size() - 1, expr.type());
        }
        return children.isEmpty()
                ? expr
                : expr.withChildren(
                        children.stream().map(child -> withoutInnermost(child, columns)).toList());
    }

    private static boolean isSet(Expr expr) {
        return expr instanceof Expr.Call call && call.callee().returnsSet();
    }
}

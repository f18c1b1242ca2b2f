package io.quorate.sql.optimize;

import io.quorate.sql.algebra.BoundStatement;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.algebra.Rels;
import org.jspecify.annotations.Nullable;

/// Puts the values of parameters in their place, for a plan that is made for them. Only where rows are
/// looked for: what is computed of them reads the parameters when it runs.
final class ParameterValues {
    private ParameterValues() {}

    /// @param values one per parameter, as in rows
    static BoundStatement put(BoundStatement statement, @Nullable Object[] values) {
        return statement.mapSource(source -> Rels.rewrite(source, rel -> put(rel, values)));
    }

    private static Rel put(Rel rel, @Nullable Object[] values) {
        return rel.mapExpressions(expr -> put(expr, values));
    }

    static Expr put(Expr expr, @Nullable Object[] values) {
        return Exprs.rewrite(
                expr,
                each ->
                        each instanceof Expr.Parameter parameter
                                ? new Expr.Constant(values[parameter.index()], parameter.type())
                                : each);
    }
}

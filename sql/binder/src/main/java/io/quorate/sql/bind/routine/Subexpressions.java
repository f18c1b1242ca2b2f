package io.quorate.sql.bind.routine;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.bind.scope.Place;
import io.quorate.sql.bind.scope.Scope;
import io.quorate.sql.parse.ast.Expression;

/// What binding a call needs of the binder of expressions.
public interface Subexpressions {
    Expr bind(Binding binding, Scope scope, Place place, Expression expression);

    /// A value of the base type as one of the domain or array of a domain with this oid, which is 0 for other types.
    Expr checked(Expr value, long declared);
}

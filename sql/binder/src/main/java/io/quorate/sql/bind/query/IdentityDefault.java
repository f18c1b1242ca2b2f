package io.quorate.sql.bind.query;

import io.quorate.common.check.Check;
import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.Expr;

/// The default of an identity column is stored as a call of `nextval`, but needs no privilege on the sequence.
final class IdentityDefault {
    /// No function has this oid, so the call equals none that a statement writes.
    private static final int OID = -1;

    private IdentityDefault() {}

    static Expr of(Expr stored) {
        if (!(stored instanceof Expr.Call call && call.callee().name().equals("nextval"))) {
            return stored.withChildren(
                    stored.children().stream().map(IdentityDefault::of).toList());
        }
        Callee nextval = call.callee();
        Callee unchecked =
                new Callee(
                        OID,
                        nextval.name(),
                        null,
                        nextval.argumentTypes(),
                        nextval.resultType(),
                        nextval.strict(),
                        false,
                        nextval.volatility(),
                        (context, arguments) ->
                                context.catalog()
                                        .nextIdentityValue(
                                                (Long)
                                                        Check.present(
                                                                arguments[0],
                                                                "an identity has a sequence")));
        return new Expr.Call(unchecked, call.children(), call.type());
    }
}

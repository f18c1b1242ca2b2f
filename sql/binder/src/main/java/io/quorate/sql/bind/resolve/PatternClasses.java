package io.quorate.sql.bind.resolve;

import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.function.SqlOperator;
import io.quorate.sql.function.collation.UnicodePatterns;
import io.quorate.sql.function.resolve.Functions;
import io.quorate.sql.type.SqlType;
import java.util.List;
import java.util.Objects;
import java.util.function.IntUnaryOperator;

/// Switches regular-expression calls between ASCII classes and [UnicodePatterns].
public final class PatternClasses {
    private PatternClasses() {}

    public static boolean usesUnicode(Expr expr) {
        return Exprs.any(
                expr,
                each ->
                        switch (each) {
                            case Expr.Call call -> UnicodePatterns.isVariant(call.callee().oid());
                            case Expr.QuantifiedArray any ->
                                    UnicodePatterns.isVariant(any.operator().oid());
                            default -> false;
                        });
    }

    /// An index expression as it was computed before cluster version 4.
    public static Expr ascii(Expr expr, Functions functions) {
        return Exprs.rewrite(
                expr,
                each ->
                        switch (each) {
                            case Expr.Call call
                                    when UnicodePatterns.isVariant(call.callee().oid()) ->
                                    new Expr.Call(
                                            rebound(
                                                    call.callee(),
                                                    UnicodePatterns::originalOid,
                                                    functions),
                                            call.children(),
                                            call.type());
                            case Expr.QuantifiedArray any
                                    when UnicodePatterns.isVariant(any.operator().oid()) ->
                                    new Expr.QuantifiedArray(
                                            rebound(
                                                    any.operator(),
                                                    UnicodePatterns::originalOid,
                                                    functions),
                                            any.all(),
                                            any.left(),
                                            any.array());
                            default -> each;
                        });
    }

    /// The function or operator with the mapped oid, for the same types.
    static Callee rebound(Callee callee, IntUnaryOperator mapping, Functions functions) {
        SqlOperator operator = callee.operator();
        int oid = mapping.applyAsInt(operator == null ? callee.oid() : operator.oid());
        List<SqlType> types = callee.argumentTypes();
        return operator == null
                ? Callee.of(
                        Objects.requireNonNull(functions.bound(oid, types, callee.resultType())))
                : Callee.of(
                        Objects.requireNonNull(
                                functions.operators().bound(oid, types, callee.resultType())));
    }
}

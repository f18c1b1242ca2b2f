package io.quorate.sql.algebra;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.sql.function.ResolvedFunction;
import io.quorate.sql.function.SqlFunction;
import io.quorate.sql.function.collation.CollationFunction;
import io.quorate.sql.function.resolve.Calls;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.collation.Collation;
import io.quorate.sql.type.collation.CollationKeys;
import io.quorate.sql.type.collation.IcuLocale;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Makes and recognizes the calls of [CollationFunction]. The binder replaces each comparison and sort under an ICU
/// collation by one of keys, so a bound statement has no collations, and every operator compares by type alone.
public final class CollatedExprs {
    private CollatedExprs() {}

    /// A call of [CollationFunction#KEY].
    public record Key(Expr value, String locale) {}

    /// @param value a string, or an array of strings
    public static Expr key(Expr value, IcuLocale locale) {
        return call(CollationFunction.KEY, value, locale, SqlType.BYTEA);
    }

    /// A key from which [#valueOf] returns the value as it is spelled.
    public static Expr reversibleKey(Expr value, IcuLocale locale) {
        return CollationKeys.losesSpelling(CollationFunction.scalar(value.type()))
                ? call(CollationFunction.SPELLED_KEY, value, locale, SqlType.BYTEA)
                : key(value, locale);
    }

    /// @param locales for each field; null where it has none
    public static Expr recordKey(Expr record, List<@Nullable IcuLocale> locales) {
        @Nullable Object[] names = new Object[locales.size()];
        for (int i = 0; i < names.length; i++) {
            IcuLocale locale = locales.get(i);
            names[i] = locale == null ? null : locale.name();
        }
        return call(
                CollationFunction.RECORD_KEY,
                List.of(
                        record,
                        new Expr.Constant(SqlArray.of(SqlType.TEXT, names), SqlType.TEXT_ARRAY),
                        text(IcuLocale.VERSION)),
                SqlType.RECORD);
    }

    public static Expr valueOf(Expr key, SqlType type) {
        return key instanceof Expr.Constant(ByteSlice bytes, _)
                ? new Expr.Constant(CollationKeys.value(bytes), type)
                : call(CollationFunction.VALUE, List.of(key), type);
    }

    /// @param mapping UPPER, LOWER or INITCAP
    public static Expr caseMapped(CollationFunction mapping, Expr value, IcuLocale locale) {
        return call(mapping, value, locale, SqlType.TEXT);
    }

    /// Null for any other expression.
    public static @Nullable Key asKey(Expr expr) {
        return functionOf(expr) == CollationFunction.KEY
                        && expr.children().get(1) instanceof Expr.Constant(String locale, _)
                ? new Key(expr.children().getFirst(), locale)
                : null;
    }

    /// The value of a key, or else the expression itself. Both are NULL, and equal, for the same rows.
    public static Expr withoutKey(Expr expr) {
        Key key = asKey(expr);
        return key == null ? expr : key.value();
    }

    /// Null unless the expression is a call of one.
    public static @Nullable CollationFunction functionOf(Expr expr) {
        return expr instanceof Expr.Call call ? CollationFunction.byOid(call.callee().oid()) : null;
    }

    /// Whether its value may change with the version of ICU.
    public static boolean usesIcu(Expr expr) {
        return Exprs.any(
                expr,
                each ->
                        functionOf(each) != null
                                || (each instanceof Expr.Call call
                                        && Collation.localeOf(call.callee().collation()) != null));
    }

    private static Expr call(
            CollationFunction function, Expr value, IcuLocale locale, SqlType scalarResult) {
        return call(
                function,
                List.of(value, text(locale.name()), text(IcuLocale.VERSION)),
                CollationFunction.shapedLike(value.type(), scalarResult));
    }

    private static Expr call(CollationFunction function, List<Expr> arguments, SqlType result) {
        List<SqlType> types = arguments.stream().map(each -> each.type().withTypmod(-1)).toList();
        SqlFunction declared = function.declared(types, result);
        return new Expr.Call(
                Callee.of(
                        new ResolvedFunction(
                                declared,
                                types,
                                result,
                                Calls.implementation(declared, types, result, false))),
                arguments);
    }

    private static Expr text(String value) {
        return new Expr.Constant(value, SqlType.TEXT);
    }
}

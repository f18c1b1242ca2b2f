package io.quorate.sql.algebra;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.sql.function.ResolvedFunction;
import io.quorate.sql.function.SqlFunction;
import io.quorate.sql.function.collation.CollationFunction;
import io.quorate.sql.function.resolve.Calls;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.collation.Collation;
import io.quorate.sql.type.collation.CollationKeys;
import io.quorate.sql.type.collation.IcuLocale;
import io.quorate.sql.type.collation.ValueLocales;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Makes and recognizes the calls of [CollationFunction]. The binder replaces each comparison and sort under an ICU
/// collation by one of keys, so a bound statement has no collations, and every operator compares by type alone.
public final class CollatedExprs {
    private CollatedExprs() {}

    /// A call of [CollationFunction#KEY] or [CollationFunction#SORT_KEY].
    ///
    /// @param locale [encoded][IcuLocale#encoded]
    public record Key(Expr value, String locale) {}

    /// @param value a string, or an array of strings
    public static Expr key(Expr value, IcuLocale locale) {
        return call(
                locale.isDeterministic() ? CollationFunction.KEY : CollationFunction.SORT_KEY,
                value,
                locale,
                SqlType.BYTEA);
    }

    /// The key of a value of any type; the value itself if there are no locales.
    public static Expr key(Expr value, ValueLocales locales) {
        IcuLocale locale = locales.locale();
        if (locales.isEmpty()) {
            return value;
        }
        return locale != null && Collation.appliesTo(value.type())
                ? key(value, locale)
                : deep(
                        CollationFunction.DEEP_KEY,
                        value,
                        locales,
                        ValueLocales.keyType(value.type()));
    }

    /// A key from which [#valueOf] returns the value as it is spelled.
    public static Expr reversibleKey(Expr value, ValueLocales locales) {
        IcuLocale locale = locales.locale();
        SqlType type = value.type();
        if (locale != null && Collation.appliesTo(type)) {
            if (locale.isDeterministic()
                    && !CollationKeys.losesSpelling(CollationFunction.scalar(type))) {
                return key(value, locale);
            }
            if (!type.isArray()) {
                return call(CollationFunction.SPELLED_KEY, value, locale, SqlType.BYTEA);
            }
        }
        return deep(CollationFunction.KEYED_VALUE, value, locales, SqlType.RECORD);
    }

    private static Expr deep(
            CollationFunction function, Expr value, ValueLocales locales, SqlType result) {
        return call(
                function,
                List.of(
                        value,
                        new Expr.Constant(locales.encoded(), SqlType.BYTEA),
                        text(IcuLocale.VERSION)),
                result);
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
        return as(CollationFunction.KEY, expr);
    }

    /// Null unless it is the key of a string under a nondeterministic collation.
    public static @Nullable Key asSortKey(Expr expr) {
        return as(CollationFunction.SORT_KEY, expr);
    }

    /// Whether the first is a key that may be equal where the value differs.
    public static boolean isKeyOf(Expr key, Expr value) {
        CollationFunction function = functionOf(key);
        return (function == CollationFunction.SORT_KEY || function == CollationFunction.DEEP_KEY)
                && key.children().getFirst().equals(value);
    }

    /// The argument of `lower` under a locale with the root's case mapping; null for any other expression.
    public static @Nullable Expr lowerCased(Expr expr) {
        Key call = as(CollationFunction.LOWER, expr);
        return call == null || IcuLocale.decode(call.locale()).hasOwnCaseMapping()
                ? null
                : call.value();
    }

    private static @Nullable Key as(CollationFunction function, Expr expr) {
        return functionOf(expr) == function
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
    ///
    /// @param ofDatabase the default locale, which any routine may use; null for none
    public static boolean usesIcu(Expr expr, @Nullable IcuLocale ofDatabase) {
        return (ofDatabase != null && Exprs.callsRoutine(expr))
                || Exprs.any(
                        expr,
                        each ->
                                functionOf(each) != null
                                        || (each instanceof Expr.Call call
                                                && Collation.localeOf(call.callee().collation())
                                                        != null));
    }

    private static Expr call(
            CollationFunction function, Expr value, IcuLocale locale, SqlType scalarResult) {
        return call(
                function,
                List.of(value, text(locale.encoded()), text(IcuLocale.VERSION)),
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

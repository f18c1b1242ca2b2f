package io.quorate.sql.bind.resolve;

import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.CollatedExprs;
import io.quorate.sql.algebra.DeclaredType;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.bind.resolve.ComparedLocales.Side;
import io.quorate.sql.bind.scope.BindContext;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.bind.scope.Errors;
import io.quorate.sql.function.Implementation;
import io.quorate.sql.function.ResolvedFunction;
import io.quorate.sql.function.Signature;
import io.quorate.sql.function.SqlFunction;
import io.quorate.sql.function.SqlOperator;
import io.quorate.sql.function.collation.CollationFunction;
import io.quorate.sql.function.collation.UnicodePatterns;
import io.quorate.sql.function.resolve.Calls;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.stored.CollationNames;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.collation.Collation;
import io.quorate.sql.type.collation.CollationKeys;
import io.quorate.sql.type.collation.Derivation;
import io.quorate.sql.type.collation.IcuLocale;
import io.quorate.sql.type.collation.ValueLocales;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Rewrites the calls of built-in functions that depend on a collation.
public record CollatedCalls(Binding binding) {
    /// The functions behind the operators of strings, arrays, rows and `jsonb`.
    private static final Pattern OF_OPERATOR =
            Pattern.compile(
                    "(?:text|name|bpchar|citext|array|record|jsonb)?_?(\\w+?)(?:text|name)?");

    private static final Map<String, String> SYMBOLS =
            Map.ofEntries(
                    Map.entry("eq", "="),
                    Map.entry("ne", "<>"),
                    Map.entry("lt", "<"),
                    Map.entry("le", "<="),
                    Map.entry("gt", ">"),
                    Map.entry("ge", ">="),
                    Map.entry("like", "~~"),
                    Map.entry("nlike", "!~~"),
                    Map.entry("notlike", "!~~"),
                    Map.entry("iclike", "~~*"),
                    Map.entry("icnlike", "!~~*"),
                    Map.entry("contains", "@>"),
                    Map.entry("contained", "<@"),
                    Map.entry("overlap", "&&"));

    private static final Pattern EXTREME =
            Pattern.compile("(text|bpchar|citext|array)_(larger|smaller)");

    /// The built-in operator that a callee is or implements; empty for none.
    static String symbolOf(Callee callee) {
        SqlOperator operator = callee.operator();
        if (callee.isUserDefined()) {
            return "";
        }
        if (operator != null && operator.oid() < SqlType.FIRST_USER_OID) {
            return operator.symbol();
        }
        Matcher name = OF_OPERATOR.matcher(callee.name());
        return name.matches() ? SYMBOLS.getOrDefault(name.group(1), "") : "";
    }

    Expr lowered(Expression.FunctionCall written, Expr.Call call) {
        String name = call.callee().name();
        // An inlined function has become some other call.
        if (!name.equals(written.name().last())
                || !(binding.functions().byOid(call.callee().oid()) instanceof SqlFunction function)
                || call.children().isEmpty()
                || written.arguments().isEmpty()) {
            return call;
        }
        int position = written.position();
        Expr first = call.children().getFirst();
        DeclaredType declared =
                binding.declaredType(written.arguments().getFirst().value())
                        .withCollation(new Derivations(binding).input(written));
        List<Side> sides = List.of(Side.of(first, declared));
        CollatedComparisons comparisons = new CollatedComparisons(binding, position);
        ComparedLocales locales = new ComparedLocales(binding);
        if (name.contains("regex")
                || (call.children().size() > 1 && UnicodePatterns.hasVariant(function))) {
            comparisons.requireDeterministic(sides, "regular expressions");
        }
        if (EXTREME.matcher(name).matches()) {
            return strictExtreme(call, locales.ofOrder(sides, position), position);
        }
        return switch (name) {
            case "upper" -> caseMapped(CollationFunction.UPPER, declared, call, position);
            case "lower" -> caseMapped(CollationFunction.LOWER, declared, call, position);
            case "initcap" -> caseMapped(CollationFunction.INITCAP, declared, call, position);
            case "pg_collation_for" ->
                    Collation.appliesTo(first.type())
                            ? collationFor(
                                    binding.declaredType(written.arguments().getFirst().value())
                                            .collation(),
                                    call)
                            : call;
            case "width_bucket" -> overKeys(call, locales.ofOrder(sides, position));
            case "array_sort" -> sortedByKeys(call, locales.ofOrder(sides, position), position);
            case "jsonb_cmp" -> overJsonKeys(call, locales.ofOrder(sides, position));
            case "array_position", "array_positions" ->
                    overKeys(call, locales.ofEquality(sides, position));
            case "strpos",
                    "position",
                    "replace",
                    "split_part",
                    "starts_with",
                    "string_to_array",
                    "string_to_table" -> {
                comparisons.requireDeterministic(sides, "substring searches");
                yield call;
            }
            case "array_remove", "array_replace" -> {
                comparisons.requireDeterministic(sides, name);
                yield call;
            }
            default -> comparisons.operator(call, declared, declared);
        };
    }

    /// A polymorphic function over the keys of its first two arguments.
    private Expr overKeys(Expr.Call call, ValueLocales locales) {
        if (locales.isEmpty()) {
            return call;
        }
        List<Expr> arguments = new ArrayList<>(call.children());
        arguments.subList(0, 2).replaceAll(value -> CollatedExprs.key(value, locales));
        ResolvedFunction function =
                binding.functions()
                        .bound(
                                call.callee().oid(),
                                arguments.stream().map(Expr::type).toList(),
                                call.type());
        return new Expr.Call(Callee.of(Objects.requireNonNull(function)), arguments);
    }

    /// `array_sort` over keys from which the strings can be read back.
    private Expr sortedByKeys(Expr.Call call, ValueLocales locales, int position) {
        if (locales.isEmpty()) {
            return call;
        }
        if (!Collation.appliesTo(call.type())) {
            throw Errors.unsupported("array_sort of rows or jsonb with an ICU collation", position);
        }
        Expr[] arguments = call.children().toArray(Expr[]::new);
        arguments[0] = CollatedExprs.reversibleKey(arguments[0], locales);
        return CollatedExprs.valueOf(builtIn("array_sort", arguments), call.type());
    }

    /// `jsonb_cmp` over documents that are the hexadecimal digits of the keys.
    private Expr overJsonKeys(Expr.Call call, ValueLocales locales) {
        return locales.isEmpty()
                ? call
                : call.withChildren(
                        call.children().stream()
                                .map(each ->
                                        builtIn(
                                                "to_jsonb",
                                                builtIn(
                                                        "encode",
                                                        CollatedExprs.key(each, locales),
                                                        new Expr.Constant("hex", SqlType.TEXT))))
                                .toList());
    }

    private Expr builtIn(String name, Expr... arguments) {
        return new Expr.Call(
                Callee.of(
                        (ResolvedFunction)
                                binding.functions()
                                        .resolve(
                                                name,
                                                Stream.of(arguments).map(Expr::type).toList())),
                List.of(arguments));
    }

    /// GREATEST or LEAST.
    static Expr extreme(Expr.Extreme extreme, ValueLocales locales) {
        if (locales.isEmpty()) {
            return extreme;
        }
        List<Expr> keys =
                extreme.children().stream()
                        .map(each -> CollatedExprs.reversibleKey(each, locales))
                        .toList();
        return CollatedExprs.valueOf(
                new Expr.Extreme(extreme.greatest(), keys, keys.getFirst().type()), extreme.type());
    }

    private static Expr strictExtreme(Expr.Call call, ValueLocales locales, int position) {
        String name = call.callee().name();
        if (locales.isEmpty()) {
            return call;
        }
        if (Exprs.isVolatile(call)) {
            throw Errors.unsupported(name + " of volatile values with an ICU collation", position);
        }
        Expr hasNull =
                new Expr.Or(
                        call.children().stream()
                                .<Expr>map(each -> new Expr.IsNull(each, false))
                                .toList());
        return new Expr.Case(
                List.of(
                        hasNull,
                        Expr.Constant.nullOf(call.type()),
                        extreme(
                                new Expr.Extreme(
                                        name.endsWith("larger"), call.children(), call.type()),
                                locales)),
                call.type());
    }

    /// A built-in function as a step of a user's aggregate.
    public Implementation step(SqlFunction function, Signature signature) {
        SqlType type = signature.resultType();
        IcuLocale locale = new Derivations(binding).localeOf(signature.collation());
        if (locale == null
                || !Collation.appliesTo(type)
                || !EXTREME.matcher(function.name()).matches()) {
            return Calls.implementation(function, signature.argumentTypes(), type, false);
        }
        int sign = function.name().endsWith("larger") ? 1 : -1;
        return (_, arguments) -> {
            Object left = arguments[0];
            Object right = arguments[1];
            if (left == null || right == null) {
                return null;
            }
            return sign * CollationKeys.compare(type, locale, left, right) > 0 ? left : right;
        };
    }

    private Expr caseMapped(
            CollationFunction mapping, DeclaredType declared, Expr.Call call, int position) {
        Expr value = call.children().getFirst();
        if (!Collation.appliesTo(value.type())) {
            return call;
        }
        IcuLocale locale =
                new Derivations(binding)
                        .locale(
                                declared.collation(),
                                call.callee().name() + "() function",
                                position);
        return locale == null
                        || (mapping == CollationFunction.INITCAP && locale.hasSimpleCaseMapping())
                ? call
                : CollatedExprs.caseMapped(mapping, value, locale);
    }

    private Expr collationFor(Derivation derivation, Expr.Call call) {
        Collation collation = derivation.collation();
        if (derivation.isDetermined() && collation == null) {
            return call;
        }
        BindContext context = binding.context();
        String name =
                derivation.isDetermined() && collation != null
                        ? CollationNames.quoted(collation, context.schema(), context.searchPath())
                        : null;
        // The operand stays, for its sets and side effects.
        Expr value = call.children().getFirst();
        Callee written = call.callee();
        Callee known =
                new Callee(
                        written.oid(),
                        written.name(),
                        null,
                        List.of(value.type(), SqlType.TEXT),
                        SqlType.TEXT,
                        false,
                        false,
                        written.volatility(),
                        (_, arguments) -> arguments[1]);
        return new Expr.Call(known, List.of(value, new Expr.Constant(name, SqlType.TEXT)));
    }
}

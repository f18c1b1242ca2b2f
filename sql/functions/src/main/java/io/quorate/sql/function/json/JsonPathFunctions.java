package io.quorate.sql.function.json;

import static io.quorate.sql.function.json.JsonFunctions.jsonAt;
import static io.quorate.sql.function.registry.Args.booleanAt;
import static io.quorate.sql.function.registry.Args.present;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.function.CallContext;
import io.quorate.sql.function.Implementation;
import io.quorate.sql.function.registry.Registry;
import io.quorate.sql.json.Json;
import io.quorate.sql.json.path.JsonPath;
import io.quorate.sql.pattern.ParsedDateTime;
import io.quorate.sql.regex.CharClasses;
import io.quorate.sql.type.numeric.Numeric;
import java.math.BigDecimal;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// `jsonb_path_query` and its kin.
public final class JsonPathFunctions {
    private JsonPathFunctions() {}

    public static void register(Registry registry) {
        register(registry, "", _ -> null);
        register(
                registry,
                "_tz",
                c -> new ParsedDateTime.LocalZone(c.format().zone(), c.transactionMicros()));
        function(registry, "jsonb_path_exists_opr", (c, a) -> exists(a, null, null, true));
        function(
                registry,
                "jsonb_path_match_opr",
                (c, a) -> condition(items(a, null, null, true), true));
    }

    private static void register(
            Registry registry,
            String suffix,
            Function<CallContext, ParsedDateTime.@Nullable LocalZone> zone) {
        function(
                registry,
                "jsonb_path_query" + suffix,
                (c, a) -> items(a, zone.apply(c)).iterator());
        function(
                registry,
                "jsonb_path_query_array" + suffix,
                (c, a) -> Json.of(items(a, zone.apply(c))));
        function(
                registry,
                "jsonb_path_query_first" + suffix,
                (c, a) -> items(a, zone.apply(c)).stream().findFirst().orElse(null));
        function(
                registry,
                "jsonb_path_exists" + suffix,
                (c, a) -> exists(a, jsonAt(a, 2), zone.apply(c), booleanAt(a, 3)));
        function(
                registry,
                "jsonb_path_match" + suffix,
                (c, a) -> condition(items(a, zone.apply(c)), booleanAt(a, 3)));
    }

    /// Registers a function whose path gets the character classes of the call.
    private static void function(Registry registry, String name, Implementation body) {
        registry.binding(
                name,
                call -> {
                    CharClasses classes = call.classes();
                    return classes == CharClasses.DEFAULT
                            ? body
                            : (context, given) -> {
                                @Nullable Object[] arguments = given.clone();
                                arguments[1] = pathAt(given).with(classes);
                                return body.call(context, arguments);
                            };
                });
    }

    private static List<Json> items(@Nullable Object[] a, ParsedDateTime.@Nullable LocalZone zone) {
        return items(a, jsonAt(a, 2), zone, booleanAt(a, 3));
    }

    private static List<Json> items(
            @Nullable Object[] a,
            @Nullable Json variables,
            ParsedDateTime.@Nullable LocalZone zone,
            boolean silent) {
        return pathAt(a).query(jsonAt(a, 0), variables, JsonPathFunctions::compute, zone, silent);
    }

    private static @Nullable Boolean exists(
            @Nullable Object[] a,
            @Nullable Json variables,
            ParsedDateTime.@Nullable LocalZone zone,
            boolean silent) {
        return pathAt(a).exists(jsonAt(a, 0), variables, JsonPathFunctions::compute, zone, silent);
    }

    private static JsonPath pathAt(@Nullable Object[] a) {
        return (JsonPath) present(a, 1);
    }

    private static @Nullable Object condition(List<Json> items, boolean silent) {
        if (items.size() == 1 && items.getFirst() instanceof Json.Bool bool) {
            return bool.value();
        }
        if (silent || items.size() == 1 && items.getFirst() instanceof Json.Null) {
            return null;
        }
        throw new QuorateException(
                ErrorCode.SINGLETON_SQL_JSON_ITEM_REQUIRED, "single boolean result is expected");
    }

    /// By the rules of numeric.
    static BigDecimal compute(char operator, BigDecimal left, BigDecimal right) {
        Numeric a = Numeric.of(left);
        Numeric b = Numeric.of(right);
        Numeric result =
                switch (operator) {
                    case '+' -> a.add(b);
                    case '-' -> a.subtract(b);
                    case '*' -> a.multiply(b);
                    case '/' -> a.divide(b);
                    default -> a.remainder(b);
                };
        return result.toBigDecimal();
    }
}

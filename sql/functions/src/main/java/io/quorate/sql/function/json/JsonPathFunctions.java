package io.quorate.sql.function.json;

import static io.quorate.sql.function.json.JsonFunctions.jsonAt;
import static io.quorate.sql.function.registry.Args.booleanAt;
import static io.quorate.sql.function.registry.Args.present;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.function.registry.Registry;
import io.quorate.sql.json.Json;
import io.quorate.sql.json.path.JsonPath;
import io.quorate.sql.type.numeric.Numeric;
import java.math.BigDecimal;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// `jsonb_path_query` and its kin.
public final class JsonPathFunctions {
    private JsonPathFunctions() {}

    public static void register(Registry registry) {
        // Those for time zones differ in the method datetime() only.
        for (String zoned : new String[] {"", "_tz"}) {
            search(registry, "jsonb_path_query" + zoned, List::iterator);
            search(registry, "jsonb_path_query_array" + zoned, Json::of);
            search(
                    registry,
                    "jsonb_path_query_first" + zoned,
                    items -> items.isEmpty() ? null : items.getFirst());
            registry.function(
                    "jsonb_path_exists" + zoned,
                    (c, a) -> exists(a, jsonAt(a, 2), booleanAt(a, 3)));
            registry.function(
                    "jsonb_path_match" + zoned,
                    (c, a) -> condition(items(a, jsonAt(a, 2), booleanAt(a, 3)), booleanAt(a, 3)));
        }
        registry.function("jsonb_path_exists_opr", (c, a) -> exists(a, null, true));
        registry.function("jsonb_path_match_opr", (c, a) -> condition(items(a, null, true), true));
    }

    private static void search(
            Registry registry, String name, Function<List<Json>, @Nullable Object> answer) {
        registry.function(name, (c, a) -> answer.apply(items(a, jsonAt(a, 2), booleanAt(a, 3))));
    }

    private static List<Json> items(
            @Nullable Object[] a, @Nullable Json variables, boolean silent) {
        return pathAt(a).query(jsonAt(a, 0), variables, JsonPathFunctions::compute, silent);
    }

    private static @Nullable Boolean exists(
            @Nullable Object[] a, @Nullable Json variables, boolean silent) {
        return pathAt(a).exists(jsonAt(a, 0), variables, JsonPathFunctions::compute, silent);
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
    private static BigDecimal compute(char operator, BigDecimal left, BigDecimal right) {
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

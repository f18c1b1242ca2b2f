package io.quorate.sql.function.json;

import static io.quorate.sql.function.registry.Args.arrayAt;
import static io.quorate.sql.function.registry.Args.booleanAt;
import static io.quorate.sql.function.registry.Args.longAt;
import static io.quorate.sql.function.registry.Args.present;
import static io.quorate.sql.function.registry.Args.textAt;

import io.quorate.sql.function.registry.FunctionErrors;
import io.quorate.sql.function.registry.Registry;
import io.quorate.sql.json.Json;
import io.quorate.sql.json.JsonEdits;
import io.quorate.sql.json.JsonFormat;
import io.quorate.sql.json.JsonOrder;
import io.quorate.sql.json.JsonPaths;
import io.quorate.sql.json.JsonSearch;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypedDatum;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// What can be done with values of `jsonb`.
public final class JsonFunctions {
    private JsonFunctions() {}

    public static void register(Registry registry) {
        comparisons(registry);
        access(registry);
        changes(registry);
        sets(registry);
    }

    private static void comparisons(Registry registry) {
        compare(registry, "jsonb_eq", order -> order == 0);
        compare(registry, "jsonb_ne", order -> order != 0);
        compare(registry, "jsonb_lt", order -> order < 0);
        compare(registry, "jsonb_le", order -> order <= 0);
        compare(registry, "jsonb_gt", order -> order > 0);
        compare(registry, "jsonb_ge", order -> order >= 0);
        registry.function(
                "jsonb_cmp",
                (c, a) -> (long) Integer.signum(JsonOrder.compare(jsonAt(a, 0), jsonAt(a, 1))));
        registry.function(
                "jsonb_contains", (c, a) -> JsonSearch.contains(jsonAt(a, 0), jsonAt(a, 1)));
        registry.function(
                "jsonb_contained", (c, a) -> JsonSearch.contains(jsonAt(a, 1), jsonAt(a, 0)));
        registry.function("jsonb_exists", (c, a) -> JsonSearch.exists(jsonAt(a, 0), textAt(a, 1)));
        registry.function(
                "jsonb_exists_any",
                (c, a) ->
                        texts(arrayAt(a, 1)).stream()
                                .anyMatch(key -> JsonSearch.exists(jsonAt(a, 0), key)));
        registry.function(
                "jsonb_exists_all",
                (c, a) ->
                        texts(arrayAt(a, 1)).stream()
                                .allMatch(key -> JsonSearch.exists(jsonAt(a, 0), key)));
    }

    private static void compare(Registry registry, String name, IntPredicate holds) {
        registry.function(
                name, (c, a) -> holds.test(JsonOrder.compare(jsonAt(a, 0), jsonAt(a, 1))));
    }

    private static void access(Registry registry) {
        both(registry, "jsonb_object_field", a -> JsonSearch.member(jsonAt(a, 0), textAt(a, 1)));
        both(registry, "jsonb_array_element", a -> JsonSearch.element(jsonAt(a, 0), longAt(a, 1)));
        both(
                registry,
                "jsonb_extract_path",
                a -> JsonSearch.path(jsonAt(a, 0), Arrays.asList(arrayAt(a, 1).toArray())));
        registry.function("jsonb_typeof", (c, a) -> jsonAt(a, 0).typeName());
        registry.function("jsonb_pretty", (c, a) -> JsonFormat.pretty(jsonAt(a, 0)));
        registry.function(
                "jsonb_array_length",
                (c, a) -> {
                    if (jsonAt(a, 0) instanceof Json.Array array) {
                        return (long) array.elements().size();
                    }
                    String what = jsonAt(a, 0).isScalar() ? "scalar" : "non-array";
                    throw FunctionErrors.invalidParameter("cannot get array length of a " + what);
                });
    }

    /// The value itself, and under the name with `_text` its text.
    private static void both(
            Registry registry, String name, Function<@Nullable Object[], @Nullable Json> search) {
        registry.function(name, (c, a) -> search.apply(a));
        registry.function(name + "_text", (c, a) -> JsonSearch.text(search.apply(a)));
    }

    private static void changes(Registry registry) {
        registry.function("jsonb_concat", (c, a) -> JsonEdits.concat(jsonAt(a, 0), jsonAt(a, 1)));
        registry.function(
                "jsonb_delete", (c, a) -> JsonEdits.without(jsonAt(a, 0), Set.of(textAt(a, 1))));
        registry.function(
                "jsonb_delete_idx", (c, a) -> JsonEdits.withoutElement(jsonAt(a, 0), longAt(a, 1)));
        registry.function(
                "jsonb_delete_array",
                (c, a) -> JsonEdits.without(jsonAt(a, 0), texts(oneDimension(arrayAt(a, 1)))));
        registry.function("jsonb_strip_nulls", (c, a) -> JsonEdits.stripNulls(jsonAt(a, 0)));
        registry.function(
                "jsonb_delete_path",
                (c, a) -> change(a, JsonPaths.Change.DELETE, Json.Null.INSTANCE));
        registry.function(
                "jsonb_set",
                (c, a) -> {
                    boolean create = booleanAt(a, 3);
                    return change(
                            a,
                            create ? JsonPaths.Change.SET : JsonPaths.Change.REPLACE,
                            jsonAt(a, 2));
                });
        registry.function("jsonb_set_lax", (c, a) -> setLax(a));
        registry.function(
                "jsonb_insert",
                (c, a) -> {
                    boolean after = booleanAt(a, 3);
                    return change(
                            a,
                            after ? JsonPaths.Change.INSERT_AFTER : JsonPaths.Change.INSERT_BEFORE,
                            jsonAt(a, 2));
                });
    }

    private static Json change(@Nullable Object[] a, JsonPaths.Change change, Json value) {
        SqlArray path = oneDimension(arrayAt(a, 1));
        return JsonPaths.change(jsonAt(a, 0), Arrays.asList(path.toArray()), change, value);
    }

    /// As `jsonb_set`, but a null for the new value means what the last argument says.
    private static @Nullable Object setLax(@Nullable Object[] a) {
        if (a[0] == null || a[1] == null || a[3] == null) {
            return null;
        }
        boolean create = booleanAt(a, 3);
        JsonPaths.Change set = create ? JsonPaths.Change.SET : JsonPaths.Change.REPLACE;
        if (a[4] == null) {
            throw FunctionErrors.invalidParameter(
                    "null_value_treatment must be \"delete_key\", \"return_target\","
                            + " \"use_json_null\", or \"raise_exception\"");
        }
        if (a[2] != null) {
            return change(a, set, jsonAt(a, 2));
        }
        return switch (textAt(a, 4)) {
            case "use_json_null" -> change(a, set, Json.Null.INSTANCE);
            case "delete_key" -> change(a, JsonPaths.Change.DELETE, Json.Null.INSTANCE);
            case "return_target" -> a[0];
            case "raise_exception" ->
                    throw FunctionErrors.nullNotAllowed("JSON value must not be null")
                            .withDetail(
                                    "Exception was raised because null_value_treatment is"
                                            + " \"raise_exception\".")
                            .withHint(
                                    "To avoid, either change the null_value_treatment argument or"
                                            + " ensure that an SQL NULL is not passed.");
            default ->
                    throw FunctionErrors.invalidParameter(
                            "null_value_treatment must be \"delete_key\", \"return_target\","
                                    + " \"use_json_null\", or \"raise_exception\"");
        };
    }

    private static void sets(Registry registry) {
        registry.function("jsonb_array_elements", (c, a) -> elements(jsonAt(a, 0)).iterator());
        registry.function(
                "jsonb_array_elements_text",
                (c, a) -> mapped(elements(jsonAt(a, 0)), JsonSearch::text).iterator());
        registry.function(
                "jsonb_object_keys",
                (c, a) -> {
                    if (jsonAt(a, 0) instanceof Json.Object object) {
                        return object.members().keySet().iterator();
                    }
                    String what = jsonAt(a, 0).isScalar() ? "a scalar" : "an array";
                    throw FunctionErrors.invalidParameter(
                            "cannot call jsonb_object_keys on " + what);
                });
        registry.function(
                "jsonb_each",
                (c, a) -> pairs(jsonAt(a, 0), "jsonb_each", SqlType.JSONB, json -> json));
        registry.function(
                "jsonb_each_text",
                (c, a) -> pairs(jsonAt(a, 0), "jsonb_each_text", SqlType.TEXT, JsonSearch::text));
    }

    private static List<Json> elements(Json json) {
        if (json instanceof Json.Array array) {
            return array.elements();
        }
        throw FunctionErrors.invalidParameter(
                "cannot extract elements from " + (json.isScalar() ? "a scalar" : "an object"));
    }

    private static <T> List<@Nullable Object> mapped(
            List<T> values, Function<T, @Nullable Object> function) {
        List<@Nullable Object> mapped = new ArrayList<>(values.size());
        values.forEach(value -> mapped.add(function.apply(value)));
        return mapped;
    }

    private static Iterator<?> pairs(
            Json json, String function, SqlType type, Function<Json, @Nullable Object> value) {
        if (!(json instanceof Json.Object object)) {
            throw FunctionErrors.invalidParameter("cannot call " + function + " on a non-object");
        }
        List<List<TypedDatum>> pairs = new ArrayList<>();
        for (Map.Entry<String, Json> member : object.members().entrySet()) {
            pairs.add(pair(member.getKey(), type, value.apply(member.getValue())));
        }
        return pairs.iterator();
    }

    /// A record of [io.quorate.sql.type.RowTypes].
    static List<TypedDatum> pair(String key, SqlType type, @Nullable Object value) {
        return List.of(
                new TypedDatum("key", SqlType.TEXT, key), new TypedDatum("value", type, value));
    }

    private static Set<String> texts(SqlArray array) {
        return Arrays.stream(array.toArray())
                .filter(Objects::nonNull)
                .map(String.class::cast)
                .collect(Collectors.toSet());
    }

    private static SqlArray oneDimension(SqlArray array) {
        if (array.dimensions() > 1) {
            throw FunctionErrors.subscripts("wrong number of array subscripts");
        }
        return array;
    }

    public static Json jsonAt(@Nullable Object[] arguments, int index) {
        return (Json) present(arguments, index);
    }
}

package io.quorate.sql.function.json;

import io.quorate.sql.function.Accumulator;
import io.quorate.sql.function.CallContext;
import io.quorate.sql.function.Signature;
import io.quorate.sql.function.registry.FunctionErrors;
import io.quorate.sql.function.registry.Registry;
import io.quorate.sql.json.Json;
import io.quorate.sql.json.JsonFormat;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// `json_agg`, `json_object_agg` and those of `jsonb`. Nulls are elements too; of no rows at all the
/// result is null.
public final class JsonAggregates {
    private JsonAggregates() {}

    public static void register(Registry registry) {
        registry.aggregate("json_agg", TextArray::new);
        registry.aggregate("jsonb_agg", ValueArray::new);
        registry.aggregate("json_object_agg", TextObject::new);
        registry.aggregate("jsonb_object_agg", ValueObject::new);
        registry.aggregate(
                "json_agg_strict", (s, c) -> new Selective(new TextArray(s, c), true, false, "[]"));
        registry.aggregate(
                "jsonb_agg_strict",
                (s, c) -> new Selective(new ValueArray(s, c), true, false, Json.of(List.of())));
        for (String suffix : List.of("_strict", "_unique", "_unique_strict")) {
            boolean skipsNulls = suffix.endsWith("_strict");
            boolean isUnique = suffix.startsWith("_unique");
            registry.aggregate(
                    "json_object_agg" + suffix,
                    (s, c) -> new Selective(new TextObject(s, c), skipsNulls, isUnique, "{  }"));
            registry.aggregate(
                    "jsonb_object_agg" + suffix,
                    (s, c) ->
                            new Selective(
                                    new ValueObject(s, c),
                                    skipsNulls,
                                    isUnique,
                                    Json.of(Map.of())));
        }
    }

    /// The variants that leave out null values, or refuse a repeated key.
    private static final class Selective implements Accumulator {
        private final Collector<?> kept;
        private final boolean skipsNulls;
        private final boolean isUnique;
        private final Object empty;
        private final Set<String> keys = new LinkedHashSet<>();
        private boolean hasRows;

        /// @param empty the result if all rows are left out
        Selective(Collector<?> kept, boolean skipsNulls, boolean isUnique, Object empty) {
            this.kept = kept;
            this.skipsNulls = skipsNulls;
            this.isUnique = isUnique;
            this.empty = empty;
        }

        @Override
        public boolean collects() {
            return true;
        }

        @Override
        public void add(@Nullable Object[] arguments) {
            hasRows = true;
            if (kept.types.size() == 2) {
                addKey(kept.key(arguments));
            }
            if (!skipsNulls || arguments[kept.types.size() - 1] != null) {
                kept.add(arguments);
            }
        }

        private void addKey(String key) {
            if (isUnique) {
                JsonConstructors.addUnique(key, keys, empty instanceof Json);
            }
        }

        @Override
        public @Nullable Object result() {
            return hasRows ? Objects.requireNonNullElse(kept.result(), empty) : null;
        }
    }

    /// What they have in common: a converter and the types of the arguments.
    private abstract static class Collector<S> implements Accumulator {
        final ToJson converter;
        final List<SqlType> types;
        @Nullable S state;

        Collector(Signature signature, CallContext context) {
            this.converter = JsonMaking.of(context);
            this.types = signature.argumentTypes();
        }

        @Override
        public boolean collects() {
            return true;
        }

        /// A key that is not null.
        String key(@Nullable Object[] arguments) {
            Object key = arguments[0];
            if (key == null) {
                throw FunctionErrors.invalidParameter("field name must not be null");
            }
            return converter.key(types.getFirst(), key);
        }
    }

    /// The text grows as rows come; arrays and records begin new lines.
    private static final class TextArray extends Collector<StringBuilder> {
        TextArray(Signature signature, CallContext context) {
            super(signature, context);
        }

        @Override
        public void add(@Nullable Object[] arguments) {
            boolean line = arguments[0] != null && JsonMaking.isLong(types.getFirst());
            StringBuilder out = next(line);
            converter.append(types.getFirst(), arguments[0], out);
        }

        private StringBuilder next(boolean line) {
            StringBuilder out = state;
            if (out == null) {
                out = new StringBuilder();
                state = out;
            } else {
                out.append(line ? ", \n " : ", ");
            }
            return out;
        }

        @Override
        public @Nullable Object result() {
            return state == null ? null : "[" + state + "]";
        }
    }

    private static final class ValueArray extends Collector<List<Json>> {
        ValueArray(Signature signature, CallContext context) {
            super(signature, context);
        }

        @Override
        public void add(@Nullable Object[] arguments) {
            elements().add(converter.value(types.getFirst(), arguments[0]));
        }

        private List<Json> elements() {
            List<Json> elements = state == null ? new ArrayList<>() : state;
            state = elements;
            return elements;
        }

        @Override
        public @Nullable Object result() {
            return state == null ? null : Json.of(new ArrayList<>(state));
        }
    }

    private static final class TextObject extends Collector<StringBuilder> {
        TextObject(Signature signature, CallContext context) {
            super(signature, context);
        }

        @Override
        public void add(@Nullable Object[] arguments) {
            String key = key(arguments);
            StringBuilder out = next();
            JsonFormat.quote(key, out);
            converter.append(types.get(1), arguments[1], out.append(" : "));
        }

        private StringBuilder next() {
            StringBuilder out = state;
            if (out == null) {
                out = new StringBuilder();
                state = out;
            } else {
                out.append(", ");
            }
            return out;
        }

        @Override
        public @Nullable Object result() {
            return state == null ? null : "{ " + state + " }";
        }
    }

    private static final class ValueObject extends Collector<Map<String, Json>> {
        ValueObject(Signature signature, CallContext context) {
            super(signature, context);
        }

        @Override
        public void add(@Nullable Object[] arguments) {
            members().put(key(arguments), converter.value(types.get(1), arguments[1]));
        }

        private Map<String, Json> members() {
            Map<String, Json> members = state == null ? new LinkedHashMap<>() : state;
            state = members;
            return members;
        }

        @Override
        public @Nullable Object result() {
            return state == null ? null : Json.of(state);
        }
    }
}

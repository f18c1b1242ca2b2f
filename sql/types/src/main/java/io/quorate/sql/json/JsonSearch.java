package io.quorate.sql.json;

import io.quorate.common.env.Cancellation;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Looking into values of `jsonb`: by key, by place, by path, and whether one holds another.
public final class JsonSearch {
    private JsonSearch() {}

    public static @Nullable Json member(Json json, String key) {
        return json instanceof Json.Object object ? object.get(key) : null;
    }

    /// @param index from 0, or from -1 backwards
    public static @Nullable Json element(Json json, long index) {
        if (!(json instanceof Json.Array array)) {
            // A scalar by itself is kept as an array of one.
            return json.isScalar() && (index == 0 || index == -1) ? json : null;
        }
        long at = index < 0 ? index + array.elements().size() : index;
        return at < 0 || at >= array.elements().size() ? null : array.elements().get((int) at);
    }

    /// `#>`: keys of objects and numbers of elements.
    public static @Nullable Json path(Json json, List<? extends @Nullable Object> path) {
        Json at = json;
        for (Object step : path) {
            if (step == null || at == null || at.isScalar()) {
                return null;
            }
            String key = (String) step;
            if (at instanceof Json.Object object) {
                at = object.get(key);
            } else {
                Integer index = JsonPaths.integer(key);
                at = index == null ? null : element(at, index);
            }
        }
        return at;
    }

    /// As `->>` shows it: strings without quotes, null for JSON's null.
    public static @Nullable String text(@Nullable Json json) {
        if (json instanceof Json.Text text) {
            return text.value();
        }
        return json == null || json instanceof Json.Null ? null : JsonFormat.format(json);
    }

    /// `?`: a key of an object, or a string in an array or by itself.
    public static boolean exists(Json json, String key) {
        return switch (json) {
            case Json.Object object -> object.members().containsKey(key);
            case Json.Array array -> array.elements().contains(new Json.Text(key));
            case Json.Text text -> text.value().equals(key);
            case Json.Null none -> false;
            case Json.Bool bool -> false;
            case Json.Number number -> false;
        };
    }

    /// `@>`. An array also holds a scalar that stands by itself.
    public static boolean contains(Json whole, Json part) {
        if (part.isScalar()) {
            return whole instanceof Json.Array array
                    ? holds(array, part)
                    : whole.isScalar() && JsonOrder.compare(whole, part) == 0;
        }
        return containerHolds(whole, part);
    }

    private static boolean containerHolds(Json whole, Json part) {
        if (whole instanceof Json.Array array && part instanceof Json.Array wanted) {
            for (Json element : wanted.elements()) {
                if (!holds(array, element)) {
                    return false;
                }
            }
            return true;
        }
        if (whole instanceof Json.Object object && part instanceof Json.Object wanted) {
            for (Map.Entry<String, Json> member : wanted.members().entrySet()) {
                Json value = object.get(member.getKey());
                if (value == null || !innerContains(value, member.getValue())) {
                    return false;
                }
            }
            return true;
        }
        return false;
    }

    private static boolean holds(Json.Array array, Json wanted) {
        for (Json element : array.elements()) {
            if (innerContains(element, wanted)) {
                return true;
            }
        }
        return false;
    }

    private static boolean innerContains(Json value, Json wanted) {
        Cancellation.step();
        return wanted.isScalar()
                ? value.isScalar() && JsonOrder.compare(value, wanted) == 0
                : containerHolds(value, wanted);
    }
}

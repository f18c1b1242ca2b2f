package io.quorate.sql.json;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.memory.StatementMemory;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Joining values of `jsonb` and taking parts out of them.
public final class JsonEdits {
    private JsonEdits() {}

    /// `||`: two objects become one, in which the right one's members count; everything else is
    /// taken as an array.
    public static Json concat(Json left, Json right) {
        if (left instanceof Json.Object a && right instanceof Json.Object b) {
            Map<String, Json> members = new LinkedHashMap<>(a.members());
            members.putAll(b.members());
            return Json.of(members);
        }
        StatementMemory.need(2L * Long.BYTES * (elements(left).size() + elements(right).size()));
        List<Json> elements = new ArrayList<>(elements(left));
        elements.addAll(elements(right));
        return Json.of(elements);
    }

    private static List<Json> elements(Json json) {
        return json instanceof Json.Array array ? array.elements() : List.of(json);
    }

    /// Members with these keys, or strings of an array, are left out.
    public static Json without(Json json, Set<String> keys) {
        return switch (json) {
            case Json.Object object -> {
                Map<String, Json> members = new LinkedHashMap<>(object.members());
                members.keySet().removeAll(keys);
                yield Json.of(members);
            }
            case Json.Array array -> {
                List<Json> elements = new ArrayList<>(array.elements());
                elements.removeIf(element ->
                        element instanceof Json.Text text && keys.contains(text.value()));
                yield Json.of(elements);
            }
            default -> throw invalid("cannot delete from scalar");
        };
    }

    /// @param index from 0, or from -1 backwards
    public static Json withoutElement(Json json, long index) {
        if (json instanceof Json.Object) {
            throw invalid("cannot delete from object using integer index");
        }
        if (!(json instanceof Json.Array array)) {
            throw invalid("cannot delete from scalar");
        }
        List<Json> elements = new ArrayList<>(array.elements());
        long at = index < 0 ? index + elements.size() : index;
        if (at >= 0 && at < elements.size()) {
            elements.remove((int) at);
        }
        return Json.of(elements);
    }

    /// Members that are null are left out, at every depth; elements stay.
    public static Json stripNulls(Json json) {
        return switch (json) {
            case Json.Array array ->
                    Json.of(array.elements().stream().map(JsonEdits::stripNulls).toList());
            case Json.Object object -> {
                Map<String, Json> members = new LinkedHashMap<>();
                object.members()
                        .forEach((key, value) -> {
                            if (!(value instanceof Json.Null)) {
                                members.put(key, stripNulls(value));
                            }
                        });
                yield Json.of(members);
            }
            default -> json;
        };
    }

    static QuorateException invalid(String message) {
        return new QuorateException(ErrorCode.INVALID_PARAMETER_VALUE, message);
    }
}

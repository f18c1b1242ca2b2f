package io.quorate.sql.json;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// `SET column['key'][2] = value`: unlike `jsonb_set` it makes what is missing on the way, and fills
/// the elements before a new one with nulls.
public final class JsonAssignment {
    private final List<String> path;
    private final Json value;

    private JsonAssignment(List<String> path, Json value) {
        this.path = path;
        this.value = value;
    }

    /// 22023 where a scalar stands in the way.
    ///
    /// @param path at least one step
    public static Json assign(Json json, List<String> path, Json value) {
        return new JsonAssignment(path, value).at(json, 0);
    }

    private Json at(Json json, int level) {
        if (level == path.size()) {
            return value;
        }
        return switch (json) {
            case Json.Object object -> {
                Map<String, Json> members = new LinkedHashMap<>(object.members());
                Json there = object.get(path.get(level));
                members.put(
                        path.get(level), there == null ? made(level + 1) : at(there, level + 1));
                yield Json.of(members);
            }
            case Json.Array array -> inArray(array, level);
            default ->
                    throw JsonEdits.invalid("cannot replace existing key")
                            .withDetail(
                                    "The path assumes key is a composite object, but it is a"
                                            + " scalar value.");
        };
    }

    private Json inArray(Json.Array array, int level) {
        Integer index = JsonPaths.integer(path.get(level));
        if (index == null) {
            throw new QuorateException(
                    ErrorCode.INVALID_TEXT_REPRESENTATION,
                    "path element at position "
                            + (level + 1)
                            + " is not an integer: \""
                            + path.get(level)
                            + "\"");
        }
        List<Json> elements = new ArrayList<>(array.elements());
        int at = index < 0 ? index + elements.size() : index;
        if (at < 0) {
            throw JsonEdits.invalid(
                    "path element at position " + (level + 1) + " is out of range: " + index);
        }
        if (at < elements.size()) {
            elements.set(at, at(elements.get(at), level + 1));
        } else {
            pad(elements, at);
            elements.add(made(level + 1));
        }
        return Json.of(elements);
    }

    /// What the rest of the path leads through, with the value at its end.
    private Json made(int level) {
        if (level == path.size()) {
            return value;
        }
        Integer index = JsonPaths.integer(path.get(level));
        if (index == null) {
            return Json.of(Map.of(path.get(level), made(level + 1)));
        }
        List<Json> elements = new ArrayList<>();
        pad(elements, index);
        elements.add(made(level + 1));
        return Json.of(elements);
    }

    private static void pad(List<Json> elements, int length) {
        if (length > JsonBytes.ELEMENTS_MAX) {
            throw new QuorateException(
                    ErrorCode.PROGRAM_LIMIT_EXCEEDED,
                    "number of jsonb array elements exceeds the maximum allowed ("
                            + JsonBytes.ELEMENTS_MAX
                            + ")");
        }
        while (elements.size() < length) {
            elements.add(Json.Null.INSTANCE);
        }
    }
}

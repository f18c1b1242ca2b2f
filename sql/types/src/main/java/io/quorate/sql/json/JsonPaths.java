package io.quorate.sql.json;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A change at the end of a path: `jsonb_set`, `jsonb_insert`, `#-`. What is on the way must exist.
public final class JsonPaths {
    /// What happens where the path ends.
    public enum Change {
        /// The value is put there, replacing what there was or new.
        SET,
        /// The value replaces what there was, if any.
        REPLACE,
        INSERT_BEFORE,
        INSERT_AFTER,
        DELETE;

        boolean creates() {
            return this == SET || inserts();
        }

        boolean inserts() {
            return this == INSERT_BEFORE || this == INSERT_AFTER;
        }
    }

    private final List<? extends @Nullable Object> path;
    private final Change change;
    private final Json value;

    private JsonPaths(List<? extends @Nullable Object> path, Change change, Json value) {
        this.path = path;
        this.change = change;
        this.value = value;
    }

    /// @param value unused for a deletion
    public static Json change(
            Json json, List<? extends @Nullable Object> path, Change change, Json value) {
        if (json.isScalar()) {
            throw JsonEdits.invalid(
                    change == Change.DELETE
                            ? "cannot delete path in scalar"
                            : "cannot set path in scalar");
        }
        boolean nothingToDo = path.isEmpty() || isEmpty(json) && !change.creates();
        return nothingToDo ? json : new JsonPaths(path, change, value).at(json, 0);
    }

    private static boolean isEmpty(Json json) {
        return json instanceof Json.Array array && array.elements().isEmpty()
                || json instanceof Json.Object object && object.members().isEmpty();
    }

    /// A number as C's strtol reads it, blanks before it allowed; null for anything else.
    public static @Nullable Integer integer(String step) {
        try {
            return Integer.valueOf(step.stripLeading());
        } catch (NumberFormatException noNumber) {
            return null;
        }
    }

    private Json at(Json json, int level) {
        if (path.get(level) == null) {
            throw new QuorateException(
                    ErrorCode.NULL_VALUE_NOT_ALLOWED,
                    "path element at position " + (level + 1) + " is null");
        }
        return switch (json) {
            case Json.Object object -> inObject(object, level);
            case Json.Array array -> inArray(array, level);
            case Json.Null scalar -> json;
            case Json.Bool scalar -> json;
            case Json.Number scalar -> json;
            case Json.Text scalar -> json;
        };
    }

    private Json inObject(Json.Object object, int level) {
        String key = (String) path.get(level);
        Map<String, Json> members = new LinkedHashMap<>(object.members());
        Json there = members.get(key);
        boolean last = level == path.size() - 1;
        if (!last) {
            if (there != null) {
                members.put(key, at(there, level + 1));
            }
        } else if (there != null && change.inserts()) {
            throw JsonEdits.invalid("cannot replace existing key")
                    .withHint("Try using the function jsonb_set to replace key value.");
        } else if (change == Change.DELETE) {
            members.remove(key);
        } else if (there != null || change.creates()) {
            members.put(key, value);
        }
        return Json.of(members);
    }

    private Json inArray(Json.Array array, int level) {
        List<Json> elements = new ArrayList<>(array.elements());
        int size = elements.size();
        long index = index(level);
        index = index < 0 ? index + size : index;
        boolean there = index >= 0 && index < size;
        if (level < path.size() - 1) {
            if (there) {
                elements.set((int) index, at(elements.get((int) index), level + 1));
            }
        } else if (!there) {
            if (change.creates()) {
                elements.add(index < 0 ? 0 : size, value);
            }
        } else {
            switch (change) {
                case SET, REPLACE -> elements.set((int) index, value);
                case INSERT_BEFORE -> elements.add((int) index, value);
                case INSERT_AFTER -> elements.add((int) index + 1, value);
                case DELETE -> elements.remove((int) index);
            }
        }
        return Json.of(elements);
    }

    private int index(int level) {
        String step = (String) path.get(level);
        Integer index = step == null ? null : integer(step);
        if (index == null) {
            throw new QuorateException(
                    ErrorCode.INVALID_TEXT_REPRESENTATION,
                    "path element at position "
                            + (level + 1)
                            + " is not an integer: \""
                            + step
                            + "\"");
        }
        return index;
    }
}

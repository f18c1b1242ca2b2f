package io.quorate.sql.json;

import io.quorate.sql.decimal.Decimals;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A value of `jsonb`. Immutable. Equality of Java is that of the looks (1.0 is not 1.00); SQL's is
/// that of [JsonOrder].
public sealed interface Json {
    /// JSON's null, which is a value; not SQL's.
    record Null() implements Json {
        public static final Null INSTANCE = new Null();

        @Override
        public long heapBytes() {
            return 0;
        }
    }

    record Bool(boolean value) implements Json {
        private static final Bool TRUE = new Bool(true);
        private static final Bool FALSE = new Bool(false);

        @Override
        public long heapBytes() {
            return 0;
        }
    }

    /// Finite, with as many digits after the point as were written.
    record Number(BigDecimal value) implements Json {
        @Override
        public long heapBytes() {
            return 16 + Decimals.heapBytes(value);
        }
    }

    record Text(String value) implements Json {
        @Override
        public long heapBytes() {
            return JsonMemory.SCALAR + value.length();
        }
    }

    /// @param depth the levels of containers, this one included
    record Array(List<Json> elements, long heapBytes, int depth) implements Json {
        @Override
        public boolean equals(java.lang.@Nullable Object other) {
            return other instanceof Json.Array that && elements.equals(that.elements);
        }

        @Override
        public int hashCode() {
            return elements.hashCode();
        }
    }

    /// @param members in the order of [#compareKeys]
    record Object(Map<String, Json> members, long heapBytes, int depth) implements Json {
        public @Nullable Json get(String key) {
            return members.get(key);
        }

        @Override
        public boolean equals(java.lang.@Nullable Object other) {
            return other instanceof Json.Object that && members.equals(that.members);
        }

        @Override
        public int hashCode() {
            return members.hashCode();
        }
    }

    static Json of(boolean value) {
        return value ? Bool.TRUE : Bool.FALSE;
    }

    /// Within the limits of numeric: 22003 beyond 131,072 digits before the point; digits beyond
    /// 16,383 after it are rounded away.
    static Json of(BigDecimal value) {
        return new Number(Decimals.fit(value));
    }

    /// 53200 or 54000 if the statement has no memory for it.
    static Json of(List<Json> elements) {
        long bytes = JsonMemory.ARRAY;
        int depth = 0;
        for (Json element : elements) {
            bytes += JsonMemory.ELEMENT + element.heapBytes();
            depth = Math.max(depth, element.depth());
        }
        JsonMemory.count(bytes);
        return new Array(Collections.unmodifiableList(elements), bytes, depth + 1);
    }

    /// Brings the members into their order.
    static Json of(Map<String, Json> members) {
        return ofMembers(new ArrayList<>(members.entrySet()));
    }

    /// Makes an object of a list of members, which it sorts. Of equal keys the last one stays.
    static Json ofMembers(List<Map.Entry<String, Json>> members) {
        members.sort((left, right) -> compareKeys(left.getKey(), right.getKey()));
        Map<String, Json> sorted = LinkedHashMap.newLinkedHashMap(members.size());
        long bytes = JsonMemory.OBJECT;
        int depth = 0;
        for (int i = 0; i < members.size(); i++) {
            String key = members.get(i).getKey();
            if (i + 1 < members.size() && key.equals(members.get(i + 1).getKey())) {
                continue;
            }
            Json value = members.get(i).getValue();
            sorted.put(key, value);
            bytes += JsonMemory.MEMBER + key.length() + value.heapBytes();
            depth = Math.max(depth, value.depth());
        }
        JsonMemory.count(bytes);
        return new Object(Collections.unmodifiableMap(sorted), bytes, depth + 1);
    }

    /// Shorter keys first, by their bytes in UTF-8; keys of one length by these bytes.
    static int compareKeys(String left, String right) {
        int order = Integer.compare(utf8Length(left), utf8Length(right));
        return order != 0 ? order : compareTexts(left, right);
    }

    /// By code point, which is the order of the bytes in UTF-8.
    static int compareTexts(String left, String right) {
        int common = Math.min(left.length(), right.length());
        for (int i = 0; i < common; i++) {
            char a = left.charAt(i);
            char b = right.charAt(i);
            if (a != b) {
                boolean pairs = Character.isSurrogate(a) != Character.isSurrogate(b);
                return pairs ? (Character.isSurrogate(a) ? 1 : -1) : Character.compare(a, b);
            }
        }
        return Integer.compare(left.length(), right.length());
    }

    private static int utf8Length(String text) {
        int length = 0;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            // Each half of a surrogate pair counts for two of its four bytes.
            length += c < 0x80 ? 1 : c < 0x800 || Character.isSurrogate(c) ? 2 : 3;
        }
        return length;
    }

    /// About what it takes on the heap, in constant time. A part that occurs twice counts twice, so this also bounds the
    /// work of a walk over it. A stored container counts as if it were decoded.
    long heapBytes();

    /// 0 for a scalar.
    default int depth() {
        return 0;
    }

    /// `jsonb_typeof`.
    default String typeName() {
        return switch (this) {
            case Null none -> "null";
            case Bool bool -> "boolean";
            case Number number -> "number";
            case Text text -> "string";
            case Array array -> "array";
            case Object object -> "object";
        };
    }

    default boolean isScalar() {
        return !(this instanceof Array || this instanceof Object);
    }
}

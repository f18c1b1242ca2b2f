package io.quorate.sql.json;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import java.util.HashSet;
import java.util.List;

/// The predicate IS JSON.
public final class JsonPredicate {
    private JsonPredicate() {}

    /// @param kind `scalar`, `array`, `object`, or `value` for any of them
    /// @param uniqueKeys whether no object at any depth may repeat a key
    public static boolean test(String text, String kind, boolean uniqueKeys) {
        Kinds kinds = new Kinds(uniqueKeys);
        try {
            String found = new JsonReader<>(text, kinds).read();
            return !kinds.hasRepeatedKey && (kind.equals("value") || kind.equals(found));
        } catch (QuorateException error) {
            if (error.code() == ErrorCode.INVALID_TEXT_REPRESENTATION
                    || error.code() == ErrorCode.UNTRANSLATABLE_CHARACTER) {
                return false;
            }
            throw error;
        }
    }

    /// Keeps only the kind of each value.
    private static final class Kinds implements JsonBuilder<String> {
        private final boolean comparesKeys;
        private boolean hasRepeatedKey;

        Kinds(boolean comparesKeys) {
            this.comparesKeys = comparesKeys;
        }

        @Override
        public boolean unescapes() {
            return comparesKeys;
        }

        @Override
        public String scalar(JsonReader.Token token, String value, int start, int end) {
            return "scalar";
        }

        @Override
        public String array(List<String> elements, int start, int end) {
            return "array";
        }

        @Override
        public String object(List<String> keys, List<String> values, int start, int end) {
            hasRepeatedKey |= comparesKeys && new HashSet<>(keys).size() < keys.size();
            return "object";
        }
    }
}

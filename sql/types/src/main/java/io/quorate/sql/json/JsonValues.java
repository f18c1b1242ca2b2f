package io.quorate.sql.json;

import io.quorate.common.memory.MemoryPool;
import io.quorate.sql.decimal.Decimals;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Makes values of `jsonb` out of a text: of equal keys the last one stays.
public final class JsonValues implements JsonBuilder<Json> {
    /// For numbers such as `1e130000`, which are kept with all their digits.
    private static final long EXPANDED_BYTES_MAX = 4 << 20;

    private long expandedBytes;

    private JsonValues() {}

    /// 22P02 for what is no JSON, 22P05 for `\u0000`, which no text can hold.
    public static Json parse(String text) {
        return new JsonReader<>(text, new JsonValues()).read();
    }

    @Override
    public boolean unescapes() {
        return true;
    }

    @Override
    public Json scalar(JsonReader.Token token, String value, int start, int end) {
        return switch (token) {
            case STRING -> new Json.Text(value);
            case NUMBER -> number(value);
            case TRUE -> Json.of(true);
            case FALSE -> Json.of(false);
            case NULL, PUNCTUATION, END -> Json.Null.INSTANCE;
        };
    }

    private Json number(String digits) {
        Json number = new Json.Number(Decimals.parse(digits));
        if (number.heapBytes() > 1_024 + digits.length()) {
            expandedBytes += number.heapBytes();
        }
        if (expandedBytes > EXPANDED_BYTES_MAX) {
            throw MemoryPool.exceeded("a jsonb value", "expanded exponents", EXPANDED_BYTES_MAX);
        }
        return number;
    }

    @Override
    public long heapBytes(Json value) {
        return value.heapBytes();
    }

    @Override
    public Json array(List<Json> elements, int start, int end) {
        return Json.of(elements);
    }

    @Override
    public Json object(List<String> keys, List<Json> values, int start, int end) {
        List<Map.Entry<String, Json>> members = new ArrayList<>(keys.size());
        for (int i = 0; i < keys.size(); i++) {
            members.add(Map.entry(keys.get(i), values.get(i)));
        }
        return Json.ofMembers(members);
    }
}

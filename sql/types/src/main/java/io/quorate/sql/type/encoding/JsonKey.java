package io.quorate.sql.type.encoding;

import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.sql.json.Json;
import io.quorate.sql.json.JsonOrder;
import io.quorate.sql.type.numeric.Numeric;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/// `jsonb` in keys: the kind, for containers the count, then what it is made of, so that the order
/// of the bytes is that of [JsonOrder]. An array by itself stands above the scalars by themselves,
/// but the empty one below them.
public final class JsonKey {
    private static final int EMPTY_ARRAY = 0x01;
    private static final int FIRST_RANK = 0x10;

    private JsonKey() {}

    static void encode(Json json, ByteWriter out) {
        encode(json, (_, _) -> {}, out);
    }

    /// @param prefix writes what precedes each string, and so decides their order
    public static void encode(Json json, BiConsumer<String, ByteWriter> prefix, ByteWriter out) {
        if (json instanceof Json.Array array && array.elements().isEmpty()) {
            out.putByte(EMPTY_ARRAY);
        } else {
            put(json, prefix, out);
        }
    }

    static Json decode(ByteReader in) {
        int kind = in.getByte();
        return kind == EMPTY_ARRAY ? Json.of(List.of()) : get(kind, in);
    }

    private static void put(Json json, BiConsumer<String, ByteWriter> prefix, ByteWriter out) {
        out.putByte(FIRST_RANK + JsonOrder.rank(json));
        switch (json) {
            case Json.Null none -> {}
            case Json.Text text -> {
                prefix.accept(text.value(), out);
                KeyEncoding.putText(text.value(), out);
            }
            case Json.Number number -> NumericKey.encode(Numeric.of(number.value()), out);
            case Json.Bool bool -> out.putBoolean(bool.value());
            case Json.Array array -> {
                out.putInt(array.elements().size());
                array.elements().forEach(element -> put(element, prefix, out));
            }
            case Json.Object object -> {
                out.putInt(object.members().size());
                object.members()
                        .forEach((key, value) -> {
                            prefix.accept(key, out);
                            KeyEncoding.putText(key, out);
                            put(value, prefix, out);
                        });
            }
        }
    }

    private static Json get(int kind, ByteReader in) {
        return switch (kind - FIRST_RANK) {
            case 0 -> Json.Null.INSTANCE;
            case 1 -> new Json.Text(KeyEncoding.getText(in));
            case 2 -> Json.of(NumericKey.decode(in).toBigDecimal());
            case 3 -> Json.of(in.getBoolean());
            case 4 -> {
                int count = in.getInt();
                List<Json> elements = new ArrayList<>();
                for (int i = 0; i < count; i++) {
                    elements.add(get(in.getByte(), in));
                }
                yield Json.of(elements);
            }
            case 5 -> {
                int count = in.getInt();
                Map<String, Json> members = new LinkedHashMap<>();
                for (int i = 0; i < count; i++) {
                    members.put(KeyEncoding.getText(in), get(in.getByte(), in));
                }
                yield Json.of(members);
            }
            default -> throw new CorruptBytes("a jsonb in a key starts with " + kind);
        };
    }
}

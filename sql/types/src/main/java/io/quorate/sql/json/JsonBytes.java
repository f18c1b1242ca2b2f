package io.quorate.sql.json;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.common.memory.StatementMemory;
import io.quorate.sql.decimal.Decimals;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Values of `jsonb` as rows keep them (docs/internals/storage-format.md, "Values"): a version,
/// then a tag and what belongs to it, depth first.
public final class JsonBytes {
    /// No array holds more.
    static final int ELEMENTS_MAX = 1 << 24;

    private static final int VERSION = 1;
    private static final int NULL = 0;
    private static final int FALSE = 1;
    private static final int TRUE = 2;
    private static final int NUMBER = 3;
    private static final int TEXT = 4;
    private static final int ARRAY = 5;
    private static final int OBJECT = 6;

    private final ByteReader in;

    /// Of what is read so far.
    private long heapBytes;

    private long countedBytes;

    private JsonBytes(ByteReader in) {
        this.in = in;
    }

    /// 54001 for a document that is nested too deeply to be read again.
    public static void write(Json json, ByteWriter out) {
        if (json.depth() > JsonReader.DEPTH_MAX) {
            throw JsonReader.tooDeep();
        }
        out.putByte(VERSION);
        put(json, out);
    }

    public static Json read(ByteReader in) {
        int version = in.getByte();
        if (version != VERSION) {
            throw new CorruptBytes("a jsonb of version " + version);
        }
        return new JsonBytes(in).get(0);
    }

    private static void put(Json json, ByteWriter out) {
        switch (json) {
            case Json.Null none -> out.putByte(NULL);
            case Json.Bool bool -> out.putByte(bool.value() ? TRUE : FALSE);
            case Json.Number number -> {
                out.putByte(NUMBER);
                out.putVarInt(number.value().scale());
                out.putBytes(ByteSlice.wrap(number.value().unscaledValue().toByteArray()));
            }
            case Json.Text text -> {
                out.putByte(TEXT);
                out.putString(text.value());
            }
            case Json.Array array -> {
                out.putByte(ARRAY);
                out.putVarInt(array.elements().size());
                array.elements().forEach(element -> put(element, out));
            }
            case Json.Object object -> {
                out.putByte(OBJECT);
                out.putVarInt(object.members().size());
                object.members()
                        .forEach((key, value) -> {
                            out.putString(key);
                            put(value, out);
                        });
            }
        }
    }

    private Json get(int depth) {
        if (depth > JsonReader.DEPTH_MAX) {
            throw new CorruptBytes("a jsonb nested too deep");
        }
        int tag = in.getByte();
        long before = heapBytes;
        Json value =
                switch (tag) {
                    case NULL -> Json.Null.INSTANCE;
                    case FALSE -> Json.of(false);
                    case TRUE -> Json.of(true);
                    case NUMBER -> {
                        int scale = in.getVarInt();
                        yield Json.of(Decimals.of(in.getBytes(), scale));
                    }
                    case TEXT -> new Json.Text(in.getString());
                    case ARRAY -> {
                        int count = in.getCount();
                        List<Json> elements = new ArrayList<>(count);
                        for (int i = 0; i < count; i++) {
                            elements.add(get(depth + 1));
                        }
                        yield Json.of(elements);
                    }
                    case OBJECT -> {
                        int count = in.getCount();
                        Map<String, Json> members = LinkedHashMap.newLinkedHashMap(count);
                        for (int i = 0; i < count; i++) {
                            members.put(in.getString(), get(depth + 1));
                        }
                        yield Json.of(members);
                    }
                    default -> throw new CorruptBytes("a jsonb with the tag " + tag);
                };
        heapBytes = before + value.heapBytes();
        if (heapBytes - countedBytes >= StatementMemory.LARGE_BYTES) {
            JsonMemory.count(heapBytes);
            countedBytes = heapBytes;
        }
        return value;
    }
}

package io.quorate.sql.json;

import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.sql.decimal.Decimals;
import org.jspecify.annotations.Nullable;

/// Values of `jsonb` as rows keep them (docs/internals/storage-format.md, "Values"): a version,
/// then a tag and what belongs to it, depth first.
public final class JsonBytes {
    /// No array holds more.
    static final int ELEMENTS_MAX = 1 << 24;

    private static final int VERSION = 1;
    static final int NULL = 0;
    static final int FALSE = 1;
    static final int TRUE = 2;
    static final int NUMBER = 3;
    static final int TEXT = 4;
    static final int ARRAY = 5;
    static final int OBJECT = 6;

    private JsonBytes() {}

    /// 54001 for a document that is nested too deeply to be read again.
    public static void write(Json json, ByteWriter out) {
        if (json.depth() > JsonReader.DEPTH_MAX) {
            throw JsonReader.tooDeep();
        }
        out.putByte(VERSION);
        put(json, out);
    }

    /// Reads all remaining bytes. Containers are checked now, and decoded when their parts are needed.
    public static Json read(ByteReader in) {
        int version = in.getByte();
        if (version != VERSION) {
            throw new CorruptBytes("a jsonb of version " + version);
        }
        return JsonCursor.whole(in.getRaw(in.remaining()).toByteArray());
    }

    /// As [#read], for a document that has no length and that other bytes may follow.
    public static Json readNext(ByteReader in) {
        int start = in.position();
        in.skip(1);
        skip(in, 0);
        return read(new ByteReader(in.since(start)));
    }

    private static void skip(ByteReader in, int depth) {
        if (depth > JsonReader.DEPTH_MAX) {
            throw new CorruptBytes("a jsonb nested too deep");
        }
        int tag = in.getByte();
        switch (tag) {
            case NULL, FALSE, TRUE -> {}
            case NUMBER -> {
                in.getVarInt();
                in.skip(in.getCount());
            }
            case TEXT -> in.skip(in.getCount());
            case ARRAY, OBJECT -> {
                for (int left = in.getCount(); left > 0; left--) {
                    if (tag == OBJECT) {
                        in.skip(in.getCount());
                    }
                    skip(in, depth + 1);
                }
            }
            default -> throw new CorruptBytes("a jsonb with the tag " + tag);
        }
    }

    private static void put(Json json, ByteWriter out) {
        byte[] stored = undecoded(json);
        if (stored != null) {
            out.putRaw(stored);
            return;
        }
        switch (json) {
            case Json.Null none -> out.putByte(NULL);
            case Json.Bool bool -> out.putByte(bool.value() ? TRUE : FALSE);
            case Json.Number number -> {
                out.putByte(NUMBER);
                Decimals.store(number.value(), out);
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

    /// The stored form of a container that has not been decoded; otherwise null.
    static byte @Nullable [] undecoded(Json json) {
        if (json instanceof Json.Object object
                && object.members() instanceof StoredMembers stored) {
            return stored.bytes();
        }
        return json instanceof Json.Array array && array.elements() instanceof StoredElements stored
                ? stored.bytes()
                : null;
    }
}

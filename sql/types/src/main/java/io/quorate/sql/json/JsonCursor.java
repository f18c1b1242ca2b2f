package io.quorate.sql.json;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.sql.decimal.Decimals;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// A position in the stored form of a document ([JsonBytes]). It makes objects only for the values that are asked for.
final class JsonCursor {
    private final byte[] bytes;
    private int at;

    /// What the values that were skipped would take as trees.
    private long heapBytes;

    JsonCursor(byte[] bytes) {
        this.bytes = bytes;
    }

    /// The one value that fills the array, which it may keep. Throws [CorruptBytes] for a damaged structure at any depth.
    static Json whole(byte[] bytes) {
        JsonCursor in = new JsonCursor(bytes);
        Json value = in.value();
        if (in.at != bytes.length) {
            throw new CorruptBytes((bytes.length - in.at) + " bytes left over");
        }
        return value;
    }

    /// Reads a value. A container gets its own copy of its bytes, and is not decoded.
    Json value() {
        int tag = nextByte();
        return switch (tag) {
            case JsonBytes.NULL -> Json.Null.INSTANCE;
            case JsonBytes.FALSE -> Json.of(false);
            case JsonBytes.TRUE -> Json.of(true);
            case JsonBytes.NUMBER -> Json.of(number());
            case JsonBytes.TEXT -> new Json.Text(string());
            default -> container(tag);
        };
    }

    private Json container(int tag) {
        int start = at - 1;
        int size = count();
        heapBytes = 0;
        int depth = skipParts(tag, size, 1);
        JsonMemory.count(heapBytes);
        byte[] own = at - start == bytes.length ? bytes : Arrays.copyOfRange(bytes, start, at);
        return tag == JsonBytes.ARRAY
                ? new Json.Array(new StoredElements(own, size), heapBytes, depth)
                : new Json.Object(new StoredMembers(own, size), heapBytes, depth);
    }

    /// Reads the head of a container, and returns how many parts follow.
    int enter() {
        at++;
        return count();
    }

    /// Looks for a key in the object at this position.
    @Nullable Json member(byte[] key) {
        for (int left = enter(); left > 0; left--) {
            int length = skipCounted();
            if (length > key.length) {
                // Shorter keys come first.
                return null;
            }
            if (length == key.length && Arrays.equals(bytes, at - length, at, key, 0, length)) {
                return value();
            }
            skipValue(1);
        }
        return null;
    }

    /// Compares the values at two positions as [JsonOrder] compares nested ones. If they are equal,
    /// both cursors end behind them.
    int compareValues(JsonCursor other) {
        int tag = nextByte();
        int otherTag = other.nextByte();
        if (tag != otherTag) {
            return Integer.compare(rank(tag), rank(otherTag));
        }
        return switch (tag) {
            case JsonBytes.NULL, JsonBytes.FALSE, JsonBytes.TRUE -> 0;
            case JsonBytes.NUMBER -> number().compareTo(other.number());
            case JsonBytes.TEXT -> compareStrings(other);
            default -> compareParts(tag == JsonBytes.OBJECT, other);
        };
    }

    private int compareParts(boolean hasKeys, JsonCursor other) {
        int size = count();
        int order = Integer.compare(size, other.count());
        for (int i = 0; order == 0 && i < size; i++) {
            order = hasKeys ? compareStrings(other) : 0;
            order = order != 0 ? order : compareValues(other);
        }
        return order;
    }

    /// The order of UTF-8 bytes is that of code points.
    private int compareStrings(JsonCursor other) {
        int length = skipCounted();
        int otherLength = other.skipCounted();
        return Arrays.compareUnsigned(
                bytes, at - length, at, other.bytes, other.at - otherLength, other.at);
    }

    private static int rank(int tag) {
        return switch (tag) {
            case JsonBytes.NULL -> 0;
            case JsonBytes.TEXT -> 1;
            case JsonBytes.NUMBER -> 2;
            case JsonBytes.FALSE -> 3;
            case JsonBytes.TRUE -> 4;
            case JsonBytes.ARRAY -> 5;
            default -> 6;
        };
    }

    /// Returns the depth of the value.
    private int skipValue(int level) {
        int tag = nextByte();
        switch (tag) {
            case JsonBytes.NULL, JsonBytes.FALSE, JsonBytes.TRUE -> {}
            case JsonBytes.NUMBER -> {
                varInt();
                int length = skipCounted();
                heapBytes +=
                        length <= Long.BYTES ? JsonMemory.SCALAR : 2L * JsonMemory.SCALAR + length;
            }
            case JsonBytes.TEXT -> heapBytes += JsonMemory.SCALAR + skipCounted();
            default -> {
                return skipParts(tag, count(), level + 1);
            }
        }
        return 0;
    }

    private int skipParts(int tag, int size, int level) {
        boolean isObject = tag == JsonBytes.OBJECT;
        if (!isObject && tag != JsonBytes.ARRAY) {
            throw new CorruptBytes("a jsonb with the tag " + tag);
        }
        if (level > JsonReader.DEPTH_MAX && size > 0) {
            throw new CorruptBytes("a jsonb nested too deep");
        }
        heapBytes += isObject ? JsonMemory.OBJECT : JsonMemory.ARRAY;
        int depth = 0;
        for (int i = 0; i < size; i++) {
            heapBytes += isObject ? JsonMemory.MEMBER + skipCounted() : JsonMemory.ELEMENT;
            depth = Math.max(depth, skipValue(level));
        }
        return depth + 1;
    }

    BigDecimal number() {
        int scale = varInt();
        int length = skipCounted();
        return Decimals.of(ByteSlice.wrap(bytes, at - length, length), scale);
    }

    String string() {
        int length = skipCounted();
        return new String(bytes, at - length, length, StandardCharsets.UTF_8);
    }

    /// Prints the string at this position.
    void quoteTo(JsonFormat format) {
        int length = skipCounted();
        format.quote(bytes, at - length, at);
    }

    /// Skips a length and so many bytes, and returns the length.
    private int skipCounted() {
        int length = count();
        at += length;
        return length;
    }

    int count() {
        int count = varInt();
        if (count < 0 || count > bytes.length - at) {
            throw cutOff();
        }
        return count;
    }

    private int varInt() {
        int first = nextByte();
        return first >= 0 ? first : wideVarInt(first);
    }

    private int wideVarInt(int first) {
        int value = first & 0x7f;
        for (int shift = 7; shift < Integer.SIZE; shift += 7) {
            int next = nextByte();
            value |= (next & 0x7f) << shift;
            if (next >= 0) {
                return value;
            }
        }
        throw new CorruptBytes("a jsonb with a length of more than 32 bits");
    }

    int nextByte() {
        if (at >= bytes.length) {
            throw cutOff();
        }
        return bytes[at++];
    }

    private static CorruptBytes cutOff() {
        return new CorruptBytes("a jsonb is cut off");
    }
}

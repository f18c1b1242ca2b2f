package io.quorate.region.format;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.tso.api.Timestamp;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/// Keys of the families WRITE and DEFAULT: a user key and a timestamp, so that the bytes sort by key,
/// and within a key from the newest timestamp to the oldest.
///
/// The user key is cut into groups of eight bytes, the last one filled with zeros; after each group
/// stands 0xff minus the number of filled bytes. So no encoded key is the beginning of another one,
/// and the timestamp behind it (big-endian, all bits flipped) never takes part in comparing keys.
public final class VersionKey {
    private static final int GROUP_BYTES = 8;
    private static final int TIMESTAMP_BYTES = 8;

    private static final VarHandle LONGS =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private VersionKey() {}

    public static ByteSlice encode(ByteSlice key, Timestamp timestamp) {
        byte[] encoded = encode(key, TIMESTAMP_BYTES);
        putFlipped(encoded, encoded.length - TIMESTAMP_BYTES, timestamp.value());
        return ByteSlice.wrap(encoded);
    }

    /// The user key alone: less than all its versions, greater than all versions of smaller keys.
    public static ByteSlice prefix(ByteSlice key) {
        return ByteSlice.wrap(encode(key, 0));
    }

    public static ByteSlice userKey(ByteSlice versionKey) {
        return userKeyAfterZeros(versionKey, 0);
    }

    /// Returns the user key of a version key, behind this many zero bytes.
    public static ByteSlice userKeyAfterZeros(ByteSlice versionKey, int zeros) {
        if (versionKey.length() <= TIMESTAMP_BYTES) {
            throw new CorruptBytes("not a version key: " + versionKey);
        }
        return decode(versionKey, versionKey.length() - TIMESTAMP_BYTES, zeros);
    }

    /// The user key that has this [#prefix].
    public static ByteSlice userKeyOf(ByteSlice prefix) {
        return decode(prefix, prefix.length(), 0);
    }

    /// Decodes the prefix in the first `length` bytes.
    private static ByteSlice decode(ByteSlice prefix, int length, int zeros) {
        if (length == 0 || length % (GROUP_BYTES + 1) != 0) {
            throw new CorruptBytes("not the prefix of a version key: " + prefix);
        }
        int groups = length / (GROUP_BYTES + 1);
        int padding = 0xff - (prefix.get(length - 1) & 0xff);
        if (padding > GROUP_BYTES) {
            throw new CorruptBytes("not the prefix of a version key: " + prefix);
        }
        int keyBytes = groups * GROUP_BYTES - padding;
        byte[] key = new byte[zeros + keyBytes];
        int whole = keyBytes / GROUP_BYTES;
        for (int group = 0; group < whole; group++) {
            prefix.copyLongTo(group * (GROUP_BYTES + 1), key, zeros + group * GROUP_BYTES);
        }
        for (int i = whole * GROUP_BYTES; i < keyBytes; i++) {
            key[zeros + i] = prefix.get(i + whole);
        }
        return ByteSlice.wrap(key);
    }

    /// The user key of a bound or seek target: a [#prefix] and any bytes after it, or no bytes at all.
    public static ByteSlice userKeyOfBound(ByteSlice bound) {
        if (bound.isEmpty()) {
            return bound;
        }
        int marker = GROUP_BYTES;
        while (bound.get(marker) == (byte) 0xff) {
            marker += GROUP_BYTES + 1;
        }
        return userKeyOf(bound.slice(0, marker + 1));
    }

    public static Timestamp timestamp(ByteSlice versionKey) {
        return new Timestamp(timestampValue(versionKey));
    }

    /// As [#timestamp], without an allocation.
    public static long timestampValue(ByteSlice versionKey) {
        return ~versionKey.getLong(versionKey.length() - TIMESTAMP_BYTES);
    }

    /// Whether this is a version of the user key with that prefix.
    public static boolean isOf(ByteSlice versionKey, ByteSlice prefix) {
        return versionKey.length() == prefix.length() + TIMESTAMP_BYTES
                && versionKey.startsWith(prefix);
    }

    /// The bytes before the timestamp.
    public static ByteSlice prefixOf(ByteSlice versionKey) {
        return versionKey.slice(0, versionKey.length() - TIMESTAMP_BYTES);
    }

    /// The prefix with a timestamp behind it.
    public static ByteSlice withTimestamp(ByteSlice prefix, Timestamp timestamp) {
        byte[] encoded = new byte[prefix.length() + TIMESTAMP_BYTES];
        prefix.copyTo(encoded, 0);
        putFlipped(encoded, prefix.length(), timestamp.value());
        return ByteSlice.wrap(encoded);
    }

    /// The encoded key, with room for a tail.
    private static byte[] encode(ByteSlice key, int tailBytes) {
        int groups = key.length() / GROUP_BYTES + 1;
        byte[] encoded = new byte[groups * (GROUP_BYTES + 1) + tailBytes];
        int whole = groups - 1;
        for (int group = 0; group < whole; group++) {
            int at = group * (GROUP_BYTES + 1);
            key.copyLongTo(group * GROUP_BYTES, encoded, at);
            encoded[at + GROUP_BYTES] = (byte) 0xff;
        }
        for (int i = whole * GROUP_BYTES; i < key.length(); i++) {
            encoded[i + whole] = key.get(i);
        }
        int padding = groups * GROUP_BYTES - key.length();
        encoded[groups * (GROUP_BYTES + 1) - 1] = (byte) (0xff - padding);
        return encoded;
    }

    private static void putFlipped(byte[] target, int at, long timestamp) {
        LONGS.set(target, at, ~timestamp);
    }
}

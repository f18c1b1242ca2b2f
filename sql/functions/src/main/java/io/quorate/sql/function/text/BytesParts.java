package io.quorate.sql.function.text;

import static io.quorate.sql.function.registry.Args.bytesAt;
import static io.quorate.sql.function.registry.Args.longAt;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.function.registry.FunctionErrors;
import io.quorate.sql.function.registry.Registry;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.ValueSize;
import java.nio.charset.StandardCharsets;

/// Byte strings by their bits and as patterns.
public final class BytesParts {
    private BytesParts() {}

    public static void register(Registry registry) {
        registry.function(
                "byteaoverlay",
                (c, a) -> overlay(bytesAt(a, 0), bytesAt(a, 1), longAt(a, 2), longAt(a, 3)));
        registry.function(
                "byteaoverlay_no_len",
                (c, a) ->
                        overlay(
                                bytesAt(a, 0),
                                bytesAt(a, 1),
                                longAt(a, 2),
                                bytesAt(a, 1).length()));
        registry.function("bytealike", (c, a) -> like(bytesAt(a, 0), bytesAt(a, 1)));
        registry.function(
                "like_escape_bytea",
                (c, a) ->
                        ByteSlice.wrap(
                                Like.withEscape(latin(bytesAt(a, 0)), latin(bytesAt(a, 1)))
                                        .getBytes(StandardCharsets.ISO_8859_1)));
        registry.function("byteanlike", (c, a) -> !like(bytesAt(a, 0), bytesAt(a, 1)));
        registry.function(
                "bytea_bit_count",
                (c, a) -> {
                    long count = 0;
                    for (byte each : bytesAt(a, 0).toByteArray()) {
                        count += Integer.bitCount(each & 0xff);
                    }
                    return count;
                });
        registry.function(
                "byteaGetBit",
                (c, a) -> {
                    long bit = requireBit(bytesAt(a, 0), longAt(a, 1));
                    return (long) (bytesAt(a, 0).get((int) (bit / 8)) >> bit % 8 & 1);
                });
        registry.function(
                "byteaSetBit",
                (c, a) -> {
                    long bit = requireBit(bytesAt(a, 0), longAt(a, 1));
                    long value = longAt(a, 2);
                    if (value != 0 && value != 1) {
                        throw FunctionErrors.invalidParameter("new bit must be 0 or 1");
                    }
                    byte[] bytes = bytesAt(a, 0).toByteArray();
                    int mask = 1 << bit % 8;
                    int old = bytes[(int) (bit / 8)] & ~mask;
                    bytes[(int) (bit / 8)] = (byte) (value == 1 ? old | mask : old);
                    return ByteSlice.wrap(bytes);
                });
    }

    private static ByteSlice overlay(ByteSlice bytes, ByteSlice part, long start, long length) {
        if (start <= 0) {
            throw new QuorateException(
                    ErrorCode.SUBSTRING_ERROR, "negative substring length not allowed");
        }
        if (start + length > Integer.MAX_VALUE) {
            throw FunctionErrors.outOfRange(SqlType.INT4);
        }
        int before = Math.clamp(start - 1, 0, bytes.length());
        int behind = Math.clamp(start - 1 + length, 0, bytes.length());
        ValueSize.check((long) before + part.length() + bytes.length() - behind);
        return bytes.slice(0, before).concat(part).concat(bytes.slice(behind));
    }

    /// A character of Latin-1 stands for each byte.
    private static boolean like(ByteSlice bytes, ByteSlice pattern) {
        return Like.matches(latin(bytes), latin(pattern));
    }

    /// A character for each byte.
    private static String latin(ByteSlice bytes) {
        return new String(bytes.toByteArray(), StandardCharsets.ISO_8859_1);
    }

    private static long requireBit(ByteSlice bytes, long bit) {
        if (bit < 0 || bit >= 8L * bytes.length()) {
            throw new QuorateException(
                    ErrorCode.ARRAY_SUBSCRIPT_ERROR,
                    "index " + bit + " out of valid range, 0.." + (8L * bytes.length() - 1));
        }
        return bit;
    }
}

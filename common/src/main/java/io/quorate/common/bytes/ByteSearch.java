package io.quorate.common.bytes;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/// Finds the bytes that a text format must escape, eight at a time.
public final class ByteSearch {
    private static final VarHandle LONGS =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long ONES = 0x0101010101010101L;
    private static final long HIGH_BITS = 0x8080808080808080L;

    private ByteSearch() {}

    /// The index of the first byte below 0x20 or equal to one of two ASCII characters; `to` if there is none.
    public static int controlOr(char one, char other, byte[] bytes, int from, int to) {
        long ones = one * ONES;
        long others = other * ONES;
        int at = from;
        for (; at < to && at <= bytes.length - Long.BYTES; at += Long.BYTES) {
            long word = (long) LONGS.get(bytes, at);
            // A match underflows and sets its high bit. Its borrow disturbs only later bytes.
            long underflows =
                    (word - ' ' * ONES) | ((word ^ ones) - ONES) | ((word ^ others) - ONES);
            long matches = underflows & ~word & HIGH_BITS;
            if (matches != 0) {
                return Math.min(to, at + Long.numberOfTrailingZeros(matches) / Byte.SIZE);
            }
        }
        for (; at < to; at++) {
            int next = bytes[at] & 0xff;
            if (next < ' ' || next == one || next == other) {
                return at;
            }
        }
        return to;
    }
}

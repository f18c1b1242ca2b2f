package io.quorate.sql.type;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.IntBinaryOperator;
import org.jspecify.annotations.Nullable;

/// A value of `bit(n)` and `bit varying(n)`: any number of bits, the first one the highest of the first
/// byte. Immutable.
public final class BitString implements Comparable<BitString> {
    private static final int BITS_MAX = Integer.MAX_VALUE - (Byte.SIZE - 1);

    /// The most bits that `bit(n)` takes.
    static final int LENGTH_MAX = 83_886_080;

    public static final BitString EMPTY = new BitString(0, new byte[0]);

    private final int length;

    /// As many as the bits need; what is left of the last one is zero.
    private final byte[] bytes;

    private BitString(int length, byte[] bytes) {
        this.length = length;
        this.bytes = bytes;
    }

    /// @param bytes as many as the bits need; what lies behind the last bit is taken as zero
    public static BitString of(int length, byte[] bytes) {
        Check.that(
                bytes.length == bytesOf(length), "%s bits are not %s bytes", length, bytes.length);
        byte[] own = bytes.clone();
        int rest = length % Byte.SIZE;
        if (rest > 0) {
            own[own.length - 1] &= (byte) (0xff00 >> rest);
        }
        return new BitString(length, own);
    }

    public static int bytesOf(int length) {
        return (length + Byte.SIZE - 1) / Byte.SIZE;
    }

    /// `101`, `b101`, `x5`; 22P02 for what is no digit.
    public static BitString parse(String text) {
        boolean hexadecimal = text.startsWith("x") || text.startsWith("X");
        boolean marked = hexadecimal || text.startsWith("b") || text.startsWith("B");
        return parse(text.substring(marked ? 1 : 0), hexadecimal);
    }

    /// As [#parse(String)], without a letter before the digits.
    public static BitString parse(String digits, boolean hexadecimal) {
        int bitsPerDigit = hexadecimal ? 4 : 1;
        int length = Math.multiplyExact(digits.length(), bitsPerDigit);
        byte[] bytes = new byte[bytesOf(length)];
        for (int i = 0; i < digits.length(); i++) {
            char c = digits.charAt(i);
            int digit = c < 128 ? Character.digit(c, 1 << bitsPerDigit) : -1;
            if (hexadecimal ? digit < 0 : c != '0' && c != '1') {
                throw new QuorateException(
                        ErrorCode.INVALID_TEXT_REPRESENTATION,
                        "\""
                                + Character.toString(digits.codePointAt(i))
                                + "\" is not a valid "
                                + (hexadecimal ? "hexadecimal" : "binary")
                                + " digit");
            }
            int at = i * bitsPerDigit;
            int value = hexadecimal ? digit : c - '0';
            bytes[at / Byte.SIZE] |= (byte) (value << Byte.SIZE - bitsPerDigit - at % Byte.SIZE);
        }
        return new BitString(length, bytes);
    }

    /// The lowest bits of a number; a longer string begins with copies of the number's sign.
    public static BitString ofNumber(long value, int length) {
        byte[] bytes = new byte[bytesOf(length)];
        for (int i = 0; i < length; i++) {
            long bit = value >> Math.min(length - 1 - i, Long.SIZE - 1) & 1;
            bytes[i / Byte.SIZE] |= (byte) (bit << Byte.SIZE - 1 - i % Byte.SIZE);
        }
        return new BitString(length, bytes);
    }

    /// The number that the bits write; of 64 bits the first is the sign. There are no more.
    public long toNumber() {
        long value = 0;
        for (int i = 0; i < length; i++) {
            value = value << 1 | get(i);
        }
        return value;
    }

    public int length() {
        return length;
    }

    /// A copy.
    public byte[] toBytes() {
        return bytes.clone();
    }

    /// @param index from 0
    public int get(int index) {
        return bytes[index / Byte.SIZE] >> Byte.SIZE - 1 - index % Byte.SIZE & 1;
    }

    /// @param index from 0
    public BitString with(int index, int bit) {
        byte[] changed = bytes.clone();
        int mask = 1 << Byte.SIZE - 1 - index % Byte.SIZE;
        int others = changed[index / Byte.SIZE] & ~mask;
        changed[index / Byte.SIZE] = (byte) (bit == 0 ? others : others | mask);
        return new BitString(length, changed);
    }

    public int count() {
        int count = 0;
        for (byte each : bytes) {
            count += Integer.bitCount(each & 0xff);
        }
        return count;
    }

    /// Counts the positions at which a string of the same length has another bit.
    public int countDiffering(BitString other) {
        ByteBuffer left = ByteBuffer.wrap(bytes);
        ByteBuffer right = ByteBuffer.wrap(other.bytes);
        int count = 0;
        while (left.remaining() >= Long.BYTES) {
            count += Long.bitCount(left.getLong() ^ right.getLong());
        }
        while (left.hasRemaining()) {
            count += Integer.bitCount((left.get() ^ right.get()) & 0xff);
        }
        return count;
    }

    /// Cut off or filled up with zeros at the end.
    public BitString toLength(int newLength) {
        return newLength == length ? this : of(newLength, Arrays.copyOf(bytes, bytesOf(newLength)));
    }

    /// The bits from one place up to another, counted from 0, both within the string.
    public BitString slice(int from, int to) {
        return shiftLeft(from).toLength(to - from);
    }

    public BitString concat(BitString other) {
        if ((long) length + other.length > BITS_MAX) {
            throw new QuorateException(
                    ErrorCode.PROGRAM_LIMIT_EXCEEDED,
                    "bit string length exceeds the maximum allowed (" + BITS_MAX + ")");
        }
        int whole = length + other.length;
        ValueSize.check(whole / Byte.SIZE);
        BitString behind = other.toLength(whole).shiftRight(length);
        return toLength(whole).combine(behind, (a, b) -> a | b);
    }

    /// Towards the first bit, in a string of the same length.
    public BitString shiftLeft(int places) {
        if (places >= length) {
            return new BitString(length, new byte[bytes.length]);
        }
        byte[] moved = new byte[bytes.length];
        int skipped = places / Byte.SIZE;
        int rest = places % Byte.SIZE;
        for (int i = skipped; i < bytes.length; i++) {
            int next = i + 1 < bytes.length ? bytes[i + 1] & 0xff : 0;
            moved[i - skipped] =
                    (byte) (((bytes[i] & 0xff) << Byte.SIZE | next) >> Byte.SIZE - rest);
        }
        return new BitString(length, moved);
    }

    /// Away from the first bit, in a string of the same length.
    public BitString shiftRight(int places) {
        if (places >= length) {
            return new BitString(length, new byte[bytes.length]);
        }
        byte[] moved = new byte[bytes.length];
        int skipped = places / Byte.SIZE;
        int rest = places % Byte.SIZE;
        for (int i = skipped; i < bytes.length; i++) {
            int before = i > skipped ? bytes[i - skipped - 1] & 0xff : 0;
            moved[i] = (byte) ((before << Byte.SIZE | bytes[i - skipped] & 0xff) >> rest);
        }
        return of(length, moved);
    }

    public BitString not() {
        return combine(this, (a, b) -> ~a);
    }

    /// Byte by byte, with a string of the same length.
    public BitString combine(BitString other, IntBinaryOperator operator) {
        byte[] combined = new byte[bytes.length];
        for (int i = 0; i < bytes.length; i++) {
            combined[i] = (byte) operator.applyAsInt(bytes[i], other.bytes[i]);
        }
        return of(length, combined);
    }

    /// By their bytes, then by their length.
    @Override
    public int compareTo(BitString other) {
        int order = Arrays.compareUnsigned(bytes, other.bytes);
        return order != 0 ? order : Integer.compare(length, other.length);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof BitString bits
                && length == bits.length
                && Arrays.equals(bytes, bits.bytes);
    }

    @Override
    public int hashCode() {
        return 31 * length + Arrays.hashCode(bytes);
    }

    /// The binary digits.
    @Override
    public String toString() {
        // The digits take eight times the bytes of the value, in the builder and in the string.
        ValueSize.count(2L * length);
        StringBuilder digits = new StringBuilder(length);
        for (int i = 0; i < length; i++) {
            digits.append(get(i) == 0 ? '0' : '1');
        }
        return digits.toString();
    }
}

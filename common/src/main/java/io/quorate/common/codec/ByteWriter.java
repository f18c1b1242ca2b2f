package io.quorate.common.codec;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.bytes.Utf8;
import io.quorate.common.check.Check;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;

/// A growing buffer with a write position at its end. Not safe for several threads.
public final class ByteWriter {
    private static final VarHandle LONGS =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private static final long[] POWERS_OF_TEN =
            LongStream.iterate(1, power -> power * 10).limit(19).toArray();
    private static final byte[] HEX_DIGITS = "0123456789abcdef".getBytes(StandardCharsets.US_ASCII);

    /// The least room that is left after growing, so that the few bytes behind a large value do not double the array.
    private static final int SPARE_BYTES = 64;

    private byte[] array;
    private int length;

    public ByteWriter() {
        this(64);
    }

    public ByteWriter(int capacityBytes) {
        array = new byte[capacityBytes];
    }

    public int length() {
        return length;
    }

    public void putByte(int value) {
        reserve(1);
        array[length++] = (byte) value;
    }

    public void putBoolean(boolean value) {
        putByte(value ? 1 : 0);
    }

    public void putShort(int value) {
        reserve(2);
        array[length++] = (byte) (value >>> 8);
        array[length++] = (byte) value;
    }

    public void putInt(int value) {
        reserve(4);
        setInt(length, value);
        length += 4;
    }

    public void putLong(long value) {
        reserve(8);
        LONGS.set(array, length, value);
        length += 8;
    }

    public void putDouble(double value) {
        putLong(Double.doubleToLongBits(value));
    }

    /// LEB128 of a number that is usually small and never negative; a negative one takes ten bytes.
    public void putVarLong(long value) {
        if (value >>> 7 == 0) {
            putByte((int) value);
        } else {
            putWideVarLong(value);
        }
    }

    private void putWideVarLong(long value) {
        reserve(varLongBytes(value));
        long rest = value;
        while ((rest & ~0x7fL) != 0) {
            array[length++] = (byte) (rest | 0x80);
            rest >>>= 7;
        }
        array[length++] = (byte) rest;
    }

    /// How many bytes [#putVarLong] writes.
    public static int varLongBytes(long value) {
        return (Long.SIZE + 6 - Long.numberOfLeadingZeros(value | 1)) / 7;
    }

    /// How many bytes [#putBytes] writes.
    public static int sizeOf(ByteSlice bytes) {
        return varLongBytes(bytes.length()) + bytes.length();
    }

    public void putVarInt(int value) {
        putVarLong(value & 0xffff_ffffL);
    }

    /// The number in decimal digits, as text has it.
    public void putDecimal(long value) {
        if (value == Long.MIN_VALUE) {
            putRaw(Long.toString(value).getBytes(StandardCharsets.US_ASCII));
            return;
        }
        if (value < 0) {
            putByte('-');
        }
        putDigits(Math.abs(value), 1);
    }

    /// A number that is not negative in decimal digits, with leading zeros up to a width of 1 to 19.
    public void putDigits(long value, int widthMin) {
        int digits = widthMin;
        while (digits < POWERS_OF_TEN.length && value >= POWERS_OF_TEN[digits]) {
            digits++;
        }
        reserve(digits);
        long rest = value;
        int at = length + digits;
        for (; at - length >= 2; at -= 2) {
            long higher = rest / 100;
            setTwoDigits(at - 2, (int) (rest - higher * 100));
            rest = higher;
        }
        if (at > length) {
            array[length] = (byte) ('0' + rest);
        }
        length += digits;
    }

    /// A separator, then a number from 0 to 99 in two digits.
    public void putTwoDigits(char separator, int value) {
        reserve(3);
        array[length] = (byte) separator;
        setTwoDigits(length + 1, value);
        length += 3;
    }

    private void setTwoDigits(int position, int value) {
        int tens = value / 10;
        array[position] = (byte) ('0' + tens);
        array[position + 1] = (byte) ('0' + value - tens * 10);
    }

    /// The last digits of a number in lower-case hexadecimal.
    public void putHex(long value, int digits) {
        reserve(digits);
        long rest = value;
        for (int at = length + digits - 1; at >= length; at--) {
            array[at] = HEX_DIGITS[(int) rest & 0xf];
            rest >>>= 4;
        }
        length += digits;
    }

    /// The text in UTF-8, without its length.
    public void putUtf8(String text) {
        if (text.length() < Utf8.LONG_LENGTH) {
            putRaw(text.getBytes(StandardCharsets.UTF_8));
            return;
        }
        List<ByteSlice> parts = Utf8.encode(text);
        reserve(Math.toIntExact(parts.stream().mapToLong(ByteSlice::length).sum()));
        parts.forEach(this::putRaw);
    }

    /// The bytes alone, without their length.
    public void putRaw(ByteSlice bytes) {
        reserve(bytes.length());
        bytes.copyTo(array, length);
        length += bytes.length();
    }

    public void putRaw(byte[] bytes) {
        putRaw(bytes, 0, bytes.length);
    }

    public void putRaw(byte[] bytes, int offset, int count) {
        reserve(count);
        System.arraycopy(bytes, offset, array, length, count);
        length += count;
    }

    /// The length as a variable number, then the bytes.
    public void putBytes(ByteSlice bytes) {
        putVarInt(bytes.length());
        putRaw(bytes);
    }

    public void putString(String text) {
        byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
        putVarInt(utf8.length);
        putRaw(utf8);
    }

    /// Overwrites four bytes written before, for a length known only afterwards.
    public void setInt(int position, int value) {
        array[position] = (byte) (value >>> 24);
        array[position + 1] = (byte) (value >>> 16);
        array[position + 2] = (byte) (value >>> 8);
        array[position + 3] = (byte) value;
    }

    /// What was written so far, as a copy.
    public ByteSlice toSlice() {
        return ByteSlice.copyOf(array, 0, length);
    }

    /// What was written so far, without a copy: nothing may be written any more.
    public ByteSlice intoSlice() {
        return ByteSlice.wrap(array, 0, length);
    }

    /// What was written so far, decoded as UTF-8.
    public String toUtf8() {
        return new String(array, 0, length, StandardCharsets.UTF_8);
    }

    public byte[] toByteArray() {
        return Arrays.copyOf(array, length);
    }

    /// The buffer itself, valid up to [#length()] and until the next put; for handing to a sink
    /// without a copy.
    public byte[] backingArray() {
        return array;
    }

    /// Takes back what was written from `newLength` on.
    public void truncate(int newLength) {
        Check.that(
                newLength >= 0 && newLength <= length, "truncate to %d of %d", newLength, length);
        length = newLength;
    }

    public void clear() {
        length = 0;
    }

    /// Empties it and replaces its array, which may have grown large.
    public void reset(int capacityBytes) {
        array = new byte[capacityBytes];
        length = 0;
    }

    private void reserve(int count) {
        if (array.length - length < count) {
            array = Arrays.copyOf(array, Math.max(array.length * 2, length + count + SPARE_BYTES));
        }
    }
}

package io.quorate.common.codec;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// A growing buffer with a write position at its end. Not safe for several threads.
public final class ByteWriter {
    private static final VarHandle LONGS =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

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
        reserve(20);
        long rest = Math.abs(value);
        int digits = 1;
        for (long bound = 10; digits < 19 && rest >= bound; bound *= 10) {
            digits++;
        }
        if (value < 0) {
            array[length++] = '-';
        }
        for (int i = length + digits - 1; i >= length; i--) {
            array[i] = (byte) ('0' + rest % 10);
            rest /= 10;
        }
        length += digits;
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
            array = Arrays.copyOf(array, Math.max(array.length * 2, length + count));
        }
    }
}

package io.quorate.sql.type.encoding;

import io.quorate.common.bytes.ByteSlice;

/// Reads and writes the [stored encoding][ValueEncoding] of a *short* decimal without making its
/// object. Such a value is finite, with a scale below 128 and an unscaled number of up to 56 bits.
/// Its encoding is the kind, the scale, the length of the number, and the number.
public final class ShortDecimals {
    private static final int HEADER_BYTES = 3;
    private static final int NUMBER_BYTES_MAX = 7;

    private ShortDecimals() {}

    /// @param encoded a value of type `numeric`
    public static boolean isShort(ByteSlice encoded) {
        int numberBytes = encoded.length() - HEADER_BYTES;
        return numberBytes > 0
                && numberBytes <= NUMBER_BYTES_MAX
                && encoded.get(0) == ValueEncoding.NUMERIC_FINITE
                && scale(encoded) >= 0
                && encoded.get(2) == numberBytes;
    }

    public static int scale(ByteSlice encoded) {
        return encoded.get(1);
    }

    public static long unscaled(ByteSlice encoded) {
        long number = encoded.get(HEADER_BYTES);
        for (int i = HEADER_BYTES + 1; i < encoded.length(); i++) {
            number = number << Byte.SIZE | Byte.toUnsignedLong(encoded.get(i));
        }
        return number;
    }

    public static ByteSlice encode(long unscaled, int scale) {
        int magnitudeBits =
                Long.SIZE - Long.numberOfLeadingZeros(unscaled < 0 ? ~unscaled : unscaled);
        int numberBytes = magnitudeBits / Byte.SIZE + 1;
        byte[] bytes = new byte[HEADER_BYTES + numberBytes];
        bytes[0] = ValueEncoding.NUMERIC_FINITE;
        bytes[1] = (byte) scale;
        bytes[2] = (byte) numberBytes;
        for (int i = 0; i < numberBytes; i++) {
            bytes[bytes.length - 1 - i] = (byte) (unscaled >> (i * Byte.SIZE));
        }
        return ByteSlice.wrap(bytes);
    }
}

package io.quorate.sql.function.crypto;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;

/// Reads a sequence of OpenPGP packets, or the fields of one. Reading past the end fails as corrupt data.
final class PacketReader {
    private static final int HEADER_BIT = 0x80;
    private static final int NEW_FORMAT_BIT = 0x40;

    /// The first bytes of a length in the new format, from which its longer forms start.
    private static final int TWO_BYTE_LENGTH = 192;

    private static final int PARTIAL_LENGTH = 224;
    private static final int FIVE_BYTE_LENGTH = 255;

    private final ByteSlice bytes;
    private int position;

    PacketReader(ByteSlice bytes) {
        this.bytes = bytes;
    }

    boolean hasMore() {
        return position < bytes.length();
    }

    /// Returns the tag of the next packet, without consuming anything.
    int nextTag() {
        Cancellation.step();
        int header = Byte.toUnsignedInt(bytes.get(position));
        if ((header & HEADER_BIT) == 0) {
            throw CryptoFailure.CORRUPT_DATA.error();
        }
        return (header & NEW_FORMAT_BIT) == 0 ? (header >> 2) & 0x0f : header & 0x3f;
    }

    /// Consumes the next packet, and returns a reader of its body.
    PacketReader nextBody() {
        int header = octet();
        if ((header & NEW_FORMAT_BIT) == 0) {
            int lengthType = header & 3;
            return new PacketReader(lengthType == 3 ? rest() : slice(unsigned(1 << lengthType)));
        }
        ByteArrayOutputStream parts = new ByteArrayOutputStream();
        int first = octet();
        while (first >= PARTIAL_LENGTH && first < FIVE_BYTE_LENGTH) {
            Cancellation.step();
            parts.writeBytes(take(1 << (first - PARTIAL_LENGTH)));
            first = octet();
        }
        ByteSlice last = slice(lastLength(first));
        return new PacketReader(
                parts.size() == 0 ? last : ByteSlice.wrap(parts.toByteArray()).concat(last));
    }

    private long lastLength(int first) {
        if (first < TWO_BYTE_LENGTH) {
            return first;
        }
        return first == FIVE_BYTE_LENGTH
                ? unsigned(4)
                : ((first - TWO_BYTE_LENGTH) << 8) + unsigned(1) + TWO_BYTE_LENGTH;
    }

    int octet() {
        return (int) unsigned(1);
    }

    /// Reads a big-endian number of this many bytes.
    long unsigned(int length) {
        long number = 0;
        for (byte each : take(length)) {
            number = (number << 8) | Byte.toUnsignedLong(each);
        }
        return number;
    }

    /// Reads this many multiprecision integers.
    List<BigInteger> integers(int count) {
        List<BigInteger> integers = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            integers.add(new BigInteger(1, take(Math.ceilDiv((int) unsigned(2), Byte.SIZE))));
        }
        return integers;
    }

    byte[] take(int length) {
        return slice(length).toByteArray();
    }

    void skip(int length) {
        if (length > bytes.length() - position) {
            throw CryptoFailure.CORRUPT_DATA.error();
        }
        position += length;
    }

    ByteSlice rest() {
        return slice(bytes.length() - position);
    }

    /// Returns all bytes that have been read.
    byte[] consumed() {
        return bytes.slice(0, position).toByteArray();
    }

    void requireEnd() {
        if (hasMore()) {
            throw CryptoFailure.CORRUPT_DATA.error();
        }
    }

    private ByteSlice slice(long length) {
        int start = position;
        skip((int) Math.min(length, Integer.MAX_VALUE));
        return bytes.slice(start, position);
    }
}

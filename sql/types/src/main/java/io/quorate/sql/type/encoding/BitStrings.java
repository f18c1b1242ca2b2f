package io.quorate.sql.type.encoding;

import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.type.BitString;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeErrors;
import io.quorate.sql.type.TypeKind;

/// How bit strings are fitted to their types, and what they are as bytes.
public final class BitStrings {

    private BitStrings() {}

    /// `bit(n)` has n bits and `bit varying(n)` no more. An explicit cast cuts off or fills up with
    /// zeros at the end; else 22026 and 22001.
    static BitString fit(SqlType type, BitString value, boolean explicit) {
        int length = type.typmod();
        boolean varying = type.kind() == TypeKind.VARBIT;
        if (length == value.length() || varying && value.length() < length) {
            return value;
        }
        if (explicit) {
            return value.toLength(length);
        }
        throw varying
                ? new QuorateException(
                        ErrorCode.STRING_DATA_RIGHT_TRUNCATION,
                        "bit string too long for type " + type.format())
                : new QuorateException(
                        ErrorCode.STRING_DATA_LENGTH_MISMATCH,
                        "bit string length "
                                + value.length()
                                + " does not match type "
                                + type.format());
    }

    /// The number that the bits write; 22003 where there are more than the type has.
    public static long toInteger(BitString value, SqlType type) {
        if (value.length() > type.lengthBytes() * Byte.SIZE) {
            throw TypeErrors.outOfRange(type);
        }
        long number = value.toNumber();
        return type.kind() == TypeKind.INT4 ? (int) number : number;
    }

    /// In keys: the bytes in groups, then how many bits the last one has.
    static void putKey(BitString value, ByteWriter writer) {
        KeyEncoding.putGroups(value.toBytes(), writer);
        writer.putByte(value.length() == 0 ? 0 : (value.length() - 1) % Byte.SIZE + 1);
    }

    static BitString getKey(ByteReader reader) {
        byte[] bytes = KeyEncoding.getGroups(reader).toByteArray();
        int inLast = reader.getByte();
        boolean fits = bytes.length == 0 ? inLast == 0 : inLast >= 1 && inLast <= Byte.SIZE;
        if (!fits) {
            throw new CorruptBytes("the last byte of a bit string has " + inLast + " bits");
        }
        return BitString.of(
                bytes.length * Byte.SIZE - (bytes.length == 0 ? 0 : Byte.SIZE - inLast), bytes);
    }

    /// In rows: the number of bits, then the bytes.
    static void putValue(BitString value, ByteWriter writer) {
        writer.putVarInt(value.length());
        writer.putRaw(value.toBytes());
    }

    static BitString getValue(ByteReader reader) {
        return get(reader.getVarInt(), reader);
    }

    /// On the wire: the number of bits in four bytes, then the bytes.
    static void putBinary(BitString value, ByteWriter writer) {
        writer.putInt(value.length());
        writer.putRaw(value.toBytes());
    }

    static BitString getBinary(ByteReader reader) {
        int length = reader.getInt();
        if (length < 0) {
            throw TypeErrors.invalidBinary("invalid length in external bit string");
        }
        return get(length, reader);
    }

    private static BitString get(int length, ByteReader reader) {
        if (reader.remaining() != BitString.bytesOf(length)) {
            throw new CorruptBytes(length + " bits are not " + reader.remaining() + " bytes");
        }
        return BitString.of(length, reader.getRaw(reader.remaining()).toByteArray());
    }
}

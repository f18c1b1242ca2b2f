package io.quorate.sql.type.encoding;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.common.error.QuorateException;
import io.quorate.common.memory.StatementMemory;
import io.quorate.sql.decimal.Decimals;
import io.quorate.sql.json.Json;
import io.quorate.sql.json.JsonBytes;
import io.quorate.sql.json.path.JsonPath;
import io.quorate.sql.type.BitString;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeErrors;
import io.quorate.sql.type.TypedDatum;
import io.quorate.sql.type.Typmods;
import io.quorate.sql.type.ValueSize;
import io.quorate.sql.type.datetime.Interval;
import io.quorate.sql.type.datetime.ZonedTime;
import io.quorate.sql.type.numeric.Numeric;
import io.quorate.sql.type.value.Multirange;
import io.quorate.sql.type.value.Range;
import io.quorate.sql.type.value.ValueForms;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Values as parts of stored rows: compact, exact, without an order. NULL and the length of the
/// bytes are the row's business.
///
/// The layout is described in `docs/internals/storage-format.md`; the row's own version byte covers
/// it.
public final class ValueEncoding {
    public static final int VERSION = 1;

    private static final int NUMERIC_NAN = 1;
    private static final int NUMERIC_POSITIVE_INFINITY = 2;
    private static final int NUMERIC_NEGATIVE_INFINITY = 3;
    static final int NUMERIC_FINITE = 0;

    private ValueEncoding() {}

    public static void encode(SqlType type, Object value, ByteWriter writer) {
        switch (type.kind()) {
            case BOOL -> writer.putBoolean((Boolean) value);
            case INT2, INT4, INT8, MONEY, OID, ENUM, DATE, TIME, TIMESTAMP, TIMESTAMPTZ ->
                    putZigZag((Long) value, writer);
            case UNSIGNED8 -> writer.putVarLong((Long) value);
            case FLOAT4 -> writer.putInt(Float.floatToIntBits((Float) value));
            case FLOAT8 -> writer.putLong(Double.doubleToLongBits((Double) value));
            case NUMERIC -> putNumeric((Numeric) value, writer);
            case TEXT, VARCHAR, BPCHAR, CITEXT, CHAR, NAME, UNKNOWN, VOID, JSON ->
                    writer.putUtf8((String) value);
            case JSONPATH -> writer.putUtf8(value.toString());
            case JSONB -> JsonBytes.write((Json) value, writer);
            case BYTEA -> writer.putRaw((ByteSlice) value);
            case INTERVAL -> {
                Interval interval = (Interval) value;
                putZigZag(interval.months(), writer);
                putZigZag(interval.days(), writer);
                putZigZag(interval.micros(), writer);
            }
            case BIT, VARBIT -> BitStrings.putValue((BitString) value, writer);
            case TIMETZ -> {
                putZigZag(((ZonedTime) value).micros(), writer);
                putZigZag(((ZonedTime) value).offsetSeconds(), writer);
            }
            case UUID -> {
                writer.putLong(((UUID) value).getMostSignificantBits());
                writer.putLong(((UUID) value).getLeastSignificantBits());
            }
            case ARRAY, VECTOR -> putArray((SqlArray) value, writer);
            case CUSTOM -> ValueForms.of(type).write(value, writer);
            case RANGE -> RangeBytes.store((Range) value, writer);
            case MULTIRANGE -> RangeBytes.store((Multirange) value, writer);
            case RECORD -> putRecord(type, (List<?>) value, writer);
            case PSEUDO -> throw notStored(type);
        }
    }

    private static QuorateException notStored(SqlType type) {
        return TypeErrors.unsupported("a value of type " + type.format() + " cannot be stored");
    }

    /// The fields that are not null, under their numbers.
    private static void putRecord(SqlType type, List<?> record, ByteWriter writer) {
        if (!type.hasKnownFields()) {
            throw notStored(type);
        }
        ByteWriter part = new ByteWriter();
        for (int i = 0; i < type.fields().size(); i++) {
            SqlType.Field field = type.fields().get(i);
            Object value = ((TypedDatum) record.get(i)).value();
            if (value != null) {
                part.clear();
                encode(field.type(), value, part);
                writer.putVarInt(field.number());
                writer.putBytes(part.toSlice());
            }
        }
    }

    private static List<TypedDatum> getRecord(SqlType type, ByteReader reader) {
        Map<Integer, ByteSlice> stored = new TreeMap<>();
        while (reader.remaining() > 0) {
            stored.put(reader.getVarInt(), reader.getBytes());
        }
        List<TypedDatum> record = new ArrayList<>();
        for (SqlType.Field field : type.fields()) {
            ByteSlice bytes = stored.get(field.number());
            record.add(
                    new TypedDatum(
                            field.name(),
                            field.type(),
                            bytes == null ? null : decode(field.type(), bytes)));
        }
        return record;
    }

    /// @param bytes exactly what [#encode] appended
    public static Object decode(SqlType type, ByteSlice bytes) {
        ByteReader reader = new ByteReader(bytes);
        Object value = read(type, reader);
        reader.expectEnd();
        return value;
    }

    /// The value of a type whose values are numbers, except bool; without an object for it.
    public static long readNumber(ByteReader reader) {
        return getZigZag(reader);
    }

    private static Object read(SqlType type, ByteReader reader) {
        return switch (type.kind()) {
            case BOOL -> reader.getBoolean();
            case INT2, INT4, INT8, MONEY, OID, ENUM, DATE, TIME, TIMESTAMP, TIMESTAMPTZ ->
                    getZigZag(reader);
            case UNSIGNED8 -> reader.getVarLong();
            case FLOAT4 -> Float.intBitsToFloat(reader.getInt());
            case FLOAT8 -> Double.longBitsToDouble(reader.getLong());
            case NUMERIC -> getNumeric(reader);
            case TEXT, VARCHAR, BPCHAR, CITEXT, CHAR, NAME, UNKNOWN, VOID, JSON ->
                    reader.getRaw(reader.remaining()).toUtf8();
            case JSONPATH -> JsonPath.parseStored(reader.getRaw(reader.remaining()).toUtf8());
            case JSONB -> JsonBytes.read(reader);
            case BYTEA -> reader.getRaw(reader.remaining());
            case INTERVAL -> {
                int months = (int) getZigZag(reader);
                int days = (int) getZigZag(reader);
                yield new Interval(months, days, getZigZag(reader));
            }
            case BIT, VARBIT -> BitStrings.getValue(reader);
            case TIMETZ -> {
                long micros = getZigZag(reader);
                yield new ZonedTime(micros, (int) getZigZag(reader));
            }
            case UUID -> {
                long high = reader.getLong();
                yield new UUID(high, reader.getLong());
            }
            case ARRAY, VECTOR -> getArray(type, reader);
            case CUSTOM -> ValueForms.of(type).readStored(reader);
            case RANGE -> RangeBytes.load(type, reader);
            case MULTIRANGE -> RangeBytes.loadSet(type, reader);
            case RECORD -> getRecord(type, reader);
            case PSEUDO -> throw notStored(type);
        };
    }

    private static void putZigZag(long value, ByteWriter writer) {
        writer.putVarLong(value << 1 ^ value >> 63);
    }

    private static long getZigZag(ByteReader reader) {
        long value = reader.getVarLong();
        return value >>> 1 ^ -(value & 1);
    }

    private static void putNumeric(Numeric value, ByteWriter writer) {
        if (!value.isFinite()) {
            writer.putByte(
                    value.isNaN()
                            ? NUMERIC_NAN
                            : value.signum() > 0
                                    ? NUMERIC_POSITIVE_INFINITY
                                    : NUMERIC_NEGATIVE_INFINITY);
            return;
        }
        writer.putByte(NUMERIC_FINITE);
        Decimals.store(value.toBigDecimal(), writer);
    }

    private static Numeric getNumeric(ByteReader reader) {
        int kind = reader.getByte();
        return switch (kind) {
            case NUMERIC_NAN -> Numeric.NAN;
            case NUMERIC_POSITIVE_INFINITY -> Numeric.POSITIVE_INFINITY;
            case NUMERIC_NEGATIVE_INFINITY -> Numeric.NEGATIVE_INFINITY;
            case NUMERIC_FINITE -> {
                int scale = reader.getVarInt();
                ByteSlice digits = reader.getBytes();
                if (digits.isEmpty()) {
                    throw new CorruptBytes("a numeric has no digits");
                }
                yield Numeric.of(Decimals.of(digits, scale));
            }
            default -> throw new CorruptBytes("a numeric starts with " + kind);
        };
    }

    private static void putArray(SqlArray array, ByteWriter writer) {
        writer.putByte(array.dimensions());
        for (int i = 0; i < array.dimensions(); i++) {
            writer.putVarInt(array.length(i));
            putZigZag(array.lowerBound(i), writer);
        }
        ByteWriter element = new ByteWriter();
        for (int i = 0; i < array.size(); i++) {
            Object value = array.get(i);
            writer.putBoolean(value != null);
            if (value != null) {
                element.clear();
                encode(array.elementType(), value, element);
                writer.putBytes(element.toSlice());
            }
        }
    }

    private static SqlArray getArray(SqlType type, ByteReader reader) {
        SqlType elementType = TypeText.elementOf(type).withTypmod(Typmods.NONE);
        int dimensions = reader.getByte();
        int[] lengths = new int[dimensions];
        int[] lows = new int[dimensions];
        int size = dimensions == 0 ? 0 : 1;
        for (int i = 0; i < dimensions; i++) {
            lengths[i] = reader.getVarInt();
            lows[i] = (int) getZigZag(reader);
            size = Math.clamp((long) size * lengths[i], 0, Integer.MAX_VALUE);
        }
        if (size > reader.remaining()) {
            throw new CorruptBytes("an array of " + size + " elements is cut off");
        }
        @Nullable Object[] elements = new Object[size];
        long bytes = 0;
        long countedBytes = 0;
        for (int i = 0; i < size; i++) {
            elements[i] = reader.getBoolean() ? decode(elementType, reader.getBytes()) : null;
            bytes += ValueSize.ofElement(elements[i]);
            if (bytes - countedBytes >= StatementMemory.LARGE_BYTES) {
                ValueSize.count(bytes);
                countedBytes = bytes;
            }
        }
        return new SqlArray(elementType, lengths, lows, elements);
    }
}

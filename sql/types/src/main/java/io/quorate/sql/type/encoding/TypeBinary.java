package io.quorate.sql.type.encoding;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.json.Json;
import io.quorate.sql.json.JsonFormat;
import io.quorate.sql.json.JsonValues;
import io.quorate.sql.json.path.JsonPath;
import io.quorate.sql.type.BitString;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.StringTypes;
import io.quorate.sql.type.TypeErrors;
import io.quorate.sql.type.TypedDatum;
import io.quorate.sql.type.Types;
import io.quorate.sql.type.Typmods;
import io.quorate.sql.type.ValueSize;
import io.quorate.sql.type.datetime.DateTimes;
import io.quorate.sql.type.datetime.Interval;
import io.quorate.sql.type.datetime.ZonedTime;
import io.quorate.sql.type.datetime.Zones;
import io.quorate.sql.type.numeric.Numeric;
import io.quorate.sql.type.value.Multirange;
import io.quorate.sql.type.value.Range;
import io.quorate.sql.type.value.ValueForms;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// The binary form of values on the wire, as PostgreSQL's send and receive functions have it.
public final class TypeBinary {
    private static final int NULL_LENGTH = -1;
    private static final int JSONB_VERSION = 1;

    private TypeBinary() {}

    /// Appends the value without a length before it.
    public static void encode(SqlType type, Object value, ByteWriter writer) {
        encode(type, value, writer, SessionFormat.DEFAULT);
    }

    /// @param format knows the labels of enums, and the encoding of text
    public static void encode(SqlType type, Object value, ByteWriter writer, SessionFormat format) {
        switch (type.kind()) {
            case BOOL -> writer.putBoolean((Boolean) value);
            case INT2 -> writer.putShort(((Long) value).intValue());
            case INT4, OID, DATE -> writer.putInt(((Long) value).intValue());
            case INT8, UNSIGNED8, MONEY, TIME, TIMESTAMP, TIMESTAMPTZ ->
                    writer.putLong((Long) value);
            case FLOAT4 -> writer.putInt(Float.floatToIntBits((Float) value));
            case FLOAT8 -> writer.putLong(Double.doubleToLongBits((Double) value));
            case NUMERIC -> NumericBinary.encode((Numeric) value, writer);
            case TEXT, VARCHAR, BPCHAR, CITEXT, NAME, UNKNOWN, VOID, JSON ->
                    format.encoding().write((String) value, writer);
            case CHAR ->
                    writer.putByte(((String) value).isEmpty() ? 0 : ((String) value).charAt(0));
            case JSONPATH -> {
                writer.putByte(JSONB_VERSION);
                format.encoding().write(value.toString(), writer);
            }
            case JSONB -> {
                writer.putByte(JSONB_VERSION);
                int start = writer.length();
                JsonFormat.write((Json) value, writer);
                format.encoding().convertTail(writer, start);
            }
            case BYTEA -> writer.putRaw((ByteSlice) value);
            case INTERVAL -> {
                Interval interval = (Interval) value;
                writer.putLong(interval.micros());
                writer.putInt(interval.days());
                writer.putInt(interval.months());
            }
            case BIT, VARBIT -> BitStrings.putBinary((BitString) value, writer);
            case TIMETZ -> {
                writer.putLong(((ZonedTime) value).micros());
                writer.putInt(-((ZonedTime) value).offsetSeconds());
            }
            case UUID -> {
                writer.putLong(((UUID) value).getMostSignificantBits());
                writer.putLong(((UUID) value).getLeastSignificantBits());
            }
            case ARRAY, VECTOR -> encodeArray((SqlArray) value, writer, format);
            case CUSTOM -> ValueForms.of(type).send(value, writer, format);
            case RANGE -> RangeBytes.send((Range) value, writer, format);
            case MULTIRANGE -> RangeBytes.send((Multirange) value, writer, format);
            case RECORD -> encodeRecord((List<?>) value, writer, format);
            case ENUM -> format.encoding().write(TypeText.encode(type, value, format), writer);
            case PSEUDO -> throw noForm(type);
        }
    }

    /// 22P03 where the bytes do not form a value.
    ///
    /// @param format knows the labels of enums, and the encoding of text
    public static Object decode(SqlType type, ByteSlice bytes, SessionFormat format) {
        ByteReader reader = new ByteReader(bytes);
        try {
            Object value = read(type, reader, format);
            reader.expectEnd();
            return type.typmod() < 0 ? value : TypmodCoercion.coerceToTypmod(type, value, false);
        } catch (CorruptBytes damaged) {
            throw new QuorateException(
                    ErrorCode.INVALID_BINARY_REPRESENTATION,
                    "incorrect binary data format for type "
                            + type.format()
                            + ": "
                            + damaged.getMessage(),
                    damaged);
        }
    }

    private static Object read(SqlType type, ByteReader reader, SessionFormat format) {
        return switch (type.kind()) {
            case BOOL -> reader.getByte() != 0;
            case INT2 -> (long) (short) reader.getShort();
            case INT4 -> (long) reader.getInt();
            case OID -> reader.getInt() & 0xffff_ffffL;
            case DATE -> checkDate(reader.getInt());
            case INT8, UNSIGNED8, MONEY -> reader.getLong();
            case TIME -> checkTime(reader.getLong());
            case TIMESTAMP, TIMESTAMPTZ -> checkTimestamp(reader.getLong());
            case FLOAT4 -> Float.intBitsToFloat(reader.getInt());
            case FLOAT8 -> Double.longBitsToDouble(reader.getLong());
            case NUMERIC -> NumericBinary.decode(reader);
            case TEXT, VARCHAR, BPCHAR, CITEXT, UNKNOWN, VOID -> text(reader, format);
            case NAME -> StringTypes.fitName(text(reader, format));
            case CHAR -> {
                int code = reader.getByte();
                yield code == 0 ? "" : Character.toString(code);
            }
            case JSON -> TypeText.decode(type, text(reader, format), SessionFormat.DEFAULT);
            case JSONB -> JsonValues.parse(versioned(reader, "jsonb", format));
            case JSONPATH -> JsonPath.parse(versioned(reader, "jsonpath", format));
            case BYTEA -> reader.getRaw(reader.remaining());
            case INTERVAL -> {
                long micros = reader.getLong();
                int days = reader.getInt();
                yield new Interval(reader.getInt(), days, micros);
            }
            case BIT, VARBIT -> BitStrings.getBinary(reader);
            case TIMETZ -> {
                long micros = checkTime(reader.getLong());
                yield new ZonedTime(micros, checkOffset(-reader.getInt()));
            }
            case UUID -> {
                long high = reader.getLong();
                yield new UUID(high, reader.getLong());
            }
            case ARRAY -> readArray(type, reader, format);
            case VECTOR -> readArray(type, reader, format);
            case CUSTOM -> ValueForms.of(type).receive(reader, format);
            case RANGE -> RangeBytes.receive(type, reader, format);
            case MULTIRANGE -> RangeBytes.receiveSet(type, reader, format);
            case RECORD ->
                    !type.hasKnownFields()
                            ? readRecord(reader, format)
                            : readComposite(type, reader, format);
            case ENUM -> TypeText.decode(type, text(reader, format), format);
            case PSEUDO -> throw noForm(type);
        };
    }

    private static String text(ByteReader reader, SessionFormat format) {
        return format.encoding().decode(reader.getRaw(reader.remaining()));
    }

    private static String versioned(ByteReader reader, String type, SessionFormat format) {
        int version = reader.getByte();
        if (version != JSONB_VERSION) {
            throw new QuorateException(
                    ErrorCode.INTERNAL_ERROR, "unsupported " + type + " version number " + version);
        }
        return text(reader, format);
    }

    private static long checkDate(long days) {
        return DateTimes.isDateFinite(days) ? DateTimes.checkDate(days) : days;
    }

    private static long checkTimestamp(long micros) {
        return DateTimes.isTimestampFinite(micros) ? DateTimes.checkTimestamp(micros) : micros;
    }

    private static long checkTime(long micros) {
        if (micros < 0 || micros > DateTimes.MICROS_PER_DAY) {
            throw TypeErrors.dateTimeOverflow("time out of range");
        }
        return micros;
    }

    private static int checkOffset(int seconds) {
        if (Math.abs((long) seconds) >= Zones.OFFSET_SECONDS_MAX) {
            throw new QuorateException(
                    ErrorCode.INVALID_TIME_ZONE_DISPLACEMENT_VALUE,
                    "time zone displacement out of range");
        }
        return seconds;
    }

    private static void encodeArray(SqlArray array, ByteWriter writer, SessionFormat format) {
        writer.putInt(array.dimensions());
        boolean hasNull = false;
        for (int i = 0; i < array.size(); i++) {
            hasNull |= array.get(i) == null;
        }
        writer.putInt(hasNull ? 1 : 0);
        writer.putInt(array.elementType().oid());
        for (int i = 0; i < array.dimensions(); i++) {
            writer.putInt(array.length(i));
            writer.putInt(array.lowerBound(i));
        }
        for (int i = 0; i < array.size(); i++) {
            encodeField(array.elementType(), array.get(i), writer, format);
        }
    }

    /// Appends the length and the value, or -1 for NULL.
    public static void encodeField(
            SqlType type, @Nullable Object value, ByteWriter writer, SessionFormat format) {
        if (value == null) {
            writer.putInt(NULL_LENGTH);
            return;
        }
        int start = writer.length();
        writer.putInt(0);
        encode(type, value, writer, format);
        writer.setInt(start, writer.length() - start - 4);
    }

    private static @Nullable Object readField(
            SqlType type, ByteReader reader, SessionFormat format) {
        int length = reader.getInt();
        return length == NULL_LENGTH ? null : decode(type, reader.getRaw(length), format);
    }

    private static SqlArray readArray(SqlType type, ByteReader reader, SessionFormat format) {
        int dimensions = reader.getInt();
        int flags = reader.getInt();
        int elementOid = reader.getInt();
        SqlType elementType = TypeText.elementOf(type);
        if (dimensions < 0 || dimensions > SqlArray.DIMENSIONS_MAX) {
            throw TypeErrors.invalidBinary("invalid number of dimensions: " + dimensions);
        }
        if (flags != 0 && flags != 1) {
            throw TypeErrors.invalidBinary("invalid array flags");
        }
        if (elementOid != elementType.oid()
                && Types.byOid(elementOid) != null
                && Types.byOid(elementType.oid()) != null) {
            throw new QuorateException(
                    ErrorCode.DATATYPE_MISMATCH,
                    "binary data has array element type "
                            + elementOid
                            + " instead of expected "
                            + elementType.oid());
        }
        int[] lengths = new int[dimensions];
        int[] lows = new int[dimensions];
        long size = dimensions == 0 ? 0 : 1;
        for (int i = 0; i < dimensions; i++) {
            lengths[i] = reader.getInt();
            lows[i] = reader.getInt();
            size *= lengths[i];
            if (lengths[i] < 0 || size > reader.remaining()) {
                throw TypeErrors.invalidBinary("array size exceeds its bytes");
            }
        }
        SqlType plain = elementType.withTypmod(Typmods.NONE);
        if (size == 0) {
            return SqlArray.empty(plain);
        }
        ValueSize.checkElements(size);
        @Nullable Object[] elements = new Object[(int) size];
        for (int i = 0; i < elements.length; i++) {
            elements[i] = readField(plain, reader, format);
        }
        return new SqlArray(plain, lengths, lows, elements);
    }

    private static void encodeRecord(List<?> fields, ByteWriter writer, SessionFormat format) {
        writer.putInt(fields.size());
        for (Object each : fields) {
            TypedDatum field = (TypedDatum) each;
            writer.putInt(field.type().oid());
            encodeField(field.type(), field.value(), writer, format);
        }
    }

    private static List<TypedDatum> readRecord(ByteReader reader, SessionFormat format) {
        int count = reader.getInt();
        if (count < 0 || count > reader.remaining()) {
            throw TypeErrors.invalidBinary("wrong number of columns: " + count);
        }
        List<TypedDatum> fields = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            SqlType type = Types.byOid(reader.getInt());
            if (type == null) {
                throw TypeErrors.invalidBinary("unknown type of a record's column");
            }
            fields.add(new TypedDatum(type, readField(type, reader, format)));
        }
        return List.copyOf(fields);
    }

    private static List<TypedDatum> readComposite(
            SqlType type, ByteReader reader, SessionFormat format) {
        int count = reader.getInt();
        if (count != type.fields().size()) {
            throw new QuorateException(
                    ErrorCode.DATATYPE_MISMATCH,
                    "wrong number of columns: " + count + ", expected " + type.fields().size());
        }
        List<TypedDatum> fields = new ArrayList<>();
        for (SqlType.Field field : type.fields()) {
            int oid = reader.getInt();
            // As in PostgreSQL, only built-in types are compared: the oids of others differ between
            // clusters.
            if (oid != field.type().oid()
                    && Types.byOid(oid) != null
                    && Types.byOid(field.type().oid()) != null) {
                throw new QuorateException(
                        ErrorCode.DATATYPE_MISMATCH,
                        "binary data has type %d instead of expected %d in record column %d"
                                .formatted(oid, field.type().oid(), fields.size() + 1));
            }
            fields.add(
                    new TypedDatum(
                            field.name(), field.type(), readField(field.type(), reader, format)));
        }
        return List.copyOf(fields);
    }

    private static RuntimeException noForm(SqlType type) {
        return TypeErrors.unsupported(
                "no binary input or output function available for type " + type.format());
    }
}

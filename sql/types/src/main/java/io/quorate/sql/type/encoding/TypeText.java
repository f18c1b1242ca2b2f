package io.quorate.sql.type.encoding;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.decimal.Decimals;
import io.quorate.sql.json.Json;
import io.quorate.sql.json.JsonFormat;
import io.quorate.sql.json.JsonPiece;
import io.quorate.sql.json.JsonValues;
import io.quorate.sql.json.path.JsonPath;
import io.quorate.sql.type.BitString;
import io.quorate.sql.type.ObjectNames;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.StringTypes;
import io.quorate.sql.type.TypeCategory;
import io.quorate.sql.type.TypeErrors;
import io.quorate.sql.type.TypedDatum;
import io.quorate.sql.type.ValueSize;
import io.quorate.sql.type.datetime.DateTimeParser;
import io.quorate.sql.type.datetime.DateTimeText;
import io.quorate.sql.type.datetime.Interval;
import io.quorate.sql.type.datetime.IntervalParser;
import io.quorate.sql.type.datetime.IntervalText;
import io.quorate.sql.type.datetime.ZonedTime;
import io.quorate.sql.type.numeric.FloatText;
import io.quorate.sql.type.numeric.MoneyText;
import io.quorate.sql.type.numeric.NumberText;
import io.quorate.sql.type.numeric.Numeric;
import io.quorate.sql.type.numeric.UnsignedText;
import io.quorate.sql.type.value.Multirange;
import io.quorate.sql.type.value.Range;
import io.quorate.sql.type.value.ValueForms;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// The text form of values, to the character as PostgreSQL's input and output functions have it.
public final class TypeText {
    private TypeText() {}

    public static String encode(SqlType type, Object value, SessionFormat format) {
        return switch (type.kind()) {
            case BOOL -> (Boolean) value ? "t" : "f";
            case INT2, INT4, INT8, NUMERIC, UUID, JSONPATH -> value.toString();
            case OID -> encodeOid(type, (Long) value, format);
            case MONEY -> MoneyText.format((Long) value);
            case UNSIGNED8 ->
                    type.sameTypeAs(SqlType.PG_LSN)
                            ? UnsignedText.formatLsn((Long) value)
                            : Long.toUnsignedString((Long) value);
            case ENUM -> encodeEnum(type, (Long) value, format);
            case FLOAT4 -> FloatText.format((Float) value, format.extraFloatDigits());
            case FLOAT8 -> FloatText.format((Double) value, format.extraFloatDigits());
            case TEXT, VARCHAR, BPCHAR, CITEXT, NAME, UNKNOWN, VOID -> (String) value;
            case CHAR -> StringTypes.formatChar((String) value);
            case JSON -> (String) value;
            case JSONB -> JsonFormat.format((Json) value);
            case BYTEA -> ByteaText.format((ByteSlice) value, format.byteaHex());
            case BIT, VARBIT -> value.toString();
            case DATE, TIME, TIMETZ, TIMESTAMP, TIMESTAMPTZ -> {
                ByteWriter out = new ByteWriter(40);
                write(type, value, format, out);
                yield out.toUtf8();
            }
            case INTERVAL -> IntervalText.format((Interval) value, format.intervalStyle());
            case ARRAY -> ArrayText.format((SqlArray) value, format);
            case VECTOR -> encodeVector((SqlArray) value, format);
            case CUSTOM -> ValueForms.of(type).format(value, format);
            case RANGE -> RangeText.format((Range) value, format);
            case MULTIRANGE -> RangeText.format((Multirange) value, format);
            case RECORD -> encodeRecord((List<?>) value, format);
            case PSEUDO -> throw noForm(type, "display");
        };
    }

    /// Appends the text of [#encode] in UTF-8. The common types need no string for it.
    public static void write(SqlType type, Object value, SessionFormat format, ByteWriter out) {
        switch (type.kind()) {
            case BOOL -> out.putByte((Boolean) value ? 't' : 'f');
            case INT2, INT4, INT8 -> out.putDecimal((Long) value);
            case TEXT, VARCHAR, BPCHAR, JSON -> out.putUtf8((String) value);
            case NUMERIC -> writeNumeric((Numeric) value, out);
            case UUID -> writeUuid((UUID) value, out);
            case JSONB -> JsonFormat.write((Json) value, out);
            case DATE -> DateTimeText.writeDate((Long) value, format, out);
            case TIME -> DateTimeText.writeTime((Long) value, out);
            case TIMETZ -> DateTimeText.writeTimetz((ZonedTime) value, out);
            case TIMESTAMP -> DateTimeText.writeTimestamp((Long) value, format, out);
            case TIMESTAMPTZ -> DateTimeText.writeTimestamptz((Long) value, format, out);
            default -> out.putUtf8(encode(type, value, format));
        }
    }

    /// False if every [SessionFormat] gives the same output for the type, in text and in binary.
    public static boolean dependsOnFormat(SqlType type) {
        return switch (type.kind()) {
            case BOOL, INT2, INT4, INT8, TEXT, VARCHAR, BPCHAR, JSON, NUMERIC, UUID, JSONB -> false;
            case ARRAY -> type.element() == null || dependsOnFormat(elementOf(type));
            default -> true;
        };
    }

    private static void writeNumeric(Numeric value, ByteWriter out) {
        if (value.isFinite()) {
            Decimals.print(value.toBigDecimal(), out);
        } else {
            out.putUtf8(value.toString());
        }
    }

    private static void writeUuid(UUID value, ByteWriter out) {
        long high = value.getMostSignificantBits();
        long low = value.getLeastSignificantBits();
        out.putHex(high >>> 32, 8);
        out.putByte('-');
        out.putHex(high >>> 16, 4);
        out.putByte('-');
        out.putHex(high, 4);
        out.putByte('-');
        out.putHex(low >>> 48, 4);
        out.putByte('-');
        out.putHex(low, 12);
    }

    /// Reads a value and fits it to the type's modifier as PostgreSQL's input functions do (a
    /// string too long for `varchar(n)` is 22001).
    public static Object decode(SqlType type, String text, SessionFormat format) {
        Object value =
                switch (type.kind()) {
                    case BOOL -> decodeBool(text);
                    case INT2, INT4, INT8 -> NumberText.parseInteger(type, text);
                    case OID -> decodeOid(type, text, format);
                    case MONEY -> MoneyText.parse(text);
                    case UNSIGNED8 ->
                            type.sameTypeAs(SqlType.PG_LSN)
                                    ? UnsignedText.parseLsn(text)
                                    : UnsignedText.parse(text);
                    case ENUM -> decodeEnum(type, text, format);
                    case FLOAT4 -> NumberText.parseFloat4(text);
                    case FLOAT8 -> NumberText.parseFloat8(text);
                    case NUMERIC -> NumberText.parseNumeric(text);
                    case TEXT, VARCHAR, BPCHAR, CITEXT, UNKNOWN -> text;
                    case VOID -> "";
                    case CHAR -> StringTypes.fitChar(text);
                    case NAME -> StringTypes.fitName(text);
                    case BYTEA -> ByteaText.parse(text);
                    case DATE -> DateTimeParser.date(type, text, format);
                    case TIME -> DateTimeParser.time(type, text, format);
                    case BIT, VARBIT -> BitString.parse(text);
                    case TIMETZ -> DateTimeParser.timetz(type, text, format);
                    case TIMESTAMP, TIMESTAMPTZ -> DateTimeParser.timestamp(type, text, format);
                    case INTERVAL ->
                            IntervalParser.parse(text, type.typmod(), format.intervalStyle());
                    case UUID -> decodeUuid(text);
                    case JSON -> {
                        JsonPiece.check(text);
                        yield text;
                    }
                    case JSONB -> JsonValues.parse(text);
                    case JSONPATH -> JsonPath.parse(text);
                    case ARRAY -> ArrayText.parse(text, elementOf(type), format);
                    case VECTOR -> decodeVector(type, text, format);
                    case CUSTOM -> ValueForms.of(type).parse(text, format);
                    case RANGE -> RangeText.parseRange(type, text, format);
                    case MULTIRANGE -> RangeText.parseMultirange(type, text, format);
                    case RECORD -> {
                        if (!type.hasKnownFields()) {
                            throw TypeErrors.unsupported(
                                    "input of anonymous composite types is not implemented");
                        }
                        yield RecordText.parse(type, text, format);
                    }
                    case PSEUDO -> throw noForm(type, "accept");
                };
        return type.typmod() < 0 ? value : TypmodCoercion.coerceToTypmod(type, value, false);
    }

    private static String encodeOid(SqlType type, long oid, SessionFormat format) {
        if (!isReg(type)) {
            return Long.toString(oid);
        }
        if (oid == 0) {
            return type.name().startsWith("regoper") ? "0" : "-";
        }
        String name = format.names().nameOf(type, oid);
        return name == null ? Long.toString(oid) : name;
    }

    private static long decodeOid(SqlType type, String text, SessionFormat format) {
        if (type.category() == TypeCategory.USER) {
            // xid and cid are read as xid8 is.
            return UnsignedText.parse(text) & 0xffff_ffffL;
        }
        if (!isReg(type)) {
            return NumberText.parseOid(text);
        }
        if (text.equals("-")) {
            return 0;
        }
        if (!text.isEmpty() && text.chars().allMatch(c -> c >= '0' && c <= '9')) {
            return NumberText.parseOid(text);
        }
        Long oid = format.names().oidOf(type, text);
        if (oid == null) {
            throw ObjectNames.undefined(type, text);
        }
        return oid;
    }

    /// A label that another node has added a moment ago may not be known here yet.
    private static String encodeEnum(SqlType type, long value, SessionFormat format) {
        String label = format.names().nameOf(type, value);
        if (label == null) {
            throw new QuorateException(
                    ErrorCode.SERIALIZATION_FAILURE,
                    "type " + type.format() + " has been changed by a concurrent statement");
        }
        return label;
    }

    private static long decodeEnum(SqlType type, String text, SessionFormat format) {
        Long value = format.names().oidOf(type, text);
        if (value == null) {
            throw new QuorateException(
                    ErrorCode.INVALID_TEXT_REPRESENTATION,
                    "invalid input value for enum " + type.format() + ": \"" + text + "\"");
        }
        return value;
    }

    private static boolean isReg(SqlType type) {
        return type.name().startsWith("reg");
    }

    private static boolean decodeBool(String text) {
        Boolean value = booleanOf(NumberText.stripBlanks(text));
        if (value == null) {
            throw TypeErrors.invalidSyntax(SqlType.BOOL, text);
        }
        return value;
    }

    /// Reads `tr`, `YES`, `on` or any other unambiguous beginning of a truth value. Returns null
    /// for other text.
    public static @Nullable Boolean booleanOf(String text) {
        String word = text.toLowerCase(Locale.ROOT);
        if (!word.isEmpty()) {
            if ("true".startsWith(word) || "yes".startsWith(word)) {
                return true;
            }
            if ("false".startsWith(word) || "no".startsWith(word)) {
                return false;
            }
            if (word.equals("on") || word.equals("1")) {
                return true;
            }
            if (word.equals("of") || word.equals("off") || word.equals("0")) {
                return false;
            }
        }
        return null;
    }

    /// 32 hexadecimal digits, in braces or not, with a hyphen after any group of four.
    private static UUID decodeUuid(String text) {
        String body = text;
        if (body.startsWith("{")) {
            if (!body.endsWith("}")) {
                throw TypeErrors.invalidSyntax(SqlType.UUID, text);
            }
            body = body.substring(1, body.length() - 1);
        }
        long[] halves = new long[2];
        int digits = 0;
        for (int i = 0; i < body.length(); i++) {
            char c = body.charAt(i);
            if (c == '-'
                    && digits % 4 == 0
                    && digits > 0
                    && digits < 32
                    && body.charAt(i - 1) != '-') {
                continue;
            }
            int digit = HexFormat.isHexDigit(c) ? HexFormat.fromHexDigit(c) : -1;
            if (digit < 0 || digits == 32) {
                throw TypeErrors.invalidSyntax(SqlType.UUID, text);
            }
            halves[digits / 16] = halves[digits / 16] << 4 | digit;
            digits++;
        }
        if (digits != 32) {
            throw TypeErrors.invalidSyntax(SqlType.UUID, text);
        }
        return new UUID(halves[0], halves[1]);
    }

    public static SqlType elementOf(SqlType arrayType) {
        SqlType element = arrayType.elementWithTypmod();
        if (element == null) {
            throw noForm(arrayType, "accept");
        }
        return element;
    }

    private static String encodeVector(SqlArray array, SessionFormat format) {
        StringBuilder out = new StringBuilder();
        for (int i = 0; i < array.size(); i++) {
            Object element = array.get(i);
            out.append(i > 0 ? " " : "");
            out.append(element == null ? "" : encode(array.elementType(), element, format));
        }
        return out.toString();
    }

    private static SqlArray decodeVector(SqlType type, String text, SessionFormat format) {
        SqlType elementType = elementOf(type);
        ValueSize.checkElements(text.length() / 2);
        List<@Nullable Object> elements = new ArrayList<>();
        for (String element : text.strip().split("\\s+")) {
            if (!element.isEmpty()) {
                elements.add(decode(elementType, element, format));
            }
        }
        return SqlArray.vector(elementType, elements.toArray());
    }

    private static String encodeRecord(List<?> fields, SessionFormat format) {
        StringBuilder out = new StringBuilder("(");
        for (int i = 0; i < fields.size(); i++) {
            TypedDatum field = (TypedDatum) fields.get(i);
            out.append(i > 0 ? "," : "");
            if (field.value() != null) {
                appendField(out, encode(field.type(), field.value(), format));
            }
        }
        return out.append(')').toString();
    }

    private static void appendField(StringBuilder out, String field) {
        boolean quote = field.isEmpty();
        int doubled = 0;
        for (int i = 0; i < field.length(); i++) {
            char c = field.charAt(i);
            doubled += c == '"' || c == '\\' ? 1 : 0;
            quote |= doubled > 0 || c == '(' || c == ')' || c == ',' || NumberText.isBlank(c);
        }
        ValueSize.check((long) out.length() + field.length() + doubled);
        if (!quote) {
            out.append(field);
            return;
        }
        out.append('"');
        for (int i = 0; i < field.length(); i++) {
            char c = field.charAt(i);
            if (c == '"' || c == '\\') {
                out.append(c);
            }
            out.append(c);
        }
        out.append('"');
    }

    private static RuntimeException noForm(SqlType type, String verb) {
        return TypeErrors.unsupported("cannot " + verb + " a value of type " + type.format());
    }
}

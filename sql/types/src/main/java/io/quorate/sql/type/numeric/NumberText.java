package io.quorate.sql.type.numeric;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.decimal.Decimals;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeErrors;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Numbers as text, except the output of floats ([FloatText]).
public final class NumberText {

    private static final Pattern FLOAT_NAN = Pattern.compile("(?i)[+-]?nan(\\(\\w*+\\))?");
    private static final long OID_MAX = 0xffff_ffffL;

    private NumberText() {}

    public static long parseInteger(SqlType type, String text) {
        long value = parseLong(type, text);
        if (value < minimum(type) || value > maximum(type)) {
            throw TypeErrors.valueOutOfRange(type, text);
        }
        return value;
    }

    /// A negative oid is taken as its 32 bits, as PostgreSQL does.
    public static long parseOid(String text) {
        long value = parseLong(SqlType.OID, text);
        if (value < Integer.MIN_VALUE || value > OID_MAX) {
            throw TypeErrors.valueOutOfRange(SqlType.OID, text);
        }
        return value & OID_MAX;
    }

    /// Digits, perhaps behind a sign, in one pass: every value that is loaded comes here. A syntax error is reported before
    /// an overflow.
    private static long parseLong(SqlType type, String text) {
        String digits = stripBlanks(text);
        char first = digits.isEmpty() ? ' ' : digits.charAt(0);
        int start = first == '-' || first == '+' ? 1 : 0;
        if (digits.length() == start) {
            throw TypeErrors.invalidSyntax(type, text);
        }
        // The sum is negative, since that side has one value more.
        long sum = 0;
        boolean overflows = false;
        for (int i = start; i < digits.length(); i++) {
            int digit = digits.charAt(i) - '0';
            if (digit < 0 || digit > 9) {
                throw TypeErrors.invalidSyntax(type, text);
            }
            overflows |= sum < Long.MIN_VALUE / 10 || sum * 10 < Long.MIN_VALUE + digit;
            sum = sum * 10 - digit;
        }
        if (overflows || (first != '-' && sum == Long.MIN_VALUE)) {
            throw TypeErrors.valueOutOfRange(type, text);
        }
        return first == '-' ? sum : -sum;
    }

    public static long minimum(SqlType type) {
        return switch (type.kind()) {
            case INT2 -> Short.MIN_VALUE;
            case INT4 -> Integer.MIN_VALUE;
            default -> Long.MIN_VALUE;
        };
    }

    public static long maximum(SqlType type) {
        return switch (type.kind()) {
            case INT2 -> Short.MAX_VALUE;
            case INT4 -> Integer.MAX_VALUE;
            default -> Long.MAX_VALUE;
        };
    }

    public static Numeric parseNumeric(String text) {
        String number = stripBlanks(text);
        Double special = specialOf(number);
        if (special != null) {
            return Numeric.of(special.doubleValue());
        }
        if (!isDecimal(number)) {
            throw TypeErrors.invalidSyntax(SqlType.NUMERIC, text);
        }
        return Numeric.of(Decimals.parse(number));
    }

    public static double parseFloat8(String text) {
        String number = stripBlanks(text);
        Double special = specialFloatOf(number);
        if (special != null) {
            return special;
        }
        if (!isDecimal(number)) {
            throw TypeErrors.invalidSyntax(SqlType.FLOAT8, text);
        }
        double value = Double.parseDouble(number);
        if (Double.isInfinite(value) || value == 0 && !isZero(number)) {
            throw outOfRange(number, SqlType.FLOAT8);
        }
        return value;
    }

    public static float parseFloat4(String text) {
        String number = stripBlanks(text);
        Double special = specialFloatOf(number);
        if (special != null) {
            return special.floatValue();
        }
        if (!isDecimal(number)) {
            throw TypeErrors.invalidSyntax(SqlType.FLOAT4, text);
        }
        float value = Float.parseFloat(number);
        if (Float.isInfinite(value) || value == 0 && !isZero(number)) {
            throw outOfRange(number, SqlType.FLOAT4);
        }
        return value;
    }

    /// An optional sign, digits with an optional point, and an optional exponent.
    public static boolean isDecimal(String text) {
        int start = afterSign(text, 0);
        int at = afterDigits(text, start);
        boolean hasPoint = at < text.length() && text.charAt(at) == '.';
        if (hasPoint) {
            at = afterDigits(text, at + 1);
        }
        if (at - start == (hasPoint ? 1 : 0)) {
            return false;
        }
        if (at == text.length()) {
            return true;
        }
        int exponent = afterSign(text, at + 1);
        return (text.charAt(at) | 0x20) == 'e'
                && exponent < text.length()
                && afterDigits(text, exponent) == text.length();
    }

    private static int afterSign(String text, int at) {
        return at < text.length() && (text.charAt(at) == '-' || text.charAt(at) == '+')
                ? at + 1
                : at;
    }

    private static int afterDigits(String text, int from) {
        int at = from;
        while (at < text.length() && text.charAt(at) >= '0' && text.charAt(at) <= '9') {
            at++;
        }
        return at;
    }

    /// Without the blanks that C's `isspace` knows.
    public static String stripBlanks(String text) {
        int start = 0;
        int end = text.length();
        while (start < end && isBlank(text.charAt(start))) {
            start++;
        }
        while (end > start && isBlank(text.charAt(end - 1))) {
            end--;
        }
        return text.substring(start, end);
    }

    public static boolean isBlank(char c) {
        return c == ' ' || c >= '\t' && c <= '\r';
    }

    /// A float's NaN may have a sign and a payload, as C's `printf` writes it.
    public static @Nullable Double specialFloatOf(String text) {
        boolean mayBeNan = !text.isEmpty() && !Character.isDigit(text.charAt(text.length() - 1));
        return specialOf(mayBeNan && FLOAT_NAN.matcher(text).matches() ? "nan" : text);
    }

    /// NaN and the infinities in any case, or null.
    private static @Nullable Double specialOf(String text) {
        if (text.isEmpty() || text.charAt(text.length() - 1) <= '9') {
            return null;
        }
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "nan" -> Double.NaN;
            case "inf", "+inf", "infinity", "+infinity" -> Double.POSITIVE_INFINITY;
            case "-inf", "-infinity" -> Double.NEGATIVE_INFINITY;
            default -> null;
        };
    }

    private static boolean isZero(String number) {
        for (int i = 0; i < number.length(); i++) {
            char c = number.charAt(i);
            if (c == 'e' || c == 'E') {
                return true;
            }
            if (c >= '1' && c <= '9') {
                return false;
            }
        }
        return true;
    }

    private static QuorateException outOfRange(String number, SqlType type) {
        return new QuorateException(
                ErrorCode.NUMERIC_VALUE_OUT_OF_RANGE,
                "\"" + number + "\" is out of range for type " + type.format());
    }
}

package io.quorate.sql.type.numeric;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;

/// Floats as PostgreSQL prints them: the fewest digits that give the same float back, in fixed
/// notation for exponents from -4 up to the digits that the type surely has, else in scientific.
public final class FloatText {
    private static final int DOUBLE_DIGITS = 15;
    private static final int FLOAT_DIGITS = 6;
    private static final int EXPONENT_MIN_FIXED = -4;

    private FloatText() {}

    public static String format(double value, int extraFloatDigits) {
        if (Double.isNaN(value) || Double.isInfinite(value) || value == 0) {
            return special(value);
        }
        if (extraFloatDigits <= 0) {
            int digits = Math.max(1, DOUBLE_DIGITS + extraFloatDigits);
            return general(new BigDecimal(value), digits);
        }
        if (isFixedInJava(value)) {
            return withoutZeroFraction(Double.toString(value));
        }
        BigDecimal digits = new BigDecimal(Double.toString(value)).stripTrailingZeros();
        BigDecimal shorter = oneDigit(digits);
        if (shorter.doubleValue() == value) {
            digits = shorter;
        }
        if (Math.abs(value) >= 0x1p53) {
            digits =
                    withoutTie(
                            digits,
                            value,
                            Math.ulp(Math.nextDown(Math.abs(value))),
                            Math.ulp(value));
        }
        return notation(digits, DOUBLE_DIGITS);
    }

    public static String format(float value, int extraFloatDigits) {
        if (Float.isNaN(value) || Float.isInfinite(value) || value == 0) {
            return special(value);
        }
        if (extraFloatDigits <= 0) {
            int digits = Math.max(1, FLOAT_DIGITS + extraFloatDigits);
            return general(new BigDecimal(value), digits);
        }
        if (isFixedInJava(value)) {
            return withoutZeroFraction(Float.toString(value));
        }
        BigDecimal digits = new BigDecimal(Float.toString(value)).stripTrailingZeros();
        BigDecimal shorter = oneDigit(digits);
        if (shorter.floatValue() == value) {
            digits = shorter;
        }
        if (Math.abs(value) >= 0x1p24f) {
            digits =
                    withoutTie(
                            digits,
                            value,
                            Math.ulp(Math.nextDown(Math.abs(value))),
                            Math.ulp(value));
        }
        return notation(digits, FLOAT_DIGITS);
    }

    /// Adds digits until they are nearer to the value than to any other float. Unlike PostgreSQL, Java also prints a number that
    /// lies halfway between two. That can be the shortest only where it is an integer.
    ///
    /// @param innerGap the distance to the next float towards zero
    private static BigDecimal withoutTie(
            BigDecimal shortest, double value, double innerGap, double outerGap) {
        BigDecimal exact = new BigDecimal(value);
        BigDecimal low = exact.abs().subtract(new BigDecimal(innerGap / 2));
        BigDecimal high = exact.abs().add(new BigDecimal(outerGap / 2));
        BigDecimal digits = shortest;
        for (int count = shortest.precision() + 1;
                digits.abs().compareTo(low) <= 0 || digits.abs().compareTo(high) >= 0;
                count++) {
            digits = exact.round(new MathContext(count, RoundingMode.HALF_EVEN));
        }
        return digits.stripTrailingZeros();
    }

    /// Whether Java prints the value without an exponent, as PostgreSQL does for both types.
    private static boolean isFixedInJava(double value) {
        return Math.abs(value) >= 1e-3 && Math.abs(value) < 1e6;
    }

    private static String withoutZeroFraction(String text) {
        return text.endsWith(".0") ? text.substring(0, text.length() - 2) : text;
    }

    /// Java prints two digits at least, and so may miss that one would do (4.9E-324 is 5e-324).
    private static BigDecimal oneDigit(BigDecimal digits) {
        return digits.precision() == 2
                ? digits.round(new MathContext(1, RoundingMode.HALF_EVEN)).stripTrailingZeros()
                : digits;
    }

    private static String special(double value) {
        if (Double.isNaN(value)) {
            return "NaN";
        }
        if (value == 0) {
            return Double.doubleToRawLongBits(value) < 0 ? "-0" : "0";
        }
        return value > 0 ? "Infinity" : "-Infinity";
    }

    /// C's `%.*g`.
    private static String general(BigDecimal value, int digits) {
        BigDecimal rounded = value.round(new MathContext(digits, RoundingMode.HALF_EVEN));
        return notation(rounded.stripTrailingZeros(), digits);
    }

    private static String notation(BigDecimal digits, int exponentMaxFixed) {
        int exponent = digits.precision() - digits.scale() - 1;
        if (exponent >= EXPONENT_MIN_FIXED && exponent < exponentMaxFixed) {
            return digits.toPlainString();
        }
        String unscaled = digits.unscaledValue().abs().toString();
        StringBuilder text = new StringBuilder();
        if (digits.signum() < 0) {
            text.append('-');
        }
        text.append(unscaled.charAt(0));
        if (unscaled.length() > 1) {
            text.append('.').append(unscaled, 1, unscaled.length());
        }
        text.append('e').append(exponent < 0 ? '-' : '+');
        int size = Math.abs(exponent);
        if (size < 10) {
            text.append('0');
        }
        return text.append(size).toString();
    }
}

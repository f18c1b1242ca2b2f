package io.quorate.sql.decimal;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;

/// Decimals within the limits of `numeric`.
public final class Decimals {
    /// The most digits before and after the point.
    public static final int INTEGER_DIGITS_MAX = 131_072;

    public static final int SCALE_MAX = 16_383;

    /// So many digits always fit a long.
    public static final int LONG_DIGITS = 18;

    /// A text up to this length is converted without a look at its digits.
    private static final int SHORT_LENGTH = 100;

    /// Larger exponents have the same effect as this one.
    private static final long EXPONENT_MAX = 1L << 40;

    private Decimals() {}

    /// With a scale from 0 to [#SCALE_MAX], rounded if necessary. 22003 for too many digits before the point.
    public static BigDecimal fit(BigDecimal value) {
        if (value.signum() != 0 && (long) value.precision() - value.scale() > INTEGER_DIGITS_MAX) {
            throw overflow();
        }
        if (value.scale() < 0) {
            return value.setScale(0);
        }
        return value.scale() > SCALE_MAX ? value.setScale(SCALE_MAX, RoundingMode.HALF_UP) : value;
    }

    /// Converts only the digits that [#fit] can keep, since conversion takes quadratic time.
    ///
    /// @param text valid: an optional sign, digits with an optional point, and an optional exponent
    public static BigDecimal parse(String text) {
        int exponentAt = Math.max(text.indexOf('e'), text.indexOf('E'));
        if (exponentAt < 0 && text.length() <= SHORT_LENGTH) {
            return new BigDecimal(text);
        }
        Cancellation.step();
        String mantissa = exponentAt < 0 ? text : text.substring(0, exponentAt);
        int point = mantissa.indexOf('.');
        long scale =
                (point < 0 ? 0 : mantissa.length() - point - 1)
                        - (exponentAt < 0 ? 0 : exponent(text, exponentAt + 1));
        String digits = mantissa.replace(".", "");
        int first = 0;
        while (first < digits.length() && digits.charAt(first) <= '0') {
            first++;
        }
        // One digit beyond the scale decides the rounding.
        long dropped = Math.max(0, scale - SCALE_MAX - 1);
        long kept = digits.length() - first - dropped;
        if (kept <= 0) {
            return BigDecimal.ZERO.setScale(Math.clamp(scale, 0, SCALE_MAX));
        }
        if (digits.length() - first - scale > INTEGER_DIGITS_MAX) {
            throw overflow();
        }
        BigDecimal value =
                new BigDecimal(digits.substring(first, first + (int) kept))
                        .scaleByPowerOfTen((int) (dropped - scale));
        return fit(text.startsWith("-") ? value.negate() : value);
    }

    private static long exponent(String text, int from) {
        long size = 0;
        for (int i = from; i < text.length(); i++) {
            if (text.charAt(i) >= '0') {
                size = Math.min(EXPONENT_MAX, 10 * size + text.charAt(i) - '0');
            }
        }
        return text.charAt(from) == '-' ? -size : size;
    }

    /// A short one gets no `BigInteger`, which would triple its size.
    ///
    /// @param unscaled as [BigInteger#toByteArray] gives it
    public static BigDecimal of(ByteSlice unscaled, int scale) {
        if (unscaled.isEmpty() || unscaled.length() > Long.BYTES) {
            return new BigDecimal(new BigInteger(unscaled.toByteArray()), scale);
        }
        long number = unscaled.get(0);
        for (int i = 1; i < unscaled.length(); i++) {
            number = number << Byte.SIZE | (unscaled.get(i) & 0xff);
        }
        return BigDecimal.valueOf(number, scale);
    }

    /// Appends the stored form: the scale, and the counted bytes that [#of] takes.
    public static void store(BigDecimal value, ByteWriter out) {
        out.putVarInt(value.scale());
        if (value.precision() > LONG_DIGITS) {
            out.putBytes(ByteSlice.wrap(value.unscaledValue().toByteArray()));
            return;
        }
        long unscaled = unscaled(value);
        int bytes =
                (Long.SIZE - Long.numberOfLeadingZeros(unscaled < 0 ? ~unscaled : unscaled))
                                / Byte.SIZE
                        + 1;
        out.putByte(bytes);
        for (int i = bytes - 1; i >= 0; i--) {
            out.putByte((int) (unscaled >> (i * Byte.SIZE)));
        }
    }

    /// Appends the text of [BigDecimal#toPlainString].
    public static void print(BigDecimal value, ByteWriter out) {
        int scale = value.scale();
        if (value.precision() > LONG_DIGITS || scale < 0 || scale > LONG_DIGITS) {
            out.putUtf8(value.toPlainString());
            return;
        }
        if (value.signum() < 0) {
            out.putByte('-');
        }
        long digits = Math.abs(unscaled(value));
        long unit = Math.powExact(10L, scale);
        out.putDigits(digits / unit, 1);
        if (scale > 0) {
            out.putByte('.');
            out.putDigits(digits % unit, scale);
        }
    }

    /// The digits of a value that has at most [#LONG_DIGITS], without making a `BigInteger`.
    public static long unscaled(BigDecimal value) {
        return value.scaleByPowerOfTen(value.scale()).longValue();
    }

    /// On a 64-bit JVM with compressed references.
    public static long heapBytes(BigDecimal value) {
        int digits = value.precision();
        // Up to 18 digits are kept in a long. Beyond that, ten digits need a little more than four
        // bytes.
        return digits <= 18 ? 40 : 104 + digits * 5L / 12;
    }

    public static QuorateException overflow() {
        return new QuorateException(
                ErrorCode.NUMERIC_VALUE_OUT_OF_RANGE, "value overflows numeric format");
    }
}

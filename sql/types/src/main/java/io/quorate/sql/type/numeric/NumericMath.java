package io.quorate.sql.type.numeric;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.math.RoundingMode;
import org.jspecify.annotations.Nullable;

/// Roots, exponentials, logarithms and powers of numeric.
///
/// A result shows about 16 significant digits, and no fewer places than its arguments. Clients see that scale,
/// so the magnitudes from which it follows, the limits and the errors agree with PostgreSQL 15's. The digits
/// come from [FixedPoint] and `BigDecimal`; NaN and the infinities follow IEEE 754.
public final class NumericMath {
    private static final double LN_10 = Math.log(10);

    /// Digits computed beyond those that are shown.
    private static final int GUARD_DIGITS = 24;

    /// e^x overflows from this x on, and is zero from its negation down.
    private static final BigDecimal EXP_LIMIT = BigDecimal.valueOf(6_000);

    private NumericMath() {}

    /// 2201F for a negative number.
    public static Numeric sqrt(Numeric x) {
        if (x.signum() < 0) {
            throw invalidPower("cannot take square root of a negative number");
        }
        if (!x.isFinite()) {
            return x;
        }
        BigDecimal value = x.toBigDecimal();
        return Numeric.of(sqrt(value, scaleFor(2 * Numeric.weight(value) + 1, x.scale())));
    }

    /// The root rounded to a scale, and only once: half of twice the root, both as whole numbers.
    public static BigDecimal sqrt(BigDecimal value, int scale) {
        BigInteger twice =
                value.multiply(BigDecimal.valueOf(4))
                        .movePointRight(2 * scale)
                        .toBigInteger()
                        .sqrt();
        return new BigDecimal(twice.add(BigInteger.ONE).shiftRight(1), scale);
    }

    public static Numeric exp(Numeric x) {
        return x.isFinite() ? exp(x.toBigDecimal(), x.scale()) : Numeric.of(Math.exp(x.toDouble()));
    }

    /// 2201E for zero and below.
    public static Numeric ln(Numeric x) {
        requirePositive(x);
        if (!x.isFinite()) {
            return x;
        }
        int scale = scaleFor(magnitudeOfLn(x), x.scale());
        return rounded(FixedPoint.ln(x.toBigDecimal(), scale + GUARD_DIGITS), scale);
    }

    public static Numeric log(Numeric base, Numeric x) {
        if (base.isNaN() || x.isNaN()) {
            return Numeric.NAN;
        }
        requirePositive(base);
        requirePositive(x);
        if (base.isInfinite() || x.isInfinite()) {
            return x.divide(base);
        }
        int ofBase = magnitudeOfLn(base);
        int magnitude = magnitudeOfLn(x) - ofBase;
        int scale = scaleFor(magnitude, Math.max(base.scale(), x.scale()));
        int places = scale + Math.abs(magnitude) + Math.abs(ofBase) + GUARD_DIGITS;
        return Numeric.of(
                Numeric.divide(
                        FixedPoint.ln(x.toBigDecimal(), places),
                        FixedPoint.ln(base.toBigDecimal(), places),
                        scale));
    }

    /// 2201F where the result is not a real number.
    public static Numeric power(Numeric base, Numeric exponent) {
        return power(base, exponent, false);
    }

    /// As [#power(Numeric, Numeric)], but a whole exponent gets significant digits like any other, as
    /// from PostgreSQL 16 on.
    public static Numeric significantPower(Numeric base, Numeric exponent) {
        return power(base, exponent, true);
    }

    private static Numeric power(Numeric base, Numeric exponent, boolean isSignificant) {
        if (base.equals(Numeric.ZERO) && exponent.signum() < 0) {
            throw invalidPower("zero raised to a negative power is undefined");
        }
        BigInteger whole = asInteger(exponent);
        if (base.signum() < 0 && exponent.isFinite() && whole == null) {
            throw invalidPower(
                    "a negative number raised to a non-integer power yields a complex result");
        }
        if (exponent.isNaN()) {
            return base.equals(Numeric.ONE) ? Numeric.ONE : Numeric.NAN;
        }
        Numeric size;
        if (!base.isFinite() || !exponent.isFinite()) {
            size = limitOfPower(base.abs(), exponent);
        } else if (whole != null && whole.bitLength() < Integer.SIZE) {
            BigDecimal positive = base.toBigDecimal().abs();
            int scale =
                    isSignificant
                            ? scaleFor(
                                    magnitudeOfPower(positive, whole.intValue()),
                                    Math.max(base.scale(), exponent.scale()))
                            : scaleFor(0, base.scale());
            size = integerPower(positive, whole.intValue(), scale);
        } else {
            size = realPower(base.toBigDecimal().abs(), exponent.toBigDecimal());
        }
        return base.signum() < 0 && whole != null && whole.testBit(0) ? size.negate() : size;
    }

    private static @Nullable BigInteger asInteger(Numeric x) {
        return x.isFinite() && x.equals(x.round(0, RoundingMode.DOWN))
                ? x.toBigDecimal().toBigInteger()
                : null;
    }

    /// With an infinite operand only the sign of exponent * ln base matters.
    private static Numeric limitOfPower(Numeric base, Numeric exponent) {
        int growth = Integer.signum(base.compareTo(Numeric.ONE)) * exponent.signum();
        if (growth == 0) {
            return Numeric.ONE;
        }
        return base.isNaN() ? base : growth > 0 ? Numeric.POSITIVE_INFINITY : Numeric.ZERO;
    }

    /// Estimates the power of ten of a power from the first 16 digits of its base.
    private static int magnitudeOfPower(BigDecimal base, int exponent) {
        if (base.signum() == 0) {
            return 0;
        }
        // The same steps as PostgreSQL's give the same rounding next to a power of ten.
        int weight = Numeric.weight(base);
        int groups = Math.ceilDiv(base.stripTrailingZeros().scale(), 4) + weight + 1;
        int dropped = 4 * (weight - Math.min(groups, 4) + 1);
        double leading = base.movePointLeft(dropped).toBigInteger().doubleValue();
        double magnitude = exponent * (StrictMath.log10(leading) + dropped);
        return (int) Math.clamp(magnitude, -Numeric.INTEGER_DIGITS_MAX, Numeric.INTEGER_DIGITS_MAX);
    }

    private static Numeric integerPower(BigDecimal base, int exponent, int scale) {
        double magnitude = exponent == 0 ? 0 : exponent * FixedPoint.log10(base);
        if (magnitude > Numeric.INTEGER_DIGITS_MAX) {
            throw Numeric.overflow();
        }
        if (magnitude < -scale - 1) {
            return rounded(BigDecimal.ZERO, scale);
        }
        MathContext context = new MathContext(scale + (int) magnitude + GUARD_DIGITS);
        // In thirds, since BigDecimal takes exponents of at most nine digits.
        return rounded(
                base.pow(exponent / 3, context)
                        .pow(3, context)
                        .multiply(base.pow(exponent % 3, context)),
                scale);
    }

    private static Numeric realPower(BigDecimal base, BigDecimal exponent) {
        if (base.signum() == 0) {
            return rounded(BigDecimal.ZERO, scaleFor(0, 0));
        }
        int scaleMin = Math.max(base.scale(), exponent.scale());
        // The exponent magnifies the error of the logarithm; a first pass tells how many digits the
        // result has.
        int places =
                Math.clamp(FixedPoint.exponent(exponent), 0, base.scale() + GUARD_DIGITS)
                        + GUARD_DIGITS;
        int magnitude = magnitudeOfExp(FixedPoint.ln(base, places).multiply(exponent));
        places += Math.max(0, magnitude + scaleFor(magnitude, scaleMin));
        return exp(FixedPoint.ln(base, places).multiply(exponent), scaleMin);
    }

    private static Numeric exp(BigDecimal x, int scaleMin) {
        if (x.compareTo(EXP_LIMIT) >= 0) {
            throw Numeric.overflow();
        }
        int magnitude = magnitudeOfExp(x);
        int scale = scaleFor(magnitude, scaleMin);
        return rounded(
                FixedPoint.exp(
                        x.max(EXP_LIMIT.negate()), Math.max(0, magnitude + scale) + GUARD_DIGITS),
                scale);
    }

    /// @param magnitude the power of ten of the result, roughly
    private static int scaleFor(int magnitude, int scaleMin) {
        return Numeric.displayScale(Math.max(Numeric.SIGNIFICANT_DIGITS_MIN - magnitude, scaleMin));
    }

    private static int magnitudeOfExp(BigDecimal x) {
        double magnitude = x.min(EXP_LIMIT).max(EXP_LIMIT.negate()).doubleValue() / LN_10;
        // An exact power of ten must not fall short by a rounding error.
        return (int) (magnitude + 2 * Math.copySign(Math.ulp(magnitude), magnitude));
    }

    /// Within a tenth of 1, ln x is about x - 1.
    private static int magnitudeOfLn(Numeric x) {
        BigDecimal distance = x.toBigDecimal().subtract(BigDecimal.ONE).abs();
        if (distance.movePointRight(1).compareTo(BigDecimal.ONE) > 0) {
            return (int) Math.log10(Math.abs(FixedPoint.log10(x.toBigDecimal()) * LN_10));
        }
        return distance.signum() == 0 ? 0 : FixedPoint.exponent(distance);
    }

    /// Drops the inexact half of the guard digits first, so that an exact tie rounds away from zero.
    private static Numeric rounded(BigDecimal value, int scale) {
        return Numeric.of(
                value.setScale(scale + GUARD_DIGITS / 2, RoundingMode.HALF_EVEN)
                        .setScale(scale, RoundingMode.HALF_UP));
    }

    private static void requirePositive(Numeric x) {
        if (x.signum() <= 0 && !x.isNaN()) {
            throw new QuorateException(
                    ErrorCode.INVALID_ARGUMENT_FOR_LOGARITHM,
                    "cannot take logarithm of " + (x.signum() == 0 ? "zero" : "a negative number"));
        }
    }

    private static QuorateException invalidPower(String message) {
        return new QuorateException(ErrorCode.INVALID_ARGUMENT_FOR_POWER_FUNCTION, message);
    }
}

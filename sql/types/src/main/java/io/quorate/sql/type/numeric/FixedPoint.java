package io.quorate.sql.type.numeric;

import io.quorate.common.env.Cancellation;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;

/// The natural logarithm and the exponential in binary fixed point: an integer n stands for n / 2^bits.
/// Both take out a power of two, which is a shift, and sum a series for the rest.
final class FixedPoint {
    private static final double BITS_PER_DIGIT = Math.log(10) / Math.log(2);

    /// Covers the truncation of each term, multiplied by the largest power of two.
    private static final int GUARD_BITS = 64;

    private final int digits;
    private final int bits;
    private final BigInteger one;

    private FixedPoint(int digits) {
        this.digits = digits;
        this.bits = (int) (digits * BITS_PER_DIGIT) + GUARD_BITS;
        this.one = BigInteger.ONE.shiftLeft(bits);
    }

    /// ln x for positive x, to `places` digits after the point.
    static BigDecimal ln(BigDecimal x, int places) {
        FixedPoint fixed = new FixedPoint(places);
        int twos = (int) Math.round(log10(x) * BITS_PER_DIGIT);
        BigInteger rest = fixed.lnNearOne(shifted(x, fixed.bits - twos).toBigInteger());
        return fixed.toDecimal(rest.add(fixed.lnOfPowerOfTwo(twos)));
    }

    /// e^x, to `digits` significant digits.
    static BigDecimal exp(BigDecimal x, int digits) {
        FixedPoint fixed = new FixedPoint(digits);
        int twos = (int) Math.floor(x.doubleValue() / Math.log(2));
        BigInteger rest =
                shifted(x, fixed.bits).toBigInteger().subtract(fixed.lnOfPowerOfTwo(twos));
        return shifted(fixed.toDecimal(fixed.expNearZero(rest)), twos);
    }

    /// An estimate for positive x, also beyond the range of a double.
    static double log10(BigDecimal x) {
        int exponent = exponent(x);
        return exponent + Math.log10(x.scaleByPowerOfTen(-exponent).doubleValue());
    }

    /// The exponent in scientific notation.
    static int exponent(BigDecimal x) {
        return x.precision() - x.scale() - 1;
    }

    private BigInteger lnOfPowerOfTwo(int twos) {
        return twos == 0
                ? BigInteger.ZERO
                : lnNearOne(one.shiftLeft(1)).multiply(BigInteger.valueOf(twos));
    }

    /// ln x = 2 artanh((x - 1) / (x + 1)).
    private BigInteger lnNearOne(BigInteger x) {
        BigInteger ratio = x.subtract(one).shiftLeft(bits).divide(x.add(one));
        BigInteger step = times(ratio, ratio);
        BigInteger sum = BigInteger.ZERO;
        long divisor = 1;
        for (BigInteger power = ratio.abs(); power.signum() > 0; power = times(power, step)) {
            sum = sum.add(power.divide(BigInteger.valueOf(divisor)));
            divisor += 2;
        }
        return sum.multiply(BigInteger.valueOf(2L * ratio.signum()));
    }

    private BigInteger expNearZero(BigInteger x) {
        BigInteger sum = BigInteger.ZERO;
        BigInteger term = one;
        for (long n = 1; term.signum() != 0; n++) {
            sum = sum.add(term);
            term = times(term, x).divide(BigInteger.valueOf(n));
        }
        return sum;
    }

    private BigInteger times(BigInteger left, BigInteger right) {
        Cancellation.step();
        return left.multiply(right).shiftRight(bits);
    }

    private BigDecimal toDecimal(BigInteger value) {
        return new BigDecimal(value).divide(new BigDecimal(one), digits, RoundingMode.HALF_EVEN);
    }

    /// x * 2^twos, exactly.
    private static BigDecimal shifted(BigDecimal x, int twos) {
        return x.multiply(
                (twos < 0 ? BigDecimal.valueOf(5, 1) : BigDecimal.TWO).pow(Math.abs(twos)));
    }
}

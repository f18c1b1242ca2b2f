package io.quorate.sql.type.numeric;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.type.Typmods;
import java.math.BigDecimal;
import java.math.RoundingMode;

/// Rounds values to a `numeric(p, s)`, or fails with 22003.
public final class NumericPrecision {
    private NumericPrecision() {}

    /// Rounds to the scale; 22003 where more digits stand before the point than there is room for.
    public static Numeric fit(int typmod, Numeric value) {
        int precision = Typmods.numericPrecision(typmod);
        int scale = Typmods.numericScale(typmod);
        if (!value.isFinite()) {
            if (value.isNaN()) {
                return value;
            }
            throw fieldOverflow(
                    "A field with precision "
                            + precision
                            + ", scale "
                            + scale
                            + " cannot hold an infinite value.");
        }
        BigDecimal rounded = value.toBigDecimal().setScale(scale, RoundingMode.HALF_UP);
        int digitsMax = precision - scale;
        if (rounded.signum() != 0 && rounded.precision() - rounded.scale() > digitsMax) {
            throw fieldOverflow(
                    "A field with precision "
                            + precision
                            + ", scale "
                            + scale
                            + " must round to an absolute value less than "
                            + (digitsMax == 0 ? "1" : "10^" + digitsMax)
                            + ".");
        }
        return Numeric.of(rounded);
    }

    private static QuorateException fieldOverflow(String detail) {
        return new QuorateException(ErrorCode.NUMERIC_VALUE_OUT_OF_RANGE, "numeric field overflow")
                .withDetail(detail);
    }
}

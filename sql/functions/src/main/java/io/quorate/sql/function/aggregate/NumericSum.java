package io.quorate.sql.function.aggregate;

import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.sql.function.PortableAccumulator;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.numeric.Numeric;
import java.math.BigDecimal;
import org.jspecify.annotations.Nullable;

/// Computes `sum` and `avg` of `numeric`.
///
/// Short values that have the scale of the first one are summed in a long. With many groups, a new
/// object for each row would cost more in the garbage collector than the addition does.
final class NumericSum implements PortableAccumulator {
    /// A value of this many digits can be added to half of a long's range without an overflow.
    private static final int SHORT_DIGITS_MAX = 18;

    private final boolean isAverage;
    private long count;
    private long unscaled;

    /// The scale of `unscaled`.
    private int scale;

    /// The sum of the values that `unscaled` does not include.
    private Numeric rest = Numeric.ZERO;

    NumericSum(boolean isAverage) {
        this.isAverage = isAverage;
    }

    @Override
    public void add(@Nullable Object[] arguments) {
        if (arguments[0] instanceof Numeric value) {
            if (count++ == 0) {
                scale = value.scale();
            }
            if (fitsLong(value)) {
                unscaled += value.toBigDecimal().scaleByPowerOfTen(scale).longValue();
            } else {
                rest = rest.add(value);
            }
        }
    }

    private boolean fitsLong(Numeric value) {
        return value.isFinite()
                && value.scale() == scale
                && value.toBigDecimal().precision() <= SHORT_DIGITS_MAX
                && Math.abs(unscaled) <= Long.MAX_VALUE / 2;
    }

    private Numeric sum() {
        return rest.add(Numeric.of(BigDecimal.valueOf(unscaled, scale)));
    }

    @Override
    public void writeState(ByteWriter out) {
        out.putVarLong(count);
        Aggregates.writeValue(SqlType.NUMERIC, sum(), out);
    }

    @Override
    public void mergeState(ByteReader in) {
        count += in.getVarLong();
        if (Aggregates.readValue(SqlType.NUMERIC, in) instanceof Numeric more) {
            rest = rest.add(more);
        }
    }

    @Override
    public @Nullable Object result() {
        if (count == 0) {
            return null;
        }
        return isAverage ? sum().divide(Numeric.of(count)) : sum();
    }
}

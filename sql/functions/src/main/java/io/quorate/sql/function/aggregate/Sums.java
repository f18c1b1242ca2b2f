package io.quorate.sql.function.aggregate;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.sql.function.Accumulator;
import io.quorate.sql.function.PortableAccumulator;
import io.quorate.sql.function.Signature;
import io.quorate.sql.function.math.FloatFunctions;
import io.quorate.sql.function.registry.FunctionErrors;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.datetime.Interval;
import io.quorate.sql.type.numeric.Numeric;
import java.math.BigInteger;
import org.jspecify.annotations.Nullable;

/// `sum` and `avg`. Integers are summed exactly: sum(int4) is an int8, sum(int8) and every average
/// of integers a numeric.
final class Sums {
    private Sums() {}

    static Accumulator sum(Signature signature) {
        SqlType type = Aggregates.type(signature);
        return switch (type.kind()) {
            case INT2, INT4 -> new OfIntegers(false, SqlType.INT8);
            case INT8 -> new OfIntegers(false, SqlType.NUMERIC);
            case MONEY -> new OfIntegers(false, SqlType.MONEY);
            case FLOAT4 -> new OfFloats();
            case FLOAT8 -> new OfDoubles(false);
            case INTERVAL -> new OfIntervals(false);
            default -> new NumericSum(false);
        };
    }

    static Accumulator average(Signature signature) {
        SqlType type = Aggregates.type(signature);
        return switch (type.kind()) {
            case INT2, INT4, INT8 -> new OfIntegers(true, SqlType.NUMERIC);
            case FLOAT4, FLOAT8 -> new OfDoubles(true);
            case INTERVAL -> new OfIntervals(true);
            default -> new NumericSum(true);
        };
    }

    /// A long as long as it lasts, then a BigInteger.
    private static final class OfIntegers implements PortableAccumulator {
        private final boolean average;
        private final SqlType result;
        private long count;
        private long small;
        private BigInteger large = BigInteger.ZERO;

        OfIntegers(boolean average, SqlType result) {
            this.average = average;
            this.result = result;
        }

        @Override
        public void add(@Nullable Object[] arguments) {
            if (arguments[0] instanceof Long value) {
                count++;
                addToSum(value);
            }
        }

        private void addToSum(long value) {
            long sum = small + value;
            if (((small ^ sum) & (value ^ sum)) < 0) {
                large = large.add(BigInteger.valueOf(small));
                sum = value;
            }
            small = sum;
        }

        @Override
        public void addNumber(long value) {
            count++;
            addToSum(value);
        }

        @Override
        public void writeState(ByteWriter out) {
            out.putVarLong(count);
            out.putLong(small);
            out.putBytes(ByteSlice.wrap(large.toByteArray()));
        }

        @Override
        public void mergeState(ByteReader in) {
            count += in.getVarLong();
            addToSum(in.getLong());
            large = large.add(new BigInteger(in.getBytes().toByteArray()));
        }

        @Override
        public @Nullable Object result() {
            if (count == 0) {
                return null;
            }
            BigInteger sum = large.add(BigInteger.valueOf(small));
            if (average) {
                return Numeric.of(sum).divide(Numeric.of(count));
            }
            if (result.sameTypeAs(SqlType.NUMERIC)) {
                return Numeric.of(sum);
            }
            if (sum.bitLength() > 63) {
                throw FunctionErrors.outOfRange(result);
            }
            return sum.longValue();
        }
    }

    /// sum(float4) stays in single precision.
    private static final class OfFloats implements Accumulator {
        private @Nullable Float sum;

        @Override
        public void add(@Nullable Object[] arguments) {
            take((Float) arguments[0]);
        }

        private void take(@Nullable Float value) {
            if (value == null) {
                return;
            }
            float next = sum == null ? value : sum + value;
            if (Float.isInfinite(next) && sum != null && !sum.isInfinite() && !value.isInfinite()) {
                throw FunctionErrors.floatOverflow();
            }
            sum = next;
        }

        @Override
        public @Nullable Object result() {
            return sum;
        }
    }

    private static final class OfDoubles implements Accumulator {
        private final boolean average;
        private long count;
        private double sum;

        OfDoubles(boolean average) {
            this.average = average;
        }

        @Override
        public void add(@Nullable Object[] arguments) {
            if (arguments[0] instanceof Number value) {
                take(1, value.doubleValue());
            }
        }

        /// The first value is taken as it is, for 0 + -0 is 0.
        private void take(long moreCount, double value) {
            sum = count == 0 ? value : FloatFunctions.checkOverflow(sum + value, sum, value);
            count += moreCount;
        }

        @Override
        public @Nullable Object result() {
            if (count == 0) {
                return null;
            }
            return average ? sum / count : sum;
        }
    }

    private static final class OfIntervals implements Accumulator {
        private final boolean average;
        private long count;
        private Interval sum = Interval.ZERO;

        OfIntervals(boolean average) {
            this.average = average;
        }

        @Override
        public void add(@Nullable Object[] arguments) {
            if (arguments[0] instanceof Interval value) {
                count++;
                sum = sum.plus(value);
            }
        }

        @Override
        public @Nullable Object result() {
            if (count == 0) {
                return null;
            }
            return average ? sum.dividedBy((double) count) : sum;
        }
    }
}

package io.quorate.sql.function.aggregate;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.sql.type.numeric.Numeric;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Random;
import org.junit.jupiter.api.Test;

@Scaled
class NumericSumTest {
    @Test
    void theSumHasTheValueAndScaleOfSingleAdditions() {
        for (int seed : Seeds.of(300, 30_000)) {
            Random random = new Random(seed);
            int scale = random.nextInt(20);
            int sign = random.nextInt(3) - 1;
            NumericSum sum = new NumericSum(false);
            Numeric expected = Numeric.ZERO;
            for (int i = random.nextInt(200); i >= 0; i--) {
                Numeric value = value(random, scale, sign);
                expected = expected.add(value);
                if (random.nextInt(10) == 0) {
                    sum.mergeState(stateOf(value));
                } else {
                    sum.add(new Object[] {value});
                }
                assertThat(sum.result()).as("seed %d", seed).hasToString(expected.toString());
            }
        }
    }

    private static ByteReader stateOf(Numeric value) {
        NumericSum part = new NumericSum(false);
        part.add(new Object[] {value});
        ByteWriter out = new ByteWriter();
        part.writeState(out);
        return new ByteReader(out.toSlice());
    }

    /// Most values lie near the limit of a long. With one sign, their sum soon passes it.
    private static Numeric value(Random random, int scale, int sign) {
        return switch (random.nextInt(1_000)) {
            case 0 -> Numeric.NAN;
            case 1 -> Numeric.POSITIVE_INFINITY;
            case 2 -> Numeric.NEGATIVE_INFINITY;
            default -> {
                BigInteger digits = new BigInteger(random.nextInt(56, 66), random);
                boolean isNegative = sign == 0 ? random.nextBoolean() : sign < 0;
                yield Numeric.of(
                        new BigDecimal(
                                isNegative ? digits.negate() : digits,
                                random.nextInt(30) == 0 ? random.nextInt(20) : scale));
            }
        };
    }
}

package io.quorate.sql.decimal;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class DecimalsTest {
    private final Random random = new Random(1);

    @Test
    void parsingEqualsConvertingEveryDigit() {
        for (int i = 0; i < 500; i++) {
            String sign = new String[] {"", "-", "+"}[random.nextInt(3)];
            int exponent =
                    random.nextBoolean()
                            ? random.nextInt(-99, 99)
                            : random.nextInt(-99, 99) - Decimals.SCALE_MAX;
            String text =
                    sign + digits() + (random.nextBoolean() ? "." + digits() : "") + "e" + exponent;
            assertThat(Decimals.parse(text)).as(text).isEqualTo(Decimals.fit(new BigDecimal(text)));
        }
    }

    @Test
    void storedDigitsComeBack() {
        for (int i = 0; i < 500; i++) {
            BigInteger size = new BigInteger(random.nextInt(80), random);
            BigInteger unscaled = random.nextBoolean() ? size : size.not();
            assertThat(Decimals.of(ByteSlice.wrap(unscaled.toByteArray()), 2))
                    .isEqualTo(new BigDecimal(unscaled, 2));
        }
    }

    private String digits() {
        return "0".repeat(random.nextInt(1, 4))
                + random.ints(random.nextInt(60), 0, 10)
                        .mapToObj(String::valueOf)
                        .collect(Collectors.joining());
    }
}

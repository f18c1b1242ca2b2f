package io.quorate.sql.type;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.sql.type.numeric.NumberText;
import java.math.BigInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class IntegerTextTest {
    @Test
    void aBigintIsReadUpToItsLimitsAndNoFurther() {
        for (int bits = 0; bits < 70; bits++) {
            for (int offset = -11; offset <= 11; offset++) {
                BigInteger near = BigInteger.ONE.shiftLeft(bits).add(BigInteger.valueOf(offset));
                check(near, " " + (near.signum() < 0 ? "" : "+00") + near + " ");
                check(near.negate(), near.negate().toString());
            }
        }
    }

    private static void check(BigInteger value, String text) {
        if (value.bitLength() < Long.SIZE) {
            assertThat(NumberText.parseInteger(SqlType.INT8, text)).isEqualTo(value.longValue());
        } else {
            assertThatThrownBy(() -> NumberText.parseInteger(SqlType.INT8, text))
                    .hasMessageContaining("out of range");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " ", "-", "+", "+-1", "1 2", "1.0", "/", ":", "\u0661"})
    void anythingElseIsASyntaxError(String text) {
        assertThatThrownBy(() -> NumberText.parseInteger(SqlType.INT8, text))
                .hasMessageContaining("invalid input syntax");
    }
}

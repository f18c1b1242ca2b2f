package io.quorate.sql.type;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.common.error.QuorateException;
import org.junit.jupiter.api.Test;

final class BitStringTest {
    @Test
    void aConcatenationBeyondTheLimitIsRefused() {
        BitString half = BitString.parse("").toLength(1 << 30);

        assertThatThrownBy(() -> half.concat(half))
                .isInstanceOfSatisfying(
                        QuorateException.class,
                        error -> assertThat(error.sqlState()).isEqualTo("54000"));
    }
}

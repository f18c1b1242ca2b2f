package io.quorate.tso.oracle;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tso.api.Timestamp;
import org.junit.jupiter.api.Test;

class AgedTimestampTest {
    @Test
    void aTimestampCountsOnlyOnceItIsOldByTheClock() {
        AgedTimestamp aged = new AgedTimestamp(100);
        Timestamp first = Timestamp.of(1, 0);
        Timestamp afterJump = Timestamp.of(1_000_000, 0);
        assertThat(aged.after(first, 5_000)).isEqualTo(Timestamp.ZERO);
        assertThat(aged.after(afterJump, 5_099)).isEqualTo(Timestamp.ZERO);
        assertThat(aged.after(afterJump, 5_100)).isEqualTo(first);
        assertThat(aged.after(Timestamp.of(1_000_001, 0), 5_198)).isEqualTo(first);
        assertThat(aged.after(Timestamp.of(1_000_002, 0), 5_199)).isEqualTo(afterJump);
    }
}

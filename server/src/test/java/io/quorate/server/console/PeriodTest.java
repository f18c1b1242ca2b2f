package io.quorate.server.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class PeriodTest {
    private static final long NOW = 1_800_000_000;

    @Test
    void theDefaultIncludesTheRunningStep() {
        assertThat(Period.of(Map.of(), NOW, 360)).isEqualTo(new Period(NOW - 600, NOW + 10, 10));
    }

    @Test
    void aLongPeriodHasLongSteps() {
        assertThat(Period.of(Map.of("seconds", "3600"), NOW, 72).step()).isEqualTo(60);
        assertThat(Period.of(Map.of("seconds", "1209600"), NOW, 360).step()).isEqualTo(3_600);
    }

    @Test
    void anOldPeriodHasTheStepsThatAreStillStored() {
        long yesterday = NOW - 86_400;
        assertThat(Period.of(Map.of("seconds", "20", "until", "" + yesterday), NOW, 360))
                .isEqualTo(new Period(yesterday - 300, yesterday, 300));
    }

    @Test
    void malformedNumbersAreRefused() {
        for (String bad : List.of("", "-1", "1e3", "1'", "9".repeat(30))) {
            assertThat(Period.of(Map.of("seconds", bad), NOW, 360)).isNull();
            assertThat(Period.of(Map.of("until", bad), NOW, 360)).isNull();
        }
        assertThat(Period.of(Map.of("seconds", "0"), NOW, 360)).isNull();
        assertThat(Period.of(Map.of("seconds", "9999999"), NOW, 360)).isNull();
    }
}

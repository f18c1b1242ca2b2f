package io.quorate.sql.statistics;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StatisticsKeeperTest {
    @ParameterizedTest
    @CsvSource({
        "1000, 599, 60, false",
        "1000, 600, 1, false",
        "1000, 600, 2, true",
        "600000, 70000, 9, false",
        "600000, 70000, 11, true",
        "600000, 300000, 2, true",
        "100000000, 11000000, 31, true"
    })
    void aLargeTableRestsLongerUnlessHalfOfItChanged(
            double rows, long changes, long ageMinutes, boolean isDue) {
        assertThat(StatisticsKeeper.isDue(rows, changes, ageMinutes * 60_000)).isEqualTo(isDue);
    }
}

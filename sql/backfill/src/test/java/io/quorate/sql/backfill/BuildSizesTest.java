package io.quorate.sql.backfill;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BuildSizesTest {
    private static final long GIB = 1L << 30;

    private final BuildSizes sizes = BuildSizes.forRegionsOf(512 << 20, false);

    /// Models one node, whose disk holds the runs of the current round and the entries of the
    /// earlier ones.
    @ParameterizedTest
    @CsvSource({"20, 80, true, 1", "20, 40, true, 3", "20, 80, false, 5", "1, 2, true, 3"})
    void theFreeDiskDecidesTheNumberOfRounds(
            long entriesGib, long freeGib, boolean isReported, int expectedRounds) {
        long free = freeGib * GIB;
        int rounds = 0;
        for (long left = entriesGib * GIB; left > 0; rounds++) {
            long held = 0;
            while (left > 0 && held < sizes.roundBytes(isReported ? free : null)) {
                held += sizes.scanBytes();
                left -= sizes.scanBytes();
                free -= sizes.scanBytes();
            }
            assertThat(free).as("room to load the runs").isGreaterThanOrEqualTo(held);
        }
        assertThat(rounds).isEqualTo(expectedRounds);
    }
}

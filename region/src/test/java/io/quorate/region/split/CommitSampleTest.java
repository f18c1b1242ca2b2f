package io.quorate.region.split;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.region.split.CommitSample.Overlap;
import io.quorate.tso.api.Timestamp;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CommitSampleTest {
    private final CommitSample left = new CommitSample();
    private final CommitSample right = new CommitSample();

    @Test
    void aTransactionOfManyPrewritesCountsOnce() {
        for (int prewrite = 0; prewrite < 1_000; prewrite++) {
            left.add(start(0));
            right.add(start(0));
        }
        left.add(start(1));
        right.add(start(2));

        assertThat(left.take().overlap(right.take())).isEqualTo(new Overlap(3, 1));
        assertThat(left.overlap(right)).isEqualTo(new Overlap(0, 0));
    }

    /// The right region has only the shared commits, so a share of its own would always be high.
    @ParameterizedTest
    @CsvSource({"1, true", "4, true", "40, false", "1000, false"})
    void theShareIsOfTheCommitsOfBothRegions(int sharedEvery, boolean forbidsSplit) {
        for (int i = 0; i < 100_000; i++) {
            left.add(start(i));
            if (i % sharedEvery == 0) {
                right.add(start(i));
            }
        }

        Overlap overlap = left.overlap(right);
        assertThat(overlap).isEqualTo(right.overlap(left));
        assertThat(overlap.commits()).isEqualTo(CommitSample.SIZE_MAX);
        assertThat(overlap.forbidsSplit()).as("%s", overlap).isEqualTo(forbidsSplit);
    }

    private static Timestamp start(int millis) {
        return new Timestamp((1_700_000_000_000L + millis) << 18);
    }
}

package io.quorate.tso.oracle;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tso.internal.ClockHistory;
import io.quorate.tso.internal.ClockHistory.Period;
import io.quorate.tso.internal.RunningTime;
import java.util.List;
import org.junit.jupiter.api.Test;

class RunningTimeTest {
    private final RunningTime twoJumps =
            RunningTime.UNBROKEN.with(new Period(100, 200)).with(new Period(210, 500));

    @Test
    void noJumpCounts() {
        assertThat(twoJumps.between(90, 505)).isEqualTo(25);
        assertThat(twoJumps.between(150, 300)).isEqualTo(10);
        assertThat(twoJumps.between(505, 90)).isZero();
        assertThat(twoJumps.before(505, 25)).isEqualTo(90);
        assertThat(twoJumps.before(505, 3)).isEqualTo(502);
        assertThat(twoJumps.before(505, 200)).isZero();
    }

    @Test
    void aJumpAfterTheTimeInQuestionChangesNothing() {
        assertThat(twoJumps.before(205, 10)).isEqualTo(95);
        assertThat(twoJumps.firstStopWithin(205, 3)).isEqualTo(205);
    }

    @Test
    void theFirstStopMayLieBeforeSeveralJumps() {
        assertThat(twoJumps.firstStopWithin(505, 3)).isEqualTo(505);
        assertThat(twoJumps.firstStopWithin(505, 10)).isEqualTo(210);
        assertThat(twoJumps.firstStopWithin(505, 20)).isEqualTo(100);
    }

    @Test
    void aHistoryCountsOnlyTheTimeSinceItsLastOutage() {
        RunningTime time = RunningTime.of(new ClockHistory(List.of(), new Period(210, 500), 505));

        assertThat(time.between(90, 505)).isEqualTo(5);
        assertThat(time.before(505, 6)).isZero();
    }

    @Test
    void joinedJumpsKeepTheTotalAndNeverShortenAWindow() {
        RunningTime time = RunningTime.UNBROKEN;
        for (long run = 0; run < 1_000; run++) {
            time = time.with(new Period(100 * run + 10, 100 * run + 100));
        }

        assertThat(time.jumps()).hasSize(256);
        assertThat(time.between(0, 100_000)).isEqualTo(10_000);
        for (long runs = 0; runs < 1_000; runs++) {
            assertThat(time.before(100_000, 10 * runs + 5))
                    .isLessThanOrEqualTo(100_000 - 100 * runs - 95);
        }
    }
}

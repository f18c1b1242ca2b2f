package io.quorate.tso.oracle;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.tso.internal.ClockHistory;
import io.quorate.tso.internal.ClockHistory.Period;
import org.junit.jupiter.api.Test;

class ClockHistoryTest {
    private static final long HOUR = 3_600_000;

    private ClockHistory history = ClockHistory.EMPTY;
    private long limit;

    @Test
    void anOutageIsNoSkew() {
        sample(HOUR, HOUR);
        sample(9 * HOUR, 9 * HOUR);
        sample(9 * HOUR + 5_000, 9 * HOUR + 4_000);
        assertThat(history.skews()).isEmpty();
        assertThat(history.lastOutage()).isEqualTo(new Period(HOUR + 1_500, 9 * HOUR));
    }

    @Test
    void aClockThatIsSetBackSpoilsTheTimesThatItShowsTwice() {
        sample(5 * HOUR, 5 * HOUR);
        sample(5 * HOUR + 1_000, 4 * HOUR);
        assertThat(history.skews()).containsExactly(new Period(4 * HOUR, ClockHistory.OPEN));
        sample(14 * HOUR, 14 * HOUR - 1_000);
        sample(15 * HOUR, 15 * HOUR);
        assertThat(history.skews()).containsExactly(new Period(4 * HOUR, 14 * HOUR));
    }

    @Test
    void aJumpBeforeTheFirstSampleMayHaveEndedALag() {
        limit = HOUR;
        sample(2 * HOUR, 2 * HOUR);
        assertThat(history.skews()).containsExactly(new Period(0, 2 * HOUR));
    }

    @Test
    void oldSkewsAreJoinedAndNeverForgotten() {
        for (long hour = 1; hour <= 200; hour++) {
            sample(hour * HOUR, hour * HOUR);
            sample(hour * HOUR + 1_000, hour * HOUR + 9_000);
            sample(hour * HOUR + 10_000, hour * HOUR + 10_000);
        }
        assertThat(history.skews()).hasSize(64);
        for (long hour = 1; hour <= 200; hour++) {
            assertThat(history.skewAt(hour * HOUR + 5_000)).isNotNull();
        }
        assertThat(history.skewAt(200 * HOUR - 1)).isNull();
        ByteWriter out = new ByteWriter();
        history.write(out);
        assertThat(ClockHistory.read(new ByteReader(out.toSlice()))).isEqualTo(history);
    }

    @Test
    void jumpsAreNoRunningTime() {
        sample(HOUR, HOUR);
        sample(9 * HOUR, 9 * HOUR);
        assertThat(history.runningMillis(0, 10 * HOUR)).isEqualTo(2 * HOUR + 1_500);
        assertThat(history.runningMillis(10 * HOUR, 12 * HOUR)).isEqualTo(2 * HOUR);

        sample(9 * HOUR + 1_000, HOUR);
        sample(20 * HOUR, 20 * HOUR);
        assertThat(history.runningMillis(HOUR, 21 * HOUR)).as("two steps").isEqualTo(HOUR);
    }

    private void sample(long oracleMillis, long wallMillis) {
        history = history.with(new ClockHistory.Sample(oracleMillis, wallMillis, false), limit);
        limit = oracleMillis + TimestampAllocator.WINDOW_MILLIS;
    }
}

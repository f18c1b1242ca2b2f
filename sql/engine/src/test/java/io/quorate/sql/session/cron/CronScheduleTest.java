package io.quorate.sql.session.cron;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.check.Check;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CronScheduleTest {
    /// A Saturday in a leap year.
    private static final long START = Instant.parse("2028-02-26T23:58:30Z").getEpochSecond();

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    * * * * *             | 02-26T23:59 02-27T00:00 02-27T00:01
                    */25 1,3 * * *        | 02-27T01:00 02-27T01:25 02-27T01:50
                    5 8-18/9 * * MON-fri  | 02-28T08:05 02-28T17:05 02-29T08:05
                    0 0 29-31 * *         | 02-29T00:00 03-29T00:00 03-30T00:00
                    0 0 1 * 7             | 02-27T00:00 03-01T00:00 03-05T00:00
                    0 0 */2 * sun         | 02-27T00:00 03-05T00:00 03-19T00:00
                    0 0 2 mar,may-jun *   | 03-02T00:00 05-02T00:00 06-02T00:00
                    @weekly               | 02-27T00:00 03-05T00:00 03-12T00:00
                    @monthly              | 03-01T00:00 04-01T00:00 05-01T00:00
                    """)
    void isDueAtItsTimes(String text, String expected) {
        CronSchedule schedule = parse(text);
        List<String> times = new ArrayList<>();
        for (long now = START + 60; times.size() < 3 && now < START + 10_000_000; now += 60) {
            if (schedule.isDue(now - 60, now)) {
                times.add(Instant.ofEpochSecond(now).toString().substring(5, 16));
            }
        }
        assertThat(String.join(" ", times)).isEqualTo(expected);
    }

    @Test
    void aTimeIsDueUntilItIsClaimedOrAnHourOld() {
        CronSchedule daily = parse("@daily");
        long midnight = START + 90;
        assertThat(daily.isDue(START, midnight - 1)).isFalse();
        assertThat(daily.isDue(START, midnight)).isTrue();
        assertThat(daily.isDue(START, midnight + 3_599)).isTrue();
        assertThat(daily.isDue(START, midnight + 3_600)).isFalse();
        assertThat(daily.isDue(midnight, midnight + 1)).isFalse();
        assertThat(daily.isDue(midnight + 5, midnight)).isFalse();
    }

    @Test
    void secondsCountFromTheLastRun() {
        assertThat(parse("10 seconds").isDue(START, START + 9)).isFalse();
        assertThat(parse("10 seconds").isDue(START, START + 10)).isTrue();
        assertThat(parse("1 second").isDue(START, START)).isFalse();
        assertThat(parse("1 second").isDue(START, START - 5)).isFalse();
    }

    private static CronSchedule parse(String text) {
        return Check.present(CronSchedule.parse(text), "the schedule is valid");
    }
}

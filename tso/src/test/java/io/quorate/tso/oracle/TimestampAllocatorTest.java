package io.quorate.tso.oracle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.common.check.InvariantBroken;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import io.quorate.tso.TextScript;
import io.quorate.tso.api.Timestamp;
import io.quorate.tso.oracle.TimestampAllocator.Allocation;
import java.io.IOException;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

@Scaled
class TimestampAllocatorTest {
    @ParameterizedTest
    @ValueSource(strings = {"window", "leader-change", "clock-jumps", "logical", "outage"})
    void behavesAsWritten(String script) throws IOException {
        TextScript.run(
                "io/quorate/tso/oracle/" + script + ".txt", new AllocatorCommands()::execute);
    }

    @Test
    void refusesToLeadTwiceInOneTerm() {
        TimestampAllocator allocator = new TimestampAllocator();
        allocator.lead(3, 0, reading(1_000, 1_000, 0));
        assertThatThrownBy(() -> allocator.lead(3, 2_500, reading(1_000, 1_000, 0)))
                .isInstanceOf(InvariantBroken.class);
    }

    /// Many leaders after each other, each with a wall clock of its own, up to an hour off, and windows
    /// lost half-way: values grow strictly all the same, and time runs neither away nor dry.
    @ParameterizedTest
    @MethodSource("seeds")
    void growsStrictlyOverAThousandLeaders(long seed) {
        Random random = new Random(seed);
        long replicatedLimit = 0;
        long last = 0;
        long realMillis = 1_000_000_000_000L;
        for (int term = 1; term <= 1_000; term++) {
            TimestampAllocator allocator = new TimestampAllocator();
            long wallOffset = random.nextInt(-3_600_000, 3_600_000);
            long start = realMillis;
            allocator.lead(term, replicatedLimit, reading(realMillis, start, wallOffset));
            for (int i = 0; i < 20; i++) {
                realMillis += random.nextInt(400);
                if (random.nextInt(10) == 0) {
                    wallOffset = random.nextInt(-3_600_000, 3_600_000);
                }
                int count = 1 + random.nextInt(100_000);
                ClockReading now = reading(realMillis, start, wallOffset);
                Allocation allocation = allocator.allocate(count, now, 0);
                if (allocation instanceof Allocation.NeedsLimit needs) {
                    replicatedLimit = Math.max(replicatedLimit, needs.wantedLimitMillis());
                    if (random.nextInt(4) > 0) {
                        allocator.limitRaised(term, replicatedLimit);
                    }
                } else if (allocation instanceof Allocation.Granted granted) {
                    long first = granted.first().value();
                    assertThat(first).isGreaterThan(last).isEven();
                    last = first + 2L * (count - 1);
                    assertThat(new Timestamp(last).millis()).isLessThanOrEqualTo(replicatedLimit);
                }
            }
        }
        assertThat(last).isPositive();
    }

    @Test
    void ordinalsGrowStrictlyThroughBursts() {
        Random random = new Random(1);
        long start = 1_800_000_000_000L;
        TimestampAllocator allocator = new TimestampAllocator();
        allocator.lead(1, 0, reading(start, start, 0));
        allocator.limitRaised(1, start + 100_000);
        long last = 0;
        for (int i = 0; i < 20_000; i++) {
            int count = i % 2_000 == 0 ? 100_000 : 1 + random.nextInt(100);
            Timestamp first =
                    ((Allocation.Granted)
                                    allocator.allocate(count, reading(start + i, start, 0), 0))
                            .first();
            assertThat(first.millis()).isEqualTo(start + i);
            assertThat(first.ordinal()).isGreaterThan(last);
            last = new Timestamp(first.value() + 2L * (count - 1)).ordinal();
        }
    }

    private static ClockReading reading(long realMillis, long startMillis, long wallOffset) {
        return new ClockReading(
                (realMillis - startMillis) * 1_000_000,
                realMillis + wallOffset,
                ClockReading.Source.values()[Math.floorMod(wallOffset, 3)]);
    }

    static LongStream seeds() {
        return Seeds.from(1, 8, 1000).longs();
    }
}

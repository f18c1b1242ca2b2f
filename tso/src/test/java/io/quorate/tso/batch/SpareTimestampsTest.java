package io.quorate.tso.batch;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.Clock;
import io.quorate.sim.SimWorld;
import io.quorate.tso.api.Timestamp;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SpareTimestampsTest {
    private final SimWorld world = new SimWorld(1);
    private final Clock clock = world.env().clock();
    private final SpareTimestamps spares = new SpareTimestamps(clock);

    @AfterEach
    void close() {
        world.close();
    }

    @Test
    void onlyFetchedValuesAreGivenOutAndEachOnce() {
        spares.refill(new Timestamp(10), 3, clock.bootNanos());
        assertThat(spares.take()).isEqualTo(new Timestamp(12));
        spares.discardUpTo(new Timestamp(15));
        assertThat(spares.take()).isEqualTo(new Timestamp(16));
        assertThat(spares.take()).isNull();
        spares.refill(new Timestamp(30), 1, clock.bootNanos());
        assertThat(spares.take()).isEqualTo(new Timestamp(32));
    }

    @Test
    void theirAgeCountsFromTheRequest() {
        long askedNanos = clock.bootNanos();
        world.runFor(Duration.ofMillis(60));
        spares.refill(new Timestamp(10), 3, askedNanos);
        assertThat(spares.take()).isNotNull();
        world.runFor(Duration.ofMillis(60));
        assertThat(spares.take()).isNull();
    }

    @Test
    void noneAreFetchedWithoutDemand() {
        assertThat(spares.nextCount()).isZero();
        assertThat(spares.take()).isNull();
        assertThat(List.of(spares.nextCount(), spares.nextCount(), spares.nextCount()))
                .containsExactly(2, 1, 1);
        world.runFor(Duration.ofMillis(110));
        assertThat(spares.nextCount()).isZero();
    }

    @Test
    void aRequestPaysOnlyForFrequentStartsThatNothingOvertakes() {
        for (int start = 0; start < 8; start++) {
            assertThat(spares.expect()).isFalse();
        }
        assertThat(spares.expect()).isTrue();
        spares.refill(new Timestamp(2), 3, clock.bootNanos() - 120_000_000);
        assertThat(spares.expect()).as("after a slow answer").isFalse();
        spares.refill(new Timestamp(10), 3, clock.bootNanos());
        spares.discardUpTo(new Timestamp(20));
        assertThat(spares.expect()).isFalse();
    }
}

package io.quorate.sql.sequence;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;

class OwnerLatencyTest {
    private static final long MILLI = 1_000_000;

    private final OwnerLatency latency = new OwnerLatency();
    private final Queue<Runnable> background = new ArrayDeque<>();
    private long nowNanos;

    @Test
    void anOwnerIsSlowOnlyIfTheCounterIsReadMuchFaster() {
        assertThat(isSlowAfterStreak(() -> 50 * MILLI)).isFalse();
        assertThat(isSlowAfterStreak(() -> MILLI)).isTrue();
    }

    @Test
    void aFailedReadFailsNoCallerAndIsTriedAgain() {
        assertThat(
                        isSlowAfterStreak(() -> {
                            throw new QuorateException(ErrorCode.CANNOT_CONNECT_NOW, "no answer");
                        }))
                .isFalse();
        assertThat(isSlowAfterStreak(() -> MILLI)).isTrue();
    }

    @Test
    void noSecondReadBeginsWhileOneWaits() {
        for (int streak = 0; streak < 3; streak++) {
            answerSlowly();
            assertThat(latency.isSlow(background::add, () -> MILLI)).isFalse();
        }
        assertThat(background).hasSize(1);
    }

    private boolean isSlowAfterStreak(LongSupplier timedRead) {
        answerSlowly();
        assertThat(latency.isSlow(background::add, timedRead)).isFalse();
        background.remove().run();
        return latency.isSlow(background::add, timedRead);
    }

    private void answerSlowly() {
        for (int answer = 0; answer < 15; answer++) {
            latency.answered(nowNanos, nowNanos + 100 * MILLI);
            nowNanos += 100 * MILLI;
        }
    }
}

package io.quorate.common.env.scheduler;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/// A machine of eight processors.
class BulkAllowanceTest {
    private static final long SAMPLE_NANOS = 100_000_000;

    private long nowNanos;
    private long foregroundNanos;
    private long processNanos;
    private final BulkAllowance allowance = new BulkAllowance(8, () -> processNanos, 0);

    @Test
    void bulkWorkGetsWhatForegroundWorkLeavesAndAtLeastAQuarter() {
        assertThat(after(0, 8, 0)).as("alone").isInfinite();
        assertThat(after(1, 8, 0)).isEqualTo(5);
        assertThat(after(6, 8, 0)).isEqualTo(2);
        assertThat(after(2, 5, 3)).as("with idle processors").isInfinite();
        assertThat(after(6, 8, 50)).as("at the quota of a container").isEqualTo(2);
    }

    @Test
    void creditHoldsTurnsToAFractionOfAProcessor() {
        BulkCredit credit = new BulkCredit(() -> 0.5, 0);
        int turns = 0;
        for (long millis = 0; millis < 1_000; millis++) {
            if (credit.admits(0, millis * 1_000_000)) {
                credit.charge(1_000_000);
                turns++;
            }
        }
        assertThat(turns).isEqualTo(500);
        assertThat(credit.admits(1, 2_000_000_000L)).isFalse();
    }

    /// The allowance after a second with these uses, in processors.
    private double after(int foreground, int process, int idle) {
        for (int i = 0; i < 10; i++) {
            nowNanos += SAMPLE_NANOS;
            foregroundNanos += foreground * SAMPLE_NANOS;
            processNanos += process * SAMPLE_NANOS;
            allowance.adjust(nowNanos, foregroundNanos, idle);
        }
        return allowance.processors();
    }
}

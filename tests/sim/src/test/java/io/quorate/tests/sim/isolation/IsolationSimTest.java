package io.quorate.tests.sim.isolation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testing.Scaled;
import io.quorate.tests.sim.BusyMerges;
import io.quorate.tests.sim.LostNotices;
import io.quorate.tests.sim.SeedRunner;
import io.quorate.tests.sim.slices.SliceChanges;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.api.Test;

@Scaled
class IsolationSimTest {
    @Test
    void serializableHasNoCycleAndRepeatableReadHasWriteSkew() {
        LongAdder runs = new LongAdder();
        LongAdder committed = new LongAdder();
        LongAdder skewed = new LongAdder();
        LongAdder moved = new LongAdder();
        LongAdder busyMerges = new LongAdder();
        LongAdder copyReads = new LongAdder();
        AtomicReference<SliceChanges> slices = new AtomicReference<>(SliceChanges.NONE);
        LostNotices.Total lostNotices = new LostNotices.Total();
        new SeedRunner(12, 1_000)
                .run(seed -> {
                    IsolationRun.Outcome outcome = IsolationRun.run(seed);
                    runs.increment();
                    busyMerges.add(outcome.busyMergesInFaults());
                    copyReads.add(outcome.copyReads());
                    committed.add(outcome.committed());
                    skewed.add(outcome.hasWriteSkew() ? 1 : 0);
                    moved.add(outcome.movedReplicas() ? 1 : 0);
                    lostNotices.add(outcome.lostNotices());
                    slices.accumulateAndGet(outcome.slices(), SliceChanges::plus);
                });
        lostNotices.judge(10);
        BusyMerges.judge(busyMerges.sum(), runs.sum(), 120);
        slices.get().judge(SliceChanges.FAULT_RUNS_MIN);
        System.out.printf(
                "%s runs: %s serializable commits and no anomaly; write skew at REPEATABLE READ in %s runs; replicas moved in %s%n",
                runs, committed, skewed, moved);
        assertThat(committed.sum()).isPositive();
        if (runs.sum() >= 10) {
            assertThat(copyReads.sum()).as("reads of copies").isPositive();
        }
        if (runs.sum() > 1) {
            assertThat(skewed.sum()).as("runs with write skew").isPositive();
        }
    }
}

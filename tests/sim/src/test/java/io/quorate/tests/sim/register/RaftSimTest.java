package io.quorate.tests.sim.register;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.raftstore.FaultSwitches;
import io.quorate.raftstore.RaftStoreConfig;
import io.quorate.testing.Scaled;
import io.quorate.tests.sim.SeedRunner;
import java.io.IOException;
import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.api.Test;

@Scaled
class RaftSimTest {
    @Test
    void registersAreLinearizableAndDurableUnderFaults() {
        new SeedRunner(16, 500).run(seed -> RegisterRun.run(seed, RegisterRun.config()));
    }

    /// Long runs in which little happens, as in most hours of a cluster: six make one, and
    /// `-Dquorate.seeds=6000` a thousand.
    @Test
    void hoursPassWithoutALoss() {
        LongAdder nanos = new LongAdder();
        LongAdder acknowledged = new LongAdder();
        LongAdder faults = new LongAdder();
        new SeedRunner(6, 24)
                .run(seed -> {
                    RegisterRun.Outcome outcome =
                            RegisterRun.run(seed, RegisterRun.config(), RegisterRun.Pace.CALM);
                    nanos.add(outcome.nanos());
                    acknowledged.add(outcome.acknowledged());
                    faults.add(outcome.faults());
                });
        System.out.printf(
                "%.1f hours of a cluster: %,d writes acknowledged, %,d faults%n",
                nanos.sum() / 3.6e12, acknowledged.sum(), faults.sum());
    }

    @Test
    void aRunRepeatsToTheByteInAnotherJvm() throws IOException {
        SeedRunner.assertRepeatsInAnotherJvm(
                RegisterRun.class, 2, seed -> RegisterRun.run(seed, RegisterRun.config()));
    }

    @Test
    void acknowledgingWithoutASyncIsNoticed() {
        RaftStoreConfig faulty = RegisterRun.config().withFaults(new FaultSwitches(true));
        assertThatThrownBy(() -> new SeedRunner(200).run(seed -> RegisterRun.run(seed, faulty)))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("-Dquorate.seed=");
    }
}

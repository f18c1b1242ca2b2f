package io.quorate.tests.sim.bank;

import io.quorate.testing.Scaled;
import io.quorate.testing.Tier;
import io.quorate.tests.sim.SeedRunner;
import io.quorate.tests.sim.slices.SliceChanges;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

@Scaled
class SqlSimTest {
    @Test
    void moneyIsNeitherMadeNorLostInSqlUnderFaults() {
        AtomicReference<SliceChanges> slices = new AtomicReference<>(SliceChanges.NONE);
        // Seed 1 has moving slices, and seed 2 a reference table.
        new SeedRunner(3, 200)
                .run(seed ->
                        slices.accumulateAndGet(SqlRun.run(seed).slices(), SliceChanges::plus));
        slices.get().judge(SliceChanges.FAULT_RUNS_MIN);
    }

    @Test
    void aRunRepeatsToTheByteInAnotherJvm() throws IOException {
        SeedRunner.assertRepeatsInAnotherJvm(SqlRun.class, Tier.size(1, 2), SqlRun::run);
    }
}

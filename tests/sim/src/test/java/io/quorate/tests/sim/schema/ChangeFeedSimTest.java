package io.quorate.tests.sim.schema;

import io.quorate.tests.sim.SeedRunner;
import org.junit.jupiter.api.Test;

class ChangeFeedSimTest {
    @Test
    void aConsumerGetsEveryTransactionWholeAndInOrderUnderFaults() {
        int seeds = Boolean.getBoolean("quorate.full") ? 200 : 1;
        new SeedRunner("ChangeFeedSimTest", seeds).run(ChangeFeedRun::run);
    }
}

package io.quorate.tests.sim.schema;

import io.quorate.tests.sim.SeedRunner;
import org.junit.jupiter.api.Test;

class BulkLoadSimTest {
    @Test
    void loadsAreWholeOrAbsentUnderFaults() {
        int seeds = Boolean.getBoolean("quorate.full") ? 200 : 2;
        new SeedRunner("BulkLoadSimTest", seeds).run(BulkLoadRun::run);
    }
}

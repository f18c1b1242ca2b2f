package io.quorate.tests.sim.schema;

import io.quorate.testing.Scaled;
import io.quorate.tests.sim.SeedRunner;
import org.junit.jupiter.api.Test;

@Scaled
class BulkLoadSimTest {
    @Test
    void loadsAreWholeOrAbsentUnderFaults() {
        new SeedRunner(2, 200).run(BulkLoadRun::run);
    }
}

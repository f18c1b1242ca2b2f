package io.quorate.tests.sim.schema.index;

import io.quorate.testing.Scaled;
import io.quorate.tests.sim.SeedRunner;
import org.junit.jupiter.api.Test;

@Scaled
class IndexBuildSimTest {
    @Test
    void indexesMatchTheirTableUnderWritersAndFaults() {
        new SeedRunner(1, 200).run(seed -> IndexBuildRun.run(seed, new OrderedWorkload()));
    }

    @Test
    void indexesMatchTheirTableWhateverTheirFunctionReturns() {
        new SeedRunner(1, 100).run(seed -> IndexBuildRun.run(seed + 1, new UnstableWorkload()));
    }
}

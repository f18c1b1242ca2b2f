package io.quorate.tests.sim.schema.index;

import io.quorate.tests.sim.SeedRunner;
import org.junit.jupiter.api.Test;

class IndexBuildSimTest {
    @Test
    void indexesMatchTheirTableUnderWritersAndFaults() {
        int seeds = Boolean.getBoolean("quorate.full") ? 200 : 1;
        new SeedRunner("IndexBuildSimTest", seeds)
                .run(seed -> IndexBuildRun.run(seed, new OrderedWorkload()));
    }
}

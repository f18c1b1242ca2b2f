package io.quorate.tests.sim.storage;

import io.quorate.testing.Scaled;
import io.quorate.tests.sim.SeedRunner;
import org.junit.jupiter.api.Test;

/// History expires by generations, and no read can tell.
@Scaled
final class GenerationSimTest {
    @Test
    void everyReplicaAnswersEveryRetainedReadAsTheModelDoes() {
        new SeedRunner(1, 200)
                .run(seed -> {
                    try (GenerationRun run = new GenerationRun(seed)) {
                        run.startWriters();
                        run.disturb();
                        run.finish();
                    }
                });
    }
}

package io.quorate.tests.sim.storage;

import io.quorate.testing.Scaled;
import io.quorate.tests.sim.SeedRunner;
import org.junit.jupiter.api.Test;

/// Rows of cluster version 3 move to the newest section. Odd seeds recover from a store in that layout.
@Scaled
final class ConversionSimTest {
    @Test
    void noRowChangesWhileStoresConvert() {
        new SeedRunner(2, 100)
                .run(seed -> {
                    try (ConversionRun run = new ConversionRun(seed)) {
                        run.startWriters();
                        run.disturb();
                        if (seed % 2 == 1) {
                            run.recover();
                        }
                        run.finish();
                    }
                });
    }
}

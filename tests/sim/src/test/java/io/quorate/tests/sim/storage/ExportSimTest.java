package io.quorate.tests.sim.storage;

import io.quorate.testing.Scaled;
import io.quorate.tests.sim.SeedRunner;
import org.junit.jupiter.api.Test;

/// The pages of a backup hold every version of their period, whichever replicas read them.
@Scaled
final class ExportSimTest {
    @Test
    void everyBackupRestoresEveryKnownMomentOfItsPeriod() {
        new SeedRunner(4, 400)
                .run(seed -> {
                    try (ExportRun run = new ExportRun(seed)) {
                        run.disturb();
                        run.finish();
                    }
                });
    }
}

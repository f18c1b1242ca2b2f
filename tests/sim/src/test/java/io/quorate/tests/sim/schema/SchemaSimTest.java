package io.quorate.tests.sim.schema;

import io.quorate.testing.Scaled;
import io.quorate.tests.sim.SeedRunner;
import org.junit.jupiter.api.Test;

@Scaled
class SchemaSimTest {
    @Test
    void rowsSurviveSchemaChangesUnderFaults() {
        new SeedRunner(3, 200).run(SchemaRun::run);
    }
}

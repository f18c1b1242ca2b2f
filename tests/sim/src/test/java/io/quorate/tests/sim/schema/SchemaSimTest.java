package io.quorate.tests.sim.schema;

import io.quorate.tests.sim.SeedRunner;
import org.junit.jupiter.api.Test;

class SchemaSimTest {
    @Test
    void rowsSurviveSchemaChangesUnderFaults() {
        new SeedRunner("SchemaSimTest", 4).oneAtATime().run(SchemaRun::run);
    }
}

package io.quorate.tests.sim.schema;

import io.quorate.tests.sim.SeedRunner;
import org.junit.jupiter.api.Test;

class SchemaSimTest {
    @Test
    void rowsSurviveSchemaChangesUnderFaults() {
        int seeds = Boolean.getBoolean("quorate.full") ? 200 : 3;
        new SeedRunner("SchemaSimTest", seeds).run(SchemaRun::run);
    }
}

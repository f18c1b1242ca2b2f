package io.quorate.tests.sim;

import java.io.IOException;
import org.junit.jupiter.api.Test;

class SqlSimTest {
    @Test
    void moneyIsNeitherMadeNorLostInSqlUnderFaults() {
        new SeedRunner(
                        "SqlSimTest#moneyIsNeitherMadeNorLostInSqlUnderFaults",
                        Boolean.getBoolean("quorate.full") ? 200 : 4)
                .run(SqlRun::run);
    }

    @Test
    void aRunRepeatsToTheByteInAnotherJvm() throws IOException {
        SeedRunner.assertRepeatsInAnotherJvm(SqlRun.class, 2, seed -> SqlRun.run(seed));
    }
}

package io.quorate.tests.sim.bank;

import io.quorate.tests.sim.SeedRunner;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class SqlSimTest {
    @Test
    void moneyIsNeitherMadeNorLostInSqlUnderFaults() {
        new SeedRunner("SqlSimTest#moneyIsNeitherMadeNorLostInSqlUnderFaults", 2, 200)
                .run(SqlRun::run);
    }

    @Test
    void aRunRepeatsToTheByteInAnotherJvm() throws IOException {
        SeedRunner.assertRepeatsInAnotherJvm(
                SqlRun.class, Boolean.getBoolean("quorate.full") ? 2 : 1, SqlRun::run);
    }
}

package io.quorate.tests.sim.hot;

import io.quorate.sim.SimRandom;
import io.quorate.sql.compare.PostgresServer;
import io.quorate.testing.Scaled;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.SeedRunner;
import io.quorate.tests.sim.locks.Interleaving;
import io.quorate.tests.sim.locks.PostgresDatabase;
import java.io.IOException;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

@Scaled
class HotRowsSimTest {
    @Test
    void theBankKeepsItsBooks() {
        run(HotBank::new);
    }

    @Test
    void listsHaveOneHistory() {
        run(HotLists::new);
    }

    @Test
    void schedulesHaveTheAnswersOfPostgres() throws IOException, InterruptedException {
        try (PostgresServer server = PostgresServer.start()) {
            Interleaving.Connection postgres = new PostgresDatabase(server).connect(0);
            run(random -> new HotSchedules(random, postgres));
        }
    }

    private static void run(Function<SimRandom, HotWorkload> workloads) {
        HotPaths paths = new HotPaths();
        new SeedRunner(16, 1_000)
                .run(seed ->
                        paths.add(
                                HotRun.run(
                                        seed,
                                        workloads,
                                        Cluster.Switches.NONE,
                                        HotFaults.ALL_OUTAGES)));
        paths.judge();
    }
}

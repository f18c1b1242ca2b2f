package io.quorate.tests.sim.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sim.FaultKind;
import io.quorate.sim.FaultPlan;
import io.quorate.sim.Faults;
import io.quorate.sim.SimRandom;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.SeedRunner;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// A flashback that races garbage collection either fails or gets every row, and the rows then stay.
class FlashbackSimTest {
    private static final boolean IS_FULL = Boolean.getBoolean("quorate.full");
    private static final int ROUNDS = 6;

    @Test
    void garbageCollectionNeverTakesATableThatCameBack() {
        new SeedRunner(
                        "FlashbackSimTest#garbageCollectionNeverTakesATableThatCameBack",
                        IS_FULL ? 100 : 1)
                .run(seed -> {
                    try (BackupCluster cluster = new BackupCluster(seed, 0)) {
                        cluster.client(() -> run(cluster, seed % 2 == 0));
                    }
                });
    }

    private static boolean run(BackupCluster cluster, boolean hasFaults) {
        SimRandom random = cluster.world.random("flashback");
        List<String> tables = IntStream.range(0, ROUNDS).mapToObj(round -> "t" + round).toList();
        for (String table : tables) {
            cluster.sql(
                    "CREATE TABLE %s (k int PRIMARY KEY, v text UNIQUE); INSERT INTO %1$s SELECT n, repeat('x', n) FROM generate_series(1, 100) n"
                            .formatted(table));
        }
        cluster.sql("DROP TABLE t0");
        cluster.sql("FLASHBACK TABLE t0 TO BEFORE DROP");
        if (hasFaults) {
            List<FaultKind> kinds = List.of(FaultKind.KILL, FaultKind.PARTITION, FaultKind.PAUSE);
            FaultPlan plan =
                    new FaultPlan(
                            kinds,
                            Duration.ofSeconds(15),
                            Duration.ofSeconds(5),
                            Duration.ofSeconds(3));
            new Faults(cluster.world, Cluster.NODES, plan).start();
        }
        for (String table : tables.subList(1, ROUNDS)) {
            // The second drop meets a collector that may still remember the first.
            for (int drops = 0; drops < 2; drops++) {
                attempt(cluster, "DROP TABLE " + table);
                cluster.sleep(Duration.ofMillis(random.between(0, 3_000)));
                attempt(
                        cluster,
                        "BEGIN; FLASHBACK TABLE %s TO BEFORE DROP; SELECT pg_sleep(%d / 1000.0); COMMIT"
                                .formatted(
                                        table, random.chance(0.5) ? 0 : random.between(0, 2_000)));
            }
        }
        cluster.sleep(Duration.ofSeconds(4));
        List<String> back =
                cluster.retry(() ->
                        cluster.sql("SELECT tablename FROM pg_tables WHERE schemaname = 'public'"));
        assertThat(back).contains(tables.getFirst());
        for (String table : back) {
            String check =
                    "ADMIN CHECK TABLE %s; SELECT count(*), sum(k) FROM %1$s".formatted(table);
            assertThat(cluster.retry(() -> cluster.sql(check)))
                    .as(table)
                    .containsExactly("100 5050");
        }
        return true;
    }

    private static void attempt(BackupCluster cluster, String script) {
        try {
            cluster.sql(script);
        } catch (QuorateException error) {
            if (error.code() != ErrorCode.UNDEFINED_TABLE) {
                BackupCluster.requirePassing(error);
            }
        }
    }
}

package io.quorate.tests.sim.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sim.FaultKind;
import io.quorate.sim.FaultPlan;
import io.quorate.sim.Faults;
import io.quorate.sim.SimRandom;
import io.quorate.sql.QuorateSql;
import io.quorate.testing.Scaled;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.SeedRunner;
import io.quorate.tso.api.Timestamp;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// A flashback that races garbage collection either fails or gets every row, and the rows then stay.
@Scaled
class FlashbackSimTest {
    private static final int ROUNDS = 6;
    private static final String ROWS = "SELECT k, md5(v) FROM %s ORDER BY k";
    private static final String SWEPT = "quorate_region_swept_versions_total";

    /// A table that is dropped by itself, with its schema or with its database.
    private record Victim(String kind, String name) {
        static Victim of(int round) {
            return new Victim(List.of("TABLE", "SCHEMA", "DATABASE").get(round % 3), "t" + round);
        }

        String database() {
            return kind.equals("DATABASE") ? name : QuorateSql.DATABASE;
        }

        String table() {
            return kind.equals("SCHEMA") ? name + ".t" : name;
        }

        String drop() {
            return "DROP " + kind + " " + name + (kind.equals("SCHEMA") ? " CASCADE" : "");
        }

        String undo(long openMillis) {
            String undo = "FLASHBACK " + kind + " " + name + " TO BEFORE DROP";
            return kind.equals("DATABASE")
                    ? undo
                    : "BEGIN; %s; SELECT pg_sleep(%d / 1000.0); COMMIT".formatted(undo, openMillis);
        }
    }

    @Test
    void garbageCollectionNeverTakesATableThatCameBack() {
        new SeedRunner(1, 100)
                .run(seed -> {
                    try (BackupCluster cluster = new BackupCluster(seed, 0)) {
                        cluster.client(() -> run(cluster, seed % 2 == 0));
                    }
                });
    }

    /// The history window is one second, and the table changes ten times in it.
    @Test
    void thePastIsExactOrRefusedWhileGenerationsExpire() {
        new SeedRunner(1, 20)
                .run(seed -> {
                    try (BackupCluster cluster = new BackupCluster(seed, 0)) {
                        cluster.client(() -> readAndRestoreThePast(cluster));
                    }
                });
    }

    private static boolean readAndRestoreThePast(BackupCluster cluster) {
        SimRandom random = cluster.world.random("past");
        cluster.sql("CREATE TABLE t (k int PRIMARY KEY, v text); CREATE INDEX ON t (length(v))");
        NavigableMap<Timestamp, List<String>> past = new TreeMap<>();
        int flashbacks = 0;
        int refusals = 0;
        for (int step = 0; step < 40 || flashbacks == 0 || refusals == 0; step++) {
            assertThat(step).as("steps with %d flashbacks", flashbacks).isLessThan(200);
            cluster.sql(
                    "DELETE FROM t WHERE k %% 4 = %d; INSERT INTO t SELECT n, repeat('%d,', n * n * 50) FROM generate_series(%d, 12, 3) n ON CONFLICT (k) DO UPDATE SET v = excluded.v"
                            .formatted(random.nextInt(4), step, random.nextInt(6)));
            past.put(cluster.now(), cluster.sql(ROWS.formatted("t")));
            cluster.sleep(Duration.ofMillis(100));
            // The oldest state that can still be read needs the oldest generation.
            while (!reads(cluster, past.firstEntry())) {
                assertThat(cluster.now().millis() - past.pollFirstEntry().getKey().millis())
                        .isGreaterThanOrEqualTo(1_000);
                refusals++;
            }
            if (step % 10 == 9 && cluster.counted(SWEPT) > 0) {
                flashbacks += copies(cluster, past.firstEntry()) ? 1 : 0;
            }
        }
        assertThat(cluster.sql("ADMIN CHECK TABLE t")).isEmpty();
        return true;
    }

    /// Compares the rows at a past time with those that were recorded. Returns false if that time is too old.
    private static boolean reads(BackupCluster cluster, Map.Entry<Timestamp, List<String>> state) {
        String table = "t AS OF SYSTEM TIME '%d'".formatted(state.getKey().value());
        return isInTime(
                () -> assertThat(cluster.sql(ROWS.formatted(table))).isEqualTo(state.getValue()));
    }

    /// As [#reads], for a copy of the table that FLASHBACK makes.
    private static boolean copies(BackupCluster cluster, Map.Entry<Timestamp, List<String>> state) {
        String script =
                "FLASHBACK TABLE t AS OF SYSTEM TIME '%d' RENAME TO old; %s; DROP TABLE old"
                        .formatted(state.getKey().value(), ROWS.formatted("old"));
        return isInTime(() -> assertThat(cluster.sql(script)).isEqualTo(state.getValue()));
    }

    private static boolean isInTime(Runnable work) {
        try {
            work.run();
            return true;
        } catch (QuorateException error) {
            assertThat(error.code()).as("%s", error).isEqualTo(ErrorCode.SNAPSHOT_TOO_OLD);
            return false;
        }
    }

    private static boolean run(BackupCluster cluster, boolean hasFaults) {
        SimRandom random = cluster.world.random("flashback");
        List<Victim> victims = IntStream.range(0, ROUNDS).mapToObj(Victim::of).toList();
        for (Victim victim : victims) {
            if (!victim.kind().equals("TABLE")) {
                cluster.sql("CREATE " + victim.kind() + " " + victim.name());
            }
            cluster.sql(
                    0,
                    victim.database(),
                    "CREATE TABLE %s (k int PRIMARY KEY, v text UNIQUE); INSERT INTO %1$s SELECT n, repeat('x', n) FROM generate_series(1, 100) n"
                            .formatted(victim.table()));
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
        for (Victim victim : victims.subList(1, ROUNDS)) {
            // The second drop meets a collector that may still remember the first.
            for (int drops = 0; drops < 2; drops++) {
                attempt(cluster, victim.drop());
                cluster.sleep(Duration.ofMillis(random.between(0, 3_000)));
                attempt(cluster, victim.undo(random.chance(0.5) ? 0 : random.between(0, 2_000)));
            }
        }
        cluster.sleep(Duration.ofSeconds(4));
        List<String> back =
                cluster.retry(() ->
                        cluster.sql(
                                "SELECT tablename FROM pg_tables WHERE schemaname = 'public' UNION SELECT nspname FROM pg_namespace UNION SELECT datname FROM pg_database"));
        assertThat(back).contains("t0");
        for (Victim victim : victims.stream().filter(each -> back.contains(each.name())).toList()) {
            String check =
                    "ADMIN CHECK TABLE %s; SELECT count(*), sum(k) FROM %1$s"
                            .formatted(victim.table());
            assertThat(cluster.retry(() -> cluster.sql(0, victim.database(), check)))
                    .as("%s", victim)
                    .containsExactly("100 5050");
        }
        return true;
    }

    private static void attempt(BackupCluster cluster, String script) {
        try {
            cluster.sql(script);
        } catch (QuorateException error) {
            if (!List.of(
                            ErrorCode.UNDEFINED_TABLE,
                            ErrorCode.INVALID_SCHEMA_NAME,
                            ErrorCode.INVALID_CATALOG_NAME)
                    .contains(error.code())) {
                BackupCluster.requirePassing(error);
            }
        }
    }
}

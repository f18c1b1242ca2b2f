package io.quorate.tests.sim.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.codec.VersionRange;
import io.quorate.sql.internal.PartialRestore.Selection;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A restored table has its constraints in the states that they had.
class ConstraintBackupTest {
    private static final String TABLE =
            "CREATE TABLE t (id int PRIMARY KEY INITIALLY DEFERRED, n int REFERENCES p NOT ENFORCED CHECK (n < 0) NOT ENFORCED)";
    private static final String DEFINITIONS =
            "SELECT pg_get_constraintdef(oid) FROM pg_constraint WHERE conrelid = 't'::regclass ORDER BY 1";

    @Test
    void definitionsThatAreNowRefusedSurviveARestore(@TempDir Path directory) {
        String everything =
                """
                SELECT conname || pg_get_constraintdef(oid) FROM pg_constraint WHERE oid >= 16384
                UNION ALL SELECT indexdef FROM pg_indexes WHERE schemaname = 'public'
                UNION ALL SELECT s::text FROM seat s UNION ALL SELECT c::text FROM coupon c
                UNION ALL SELECT b::text FROM bin b UNION ALL SELECT b::text FROM box b ORDER BY 1
                """;
        try (BackupCluster cluster = new BackupCluster(1, 0)) {
            cluster.load("invalid-definitions", VersionRange.SUPPORTED);
            cluster.client(() -> {
                List<String> original = cluster.sql(everything);
                assertThat(original).contains("(1,7)", "(2,7)", "cCHECK ((a < 9))");
                cluster.backup(directory, false, Duration.ZERO);
                cluster.sql("DROP TABLE twice, seat, coupon, box, bin");
                for (String table : List.of("twice", "seat", "coupon", "box", "bin")) {
                    cluster.restorePart(
                            directory, null, new Selection("quorate", table, null, null));
                }
                cluster.restorePart(directory, null, new Selection("quorate", null, "copy", null));
                assertThat(cluster.sql(everything)).isEqualTo(original);
                assertThat(cluster.sql(1, "copy", everything)).isEqualTo(original);
                return true;
            });
        }
    }

    @Test
    void statesSurviveARestore(@TempDir Path directory) {
        try (BackupCluster cluster = new BackupCluster(1, 0)) {
            cluster.client(() -> {
                cluster.sql("CREATE DATABASE app POSTGRES_VERSION 18");
                cluster.sql(0, "app", "CREATE TABLE p (id int PRIMARY KEY); " + TABLE);
                cluster.sql(0, "app", "INSERT INTO t VALUES (1, 1), (2, NULL)");
                cluster.sql(0, "app", "ALTER TABLE t ADD NOT NULL n NOT VALID NO INHERIT");
                List<String> definitions = cluster.sql(0, "app", DEFINITIONS);
                cluster.backup(directory, false, Duration.ZERO);
                cluster.sql(0, "app", "DROP TABLE t");
                cluster.restorePart(directory, null, new Selection("app", "t", null, null));
                cluster.restorePart(directory, null, new Selection("app", null, "copy", null));
                for (String database : List.of("app", "copy")) {
                    assertThat(cluster.sql(1, database, DEFINITIONS))
                            .hasSize(5)
                            .isEqualTo(definitions);
                    cluster.sql(
                            1,
                            database,
                            "BEGIN; INSERT INTO t VALUES (1, 3); UPDATE t SET id = n WHERE n = 3; COMMIT");
                    assertThat(
                                    cluster.sql(
                                            1,
                                            database,
                                            "ADMIN CHECK TABLE t; SELECT id FROM t ORDER BY 1"))
                            .containsExactly("1", "2", "3");
                }
                return true;
            });
        }
    }
}

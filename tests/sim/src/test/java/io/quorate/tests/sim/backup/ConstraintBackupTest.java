package io.quorate.tests.sim.backup;

import static org.assertj.core.api.Assertions.assertThat;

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

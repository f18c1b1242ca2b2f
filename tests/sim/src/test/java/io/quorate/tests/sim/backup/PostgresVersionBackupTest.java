package io.quorate.tests.sim.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A database's version of PostgreSQL applies to revived tables, and is restored from a backup.
final class PostgresVersionBackupTest {
    private static final String TO_18 = "ALTER DATABASE quorate POSTGRES_VERSION 18";

    @Test
    void aRestoredDatabaseKeepsItsVersionAndNames(@TempDir Path directory) {
        try (BackupCluster source = new BackupCluster(0, 0)) {
            source.client(() -> {
                source.sql("CREATE TABLE old (k int NOT NULL)");
                source.sql("DROP TABLE old");
                source.sql(TO_18);
                source.sql("FLASHBACK TABLE old TO BEFORE DROP");
                source.sql("CREATE TABLE t (k int CONSTRAINT has_k NOT NULL)");
                source.backup(directory, false, Duration.ZERO);
                return true;
            });
        }
        try (BackupCluster target = new BackupCluster(1, 1)) {
            target.client(() -> {
                target.restore(directory, null);
                assertThat(target.sql("SHOW server_version")).containsExactly("18.0");
                assertThat(target.sql("SHOW postgres_values")).containsExactly("18");
                assertThat(target.sql("SELECT conname FROM pg_constraint WHERE contype = 'n'"))
                        .containsExactlyInAnyOrder("has_k", "old_k_not_null");
                return true;
            });
        }
    }
}

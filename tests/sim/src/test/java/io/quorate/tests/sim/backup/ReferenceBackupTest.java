package io.quorate.tests.sim.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The option `reference` is restored from a backup.
final class ReferenceBackupTest {
    private static final String CREATE = "CREATE TABLE t WITH (reference) AS SELECT 1 k";

    @Test
    void aRestoredTableKeepsTheOption(@TempDir Path directory) {
        try (BackupCluster source = new BackupCluster(0, 0)) {
            source.client(() -> {
                source.sql(CREATE);
                source.backup(directory, false, Duration.ZERO);
                return true;
            });
        }
        try (BackupCluster target = new BackupCluster(1, 1)) {
            target.client(() -> {
                target.restore(directory, null);
                assertThat(
                                target.sql(
                                        "SELECT unnest(reloptions) FROM pg_class WHERE relname = 't'"))
                        .containsExactly("reference=true");
                assertThat(target.sql("SELECT k FROM t")).containsExactly("1");
                return true;
            });
        }
    }
}

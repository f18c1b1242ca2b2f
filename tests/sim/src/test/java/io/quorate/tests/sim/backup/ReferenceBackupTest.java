package io.quorate.tests.sim.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.common.codec.VersionRange;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The option `reference` is restored from a backup, and needs cluster version 5.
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

    @Test
    void versionFourRefusesTheOption() {
        try (BackupCluster held = new BackupCluster(0, 0, new VersionRange(4, 4))) {
            held.client(() -> {
                held.sql("CREATE TABLE u (k int) WITH (reference = false)");
                for (String statement : List.of(CREATE, "ALTER TABLE u SET (reference)")) {
                    assertThatThrownBy(() -> held.sql(statement))
                            .hasMessageContaining("a reference table needs cluster version 5");
                }
                return true;
            });
        }
    }
}

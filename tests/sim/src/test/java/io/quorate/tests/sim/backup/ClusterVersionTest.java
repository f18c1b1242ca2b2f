package io.quorate.tests.sim.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.common.codec.VersionRange;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A backup is restored only into a cluster that has reached the version of its catalog.
final class ClusterVersionTest {
    @Test
    void aBackupOfVersionSevenIsRestoredWhileThatVersionIsHeld(@TempDir Path directory) {
        try (BackupCluster source = new BackupCluster(0, 0, new VersionRange(6, 7))) {
            source.client(() -> {
                source.sql("CREATE TABLE t (k int) WITH (colocate = off, leader_zone = a)");
                source.sql("ALTER DATABASE quorate SET leader_zone = b");
                source.sql("ALTER SYSTEM SET leader_zone = c");
                source.backup(directory, false, Duration.ZERO);
                return true;
            });
        }
        try (BackupCluster same = new BackupCluster(1, 1, new VersionRange(6, 7))) {
            same.client(() -> {
                same.restore(directory, null);
                assertThat(same.sql("SELECT unnest(reloptions) FROM pg_class WHERE relname = 't'"))
                        .containsExactly("colocate=off", "leader_zone=a");
                assertThat(same.sql("SHOW leader_zone")).containsExactly("b");
                assertThat(same.sql(0, "postgres", "SHOW leader_zone")).containsExactly("c");
                return true;
            });
        }
    }

    @Test
    void theDefaultsOfTheClusterAreRestored(@TempDir Path directory) {
        try (BackupCluster source = new BackupCluster(0, 0)) {
            source.client(() -> {
                source.sql("ALTER ROLE ALL SET lock_timeout = '1s'");
                source.sql("ALTER SYSTEM SET default_transaction_read_only = on");
                source.backup(directory, false, Duration.ZERO);
                return true;
            });
        }
        try (BackupCluster target = new BackupCluster(1, 1)) {
            target.client(() -> {
                target.restore(directory, null);
                assertThat(target.sql("SHOW lock_timeout")).containsExactly("1s");
                assertThat(target.sql("SHOW transaction_read_only")).containsExactly("on");
                return true;
            });
        }
    }

    @Test
    void aClusterKeepsItsOwnHostRulesAndOtherwiseGetsThoseOfTheBackup(@TempDir Path directory) {
        String saved = "host all all 192.0.2.0/24 md5";
        String own = "host all all 198.51.100.0/24 md5";
        try (BackupCluster source = new BackupCluster(0, 0)) {
            source.client(() -> {
                source.sql("ALTER SYSTEM SET hba_rules = '" + saved + "'");
                source.backup(directory, false, Duration.ZERO);
                return true;
            });
        }
        for (String before : List.of("", own)) {
            try (BackupCluster target = new BackupCluster(1, 1)) {
                target.client(() -> {
                    target.sql("ALTER SYSTEM SET hba_rules = '" + before + "'");
                    target.restore(directory, null);
                    assertThat(target.sql("SHOW hba_rules"))
                            .containsExactly(before.isEmpty() ? saved : own);
                    return true;
                });
            }
        }
    }

    @Test
    void aBackupOfALaterVersionIsRefused(@TempDir Path directory) {
        try (BackupCluster source = new BackupCluster(0, 0)) {
            source.client(() -> {
                source.sql("CREATE TABLE t (k int)");
                source.backup(directory, false, Duration.ZERO);
                return true;
            });
        }
        try (BackupCluster held = new BackupCluster(1, 1, new VersionRange(7, 7))) {
            held.client(() -> {
                assertThatThrownBy(() -> held.restore(directory, null))
                        .hasMessage(
                                "this backup needs cluster version "
                                        + VersionRange.SUPPORTED.newest());
                assertThat(held.isClosedForRestore(0)).isFalse();
                return true;
            });
        }
    }
}

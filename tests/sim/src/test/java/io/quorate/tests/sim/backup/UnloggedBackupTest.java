package io.quorate.tests.sim.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.QuorateSql;
import io.quorate.tests.sim.LostNotices;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Backups right after commits whose decisions are only in the leaders' memory, or were lost on the way there.
class UnloggedBackupTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void fullAndIncrementalBackupsHaveEveryAcknowledgedCommit(
            boolean losesNotices, @TempDir Path directory) {
        BackupSimTest.with(
                0,
                source -> {
                    source.sql(
                            "CREATE TABLE t (id int PRIMARY KEY, v int); ALTER TABLE t SPLIT AT (0)");
                    source.sleep(Duration.ofSeconds(4));
                    if (losesNotices) {
                        LostNotices.all(source.world);
                    }
                    commitOnEachNode(
                            source,
                            "INSERT INTO t VALUES (%d, 0), (-%<d, 0), (1%<d, 0), (-1%<d, 0)");
                    source.backup(directory, false, Duration.ofHours(1));
                    commitOnEachNode(
                            source,
                            "UPDATE t SET v = 1 WHERE id = %d; DELETE FROM t WHERE id = -%<d");
                    source.backup(directory, true, Duration.ofHours(1));
                });

        BackupSimTest.with(
                1,
                target -> {
                    target.restore(directory, null);
                    assertThat(target.sql("TABLE t ORDER BY id"))
                            .containsExactly(
                                    "-13 0", "-12 0", "-11 0", "1 1", "2 1", "3 1", "11 0", "12 0",
                                    "13 0");
                });
    }

    private static void commitOnEachNode(BackupCluster cluster, String statements) {
        for (int node = 0; node < cluster.count(); node++) {
            cluster.sql(
                    node,
                    QuorateSql.DATABASE,
                    "BEGIN; " + statements.formatted(node + 1) + "; COMMIT");
        }
    }
}

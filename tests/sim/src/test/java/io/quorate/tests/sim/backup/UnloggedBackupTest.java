package io.quorate.tests.sim.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Promise;
import io.quorate.sql.QuorateSql;
import io.quorate.tests.sim.LostNotices;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Backups right after commits whose decisions are only in the leaders' memory, or were lost on the way there.
class UnloggedBackupTest {
    /// A store's timer logs no decision this early, and garbage collection resolves no lock.
    private static final Duration BEFORE_THE_TIMER = Duration.ofMillis(240);

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void fullAndIncrementalBackupsHaveEveryAcknowledgedCommit(
            boolean losesNotices, @TempDir Path directory) {
        BackupSimTest.with(
                0,
                source -> {
                    source.sql(
                            "CREATE TABLE t (id int PRIMARY KEY, v int); ALTER TABLE t SPLIT AT (-100), (0), (100)");
                    source.sleep(Duration.ofSeconds(4));
                    if (losesNotices) {
                        LostNotices.all(source.world);
                    }
                    commitOnEachNode(
                            source,
                            "INSERT INTO t VALUES (%d, 0), (-%<d, 0), (1%<d, 0), (-1%<d, 0)");
                    backUpOverLocks(source, directory, false);
                    commitOnEachNode(
                            source,
                            "UPDATE t SET v = 1 WHERE id = %d; DELETE FROM t WHERE id = -%<d");
                    backUpOverLocks(source, directory, true);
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

    /// Nothing else uses the rows' regions, so locks that go before the timer were met by the backup.
    private static void backUpOverLocks(
            BackupCluster cluster, Path directory, boolean isIncremental) {
        List<ByteSlice> unlogged = cluster.storedLocks();
        assertThat(unlogged).as("rows without a commit record").hasSizeGreaterThanOrEqualTo(2);
        Promise<List<ByteSlice>> remaining = new Promise<>();
        cluster.world
                .env()
                .tasks()
                .start(
                        "locks",
                        () -> {
                            cluster.sleep(BEFORE_THE_TIMER);
                            remaining.complete(cluster.storedLocks());
                        });

        cluster.backup(directory, isIncremental, Duration.ofHours(1));

        assertThat(remaining.await()).doesNotContainAnyElementsOf(unlogged);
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

package io.quorate.tests.sim.backup;

import static io.quorate.tests.sim.backup.BackupSimTest.with;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.sql.QuorateSql;
import io.quorate.sql.internal.PartialRestore.Selection;
import io.quorate.tests.sim.Cluster;
import io.quorate.tso.api.Timestamp;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// All clocks are 30 days ahead for a few seconds, and the oracle stays there.
class ClockStepTest {
    private static final Duration STEP = Duration.ofDays(30);
    private static final String AHEAD = "s ahead of the clocks";
    private static final String SLOT_STATUS = "SELECT wal_status FROM pg_replication_slots";
    private static final Selection DATABASE =
            new Selection(QuorateSql.DATABASE, null, "copy", null);

    @Test
    void laterBackupsRestoreIntoANewCluster(@TempDir Path directory) {
        List<Timestamp> times = new ArrayList<>();
        with(
                0,
                source -> {
                    stepClocks(source);
                    source.sql("CREATE TABLE t AS SELECT 1 AS n");
                    times.add(source.backup(directory, false, Duration.ZERO));
                });
        with(
                0,
                target -> {
                    target.restore(directory, null);
                    assertThat(target.output).anyMatch(line -> line.contains("is in the future"));
                    target.sql("INSERT INTO t VALUES (2)");
                    assertThat(target.sql("TABLE t ORDER BY n")).containsExactly("1", "2");
                    assertThat(target.backup(directory.resolve("next"), false, Duration.ZERO))
                            .isGreaterThan(times.getFirst());
                });
        with(
                0,
                target -> {
                    target.sql("CREATE ROLE r");
                    assertThatThrownBy(() -> target.restore(directory, null))
                            .hasMessageContaining("not empty");
                    target.sql("CREATE TABLE own (n int)");
                    assertThatThrownBy(() -> target.restorePart(directory, null, DATABASE))
                            .hasMessageContaining("is before the time to restore");
                    target.sql("DROP TABLE own");
                    target.restorePart(directory, null, DATABASE);
                    target.sql(0, "copy", "INSERT INTO t VALUES (2)");
                    assertThat(target.sql(1, "copy", "TABLE t ORDER BY n"))
                            .containsExactly("1", "2");
                });
    }

    @Test
    void theStepIsAProblemButExpiresNoSlotOrBackup(@TempDir Path directory) {
        with(
                0,
                cluster -> {
                    cluster.sql(
                            "CREATE TABLE t (n int); CREATE PUBLICATION p FOR TABLE t; ALTER ROLE quorate SET max_slot_keep_time = '20s'");
                    cluster.sql("SELECT pg_create_logical_replication_slot('s', 'pgoutput')");
                    cluster.backup(directory, false, Duration.ZERO);
                    cluster.backup(directory, false, Duration.ZERO);
                    cluster.sql("INSERT INTO t VALUES (1)");
                    assertThat(cluster.sql("SHOW NODES")).noneMatch(row -> row.contains(AHEAD));
                    stepClocks(cluster);

                    SoftAssertions softly = new SoftAssertions();
                    softly.assertThat(cluster.sql("SHOW NODES"))
                            .anyMatch(row -> row.contains(AHEAD));
                    softly.assertThat(cluster.sql(SLOT_STATUS)).containsExactly("reserved");
                    cluster.backup(directory, false, Duration.ZERO);
                    cluster.retain(directory, Duration.ofDays(14));
                    softly.assertThat(directory.resolve("000001-full")).exists();
                    softly.assertAll();
                    assertThat(
                                    cluster.sql(
                                            "SELECT chr(get_byte(data, 0)) FROM pg_logical_slot_peek_binary_changes('s', NULL, NULL, 'proto_version', '1', 'publication_names', 'p')"))
                            .containsExactly("B", "R", "I", "C");

                    // The time that passes after the step still counts.
                    cluster.sleep(Duration.ofSeconds(20));
                    assertThat(cluster.sql(SLOT_STATUS)).containsExactly("lost");
                    cluster.retain(directory, Duration.ofSeconds(3));
                    assertThat(directory.resolve("000001-full")).doesNotExist();
                });
    }

    private static void stepClocks(BackupCluster cluster) {
        for (Duration step : List.of(STEP, STEP.negated())) {
            Cluster.NODES.forEach(
                    node -> cluster.world.machine(node).clock().jumpMillis(step.toMillis()));
            cluster.sleep(Duration.ofSeconds(4));
        }
    }
}

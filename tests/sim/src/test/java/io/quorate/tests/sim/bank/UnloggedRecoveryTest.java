package io.quorate.tests.sim.bank;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.NodeId;
import io.quorate.tests.sim.Cluster;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// `quorate recover` completes acknowledged commits of which the survivor has only the locks.
class UnloggedRecoveryTest {
    /// @param keepsLatest if so the leaders die before they log their decisions; otherwise the notices are lost, and the cut
    ///     lies after the commits
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void commitsWithoutRecordsAreCompleted(boolean keepsLatest) {
        try (RecoveryRun run = new RecoveryRun(2)) {
            run.sql(
                    Cluster.NODES.getFirst(),
                    "CREATE TABLE t (id int PRIMARY KEY)",
                    "ALTER TABLE t SPLIT AT (0)");
            run.runFor(Duration.ofSeconds(4));
            if (!keepsLatest) {
                run.loseAllNotices();
            }
            for (NodeId node : Cluster.NODES) {
                run.sql(
                        node,
                        "BEGIN",
                        "INSERT INTO t VALUES (%d), (-%<d)".formatted(node.value()),
                        "COMMIT");
            }
            run.runFor(Duration.ofMillis(keepsLatest ? 30 : 2_900));
            int unlogged = run.storedLocks().size();
            assertThat(unlogged).as("rows without a commit record").isGreaterThanOrEqualTo(2);
            run.destroy(1, false);

            RecoveryRun.Told told = run.recover(keepsLatest);
            run.start();

            String label = keepsLatest ? "unconfirmed" : "completed";
            assertThat(told.changes())
                    .filteredOn(line -> line.startsWith(label + "\tquorate.public.t\t"))
                    .hasSizeGreaterThanOrEqualTo(unlogged);
            assertThat(run.sql(new NodeId(4), "SELECT id::text FROM t ORDER BY t.id"))
                    .map(row -> row[0])
                    .containsExactly("-3", "-2", "-1", "1", "2", "3");
        }
    }
}

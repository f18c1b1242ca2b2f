package io.quorate.tests.sim.bank;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.NodeId;
import io.quorate.region.internal.recovery.RegionRecovery.Mode;
import io.quorate.sim.FaultPlan;
import io.quorate.sql.api.BackupService.Point;
import io.quorate.testing.LongTier;
import io.quorate.testing.Scaled;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.SeedRunner;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/// `quorate recover` after the loss of a majority.
@Scaled
final class RecoverySimTest {
    private static final FaultPlan QUIET = FaultPlan.quiet(Duration.ofMillis(300));

    @Test
    void theSurvivorsGiveBackABankWhoseBooksBalance() {
        List<Mode> modes = new CopyOnWriteArrayList<>();
        new SeedRunner(1, 200).run(seed -> modes.add(RecoveryRun.run(seed).mode()));
        assertThat(2 * Collections.frequency(modes, Mode.CUT))
                .as("%s", modes)
                .isGreaterThanOrEqualTo(modes.size());
    }

    @Test
    @LongTier
    void eachAcknowledgedCommitThatReachedTheSurvivorIsKeptOrListed() {
        new SeedRunner(1, 30)
                .run(seed -> {
                    try (RecoveryRun run = new RecoveryRun(seed)) {
                        run.work(QUIET);
                        run.loseOneEarly();
                        run.destroy(1, false);
                        RecoveryRun.Told told = run.recover(false);
                        run.start();
                        run.judge(told);
                        run.judgeList(told);
                    }
                });
    }

    /// Every other commit of a counter also writes a region whose entries do not reach the survivor.
    /// Those in between have all their locks there, but are queued behind an incomplete one.
    @Test
    @LongTier
    void aQueueIsRolledBackFromItsFirstIncompleteTransactionOn() {
        try (RecoveryRun run = new RecoveryRun(0)) {
            run.sql(
                    Cluster.NODES.getFirst(),
                    "CREATE TABLE counter (id INT PRIMARY KEY, n INT)",
                    "INSERT INTO counter VALUES (1, 0)",
                    "CREATE TABLE event (side INT, n INT, PRIMARY KEY (side, n))",
                    "ALTER TABLE event SPLIT AT (0), (1)",
                    """
                    CREATE FUNCTION bump() RETURNS void LANGUAGE plpgsql AS $$
                    DECLARE next INT;
                    BEGIN
                      UPDATE counter SET n = n + 1 WHERE id = 1 RETURNING n INTO next;
                      INSERT INTO event VALUES (next % 2, next);
                    END $$\
                    """);
            run.runFor(Duration.ofSeconds(15));
            run.repeat("SELECT bump()", 4);
            run.runFor(Duration.ofMillis(400));
            run.stallLastRegion();
            run.runFor(Duration.ofMillis(200));
            run.destroy(1, false);

            RecoveryRun.Told told = run.recover(true);
            run.start();

            assertThat(told.changes())
                    .filteredOn(line -> line.matches("rolled.back\\tquorate.public.counter\\t.*"))
                    .as("%s", told.changes())
                    .hasSizeGreaterThan(2);
            assertThat(
                            run.sql(
                                            new NodeId(4),
                                            "SELECT (SELECT n FROM counter), count(*)::int, max(n) FROM event")
                                    .getFirst())
                    .satisfies(row -> assertThat(row).containsOnly(row[0]).doesNotContain(0));
        }
    }

    @Test
    void slotsAndBackupsDoNotGoOnAfterARecovery() {
        NodeId old = Cluster.NODES.getFirst();
        NodeId recovered = new NodeId(4);
        try (RecoveryRun run = new RecoveryRun(0)) {
            run.sql(old, "SELECT pg_create_logical_replication_slot('s', 'pgoutput')");
            Point backup =
                    new Point(
                            7,
                            run.onSql(old, sql -> sql.backupService().begin(7, null, 3_600_000))
                                    .at());
            run.runFor(Duration.ofSeconds(3));
            run.destroy(1, false);
            run.recover(false);
            run.start();
            assertThat(run.sql(recovered, "SELECT wal_status FROM pg_replication_slots"))
                    .map(row -> row[0])
                    .containsExactly("lost");
            Throwable incremental =
                    run.onSql(
                            recovered,
                            sql ->
                                    catchThrowable(
                                            () -> sql.backupService().begin(8, backup, 1_000)));
            assertThat(incremental).hasMessageContaining("does not know the previous backup");
            Throwable finish =
                    run.onSql(
                            recovered,
                            sql -> catchThrowable(() -> sql.backupService().hold(backup, 1_000)));
            assertThat(finish).hasMessageContaining("did not begin on this cluster");
        }
    }

    /// Shows that the cut is needed, and that the judge would notice its absence.
    @Test
    @LongTier
    void keepingTheLatestVersionsTearsTransactionsAndSaysSo() {
        for (long seed = 0; seed < 30; seed++) {
            try (RecoveryRun run = new RecoveryRun(seed)) {
                run.work(QUIET);
                run.destroy(1, true);
                RecoveryRun.Told told = run.recover(true);
                run.start();
                if (!run.booksBalance()) {
                    assertThat(told.plan()).anyMatch(line -> line.contains("may be kept in part"));
                    assertThat(told.changes()).anyMatch(line -> line.startsWith("unconfirmed\t"));
                    return;
                }
            }
        }
        throw new AssertionError("no transaction was torn");
    }

    @Test
    @LongTier
    void aRegionWithoutAReplicaIsListedAndFailsTheCheck() {
        try (RecoveryRun run = new RecoveryRun(0)) {
            run.sql(
                    Cluster.NODES.getFirst(),
                    "CREATE TABLE child (id INT PRIMARY KEY, parent INT)",
                    "INSERT INTO child SELECT g, g FROM generate_series(1, 10) g",
                    "CREATE INDEX ON child (parent)",
                    "ALTER TABLE child SPLIT AT (5)");
            run.runFor(Duration.ofSeconds(15));
            run.destroy(1, false);
            run.loseReplicaOf(ByteSlice.utf8("u"));
            RecoveryRun.Told told = run.recover(false);
            assertThat(told.plan())
                    .anyMatch(line -> line.matches("LOST: no replica .* of quorate.public.child."));
            run.start();
            assertThat(run.failedChecks()).containsExactly("quorate.public.child");
            assertThat(run.booksBalance()).isTrue();
        }
    }

    @Test
    @LongTier
    void withoutTheCatalogNothingIsRecovered() {
        try (RecoveryRun run = new RecoveryRun(0)) {
            run.runFor(Duration.ofSeconds(11));
            run.destroy(1, false);
            run.loseReplicaOf(ByteSlice.utf8("m"));
            assertThatThrownBy(() -> run.recover(false))
                    .hasMessageContaining("no replica of the catalog");
        }
    }

    @Test
    @LongTier
    void anInterruptedRecoveryGoesOnOnlyWithTheSameOptions() {
        try (RecoveryRun run = new RecoveryRun(0)) {
            run.work(QUIET);
            run.destroy(1, false);
            run.interruptWhileCopying();
            assertThatThrownBy(() -> run.recover(true))
                    .hasMessageContaining("other data or options");
            RecoveryRun.Told told = run.recover(false);
            assertThat(told.mode()).isEqualTo(Mode.CUT);
            run.start();
            run.judge(told);
        }
    }
}

package io.quorate.tests.sim.statements;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.Promise;
import io.quorate.sim.DiskSpeed;
import io.quorate.sim.LinkQuality;
import io.quorate.tests.sim.schema.Scenario;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Counts the work of clients on all nodes that compete for the head of a job queue, or for one row.
class ContendedRowsTest {
    private static final long LINK_NANOS = 200_000;
    private static final long SYNC_NANOS = 3_000_000;
    private static final int ROUNDS = 20;
    private static final String COMMANDS = "quorate_region_commands_total";
    private static final String SYNCS = "quorate_raftstore_fsyncs_total";

    private final Scenario cluster = new Scenario();
    private final Scenario.Connection owner = cluster.connect(1);

    ContendedRowsTest() {
        cluster.world.network().quality(new LinkQuality(LINK_NANOS / 2, LINK_NANOS, 0, 0, 0, 0));
        for (int node = 1; node <= 3; node++) {
            cluster.machine(node).diskSpeed(new DiskSpeed(SYNC_NANOS / 2, SYNC_NANOS, 0));
        }
        owner.run("CREATE TABLE t (id serial PRIMARY KEY, n int)");
        owner.run("INSERT INTO t (n) SELECT 0 FROM generate_series(1, 50)");
        cluster.moveLeaderTo(1);
        // Around a transfer, row locks are logged instead of kept in memory.
        cluster.world.runFor(Duration.ofSeconds(5));
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void workersSkipAJobWhoseCommitIsUnderWay() {
        long commands = cluster.metric(1, COMMANDS);
        long syncs = cluster.metric(1, SYNCS);

        List<String> jobs =
                compete(
                        9,
                        "INSERT INTO t (n) VALUES (0); DELETE FROM t WHERE id ="
                                + " (SELECT id FROM t ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED) RETURNING id");

        assertThat(jobs)
                .containsExactlyInAnyOrderElementsOf(
                        IntStream.rangeClosed(1, jobs.size()).mapToObj(String::valueOf).toList());
        // The insert, the lock and the commit are three.
        assertThat(cluster.metric(1, COMMANDS) - commands).isLessThan(5L * jobs.size());
        assertThat(cluster.metric(1, SYNCS) - syncs)
                .as("claims share log syncs")
                .isLessThan(jobs.size());
    }

    @Test
    void aWaiterAsksOnceWhileTheRowPassesFromHolderToHolder() {
        long commands = cluster.metric(1, COMMANDS);

        int updates =
                compete(
                                15,
                                "BEGIN; SELECT n FROM t WHERE id = 1 FOR UPDATE; UPDATE t SET n = n + 1 WHERE id = 1; COMMIT")
                        .size();

        assertThat(owner.query("SELECT n FROM t WHERE id = 1")).isEqualTo(String.valueOf(updates));
        // Joining the queue, the lock and the commit are three.
        assertThat(cluster.metric(1, COMMANDS) - commands).isLessThan(4L * updates);
    }

    @Test
    void aWaitIsReportedOnceItsQueueStandsStill() {
        String lock =
                "SET statement_forwarding = off; BEGIN; SELECT n FROM t WHERE id = 1 FOR UPDATE";
        Scenario.Connection second = cluster.connect(2);
        Scenario.Connection third = cluster.connect(3);
        owner.run(lock);
        second.start(lock);
        third.start(lock);
        cluster.world.runFor(Duration.ofMillis(10));
        owner.run("ROLLBACK");
        cluster.world.runFor(Duration.ofMillis(50));

        assertThat(owner.query("SELECT count(*) FROM pg_locks WHERE NOT granted")).isEqualTo("1");
    }

    /// Has each client repeat a script, and returns all results.
    private List<String> compete(int clients, String script) {
        List<Scenario.Connection> connections =
                IntStream.range(0, clients).mapToObj(i -> cluster.connect(1 + i % 3)).toList();
        List<String> results = new ArrayList<>();
        for (Scenario.Connection connection : connections) {
            Runnable client =
                    () -> {
                        for (int round = 0; round < ROUNDS; round++) {
                            Promise<String> result = connection.start(script);
                            results.add(result.await());
                        }
                    };
            cluster.world.env().tasks().start("client", client);
        }
        assertThat(
                        cluster.world.runUntil(
                                () -> results.size() == clients * ROUNDS, Duration.ofMinutes(1)))
                .isTrue();
        return results;
    }
}

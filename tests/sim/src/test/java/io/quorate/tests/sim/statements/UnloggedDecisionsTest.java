package io.quorate.tests.sim.statements;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.NodeId;
import io.quorate.region.RegionStoreOptions;
import io.quorate.tests.sim.LostNotices;
import io.quorate.tests.sim.StoredLocks;
import io.quorate.tests.sim.schema.Scenario;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Readers of commits whose records are not in the log yet. Node 1 leads, node 2 writes, and node 3 reads.
class UnloggedDecisionsTest {
    private static final String READS = "quorate_region_reads_total";
    private static final String RESOLVED = "quorate_txn_settled_locks_total";
    private static final byte TABLE_PREFIX = 't';
    private static final byte FEED_PREFIX = 'r';
    private static final String SUMS = "SELECT count(*), sum(v)::int FROM t";

    private final Scenario cluster = new Scenario();
    private Scenario.Connection writer;
    private Scenario.Connection reader;

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void pushdownMergesDecidedLocksWithCachedColumns() {
        createTable();
        for (int round = 1; round <= 4; round++) {
            change(round);
            assertUnlogged();
            // The first of these fills the cache, with rows that have only locks.
            assertThat(reader.query(SUMS)).isEqualTo("201|" + 11 * round);
            assertThat(reader.query(SUMS)).isEqualTo("201|" + 11 * round);
            assertThat(reader.query("SELECT max(id) FROM t")).isEqualTo("" + (100 + round));
            assertThat(cluster.metric(1, "quorate_region_memo_bytes")).isPositive();
        }
        cluster.world.runFor(Duration.ofSeconds(1));

        assertThat(reader.query(SUMS)).isEqualTo("201|44");
        assertThat(cluster.metric(3, RESOLVED)).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFollowerReadSeesTheCommit(boolean losesNotices) {
        createTable();
        loseNoticesIf(losesNotices);
        reader.run("SET read_consistency = follower");
        change(1);
        assertUnlogged();
        long onLeader = cluster.metric(1, READS);

        assertThat(reader.query(SUMS)).isEqualTo("201|11");
        assertThat(cluster.metric(1, READS) > onLeader)
                .as("the leader had to answer")
                .isEqualTo(losesNotices);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void staleReadsSeeTheCommitWholeOrNotAtAll(boolean losesNotices) {
        createTable();
        loseNoticesIf(losesNotices);
        reader.run("SET read_consistency = stale");
        change(1);
        assertUnlogged();

        List<String> seen = new ArrayList<>();
        for (int i = 0; i < 30; i++) {
            if (losesNotices && !seen.contains("201|11")) {
                assertUnlogged();
            }
            seen.add(reader.query(SUMS));
            cluster.world.runFor(Duration.ofMillis(100));
        }

        assertThat(seen).isSorted().containsOnly("201|0", "201|11");
    }

    @Test
    void aNodeThatIsCutOffHasTheRecordsBelowItsStaleTimestamp() {
        createTable();
        reader.run("SET read_consistency = stale");
        change(1);
        assertUnlogged();
        cluster.world.runFor(Duration.ofMillis(2_100));
        cluster.world
                .network()
                .partition(List.of(new NodeId(3)), List.of(new NodeId(1), new NodeId(2)));

        assertThat(cluster.promptly(reader.start(SUMS))).isEqualTo("201|11");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theChangeFeedHasEachCommitOnce(boolean losesNotices) {
        String take =
                """
                SELECT replace(string_agg(chr(get_byte(data, 0)), ''), 'R', '')
                FROM pg_logical_slot_get_binary_changes('s', NULL, NULL, 'proto_version', '1', 'publication_names', 'p')
                """;
        createTable();
        writer.run(
                "CREATE PUBLICATION p FOR TABLE t; SELECT pg_create_logical_replication_slot('s', 'pgoutput')");
        loseNoticesIf(losesNotices);

        for (int round = 1; round <= 3; round++) {
            change(round);
            assertThat(StoredLocks.onLeaders(cluster.cluster()))
                    .as("the feed's own key has no commit record")
                    .anyMatch(key -> key.get(0) == FEED_PREFIX);
            long beganNanos = cluster.world.nowNanos();
            assertThat(reader.query(take)).isEqualTo("BUDIC");
            assertThat(Duration.ofNanos(cluster.world.nowNanos() - beganNanos))
                    .as("the feed does not wait for the store's timer")
                    .isLessThan(Duration.ofMillis(240));
        }
        cluster.world.runFor(Duration.ofSeconds(1));
        assertThat(reader.query(take)).isEqualTo("null");
    }

    private void createTable() {
        cluster.cluster().collectNoGarbage();
        cluster.cluster()
                .storeBy(
                        new RegionStoreOptions(
                                5_000_000_000L, 60_000_000_000L, 64 << 20, 1 << 20, 1, 2 << 20));
        writer = cluster.connect(2);
        reader = cluster.connect(3);
        writer.run(
                "CREATE TABLE t (id int PRIMARY KEY, v int); INSERT INTO t SELECT generate_series(-100, 100), 0");
        cluster.moveLeaderTo(1);
        writer.run("ALTER TABLE t SPLIT AT (0)");
        cluster.world.runFor(Duration.ofSeconds(4));
        // This snapshot holds back garbage collection, which would resolve the locks.
        cluster.connect(1)
                .run("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT v FROM t WHERE id = 0");
    }

    private void assertUnlogged() {
        assertThat(StoredLocks.onLeaders(cluster.cluster()))
                .as("rows without a commit record")
                .filteredOn(key -> key.get(0) == TABLE_PREFIX)
                .hasSize(3);
    }

    private void loseNoticesIf(boolean loses) {
        if (loses) {
            LostNotices.all(cluster.world);
        }
    }

    /// Keeps the number of rows, and adds 11 to their sum. Returns when the notice has arrived.
    private void change(int round) {
        writer.run(
                "BEGIN; UPDATE t SET v = v + 1 WHERE id = -50; DELETE FROM t WHERE id = " + round);
        writer.run("INSERT INTO t VALUES (%d, 10); COMMIT".formatted(100 + round));
        cluster.world.runFor(Duration.ofMillis(5));
    }
}

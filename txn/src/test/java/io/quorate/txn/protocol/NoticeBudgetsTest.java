package io.quorate.txn.protocol;

import static io.quorate.txn.protocol.OneLeader.LEADER;
import static io.quorate.txn.protocol.OneLeader.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Promise;
import io.quorate.common.env.Shortcut;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.api.VersionQuery;
import io.quorate.region.codec.CommitNotice;
import io.quorate.region.testing.RegionCluster;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.Transaction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What an async commit costs. Where a test runs without notices too, it shows the cost of the ordinary second phase.
class NoticeBudgetsTest {
    private static final String PROPOSALS = "quorate_raftstore_proposals_total";
    private static final Duration ROUND = Duration.ofMillis(20);

    @ParameterizedTest
    @CsvSource({"true, 1, 1.1", "false, 2, 2"})
    void entriesPerCommitAndBusyRegion(boolean hasNotices, double least, double most) {
        try (OneLeader cluster = cluster(hasNotices, true)) {
            int commits = 30;
            for (int regions : new int[] {2, 4, 7}) {
                long before = cluster.metric(LEADER, PROPOSALS);
                cluster.run(() -> {
                    for (int i = 0; i < commits; i++) {
                        cluster.put(regions, "row" + i / 2, "1");
                        cluster.sleep(30);
                    }
                    cluster.sleep(510);
                });

                double entries = cluster.metric(LEADER, PROPOSALS) - before;
                assertThat(entries / commits / regions).isBetween(least, most);
                assertThat(cluster.storedLocks(LEADER)).isEmpty();
            }
        }
    }

    /// From the holder's COMMIT until a waiter has the row.
    @ParameterizedTest
    @CsvSource({"true, 1", "false, 2"})
    void raftRoundsForWhichAHotRowStaysLocked(boolean hasNotices, int rounds) {
        try (OneLeader cluster = cluster(hasNotices, false)) {
            cluster.delayReplication(ROUND);
            cluster.run(() -> {
                Transaction holder = cluster.locking(List.of(key(0, "warm"), key(1, "warm")), "1");
                Promise<String> waiter = cluster.start(() -> cluster.lockNewest(key(1, "warm")));
                cluster.sleep(1);
                long began = cluster.world.nowNanos();

                holder.commit(Timestamp.MAX);

                assertThat(waiter.await()).isEqualTo("1");
                assertThat(roundsSince(cluster, began)).isEqualTo(rounds);
            });
        }
    }

    @ParameterizedTest
    @CsvSource({"true, 1", "false, 2"})
    void raftRoundsPerCommitOfAHotRow(boolean hasNotices, int rounds) {
        try (OneLeader cluster = cluster(hasNotices, false)) {
            cluster.delayReplication(ROUND);
            cluster.run(() -> {
                cluster.put(2, "warm", "1");
                for (int i = 0; i < 30; i++) {
                    long began = cluster.world.nowNanos();
                    cluster.locking(List.of(key(0, "warm"), key(1, "warm")), "1")
                            .commit(Timestamp.MAX);
                    assertThat(roundsSince(cluster, began)).isEqualTo(rounds);
                }
            });
        }
    }

    /// Another client writes the region between any two commits of the row, and it is exported as by the change feed.
    @Test
    void aHotRowTakesOneRoundBesideOtherWritersAndExports() {
        try (OneLeader cluster = cluster(true, false)) {
            cluster.delayReplication(ROUND);
            cluster.run(() -> {
                cluster.put(2, "warm", "1");
                for (int i = 0; i < 30; i++) {
                    VersionQuery earlier =
                            new VersionQuery(
                                    KeyRange.ALL,
                                    Timestamp.ZERO,
                                    cluster.stores.oracle().next(),
                                    false,
                                    1 << 20);
                    long began = cluster.world.nowNanos();
                    cluster.put(2, "warm", "1");
                    assertThat(roundsSince(cluster, began)).isEqualTo(1);

                    String row = "row" + i;
                    cluster.start(() -> cluster.writing(2, row, "1").commit(Timestamp.MAX));
                    cluster.start(() ->
                            cluster.ask(
                                    key(0, ""),
                                    header ->
                                            new RegionRequest.Export(header, earlier, List.of())));
                    cluster.sleep(2);
                }
            });
        }
    }

    @Test
    void aRowIsLockedWithoutWaitingForTheEntryThatCarriesItsRecord() {
        try (OneLeader cluster = cluster(true, false)) {
            cluster.delayReplication(ROUND);
            cluster.run(() -> {
                cluster.put(2, "warm", "1");
                Promise<Timestamp> carrier =
                        cluster.start(() -> cluster.writing(1, "other", "1").commit(Timestamp.MAX));
                cluster.sleep(1);

                assertThat(cluster.lockNewest(key(0, "warm"))).isEqualTo("1");

                assertThat(carrier.isDone()).isFalse();
                carrier.await();
                assertThat(cluster.storedLocks(LEADER)).containsExactly(key(1, "warm"));
            });
        }
    }

    /// As pgbench's `tpcb-like` on three nodes: a row in each of four tables, with every choice of their leaders.
    /// The three choices with one leader need no notice.
    @Test
    void noticesPerSpreadTransaction() {
        int tables = 4;
        int nodes = RegionCluster.NODES.size();
        int choices = (int) Math.pow(nodes, tables);
        try (OneLeader cluster = new OneLeader(1, 1, 1, false, tables * nodes)) {
            List<CommitNotice> sent = new ArrayList<>();
            cluster.world
                    .network()
                    .loseMessages(message -> {
                        if (message instanceof CommitNotice notice) {
                            sent.add(notice);
                        }
                        return false;
                    });
            cluster.run(() -> {
                for (int region = 0; region < tables * nodes; region++) {
                    cluster.moveLeader(
                            cluster.router, region, RegionCluster.NODES.get(region % nodes));
                }
                for (int choice = 0; choice < choices; choice++) {
                    List<ByteSlice> rows = new ArrayList<>();
                    for (int table = 0, rest = choice; table < tables; table++, rest /= nodes) {
                        rows.add(key(table * nodes + rest % nodes, "warm"));
                    }
                    cluster.locking(rows, "1").commit(Timestamp.MAX);
                }
            });

            assertThat((double) sent.size() / choices).isBetween(1.58, 1.59);
        }
    }

    private static OneLeader cluster(boolean hasNotices, boolean isGatewayRemote) {
        OneLeader cluster = new OneLeader(1, 1, 1, isGatewayRemote);
        if (!hasNotices) {
            cluster.world.decline(Shortcut.COMMIT_NOTICE);
        }
        return cluster;
    }

    private static long roundsSince(OneLeader cluster, long beganNanos) {
        return Math.round((double) (cluster.world.nowNanos() - beganNanos) / ROUND.toNanos());
    }
}

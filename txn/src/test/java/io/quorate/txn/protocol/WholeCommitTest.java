package io.quorate.txn.protocol;

import static io.quorate.txn.protocol.OneLeader.FOLLOWER;
import static io.quorate.txn.protocol.OneLeader.LEADER;
import static io.quorate.txn.protocol.OneLeader.REGIONS;
import static io.quorate.txn.protocol.OneLeader.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Promise;
import io.quorate.common.error.QuorateException;
import io.quorate.common.version.ClusterFeature;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.codec.CommitNotice;
import io.quorate.region.testing.RegionCluster;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.TxnFaults;
import io.quorate.txn.internal.Transaction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Async commits whose prewrites reach one leader in one call. All times are simulated.
class WholeCommitTest {
    private static final ByteSlice HOT = key(1, "warm");

    private final OneLeader cluster = new OneLeader(1, 1, 1, true);
    private final List<CommitNotice> notices = new ArrayList<>();
    private final Cancellation statement = new Cancellation();

    @BeforeEach
    void recordNotices() {
        cluster.world
                .network()
                .loseMessages(message -> {
                    if (message instanceof CommitNotice notice) {
                        notices.add(notice);
                    }
                    return false;
                });
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void theLeaderDecidesWithoutANotice() {
        cluster.run(() -> {
            cluster.calls.clear();
            Timestamp commit = cluster.writing(REGIONS, "warm", "1").commit(Timestamp.MAX);
            assertThat(cluster.calls).containsExactly("region-batch");

            assertThat(valueAt(commit)).isEqualTo("1");
            assertThat(valueAt(new Timestamp(commit.value() - 1))).isEqualTo("0");
            assertThat(cluster.lockNewest(HOT)).isEqualTo("1");
            cluster.sleep(530);
        });

        assertThat(notices).isEmpty();
        assertThat(cluster.metric(LEADER, "quorate_region_lock_waits_total")).isZero();
        assertThat(cluster.storedLocks(FOLLOWER)).isEmpty();
    }

    @Test
    void aCommitWithAnOutdatedRouteSendsItsNotices() {
        RegionCluster.Node leader = cluster.stores.node(LEADER);
        cluster.world.run(leader.env(), () -> cluster.moveLeader(leader.router(), 3, FOLLOWER));

        cluster.run(() -> cluster.put(REGIONS, "warm", "1"));

        assertThat(notices).hasSize(2);
        cluster.run(() -> assertThat(cluster.read("warm")).containsOnly("1"));
    }

    @Test
    void anOlderClusterVersionSendsANotice() {
        cluster.clusterVersion = ClusterFeature.WHOLE_COMMITS.since() - 1;

        cluster.run(() -> cluster.put(REGIONS, "warm", "1"));

        assertThat(notices).hasSize(1);
    }

    @Test
    void aCancelAfterALostReplyFindsTheCommit() {
        assertThat(cancelAfterALostReply()).isEqualTo("committed");

        cluster.run(() -> assertThat(cluster.read("warm")).containsOnly("1"));
    }

    @Test
    void aGatewayThatRollsBackLeavesHalfATransaction() {
        cluster.disabled.add(TxnFaults.Rule.WHOLE_COMMIT_IS_RECOVERED);

        assertThat(cancelAfterALostReply()).isEqualTo("57014");

        cluster.run(() -> assertThat(cluster.read("warm")).startsWith("0", "1"));
    }

    @Test
    void aCancelAfterALostReplyRollsBackIfAKeyIsMissing() {
        Transaction holder =
                cluster.world.call(cluster.env, () -> cluster.locking(List.of(HOT), "2"));
        Promise<String> outcome = commitWithoutAReply();
        cluster.world.network().heal();
        statement.cancel("by the test");

        cluster.run(() -> {
            assertThat(outcome.await()).isEqualTo("57014");
            holder.rollback();
            cluster.sleep(50);
            assertThat(cluster.storedLocks(LEADER)).isEmpty();
            assertThat(cluster.read("warm")).containsOnly("0");
        });
    }

    /// The leader logs its decision for one secondary key, and dies before it does so for the primary.
    private String cancelAfterALostReply() {
        Promise<String> outcome = commitWithoutAReply();
        RegionCluster.Node leader = cluster.stores.node(LEADER);
        cluster.world.run(
                leader.env(),
                () ->
                        leader.router()
                                .send(
                                        HOT,
                                        1_000 * ProtocolWorld.MILLI,
                                        header ->
                                                new RegionRequest.ScanLocks(
                                                        header,
                                                        KeyRange.prefix(HOT),
                                                        Timestamp.MAX,
                                                        10)));
        assertThat(cluster.storedLocks(LEADER)).contains(key(0, "warm")).doesNotContain(HOT);
        cluster.stores.losePower(LEADER);
        statement.cancel("by the test");
        return cluster.world.call(cluster.env, outcome::await);
    }

    /// Starts a commit of all regions, and returns when its prewrites are applied. The promise gives
    /// "committed" or a SQLSTATE.
    private Promise<String> commitWithoutAReply() {
        Transaction transaction =
                cluster.world.call(cluster.env, () -> cluster.writing(REGIONS, "warm", "1"));
        cluster.world.network().cut(LEADER, cluster.env.node());
        Promise<String> outcome =
                cluster.start(() -> {
                    try {
                        statement.run(cluster.env, () -> transaction.commit(Timestamp.MAX));
                        return "committed";
                    } catch (QuorateException error) {
                        return error.sqlState();
                    }
                });
        cluster.world.runFor(Duration.ofMillis(20));
        return outcome;
    }

    private String valueAt(Timestamp snapshot) {
        return Objects.requireNonNull(cluster.transactions.readAt(snapshot).statement().get(HOT))
                .toUtf8();
    }
}

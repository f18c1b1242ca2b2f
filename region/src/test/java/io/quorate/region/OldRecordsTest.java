package io.quorate.region;

import static io.quorate.region.testing.RegionCluster.NODES;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.NodeId;
import io.quorate.region.api.CommitProtocol;
import io.quorate.region.api.KeyError;
import io.quorate.region.api.Mutation;
import io.quorate.region.api.RegionRequest;
import io.quorate.tso.api.Timestamp;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// A write conflicts with a newer record however that reached the leader's engine, although the leader does not search for
/// records of keys that were not written lately.
class OldRecordsTest extends ReshapedStores {
    private Timestamp lateStart;
    private Mutation late;

    private void beginLateWrite() {
        lateStart = cluster.oracle().next();
        late = put("x", "late");
    }

    private void assertConflict() {
        assertThat(send(late.key(), header -> prewrite(header, late, lateStart)).error())
                .isInstanceOf(KeyError.WriteConflict.class);
    }

    private void restartWithoutReplay() {
        cluster.awaitSameEverywhere();
        NODES.forEach(node -> cluster.node(node).engine().flush());
        restartAll();
    }

    @Test
    void afterARestartAndASplit() {
        start();
        beginLateWrite();
        commit("x", "first");
        restartWithoutReplay();
        split("m", SOURCE);
        assertConflict();
    }

    @Test
    void afterARestartAndAMerge() {
        twoRegions();
        beginLateWrite();
        commit("x", "first");
        restartWithoutReplay();
        awaitMerged(NODES);
        assertConflict();
    }

    @Test
    void aRollbackStopsItsLatePrewriteOnAnotherLeaderAndAfterARestart() {
        start();
        beginLateWrite();
        send(
                key("x"),
                header -> new RegionRequest.Rollback(header, List.of(late.key()), lateStart, true));
        run(2);
        NodeId next = THREE.equals(cluster.leaderOf(key("x"))) ? ONE : THREE;
        send(key("x"), header -> new RegionRequest.TransferLeader(header, next));
        await(() -> next.equals(cluster.leaderOf(key("x"))));
        assertRolledBack();
        restartWithoutReplay();
        assertRolledBack();
    }

    private void assertRolledBack() {
        assertThat(send(late.key(), header -> prewrite(header, late, lateStart)).error())
                .isInstanceOf(KeyError.RolledBack.class);
    }

    @Test
    void afterASnapshot() {
        keepsMembers = true;
        start(NO_LOG_KEPT);
        cluster.losePower(THREE);
        beginLateWrite();
        commit("x", "first");
        for (int i = 0; i < 5; i++) {
            commit("a", "filler".repeat(20));
        }
        compactLogs();
        cluster.restart(THREE);
        cluster.awaitRunning(THREE);
        cluster.awaitSameEverywhere();
        send(key("x"), header -> new RegionRequest.TransferLeader(header, THREE));
        await(() -> THREE.equals(cluster.leaderOf(key("x"))));
        assertConflict();
    }

    @Test
    void afterACommitByFiles() {
        start();
        beginLateWrite();
        Timestamp start = cluster.oracle().next();
        int keysMin = cluster.node(ONE).engine().sstFormat().transactionKeysMin();
        List<Mutation> load =
                IntStream.rangeClosed(0, keysMin)
                        .mapToObj(i -> put(i == 0 ? "x" : "x%04d".formatted(i), "v"))
                        .toList();
        List<ByteSlice> keys = load.stream().map(Mutation::key).toList();
        send(
                key("x"),
                header ->
                        new RegionRequest.Prewrite(
                                header,
                                load,
                                key("x"),
                                start,
                                Timestamp.ZERO,
                                3_000,
                                false,
                                Timestamp.MAX,
                                CommitProtocol.TWO_PHASE,
                                List.of(),
                                0));
        Timestamp commit = cluster.oracle().next();
        send(key("x"), header -> new RegionRequest.Commit(header, keys, start, commit));
        assertThat(cluster.counted("quorate_region_ingested_pages_total")).isEqualTo(2);
        assertConflict();
    }
}

package io.quorate.raftstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.raftstore.api.ClusterMap;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.api.MemberChange;
import io.quorate.raftstore.api.NodeDirectory;
import io.quorate.raftstore.api.NodeRecord;
import io.quorate.raftstore.api.PlacementConfig;
import io.quorate.raftstore.api.ProposeResult;
import io.quorate.raftstore.api.RaftGroup;
import io.quorate.raftstore.api.SnapshotConfig;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Who sends how much to node 3, which returns after the log has gone on without it.
class SnapshotTransferTest {
    private static final int PIECE_BYTES = 4_000;
    private static final int GROUP_BYTES = 10 * PIECE_BYTES;
    private static final List<GroupId> GROUPS = ObservedStores.groups(8, 1);

    /// A group takes a sender four seconds by itself, and the deadline is three.
    private static final RaftStoreConfig CONFIG =
            RaftStoreConfig.standard(7)
                    .withSnapshots(
                            new SnapshotConfig(
                                    64 << 20, 3_000, PIECE_BYTES, GROUP_BYTES / 4, 2, 3_000));

    @Test
    void aFollowerSendsItsShareCompressedAndFewAtOnce() {
        try (ObservedStores stores = new ObservedStores(CONFIG, 3, GROUPS)) {
            fallBehind(stores);
            stores.world.runFor(Duration.ofSeconds(2));
            assertThat(stores.machine(3).disk().list("snapshots")).hasSize(2);
            stores.awaitCatchUp(3, GROUPS);
            assertThat(sentBytes(stores, 2))
                    .isEqualTo(sentBytes(stores, 1))
                    .isBetween(1L, (long) GROUP_BYTES);
        }
    }

    @Test
    void theSenderIsInTheZoneOfTheReceiver() {
        try (ObservedStores stores = new ObservedStores(CONFIG, 3, GROUPS)) {
            ClusterMap map =
                    ClusterMap.of(
                            Stream.of(1, 2, 3)
                                    .map(node ->
                                            NodeRecord.of(
                                                    new NodeId(node),
                                                    "",
                                                    node == 1 ? "east" : "west"))
                                    .toList());
            stores.store(1)
                    .place(
                            NodeDirectory.open(stores.machine(1).disk(), new NodeId(1), map),
                            PlacementConfig.STANDARD,
                            _ -> {});
            fallBehind(stores);
            stores.awaitCatchUp(3, GROUPS);
            assertThat(sentBytes(stores, 1)).isZero();
            assertThat(sentBytes(stores, 2)).isPositive();
        }
    }

    @Test
    void theLeaderTakesOverFromAFollowerThatIsCutOff() {
        try (ObservedStores stores = new ObservedStores(CONFIG, 3, GROUPS)) {
            fallBehind(stores);
            assertThat(stores.world.runUntil(() -> sentBytes(stores, 2) > 0, Duration.ofSeconds(5)))
                    .isTrue();
            stores.world.network().cut(new NodeId(2), new NodeId(3));
            stores.awaitCatchUp(3, GROUPS);
        }
    }

    @Test
    void aMemberThatIsAddedAgainDuringItsTransferCatchesUp() {
        List<GroupId> one = GROUPS.subList(0, 1);
        try (ObservedStores stores = new ObservedStores(CONFIG, 3, one)) {
            beginTransfer(stores, one);
            change(stores, MemberChange.remove(new NodeId(3)));
            change(stores, MemberChange.addLearner(new NodeId(3)));
            stores.awaitCatchUp(3, one);
        }
    }

    @Test
    void theTransferToARemovedMemberEnds() {
        List<GroupId> one = GROUPS.subList(0, 1);
        try (ObservedStores stores = new ObservedStores(CONFIG, 3, one)) {
            stores.store(2).limitSnapshots(() -> PIECE_BYTES);
            stores.store(1).limitSnapshots(() -> PIECE_BYTES);
            stores.state(3, one.getFirst()).expectRemoval();
            beginTransfer(stores, one);
            change(stores, MemberChange.remove(new NodeId(3)));
            stores.world.runFor(Duration.ofSeconds(5));
            long sent = sentBytes(stores, 1) + sentBytes(stores, 2);
            stores.world.runFor(Duration.ofSeconds(10));
            assertThat(sentBytes(stores, 1) + sentBytes(stores, 2)).isEqualTo(sent);
            assertThat(stores.machine(3).disk().list("snapshots")).isEmpty();
        }
    }

    @Test
    void aNewRateHoldsForRunningTransfers() {
        try (ObservedStores stores = new ObservedStores(CONFIG, 3, GROUPS)) {
            fallBehind(stores);
            stores.world.runFor(Duration.ofSeconds(2));
            assertThat(GROUPS).noneMatch(group -> stores.hasCaughtUp(3, group));
            stores.store(1).limitSnapshots(() -> 1 << 20);
            stores.store(2).limitSnapshots(() -> 1 << 20);
            stores.world.runFor(Duration.ofSeconds(2));
            assertThat(GROUPS).allMatch(group -> stores.hasCaughtUp(3, group));
        }
    }

    @ParameterizedTest
    @CsvSource({"100, 12, false", "100, 30, false", "2000000, 12, false", "2000000, 30, true"})
    void theLogIsKeptLongerWhileItIsCheaperThanASnapshot(
            int missedBytes, int seconds, boolean needsSnapshot) {
        GroupId group = GROUPS.getFirst();
        try (ObservedStores stores = new ObservedStores(CONFIG, 3, List.of(group))) {
            stores.commit(group, 1 << 20);
            stores.world.runFor(Duration.ofSeconds(3));
            stores.machine(3).kill();
            stores.commit(group, missedBytes);
            stores.world.runFor(Duration.ofSeconds(seconds));
            stores.machine(3).restart();
            stores.world.runFor(Duration.ofSeconds(2));
            assertThat(sentBytes(stores, 1) + sentBytes(stores, 2) > 0).isEqualTo(needsSnapshot);
            assertThat(stores.hasCaughtUp(3, group)).isEqualTo(!needsSnapshot);
        }
    }

    private static void beginTransfer(ObservedStores stores, List<GroupId> groups) {
        fallBehind(stores, groups);
        assertThat(
                        stores.world.runUntil(
                                () -> sentBytes(stores, 1) + sentBytes(stores, 2) > 0,
                                Duration.ofSeconds(5)))
                .isTrue();
    }

    private static void change(ObservedStores stores, MemberChange change) {
        RaftGroup group = stores.group(1, GROUPS.getFirst());
        Promise<ProposeResult> result = group.changeMembers(group.status().term(), change);
        stores.world.runFor(Duration.ofMillis(20));
        assertThat(result.peek()).isInstanceOf(ProposeResult.Applied.class);
    }

    private static void fallBehind(ObservedStores stores) {
        fallBehind(stores, GROUPS);
    }

    private static void fallBehind(ObservedStores stores, List<GroupId> groups) {
        stores.machine(3).kill();
        for (int bytes = 0; bytes < GROUP_BYTES; bytes += PIECE_BYTES) {
            groups.forEach(group -> stores.commit(group, PIECE_BYTES));
        }
        stores.world.runFor(Duration.ofSeconds(25));
        stores.machine(3).restart();
    }

    private static long sentBytes(ObservedStores stores, int node) {
        return stores.metric(node, "snapshot_sent_bytes_total");
    }
}

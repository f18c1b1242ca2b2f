package io.quorate.raftstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.api.SnapshotConfig;
import io.quorate.raftstore.raft.message.Message;
import io.quorate.sim.SimDisk;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What node 3 is sent after an absence. A KiB stands for a MiB, and a second for a minute.
class ReturningNodeTest {
    private static final int CACHE_BYTES = 16 << 10;
    private static final int WRITE_BYTES = 4 << 10;
    private static final List<GroupId> GROUPS = ObservedStores.groups(4, 1);
    private static final GroupId SMALL = GROUPS.getLast();
    private static final List<GroupId> LARGE = GROUPS.subList(0, 3);
    private static final RaftStoreConfig CONFIG =
            new RaftStoreConfig(
                    7,
                    100,
                    10,
                    2,
                    1,
                    1,
                    64 << 10,
                    4 << 10,
                    CACHE_BYTES,
                    16 << 20,
                    1 << 20,
                    new SnapshotConfig(64 << 10, 10_000, 1 << 20, 64 << 20, 4, 60_000),
                    FaultSwitches.NONE);

    /// @param restarted the node that restarts meanwhile; 0 for none
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void aNodeThatMissedTwoGigabytesInHalfAnHourNeedsNoSnapshot(int restarted) {
        try (ObservedStores stores = loaded()) {
            stores.machine(3).kill();
            write(stores, 20);
            if (restarted > 0) {
                restart(stores, restarted);
            }
            write(stores, 10);

            assertThat(snapshotsAfterReturn(stores)).isZero();
        }
    }

    @Test
    void afterAnHourOnlyASmallGroupIsCopied() {
        try (ObservedStores stores = loaded()) {
            stores.machine(3).kill();
            write(stores, 10);
            stores.world.runFor(Duration.ofMinutes(2));

            assertThat(snapshotsAfterReturn(stores)).isOne();
        }
    }

    /// @param node the leader, or a follower, whose shortage must not shorten the leader's log
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aNodeKeepsNoMoreThanATenthOfItsFreeDisk(int node) {
        try (ObservedStores stores = loaded()) {
            SimDisk disk = stores.machine(node).disk();
            disk.limitBytes(disk.usedBytes() + (8 << 20));
            stores.machine(3).kill();
            write(stores, 30);

            assertThat(stores.metric(node, "log_bytes")).isLessThan(1 << 20);
            assertThat(snapshotsAfterReturn(stores) > 0).isEqualTo(node == 1);
        }
    }

    @Test
    void theIndexIsBoundedAndShrinksAgain() {
        try (ObservedStores stores = loaded()) {
            stores.store(1).limitLogIndex(20 << 10);
            stores.machine(3).kill();
            write(stores, 40);

            assertThat(stores.metric(1, "log_index_bytes")).isLessThan(20 << 10);
            assertThat(snapshotsAfterReturn(stores)).isPositive();
        }
    }

    @Test
    void smallLogsAreNotRewrittenWhileMostOfTheLogIsNeeded() {
        List<GroupId> groups = ObservedStores.groups(32, 1);
        try (ObservedStores stores = ObservedStores.withOwnSegments(CONFIG, 3, groups)) {
            stores.machine(3).kill();
            long before = stores.metric(1, "log_written_bytes_total");
            for (int round = 0; round < 8; round++) {
                groups.forEach(group -> stores.commit(group, WRITE_BYTES));
            }
            stores.world.runFor(Duration.ofSeconds(5));

            assertThat(stores.metric(1, "log_written_bytes_total") - before)
                    .isLessThan(32 * 8 * WRITE_BYTES * 5 / 4);
        }
    }

    @Test
    void aSlowNodeTakesLittleMoreThanItHasApplied() {
        List<GroupId> groups = ObservedStores.groups(64, 1);
        try (ObservedStores stores = ObservedStores.withOwnSegments(CONFIG, 3, groups)) {
            stores.machine(3).kill();
            groups.forEach(group -> stores.commit(group, CACHE_BYTES));
            groups.forEach(group -> applySlowly(stores, group));
            stores.sent.clear();
            stores.machine(3).restart();
            stores.world.runUntil(() -> countApplied(stores, groups) >= 4, Duration.ofMinutes(1));

            assertThat(countSent(stores)).as("groups whose entries were sent").isLessThan(24);
            assertThat(stores.metric(3, "log_written_bytes_total")).isLessThan(12 * CACHE_BYTES);
            stores.awaitCatchUp(3, groups);
        }
    }

    @Test
    void groupsThatWaitLongForTheirTurnNeedNoSnapshot() {
        List<GroupId> groups = ObservedStores.groups(160, 1);
        try (ObservedStores stores = ObservedStores.withOwnSegments(CONFIG, 3, groups)) {
            stores.machine(3).kill();
            groups.forEach(group -> stores.commit(group, 2 * WRITE_BYTES));
            groups.forEach(group -> applySlowly(stores, group));

            stores.machine(3).restart();
            stores.awaitCatchUp(3, groups);

            assertThat(stores.metric(3, "snapshots_received_total")).isZero();
        }
    }

    @Test
    void nothingIsKeptForANodeThatTakesNoEntries() {
        List<GroupId> groups = ObservedStores.groups(64, 1);
        try (ObservedStores stores = ObservedStores.withOwnSegments(CONFIG, 3, groups)) {
            stores.machine(3).kill();
            groups.forEach(group -> stores.commit(group, 2 * WRITE_BYTES));
            Promise<Boolean> resumed = new Promise<>();
            groups.forEach(group -> stores.state(3, group).beforeApply = resumed::await);

            stores.machine(3).restart();
            stores.world.runFor(Duration.ofSeconds(30));
            resumed.complete(true);
            stores.awaitCatchUp(3, groups);

            assertThat(stores.metric(3, "snapshots_received_total")).isGreaterThan(32);
        }
    }

    /// The group stands for a region that a split in the missed entries makes.
    @Test
    void anUnknownGroupIsJoinedOnlyAfterTheMissedEntriesAreApplied() {
        List<GroupId> groups = ObservedStores.groups(40, 1);
        try (ObservedStores stores = ObservedStores.withOwnSegments(CONFIG, 3, groups)) {
            stores.machine(3).kill();
            groups.forEach(group -> stores.commit(group, CACHE_BYTES));
            groups.forEach(group -> applySlowly(stores, group));
            GroupId born = new GroupId(100);
            List<NodeId> voters = List.of(new NodeId(1), new NodeId(2), new NodeId(3));
            for (int node : List.of(1, 2)) {
                stores.world.run(
                        stores.machine(node).env(),
                        () -> stores.store(node).open(born, voters, stores.state(node, born)));
            }
            stores.machine(3).restart();
            stores.world.runFor(Duration.ofSeconds(1));
            List<Long> appliedAtInvitation = new ArrayList<>();
            stores.world.run(
                    stores.machine(3).env(),
                    () ->
                            stores.store(3)
                                    .onUnknownGroup(_ ->
                                            appliedAtInvitation.add(countApplied(stores, groups))));
            stores.world.runUntil(() -> !appliedAtInvitation.isEmpty(), Duration.ofMinutes(2));

            assertThat(appliedAtInvitation).containsExactly(40L);
        }
    }

    private static ObservedStores loaded() {
        ObservedStores stores = ObservedStores.withOwnSegments(CONFIG, 3, GROUPS);
        for (int piece = 0; piece < 64; piece++) {
            LARGE.forEach(group -> stores.commit(group, 32 << 10));
        }
        stores.world.runFor(Duration.ofSeconds(5));
        return stores;
    }

    /// Writes 72 KiB a second to the large groups, and a little to the small one.
    private static void write(ObservedStores stores, int seconds) {
        for (int second = 0; second < seconds; second++) {
            for (int round = 0; round < 6; round++) {
                LARGE.forEach(group -> stores.commit(group, WRITE_BYTES));
            }
            stores.commit(SMALL, 100);
            stores.world.runFor(Duration.ofSeconds(1));
        }
    }

    private static void restart(ObservedStores stores, int node) {
        stores.machine(node).kill();
        stores.machine(node).restart();
        stores.world.runFor(Duration.ofSeconds(6));
        GROUPS.forEach(group -> stores.group(2, group).transferLeadership(new NodeId(1)));
        stores.world.runFor(Duration.ofSeconds(1));
    }

    private static long snapshotsAfterReturn(ObservedStores stores) {
        stores.machine(3).restart();
        stores.awaitCatchUp(3, GROUPS);
        return stores.metric(3, "snapshots_received_total");
    }

    private static void applySlowly(ObservedStores stores, GroupId group) {
        stores.state(3, group).beforeApply =
                () -> stores.machine(3).env().tasks().sleepNanos(200_000_000);
    }

    private static long countApplied(ObservedStores stores, List<GroupId> groups) {
        return groups.stream().filter(group -> stores.hasCaughtUp(3, group)).count();
    }

    private static long countSent(ObservedStores stores) {
        return stores.sent.stream()
                .filter(sent ->
                        sent.message() instanceof Message.Append append
                                && !append.entries().isEmpty())
                .map(ObservedStores.Sent::group)
                .distinct()
                .count();
    }
}

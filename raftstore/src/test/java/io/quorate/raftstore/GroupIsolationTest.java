package io.quorate.raftstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.NodeId;
import io.quorate.common.env.Priority;
import io.quorate.common.env.Promise;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.api.ProposeResult;
import io.quorate.raftstore.raft.message.Message;
import io.quorate.sim.DiskSpeed;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Bulk and slow work of one group does not delay the others, or cost their leases.
class GroupIsolationTest {
    private static final RaftStoreConfig CONFIG = RaftStoreConfig.standard(7);
    private static final GroupId BULK = new GroupId(2);
    private static final GroupId SMALL = new GroupId(3);
    private static final List<GroupId> GROUPS = List.of(GroupId.ORACLE, BULK, SMALL);
    private static final int LARGE = 1 << 20;

    @Test
    void groupsSpreadEvenlyWhateverTheirIds() {
        List<GroupId> groups = ObservedStores.groups(32, 8);
        try (ObservedStores stores = new ObservedStores(CONFIG.withLoops(4, 8), 1, groups)) {
            Map<Thread, Integer> applied = new HashMap<>();
            for (GroupId group : groups) {
                stores.state(1, group).beforeApply =
                        () -> applied.merge(Thread.currentThread(), 1, Integer::sum);
                stores.commit(group, 1);
            }
            assertThat(applied.values()).hasSize(8).containsOnly(4);
        }
    }

    @Test
    void aSlowApplyDelaysOnlyItsOwnGroup() {
        try (ObservedStores stores = new ObservedStores(CONFIG, 3, GROUPS)) {
            Promise<Boolean> release = block(stores, BULK, LARGE);
            Promise<ProposeResult> later = stores.propose(BULK, 1);
            stores.world.runFor(Duration.ofSeconds(10));
            stores.commit(SMALL, 1);
            assertThat(stores.group(1, SMALL).isReadable()).isTrue();
            assertThat(later.isDone()).isFalse();
            release.complete(true);
            stores.commit(BULK, 2);
            assertThat(stores.state(1, BULK).applied())
                    .map(String::length)
                    .containsExactly(LARGE, 1, 2);
        }
    }

    @Test
    void anEngineThatSlowWorkBlocksStopsNeitherTheOracleNorLeases() {
        try (ObservedStores stores = new ObservedStores(CONFIG, 3, GROUPS)) {
            block(stores, BULK, LARGE);
            block(stores, SMALL, 1);
            stores.world.runFor(Duration.ofSeconds(10));
            stores.commit(GroupId.ORACLE, 1);
            assertThat(stores.group(1, GroupId.ORACLE).isReadable()).isTrue();
        }
    }

    @ParameterizedTest
    @CsvSource({"1, 4", "1000000, 24"})
    void aStuckStoreLosesItsLeaders(int bytes, int seconds) {
        try (ObservedStores stores = new ObservedStores(CONFIG, 3, GROUPS)) {
            block(stores, BULK, bytes);
            stores.world.runFor(Duration.ofSeconds(seconds));
            assertThat(stores.group(2, BULK).status().leader()).isIn(new NodeId(2), new NodeId(3));
        }
    }

    @Test
    void aStuckStoreLosesItsLeadersWhileAnotherIsDown() {
        try (ObservedStores stores = new ObservedStores(CONFIG, 3, GROUPS)) {
            stores.machine(3).kill();
            Promise<Boolean> release = block(stores, SMALL, 1);
            stores.world.runFor(Duration.ofSeconds(25));
            assertThat(stores.group(2, SMALL).status().leader()).isEqualTo(new NodeId(2));

            stores.group(2, SMALL).transferLeadership(new NodeId(1));
            stores.world.runFor(Duration.ofSeconds(1));
            assertThat(stores.group(2, SMALL).isReadable()).as("no transfer has begun").isTrue();

            release.complete(true);
            stores.world.runFor(Duration.ofSeconds(7));
            stores.group(2, SMALL).transferLeadership(new NodeId(1));
            stores.world.runFor(Duration.ofSeconds(1));
            assertThat(stores.group(2, SMALL).status().leader()).isEqualTo(new NodeId(1));
        }
    }

    @Test
    void aStuckStoreLosesItsLeadersDuringALoad() {
        try (ObservedStores stores = new ObservedStores(CONFIG, 3, GROUPS)) {
            block(stores, GroupId.ORACLE, 1);
            for (int entry = 0; entry < 5; entry++) {
                stores.propose(BULK, LARGE);
                stores.world.runFor(Duration.ofSeconds(5));
            }
            assertThat(stores.group(2, GroupId.ORACLE).status().leader())
                    .isIn(new NodeId(2), new NodeId(3));
        }
    }

    @Test
    void oneSlowReadOfAnApplierCostsNoLease() {
        try (ObservedStores stores = new ObservedStores(CONFIG, 3, GROUPS)) {
            long term = stores.group(1, BULK).status().term();
            Promise<Boolean> release = block(stores, SMALL, 1);
            stores.world.runFor(Duration.ofMillis(2_200));
            release.complete(true);
            stores.world.runFor(Duration.ofSeconds(3));
            assertThat(stores.group(2, BULK).status().term()).isEqualTo(term);
        }
    }

    @ParameterizedTest
    @CsvSource({"4, true", "60, false"})
    void leasesOutlastASlowSyncOfBulkEntriesButNotAHangingOne(int seconds, boolean keepsLeading) {
        try (ObservedStores stores = new ObservedStores(CONFIG, 3, GROUPS)) {
            long term = stores.group(1, SMALL).status().term();
            long nanos = Duration.ofSeconds(seconds).toNanos();
            stores.machine(1).diskSpeed(new DiskSpeed(nanos, nanos, 0));
            stores.propose(BULK, LARGE);
            stores.world.runFor(Duration.ofSeconds(1));
            stores.machine(1).diskSpeed(DiskSpeed.FAST);
            stores.world.runFor(Duration.ofSeconds(13));
            assertThat(stores.group(2, SMALL).status().term() == term).isEqualTo(keepsLeading);
        }
    }

    @Test
    void anApplierThatIsOnlyBehindKeepsTheLeases() {
        List<GroupId> groups = ObservedStores.groups(40, 1);
        try (ObservedStores stores = new ObservedStores(CONFIG, 3, groups)) {
            long term = stores.group(1, BULK).status().term();
            for (GroupId group : groups) {
                stores.state(1, group).beforeApply =
                        () -> stores.machine(1).env().tasks().sleepNanos(200_000_000);
                stores.propose(group, 1);
            }
            stores.world.runFor(Duration.ofSeconds(10));
            assertThat(stores.group(2, BULK).status().term()).isEqualTo(term);
        }
    }

    @Test
    void aSmallEntryOvertakesBulkOnesInTheLog() {
        List<GroupId> groups = ObservedStores.groups(13, 1);
        try (ObservedStores stores = new ObservedStores(CONFIG, 1, groups)) {
            long before = stores.metric(1, "log_written_bytes_total");
            groups.subList(0, 12).forEach(group -> stores.propose(group, LARGE));
            stores.commit(groups.getLast(), 1);
            assertThat(stores.metric(1, "log_written_bytes_total") - before).isLessThan(4L * LARGE);
            groups.forEach(group -> stores.commit(group, 1));
        }
    }

    @Test
    void appendsStayBehindTheBulkAppendsOfTheirGroupOnly() {
        try (ObservedStores stores = new ObservedStores(CONFIG, 3, GROUPS)) {
            stores.world.network().bandwidth(10 << 20);
            stores.sent.clear();
            stores.propose(BULK, LARGE);
            stores.commit(SMALL, 1);
            stores.commit(GroupId.ORACLE, 1);
            stores.commit(BULK, 1);
            stores.world.runFor(Duration.ofSeconds(1));
            stores.commit(BULK, 1);
            stores.awaitCatchUp(2, GROUPS);
            assertThat(priorities(stores, BULK))
                    .containsExactly(Priority.BULK, Priority.BULK, Priority.FOREGROUND);
            assertThat(priorities(stores, SMALL)).containsExactly(Priority.FOREGROUND);
            assertThat(priorities(stores, GroupId.ORACLE)).containsExactly(Priority.SYSTEM);
            assertThat(stores.sent)
                    .noneMatch(each ->
                            each.message() instanceof Message.AppendReply reply
                                    && reply.rejected());
        }
    }

    @Test
    void aFollowerCatchesUpFromEntriesThatLeftTheCache() {
        try (ObservedStores stores = new ObservedStores(CONFIG.withLoops(16, 1), 3, GROUPS)) {
            stores.machine(3).kill();
            for (int entry = 0; entry < 80; entry++) {
                stores.commit(BULK, 50_000);
            }
            stores.world.runFor(Duration.ofSeconds(3));
            stores.sent.clear();
            stores.machine(3).restart();
            stores.awaitCatchUp(3, GROUPS);
            assertThat(stores.sent)
                    .filteredOn(each ->
                            each.message() instanceof Message.Append append
                                    && !append.entries().isEmpty())
                    .map(ObservedStores.Sent::priority)
                    .hasSizeLessThan(8)
                    .containsOnly(Priority.BULK);
        }
    }

    /// Has the leader hang in applying a new entry, until the result is completed.
    private static Promise<Boolean> block(ObservedStores stores, GroupId group, int bytes) {
        Promise<Boolean> release = new Promise<>();
        stores.state(1, group).beforeApply = release::await;
        stores.propose(group, bytes);
        stores.world.runFor(Duration.ofMillis(100));
        return release;
    }

    /// Of the appends that carried entries to node 2.
    private static List<Priority> priorities(ObservedStores stores, GroupId group) {
        return stores.sent.stream()
                .filter(each ->
                        each.group().equals(group)
                                && each.message() instanceof Message.Append append
                                && append.to() == 2
                                && !append.entries().isEmpty())
                .map(ObservedStores.Sent::priority)
                .toList();
    }
}

package io.quorate.txn.protocol;

import static io.quorate.txn.protocol.OneLeader.FOLLOWER;
import static io.quorate.txn.protocol.OneLeader.LEADER;
import static io.quorate.txn.protocol.OneLeader.REGIONS;
import static io.quorate.txn.protocol.OneLeader.key;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.common.error.QuorateException;
import io.quorate.raftstore.api.MemberChange;
import io.quorate.raftstore.api.ProposeResult;
import io.quorate.raftstore.raft.message.Message;
import io.quorate.raftstore.wire.RaftBatch;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.RegionId;
import io.quorate.region.api.RowLock;
import io.quorate.region.internal.AttachedKeys;
import io.quorate.region.testing.RegionCluster;
import io.quorate.sim.SimRandom;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.WaitPolicy;
import io.quorate.txn.call.RegionCalls;
import io.quorate.txn.internal.Transaction;
import io.quorate.txn.protocol.OneLeader.Written;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/// Commits over several regions that one node leads: what they cost, and that each region still answers for itself.
@Scaled
class NodeCommitTest {
    private static final String BATCH = "region-batch";
    private static final String SINGLE = "region";
    private static final String FSYNCS = "quorate_raftstore_fsyncs_total";
    private static final String PROPOSALS = "quorate_raftstore_proposals_total";

    @ParameterizedTest
    @CsvSource({"1, 1, false", "1, 8, true", "4, 1, true", "4, 8, false"})
    void aCommitTakesOneCallOneLogWriteAndOneBatchPerApplier(
            int loops, int appliers, boolean isRemote) {
        try (OneLeader cluster = new OneLeader(1, loops, appliers, isRemote)) {
            // A reply that crosses the entries causes a second append, so they would commit in two
            // rounds.
            cluster.world.network().loseMessages(NodeCommitTest::onlyAnswersHeartbeats);
            for (int regions : new int[] {1, 4, 10}) {
                for (int i = 0; i < 3; i++) {
                    String row = regions + "-" + i;
                    cluster.run(() -> countCommit(cluster, regions, row, loops, isRemote));
                }
            }
        }
    }

    private static boolean onlyAnswersHeartbeats(Object sent) {
        return sent instanceof RaftBatch batch
                && batch.groups().stream()
                        .flatMap(group -> group.messages().stream())
                        .allMatch(each ->
                                each instanceof Message.HeartbeatReply
                                        || each instanceof Message.LeaseReply);
    }

    private static void countCommit(
            OneLeader cluster, int regions, String row, int loops, boolean isRemote) {
        Transaction transaction = cluster.writing(regions, row, "1");
        cluster.calls.clear();
        cluster.writes.clear();
        long fsyncs = cluster.metric(LEADER, FSYNCS);
        transaction.commit(Timestamp.MAX);
        assertThat(cluster.metric(LEADER, FSYNCS) - fsyncs).isEqualTo(1);

        List<Written> batches = cluster.writesOf(LEADER);
        assertThat(batches).map(Written::step).isNotEmpty().doesNotHaveDuplicates();
        if (loops == 1) {
            // All entries reach an applier in one round.
            assertThat(batches).map(Written::applier).doesNotHaveDuplicates();
        }

        cluster.sleep(15);
        assertThat(cluster.metric(LEADER, FSYNCS) - fsyncs).isEqualTo(1);
        assertThat(cluster.calls)
                .isEqualTo(!isRemote ? List.of() : regions == 1 ? List.of(SINGLE) : List.of(BATCH));
    }

    @Test
    void inAStreamOfCommitsLockRemovalsCostNoWriteAndFollowersStoreFewLocks() {
        try (OneLeader cluster = new OneLeader(2, 1, 1, false)) {
            int commits = 50;
            cluster.writes.clear();
            long fsyncs = cluster.metric(LEADER, FSYNCS);
            cluster.run(() -> {
                for (int i = 0; i < commits; i++) {
                    cluster.put(REGIONS, "row" + i, "1");
                }
            });
            assertThat(cluster.metric(LEADER, FSYNCS) - fsyncs).isEqualTo(commits);
            assertThat(cluster.writesOf(LEADER)).hasSize(commits);
            cluster.stores.awaitSameEverywhere();
        }
    }

    @Test
    void validationsAndRollbacksTakeOneCallToo() {
        try (OneLeader cluster = new OneLeader(3, 2, 2, true)) {
            cluster.run(() -> {
                Transaction valid = readingAndWriting(cluster, "first");
                cluster.calls.clear();
                valid.commit(Timestamp.MAX);
                cluster.sleep(15);
                // Prewrites, validation, the primary's commit, the other commits.
                assertThat(cluster.calls).containsExactly(BATCH, BATCH, SINGLE, BATCH);

                Transaction stale = readingAndWriting(cluster, "second");
                cluster.put(1, "warm", "changed");
                cluster.calls.clear();
                assertThatThrownBy(() -> stale.commit(Timestamp.MAX))
                        .isInstanceOf(QuorateException.class);
                cluster.sleep(15);
                assertThat(cluster.calls).containsExactly(BATCH, BATCH, SINGLE, BATCH);
                assertThat(cluster.read("second")).containsOnly("-");
            });
        }
    }

    private static Transaction readingAndWriting(OneLeader cluster, String row) {
        return cluster.begin(
                ProtocolWorld.SERIALIZABLE,
                transaction -> {
                    for (int region = 0; region < REGIONS; region++) {
                        transaction.statement().get(key(region, "warm"));
                        transaction.statement().put(key(region, row), ByteSlice.utf8("1"));
                    }
                });
    }

    @Test
    void onlyTheRegionsWithStaleRoutesAreAskedAgain() {
        try (OneLeader cluster = new OneLeader(4, 2, 2, true)) {
            cluster.world.run(
                    cluster.stores.node(LEADER).env(),
                    () -> cluster.moveLeader(cluster.stores.node(LEADER).router(), 3, FOLLOWER));
            cluster.run(() -> {
                Transaction transaction = cluster.writing(REGIONS, "row", "1");
                cluster.calls.clear();
                transaction.commit(Timestamp.MAX);
                cluster.sleep(15);
                assertThat(cluster.calls).containsExactly(BATCH, SINGLE);
                assertThat(cluster.read("row")).containsOnly("1");
            });
        }
    }

    @Test
    void aRegionThatWaitsForALockDelaysNoOther() {
        try (OneLeader cluster = new OneLeader(5, 2, 2, true)) {
            cluster.run(() -> {
                Transaction holder =
                        cluster.begin(
                                ProtocolWorld.SNAPSHOT,
                                transaction ->
                                        transaction
                                                .statement()
                                                .lock(
                                                        List.of(key(4, "warm")),
                                                        RowLock.UPDATE,
                                                        WaitPolicy.WAIT));
                long proposals = cluster.metric(LEADER, PROPOSALS);
                Promise<Boolean> committed =
                        start(cluster, () -> cluster.put(REGIONS, "warm", "1"));
                cluster.sleep(5);
                assertThat(cluster.metric(LEADER, PROPOSALS) - proposals).isEqualTo(REGIONS - 1);
                assertThat(committed.isDone()).isFalse();
                holder.rollback();
                assertThat(committed.await()).isTrue();
                assertThat(cluster.read("warm")).containsOnly("1");
            });
        }
    }

    /// The first transaction's entry has an attached key, and so holds the latch for a Raft round.
    @Test
    void aRegionThatWaitsForALatchDelaysNoOther() {
        try (OneLeader cluster = new OneLeader(6, 1, 1, false)) {
            cluster.delayReplication(Duration.ofMillis(20));
            cluster.run(() -> {
                Transaction attaching = cluster.writing(1, "row", "1");
                ByteSlice name = ByteSlice.wrap(new byte[AttachedKeys.NAME_BYTES]);
                attaching.statement().put(AttachedKeys.of(key(0, "row"), name), name);
                Promise<Boolean> first = start(cluster, () -> attaching.commit(Timestamp.MAX));
                cluster.sleep(1);
                long proposals = cluster.metric(LEADER, PROPOSALS);

                Promise<Boolean> second = start(cluster, () -> cluster.put(REGIONS, "row", "2"));
                cluster.sleep(1);

                assertThat(cluster.metric(LEADER, PROPOSALS) - proposals).isEqualTo(REGIONS - 1);
                assertThat(first.isDone()).isFalse();
                assertThat(second.await()).isTrue();
                assertThat(cluster.read("row")).containsOnly("2");
            });
        }
    }

    /// Sixteen regions wait for locks and take all threads, so the last one is asked again only after the timeout of a call.
    @Test
    void aRegionThatWaitsForAThreadKeepsItsTimeout() {
        int regions = 17;
        try (OneLeader cluster = new OneLeader(8, 1, 1, true, regions)) {
            RegionCluster.Node leader = cluster.stores.node(LEADER);
            cluster.world.run(
                    leader.env(), () -> cluster.moveLeader(leader.router(), regions - 1, FOLLOWER));
            cluster.run(() -> {
                List<ByteSlice> keys =
                        IntStream.range(0, regions - 1).mapToObj(at -> key(at, "warm")).toList();
                Transaction holder =
                        cluster.begin(
                                ProtocolWorld.SNAPSHOT,
                                transaction ->
                                        transaction
                                                .statement()
                                                .lock(keys, RowLock.UPDATE, WaitPolicy.WAIT));
                Promise<Boolean> committed =
                        start(cluster, () -> cluster.put(regions, "warm", "1"));
                cluster.env.tasks().sleepNanos(RegionCalls.TIMEOUT_NANOS * 11 / 10);
                assertThat(committed.isDone()).isFalse();
                holder.rollback();
                assertThat(committed.await()).isTrue();
                assertThat(cluster.read("warm")).containsOnly("1");
            });
        }
    }

    /// The regions take three turns on the threads. The first failure decides, after two timeouts; asking for the outcome takes a third.
    @Test
    void aCommitWithoutAMajorityDoesNotWaitForEachRegion() {
        int regions = 40;
        try (OneLeader cluster = new OneLeader(9, 1, 1, true, regions)) {
            cluster.stores.losePower(LEADER);
            cluster.stores.losePower(FOLLOWER);
            cluster.world.runFor(Duration.ofSeconds(1));
            for (String row : List.of("knownLeaders", "unknownLeaders")) {
                long began = cluster.world.nowNanos();
                cluster.run(() ->
                        assertThatThrownBy(() -> cluster.put(regions, row, "1"))
                                .isInstanceOf(QuorateException.class));
                assertThat(cluster.world.nowNanos() - began)
                        .isLessThan(RegionCalls.TIMEOUT_NANOS * 7 / 2);
            }
        }
    }

    @Test
    void aRegionWithoutAMajorityDoesNotCostTheRepliesOfTheOthers() {
        try (OneLeader cluster = new OneLeader(10, 2, 2, true)) {
            RegionCluster.Node leader = cluster.stores.node(LEADER);
            RegionId stuck =
                    cluster.world.call(cluster.env, () -> cluster.router.regionOf(key(0, "")).id());
            MemberChange toTwo = MemberChange.remove(RegionCluster.NODES.getLast());
            assertThat(
                            cluster.world.call(
                                    leader.env(), () -> leader.store().changeMembers(stuck, toTwo)))
                    .isInstanceOf(ProposeResult.Applied.class);
            cluster.stores.losePower(FOLLOWER);
            cluster.askedAlone.clear();
            cluster.calls.clear();
            Promise<Boolean> committed = start(cluster, () -> cluster.put(REGIONS, "row", "1"));
            cluster.world.runFor(Duration.ofSeconds(3));
            assertThat(committed.isDone()).isFalse();
            assertThat(cluster.calls).containsOnlyOnce(BATCH);
            assertThat(cluster.askedAlone).containsExactly(stuck);

            cluster.stores.restart(FOLLOWER);
            cluster.run(() -> {
                assertThat(committed.await()).isTrue();
                assertThat(cluster.read("row")).containsOnly("1");
            });
        }
    }

    /// No region's entry is large enough to be applied aside.
    @Test
    void anEngineBatchOfSeveralRegionsHasALimitInBytes() {
        try (OneLeader cluster = new OneLeader(11, 1, 1, false)) {
            String value = "v".repeat(100 << 10);
            cluster.run(() -> {
                cluster.put(REGIONS, "row", value);
                assertThat(cluster.read("row")).containsOnly(value);
            });
            cluster.stores.awaitSameEverywhere();
            assertThat(
                            cluster.writes.stream()
                                    .mapToLong(NodeCommitTest::valueBytes)
                                    .max()
                                    .orElseThrow())
                    .isBetween(2L * value.length(), 512L << 10);
        }
    }

    private static long valueBytes(Written written) {
        long bytes = 0;
        for (EngineBatch.Write write : written.batch().writes()) {
            ByteSlice value = write.value();
            bytes += value == null ? 0 : value.length();
        }
        return bytes;
    }

    static LongStream seeds() {
        return Seeds.from(1, 2, 40).longs();
    }

    /// Several clients write the same rows of all regions, while single regions split or change leaders and stores lose power.
    @ParameterizedTest
    @MethodSource("seeds")
    void commitsStayAtomicAndDurable(long seed) {
        try (OneLeader cluster =
                new OneLeader(seed, 1 + (int) seed % 4, 1 + (int) seed % 3, true)) {
            SimRandom random = cluster.world.random("faults");
            Map<String, String> acknowledged = new TreeMap<>();
            for (int round = 0; round < 6; round++) {
                List<Promise<Boolean>> work = new ArrayList<>();
                for (int client = 0; client < 3; client++) {
                    String name = round + "." + client;
                    work.add(start(cluster, () -> write(cluster, name, acknowledged)));
                }
                cluster.world.runFor(Duration.ofNanos(random.nextInt(8_000_000)));
                NodeId node = RegionCluster.NODES.get(random.nextInt(3));
                int region = random.nextInt(REGIONS);
                ByteSlice middle = key(region, "m" + round);
                switch (random.nextInt(3)) {
                    case 0 -> work.add(start(cluster, () -> cluster.split(middle)));
                    case 1 ->
                            work.add(
                                    start(
                                            cluster,
                                            () ->
                                                    cluster.moveLeader(
                                                            cluster.router, region, node)));
                    default -> {
                        cluster.stores.losePower(node);
                        cluster.stores.restart(node);
                    }
                }
                cluster.run(() -> work.forEach(Promise::await));
                cluster.run(() -> assertThat(cluster.read("hot").stream().distinct()).hasSize(1));
            }
            assertThat(acknowledged).isNotEmpty();
            RegionCluster.NODES.forEach(cluster.stores::losePower);
            RegionCluster.NODES.forEach(cluster.stores::restart);
            cluster.run(() ->
                    acknowledged.forEach(
                            (row, value) -> assertThat(cluster.read(row)).containsOnly(value)));
            cluster.stores.awaitSameEverywhere();
        }
    }

    private static void write(OneLeader cluster, String name, Map<String, String> acknowledged) {
        for (int i = 0; i < 3; i++) {
            String value = name + "." + i;
            String row = i == 1 ? "hot" : "row" + value;
            cluster.put(REGIONS, row, value);
            if (i != 1) {
                acknowledged.put(row, value);
            }
        }
    }

    /// Runs work on the gateway. The promise is false if it ended with an error.
    private static Promise<Boolean> start(OneLeader cluster, Runnable work) {
        Promise<Boolean> succeeded = new Promise<>();
        cluster.env
                .tasks()
                .start(
                        "client",
                        () -> {
                            try {
                                work.run();
                                succeeded.complete(true);
                            } catch (QuorateException error) {
                                succeeded.complete(false);
                            }
                        });
        return succeeded;
    }
}

package io.quorate.raftstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Mailbox;
import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.api.ProposeResult;
import io.quorate.raftstore.api.RaftGroup;
import io.quorate.raftstore.raft.message.Message;
import io.quorate.raftstore.wire.RaftBatch;
import io.quorate.sim.LinkQuality;
import io.quorate.sim.SimWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What a stream of commits costs the followers, and what sparing them costs the commits. Node 1 leads all groups.
class ReplicationCostTest {
    private static final NodeId LEADER = new NodeId(1);
    private static final int COMMITS = 200;
    private static final long MILLI = 1_000_000;

    private final SimWorld world = new SimWorld(1);
    private final Map<NodeId, List<RaftGroup>> groups = new TreeMap<>();

    @AfterEach
    void close() {
        assertThat(world.halts()).isEmpty();
        world.close();
    }

    @ParameterizedTest
    @CsvSource({"3, 1, 1", "3, 10, 1", "5, 1, 2"})
    void onlyAMajoritySyncsEachCommit(int nodes, int groupCount, int followersNeeded) {
        start(nodes, groupCount);
        long before = followerSyncs();

        commit(COMMITS);

        assertThat((followerSyncs() - before) / (double) COMMITS).isLessThan(followersNeeded * 1.3);
    }

    @Test
    void everyFollowerHasAnEntrySoonAfterItsCommit() {
        start(3, 1);
        for (int burst = 1; burst < 20; burst++) {
            commit(burst);
            long last = groups.get(LEADER).getFirst().status().lastIndex();

            world.runFor(Duration.ofMillis(11));

            assertThat(groups.values())
                    .allMatch(own -> own.getFirst().status().lastIndex() == last);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void aFollowerThatFailsDelaysCommitsOnce(int failing) {
        start(3, 1);
        slowDown(new NodeId(5 - failing), 1);
        commit(50);
        world.machine(new NodeId(failing)).kill();

        List<Long> nanos = commit(50);

        assertThat(nanos).allMatch(each -> each < 15 * MILLI);
        assertThat(nanos.stream().filter(each -> each > 4 * MILLI)).hasSizeLessThanOrEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void commitsGoAtThePaceOfTheNearerFollower(int far) {
        start(3, 1);
        commit(50);
        slowDown(new NodeId(far), 3);
        commit(5);

        assertThat(commit(COMMITS)).allMatch(each -> each < 3 * MILLI);
    }

    @Test
    void aFarFollowerThatOneGroupNeedsDoesNotSlowAnother() {
        start(4, List.of(ids(1, 2, 3), ids(1, 3, 4)));
        slowDown(new NodeId(3), 3);
        slowDown(new NodeId(4), 3);
        commit(20);

        List<Long> nanos = commit(100);

        assertThat(IntStream.range(0, 50).mapToObj(i -> nanos.get(2 * i)))
                .allMatch(each -> each < 3 * MILLI);
    }

    @Test
    void aLeadersOwnSyncDoesNotWakeItsLoopBeforeAFollowerAnswers() {
        start(3, 1);
        slowDown(new NodeId(2), 1);
        slowDown(new NodeId(3), 3);
        commit(20);
        long before = world.steps();

        commit(COMMITS);

        // With that wake-up a commit takes 14 steps.
        assertThat((world.steps() - before) / (double) COMMITS).isLessThan(13.6);
    }

    @Test
    void aCommitIsNotAnnouncedBesideAHeartbeat() {
        start(3, 1);
        List<List<Message>> withHeartbeat = new ArrayList<>();
        world.network()
                .loseMessages(sent -> {
                    if (sent instanceof RaftBatch batch) {
                        List<Message> messages = batch.groups().getFirst().messages();
                        if (messages.stream().anyMatch(Message.Heartbeat.class::isInstance)) {
                            withHeartbeat.add(messages);
                        }
                    }
                    return false;
                });

        for (int i = 0; i < 10; i++) {
            commit(1);
            world.runFor(Duration.ofMillis(100));
        }

        assertThat(withHeartbeat).isNotEmpty().noneMatch(ReplicationCostTest::repeatsCommit);
    }

    /// Whether an append has no later commit index than a heartbeat beside it. A heartbeat's ends at what its follower has confirmed.
    private static boolean repeatsCommit(List<Message> batch) {
        long announced =
                batch.stream()
                        .mapToLong(each ->
                                each instanceof Message.Heartbeat heartbeat
                                        ? heartbeat.commit()
                                        : 0)
                        .max()
                        .orElseThrow();
        return batch.stream()
                .anyMatch(each ->
                        each instanceof Message.Append append && append.commit() <= announced);
    }

    private static List<NodeId> ids(int... values) {
        return IntStream.of(values).mapToObj(NodeId::new).toList();
    }

    private void start(int nodes, int groupCount) {
        start(
                nodes,
                Collections.nCopies(groupCount, ids(IntStream.rangeClosed(1, nodes).toArray())));
    }

    private void start(int nodes, List<List<NodeId>> voters) {
        for (NodeId id : ids(IntStream.rangeClosed(1, nodes).toArray())) {
            groups.put(id, new ArrayList<>());
            world.machine(id)
                    .start(env -> {
                        RaftStore store =
                                new RaftStore(
                                        env,
                                        RaftStoreConfig.standard(7)
                                                .withSegments(1 << 20, 64 << 10));
                        for (int i = 0; i < voters.size(); i++) {
                            if (voters.get(i).contains(id)) {
                                ListMachine machine = new ListMachine(new Mailbox<>(), true);
                                groups.get(id)
                                        .add(
                                                store.open(
                                                        new GroupId(2 + i),
                                                        voters.get(i),
                                                        machine));
                            }
                        }
                    });
        }
        world.runFor(Duration.ofSeconds(4));
        groups.values().forEach(own -> own.forEach(group -> group.transferLeadership(LEADER)));
        world.runFor(Duration.ofSeconds(1));
    }

    private void slowDown(NodeId follower, int millis) {
        world.network()
                .quality(
                        LEADER,
                        follower,
                        new LinkQuality(millis * MILLI, millis * MILLI, 0, 0, 0, 0));
    }

    /// One after the other, to the groups in turn. Returns how long each took.
    private List<Long> commit(int count) {
        List<RaftGroup> led = groups.get(LEADER);
        List<Long> nanos = new ArrayList<>();
        world.run(
                world.machine(LEADER).env(),
                () -> {
                    for (int i = 0; i < count; i++) {
                        RaftGroup group = led.get(i % led.size());
                        long began = world.nowNanos();
                        assertThat(
                                        group.propose(
                                                        group.status().term(),
                                                        ByteSlice.utf8("entry"))
                                                .await())
                                .isInstanceOf(ProposeResult.Applied.class);
                        nanos.add(world.nowNanos() - began);
                    }
                });
        return nanos;
    }

    private long followerSyncs() {
        return groups.keySet().stream()
                .filter(node -> !node.equals(LEADER))
                .mapToLong(node ->
                        world.machine(node)
                                .env()
                                .metrics()
                                .snapshot()
                                .get("quorate_raftstore_fsyncs_total"))
                .sum();
    }
}

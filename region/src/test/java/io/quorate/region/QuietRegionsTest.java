package io.quorate.region;

import static io.quorate.region.testing.RegionCluster.NODES;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Disk;
import io.quorate.common.env.Env;
import io.quorate.common.env.Network.CallResult;
import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.MemberChange;
import io.quorate.raftstore.api.RaftGroup;
import io.quorate.raftstore.placement.LocalGroup;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.Mutation;
import io.quorate.region.api.RegionId;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.closed.ClosedRanges;
import io.quorate.region.codec.CloseRequest;
import io.quorate.region.codec.CloseRequest.Cursor;
import io.quorate.region.codec.CloseRequest.Reply;
import io.quorate.region.route.RegionServices;
import io.quorate.region.testing.RegionCluster;
import io.quorate.sim.LinkQuality;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import io.quorate.tso.api.Timestamp;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Idle regions are left out of the stores' rounds, and their closed timestamps stay right.
@Scaled
class QuietRegionsTest extends ReshapedStores {
    private static final String AWAKE = "quorate_region_awake_replicas_count";
    private static final String PLANS = "quorate_raftstore_placement_plans_total";
    private static final List<String> KEYS = List.of("a", "g", "n", "x");

    private record Read(String key, Timestamp at, String value) {}

    @Test
    void aQuietRegionIsClosedWithoutBeingAskedFor() {
        twoRegions();
        run(3);
        Timestamp before = cluster.oracle().next();
        run(3);

        assertThat(cluster.counted(AWAKE)).isZero();
        for (NodeId node : NODES) {
            assertThat(readClosed(node, "x", before)).isEqualTo("right");
            assertThat(cluster.node(node).store().staleSnapshot().timestamp())
                    .isGreaterThan(before);
        }
    }

    @Test
    void aRegionRegainsItsLeaseAfterAFailedTransferAndKeepsItsLocks() {
        twoRegions();
        run(3);
        NodeId leader = cluster.awaitLeader(key("x"));
        NodeId target = leader.equals(THREE) ? TWO : THREE;
        cluster.world().network().partition(List.of(leader), List.of(target));
        cluster.node(leader).rafts().group(SOURCE.group()).transferLeadership(target);
        run(2);
        cluster.world().network().heal();
        run(5);
        assertThat(cluster.counted(AWAKE)).as("replicas without a lease").isEqualTo(3);
        assertThat(tryLock("x").error()).isNull();

        run(10);

        assertThat(cluster.counted(AWAKE)).isZero();
        assertThat(tryLock("x").error()).as("the first lock is still held").isNotNull();
    }

    private RegionReply.Locked tryLock(String key) {
        Timestamp start = cluster.oracle().next();
        return (RegionReply.Locked) send(key(key), header -> lock(header, key, start));
    }

    @Test
    void closedTimestampsAreSavedOnlyAfterAChange() throws IOException {
        twoRegions();
        run(5);
        Disk disk = cluster.world().machine(THREE).env().disk();
        ClosedRanges idle = saved(disk);
        assertThat(idle.byStart()).as("quiet neighbours are one range").hasSize(1);
        run(12);
        assertThat(saved(disk)).isEqualTo(idle);

        commit("x", "new");
        Timestamp after = cluster.oracle().next();
        run(4);
        ClosedRanges changed = saved(disk);
        assertThat(changed.lowestIn(KeyRange.ALL))
                .isGreaterThan(Timestamp.of(after.millis() - 1, 0));

        cluster.world()
                .machine(THREE)
                .disk()
                .flipBit("raft/closed-" + changed.sequence() % 2, 12, 0);
        assertThat(saved(disk).sequence())
                .as("after a torn write")
                .isEqualTo(changed.sequence() - 1);
    }

    private ClosedRanges saved(Disk disk) {
        return cluster.world()
                .call(
                        cluster.world().machine(THREE).env(),
                        () -> {
                            try {
                                return ClosedRanges.read(disk);
                            } catch (IOException e) {
                                throw new UncheckedIOException(e);
                            }
                        });
    }

    @Test
    void aCommitToAQuietRegionExceedsItsClosedTimestamp() {
        twoRegions();
        run(3);
        Timestamp start = cluster.oracle().next();
        Mutation put = put("x", "new");
        Timestamp read = cluster.oracle().next();
        run(2);
        assertThat(readClosed(THREE, "x", read)).isEqualTo("right");

        send(key("x"), header -> prewrite(header, put, start));

        assertThat(readAtLeader("x", read)).isEqualTo("right");
        assertThat(read("x")).isEqualTo("new");
    }

    @Test
    void aDeposedLeaderClosesNothingForItsQuietRegions() {
        twoRegions();
        run(1);
        send(key("x"), header -> new RegionRequest.TransferLeader(header, THREE));
        run(4);
        assertThat(cluster.leaderOf(key("x"))).isEqualTo(THREE);
        cluster.world().network().partition(List.of(THREE), List.of(ONE, TWO));
        commit("x", "new");
        Timestamp after = cluster.oracle().next();
        run(3);

        assertThat(readClosed(THREE, "x", after)).isNull();
        assertThat(readClosed(TWO, "x", after)).isEqualTo("new");
    }

    @Test
    void aWriteWakesItsRegionOnly() {
        twoRegions();
        run(3);
        Cursor cursor = closeAt(ONE, Cursor.NONE).cursor();
        commit("x", "new");

        Reply reply = closeAt(ONE, cursor);
        assertThat(reply.woken()).containsExactly(SOURCE);
        assertThat(closeAt(ONE, cursor).woken()).as("after a lost reply").containsExactly(SOURCE);
        assertThat(closeAt(ONE, reply.cursor()).woken()).isEmpty();
        assertThat(closeAt(TWO, cursor).isContinuous()).isFalse();
    }

    @Test
    void aLapsedLeaseWakesItsRegionsWithoutTheRaftLoop() {
        twoRegions();
        run(3);
        Cursor cursor = closeAt(ONE, Cursor.NONE).cursor();
        stopRaft(ONE);
        run(1);

        assertThat(closeAt(ONE, cursor).woken()).containsExactlyInAnyOrder(TARGET, SOURCE);
    }

    @Test
    void aFollowerThatMissesAWriteIsClosedNoFurther() {
        twoRegions();
        run(3);
        stopRaft(THREE);
        run(3);
        commit("x", "new");
        Timestamp after = cluster.oracle().next();
        run(3);

        assertThat(readClosed(THREE, "a", after)).isEqualTo("left");
        assertThat(readClosed(THREE, "x", after)).isNull();
        assertThat(cluster.node(THREE).store().staleSnapshot().timestamp()).isLessThan(after);
    }

    @Test
    void theSchedulerRestsUntilSomethingChanges() {
        keepsMembers = true;
        twoRegions();
        run(15);
        long plans = cluster.counted(PLANS);
        run(4);
        assertThat(cluster.counted(PLANS) - plans).isLessThanOrEqualTo(1);

        for (int i = 0; i < 4; i++) {
            split("p" + i, new RegionId(101 + i));
        }
        run(1);
        RaftGroup group = cluster.node(NODES.getFirst()).rafts().group(new RegionId(101).group());
        ((LocalGroup) group).handOver(THREE);
        await(() -> THREE.equals(cluster.leaderOf(key("p0"))));
        run(2);
        assertThat(
                        List.of("a", "m", "p0", "p1", "p2", "p3").stream()
                                .map(each -> cluster.leaderOf(key(each))))
                .containsOnly(NODES.getFirst());
    }

    /// Node 1 follows ten leaders, each 80 ms away.
    @Test
    void aRoundTakesOneRoundTripHoweverManyStoresLead() {
        start();
        LinkQuality far = new LinkQuality(40_000_000, 40_000_000, 0, 0, 0, 0);
        List<NodeId> leaders = IntStream.range(4, 14).mapToObj(NodeId::new).toList();
        for (NodeId leader : leaders) {
            cluster.add(leader);
            split(leader.toString(), new RegionId(100 + leader.value()));
        }
        for (NodeId leader : leaders) {
            RegionId region = new RegionId(100 + leader.value());
            change(region, leader.toString(), MemberChange.addLearner(leader));
            change(region, leader.toString(), MemberChange.replace(THREE, leader));
        }
        run(1);
        for (NodeId leader : leaders) {
            ByteSlice key = key(leader.toString());
            send(key, header -> new RegionRequest.TransferLeader(header, leader));
            await(() -> leader.equals(cluster.leaderOf(key)));
        }
        for (NodeId leader : leaders) {
            cluster.world().network().quality(ONE, leader, far);
            cluster.world().network().quality(leader, ONE, far);
        }
        run(2);
        Set<Timestamp> offered = new HashSet<>();
        for (int i = 0; i < 6; i++) {
            run(1);
            offered.add(cluster.node(ONE).store().staleSnapshot().timestamp());
        }

        assertThat(offered).hasSizeGreaterThanOrEqualTo(5);
    }

    static LongStream seeds() {
        return Seeds.from(1, 1, 50).longs();
    }

    /// Writes are rare enough for regions to fall quiet, and start seconds before they commit.
    @ParameterizedTest
    @MethodSource("seeds")
    void whatWasReadAtAClosedTimestampStaysTrue(long seed) {
        cluster = new RegionCluster(seed);
        NODES.forEach(cluster::awaitRunning);
        split("m", SOURCE);
        KEYS.forEach(key -> commit(key, "first"));
        SplittableRandom random = new SplittableRandom(seed);
        List<Read> reads = new ArrayList<>();
        List<Timestamp> past = new ArrayList<>();
        for (int step = 0; step < 120; step++) {
            past.add(cluster.oracle().next());
            disturb(random, step);
            cluster.world().runFor(Duration.ofMillis(random.nextInt(500)));
            for (NodeId node : NODES) {
                String key = KEYS.get(random.nextInt(KEYS.size()));
                Timestamp at = past.get(Math.max(0, step - random.nextInt(8)));
                String value = readClosed(node, key, at);
                if (value != null) {
                    reads.add(new Read(key, at, value));
                }
            }
        }
        cluster.world().network().heal();
        run(10);

        assertThat(cluster.counted(AWAKE)).isZero();
        assertThat(reads).hasSizeGreaterThan(50);
        for (Read read : reads) {
            assertThat(readAtLeader(read.key(), read.at())).as("%s", read).isEqualTo(read.value());
        }
    }

    private void disturb(SplittableRandom random, int step) {
        NodeId node = NODES.get(random.nextInt(NODES.size()));
        RegionCluster.Node gateway = cluster.node(node);
        String key = KEYS.get(random.nextInt(KEYS.size()));
        switch (random.nextInt(24)) {
            case 0 ->
                    cluster.world()
                            .network()
                            .partition(
                                    List.of(node),
                                    NODES.stream().filter(other -> !other.equals(node)).toList());
            case 1, 2, 3 -> cluster.world().network().heal();
            case 4 -> {
                cluster.losePower(node);
                cluster.restart(node);
                cluster.awaitRunning(node);
            }
            case 5 ->
                    gateway.env()
                            .tasks()
                            .start(
                                    "transfer",
                                    () ->
                                            gateway.router()
                                                    .send(
                                                            key(key),
                                                            TIMEOUT_NANOS,
                                                            header ->
                                                                    new RegionRequest
                                                                            .TransferLeader(
                                                                            header, node)));
            case 6 ->
                    gateway.env()
                            .tasks()
                            .start(
                                    "split",
                                    () ->
                                            gateway.router()
                                                    .send(
                                                            key(key),
                                                            TIMEOUT_NANOS,
                                                            header ->
                                                                    new RegionRequest.Split(
                                                                            header,
                                                                            List.of(key(key)),
                                                                            List.of(
                                                                                    new RegionId(
                                                                                            200
                                                                                                    + step)))));
            case 7, 8, 9, 10, 11 -> {
                Timestamp start = cluster.oracle().next();
                Mutation put = put(key, "step " + step);
                long pauseNanos = random.nextLong(3_000_000_000L);
                gateway.env()
                        .tasks()
                        .start(
                                "write",
                                () -> {
                                    gateway.env().tasks().sleepNanos(pauseNanos);
                                    gateway.router()
                                            .send(
                                                    key(key),
                                                    TIMEOUT_NANOS,
                                                    header -> prewrite(header, put, start));
                                });
            }
            default -> {}
        }
    }

    /// The node's region store goes on.
    private void stopRaft(NodeId id) {
        RegionCluster.Node node = cluster.node(id);
        node.env().tasks().start("stop", node.rafts()::close);
    }

    private Reply closeAt(NodeId id, Cursor cursor) {
        Env env = cluster.node(id).env();
        CloseRequest request = new CloseRequest(cluster.oracle().next(), cursor, List.of());
        CallResult<Reply> result =
                cluster.world()
                        .call(
                                env,
                                () ->
                                        env.network()
                                                .call(
                                                        id,
                                                        RegionServices.CLOSE,
                                                        request,
                                                        TIMEOUT_NANOS));
        return ((CallResult.Answered<Reply>) result).reply();
    }

    /// Null unless the node's replica is closed at that timestamp: there is no time to ask the leader.
    private @Nullable String readClosed(NodeId id, String key, Timestamp at) {
        RegionCluster.Node node = cluster.node(id);
        Optional<RegionReply> reply =
                cluster.world()
                        .call(
                                node.env(),
                                () ->
                                        Optional.ofNullable(
                                                node.store()
                                                        .readHere(
                                                                key(key),
                                                                header -> get(header, key, at),
                                                                0)));
        return reply.orElse(null) instanceof RegionReply.Values values ? textOf(values) : null;
    }

    private String readAtLeader(String key, Timestamp at) {
        return textOf((RegionReply.Values) send(key(key), header -> get(header, key, at)));
    }

    private static String textOf(RegionReply.Values values) {
        ByteSlice value = values.values().getFirst();
        return value == null ? "none" : value.toUtf8();
    }
}

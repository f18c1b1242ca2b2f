package io.quorate.region;

import static io.quorate.region.testing.RegionCluster.NODES;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.MemberChange;
import io.quorate.raftstore.api.ProposeResult;
import io.quorate.raftstore.api.SnapshotConfig;
import io.quorate.region.api.CommitProtocol;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.LockKind;
import io.quorate.region.api.MergePolicy;
import io.quorate.region.api.Mutation;
import io.quorate.region.api.RegionClient.SendResult;
import io.quorate.region.api.RegionDescriptor;
import io.quorate.region.api.RegionFaults;
import io.quorate.region.api.RegionHeader;
import io.quorate.region.api.RegionId;
import io.quorate.region.api.RegionLocation;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.api.RowLock;
import io.quorate.region.testing.RegionCluster;
import io.quorate.tso.api.Timestamp;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;

/// Region stores whose regions merge soon, and single requests to them through node 1.
abstract class ReshapedStores {
    static final NodeId ONE = new NodeId(1);
    static final NodeId TWO = new NodeId(2);
    static final NodeId THREE = new NodeId(3);
    static final NodeId FOUR = new NodeId(4);
    static final RegionId TARGET = RegionStore.FIRST_REGION;
    static final RegionId SOURCE = new RegionId(100);
    static final long TIMEOUT_NANOS = 20_000_000_000L;
    static final int REGION_BYTES = 8_000;
    static final SplitConfig SOON =
            new SplitConfig(REGION_BYTES, 1_000, 100_000_000L, 1_000_000_000L);

    /// A replica that falls behind at all needs a snapshot.
    static final SnapshotConfig NO_LOG_KEPT =
            new SnapshotConfig(1, 200, 1 << 20, 64 << 20, 32, 600_000);

    RegionCluster cluster;
    boolean mergesManual;
    boolean keepsMembers;

    @AfterEach
    void closeCluster() {
        assertThat(cluster.world().halts()).isEmpty();
        cluster.close();
    }

    void start() {
        start(SnapshotConfig.STANDARD);
    }

    void start(SnapshotConfig snapshots) {
        mergesManual = false;
        RegionStoreOptions options =
                new RegionStoreOptions(
                        5_000_000_000L, 60_000_000_000L, 64L << 20, 1 << 20, 1, 2 << 20);
        MergePolicy policy = (_, _, isManual) -> mergesManual || !isManual;
        cluster =
                new RegionCluster(1, options, RegionFaults.NONE, snapshots)
                        .splitting(SOON)
                        .merging(policy);
        if (keepsMembers) {
            cluster.keepingMembers();
        }
        NODES.forEach(cluster::awaitRunning);
        cluster.awaitLeader(ByteSlice.EMPTY);
        // A leader ignores a transfer to a store whose first heartbeat it has not yet received.
        cluster.world().runFor(Duration.ofMillis(100));
    }

    void twoRegions() {
        twoRegions(SnapshotConfig.STANDARD);
    }

    void twoRegions(SnapshotConfig snapshots) {
        start(snapshots);
        split("m", SOURCE);
        commit("a", "left");
        commit("x", "right");
    }

    void awaitFrozen(List<NodeId> nodes) {
        long version = regionsOn(ONE).getLast().epoch().version();
        mergesManual = true;
        await(() ->
                nodes.stream()
                        .allMatch(node -> regionsOn(node).getLast().epoch().version() > version));
    }

    /// Node 3 confirms the freeze, and has forgotten the commit when it starts again.
    void missTheCommit() {
        mergesManual = true;
        await(() -> regionsOn(ONE).size() == 1);
        mergesManual = false;
        assertThat(regionsOn(THREE)).hasSize(2);
        cluster.losePower(THREE);
    }

    void compactLogs() {
        run(2);
        List.of(ONE, TWO).forEach(node -> cluster.node(node).engine().flush());
        run(70);
    }

    /// Node 3 is down meanwhile, and keeps both replicas.
    void replaceThreeByFour() {
        cluster.awaitSameEverywhere();
        cluster.add(FOUR);
        cluster.node(THREE).engine().flush();
        cluster.losePower(THREE);
        change(TARGET, "a", MemberChange.addLearner(FOUR));
        change(SOURCE, "x", MemberChange.addLearner(FOUR));
        change(TARGET, "a", MemberChange.replace(THREE, FOUR));
        change(SOURCE, "x", MemberChange.replace(THREE, FOUR));
    }

    void change(RegionId region, String key, MemberChange change) {
        for (int tries = 0; tries < 200; tries++) {
            RegionCluster.Node leader = cluster.node(cluster.awaitLeader(key(key)));
            if (cluster.world()
                            .call(leader.env(), () -> leader.store().changeMembers(region, change))
                    instanceof ProposeResult.Applied) {
                return;
            }
            cluster.world().runFor(Duration.ofMillis(100));
        }
        throw new AssertionError(region + " refuses " + change);
    }

    void awaitMerged(List<NodeId> nodes) {
        mergesManual = true;
        await(() -> nodes.stream().allMatch(node -> regionsOn(node).size() == 1));
    }

    void restartAll() {
        NODES.forEach(cluster::losePower);
        NODES.forEach(cluster::restart);
        NODES.forEach(cluster::awaitRunning);
    }

    void await(BooleanSupplier condition) {
        List<Object> regions = new ArrayList<>();
        boolean came = cluster.world().runUntil(condition, Duration.ofSeconds(60));
        if (!came) {
            cluster.machines().stream()
                    .filter(node -> cluster.world().machine(node).up())
                    .forEach(node -> regions.add(regionsOn(node)));
        }
        assertThat(came).as("regions %s, halts %s", regions, cluster.world().halts()).isTrue();
    }

    void run(int seconds) {
        cluster.world().runFor(Duration.ofSeconds(seconds));
    }

    List<RegionDescriptor> regionsOn(NodeId node) {
        return cluster.node(node).store().locate(KeyRange.ALL).stream()
                .map(RegionLocation::region)
                .toList();
    }

    void split(String at, RegionId id) {
        send(key(at), header -> new RegionRequest.Split(header, List.of(key(at)), List.of(id)));
    }

    void commit(String key, String value) {
        Timestamp start = cluster.oracle().next();
        Mutation put = put(key, value);
        assertThat(send(key(key), header -> prewrite(header, put, start)).error()).isNull();
    }

    long garbage() {
        return ((RegionReply.Collected)
                        send(
                                key("a"),
                                header -> new RegionRequest.Collect(header, Timestamp.ZERO, false)))
                .garbage();
    }

    @Nullable String read(String key) {
        Timestamp now = cluster.oracle().next();
        ByteSlice value =
                ((RegionReply.Values) send(key(key), header -> get(header, key, now)))
                        .values()
                        .getFirst();
        return value == null ? null : value.toUtf8();
    }

    RegionReply.Answer send(ByteSlice key, Function<RegionHeader, RegionRequest> request) {
        return cluster.world().call(env(), () -> answer(key, request));
    }

    RegionReply.Answer answer(ByteSlice key, Function<RegionHeader, RegionRequest> request) {
        SendResult sent = cluster.node(ONE).router().send(key, TIMEOUT_NANOS, request);
        assertThat(sent).isInstanceOf(SendResult.Answered.class);
        return ((SendResult.Answered) sent).answer();
    }

    Env env() {
        return cluster.node(ONE).env();
    }

    Mutation put(String key, String value) {
        return new Mutation(
                LockKind.PUT, key(key), key(value), false, false, cluster.oracle().next());
    }

    static RegionRequest prewrite(RegionHeader header, Mutation put, Timestamp start) {
        return new RegionRequest.Prewrite(
                header,
                List.of(put),
                put.key(),
                start,
                Timestamp.ZERO,
                3_000,
                true,
                Timestamp.MAX,
                CommitProtocol.TWO_PHASE,
                List.of(),
                0);
    }

    static RegionRequest get(RegionHeader header, String key, Timestamp read) {
        return new RegionRequest.Get(header, List.of(key(key)), 1_000, read, List.of(), List.of());
    }

    static RegionRequest lock(RegionHeader header, String key, Timestamp start) {
        return new RegionRequest.PessimisticLock(
                header,
                List.of(key(key)),
                key(key),
                start,
                start,
                20_000,
                0,
                false,
                false,
                false,
                RowLock.UPDATE,
                null);
    }

    static ByteSlice key(String text) {
        return ByteSlice.utf8(text);
    }
}

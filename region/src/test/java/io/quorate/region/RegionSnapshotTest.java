package io.quorate.region;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Disk;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.raftstore.RaftStore;
import io.quorate.raftstore.api.MemberChange;
import io.quorate.raftstore.api.ProposeResult;
import io.quorate.raftstore.api.RaftGroup;
import io.quorate.raftstore.api.SnapshotConfig;
import io.quorate.region.api.CommitProtocol;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.LockKind;
import io.quorate.region.api.Mutation;
import io.quorate.region.api.RegionClient;
import io.quorate.region.api.RegionClient.SendResult;
import io.quorate.region.api.RegionDescriptor;
import io.quorate.region.api.RegionFaults;
import io.quorate.region.api.RegionId;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.testing.RegionCluster;
import io.quorate.sim.SimDisk;
import io.quorate.testing.DefaultTier;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import io.quorate.tso.api.Timestamp;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// A store was away until the logs of its regions were cut short, and comes back.
@DefaultTier
@Scaled
class RegionSnapshotTest {
    private static final long TIMEOUT_NANOS = 20_000_000_000L;

    /// Next to nothing of a log is kept, and a snapshot has dozens of chunks that take their time.
    private static final SnapshotConfig TIGHT =
            new SnapshotConfig(300, 200, 4 << 10, 256 << 10, 4, 20_000);

    private static final RegionStoreOptions FLUSHING_OFTEN =
            new RegionStoreOptions(5_000_000_000L, 1_500_000_000L, 512, 1 << 20, 1, 2 << 20);

    private static final NodeId AWAY = new NodeId(3);

    @Test
    void aStoreThatMissedASplitGetsBothParts() {
        try (RegionCluster cluster = cluster(1).keepingMembers()) {
            missSplit(cluster);
            cluster.restart(AWAY);
            cluster.awaitRunning(AWAY);
            cluster.awaitSameEverywhere();
            assertThat(cluster.node(AWAY).store().locate(KeyRange.ALL)).hasSize(2);
            assertThat(cluster.world().halts()).isEmpty();
        }
    }

    @Test
    void crashesWhileSnapshotsComeInLeaveTheSameInTheEnd() {
        for (long seed : Seeds.from(2, 3, 200)) {
            try (RegionCluster cluster = cluster(seed).keepingMembers()) {
                Random chance = new Random(seed);
                missSplit(cluster);
                cluster.restart(AWAY);
                for (int crash = 0; crash < 12; crash++) {
                    cluster.world().runFor(Duration.ofMillis(chance.nextInt(900)));
                    cluster.losePower(AWAY);
                    cluster.restart(AWAY);
                }
                cluster.awaitSameEverywhere();
                assertThat(cluster.world().halts()).isEmpty();
            }
        }
    }

    @Test
    void aNewStoreTakesTheReplicaOfAnotherOneWhoseDataGoes() {
        NodeId fresh = new NodeId(4);
        for (long seed : Seeds.from(11, 3, 100)) {
            try (RegionCluster cluster = cluster(seed)) {
                cluster.awaitRunning(AWAY);
                Env env = cluster.world().env();
                RegionClient client = new RegionRouter(env, null, () -> RegionCluster.NODES);
                cluster.world().run(env, () -> write(cluster, client, "before", 30));
                cluster.add(fresh);
                cluster.awaitRunning(fresh);
                change(cluster, MemberChange.addLearner(fresh));
                cluster.world().runFor(Duration.ofMillis(100 * (seed % 10)));
                cluster.losePower(fresh);
                cluster.restart(fresh);
                cluster.awaitRunning(fresh);
                change(cluster, MemberChange.replace(AWAY, fresh));
                cluster.world().run(env, () -> write(cluster, client, "after", 30));
                assertThat(
                                cluster.world()
                                        .runUntil(
                                                () -> cluster.isEmpty(AWAY),
                                                Duration.ofSeconds(60)))
                        .as("the old replica goes")
                        .isTrue();
                List<NodeId> members = List.of(new NodeId(1), new NodeId(2), fresh);
                cluster.awaitSame(members);
                RegionDescriptor region =
                        cluster.node(fresh).store().locate(KeyRange.ALL).getFirst().region();
                assertThat(region.replicas()).isEqualTo(members);
                assertThat(region.epoch().confVersion()).isGreaterThan(2);
                assertThat(cluster.world().halts()).isEmpty();
            }
        }
    }

    @Test
    void aNewStoreNeverInstallsARegionOverItsChild() {
        NodeId fresh = new NodeId(4);
        for (long seed : Seeds.from(31, 4, 100)) {
            try (RegionCluster cluster = cluster(seed)) {
                cluster.awaitRunning(AWAY);
                Env env = cluster.world().env();
                RegionClient client = new RegionRouter(env, null, () -> RegionCluster.NODES);
                // The parent's snapshot takes seconds; that of the small child overtakes it.
                cluster.world().run(env, () -> write(cluster, client, "c", "v".repeat(1 << 20)));
                cluster.add(fresh);
                cluster.awaitRunning(fresh);
                change(cluster, MemberChange.addLearner(fresh));
                cluster.world().runFor(Duration.ofMillis(1_000 + 300 * (seed % 10)));

                cluster.world().run(env, () -> split(client));
                cluster.world().run(env, () -> write(cluster, client, "x", "after the split"));
                cluster.world().runFor(Duration.ofSeconds(30));

                assertThat(cluster.world().halts()).isEmpty();
                assertThat(cluster.isSame(cluster.machines()))
                        .as("all stores hold the same")
                        .isTrue();
            }
        }
    }

    @Test
    void aRegionThatLeftAllItsCachedNodesIsFound() {
        try (RegionCluster cluster = cluster(41)) {
            cluster.awaitRunning(AWAY);
            NodeId gateway = new NodeId(7);
            cluster.add(gateway);
            cluster.awaitRunning(gateway);
            cluster.moveDirectory(gateway);
            Env env = cluster.node(gateway).env();
            RegionClient withDirectory = cluster.node(gateway).router();
            RegionClient without = new RegionRouter(env, null, cluster::machines);
            List<RegionClient> clients = List.of(withDirectory, without);
            clients.forEach(
                    client -> cluster.world().run(env, () -> write(cluster, client, "before", 1)));

            for (NodeId old : RegionCluster.NODES) {
                NodeId fresh = new NodeId(old.value() + 3);
                cluster.add(fresh);
                cluster.awaitRunning(fresh);
                change(cluster, MemberChange.addLearner(fresh));
                change(cluster, MemberChange.replace(old, fresh));
            }
            cluster.world().runFor(Duration.ofSeconds(5));
            RegionCluster.NODES.forEach(cluster::losePower);

            long asked = cluster.counted("quorate_region_store_lookups_total");
            cluster.world().run(env, () -> write(cluster, withDirectory, "after", 1));
            assertThat(cluster.counted("quorate_region_store_lookups_total"))
                    .as("the directory knew")
                    .isEqualTo(asked);
            cluster.world().run(env, () -> write(cluster, without, "after", 1));
        }
    }

    @Test
    void aStoreThatLostItsEngineButNotItsLogIsRebuilt() {
        for (long seed : Seeds.from(51, 3, 100)) {
            try (RegionCluster cluster = cluster(seed).keepingMembers()) {
                Env env = cluster.world().env();
                RegionClient client = new RegionRouter(env, null, () -> RegionCluster.NODES);
                cluster.awaitRunning(AWAY);
                cluster.world().run(env, () -> split(client));
                cluster.world().run(env, () -> write(cluster, client, "before", 6));
                cluster.world().runFor(Duration.ofSeconds(20 * (seed % 3)));

                cluster.loseEngine(cluster.awaitLeader(ByteSlice.utf8("a")));
                cluster.world().runFor(Duration.ofSeconds(30));

                assertThat(cluster.isSame(RegionCluster.NODES)).isTrue();
                assertThat(cluster.counted("quorate_raftstore_voting_replicas_count")).isEqualTo(6);
                assertThat(cluster.world().halts()).isEmpty();
            }
        }
    }

    @Test
    void rotInOneRegionsLogCostsThatReplicaAlone() throws IOException {
        RegionId first = RegionStore.FIRST_REGION;
        RegionId second = new RegionId(101);
        try (RegionCluster cluster = cluster(21)) {
            Env env = cluster.world().env();
            RegionClient client = new RegionRouter(env, null, () -> RegionCluster.NODES);
            cluster.awaitRunning(AWAY);
            cluster.awaitLeader(ByteSlice.utf8("a"));
            cluster.world().run(env, () -> split(client));
            cluster.awaitLeader(ByteSlice.utf8("x"));
            cluster.world().run(env, () -> write(cluster, client, "some", 10));
            // A paced follower would put entries of both regions into one record.
            cluster.awaitSameEverywhere();
            cluster.world().runFor(Duration.ofMillis(200));
            cluster.world().run(env, () -> write(cluster, client, "x1", "the one that rots"));
            cluster.awaitSameEverywhere();
            cluster.world().run(env, () -> write(cluster, client, "some more", 10));
            cluster.losePower(AWAY);
            damage(cluster.world().machine(AWAY).disk(), "the one that rots");
            cluster.restart(AWAY);
            cluster.awaitRunning(AWAY);
            RaftStore rafts = cluster.node(AWAY).rafts();
            assertThat(rafts.isDamaged(first.group())).isFalse();
            assertThat(rafts.isDamaged(second.group())).isTrue();
            assertThat(members(rafts, first)).isEqualTo(RegionCluster.NODES);
            assertThat(members(rafts, second)).isEmpty();
            takeBack(cluster, second);
            cluster.world().run(env, () -> write(cluster, client, "after", 10));
            cluster.awaitSameEverywhere();
            assertThat(cluster.world().halts()).isEmpty();
        }
    }

    /// Makes the store a member of the region's group again, once it was taken out of it.
    private static void takeBack(RegionCluster cluster, RegionId region) {
        for (int tries = 0; tries < 100; tries++) {
            NodeId leader = cluster.awaitLeader(ByteSlice.utf8("x"));
            RaftGroup group = cluster.node(leader).rafts().group(region.group());
            assertThat(group).isNotNull();
            if (group != null && !group.status().members().contains(AWAY)) {
                change(cluster, region, "x", MemberChange.addLearner(AWAY));
                change(cluster, region, "x", MemberChange.promote(AWAY));
                return;
            }
            cluster.world().runFor(Duration.ofMillis(500));
        }
        throw new AssertionError("the damaged replica stays a member");
    }

    private static List<NodeId> members(RaftStore rafts, RegionId region) {
        RaftGroup group = rafts.group(region.group());
        return group == null ? List.of() : group.status().members().all();
    }

    private static void damage(SimDisk disk, String text) throws IOException {
        for (String path : disk.files()) {
            try (Disk.DiskFile file = disk.open(path)) {
                ByteBuffer bytes = ByteBuffer.allocate((int) file.size());
                file.read(bytes, 0);
                int at = new String(bytes.array(), StandardCharsets.ISO_8859_1).indexOf(text);
                if (path.endsWith(".log") && at >= 0) {
                    disk.flipBit(path, at, 3);
                    return;
                }
            }
        }
        throw new AssertionError("no log has " + text);
    }

    private static void change(RegionCluster cluster, MemberChange change) {
        change(cluster, RegionStore.FIRST_REGION, "a", change);
    }

    /// Asks whoever leads until it is done.
    private static void change(
            RegionCluster cluster, RegionId region, String key, MemberChange change) {
        for (int tries = 0; tries < 100; tries++) {
            NodeId leader = cluster.awaitLeader(ByteSlice.utf8(key));
            ProposeResult result =
                    cluster.world()
                            .call(
                                    cluster.node(leader).env(),
                                    () ->
                                            cluster.node(leader)
                                                    .store()
                                                    .changeMembers(region, change));
            if (result instanceof ProposeResult.Applied) {
                return;
            }
            cluster.world().runFor(Duration.ofMillis(500));
        }
        throw new AssertionError(change + " never happened");
    }

    private static RegionCluster cluster(long seed) {
        return new RegionCluster(seed, FLUSHING_OFTEN, RegionFaults.NONE, TIGHT);
    }

    private static void missSplit(RegionCluster cluster) {
        Env env = cluster.world().env();
        RegionClient client = new RegionRouter(env, null, () -> RegionCluster.NODES);
        cluster.awaitRunning(AWAY);
        cluster.awaitLeader(ByteSlice.utf8("a"));
        cluster.world().run(env, () -> write(cluster, client, "before", 20));
        cluster.losePower(AWAY);
        cluster.world()
                .run(
                        env,
                        () -> {
                            assertThat(split(client)).isInstanceOf(SendResult.Answered.class);
                            write(cluster, client, "after", 60);
                        });
        // Time for what is applied to be flushed and the logs to be cut.
        cluster.world().runFor(Duration.ofSeconds(5));
    }

    private static SendResult split(RegionClient client) {
        return client.send(
                ByteSlice.utf8("m"),
                TIMEOUT_NANOS,
                header ->
                        new RegionRequest.Split(
                                header, List.of(ByteSlice.utf8("m")), List.of(new RegionId(101))));
    }

    private static void write(RegionCluster cluster, RegionClient client, String text, int count) {
        for (int i = 0; i < count; i++) {
            write(cluster, client, (i % 2 == 0 ? "c" : "x") + i, text + "v".repeat(1_000));
        }
    }

    private static void write(
            RegionCluster cluster, RegionClient client, String name, String content) {
        ByteSlice key = ByteSlice.utf8(name);
        Timestamp start = cluster.oracle().next();
        Mutation mutation =
                new Mutation(LockKind.PUT, key, ByteSlice.utf8(content), false, false, start);
        SendResult result =
                client.send(
                        key,
                        TIMEOUT_NANOS,
                        header ->
                                new RegionRequest.Prewrite(
                                        header,
                                        List.of(mutation),
                                        key,
                                        start,
                                        Timestamp.ZERO,
                                        3_000,
                                        true,
                                        Timestamp.MAX,
                                        CommitProtocol.TWO_PHASE,
                                        List.of(),
                                        0));
        assertThat(result).isInstanceOf(SendResult.Answered.class);
    }
}

package io.quorate.region;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Priority;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.CommitProtocol;
import io.quorate.region.api.KeyError;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.LockInfo;
import io.quorate.region.api.LockKind;
import io.quorate.region.api.Mutation;
import io.quorate.region.api.RegionClient.SendResult;
import io.quorate.region.api.RegionDescriptor;
import io.quorate.region.api.RegionError;
import io.quorate.region.api.RegionFaults;
import io.quorate.region.api.RegionHeader;
import io.quorate.region.api.RegionId;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.api.RowLock;
import io.quorate.region.cache.CachedRows;
import io.quorate.region.cache.ColumnCache;
import io.quorate.region.cache.ReplicaCache;
import io.quorate.region.cache.RowCache;
import io.quorate.region.testing.RegionCluster;
import io.quorate.sim.SimDisk;
import io.quorate.tso.api.Timestamp;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// The regions of three stores, over real Raft stores in a simulated world.
class RegionClusterTest {
    private static final long TIMEOUT_NANOS = 20_000_000_000L;
    private static final NodeId ONE = new NodeId(1);

    @Test
    void valueIsReadOnEveryNodeAfterItWasCommitted() {
        try (RegionCluster cluster = new RegionCluster(1)) {
            put(cluster, ONE, "a", "1");
            for (NodeId node : RegionCluster.NODES) {
                assertThat(get(cluster, node, "a")).isEqualTo("1");
            }
        }
    }

    @Test
    void aCachedReadTakesNoSnapshot() {
        List<String> calls = new ArrayList<>();
        try (RegionCluster cluster =
                new RegionCluster(1).beforeEngineCalls((_, method) -> calls.add(method))) {
            put(cluster, ONE, "a", "1");
            NodeId leader = cluster.awaitLeader(ByteSlice.utf8("a"));
            get(cluster, leader, "a");
            put(cluster, ONE, "a", "2");
            calls.clear();
            assertThat(get(cluster, leader, "a")).isEqualTo("2");
            assertThat(calls).doesNotContain("snapshot");
            assertThat(get(cluster, leader, "b")).isNull();
            assertThat(calls).contains("snapshot");
        }
    }

    @Test
    void aBulkReadCachesNoRow() {
        CachedRows rows =
                new ReplicaCache(new ColumnCache(null, 0, 0), new RowCache(4 << 20)).rows();
        ByteSlice key = ByteSlice.utf8("a");
        Priority.BULK.run(() -> rows.reader().keep(key, key));
        assertThat(rows.reader().get(key)).isNull();
        rows.reader().keep(key, key);
        assertThat(rows.reader().get(key)).isEqualTo(key);
    }

    @Test
    void committedValuesSurviveTheLossOfPowerEverywhere() {
        try (RegionCluster cluster = new RegionCluster(2)) {
            put(cluster, ONE, "a", "1");
            cluster.world().runFor(Duration.ofSeconds(70));
            put(cluster, ONE, "b", "2");
            RegionCluster.NODES.forEach(cluster::losePower);
            RegionCluster.NODES.forEach(cluster::restart);
            assertThat(get(cluster, ONE, "a")).isEqualTo("1");
            assertThat(get(cluster, ONE, "b")).isEqualTo("2");
        }
    }

    @Test
    void fullDisksRefuseWritesServeReadsAndGoOnByThemselves() {
        try (RegionCluster cluster = new RegionCluster(4)) {
            put(cluster, ONE, "a", "1");
            for (NodeId node : RegionCluster.NODES) {
                SimDisk disk = cluster.world().machine(node).disk();
                disk.limitBytes(disk.usedBytes() + 100_000);
            }
            int written = 0;
            while (!isRefusedForRoom(cluster, "b" + written)) {
                written++;
            }
            assertThat(written).isBetween(1, 100);
            cluster.world().runFor(Duration.ofSeconds(20));
            assertThat(get(cluster, ONE, "a")).isEqualTo("1");
            assertThat(get(cluster, ONE, "b" + (written - 1))).hasSize(10_000);
            for (NodeId node : RegionCluster.NODES) {
                cluster.world().machine(node).disk().limitBytes(Long.MAX_VALUE);
            }
            cluster.world().runFor(Duration.ofSeconds(1));
            put(cluster, ONE, "a", "2");
            assertThat(get(cluster, ONE, "a")).isEqualTo("2");
            assertThat(cluster.world().halts()).isEmpty();
        }
    }

    @Test
    void regionsAreLedWhereThereIsRoom() {
        try (RegionCluster cluster = new RegionCluster(8).keepingMembers()) {
            put(cluster, ONE, "a", "1");
            split(cluster, ONE, "f", 10);
            for (NodeId full : RegionCluster.NODES) {
                SimDisk disk = cluster.world().machine(full).disk();
                disk.limitBytes(disk.usedBytes() + 10_000);
                for (int i = 0; i < 50; i++) {
                    assertThat(isRefusedForRoom(cluster, "b" + i)).isFalse();
                    assertThat(isRefusedForRoom(cluster, "g" + i)).isFalse();
                }
                disk.limitBytes(Long.MAX_VALUE);
                cluster.world().runFor(Duration.ofSeconds(2));
            }
            assertThat(cluster.world().halts()).isEmpty();
        }
    }

    @Test
    void nodesStartOnFullDisks() {
        try (RegionCluster cluster = new RegionCluster(5)) {
            put(cluster, ONE, "a", "1");
            for (NodeId node : RegionCluster.NODES) {
                SimDisk disk = cluster.world().machine(node).disk();
                disk.limitBytes(disk.usedBytes());
                cluster.losePower(node);
            }
            RegionCluster.NODES.forEach(cluster::restart);
            assertThat(get(cluster, ONE, "a")).isEqualTo("1");
            assertThat(cluster.world().halts()).isEmpty();
        }
    }

    /// Pages end where the program, the limit of keys or the region does.
    @Test
    void programsAreGivenTheRowsOfScans() {
        try (RegionCluster cluster = new RegionCluster(6)) {
            for (char key = 'a'; key <= 'p'; key++) {
                put(cluster, ONE, "" + key, "1");
                put(cluster, ONE, "" + key, "2");
            }
            split(cluster, ONE, "f", 10);
            split(cluster, ONE, "k", 11);
            List<String> rows = scan(cluster, ONE);
            assertThat(rows).hasSize(16);
            assertThat(runPrograms(cluster, "two", 100)).isEqualTo(rows);
            assertThat(runPrograms(cluster, "more than there are", 4)).isEqualTo(rows);
            assertThat(runPrograms(cluster, "more than there are", 100)).isEqualTo(rows);
        }
    }

    @Test
    void locksStandInTheWayOfPrograms() {
        try (RegionCluster cluster = new RegionCluster(7)) {
            put(cluster, ONE, "a", "1");
            put(cluster, ONE, "d", "1");
            Timestamp start = cluster.oracle().next();
            answer(
                    send(
                            cluster,
                            ONE,
                            "c",
                            header -> prewriteRequest(header, "c", "2", start, false)));
            assertThat(runProgram(cluster, ByteSlice.EMPTY, "one", 1).error()).isNull();
            assertThat(runProgram(cluster, ByteSlice.EMPTY, "three", 100).error())
                    .isInstanceOf(KeyError.Locked.class);
        }
    }

    @Test
    void allLocksOfATransactionAreSettledByOneRequest() {
        try (RegionCluster cluster = new RegionCluster(8)) {
            Timestamp start = cluster.oracle().next();
            List<Mutation> mutations = new ArrayList<>();
            for (int i = 10_000; i < 15_000; i++) {
                mutations.add(
                        new Mutation(
                                LockKind.PUT, key("k" + i), key("v" + i), false, false, start));
            }
            answer(
                    send(
                            cluster,
                            ONE,
                            "k10000",
                            header ->
                                    new RegionRequest.Prewrite(
                                            header,
                                            mutations,
                                            key("k10000"),
                                            start,
                                            Timestamp.ZERO,
                                            3_000,
                                            false,
                                            Timestamp.MAX,
                                            CommitProtocol.TWO_PHASE,
                                            List.of(),
                                            0)));
            Timestamp other = cluster.oracle().next();
            answer(
                    send(
                            cluster,
                            ONE,
                            "k12345+",
                            header -> prewriteRequest(header, "k12345+", "2", other, false)));
            Timestamp commit = cluster.oracle().next();
            assertThat(resolveAll(cluster, start, commit))
                    .isEqualTo(new RegionReply.Resolved(null, 5_000, null));
            assertThat(resolveAll(cluster, start, commit))
                    .isEqualTo(new RegionReply.Resolved(null, 0, null));
            assertThat(get(cluster, ONE, "k10000")).isEqualTo("v10000");
            assertThat(get(cluster, ONE, "k14999")).isEqualTo("v14999");
            assertThat(resolveAll(cluster, other, null))
                    .isEqualTo(new RegionReply.Resolved(null, 1, null));
            assertThat(scan(cluster, ONE)).hasSize(5_000);
        }
    }

    private static RegionReply resolveAll(
            RegionCluster cluster, Timestamp start, @Nullable Timestamp commit) {
        return answer(
                send(
                        cluster,
                        ONE,
                        "k",
                        header ->
                                new RegionRequest.ResolveRange(
                                        header, KeyRange.ALL, start, commit)));
    }

    private static List<String> runPrograms(RegionCluster cluster, String program, int keysMax) {
        return runPrograms(cluster, ONE, program, keysMax);
    }

    private static List<String> runPrograms(
            RegionCluster cluster, NodeId from, String program, int keysMax) {
        List<String> lines = new ArrayList<>();
        for (ByteSlice at = ByteSlice.EMPTY; at != null; ) {
            RegionReply.ProgramResult page = runProgram(cluster, from, at, program, keysMax);
            lines.addAll(page.result().toUtf8().lines().toList());
            at = page.resumeAt();
        }
        return lines;
    }

    private static RegionReply.ProgramResult runProgram(
            RegionCluster cluster, ByteSlice start, String program, int keysMax) {
        return runProgram(cluster, ONE, start, program, keysMax);
    }

    private static RegionReply.ProgramResult runProgram(
            RegionCluster cluster, NodeId from, ByteSlice start, String program, int keysMax) {
        Function<RegionHeader, RegionRequest> request =
                programRequest(cluster, start, program, keysMax);
        RegionRouter router = cluster.node(from).router();
        return (RegionReply.ProgramResult)
                answer(call(cluster, from, () -> router.send(start, TIMEOUT_NANOS, request)));
    }

    private static Function<RegionHeader, RegionRequest> programRequest(
            RegionCluster cluster, ByteSlice start, String program, int keysMax) {
        Timestamp read = cluster.oracle().next();
        KeyRange range = new KeyRange(start, null);
        return header ->
                new RegionRequest.RunProgram(
                        header, range, keysMax, read, List.of(), key(program), List.of());
    }

    /// Nobody asks again once there is a leader.
    @Test
    void heirReadsAheadWhileNobodyLeads() {
        try (RegionCluster cluster = new RegionCluster(8)) {
            for (char key = 'a'; key <= 'p'; key++) {
                put(cluster, ONE, "" + key, "1");
            }
            NodeId lost = cluster.awaitLeader(key("a"));
            RegionDescriptor region =
                    call(cluster, ONE, () -> cluster.node(ONE).router().regionOf(key("a")));
            RegionRequest program =
                    programRequest(cluster, ByteSlice.EMPTY, "more than there are", 100)
                            .apply(new RegionHeader(region.id(), region.epoch()));
            List<NodeId> left =
                    RegionCluster.NODES.stream().filter(node -> !node.equals(lost)).toList();
            for (NodeId node : left) {
                RegionStore store = cluster.node(node).store();
                assertThat(call(cluster, node, () -> store.handle(program, TIMEOUT_NANOS)))
                        .isEqualTo(new RegionError.NotLeader(lost));
            }
            cluster.world().runFor(Duration.ofSeconds(1));
            assertThat(left).allMatch(node -> remembered(cluster, node) == 0);
            cluster.losePower(lost);
            for (NodeId node : left) {
                RegionStore store = cluster.node(node).store();
                call(cluster, node, () -> store.handle(program, TIMEOUT_NANOS));
            }
            cluster.world().runFor(Duration.ofSeconds(1));
            NodeId heir = cluster.awaitLeader(key("a"));
            assertThat(left).allMatch(node -> remembered(cluster, node) > 0 == node.equals(heir));
            assertThat(runPrograms(cluster, left.getFirst(), "more than there are", 100))
                    .isEqualTo(scan(cluster, left.getFirst()));
        }
    }

    private static long remembered(RegionCluster cluster, NodeId node) {
        return cluster.node(node)
                .env()
                .metrics()
                .snapshot()
                .getOrDefault("quorate_region_memo_bytes", 0L);
    }

    @Test
    void requestFollowsTheLeader() {
        try (RegionCluster cluster = new RegionCluster(3)) {
            put(cluster, ONE, "a", "1");
            NodeId leader = cluster.awaitLeader(key("a"));
            NodeId other = otherThan(leader);
            cluster.losePower(leader);
            assertThat(get(cluster, other, "a")).isEqualTo("1");
            put(cluster, other, "a", "2");
            cluster.restart(leader);
            cluster.world().runFor(Duration.ofSeconds(2));
            assertThat(get(cluster, leader, "a")).isEqualTo("2");
        }
    }

    @Test
    void minorityAnswersNothing() {
        try (RegionCluster cluster = new RegionCluster(4)) {
            put(cluster, ONE, "a", "1");
            NodeId leader = cluster.awaitLeader(key("a"));
            List<NodeId> others =
                    RegionCluster.NODES.stream().filter(n -> !n.equals(leader)).toList();
            cluster.world().network().partition(List.of(leader), others);
            Timestamp read = cluster.oracle().next();
            SendResult result =
                    send(
                            cluster,
                            leader,
                            "a",
                            header ->
                                    new RegionRequest.Get(
                                            header,
                                            List.of(key("a")),
                                            Integer.MAX_VALUE,
                                            read,
                                            List.of(),
                                            List.of()));
            assertThat(result).isNotInstanceOf(SendResult.Answered.class);
            assertThat(get(cluster, others.getFirst(), "a")).isEqualTo("1");
        }
    }

    @Test
    void answersAsManyKeysAsMakeABearableMessage() {
        try (RegionCluster cluster = new RegionCluster(4)) {
            put(cluster, ONE, "a", "long value");
            put(cluster, ONE, "b", "another one");
            Timestamp read = cluster.oracle().next();
            List<ByteSlice> keys = List.of(key("0"), key("a"), key("b"));
            List<Integer> answered = new ArrayList<>();
            for (int bytesMax : new int[] {1, 11, 1_000}) {
                RegionReply.Values values =
                        (RegionReply.Values)
                                answer(
                                        send(
                                                cluster,
                                                ONE,
                                                "a",
                                                header ->
                                                        new RegionRequest.Get(
                                                                header, keys, bytesMax, read,
                                                                List.of(), List.of())));
                answered.add(values.values().size());
            }
            assertThat(answered).containsExactly(2, 3, 3);
        }
    }

    @Test
    void splitRegionGoesOnServingBothSides() {
        try (RegionCluster cluster = new RegionCluster(5)) {
            put(cluster, ONE, "a", "1");
            put(cluster, ONE, "m", "2");
            RegionReply.Split split = split(cluster, ONE, "k", 100);
            assertThat(split.regions()).hasSize(2);
            assertThat(split.regions().getFirst().epoch().version()).isEqualTo(2);
            for (NodeId node : RegionCluster.NODES) {
                assertThat(get(cluster, node, "a")).isEqualTo("1");
                assertThat(get(cluster, node, "m")).isEqualTo("2");
            }
            put(cluster, ONE, "z", "3");
            put(cluster, ONE, "b", "4");
            assertThat(get(cluster, ONE, "z")).isEqualTo("3");
            assertThat(scan(cluster, new NodeId(2))).containsExactly("a=1", "b=4", "m=2", "z=3");
            RegionRouter router = cluster.node(ONE).router();
            RegionDescriptor first = call(cluster, ONE, () -> router.regionOf(key("b")));
            assertThat(first.range().contains(key("a"))).isTrue();
            assertThat(first.range().contains(key("z"))).isFalse();
        }
    }

    @Test
    void splitSurvivesTheLossOfPowerBeforeAnyFlush() {
        try (RegionCluster cluster = new RegionCluster(6)) {
            put(cluster, ONE, "a", "1");
            split(cluster, ONE, "k", 100);
            put(cluster, ONE, "m", "2");
            RegionCluster.NODES.forEach(cluster::losePower);
            RegionCluster.NODES.forEach(cluster::restart);
            assertThat(get(cluster, ONE, "m")).isEqualTo("2");
            assertThat(get(cluster, ONE, "a")).isEqualTo("1");
        }
    }

    @Test
    void splitSurvivesTheLossOfPowerAfterAFlush() {
        try (RegionCluster cluster = new RegionCluster(7)) {
            put(cluster, ONE, "a", "1");
            split(cluster, ONE, "k", 100);
            put(cluster, ONE, "m", "2");
            cluster.world().runFor(Duration.ofSeconds(70));
            put(cluster, ONE, "m", "3");
            RegionCluster.NODES.forEach(cluster::losePower);
            RegionCluster.NODES.forEach(cluster::restart);
            assertThat(get(cluster, ONE, "m")).isEqualTo("3");
            split(cluster, ONE, "p", 101);
            put(cluster, ONE, "q", "4");
            assertThat(scan(cluster, ONE)).containsExactly("a=1", "m=3", "q=4");
        }
    }

    @Test
    void keysOfTwoRegionsInOneRequestAreToBeGroupedAgain() {
        try (RegionCluster cluster = new RegionCluster(8)) {
            put(cluster, ONE, "a", "1");
            split(cluster, ONE, "k", 100);
            Timestamp read = cluster.oracle().next();
            SendResult result =
                    send(
                            cluster,
                            ONE,
                            "a",
                            header ->
                                    new RegionRequest.Get(
                                            header,
                                            List.of(key("a"), key("m")),
                                            Integer.MAX_VALUE,
                                            read,
                                            List.of(),
                                            List.of()));
            assertThat(result).isInstanceOf(SendResult.Regroup.class);
        }
    }

    @Test
    void waiterGetsTheLockWhenItsHolderRollsBack() {
        try (RegionCluster cluster = new RegionCluster(9)) {
            Timestamp first = cluster.oracle().next();
            Timestamp second = cluster.oracle().next();
            assertThat(lock(cluster, ONE, "a", first, 0).error()).isNull();
            assertThat(lock(cluster, ONE, "a", second, 0).error())
                    .isInstanceOf(KeyError.Locked.class);
            assertThat(lock(cluster, ONE, "a", second, 50).error())
                    .isInstanceOf(KeyError.WaitTimeout.class);
            RegionReply[] waiting = new RegionReply[1];
            NodeId leader = cluster.awaitLeader(key("a"));
            cluster.node(leader)
                    .env()
                    .tasks()
                    .start(
                            "waiter",
                            () ->
                                    waiting[0] =
                                            answer(
                                                    cluster.node(leader)
                                                            .router()
                                                            .send(
                                                                    key("a"),
                                                                    TIMEOUT_NANOS,
                                                                    h ->
                                                                            lockRequest(
                                                                                    h, "a", second,
                                                                                    10_000))));
            cluster.world().runFor(Duration.ofMillis(200));
            assertThat(waiting[0]).isNull();
            send(
                    cluster,
                    ONE,
                    "a",
                    h ->
                            new RegionRequest.PessimisticRollback(
                                    h, List.of(key("a")), first, first, null));
            assertThat(cluster.world().runUntil(() -> waiting[0] != null, Duration.ofMillis(500)))
                    .isTrue();
            assertThat(waiting[0]).isEqualTo(new RegionReply.Locked(null, List.of(), second));
        }
    }

    @Test
    void waiterIsSentAwayWhenItsRegionIsSplit() {
        try (RegionCluster cluster = new RegionCluster(10)) {
            Timestamp first = cluster.oracle().next();
            Timestamp second = cluster.oracle().next();
            lock(cluster, ONE, "m", first, 0);
            RegionReply[] waiting = new RegionReply[1];
            NodeId leader = cluster.awaitLeader(key("m"));
            cluster.node(leader)
                    .env()
                    .tasks()
                    .start(
                            "waiter",
                            () ->
                                    waiting[0] =
                                            answer(
                                                    cluster.node(leader)
                                                            .router()
                                                            .send(
                                                                    key("m"),
                                                                    TIMEOUT_NANOS,
                                                                    h ->
                                                                            lockRequest(
                                                                                    h, "m", second,
                                                                                    3_000))));
            cluster.world().runFor(Duration.ofMillis(200));
            split(cluster, ONE, "k", 100);
            send(
                    cluster,
                    ONE,
                    "m",
                    h ->
                            new RegionRequest.PessimisticRollback(
                                    h, List.of(key("m")), first, first, null));
            assertThat(cluster.world().runUntil(() -> waiting[0] != null, Duration.ofSeconds(2)))
                    .isTrue();
            assertThat(waiting[0]).isEqualTo(new RegionReply.Locked(null, List.of(), second));
        }
    }

    @Test
    void locksOutliveALeaderThatHandsOverAndACut() {
        try (RegionCluster cluster = new RegionCluster(13)) {
            Timestamp holder = cluster.oracle().next();
            lock(cluster, ONE, "a", holder, 0);
            lock(cluster, ONE, "m", holder, 0);
            NodeId next = otherThan(cluster.awaitLeader(key("a")));
            handOver(cluster, "a", next);
            assertThat(refusal(cluster, "a")).isInstanceOf(KeyError.Locked.class);
            lock(cluster, ONE, "n", holder, 0);
            split(cluster, ONE, "k", 100);
            assertThat(refusal(cluster, "a")).isInstanceOf(KeyError.Locked.class);
            assertThat(refusal(cluster, "m")).isInstanceOf(KeyError.Locked.class);
            assertThat(refusal(cluster, "n")).isInstanceOf(KeyError.Locked.class);
        }
    }

    @Test
    void locksOutliveALeaderThatIsStopped() {
        try (RegionCluster cluster = new RegionCluster(15)) {
            lock(cluster, ONE, "a", cluster.oracle().next(), 0);
            NodeId leader = cluster.awaitLeader(key("a"));
            cluster.world().run(cluster.node(leader).env(), cluster.node(leader).store()::close);
            cluster.losePower(leader);
            assertThat(lock(cluster, otherThan(leader), "a", cluster.oracle().next(), 0).error())
                    .isInstanceOf(KeyError.Locked.class);
        }
    }

    /// What that leads to at the commit is told by `mvcc/pessimistic_lost.txt`.
    @Test
    void locksGoWithALeaderThatIsLost() {
        try (RegionCluster cluster = new RegionCluster(14)) {
            lock(cluster, ONE, "a", cluster.oracle().next(), 0);
            assertThat(refusal(cluster, "a")).isInstanceOf(KeyError.Locked.class);
            Timestamp now = cluster.oracle().next();
            RegionReply found =
                    answer(
                            send(
                                    cluster,
                                    ONE,
                                    "a",
                                    h -> new RegionRequest.ScanLocks(h, KeyRange.ALL, now, 10)));
            assertThat(((RegionReply.Locks) found).locks())
                    .extracting(LockInfo::key)
                    .containsExactly(key("a"));
            NodeId leader = cluster.awaitLeader(key("a"));
            NodeId other = otherThan(leader);
            cluster.losePower(leader);
            assertThat(lock(cluster, other, "a", cluster.oracle().next(), 0).error()).isNull();
        }
    }

    /// A wish is not always heard: the one that is to lead may not have caught up.
    private static void handOver(RegionCluster cluster, String key, NodeId next) {
        for (int tries = 0; !next.equals(cluster.leaderOf(key(key))); tries++) {
            assertThat(tries).isLessThan(100);
            send(cluster, ONE, key, h -> new RegionRequest.TransferLeader(h, next));
            cluster.world().runFor(Duration.ofMillis(100));
        }
    }

    private static @Nullable KeyError refusal(RegionCluster cluster, String key) {
        return lock(cluster, ONE, key, cluster.oracle().next(), 0).error();
    }

    private static NodeId otherThan(NodeId node) {
        return RegionCluster.NODES.stream().filter(n -> !n.equals(node)).toList().getFirst();
    }

    @Test
    void repeatedOnePhaseCommitAnswersItsFirstCommit() {
        try (RegionCluster cluster = new RegionCluster(11)) {
            Timestamp start = cluster.oracle().next();
            RegionReply first = answer(send(cluster, ONE, "a", onePhase("a", "1", start)));
            put(cluster, ONE, "a", "2");
            RegionReply again =
                    answer(send(cluster, new NodeId(2), "a", onePhase("a", "1", start)));
            assertThat(again).isEqualTo(first);
            assertThat(get(cluster, ONE, "a")).isEqualTo("2");
        }
    }

    @Test
    void onePhaseCommitLiesAfterTheReadsOfEveryLeader() {
        for (long seed = 20; seed < 26; seed++) {
            try (RegionCluster cluster = new RegionCluster(seed)) {
                Timestamp start = cluster.oracle().next();
                Timestamp read = cluster.oracle().next();
                assertThat(getAt(cluster, ONE, "a", read)).isNull();
                NodeId leader = cluster.awaitLeader(key("a"));
                cluster.losePower(leader);
                NodeId other = otherThan(leader);
                RegionReply reply = answer(send(cluster, other, "a", onePhase("a", "1", start)));
                assertThat(reply)
                        .isInstanceOfSatisfying(
                                RegionReply.Prewritten.class,
                                done -> assertThat(done.committedAt()).isGreaterThan(read));
                assertThat(getAt(cluster, other, "a", read)).isNull();
            }
        }
    }

    /// Whoever held the lock may not know that it is gone, and trusts that nobody wrote since.
    @Test
    void onePhaseCommitLiesAfterTheLocksThatAreGone() {
        try (RegionCluster cluster = new RegionCluster(12)) {
            put(cluster, ONE, "b", "the leader has its timestamp");
            Timestamp start = cluster.oracle().next();
            Timestamp locked = cluster.oracle().next();
            assertThat(lock(cluster, ONE, "a", locked, 0).error()).isNull();
            List<ByteSlice> keys = List.of(key("a"));
            send(
                    cluster,
                    ONE,
                    "a",
                    h -> new RegionRequest.PessimisticRollback(h, keys, locked, locked, null));
            RegionReply reply = answer(send(cluster, ONE, "a", onePhase("a", "1", start)));
            assertThat(reply)
                    .isInstanceOfSatisfying(
                            RegionReply.Prewritten.class,
                            done -> assertThat(done.committedAt()).isGreaterThan(locked));
        }
    }

    @Test
    void skippedLockCheckShowsUncommittedState() {
        RegionFaults faults = new RegionFaults(true);
        try (RegionCluster cluster = new RegionCluster(12, RegionStoreOptions.of(1), faults)) {
            Timestamp start = cluster.oracle().next();
            send(cluster, ONE, "a", h -> prewriteRequest(h, "a", "1", start, false));
            assertThat(get(cluster, ONE, "a")).isNull();
        }
    }

    private static void put(RegionCluster cluster, NodeId from, String key, String value) {
        Timestamp start = cluster.oracle().next();
        RegionReply reply = answer(send(cluster, from, key, onePhase(key, value, start)));
        assertThat(reply)
                .isInstanceOfSatisfying(
                        RegionReply.Prewritten.class,
                        done -> {
                            assertThat(done.error()).isNull();
                            assertThat(done.committedAt()).isNotNull();
                        });
    }

    /// Writes ten thousand bytes, unless the disk is full.
    private static boolean isRefusedForRoom(RegionCluster cluster, String key) {
        Timestamp start = cluster.oracle().next();
        Function<RegionHeader, RegionRequest> request = onePhase(key, "v".repeat(10_000), start);
        return call(
                cluster,
                ONE,
                () -> {
                    try {
                        answer(cluster.node(ONE).router().send(key(key), TIMEOUT_NANOS, request));
                        return false;
                    } catch (QuorateException e) {
                        assertThat(e.code()).isEqualTo(ErrorCode.DISK_FULL);
                        return true;
                    }
                });
    }

    private static @Nullable String get(RegionCluster cluster, NodeId from, String key) {
        return getAt(cluster, from, key, cluster.oracle().next());
    }

    private static @Nullable String getAt(
            RegionCluster cluster, NodeId from, String key, Timestamp read) {
        RegionReply reply =
                answer(
                        send(
                                cluster,
                                from,
                                key,
                                header ->
                                        new RegionRequest.Get(
                                                header,
                                                List.of(key(key)),
                                                Integer.MAX_VALUE,
                                                read,
                                                List.of(),
                                                List.of())));
        RegionReply.Values values = (RegionReply.Values) reply;
        assertThat(values.error()).isNull();
        ByteSlice value = values.values().getFirst();
        return value == null ? null : value.toUtf8();
    }

    private static List<String> scan(RegionCluster cluster, NodeId from) {
        Timestamp read = cluster.oracle().next();
        List<String> rows = new ArrayList<>();
        ByteSlice at = ByteSlice.EMPTY;
        while (at != null) {
            ByteSlice start = at;
            RegionReply.Rows page =
                    (RegionReply.Rows)
                            answer(
                                    call(
                                            cluster,
                                            from,
                                            () ->
                                                    cluster.node(from)
                                                            .router()
                                                            .send(
                                                                    start,
                                                                    TIMEOUT_NANOS,
                                                                    h ->
                                                                            new RegionRequest.Scan(
                                                                                    h,
                                                                                    new KeyRange(
                                                                                            start,
                                                                                            null),
                                                                                    false,
                                                                                    100,
                                                                                    1 << 20,
                                                                                    read,
                                                                                    List.of(),
                                                                                    List.of()))));
            page.rows().forEach(row -> rows.add(row.key().toUtf8() + "=" + row.value().toUtf8()));
            at = page.resumeAt();
        }
        return rows;
    }

    private static RegionReply.Split split(
            RegionCluster cluster, NodeId from, String at, long newRegion) {
        return (RegionReply.Split)
                answer(
                        send(
                                cluster,
                                from,
                                at,
                                header ->
                                        new RegionRequest.Split(
                                                header,
                                                List.of(key(at)),
                                                List.of(new RegionId(newRegion)))));
    }

    private static RegionReply.Locked lock(
            RegionCluster cluster, NodeId from, String key, Timestamp start, long waitMillis) {
        return (RegionReply.Locked)
                answer(send(cluster, from, key, h -> lockRequest(h, key, start, waitMillis)));
    }

    private static RegionRequest lockRequest(
            RegionHeader header, String key, Timestamp start, long waitMillis) {
        return new RegionRequest.PessimisticLock(
                header,
                List.of(key(key)),
                key(key),
                start,
                start,
                20_000,
                waitMillis,
                false,
                false,
                false,
                RowLock.UPDATE,
                null);
    }

    private static Function<RegionHeader, RegionRequest> onePhase(
            String key, String value, Timestamp start) {
        return header -> prewriteRequest(header, key, value, start, true);
    }

    private static RegionRequest prewriteRequest(
            RegionHeader header, String key, String value, Timestamp start, boolean onePhase) {
        return new RegionRequest.Prewrite(
                header,
                List.of(
                        new Mutation(
                                LockKind.PUT,
                                key(key),
                                ByteSlice.utf8(value),
                                false,
                                false,
                                start)),
                key(key),
                start,
                Timestamp.ZERO,
                3_000,
                onePhase,
                Timestamp.MAX,
                CommitProtocol.TWO_PHASE,
                List.of(),
                0);
    }

    private static SendResult send(
            RegionCluster cluster,
            NodeId from,
            String key,
            Function<RegionHeader, RegionRequest> request) {
        return call(
                cluster,
                from,
                () -> cluster.node(from).router().send(key(key), TIMEOUT_NANOS, request));
    }

    private static <T> T call(RegionCluster cluster, NodeId from, Supplier<T> body) {
        cluster.awaitRunning(from);
        return cluster.world().call(cluster.node(from).env(), body);
    }

    private static RegionReply answer(SendResult result) {
        assertThat(result).isInstanceOf(SendResult.Answered.class);
        return ((SendResult.Answered) result).answer();
    }

    private static ByteSlice key(String text) {
        return ByteSlice.utf8(text);
    }
}

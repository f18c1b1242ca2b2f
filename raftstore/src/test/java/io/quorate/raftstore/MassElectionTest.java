package io.quorate.raftstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Env;
import io.quorate.common.env.Mailbox;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.raftstore.api.ClusterMap;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.api.NodeDirectory;
import io.quorate.raftstore.api.PlacementConfig;
import io.quorate.raftstore.api.ProposeResult;
import io.quorate.raftstore.api.RaftGroup;
import io.quorate.sim.SimWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The budgets of three stores with 10,000 groups, where each step of a group takes processor time.
/// Node 1 leads all groups at first.
class MassElectionTest {
    private static final int GROUPS = 10_000;
    private static final List<NodeId> NODES = StoreCluster.NODES;
    private static final NodeId HOME = NODES.getFirst();
    private static final long THIRD_OF_A_CORE_STEP_NANOS = 30_000;
    private static final Duration POLL = Duration.ofMillis(100);
    private static final Duration REQUEST_BUDGET = Duration.ofSeconds(5);

    /// The oracle's group, and others from all parts of any order of elections.
    private static final List<Integer> REQUESTED = List.of(0, 1, 2, 5_000, 5_001, 9_998, 9_999);

    private final SimWorld world = new SimWorld(1);
    private final Map<NodeId, List<RaftGroup>> groups = new TreeMap<>();
    private final Map<NodeId, RaftStore> stores = new TreeMap<>();
    private Duration openingDelay = Duration.ZERO;

    @AfterEach
    void close() {
        assertThat(world.halts()).isEmpty();
        world.close();
    }

    @ParameterizedTest
    @CsvSource({"10000, 10, 15", "30000, 20, 30"})
    void aFailoverAndTheRestartEndWithoutStalls(
            long stepNanos, int failoverSecondsMax, int restartSecondsMax) {
        start(stepNanos);

        kill(HOME);
        long killedNanos = world.nowNanos();
        awaitWithin("requested groups serve", killedNanos, REQUEST_BUDGET, this::serveRequests);
        awaitWithin(
                "all groups serve",
                killedNanos,
                Duration.ofSeconds(failoverSecondsMax),
                () -> all(this::hasLease));
        List<Long> terms = terms();

        world.machine(HOME).restart();
        awaitWithin(
                "the node has caught up",
                world.nowNanos(),
                Duration.ofSeconds(restartSecondsMax),
                () -> all(this::isCurrentEverywhere));

        assertThat(terms().equals(terms)).as("the restart deposes no leader").isTrue();
        assertThat(terms.stream().filter(term -> term > 2).count())
                .as("groups that needed several elections")
                .isLessThan(GROUPS / 10);
        assertThat(stalls()).isZero();
    }

    @Test
    void groupsThatWereLongWithoutAMajorityServeWhenItReturns() {
        start(THIRD_OF_A_CORE_STEP_NANOS);
        kill(HOME);
        kill(NODES.getLast());
        world.runFor(Duration.ofSeconds(10));

        world.machine(NODES.getLast()).restart();
        long startedNanos = world.nowNanos();
        awaitWithin("requested groups serve", startedNanos, REQUEST_BUDGET, this::serveRequests);
        awaitWithin(
                "all groups serve",
                startedNanos,
                Duration.ofSeconds(30),
                () -> all(this::hasLease));

        assertThat(stalls()).isZero();
    }

    @Test
    void mostGroupsServeWhileANodeHandsOverAll() {
        start(10_000);
        stores.forEach(
                (node, store) -> world.run(world.machine(node).env(), () -> place(node, store)));
        world.runFor(Duration.ofSeconds(3));
        RaftStore home = stores.get(HOME);
        world.machine(HOME)
                .env()
                .tasks()
                .start("drain", () -> home.resign(Duration.ofSeconds(30).toNanos()));

        LongSummaryStatistics unserved = new LongSummaryStatistics();
        awaitWithin(
                "the others serve all groups",
                world.nowNanos(),
                Duration.ofSeconds(10),
                () -> {
                    unserved.accept(
                            IntStream.range(0, GROUPS).filter(group -> !hasLease(group)).count());
                    return groups.get(HOME).stream().noneMatch(group -> group.status().leading())
                            && all(this::hasLease);
                });

        assertThat(unserved.getMax()).as("groups without a lease").isLessThan(GROUPS / 3);
        assertThat(stalls()).isZero();
    }

    /// A starting node answers for its store long before it has opened its groups.
    @Test
    void fewLeadersWaitForANodeThatHasNotOpenedItsGroups() {
        start(10_000);
        NodeId follower = NODES.getLast();
        kill(follower);
        world.runFor(Duration.ofSeconds(4));
        openingDelay = Duration.ofSeconds(5);
        world.machine(follower).restart();
        world.runFor(Duration.ofSeconds(1));

        long before = world.machine(HOME).env().resourceUse().cpuNanos();
        world.runFor(Duration.ofSeconds(4));
        long steps = (world.machine(HOME).env().resourceUse().cpuNanos() - before) / 10_000;

        assertThat(steps).as("fewer than one for each group and second").isBetween(1L, 4L * GROUPS);
        awaitWithin(
                "the node has caught up",
                world.nowNanos(),
                Duration.ofSeconds(6),
                () -> all(this::isCurrentEverywhere));
    }

    private void place(NodeId node, RaftStore store) {
        store.place(
                NodeDirectory.open(world.machine(node).disk(), node, ClusterMap.ofIds(NODES)),
                PlacementConfig.STANDARD,
                _ -> {});
    }

    private void start(long stepNanos) {
        NODES.forEach(node -> world.machine(node).start(this::open));
        awaitWithin("groups are born", 0, Duration.ofSeconds(30), () -> all(this::hasLease));
        world.runFor(Duration.ofSeconds(1));
        NODES.forEach(node -> world.machine(node).processor().chargeSteps(stepNanos));
    }

    private void open(Env env) {
        RaftStore store =
                new RaftStore(env, RaftStoreConfig.standard(7).withSegments(4 << 20, 1 << 20));
        if (openingDelay.isPositive()) {
            env.tasks().sleepNanos(openingDelay.toNanos());
        }
        List<RaftGroup> opened = new ArrayList<>();
        for (int i = 0; i < GROUPS; i++) {
            GroupId id = new GroupId(GroupId.ORACLE.value() + i);
            opened.add(store.open(id, NODES, new ListMachine(new Mailbox<>(), false)));
        }
        groups.put(env.node(), opened);
        stores.put(env.node(), store);
    }

    private void kill(NodeId node) {
        world.machine(node).kill();
        groups.remove(node);
    }

    private void awaitWithin(String what, long sinceNanos, Duration most, BooleanSupplier holds) {
        do {
            world.runFor(POLL);
        } while (!holds.getAsBoolean() && world.nowNanos() - sinceNanos <= most.toNanos());
        Duration taken = Duration.ofNanos(world.nowNanos() - sinceNanos);
        assertThat(taken).as(what).isLessThanOrEqualTo(most);
    }

    /// Tries each replica of the requested groups as a router does, and returns whether all of them
    /// have committed an entry.
    private boolean serveRequests() {
        return world.call(world.env(), this::tryRequests);
    }

    private boolean tryRequests() {
        List<RaftGroup> leaders = new ArrayList<>();
        for (List<RaftGroup> own : groups.values()) {
            for (RaftGroup group : REQUESTED.stream().map(own::get).toList()) {
                if (group.status().leading()) {
                    leaders.add(group);
                } else if (!group.id().equals(GroupId.ORACLE)) {
                    group.wantLeader();
                }
            }
        }
        if (leaders.size() != REQUESTED.size()) {
            return false;
        }
        List<Promise<ProposeResult>> writes = leaders.stream().map(this::write).toList();
        return writes.stream().allMatch(each -> each.await() instanceof ProposeResult.Applied);
    }

    private Promise<ProposeResult> write(RaftGroup leader) {
        return leader.propose(leader.status().term(), ByteSlice.utf8("row"));
    }

    private boolean all(IntPredicate holds) {
        return !groups.isEmpty() && IntStream.range(0, GROUPS).allMatch(holds);
    }

    private boolean hasLease(int group) {
        return groups.values().stream().anyMatch(own -> own.get(group).isReadable());
    }

    private boolean isCurrentEverywhere(int group) {
        long last = groups.get(NODES.getLast()).get(group).status().lastIndex();
        return groups.size() == NODES.size()
                && groups.values().stream()
                        .map(own -> own.get(group).status())
                        .allMatch(each -> each.leader() != null && each.commitIndex() == last);
    }

    private List<Long> terms() {
        return groups.get(NODES.getLast()).stream().map(group -> group.status().term()).toList();
    }

    private long stalls() {
        return groups.keySet().stream()
                .map(node -> world.machine(node).env().metrics())
                .mapToLong(metrics -> metrics.value("quorate_raftstore_lease_stalls_total"))
                .sum();
    }
}

package io.quorate.raftstore.placement.scheduler;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.api.KeySpan;
import io.quorate.raftstore.api.MemberChange;
import io.quorate.raftstore.api.Membership;
import io.quorate.raftstore.api.NodeRecord;
import io.quorate.raftstore.api.NodeStatus.Liveness;
import io.quorate.raftstore.api.PlacementConfig;
import io.quorate.raftstore.internal.ClusterHealth.Fault;
import io.quorate.raftstore.internal.PlacedRegions;
import io.quorate.raftstore.internal.PlacementRule;
import io.quorate.raftstore.internal.PlacementRules;
import io.quorate.raftstore.placement.report.Greeting;
import io.quorate.raftstore.placement.report.GroupReport;
import io.quorate.raftstore.placement.report.Roster;
import io.quorate.raftstore.placement.report.StoreReport;
import io.quorate.raftstore.placement.report.Usage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// A cluster reduced to what the scheduler sees, in which an operator takes effect at once. The first home is node 3. Fails if one leaves a group
/// with fewer than three voters or without a live majority.
final class ModelCluster {
    private static final int ROUNDS_MAX = 2_000;

    /// Longer than anything that the [Home] waits for.
    private static final int QUIET_ROUNDS = 32;

    /// A region that was split wants no merge for so long.
    private static final int MERGE_IDLE_ROUNDS = 20;

    /// In the order of their ids.
    final List<GroupReport> groups = new ArrayList<>();

    private final TreeMap<NodeId, Roster.Sight> nodes = new TreeMap<>();
    private final List<StoreReport.Pin> pins = new ArrayList<>();
    private final SplittableRandom random;
    private final Home home = new Home(new NodeId(3));
    private final TreeMap<NodeId, Long> statements = new TreeMap<>();
    private final Map<GroupId, Long> splitRounds = new HashMap<>();
    private final Map<NodeId, Fault> handicaps = new HashMap<>();
    private long nextId = 2;
    private long rounds;
    int replicaMoves;
    int transfers;
    int splits;

    PlacementRules rules = PlacementRules.NONE;

    PlacedRegions.Limits limits = new PlacedRegions.Limits(512L << 20, 1);

    /// The keys of one second's requests, which set the load of the groups; null if that is set by other means.
    @Nullable List<ByteSlice> requests;

    /// The load at which a node is fully used.
    long capacity = Long.MAX_VALUE;

    /// The boundaries that regions without load want to merge away; null for none.
    @Nullable Predicate<ByteSlice> mergesAt;

    /// Runs after each operator.
    Runnable invariant = () -> {};

    /// The nodes without spare room, and those without any.
    final Set<NodeId> shortOfSpace = new HashSet<>();

    final Set<NodeId> full = new HashSet<>();

    boolean isOneHost;

    /// What the home uses beside its regions, in percent.
    int useOfTimestamps;

    /// As of the last round.
    NodeId lastHome = new NodeId(3);

    ToLongFunction<GroupReport> groupBytes = _ -> 0;
    ToLongFunction<NodeId> diskBytes = _ -> 1L << 40;

    /// Whether the nodes tell their usage, as from cluster version 3.
    boolean tellsUsage = true;

    ModelCluster(long seed) {
        random = new SplittableRandom(seed);
    }

    /// Adds nodes, dealt out over `zones` by their ids.
    void addNodes(int count, int zones) {
        for (int i = 0; i < count; i++) {
            NodeId id = new NodeId(nodes.size() + 1);
            set(NodeRecord.of(id, "", "zone" + id.value() % zones), Liveness.LIVE);
        }
    }

    /// Adds a node in each of these zones.
    void addNodesIn(String... zones) {
        for (String zone : zones) {
            set(NodeRecord.of(new NodeId(nodes.size() + 1), "", zone), Liveness.LIVE);
        }
    }

    /// Gives some keys a rule, and the others the default. Co-location groups stay.
    void setRule(KeySpan keys, PlacementRule rule) {
        rules =
                new PlacementRules(
                        rules.colocations(),
                        PlacementRule.DEFAULT,
                        Map.of(keys.start(), rule, keys.end(), PlacementRule.DEFAULT),
                        List.of());
    }

    /// Adds groups, each on three neighbouring nodes among the first `among`.
    void addGroups(int count, int among, long load) {
        List<NodeId> ids = List.copyOf(nodes.keySet());
        for (int i = 0; i < count; i++) {
            int first = random.nextInt(among);
            List<NodeId> voters =
                    List.of(
                            ids.get(first),
                            ids.get((first + 1) % among),
                            ids.get((first + 2) % among));
            NodeId leader = among == 3 ? ids.getFirst() : voters.getFirst();
            KeySpan keys = new KeySpan(ByteSlice.EMPTY, null);
            groups.add(
                    new GroupReport(
                            new GroupId(nextId++),
                            leader,
                            1,
                            Membership.ofVoters(voters),
                            keys,
                            load,
                            true,
                            null));
        }
    }

    /// Adds a region with all keys on the first three nodes.
    void addRegion() {
        addGroups(1, 3, 0);
    }

    void revive(int node) {
        set(record(new NodeId(node)), Liveness.LIVE);
    }

    GroupReport regionOf(ByteSlice key) {
        return groups.stream().filter(group -> contains(group, key)).findFirst().orElseThrow();
    }

    void splitAt(ByteSlice key) {
        int place = placeOf(regionOf(key).id());
        GroupReport left = groups.get(place);
        assertThat(key).isGreaterThan(left.keys().start());
        groups.set(place, with(left, left.id(), new KeySpan(left.keys().start(), key), 0));
        groups.add(with(left, new GroupId(nextId++), new KeySpan(key, left.keys().end()), 0));
        splitRounds.put(left.id(), rounds);
        splitRounds.put(groups.getLast().id(), rounds);
        splits++;
    }

    void moveLeader(ByteSlice key, int node) {
        GroupReport group = regionOf(key);
        groups.set(placeOf(group.id()), with(group, new NodeId(node), group.members()));
    }

    void moveReplica(ByteSlice key, int from, int to) {
        GroupReport group = regionOf(key);
        List<NodeId> voters = new ArrayList<>(group.members().voters());
        voters.set(voters.indexOf(new NodeId(from)), new NodeId(to));
        groups.set(placeOf(group.id()), with(group, group.leader(), Membership.ofVoters(voters)));
    }

    private static boolean contains(GroupReport group, ByteSlice key) {
        return group.keys().start().compareTo(key) <= 0 && group.keys().endsAfter(key);
    }

    private Map<GroupId, List<ByteSlice>> readRequests() {
        Map<GroupId, List<ByteSlice>> byGroup = new HashMap<>();
        if (requests != null) {
            TreeMap<ByteSlice, GroupId> starts = new TreeMap<>();
            for (GroupReport group : groups) {
                starts.put(group.keys().start(), group.id());
                byGroup.put(group.id(), new ArrayList<>());
            }
            requests.forEach(key -> byGroup.get(starts.floorEntry(key).getValue()).add(key));
            groups.replaceAll(
                    group -> with(group, group.id(), group.keys(), byGroup.get(group.id()).size()));
        }
        return byGroup;
    }

    /// Has idle regions name their right neighbours, and merges one pair that needs no permit.
    private void seekPartners(Predicate<ByteSlice> isMergeable) {
        Map<ByteSlice, GroupReport> starts = new HashMap<>();
        groups.forEach(group -> starts.put(group.keys().start(), group));
        for (GroupReport left : groups) {
            GroupReport right = starts.get(left.keys().end());
            boolean wants =
                    right != null
                            && isIdle(left)
                            && isIdle(right)
                            && isMergeable.test(right.keys().start());
            if (wants
                    && !rules.isColocated(new KeySpan(left.keys().start(), right.keys().end()))
                    && merge(left, right)) {
                seekPartners(isMergeable);
                return;
            }
            groups.set(
                    placeOf(left.id()),
                    new GroupReport(
                            left.id(),
                            left.leader(),
                            left.term(),
                            left.members(),
                            left.keys(),
                            left.load(),
                            true,
                            wants ? right.id() : null));
        }
    }

    private boolean isIdle(GroupReport group) {
        return group.load() == 0
                && rounds - splitRounds.getOrDefault(group.id(), 0L) >= MERGE_IDLE_ROUNDS;
    }

    private boolean merge(GroupReport left, GroupReport right) {
        boolean isReady =
                Set.copyOf(left.members().all()).equals(Set.copyOf(right.members().all()))
                        && left.members().all().stream().allMatch(this::isLive)
                        && right.keys().start().equals(left.keys().end());
        if (isReady) {
            groups.set(
                    placeOf(left.id()),
                    with(left, left.id(), new KeySpan(left.keys().start(), right.keys().end()), 0));
            groups.remove(placeOf(right.id()));
        }
        return isReady;
    }

    void decommission(int node) {
        set(record(new NodeId(node)).withState(NodeRecord.State.DECOMMISSIONING), Liveness.LIVE);
    }

    /// Makes a node that leads nothing silent, but not yet dead.
    void disconnect(int node) {
        set(record(new NodeId(node)), Liveness.UNREACHABLE);
    }

    /// Its groups elect other leaders.
    void kill(int node) {
        NodeId id = new NodeId(node);
        set(record(id), Liveness.DEAD);
        groups.replaceAll(group ->
                with(
                        group,
                        isLive(group.leader())
                                ? group.leader()
                                : group.members().voters().stream()
                                        .filter(this::isLive)
                                        .findFirst()
                                        .orElseThrow(),
                        group.members()));
    }

    /// Makes a node worse off. It hands over its leaders once.
    void slowDown(int node) {
        NodeId id = new NodeId(node);
        handicaps.put(id, Fault.SLOW_DISK);
        nodes.put(
                id,
                new Roster.Sight(
                        record(id), Liveness.LIVE, false, nodes.get(id).stats(), Fault.SLOW_DISK));
        Roster roster = new Roster(nodes);
        groups.replaceAll(group ->
                group.leader().equals(id)
                        ? with(group, roster.refuge(group.members(), id, 0), group.members())
                        : group);
    }

    void pin(GroupReport group) {
        pins.add(new StoreReport.Pin(group.id(), group.leader(), 0));
    }

    NodeRecord record(NodeId node) {
        return nodes.get(node).record();
    }

    void setLoad(long each) {
        groups.replaceAll(group ->
                new GroupReport(
                        group.id(),
                        group.leader(),
                        1,
                        group.members(),
                        group.keys(),
                        each,
                        true,
                        null));
    }

    void setStatements(int node, long perSecond) {
        statements.put(new NodeId(node), perSecond);
    }

    /// The nodes that lead anything.
    List<Integer> leaders() {
        return groups.stream().map(group -> group.leader().value()).distinct().sorted().toList();
    }

    /// Heartbeats that show the present leaders at once.
    private void measure(NodeId node, StoreReport report) {
        long load = report.led().stream().mapToLong(GroupReport::load).sum();
        long pinned =
                pins.stream()
                        .filter(pin -> pin.target().equals(node))
                        .mapToLong(pin -> groups.get(placeOf(pin.group())).load())
                        .sum();
        int use =
                (int)
                        Math.min(
                                100,
                                100 * load / capacity
                                        + (node.equals(lastHome) ? useOfTimestamps : 0));
        long sent = statements.getOrDefault(node, 0L);
        Usage usage =
                new Usage(
                        isOneHost ? 0 : node.value(),
                        1,
                        use,
                        0,
                        use,
                        use,
                        use,
                        use >= Usage.SHORT,
                        true,
                        load,
                        pinned,
                        sent,
                        sent > 0);
        int leaders = report.led().size();
        Greeting.Stats stats =
                new Greeting.Stats(
                        leaders + report.followed().size(),
                        leaders,
                        load,
                        false,
                        !full.contains(node),
                        !full.contains(node) && !shortOfSpace.contains(node),
                        false,
                        0,
                        tellsUsage ? usage : null,
                        false);
        Fault handicap = handicaps.get(node);
        nodes.put(
                node,
                new Roster.Sight(record(node), Liveness.LIVE, handicap == null, stats, handicap));
    }

    /// Negative if it was merged away.
    private int placeOf(GroupId group) {
        return Collections.binarySearch(
                groups,
                with(groups.getFirst(), group, groups.getFirst().keys(), 0),
                Comparator.comparing(GroupReport::id));
    }

    /// Begins a round.
    ClusterState state() {
        Map<GroupId, List<ByteSlice>> samples = readRequests();
        if (mergesAt != null) {
            seekPartners(mergesAt);
        }
        TreeMap<NodeId, StoreReport> reports = new TreeMap<>();
        for (NodeId node : nodes.keySet()) {
            if (isLive(node)) {
                reports.put(
                        node,
                        new StoreReport(
                                node,
                                new ArrayList<>(),
                                new ArrayList<>(),
                                reports.isEmpty() ? pins : List.of(),
                                List.of(),
                                new StoreReport.Sizes(
                                        diskBytes.applyAsLong(node), new ArrayList<>())));
            }
        }
        for (GroupReport group : groups) {
            reports.get(group.leader()).led().add(group);
            reports.get(group.leader())
                    .sizes()
                    .led()
                    .add(
                            new StoreReport.Measure(
                                    groupBytes.applyAsLong(group),
                                    group.load(),
                                    samples.getOrDefault(group.id(), List.of())));
            for (NodeId member : group.members().all()) {
                if (isLive(member) && !member.equals(group.leader())) {
                    reports.get(member).followed().add(group.id());
                }
            }
        }
        reports.forEach(this::measure);
        Home.Goal goal = home.round(new Roster(nodes), rules);
        lastHome = goal == null ? lastHome : goal.home();
        return new ClusterState(
                new Roster(nodes),
                Set.of(),
                List.copyOf(reports.values()),
                PlacementConfig.STANDARD,
                rules,
                limits,
                goal,
                rounds++ % 10 == 0,
                false);
    }

    /// Runs until the scheduler wants nothing, losing one operator in five.
    void converge() {
        for (int round = 0, quiet = 0; round < ROUNDS_MAX; round++) {
            List<Operator> operators = Scheduler.plan(state());
            quiet = operators.isEmpty() ? quiet + 1 : 0;
            for (; quiet > 0 && rounds % 10 != 0; rounds++, quiet++) {
                home.round(new Roster(nodes), rules);
            }
            if (quiet >= QUIET_ROUNDS) {
                return;
            }
            operators.stream()
                    .filter(_ -> random.nextInt(5) > 0)
                    .forEach(operator -> {
                        apply(operator);
                        invariant.run();
                    });
        }
        throw new AssertionError("the scheduler does not come to rest: " + Scheduler.plan(state()));
    }

    /// For each usable node, the sum of a measure over the groups that it holds or leads.
    LongSummaryStatistics perNode(
            Function<GroupReport, List<NodeId>> holders, ToLongFunction<GroupReport> measure) {
        TreeMap<NodeId, Long> sums = new TreeMap<>();
        groups.forEach(group ->
                holders.apply(group)
                        .forEach(node -> sums.merge(node, measure.applyAsLong(group), Long::sum)));
        return nodes.values().stream()
                .filter(Roster.Sight::isUsable)
                .mapToLong(node -> sums.getOrDefault(node.record().id(), 0L))
                .summaryStatistics();
    }

    private void apply(Operator operator) {
        int place = placeOf(operator.group());
        if (place < 0) {
            return;
        }
        GroupReport group = groups.get(place);
        switch (operator.step()) {
            case Operator.TransferLeader(NodeId target, Operator.Reason reason) -> {
                transfers++;
                if (reason == Operator.Reason.SPREAD) {
                    home.spread();
                }
                assertThat(group.members().voters()).contains(target);
                groups.set(place, with(group, target, group.members()));
            }
            case Operator.ChangeMembers(MemberChange change) ->
                    groups.set(place, with(group, group.leader(), changed(group, change)));
            case Operator.Split(List<ByteSlice> keys) -> keys.forEach(this::splitAt);
            case Operator.PermitMerge(GroupId partner) -> {
                if (placeOf(partner) >= 0) {
                    merge(group, groups.get(placeOf(partner)));
                }
            }
            case Operator.Evict evict -> throw new AssertionError("nothing is stale: " + evict);
        }
    }

    private Membership changed(GroupReport group, MemberChange change) {
        List<NodeId> voters = new ArrayList<>(group.members().voters());
        List<NodeId> learners = new ArrayList<>(group.members().learners());
        for (MemberChange.Part part : change.parts()) {
            switch (part.kind()) {
                case ADD_LEARNER -> {
                    assertThat(group.members().contains(part.node())).isFalse();
                    learners.add(part.node());
                    replicaMoves++;
                }
                case ADD_VOTER -> {
                    assertThat(learners.remove(part.node())).isTrue();
                    voters.add(part.node());
                }
                case REMOVE ->
                        assertThat(voters.remove(part.node()) || learners.remove(part.node()))
                                .isTrue();
            }
        }
        assertThat(voters)
                .hasSizeBetween(
                        3,
                        Math.max(Math.max(3, rules.replicasMax()), group.members().voters().size()))
                .contains(group.leader());
        assertThat(voters.stream().filter(this::isLive).count()).isGreaterThanOrEqualTo(2);
        return new Membership(voters, List.of(), learners, List.of(), false);
    }

    private boolean isLive(NodeId node) {
        return nodes.get(node).isLive();
    }

    private void set(NodeRecord node, Liveness liveness) {
        nodes.put(node.id(), new Roster.Sight(node, liveness, true, Greeting.Stats.EMPTY));
    }

    private static GroupReport with(GroupReport group, GroupId id, KeySpan keys, long load) {
        return new GroupReport(
                id, group.leader(), group.term(), group.members(), keys, load, true, null);
    }

    private static GroupReport with(GroupReport group, NodeId leader, Membership members) {
        return new GroupReport(
                group.id(),
                leader,
                group.term(),
                members,
                group.keys(),
                group.load(),
                true,
                group.mergePartner());
    }
}

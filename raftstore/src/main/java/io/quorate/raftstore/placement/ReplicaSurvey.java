package io.quorate.raftstore.placement;

import io.quorate.common.broadcast.Broadcast;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.event.Events;
import io.quorate.raftstore.api.ClusterMap;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.api.GroupStatus;
import io.quorate.raftstore.api.NodeDirectory;
import io.quorate.raftstore.api.NodeRecord;
import io.quorate.raftstore.api.NodeStatus;
import io.quorate.raftstore.api.PlacementConfig;
import io.quorate.raftstore.health.HealthMonitor;
import io.quorate.raftstore.internal.ClusterHealth.Fault;
import io.quorate.raftstore.internal.CopyProgress;
import io.quorate.raftstore.internal.NodeHealth;
import io.quorate.raftstore.internal.NodeHealth.State;
import io.quorate.raftstore.internal.PlacementRules;
import io.quorate.raftstore.internal.ReplicaSet;
import io.quorate.raftstore.placement.HealthWire.Answer;
import io.quorate.raftstore.placement.HealthWire.Described;
import io.quorate.raftstore.placement.HealthWire.Question;
import io.quorate.raftstore.placement.report.Usage;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Surveys the progress of replicas: whether this node has caught up and, on demand, each member's [NodeHealth].
///
/// Only a leader knows how far a follower lags, so a recovering node asks all others whether it lags in a group that they
/// lead. Once none says so it counts as caught up, until it loses data or is cut off: the brief lags of splits and
/// elections do not make its state flap.
///
/// A leader may be missing, or not know yet that a follower has lost its disk. So the node also checks that it votes in every group
/// in which any other replica counts on it.
final class ReplicaSurvey {
    private static final Logger log = LoggerFactory.getLogger(ReplicaSurvey.class);

    private static final long LAG_TIMEOUT_NANOS = 1_000_000_000L;

    /// Leaves time for the node to ask the leaders.
    private static final long STATE_TIMEOUT_NANOS = 2 * LAG_TIMEOUT_NANOS;

    /// How long groups must look unavailable before they are reported so.
    private static final long UNAVAILABLE_AFTER_NANOS = 3_000_000_000L;

    private static final long RECHECK_NANOS = 200_000_000L;

    /// Counting visits every group, so the gauge is refreshed less often than the rest.
    private static final int ROUNDS_PER_COUNT = 10;

    /// A replica that lost data is destroyed, and for a few seconds neither side sees that it is missing.
    private static final int ROUNDS_AFTER_LOSS = 5;

    private static final int VIOLATIONS_MAX = 5;

    private final Env env;
    private final PlacementLoop.Store store;
    private final HealthMonitor monitor;
    private final NodeDirectory directory;
    private final PlacementConfig config;
    private final Supplier<List<NodeStatus>> nodes;
    private final Supplier<@Nullable Usage> usage;
    private final Supplier<Map<GroupId, String>> unmetRules;
    private final Supplier<@Nullable PlacementRules> rules;
    private final CopyMeter copies;

    /// Counts starts, losses and partitions. The node has caught up while `recovered` equals it.
    private final AtomicLong setbacks = new AtomicLong(1);

    private final AtomicLong recovered = new AtomicLong();
    private volatile int underReplicated;
    private volatile int leaderless;
    private volatile int roundsToWait;
    private volatile boolean wasCutOff;

    // Used only by round(), whose calls do not overlap.
    private long rounds;
    private long lossesSeen;
    private boolean isRebuilding;

    /// @param nodes the members as heartbeats show them
    ReplicaSurvey(
            Env env,
            PlacementLoop.Store store,
            HealthMonitor monitor,
            NodeDirectory directory,
            PlacementConfig config,
            Supplier<List<NodeStatus>> nodes,
            Supplier<@Nullable Usage> usage,
            Supplier<Map<GroupId, String>> unmetRules,
            Supplier<@Nullable PlacementRules> rules,
            CopyMeter copies) {
        this.rules = rules;
        this.copies = copies;
        this.env = env;
        this.store = store;
        this.monitor = monitor;
        this.directory = directory;
        this.config = config;
        this.nodes = nodes;
        this.usage = usage;
        this.unmetRules = unmetRules;
        env.metrics().gauge("quorate_raftstore_under_replicated_groups", () -> underReplicated);
        env.metrics().gauge("quorate_raftstore_unavailable_groups", () -> leaderless);
        env.network().serve(HealthWire.HEALTH, this::answer);
        env.network().serve(HealthWire.REPLICA_SETS, this::describe);
        env.network().serve(HealthWire.LED, (_, groups) -> ledHere(groups));
        env.network().serve(HealthWire.EXPECTED_VOTES, (_, node) -> groupsCountingOn(node));
        env.network().serve(HealthWire.COPIES, (_, _) -> copies.progress());
    }

    /// While a majority answers, unavailable groups are checked again: a healthy group has no leader for a moment during
    /// a transfer or after a split, and this node may be a heartbeat away from seeing its leader as live.
    List<NodeHealth> health() {
        long deadline = env.clock().nanos() + UNAVAILABLE_AFTER_NANOS;
        List<NodeHealth> health = askMembers();
        while (mayBeTransient(health) && env.clock().nanos() - deadline < 0) {
            env.tasks().sleepNanos(RECHECK_NANOS);
            health = askMembers();
        }
        return health;
    }

    /// A node that was asked and did not answer has really failed, and asking again would wait for it again.
    private static boolean mayBeTransient(List<NodeHealth> health) {
        long answering = health.stream().filter(node -> node.state().isAnswering()).count();
        return 2 * answering > health.size()
                && health.stream()
                        .noneMatch(node -> isAsked(node.status()) && !node.state().isAnswering())
                && health.stream()
                        .anyMatch(node -> Objects.requireNonNullElse(node.unavailable(), 0) > 0);
    }

    /// Asks every member whose heartbeats arrive, so that one that has just exited shows at once.
    private List<NodeHealth> askMembers() {
        List<NodeStatus> members = nodes.get();
        Map<NodeId, Described> answers = askForState(members);
        Set<GroupId> uncounted = unavailableGroups(answers);
        Map<NodeId, CopyProgress> progress = askForCopies(answers.keySet());
        List<NodeId> stalled = monitor.view().nodesWith(Fault.STALLED_DISK);
        List<NodeHealth> health = new ArrayList<>();
        for (NodeStatus member : members) {
            Described described = answers.get(member.node().id());
            boolean isStalled = stalled.contains(member.node().id());
            if (described != null) {
                Answer answer = described.answer();
                int count = 0;
                for (GroupId group : answer.leaderless()) {
                    count += uncounted.remove(group) ? 1 : 0;
                }
                health.add(
                        new NodeHealth(
                                member,
                                isStalled ? State.STALLED : answer.state(),
                                answer.underReplicated(),
                                count,
                                answer.use(),
                                answer.host(),
                                described.led(),
                                described.unmetRules(),
                                progress.get(member.node().id())));
            } else {
                State ifAsked = isStalled ? State.STALLED : State.UNREACHABLE;
                health.add(
                        new NodeHealth(
                                member,
                                isAsked(member) ? ifAsked : NodeHealth.of(member).state(),
                                null,
                                null,
                                null,
                                null,
                                null,
                                List.of(),
                                progress.get(member.node().id())));
            }
        }
        return health;
    }

    private Map<NodeId, Described> askForState(List<NodeStatus> members) {
        Question question = new Question(true);
        return new Broadcast<>(
                        env,
                        HealthWire.REPLICA_SETS,
                        STATE_TIMEOUT_NANOS,
                        own -> describe(env.node(), own))
                .ask(askedAmong(members), question);
    }

    /// Only the coordinator of placement has any to report.
    private Map<NodeId, CopyProgress> askForCopies(Set<NodeId> answering) {
        Map<NodeId, CopyProgress> progress = new TreeMap<>();
        new Broadcast<>(env, HealthWire.COPIES, LAG_TIMEOUT_NANOS, _ -> copies.progress())
                .ask(answering, true)
                .values()
                .forEach(all -> all.forEach(each -> progress.put(each.node(), each)));
        return progress;
    }

    /// A replica that is starting or cut off knows no leader although there is one, so the other nodes are asked.
    private Set<GroupId> unavailableGroups(Map<NodeId, Described> answers) {
        Set<GroupId> groups = new TreeSet<>();
        answers.values().forEach(each -> groups.addAll(each.answer().leaderless()));
        if (!groups.isEmpty()) {
            List<GroupId> doubted = List.copyOf(groups);
            new Broadcast<>(env, HealthWire.LED, LAG_TIMEOUT_NANOS, this::ledHere)
                    .ask(answers.keySet(), doubted)
                    .forEach((_, led) -> led.forEach(groups::remove));
        }
        return groups;
    }

    private List<GroupId> ledHere(List<GroupId> groups) {
        Set<NodeId> live = liveNodes();
        return groups.stream()
                .filter(id -> {
                    LocalGroup group = store.group(id);
                    return group != null
                            && group.status().leading()
                            && isAvailable(group.status(), live);
                })
                .toList();
    }

    private List<GroupId> findLeaderless() {
        Set<NodeId> live = liveNodes();
        List<GroupId> groups = new ArrayList<>();
        for (LocalGroup group : store.groups()) {
            GroupStatus status = group.status();
            if (status.voters().contains(env.node()) && !isAvailable(status, live)) {
                groups.add(group.id());
            }
        }
        leaderless = groups.size();
        return groups;
    }

    /// An idle group sends nothing, so it may still name a leader that has lost its majority.
    private static boolean isAvailable(GroupStatus status, Set<NodeId> live) {
        NodeId leader = status.leader();
        return leader != null && live.contains(leader) && hasMajority(status.voters(), live);
    }

    private static boolean hasMajority(List<NodeId> voters, Set<NodeId> live) {
        return 2 * voters.stream().filter(live::contains).count() > voters.size();
    }

    private Set<NodeId> liveNodes() {
        return nodes.get().stream()
                .filter(member -> member.liveness() == NodeStatus.Liveness.LIVE)
                .map(member -> member.node().id())
                .collect(Collectors.toSet());
    }

    /// See [io.quorate.raftstore.RaftStore#isCatchingUp].
    boolean isCatchingUp() {
        if (!wasCutOff && recovered.get() == setbacks.get()) {
            return false;
        }
        Set<NodeId> live = liveNodes();
        return roundsToWait > 0
                || !lagsNowhere(replica ->
                        replica.voters().isEmpty() || hasMajority(replica.voters(), live));
    }

    void round() {
        noteLosses();
        boolean isCutOff = !seesMajority(nodes.get());
        if (wasCutOff && !isCutOff) {
            setbacks.incrementAndGet();
        }
        wasCutOff = isCutOff;
        if (hasCaughtUp() && isRebuilding) {
            isRebuilding = false;
            log.warn("all replicas are rebuilt, the node has caught up");
            Events.info(env, "storage", "all replicas are rebuilt");
        }
        if (++rounds % ROUNDS_PER_COUNT == 0) {
            countUnderReplicated(store.progress());
            findLeaderless();
        }
    }

    private void noteLosses() {
        long losses = store.forgetfulReplicas();
        if (losses == lossesSeen) {
            roundsToWait = Math.max(0, roundsToWait - 1);
            return;
        }
        lossesSeen = losses;
        roundsToWait = ROUNDS_AFTER_LOSS;
        setbacks.incrementAndGet();
        if (!isRebuilding) {
            isRebuilding = true;
            log.warn(
                    "the data directory is an older copy or lost synced writes; replicas are rebuilt from the other nodes");
            Events.warning(
                    env,
                    "storage",
                    "the data directory is an older copy or lost synced writes; its replicas are being rebuilt");
        }
    }

    private Answer answer(NodeId caller, Question question) {
        return describe(caller, question).answer();
    }

    private Described describe(NodeId caller, Question question) {
        State state = store.serving();
        // A stall is told by heartbeats: a caller of 0.3.0 does not know that state.
        if (state == State.LIVE
                && question.wantsState()
                && (monitor.isDiskStalled() || !hasCaughtUp())) {
            state = State.RECOVERING;
        }
        List<ReplicaProgress> replicas = store.progress();
        List<NodeId> active = directory.map().nodesIn(NodeRecord.State.ACTIVE);
        WantedVoters wanted = wantedAmong(active.size());
        NodeRecord asking = directory.map().nodes().get(caller);
        Predicate<ReplicaProgress> needsCaller =
                replica ->
                        replica.voters().contains(caller)
                                || (active.contains(caller)
                                        && wanted.of(replica.keys()) == active.size()
                                        && wanted.admits(replica.keys(), asking));
        boolean callerLags =
                replicas.stream()
                        .filter(replica ->
                                replica.isLeading() && !replica.upToDate().contains(caller))
                        .anyMatch(needsCaller);
        Usage own = usage.get();
        NodeHealth.Use use =
                own == null ? new NodeHealth.Use(0, 0) : new NodeHealth.Use(own.cpu(), own.disk());
        return new Described(
                ledSets(replicas),
                question.wantsState() ? describeUnmetRules() : List.of(),
                new Answer(
                        state,
                        countUnderReplicated(replicas),
                        callerLags,
                        use,
                        findLeaderless(),
                        store.host()));
    }

    /// Counts the groups with each violation, and lists the first few violations.
    private List<String> describeUnmetRules() {
        Map<String, Integer> counts = new TreeMap<>();
        unmetRules.get().values().forEach(violation -> counts.merge(violation, 1, Integer::sum));
        return counts.entrySet().stream()
                .limit(VIOLATIONS_MAX)
                .map(each ->
                        "a placement rule is not met in %d of the regions that node %d leads: each %s"
                                .formatted(each.getValue(), env.node().value(), each.getKey()))
                .toList();
    }

    private static List<ReplicaSet> ledSets(List<ReplicaProgress> replicas) {
        Map<ReplicaSet, Integer> counts = new LinkedHashMap<>();
        for (ReplicaProgress replica : replicas) {
            if (replica.isLeading()) {
                counts.merge(
                        new ReplicaSet(
                                replica.voters().stream().sorted().toList(),
                                replica.upToDate().stream().sorted().toList(),
                                1),
                        1,
                        Integer::sum);
            }
        }
        List<ReplicaSet> sets = new ArrayList<>();
        counts.forEach(
                (one, groups) -> sets.add(new ReplicaSet(one.voters(), one.upToDate(), groups)));
        return sets;
    }

    /// The number of nodes that the cluster should have. A decommission leaves enough, but a recovery removes all and starts
    /// with one of a higher id. Removed nodes after that one may never have started.
    static int intendedSize(ClusterMap map) {
        long former = map.nodes().keySet().stream().takeWhile(map::isRemoved).count();
        return Math.max(map.nodesIn(NodeRecord.State.ACTIVE).size(), (int) former);
    }

    /// @param size limits the default number of replicas. Only active nodes count for a rule that asks for more
    private WantedVoters wantedAmong(int size) {
        int active = directory.map().nodesIn(NodeRecord.State.ACTIVE).size();
        return new WantedVoters(rules.get(), Math.min(config.replicas(), size), active);
    }

    /// Counts the groups that are led here and in which a voter is missing or behind.
    private int countUnderReplicated(List<ReplicaProgress> replicas) {
        WantedVoters wanted = wantedAmong(intendedSize(directory.map()));
        int count = 0;
        for (ReplicaProgress replica : replicas) {
            if (replica.isLeading()
                    && replica.upToDate().size()
                            < Math.max(wanted.of(replica.keys()), replica.voters().size())) {
                count++;
            }
        }
        underReplicated = count;
        return count;
    }

    private boolean hasCaughtUp() {
        long setback = setbacks.get();
        if (recovered.get() < setback && roundsToWait == 0 && lagsNowhere(_ -> true)) {
            recovered.accumulateAndGet(setback, Math::max);
        }
        return recovered.get() == setbacks.get();
    }

    /// @param counts selects the local replicas that must not be behind
    private boolean lagsNowhere(Predicate<ReplicaProgress> counts) {
        List<NodeStatus> members = nodes.get();
        List<ReplicaProgress> replicas = store.progress();
        if (!seesMajority(members)
                || replicas.stream().filter(counts).anyMatch(ReplicaProgress::isBehind)) {
            return false;
        }
        Map<NodeId, Answer> answers = ask(members, new Question(false), LAG_TIMEOUT_NANOS);
        return answers.size() == members.stream().filter(ReplicaSurvey::isAsked).count()
                && answers.values().stream().noneMatch(Answer::callerLags)
                && votesWhereExpected(members);
    }

    private boolean votesWhereExpected(List<NodeStatus> members) {
        List<NodeId> asked =
                members.stream()
                        .filter(ReplicaSurvey::isAsked)
                        .map(NodeStatus::node)
                        .map(NodeRecord::id)
                        .filter(id -> !id.equals(env.node()))
                        .toList();
        Map<NodeId, List<GroupId>> expected =
                new Broadcast<>(env, HealthWire.EXPECTED_VOTES, LAG_TIMEOUT_NANOS)
                        .ask(asked, env.node());
        return expected.size() == asked.size()
                && expected.values().stream().flatMap(List::stream).allMatch(this::votesIn);
    }

    private boolean votesIn(GroupId id) {
        LocalGroup group = store.group(id);
        return group != null && group.status().voters().contains(env.node());
    }

    /// The groups that list the node as a voter, and those that lack a voter and may have one there, because a node that lost a replica is removed from its group.
    private List<GroupId> groupsCountingOn(NodeId node) {
        WantedVoters wanted = wantedAmong(directory.map().nodesIn(NodeRecord.State.ACTIVE).size());
        NodeRecord record = directory.map().nodes().get(node);
        List<GroupId> groups = new ArrayList<>();
        for (LocalGroup group : store.groups()) {
            List<NodeId> voters = group.status().voters();
            boolean lacksNode =
                    voters.size() < wanted.of(group.keys()) && wanted.admits(group.keys(), record);
            if (voters.contains(env.node()) && (voters.contains(node) || lacksNode)) {
                groups.add(group.id());
            }
        }
        return groups;
    }

    private static boolean seesMajority(List<NodeStatus> members) {
        return 2
                        * members.stream()
                                .filter(member -> member.liveness() == NodeStatus.Liveness.LIVE)
                                .count()
                > members.size();
    }

    private static boolean isAsked(NodeStatus member) {
        return member.liveness() == NodeStatus.Liveness.LIVE;
    }

    /// Calls the members in parallel.
    private Map<NodeId, Answer> ask(
            List<NodeStatus> members, Question question, long timeoutNanos) {
        return new Broadcast<>(env, HealthWire.HEALTH, timeoutNanos, own -> answer(env.node(), own))
                .ask(askedAmong(members), question);
    }

    private static List<NodeId> askedAmong(List<NodeStatus> members) {
        return members.stream()
                .filter(ReplicaSurvey::isAsked)
                .map(member -> member.node().id())
                .toList();
    }
}

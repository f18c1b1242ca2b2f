package io.quorate.raftstore.placement;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.internal.Periodic;
import io.quorate.common.internal.Periodic.Option;
import io.quorate.raftstore.api.ClusterMap;
import io.quorate.raftstore.api.GroupFeed;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.api.GroupStatus;
import io.quorate.raftstore.api.MemberChange;
import io.quorate.raftstore.api.Membership;
import io.quorate.raftstore.api.NodeDirectory;
import io.quorate.raftstore.api.NodeRecord;
import io.quorate.raftstore.api.NodeStatus;
import io.quorate.raftstore.api.PlacementConfig;
import io.quorate.raftstore.api.ProposeResult;
import io.quorate.raftstore.health.HealthMonitor;
import io.quorate.raftstore.health.Heartbeats;
import io.quorate.raftstore.internal.CacheMisses;
import io.quorate.raftstore.internal.ClusterHealth.Fault;
import io.quorate.raftstore.internal.NodeHealth;
import io.quorate.raftstore.internal.PlacementRule;
import io.quorate.raftstore.internal.PlacementRules;
import io.quorate.raftstore.internal.RegionPlacement;
import io.quorate.raftstore.placement.report.Greeting;
import io.quorate.raftstore.placement.report.GroupReport;
import io.quorate.raftstore.placement.report.Roster;
import io.quorate.raftstore.placement.report.StoreReport;
import io.quorate.raftstore.placement.report.Usage;
import io.quorate.raftstore.placement.report.UsageMeter;
import io.quorate.raftstore.placement.scheduler.Operator;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A store's part in placement: it reports its groups and carries out operators. It also hands over leadership by
/// itself: while its disk is full or it is worse off than others, and before it stops.
///
/// Each round sends the [Heartbeats], and then starts the work that reads what they have told: the comparison of clocks, the
/// [ReplicaSurvey] and the scheduler. These may wait for other nodes without delaying a heartbeat.
public final class PlacementLoop {
    private static final Logger log = LoggerFactory.getLogger(PlacementLoop.class);
    private static final long NANOS_PER_MILLI = 1_000_000L;

    /// A group with less than one in so many of a node's operations is moved whole, and need not be split.
    private static final int SPLIT_SHARE = 4;

    /// A report has about so many sampled keys, divided among the groups by their load.
    private static final int SAMPLES_PER_REPORT = 1_024;

    /// A node that is worse off tries the next voter after so many rounds, since the best one may lag.
    private static final int ROUNDS_PER_REFUGE = 3;

    private static final long AMPLE_BYTES_MIN = 8L << 30;
    private static final long SPARE_BYTES_MIN = 1L << 30;
    private static final long RESIGN_POLL_NANOS = 20 * NANOS_PER_MILLI;

    private final Env env;
    private final Store store;
    private final RegionPlacement regions;
    private final Supplier<ClusterMap> cluster;
    private final Heartbeats heartbeats;
    private final ReplicaSurvey survey;
    private final LoadMeter meter = new LoadMeter();
    private final GroupCensus census = new GroupCensus();
    private final GroupFeed.Reader changedGroups;
    private final GroupFeed.Reader requestedGroups;

    private final UsageMeter usageMeter = new UsageMeter();
    private final Pins pins;
    private final LongAdder changes;
    private final LongAdder transfers;
    private final Periodic loop;
    private volatile Greeting.Stats stats = Greeting.Stats.EMPTY;
    private volatile boolean isStopping;

    /// The calls of [#resign] that are running, and pace the hand-over of this node's groups.
    private final AtomicInteger resignations = new AtomicInteger();

    /// Also before it may be told in heartbeats. Null before the first round.
    private volatile @Nullable Usage usage;

    /// For how many rounds this node has led groups although it is worse off. Owned by the thread of [#look].
    private int evacuationRounds;

    /// The store that the loop runs on. For any thread.
    public interface Store {
        List<? extends LocalGroup> groups();

        @Nullable LocalGroup group(GroupId id);

        /// As [io.quorate.raftstore.RaftStore#changes].
        GroupFeed changes();

        /// As [io.quorate.raftstore.RaftStore#requests].
        GroupFeed requests();

        boolean isDiskFull();

        boolean isReserveExhausted();

        /// Of every replica. Waits for the loops; a loop that does not answer counts as one replica that is behind.
        List<ReplicaProgress> progress();

        /// As [io.quorate.raftstore.RaftStore#forgetfulReplicas].
        long forgetfulReplicas();

        /// As [io.quorate.raftstore.RaftStore#reportServing].
        NodeHealth.State serving();

        /// As [io.quorate.raftstore.RaftStore#reportHost].
        NodeHealth.@Nullable Host host();

        /// For how long an applier has been busy so far, on average.
        long applyNanos();

        /// As [io.quorate.raftstore.RaftStore#reportStatements].
        long statements();

        /// As [io.quorate.raftstore.RaftStore#limitSnapshots].
        long snapshotBytesPerSecond();
    }

    /// Starts the loop. The parameters are those of [io.quorate.raftstore.RaftStore#place].
    public PlacementLoop(
            Env env,
            Store store,
            HealthMonitor monitor,
            NodeDirectory directory,
            PlacementConfig config,
            RegionPlacement regions,
            Consumer<NodeId> drained) {
        this.env = env;
        this.store = store;
        this.regions = regions;
        cluster = directory::map;
        pins = new Pins(env, store::group);
        changedGroups = store.changes().reader();
        requestedGroups = store.requests().reader();
        heartbeats =
                monitor.join(
                        directory,
                        config,
                        () ->
                                stats.asOfNow(
                                        !store.isDiskFull(),
                                        store.isReserveExhausted(),
                                        isStopping));
        CopyMeter copies = new CopyMeter(env, store::snapshotBytesPerSecond);
        survey =
                new ReplicaSurvey(
                        env,
                        store,
                        monitor,
                        directory,
                        config,
                        this::nodes,
                        () -> usage,
                        this::unmetZoneRules,
                        regions::rules,
                        copies);
        changes = env.metrics().counter("quorate_raftstore_placement_changes_total");
        transfers = env.metrics().counter("quorate_raftstore_placement_transfers_total");
        env.metrics().gauge("quorate_raftstore_voting_replicas_count", this::countVoting);
        env.metrics().gauge("quorate_raftstore_cpu_percent", this::cpuPercent);
        env.metrics().gauge("quorate_raftstore_misplaced_groups", () -> unmetRules().size());
        env.network().serve(PlacementWire.REPORT, (_, _) -> report());
        env.network()
                .serve(
                        PlacementWire.OPERATORS,
                        (_, operators) -> {
                            operators.forEach(this::execute);
                            return true;
                        });
        Coordinator coordinator = new Coordinator(env, config, regions, copies, drained);
        loop =
                new Periodic(env, "placement", Option.STARTS_AT_ONCE)
                        .followedBy("clocks", monitor::compareClocks)
                        .followedBy("replica-survey", survey::round)
                        .followedBy("scheduler", () -> coordinate(coordinator, directory.map()))
                        .start(config.lookMillis() * NANOS_PER_MILLI, () -> look(directory.map()));
    }

    public void stop() {
        loop.stop();
    }

    /// The members of the cluster as this store sees them.
    public List<NodeStatus> nodes() {
        return heartbeats.roster().nodes().values().stream()
                .map(node ->
                        new NodeStatus(
                                node.record(),
                                node.liveness(),
                                node.stats().replicas(),
                                node.stats().leaders(),
                                node.stats().load(),
                                node.stats().votesInOracle()))
                .toList();
    }

    /// As [io.quorate.raftstore.RaftStore#unmetRules].
    public Map<GroupId, String> unmetRules() {
        return unmetRules(rule -> rule.isConfined() || rule.replicas() > 0);
    }

    /// Returns the unmet rules that are listed as a node's problems. A group that only lacks replicas counts as under-replicated
    /// instead, unless the cluster has too few nodes, as after a recovery.
    private Map<GroupId, String> unmetZoneRules() {
        return unmetRules(PlacementRule::isConfined);
    }

    private Map<GroupId, String> unmetRules(Predicate<PlacementRule> counts) {
        PlacementRules rules = regions.rules();
        if (rules == null || rules.distinct().stream().noneMatch(counts)) {
            return Map.of();
        }
        ClusterMap map = cluster.get();
        Map<NodeId, NodeStatus.Liveness> liveness = NodeStatus.livenessOf(nodes());
        Map<GroupId, String> unmet = new LinkedHashMap<>();
        for (LocalGroup group : store.groups()) {
            GroupStatus status = group.status();
            String violation =
                    status.leading()
                            ? rules.violationBy(
                                    group.keys(), status.voters(), map, liveness, counts)
                            : null;
            if (violation != null) {
                unmet.put(group.id(), violation);
            }
        }
        return unmet;
    }

    private int cpuPercent() {
        Usage last = usage;
        return last == null ? 0 : last.cpu();
    }

    /// As [io.quorate.raftstore.RaftStore#health].
    public List<NodeHealth> health() {
        return survey.health();
    }

    /// As [io.quorate.raftstore.RaftStore#isCatchingUp].
    public boolean isCatchingUp() {
        return survey.isCatchingUp();
    }

    /// Tells the other stores of this one's state now, and not with the next heartbeat.
    public void announce() {
        heartbeats.announce();
    }

    /// See [io.quorate.raftstore.RaftStore#takesSpareReplicas].
    public boolean takesSpareReplicas(NodeId node) {
        Roster.Sight sight = heartbeats.roster().sightOf(node);
        return sight.isUsable() && sight.handicap() == null && sight.stats().hasSpareRoom();
    }

    /// False if a majority of the group's voters cannot be had without one whose disk is full.
    public boolean majorityHasRoom(GroupId id) {
        return majorityCanStore(id, Greeting.Stats::hasRoom);
    }

    /// The same for writes that may use the disks' reserves.
    public boolean majorityHasReserve(GroupId id) {
        return majorityCanStore(id, each -> !each.isExhausted());
    }

    private boolean majorityCanStore(GroupId id, Predicate<Greeting.Stats> hasRoom) {
        LocalGroup group = heartbeats.knowsFullDisk() ? store.group(id) : null;
        return group == null
                || heartbeats.roster().majorityHasRoom(group.status().voters(), hasRoom);
    }

    /// As [io.quorate.raftstore.RaftStore#wouldSpread].
    public boolean wouldSpread(GroupId id) {
        Greeting.Stats own = stats;
        Usage here = own.usage();
        return here != null
                && here.isShort()
                && SPLIT_SHARE * meter.loadOf(id) >= own.load()
                && !pins.own().contains(id)
                && heartbeats.roster().hasCapacityBeside(here);
    }

    /// As [io.quorate.raftstore.RaftStore#resign].
    public void resign(long timeoutNanos) {
        resignations.incrementAndGet();
        try {
            isStopping = true;
            heartbeats.announce();
            handOverAll(timeoutNanos);
        } finally {
            resignations.decrementAndGet();
        }
    }

    private void handOverAll(long timeoutNanos) {
        long deadline = env.clock().nanos() + timeoutNanos;
        Resignation resignation = new Resignation(env.node());
        int left = resignation.poll(store.groups(), heartbeats.roster());
        if (left > 0) {
            log.info("node stops, leadership handed over groups={}", left);
        }
        while (left > 0 && env.clock().nanos() - deadline < 0) {
            env.tasks().sleepNanos(RESIGN_POLL_NANOS);
            left = resignation.poll(store.groups(), heartbeats.roster());
        }
        if (left > 0) {
            log.warn("leadership not handed over in time groups={}", left);
        }
    }

    /// As [io.quorate.raftstore.RaftStore#resume].
    public void resume() {
        isStopping = false;
        heartbeats.announce();
    }

    /// The oracle's leader coordinates; for a fixed list of nodes, which may have no oracle, the first live one does.
    private void coordinate(Coordinator coordinator, ClusterMap map) {
        Roster roster = heartbeats.roster();
        LocalGroup oracle = store.group(GroupId.ORACLE);
        boolean isCoordinator =
                map.isReplicated()
                        ? oracle != null && oracle.status().leading()
                        : roster.nodes().headMap(env.node()).values().stream()
                                .noneMatch(Roster.Sight::isLive);
        if (isCoordinator) {
            coordinator.round(roster);
        } else {
            coordinator.rest();
        }
    }

    private void look(ClusterMap map) {
        stats = count();
        heartbeats.round(isInPreferredZone(map));
        Roster roster = heartbeats.roster();
        Usage here = stats.usage();
        regions.report(
                new RegionPlacement.Leading(
                        here != null && here.isShort() && roster.hasProcessorsBeside(here),
                        Set.copyOf(pins.own())));
        Fault handicap = stats.leaders() == 0 ? null : roster.sightOf(env.node()).handicap();
        evacuationRounds = handicap == null ? 0 : evacuationRounds + 1;
        if (store.isDiskFull()) {
            heirs(roster)
                    .forEach((group, heir) -> {
                        log.info(
                                "disk full, leadership handed over group={} to={}",
                                group.id(),
                                heir);
                        group.handOver(heir);
                    });
        } else if (isStopping) {
            // A drained node still votes, and may win an election.
            if (resignations.get() == 0) {
                heirs(roster).forEach(LocalGroup::handOver);
            }
        } else if (handicap != null) {
            evacuate(roster, handicap);
        }
    }

    private boolean isInPreferredZone(ClusterMap map) {
        NodeRecord self = map.nodes().get(env.node());
        if (self == null || self.zone().isEmpty()) {
            return false;
        }
        PlacementRules rules = regions.rules();
        return rules != null
                && rules.distinct().stream().anyMatch(rule -> rule.prefers(self.zone()));
    }

    /// Offers all leaders, pinned ones too, to voters that are better off. The scheduler is not asked: it may not reach this
    /// node. Groups with the same voters, such as those of a slice, stay together.
    private void evacuate(Roster roster, Fault handicap) {
        String reason = "this node is worse off because of its " + handicap.label();
        int attempt = (evacuationRounds - 1) / ROUNDS_PER_REFUGE;
        for (LocalGroup group : store.groups()) {
            GroupStatus status = group.status();
            NodeId refuge =
                    status.leading() ? roster.refuge(status.members(), env.node(), attempt) : null;
            if (refuge != null) {
                group.offerTo(refuge, reason);
            }
        }
    }

    private Greeting.Stats count() {
        boolean isReportChanged = false;
        Collection<GroupId> changed = changedGroups.take();
        for (GroupId id : changed) {
            LocalGroup group = store.group(id);
            isReportChanged |= census.update(id, group);
            meter.watch(id, group);
        }
        pins.update(changed);
        isReportChanged |= pins.maintain();
        for (GroupId id : requestedGroups.take()) {
            if (!meter.isWatched(id)) {
                meter.watch(id, store.group(id));
            }
        }
        long nowNanos = env.clock().nanos();
        isReportChanged |= meter.sample(nowNanos);
        LocalGroup oracle = store.group(GroupId.ORACLE);
        boolean votesInOracle = oracle != null && oracle.status().voters().contains(env.node());
        long freeBytes = env.disk().freeBytes();
        usage =
                usageMeter.add(
                        new UsageMeter.Reading(
                                nowNanos,
                                env.resourceUse(),
                                store.applyNanos(),
                                1_000 * CacheMisses.waitedMicros(env).sum(),
                                env.tasks().loopCpuNanos(),
                                store.statements(),
                                meter.total()),
                        freeBytes >= AMPLE_BYTES_MIN,
                        pins.own().stream().mapToLong(meter::loadOf).sum());
        return new Greeting.Stats(
                census.replicas(),
                census.leaders(),
                meter.total(),
                votesInOracle,
                !store.isDiskFull(),
                freeBytes >= SPARE_BYTES_MIN,
                false,
                isReportChanged ? nowNanos : stats.reportStamp(),
                usage,
                store.isReserveExhausted());
    }

    /// The groups that are led here and can be led elsewhere. Those with the same voters stay together.
    private Map<LocalGroup, NodeId> heirs(Roster roster) {
        Map<LocalGroup, NodeId> heirs = new LinkedHashMap<>();
        for (LocalGroup group : store.groups()) {
            GroupStatus status = group.status();
            NodeId heir = status.leading() ? roster.heir(status.members(), env.node(), 0) : null;
            if (heir != null) {
                heirs.put(group, heir);
            }
        }
        return heirs;
    }

    private StoreReport report() {
        List<GroupReport> led = new ArrayList<>();
        List<GroupId> followed = new ArrayList<>();
        List<LocalGroup> ledGroups = new ArrayList<>();
        Set<Membership> memberships = new HashSet<>();
        for (LocalGroup group : store.groups()) {
            GroupStatus status = group.status();
            GroupId id = group.id();
            if (status.leading()) {
                ledGroups.add(group);
                led.add(
                        new GroupReport(
                                id,
                                env.node(),
                                status.term(),
                                status.members(),
                                group.keys(),
                                meter.loadOf(id),
                                meter.isSettled(id),
                                group.mergePartner()));
            } else if (!status.members().isEmpty()) {
                followed.add(id);
            }
            memberships.add(status.members());
        }
        pins.update(Stream.concat(led.stream().map(GroupReport::id), followed.stream()).toList());
        List<NodeId> peers =
                memberships.stream()
                        .flatMap(members -> members.all().stream())
                        .distinct()
                        .sorted()
                        .toList();
        return new StoreReport(env.node(), led, followed, pins.report(), peers, sizesOf(ledGroups));
    }

    private StoreReport.Sizes sizesOf(List<LocalGroup> led) {
        long diskBytes = env.disk().totalBytes();
        return new StoreReport.Sizes(
                diskBytes == Long.MAX_VALUE ? 0 : diskBytes,
                led.stream().map(this::measure).toList());
    }

    private StoreReport.Measure measure(LocalGroup group) {
        long load = meter.loadOf(group.id());
        List<ByteSlice> all = load == 0 ? List.of() : regions.regions().sampledKeys(group.id());
        long share = Math.ceilDiv(SAMPLES_PER_REPORT * load, Math.max(1, stats.load()));
        int count = (int) Math.min(all.size(), share);
        List<ByteSlice> chosen = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            chosen.add(all.get(i * all.size() / count));
        }
        return new StoreReport.Measure(group.bytes(), meter.meanLoadOf(group.id()), chosen);
    }

    /// Does not wait: the outcome shows in a later report.
    private void execute(Operator operator) {
        LocalGroup group = store.group(operator.group());
        if (group == null) {
            return;
        }
        GroupStatus status = group.status();
        if (!status.leading()
                || status.term() != operator.term()
                || !status.members().equals(operator.members())) {
            return;
        }
        switch (operator.step()) {
            case Operator.ChangeMembers(MemberChange change) ->
                    group.changeMembers(operator.term(), change)
                            .whenDone(outcome -> {
                                if (outcome instanceof ProposeResult.Applied) {
                                    changes.increment();
                                    log.info(
                                            "members changed group={} change={}",
                                            group.id(),
                                            change);
                                }
                            });
            case Operator.TransferLeader(NodeId target, Operator.Reason reason) -> {
                transfers.increment();
                group.offerTo(target, reason.text);
            }
            case Operator.Evict(NodeId node) -> group.evict(node);
            case Operator.Split(List<ByteSlice> keys) ->
                    env.tasks()
                            .start(
                                    "placement-split",
                                    () -> regions.regions().split(group.id(), keys));
            case Operator.PermitMerge(GroupId partner) ->
                    regions.regions().permitMerge(group.id(), partner);
        }
    }

    private long countVoting() {
        return store.groups().stream()
                .filter(group -> group.status().voters().contains(env.node()))
                .count();
    }
}

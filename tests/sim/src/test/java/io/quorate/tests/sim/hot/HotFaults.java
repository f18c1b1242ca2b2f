package io.quorate.tests.sim.hot;

import io.quorate.common.codec.VersionRange;
import io.quorate.common.env.Disk.DiskFile;
import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.api.GroupStatus;
import io.quorate.raftstore.api.RaftGroup;
import io.quorate.raftstore.raft.message.Message;
import io.quorate.raftstore.wire.GroupMessages;
import io.quorate.raftstore.wire.RaftBatch;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionLocation;
import io.quorate.region.codec.CommitNotice;
import io.quorate.sim.DiskSpeed;
import io.quorate.sim.LinkQuality;
import io.quorate.sim.SimDisk;
import io.quorate.sim.SimMachine;
import io.quorate.sim.SimRandom;
import io.quorate.sim.SimWorld;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.hot.Attempt.Role;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Aims faults at the regions that have entries under way.
///
/// A *planned* change, such as a split or a transfer, must fail no transaction. An *outage* may
/// cost a leader its term. Most outages first cut some groups off from their followers, so that
/// their pending commits pile up and are then lost, while those of the other groups survive.
///
/// The thread that runs the world calls all methods.
final class HotFaults {
    enum Planned {
        SPLIT,
        MERGE,
        TRANSFER,
        CANCEL,
        SLOW_DISK,
        /// Single groups are cut off, too briefly for an election.
        STALL
    }

    enum Outage {
        KILL,
        /// A kill after a few transactions have been lined up on an idle leader.
        STAGED_KILL,
        POWER_LOSS,
        POWER_LOSS_EVERYWHERE,
        ISOLATION,
        PAUSE,
        BAD_NETWORK,
        FULL_DISK,
        /// The safe point passes the running transactions.
        EXPIRY;

        boolean losesSlots() {
            return this == FULL_DISK || this == EXPIRY;
        }
    }

    /// What the faults need of the clients.
    interface Clients {
        /// Lets the clients begin this many more transactions. Otherwise they rest, since simulated
        /// time is cheap and transactions are not.
        void allow(int transactions);

        /// Lets the clients begin no more transactions.
        void rest();

        /// Starts one transaction in a session of its own.
        void startOne(NodeId gateway, Role role);

        /// The number of transactions that have committed so far.
        int commits();

        /// Whether a replication slot is in use.
        boolean readFeed();

        /// Cancels the statement of a random client.
        void cancelOne();

        /// Starts a statement in a session of its own.
        void administer(String statement);
    }

    /// All outages, and more often those after which a successor outlives its predecessor.
    static final List<Outage> ALL_OUTAGES =
            Stream.concat(
                            Stream.of(Outage.values()),
                            Stream.of(
                                    Outage.KILL,
                                    Outage.STAGED_KILL,
                                    Outage.STAGED_KILL,
                                    Outage.ISOLATION,
                                    Outage.ISOLATION))
                    .toList();

    /// Enough to fill the rows' queues, and to keep them filled while a fault begins.
    private static final int TRANSACTIONS_PER_FAULT = 24;

    private static final long DISK_BYTES = 8 << 20;
    private static final String FILLER = "filler";
    private static final Duration ELECTION_MAX = Duration.ofSeconds(6);

    private final SimWorld world;
    private final Cluster cluster;
    private final Clients clients;
    private final List<String> tables;
    private final SimRandom random;
    private final DiskSpeed diskSpeed;
    private final double lostNoticeShare;
    private final List<String> log = new ArrayList<>();

    /// The groups whose messages from [#cutNode] are lost.
    private final Set<GroupId> cutGroups = new TreeSet<>();

    /// The groups of which the next to send entries from [#cutNode] is cut off.
    private List<GroupId> cuttable = List.of();

    private NodeId cutNode = Cluster.NODES.getFirst();
    private boolean allowsMerges;
    private boolean hadOutage;
    private int hits;

    /// The leading replica of a region.
    private record Leader(NodeId node, RaftGroup group, KeyRange range) {
        boolean hasEntriesUnderWay() {
            GroupStatus status = group.status();
            return status.lastIndex() > status.commitIndex();
        }
    }

    HotFaults(SimWorld world, Cluster cluster, List<String> tables, Clients clients) {
        this.world = world;
        this.cluster = cluster;
        this.tables = tables;
        this.clients = clients;
        random = world.random("hot faults");
        long syncNanos = random.between(1_000_000, 8_000_000);
        diskSpeed = new DiskSpeed(syncNanos / 2, syncNanos, DiskSpeed.FAST.yieldProbability());
        lostNoticeShare = random.chance(0.3) ? 0.2 : 0;
        if (random.chance(0.2)) {
            cluster.limitUncommittedBytes(random.between(300, 3_000));
        }
        if (random.chance(0.7)) {
            world.network().resetConnectionsOfDeadProcesses();
        }
        cluster.mergeBy(_ -> (_, _, _) -> mayMerge());
        world.network().filterMessages(this::pass);
        Cluster.NODES.forEach(node -> world.machine(node).disk().limitBytes(DISK_BYTES));
    }

    boolean hadOutage() {
        return hadOutage;
    }

    /// The number of faults that began while a region had entries under way.
    int hits() {
        return hits;
    }

    /// The node that leads most regions.
    NodeId leadingNode() {
        List<NodeId> nodes = leaders().stream().map(Leader::node).toList();
        return Collections.max(
                Cluster.NODES, Comparator.comparingInt(node -> Collections.frequency(nodes, node)));
    }

    /// Moves all leaders to one node, or each to a random one.
    void placeLeaders(boolean together) {
        NodeId home = together ? leadingNode() : null;
        for (Leader leader : leaders()) {
            NodeId target = home == null ? oneOf(Cluster.NODES) : home;
            if (!target.equals(leader.node())) {
                leader.group().transferLeadership(target);
            }
        }
        runMillis(50, 50);
    }

    /// Makes some planned changes.
    void change() {
        for (int left = 1 + random.nextInt(3); left > 0; left--) {
            change(oneOf(List.of(Planned.values())), aim());
            runMillis(0, 20);
        }
    }

    /// Causes an outage, in some rounds during a planned change. Only [#repair] ends all of it.
    void causeOutage(List<Outage> outages) {
        hadOutage = true;
        if (random.chance(0.3)) {
            change(oneOf(List.of(Planned.values())), aim());
            runMillis(0, 10);
        }
        Outage outage = oneOf(outages);
        if (clients.readFeed() && outage.losesSlots()) {
            outage = oneOf(List.of(Outage.KILL, Outage.ISOLATION));
        }
        switch (outage) {
            case KILL, STAGED_KILL -> depose(outage, SimMachine::kill);
            case POWER_LOSS -> depose(outage, SimMachine::losePower);
            case POWER_LOSS_EVERYWHERE ->
                    depose(
                            outage,
                            _ -> Cluster.NODES.forEach(node -> world.machine(node).losePower()));
            case ISOLATION ->
                    depose(
                            outage,
                            machine ->
                                    world.network()
                                            .partition(
                                                    List.of(machine.node()),
                                                    others(machine.node())));
            case PAUSE -> depose(outage, SimMachine::pause);
            case BAD_NETWORK -> degrade(outage, _ -> world.network().quality(LinkQuality.BAD));
            case FULL_DISK -> degrade(outage, this::fillDisks);
            case EXPIRY -> expire();
        }
        clients.allow(TRANSACTIONS_PER_FAULT / 2);
        runMillis(10, 400);
    }

    /// Strikes a leader, mostly after it has lost some entries or replies.
    private void depose(Outage outage, Consumer<SimMachine> strike) {
        boolean isStaged = outage == Outage.STAGED_KILL || random.chance(0.2);
        Leader victim = isStaged ? stageLoss() : disturbCrowd();
        note(outage + " of " + victim.node());
        strike.accept(world.machine(victim.node()));
        if (random.chance(0.3)) {
            change(Planned.CANCEL, victim);
        }
        if (isStaged || world.machine(victim.node()).up() || random.chance(0.5)) {
            awaitElection(victim);
        }
        if (isStaged && random.chance(0.7)) {
            // The gateways send their commits again before anybody else resolves them.
            runMillis(1_000, 1_000);
        }
    }

    /// Makes a busy leader lose entries or replies, and returns that leader.
    private Leader disturbCrowd() {
        Leader victim = aim();
        if (random.chance(0.35)) {
            NodeId gateway = oneOf(others(victim.node()));
            note("cut from " + victim.node() + " to " + gateway);
            world.network().cut(victim.node(), gateway);
        } else if (random.chance(0.9)) {
            cutGroups(victim);
        }
        runMillis(2, 40);
        return victim;
    }

    /// Cuts groups of an idle leader off, and then lines up commits and their successors there. In
    /// a crowd, some holder soon waits for a lost commit, and keeps all others from the row.
    private Leader stageLoss() {
        clients.rest();
        // Until the leaders have logged their decisions.
        runMillis(600, 600);
        NodeId node = leadingNode();
        Leader victim =
                leaders().stream()
                        .filter(leader -> leader.node().equals(node))
                        .findFirst()
                        .orElseGet(this::awaitEntries);
        if (random.chance(0.6)) {
            note("cut of the next group that appends on " + victim.node());
            cutNode = victim.node();
            cuttable = leaders().stream().map(leader -> leader.group().id()).toList();
        } else {
            cutGroups(victim);
        }
        clients.startOne(
                random.chance(0.5) ? victim.node() : oneOf(others(victim.node())),
                Role.FIRST_WRITER);
        runMillis(1, 5);
        for (int left = random.nextInt(3); left > 0; left--) {
            clients.startOne(
                    random.chance(0.8) ? victim.node() : oneOf(others(victim.node())),
                    Role.LATER_WRITER);
            runMillis(1, 5);
        }
        for (int left = random.nextInt(4); left > 0; left--) {
            clients.startOne(oneOf(others(victim.node())), Role.SUCCESSOR);
        }
        runMillis(25, 50);
        return victim;
    }

    /// Keeps the clients working under a fault that the nodes notice only after a while.
    private void degrade(Outage outage, Consumer<NodeId> fault) {
        NodeId victim = aim().node();
        note(outage + " of " + victim);
        fault.accept(victim);
        for (int left = 4; left > 0; left--) {
            clients.allow(TRANSACTIONS_PER_FAULT / 2);
            runMillis(50, 100);
        }
    }

    private void expire() {
        SafePoints safePoints = new SafePoints(cluster);
        // A survey reports only regions without other locks, so it meets a single transaction.
        for (int left = 3; left > 0; left--) {
            clients.rest();
            runMillis(600, 600);
            clients.allow(1);
            NodeId node = awaitEntries().node();
            note("survey of " + node);
            safePoints.survey(node);
        }
        runMillis(50, 50);
        for (int left = 3; left > 0; left--) {
            Leader victim = aim();
            note("safe point in " + victim.group().id());
            safePoints.log(victim.node(), victim.range());
        }
    }

    /// Ends all faults, and starts the nodes that are down.
    void repair() {
        note("repair");
        cuttable = List.of();
        cutGroups.clear();
        allowsMerges = false;
        world.network().heal();
        world.network().quality(LinkQuality.GOOD);
        for (NodeId node : Cluster.NODES) {
            SimMachine machine = world.machine(node);
            machine.diskSpeed(diskSpeed);
            relieve(machine.disk());
            if (!machine.up()) {
                cluster.restartAs(node, VersionRange.SUPPORTED);
            } else if (machine.paused()) {
                machine.resume();
            }
        }
    }

    private void change(Planned change, Leader victim) {
        note(change + " of " + victim.group().id() + " on " + victim.node());
        switch (change) {
            case SPLIT ->
                    clients.administer(
                            "ALTER TABLE %s SPLIT AT (%d)"
                                    .formatted(
                                            random.chance(0.7) ? "hot" : oneOf(tables),
                                            10 * (1 + random.nextInt(9))));
            case MERGE -> {
                allowsMerges = true;
                world.runUntil(() -> !allowsMerges, Duration.ofMillis(300));
                allowsMerges = false;
            }
            case TRANSFER -> {
                NodeId target = oneOf(others(victim.node()));
                (random.chance(0.5) ? leaders() : List.of(victim))
                        .forEach(leader -> leader.group().transferLeadership(target));
            }
            case CANCEL -> {
                for (int left = 12; left > 0; left--) {
                    clients.cancelOne();
                    runMillis(0, 1);
                }
            }
            case SLOW_DISK ->
                    world.machine(random.chance(0.7) ? victim.node() : oneOf(Cluster.NODES))
                            .diskSpeed(new DiskSpeed(5_000_000, 40_000_000, 0.1));
            case STALL -> {
                cutGroups(victim);
                runMillis(5, 100);
                if (random.chance(0.5)) {
                    change(Planned.CANCEL, victim);
                }
                cutGroups.clear();
            }
        }
    }

    /// Answers a node that is about to merge two regions. Most merges that it allows are the last.
    private boolean mayMerge() {
        if (!allowsMerges) {
            return false;
        }
        clients.allow(TRANSACTIONS_PER_FAULT);
        allowsMerges = random.chance(0.3);
        return true;
    }

    /// Gets the clients going, and returns the leader of a region that has entries under way.
    private Leader aim() {
        clients.allow(TRANSACTIONS_PER_FAULT);
        int commits = clients.commits() + 1 + random.nextInt(6);
        world.runUntil(() -> clients.commits() >= commits, Duration.ofSeconds(5));
        return awaitEntries();
    }

    private Leader awaitEntries() {
        while (leaders().isEmpty()) {
            runMillis(50, 50);
        }
        List<Leader> leaders = leaders();
        world.runUntil(
                () -> leaders.stream().anyMatch(Leader::hasEntriesUnderWay), Duration.ofMillis(50));
        List<Leader> busy = leaders.stream().filter(Leader::hasEntriesUnderWay).toList();
        hits += busy.isEmpty() ? 0 : 1;
        return oneOf(busy.isEmpty() ? leaders : busy);
    }

    private void cutGroups(Leader victim) {
        cutNode = victim.node();
        double share = oneOf(List.of(0.0, 0.5, 0.5, 1.0, 1.0));
        leaders().stream()
                .filter(_ -> random.chance(share))
                .forEach(leader -> cutGroups.add(leader.group().id()));
        cutGroups.add(victim.group().id());
        note("cut of " + cutGroups + " from " + cutNode);
    }

    private void awaitElection(Leader victim) {
        long deadlineNanos = world.nowNanos() + ELECTION_MAX.toNanos();
        while (world.nowNanos() < deadlineNanos
                && !cluster.running().isEmpty()
                && leaders().stream().allMatch(leader -> leader.node().equals(victim.node()))) {
            runMillis(50, 50);
        }
    }

    private @Nullable Object pass(NodeId from, NodeId to, Object message) {
        if (message instanceof RaftBatch batch && from.equals(cutNode)) {
            cutOneThatAppends(batch);
            return new RaftBatch(
                    batch.groups().stream()
                            .filter(messages -> !cutGroups.contains(messages.group()))
                            .toList());
        }
        return message instanceof CommitNotice && random.chance(lostNoticeShare) ? null : message;
    }

    private void cutOneThatAppends(RaftBatch batch) {
        List<GroupId> appending =
                batch.groups().stream()
                        .filter(each ->
                                cuttable.contains(each.group())
                                        && each.messages().stream().anyMatch(HotFaults::hasEntries))
                        .map(GroupMessages::group)
                        .toList();
        if (!appending.isEmpty()) {
            cutGroups.add(oneOf(appending));
            cuttable = List.of();
            note("cut of " + cutGroups + " from " + cutNode);
        }
    }

    private static boolean hasEntries(Message message) {
        return message instanceof Message.Append append && !append.entries().isEmpty();
    }

    private List<Leader> leaders() {
        List<Leader> leaders = new ArrayList<>();
        for (Cluster.Node node : cluster.running()) {
            for (RegionLocation location : cluster.regionsOf(node.id()).locate(KeyRange.ALL)) {
                RaftGroup group = node.raft().group(location.region().id().group());
                if (group != null && group.status().leading()) {
                    leaders.add(new Leader(node.id(), group, location.region().range()));
                }
            }
        }
        return leaders;
    }

    private void fillDisks(NodeId victim) {
        fill(victim);
        others(victim).stream().filter(_ -> random.chance(0.4)).forEach(this::fill);
    }

    private void fill(NodeId node) {
        SimDisk disk = world.machine(node).disk();
        try (DiskFile file = disk.open(FILLER)) {
            file.write(ByteBuffer.allocate((int) disk.freeBytes()), file.size());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void relieve(SimDisk disk) {
        try {
            if (disk.exists(FILLER)) {
                disk.delete(FILLER);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static List<NodeId> others(NodeId node) {
        return Cluster.NODES.stream().filter(other -> !other.equals(node)).toList();
    }

    private void runMillis(long least, long most) {
        world.runFor(Duration.ofNanos(random.between(least * 1_000_000, most * 1_000_000)));
    }

    private <T> T oneOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private void note(String fault) {
        log.add(world.nowNanos() / 1_000 + " us " + fault);
    }

    /// The faults so far, with their times.
    @Override
    public String toString() {
        return String.join("\n  ", log);
    }
}

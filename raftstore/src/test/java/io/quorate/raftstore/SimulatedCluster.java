package io.quorate.raftstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Disk;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.RandomSource;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.raftstore.api.CommittedEntry;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.api.ProposeResult;
import io.quorate.raftstore.api.RaftGroup;
import io.quorate.raftstore.api.ReadResult;
import io.quorate.raftstore.api.SnapshotConfig;
import io.quorate.sim.FaultPlan;
import io.quorate.sim.Faults;
import io.quorate.sim.SimDisk;
import io.quorate.sim.SimMachine;
import io.quorate.sim.SimWorld;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Three stores in a world made from a seed, clients that write and read, trouble by a plan, and a
/// judge. Clients reach a store directly; a crash leaves them without an answer.
///
/// Checked: all nodes apply the same entry at the same index, always; what was acknowledged is there
/// in the end, once, at the index that was said; what was refused is never there; a confirmed read
/// sees every write that was acknowledged before the read began; when the trouble is over, the
/// cluster serves again.
final class SimulatedCluster implements AutoCloseable {
    private static final String FORGETFUL_REPLICAS = "quorate_raftstore_forgetful_replicas_total";
    private static final List<NodeId> NODES = List.of(new NodeId(1), new NodeId(2), new NodeId(3));

    /// A store without a replica, until somebody makes it a member.
    private static final NodeId SPARE = new NodeId(4);

    private static final GroupId GROUP = new GroupId(2);
    private static final int CLIENTS = 4;
    private static final int LOST_DISKS_MAX = 4;
    private static final long ANSWER_NANOS_MAX = 3_000_000_000L;

    private final SimWorld world;
    private final RaftStoreConfig config;
    private final TreeMap<Long, CommittedEntry> chosen = new TreeMap<>();
    private final TreeMap<NodeId, SimulatedState> states = new TreeMap<>();
    private final TreeMap<NodeId, Life> lives = new TreeMap<>();
    private final TreeMap<String, Long> acknowledged = new TreeMap<>();
    private final TreeSet<String> refused = new TreeSet<>();
    private final List<NodeId> nodes = new ArrayList<>();
    private @Nullable MemberMover mover;
    private int lostDisks;
    private int damagedLogs;
    private long acknowledgedIndex;
    private int reads;
    private int readsAtOnce;
    private int readsOfFollowers;
    private boolean clientsEnd;
    private int clientsRunning;

    private record Life(RaftGroup group, SimulatedState.Machine machine) {}

    SimulatedCluster(long seed, FaultSwitches switches) {
        this(seed, switches, SnapshotConfig.STANDARD);
    }

    SimulatedCluster(long seed, FaultSwitches switches, SnapshotConfig snapshots) {
        this.world = new SimWorld(seed);
        this.config =
                RaftStoreConfig.standard(7)
                        .withSegments(16 << 10, 4 << 10)
                        .withSnapshots(snapshots)
                        .withFaults(switches);
        nodes.addAll(NODES);
        NODES.forEach(this::startFirst);
    }

    private void startFirst(NodeId node) {
        states.put(node, new SimulatedState(chosen));
        world.machine(node).start(this::start);
    }

    /// From the beginning, one member after the other is replaced by the store that is none.
    SimulatedCluster withChangingMembers() {
        nodes.add(SPARE);
        startFirst(SPARE);
        mover = new MemberMover(world, this::leadingGroup, nodes, true);
        mover.start();
        return this;
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        lives.forEach((node, life) ->
                text.append(node).append(": ").append(life.group.status()).append("; "));
        return text + ", halts " + world.halts();
    }

    /// All the time, every replica that says that it may be read is.
    SimulatedCluster withWatchedLeases() {
        world.env().tasks().start("lease-watch", this::watchLeases);
        return this;
    }

    private void watchLeases() {
        RandomSource random = world.random("lease watch");
        while (!clientsEnd) {
            world.env().tasks().sleepNanos(1 + random.nextInt(2_000_000));
            for (Life life : List.copyOf(lives.values())) {
                if (life.group.isReadable()) {
                    readsAtOnce++;
                    checkRead(life, acknowledgedIndex);
                }
            }
        }
    }

    /// How long it takes until another store serves after the leader's machine got into trouble.
    Duration failover(Consumer<SimMachine> trouble) {
        startClients();
        assertThat(world.runUntil(() -> acknowledged.size() > 20, Duration.ofMinutes(1))).isTrue();
        world.runFor(Duration.ofSeconds(3));
        RaftGroup leading = Check.present(leadingGroup(), "somebody leads");
        NodeId leader = Check.present(leading.status().leader(), "a leader follows itself");
        trouble.accept(world.machine(leader));
        lives.remove(leader);
        long begun = world.nowNanos();
        assertThat(world.runUntil(() -> leadingGroup() != null, Duration.ofMinutes(1)))
                .as("another one leads: %s", this)
                .isTrue();
        return Duration.ofNanos(world.nowNanos() - begun);
    }

    /// Now and then a store comes back with a new disk, under its old name: it knows that it knows
    /// nothing. The next one only when the last one holds everything again.
    SimulatedCluster withLostDisks() {
        mover = new MemberMover(world, this::leadingGroup, nodes, false);
        mover.start();
        world.env().tasks().start("disk-loser", this::loseDisks);
        return this;
    }

    private void loseDisks() {
        RandomSource random = world.random("disk loser");
        while (!clientsEnd && lostDisks < LOST_DISKS_MAX) {
            world.env().tasks().sleepNanos(random.nextInt(1_000_000_000));
            NodeId node = nodes.get(random.nextInt(nodes.size()));
            if (isWhole() && world.machine(node).up()) {
                lostDisks++;
                world.machine(node).losePower();
                world.machine(node).disk().wipe();
                states.put(node, SimulatedState.lost(chosen));
                world.machine(node).restart();
            }
        }
    }

    /// Now and then some record of a store's log rots while it is down. Its replica joins anew, over
    /// what its state machine still holds.
    SimulatedCluster withRottingLogs() {
        mover = new MemberMover(world, this::leadingGroup, nodes, false);
        mover.start();
        world.env()
                .tasks()
                .start(
                        "rot",
                        () ->
                                damageLogs(
                                        SimulatedCluster::rot,
                                        node -> world.machine(node).restart()));
        return this;
    }

    /// Now and then the end of a store's log is gone after its machine was down, and nothing in the log
    /// says that there was more. The leader does.
    SimulatedCluster withForgetfulLogs() {
        mover = new MemberMover(world, this::leadingGroup, nodes, false);
        mover.start();
        world.env()
                .tasks()
                .start(
                        "forget",
                        () -> damageLogs(SimulatedCluster::cutShort, this::restartIsolated));
        return this;
    }

    private void damageLogs(BiPredicate<SimDisk, RandomSource> damage, Consumer<NodeId> restart) {
        RandomSource random = world.random("rot");
        long committedAtDamage = 0;
        while (!clientsEnd && damagedLogs < LOST_DISKS_MAX) {
            world.env().tasks().sleepNanos(random.nextInt(1_000_000_000));
            NodeId node = nodes.get(random.nextInt(nodes.size()));
            if (isWhole() && allAppliedBeyond(committedAtDamage) && world.machine(node).up()) {
                committedAtDamage = chosen.lastKey();
                world.machine(node).losePower();
                if (damage.test(world.machine(node).disk(), random)) {
                    damagedLogs++;
                }
                restart.accept(node);
                // Whoever has to find out that something is missing is given time to.
                world.env().tasks().sleepNanos(2_000_000_000);
            }
        }
    }

    /// A replica that is leaving because of its damage still shows its members, and may lag by little.
    private boolean allAppliedBeyond(long index) {
        return lives.values().stream().allMatch(life -> life.machine.appliedIndex() > index);
    }

    /// A voter that has lost entries without knowing it could elect a member that lacks them too. No protocol survives that,
    /// so it is cut off until both others have what was committed.
    private void restartIsolated(NodeId down) {
        world.network()
                .partition(
                        List.of(down),
                        nodes.stream().filter(other -> !other.equals(down)).toList());
        world.machine(down).restart();
        long committed = chosen.lastKey();
        long deadlineNanos = world.nowNanos() + 10_000_000_000L;
        while (lives.entrySet().stream()
                .anyMatch(life ->
                        !life.getKey().equals(down)
                                && life.getValue().machine.appliedIndex() < committed)) {
            assertThat(world.nowNanos()).as("the majority goes on").isLessThan(deadlineNanos);
            world.env().tasks().sleepNanos(10_000_000);
        }
        world.network().heal();
    }

    /// Damages any record but the last of the newest file: that one looks torn.
    private static boolean rot(SimDisk disk, RandomSource random) {
        String log = newestLog(disk);
        List<Integer> records = records(disk, log);
        if (records.size() < 2) {
            return false;
        }
        int record = records.get(random.nextInt(records.size() - 1));
        try {
            disk.flipBit(log, record + random.nextInt(40), random.nextInt(8));
        } catch (IOException e) {
            throw new AssertionError(e);
        }
        return true;
    }

    /// Cuts the newest file off behind some record, and fills it up with zeros as it was before.
    private static boolean cutShort(SimDisk disk, RandomSource random) {
        String log = newestLog(disk);
        List<Integer> records = records(disk, log);
        if (records.size() < 3) {
            return false;
        }
        int end = records.get(1 + random.nextInt(records.size() - 2));
        try (Disk.DiskFile file = disk.open(log)) {
            file.write(ByteBuffer.allocate((int) file.size() - end), end);
            file.sync();
            return true;
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private static String newestLog(SimDisk disk) {
        return disk.files().stream().filter(path -> path.endsWith(".log")).toList().getLast();
    }

    /// Where the file's records begin.
    private static List<Integer> records(SimDisk disk, String log) {
        try (Disk.DiskFile file = disk.open(log)) {
            ByteBuffer bytes = ByteBuffer.allocate((int) file.size());
            file.read(bytes, 0);
            List<Integer> records = new ArrayList<>();
            for (int at = 4096; at < bytes.capacity() - 8; at += 8) {
                if (bytes.getInt(at) == 0x51524543) {
                    records.add(at);
                }
            }
            return records;
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    int damagedLogCount() {
        return damagedLogs;
    }

    /// How many replicas learned from a leader that they had forgotten something.
    long forgetfulReplicaCount() {
        return nodes.stream()
                .map(node -> world.machine(node).env().metrics().snapshot())
                .mapToLong(all -> all.getOrDefault(FORGETFUL_REPLICAS, 0L))
                .sum();
    }

    int lostDiskCount() {
        return lostDisks;
    }

    /// How many members were replaced.
    int replacedCount() {
        return mover == null ? 0 : mover.replaced();
    }

    private @Nullable RaftGroup leadingGroup() {
        for (Life life : lives.values()) {
            if (life.group != null && life.machine.leadingTerm() > 0) {
                return life.group;
            }
        }
        return null;
    }

    /// Runs clients and trouble, then judges.
    void run(FaultPlan plan) {
        startClients();
        Faults faults = new Faults(world, nodes, plan);
        faults.start();
        assertThat(world.runUntil(faults::over, Duration.ofMinutes(10))).isTrue();
        int before = acknowledged.size();
        assertThat(world.runUntil(() -> acknowledged.size() > before, Duration.ofMinutes(1)))
                .as("serves again after the trouble: %s", this)
                .isTrue();
        if (mover != null) {
            mover.end();
            assertThat(world.runUntil(mover::isOver, Duration.ofMinutes(5)))
                    .as("the last replacement comes to its end: %s", mover)
                    .isTrue();
        }
        clientsEnd = true;
        assertThat(world.runUntil(() -> clientsRunning == 0, Duration.ofMinutes(1))).isTrue();
        assertThat(world.runUntil(this::allApplied, Duration.ofMinutes(1)))
                .as("all nodes catch up: %s", lives)
                .isTrue();
        judge();
    }

    private void startClients() {
        for (int client = 0; client < CLIENTS; client++) {
            int number = client;
            clientsRunning++;
            world.env().tasks().start("client-" + number, () -> runClient(number));
        }
    }

    int acknowledgedCount() {
        return acknowledged.size();
    }

    int readCount() {
        return reads;
    }

    /// How many of the reads a follower answered.
    int readOfFollowersCount() {
        return readsOfFollowers;
    }

    /// How many of the reads went by a lease.
    int readAtOnceCount() {
        return readsAtOnce;
    }

    /// How many snapshots were installed.
    int installCount() {
        return states.values().stream().mapToInt(SimulatedState::installs).sum();
    }

    long traceHash() {
        return world.traceHash();
    }

    @Override
    public void close() {
        world.close();
    }

    /// The code of a node.
    private void start(Env env) {
        lives.remove(env.node());
        try {
            RaftStore store =
                    new RaftStore(env, config.withProcessors(1 + env.random().nextInt(16)));
            if (damagedLogs == 0 && store.isDamaged(GROUP)) {
                throw new AssertionError("takes the end of a life for rot: " + env.node());
            }
            SimulatedState.Machine machine = state(env.node()).restart(env);
            boolean born = NODES.contains(env.node()) && !state(env.node()).isDestroyed();
            if (born || machine.appliedIndex() > 0) {
                lives.put(env.node(), new Life(store.open(GROUP, NODES, machine), machine));
                store.onUnknownGroup(_ -> join(env, store));
                return;
            }
            if (store.unfinished().contains(GROUP)) {
                join(env, store);
            }
            store.onUnknownGroup(_ -> join(env, store));
        } catch (QuorateException e) {
            if (e.code() != ErrorCode.IO_ERROR) {
                throw e;
            }
            env.halt("the disk does not work", e);
        }
    }

    private void join(Env env, RaftStore store) {
        SimulatedState.Machine machine = state(env.node()).restart(env);
        lives.put(env.node(), new Life(store.join(GROUP, machine), machine));
    }

    /// Who is a member in the end.
    private List<NodeId> members() {
        RaftGroup leading = leadingGroup();
        return leading == null ? NODES : leading.status().members().all();
    }

    private void runClient(int number) {
        RandomSource random = world.random("client " + number);
        for (int i = 0; !clientsEnd; i++) {
            world.env().tasks().sleepNanos(random.nextInt(20_000_000));
            @Nullable Life life = someLeader(random);
            if (life == null) {
                continue;
            }
            if (random.nextInt(3) == 0) {
                read(random.nextInt(3) == 0 ? anybody(random) : life);
            } else {
                write(life, number + "-" + i + "-" + "x".repeat(random.nextInt(300)));
            }
            if (random.nextInt(100) == 0) {
                life.group.transferLeadership(nodes.get(random.nextInt(nodes.size())));
            }
        }
        clientsRunning--;
    }

    /// Whoever is up, leading or not.
    private Life anybody(RandomSource random) {
        List<Life> up = List.copyOf(lives.values());
        return up.get(random.nextInt(up.size()));
    }

    private @Nullable Life someLeader(RandomSource random) {
        Life life = lives.get(nodes.get(random.nextInt(nodes.size())));
        return life != null && life.machine.leadingTerm() > 0 ? life : null;
    }

    private void write(Life life, String value) {
        ProposeResult result =
                life.group
                        .propose(life.machine.leadingTerm(), ByteSlice.utf8(value))
                        .await(world.env(), ANSWER_NANOS_MAX);
        switch (result) {
            case null -> {
                // No answer: it may yet be applied.
            }
            case ProposeResult.Applied applied -> {
                acknowledged.put(value, applied.index());
                acknowledgedIndex = Math.max(acknowledgedIndex, applied.index());
            }
            case ProposeResult.NotLeader _, ProposeResult.Busy _, ProposeResult.DiskFull _ ->
                    refused.add(value);
            case ProposeResult.Undetermined _ -> {
                // It may yet be applied.
            }
        }
    }

    private void read(Life life) {
        long indexBefore = acknowledgedIndex;
        boolean atOnce = life.group.isReadable();
        if (atOnce) {
            readsAtOnce++;
        }
        if (atOnce
                || life.group.readIndexAnywhere().await(world.env(), ANSWER_NANOS_MAX)
                        instanceof ReadResult.Ready) {
            if (life.machine.leadingTerm() == 0) {
                readsOfFollowers++;
            }
            reads++;
            checkRead(life, indexBefore);
        }
    }

    /// Which entry has which index is the same everywhere, as every apply checks.
    private static void checkRead(Life life, long acknowledgedBefore) {
        if (life.machine.appliedIndex() < acknowledgedBefore) {
            throw new AssertionError(
                    "a read at %d missed the acknowledged write at %d"
                            .formatted(life.machine.appliedIndex(), acknowledgedBefore));
        }
    }

    private boolean allApplied() {
        return allApplied(members()) && members().stream().allMatch(this::hasAll);
    }

    private boolean hasAll(NodeId node) {
        Life life = lives.get(node);
        return life != null && life.machine.appliedIndex() >= chosen.lastKey();
    }

    /// Every node votes, and lags by little: one of them may fail for good.
    private boolean isWhole() {
        RaftGroup leading = leadingGroup();
        return leading != null
                && !leading.status().members().isJoint()
                && leading.status().voters().containsAll(nodes)
                && allApplied(nodes);
    }

    /// All of them hold the group, and lag by little.
    private boolean allApplied(List<NodeId> wanted) {
        for (NodeId node : wanted) {
            Life life = lives.get(node);
            if (life == null
                    || !members().contains(node)
                    || life.group.status().members().isEmpty()
                    || life.machine.appliedIndex() + 50 < chosen.lastKey()) {
                return false;
            }
        }
        return true;
    }

    private void judge() {
        List<String> values = new ArrayList<>();
        TreeMap<String, Long> indexes = new TreeMap<>();
        chosen.forEach((index, entry) -> {
            if (!entry.data().isEmpty()) {
                String value = entry.data().toUtf8();
                values.add(value);
                assertThat(indexes.put(value, index)).as("applied once").isNull();
            }
        });
        for (NodeId node : members()) {
            Life life = lives.get(node);
            assertThat(life).isNotNull();
            if (life != null) {
                assertThat(life.machine.values()).isEqualTo(values);
            }
        }
        acknowledged.forEach(
                (value, index) -> assertThat(indexes.get(value)).as(value).isEqualTo(index));
        assertThat(refused).doesNotContainAnyElementsOf(values);
        for (SimWorld.Halt halt : world.halts()) {
            assertThat(halt.reason())
                    .as("%s", halt.cause())
                    .containsAnyOf(
                            "the disk does not work", "nobody knows what is on the disk now");
        }
    }

    private SimulatedState state(NodeId node) {
        SimulatedState state = states.get(node);
        if (state == null) {
            throw new AssertionError("no node " + node);
        }
        return state;
    }
}

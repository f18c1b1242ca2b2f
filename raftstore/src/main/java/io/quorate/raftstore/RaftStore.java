package io.quorate.raftstore;

import io.quorate.common.check.Check;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.common.env.Tasks;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.event.Events;
import io.quorate.common.internal.Components;
import io.quorate.raftstore.api.ClusterMap;
import io.quorate.raftstore.api.GroupFeed;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.api.Membership;
import io.quorate.raftstore.api.NodeDirectory;
import io.quorate.raftstore.api.NodeRecord;
import io.quorate.raftstore.api.NodeStatus;
import io.quorate.raftstore.api.PlacementConfig;
import io.quorate.raftstore.api.RaftGroup;
import io.quorate.raftstore.api.SnapshotConfig;
import io.quorate.raftstore.api.SnapshotSource;
import io.quorate.raftstore.api.StateMachine;
import io.quorate.raftstore.compaction.LogRoom;
import io.quorate.raftstore.driver.Applier;
import io.quorate.raftstore.driver.CatchUp;
import io.quorate.raftstore.driver.LogWriter;
import io.quorate.raftstore.driver.LoopEvent;
import io.quorate.raftstore.driver.Opening;
import io.quorate.raftstore.driver.RaftLoop;
import io.quorate.raftstore.driver.Replica;
import io.quorate.raftstore.driver.StoreMetrics;
import io.quorate.raftstore.driver.StoreThreads;
import io.quorate.raftstore.driver.WriteTask;
import io.quorate.raftstore.health.HealthMonitor;
import io.quorate.raftstore.internal.ClusterHealth;
import io.quorate.raftstore.internal.DiskReserve;
import io.quorate.raftstore.internal.DiskWriteLimiter;
import io.quorate.raftstore.internal.HealthModel;
import io.quorate.raftstore.internal.NodeHealth;
import io.quorate.raftstore.internal.Proposal;
import io.quorate.raftstore.internal.RegionPlacement;
import io.quorate.raftstore.liveness.LivenessLoop;
import io.quorate.raftstore.log.GroupLog;
import io.quorate.raftstore.log.LogBatch;
import io.quorate.raftstore.log.LogConfig;
import io.quorate.raftstore.log.RaftLog;
import io.quorate.raftstore.member.UnknownGroups;
import io.quorate.raftstore.placement.LocalGroup;
import io.quorate.raftstore.placement.PlacementLoop;
import io.quorate.raftstore.placement.ReplicaProgress;
import io.quorate.raftstore.raft.membership.ConfState;
import io.quorate.raftstore.raft.message.Message;
import io.quorate.raftstore.snapshot.SnapshotDispatcher;
import io.quorate.raftstore.snapshot.SnapshotFiles;
import io.quorate.raftstore.snapshot.SnapshotReceiver;
import io.quorate.raftstore.wire.GroupMessages;
import io.quorate.raftstore.wire.Newcomer;
import io.quorate.raftstore.wire.RaftBatch;
import io.quorate.raftstore.wire.Removed;
import io.quorate.raftstore.wire.SnapshotOrder;
import io.quorate.raftstore.wire.SnapshotReply;
import io.quorate.raftstore.wire.TransferStep;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// All replicas of Raft groups on one node. The number of threads does not depend on the number of
/// groups.
public final class RaftStore implements Closeable {
    private static final Logger logger = LoggerFactory.getLogger(RaftStore.class);
    private static final int LIFE_CHANCE_BITS = 20;
    private static final long PROGRESS_TIMEOUT_NANOS = 1_000_000_000L;

    private final Env env;
    private final RegionPlacement regionPlacement = new RegionPlacement();
    private final RaftStoreConfig config;
    private final RaftLog log;
    private final DiskReserve reserve;
    private final DiskWriteLimiter writeLimiter;
    private final LogRoom logRoom;
    private final HealthMonitor monitor;
    private final LogWriter writer;
    private final StoreThreads threads;
    private final ConcurrentSkipListMap<GroupId, Replica> replicas = new ConcurrentSkipListMap<>();
    private final GroupFeed changes = new GroupFeed(replicas.keySet());
    private final GroupFeed requests = new GroupFeed(replicas.keySet());
    private final SnapshotFiles files;
    private final SnapshotDispatcher snapshots;
    private final SnapshotReceiver receiver;
    private final UnknownGroups unknown;
    private final LivenessLoop livenessLoop;
    private final Components components = new Components();
    private final Replica.Surroundings around;
    private volatile @Nullable PlacementLoop placement;
    private volatile Supplier<NodeHealth.State> serving = () -> NodeHealth.State.LIVE;
    private volatile Supplier<NodeHealth.@Nullable Host> host = () -> null;
    private volatile LongSupplier statements = () -> 0;
    private volatile LongSupplier snapshotRate;
    private volatile Supplier<ClusterMap> cluster = () -> ClusterMap.EMPTY;

    /// Opens the store in the node's data directory and starts its threads. Throws a
    /// [QuorateException] if the log is of a newer format, or another node's.
    public RaftStore(Env env, RaftStoreConfig config) {
        this.env = env;
        this.config = config;
        // The monitor stops last, so that a disk that stalls during the stop still ends the node.
        Components last = components.reserve();
        try {
            this.log =
                    RaftLog.open(
                            env,
                            new LogConfig(
                                    config.clusterId(),
                                    config.segmentBytes(),
                                    config.extentBytes(),
                                    config.faults().skipLogSync()));
            components.onStop(this::closeLog);
            this.reserve = new DiskReserve(env, log::isFull, log::writtenBytes, this::roomChanged);
            this.writeLimiter = new DiskWriteLimiter(env);
            this.logRoom = new LogRoom(env.disk(), log::bytes, config.entryCacheBytesMax());
            env.metrics().gauge("quorate_raftstore_log_index_bytes", logRoom::indexBytes);
            this.files = new SnapshotFiles(env.disk());
            log.checkUnfinished(files::hasFileOf);
            cleanSnapshots();
            this.snapshotRate = config.snapshots()::bytesPerSecond;
            this.snapshots = new SnapshotDispatcher(env, config.snapshots(), new SnapshotOutbox());
            this.receiver =
                    new SnapshotReceiver(
                            env,
                            files,
                            writeLimiter.snapshots(),
                            config.snapshots().transfersMax(),
                            new SnapshotInbox());
            this.unknown =
                    new UnknownGroups(env, (long) config.electionTicks() * config.tickMillis());
            boolean first = log.isNew();
            this.livenessLoop =
                    new LivenessLoop(
                            env, config.supportTimes(), nextLife(), first, new ProbedStore());
            this.around =
                    new Replica.Surroundings(
                            env,
                            StoreMetrics.of(env.metrics()),
                            livenessLoop.liveness(),
                            config.snapshots(),
                            snapshots,
                            logRoom,
                            new CatchUp(env, config.entryCacheBytesMax()),
                            files,
                            reserve,
                            (long) config.tickMillis() * RaftLoop.TICKS_PER_LOOK_AT_LOG,
                            changes,
                            requests);
            this.writer =
                    new LogWriter(
                            env,
                            log,
                            logRoom,
                            writeLimiter,
                            config.writeBytesMax(),
                            group -> post(group, new LoopEvent.HoldsUpLog(group)));
            this.threads = new StoreThreads(env, config.driver(), writer, files, this::forget);
            components.onStop(threads::close);
            components.add(livenessLoop.start(), this::stopLiveness);
            components.onStop(snapshots::close);
            this.monitor = last.add(new HealthMonitor(env, log::diskTotals), HealthMonitor::stop);
            serve();
        } catch (RuntimeException | Error failure) {
            components.abort(failure);
            throw failure;
        }
    }

    private void serve() {
        env.network().serve(TransferStep.SERVICE, (_, step) -> receiver.handle(step));
        env.network().serve(SnapshotOrder.SERVICE, (_, order) -> snapshots.handle(order));
        env.network().listen(RaftBatch.TOPIC, (_, batch) -> receive(batch));
        env.network()
                .listen(
                        Newcomer.TOPIC,
                        (from, newcomer) ->
                                post(
                                        newcomer.group(),
                                        new LoopEvent.NewcomerHeard(newcomer.group(), from)));
        env.network()
                .listen(
                        Removed.TOPIC,
                        (_, removed) ->
                                post(
                                        removed.group(),
                                        new LoopEvent.Removed(removed.group(), removed.index())));
    }

    /// Runs this node's replica of a group. All voters open it with the same voters, which include
    /// this node; the first of them tries to become the first leader. From now on the state machine
    /// belongs to the store.
    ///
    /// The voters are those of the group's birth: where the state machine knows of later members,
    /// those hold.
    public RaftGroup open(GroupId group, List<NodeId> voters, StateMachine stateMachine) {
        Membership born = Membership.ofVoters(voters);
        return open(group, born, voters.isEmpty() ? null : voters.getFirst(), false, stateMachine);
    }

    /// Runs a replica that knows nothing of its group yet, not even who belongs to it: it takes no
    /// part in anything until a leader gives it a snapshot in which it is a member.
    public RaftGroup join(GroupId group, StateMachine stateMachine) {
        return open(group, Membership.EMPTY, null, false, stateMachine);
    }

    /// As [#join], for a group that is younger than this store's log and of which that has [no trace][#hasTraceOf]. Such a
    /// replica cannot have forgotten anything, so it votes, and takes a snapshot without leaving the group first.
    public RaftGroup joinFresh(GroupId group, StateMachine stateMachine) {
        Check.that(!hasTraceOf(group), "%s was never here", group);
        return open(group, Membership.EMPTY, null, true, stateMachine);
    }

    /// Whether a group that is not open has or had entries in the log.
    public boolean hasTraceOf(GroupId group) {
        return log.hasTraceOf(group);
    }

    /// How many replicas have turned out to lack what they had acknowledged, as on an older copy of the disk.
    public long forgetfulReplicas() {
        return around.metrics().forgetfulReplicas().sum();
    }

    /// Whether the log is known to have lost something that was synced, and with it maybe every trace of a group.
    public boolean hasDamage() {
        return log.hasDamage();
    }

    /// Runs what this node has of a group, or joins it where it has nothing.
    ///
    /// @param firstVoters with whom the group was born, if this disk was there; empty otherwise. Until
    ///     the node left the group, nothing then means that nothing happened yet
    public RaftGroup openOrJoin(
            GroupId group, List<NodeId> firstVoters, StateMachine stateMachine) {
        // A crash while the node left may have come between the end of its state and that of its
        // log.
        boolean isHere =
                stateMachine.appliedIndex() > 0
                        || (!firstVoters.isEmpty() && !hasLeft(group) && !log.needsState(group));
        return isHere ? open(group, firstVoters, stateMachine) : join(group, stateMachine);
    }

    /// Whether this node was a member of the group and left it. It may be one again.
    public boolean hasLeft(GroupId group) {
        return log.tombstone(group) > 0;
    }

    /// The groups that were being given a snapshot here when the node stopped. Until they are opened,
    /// or joined, they hold up the log.
    public List<GroupId> unfinished() {
        return log.unfinished();
    }

    /// Whether the log lost something that this node's replica of a group had durably, and may have
    /// promised: an acknowledgement, a vote. Such a replica knows nothing of its group, whatever its
    /// state machine holds and however it is opened: it joins, and a leader gives it a snapshot. What the
    /// state machine holds is best left alone until then: if too many replicas are damaged, nobody will
    /// lead, and it may be the last copy.
    public boolean isDamaged(GroupId group) {
        note(log.meet(group));
        return log.isDamaged(group);
    }

    /// Whether the log holds entries of a group that nobody opened and that no snapshot is to replace:
    /// what this node acknowledged. Another group's entries, applied again, will make its state machine
    /// anew, and it must be opened then rather than joined. That is hoped for as long as some group has
    /// not applied all that its log held when it was opened.
    public boolean isAwaited(GroupId group) {
        return !log.unfinished().contains(group) && log.unopened().contains(group) && isReplaying();
    }

    /// Whether some group has not applied all that its log held when it was opened.
    public boolean isReplaying() {
        return replicas.values().stream().anyMatch(Replica::isReplaying);
    }

    /// Deletes the logs of groups that were found at the start and never opened, which would keep their segments for
    /// good. From then on this node [has left][#hasLeft] them. Not while groups are being opened.
    public void discardUnopened() {
        for (GroupId group : log.unopened()) {
            if (!group.equals(GroupId.ORACLE)) {
                logger.info("log of a former replica is discarded group={}", group);
                note(log.discard(group));
            }
        }
    }

    /// Destroys this node's replica without asking its group, which has ceased to exist or can fill it again. Returns at
    /// once. The replica hands out no snapshot that is taken after this call.
    public void drop(GroupId group) {
        Replica replica = replicas.get(group);
        if (replica != null) {
            replica.loop().post(new LoopEvent.DropAsked(replica));
        }
    }

    /// Drops a replica that [joined][#join], got no snapshot and has heard from no leader for long.
    public void dropIfUnwanted(GroupId group) {
        Replica replica = replicas.get(group);
        if (replica != null) {
            replica.loop().post(new LoopEvent.DropIfUnwantedAsked(replica));
        }
    }

    /// Tells `joiner` of groups that leaders keep sending messages of and that are not open here:
    /// because this node was made a member. Every group that this node had must be open by now.
    ///
    /// A group that never was here waits while this node applies entries that it missed. One of those may make the group, which
    /// then needs no snapshot.
    public void onUnknownGroup(Joiner joiner) {
        note(log.metAll());
        unknown.tell(group -> {
            if (hasTraceOf(group) || !around.catchUp().isReplaying()) {
                joiner.invited(group);
            }
        });
    }

    /// Tells `joiner` of groups that are not open here and keep asking for this node's vote. Only [#joinFresh] helps them.
    public void onUnknownCandidate(Joiner joiner) {
        unknown.tellOfCandidates(joiner::invited);
    }

    /// Tells `joiner` of that group alone, which may be asked for before other groups are open.
    public void onUnknownGroup(GroupId group, Joiner joiner) {
        unknown.tell(unknownGroup -> {
            if (unknownGroup.equals(group)) {
                joiner.invited(group);
            }
        });
    }

    /// Has the log remember something of itself, before anything that is written later.
    private void note(@Nullable LogBatch about) {
        if (about != null) {
            WriteTask task = new WriteTask(threads.loops().getFirst());
            task.batch().addAll(about);
            writer.post(task);
        }
    }

    /// Decides whether this node has a replica of a group.
    public interface Joiner {
        /// Called on a thread that may block. Usually answered by [RaftStore#join].
        void invited(GroupId group);
    }

    private RaftGroup open(
            GroupId group,
            Membership born,
            @Nullable NodeId eager,
            boolean isFresh,
            StateMachine stateMachine) {
        Check.that(!replicas.containsKey(group), "%s is opened once", group);
        RaftLoop loop = threads.assignLoop();
        Applier applier = threads.assignApplier(group);
        boolean damaged = isDamaged(group);
        boolean isLost =
                damaged
                        || (born.isEmpty()
                                && stateMachine.appliedIndex() == 0
                                && !log.unfinished().contains(group));
        GroupLog groupLog =
                isLost
                        ? log.openGroupAnew(group, loop.cache())
                        : log.openGroup(group, loop.cache());
        Opening opening =
                damaged
                        ? Opening.ofDamaged(env, config.driver(), groupLog, livenessLoop.liveness())
                        : Opening.of(
                                env,
                                config.driver(),
                                group,
                                born,
                                stateMachine,
                                groupLog,
                                files,
                                livenessLoop.liveness());
        if (damaged) {
            logger.warn("replica joins anew, its log is damaged group={}", group);
        }
        Replica replica =
                new Replica(
                        group,
                        damaged ? null : eager,
                        isFresh && !damaged,
                        stateMachine,
                        loop,
                        applier,
                        around,
                        opening);
        replicas.put(group, replica);
        changes.mark(group);
        loop.post(new LoopEvent.Opened(replica));
        GroupMessages voteRequest = unknown.takeVoteRequest(group);
        if (voteRequest != null) {
            loop.post(new LoopEvent.Received(List.of(voteRequest)));
        }
        return replica.handle();
    }

    /// From now on this store takes part in repairing and balancing the groups of the cluster. Once.
    ///
    /// @param drained told, possibly more than once, of a decommissioning node that holds nothing any more; may block
    public void place(NodeDirectory directory, PlacementConfig wanted, Consumer<NodeId> drained) {
        Check.that(placement == null, "placement is started once");
        cluster = directory::map;
        placement =
                new PlacementLoop(
                        env,
                        new PlacedStore(),
                        monitor,
                        directory,
                        wanted,
                        regionPlacement,
                        drained);
        components.onStop(placement::stop);
    }

    /// Connects placement with the layers that know the keys.
    public RegionPlacement regionPlacement() {
        return regionPlacement;
    }

    /// The members of the cluster as this store sees them; empty before [#place].
    public List<NodeStatus> nodes() {
        PlacementLoop placing = placement;
        return placing == null ? List.of() : placing.nodes();
    }

    /// Returns the groups that this store leads and whose replicas break their placement rule, each with a description. Asks no
    /// other node. Empty before [#place].
    public Map<GroupId, String> unmetRules() {
        PlacementLoop placing = placement;
        return placing == null ? Map.of() : placing.unmetRules();
    }

    /// Whether a node is up and has the space for replicas that no group needs for repair. False before [#place].
    public boolean takesSpareReplicas(NodeId node) {
        PlacementLoop placing = placement;
        return placing != null && placing.takesSpareReplicas(node);
    }

    /// As [#nodes], but asks each member whether it serves and has caught up. Waits a few seconds at most.
    public List<NodeHealth> health() {
        PlacementLoop placing = placement;
        return placing == null ? List.of() : placing.health();
    }

    /// Whether a group still waits for this store since it started, lost data or was cut off. An intact replica of a group without a
    /// live majority does not count, because it cannot catch up. Asks the other members until the store has caught up.
    public boolean isCatchingUp() {
        PlacementLoop placing = placement;
        return placing == null || placing.isCatchingUp();
    }

    /// The members' disks, pauses and links, as of the last heartbeats. Never blocks; empty before [#place].
    public ClusterHealth clusterHealth() {
        return monitor.view();
    }

    /// As [#clusterHealth], but has the members test their links first. Waits three seconds at most, or longer while links or disks are slow.
    public ClusterHealth probeHealth() {
        return monitor.probe();
    }

    /// Connects the model of health with the layers above.
    public HealthModel healthModel() {
        return monitor;
    }

    /// Has [#health] show whether the node is starting, stopping, or else serves its clients. Before [#place].
    public void reportServing(Supplier<NodeHealth.State> state) {
        serving = state;
    }

    /// Has [#health] show the node's release, clients, memory and disk. Before [#place].
    public void reportHost(Supplier<NodeHealth.@Nullable Host> figures) {
        host = figures;
    }

    /// Tells placement how many statements this node's clients have sent so far, so that leaders can move to where most
    /// arrive. Before [#place].
    public void reportStatements(LongSupplier count) {
        statements = count;
    }

    /// Sets how much heap the index of the log may take for members that are away.
    public void limitLogIndex(long bytes) {
        logRoom.limitIndex(bytes);
    }

    /// Replaces [SnapshotConfig#bytesPerSecond] by a positive rate that may change.
    public void limitSnapshots(LongSupplier bytesPerSecond) {
        snapshotRate = bytesPerSecond;
    }

    /// Whether splitting a group that is led here would let placement give half of its load to another node. True where
    /// that is unknown: before [#place].
    public boolean wouldSpread(GroupId group) {
        PlacementLoop placing = placement;
        return placing == null || placing.wouldSpread(group);
    }

    /// Before a stop: hands over all groups that another node can lead, and tells the others to hand none back. Waits
    /// until that is done or the time is over. Does nothing before [#place].
    public void resign(long timeoutNanos) {
        PlacementLoop placing = placement;
        if (placing != null) {
            placing.resign(timeoutNanos);
        }
    }

    /// Undoes [#resign]: the store may be given leaders again.
    public void resume() {
        PlacementLoop placing = placement;
        if (placing != null) {
            placing.resume();
        }
    }

    /// Proposes entries to groups of this store, which logs them in one write unless they are bulk. That is not atomic: each
    /// group takes and commits its entry by itself.
    public void propose(List<Proposal> batch) {
        threads.propose(batch);
    }

    /// Waits until the log durably holds every entry that regions have applied so far, and says that it is committed.
    /// False if the time passed first, or a replica is being destroyed.
    public boolean recordCommits(long timeoutNanos) {
        List<Promise<Boolean>> recorded = new ArrayList<>();
        for (RaftLoop loop : threads.loops()) {
            recorded.add(new Promise<>());
            loop.post(new LoopEvent.CommitsAsked(recorded.getLast()));
        }
        return recorded.stream()
                .allMatch(durable -> Boolean.TRUE.equals(durable.await(env, timeoutNanos)));
    }

    /// The state of this store's disk. Whoever runs the storage engine updates it.
    public DiskReserve diskReserve() {
        return reserve;
    }

    /// Returns the limiter of this store's background writes. The storage engine takes part in it.
    public DiskWriteLimiter writeLimiter() {
        return writeLimiter;
    }

    /// Whether this store, and a majority of the group's voters, have room for new data beyond their reserves.
    public boolean hasRoomFor(GroupId group) {
        PlacementLoop placing = placement;
        return !reserve.isLow() && (placing == null || placing.majorityHasRoom(group));
    }

    /// Whether a majority of the group's voters can still store a write that may use their reserves.
    public boolean hasReserveFor(GroupId group) {
        PlacementLoop placing = placement;
        return placing == null || placing.majorityHasReserve(group);
    }

    private void roomChanged() {
        boolean isLow = reserve.isLow();
        log.saveSpace(isLow);
        String disk = "the disk of node " + env.node().value();
        if (isLow) {
            Events.warning(env, "disk", disk + " is full: the node takes no new data");
        } else {
            Events.info(env, "disk", disk + " has room again");
        }
        PlacementLoop placing = placement;
        if (placing != null) {
            placing.announce();
        }
    }

    private final class PlacedStore implements PlacementLoop.Store {
        @Override
        public List<? extends LocalGroup> groups() {
            return replicas.values().stream().map(Replica::handle).toList();
        }

        @Override
        public @Nullable LocalGroup group(GroupId id) {
            Replica replica = replicas.get(id);
            return replica == null ? null : replica.handle();
        }

        @Override
        public GroupFeed changes() {
            return changes;
        }

        @Override
        public GroupFeed requests() {
            return requests;
        }

        @Override
        public boolean isDiskFull() {
            return reserve.isLow();
        }

        @Override
        public boolean isReserveExhausted() {
            return reserve.isExhausted();
        }

        @Override
        public List<ReplicaProgress> progress() {
            List<ReplicaProgress> all = new ArrayList<>();
            for (RaftLoop loop : threads.loops()) {
                Promise<List<ReplicaProgress>> promise = new Promise<>();
                loop.post(new LoopEvent.ProgressAsked(promise));
                List<ReplicaProgress> some = promise.await(env, PROGRESS_TIMEOUT_NANOS);
                all.addAll(
                        some != null
                                ? some
                                : List.of(
                                        new ReplicaProgress(
                                                true, false, null, List.of(), List.of())));
            }
            return all;
        }

        @Override
        public long forgetfulReplicas() {
            return RaftStore.this.forgetfulReplicas();
        }

        @Override
        public NodeHealth.State serving() {
            return serving.get();
        }

        @Override
        public NodeHealth.@Nullable Host host() {
            return host.get();
        }

        @Override
        public long applyNanos() {
            return threads.busiestNanos();
        }

        @Override
        public long statements() {
            return statements.getAsLong();
        }

        @Override
        public long snapshotBytesPerSecond() {
            return snapshotRate.getAsLong();
        }
    }

    /// The groups that were opened or closed, or whose status or lease changed. State machines may mark their own changes.
    public GroupFeed changes() {
        return changes;
    }

    /// The groups that were [asked for a read][RaftGroup#isReadable]. State machines may mark other requests.
    public GroupFeed requests() {
        return requests;
    }

    /// The replica of a group on this node; null if it is not open.
    public @Nullable RaftGroup group(GroupId group) {
        Replica replica = replicas.get(group);
        return replica == null ? null : replica.handle();
    }

    /// Stops the threads, in the order in which work flows through them. Proposals under way end as
    /// undetermined. Nothing of the network may call in any more, or it is not listened to.
    @Override
    public void close() {
        components.stop();
    }

    private void stopLiveness(Tasks.Task task) {
        livenessLoop.stop();
        task.join();
    }

    private void closeLog() {
        try {
            log.close();
        } catch (IOException e) {
            throw new QuorateException(ErrorCode.IO_ERROR, "cannot close the log", e);
        }
    }

    /// A number greater than that of every earlier life of this store. If the disk was lost since, it is
    /// another one at least.
    private long nextLife() {
        return (log.beginLife() << LIFE_CHANCE_BITS) + env.random().nextInt(1 << LIFE_CHANCE_BITS);
    }

    private final class ProbedStore implements LivenessLoop.Store {
        @Override
        public void supportChanged() {
            threads.loops().forEach(loop -> loop.post(new LoopEvent.SupportChanged()));
        }

        @Override
        public void probeLoops(Consumer<String> whenThrough) {
            threads.probeLoops(whenThrough);
        }

        @Override
        public void probeAll(Runnable whenThrough) {
            threads.probe(config.supportTimes().givenNanos(), _ -> whenThrough.run());
        }

        @Override
        public boolean isLoading() {
            return writer.isLoading();
        }

        @Override
        public boolean hasProbeAdvanced() {
            return writer.isWorkingTowardsProbe();
        }

        @Override
        public boolean leadsAnyGroup() {
            return replicas.values().stream().anyMatch(each -> each.handle().status().leading());
        }

        @Override
        public boolean isRemoved(NodeId node) {
            return cluster.get().isRemoved(node);
        }
    }

    private void forget(Replica replica) {
        replicas.remove(replica.id(), replica);
        changes.mark(replica.id());
        env.tasks().start("drop-snapshot", () -> receiver.forget(replica.id()));
    }

    private void cleanSnapshots() {
        try {
            files.clean(log.unfinished());
        } catch (IOException e) {
            throw new QuorateException(ErrorCode.IO_ERROR, "cannot tidy up the snapshots", e);
        }
    }

    private final class SnapshotOutbox implements SnapshotDispatcher.Store {
        @Override
        public @Nullable SnapshotSource take(SnapshotOrder order) {
            Replica replica = replicas.get(order.group());
            return replica == null ? null : replica.handle().takeSnapshot(order);
        }

        @Override
        public boolean isUp(NodeId node) {
            return livenessLoop.liveness().answers(node.value());
        }

        @Override
        public String zoneOf(NodeId node) {
            NodeRecord known = cluster.get().nodes().get(node);
            return known == null ? "" : known.zone();
        }

        @Override
        public long bytesPerSecond() {
            return snapshotRate.getAsLong();
        }
    }

    /// Takes snapshots that other stores send.
    private final class SnapshotInbox implements SnapshotReceiver.Inbox {
        @Override
        public @Nullable SnapshotReply judge(GroupId group, Message.InstallSnapshot install) {
            Replica replica = replicas.get(group);
            if (replica == null) {
                return new SnapshotReply.Refused("there is no replica of " + group + " here");
            }
            if (install.snapshot().index() <= log.tombstone(group)) {
                return new SnapshotReply.Refused(
                        "this node left " + group + " at entry " + log.tombstone(group));
            }
            if (replica.handle().status().commitIndex() >= install.snapshot().index()) {
                return new SnapshotReply.Received();
            }
            if (replica.handle().status().members().isEmpty()
                    && !replica.isFresh()
                    && votes(install.snapshot().confState())) {
                return new SnapshotReply.Refused(
                        "this node lost its replica of "
                                + group
                                + ": it must leave the group, and come back as a learner");
            }
            String refusal = replica.stateMachine().refusal(install.snapshot().data());
            return refusal == null ? null : new SnapshotReply.Refused(refusal);
        }

        @Override
        public boolean hasRoomFor(long bytes) {
            return reserve.hasRoomForSnapshot(bytes);
        }

        @Override
        public boolean isBacklogged() {
            return threads.hasInstallBacklog();
        }

        private boolean votes(ConfState members) {
            long self = env.node().value();
            return members.voters().contains(self) || members.votersOutgoing().contains(self);
        }

        @Override
        public void arrived(GroupId group, Message.InstallSnapshot install) {
            post(group, new LoopEvent.SnapshotArrived(group, install));
        }
    }

    /// Posts to the loop of a group, if that is open.
    private void post(GroupId group, LoopEvent event) {
        Replica replica = replicas.get(group);
        if (replica != null) {
            replica.loop().post(event);
        }
    }

    private void receive(RaftBatch batch) {
        unknown.look(batch, replicas::containsKey);
        if (threads.loops().size() == 1) {
            threads.loops().getFirst().post(new LoopEvent.Received(batch.groups()));
            return;
        }
        Map<RaftLoop, List<GroupMessages>> parts = new LinkedHashMap<>();
        for (GroupMessages messages : batch.groups()) {
            Replica replica = replicas.get(messages.group());
            if (replica != null) {
                parts.computeIfAbsent(replica.loop(), _ -> new ArrayList<>()).add(messages);
            }
        }
        parts.forEach((loop, part) -> loop.post(new LoopEvent.Received(part)));
    }
}

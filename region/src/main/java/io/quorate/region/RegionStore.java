package io.quorate.region;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.InvariantBroken;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Tasks;
import io.quorate.raftstore.RaftStore;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.api.MemberChange;
import io.quorate.raftstore.api.ProposeResult;
import io.quorate.raftstore.api.RaftGroup;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionDescriptor;
import io.quorate.region.api.RegionEpoch;
import io.quorate.region.api.RegionError;
import io.quorate.region.api.RegionFaults;
import io.quorate.region.api.RegionHeader;
import io.quorate.region.api.RegionId;
import io.quorate.region.api.RegionLocation;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.api.RegionService;
import io.quorate.region.api.RegionStatus;
import io.quorate.region.api.RowPrograms;
import io.quorate.region.api.StaleSnapshot;
import io.quorate.region.api.StorageEngine;
import io.quorate.region.known.MemoCache;
import io.quorate.region.known.RowCache;
import io.quorate.region.replica.RegionRecords;
import io.quorate.region.replica.RegionReplica;
import io.quorate.region.replica.ReplicaContext;
import io.quorate.region.replica.ReplicaMetrics;
import io.quorate.region.replica.StoreRanges;
import io.quorate.region.route.DirectoryReporter;
import io.quorate.region.route.LocalRegions;
import io.quorate.region.route.RegionDirectory;
import io.quorate.region.route.RegionServices;
import io.quorate.region.split.RegionSize;
import io.quorate.tso.api.Timestamp;
import io.quorate.tso.api.TimestampOracle;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The regions of one node: opens those found on the engine and those that splits make, and answers
/// requests to them.
///
/// Close it before the Raft store that runs its groups, and the engine after both.
public final class RegionStore implements RegionService, LocalRegions, AutoCloseable {
    /// The first region of a cluster; the oracle's group has the number before it.
    public static final RegionId FIRST_REGION = new RegionId(2);

    private static final Logger log = LoggerFactory.getLogger(RegionStore.class);
    private static final long REPORT_NANOS = 1_000_000_000L;

    private final Env env;
    private final RaftStore groups;
    private final StorageEngine engine;
    private final RegionStoreOptions options;
    private final ReplicaContext context;
    private final FlushLoop flushLoop;
    private final SweepLoop sweepLoop;
    private final EngineMonitor monitor;
    private final TimestampCloser closer;
    private final WriteThrottle throttle;
    private final StoreRanges ranges;
    private final ConcurrentSkipListMap<RegionId, RegionReplica> replicas =
            new ConcurrentSkipListMap<>();

    /// One region is opened at a time.
    private final ReentrantLock opening = new ReentrantLock();

    private volatile boolean closed;

    /// Ends what [#manage] started.
    private final List<Runnable> managers = new CopyOnWriteArrayList<>();

    /// A store in which no programs run.
    public RegionStore(
            Env env,
            RaftStore groups,
            StorageEngine engine,
            TimestampOracle oracle,
            RegionStoreOptions options,
            RegionFaults faults) {
        this(env, groups, engine, oracle, options, faults, RowPrograms.NONE);
    }

    /// @param programs what readers may have run where the rows are
    public RegionStore(
            Env env,
            RaftStore groups,
            StorageEngine engine,
            TimestampOracle oracle,
            RegionStoreOptions options,
            RegionFaults faults,
            RowPrograms programs) {
        this.env = env;
        this.groups = groups;
        this.engine = engine;
        this.options = options;
        ranges = new StoreRanges(env.clock(), engine::flush, this::hasAcceptedSnapshot);
        monitor = new EngineMonitor(env, engine);
        closer = new TimestampCloser(env, oracle, replicas);
        throttle = new WriteThrottle(env, monitor::backlog);
        sweepLoop = new SweepLoop(env, replicas::get);
        flushLoop = new FlushLoop(env, engine, options, this::refreshDurableIndexes);
        MemoCache memos = new MemoCache(env.clock(), options.memoBytesMax(), options.memoKeysMin());
        env.metrics().gauge("quorate_region_memo_bytes", memos::bytes);
        RowCache rowCache = new RowCache(options.rowCacheBytesMax());
        env.metrics().gauge("quorate_region_row_cache_bytes", rowCache::bytes);
        context =
                new ReplicaContext(
                        env,
                        engine,
                        oracle,
                        faults,
                        programs,
                        memos,
                        rowCache,
                        ReplicaMetrics.of(env.metrics()),
                        new ComingAndGoing(),
                        flushLoop,
                        ranges,
                        new ReentrantReadWriteLock(),
                        sweepLoop,
                        options.garbageMin());
    }

    /// Makes the first region, which holds all keys, with these replicas. Every one of them is told
    /// the same. Does nothing without replicas, and where the store has regions or had this one. Before
    /// [#start].
    public void bootstrap(List<NodeId> voters) {
        if (voters.isEmpty()
                || !RegionRecords.readDescriptors(engine).isEmpty()
                || groups.hasLeft(FIRST_REGION.group())) {
            return;
        }
        EngineBatch batch = new EngineBatch();
        RegionRecords.putNewRegion(
                batch,
                new RegionDescriptor(
                        FIRST_REGION, new RegionEpoch(1, 1), KeyRange.ALL, List.copyOf(voters)));
        engine.write(batch);
        engine.flush();
    }

    /// Opens every region found on the engine and answers calls from now on.
    public void start() {
        List<RegionDescriptor> found = RegionRecords.readDescriptors(engine);
        ranges.own(found);
        for (RegionDescriptor region : found) {
            open(region, Timestamp.ZERO, Timestamp.ZERO, null);
        }
        for (GroupId group : groups.unfinished()) {
            join(group);
        }
        groups.onUnknownGroup(this::join);
        flushLoop.start();
        sweepLoop.start();
        monitor.start();
        env.metrics().gauge("quorate_region_replicas_count", replicas::size);
        env.network().serve(RegionServices.REGION, (_, request) -> handle(request));
        env.network().serve(RegionServices.LOCATE, (_, range) -> locate(range));
        env.network().serve(RegionServices.READ_INDEX, (_, request) -> closer.readIndexes(request));
        env.network().serve(RegionServices.STATUS, (_, range) -> status(range));
    }

    /// Starts the store's cluster-wide work, such as splits and reports to the directory, and returns its router.
    /// Once, after [#start].
    public RegionRouter manage(RegionManagement management) {
        RegionDirectory.serve(env);
        DirectoryReporter reporter =
                new DirectoryReporter(env, () -> locate(KeyRange.ALL), management.directoryHost());
        managers.add(Periodic.start(env, "region-report", REPORT_NANOS, reporter::report)::stop);
        throttle.listen();
        managers.add(
                Periodic.start(
                                env,
                                "region-backlog",
                                WriteThrottle.ANNOUNCE_NANOS,
                                () -> throttle.announce(management.nodes()))
                        ::stop);
        managers.add(
                Periodic.start(env, "region-close", TimestampCloser.ROUND_NANOS, closer::round)
                        ::stop);
        Splitter splitter = new Splitter(env, this, replicas.values(), management);
        managers.add(
                Periodic.start(
                                env,
                                "region-split",
                                management.split().roundNanos(),
                                splitter::round)
                        ::stop);
        return new RegionRouter(env, this, management.nodes(), management);
    }

    @Override
    public RegionReply handle(RegionRequest request) {
        return handle(request, options.requestTimeoutNanos());
    }

    @Override
    public RegionReply handle(RegionRequest request, long timeoutNanos) {
        if (closed) {
            return new RegionError.ServerBusy("the store is closing");
        }
        RegionReplica replica = replicas.get(request.header().region());
        if (replica == null) {
            return new RegionError.RegionNotFound(request.header().region());
        }
        if (request instanceof RegionRequest.Prewrite prewrite && replica.isLeading()) {
            RegionError refusal = monitor.refusal();
            if (refusal != null) {
                return refusal;
            }
            if (!throttle.admit(prewrite, replica.descriptor().replicas())) {
                return new RegionError.ServerBusy("writes are slowed down for compaction");
            }
        }
        try {
            return replica.handle(request, Math.min(timeoutNanos, options.requestTimeoutNanos()));
        } catch (InvariantBroken broken) {
            // The thread may be that of a statement, which survives other failed checks.
            throw broken.fatal();
        }
    }

    @Override
    public @Nullable RegionReply readHere(
            ByteSlice key, Function<RegionHeader, RegionRequest> request, long timeoutNanos) {
        RegionReplica replica = closed ? null : replicaOf(key);
        if (replica == null) {
            return null;
        }
        RegionDescriptor region = replica.descriptor();
        if (!region.range().contains(key)) {
            return null;
        }
        try {
            return replica.readHere(
                    request.apply(new RegionHeader(region.id(), region.epoch())), timeoutNanos);
        } catch (InvariantBroken broken) {
            throw broken.fatal();
        }
    }

    @Override
    public @Nullable StaleSnapshot staleSnapshot() {
        return closer.snapshot();
    }

    @Override
    public List<RegionLocation> locate(KeyRange range) {
        List<RegionLocation> found = new ArrayList<>();
        for (RegionId id : ranges.in(range)) {
            RegionReplica replica = replicas.get(id);
            if (replica != null) {
                RegionDescriptor region = replica.descriptor();
                if (!region.range().intersect(range).isEmpty()) {
                    found.add(new RegionLocation(region, replica.leader()));
                }
            }
        }
        return found;
    }

    private List<RegionStatus> status(KeyRange range) {
        RegionReplica replica = closed ? null : replicaOf(range.start());
        if (replica == null) {
            return List.of();
        }
        RegionDescriptor region = replica.descriptor();
        if (!region.range().contains(range.start())) {
            return List.of();
        }
        long bytes = RegionSize.estimate(engine, region.range().intersect(range));
        return List.of(
                new RegionStatus(region, replica.leader(), bytes, replica.load().perSecond()));
    }

    private @Nullable RegionReplica replicaOf(ByteSlice key) {
        List<RegionId> owners = ranges.in(new KeyRange(key, key.successor()));
        return owners.isEmpty() ? null : replicas.get(owners.getFirst());
    }

    /// Changes who has replicas of a region that is led from here; see
    /// [RaftGroup#changeMembers]. The region's descriptor follows, with a higher `confVersion`.
    public ProposeResult changeMembers(RegionId region, MemberChange change) {
        RegionReplica replica = replicas.get(region);
        return replica == null
                ? new ProposeResult.NotLeader(null)
                : replica.changeMembers(change, options.requestTimeoutNanos());
    }

    /// Leaves row locks to the next leaders, stops flushing and answers nothing any more.
    /// Requests that wait are answered as busy.
    @Override
    public void close() {
        managers.forEach(Runnable::run);
        replicas.values().stream()
                .filter(RegionReplica::isLeading)
                .map(replica -> env.tasks().start("store-locks", replica::storeLocks))
                .toList()
                .forEach(Tasks.Task::join);
        closed = true;
        monitor.stop();
        sweepLoop.stop();
        flushLoop.stop();
        replicas.values().forEach(RegionReplica::close);
    }

    /// Told by the threads that apply entries.
    private final class ComingAndGoing implements ReplicaContext.Births {
        /// Opening a group touches the disk, so it is done elsewhere.
        @Override
        public void born(
                List<RegionDescriptor> born,
                Timestamp newestRead,
                Timestamp closedAt,
                boolean parentLed) {
            NodeId leader = parentLed ? env.node() : null;
            env.tasks()
                    .start(
                            "open-regions",
                            () -> born.forEach(r -> open(r, newestRead, closedAt, leader)));
        }

        @Override
        public void destroyed(RegionId region) {
            replicas.remove(region);
            log.info("left region={}", region);
        }
    }

    /// @param leader who should lead it first; null if nobody in particular
    private void open(
            RegionDescriptor region,
            Timestamp newestRead,
            Timestamp closedAt,
            @Nullable NodeId leader) {
        opening.lock();
        try {
            if (closed || replicas.containsKey(region.id())) {
                // One that joined before the split came gets a snapshot.
                return;
            }
            if (groups.isDamaged(region.id().group())) {
                joinAnew(region);
                return;
            }
            RegionReplica replica = new RegionReplica(context, region, newestRead);
            replica.closed().closeAt(closedAt, 0);
            RaftGroup group =
                    groups.open(
                            region.id().group(),
                            votersFrom(region.replicas(), leader),
                            replica.stateMachine());
            replica.open(group);
            replicas.put(region.id(), replica);
            if (replica.isSweepBehind()) {
                sweepLoop.wanted(region.id());
            }
        } finally {
            opening.unlock();
        }
        log.info("opened region={} epoch={} range={}", region.id(), region.epoch(), region.range());
    }

    /// Other stores made this one a member of a region. Until its snapshot came it is a replica that
    /// knows nothing. A region that a split is about to make here again is not joined: it would forget
    /// what its log holds.
    private void join(GroupId group) {
        if (group.value() < FIRST_REGION.value()) {
            return;
        }
        RegionId id = new RegionId(group.value());
        opening.lock();
        try {
            if (closed || replicas.containsKey(id) || groups.isAwaited(group)) {
                return;
            }
            join(id);
        } finally {
            opening.unlock();
        }
    }

    /// The log lost something of the region, which waits for a snapshot now. Its records go, so that
    /// nothing relies on its data; that stays until other data takes its place.
    private void joinAnew(RegionDescriptor region) {
        log.warn(
                "region joins anew, its log is damaged region={} epoch={} range={}",
                region.id(),
                region.epoch(),
                region.range());
        EngineBatch records = new EngineBatch();
        RegionRecords.delete(records, region.id());
        engine.write(records);
        ranges.release(region.id());
        join(region.id());
    }

    private void join(RegionId id) {
        RegionReplica replica = RegionReplica.unborn(context, id);
        replica.open(groups.join(id.group(), replica.stateMachine()));
        replicas.put(id, replica);
        log.info("joined region={}", id);
    }

    private boolean hasAcceptedSnapshot(RegionId region) {
        RaftGroup group = groups.group(region.group());
        return group != null && group.status().commitIndex() > 0;
    }

    /// The same voters, the one that should lead first in front.
    private static List<NodeId> votersFrom(List<NodeId> voters, @Nullable NodeId leader) {
        List<NodeId> ordered = new ArrayList<>(voters);
        if (leader != null && ordered.remove(leader)) {
            ordered.addFirst(leader);
        }
        return ordered;
    }

    private void refreshDurableIndexes() {
        replicas.values().forEach(RegionReplica::refreshDurableIndex);
    }
}

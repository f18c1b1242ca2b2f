package io.quorate.region;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.check.InvariantBroken;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Tasks;
import io.quorate.common.error.QuorateException;
import io.quorate.common.internal.Components;
import io.quorate.common.internal.Deadline;
import io.quorate.common.internal.Periodic;
import io.quorate.common.internal.Periodic.Option;
import io.quorate.raftstore.RaftStore;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.api.MemberChange;
import io.quorate.raftstore.api.ProposeResult;
import io.quorate.raftstore.api.RaftGroup;
import io.quorate.region.admission.WriteAdmission;
import io.quorate.region.admission.WriteCost;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.KeyGroups;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.LockInfo;
import io.quorate.region.api.MergePolicy;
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
import io.quorate.region.cache.ColumnCache;
import io.quorate.region.cache.RowCache;
import io.quorate.region.closed.ClosedRecorder;
import io.quorate.region.closed.QuietRegions;
import io.quorate.region.closed.TimestampCloser;
import io.quorate.region.codec.CommitNotice;
import io.quorate.region.codec.ReadIndexRequest;
import io.quorate.region.internal.OverdueNotices;
import io.quorate.region.internal.RegionCall;
import io.quorate.region.internal.RegionCallCodec;
import io.quorate.region.internal.SizeEstimates;
import io.quorate.region.internal.StoreConversion;
import io.quorate.region.internal.maintenance.MaintenanceRequest;
import io.quorate.region.layout.VersionEngine;
import io.quorate.region.maintenance.BackgroundChecks;
import io.quorate.region.maintenance.StoreMaintenance;
import io.quorate.region.merge.Neighbour;
import io.quorate.region.merge.ReshapeRequest;
import io.quorate.region.mvcc.RecordTimes;
import io.quorate.region.replica.ProposalBatch;
import io.quorate.region.replica.RegionReplica;
import io.quorate.region.replica.ReplicaContext;
import io.quorate.region.replica.ReplicaMetrics;
import io.quorate.region.replica.concurrency.InstallBarrier;
import io.quorate.region.replica.state.ChangeIndex;
import io.quorate.region.replica.state.MergedReplicas;
import io.quorate.region.replica.state.RegionRecords;
import io.quorate.region.replica.state.StoreRanges;
import io.quorate.region.route.DirectoryReporter;
import io.quorate.region.route.LocalRegions;
import io.quorate.region.route.RegionDirectory;
import io.quorate.region.route.RegionServices;
import io.quorate.region.split.RegionSize;
import io.quorate.tso.api.Timestamp;
import io.quorate.tso.api.TimestampOracle;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The regions of one node: opens those found on the engine and those that splits make, and answers
/// requests to them.
///
/// It starts in two stages. After [#start] it serves its own replicas, and after [#manage] it also takes part in the work of the
/// cluster. Both add to one list of [Components], which [#close] stops in reverse, also after a stage has failed.
///
/// Close it before the Raft store that runs its groups, and the engine after both.
public final class RegionStore implements RegionService, LocalRegions, AutoCloseable {
    /// The first region of a cluster; the oracle's group has the number before it.
    public static final RegionId FIRST_REGION = new RegionId(2);

    private static final Logger log = LoggerFactory.getLogger(RegionStore.class);
    private static final long REPORT_NANOS = 1_000_000_000L;
    private static final long READ_INDEX_NANOS = 500_000_000L;

    private final Env env;
    private final RaftStore groups;
    private final VersionEngine engine;
    private final RegionStoreOptions options;
    private final ReplicaContext context;
    private volatile KeyGroups keyGroups = KeyGroups.NONE;
    private volatile @Nullable KeyRange systemKeys;
    private final FlushLoop flushLoop;
    private final SweepLoop sweepLoop;
    private final ReclaimLoop reclaimLoop;
    private final EngineMonitor monitor;
    private final ClosedRecorder recorder;
    private final TimestampCloser closer;
    private final CommitNotices notices;
    private final StrayDecisions strays;
    private final StoreMaintenance maintenance;
    private final WriteAdmission admission;
    private final StoreRanges ranges;
    private final MergedReplicas merged;
    private final StoreBirth birth;
    private final TimestampOracle oracle;
    private final ConcurrentSkipListMap<RegionId, RegionReplica> replicas =
            new ConcurrentSkipListMap<>();

    private volatile boolean closed;

    /// The splits that are applied and whose new regions are not all open yet.
    private final AtomicInteger splitsOpening = new AtomicInteger();

    /// Starts the rounds of merges; set by [#manage].
    private volatile @Nullable Consumer<MergePolicy> mergeStarter;

    private final Components components = new Components();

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
            StorageEngine stored,
            TimestampOracle oracle,
            RegionStoreOptions options,
            RegionFaults faults,
            RowPrograms programs) {
        this.env = env;
        this.groups = groups;
        engine = new VersionEngine(stored);
        this.options = options;
        ranges = new StoreRanges(env.clock(), engine::flush, this::hasAcceptedSnapshot);
        merged = new MergedReplicas(engine, ranges, this::mergedAway);
        this.oracle = oracle;
        birth = new StoreBirth(engine);
        strays = new StrayDecisions(env);
        flushLoop = new FlushLoop(env, engine, options, this::refreshDurableIndexes);
        // A flush lets the log before it go.
        monitor = new EngineMonitor(env, engine, groups.diskReserve(), flushLoop::flushSoon);
        admission = new WriteAdmission(env, groups, monitor::backlog);
        sweepLoop = new SweepLoop(env, env.resourceUse().processors(), replicas::get);
        reclaimLoop = new ReclaimLoop(env, engine, () -> !groups.diskReserve().isLow());
        ColumnCache columnCache =
                new ColumnCache(env.clock(), options.memoBytesMax(), options.memoKeysMin());
        env.metrics().gauge("quorate_region_memo_bytes", columnCache::bytes);
        RowCache rowCache = new RowCache(options.rowCacheBytesMax());
        env.metrics().gauge("quorate_region_row_cache_bytes", rowCache::bytes);
        context =
                new ReplicaContext(
                        env,
                        engine,
                        oracle,
                        faults,
                        programs,
                        columnCache,
                        rowCache,
                        new RecordTimes.Table(),
                        ReplicaMetrics.of(env.metrics()),
                        new ComingAndGoing(),
                        flushLoop,
                        ranges,
                        merged,
                        new InstallBarrier(),
                        sweepLoop,
                        options.garbageMin(),
                        groups.changes(),
                        groups.requests(),
                        groups::propose,
                        strays::commit,
                        new OverdueNotices(),
                        new AtomicLong());
        recorder = new ClosedRecorder(env, groups);
        closer = new TimestampCloser(context, replicas, recorder);
        notices = new CommitNotices(context, replicas);
        maintenance = new StoreMaintenance(env, groups, engine, replicas, this::resignAndDrop);
        components.onStop(this::closeReplicas);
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
        birth.set(FIRST_REGION);
    }

    /// Opens every region found on the engine and answers calls from now on.
    public void start() {
        openReplicas();
        components.start(flushLoop::start, flushLoop::stop);
        components.start(sweepLoop::start, sweepLoop::stop);
        components.start(monitor::start, monitor::stop);
        components.start(() -> admission.start(replicas::get), admission::stop);
        components.start(reclaimLoop::start, reclaimLoop::stop);
        components.start(notices::start, notices::stop);
        components.start(this::serve, this::stopServing);
    }

    private void openReplicas() {
        if (groups.hasDamage()) {
            birth.set(null);
        }
        List<RegionDescriptor> found = RegionRecords.readDescriptors(engine);
        ranges.own(found);
        // Snapshots are finished first: they may replace other replicas.
        for (GroupId group : groups.unfinished()) {
            open(new RegionId(group.value()), null);
            join(group);
        }
        for (RegionDescriptor region : found) {
            open(region.id(), null);
        }
        groups.onUnknownGroup(this::invited);
        groups.onUnknownCandidate(this::joinIfFresh);
    }

    private void serve() {
        env.metrics().gauge("quorate_region_replicas_count", replicas::size);
        env.network()
                .serve(
                        RegionServices.REGION,
                        (_, call) -> execute(call, options.requestTimeoutNanos()));
        env.network()
                .serve(
                        RegionServices.BATCH,
                        (_, calls) -> executeAll(calls, RegionServices.BATCH_NANOS));
        env.network().listen(CommitNotice.TOPIC, (_, notice) -> notices.receive(notice, false));
        env.network().serve(RegionServices.LOCATE, (_, range) -> locate(range));
        env.network().serve(RegionServices.READ_INDEX, (_, request) -> readIndex(request));
        QuietRegions quiet = new QuietRegions(context, replicas);
        env.network().serve(RegionServices.CLOSE, (_, request) -> quiet.close(request));
        env.network().serve(RegionServices.STATUS, (_, range) -> status(range));
        env.network()
                .serve(
                        SizeEstimates.SERVICE,
                        (_, range) -> closed ? -1 : RegionSize.withLocks(engine, range));
        env.network()
                .serve(MaintenanceRequest.SERVICE, (_, request) -> maintenance.handle(request));
    }

    /// For Quorate's own modules. Its type is internal, so any release may change it.
    public StoreConversion conversion() {
        return reclaimLoop.conversion();
    }

    /// Starts the store's cluster-wide work, such as splits and reports to the directory, and returns its router.
    /// Once, after [#start].
    public RegionRouter manage(RegionManagement management) {
        RegionDirectory.serve(env);
        DirectoryReporter reporter =
                new DirectoryReporter(
                        env,
                        groups.changes().reader(),
                        this::locationOf,
                        management.directoryHost());
        repeat("region-report", REPORT_NANOS, reporter::report);

        KeyGroups current = key -> keyGroups.startOf(key);
        RegionRouter router = new RegionRouter(env, this, management.nodes(), management, current);
        components.start(() -> strays.start(router), strays::stop);
        repeat(
                "region-admission",
                WriteAdmission.ROUND_NANOS,
                () -> admission.round(management.nodes()));
        groups.healthModel().onUnresponsive(router::replaceLeaders);
        repeat("region-close", TimestampCloser.ROUND_NANOS, closer::round);
        Periodic recording =
                new Periodic(
                        env, "region-record-closed", Option.CANCELLABLE, Option.PLATFORM_THREAD);
        components.onStop(recording.start(ClosedRecorder.ROUND_NANOS, recorder::round)::stop);

        Splitter splitter = new Splitter(env, groups, replicas, management, current);
        repeat("region-split", management.split().roundNanos(), splitter::round);

        serveMerges(management, splitter, new RegionLeaders(env, router));
        return router;
    }

    /// From now on the replicas of each region that is led here are compared once in that time, and a bad one is rebuilt.
    /// Once, after [#manage].
    public void checkReplicasEvery(Duration interval) {
        Check.that(interval.toMillis() > 0, "an interval takes time");
        BackgroundChecks checks = new BackgroundChecks(env, replicas.values(), interval.toMillis());
        repeat(
                "region-check",
                Math.min(interval.toMillis(), BackgroundChecks.ROUND_NANOS / 1_000_000) * 1_000_000,
                checks::round);
    }

    /// From now on automatic splits keep these groups whole where they can.
    public void keepTogether(KeyGroups together) {
        keyGroups = together;
    }

    /// From now on these keys may be written from the disks' reserves, when all other writes are refused.
    public void keepWritable(KeyRange keys) {
        systemKeys = keys;
    }

    /// From now on the regions that are led here take over small idle neighbours. Once, after [#manage].
    public void startMerging(MergePolicy policy) {
        Check.present(mergeStarter, "a store is managed before it merges").accept(policy);
    }

    /// A store takes part in the merges of others, and ends those that it inherits, even if it starts none.
    private void serveMerges(
            RegionManagement management, Splitter splitter, RegionLeaders leaders) {
        SplitConfig config = management.split();
        Merges merges =
                new Merges(env, engine, oracle, replicas, groups.changes().reader(), leaders);
        Merger merger =
                new Merger(
                        env,
                        replicas,
                        groups.changes().reader(),
                        groups.regionPlacement(),
                        leaders,
                        merges,
                        config);
        groups.regionPlacement().attach(new StoreRegions(replicas, splitter, merger, config));
        env.network().serve(Neighbour.SERVICE, (_, region) -> merger.describe(region));
        env.network()
                .serve(
                        ReshapeRequest.SERVICE,
                        (_, request) ->
                                !closed
                                        && switch (request) {
                                            case ReshapeRequest.Log step -> merges.log(step);
                                            case ReshapeRequest.Confirm confirm ->
                                                    merges.confirm(confirm);
                                            case ReshapeRequest.Split split ->
                                                    splitter.split(split);
                                            case ReshapeRequest.Scatter scatter ->
                                                    splitter.scatter(scatter.region());
                                        });
        StaleReplicas stale =
                new StaleReplicas(
                        env,
                        groups,
                        closer.awake(),
                        merged,
                        management.directoryHost(),
                        this::discardUnopened);
        repeat(
                "region-birth",
                REPORT_NANOS,
                () -> birth.drawIfUnknown(management.allocateIds(), groups.forgetfulReplicas()));
        repeat("region-stale", StaleReplicas.ROUND_NANOS, stale::round);
        repeat("region-unmerge", config.roundNanos(), merges::recover);
        mergeStarter =
                policy -> {
                    if (config.mergeIdleNanos() > 0) {
                        repeat("region-merge", config.roundNanos(), () -> merger.round(policy));
                    }
                };
    }

    private void repeat(String name, long pauseNanos, Runnable round) {
        components.onStop(
                new Periodic(env, name, Option.CANCELLABLE).start(pauseNanos, round)::stop);
    }

    @Override
    public RegionReply handle(RegionRequest request) {
        return handle(request, options.requestTimeoutNanos());
    }

    public RegionReply handle(RegionRequest request, long timeoutNanos) {
        return execute(RegionCallCodec.fromReleased(request), timeoutNanos);
    }

    @Override
    public RegionReply execute(RegionCall call, long timeoutNanos) {
        RegionRequest request = call.request();
        if (closed) {
            // A caller would wait for a busy store, but asks the other replicas after this.
            return new RegionError.NotLeader(null);
        }
        RegionReplica replica = replicas.get(request.header().region());
        if (replica == null) {
            return absent(request.header().region());
        }
        long usualNanos = Math.min(timeoutNanos, options.requestTimeoutNanos());
        if ((request instanceof RegionRequest.Prewrite
                        || request instanceof RegionRequest.Ingest
                        || request instanceof RegionRequest.Load)
                && replica.isLeading()) {
            WriteCost cost = WriteCost.of(request);
            RegionError refusal = refusalOfData(request, cost);
            if (refusal != null) {
                return refusal;
            }
            return admission.run(
                    cost,
                    replica.descriptor(),
                    () -> executeOn(replica, call, usualNanos + cost.extraNanos()));
        }
        return executeOn(replica, call, usualNanos);
    }

    @Override
    public List<RegionReply> executeAll(List<RegionCall> calls, long timeoutNanos) {
        try {
            return new CallBatch(this, context)
                    .run(calls, Math.min(timeoutNanos, options.requestTimeoutNanos()));
        } catch (InvariantBroken broken) {
            throw broken.fatal();
        }
    }

    @Override
    public void receive(CommitNotice notice) {
        notices.receive(notice, true);
    }

    /// See [RegionReplica#stage]. Null where the call has to be [executed][#execute].
    @Nullable Supplier<RegionReply> stage(RegionCall call, ProposalBatch batch, Deadline deadline) {
        RegionRequest request = call.request();
        RegionReplica replica = closed ? null : replicas.get(request.header().region());
        if (replica == null) {
            return null;
        }
        if (!(request instanceof RegionRequest.Prewrite)) {
            return replica.stage(request, batch, deadline);
        }
        WriteCost cost = WriteCost.of(request);
        if (!replica.isLeading()
                || refusalOfData(request, cost) != null
                || !admission.admitsAtOnce(cost, replica.descriptor())) {
            return null;
        }
        return replica.stage(request, batch, deadline);
    }

    /// Why a leader takes no new data now; null if it does.
    private @Nullable RegionError refusalOfData(RegionRequest request, WriteCost cost) {
        RegionError refusal = monitor.refusal();
        if (refusal != null) {
            return cost.isBulk() && refusal instanceof RegionError.ServerBusy
                    ? WriteAdmission.THROTTLED
                    : refusal;
        }
        GroupId group = request.header().region().group();
        return groups.hasRoomFor(group) || (mayUseReserve(request) && groups.hasReserveFor(group))
                ? null
                : new RegionError.DiskFull();
    }

    private RegionReply executeOn(RegionReplica replica, RegionCall call, long timeoutNanos) {
        RegionCall complete = call;
        if (call.drawsTimestamp()) {
            try {
                complete = call.withDrawn(oracle.next());
            } catch (QuorateException unreachable) {
                return new RegionError.ServerBusy(unreachable.message());
            }
        }
        try {
            return replica.handle(complete, timeoutNanos);
        } catch (InvariantBroken broken) {
            // The thread may be that of a statement, which survives other failed checks.
            throw broken.fatal();
        }
    }

    private boolean mayUseReserve(RegionRequest request) {
        KeyRange keys = systemKeys;
        return keys != null
                && request instanceof RegionRequest.Prewrite prewrite
                && prewrite.mutations().stream().allMatch(each -> keys.contains(each.key()));
    }

    /// Names the successor of a region that was merged away.
    private RegionError absent(RegionId region) {
        ByteSlice start = RegionRecords.tombstone(engine, region);
        RegionReplica successor = start == null ? null : replicaOf(start);
        return successor == null
                ? new RegionError.RegionNotFound(region)
                : new RegionError.EpochNotMatch(List.of(successor.descriptor()));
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

    /// The first locks that this store's replica of a region has now, for display. A follower's may be outdated.
    public List<LockInfo> localLocks(RegionId region) {
        RegionReplica replica = closed ? null : replicas.get(region);
        return replica == null ? List.of() : replica.localLocks();
    }

    private @Nullable RegionLocation locationOf(RegionId id) {
        RegionReplica replica = replicas.get(id);
        return replica == null ? null : new RegionLocation(replica.descriptor(), replica.leader());
    }

    private long readIndex(ReadIndexRequest request) {
        RegionReplica replica = replicas.get(request.header().region());
        if (replica == null) {
            return 0;
        }
        Deadline deadline = Deadline.in(env, READ_INDEX_NANOS);
        // The follower learns decisions only from the log.
        replica.logDecided(request.range(), request.read(), deadline);
        return replica.readIndex(request.header(), request.range(), request.read(), deadline);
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
        KeyRange part = region.range().intersect(range);
        long bytes =
                part.equals(region.range())
                        ? RegionSize.estimate(engine, part)
                        : RegionSize.ofPart(engine, part);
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
        components.stop();
    }

    /// Replicates the row locks that leaders hold in memory, and then refuses requests. It also ends long waits inside the engine,
    /// because the loops that stop next may be in one.
    private void stopServing() {
        replicas.values().stream()
                .filter(RegionReplica::isLeading)
                .map(replica -> env.tasks().start("store-locks", replica::storeLocks))
                .toList()
                .forEach(Tasks.Task::join);
        closed = true;
        maintenance.close();
        engine.stopWaiting();
    }

    private void closeReplicas() {
        // A store that never came to serve must open no more regions either, and its
        // appliers must not wait for disk space: the Raft store joins them when it closes.
        closed = true;
        engine.stopWaiting();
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
                @Nullable NodeId parentLeader) {
            Origin origin = new Origin(newestRead, closedAt, parentLeader);
            splitsOpening.incrementAndGet();
            env.tasks()
                    .start(
                            "open-regions",
                            () -> {
                                try {
                                    born.forEach(region -> open(region.id(), origin));
                                } finally {
                                    splitsOpening.decrementAndGet();
                                }
                            });
        }

        @Override
        public void destroyed(RegionId region) {
            replicas.remove(region);
            groups.changes().mark(region.group());
            log.info("left region={}", region);
        }

        @Override
        public void lost(RegionId region) {
            log.warn("replica joins anew, it lacks the source of a merge region={}", region);
            env.tasks().start("drop-" + region, () -> resignAndDrop(region.group()));
        }
    }

    /// The followers of an idle group wait for its leader as long as its store is up.
    private void resignAndDrop(GroupId id) {
        RaftGroup group = groups.group(id);
        for (int tries = 0; group != null && group.status().leading() && !closed; tries++) {
            List<NodeId> voters = group.status().voters();
            NodeId heir = voters.get(tries % voters.size());
            if (!heir.equals(env.node())) {
                group.transferLeadership(heir);
            }
            env.tasks().sleepNanos(REPORT_NANOS);
        }
        groups.drop(id);
    }

    /// What a region inherits from the one that it was split off.
    ///
    /// @param leader who should lead it first; null if nobody in particular
    private record Origin(Timestamp newestRead, Timestamp closedAt, @Nullable NodeId leader) {}

    private void mergedAway(RegionId region) {
        RegionReplica replica = replicas.remove(region);
        if (replica != null) {
            replica.mergedAway();
            groups.drop(region.group());
        }
    }

    /// Opens a region if the engine still has it.
    ///
    /// @param origin null for one that was found at the start
    private void open(RegionId id, @Nullable Origin origin) {
        whileNothingChanges(() -> {
            RegionDescriptor region = RegionRecords.descriptor(engine, id);
            if (closed || replicas.containsKey(id)) {
                // One that joined before the split came gets a snapshot.
                return;
            }
            if (region == null) {
                ranges.release(id);
            } else if (groups.isDamaged(id.group())
                    || (origin != null
                            && (groups.hasLeft(id.group()) || groups.group(id.group()) != null))) {
                joinAnew(region);
            } else {
                open(
                        region,
                        origin == null ? new Origin(Timestamp.ZERO, Timestamp.ZERO, null) : origin);
            }
        });
    }

    private void open(RegionDescriptor region, Origin origin) {
        RegionReplica replica = new RegionReplica(context, region, origin.newestRead());
        replica.closed().closeAt(origin.closedAt(), 0);
        replica.open(
                groups.open(
                        region.id().group(),
                        votersFrom(region.replicas(), origin.leader()),
                        replica.stateMachine()));
        replicas.put(region.id(), replica);
        groups.changes().mark(region.id().group());
        if (replica.isSweepBehind()) {
            sweepLoop.wanted(region.id());
        }
        log.info("opened region={} epoch={} range={}", region.id(), region.epoch(), region.range());
    }

    private void discardUnopened() {
        whileNothingChanges(groups::discardUnopened);
    }

    /// No other region is opened, joined or merged away meanwhile.
    private void whileNothingChanges(Runnable body) {
        merged.exclusive().lock();
        try {
            body.run();
        } finally {
            merged.exclusive().unlock();
        }
    }

    /// Joins a region, unless the regions of a split are about to open. Otherwise this could happen:
    ///
    /// 1. A split is applied, and another thread is started to open its new regions.
    /// 2. An invitation arrives first, for one of them or for a region that a later split in their logs will make.
    /// 3. The store joins with an empty replica, which discards that region's log and its right to vote.
    ///
    /// An invitation that is ignored here is repeated.
    private void invited(GroupId group) {
        whileNothingChanges(() -> {
            if (splitsOpening.get() == 0) {
                join(group);
            }
        });
    }

    /// Other stores made this one a member of a region. Until its snapshot came it is a replica that
    /// knows nothing. A region that a split is about to make here again is not joined: it would forget
    /// what its log holds.
    private void join(GroupId group) {
        if (group.value() < FIRST_REGION.value()) {
            return;
        }
        RegionId id = new RegionId(group.value());
        whileNothingChanges(() -> {
            if (!closed
                    && !replicas.containsKey(id)
                    && !groups.isAwaited(group)
                    && RegionRecords.tombstone(engine, id) == null) {
                join(id);
            }
        });
    }

    /// A region that has no leader yet may need this store's vote.
    private void joinIfFresh(GroupId group) {
        if (isFresh(new RegionId(group.value()))) {
            invited(group);
        }
    }

    private boolean isFresh(RegionId region) {
        return birth.precedes(region) && !groups.hasTraceOf(region.group());
    }

    /// The log lost or discarded something of the region, which waits for a snapshot now. Its records go, so that
    /// nothing relies on its data; that stays until other data takes its place.
    private void joinAnew(RegionDescriptor region) {
        log.warn(
                "region joins anew, its log is damaged or gone region={} epoch={} range={}",
                region.id(),
                region.epoch(),
                region.range());
        EngineBatch records = new EngineBatch();
        ChangeIndex.delete(engine, region.id());
        RegionRecords.delete(records, region.id());
        engine.write(records);
        ranges.release(region.id());
        join(region.id());
    }

    /// A replica that is still being destroyed is joined at the leader's next invitation.
    private void join(RegionId id) {
        if (groups.group(id.group()) != null) {
            return;
        }
        RegionReplica replica = RegionReplica.unborn(context, id);
        replica.open(
                isFresh(id)
                        ? groups.joinFresh(id.group(), replica.stateMachine())
                        : groups.join(id.group(), replica.stateMachine()));
        replicas.put(id, replica);
        groups.changes().mark(id.group());
        log.info("joined region={}", id);
    }

    private boolean hasAcceptedSnapshot(RegionId region) {
        RaftGroup group = groups.group(region.group());
        return group != null && group.status().commitIndex() > group.status().appliedIndex();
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

package io.quorate.region;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.check.InvariantBroken;
import io.quorate.common.env.Env;
import io.quorate.common.env.Network;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Tasks;
import io.quorate.common.error.QuorateException;
import io.quorate.common.internal.Components;
import io.quorate.common.internal.Deadline;
import io.quorate.common.internal.Periodic;
import io.quorate.common.internal.Periodic.Option;
import io.quorate.common.limit.Permits;
import io.quorate.common.metrics.Limiter;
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
import io.quorate.region.api.Mutation;
import io.quorate.region.api.RegionCall;
import io.quorate.region.api.RegionDescriptor;
import io.quorate.region.api.RegionEpoch;
import io.quorate.region.api.RegionError;
import io.quorate.region.api.RegionFaults;
import io.quorate.region.api.RegionHeader;
import io.quorate.region.api.RegionId;
import io.quorate.region.api.RegionLocation;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RegionRequest;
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
import io.quorate.region.expiry.HistoryExpiry;
import io.quorate.region.expiry.StoreFence;
import io.quorate.region.internal.CollectionSurvey;
import io.quorate.region.internal.OverdueNotices;
import io.quorate.region.internal.RangeCuts;
import io.quorate.region.internal.SizeEstimates;
import io.quorate.region.internal.maintenance.MaintenanceRequest;
import io.quorate.region.layout.VersionEngine;
import io.quorate.region.maintenance.BackgroundChecks;
import io.quorate.region.maintenance.StoreMaintenance;
import io.quorate.region.merge.Neighbour;
import io.quorate.region.merge.ReshapeRequest;
import io.quorate.region.mvcc.RecordTimes;
import io.quorate.region.replica.ChangedKeysCache;
import io.quorate.region.replica.ProposalBatch;
import io.quorate.region.replica.RegionReplica;
import io.quorate.region.replica.ReplicaContext;
import io.quorate.region.replica.ReplicaMetrics;
import io.quorate.region.replica.WholeCommit;
import io.quorate.region.replica.concurrency.InstallBarrier;
import io.quorate.region.replica.state.MergedReplicas;
import io.quorate.region.replica.state.RegionRecords;
import io.quorate.region.replica.state.StoreData;
import io.quorate.region.replica.state.StoreRanges;
import io.quorate.region.route.DirectoryReporter;
import io.quorate.region.route.LocalRegions;
import io.quorate.region.route.RegionDirectory;
import io.quorate.region.route.RegionServices;
import io.quorate.region.route.ScanReplicas;
import io.quorate.region.split.RegionSize;
import io.quorate.tso.api.TimestampOracle;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The regions of one node. It answers the requests to them, and runs their background work.
///
/// It starts in two stages, and each creates the part that the next one needs. [#start] creates the
/// [ReplicaOpener], and the store serves its own replicas. [#manage] creates the [StoreRegions], and the
/// store takes part in the work of the cluster. Both add to one list of [Components], which [#close]
/// stops in reverse, also after a stage has failed.
///
/// Close it before the Raft store that runs its groups, and the engine after both.
public final class RegionStore implements LocalRegions, AutoCloseable {
    /// The first region of a cluster; the oracle's group has the number before it.
    public static final RegionId FIRST_REGION = new RegionId(2);

    private static final long REPORT_NANOS = 1_000_000_000L;
    private static final long READ_INDEX_NANOS = 500_000_000L;

    /// Each read for a backup holds a file's pages, and may build a list of changed keys.
    private static final int BACKUP_READS_MAX = 8;

    private final Env env;
    private final RaftStore groups;
    private final VersionEngine engine;
    private final RegionStoreOptions options;
    private final ReplicaContext context;
    private volatile KeyGroups keyGroups = KeyGroups.NONE;
    private volatile @Nullable KeyRange systemKeys;
    private final FlushLoop flushLoop;
    private final HistoryExpiry expiry;
    private final ReclaimLoop reclaimLoop;
    private final EngineMonitor monitor;
    private final ClosedRecorder recorder;
    private final TimestampCloser closer;
    private final CommitNotices notices;
    private final StrayDecisions strays;
    private final StoreMaintenance maintenance;
    private final WriteAdmission admission;
    private final StoreBirth birth;
    private final ConcurrentSkipListMap<RegionId, RegionReplica> replicas =
            new ConcurrentSkipListMap<>();

    private volatile boolean closed;

    // Each is null until its stage has started.
    private volatile @Nullable ReplicaOpener opener;
    private volatile @Nullable StoreRegions placed;

    private final Components components = new Components();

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
        engine.limitWritesBy(groups.writeLimiter());
        env.metrics().counter("quorate_region_converted_bytes_total").add(engine.convertedBytes());
        env.metrics().gauge("quorate_region_unconverted_stores_count", () -> 0);
        this.options = options;
        birth = new StoreBirth(engine);
        strays = new StrayDecisions(env);
        flushLoop = new FlushLoop(env, engine, options, this::refreshDurableIndexes);
        // A flush lets the log before it go.
        monitor = new EngineMonitor(env, engine, groups.diskReserve(), flushLoop::flushSoon);
        admission = new WriteAdmission(env, groups, monitor::backlog);
        reclaimLoop = new ReclaimLoop(env, engine);
        context =
                new ReplicaContext(
                        env,
                        groups,
                        newData(),
                        oracle,
                        faults,
                        programs,
                        flushLoop,
                        this::collected,
                        strays::commit,
                        ReplicaMetrics.of(env.metrics()),
                        new OverdueNotices(),
                        new ChangedKeysCache(),
                        new Permits(env, Limiter.BACKUP_READS, BACKUP_READS_MAX),
                        new AtomicLong());
        expiry = new HistoryExpiry(context, replicas.values(), this::shrank);
        env.metrics().gauge("quorate_region_sweep_lag_seconds", expiry::lagSeconds);
        recorder = new ClosedRecorder(env, groups);
        closer = new TimestampCloser(env, oracle, groups.changes().reader(), replicas, recorder);
        notices = new CommitNotices(env, groups, strays, replicas);
        maintenance = new StoreMaintenance(env, groups, engine, replicas);
        components.onStop(this::closeReplicas);
    }

    private StoreData newData() {
        StoreRanges ranges =
                new StoreRanges(
                        env.clock(),
                        () -> engine.withoutWriteLimit(engine::flush),
                        this::hasAcceptedSnapshot);
        ColumnCache columns =
                new ColumnCache(env.clock(), options.memoBytesMax(), options.memoKeysMin());
        env.metrics().gauge("quorate_region_memo_bytes", columns::bytes);
        RowCache rows = new RowCache(options.rowCacheBytesMax());
        env.metrics().gauge("quorate_region_row_cache_bytes", rows::bytes);
        MergedReplicas merged = new MergedReplicas(engine, ranges, this::mergedAway);
        return new StoreData(
                engine,
                ranges,
                merged,
                columns,
                rows,
                new InstallBarrier(),
                new RecordTimes.Table());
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
        Check.that(opener == null, "a store is bootstrapped before it starts");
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
        ReplicaOpener started =
                new ReplicaOpener(
                        context, replicas, birth, maintenance::resignAndDrop, () -> closed);
        started.start();
        opener = started;
        components.start(flushLoop::start, flushLoop::stop);
        components.start(expiry::start, expiry::stop);
        components.start(monitor::start, monitor::stop);
        components.start(() -> admission.start(replicas::get), admission::stop);
        components.start(reclaimLoop::start, reclaimLoop::stop);
        components.start(notices::start, notices::stop);
        components.start(this::serve, this::stopServing);
    }

    private void serve() {
        Network network = env.network();
        env.metrics().gauge("quorate_region_replicas_count", replicas::size);
        network.serve(
                RegionServices.REGION, (_, call) -> execute(call, options.requestTimeoutNanos()));
        network.serve(
                RegionServices.BATCH, (_, calls) -> executeAll(calls, RegionServices.BATCH_NANOS));
        network.listen(CommitNotice.TOPIC, (_, notice) -> notices.receive(notice, false));
        network.serve(RegionServices.LOCATE, (_, range) -> locate(range));
        network.serve(RegionServices.READ_INDEX, (_, request) -> readIndex(request));
        QuietRegions quiet = new QuietRegions(context, replicas);
        network.serve(RegionServices.CLOSE, (_, request) -> quiet.close(request));
        network.serve(CollectionSurvey.SERVICE, (_, marks) -> survey(marks));
        network.serve(RegionServices.STATUS, (_, range) -> status(range));
        network.serve(
                SizeEstimates.SERVICE,
                (_, range) -> closed ? -1 : RegionSize.withLocks(engine, range));
        network.serve(
                RangeCuts.SERVICE, (_, range) -> closed ? List.of() : RangeCuts.in(engine, range));
        network.serve(MaintenanceRequest.SERVICE, (_, request) -> maintenance.handle(request));
    }

    /// Starts the store's cluster-wide work, such as splits and reports to the directory, and returns its router.
    /// Once, after [#start].
    public RegionRouter manage(RegionManagement management) {
        ReplicaOpener started = Check.present(opener, "a store is started before it is managed");
        RegionDirectory.serve(env);
        DirectoryReporter reporter =
                new DirectoryReporter(
                        env,
                        groups.changes().reader(),
                        this::locationOf,
                        management.directoryHost());
        repeat("region-report", REPORT_NANOS, reporter::report);

        KeyGroups current = key -> keyGroups.startOf(key);
        RegionRouter router =
                new RegionRouter(
                        env,
                        this,
                        management.nodes(),
                        management,
                        current,
                        () ->
                                groups.healthModel()
                                        .healthyWithin(ScanReplicas.ROUND_TRIP_MICROS_MAX));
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
        placed = serveMerges(management.split(), splitter, new RegionLeaders(env, router));
        repeat(
                "region-birth",
                REPORT_NANOS,
                () -> birth.drawIfUnknown(management.allocateIds(), groups.forgetfulReplicas()));
        StaleReplicas stale =
                new StaleReplicas(context, started, closer.awake(), management.directoryHost());
        repeat("region-stale", StaleReplicas.ROUND_NANOS, stale::round);
        return router;
    }

    /// A store takes part in the merges of others, and ends those that it inherits, even if it starts none.
    private StoreRegions serveMerges(SplitConfig config, Splitter splitter, RegionLeaders leaders) {
        Merges merges = new Merges(context, replicas, leaders);
        Merger merger = new Merger(context, replicas, leaders, merges, config);
        StoreRegions regions = new StoreRegions(replicas, splitter, merger, config);
        groups.regionPlacement().attach(regions);
        env.network().serve(Neighbour.SERVICE, (_, region) -> merger.describe(region));
        env.network()
                .serve(ReshapeRequest.SERVICE, (_, request) -> reshape(request, splitter, merges));
        repeat("region-unmerge", config.roundNanos(), merges::recover);
        return regions;
    }

    private boolean reshape(ReshapeRequest request, Splitter splitter, Merges merges) {
        return !closed
                && switch (request) {
                    case ReshapeRequest.Log step -> merges.log(step);
                    case ReshapeRequest.Confirm confirm -> merges.confirm(confirm);
                    case ReshapeRequest.Split split -> splitter.split(split);
                    case ReshapeRequest.Scatter scatter -> splitter.scatter(scatter.region());
                };
    }

    /// From now on the replicas of each region that is led here are compared once in that time, and a bad one is rebuilt.
    /// Call it once.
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

    /// From now on the regions that are led here take over neighbours that are small and idle, or that commit together with
    /// them. Once, after [#manage].
    public void startMerging(MergePolicy policy) {
        StoreRegions parts = Check.present(placed, "a store is managed before it merges");
        if (parts.config().mergeIdleNanos() > 0) {
            repeat("region-merge", parts.config().roundNanos(), () -> parts.merger().round(policy));
        }
    }

    private void repeat(String name, long pauseNanos, Runnable round) {
        components.onStop(
                new Periodic(env, name, Option.CANCELLABLE).start(pauseNanos, round)::stop);
    }

    public RegionReply handle(RegionRequest request) {
        return handle(request, options.requestTimeoutNanos());
    }

    public RegionReply handle(RegionRequest request, long timeoutNanos) {
        return execute(RegionCall.of(request), timeoutNanos);
    }

    @Override
    public RegionReply execute(RegionCall call, long timeoutNanos) {
        WholeCommit whole = call.leaderDecides() ? wholeCommitOf(List.of(call)) : null;
        if (whole == null) {
            return executePart(call, null, timeoutNanos);
        }
        Deadline deadline = Deadline.in(env, Math.min(timeoutNanos, options.requestTimeoutNanos()));
        RegionReply reply = executePart(call, whole.part(0), timeoutNanos);
        return whole.conclude(List.of(reply), deadline).getFirst();
    }

    /// See [WholeCommit#of].
    @Nullable WholeCommit wholeCommitOf(List<RegionCall> calls) {
        return WholeCommit.of(calls, context, this::receive);
    }

    /// Runs a call to one region, which may be part of a batch.
    ///
    /// @param part null unless the call belongs to a whole commit
    RegionReply executePart(RegionCall call, WholeCommit.@Nullable Part part, long timeoutNanos) {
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
                    () -> executeOn(replica, call, part, usualNanos + cost.extraNanos()));
        }
        return executeOn(replica, call, part, usualNanos);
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
    public boolean readsSlowly() {
        return engine.readsSlowly();
    }

    @Override
    public void receive(CommitNotice notice) {
        notices.receive(notice, true);
    }

    /// See [RegionReplica#stage]. Null where the call has to be [executed][#execute].
    @Nullable Supplier<RegionReply> stage(
            RegionCall call,
            WholeCommit.@Nullable Part part,
            ProposalBatch batch,
            Deadline deadline) {
        RegionRequest request = call.request();
        RegionReplica replica = closed ? null : replicas.get(request.header().region());
        if (replica == null) {
            return null;
        }
        if (!(request instanceof RegionRequest.Prewrite prewrite)) {
            return replica.stage(call, part, batch, deadline);
        }
        // Staged calls would wait for the disk one after the other.
        if (readsSlowly() && prewrite.mutations().stream().anyMatch(Mutation::mustNotExist)) {
            return null;
        }
        WriteCost cost = WriteCost.of(request);
        if (!replica.isLeading()
                || refusalOfData(request, cost) != null
                || !admission.admitsAtOnce(cost, replica.descriptor())) {
            return null;
        }
        return replica.stage(call, part, batch, deadline);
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

    private RegionReply executeOn(
            RegionReplica replica,
            RegionCall call,
            WholeCommit.@Nullable Part part,
            long timeoutNanos) {
        RegionCall complete = call;
        if (call.drawsTimestamp()) {
            try {
                complete = call.withDrawn(context.oracle().next());
            } catch (QuorateException unreachable) {
                return new RegionError.ServerBusy(unreachable.message());
            }
        }
        try {
            return replica.handle(complete, part, timeoutNanos);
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
        for (RegionId id : context.data().ranges().in(range)) {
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
        List<RegionId> owners = context.data().ranges().in(new KeyRange(key, key.successor()));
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
        markClosed();
    }

    private void closeReplicas() {
        // A store that never came to serve must open no more regions either, and its
        // appliers must not wait for disk space: the Raft store joins them when it closes.
        markClosed();
        replicas.values().forEach(RegionReplica::close);
    }

    private void markClosed() {
        closed = true;
        maintenance.close();
        engine.stopWaiting();
    }

    private CollectionSurvey survey(TimestampOracle.Marks marks) {
        if (closed) {
            return new CollectionSurvey(List.of(), List.of());
        }
        expiry.announce(marks.collected());
        return new StoreFence(context, replicas.values()).raise(marks.safePoint());
    }

    private void collected() {
        expiry.collected();
    }

    private void shrank(KeyRange keys, long bytes) {
        for (RegionId region : context.data().ranges().in(keys)) {
            RegionReplica replica = replicas.get(region);
            if (replica != null) {
                replica.size().shrank(bytes);
            }
        }
    }

    private void mergedAway(RegionId region) {
        RegionReplica replica = replicas.remove(region);
        if (replica != null) {
            replica.mergedAway();
            groups.drop(region.group());
        }
    }

    private boolean hasAcceptedSnapshot(RegionId region) {
        RaftGroup group = groups.group(region.group());
        return group != null && group.status().commitIndex() > group.status().appliedIndex();
    }

    private void refreshDurableIndexes() {
        replicas.values().forEach(RegionReplica::refreshDurableIndex);
    }
}

package io.quorate.region.replica;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Shortcut;
import io.quorate.common.env.Slack;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.internal.Deadline;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.api.LeaderLease;
import io.quorate.raftstore.api.MemberChange;
import io.quorate.raftstore.api.ProposeResult;
import io.quorate.raftstore.api.RaftGroup;
import io.quorate.raftstore.api.Role;
import io.quorate.raftstore.api.StateMachine;
import io.quorate.region.api.CommittedTxn;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.LockInfo;
import io.quorate.region.api.RegionCall;
import io.quorate.region.api.RegionDescriptor;
import io.quorate.region.api.RegionEpoch;
import io.quorate.region.api.RegionError;
import io.quorate.region.api.RegionFaults;
import io.quorate.region.api.RegionHeader;
import io.quorate.region.api.RegionId;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.command.CheckDependencyCommand;
import io.quorate.region.command.CheckSecondaryLocksCommand;
import io.quorate.region.command.CheckTxnStatusCommand;
import io.quorate.region.command.CommitCommand;
import io.quorate.region.command.IngestCommand;
import io.quorate.region.command.PessimisticRollbackCommand;
import io.quorate.region.command.ResolveLockCommand;
import io.quorate.region.command.RollbackCommand;
import io.quorate.region.command.TxnHeartbeatCommand;
import io.quorate.region.command.WriteCommand;
import io.quorate.region.internal.LargeReplies;
import io.quorate.region.merge.MergeState;
import io.quorate.region.merge.MergeStep;
import io.quorate.region.mvcc.DecidedLocks;
import io.quorate.region.mvcc.HeldLocks;
import io.quorate.region.replica.ReplicaContext.Births;
import io.quorate.region.replica.WritePipeline.Work;
import io.quorate.region.replica.concurrency.Latches;
import io.quorate.region.replica.concurrency.LockWaiters;
import io.quorate.region.replica.concurrency.ReadGuard;
import io.quorate.region.replica.state.ChangeIndex;
import io.quorate.region.replica.state.RegionRecords;
import io.quorate.region.split.RegionLoad;
import io.quorate.region.split.RegionSize;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One replica of a region. Made first, then opened with the Raft group that runs its
/// [#stateMachine()]; requests are answered from then on.
public final class RegionReplica {
    private static final Logger log = LoggerFactory.getLogger(RegionReplica.class);
    private static final long ORACLE_RETRY_NANOS = 50_000_000L;

    /// After that the next leader comes, whatever it may not know.
    private static final long HAND_OVER_NANOS = 1_000_000_000L;

    /// Long enough for the heartbeats and prewrites that a frozen region has refused to come again.
    private static final long EXPIRY_PAUSE_NANOS = 1_000_000_000L;

    private final ReplicaContext context;
    private final Births births;
    private final GroupId groupId;
    private final RegionMachine machine;
    private final Leadership leadership = new Leadership();
    private final Latches latches = new Latches();
    private final LockWaiters waiters = new LockWaiters(latches);
    private final ReadGuard guard;
    private final ClosedTimestamp closed;
    private final RegionLoad load;
    private final Map<Long, Consumer<Checkpoint>> checksums = new ConcurrentHashMap<>();
    private volatile @Nullable Opened opened;

    /// Until when no transaction is taken for dead here, by the clock.
    private volatile long expiryPausedUntilNanos;

    /// The replica's data as of one log entry. The receiver closes the snapshot.
    ///
    /// @param collected versions that only earlier reads would see may be gone
    public record Checkpoint(EngineSnapshot snapshot, KeyRange range, Timestamp collected) {}

    /// A region that was led here with no command under way.
    ///
    /// @param isUnchanged whether the replica still has just these keys, and has had them throughout
    public record Idle(KeyRange range, boolean hasGarbage, BooleanSupplier isUnchanged) {}

    /// What exists only together with the group.
    private record Opened(
            RaftGroup group,
            Routing routing,
            ReadPipeline reads,
            WritePipeline writes,
            LockWaiting locks) {}

    /// @param newestRead up to where the keys may have been read before
    public RegionReplica(
            ReplicaContext context,
            Births births,
            RegionDescriptor descriptor,
            Timestamp newestRead) {
        this.context = context;
        this.births = births;
        groupId = descriptor.id().group();
        expiryPausedUntilNanos = context.env().clock().nanos();
        load = new RegionLoad(context.env().clock());
        guard = new ReadGuard(newestRead, context.readFloor(), this::markChanged, context.faults());
        machine = new RegionMachine(context.data(), descriptor, new MachineListener());
        closed = new ClosedTimestamp(machine::appliedIndex);
    }

    /// A region that other stores have made this one a member of: it waits for a snapshot.
    public static RegionReplica unborn(ReplicaContext context, Births births, RegionId id) {
        return new RegionReplica(context, births, RegionMachine.unborn(id), Timestamp.ZERO);
    }

    public StateMachine stateMachine() {
        return machine;
    }

    public void open(RaftGroup group) {
        Routing routing = new Routing(context.env().node(), group, machine);
        WritePipeline writes =
                new WritePipeline(
                        context, group, machine, routing, leadership, guard, latches, waiters);
        opened =
                new Opened(
                        group,
                        routing,
                        new ReadPipeline(context, group, machine, routing, leadership, guard),
                        writes,
                        new LockWaiting(context, writes, waiters, leadership, routing));
    }

    public RegionDescriptor descriptor() {
        return machine.descriptor();
    }

    /// Who leads the region, as far as this replica knows.
    public @Nullable NodeId leader() {
        Opened open = opened;
        return open == null ? null : open.group.status().leader();
    }

    /// See [ReadPipeline#localLocks].
    public List<LockInfo> localLocks() {
        Opened open = opened;
        return open == null ? List.of() : open.reads.localLocks();
    }

    public RegionSize size() {
        return machine.size();
    }

    public RegionLoad load() {
        return load;
    }

    public ClosedTimestamp closed() {
        return closed;
    }

    public MergeState mergeState() {
        return machine.mergeState();
    }

    /// The neighbour that placement is asked to bring to this region's nodes.
    public @Nullable RegionId partner() {
        return machine.partner();
    }

    public void seekPartner(@Nullable RegionId neighbour) {
        if (!Objects.equals(neighbour, machine.partner())) {
            machine.seekPartner(neighbour);
            markChanged();
        }
    }

    /// Has the group apply a step of a merge, if it is led from here. True once that is done, even if the step was void.
    public boolean log(RegionEpoch madeFor, MergeStep step, long timeoutNanos) {
        Opened open = opened;
        Leadership.Term term = leadership.current();
        if (open == null || term == null) {
            return false;
        }
        Deadline deadline = Deadline.in(context.env(), timeoutNanos);
        if (step instanceof MergeStep.Freeze && !open.writes.storeLocks(deadline)) {
            return false;
        }
        if (step.raisesVersion() || step instanceof MergeStep.Commit) {
            open.writes.expectNewVersion(term);
        }
        return term.tail()
                        .announce(open.group, new RegionEntry.Merge(madeFor, step))
                        .await(context.env(), deadline.leftNanos())
                instanceof ProposeResult.Applied;
    }

    /// Hands the data to `receiver` when the [checksum entry][#logChecksum] with that id is applied. It must not block.
    public void expectChecksum(long id, Consumer<Checkpoint> receiver) {
        checksums.put(id, receiver);
    }

    public void forgetChecksum(long id) {
        checksums.remove(id);
    }

    /// Gives up the checksums whose entries are not applied yet.
    public void forgetChecksums() {
        checksums.clear();
    }

    /// Has the group apply a checksum entry. False unless it is led from here, at that epoch.
    public boolean logChecksum(RegionHeader header, long id, long timeoutNanos) {
        Opened open = opened;
        return open != null
                && header.epoch().equals(machine.descriptor().epoch())
                && propose(
                                open,
                                header,
                                new RegionEntry.Checksum(header.epoch(), id),
                                Deadline.in(context.env(), timeoutNanos),
                                _ -> new RegionReply.Done(null))
                        instanceof RegionReply.Done;
    }

    /// Waits until what the group has committed is applied here, or the time is over.
    public void catchUp(long timeoutNanos) {
        Opened open = opened;
        if (open != null) {
            open.group.readIndexAnywhere().await(context.env(), timeoutNanos);
        }
    }

    /// Splits at boundaries that a merge may remove again. False if it was refused, or its fate is unknown.
    public boolean splitAutomatically(RegionRequest.Split split, long timeoutNanos) {
        Opened open = opened;
        return open != null
                && split(open, split, false, Deadline.in(context.env(), timeoutNanos))
                        instanceof RegionReply.Split;
    }

    /// Another region holds its keys now. See `MergedReplicas`.
    public void mergedAway() {
        machine.lifecycle().mergedAway();
        close();
    }

    /// Whether this replica leads.
    public boolean isLeading() {
        return leadership.current() != null;
    }

    /// Changes who has replicas of the region, if it is led from here.
    public ProposeResult changeMembers(MemberChange change, long timeoutNanos) {
        Opened open = opened;
        Leadership.Term term = leadership.current();
        if (open == null || term == null) {
            return new ProposeResult.NotLeader(leader());
        }
        ProposeResult result =
                open.group
                        .changeMembers(term.number(), change)
                        .await(context.env(), Slack.stretch(context.env(), timeoutNanos));
        return result == null ? new ProposeResult.Undetermined() : result;
    }

    /// Looks up how much of the region the engine made durable.
    public void refreshDurableIndex() {
        if (machine.durableIndex() < machine.appliedIndex()) {
            machine.refreshDurableIndex();
        }
    }

    /// Deletes the part of the [ChangeIndex] that no export can ask for any more.
    public void trimChanges(EngineSnapshot now) {
        ChangeIndex.trim(
                context.engine(), now, machine.descriptor().id(), machine.retention().collected());
    }

    /// Has the log keep the locks that only this leader has, if it can within a second.
    public void storeLocks() {
        Opened open = opened;
        if (open != null) {
            open.writes.handOver(Deadline.in(context.env(), HAND_OVER_NANOS));
        }
    }

    /// Answers nothing from now on, and ends all waits.
    public void close() {
        opened = null;
        endTerm();
        waiters.rerouteAll(new RegionError.ServerBusy("the store is closing"));
        machine.cache().invalidateAll();
        markChanged();
    }

    /// @param part null unless the call belongs to a whole commit
    /// @param timeoutNanos for latches, quorum and disk; waits for locks are not counted
    public RegionReply handle(RegionCall call, WholeCommit.@Nullable Part part, long timeoutNanos) {
        Opened open = opened;
        if (open == null) {
            return new RegionError.ServerBusy("the region is being opened or closed");
        }
        boolean isCounted = isLeading();
        boolean isFollowerRead = call.allowsFollower() && !isCounted;
        boolean mayWait = LockWaiting.mayWait(call.request());
        if (isCounted && !mayWait) {
            count(call.request());
        }
        try {
            RegionReply reply =
                    isFollowerRead
                            ? readHere(call.request(), timeoutNanos)
                            : answer(open, call, part, timeoutNanos);
            if (reply == null) {
                return open.routing.notLeading();
            }
            if (call.declinesLargeReply() && LargeReplies.isLarge(reply)) {
                return LargeReplies.DECLINED;
            }
            // A waiter repeats its request until it gets the lock, and only the last one is load.
            if (isCounted && mayWait && !LockWaiting.isBlocked(reply)) {
                count(call.request());
            }
            return reply;
        } catch (QuorateException error) {
            if (error.code() != ErrorCode.QUERY_CANCELED) {
                throw error;
            }
            // It is thrown where keys are read: never once a command is proposed.
            return new RegionError.ServerBusy(error.message());
        }
    }

    /// As [WritePipeline#stage], for the requests that end a transaction. Null for any other, and for one that would wait.
    public @Nullable Supplier<RegionReply> stage(
            RegionCall call,
            WholeCommit.@Nullable Part part,
            ProposalBatch batch,
            Deadline deadline) {
        RegionRequest request = call.request();
        Opened open = opened;
        if (open == null) {
            return null;
        }
        RegionHeader header = request.header();
        Work work =
                switch (request) {
                    case RegionRequest.Prewrite prewrite when prewrite.waitMillis() == 0 ->
                            open.locks.workOf(prewrite, call, part);
                    case RegionRequest.Commit commit -> Work.of(header, new CommitCommand(commit));
                    case RegionRequest.Rollback rollback ->
                            Work.of(header, new RollbackCommand(rollback));
                    case RegionRequest.PessimisticRollback rollback ->
                            Work.of(header, new PessimisticRollbackCommand(rollback));
                    default -> null;
                };
        Supplier<RegionReply> staged =
                work == null ? null : open.writes.stage(work, batch, deadline);
        if (staged != null && isLeading()) {
            count(request);
        }
        return staged;
    }

    /// Notes that a transaction's locks on these keys are committed, and passes on those that are not led from here. Does not
    /// block, and leaves [#wakeLockWaiters] to the caller.
    public void markDecided(CommittedTxn txn, List<ByteSlice> keys) {
        Leadership.Term term = leadership.current();
        KeyRange range = machine.descriptor().range();
        long nowNanos = context.env().clock().nanos();
        List<ByteSlice> strays = new ArrayList<>(0);
        for (ByteSlice key : keys) {
            if (term != null && range.contains(key)) {
                term.decided().add(key, txn, nowNanos);
            } else {
                strays.add(key);
            }
        }
        machine.lockRemovals().removed(keys);
        boolean hasMoved =
                leadership.current() != term || !machine.descriptor().range().equals(range);
        if (hasMoved || !strays.isEmpty()) {
            context.strayDecisions().accept(DecidedLocks.of(txn, hasMoved ? keys : strays));
        }
    }

    public boolean hasLockWaiters() {
        return !waiters.isEmpty();
    }

    /// Wakes the waiters of keys whose stored locks are decided or gone. If the next writer has a row
    /// already, they would only take its latch from that writer, so they wait for its lock instead.
    public void wakeLockWaiters(List<ByteSlice> keys) {
        Leadership.Term term = leadership.current();
        for (ByteSlice key : hasLockWaiters() ? keys : List.<ByteSlice>of()) {
            if (term == null
                    || term.held().get(key).stream()
                            .noneMatch(lock ->
                                    !lock.mode().isShared()
                                            && waiters.areAllBlockedBy(key, lock.mode()))) {
                waiters.wakeFirst(key);
            }
        }
    }

    /// Whether it leads, and has decided locks whose commit records are not applied yet.
    public boolean hasDecidedLocks() {
        Leadership.Term term = leadership.current();
        return term != null && !term.decided().in(machine.descriptor().range()).isEmpty();
    }

    /// See [DecisionCarrier#log].
    public void logDecided(KeyRange range, Timestamp startMax, Deadline deadline) {
        Opened open = opened;
        Leadership.Term term = leadership.current();
        if (open != null && term != null) {
            open.writes.carrier().log(term, range, startMax, deadline);
        }
    }

    /// See [DecisionCarrier#stageDue].
    public void stageDecided(long dueNanos, ProposalBatch batch) {
        Opened open = opened;
        Leadership.Term term = leadership.current();
        if (open != null && term != null) {
            open.writes.carrier().stageDue(term, dueNanos, batch);
        }
    }

    private void endTerm() {
        Leadership.Term ended = leadership.current();
        leadership.end();
        if (ended != null) {
            context.strayDecisions().accept(ended.decided().in(KeyRange.ALL));
        }
    }

    private void count(RegionRequest request) {
        load.count(request);
        context.groups().requests().mark(groupId);
    }

    /// See [FollowerReads].
    public @Nullable RegionReply readHere(RegionRequest request, long timeoutNanos) {
        Opened open = opened;
        if (open == null) {
            return null;
        }
        Env env = context.env();
        RegionReply reply =
                new FollowerReads(env, open.group, machine, closed, open.reads.onFollower())
                        .read(
                                request,
                                Deadline.in(
                                        env, Math.min(timeoutNanos, FollowerReads.CATCH_UP_NANOS)));
        if (reply instanceof RegionReply.Answer) {
            context.metrics().followerReads().increment();
        }
        return reply;
    }

    /// See [ReadPipeline#readIndex].
    public long readIndex(RegionHeader header, KeyRange range, Timestamp read, Deadline deadline) {
        Opened open = opened;
        return open == null ? 0 : open.reads.readIndex(header, range, read, deadline);
    }

    /// The lease, if no commit is on its way and the log ends at `index`; else null. In this order: a commit is in the log
    /// before its publication ends, and a new term before its lease begins.
    public @Nullable LeaderLease leaseIfQuietAt(long index) {
        Opened open = opened;
        if (open == null || guard.hasPublications()) {
            return null;
        }
        LeaderLease lease = open.group.lease();
        return open.group.status().lastIndex() == index ? lease : null;
    }

    /// Describes the region if it is surely led here, runs no command, is not frozen, and has no lock
    /// in memory from before the safe point. Returns null otherwise.
    public @Nullable Idle idleAbove(Timestamp safePoint) {
        Opened open = opened;
        Leadership.Term term = leadership.current();
        long stamp = machine.lifecycle().stamp();
        if (open == null
                || term == null
                // In this order, because an entry joins the tail before it releases its latches.
                || !latches.areFree()
                || (!term.tail().isEmpty()
                        && context.faults().keeps(RegionFaults.Rule.IDLE_REGION_HAS_NO_TAIL))
                || !open.group.isReadableInBackground()
                || open.group.status().term() != term.number()) {
            return null;
        }
        RegionDescriptor region = machine.descriptor();
        if (machine.mergeState().isFrozen()
                || !term.held()
                        .in(region.range(), lock -> lock.start().isBefore(safePoint))
                        .isEmpty()) {
            return null;
        }
        return new Idle(
                region.range(),
                machine.garbage() > 0,
                () ->
                        machine.lifecycle().isValid(stamp)
                                && machine.descriptor().epoch().equals(region.epoch()));
    }

    private void markChanged() {
        context.groups().changes().mark(groupId);
    }

    private RegionReply answer(
            Opened open, RegionCall call, WholeCommit.@Nullable Part part, long timeoutNanos) {
        RegionRequest request = call.request();
        Deadline deadline = Deadline.in(context.env(), timeoutNanos);
        return switch (request) {
            case RegionRequest.Get get when call.readsReceipt() ->
                    open.reads.receipts(get, deadline);
            case RegionRequest.Get get ->
                    open.reads.get(get, call.readsNewest() ? Timestamp.MAX : get.read(), deadline);
            case RegionRequest.Scan scan -> open.reads.scan(scan, deadline);
            case RegionRequest.ScanEach scan -> open.reads.scanEach(scan, deadline);
            case RegionRequest.RunProgram run -> open.reads.runProgram(run, deadline);
            case RegionRequest.Export export -> {
                logDecided(export.query().range(), export.query().until(), deadline);
                yield open.reads.exports().page(export, deadline);
            }
            case RegionRequest.ExportPages export -> {
                logDecided(export.query().range(), export.query().until(), deadline);
                yield open.reads.exports().pages(export, deadline);
            }
            case RegionRequest.Ingest ingest ->
                    run(
                            open,
                            request,
                            new IngestCommand(ingest, context.engine().sstFormat()),
                            deadline);
            case RegionRequest.Load rows -> open.writes.load(rows, deadline);
            case RegionRequest.ScanLocks scan -> {
                logDecided(scan.range(), scan.max(), deadline);
                yield open.reads.scanLocks(scan, deadline);
            }
            case RegionRequest.Validate validate ->
                    (context.faults().keeps(RegionFaults.Rule.VALIDATION_ON_LEADER)
                                    ? open.reads
                                    : open.reads.onFollower())
                            .validate(validate, deadline);
            case RegionRequest.Prewrite prewrite ->
                    open.locks.prewrite(prewrite, call, part, timeoutNanos);
            case RegionRequest.PessimisticLock lock -> open.locks.lock(lock, call, timeoutNanos);
            case RegionRequest.PessimisticRollback rollback ->
                    run(open, request, new PessimisticRollbackCommand(rollback), deadline);
            case RegionRequest.Commit commit ->
                    run(open, request, new CommitCommand(commit), deadline);
            case RegionRequest.Rollback rollback ->
                    run(open, request, new RollbackCommand(rollback), deadline);
            case RegionRequest.CheckTxnStatus check ->
                    run(open, request, new CheckTxnStatusCommand(lenient(check)), deadline);
            case RegionRequest.CheckSecondaryLocks check ->
                    run(open, request, new CheckSecondaryLocksCommand(check), deadline);
            case RegionRequest.CheckDependency check ->
                    run(open, request, new CheckDependencyCommand(check.dependency()), deadline);
            case RegionRequest.ResolveLock resolve ->
                    run(open, request, new ResolveLockCommand(resolve), deadline);
            case RegionRequest.ResolveRange resolve ->
                    new Settling(open.reads, open.writes).run(resolve, deadline);
            case RegionRequest.TxnHeartbeat heartbeat ->
                    run(open, request, new TxnHeartbeatCommand(heartbeat), deadline);
            case RegionRequest.Split split -> split(open, split, true, deadline);
            case RegionRequest.TransferLeader transfer -> transferLeader(open, transfer);
            case RegionRequest.Collect collect -> collect(open, collect, deadline);
            case RegionRequest.Destroy destroy ->
                    propose(
                            open,
                            destroy.header(),
                            new RegionEntry.Destroy(destroy.header().epoch(), destroy.range()),
                            deadline,
                            _ -> collected());
        };
    }

    /// Keeps a request from ending a transaction for its silence just after a merge or a thaw,
    /// since the frozen region could not hear it. A forced outcome does not depend on time.
    private RegionRequest.CheckTxnStatus lenient(RegionRequest.CheckTxnStatus check) {
        if (context.env().clock().nanos() - expiryPausedUntilNanos >= 0
                || check.now().equals(Timestamp.MAX)) {
            return check;
        }
        return new RegionRequest.CheckTxnStatus(
                check.header(),
                check.primary(),
                check.start(),
                check.caller(),
                Timestamp.min(check.now(), check.start()),
                false,
                check.resolvingPessimistic());
    }

    private static RegionReply run(
            Opened open, RegionRequest request, WriteCommand command, Deadline deadline) {
        return open.writes.run(request.header(), command, deadline);
    }

    private RegionReply split(
            Opened open, RegionRequest.Split split, boolean isManual, Deadline deadline) {
        RegionDescriptor descriptor = machine.descriptor();
        if (!split.header().epoch().equals(descriptor.epoch())) {
            return open.routing.epochNotMatch();
        }
        RegionError frozen = open.routing.staleEpoch(split.header());
        if (frozen != null) {
            return frozen;
        }
        Leadership.Term term = leadership.current();
        if (isManual
                && split.at().equals(List.of(descriptor.range().start()))
                && !machine.mergeState().isManual()) {
            if (term == null) {
                return open.routing.notLeading();
            }
            open.writes.expectNewVersion(term);
            return propose(
                    open,
                    split.header(),
                    new RegionEntry.Merge(descriptor.epoch(), new MergeStep.KeepBoundary()),
                    deadline,
                    _ -> new RegionReply.Split(null, List.of(machine.descriptor())));
        }
        // A request that is repeated after its regions were merged again must not reuse their ids.
        if (!Division.isPossible(descriptor, split.at(), split.newRegions())
                || split.newRegions().stream()
                        .anyMatch(id -> RegionRecords.tombstone(context.engine(), id) != null)) {
            return new RegionError.KeyNotInRegion(descriptor);
        }
        if (term == null) {
            return open.routing.notLeading();
        }
        if (!open.writes.storeLocks(deadline) || Cancellation.isWanted()) {
            return new RegionError.ServerBusy("not all row locks are stored yet");
        }
        return propose(
                open,
                split.header(),
                new RegionEntry.Split(descriptor.epoch(), split.at(), split.newRegions(), isManual),
                deadline,
                result -> {
                    if (result instanceof ApplyResult.Divided(List<RegionDescriptor> regions)) {
                        return new RegionReply.Split(null, regions);
                    }
                    throw Check.unreachable("a split divides: " + result);
                });
    }

    /// Advances the safe point of garbage collection. With a safe point of zero it only reports the state.
    private RegionReply collect(Opened open, RegionRequest.Collect collect, Deadline deadline) {
        if (collect.safePoint().equals(Timestamp.ZERO)) {
            RegionError stale = open.routing.staleEpoch(collect.header());
            if (stale != null) {
                return stale;
            }
            return leadership.current() == null ? open.routing.notLeading() : collected();
        }
        return propose(
                open,
                collect.header(),
                new RegionEntry.Collect(
                        collect.header().epoch(), collect.safePoint(), collect.sweep()),
                deadline,
                _ -> collected());
    }

    private RegionReply collected() {
        return new RegionReply.Collected(
                null,
                machine.garbage(),
                machine.retention().collected(),
                machine.descriptor().range().end());
    }

    /// Has the group apply an entry that was made for the header's epoch.
    private RegionReply propose(
            Opened open,
            RegionHeader header,
            RegionEntry entry,
            Deadline deadline,
            Function<ApplyResult, RegionReply> reply) {
        RegionError stale = open.routing.staleEpoch(header);
        if (stale != null) {
            return stale;
        }
        Leadership.Term term = leadership.current();
        if (term == null) {
            return open.routing.notLeading();
        }
        ProposeResult result =
                term.tail().announce(open.group, entry).await(context.env(), deadline.leftNanos());
        return switch (result) {
            case null -> new RegionError.Undetermined();
            case ProposeResult.NotLeader notLeader -> new RegionError.NotLeader(notLeader.leader());
            case ProposeResult.Busy _ ->
                    new RegionError.ServerBusy("too much is on its way through the log");
            case ProposeResult.DiskFull _ -> new RegionError.DiskFull();
            case ProposeResult.Undetermined _ -> new RegionError.Undetermined();
            case ProposeResult.Applied applied ->
                    applied.result() instanceof ApplyResult.StaleEpoch
                            ? open.routing.epochNotMatch()
                            : reply.apply((ApplyResult) applied.result());
        };
    }

    private RegionReply transferLeader(Opened open, RegionRequest.TransferLeader transfer) {
        if (leadership.current() == null) {
            return open.routing.notLeading();
        }
        // After a split, the sender's key may belong to another region.
        RegionError moved = open.routing.moved(transfer.header());
        if (moved != null) {
            return moved;
        }
        open.group.transferLeadership(transfer.target());
        return new RegionReply.Done(null);
    }

    /// Takes a timestamp from the oracle, which lies after every read that any earlier leader served.
    /// The answer also brings the stored safe point.
    private void sync(Leadership.Term term) {
        Env env = context.env();
        while (leadership.isCurrent(term)) {
            env.tasks().attempt("region-sync", () -> trySync(term));
            if (term.isSynced()) {
                return;
            }
            env.tasks().sleepNanos(ORACLE_RETRY_NANOS);
        }
    }

    private void trySync(Leadership.Term term) {
        try {
            Timestamp now = context.oracle().next();
            if (context.faults().keeps(RegionFaults.Rule.NEW_LEADER_RAISES_NEWEST_READ)) {
                guard.read(now);
            }
            term.markSynced();
        } catch (QuorateException e) {
            log.info(
                    "waiting for the oracle region={} term={} why={}",
                    machine.descriptor().id(),
                    term.number(),
                    e.message());
        }
    }

    /// What the applying thread tells.
    private final class MachineListener implements RegionMachine.Listener {
        @Override
        public void locksRemoved(List<ByteSlice> keys) {
            wakeLockWaiters(keys);
        }

        @Override
        public void written(long bytes) {
            context.written().add(bytes);
            markChanged();
        }

        @Override
        public void divided(List<RegionDescriptor> newRegions) {
            context.metrics().splits().increment();
            load.wasSplit();
            markChanged();
            Leadership.Term term = leadership.current();
            if (term != null) {
                context.strayDecisions().accept(term.keepOnly(machine.descriptor().range()));
            }
            Opened open = opened;
            if (open != null) {
                waiters.rerouteAll(open.routing.epochNotMatch());
            }
            Timestamp newestRead =
                    context.faults()
                            .raised(guard.newestRead(), RegionFaults.Rule.SPLIT_COPIES_NEWEST_READ);
            NodeId leader = open == null ? null : open.group.status().leader();
            births.born(newRegions, new ReplicaContext.Origin(newestRead, closed.get(), leader));
        }

        /// Whatever a split left of locks in memory would hide the neighbour's stored ones.
        @Override
        public void widening(Timestamp newestRead) {
            guard.read(
                    context.faults()
                            .raised(newestRead, RegionFaults.Rule.MERGE_RAISES_NEWEST_READ));
            Leadership.Term term = leadership.current();
            if (term != null) {
                context.strayDecisions().accept(term.keepOnly(machine.descriptor().range()));
            }
        }

        @Override
        public void versionChanged() {
            Env env = context.env();
            expiryPausedUntilNanos = env.clock().nanos() + Slack.stretch(env, EXPIRY_PAUSE_NANOS);
            replaced();
        }

        @Override
        public void lost() {
            close();
            births.lost(machine.descriptor().id());
        }

        @Override
        public void handOverWanted() {
            storeLocks();
        }

        @Override
        public void collected(Timestamp collected) {
            context.onCollected().run();
        }

        @Override
        public void checksumDue(long id) {
            Consumer<Checkpoint> receiver = checksums.remove(id);
            if (receiver != null) {
                receiver.accept(
                        new Checkpoint(
                                context.engine().snapshot(),
                                machine.descriptor().range(),
                                machine.retention().collected()));
            }
        }

        @Override
        public void replaced() {
            markChanged();
            Opened open = opened;
            if (open != null) {
                waiters.rerouteAll(open.routing.epochNotMatch());
            }
        }

        @Override
        public void destroyed() {
            close();
            births.destroyed(machine.descriptor().id());
        }

        @Override
        public void flushWanted() {
            context.written().flushSoon();
        }

        @Override
        public void locksChanged() {
            context.written().locksChanged();
        }

        @Override
        public void roleChanged(Role role) {
            switch (role) {
                case Role.Leader leader -> {
                    HeldLocks held =
                            new HeldLocks(
                                    context.env().clock()::nanos,
                                    !context.env().allows(Shortcut.KNOWN_PREDECESSOR));
                    Leadership.Term term =
                            leadership.begin(
                                    leader.term(),
                                    held,
                                    new RegionTail(context, machine, leader.term()));
                    context.env()
                            .tasks()
                            .start("sync-" + machine.descriptor().id(), () -> sync(term));
                }
                case Role.Follower follower -> {
                    Leadership.Term ended = leadership.current();
                    endTerm();
                    if (ended != null && ended.held().keyCount() > 0) {
                        log.warn(
                                "row locks lost with the leadership region={} keys={}",
                                machine.descriptor().id(),
                                ended.held().keyCount());
                    }
                    waiters.rerouteAll(new RegionError.NotLeader(follower.leader()));
                }
            }
            markChanged();
        }
    }
}

package io.quorate.region.replica;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Env;
import io.quorate.common.env.Shortcut;
import io.quorate.common.env.Slack;
import io.quorate.common.env.Trace;
import io.quorate.common.internal.Deadline;
import io.quorate.common.trace.Wait;
import io.quorate.raftstore.api.RaftGroup;
import io.quorate.raftstore.api.ReadResult;
import io.quorate.region.api.CommitProtocol;
import io.quorate.region.api.CommittedTxn;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.KeyError;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.LockInfo;
import io.quorate.region.api.RegionDescriptor;
import io.quorate.region.api.RegionError;
import io.quorate.region.api.RegionFaults;
import io.quorate.region.api.RegionHeader;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.api.RowPrograms;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.cache.CachedRows;
import io.quorate.region.cache.ReplicaCache;
import io.quorate.region.format.LockRecord;
import io.quorate.region.internal.OverdueNotices;
import io.quorate.region.mvcc.CachedScan;
import io.quorate.region.mvcc.DecidedLocks;
import io.quorate.region.mvcc.MultiRangeScan;
import io.quorate.region.mvcc.MvccReader;
import io.quorate.region.mvcc.PointReads;
import io.quorate.region.mvcc.ProgramFeed;
import io.quorate.region.mvcc.RangeScan;
import io.quorate.region.mvcc.ReadView;
import io.quorate.region.mvcc.Retention;
import io.quorate.region.mvcc.SpanCheck;
import io.quorate.region.replica.concurrency.ReadGuard;
import io.quorate.region.skip.DeadSpans;
import io.quorate.region.skip.SkippingSnapshot;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Answers reads on the leader, linearizably.
///
/// In this order: raise the newest read timestamp; wait for one-phase commits and async prewrites on the way to these
/// keys; make sure, by its lease or else with a majority, that this replica leads, and that everything
/// committed by then is applied; take the snapshot; check that the borders are still those the request was routed by.
/// The last comes last because a split may be applied at any moment before: after it the keys may
/// have been written elsewhere.
///
/// For a [follower read][FollowerReads] the leader takes the steps before the snapshot ([#readIndex]), and the follower
/// the others ([#onFollower]).
final class ReadPipeline {
    private final ReplicaContext context;
    private final RaftGroup group;
    private final RegionMachine machine;
    private final Routing routing;
    private final Leadership leadership;
    private final ReadGuard guard;
    private final ReadAhead ahead;
    private final boolean isOnFollower;

    ReadPipeline(
            ReplicaContext context,
            RaftGroup group,
            RegionMachine machine,
            Routing routing,
            Leadership leadership,
            ReadGuard guard) {
        this.context = context;
        this.group = group;
        this.machine = machine;
        this.routing = routing;
        this.leadership = leadership;
        this.guard = guard;
        this.ahead = new ReadAhead(context, group, machine);
        this.isOnFollower = false;
    }

    private ReadPipeline(ReadPipeline onLeader) {
        context = onLeader.context;
        group = onLeader.group;
        machine = onLeader.machine;
        routing = onLeader.routing;
        leadership = onLeader.leadership;
        guard = onLeader.guard;
        ahead = onLeader.ahead;
        isOnFollower = true;
    }

    /// Reads whatever is applied here: the caller knows that it is enough.
    ReadPipeline onFollower() {
        return new ReadPipeline(this);
    }

    boolean isOnFollower() {
        return isOnFollower;
    }

    ExportReads exports() {
        return new ExportReads(context, machine, this);
    }

    /// A replica that has applied up to the returned index has every version of the range up to `read`, or its lock. Zero
    /// if this one cannot tell.
    long readIndex(RegionHeader header, KeyRange range, Timestamp read, Deadline deadline) {
        if (confirm(
                        header,
                        context.faults()
                                .raised(read, RegionFaults.Rule.FOLLOWER_READ_RAISES_NEWEST_READ),
                        () -> guard.obstacle(range, read),
                        deadline)
                != null) {
            return 0;
        }
        long index =
                context.faults().keeps(RegionFaults.Rule.FOLLOWER_WAITS_FOR_READ_INDEX)
                        ? machine.appliedIndex()
                        : 1;
        return routing.staleEpoch(header) == null ? index : 0;
    }

    /// Reads keys. A read of the newest versions has no fresh timestamp, so this could happen:
    ///
    /// 1. A commit that changes two keys is appended, and releases their locks.
    /// 2. The next transaction locks the first key, and gets its pending version.
    /// 3. It reads the second key, at a timestamp below that commit, and misses the change.
    ///
    /// So such a read waits for all commits that its keys have when it arrives. It waits for no
    /// later ones, or a read of a hot key might never end.
    ///
    /// @param visible versions up to this timestamp are read; later commits lie after the request's own timestamp
    RegionReply get(RegionRequest.Get request, Timestamp visible, Deadline deadline) {
        List<ReadGuard.Publication> pending =
                visible.equals(Timestamp.MAX)
                                && context.faults()
                                        .keeps(RegionFaults.Rule.POINT_READ_WAITS_FOR_PENDING)
                        ? guard.publicationsOf(request.keys())
                        : List.of();
        // The lock that it has waited for is the last of its own key only.
        boolean passesLaterLocks = visible.equals(Timestamp.MAX) && request.keys().size() == 1;
        return outwaitingCommits(
                awaited ->
                        getOnce(
                                request,
                                visible,
                                pending,
                                passesLaterLocks ? awaited : Timestamp.MAX,
                                deadline),
                deadline);
    }

    /// Returns the last pending commit that is still on its way, or else one that may lie below the read.
    private ReadGuard.@Nullable Publication obstacle(
            RegionRequest.Get request, List<ReadGuard.Publication> pending) {
        for (int i = pending.size() - 1; i >= 0; i--) {
            if (!pending.get(i).gone().isDone()) {
                return pending.get(i);
            }
        }
        return guard.obstacle(request.keys(), request.read());
    }

    /// See [io.quorate.region.api.RegionCall#readsReceipt].
    RegionReply receipts(RegionRequest.Get request, Deadline deadline) {
        return read(
                request.header(),
                request.read(),
                () -> null,
                deadline,
                snapshot -> {
                    RegionError outside = routing.outside(request.keys());
                    if (outside != null) {
                        return outside;
                    }
                    List<@Nullable ByteSlice> values = new ArrayList<>();
                    try (MvccReader reader =
                            new MvccReader(snapshot, machine.descriptor().range())) {
                        request.keys()
                                .forEach(key -> values.add(reader.receiptOf(key, request.read())));
                    }
                    return new RegionReply.Values(null, values);
                });
    }

    /// An async commit cannot be pushed, and to learn its outcome takes a request to each of its regions. Its
    /// coordinator is about to tell the outcome, so a short wait here costs less.
    ///
    /// @param read is given [ReadView#awaited]
    private RegionReply outwaitingCommits(
            Function<Timestamp, RegionReply> read, Deadline deadline) {
        Timestamp awaited = Timestamp.MAX;
        RegionReply reply = read.apply(awaited);
        Deadline patience = null;
        while (!isOnFollower
                && reply instanceof RegionReply.Answer answer
                && answer.error() instanceof KeyError.Locked(LockInfo lock)
                && lock.protocol() == CommitProtocol.ASYNC) {
            if (patience == null) {
                awaited = lock.minCommit();
                patience =
                        Deadline.exactlyIn(
                                context.env(),
                                Math.min(
                                        Slack.stretch(context.env(), OverdueNotices.WAIT_NANOS),
                                        deadline.leftNanos() / 2));
            }
            long leftNanos = patience.leftNanos();
            Leadership.Term term = leadership.current();
            if (term == null) {
                break;
            }
            long waitNanos = isOverdue(lock) ? 0 : leftNanos;
            if (leftNanos <= 0 || !awaitRemoval(lock, term, waitNanos)) {
                context.overdueNotices().add(lock.start());
                break;
            }
            reply = read.apply(awaited);
        }
        return reply;
    }

    private boolean awaitRemoval(LockInfo lock, Leadership.Term term, long waitNanos) {
        Env env = context.env();
        Trace trace = Trace.current();
        long mark = trace.begin(env);
        boolean isRemoved = machine.lockRemovals().await(env, lock, term.decided(), waitNanos);
        trace.endWait(env, mark, Wait.forRow(lock.key(), lock.start().value(), 0));
        return isRemoved;
    }

    /// Whether the lock's notice is probably lost.
    private boolean isOverdue(LockInfo lock) {
        return context.overdueNotices().contains(lock.start())
                || context.oracle().lastSeen().millis() - lock.start().millis() >= lock.ttlMillis();
    }

    private RegionReply getOnce(
            RegionRequest.Get request,
            Timestamp visible,
            List<ReadGuard.Publication> pending,
            Timestamp awaited,
            Deadline deadline) {
        ReadView view =
                view(visible, request.resolved(), request.committed())
                        .with(decidedOf(request.keys()))
                        .awaiting(awaited);
        CachedRows.Reader cached = machine.cache().rows().reader();
        long stamp = machine.lifecycle().stamp();
        RegionError refusal =
                admit(
                        request.header(),
                        context.faults()
                                .raised(
                                        request.read(),
                                        RegionFaults.Rule.LEADER_READ_RAISES_NEWEST_READ),
                        () -> obstacle(request, pending),
                        deadline);
        if (refusal != null) {
            return refusal;
        }
        // Cached heads take the place of the snapshot, so the same checks follow them.
        PointReads.Found found =
                PointReads.readCached(request.keys(), request.bytesMax(), view, cached);
        if (found != null) {
            return checked(request.header(), stamp, () -> values(request, visible, () -> found));
        }
        try (EngineSnapshot snapshot = context.engine().snapshot()) {
            Supplier<PointReads.Found> stored =
                    () ->
                            PointReads.read(
                                    snapshot,
                                    machine.descriptor().range(),
                                    request.keys(),
                                    request.bytesMax(),
                                    view,
                                    cached);
            return checked(request.header(), stamp, () -> values(request, visible, stored));
        }
    }

    /// Scans what of the range lies in this region. The side at which the scan begins must lie here;
    /// where the other side does not, the scan goes on at the border.
    RegionReply scan(RegionRequest.Scan request, Deadline deadline) {
        return outwaitingCommits(_ -> scanOnce(request, deadline), deadline);
    }

    private RegionReply scanOnce(RegionRequest.Scan request, Deadline deadline) {
        ReadView view =
                view(request.read(), request.resolved(), request.committed())
                        .with(decidedIn(request.range()));
        return scanVersions(
                request.header(),
                request.read(),
                () -> guard.obstacle(request.range(), request.read()),
                deadline,
                snapshot -> {
                    KeyRange here = here(request.range(), request.reverse());
                    if (here == null) {
                        return new RegionError.KeyNotInRegion(machine.descriptor());
                    }
                    RangeScan.Page page =
                            new CachedScan(
                                            machine.cache().rows().spans(),
                                            snapshot,
                                            here,
                                            request.reverse(),
                                            view)
                                    .page(request.limit(), request.bytesMax(), context.engine());
                    return rows(page, here, request);
                });
    }

    /// Scans the ranges, of which the first must begin in this region, as far as they lie in it.
    RegionReply scanEach(RegionRequest.ScanEach request, Deadline deadline) {
        return outwaitingCommits(_ -> scanEachOnce(request, deadline), deadline);
    }

    private RegionReply scanEachOnce(RegionRequest.ScanEach request, Deadline deadline) {
        List<KeyRange> asked = request.ranges();
        KeyRange all = new KeyRange(asked.getFirst().start(), asked.getLast().end());
        ReadView view = view(request.read(), request.resolved(), List.of()).with(decidedIn(all));
        return scanVersions(
                request.header(),
                request.read(),
                () -> obstacle(asked, request.read()),
                deadline,
                snapshot -> {
                    List<KeyRange> here = new ArrayList<>();
                    ByteSlice resumeAt = null;
                    for (KeyRange range : asked) {
                        KeyRange part = resumeAt == null ? here(range, false) : null;
                        if (part == null) {
                            resumeAt = resumeAt == null ? range.start() : resumeAt;
                            break;
                        }
                        here.add(part);
                        resumeAt = part.equals(range) ? null : part.end();
                    }
                    if (here.isEmpty()) {
                        return new RegionError.KeyNotInRegion(machine.descriptor());
                    }
                    RangeScan.Page page;
                    try (MultiRangeScan scan = new MultiRangeScan(snapshot, here, view)) {
                        page =
                                scan.page(
                                        request.limit(),
                                        request.bytesMax(),
                                        machine.cache().rows().spans(),
                                        context.engine());
                    }
                    LockInfo blocking = page.blocking();
                    return blocking != null
                            ? new RegionReply.Rows(new KeyError.Locked(blocking), List.of(), null)
                            : new RegionReply.Rows(
                                    null,
                                    page.rows(),
                                    page.resumeAt() == null ? resumeAt : page.resumeAt());
                });
    }

    /// Runs a program over what of the range lies in this region; its beginning must lie here.
    RegionReply runProgram(RegionRequest.RunProgram request, Deadline deadline) {
        if (!isOnFollower && leadership.current() == null) {
            ahead.missed(request, view(request.read(), request.resolved(), request.committed()));
        }
        return outwaitingCommits(_ -> runProgramOnce(request, deadline), deadline);
    }

    private RegionReply runProgramOnce(RegionRequest.RunProgram request, Deadline deadline) {
        ReadView view =
                view(request.read(), request.resolved(), request.committed())
                        .with(decidedIn(request.range()));
        try (ReplicaCache.Fill fill = machine.cache().beginFill()) {
            return scanVersions(
                    request.header(),
                    request.read(),
                    () -> guard.obstacle(request.range(), request.read()),
                    deadline,
                    snapshot -> runProgram(request, view, snapshot, fill));
        }
    }

    private RegionReply runProgram(
            RegionRequest.RunProgram request,
            ReadView view,
            SkippingSnapshot snapshot,
            ReplicaCache.Fill fill) {
        KeyRange here = here(request.range(), false);
        if (here == null) {
            return new RegionError.KeyNotInRegion(machine.descriptor());
        }
        RowPrograms.Run run = context.programs().start(request.program());
        // The asked range may end between a row and its attached keys.
        KeyRange region = machine.descriptor().range();
        try (MvccReader attached = new MvccReader(snapshot.engine(), region)) {
            run.readAttachedWith(
                    key -> region.contains(key) ? attached.attachedValue(key, view.read()) : null);
            ProgramFeed.Fed fed =
                    ProgramFeed.run(
                            snapshot,
                            here,
                            request.keysMax(),
                            view,
                            run,
                            new WorkingTime(context.env()),
                            fill);
            return programResult(run, fed, here, request.range());
        }
    }

    private static RegionReply programResult(
            RowPrograms.Run run, ProgramFeed.Fed fed, KeyRange here, KeyRange asked) {
        LockInfo blocking = fed.blocking();
        if (blocking != null) {
            return new RegionReply.ProgramResult(
                    new KeyError.Locked(blocking), ByteSlice.EMPTY, null);
        }
        boolean isDone = fed.resumeAt() == null && asked.equals(here);
        ByteSlice resumeAt = fed.resumeAt() == null && !isDone ? here.end() : fed.resumeAt();
        return new RegionReply.ProgramResult(null, run.result(), resumeAt);
    }

    /// Validates the spans, of which the first must begin in this region, as far as they lie in it.
    RegionReply validate(RegionRequest.Validate request, Deadline deadline) {
        KeyRange all =
                new KeyRange(request.spans().getFirst().start(), request.spans().getLast().end());
        DecidedLocks decided = decidedIn(all);
        try (DeadSpans.Reader dead = register()) {
            return read(
                    request.header(),
                    context.faults()
                            .raised(
                                    request.commit(),
                                    RegionFaults.Rule.VALIDATION_RAISES_NEWEST_READ),
                    () ->
                            guard.obstacle(all, request.commit()) == null
                                    ? null
                                    : obstacle(request.spans(), request.commit()),
                    deadline,
                    snapshot -> {
                        RegionDescriptor region = machine.descriptor();
                        Retention kept = machine.retention();
                        Timestamp safePoint = Timestamp.max(kept.safePoint(), kept.collected());
                        if (!region.range().contains(all.start())) {
                            return new RegionError.KeyNotInRegion(region);
                        }
                        // A deletion since the snapshot may be collected, with the row that it hid.
                        return request.snapshot().isBefore(safePoint)
                                ? new RegionReply.Validated(new KeyError.TooOld(safePoint), null)
                                : SpanCheck.run(
                                        dead.over(snapshot), region.range(), request, decided);
                    });
        }
    }

    private ReadGuard.@Nullable Publication obstacle(List<KeyRange> ranges, Timestamp read) {
        for (KeyRange range : ranges) {
            ReadGuard.Publication found = guard.obstacle(range, read);
            if (found != null) {
                return found;
            }
        }
        return null;
    }

    /// Takes the steps of a read for [ExportReads].
    ///
    /// @param awaited the keys whose pending commits it waits for
    RegionReply export(
            RegionHeader header,
            KeyRange awaited,
            Timestamp until,
            Supplier<EngineSnapshot> snapshots,
            Deadline deadline,
            Function<EngineSnapshot, RegionReply> answer) {
        return read(
                header, until, () -> guard.obstacle(awaited, until), snapshots, deadline, answer);
    }

    /// The locks in a range, which must lie in this region as a whole.
    RegionReply scanLocks(RegionRequest.ScanLocks request, Deadline deadline) {
        return locks(
                request.header(),
                request.range(),
                request.max(),
                lock -> !lock.start().isAfter(request.max()),
                request.limit(),
                deadline);
    }

    /// The locks of one transaction in a range, which must lie in this region as a whole.
    RegionReply locksOf(
            RegionHeader header, KeyRange range, Timestamp start, int limit, Deadline deadline) {
        return locks(header, range, start, lock -> lock.belongsTo(start), limit, deadline);
    }

    private RegionReply locks(
            RegionHeader header,
            KeyRange range,
            Timestamp read,
            Predicate<LockRecord> wanted,
            int limit,
            Deadline deadline) {
        return read(
                header,
                read,
                () -> guard.obstacle(range, read),
                deadline,
                snapshot ->
                        range.equals(range.intersect(machine.descriptor().range()))
                                ? new RegionReply.Locks(
                                        null, allLocks(snapshot, range, wanted, limit))
                                : new RegionError.KeyNotInRegion(machine.descriptor()));
    }

    /// What of a range lies in this region; null where the side does not at which reading begins.
    @Nullable KeyRange here(KeyRange asked, boolean reverse) {
        KeyRange here = asked.intersect(machine.descriptor().range());
        boolean begins =
                reverse
                        ? Objects.equals(here.end(), asked.end())
                        : here.start().equals(asked.start());
        return begins && !here.isEmpty() ? here : null;
    }

    private static RegionReply rows(RangeScan.Page page, KeyRange here, RegionRequest.Scan asked) {
        LockInfo blocking = page.blocking();
        if (blocking != null) {
            return new RegionReply.Rows(new KeyError.Locked(blocking), List.of(), null);
        }
        ByteSlice resumeAt = page.resumeAt();
        boolean done = asked.range().equals(here);
        if (resumeAt == null && !done) {
            resumeAt = asked.reverse() ? here.start() : here.end();
        }
        return new RegionReply.Rows(null, page.rows(), resumeAt);
    }

    /// As [#readVersions], with the spans that a scan may jump.
    private RegionReply scanVersions(
            RegionHeader header,
            Timestamp read,
            Supplier<ReadGuard.@Nullable Publication> obstacle,
            Deadline deadline,
            Function<SkippingSnapshot, RegionReply> answer) {
        try (DeadSpans.Reader dead = register()) {
            return readVersions(
                    header,
                    read,
                    obstacle,
                    deadline,
                    snapshot -> answer.apply(dead.over(snapshot)));
        }
    }

    private DeadSpans.Reader register() {
        return machine.cache().dead().register(context.metrics().deadKeys());
    }

    /// As [#read], but refuses where versions may be gone that belong to the answer. What is missing
    /// from the snapshot was deleted before, and that it may be was known before that.
    private RegionReply readVersions(
            RegionHeader header,
            Timestamp read,
            Supplier<ReadGuard.@Nullable Publication> obstacle,
            Deadline deadline,
            Function<EngineSnapshot, RegionReply> answer) {

        return read(
                header,
                context.faults().raised(read, RegionFaults.Rule.LEADER_READ_RAISES_NEWEST_READ),
                obstacle,
                deadline,
                snapshot -> {
                    Timestamp collected = machine.retention().collected();
                    return read.isBefore(collected)
                            ? new RegionError.Forgotten(collected)
                            : answer.apply(snapshot);
                });
    }

    private RegionReply read(
            RegionHeader header,
            Timestamp read,
            Supplier<ReadGuard.@Nullable Publication> obstacle,
            Deadline deadline,
            Function<EngineSnapshot, RegionReply> answer) {
        return read(header, read, obstacle, context.engine()::snapshot, deadline, answer);
    }

    private RegionReply read(
            RegionHeader header,
            Timestamp read,
            Supplier<ReadGuard.@Nullable Publication> obstacle,
            Supplier<EngineSnapshot> snapshots,
            Deadline deadline,
            Function<EngineSnapshot, RegionReply> answer) {
        long stamp = machine.lifecycle().stamp();
        RegionError refusal = admit(header, read, obstacle, deadline);
        if (refusal != null) {
            return refusal;
        }
        try (EngineSnapshot snapshot = snapshots.get()) {
            return checked(header, stamp, () -> answer.apply(snapshot));
        }
    }

    /// The steps before the snapshot; null if the read may go on.
    private @Nullable RegionError admit(
            RegionHeader header,
            Timestamp read,
            Supplier<ReadGuard.@Nullable Publication> obstacle,
            Deadline deadline) {
        RegionError refusal = isOnFollower ? null : confirm(header, read, obstacle, deadline);
        if (refusal == null) {
            context.metrics().reads().increment();
        }
        return refusal;
    }

    /// The steps after the snapshot.
    ///
    /// @param stamp of the machine's lifecycle, from before [#admit]
    private RegionReply checked(RegionHeader header, long stamp, Supplier<RegionReply> answer) {
        if (!machine.lifecycle().isValid(stamp)) {
            return new RegionError.ServerBusy("the replica is being replaced or removed");
        }
        RegionError moved = routing.moved(header);
        if (moved != null) {
            return moved;
        }
        RegionReply reply = answer.get();
        // A merge meanwhile may have widened the read to keys that the snapshot has only in part.
        return machine.lifecycle().isValid(stamp)
                ? reply
                : new RegionError.ServerBusy("the region changed during the read");
    }

    /// Null once what is applied here may be read at that timestamp.
    private @Nullable RegionError confirm(
            RegionHeader header,
            Timestamp read,
            Supplier<ReadGuard.@Nullable Publication> obstacle,
            Deadline deadline) {
        Env env = context.env();
        RegionError stale =
                context.faults().keeps(RegionFaults.Rule.FROZEN_REGION_REFUSES_READS)
                        ? routing.staleEpoch(header)
                        : routing.moved(header);
        if (stale != null) {
            return stale;
        }
        Leadership.Term term = leadership.current();
        if (term == null) {
            return routing.notLeading();
        }
        if (!term.isSynced()) {
            return new RegionError.ServerBusy("the new leader has no timestamp yet");
        }
        guard.read(read);
        for (var ahead = obstacle.get(); ahead != null; ahead = obstacle.get()) {
            Trace trace = Trace.current();
            long mark = trace.begin(env);
            boolean isGone = ahead.gone().await(env, deadline.leftNanos()) != null;
            trace.endWait(env, mark, Wait.forLatch(ahead.onlyKey(), 0));
            if (!isGone) {
                return new RegionError.ServerBusy("a commit under way takes too long");
            }
        }
        if (!group.isReadable() || !env.allows(Shortcut.LEASE_READ)) {
            switch (group.readIndex().await(env, deadline.leftNanos())) {
                case null -> {
                    return new RegionError.ServerBusy("no majority answered in time");
                }
                case ReadResult.NotLeader notLeader -> {
                    return new RegionError.NotLeader(notLeader.leader());
                }
                case ReadResult.Ready _ -> {}
            }
        }
        return null;
    }

    private ReadView view(Timestamp read, List<Timestamp> resolved, List<CommittedTxn> committed) {
        return new ReadView(read, resolved, committed, context.faults());
    }

    private DecidedLocks decidedOf(List<ByteSlice> keys) {
        Leadership.Term term = leadership.current();
        return term == null ? DecidedLocks.NONE : term.decided().of(keys);
    }

    private DecidedLocks decidedIn(KeyRange range) {
        Leadership.Term term = leadership.current();
        return term == null ? DecidedLocks.NONE : term.decided().in(range);
    }

    private RegionReply values(
            RegionRequest.Get request, Timestamp visible, Supplier<PointReads.Found> read) {
        Timestamp collected = machine.retention().collected();
        RegionError refusal =
                visible.isBefore(collected)
                        ? new RegionError.Forgotten(collected)
                        : routing.outside(request.keys());
        if (refusal != null) {
            return refusal;
        }
        PointReads.Found found = read.get();
        LockInfo blocking = found.blocking();
        return new RegionReply.Values(
                blocking == null ? null : new KeyError.Locked(blocking), found.values());
    }

    /// The first page of the locks that this replica has now, whether or not it leads.
    List<LockInfo> localLocks() {
        try (EngineSnapshot snapshot = context.engine().snapshot()) {
            return allLocks(snapshot, machine.descriptor().range(), _ -> true, Integer.MAX_VALUE);
        }
    }

    /// Lists the stored locks of a range, together with those in the leader's memory and tail.
    private List<LockInfo> allLocks(
            EngineSnapshot snapshot, KeyRange range, Predicate<LockRecord> wanted, int limit) {
        List<LockInfo> stored = locks(snapshot, range, wanted, limit);
        Leadership.Term term = leadership.current();
        List<LockInfo> held = new ArrayList<>(0);
        if (term != null) {
            held.addAll(term.held().in(range, wanted));
            held.addAll(term.tail().locksIn(range, wanted));
        }
        if (held.isEmpty()) {
            return stored;
        }
        // One that was stored since the snapshot was taken may be in neither, one before in both.
        SortedSet<LockInfo> all =
                new TreeSet<>(Comparator.comparing(LockInfo::key).thenComparing(LockInfo::start));
        all.addAll(stored);
        all.addAll(held);
        return LockPage.of(all, limit).locks();
    }

    private static List<LockInfo> locks(
            EngineSnapshot snapshot, KeyRange range, Predicate<LockRecord> wanted, int limit) {
        LockPage page = new LockPage(limit);
        try (EngineSnapshot.Cursor cursor =
                snapshot.cursor(Family.LOCK, range.start(), range.end())) {
            for (cursor.seekToFirst(); cursor.valid() && !page.isFull(); cursor.next()) {
                for (LockRecord lock : LockRecord.decodeAll(cursor.value())) {
                    if (wanted.test(lock) && !page.isFull()) {
                        page.add(lock.info(cursor.key()));
                    }
                }
            }
        }
        return page.locks();
    }
}

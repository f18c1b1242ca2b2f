package io.quorate.region.replica;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Env;
import io.quorate.common.env.Network;
import io.quorate.common.env.Priority;
import io.quorate.common.env.Promise;
import io.quorate.common.env.Slack;
import io.quorate.common.env.Trace;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.internal.Backoff;
import io.quorate.common.internal.Deadline;
import io.quorate.common.trace.Step;
import io.quorate.raftstore.api.GroupStatus;
import io.quorate.raftstore.api.ProposeResult;
import io.quorate.raftstore.api.RaftGroup;
import io.quorate.raftstore.api.ReadResult;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.KeyError;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.LockInfo;
import io.quorate.region.api.RegionDescriptor;
import io.quorate.region.api.RegionEpoch;
import io.quorate.region.api.RegionError;
import io.quorate.region.api.RegionFaults;
import io.quorate.region.api.RegionHeader;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.api.SstFormat;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.cache.CachedRows;
import io.quorate.region.command.DecidedWrites;
import io.quorate.region.command.LoadCommand;
import io.quorate.region.command.PessimisticLockCommand;
import io.quorate.region.command.PrewriteCommand;
import io.quorate.region.command.StoreLocksCommand;
import io.quorate.region.command.TransactionFiles;
import io.quorate.region.command.VersionFiles;
import io.quorate.region.command.WriteCommand;
import io.quorate.region.internal.SizeLimits;
import io.quorate.region.mvcc.DecidedLocks;
import io.quorate.region.mvcc.HeldLocks;
import io.quorate.region.mvcc.LoggedWrites;
import io.quorate.region.mvcc.MvccReader;
import io.quorate.region.mvcc.PendingWrites;
import io.quorate.region.replica.concurrency.Latches;
import io.quorate.region.replica.concurrency.LockWaiters;
import io.quorate.region.replica.concurrency.ReadGuard;
import io.quorate.tso.api.Timestamp;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs commands on the leader.
///
/// A command takes the latches of its keys, reads a snapshot, decides, and proposes what it writes as
/// one entry **in the term in which it read**. If that entry is taken, nobody else wrote in between:
/// not here, because of the latches, and not elsewhere, because there was no other leader. The
/// latches are held until the entry is in the [tail][RegionTail], which the next command reads on top
/// of its snapshot. Where the tail does not take it, they are held until its fate in this term is
/// known, longer than the request waits if need be. A command answers after its own entry, which
/// implies the earlier ones.
///
/// A command that writes nothing proposes nothing; neither does one that only changes locks that only the
/// leader has. Its verdict is then only as good as the snapshot, so before it is told, a majority confirms
/// that this replica still leads. It also waits for the entries that it read in the tail, unless it
/// [holds without them][WriteCommand#mayAnswerAhead]. The same is enough for a command that may be
/// answered early: later commands see its entry, and nobody waits for the disks.
///
/// A command sees the [decided locks][DecidedTable] of its keys as their commit records. If it writes, its entry begins with
/// those records, and [carries][DecisionCarrier] those of other keys too.
final class WritePipeline {
    private static final Logger log = LoggerFactory.getLogger(WritePipeline.class);
    private static final int LOCKS_PER_ENTRY = 2_048;

    /// Longer than it takes to cut a region, or to change its leader.
    private static final long SHUT_NANOS = 3_000_000_000L;

    private static final long BUSY_PAUSE_FIRST_NANOS = 1_000_000L;
    private static final long BUSY_PAUSE_MAX_NANOS = 8_000_000L;

    private static final RegionError NOT_SYNCED =
            new RegionError.ServerBusy("the new leader has no timestamp yet");

    private final ReplicaContext context;
    private final RaftGroup group;
    private final RegionMachine machine;
    private final Routing routing;
    private final Leadership leadership;
    private final ReadGuard guard;
    private final LockWaiters waiters;
    private final Latches latches;
    private final DeletionScans deletions;
    private final DecisionCarrier carrier;

    WritePipeline(
            ReplicaContext context,
            RaftGroup group,
            RegionMachine machine,
            Routing routing,
            Leadership leadership,
            ReadGuard guard,
            Latches latches,
            LockWaiters waiters) {
        this.latches = latches;
        deletions = new DeletionScans(context, machine);
        carrier = new DecisionCarrier(context, group, machine, guard, latches, deletions);
        this.context = context;
        this.group = group;
        this.machine = machine;
        this.routing = routing;
        this.leadership = leadership;
        this.guard = guard;
        this.waiters = waiters;
    }

    /// What came of one try.
    sealed interface Try {
        record Replied(RegionReply reply) implements Try {}

        /// Another transaction's lock is in the way and the command may wait for it.
        record MustWait(KeyError.Locked locked, LockWaiters.Waiter waiter) implements Try {}
    }

    /// A command with what is known before it is made.
    ///
    /// @param computesCommit whether it is a one-phase commit or an async prewrite
    /// @param changedKeys if it computes a commit, the keys whose readers may have to wait for it
    /// @param part null unless it is a prewrite of a whole commit
    /// @param command given the newest read timestamp if it computes a commit, taken after readers can see that its keys are
    ///     about to change, and given the [pending locks][PendingLocks] of its keys
    record Work(
            RegionHeader header,
            List<ByteSlice> keys,
            boolean computesCommit,
            List<ByteSlice> changedKeys,
            WholeCommit.@Nullable Part part,
            BiFunction<Timestamp, DecidedLocks, WriteCommand> command) {
        static Work of(RegionHeader header, WriteCommand command) {
            return new Work(header, command.keys(), false, List.of(), null, (_, _) -> command);
        }
    }

    RegionReply run(RegionHeader header, WriteCommand command, Deadline deadline) {
        return replyOf(tryOnce(Work.of(header, command), null, null, null, deadline));
    }

    /// Evaluates a command without waiting for anything, and adds its entry to a batch.
    ///
    /// @return waits for the reply, once the batch is submitted; null, with nothing done, if it has to wait for a key
    @Nullable Supplier<RegionReply> stage(Work work, ProposalBatch batch, Deadline deadline) {
        Latches.Holding latch = latches.tryAcquire(work.keys());
        if (latch == null) {
            return null;
        }
        Attempt attempt = new Attempt(work, deadline, null);
        Decision decision = attempt.decideUnder(latch, batch);
        context.metrics().commands().increment();
        return () -> replyOf(attempt.conclude(decision));
    }

    /// Runs a command once.
    ///
    /// @param claim with which it stands in line, under the latches, if a lock is in its way; null if it must not wait
    /// @param latch reserved for its only key; null if it queues for its latches
    /// @param released the lock for which the request has just waited, if there is one
    Try tryOnce(
            Work work,
            LockWaiters.@Nullable Claim claim,
            Latches.@Nullable Holding latch,
            @Nullable LockInfo released,
            Deadline deadline) {
        Attempt attempt = new Attempt(work, deadline, claim);
        attempt.released = released;
        return attempt.run(latch);
    }

    /// Refuses a request if a row lock in the leader's memory, or a pending commit, is in its way.
    /// This takes no latch, waits for no entry, and reads nothing from the engine.
    ///
    /// @return null if the request has to be evaluated
    @Nullable RegionReply refuseIfHeld(RegionRequest.PessimisticLock request) {
        Leadership.Term term = leadership.current();
        if (term == null) {
            return null;
        }
        // In the order in which a lock moves.
        LockInfo held = term.held().firstBlocking(request.keys(), request.start(), request.mode());
        // A transaction that holds the keys already may have got them on a pending version.
        if (held == null && request.upgraded() == null) {
            held = term.tail().firstBlocking(request.keys(), request.start(), request.mode());
        }
        return held != null
                        && isSurelyLeading(term)
                        && group.status().term() == term.number()
                        && routing.staleEpoch(request.header()) == null
                ? RegionReply.Locked.refused(new KeyError.Locked(held))
                : null;
    }

    /// Runs a page of a bulk load, which computes its commit timestamp.
    RegionReply load(RegionRequest.Load request, Deadline deadline) {
        List<ByteSlice> keys = LoadCommand.keysOf(request);
        SstFormat format = context.engine().sstFormat();
        Work work =
                new Work(
                        request.header(),
                        keys,
                        true,
                        keys,
                        null,
                        (newestRead, _) -> new LoadCommand(request, keys, newestRead, format));
        Attempt attempt = new Attempt(work, deadline, null);
        attempt.loaded = request.page().range();
        return replyOf(attempt.run(null));
    }

    DecisionCarrier carrier() {
        return carrier;
    }

    /// Prepares for an entry that may raise the region's version: for the next moments, locks go
    /// through the log.
    void expectNewVersion(Leadership.Term term) {
        term.held().shutFor(Slack.stretch(context.env(), SHUT_NANOS));
    }

    /// Prepares for another leader: stores the locks, and lets no command build on a pending entry
    /// in the next moments.
    void handOver(Deadline deadline) {
        Leadership.Term term = leadership.current();
        if (term != null) {
            term.tail().pauseFor(Slack.stretch(context.env(), SHUT_NANOS));
            storeLocks(deadline);
        }
    }

    /// Has the log keep the locks and decisions that only this leader has, and the locks that come in the next moments:
    /// somebody else is to lead the region, or a part of it. Returns whether no lock is left in memory.
    ///
    /// 1. A command finds that the leader takes locks in memory.
    /// 2. The leader stops taking them, and stores those that it has.
    /// 3. The command adds its lock.
    ///
    /// So the locks are stored only when the lock commands that were under way have ended. A lock
    /// that has left the memory for the tail is stored once its entry is applied.
    boolean storeLocks(Deadline deadline) {
        Leadership.Term term = leadership.current();
        if (term == null) {
            return false;
        }
        expectNewVersion(term);
        boolean haveLockersEnded = latches.awaitLockers(context.env(), deadline.leftNanos());
        RegionDescriptor region = machine.descriptor();
        RegionHeader header = new RegionHeader(region.id(), region.epoch());
        List<LockInfo> rest = term.held().in(region.range(), _ -> true);
        // A row lock cannot be stored behind a pending lock. A stuck one must leave time for
        // others.
        WholeCommit.awaitAll(
                context.env(),
                term.pendingLocks().of(rest.stream().map(LockInfo::key).toList()).decisions(),
                Deadline.exactlyIn(context.env(), deadline.leftNanos() / 2));
        Backoff backoff = new Backoff(context.env(), BUSY_PAUSE_FIRST_NANOS, BUSY_PAUSE_MAX_NANOS);
        while (!rest.isEmpty()) {
            List<ByteSlice> keys =
                    LockPage.of(rest, LOCKS_PER_ENTRY).locks().stream().map(LockInfo::key).toList();
            RegionReply reply = run(header, new StoreLocksCommand(keys), deadline);
            if (reply instanceof RegionError.ServerBusy
                    && deadline.leftNanos() > BUSY_PAUSE_MAX_NANOS
                    && backoff.tryPause()) {
                // The log's backlog shrinks with the next round. No lock may enter the memory
                // meanwhile, however long that takes.
                expectNewVersion(term);
                continue;
            }
            if (reply instanceof RegionError.EpochNotMatch
                    && !machine.descriptor().epoch().equals(region.epoch())
                    && deadline.leftNanos() > 0) {
                // A merge or split was applied first. The locks that are left need its new epoch.
                return storeLocks(deadline);
            }
            if (reply instanceof RegionError error) {
                log.info(
                        "locks may be lost region={} keys={} why={}",
                        region.id(),
                        rest.size(),
                        error);
                return false;
            }
            rest = rest.subList(keys.size(), rest.size());
        }
        carrier.log(term, KeyRange.ALL, Timestamp.MAX, deadline);
        return haveLockersEnded
                && term.held().in(region.range(), _ -> true).isEmpty()
                && Boolean.TRUE.equals(
                        term.tail().all().await(context.env(), deadline.leftNanos()));
    }

    /// What a command comes to while it holds its latches.
    private sealed interface Decision {
        record Refused(RegionError error) implements Decision {}

        record InLine(KeyError.Locked locked, LockWaiters.Waiter waiter) implements Decision {}

        /// Nothing is proposed.
        record Done(Judged judged, Leadership.Term term) implements Decision {}

        /// The entry releases the latches.
        record Proposed(RegionTail.Appending appending, Judged judged, Leadership.Term term)
                implements Decision {}
    }

    /// Returns whether the lease confirms what a command has read. Its keys' unapplied entries are
    /// latched or in the tail. Only a split that is not applied yet can have given them another leader.
    private boolean isSurelyLeading(Leadership.Term term) {
        return term.tail().hasAnnounced() ? group.isReadable() : group.hasLease();
    }

    private Timestamp safePoint() {
        return Timestamp.max(machine.retention().safePoint(), context.oracle().knownSafePoint());
    }

    private static RegionReply replyOf(Try result) {
        return switch (result) {
            case Try.Replied replied -> replied.reply();
            case Try.MustWait _ -> throw Check.unreachable("only who may wait must wait");
        };
    }

    static ByteSlice encode(RegionEntry entry) {
        ByteSlice bytes = entry.encode();
        // An entry that no message can carry would block the region's log for good.
        if (bytes.length() > SizeLimits.LOG_ENTRY_BYTES_MAX) {
            throw new QuorateException(ErrorCode.PROGRAM_LIMIT_EXCEEDED, Network.OVERSIZED)
                    .withHint("Use shorter keys.");
        }
        return bytes;
    }

    /// What a command wants.
    ///
    /// @param entry null if it writes nothing
    /// @param logged the decided locks that are gone once the entry is applied
    /// @param awaited what a reply waits for, unless it waits for `entry`
    private record Judged(
            WriteCommand command,
            WriteCommand.Outcome outcome,
            @Nullable RegionEntry entry,
            DecidedLocks logged,
            Awaited awaited) {}

    /// The entries of the tail and the pending locks that a command has read.
    private record Awaited(PendingWrites entries, PendingLocks.Copy locks) {
        static final Awaited NOTHING = new Awaited(PendingWrites.NONE, PendingLocks.Copy.NONE);
    }

    /// One run of a command from its latches to its answer.
    private final class Attempt {
        private final Work work;
        private final RegionHeader header;
        private final List<ByteSlice> keys;
        private final Deadline deadline;
        private final boolean computesCommit;

        /// Null if it must not wait for locks.
        private final LockWaiters.@Nullable Claim waiter;

        private ReadGuard.@Nullable Publication publication;

        /// What a load publishes instead of its keys.
        private @Nullable KeyRange loaded;

        /// The lock for which the request has waited before this attempt.
        private @Nullable LockInfo released;

        Attempt(Work work, Deadline deadline, LockWaiters.@Nullable Claim waiter) {
            this.work = work;
            this.header = work.header();
            this.keys = work.keys();
            this.deadline = deadline;
            this.computesCommit = work.computesCommit();
            this.waiter = waiter;
        }

        Try run(Latches.@Nullable Holding reserved) {
            context.metrics().commands().increment();
            RegionError refusal = refusal();
            if (refusal != null) {
                if (reserved != null) {
                    reserved.release();
                }
                return new Try.Replied(refusal);
            }
            Latches.Holding place = reserved == null ? latches.enqueue(keys) : reserved;
            if (latches.await(context.env(), place, deadline.leftNanos()) == null) {
                return new Try.Replied(
                        new RegionError.ServerBusy("other requests work on the keys"));
            }
            ProposalBatch batch = new ProposalBatch(context.groups());
            Decision decision = decideUnder(place, batch);
            batch.submit();
            return conclude(decision);
        }

        /// Releases the latches, or leaves that to the command's entry.
        Decision decideUnder(Latches.Holding latch, ProposalBatch batch) {
            Decision decision = null;
            try {
                decision = Priority.inheriting(latch::isBlocking, () -> decide(latch, batch));
                return decision;
            } finally {
                if (!(decision instanceof Decision.Proposed)) {
                    withdraw();
                    latch.release();
                }
            }
        }

        /// Waits for the answer.
        Try conclude(Decision decision) {
            return switch (decision) {
                case Decision.Refused refused -> new Try.Replied(refused.error());
                case Decision.InLine inLine -> new Try.MustWait(inLine.locked(), inLine.waiter());
                case Decision.Done done -> new Try.Replied(replyTo(done));
                case Decision.Proposed proposed -> new Try.Replied(replyTo(proposed));
            };
        }

        /// What comes of the command, under the latches.
        private Decision decide(Latches.Holding latch, ProposalBatch batch) {
            // Leadership and borders may have changed while it waited for the latches.
            Leadership.Term term = leadership.current();
            RegionError changed = refusal();
            if (term == null || changed != null) {
                return new Decision.Refused(changed == null ? routing.notLeading() : changed);
            }
            // In the order in which a commit moves, and before the snapshot, which then has the
            // rest.
            PendingLocks.Copy queued = term.pendingLocks().of(keys);
            DecidedLocks decided = term.decided().of(keys);
            PendingWrites pending = term.tail().of(keys);
            if (!pending.isEmpty()) {
                context.metrics().commandsOnTail().increment();
            }
            // The store may have missed a safe point under which an earlier leader was surveyed.
            boolean mayLackSafePoint = !computesCommit && !term.isSynced();
            Judged judged = evaluate(latch, term, queued, decided, pending);
            if (mayLackSafePoint && judged.command().opensFor() != null) {
                return new Decision.Refused(NOT_SYNCED);
            }
            RegionEntry entry = judged.entry();
            if (entry != null) {
                Written written = new Written(latch, term, judged);
                RegionTail.Appending appending = propose(written, entry, batch);
                followAsPart(appending, judged, term, queued);
                return new Decision.Proposed(appending, judged, term);
            }
            change(term, judged);
            if (waiter != null
                    && judged.outcome().reply().error() instanceof KeyError.Locked locked) {
                LockInfo lock = locked.lock();
                LockWaiters.Waiter inLine = waiters.enlist(lock, waiter);
                // A lock becomes pending or decided without a latch, so perhaps during the
                // evaluation.
                if ((queued.commits().commitOf(lock.key(), lock.start()) == null
                                && term.pendingLocks().has(lock))
                        || (decided.commitOf(lock.key(), lock.start()) == null
                                && term.decided().has(lock))) {
                    waiters.wakeFirst(lock.key());
                }
                return new Decision.InLine(locked, inLine);
            }
            return new Decision.Done(judged, term);
        }

        /// Tells a whole commit about the entry of its prewrite.
        private void followAsPart(
                RegionTail.Appending appending,
                Judged judged,
                Leadership.Term term,
                PendingLocks.Copy queued) {
            WholeCommit.Part part = work.part();
            if (part != null
                    && judged.command() instanceof PrewriteCommand prewrite
                    && judged.outcome().reply() instanceof RegionReply.Prewritten done) {
                List<WholeCommit> ahead = List.of();
                if (!prewrite.predecessors().isEmpty()) {
                    ahead = prewrite.predecessors().stream().map(queued::commitOf).toList();
                    context.metrics().queuedCommits().increment();
                }
                part.proposed(appending, done.minCommit(), ahead, term.pendingLocks(), waiters);
            }
        }

        /// Why the request is not even looked at.
        private @Nullable RegionError refusal() {
            RegionError stale = routing.staleEpoch(header);
            if (stale != null) {
                return stale;
            }
            Leadership.Term term = leadership.current();
            if (term == null) {
                return routing.notLeading();
            }
            if (computesCommit
                    && !term.isSynced()
                    && context.faults()
                            .keeps(RegionFaults.Rule.COMPUTED_COMMIT_WAITS_FOR_NEWEST_READ)) {
                return NOT_SYNCED;
            }
            return routing.outside(keys);
        }

        private Judged evaluate(
                Latches.Holding latch,
                Leadership.Term term,
                PendingLocks.Copy queued,
                DecidedLocks decided,
                PendingWrites pending) {
            CachedRows.Reader cached = machine.cache().rows().reader();
            try (EngineSnapshot snapshot = context.engine().snapshot();
                    MvccReader reader =
                            new MvccReader(
                                    snapshot,
                                    machine.descriptor().range(),
                                    machine.retention(),
                                    term.held(),
                                    context.faults())) {
                reader.expect(keys, cached, machine.recordTimes());
                reader.assumeTail(pending, decided);
                DecidedWrites commits = DecidedWrites.assume(decided, reader);
                // Before the command computes its own commit timestamp.
                guard.read(commits.read());
                term.pendingLocks()
                        .dropOutdatedLocks(keys, reader, queued)
                        .forEach(waiters::wakeFirst);
                WriteCommand ready = work.command().apply(publish(), queued.commits());
                if (ready instanceof PessimisticLockCommand) {
                    latch.markAsLocker();
                }
                WriteCommand.Outcome outcome = outcomeOf(ready, reader);
                if (reader.hasAssumedQueue()) {
                    term.pendingLocks().noteGrant();
                }
                Awaited awaited =
                        (pending.isEmpty() && !reader.hasAssumedQueue())
                                        || ready.mayAnswerAhead(reader, outcome.reply())
                                ? Awaited.NOTHING
                                : new Awaited(
                                        pending,
                                        reader.hasAssumedQueue() ? queued : PendingLocks.Copy.NONE);
                if (ready.mayUseFiles() && commits.writes().isEmpty()) {
                    outcome = withFiles(outcome, reader);
                }
                // Not the current epoch: a split may have been applied since the keys were checked.
                RegionEpoch epoch = header.epoch();
                VersionFiles files = outcome.files();
                if (files != null) {
                    return new Judged(
                            ready,
                            outcome,
                            new RegionEntry.Ingest(epoch, ready.opensFor(), files),
                            DecidedLocks.NONE,
                            awaited);
                }
                boolean logsCommits = ready.resolvesLocks() && !commits.writes().isEmpty();
                if (outcome.writes().isEmpty() && !logsCommits) {
                    return new Judged(ready, outcome, null, DecidedLocks.NONE, awaited);
                }
                EngineBatch writes = commits.followedBy(outcome.writes());
                List<@Nullable ByteSlice> replaced = List.of();
                if (ready.latchesAllKeys()) {
                    LoggedWrites logged = new LoggedWrites(writes, reader);
                    writes = logged.writes();
                    replaced = logged.replaced();
                }
                RegionEntry entry =
                        new RegionEntry.Write(epoch, ready.opensFor(), writes, replaced);
                return new Judged(ready, outcome, entry, decided, awaited);
            }
        }

        /// If the command computes a commit: shows readers that its keys are about to change, and then returns the newest read.
        private Timestamp publish() {
            if (!computesCommit) {
                return Timestamp.ZERO;
            }
            boolean isSeen = context.faults().keeps(RegionFaults.Rule.READ_WAITS_FOR_PREWRITE);
            publication =
                    loaded != null
                            ? guard.publish(loaded)
                            : guard.publish(isSeen ? work.changedKeys() : List.of());
            Timestamp newestRead = guard.newestRead();
            // Earlier readers do not wait for it, or those of a hot key might never finish.
            publication.willCommitAt(new Timestamp(newestRead.value() + 1));
            return newestRead;
        }

        private WriteCommand.Outcome outcomeOf(WriteCommand command, MvccReader reader) {
            Timestamp told = command.earlyAnswerAsOf();
            if (told != null) {
                // As with any read: no commit may appear below it, whatever becomes of the entry.
                guard.read(told);
            }
            // The region's safe point may rise until the entry is applied, which looks again.
            RegionReply.Answer refusal = command.refusalAt(safePoint());
            if (refusal != null) {
                return WriteCommand.Outcome.unchanged(refusal);
            }
            WriteCommand.Outcome outcome = command.evaluate(reader);
            guard.read(outcome.read());
            if (outcome.reply().error() instanceof KeyError.WriteConflict conflict) {
                context.metrics().writeConflicts().increment();
                context.env().metrics().keys().conflicted(conflict.key());
            }
            if (publication != null
                    && outcome.reply() instanceof RegionReply.Prewritten prewritten
                    && prewritten.error() == null) {
                publication.willCommitAt(prewritten.minCommit());
            }
            return outcome;
        }

        private WriteCommand.Outcome withFiles(WriteCommand.Outcome outcome, MvccReader reader) {
            return TransactionFiles.offer(outcome, keys, reader, context.engine().sstFormat());
        }

        private void change(Leadership.Term term, Judged judged) {
            List<HeldLocks.Change> changes = judged.outcome().held();
            for (int i = 0; i < changes.size(); i++) {
                term.held().change(changes.get(i));
            }
            if (!waiters.isEmpty()) {
                judged.outcome().freed().forEach(waiters::wakeFirst);
                // A waiter that was woken only by the apply would lose its turn to newcomers.
                for (EngineBatch.Write write : judged.outcome().writes().writes()) {
                    if (write.family() == Family.LOCK && write.value() == null) {
                        waiters.wakeFirst(write.key());
                    }
                }
            }
        }

        private RegionTail.Appending propose(
                Written written, RegionEntry entry, ProposalBatch batch) {
            if (written.judged.outcome().reply() instanceof RegionReply.Prewritten prewritten
                    && prewritten.committedAt() != null) {
                context.metrics().onePhaseCommits().increment();
            }
            if (entry instanceof RegionEntry.Write write
                    && written.judged.command().latchesAllKeys()) {
                return carrier.proposeWith(written.term, write, written, batch);
            }
            if (entry instanceof RegionEntry.Ingest) {
                context.env().metrics().counter("quorate_region_ingested_pages_total").increment();
            }
            return written.term.tail().propose(group, entry, List.of(written), batch);
        }

        /// The command's part in its entry.
        private final class Written implements RegionTail.Writer {
            private final Latches.Holding latch;
            private final Leadership.Term term;
            private final Judged judged;

            Written(Latches.Holding latch, Leadership.Term term, Judged judged) {
                this.latch = latch;
                this.term = term;
                this.judged = judged;
            }

            @Override
            public List<ByteSlice> keys() {
                return judged.command().latchesAllKeys() ? latch.keys() : List.of();
            }

            @Override
            public @Nullable LockInfo lockOn(ByteSlice key) {
                return judged.command().lockOn(key);
            }

            /// Waiters are woken first, so that they get the latches ahead of newcomers.
            @Override
            public void release(boolean takesEffect) {
                if (takesEffect) {
                    change(term, judged);
                }
                latch.release();
            }

            @Override
            public void end(boolean isWritten) {
                if (isWritten && judged.entry() instanceof RegionEntry.Write write) {
                    term.decided().remove(judged.logged());
                    deletions.applied(write.writes());
                }
                withdraw();
            }
        }

        /// Who does not hear whether he has a lock gives it back in any case.
        private RegionReply replyTo(Decision.Done done) {
            WriteCommand.Outcome outcome = done.judged().outcome();
            RegionReply reply = confirmedAfterTail(done.judged(), done.term());
            return reply instanceof RegionError.ServerBusy && !outcome.held().isEmpty()
                    ? new RegionError.Undetermined()
                    : reply;
        }

        /// The answer to what was proposed. Where the early one cannot be given, the fate decides.
        private RegionReply replyTo(Decision.Proposed proposed) {
            Judged judged = proposed.judged();
            // Raft may refuse the entry, and one that follows a split or a merge in the log is
            // void.
            Promise<Boolean> placed = proposed.appending().placed();
            if (judged.command().earlyAnswerAsOf() != null
                    && Boolean.TRUE.equals(placed.await(context.env(), deadline.leftNanos()))) {
                RegionReply early = confirmedAfterTail(judged, proposed.term());
                if (early instanceof RegionReply.Answer) {
                    return early;
                }
            }
            RegionReply reply = replyAfter(proposed.appending().result(), judged);
            // Its own entry implies those of the tail, but no decision.
            return reply instanceof RegionReply.Answer && !awaitDecisions(judged)
                    ? new RegionError.Undetermined()
                    : reply;
        }

        /// Null if the time is up first.
        private @Nullable ProposeResult awaitRound(Promise<ProposeResult> proposal) {
            Env env = context.env();
            Trace trace = Trace.current();
            trace.addRoundTrips(group.status().voters().size() > 1 ? 1 : 0);
            long mark = trace.begin(env);
            long beganNanos = env.clock().nanos();
            ProposeResult result = proposal.await(env, deadline.leftNanos());
            if (result instanceof ProposeResult.Applied applied) {
                trace.addDiskWait(env, group.diskWaitNanos(applied.index(), beganNanos));
            }
            trace.end(env, mark, Step.RAFT, header.region());
            return result;
        }

        private RegionReply replyAfter(Promise<ProposeResult> proposal, Judged judged) {
            return switch (awaitRound(proposal)) {
                case null -> new RegionError.Undetermined();
                case ProposeResult.Applied applied -> replyAfter(applied, judged);
                case ProposeResult.NotLeader notLeader ->
                        new RegionError.NotLeader(notLeader.leader());
                case ProposeResult.Busy _ ->
                        new RegionError.ServerBusy("too much is on its way through the log");
                case ProposeResult.DiskFull _ -> new RegionError.DiskFull();
                case ProposeResult.Undetermined _ -> new RegionError.Undetermined();
            };
        }

        private RegionReply replyAfter(ProposeResult.Applied applied, Judged judged) {
            return switch ((ApplyResult) applied.result()) {
                case ApplyResult.Written _ -> judged.outcome().reply();
                case ApplyResult.TooOld(Timestamp safePoint) ->
                        judged.command().refused(new KeyError.TooOld(safePoint));
                case ApplyResult.StaleEpoch _ -> {
                    context.metrics().staleEntries().increment();
                    yield routing.epochNotMatch();
                }
                case ApplyResult.Divided _ ->
                        throw Check.unreachable("a command's entry divides no region");
            };
        }

        /// Returns the answer once the entries that it depends on are applied. If one is lost, so is
        /// the term, and the request starts again at the next leader.
        private RegionReply confirmedAfterTail(Judged judged, Leadership.Term term) {
            Awaited awaited = judged.awaited();
            if (!awaited.entries().isEmpty()) {
                Boolean isApplied =
                        awaited.entries().await(context.env(), deadline.leftNanos(), released);
                if (isApplied == null) {
                    return new RegionError.ServerBusy("other requests work on the keys");
                }
                if (!isApplied) {
                    return routing.notLeading();
                }
            }
            if (!awaitDecisions(judged)) {
                return new RegionError.ServerBusy("a commit of the keys is not decided");
            }
            return confirmed(judged.outcome().reply(), term);
        }

        /// Returns whether the pending locks that a reply depends on are decided in time.
        private boolean awaitDecisions(Judged judged) {
            PendingLocks.Copy locks = judged.awaited().locks();
            return locks.commits().isEmpty() || locks.await(context.env(), deadline, released);
        }

        /// The answer, if this replica led without a break since before it read.
        private RegionReply confirmed(RegionReply.Answer reply, Leadership.Term term) {
            ReadResult result =
                    isSurelyLeading(term)
                            ? new ReadResult.Ready(group.status().appliedIndex())
                            : group.readIndex().await(context.env(), deadline.leftNanos());
            return switch (result) {
                case null -> new RegionError.ServerBusy("no majority answered in time");
                case ReadResult.NotLeader notLeader ->
                        new RegionError.NotLeader(notLeader.leader());
                case ReadResult.Ready _ -> {
                    GroupStatus status = group.status();
                    if (status.term() != term.number()) {
                        yield routing.notLeading();
                    }
                    RegionError stale = routing.staleEpoch(header);
                    yield stale == null ? reply : stale;
                }
            };
        }

        private void withdraw() {
            if (publication != null) {
                guard.withdraw(publication);
                publication = null;
            }
        }
    }
}

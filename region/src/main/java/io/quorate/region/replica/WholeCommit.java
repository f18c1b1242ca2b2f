package io.quorate.region.replica;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Env;
import io.quorate.common.env.Promise;
import io.quorate.common.env.Shortcut;
import io.quorate.common.internal.Deadline;
import io.quorate.common.version.ClusterFeature;
import io.quorate.raftstore.api.ProposeResult;
import io.quorate.region.api.CommitProtocol;
import io.quorate.region.api.CommittedTxn;
import io.quorate.region.api.Mutation;
import io.quorate.region.api.RegionCall;
import io.quorate.region.api.RegionError;
import io.quorate.region.api.RegionFaults.Rule;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RegionReply.Prewritten;
import io.quorate.region.api.RegionRequest.Prewrite;
import io.quorate.region.codec.CommitNotice;
import io.quorate.region.command.PrewriteCommand;
import io.quorate.region.replica.concurrency.LockWaiters;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// An async commit whose prewrites all reach one store in one call. The store decides it, and so
/// needs no notice. Only [#conclude] blocks.
///
/// | State | From | Then |
/// |---|---|---|
/// | Pending | Every region has [released][RegionTail] its entry | Its timestamp is fixed, and its locks are [pending versions][PendingLocks] behind which the next whole commit queues |
/// | Decided | Every entry is applied, and every predecessor is decided | Its locks count as commit records |
/// | Undecided | An entry is refused or lost, or a predecessor stays undecided | Its gateway or a resolver finds the outcome from the locks |
///
/// The entries drive these steps, not the caller's thread. So a cancel changes nothing for the
/// successors, and a pending commit stays undecided only if a region loses its leader.
///
/// Without a further rule, a transaction could end both ways:
///
/// 1. The store applies all prewrites, and shows the commit to readers.
/// 2. Its reply is lost, or the gateway's statement is cancelled.
/// 3. The gateway rolls back the primary key at a new leader, which lacks the decision.
///
/// So a store decides only if the [call permits it][RegionCall#leaderDecides]. Such a gateway rolls
/// back only after a key is sure never to be prewritten.
public final class WholeCommit {
    private final ReplicaContext context;
    private final Consumer<CommitNotice> leaders;
    private final Timestamp start;
    private final List<Part> parts;
    private final boolean mayQueue;

    /// Completes with true once the regions have the decision, and with false if there will be none.
    private final Promise<Boolean> decided = new Promise<>();

    // The other fields, and those of the parts, are guarded by this object's monitor.

    /// The highest minimum commit timestamp of the entries so far.
    private Timestamp commit = Timestamp.ZERO;

    private int unreleasedEntries;

    /// The number of unapplied entries and undecided predecessors.
    private int obstacles;

    private boolean isPending;
    private boolean hasEnded;

    /// The commits that have queued directly behind this one, once for each key.
    private final List<WholeCommit> successors = new ArrayList<>(0);

    private WholeCommit(
            List<RegionCall> calls, ReplicaContext context, Consumer<CommitNotice> leaders) {
        this.context = context;
        this.leaders = leaders;
        parts = new ArrayList<>(calls.size());
        calls.forEach(call -> parts.add(new Part((Prewrite) call.request())));
        start = parts.getFirst().prewrite.start();
        unreleasedEntries = parts.size();
        obstacles = parts.size();
        mayQueue =
                ClusterFeature.QUEUED_PREWRITES.isActive(context.env())
                        && context.env().allows(Shortcut.QUEUED_PREWRITE);
    }

    /// Returns the commit that these calls make up. Returns null if they do not permit a decision, or
    /// lack a key that the primary lists.
    ///
    /// @param leaders takes the notice that the gateway would have sent
    public static @Nullable WholeCommit of(
            List<RegionCall> calls, ReplicaContext context, Consumer<CommitNotice> leaders) {
        if (calls.isEmpty() || !calls.getFirst().leaderDecides()) {
            return null;
        }
        Timestamp start = ((Prewrite) calls.getFirst().request()).start();
        List<ByteSlice> others = new ArrayList<>();
        List<ByteSlice> listed = null;
        for (RegionCall call : calls) {
            Prewrite prewrite = (Prewrite) call.request();
            Check.that(
                    call.leaderDecides()
                            && prewrite.start().equals(start)
                            && prewrite.protocol() == CommitProtocol.ASYNC,
                    "the prewrites of a call belong to one async commit");
            for (Mutation mutation : prewrite.mutations()) {
                if (mutation.key().equals(prewrite.primary())) {
                    listed = prewrite.secondaries();
                } else {
                    others.add(mutation.key());
                }
            }
        }
        return others.equals(listed) ? new WholeCommit(calls, context, leaders) : null;
    }

    /// Returns the part for one of the calls, by its position.
    public Part part(int place) {
        return parts.get(place);
    }

    /// Waits for the decision, and returns the replies for the gateway. If there is none, a region
    /// reports success only if its locks are no longer queued, since the gateway would count them.
    ///
    /// @param replies of the regions, in the order of the calls
    public List<RegionReply> conclude(List<RegionReply> replies, Deadline deadline) {
        Env env = context.env();
        if (!isProposed()) {
            advance(false);
        } else if (replies.stream().allMatch(WholeCommit::isSuccess)) {
            decided.await(env, deadline.leftNanos());
        }
        if (Boolean.TRUE.equals(decided.peek())) {
            Timestamp at = commit();
            return Collections.nCopies(parts.size(), new Prewritten(null, at, at));
        }
        List<RegionReply> certain = new ArrayList<>(replies);
        for (int i = 0; i < parts.size(); i++) {
            if (isSuccess(replies.get(i))
                    && !Boolean.TRUE.equals(awaitAll(env, parts.get(i).ahead(), deadline))) {
                certain.set(i, new RegionError.Undetermined());
            }
        }
        return certain;
    }

    /// Waits for the decisions of commits. Returns false if one stays undecided, and null if the time
    /// is up or the caller's work is cancelled.
    static @Nullable Boolean awaitAll(
            Env env, List<Promise<Boolean>> decisions, Deadline deadline) {
        for (Promise<Boolean> decision : decisions) {
            Boolean isDecided = decision.await(env, deadline.leftNanos());
            if (isDecided == null || !isDecided) {
                return isDecided;
            }
        }
        return true;
    }

    Promise<Boolean> decided() {
        return decided;
    }

    private static boolean isSuccess(RegionReply reply) {
        return reply instanceof Prewritten done && done.error() == null;
    }

    private synchronized boolean isProposed() {
        return parts.stream().allMatch(part -> part.table != null);
    }

    private synchronized Timestamp commit() {
        return commit;
    }

    /// The prewrite of one region.
    public final class Part {
        private final Prewrite prewrite;
        private final List<ByteSlice> keys;

        /// The table of the term in which the entry was proposed; null before.
        private @Nullable PendingLocks table;

        private @Nullable LockWaiters waiters;

        /// The decisions of the predecessors. The commits themselves would keep a whole chain alive.
        private List<Promise<Boolean>> ahead = List.of();

        private Part(Prewrite prewrite) {
            this.prewrite = prewrite;
            keys = PrewriteCommand.keysOf(prewrite);
        }

        /// Whether the prewrite may store its locks behind pending ones.
        boolean mayQueue() {
            return mayQueue;
        }

        /// Follows the prewrite's entry. Call it once, before the entry is submitted.
        ///
        /// @param predecessors the commits directly behind whose locks the entry queues its own
        void proposed(
                RegionTail.Appending entry,
                Timestamp minCommit,
                List<WholeCommit> predecessors,
                PendingLocks pendingLocks,
                LockWaiters lockWaiters) {
            synchronized (WholeCommit.this) {
                Check.that(table == null, "a part of a whole commit has one entry");
                table = pendingLocks;
                waiters = lockWaiters;
                if (!predecessors.isEmpty()) {
                    ahead = predecessors.stream().map(WholeCommit::decided).toList();
                }
                commit = Timestamp.max(commit, minCommit);
                obstacles += predecessors.size();
            }
            predecessors.forEach(predecessor -> predecessor.addSuccessor(WholeCommit.this));
            if (mayQueue) {
                entry.released().whenDone(WholeCommit.this::released);
            }
            entry.result()
                    .whenDone(fate ->
                            advance(
                                    fate
                                            instanceof
                                            ProposeResult.Applied(_, _, ApplyResult.Written _)));
        }

        private List<Promise<Boolean>> ahead() {
            synchronized (WholeCommit.this) {
                return ahead;
            }
        }
    }

    /// Makes the commit pending when its last entry is released. Until then a region might refuse it,
    /// or raise its timestamp, and readers there would not wait for it.
    private void released(boolean isReleased) {
        List<Runnable> wakes = new ArrayList<>(0);
        synchronized (this) {
            if (!isReleased || hasEnded || isPending) {
                return;
            }
            isPending =
                    --unreleasedEntries == 0
                            || !context.faults().keeps(Rule.RELEASE_WAITS_FOR_ALL_APPENDS);
            for (Part part : isPending ? parts : List.<Part>of()) {
                LockWaiters waiters = part.waiters;
                if (part.table != null && waiters != null) {
                    part.table.add(part.keys, new CommittedTxn(start, commit), this);
                    if (!waiters.isEmpty()) {
                        wakes.add(() -> part.keys.forEach(waiters::wakeFirst));
                    }
                }
            }
        }
        wakes.forEach(Runnable::run);
    }

    private void addSuccessor(WholeCommit successor) {
        synchronized (this) {
            if (!decided.isDone()) {
                successors.add(successor);
                return;
            }
        }
        successor.advance(decided.await());
    }

    /// Notes that an obstacle has gone, or that it never will. Ends this commit if that settles it, and
    /// then its successors. It loops, because a chain of commits may be too long for the stack.
    private void advance(boolean isGone) {
        if (settles(isGone)) {
            Deque<WholeCommit> ending = new ArrayDeque<>(List.of(this));
            while (!ending.isEmpty()) {
                for (WholeCommit successor : ending.remove().end(isGone)) {
                    if (successor.settles(isGone)) {
                        ending.add(successor);
                    }
                }
            }
        }
    }

    /// Counts an obstacle. Returns true once, when the commit has to end.
    private synchronized boolean settles(boolean isGone) {
        if (hasEnded) {
            return false;
        }
        hasEnded = !isGone || --obstacles == 0;
        return hasEnded;
    }

    /// Ends the commit, and returns its successors. A lock is decided before it stops being pending,
    /// and before the locks behind it are.
    private List<WholeCommit> end(boolean isDecided) {
        if (isDecided) {
            List<CommitNotice.Part> regions = new ArrayList<>(parts.size());
            for (Part part : parts) {
                regions.add(new CommitNotice.Part(part.prewrite.header().region(), part.keys));
            }
            leaders.accept(new CommitNotice(start, commit(), regions));
        }
        synchronized (this) {
            for (Part part : parts) {
                if (isPending && part.table != null) {
                    part.table.remove(part.keys, this);
                }
            }
            decided.complete(isDecided);
            return List.copyOf(successors);
        }
    }
}

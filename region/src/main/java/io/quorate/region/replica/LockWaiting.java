package io.quorate.region.replica;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Trace;
import io.quorate.common.internal.Deadline;
import io.quorate.common.trace.Wait;
import io.quorate.region.api.Dependency;
import io.quorate.region.api.KeyError;
import io.quorate.region.api.LockInfo;
import io.quorate.region.api.RegionCall;
import io.quorate.region.api.RegionError;
import io.quorate.region.api.RegionFaults;
import io.quorate.region.api.RegionHeader;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.api.RegionRequest.PessimisticLock;
import io.quorate.region.api.RegionRequest.Prewrite;
import io.quorate.region.api.RowLock;
import io.quorate.region.command.PessimisticLockCommand;
import io.quorate.region.command.PrewriteCommand;
import io.quorate.region.internal.NewKeys;
import io.quorate.region.mvcc.DecidedLocks;
import io.quorate.region.replica.concurrency.Latches;
import io.quorate.region.replica.concurrency.LockWaiters;
import io.quorate.region.replica.concurrency.LockWaiters.Claim;
import io.quorate.region.replica.concurrency.LockWaiters.Wake;
import io.quorate.tso.api.Timestamp;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Takes pessimistic locks and prewrites, waiting where others hold the keys.
///
/// A lock that goes wakes the first in line only. If that one does not take the lock after all, it wakes the next. It
/// does so only after a moment where the holder's version was a conflict for it, because its statement will probably
/// come back at once with a newer timestamp.
final class LockWaiting {
    private static final long GRACE_NANOS = 20_000_000L;
    private static final long NANOS_PER_MILLI = 1_000_000L;

    private final ReplicaContext context;
    private final WritePipeline pipeline;
    private final LockWaiters waiters;
    private final Leadership leadership;
    private final Routing routing;

    LockWaiting(
            ReplicaContext context,
            WritePipeline pipeline,
            LockWaiters waiters,
            Leadership leadership,
            Routing routing) {
        this.context = context;
        this.pipeline = pipeline;
        this.waiters = waiters;
        this.leadership = leadership;
        this.routing = routing;
    }

    /// @param call carries the request
    /// @param tryNanos how long each try may take, waiting for locks aside
    RegionReply lock(PessimisticLock request, RegionCall call, long tryNanos) {
        RegionReply refusal = call.skipsLocked() ? pipeline.refuseIfHeld(request) : null;
        if (refusal != null) {
            return refusal;
        }
        WritePipeline.Work work =
                new WritePipeline.Work(
                        request.header(),
                        request.keys(),
                        false,
                        List.of(),
                        null,
                        (_, pending) ->
                                new PessimisticLockCommand(
                                        request, call.acceptsPending(), pending));
        Claim.Kind kind = request.keys().size() == 1 ? Claim.Kind.ONE_KEY : Claim.Kind.SEVERAL_KEYS;
        Claim claim = new Claim(request.start(), request.mode(), kind);
        RegionReply reply =
                run(
                        work,
                        claim,
                        new WaitLimit(context.env(), request.waitMillis(), call.renewsWait()),
                        tryNanos,
                        answer -> isTaken(request, answer),
                        lock -> RegionReply.Locked.refused(new KeyError.Locked(lock)));
        if (reply instanceof RegionReply.Locked granted && granted.dependencies() != null) {
            context.metrics().pendingGrants().increment();
        }
        return request.waitMillis() > 0
                        && reply instanceof RegionReply.Locked locked
                        && locked.error() instanceof KeyError.Locked(LockInfo lock)
                ? RegionReply.Locked.refused(new KeyError.WaitTimeout(lock))
                : reply;
    }

    WritePipeline.Work workOf(Prewrite request, RegionCall call, WholeCommit.@Nullable Part part) {
        List<Dependency> dependencies =
                context.faults().keeps(RegionFaults.Rule.PREWRITE_CHECKS_DEPENDENCIES)
                        ? Objects.requireNonNullElse(call.dependencies(), List.of())
                        : List.of();
        return new WritePipeline.Work(
                request.header(),
                PrewriteCommand.keysOf(request),
                request.computesCommit(),
                PrewriteCommand.changedKeysOf(request),
                part,
                (newestRead, pending) ->
                        new PrewriteCommand(
                                request,
                                NewKeys.decode(call.newKeys()),
                                dependencies,
                                part != null && part.mayQueue() ? pending : DecidedLocks.NONE,
                                newestRead,
                                context.faults().skipLockCheck()));
    }

    RegionReply prewrite(
            Prewrite request, RegionCall call, WholeCommit.@Nullable Part part, long tryNanos) {
        return run(
                workOf(request, call, part),
                new Claim(request.start(), RowLock.UPDATE, Claim.Kind.PREWRITE),
                new WaitLimit(context.env(), request.waitMillis(), false),
                tryNanos,
                LockWaiting::isPrewritten,
                lock ->
                        new RegionReply.Prewritten(
                                new KeyError.Locked(lock), Timestamp.ZERO, null));
    }

    /// Returns whether a request waits here for the locks in its way.
    static boolean mayWait(RegionRequest request) {
        return (request instanceof PessimisticLock lock && lock.waitMillis() > 0)
                || (request instanceof Prewrite prewrite && prewrite.waitMillis() > 0);
    }

    /// Returns whether a reply says that a lock is still in the way.
    static boolean isBlocked(RegionReply reply) {
        return reply instanceof RegionReply.Answer answer
                && (answer.error() instanceof KeyError.Locked
                        || answer.error() instanceof KeyError.WaitTimeout);
    }

    /// A request for the newest version does not lock a key without one.
    private static boolean isTaken(PessimisticLock request, RegionReply reply) {
        return reply instanceof RegionReply.Locked locked
                && locked.error() == null
                && !(request.newest() && locked.values().stream().anyMatch(Objects::isNull));
    }

    /// A one-phase commit leaves no lock.
    private static boolean isPrewritten(RegionReply reply) {
        return reply instanceof RegionReply.Prewritten done
                && done.error() == null
                && done.committedAt() == null;
    }

    /// Tries until no lock is in the way, or the time is up. The last try does not wait: it names the present holder,
    /// which the deadlock detector needs.
    ///
    /// @param leavesLock whether a reply means that the removal of this request's lock will wake the next in line
    /// @param blocked the reply of a request that is cancelled while it waits for a lock
    private RegionReply run(
            WritePipeline.Work work,
            Claim claim,
            WaitLimit limit,
            long tryNanos,
            Predicate<RegionReply> leavesLock,
            Function<LockInfo, RegionReply> blocked) {
        Env env = context.env();
        boolean mayWait = limit.mayWait();
        Latches.Holding latch = null;
        ByteSlice turnAt = null;
        LockInfo awaited = null;
        try {
            while (true) {
                switch (pipeline.tryOnce(
                        work, mayWait ? claim : null, latch, awaited, Deadline.in(env, tryNanos))) {
                    case WritePipeline.Try.Replied(RegionReply reply) -> {
                        if (turnAt != null && leavesLock.test(reply)) {
                            turnAt = null;
                        } else if (turnAt != null && mayComeBack(reply)) {
                            wakeNextSoon(turnAt);
                            turnAt = null;
                        }
                        return reply;
                    }
                    case WritePipeline.Try.MustWait(
                                    KeyError.Locked locked,
                                    LockWaiters.Waiter waiter) -> {
                        if (turnAt != null && !turnAt.equals(waiter.key())) {
                            waiters.wakeFirst(turnAt);
                        }
                        turnAt = null;
                        latch = null;
                        awaited = locked.lock();
                        switch (awaitTraced(locked.lock(), waiter, work.header(), limit)) {
                            case null -> {
                                if (Cancellation.isWanted()) {
                                    return blocked.apply(locked.lock());
                                }
                                mayWait = false;
                            }
                            case Wake.Released released -> {
                                turnAt = released.hasTurn() ? waiter.key() : null;
                                latch = released.latch();
                            }
                            case Wake.Rerouted(RegionError error) -> {
                                return error;
                            }
                        }
                    }
                }
            }
        } finally {
            if (turnAt != null) {
                waiters.wakeFirst(turnAt);
            }
        }
    }

    /// Null if the time is up, or the request is cancelled.
    private @Nullable Wake await(LockWaiters.Waiter waiter, RegionHeader header, WaitLimit limit) {
        context.metrics().lockWaits().increment();
        // What ended before we stood in line nobody else will tell us.
        RegionError stale =
                leadership.current() == null ? routing.notLeading() : routing.staleEpoch(header);
        Wake wake = stale == null ? limit.await(waiter) : null;
        if (wake == null) {
            if (stale == null
                    && waiter.claim().kind() == Claim.Kind.ONE_KEY
                    && !Cancellation.isWanted()) {
                keepPlace(waiter);
            } else {
                waiters.delist(waiter);
            }
            wake = waiter.wake().peek();
        }
        return wake == null && stale != null ? new Wake.Rerouted(stale) : wake;
    }

    /// Keeps a waiter's turn for a moment after its slice has ended, because its gateway will
    /// probably ask again. If the turn comes meanwhile, the next in line is woken only afterwards.
    private void keepPlace(LockWaiters.Waiter waiter) {
        LockWaiters.Waiter placeholder = waiters.stepOut(waiter);
        if (placeholder != null) {
            Env env = context.env();
            env.tasks()
                    .start(
                            "keep-lock-place",
                            () -> {
                                env.tasks().sleepNanos(GRACE_NANOS);
                                waiters.delist(placeholder);
                                if (placeholder.wake().isDone()) {
                                    waiters.wakeFirst(placeholder.key());
                                }
                            });
        }
    }

    private @Nullable Wake awaitTraced(
            LockInfo lock, LockWaiters.Waiter waiter, RegionHeader header, WaitLimit limit) {
        int others = Math.max(0, waiters.queueLength(lock.key()) - 1);
        Trace trace = Trace.current();
        long mark = trace.begin(context.env());
        Wake wake = await(waiter, header, limit);
        trace.endWait(context.env(), mark, Wait.forRow(lock.key(), lock.start().value(), others));
        return wake;
    }

    /// How long one request may wait in the queues of rows.
    private static final class WaitLimit {
        private final Env env;
        private final long sliceMillis;
        private long renewableMillis;
        private Deadline end;

        /// @param isRenewed see [RegionCall#renewsWait]
        WaitLimit(Env env, long sliceMillis, boolean isRenewed) {
            this.env = env;
            this.sliceMillis = sliceMillis;
            renewableMillis = isRenewed ? RegionCall.RENEWED_WAIT_MILLIS_MAX - sliceMillis : 0;
            end = Deadline.exactlyIn(env, sliceMillis * NANOS_PER_MILLI);
        }

        boolean mayWait() {
            return sliceMillis > 0;
        }

        /// Null if the time is up, or the request is cancelled.
        @Nullable Wake await(LockWaiters.Waiter waiter) {
            Wake wake = waiter.wake().await(env, end.leftNanos());
            while (wake == null
                    && renewableMillis >= sliceMillis
                    && waiter.hasAdvanced().getAndSet(false)) {
                renewableMillis -= sliceMillis;
                end = Deadline.exactlyIn(env, sliceMillis * NANOS_PER_MILLI);
                wake = waiter.wake().await(env, end.leftNanos());
            }
            return wake;
        }
    }

    private static boolean mayComeBack(RegionReply reply) {
        return reply instanceof RegionReply.Locked locked
                && locked.error() instanceof KeyError.WriteConflict;
    }

    private void wakeNextSoon(ByteSlice key) {
        if (waiters.isWaitedFor(key)) {
            Env env = context.env();
            env.tasks()
                    .start(
                            "wake-lock-waiter",
                            () -> {
                                env.tasks().sleepNanos(GRACE_NANOS);
                                waiters.wakeFirst(key);
                            });
        }
    }
}

package io.quorate.txn.lock;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Slack;
import io.quorate.common.env.Trace;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.memory.StatementMemory;
import io.quorate.common.trace.Wait;
import io.quorate.region.api.CommitProtocol;
import io.quorate.region.api.LockInfo;
import io.quorate.region.api.LockKind;
import io.quorate.region.internal.OverdueNotices;
import io.quorate.tso.api.Timestamp;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One transaction's waiting for one set of locks: how long it may still take, and whether it is part
/// of a deadlock. The waiting itself is done in slices by the caller, which asks before each.
///
/// Close it when the waiting is over, however it ended.
public final class LockWait implements AutoCloseable {
    /// The first wait: most holders are just committing. The detector is told only afterwards. Later waits last as long
    /// as all before, so that a deadlock is found in about the time it took to come about.
    private static final long FIRST_SLICE_MILLIS = 20;

    /// The same where a deadlock is likely. The detector is told at once, and waits grow half as fast.
    private static final long EAGER_SLICE_MILLIS = 1;

    /// How long a prewritten lock of a two-phase commit is trusted. A large commit leaves its locks long after it has ended.
    private static final long TWO_PHASE_TRUST_NANOS = 10_000_000;

    /// How long to wait at most before asking again whether the holder lives, and telling the detector
    /// again.
    private static final long SLICE_MILLIS_MAX = 500;

    private static final long POLL_MILLIS_MAX = 50;

    /// How long the detector remembers a wait that is not told again.
    private static final long EDGE_MILLIS = SLICE_MILLIS_MAX + 1_000;

    private static final long NANOS_PER_MILLI = 1_000_000;

    /// The longest round trip that a deadlock's victim waits for. Slow disks can make the slack far longer.
    private static final long ROUND_TRIP_NANOS_MAX = 1_500 * NANOS_PER_MILLI;

    private final Env env;
    private final DetectorNode detector;
    private final Timestamp waiter;
    private final Limits limits;
    private final boolean holdsLocks;
    private final boolean yields;
    private @Nullable ObservedWait observed;
    private long startedNanos;
    private boolean started;

    /// When the wait began, or was last seen to have another holder.
    private long advancedNanos;

    private @Nullable LockInfo holder;
    private long holderSinceNanos;
    private boolean registered;

    /// The time limits of a wait. Either is 0 for no limit.
    ///
    /// @param totalMillis limits the whole wait
    /// @param stallMillis limits the time in which the row does not pass to another holder
    public record Limits(long totalMillis, long stallMillis) {
        public static Limits total(long millis) {
            return new Limits(millis, 0);
        }
    }

    /// @param holdsLocks whether the waiter may have row locks that others wait for
    /// @param yields whether it is the victim of any deadlock that it is part of, whatever its age
    public LockWait(
            Env env,
            DetectorNode detector,
            Timestamp waiter,
            Limits limits,
            boolean holdsLocks,
            boolean yields) {
        this.holdsLocks = holdsLocks;
        this.yields = yields;
        this.env = env;
        this.detector = detector;
        this.waiter = waiter;
        this.limits = limits;
    }

    /// Whether the holder's primary should be asked before waiting. That takes a timestamp and the primary's latch, and
    /// on a contended row only tells that the holder lives. It is always asked before the wait times out.
    ///
    /// @param nowMillis about the oracle's time
    public boolean suspects(LockInfo lock, long nowMillis) {
        long now = env.clock().nanos();
        if (holder != null && !lock.start().equals(holder.start())) {
            advancedNanos = now;
        }
        // A holder that has prewritten meanwhile is making progress.
        if (holder == null
                || !lock.start().equals(holder.start())
                || (isRowLock(holder) && !isRowLock(lock))) {
            holder = lock;
            holderSinceNanos = now;
        }
        return now - holderSinceNanos >= trustNanos(lock)
                || isExpired(lock, nowMillis)
                || hasTimedOut(now);
    }

    /// How long a lock may be in the way before its holder is suspected. Resolving the lock of a healthy commit would latch the
    /// row for the Raft round that its notice saves.
    private long trustNanos(LockInfo lock) {
        return isRowLock(lock) || lock.protocol() == CommitProtocol.ASYNC
                ? Slack.stretch(env, OverdueNotices.WAIT_NANOS)
                : TWO_PHASE_TRUST_NANOS;
    }

    private static boolean isRowLock(LockInfo lock) {
        return lock.kind() == LockKind.PESSIMISTIC;
    }

    static boolean isExpired(LockInfo lock, long nowMillis) {
        return nowMillis - lock.start().millis() >= lock.ttlMillis();
    }

    private boolean hasTimedOut(long nowNanos) {
        return started && leftMillis(nowNanos) <= 0;
    }

    /// Returns the time until the nearer limit, which is the largest number if there is none.
    private long leftMillis(long nowNanos) {
        return Math.min(
                leftOf(limits.totalMillis(), started ? nowNanos - startedNanos : 0),
                leftOf(limits.stallMillis(), started ? nowNanos - advancedNanos : 0));
    }

    private static long leftOf(long limitMillis, long usedNanos) {
        return limitMillis == 0 ? Long.MAX_VALUE : limitMillis - usedNanos / NANOS_PER_MILLI;
    }

    /// How many milliseconds a request may wait before any holder is known. It is 0 where a deadlock is likely, since the detector
    /// must then be told first. It is also 0 where the slack makes a slice long: even for a free row, the wait is added to the
    /// call's timeout and to the lock's time to live.
    long firstSliceMillis() {
        long millis = FIRST_SLICE_MILLIS + slackMillis(0);
        return isEager() || millis > SLICE_MILLIS_MAX ? 0 : Math.min(millis, leftMillis(0));
    }

    /// Whether the leader may renew a slice while the row passes from one holder to the next. Such a wait is no deadlock and its
    /// holders are alive, so nothing has to be asked or reported. A timeout or a report needs slices of known length.
    boolean mayBeRenewed() {
        return limits.totalMillis() == 0 && !registered;
    }

    /// Records that a slice has ended without the lock. If it was the first, the wait began with it, and not with the search for
    /// the region's leader.
    void noteSlice(long millis) {
        if (!started) {
            startAt(env.clock().nanos() - millis * NANOS_PER_MILLI);
        }
    }

    private void startAt(long nanos) {
        started = true;
        startedNanos = nanos;
        advancedNanos = nanos;
    }

    /// How many milliseconds to wait for `lock` now. Throws DEADLOCK_DETECTED if this transaction has to
    /// give way, LOCK_NOT_AVAILABLE if its time is up, and QUERY_CANCELED.
    public long nextSliceMillis(LockInfo lock) {
        return nextSliceMillis(lock.key(), lock.holders(), true);
    }

    /// Returns the next slice as [#nextSliceMillis] does, but does not tell the detector. A waiter
    /// that is about to release locks must not close a cycle through them.
    long unreportedSliceMillis(LockInfo lock) {
        return nextSliceMillis(lock.key(), lock.holders(), false);
    }

    /// Sleeps before the nodes are asked again for their KEY SHARE locks, which have no queue. Throws as [#nextSliceMillis].
    void pauseFor(ByteSlice key, List<Timestamp> sharers) {
        long millis = Math.min(nextSliceMillis(key, sharers, true), POLL_MILLIS_MAX);
        Trace trace = Trace.current();
        long mark = trace.begin(env);
        Cancellation.sleep(env, millis * NANOS_PER_MILLI);
        trace.endWait(
                env, mark, Wait.forRow(key, sharers.isEmpty() ? 0 : sharers.getFirst().value(), 0));
    }

    private void observe(ByteSlice key, List<Timestamp> holders) {
        ObservedWait earlier = observed;
        if (earlier != null && earlier.isFor(key)) {
            earlier.goOn();
            return;
        }
        endObservation();
        observed =
                new ObservedWait(
                        env,
                        key,
                        holders.isEmpty() ? 0 : holders.getFirst().value(),
                        started && earlier == null ? startedNanos : env.clock().nanos());
    }

    private void endObservation() {
        if (observed != null) {
            observed.end();
            observed = null;
        }
    }

    private long nextSliceMillis(ByteSlice key, List<Timestamp> holders, boolean mayReport) {
        observe(key, holders);
        if (Cancellation.isWanted()) {
            throw Cancellation.error();
        }
        long now = env.clock().nanos();
        boolean isEager = isEager();
        boolean isFirst = !started;
        if (isFirst) {
            startAt(now);
        }
        long waitedMillis = (now - startedNanos) / NANOS_PER_MILLI;
        if (hasTimedOut(now)) {
            long limitMillis = Math.max(limits.totalMillis(), limits.stallMillis());
            throw notAvailable(holders.getFirst(), "lock_timeout (" + limitMillis + " ms) passed");
        }
        if (!isFirst) {
            // The holder may be waiting for memory.
            StatementMemory.claim().standAside();
        }
        long slackMillis = slackMillis(waitedMillis);
        if (mayReport && (isEager || !isFirst)) {
            registered = true;
            List<Timestamp> circle =
                    detector.waits(waiter, yields, key, holders, EDGE_MILLIS + 2 * slackMillis);
            if (!circle.isEmpty()) {
                registered = false;
                awaitSurvivor();
                throw deadlock(circle);
            }
        }
        long sliceMillis =
                isEager
                        ? Math.clamp(waitedMillis / 2, EAGER_SLICE_MILLIS, SLICE_MILLIS_MAX)
                        : Math.clamp(waitedMillis, FIRST_SLICE_MILLIS, SLICE_MILLIS_MAX);
        return Math.min(sliceMillis + slackMillis, leftMillis(now));
    }

    private boolean isEager() {
        return holdsLocks && detector.hasRecentDeadlock();
    }

    /// A waiter keeps its place only briefly between slices, so a slice has to outlast a slow commit. Later slices also outlast the next
    /// holder's lock, or newcomers could always overtake.
    private long slackMillis(long waitedMillis) {
        long slack = Slack.millis(env);
        return Math.clamp(2 * waitedMillis, 2 * slack, 4 * slack);
    }

    /// Keeps the victim's locks until a distant survivor is back in their queue. It has left the queue to report the wait that
    /// closed the cycle, so the victim's retry would get the locks first, and repeat the deadlock for ever.
    private void awaitSurvivor() {
        long pauseNanos = Math.min(Slack.nanos(env), ROUND_TRIP_NANOS_MAX);
        pauseNanos = Math.min(pauseNanos, MILLISECONDS.toNanos(leftMillis(env.clock().nanos())));
        if (pauseNanos > 0) {
            Cancellation.sleep(env, pauseNanos);
        }
    }

    @Override
    public void close() {
        endObservation();
        if (registered) {
            registered = false;
            detector.waitsNoMore(waiter);
        }
    }

    static QuorateException notAvailable(LockInfo lock, String why) {
        return notAvailable(lock.start(), why);
    }

    static QuorateException notAvailable(Timestamp holder, String why) {
        return new QuorateException(
                        ErrorCode.LOCK_NOT_AVAILABLE, "could not obtain lock on row: " + why)
                .withDetail("Transaction " + holder + " holds it.");
    }

    private QuorateException deadlock(List<Timestamp> circle) {
        env.metrics().counter("quorate_txn_deadlocks_total").increment();
        StringBuilder detail = new StringBuilder();
        for (int i = 0; i < circle.size(); i++) {
            detail.append("Transaction ").append(circle.get(i)).append(" waits for ");
            detail.append(circle.get((i + 1) % circle.size())).append(". ");
        }
        return new QuorateException(ErrorCode.DEADLOCK_DETECTED, "deadlock detected")
                .withDetail(detail.toString().trim())
                .withHint("This transaction, the youngest, was rolled back: run it again.");
    }
}

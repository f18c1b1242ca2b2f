package io.quorate.sql.lock.node;

import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Mailbox;
import io.quorate.common.env.Promise;
import io.quorate.common.env.Slack;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.internal.Cadence;
import io.quorate.common.internal.Periodic;
import io.quorate.sql.lock.model.Claim;
import io.quorate.sql.lock.model.LockListing;
import io.quorate.sql.lock.model.LockSpace;
import io.quorate.sql.lock.model.LockTag;
import io.quorate.sql.lock.model.SchemaHint;
import io.quorate.sql.lock.model.TableLockMode;
import io.quorate.sql.lock.rpc.LockSync;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Keeps the host informed of a node's claims in one space, and the node's lease alive. One report is in flight at a
/// time; the session that needs one sends it on its own thread, and others share it.
public final class LockClient {
    private static final long NANOS_PER_MILLI = 1_000_000;
    private static final long RENEW_NANOS = 500 * NANOS_PER_MILLI;
    private static final long RETRY_NANOS = 50 * NANOS_PER_MILLI;
    private static final long WATCH_NANOS = 250 * NANOS_PER_MILLI;

    private static final long LEAVE_NANOS = 200 * NANOS_PER_MILLI;

    /// As long as a statement waits for the oracle.
    private static final long PATIENCE_NANOS = 10_000 * NANOS_PER_MILLI;

    /// The wait for a lease while the host answers, but too late to rely on, as under overload.
    private static final long BUSY_PATIENCE_NANOS = 60_000 * NANOS_PER_MILLI;

    /// How long a cancelled statement waits for its release to reach the host.
    private static final long HURRIED_NANOS = 10 * NANOS_PER_MILLI;

    /// An unused advisory lease is given up, so that the node's death delays nobody.
    private static final long IDLE_NANOS = 10_000 * NANOS_PER_MILLI;

    /// An idle reservation is given up after this time, or at most twice as much, for the same reason.
    private static final long RESERVATION_NANOS = 25 * NANOS_PER_MILLI;

    private final Env env;
    private final LockSpace space;
    private final Function<LockSync, LockSync.Reply> host;
    private final NodeClaims claims;
    private final LongAdder requests;
    private final Mailbox<Wakeup> wakeups = new Mailbox<>();

    /// The last report, and whether the host answered it.
    private final AtomicReference<Promise<Boolean>> round =
            new AtomicReference<>(Promise.completed(true));

    private final Periodic leaseWatch;
    private volatile long answeredNanos;
    private volatile boolean stopped;

    private enum Wakeup {
        /// The host has news, which only a report can fetch.
        FETCH,
        /// The node has changes for the host, unless a session has reported them meanwhile.
        SEND,
        /// The node has a reservation, which has to expire.
        RESERVED
    }

    /// @param host sends a report; no answer counts as [LockSync.Reply.NotHost]
    public LockClient(Env env, LockSpace space, Function<LockSync, LockSync.Reply> host) {
        this.env = env;
        this.space = space;
        this.host = host;
        // On an idle node a virtual thread would wake a timer, a carrier and the watchdog.
        this.leaseWatch = new Periodic(env, "lock-lease-watch", Periodic.Option.PLATFORM_THREAD);
        this.claims = new NodeClaims(space, env.clock());
        this.requests = env.metrics().counter("quorate_sql_lock_requests_total");
    }

    public void start() {
        env.tasks().start("lock-lease", this::keepLease);
        if (space == LockSpace.ADVISORY) {
            // Apart from the renewals, which may hang.
            leaseWatch.start(WATCH_NANOS, claims::expireAdvisoryLease);
        }
    }

    /// Gives the lease up if no session holds a lock, so that nobody waits for its end.
    public void stop() {
        stopped = true;
        leaseWatch.requestStop();
        wake();
        // The last nodes of a cluster to stop have no host.
        Promise<Boolean> left = new Promise<>();
        env.tasks()
                .start(
                        "lock-lease-leave",
                        () -> {
                            leave();
                            left.complete(true);
                        });
        left.await(env, LEAVE_NANOS);
    }

    /// Has the node report soon, and so fetch what the host knows.
    private void wake() {
        wakeups.post(Wakeup.FETCH);
    }

    /// Takes what the host has sent unasked. Does not block.
    public void receive(LockSync.Reply.Renewed news) {
        if (claims.receive(news)) {
            sendChangesSoon();
        } else {
            wake();
        }
    }

    private void sendChangesSoon() {
        if (hasChanges()) {
            wakeups.post(Wakeup.SEND);
        }
    }

    private boolean hasChanges() {
        return !claims.isReported(claims.changes());
    }

    /// Lets the next report try to reserve an exclusive lock for this node's sessions. Their
    /// requests for it then need no report, until it expires or the host recalls it.
    public void reserve(LockTag.CatalogObject tag) {
        claims.reserve(tag);
    }

    /// Makes a session's claim an idle reservation again. False if it has to be released.
    public boolean putBack(LocalClaim claim) {
        return claims.putBack(claim);
    }

    /// Gives up an idle reservation with the next report.
    public void unreserve(LockTag tag) {
        claims.unreserve(tag);
    }

    /// Covers the commits of all earlier holders of the locks that this node has been granted.
    public SchemaHint schema() {
        return claims.schema();
    }

    /// Adds to the hint of all later reports.
    public void noteSchema(SchemaHint hint) {
        claims.noteSchema(hint);
    }

    /// A timestamp of the oracle that was drawn after each request that the host has decided.
    public Timestamp hostTime() {
        return claims.hostTime();
    }

    /// A granted lock, or a request that goes out with the next report.
    public LocalClaim request(
            LocalClaim.Owner owner, LockTag tag, TableLockMode mode, Claim.State state) {
        LocalClaim claim = claims.add(owner, tag, mode, state);
        if (claim == null) {
            long since = env.clock().nanos();
            for (int attempt = 0; claim == null; attempt++) {
                retry(since, attempt);
                claim = claims.add(owner, tag, mode, state);
            }
        }
        if (!claim.isLocal()) {
            requests.increment();
        }
        return claim;
    }

    /// Null if a conflicting lock may be held or awaited. Asks no other node.
    ///
    /// @param onRevoke must not block
    public @Nullable LockWatch watch(LockTag tag, TableLockMode mode, Runnable onRevoke) {
        return claims.watch(tag, mode, onRevoke);
    }

    public void unwatch(LockWatch watch) {
        claims.unwatch(watch);
    }

    /// The node's lease, which may have expired; null if it has none.
    public @Nullable LockLease lease() {
        return claims.lease();
    }

    /// A lease that can be relied on. Throws as [#renewUntil].
    public LockLease trustedLease() {
        long since = env.clock().nanos();
        for (int attempt = 0; ; attempt++) {
            LockLease lease = claims.lease();
            if (lease != null && lease.isTrusted(env.clock().bootNanos())) {
                return lease;
            }
            retry(since, attempt);
        }
    }

    /// Renews the lease until the condition holds. Throws CANNOT_CONNECT_NOW if that takes too long.
    public void renewUntil(BooleanSupplier condition) {
        long since = env.clock().nanos();
        for (int attempt = 0; !condition.getAsBoolean(); attempt++) {
            retry(since, attempt);
        }
    }

    /// Sends the requests of a session that waits. Throws CANNOT_CONNECT_NOW if the host has not
    /// answered for too long.
    public void poll(long waitingSinceNanos) {
        flush();
        Cancellation.check();
        if (isHostSilent(waitingSinceNanos)) {
            throw unreachable();
        }
    }

    private boolean isHostSilent(long waitingSinceNanos) {
        long now = env.clock().nanos();
        return Math.min(now - waitingSinceNanos, now - answeredNanos)
                > Slack.stretch(env, PATIENCE_NANOS);
    }

    /// Releases or withdraws claims. If the host knows them it is told before this returns, so that the next request
    /// on any node finds them gone. If it does not answer, it is told later.
    public void release(List<LocalClaim> gone) {
        if (!claims.remove(gone)) {
            return;
        }
        if (!Cancellation.isWanted() && flush()) {
            return;
        }
        long change = claims.changes();
        wake();
        Cancellation.ignore(() -> {
            long deadline = env.clock().nanos() + HURRIED_NANOS;
            while (!claims.isReported(change) && env.clock().nanos() - deadline < 0) {
                Cancellation.sleep(env, NANOS_PER_MILLI);
            }
        });
    }

    /// Releases claims once the oracle has passed a timestamp.
    public void releaseAfter(List<LocalClaim> gone, Timestamp last) {
        claims.removeAfter(gone, last);
    }

    /// Lets a request pass those ahead of it.
    public void overtake(LocalClaim claim) {
        claims.overtake(claim);
        flush();
    }

    /// Grows before a lock is granted that another node may have held.
    public long grants() {
        return claims.grants();
    }

    /// Whether any session may have held a strong lock on the relation since [#grants] had that value.
    public boolean wasContendedSince(long relation, long earlierGrants) {
        return claims.wasMarkedSince(relation, earlierGrants);
    }

    /// Whether a weak lock would have to be asked of the host.
    public boolean isContended(LockTag tag, TableLockMode mode) {
        return claims.isContended(tag, mode);
    }

    public List<LockListing.Lock> list() {
        return claims.list();
    }

    private void retry(long sinceNanos, int attempt) {
        Cancellation.check();
        if (isHostSilent(sinceNanos)
                || env.clock().nanos() - sinceNanos > Slack.stretch(env, BUSY_PATIENCE_NANOS)) {
            throw unreachable();
        }
        // Being revoked, joining and reporting follow each other without a pause.
        if (attempt > 2) {
            Cancellation.sleep(env, RETRY_NANOS);
        }
        report(true);
    }

    /// Reports until the host has all changes so far, including the acknowledgements that it asks for on the way.
    private boolean flush() {
        for (int pass = 0; pass < 2; pass++) {
            long change = claims.changes();
            while (!claims.isReported(change)) {
                if (!report(false)) {
                    return false;
                }
            }
        }
        return true;
    }

    /// Sends a report or waits for the one in flight. False if the host did not answer.
    private boolean report(boolean isAwaited) {
        Promise<Boolean> running = lastRound();
        Promise<Boolean> mine = new Promise<>();
        if (!running.isDone() || !round.compareAndSet(running, mine)) {
            return Boolean.TRUE.equals(lastRound().awaitUnlessCancelled());
        }
        boolean isAnswered = false;
        try {
            NodeClaims.Report report = claims.begin(isAwaited);
            LockSync.Reply reply = new LockSync.Reply.NotHost();
            try {
                reply = host.apply(report.sync());
            } finally {
                isAnswered = claims.finish(report, reply);
            }
        } finally {
            if (isAnswered) {
                answeredNanos = env.clock().nanos();
            }
            mine.complete(isAnswered);
        }
        if (isAnswered) {
            sendChangesSoon();
            if (claims.hasReservations()) {
                wakeups.post(Wakeup.RESERVED);
            }
        }
        return isAnswered;
    }

    private Promise<Boolean> lastRound() {
        return Check.present(round.get(), "there is always a last report");
    }

    private void keepLease() {
        while (!stopped) {
            env.tasks().attempt("lock-lease", this::renew);
            boolean isAnswered = !Boolean.FALSE.equals(lastRound().peek());
            long pauseNanos =
                    isAnswered ? Cadence.pauseNanos(env.clock(), RENEW_NANOS) : RETRY_NANOS;
            awaitNextReport(env.clock().nanos() + pauseNanos);
        }
    }

    /// Returns at the deadline, or earlier if there is something to fetch or to send.
    private void awaitNextReport(long deadlineNanos) {
        List<Wakeup> woken = new ArrayList<>();
        boolean isDue = false;
        while (!isDue) {
            woken.clear();
            boolean isReserving = claims.hasReservations();
            long leftNanos = deadlineNanos - env.clock().nanos();
            wakeups.drain(
                    env,
                    woken,
                    Integer.MAX_VALUE,
                    isReserving ? Math.min(leftNanos, RESERVATION_NANOS) : leftNanos);
            // The report in flight may carry the changes.
            lastRound().await();
            boolean hasEnded = isReserving && !claims.expireReservations(RESERVATION_NANOS);
            boolean maySend = hasEnded || woken.contains(Wakeup.SEND);
            isDue =
                    woken.contains(Wakeup.FETCH)
                            || (maySend && hasChanges())
                            || env.clock().nanos() - deadlineNanos >= 0;
        }
    }

    private void renew() {
        if (space == LockSpace.ADVISORY && (!claims.hasLease() || claims.isIdleFor(IDLE_NANOS))) {
            leave();
            return;
        }
        // The report in flight may have left the host before the news that woke this loop.
        lastRound().await();
        if (!stopped) {
            report(false);
        }
    }

    private void leave() {
        LockSync leaving = claims.leave();
        if (leaving != null) {
            var _ = host.apply(leaving);
        }
    }

    private QuorateException unreachable() {
        return new QuorateException(
                ErrorCode.CANNOT_CONNECT_NOW,
                "the lock service cannot be reached from node " + env.node());
    }
}

package io.quorate.sql.session.overload;

import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Promise;
import io.quorate.common.env.Trace;
import io.quorate.common.memory.MemoryPool;
import io.quorate.common.metrics.Latency;
import io.quorate.common.metrics.Limiter;
import io.quorate.common.metrics.WaitTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Divides a node's budget among the claims of its large transactions, and queues the requests that
/// do not fit. Thread-safe.
///
/// Roles take turns, and within a role the oldest transaction comes first. Three rules keep the
/// queue moving:
///
/// 1. One transaction at a time is *unlimited*: it uses what the pools allow, outside the budget. So
///    transactions that have filled the budget and all want more finish one after the other.
/// 2. A claim must leave as much of the budget as it takes, so smaller ones find room beside it.
/// 3. A holder that waits for a lock or its client, or that has long stopped growing, is *set
///    aside*. It keeps its memory but loses its claim, since it may be waiting for a transaction in
///    the queue.
///
/// The queue also paces new transactions. More of them than can use the processors would only take
/// longer each, so that their rows survive garbage collections and fill the old generation.
public final class MemoryQueue {
    /// How long a transaction keeps its claim between two requests of its client.
    private static final long IDLE_NANOS = 500_000_000L;

    /// How long a holder keeps its claim without growing, while the node has memory to spare.
    private static final long STEADY_NANOS = 5_000_000_000L;

    /// How long a holder keeps its claim without growing in any case. This also ends a cycle
    /// through a wait that the queue is not told of.
    private static final long STEADY_NANOS_MAX = 30_000_000_000L;

    private static final long CHECK_INTERVAL_NANOS = 100_000_000L;

    /// How long a new holder counts as starting. A slower one must not keep others waiting.
    private static final long STARTING_NANOS = 200_000_000L;

    private static final int STARTING_PER_PROCESSOR = 2;

    /// Starting holders may have such a part of the budget, however many they are.
    private static final int STARTING_PARTS = 8;

    /// Growth is noted in such steps, which spares most rows a reading of the clock.
    private static final long PEAK_STEP_BYTES = 16 << 10;

    private static final Comparator<Request> OLDEST_FIRST =
            Comparator.comparingLong(Request::transactionNanos).thenComparingLong(Request::number);

    private final Env env;
    private final long budgetBytes;
    private final MemoryPool total;
    private final StatementSizes sizes = new StatementSizes();
    private final Latency waits;
    private final WaitTime waitTime;
    private final LongAdder refusals;

    /// The requests by role, with the role whose turn is next in front. A session has at most one.
    /// A role that withdraws its last request keeps its turn while others wait, since a forwarded
    /// statement comes again. Guarded by this, as are all fields below.
    private final SequencedMap<Long, NavigableSet<Request>> waiting = new LinkedHashMap<>();

    /// The same roles, in the order of their turns to become unlimited. With one order for both, a
    /// role's smaller claims could keep its large one waiting forever.
    private final SequencedSet<Long> unlimitedTurns = new LinkedHashSet<>();

    /// The tickets that have a claim, and the unlimited one.
    private final Set<Ticket> holders = new LinkedHashSet<>();

    private @Nullable Ticket unlimited;
    private long claimedBytes;

    /// The part of `claimedBytes` whose holders wait for more.
    private long pausedBytes;

    private long requests;
    private boolean isWatched;

    /// The state of one session in the queue.
    static final class Ticket {
        private final long role;

        /// What the transaction may use without asking. Written under the queue's monitor.
        private volatile long allowedBytes;

        private volatile long peakBytes;
        private volatile long grownNanos;
        private volatile boolean isIdle;

        /// Null unless the session waits. Written under the queue's monitor.
        private volatile @Nullable Request request;

        // Guarded by the queue.
        private long claimedBytes;
        private long idleNanos;
        private long admittedNanos;

        Ticket(long role) {
            this.role = role;
        }

        boolean isWaiting() {
            return request != null;
        }

        /// Whether the queue has allowed the transaction anything. It may have set it aside since.
        boolean isAdmitted() {
            return allowedBytes != 0;
        }

        boolean allows(long bytes) {
            return bytes <= allowedBytes;
        }

        /// Notes that the client has sent its next request.
        void resume() {
            isIdle = false;
        }
    }

    /// @param bytes the whole claim that the ticket wants, its present one included
    /// @param transactionNanos when the transaction began
    private record Request(
            Ticket ticket,
            long bytes,
            long transactionNanos,
            long number,
            Promise<Boolean> granted) {}

    /// @param total shows whether the node has memory to spare
    public MemoryQueue(Env env, long budgetBytes, MemoryPool total) {
        this.env = env;
        this.budgetBytes = budgetBytes;
        this.total = total;
        waits = env.metrics().latency("quorate_sql_queue_wait_seconds");
        waitTime = env.metrics().waitTime(Limiter.MEMORY, env.clock()::nanos);
        refusals = env.metrics().counter("quorate_sql_queue_returned_total");
        env.metrics().gauge("quorate_sql_queue_sessions_waiting", this::waitingCount);
        env.metrics().gauge("quorate_sql_queue_claimed_bytes", this::claimedBytes);
    }

    Env env() {
        return env;
    }

    long budgetBytes() {
        return budgetBytes;
    }

    StatementSizes sizes() {
        return sizes;
    }

    private synchronized long waitingCount() {
        return waiting.values().stream().mapToLong(Set::size).sum();
    }

    private synchronized long claimedBytes() {
        return claimedBytes + (unlimited == null ? 0 : unlimited.peakBytes);
    }

    // For the ticket's session.

    /// Notes how much a transaction is about to use.
    void noteUse(Ticket ticket, long bytes) {
        if (bytes > ticket.peakBytes) {
            ticket.peakBytes = bytes + PEAK_STEP_BYTES;
            ticket.grownNanos = env.clock().nanos();
        }
    }

    /// Waits until the ticket may use this many bytes in all. Throws QUERY_CANCELED.
    void acquire(Ticket ticket, long bytes, long transactionNanos) {
        await(enqueue(ticket, bytes, transactionNanos), Cancellation::await);
    }

    /// As [#acquire], but returns false after a timeout or a cancel.
    boolean acquireWithin(Ticket ticket, long bytes, long transactionNanos, long timeoutNanos) {
        Request request = enqueue(ticket, bytes, transactionNanos);
        await(request, granted -> granted.await(env, timeoutNanos));
        return request.granted().isDone();
    }

    private void await(Request request, Consumer<Promise<Boolean>> waiting) {
        if (request.granted().isDone()) {
            return;
        }
        long beganNanos = env.clock().nanos();
        Trace trace = Trace.current();
        trace.openSpan(env);
        try (WaitTime.Wait _ = waitTime.begin()) {
            watch();
            waiting.accept(request.granted());
        } finally {
            withdraw(request);
            waits.record(env.clock().nanos() - beganNanos);
            trace.closeSpan(env, "queue", "");
        }
    }

    /// As [#acquire], but returns false instead of waiting.
    synchronized boolean tryAcquire(Ticket ticket, long bytes, long transactionNanos) {
        Request request = enqueue(ticket, bytes, transactionNanos);
        // Its statement has begun, so pacing alone is no reason to discard that work.
        if (!request.granted().isDone() && waitingCount() == 1 && fits(request, claimedBytes)) {
            grant(request);
        }
        withdraw(request);
        if (!request.granted().isDone()) {
            refusals.increment();
        }
        return request.granted().isDone();
    }

    /// Reduces a claim to what an open transaction keeps between two requests of its client.
    synchronized void rest(Ticket ticket, long bytes) {
        ticket.isIdle = true;
        ticket.idleNanos = env.clock().nanos();
        if (ticket == unlimited && bytes > budgetBytes / 4) {
            return;
        }
        ticket.allowedBytes = Math.min(ticket.allowedBytes, bytes);
        ticket.peakBytes = Math.min(ticket.peakBytes, bytes);
        if (holders.contains(ticket)) {
            setClaim(ticket, ticket.allowedBytes);
            dispatch();
        }
    }

    synchronized void release(Ticket ticket) {
        removeHolder(ticket);
        ticket.allowedBytes = 0;
        ticket.peakBytes = 0;
        ticket.isIdle = false;
        dispatch();
    }

    /// Sets a holder aside. From any thread.
    synchronized void standAside(Ticket ticket) {
        if (!ticket.isWaiting() && holders.contains(ticket)) {
            setAside(ticket);
            dispatch();
        }
    }

    // The order of requests.

    private synchronized Request enqueue(Ticket ticket, long bytes, long transactionNanos) {
        Request request = new Request(ticket, bytes, transactionNanos, requests++, new Promise<>());
        ticket.request = request;
        pausedBytes += ticket.claimedBytes;
        waiting.computeIfAbsent(ticket.role, _ -> new TreeSet<>(OLDEST_FIRST)).add(request);
        unlimitedTurns.add(ticket.role);
        if (!fits(request, claimedBytes)) {
            setAsideStalled();
        }
        dispatch();
        return request;
    }

    /// Takes a request out of the queue, unless it was granted.
    private synchronized void withdraw(Request request) {
        if (!request.granted().isDone()) {
            dequeue(request);
            dispatch();
        }
    }

    private void dequeue(Request request) {
        Ticket ticket = request.ticket();
        ticket.request = null;
        pausedBytes -= ticket.claimedBytes;
        requestsOf(ticket.role).remove(request);
    }

    private NavigableSet<Request> requestsOf(long role) {
        return Check.present(waiting.get(role), "the role has a turn");
    }

    private void dispatch() {
        for (Request request = next(); request != null; request = next()) {
            grant(request);
        }
    }

    /// Returns the request to grant now, or null if all have to wait. A request is passed only if
    /// the running holders could not make room for it, so that it waits to become unlimited.
    private @Nullable Request next() {
        if (isPacing()) {
            return nextOfHolders();
        }
        if (unlimited == null) {
            for (long role : unlimitedTurns) {
                NavigableSet<Request> ofRole = requestsOf(role);
                if (!ofRole.isEmpty() && !fits(ofRole.first(), claimedBytes)) {
                    return ofRole.first();
                }
            }
        }
        for (NavigableSet<Request> ofRole : waiting.values()) {
            for (Request request : ofRole) {
                if (fits(request, claimedBytes)) {
                    return request;
                }
                if (fits(request, pausedBytes)) {
                    return null;
                }
            }
        }
        return null;
    }

    /// Whether enough holders are starting to keep the processors busy.
    private boolean isPacing() {
        int startingMax = STARTING_PER_PROCESSOR * env.tasks().processors();
        if (holders.size() < startingMax) {
            return false;
        }
        long nowNanos = env.clock().nanos();
        int count = 0;
        long bytes = 0;
        for (Ticket holder : holders) {
            if (!holder.isIdle
                    && !holder.isWaiting()
                    && nowNanos - holder.admittedNanos < STARTING_NANOS) {
                count++;
                bytes += holder.claimedBytes;
            }
        }
        return count >= startingMax && bytes > budgetBytes / STARTING_PARTS;
    }

    /// Returns a request of a holder that grows within the budget, or null.
    private @Nullable Request nextOfHolders() {
        for (Ticket holder : holders) {
            Request request = holder.request;
            if (request != null && fits(request, claimedBytes)) {
                return request;
            }
        }
        return null;
    }

    /// @param takenBytes claims of the budget, among them that of the request's ticket
    private boolean fits(Request request, long takenBytes) {
        return takenBytes - request.ticket().claimedBytes + 2 * request.bytes() <= budgetBytes;
    }

    private void grant(Request request) {
        Ticket ticket = request.ticket();
        boolean fits = fits(request, claimedBytes);
        // While pacing, the turns are for new transactions, which a holder's growth does not pass.
        boolean keepsTurn = fits && holders.contains(ticket) && isPacing();
        dequeue(request);
        NavigableSet<Request> others = requestsOf(ticket.role);
        if (others.isEmpty()) {
            waiting.remove(ticket.role);
            unlimitedTurns.remove(ticket.role);
        } else if (!keepsTurn) {
            waiting.putLast(ticket.role, others);
            if (!fits) {
                unlimitedTurns.addLast(ticket.role);
            }
        }
        if (holders.add(ticket)) {
            ticket.admittedNanos = env.clock().nanos();
        }
        setClaim(ticket, fits ? request.bytes() : 0);
        if (!fits) {
            unlimited = ticket;
        }
        ticket.allowedBytes = fits ? request.bytes() : Long.MAX_VALUE;
        ticket.grownNanos = env.clock().nanos();
        request.granted().complete(true);
    }

    /// Gives a ticket that does not wait another claim. It is then no longer unlimited.
    private void setClaim(Ticket ticket, long bytes) {
        claimedBytes += bytes - ticket.claimedBytes;
        ticket.claimedBytes = bytes;
        if (ticket == unlimited) {
            unlimited = null;
        }
    }

    private void removeHolder(Ticket ticket) {
        holders.remove(ticket);
        setClaim(ticket, 0);
    }

    // Holders that make no progress.

    private void setAside(Ticket ticket) {
        removeHolder(ticket);
        // One byte keeps it admitted, so that its session still reports the end of its requests.
        ticket.allowedBytes = Math.max(1, ticket.peakBytes);
    }

    private void setAsideStalled() {
        long nowNanos = env.clock().nanos();
        long steadyNanos = total.hasAmpleRoom(0) ? STEADY_NANOS : STEADY_NANOS_MAX;
        List<Ticket> stalled = new ArrayList<>(0);
        for (Ticket holder : holders) {
            boolean isLeftIdle = holder.isIdle && nowNanos - holder.idleNanos >= IDLE_NANOS;
            if (!holder.isWaiting()
                    && (isLeftIdle || nowNanos - holder.grownNanos >= steadyNanos)) {
                stalled.add(holder);
            }
        }
        stalled.forEach(this::setAside);
    }

    /// Starts the thread that looks for stalled holders while requests wait, unless it runs.
    private synchronized void watch() {
        if (isWatched) {
            return;
        }
        isWatched = true;
        env.tasks()
                .start(
                        "memory-queue",
                        () -> {
                            do {
                                Cancellation.sleep(env, CHECK_INTERVAL_NANOS);
                            } while (checkHolders());
                        });
    }

    /// Returns whether requests still wait.
    private synchronized boolean checkHolders() {
        if (waitingCount() > 0) {
            setAsideStalled();
            dispatch();
        }
        isWatched = waitingCount() > 0;
        if (!isWatched) {
            waiting.clear();
            unlimitedTurns.clear();
        }
        return isWatched;
    }
}

package io.quorate.sql.lock;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Slack;
import io.quorate.common.env.Trace;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.memory.StatementMemory;
import io.quorate.common.trace.Step;
import io.quorate.common.trace.Wait;
import io.quorate.sql.lock.model.LockTag;
import io.quorate.sql.lock.node.LocalClaim;
import io.quorate.sql.lock.node.LockClient;
import io.quorate.sql.lock.rpc.LockWire;
import io.quorate.txn.api.WaitGraph.Blocker;
import io.quorate.txn.api.WaitGraph.Verdict;
import io.quorate.txn.api.WaitGraph.Waiter;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// One session's wait for the host's decisions. Between slices of waiting it checks the timeout and tells the deadlock
/// detector who blocks it.
final class LockWaiter implements AutoCloseable {
    private static final long NANOS_PER_MILLI = 1_000_000;
    private static final long FIRST_SLICE_NANOS = 25 * NANOS_PER_MILLI;
    private static final long SLICE_NANOS_MAX = 250 * NANOS_PER_MILLI;
    private static final long EDGE_MILLIS = 1_500;

    /// A request that nobody blocks waits for the nodes' reports, which a short `lock_timeout` must not count.
    private static final long UNBLOCKED_NANOS_MIN = 1_000 * NANOS_PER_MILLI;

    private final ClusterLocks cluster;
    private final Env env;
    private final Waiter waiter;
    private final long timeoutNanos;
    private final boolean detectsDeadlocks;
    private boolean isRegistered;

    /// The first session that was seen to block the current request; 0 if none.
    private int blocker;

    /// @param timeoutMillis for each lock; 0 for none
    LockWaiter(ClusterLocks cluster, Waiter waiter, long timeoutMillis, boolean detectsDeadlocks) {
        this.detectsDeadlocks = detectsDeadlocks;
        this.cluster = cluster;
        this.env = cluster.env();
        this.waiter = waiter;
        this.timeoutNanos = timeoutMillis * NANOS_PER_MILLI;
    }

    /// Throws LOCK_NOT_AVAILABLE, DEADLOCK_DETECTED, QUERY_CANCELED or CANNOT_CONNECT_NOW; the caller then withdraws
    /// the request.
    LocalClaim.Outcome await(LocalClaim request) {
        Trace trace = Trace.current();
        long mark = trace.begin(env);
        blocker = 0;
        try {
            return awaitInSlices(request);
        } finally {
            if (blocker == 0) {
                trace.end(env, mark, Step.LOCK_OBJECT, request.mode().label());
            } else {
                trace.endWait(env, mark, waitFor(request.tag()));
            }
        }
    }

    private Wait waitFor(LockTag tag) {
        return switch (tag) {
            case LockTag.Relation(long oid) ->
                    new Wait(Wait.Kind.TABLE, ByteSlice.EMPTY, oid, blocker, 0, 0);
            case LockTag.Copies(long table) ->
                    new Wait(Wait.Kind.TABLE, ByteSlice.EMPTY, table, blocker, 0, 0);
            case LockTag.Advisory _ ->
                    new Wait(Wait.Kind.ADVISORY, ByteSlice.utf8(tag.describe()), 0, blocker, 0, 0);
            case LockTag.CatalogObject _ ->
                    new Wait(Wait.Kind.OBJECT, ByteSlice.utf8(tag.describe()), 0, blocker, 0, 0);
        };
    }

    private LocalClaim.Outcome awaitInSlices(LocalClaim request) {
        LockClient client = cluster.client(request.tag().space());
        long sinceNanos = env.clock().nanos();
        long sliceNanos = FIRST_SLICE_NANOS;
        while (true) {
            LocalClaim.Outcome outcome = request.outcome().peek();
            if (outcome == null) {
                client.poll(sinceNanos);
                long leftNanos = timeoutNanos - (env.clock().nanos() - sinceNanos);
                long waitNanos = leftNanos > 0 ? Math.min(sliceNanos, leftNanos) : sliceNanos;
                outcome = request.outcome().await(env, waitNanos);
            }
            if (outcome != null) {
                return outcome;
            }
            Cancellation.check();
            // The holder may be waiting for memory.
            StatementMemory.claim().standAside();
            long elapsedNanos = env.clock().nanos() - sinceNanos;
            List<Blocker> blockers = cluster.blockersOf(waiter.session(), false);
            if (blocker == 0 && !blockers.isEmpty()) {
                blocker = LockWire.sessionOf(blockers.getFirst());
            }
            if (!request.outcome().isDone()) {
                checkTimeout(request, blockers, elapsedNanos);
                if (detectsDeadlocks && mustGiveWay(request, blockers)) {
                    client.overtake(request);
                }
            }
            sliceNanos = Math.min(SLICE_NANOS_MAX, 2 * sliceNanos);
        }
    }

    @Override
    public void close() {
        if (isRegistered) {
            cluster.waitGraph().waitsNoMore(waiter);
        }
    }

    private void checkTimeout(LocalClaim request, List<Blocker> blockers, long waitedNanos) {
        // A reservation is no session's lock. That of a silent node ends only with its lease.
        boolean mayBeReserved = request.tag().equals(LockTag.CatalogObject.SCHEMA_VERSION);
        if (timeoutNanos > 0
                && waitedNanos >= timeoutNanos
                && (!blockers.isEmpty()
                        || (!mayBeReserved && waitedNanos >= UNBLOCKED_NANOS_MIN))) {
            throw new QuorateException(
                            ErrorCode.LOCK_NOT_AVAILABLE, "canceling statement due to lock timeout")
                    .withDetail(
                            blockedBy(
                                    request, blockers.stream().map(LockWire::sessionOf).toList()));
        }
    }

    /// Throws if the session is the victim of a deadlock. True if it can end one by not waiting.
    private boolean mustGiveWay(LocalClaim request, List<Blocker> blockers) {
        isRegistered = true;
        return switch (cluster.waitGraph()
                .waits(waiter, blockers, Slack.stretchMillis(cluster.env(), EDGE_MILLIS))) {
            case Verdict.KeepWaiting() -> false;
            case Verdict.Overtake() -> true;
            case Verdict.Deadlock(List<Waiter> cycle) -> {
                env.metrics().counter("quorate_txn_deadlocks_total").increment();
                throw new QuorateException(ErrorCode.DEADLOCK_DETECTED, "deadlock detected")
                        .withDetail(describe(request, cycle));
            }
        };
    }

    /// The detail of an error for a request that was not granted.
    private static String blockedBy(LocalClaim request, List<Integer> sessions) {
        String blockers =
                sessions.stream().distinct().map(String::valueOf).collect(Collectors.joining(", "));
        return "The request for %s on %s is blocked by %s."
                .formatted(
                        request.mode().label(),
                        request.tag().describe(),
                        sessions.isEmpty() ? "a node that does not answer" : "process " + blockers);
    }

    private static String describe(LocalClaim request, List<Waiter> cycle) {
        StringBuilder detail = new StringBuilder();
        for (int i = 0; i < cycle.size(); i++) {
            @Nullable String lock =
                    i == 0 ? request.mode().label() + " on " + request.tag().describe() : null;
            detail.append(i == 0 ? "" : "\n")
                    .append("Process ")
                    .append(cycle.get(i).session())
                    .append(lock == null ? " is" : " waits for " + lock + ";")
                    .append(" blocked by process ")
                    .append(cycle.get((i + 1) % cycle.size()).session())
                    .append('.');
        }
        return detail.toString();
    }
}

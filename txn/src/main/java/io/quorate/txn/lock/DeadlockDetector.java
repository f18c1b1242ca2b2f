package io.quorate.txn.lock;

import io.quorate.common.check.Check;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.WaitGraph.Blocker;
import io.quorate.txn.api.WaitGraph.Verdict;
import io.quorate.txn.api.WaitGraph.Waiter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/// The cluster's wait-for graph. A pure state machine: its owner supplies time and mutual exclusion.
///
/// Exactly one member of a cycle gives up: the youngest. A registration therefore searches for a path back to the
/// waiter over *older* waiters only. A cycle that an older member closes is found when its youngest registers again.
///
/// A cycle through a [Blocker.Queued] edge is no deadlock: that edge's waiter is told to overtake.
///
/// An edge can be stale while its waiter still waits: one of several holders has let go, or a session has unlocked.
/// A cycle with such edges counts only after every member has registered again since its last edge appeared.
final class DeadlockDetector {
    /// A waiter without a transaction has done no work, so it counts as younger than any with one. Among such waiters
    /// the one that has waited longest gives up, as in PostgreSQL.
    private static final Comparator<Wait> OLDEST_FIRST =
            Comparator.comparing(Wait::start)
                    .thenComparing(Comparator.comparingLong((Wait wait) -> wait.began).reversed());

    private final Map<Waiter, Wait> waits = new LinkedHashMap<>();
    private final Map<Integer, Wait> bySession = new HashMap<>();
    private final Map<Timestamp, Wait> byTransaction = new HashMap<>();

    /// Counts registrations, and so orders them.
    private long sequence;

    private static final class Wait {
        final Waiter waiter;
        final long began;

        /// Each with the registration that first named it.
        Map<Blocker, Long> blockers = Map.of();

        long refreshed;
        long expiresNanos;

        Wait(Waiter waiter, long began) {
            this.waiter = waiter;
            this.began = began;
        }

        Timestamp start() {
            return waiter.transactions().isEmpty()
                    ? Timestamp.MAX
                    : waiter.transactions().getFirst();
        }
    }

    private record Edge(Wait from, Blocker blocker) {
        boolean mayBeStale() {
            return from.blockers.size() > 1 || !(blocker instanceof Blocker.RowHolder);
        }

        long since() {
            return Check.present(from.blockers.get(blocker), "an edge is one of its wait's");
        }
    }

    /// Replaces the edges of `waiter`.
    Verdict register(Waiter waiter, List<Blocker> blockers, long nowNanos, long ttlNanos) {
        Check.that(ttlNanos > 0, "an edge lives for some time");
        expire(nowNanos);
        Wait wait = record(waiter, blockers);
        wait.expiresNanos = nowNanos + ttlNanos;
        List<Edge> cycle =
                findCycle(
                        wait,
                        (edge, to) ->
                                !(edge.blocker() instanceof Blocker.Queued)
                                        && OLDEST_FIRST.compare(to, wait) <= 0);
        if (isConfirmed(cycle)) {
            remove(waiter);
            return new Verdict.Deadlock(cycle.stream().map(edge -> edge.from().waiter).toList());
        }
        List<Edge> throughQueue =
                findCycle(
                        wait,
                        (edge, _) ->
                                edge.from() != wait || edge.blocker() instanceof Blocker.Queued);
        return isConfirmed(throughQueue) ? new Verdict.Overtake() : new Verdict.KeepWaiting();
    }

    void remove(Waiter waiter) {
        Wait wait = waits.remove(waiter);
        if (wait != null) {
            bySession.remove(waiter.session(), wait);
            waiter.transactions().forEach(start -> byTransaction.remove(start, wait));
        }
    }

    int size() {
        return waits.size();
    }

    private void expire(long nowNanos) {
        waits.values().stream()
                .filter(wait -> wait.expiresNanos - nowNanos <= 0)
                .toList()
                .forEach(wait -> remove(wait.waiter));
    }

    private Wait record(Waiter waiter, List<Blocker> blockers) {
        long now = ++sequence;
        Wait wait = waits.computeIfAbsent(waiter, _ -> new Wait(waiter, now));
        Map<Blocker, Long> edges = new LinkedHashMap<>();
        blockers.forEach(blocker -> edges.put(blocker, wait.blockers.getOrDefault(blocker, now)));
        wait.blockers = edges;
        wait.refreshed = now;
        if (waiter.session() != Waiter.NO_SESSION) {
            bySession.put(waiter.session(), wait);
        }
        waiter.transactions().forEach(start -> byTransaction.put(start, wait));
        return wait;
    }

    /// The shortest cycle through `origin` over the allowed edges, beginning with it; empty if there is none.
    private List<Edge> findCycle(Wait origin, BiPredicate<Edge, Wait> allowed) {
        IdentityHashMap<Wait, Edge> reachedBy = new IdentityHashMap<>();
        Deque<Wait> open = new ArrayDeque<>(List.of(origin));
        while (!open.isEmpty()) {
            Wait from = open.removeFirst();
            for (Blocker blocker : from.blockers.keySet()) {
                Wait to = waitOf(blocker);
                Edge edge = new Edge(from, blocker);
                if (to == null || to == from || !allowed.test(edge, to)) {
                    continue;
                }
                if (to == origin) {
                    List<Edge> cycle = new ArrayList<>();
                    for (Edge step = edge; step != null; step = reachedBy.get(step.from())) {
                        cycle.add(step);
                    }
                    return cycle.reversed();
                }
                if (reachedBy.putIfAbsent(to, edge) == null) {
                    open.addLast(to);
                }
            }
        }
        return List.of();
    }

    private @Nullable Wait waitOf(Blocker blocker) {
        return switch (blocker) {
            case Blocker.RowHolder(Timestamp transaction) -> byTransaction.get(transaction);
            case Blocker.Holder(int session) -> bySession.get(session);
            case Blocker.Queued(int session) -> bySession.get(session);
        };
    }

    private static boolean isConfirmed(List<Edge> cycle) {
        long closed = cycle.stream().mapToLong(Edge::since).max().orElse(0);
        return !cycle.isEmpty()
                && cycle.stream()
                        .allMatch(edge -> !edge.mayBeStale() || edge.from().refreshed >= closed);
    }
}

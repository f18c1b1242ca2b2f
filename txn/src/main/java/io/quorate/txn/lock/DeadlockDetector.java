package io.quorate.txn.lock;

import io.quorate.common.check.Check;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.WaitGraph.Blocker;
import io.quorate.txn.api.WaitGraph.Verdict;
import io.quorate.txn.api.WaitGraph.Waiter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeSet;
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
/// An edge to a session must also have been observed since, which takes two registrations: that session may
/// have ended its transaction, and now wait in the next one.
///
/// The only holder of a row can also let go and then wait, after a rollback to a savepoint or in a
/// statement that runs again. It reports that [release][#noteRelease] first. An edge to that
/// transaction then counts only if its waiter has registered twice since: the first registration
/// may describe a lock that the waiter met before the release.
///
/// Waiters register again several times a second, mostly with the same edges. Only a new edge can close a cycle, so a
/// registration follows its new edges alone, unless an earlier search has marked the waiter as a possible member of a cycle.
final class DeadlockDetector {
    /// How long a release is remembered. Edges that were observed before it have expired by then.
    private static final long RELEASE_TTL_NANOS = 10_000_000_000L;

    /// A waiter without a transaction has done no work, so it counts as younger than any with one. Among such waiters
    /// the one that has waited longest gives up, as in PostgreSQL.
    private static final Comparator<Wait> OLDEST_FIRST =
            Comparator.comparing(Wait::start)
                    .thenComparing(Comparator.comparingLong((Wait wait) -> wait.began).reversed());

    private static final Comparator<Wait> FIRST_TO_EXPIRE =
            (one, other) ->
                    one.expiresNanos == other.expiresNanos
                            ? Long.compare(one.began, other.began)
                            : Long.signum(one.expiresNanos - other.expiresNanos);

    private final Map<Contender, Wait> waits = new HashMap<>();
    private final NavigableSet<Wait> byExpiry = new TreeSet<>(FIRST_TO_EXPIRE);
    private final Map<Integer, Wait> bySession = new HashMap<>();
    private final Map<Timestamp, Wait> byTransaction = new HashMap<>();

    /// The last release of each transaction, the oldest first.
    private final SequencedMap<Timestamp, Release> releases = new LinkedHashMap<>();

    /// Counts registrations, and so orders them.
    private long sequence;

    private long steps;

    private static final class Wait {
        final Contender contender;
        final Waiter waiter;
        final long began;

        /// Each with the registration that first named it.
        Map<Blocker, Long> blockers = Map.of();

        long refreshed;

        /// The registration before the last, or 0. The waiter observed its blockers after that one.
        long observedAfter;

        long expiresNanos;

        /// True for every member of a cycle.
        boolean mayBeInCycle;

        Wait(Contender contender, long began) {
            this.contender = contender;
            waiter = contender.waiter();
            this.began = began;
        }

        Timestamp start() {
            return contender.yields() || waiter.transactions().isEmpty()
                    ? Timestamp.MAX
                    : waiter.transactions().getFirst();
        }
    }

    /// @param after the last registration that preceded the report of the release
    private record Release(long after, long expiresNanos) {}

    private record Edge(Wait from, Blocker blocker) {
        /// Whether the edge counts in a cycle that the registration `closed` completed.
        boolean isConfirmedSince(long closed) {
            return blocker instanceof Blocker.RowHolder
                    ? from.blockers.size() == 1 || from.refreshed >= closed
                    : from.observedAfter >= closed;
        }

        long since() {
            return Check.present(from.blockers.get(blocker), "an edge is one of its wait's");
        }
    }

    /// Replaces the edges of `waiter`.
    Verdict register(Contender waiter, List<Blocker> blockers, long nowNanos, long ttlNanos) {
        Check.that(ttlNanos > 0, "an edge lives for some time");
        expire(nowNanos);
        Wait wait = waits.computeIfAbsent(waiter, _ -> new Wait(waiter, sequence + 1));
        byExpiry.remove(wait);
        wait.expiresNanos = nowNanos + ttlNanos;
        byExpiry.add(wait);
        List<Blocker> added = record(wait, blockers);
        boolean isNewTarget = index(wait);
        if (!markCycles(wait, wait.mayBeInCycle || isNewTarget ? blockers : added)) {
            return new Verdict.KeepWaiting();
        }
        List<Edge> cycle =
                findCycle(
                        wait,
                        (edge, to) ->
                                !(edge.blocker() instanceof Blocker.Queued)
                                        && OLDEST_FIRST.compare(to, wait) <= 0);
        if (isConfirmed(cycle) && haveHoldersConfirmed(cycle)) {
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

    /// Notes that a transaction has released row locks, so that edges to it may be stale.
    void noteRelease(Timestamp transaction, long nowNanos) {
        expire(nowNanos);
        releases.putLast(transaction, new Release(sequence, nowNanos + RELEASE_TTL_NANOS));
    }

    void remove(Contender waiter) {
        Wait wait = waits.remove(waiter);
        if (wait != null) {
            byExpiry.remove(wait);
            bySession.remove(wait.waiter.session(), wait);
            wait.waiter.transactions().forEach(start -> byTransaction.remove(start, wait));
        }
    }

    int size() {
        return waits.size();
    }

    /// How many waits and edges all registrations have examined.
    long steps() {
        return steps;
    }

    private void expire(long nowNanos) {
        while (!byExpiry.isEmpty() && byExpiry.first().expiresNanos - nowNanos <= 0) {
            steps++;
            remove(byExpiry.first().contender);
        }
        while (!releases.isEmpty()
                && releases.firstEntry().getValue().expiresNanos() - nowNanos <= 0) {
            releases.pollFirstEntry();
        }
    }

    /// Returns the edges that are new.
    private List<Blocker> record(Wait wait, List<Blocker> blockers) {
        long now = ++sequence;
        Map<Blocker, Long> before = wait.blockers;
        Map<Blocker, Long> edges = new LinkedHashMap<>();
        blockers.forEach(blocker -> edges.put(blocker, before.getOrDefault(blocker, now)));
        wait.blockers = edges;
        wait.observedAfter = wait.refreshed;
        wait.refreshed = now;
        steps += blockers.size();
        return blockers.stream().filter(blocker -> !before.containsKey(blocker)).toList();
    }

    /// Makes the edges that name its session or transactions lead to `wait`. False if they all did before.
    private boolean index(Wait wait) {
        int session = wait.waiter.session();
        boolean isChanged = session != Waiter.NO_SESSION && bySession.put(session, wait) != wait;
        for (Timestamp start : wait.waiter.transactions()) {
            isChanged |= byTransaction.put(start, wait) != wait;
        }
        return isChanged;
    }

    /// Whether one of these edges of `origin` leads back to it. If so, marks all the waits that they lead to.
    private boolean markCycles(Wait origin, List<Blocker> edges) {
        Set<Wait> reached = Collections.newSetFromMap(new IdentityHashMap<>(4));
        Deque<Wait> open = new ArrayDeque<>();
        for (Wait from = origin; from != null; from = open.pollFirst()) {
            for (Blocker blocker : from == origin ? edges : from.blockers.keySet()) {
                Wait to = waitOf(blocker);
                if (to != null && to != from && reached.add(to) && to != origin) {
                    open.addLast(to);
                }
            }
        }
        origin.mayBeInCycle = reached.contains(origin);
        if (origin.mayBeInCycle) {
            reached.forEach(wait -> wait.mayBeInCycle = true);
        }
        return origin.mayBeInCycle;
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
        steps++;
        return switch (blocker) {
            case Blocker.RowHolder(Timestamp transaction) -> byTransaction.get(transaction);
            case Blocker.Holder(int session) -> bySession.get(session);
            case Blocker.Queued(int session) -> bySession.get(session);
        };
    }

    /// Whether each session that holds a table or advisory lock of the cycle has registered since the cycle closed. A forwarded routine
    /// may stop waiting instead, and release a table that it has not used yet.
    private boolean haveHoldersConfirmed(List<Edge> cycle) {
        long closed = closingOf(cycle);
        return cycle.stream()
                .filter(edge -> edge.blocker() instanceof Blocker.Holder)
                .map(edge -> Check.present(waitOf(edge.blocker()), "a cycle's members wait"))
                .allMatch(holder -> holder.refreshed >= closed);
    }

    /// The registration that added the cycle's last edge.
    private static long closingOf(List<Edge> cycle) {
        return cycle.stream().mapToLong(Edge::since).max().orElse(0);
    }

    private boolean mayPrecedeRelease(Edge edge) {
        Release release =
                edge.blocker() instanceof Blocker.RowHolder(Timestamp holder)
                        ? releases.get(holder)
                        : null;
        return release != null && edge.from().observedAfter <= release.after();
    }

    private boolean isConfirmed(List<Edge> cycle) {
        long closed = closingOf(cycle);
        return !cycle.isEmpty()
                && cycle.stream().noneMatch(this::mayPrecedeRelease)
                && cycle.stream().allMatch(edge -> edge.isConfirmedSince(closed));
    }
}

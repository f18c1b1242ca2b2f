package io.quorate.txn.lock;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Env;
import io.quorate.common.env.Network.CallResult;
import io.quorate.common.env.NodeId;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.DetectorHost;
import io.quorate.txn.api.WaitGraph;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A node's part in deadlock detection: it reports its waiters to the host, and is the host while it leads the
/// oracle's group.
///
/// Nothing here is needed for safety. A new host learns all waits within one slice of waiting; while there is none,
/// waiters wait until their timeout.
public final class DetectorNode implements WaitGraph {
    private static final long NANOS_PER_MILLI = 1_000_000;
    private static final long CALL_NANOS = 200 * NANOS_PER_MILLI;

    /// For so long after a deadlock on this node, its waiters expect more.
    private static final long RECENT_NANOS = 30_000 * NANOS_PER_MILLI;

    private final Env env;
    private final DetectorHost host;
    private final LongAdder steps;
    private final Map<Timestamp, Reported> rowWaits = new ConcurrentSkipListMap<>();
    private final ReentrantLock lock = new ReentrantLock();

    /// Guarded by `lock`.
    private final DeadlockDetector detector = new DeadlockDetector();

    private volatile Function<Timestamp, Waiter> waiterOf = Waiter::of;
    private volatile Consumer<Waiter> victims = _ -> {};
    private volatile long recentUntilNanos;

    private record Reported(Contender contender, ByteSlice key, List<Timestamp> holders) {}

    public DetectorNode(Env env, DetectorHost host) {
        recentUntilNanos = env.clock().nanos();
        this.env = env;
        this.host = host;
        env.network().serve(DetectorRequest.SERVICE, (_, request) -> handle(request));
        env.metrics().gauge("quorate_txn_waiters", this::waiters);
        steps = env.metrics().counter("quorate_txn_deadlock_search_steps_total");
    }

    /// Reports that a transaction waits for the holders of a row lock, for `ttlMillis` unless repeated. If it has to
    /// give up, returns the transactions of the cycle, beginning with its own; otherwise nothing.
    ///
    /// @param yields whether it counts as younger than every transaction
    List<Timestamp> waits(
            Timestamp transaction,
            boolean yields,
            ByteSlice key,
            List<Timestamp> holders,
            long ttlMillis) {
        Reported before = rowWaits.get(transaction);
        Contender contender =
                before == null
                        ? new Contender(waiterOf.apply(transaction), yields)
                        : before.contender();
        rowWaits.put(transaction, new Reported(contender, key, List.copyOf(holders)));
        List<Blocker> blockers = holders.stream().<Blocker>map(Blocker.RowHolder::new).toList();
        if (ask(new DetectorRequest.Waits(contender, blockers, ttlMillis))
                instanceof Verdict.Deadlock(List<Waiter> cycle)) {
            rowWaits.remove(transaction);
            recentUntilNanos = env.clock().nanos() + RECENT_NANOS;
            if (!yields) {
                victims.accept(contender.waiter());
            }
            return cycle.stream().flatMap(each -> each.transactions().stream().limit(1)).toList();
        }
        return List.of();
    }

    /// Reporting every short wait costs two calls, which only a workload with deadlocks gets back.
    boolean hasRecentDeadlock() {
        return recentUntilNanos - env.clock().nanos() > 0;
    }

    void waitsNoMore(Timestamp transaction) {
        Reported ended = rowWaits.remove(transaction);
        if (ended != null) {
            ask(new DetectorRequest.WaitsNoMore(ended.contender()));
        }
    }

    /// Reports that a transaction has released row locks without ending. Call it before the
    /// transaction waits again, or earlier waits for those locks could close a false cycle.
    void released(Timestamp transaction) {
        ask(new DetectorRequest.Released(transaction));
    }

    @Override
    public void identifyWaiters(Function<Timestamp, Waiter> waiterOf) {
        this.waiterOf = waiterOf;
    }

    @Override
    public Verdict waits(Waiter waiter, List<Blocker> blockers, long ttlMillis) {
        Verdict verdict = ask(new DetectorRequest.Waits(Contender.of(waiter), blockers, ttlMillis));
        if (verdict instanceof Verdict.Deadlock) {
            victims.accept(waiter);
        }
        return verdict;
    }

    @Override
    public void reportVictims(Consumer<Waiter> listener) {
        victims = listener;
    }

    @Override
    public void waitsNoMore(Waiter waiter) {
        ask(new DetectorRequest.WaitsNoMore(Contender.of(waiter)));
    }

    @Override
    public List<RowWait> rowWaits() {
        return rowWaits.values().stream()
                .map(each -> new RowWait(each.contender().waiter(), each.key(), each.holders()))
                .toList();
    }

    private Verdict ask(DetectorRequest request) {
        @Nullable NodeId at = host.node();
        if (at == null || at.equals(env.node())) {
            return handle(request);
        }
        return env.network().call(at, DetectorRequest.SERVICE, request, CALL_NANOS)
                        instanceof CallResult.Answered<Verdict>(Verdict verdict)
                ? verdict
                : new Verdict.KeepWaiting();
    }

    private Verdict handle(DetectorRequest request) {
        if (!env.node().equals(host.node())) {
            return new Verdict.KeepWaiting();
        }
        lock.lock();
        long stepsBefore = detector.steps();
        try {
            return switch (request) {
                case DetectorRequest.Waits(
                                Contender waiter,
                                List<Blocker> blockers,
                                long ttlMillis) ->
                        detector.register(
                                waiter, blockers, env.clock().nanos(), ttlMillis * NANOS_PER_MILLI);
                case DetectorRequest.WaitsNoMore(Contender waiter) -> {
                    detector.remove(waiter);
                    yield new Verdict.KeepWaiting();
                }
                case DetectorRequest.Released(Timestamp transaction) -> {
                    detector.noteRelease(transaction, env.clock().nanos());
                    yield new Verdict.KeepWaiting();
                }
            };
        } finally {
            steps.add(detector.steps() - stepsBefore);
            lock.unlock();
        }
    }

    private long waiters() {
        lock.lock();
        try {
            return detector.size();
        } finally {
            lock.unlock();
        }
    }
}

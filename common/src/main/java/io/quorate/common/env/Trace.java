package io.quorate.common.env;

import io.quorate.common.error.QuorateException;
import io.quorate.common.error.Restart;
import io.quorate.common.trace.BlockCounter;
import io.quorate.common.trace.BlockReads;
import io.quorate.common.trace.Breakdown;
import io.quorate.common.trace.Phase;
import io.quorate.common.trace.Span;
import io.quorate.common.trace.SpanBuffer;
import io.quorate.common.trace.Step;
import io.quorate.common.trace.TraceLevel;
import io.quorate.common.trace.TraceReport;
import io.quorate.common.trace.Wait;
import io.quorate.common.trace.WaitSpan;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Collects what some work costs: round trips, time by [Phase], keys, restarts and lock waits, and on request its [Span]s. Like a
/// [Cancellation], a trace holds for all that a thread does inside [#call]. Outside any, nothing is collected.
///
/// Round trips and times are those of the critical path. A call to another node adds one round trip, and whatever its handler
/// collected. A Raft round adds one. Work on another thread counts in a [fork][#fork], and the thread that waits for it [joins][#join]
/// that, so parallel calls count once and background work not at all.
///
/// One thread at a time writes a trace. A thread that joins a fork which still runs may miss its latest figures. Without spans, a
/// step reads the clock twice and allocates nothing.
public final class Trace {
    private static final ScopedValue<Trace> CURRENT = ScopedValue.newInstance();
    private static final List<Phase> PHASES = List.of(Phase.values());

    /// Stands in where no trace holds, and stays empty.
    private static final Trace NONE = new Trace(TraceLevel.ROUND_TRIPS);

    private final boolean isTimed;

    // These two only grow. A fork begins with its parent's values.
    private long roundTrips;
    private long accountedNanos;

    // The figures since the last take.
    private final long[] phaseNanos = new long[PHASES.size()];
    private long takenRoundTrips;
    private long keysRead;
    private long restarts;
    private String restartReason = "";
    private int diskNode;
    private long longestDiskNanos;
    private long lockingTransaction;

    /// Immutable, and replaced under the monitor.
    private List<Wait> waits = List.of();

    // What earlier joins of this fork have passed on. Owned by the joining thread.
    private long joinedKeys;
    private long joinedRestarts;

    /// Null unless spans are recorded. Shared with the forks.
    private @Nullable SpanBuffer spans;

    private @Nullable OpenSpan innermost;

    /// Null unless blocks are counted. Shared with the forks.
    private @Nullable BlockCounter blocks;

    private record OpenSpan(int id, @Nullable OpenSpan parent, long startNanos) {}

    public Trace(TraceLevel level) {
        isTimed = level != TraceLevel.ROUND_TRIPS;
        spans = level == TraceLevel.SPANS ? new SpanBuffer() : null;
        blocks = level == TraceLevel.BLOCKS ? new BlockCounter() : null;
    }

    /// That of the calling thread.
    public static Trace current() {
        return CURRENT.orElse(NONE);
    }

    /// Does work that counts here, and in no trace that held before.
    public <T extends @Nullable Object> T call(Supplier<T> body) {
        return ScopedValue.where(CURRENT, this).call(body::get);
    }

    /// As [#call], for work without a result.
    public void run(Runnable body) {
        ScopedValue.where(CURRENT, this).run(body);
    }

    /// Returns the binding of [#call], for a caller that binds other scoped values in the same step.
    public ScopedValue.Carrier binding() {
        return ScopedValue.where(CURRENT, this);
    }

    /// Returns the given bindings together with that of [#call].
    public ScopedValue.Carrier addTo(ScopedValue.Carrier bindings) {
        return bindings.where(CURRENT, this);
    }

    // Counts.

    public void addRoundTrips(long count) {
        if (this != NONE) {
            roundTrips += count;
        }
    }

    public void addKeysRead(long count) {
        if (isTimed) {
            keysRead += count;
        }
    }

    /// Notes that a statement runs again after this error.
    public void addRestart(Env env, QuorateException cause) {
        if (isTimed) {
            Restart reason = Restart.of(cause);
            restarts++;
            restartReason =
                    (reason == null ? cause.code().name() : reason.name()).toLowerCase(Locale.ROOT);
            openSpan(env);
            closeSpan(env, "restart", restartReason);
        }
    }

    /// Notes that the work locks or writes keys for the transaction with this start timestamp, by which waiters will know it.
    public void noteLocking(long transaction) {
        if (isTimed && transaction != 0) {
            lockingTransaction = transaction;
        }
    }

    /// Returns where engines count the blocks that the work reads, or null if they need not count.
    public @Nullable BlockCounter blocks() {
        return blocks;
    }

    /// Starts to count blocks, also on other nodes, or stops with null. Needs cluster version 7.
    public void countBlocksInto(@Nullable BlockCounter counter) {
        if (this != NONE) {
            blocks = counter;
        }
    }

    public void addBlocks(@Nullable BlockReads more) {
        if (blocks != null && more != null) {
            blocks.add(more);
        }
    }

    // Steps.

    /// Begins a step. The result goes to [#end] or [#endWait], in a `finally` block if the step can throw.
    public long begin(Env env) {
        if (!isTimed) {
            return 0;
        }
        openSpan(env);
        return env.clock().nanos() - accountedNanos;
    }

    public void end(Env env, long mark, Step step) {
        end(env, mark, step, "");
    }

    /// @param detail is converted to text only for a span
    public void end(Env env, long mark, Step step, Object detail) {
        if (isTimed) {
            account(step.phase(), ownNanos(env, mark));
            closeSpan(env, step.spanName(), detail);
        }
    }

    /// Ends a step that was a wait for a lock.
    public void endWait(Env env, long mark, Wait wait) {
        if (isTimed) {
            Wait timed = wait.lasting(ownNanos(env, mark));
            account(Phase.LOCK, timed.nanos());
            addWaits(List.of(timed));
            closeSpan(env, Step.LOCK_WAIT.spanName(), "", timed);
        }
    }

    /// Notes that the current step began with a wait for this node's disk.
    public void addDiskWait(Env env, long nanos) {
        if (isTimed && nanos > 0) {
            account(Phase.DISK, nanos);
            noteDisk(env.node().value(), nanos);
            if (spans != null && innermost != null) {
                spans.add(
                        new Span(
                                spans.nextId(),
                                innermost.id(),
                                env.node().value(),
                                Step.FSYNC.spanName(),
                                "",
                                innermost.startNanos(),
                                nanos,
                                null));
            }
        }
    }

    /// The time since the step began, less that of the steps inside it.
    private long ownNanos(Env env, long mark) {
        return Math.max(0, env.clock().nanos() - accountedNanos - mark);
    }

    private void account(Phase phase, long nanos) {
        phaseNanos[phase.ordinal()] += nanos;
        accountedNanos += nanos;
    }

    private void noteDisk(int node, long nanos) {
        if (nanos > longestDiskNanos) {
            longestDiskNanos = nanos;
            diskNode = node;
        }
    }

    private void addRestarts(long count, String reason) {
        if (count > 0) {
            restarts += count;
            restartReason = reason;
        }
    }

    private void addWaits(List<Wait> more) {
        if (!more.isEmpty()) {
            synchronized (this) {
                waits = Wait.merge(waits, more);
            }
        }
    }

    // Spans.

    /// Starts to record spans, or stops with null. No step may be under way.
    public void recordInto(@Nullable SpanBuffer buffer) {
        spans = buffer;
        innermost = null;
    }

    public boolean recordsSpans() {
        return spans != null;
    }

    /// Begins a span that is no step, so its time counts for the step around it. Does nothing unless spans are recorded.
    public void openSpan(Env env) {
        if (spans != null) {
            innermost = new OpenSpan(spans.nextId(), innermost, env.clock().nanos());
        }
    }

    /// The id of the innermost open span; not positive if there is none, or if it is dropped.
    public int spanId() {
        return innermost == null ? 0 : innermost.id();
    }

    /// Begins the span of a wait that takes several requests, which [#closeWait] ends. Returns null
    /// if no further span is recorded.
    public @Nullable WaitSpan openWait(Env env, Wait wait) {
        SpanBuffer buffer = spans;
        int id = buffer == null ? 0 : buffer.nextId();
        if (buffer == null || id <= 0) {
            return null;
        }
        long nowNanos = env.clock().nanos();
        WaitSpan span = new WaitSpan(buffer, id, spanId(), wait, statementSpanId(), nowNanos);
        innermost = new OpenSpan(id, innermost, nowNanos);
        return span;
    }

    /// Returns the id of the open span just below the root, or else of the root.
    private int statementSpanId() {
        int id = 0;
        for (OpenSpan open = innermost; open != null; open = open.parent()) {
            if (id == 0 || open.parent() != null) {
                id = open.id();
            }
        }
        return id;
    }

    /// Ends the innermost span, which [#openWait] began.
    public void closeWait(Env env, WaitSpan span) {
        if (innermost != null) {
            innermost = innermost.parent();
        }
        span.end(env.node().value());
    }

    public void closeSpan(Env env, String name, Object detail) {
        closeSpan(env, name, detail, null);
    }

    private void closeSpan(Env env, String name, Object detail, @Nullable Wait wait) {
        OpenSpan open = innermost;
        if (spans != null && open != null) {
            innermost = open.parent();
            spans.add(
                    new Span(
                            open.id(),
                            spanId(),
                            env.node().value(),
                            name,
                            detail.toString(),
                            open.startNanos(),
                            env.clock().nanos() - open.startNanos(),
                            wait));
        }
    }

    // Other threads.

    /// A trace for work that begins now on another thread.
    public Trace fork() {
        Trace fork = new Trace(isTimed ? TraceLevel.BREAKDOWN : TraceLevel.ROUND_TRIPS);
        fork.roundTrips = roundTrips;
        fork.accountedNanos = accountedNanos;
        fork.spans = spans;
        fork.blocks = blocks;
        fork.innermost = innermost;
        return fork;
    }

    /// The calling thread, which made this fork, has waited for the fork's work so far. It gains the time by which the fork is
    /// ahead, divided among the phases as the fork's own time is.
    public void join() {
        Trace parent = current();
        parent.addRoundTrips(Math.max(0, roundTrips - parent.roundTrips));
        if (!parent.isTimed) {
            return;
        }
        long aheadNanos = accountedNanos - parent.accountedNanos;
        long ownNanos = untakenNanos();
        if (aheadNanos > 0 && ownNanos > 0) {
            double share = Math.min(1, (double) aheadNanos / ownNanos);
            for (Phase phase : PHASES) {
                parent.account(phase, (long) (share * nanos(phase)));
            }
        }
        long newKeys = keysRead - joinedKeys;
        long newRestarts = restarts - joinedRestarts;
        joinedKeys += newKeys;
        joinedRestarts += newRestarts;
        parent.addKeysRead(newKeys);
        parent.addRestarts(newRestarts, restartReason);
        parent.noteDisk(diskNode, longestDiskNanos);
        parent.noteLocking(lockingTransaction);
        parent.addWaits(takeWaits());
    }

    // Other nodes.

    /// What the handler of a call is to collect.
    public TraceLevel levelOfCalls() {
        if (blocks != null) {
            return TraceLevel.BLOCKS;
        }
        if (!isTimed) {
            return TraceLevel.ROUND_TRIPS;
        }
        return spans == null || spans.isFull() ? TraceLevel.BREAKDOWN : TraceLevel.SPANS;
    }

    /// Takes what a handler has collected; null if that is only its round trips.
    public @Nullable TraceReport report() {
        if (spans == null
                && blocks == null
                && accountedNanos == 0
                && keysRead == 0
                && restarts == 0
                && lockingTransaction == 0) {
            return null;
        }
        return new TraceReport(
                take(),
                takeWaits(),
                takeLockingTransaction(),
                spans == null ? List.of() : spans.spans(),
                spans == null ? 0 : spans.dropped(),
                blocks == null ? null : blocks.take());
    }

    /// Adds what the handler of a call has collected, when its reply arrives.
    public void addReply(Env env, long handlerRoundTrips, @Nullable TraceReport report) {
        addRoundTrips(handlerRoundTrips);
        addBlocks(report == null ? null : report.blocks());
        if (report == null || !isTimed) {
            return;
        }
        Breakdown remote = report.breakdown();
        for (Phase phase : PHASES) {
            account(phase, remote.nanos(phase));
        }
        addKeysRead(remote.keysRead());
        addRestarts(remote.restarts(), remote.restartReason());
        noteDisk(remote.diskNode(), remote.diskNanos());
        noteLocking(report.lockingTransaction());
        addWaits(report.waits());
        if (spans != null && innermost != null) {
            spans.addRemote(report, innermost.id(), innermost.startNanos(), env.clock().nanos());
        }
    }

    // Results.

    /// All so far. The difference of two readings is what the thread waited for in between.
    public long roundTrips() {
        return roundTrips;
    }

    public long keysRead() {
        return keysRead;
    }

    /// The time of all steps since the last [#take] or [#clear].
    public long untakenNanos() {
        long sum = 0;
        for (long nanos : phaseNanos) {
            sum += nanos;
        }
        return sum;
    }

    private long nanos(Phase phase) {
        return phaseNanos[phase.ordinal()];
    }

    /// Returns the figures, and clears them.
    public Breakdown take() {
        Breakdown taken =
                new Breakdown(
                        nanos(Phase.PLAN),
                        nanos(Phase.TIMESTAMP),
                        nanos(Phase.LOCK),
                        nanos(Phase.READ),
                        nanos(Phase.COMMIT),
                        nanos(Phase.REPLICATION),
                        nanos(Phase.DISK),
                        diskNode,
                        keysRead,
                        roundTrips - takenRoundTrips,
                        restarts,
                        restartReason);
        clear();
        return taken;
    }

    /// Discards the figures that [#take] would return.
    public void clear() {
        Arrays.fill(phaseNanos, 0);
        takenRoundTrips = roundTrips;
        keysRead = 0;
        restarts = 0;
        restartReason = "";
        diskNode = 0;
        longestDiskNanos = 0;
    }

    /// Removes and returns the longest waits, in descending order.
    public List<Wait> takeWaits() {
        if (waits.isEmpty()) {
            return List.of();
        }
        synchronized (this) {
            List<Wait> taken = waits;
            waits = List.of();
            return taken;
        }
    }

    /// The last argument of [#noteLocking]; 0 if there is none. Another thread may get an earlier one.
    public long lockingTransaction() {
        return lockingTransaction;
    }

    public long takeLockingTransaction() {
        long taken = lockingTransaction;
        lockingTransaction = 0;
        return taken;
    }
}

package io.quorate.sql.monitor;

import io.quorate.common.env.Env;
import io.quorate.common.env.Promise;
import io.quorate.common.env.Trace;
import io.quorate.common.error.QuorateException;
import io.quorate.common.memory.MemoryAccount;
import io.quorate.common.memory.MemoryAccount.Reservation;
import io.quorate.common.trace.Span;
import io.quorate.common.trace.TraceLevel;
import io.quorate.sql.internal.trace.Origin;
import io.quorate.sql.internal.trace.SlowStatement.Stage;
import io.quorate.sql.internal.trace.TraceParent;
import io.quorate.sql.internal.trace.TransactionTrace;
import io.quorate.sql.monitor.StatementRun.Cost;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Divides the [Trace] of a client's session into statements and transactions, and hands them to the [StatementMonitor]. For the
/// session's thread unless a method says otherwise.
public final class SessionRecorder {
    private final Env env;
    private final StatementMonitor monitor;
    private final Subject session;
    private final Reservation openTraceMemory;
    private final Reservation lastTraceMemory;
    private final Trace trace = new Trace(TraceLevel.BREAKDOWN);

    // The transaction.
    private volatile TransactionNote note = new TransactionNote();
    private @Nullable OpenTrace openTrace;

    /// Who may read its statements: their role, or the session's user if they had several. Null before the first.
    private @Nullable Origin owner;

    private boolean hasEnded;
    private boolean readsLastTrace;

    // The request.
    private String preparedSql = "";
    private @Nullable StatementRun lastRun;

    /// The portals that run. FETCH can run one inside its own.
    private int executions;

    private boolean isFailureRecorded;

    /// The latest reading of the clock, which also serves as the end of a transaction.
    private long lastNanos;

    private @Nullable Promise<TransactionTrace> lastTrace;

    /// What the recorder needs of its session.
    public interface Subject {
        int processId();

        /// The oid of the role that logged in.
        long loginRole();

        /// With the current role. Never throws.
        Origin origin();

        /// The setting `tracing`.
        boolean isTracing();
    }

    SessionRecorder(Env env, StatementMonitor monitor, Subject session, MemoryAccount memory) {
        openTraceMemory = memory.open("a trace");
        lastTraceMemory = memory.open("the last trace");
        this.env = env;
        this.monitor = monitor;
        this.session = session;
    }

    public Trace trace() {
        return trace;
    }

    // Statements.

    /// The client has a statement parsed, planned or bound.
    public void prepares(String sql) {
        if (executions == 0) {
            preparedSql = sql;
            isFailureRecorded = false;
            openSpan(sql);
        }
    }

    /// A portal begins to run, or goes on after it was suspended.
    public void beginExecution(
            Origin origin, String sql, boolean controlsTransaction, long nowNanos) {
        if (++executions > 1) {
            return;
        }
        openSpan(sql);
        note.beginStatement(addOwner(origin), controlsTransaction ? null : sql, nowNanos);
    }

    /// The portal has completed, failed or been suspended.
    ///
    /// @param key null for a statement that only controls the transaction
    public void endExecution(
            @Nullable StatementKey key,
            String sql,
            boolean writes,
            @Nullable String sqlState,
            long nowNanos) {
        boolean isOutermost = executions == 1;
        executions = Math.max(0, executions - 1);
        if (!isOutermost) {
            return;
        }
        isFailureRecorded = sqlState != null;
        preparedSql = "";
        lastNanos = nowNanos;
        note.endStatement(key, writes, trace.takeLockingTransaction());
        if (openTrace != null) {
            openTrace.closeStatement(sql, key == null, sqlState);
        }
    }

    /// Also for a suspended portal that another statement closes.
    public void record(StatementRun run, Origin origin) {
        lastRun = run;
        monitor.count(run);
        monitor.examine(run, Stage.EXECUTE, origin, traceId());
    }

    /// The client is sent an error. One that no portal or commit has reported comes from preparing a statement.
    public void recordFailure(QuorateException error) {
        if (isFailureRecorded) {
            return;
        }
        String sql = NormalizedStatement.safePartOf(preparedSql, error);
        recordPreparation(sql, error.sqlState());
        if (openTrace != null) {
            addOwner(session.origin());
            openTrace.closeStatement(sql, false, error.sqlState());
        }
    }

    private void recordPreparation(String sql, @Nullable String sqlState) {
        Origin origin = session.origin();
        StatementKey key =
                new StatementKey(
                        origin.role(),
                        origin.databaseOid(),
                        new NormalizedStatement(sql).queryId());
        monitor.examine(
                new StatementRun(key, sql, null, -1, 0, sqlState, takeCost(0)),
                Stage.PREPARE,
                origin,
                traceId());
    }

    private Cost takeCost(long nanos) {
        return new Cost(0, nanos, 0, trace.take(), trace.takeWaits());
    }

    // Requests and transactions.

    /// The client has sent a Sync.
    public void endMessages() {
        if (!preparedSql.isEmpty() && monitor.isSlow(trace.untakenNanos())) {
            recordPreparation(preparedSql, null);
        }
        if (openTrace != null) {
            openTrace.closePreparation();
        }
    }

    /// Records the commit of an implicit transaction that has written or that failed, under its last statement.
    public void recordCommit(long nanos, @Nullable String sqlState) {
        lastNanos = env.clock().nanos();
        note.endStatement(null, false, trace.takeLockingTransaction());
        if (openTrace != null && sqlState != null) {
            openTrace.noteFailure(sqlState);
        }
        if (lastRun != null && owner != null) {
            isFailureRecorded = sqlState != null;
            StatementRun commit =
                    new StatementRun(
                            lastRun.key(), lastRun.sql(), null, -1, 0, sqlState, takeCost(nanos));
            monitor.examine(commit, Stage.COMMIT, owner, traceId());
        }
    }

    /// The transaction has committed or rolled back. Its records are closed after the statement that did so.
    public void noteTransactionEnd() {
        hasEnded = true;
    }

    /// Before the client gets its answer.
    ///
    /// @param hasFailed whether that is an error, which [#recordFailure] has had
    public void endRequest(boolean hasFailed) {
        isFailureRecorded &= !hasFailed;
        executions = 0;
        preparedSql = "";
        lastRun = null;
        trace.clear();
        trace.takeWaits();
        endTransactionIfOver();
    }

    public void close() {
        lastNanos = env.clock().nanos();
        hasEnded = true;
        endTransactionIfOver();
        monitor.transactions().close(session.processId(), this);
    }

    private void endTransactionIfOver() {
        if (!hasEnded) {
            return;
        }
        hasEnded = false;
        if (note.end(lastNanos)) {
            monitor.transactions().add(note, lastNanos);
            note = new TransactionNote();
        }
        if (openTrace != null) {
            endTrace(openTrace);
        }
        owner = null;
        readsLastTrace = false;
    }

    private Origin addOwner(Origin origin) {
        owner =
                owner == null || owner.role() == origin.role()
                        ? origin
                        : origin.withRole(session.loginRole());
        return owner;
    }

    // Spans.

    private void openSpan(String sql) {
        endTransactionIfOver();
        boolean isTracing = session.isTracing();
        TraceParent parent = isTracing || monitor.exportsTraces() ? TraceParent.of(sql) : null;
        if (openTrace == null && (isTracing || (parent != null && parent.isSampled()))) {
            openTrace = new OpenTrace(env, trace, openTraceMemory);
        }
        if (openTrace != null) {
            openTrace.openStatement(parent, parent == null ? null : TraceParent.stateOf(sql));
        }
    }

    /// A statement that only reads the last trace, or switches tracing off, must not replace that trace.
    private void endTrace(OpenTrace ended) {
        openTrace = null;
        ended.closePreparation();
        List<Span> spans = ended.end();
        boolean isAboutTracing =
                readsLastTrace
                        || (ended.statements() == 1
                                && !session.isTracing()
                                && !ended.hasTraceParent());
        if (owner != null && !isAboutTracing) {
            lastTrace = monitor.publish(ended, spans, owner);
            lastTraceMemory.force(ended.bytes());
        }
    }

    private @Nullable String traceId() {
        return openTrace == null ? null : openTrace.id();
    }

    /// Null if the session has finished no trace.
    @Nullable TransactionTrace readLastTrace() {
        readsLastTrace = true;
        return lastTrace == null ? null : lastTrace.peek();
    }

    // For any thread.

    TransactionNote note() {
        return note;
    }

    /// That of the running statement, which its note does not have yet.
    long lockingTransaction() {
        return trace.lockingTransaction();
    }
}

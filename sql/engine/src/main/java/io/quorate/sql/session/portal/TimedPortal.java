package io.quorate.sql.session.portal;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.PiecedBytes;
import io.quorate.common.env.Clock;
import io.quorate.common.env.Trace;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.InternalErrors;
import io.quorate.sql.api.CopyInSink;
import io.quorate.sql.api.CopyOutSource;
import io.quorate.sql.api.ResultColumn;
import io.quorate.sql.exec.CompiledPlan;
import io.quorate.sql.internal.trace.Origin;
import io.quorate.sql.monitor.SessionRecorder;
import io.quorate.sql.monitor.StatementKey;
import io.quorate.sql.monitor.StatementRun;
import io.quorate.sql.parse.ast.TransactionStatement;
import io.quorate.sql.session.overload.SessionClaim;
import io.quorate.sql.session.prepared.StatementHandle;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Measures a client's statement and reports it once, when it completes, fails or is closed half read. The time in
/// which the client neither fetches rows nor sends COPY data does not count.
public final class TimedPortal implements QueryPortal {
    private final SettlingPortal source;
    private final StatementHandle handle;
    private final Origin origin;
    private final StatementKey key;
    private final boolean controlsTransaction;
    private final Clock clock;
    private final SessionRecorder recorder;
    private final SessionClaim claim;

    // The current execution. That of a COPY has many steps.
    private boolean isExecuting;
    private long preparationNanos;
    private long nanos;
    private long roundTrips;
    private long endedNanos;

    /// Of the executions that have ended; null before the first has.
    private StatementRun.@Nullable Cost cost;

    private long rowsFetched;
    private boolean isReported;

    /// Also set during an execution, by a statement that ends its transaction.
    private boolean isClosed;

    public TimedPortal(
            SettlingPortal source,
            StatementHandle handle,
            Origin origin,
            Clock clock,
            SessionRecorder recorder,
            SessionClaim claim) {
        this.claim = claim;
        this.source = source;
        this.handle = handle;
        this.origin = origin;
        this.clock = clock;
        this.recorder = recorder;
        key = new StatementKey(origin.role(), origin.databaseOid(), handle.queryId());
        controlsTransaction =
                !handle.hasPlan() && handle.statement() instanceof TransactionStatement;
    }

    @Override
    public Outcome execute(int rowsMax, RowSink sink) {
        Outcome outcome = timed(() -> source.execute(rowsMax, sink));
        switch (outcome) {
            case Outcome.Complete(String tag) -> report(rowsOf(tag), null);
            case Outcome.Suspended _ -> {
                endExecution(null);
                rowsFetched += rowsMax;
                if (isClosed) {
                    report(rowsFetched, null);
                }
            }
            case Outcome.Empty _ -> endExecution(null);
            case Outcome.CopyIn(CopyInSink in) -> {
                return new Outcome.CopyIn(new TimedSink(in));
            }
            case Outcome.CopyOut(CopyOutSource out) -> {
                return new Outcome.CopyOut(new TimedSource(out));
            }
        }
        return outcome;
    }

    @Override
    public void declare() {
        source.declare();
    }

    @Override
    public boolean isStable() {
        return source.isStable();
    }

    @Override
    public List<ResultColumn> columns() {
        return source.columns();
    }

    @Override
    public boolean returnsRows() {
        return source.returnsRows();
    }

    @Override
    public boolean readsFromClient() {
        return source.readsFromClient();
    }

    @Override
    public void close() {
        isClosed = true;
        source.close();
        if (rowsFetched > 0) {
            report(rowsFetched, null);
        }
    }

    private <T extends @Nullable Object> T timed(Supplier<T> step) {
        long beganNanos = clock.nanos();
        Trace trace = recorder.trace();
        if (!isExecuting) {
            isExecuting = true;
            preparationNanos = trace.untakenNanos();
            recorder.beginExecution(origin, handle.text(), controlsTransaction, beganNanos);
            claim.expect(cost == null && !controlsTransaction ? key : null, handle.lastPlan());
        }
        long roundTripsBefore = trace.roundTrips();
        String sqlState = null;
        try {
            return step.get();
        } catch (RuntimeException | Error failure) {
            sqlState = InternalErrors.sqlStateOf(failure);
            throw failure;
        } finally {
            endedNanos = clock.nanos();
            nanos += endedNanos - beganNanos;
            roundTrips += trace.roundTrips() - roundTripsBefore;
            if (sqlState != null) {
                report(0, sqlState);
            }
        }
    }

    /// Takes its figures from the session's trace, which other portals may use next.
    private void endExecution(@Nullable String sqlState) {
        if (!isExecuting) {
            return;
        }
        isExecuting = false;
        claim.endStatement(sqlState == null);
        Trace trace = recorder.trace();
        StatementRun.Cost last =
                new StatementRun.Cost(
                        preparationNanos, nanos, roundTrips, trace.take(), trace.takeWaits());
        cost = cost == null ? last : cost.plus(last);
        nanos = 0;
        roundTrips = 0;
        recorder.endExecution(
                controlsTransaction ? null : key,
                handle.text(),
                handle.writes(),
                sqlState,
                endedNanos);
    }

    private void report(long rows, @Nullable String sqlState) {
        endExecution(sqlState);
        if (!isReported && cost != null) {
            isReported = true;
            CompiledPlan plan =
                    source.source() instanceof RowPortal ran ? ran.statement().lastPlan() : null;
            recorder.record(
                    new StatementRun(
                            key,
                            handle.text(),
                            plan == null ? null : plan.physical(),
                            handle.takePlanningNanos(),
                            rows,
                            sqlState,
                            cost),
                    origin);
        }
    }

    /// The number that ends a command tag, or 0.
    private static long rowsOf(String tag) {
        long rows = 0;
        long unit = 1;
        for (int at = tag.length() - 1; at >= 0 && Character.isDigit(tag.charAt(at)); at--) {
            rows += unit * (tag.charAt(at) - '0');
            unit *= 10;
        }
        return rows;
    }

    private final class TimedSink implements CopyInSink {
        private final CopyInSink sink;

        TimedSink(CopyInSink sink) {
            this.sink = sink;
        }

        @Override
        public int columnCount() {
            return sink.columnCount();
        }

        @Override
        public boolean binary() {
            return sink.binary();
        }

        @Override
        public void data(ByteSlice piece) {
            timed(() -> {
                sink.data(piece);
                return piece;
            });
        }

        @Override
        public String finish() {
            String tag = timed(sink::finish);
            report(rowsOf(tag), null);
            return tag;
        }

        @Override
        public void abort(String reason) {
            report(0, ErrorCode.QUERY_CANCELED.sqlState());
            sink.abort(reason);
        }
    }

    private final class TimedSource implements CopyOutSource {
        private final CopyOutSource rows;

        TimedSource(CopyOutSource rows) {
            this.rows = rows;
        }

        @Override
        public int columnCount() {
            return rows.columnCount();
        }

        @Override
        public boolean binary() {
            return rows.binary();
        }

        @Override
        public boolean nextWhile(Predicate<PiecedBytes> sink) {
            return timed(() -> rows.nextWhile(sink));
        }

        @Override
        public String tag() {
            String tag = rows.tag();
            report(rowsOf(tag), null);
            return tag;
        }
    }
}

package io.quorate.sql.system.trace;

import static io.quorate.sql.system.trace.Columns.millis;
import static io.quorate.sql.system.trace.Columns.unlessZero;

import io.quorate.sql.access.Principal;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.catalog.SystemView.SystemColumn;
import io.quorate.sql.internal.trace.LockWait;
import io.quorate.sql.internal.trace.TransactionTrace;
import io.quorate.sql.internal.trace.TransactionTrace.Entry;
import io.quorate.sql.monitor.StatementMonitor;
import io.quorate.sql.monitor.StatementRecords;
import io.quorate.sql.system.view.Oids;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.datetime.DateTimes;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// `traces` and `trace_spans` in `quorate_internal` for the whole cluster, and `last_trace` for the reader's session.
public final class TraceViews {
    private static final int INDENTS_MAX = 30;

    private static final List<SystemColumn> TRACE_COLUMNS =
            new Columns()
                    .add(SqlType.TEXT, "trace_id")
                    .add(SqlType.TIMESTAMPTZ, "started_at")
                    .add(SqlType.INT4, "node", "pid")
                    .add(SqlType.TEXT, "user_name", "database_name", "query")
                    .add(SqlType.FLOAT8, "duration_ms")
                    .add(SqlType.INT4, "spans", "dropped_spans")
                    .add(SqlType.TEXT, "traceparent")
                    .list();

    private static final List<SystemColumn> SPAN_COLUMNS =
            new Columns()
                    .add(SqlType.TEXT, "trace_id")
                    .add(SqlType.INT4, "span_id", "parent_id", "depth", "node")
                    .add(SqlType.TEXT, "name", "detail")
                    .add(SqlType.FLOAT8, "start_ms", "duration_ms")
                    .list();

    private static final List<SystemColumn> LAST_COLUMNS =
            new Columns()
                    .add(SqlType.FLOAT8, "start_ms", "duration_ms")
                    .add(SqlType.INT4, "node")
                    .add(SqlType.TEXT, "span", "detail")
                    .list();

    private TraceViews() {}

    public static SystemView traces(StatementRecords records) {
        return new SystemView(
                13_973,
                Oids.INTERNAL_SCHEMA,
                "traces",
                TRACE_COLUMNS,
                (context, scan) ->
                        visible(records, Principal.of(context))
                                .forEach(trace -> scan.add(traceRow(trace))));
    }

    public static SystemView spans(StatementRecords records) {
        return new SystemView(
                13_974,
                Oids.INTERNAL_SCHEMA,
                "trace_spans",
                SPAN_COLUMNS,
                (context, scan) -> {
                    Principal reader = Principal.of(context);
                    for (TransactionTrace trace : visible(records, reader)) {
                        if (scan.admits(0, trace.id())) {
                            trace.spans().forEach(span -> scan.add(spanRow(trace, span, reader)));
                        }
                    }
                });
    }

    public static SystemView last(StatementMonitor monitor) {
        return new SystemView(
                13_975,
                Oids.INTERNAL_SCHEMA,
                "last_trace",
                LAST_COLUMNS,
                (context, scan) -> {
                    Principal reader = Principal.of(context);
                    TransactionTrace trace = monitor.lastTraceOf(context.processId());
                    if (trace != null && Visibility.sees(reader, trace.origin().role())) {
                        trace.spans().forEach(span -> scan.add(indentedRow(trace, span, reader)));
                    }
                });
    }

    private static List<TransactionTrace> visible(StatementRecords records, Principal reader) {
        return records.traces().stream()
                .filter(each -> Visibility.sees(reader, each.origin().role()))
                .toList();
    }

    private static @Nullable Object[] traceRow(TransactionTrace trace) {
        Entry root = trace.root();
        return new @Nullable Object[] {
            trace.id(),
            DateTimes.fromWallMillis(trace.startMillis()),
            (long) root.node(),
            (long) trace.origin().processId(),
            trace.origin().user(),
            trace.origin().database(),
            trace.query(),
            millis(root.nanos()),
            (long) trace.spans().size(),
            (long) trace.droppedSpans(),
            root.traceParent() == null ? null : root.traceParent().toString()
        };
    }

    private static @Nullable Object[] spanRow(
            TransactionTrace trace, Entry span, Principal reader) {
        return new @Nullable Object[] {
            trace.id(),
            (long) span.id(),
            unlessZero(span.parent()),
            (long) span.depth(),
            (long) span.node(),
            span.name(),
            detailOf(trace, span, reader),
            millis(span.startNanos()),
            millis(span.nanos())
        };
    }

    private static @Nullable Object[] indentedRow(
            TransactionTrace trace, Entry span, Principal reader) {
        return new @Nullable Object[] {
            millis(span.startNanos()),
            millis(span.nanos()),
            (long) span.node(),
            "  ".repeat(Math.min(span.depth(), INDENTS_MAX)) + span.name(),
            detailOf(trace, span, reader).replaceAll("\\s+", " ")
        };
    }

    private static String detailOf(TransactionTrace trace, Entry span, Principal reader) {
        LockWait wait = span.lock();
        if (wait != null) {
            return describe(wait, reader);
        }
        String detail =
                span.parent() == 0 && trace.droppedSpans() > 0
                        ? trace.droppedSpans() + " later spans were dropped"
                        : span.detail();
        return span.sqlState() == null
                ? detail
                : (detail + " (failed with " + span.sqlState() + ")").strip();
    }

    private static String describe(LockWait wait, Principal reader) {
        String key = Objects.requireNonNullElse(Visibility.keyOf(wait, reader), wait.relation());
        String lock =
                wait.relationOid() == 0 && !key.isEmpty()
                        ? key
                        : (wait.kind().label() + " " + key).strip();
        LockWait.Holder holder = wait.holder();
        return lock
                + (wait.holderProcessId() == 0 ? "" : ", held by pid " + wait.holderProcessId())
                + (holder == null ? "" : ": " + Visibility.statementsOf(holder, reader));
    }
}

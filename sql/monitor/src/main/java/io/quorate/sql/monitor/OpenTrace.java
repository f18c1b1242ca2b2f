package io.quorate.sql.monitor;

import io.quorate.common.env.Env;
import io.quorate.common.env.Trace;
import io.quorate.common.memory.MemoryAccount.Reservation;
import io.quorate.common.trace.Span;
import io.quorate.common.trace.SpanBuffer;
import io.quorate.common.trace.Wait;
import io.quorate.sql.internal.trace.LockWait;
import io.quorate.sql.internal.trace.Origin;
import io.quorate.sql.internal.trace.TraceParent;
import io.quorate.sql.internal.trace.TransactionTrace;
import io.quorate.sql.internal.trace.TransactionTrace.Entry;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The trace of a transaction while it is recorded. For the session's thread until [#end].
final class OpenTrace {
    /// The most callers of one transaction whose `tracestate` is kept.
    private static final int STATES_MAX = 1_024;

    private static final int STATEMENT_CHARS_MAX = 500;

    /// The spans that a trace may have while the node has no memory for traces.
    private static final int SPANS_MIN = 50;

    private final Env env;
    private final Reservation memory;
    private final Trace trace;
    private final String id;
    private final long startMillis;
    private final SpanBuffer buffer = new SpanBuffer();
    private final int rootId;

    // By the ids of spans.
    private final Map<Integer, TraceParent> traceParents = new HashMap<>();
    private final Map<TraceParent, String> traceStates = new HashMap<>();
    private final Map<Integer, String> sqlStates = new HashMap<>();

    private boolean isInStatement;
    private int statements;
    private String query = "";
    private long stateBytes;

    /// @param memory counts the trace until [#end]
    OpenTrace(Env env, Trace trace, Reservation memory) {
        this.memory = memory;
        this.env = env;
        this.trace = trace;
        id =
                HexFormat.of().toHexDigits(env.random().nextLong())
                        + HexFormat.of().toHexDigits(env.random().nextLong() | 1);
        startMillis = env.clock().wallMillis();
        trace.recordInto(buffer);
        trace.openSpan(env);
        rootId = trace.spanId();
    }

    String id() {
        return id;
    }

    /// How many have run or failed.
    int statements() {
        return statements;
    }

    /// About the memory that the trace takes.
    long bytes() {
        return buffer.bytes() + stateBytes;
    }

    boolean hasTraceParent() {
        return !traceParents.isEmpty();
    }

    /// Looked up by key only.
    Map<TraceParent, String> traceStates() {
        return traceStates;
    }

    /// Begins the span of a statement, unless an earlier message of the statement has.
    ///
    /// @param state the `tracestate` beside `parent`
    void openStatement(@Nullable TraceParent parent, @Nullable String state) {
        if (!isInStatement) {
            isInStatement = true;
            // Other threads add spans, so their room is reserved ahead.
            boolean hasRoom = memory.tryResize(bytes() + buffer.growthBytesMax());
            buffer.limit(hasRoom ? SpanBuffer.SPANS_MAX : SPANS_MIN);
            trace.openSpan(env);
        }
        if (parent != null) {
            traceParents.putIfAbsent(rootId, parent);
            traceParents.put(trace.spanId(), parent);
            if (state != null
                    && traceStates.size() < STATES_MAX
                    && trace.spanId() > 0
                    && traceStates.put(parent, state) == null) {
                stateBytes += 2L * state.length();
            }
        }
    }

    void closeStatement(String sql, boolean controlsTransaction, @Nullable String sqlState) {
        openStatement(null, null);
        statements++;
        String text =
                trace.spanId() > 0
                        ? NormalizedStatement.limit(
                                new NormalizedStatement(sql).text(), STATEMENT_CHARS_MAX)
                        : "";
        if (query.isEmpty() && !controlsTransaction) {
            query = text;
        }
        if (sqlState != null) {
            noteFailure(sqlState);
        }
        isInStatement = false;
        trace.closeSpan(env, "statement", text);
        memory.force(bytes());
    }

    /// Marks the statement as failed, or between statements the transaction.
    void noteFailure(String sqlState) {
        sqlStates.put(trace.spanId(), sqlState);
    }

    /// Ends the span of a statement that was only prepared, if there is one.
    void closePreparation() {
        if (isInStatement) {
            isInStatement = false;
            trace.closeSpan(env, "prepare", "");
            memory.force(bytes());
        }
    }

    /// Stops recording, and returns the spans. The root is first.
    List<Span> end() {
        // A stack overflow can leave spans open.
        while (trace.spanId() != rootId && trace.spanId() != 0) {
            trace.closeSpan(env, "unfinished", "");
        }
        trace.closeSpan(env, "transaction", "");
        trace.recordInto(null);
        memory.release();
        return buffer.spans();
    }

    /// Arranges the spans as a tree. Those under a span that had not ended are left out: nothing waited for them.
    TransactionTrace assemble(List<Span> spans, Origin owner, Function<Wait, LockWait> describe) {
        record Visit(Span span, int parent, int depth) {}
        Map<Integer, List<Span>> children =
                spans.stream().collect(Collectors.groupingBy(Span::parent));
        Span root = spans.getFirst();
        List<Entry> entries = new ArrayList<>();
        Deque<Visit> open = new ArrayDeque<>(List.of(new Visit(root, 0, 0)));
        while (!open.isEmpty()) {
            Visit visit = open.pop();
            Span span = visit.span();
            Wait wait = span.lockWait();
            entries.add(
                    new Entry(
                            entries.size() + 1,
                            visit.parent(),
                            visit.depth(),
                            span.node(),
                            span.name(),
                            span.detail(),
                            Math.max(0, span.startNanos() - root.startNanos()),
                            span.nanos(),
                            wait == null ? null : describe.apply(wait),
                            traceParents.get(span.id()),
                            sqlStates.get(span.id())));
            for (Span child : children.getOrDefault(span.id(), List.of()).reversed()) {
                open.push(new Visit(child, entries.size(), visit.depth() + 1));
            }
        }
        return new TransactionTrace(id, startMillis, owner, query, entries, buffer.dropped());
    }
}

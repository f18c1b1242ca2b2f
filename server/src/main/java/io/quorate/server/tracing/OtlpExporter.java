package io.quorate.server.tracing;

import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.TraceFlags;
import io.opentelemetry.api.trace.TraceState;
import io.opentelemetry.api.trace.TraceStateBuilder;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Context;
import io.opentelemetry.exporter.otlp.http.trace.OtlpHttpSpanExporter;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.trace.IdGenerator;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.export.BatchSpanProcessor;
import io.opentelemetry.sdk.trace.samplers.Sampler;
import io.quorate.common.internal.LogText;
import io.quorate.sql.internal.trace.LockWait;
import io.quorate.sql.internal.trace.TraceParent;
import io.quorate.sql.internal.trace.TransactionTrace;
import io.quorate.sql.internal.trace.TransactionTrace.Entry;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends finished traces to a collector, by OTLP over HTTP. A session never waits for the collector: spans that do not fit into the
/// queue are dropped. Keys are left out, since they hold users' values. For any thread.
public final class OtlpExporter implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(OtlpExporter.class);
    private static final int QUEUED_SPANS_MAX = 16_384;
    private static final Duration BATCH_DELAY = Duration.ofSeconds(1);
    private static final long CLOSE_SECONDS = 5;

    /// The library asks for the id of a new trace without saying which it is.
    private static final ScopedValue<String> TRACE_ID = ScopedValue.newInstance();

    private final java.util.logging.Logger libraryLog =
            java.util.logging.Logger.getLogger("io.opentelemetry");
    private final Handler logBridge = new LogBridge();
    private final SdkTracerProvider provider;
    private final Tracer tracer;

    /// @param endpoint one without a path gets the standard one
    public OtlpExporter(URI endpoint) {
        libraryLog.setUseParentHandlers(false);
        libraryLog.addHandler(logBridge);
        URI target = endpoint.getPath().length() > 1 ? endpoint : endpoint.resolve("/v1/traces");
        OtlpHttpSpanExporter http =
                OtlpHttpSpanExporter.builder().setEndpoint(target.toString()).build();
        provider =
                SdkTracerProvider.builder()
                        .addResource(
                                Resource.builder()
                                        .put("service.name", "quorate")
                                        .put("service.instance.id", UUID.randomUUID().toString())
                                        .build())
                        .setSampler(Sampler.alwaysOn())
                        .setIdGenerator(new Ids())
                        .addSpanProcessor(
                                BatchSpanProcessor.builder(http)
                                        .setMaxQueueSize(QUEUED_SPANS_MAX)
                                        .setScheduleDelay(BATCH_DELAY)
                                        .build())
                        .build();
        tracer = provider.get("io.quorate");
    }

    public void export(TransactionTrace trace, Map<TraceParent, String> states) {
        ScopedValue.where(TRACE_ID, trace.id()).run(() -> enqueue(trace, states));
    }

    /// Sends the queued spans, unless that takes long.
    @Override
    public void close() {
        provider.shutdown().join(CLOSE_SECONDS, TimeUnit.SECONDS);
        libraryLog.removeHandler(logBridge);
    }

    private void enqueue(TransactionTrace trace, Map<TraceParent, String> states) {
        Instant origin = Instant.ofEpochMilli(trace.startMillis());
        List<Span> spans = new ArrayList<>();
        for (Entry entry : trace.spans()) {
            TraceParent caller = entry.traceParent();
            // A statement with another caller than its transaction belongs to that caller.
            boolean isTop =
                    entry.parent() == 0
                            || (caller != null && !caller.equals(trace.root().traceParent()));
            Instant start = origin.plusNanos(entry.startNanos());
            Span span =
                    tracer.spanBuilder(entry.name())
                            .setParent(
                                    Context.root()
                                            .with(
                                                    isTop
                                                            ? spanOf(caller, states)
                                                            : spans.get(entry.parent() - 1)))
                            .setSpanKind(isTop ? SpanKind.SERVER : SpanKind.INTERNAL)
                            .setStartTimestamp(start)
                            .startSpan();
            if (isTop) {
                describeSession(trace, span);
            }
            describe(entry, span);
            span.end(start.plusNanos(entry.nanos()));
            spans.add(span);
        }
    }

    private static Span spanOf(@Nullable TraceParent caller, Map<TraceParent, String> states) {
        return caller == null
                ? Span.getInvalid()
                : Span.wrap(
                        SpanContext.createFromRemoteParent(
                                caller.traceId(),
                                caller.spanId(),
                                TraceFlags.getSampled(),
                                stateOf(states.getOrDefault(caller, ""))));
    }

    /// The builder puts each member first, and leaves out those that are invalid.
    private static TraceState stateOf(String text) {
        TraceStateBuilder state = TraceState.builder();
        for (String member : List.of(text.split(",", -1)).reversed()) {
            String[] parts = member.strip().split("=", 2);
            if (parts.length == 2) {
                state.put(parts[0], parts[1]);
            }
        }
        return state.build();
    }

    private static void describeSession(TransactionTrace trace, Span span) {
        span.setAttribute("db.system.name", "quorate");
        span.setAttribute("db.namespace", trace.origin().database());
        span.setAttribute("user.name", trace.origin().user());
        span.setAttribute("quorate.pid", trace.origin().processId());
        span.setAttribute("quorate.trace_id", trace.id());
        span.setAttribute("quorate.dropped_spans", trace.droppedSpans());
    }

    private static void describe(Entry entry, Span span) {
        span.setAttribute("quorate.node", entry.node());
        if (!entry.detail().isEmpty()) {
            span.setAttribute(
                    entry.name().equals("statement") ? "db.query.text" : "quorate.detail",
                    entry.detail());
        }
        String sqlState = entry.sqlState();
        if (sqlState != null) {
            span.setAttribute("db.response.status_code", sqlState);
            span.setAttribute("error.type", sqlState);
            span.setStatus(StatusCode.ERROR);
        }
        LockWait lock = entry.lock();
        if (lock != null) {
            span.setAttribute("quorate.lock.kind", lock.kind().label());
            span.setAttribute("db.collection.name", lock.relation());
            span.setAttribute("quorate.lock.holder_pid", lock.holderProcessId());
            if (lock.holder() != null) {
                span.setAttribute("quorate.lock.holder_query", lock.holder().statements());
            }
        }
    }

    /// Gives a trace without a caller the id that it has in the views.
    private static final class Ids implements IdGenerator {
        @Override
        public String generateSpanId() {
            return IdGenerator.random().generateSpanId();
        }

        @Override
        public String generateTraceId() {
            return TRACE_ID.get();
        }
    }

    /// Writes the library's complaints, which it throttles itself, to the node's log.
    private static final class LogBridge extends Handler {
        @Override
        public void publish(LogRecord event) {
            String cause = event.getThrown() == null ? "" : " " + event.getThrown();
            log.warn("trace export why={}", new LogText(event.getMessage() + cause));
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    }
}

package io.quorate.sql.monitor;

import io.quorate.common.broadcast.Broadcast;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.common.memory.MemoryAccount;
import io.quorate.common.metrics.Latency;
import io.quorate.common.trace.Span;
import io.quorate.common.trace.Wait;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.internal.trace.LockWait;
import io.quorate.sql.internal.trace.Origin;
import io.quorate.sql.internal.trace.SlowStatement;
import io.quorate.sql.internal.trace.TransactionTrace;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Counts this node's statements, records and logs the slow and failed ones, and adds up the statistics of all nodes. For any thread.
public final class StatementMonitor {
    public static final String LATENCY = "quorate_sql_statement_seconds";
    public static final String ERRORS = "quorate_sql_statement_errors_total";

    private static final Logger log = LoggerFactory.getLogger(StatementMonitor.class);
    private static final long CALL_NANOS = 1_000_000_000L;

    private final Env env;
    private final Supplier<List<NodeId>> nodes;
    private final StatementTable table;
    private final Latency latency;
    private final LongAdder errors;
    private final MonitorSettings settings;
    private final RecentTransactions transactions;
    private final WaitResolver resolver;
    private final StatementRecords records;
    private final StatementLog statementLog;
    private final AtomicLong lastRecordNumber = new AtomicLong();
    private final List<Consumer<SlowStatement>> listeners = new CopyOnWriteArrayList<>();
    private final List<Consumer<Wait>> waitListeners = new CopyOnWriteArrayList<>();
    private volatile TransactionTrace.@Nullable Exporter exporter;

    /// @param nodes all of the cluster
    /// @param catalog gives null until the node has read one
    public StatementMonitor(
            Env env,
            Supplier<List<NodeId>> nodes,
            MonitorSettings settings,
            Supplier<@Nullable Catalog> catalog) {
        this.settings = settings;
        this.env = env;
        this.nodes = nodes;
        latency = env.metrics().latency(LATENCY);
        errors = env.metrics().counter(ERRORS);
        table =
                new StatementTable(
                        env.clock(), env.metrics().counter("quorate_sql_statements_evicted_total"));
        transactions = new RecentTransactions(env.clock(), table);
        resolver = new WaitResolver(env, nodes, catalog, transactions);
        records = new StatementRecords(env, nodes, resolver::awaitPending);
        statementLog = new StatementLog(env.clock());
        env.network()
                .serve(
                        StatementWire.SERVICE,
                        (_, request) -> {
                            StatementKey reset = request.reset();
                            if (reset != null) {
                                table.reset(reset);
                            }
                            return StatementWire.Reply.of(
                                    reset == null ? table.totals() : List.of());
                        });
    }

    /// The recorder of a new session. Close it when that ends.
    ///
    /// @param memory counts the session's traces
    public SessionRecorder open(SessionRecorder.Subject session, MemoryAccount memory) {
        SessionRecorder recorder = new SessionRecorder(env, this, session, memory);
        transactions.open(session.processId(), recorder);
        return recorder;
    }

    public StatementRecords records() {
        return records;
    }

    /// @param listener gets each slow or failed statement of this node, and must not block
    public void onSlowStatement(Consumer<SlowStatement> listener) {
        listeners.add(listener);
    }

    /// @param listener gets the longest lock waits of every statement of this node, fast ones too, and must not block
    public void onWait(Consumer<Wait> listener) {
        waitListeners.add(listener);
    }

    /// Exports finished traces. From now on a sampled `traceparent` starts a trace too.
    public void exportTracesTo(TransactionTrace.Exporter newExporter) {
        exporter = newExporter;
    }

    /// The last finished trace of the calling session; null if it has none.
    public @Nullable TransactionTrace lastTraceOf(int processId) {
        resolver.awaitPending();
        SessionRecorder session = transactions.session(processId);
        return session == null ? null : session.readLastTrace();
    }

    boolean exportsTraces() {
        return exporter != null;
    }

    RecentTransactions transactions() {
        return transactions;
    }

    /// Adds a run to the totals. Never throws: the statement may have committed.
    void count(StatementRun run) {
        latency.record(Math.max(0, run.planningNanos()) + run.cost().executionNanos());
        try {
            table.add(run);
        } catch (RuntimeException | StackOverflowError failure) {
            log.error("cannot count a statement queryid={}", run.key().queryId(), failure);
        }
    }

    boolean isSlow(long nanos) {
        return reaches(nanos, settings.recordedMillis());
    }

    private static boolean reaches(long nanos, long thresholdMillis) {
        return thresholdMillis >= 0 && nanos >= thresholdMillis * 1_000_000;
    }

    /// Records and logs a run if it was slow or failed. Never throws.
    void examine(
            StatementRun run, SlowStatement.Stage stage, Origin origin, @Nullable String traceId) {
        long nanos = run.cost().nanos();
        if (!run.cost().waits().isEmpty()) {
            waitListeners.forEach(run.cost().waits()::forEach);
        }
        if (run.hasFailed() || isSlow(nanos) || reaches(nanos, settings.slowMillis())) {
            try {
                Cancellation.ignore(
                        () -> submit(recordOf(run, stage, origin, traceId), run.cost().waits()));
            } catch (RuntimeException | StackOverflowError failure) {
                log.error("cannot record a statement queryid={}", run.key().queryId(), failure);
            }
        }
    }

    private SlowStatement recordOf(
            StatementRun run, SlowStatement.Stage stage, Origin origin, @Nullable String traceId) {
        long nanos = run.cost().nanos();
        long nowMillis = env.clock().wallMillis();
        return new SlowStatement(
                nextId(nowMillis),
                Math.max(0, nowMillis - nanos / 1_000_000),
                env.node().value(),
                origin,
                run.key().queryId(),
                new NormalizedStatement(run.sql()).text(),
                stage,
                run.sqlState(),
                nanos,
                run.rows(),
                run.cost().breakdown(),
                isSlow(nanos) ? StatementTable.planOf(run) : "",
                traceId,
                List.of());
    }

    /// An id grows with time, also across restarts, and ends in the node's number.
    private long nextId(long nowMillis) {
        long number = lastRecordNumber.updateAndGet(last -> Math.max(last + 1, nowMillis << 3));
        return (number << Byte.SIZE) | (env.node().value() & 0xff);
    }

    private void submit(SlowStatement statement, List<Wait> waits) {
        String sqlState = statement.sqlState();
        if (sqlState != null) {
            records.countError(statement, sqlState);
        }
        boolean isSlow = isSlow(statement.nanos());
        boolean mustBeLogged = reaches(statement.nanos(), settings.slowMillis());
        resolver.resolve(
                waits,
                env.clock().nanos() - statement.nanos(),
                describe -> {
                    SlowStatement complete =
                            statement.withWaits(waits.stream().map(describe).toList());
                    statementLog.write(
                            complete,
                            isSlow || mustBeLogged,
                            mustBeLogged ? MonitorSettings.Logged.ALL : loggedOf(complete));
                    if (isSlow || sqlState != null) {
                        records.add(complete, isSlow);
                        listeners.forEach(listener -> listener.accept(complete));
                    }
                });
    }

    /// A `log_min_duration_statement` replaces the samples of slow statements.
    private MonitorSettings.Logged loggedOf(SlowStatement statement) {
        MonitorSettings.Logged logged = settings.logged();
        return logged == MonitorSettings.Logged.SAMPLE
                        && statement.sqlState() == null
                        && settings.slowMillis() >= 0
                ? MonitorSettings.Logged.OFF
                : logged;
    }

    /// Stores and exports a trace, once its lock waits are resolved. Never throws.
    Promise<TransactionTrace> publish(OpenTrace ended, List<Span> spans, Origin owner) {
        Promise<TransactionTrace> published = new Promise<>();
        List<Wait> waits =
                spans.stream().flatMap(span -> Stream.ofNullable(span.lockWait())).toList();
        Consumer<Function<Wait, LockWait>> store =
                describe -> {
                    TransactionTrace trace = ended.assemble(spans, owner, describe);
                    records.add(trace);
                    published.complete(trace);
                    TransactionTrace.Exporter target = exporter;
                    if (target != null) {
                        target.export(trace, ended.traceStates());
                    }
                };
        try {
            Cancellation.ignore(
                    () -> resolver.resolve(waits, spans.getFirst().startNanos(), store));
        } catch (RuntimeException failure) {
            log.error("cannot record a trace id={}", ended.id(), failure);
        }
        return published;
    }

    /// A client was sent an error, from whichever stage.
    public void countError() {
        errors.increment();
    }

    /// Sets the listener for the growth of this node's totals. It is called by [#reportChanges], and
    /// when a statement is evicted or reset, so it misses no run.
    ///
    /// @param listener takes a statement's totals at its last call, or null, and those now. It must not block
    public void onChange(BiConsumer<@Nullable StatementTotals, StatementTotals> listener) {
        table.onChange(listener);
    }

    /// Tells the listener of [#onChange] about each statement that has run since it was last told.
    public void reportChanges() {
        table.reportChanges();
    }

    /// Summed over the nodes that answer.
    public List<StatementTotals> totals() {
        Map<StatementKey, StatementTotals> sums = new LinkedHashMap<>();
        for (StatementWire.Reply reply : ask(nodes.get(), null).values()) {
            reply.withWork()
                    .forEach(totals -> sums.merge(totals.key(), totals, StatementTotals::plus));
        }
        return List.copyOf(sums.values());
    }

    /// Removes entries on all nodes, and returns those that did not answer.
    ///
    /// @param pattern a field that is 0 matches everything
    public List<NodeId> reset(StatementKey pattern) {
        List<NodeId> silent = new ArrayList<>(nodes.get());
        silent.removeAll(ask(silent, pattern).keySet());
        return silent;
    }

    private Map<NodeId, StatementWire.Reply> ask(List<NodeId> asked, @Nullable StatementKey reset) {
        Map<NodeId, StatementWire.Reply> replies =
                new Broadcast<>(env, StatementWire.SERVICE, CALL_NANOS)
                        .ask(asked, new StatementWire.Request(reset));
        Cancellation.check();
        return replies;
    }
}

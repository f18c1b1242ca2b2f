package io.quorate.sql.monitor;

import io.quorate.common.broadcast.Broadcast;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.internal.LogText;
import io.quorate.common.metrics.Latency;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Counts this node's statements, logs the slow ones, and adds up the statistics of all nodes. For any thread.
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
    private final LongSupplier slowMillis;

    /// The session of a statement, for the log.
    public record Origin(int processId, String user, String database) {}

    /// @param nodes all of the cluster
    /// @param slowMillis statements that take at least this long are logged; -1 for none
    public StatementMonitor(Env env, Supplier<List<NodeId>> nodes, LongSupplier slowMillis) {
        this.slowMillis = slowMillis;
        this.env = env;
        this.nodes = nodes;
        latency = env.metrics().latency(LATENCY);
        errors = env.metrics().counter(ERRORS);
        table =
                new StatementTable(
                        env.clock(), env.metrics().counter("quorate_sql_statements_evicted_total"));
        env.network()
                .serve(
                        StatementWire.SERVICE,
                        (_, request) -> {
                            StatementKey reset = request.reset();
                            if (reset != null) {
                                table.reset(reset);
                            }
                            return new StatementWire.Reply(
                                    reset == null ? table.totals() : List.of());
                        });
    }

    /// Never throws: the statement may have committed.
    public void record(StatementRun run, Origin origin) {
        latency.record(run.nanos());
        try {
            table.add(run);
        } catch (RuntimeException | StackOverflowError failure) {
            log.error("cannot record a statement queryid={}", run.key().queryId(), failure);
        }
        long threshold = slowMillis.getAsLong();
        if (threshold >= 0 && run.nanos() / 1_000_000 >= threshold) {
            log.warn(
                    "slow statement duration_ms={} "
                            + (run.hasFailed() ? "failed" : "rows")
                            + "={} pid={} user={} database={} queryid={} statement={}",
                    BigDecimal.valueOf(run.nanos() / 1_000, 3),
                    run.hasFailed() ? true : run.rows(),
                    origin.processId(),
                    quoted(origin.user()),
                    quoted(origin.database()),
                    run.key().queryId(),
                    quoted(new NormalizedStatement(run.sql()).text()));
        }
    }

    /// A client was sent an error, from whichever stage.
    public void countError() {
        errors.increment();
    }

    /// A log value that stays on its line and within its quotes.
    private static LogText quoted(String text) {
        return new LogText(text.replaceAll("[\\p{Cc}\\p{Z}]+", " "));
    }

    /// Summed over the nodes that answer.
    public List<StatementTotals> totals() {
        Map<StatementKey, StatementTotals> sums = new LinkedHashMap<>();
        for (StatementWire.Reply reply : ask(nodes.get(), null).values()) {
            reply.totals()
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

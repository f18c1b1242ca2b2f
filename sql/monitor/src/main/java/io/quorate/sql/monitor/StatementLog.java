package io.quorate.sql.monitor;

import io.quorate.common.env.Clock;
import io.quorate.common.internal.LogText;
import io.quorate.common.trace.Breakdown;
import io.quorate.common.trace.Phase;
import io.quorate.sql.internal.trace.LockWait;
import io.quorate.sql.internal.trace.SlowStatement;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes the log lines of slow and failed statements. They hold no literal and no key. For any thread.
final class StatementLog {
    /// For the lines that a setting has asked for.
    private static final Logger log = LoggerFactory.getLogger(StatementMonitor.class);

    private static final Logger samples = LoggerFactory.getLogger("io.quorate.statements");
    private static final long SAMPLE_INTERVAL_NANOS = 10_000_000_000L;

    private final Clock clock;
    private final AtomicLong slowDueNanos;
    private final AtomicLong failedDueNanos;

    StatementLog(Clock clock) {
        this.clock = clock;
        slowDueNanos = new AtomicLong(clock.nanos());
        failedDueNanos = new AtomicLong(clock.nanos());
    }

    void write(SlowStatement statement, boolean isSlow, MonitorSettings.Logged logged) {
        if (logged == MonitorSettings.Logged.ALL) {
            Line line = new Line(statement, isSlow);
            log.warn(line.format.toString(), line.values.toArray());
        } else if (logged == MonitorSettings.Logged.SAMPLE
                && takeSample(isSlow ? slowDueNanos : failedDueNanos)) {
            Line line = new Line(statement, isSlow);
            samples.info(line.format.toString(), line.values.toArray());
        }
    }

    private boolean takeSample(AtomicLong dueNanos) {
        long nowNanos = clock.nanos();
        long due = dueNanos.get();
        return nowNanos - due >= 0 && dueNanos.compareAndSet(due, nowNanos + SAMPLE_INTERVAL_NANOS);
    }

    /// A message with its values apart, as the JSON format needs them.
    private static final class Line {
        final StringBuilder format = new StringBuilder();
        final List<Object> values = new ArrayList<>();

        Line(SlowStatement statement, boolean isSlow) {
            format.append(isSlow ? "slow statement" : "failed statement");
            addMillis("duration", statement.nanos());
            String sqlState = statement.sqlState();
            add(sqlState == null ? "rows" : "failed", sqlState == null ? statement.rows() : true);
            add("pid", statement.origin().processId());
            addText("user", statement.origin().user());
            addText("database", statement.origin().database());
            add("queryid", statement.queryId());
            if (sqlState != null) {
                addText("sqlstate", sqlState);
            }
            if (statement.stage() != SlowStatement.Stage.EXECUTE) {
                add("stage", statement.stage().label());
            }
            addBreakdown(statement.breakdown());
            if (!statement.waits().isEmpty()) {
                addWait(statement.waits().getFirst());
            }
            addText("statement", statement.query());
        }

        private void addBreakdown(Breakdown breakdown) {
            for (Phase phase : Phase.values()) {
                if (breakdown.nanos(phase) > 0) {
                    addMillis(phase.name().toLowerCase(Locale.ROOT), breakdown.nanos(phase));
                }
            }
            if (breakdown.diskNode() != 0) {
                add("disk_node", breakdown.diskNode());
            }
            add("keys_read", breakdown.keysRead());
            add("round_trips", breakdown.roundTrips());
            add("restarts", breakdown.restarts());
        }

        private void addWait(LockWait wait) {
            add("lock", wait.kind().label());
            addText("relation", wait.relation());
            add("queue_length", wait.queueLength());
            LockWait.Holder holder = wait.holder();
            if (holder != null) {
                add("holder_pid", wait.holderProcessId());
                addMillis("holder", holder.nanos());
                addText("holder_query", holder.statements());
            }
        }

        private void addMillis(String name, long nanos) {
            add(name + "_ms", BigDecimal.valueOf(nanos / 1_000, 3));
        }

        /// The value stays on its line and within its quotes.
        private void addText(String name, String text) {
            add(name, new LogText(text.replaceAll("[\\p{Cc}\\p{Z}]+", " ")));
        }

        private void add(String name, Object value) {
            format.append(' ').append(name).append("={}");
            values.add(value);
        }
    }
}

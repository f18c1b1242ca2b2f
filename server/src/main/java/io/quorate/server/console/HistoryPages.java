package io.quorate.server.console;

import io.quorate.common.metrics.Event;
import io.quorate.sql.QuorateSql;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The data of the pages that look back over a period. The SQL functions and views hide what the role may not see.
final class HistoryPages {
    static final int CHART_STEPS = 360;
    static final int HEAT_MAP_STEPS = 72;

    private static final String METRICS =
            """
            SELECT date_part('epoch', period_start) AS time, node,
                   statements / seconds AS statements, errors / seconds AS errors,
                   statement_p99_ms, commit_p99_ms, fsync_p99_ms, lock_wait_ms / seconds AS lock_wait_ms,
                   conflicts / seconds AS conflicts, round_trip_ms, cpu_percent, connections, memory_bytes, disk_free_bytes
            FROM quorate_metric_history($1, $2, $3)
            WHERE seconds > 0
            ORDER BY period_start, node
            """;

    private static final String STATEMENTS =
            """
            SELECT queryid::text, user_name, database, query, plan, calls, errors, rows, keys_read, round_trips, restarts,
                   total_ms, plan_ms, lock_ms
            FROM quorate_statement_history($1, $2)
            ORDER BY total_ms DESC, 1 LIMIT 30
            """;

    /// A run and its longest lock wait.
    private static final String RUN_COLUMNS =
            """
            id::text, date_part('epoch', started_at) AS time, node, pid, user_name, database_name, application_name,
            query, stage, sqlstate, error, duration_ms, plan_ms, timestamp_ms, lock_ms, read_ms, commit_ms, replication_ms,
            disk_ms, other_ms, disk_node, rows, keys_read, round_trips, restarts, restart_reason, plan, trace_id,
            kind, relation, key, wait_ms, queue_length, holder_pid, holder_user, holder_query, holder_ms
            """;

    /// The statements take turns, so that one with many slow runs does not use up the limit.
    private static final String SLOWEST_RUNS =
            """
            SELECT runs, %s FROM quorate_slow_statement_history($1, $2, $3)
            ORDER BY row_number() OVER (PARTITION BY queryid ORDER BY duration_ms DESC), duration_ms DESC LIMIT 500
            """
                    .formatted(RUN_COLUMNS);

    private static final String LATEST_RUNS =
            """
            SELECT %s FROM quorate_internal.slow_statements
            LEFT JOIN (SELECT DISTINCT ON (statement_id) * FROM quorate_internal.lock_waits
                       ORDER BY statement_id, wait_ms DESC) longest ON statement_id = id
            WHERE started_at >= $1 AND started_at < $2
            ORDER BY started_at DESC LIMIT 20
            """
                    .formatted(RUN_COLUMNS);

    private static final String ERRORS =
            """
            SELECT sqlstate, error, query, user_name, runs FROM quorate_slow_statement_history($1, $2)
            WHERE sqlstate IS NOT NULL
            ORDER BY sum(runs) OVER (PARTITION BY sqlstate) DESC, sqlstate, runs DESC, query LIMIT 100
            """;

    private static final String TABLES =
            """
            SELECT database, schema_name, table_name, index_name, seq_scans, seq_rows, index_scans, inserts, updates, deletes
            FROM quorate_table_history($1, $2)
            ORDER BY max(coalesce(greatest(seq_scans, seq_rows), 0) + index_scans + inserts + updates + deletes)
                         OVER (PARTITION BY database, schema_name, table_name) DESC NULLS LAST,
                     database, schema_name, table_name, index_name NULLS FIRST
            LIMIT 100
            """;

    /// The keys with the most time waited and those with the most contenders take turns.
    private static final String KEYS =
            """
            SELECT database, schema_name, table_name, index_name, key, waits, wait_ms, longest_wait_ms, conflicts
            FROM quorate_contention_history($1, $2)
            ORDER BY least(row_number() OVER (ORDER BY wait_ms DESC, key), row_number() OVER (ORDER BY waits + conflicts DESC, key)),
                     wait_ms DESC
            LIMIT 15
            """;

    /// The busiest ranges, each with its cells as `time:requests` pairs.
    private static final String KEY_RANGES =
            """
            SELECT key_range, database, schema_name, table_name, index_name, first_key, last_key, sum(requests)::float8 AS requests,
                   string_agg(date_part('epoch', period_start)::int8 || ':' || requests, ',') AS cells
            FROM quorate_key_range_history($1, $2, $3)
            GROUP BY 1, 2, 3, 4, 5, 6, 7
            ORDER BY 8 DESC, 1 LIMIT 60
            """;

    private final QuorateSql engine;
    private final ConsoleSession sql;
    private final Period period;
    private final String since;
    private final String until;
    private final String step;

    HistoryPages(QuorateSql engine, ConsoleSession sql, Period period) {
        this.engine = engine;
        this.sql = sql;
        this.period = period;
        since = Instant.ofEpochSecond(period.since()).toString();
        until = Instant.ofEpochSecond(period.until()).toString();
        step = period.step() + " seconds";
    }

    /// @param events all that the role may see
    Map<String, Object> charts(List<Event> events) {
        List<Map<String, @Nullable Object>> metrics = sql.query(METRICS, since, until, step);
        CpuWaits waits = cpuWaits();
        StorageCharts storage = storageCharts();
        for (Map<String, @Nullable Object> row : metrics) {
            int node = (int) number(row, "node");
            row.put("cpu_wait_ms", waits.millisPerSecond(node, number(row, "time")));
            storage.addTo(row, node, number(row, "time"));
        }
        return page(
                Map.of(
                        "metrics", metrics,
                        "statements", sql.query(STATEMENTS, since, until),
                        "events", events.stream().filter(this::isInPeriod).toList()));
    }

    Map<String, Object> slowStatements() {
        CpuWaits waits = cpuWaits();
        return page(
                Map.of(
                        "slowest",
                        withCpuWaits(sql.query(SLOWEST_RUNS, since, until, step), waits),
                        "latest",
                        withCpuWaits(sql.query(LATEST_RUNS, since, until), waits),
                        "errors",
                        sql.query(ERRORS, since, until)));
    }

    Map<String, Object> hotSpots() {
        return page(
                Map.of(
                        "tables", sql.query(TABLES, since, until),
                        "keys", sql.query(KEYS, since, until),
                        "ranges", sql.query(KEY_RANGES, since, until, step)));
    }

    private StorageCharts storageCharts() {
        return new StorageCharts(
                engine.storageHistory(
                        1_000 * Math.max(0, period.since()),
                        1_000 * period.until(),
                        1_000 * period.step()));
    }

    private CpuWaits cpuWaits() {
        return new CpuWaits(
                engine.cpuHistory(
                        1_000 * Math.max(0, period.since()),
                        1_000 * period.until(),
                        1_000 * period.step()),
                period.step());
    }

    private static List<Map<String, @Nullable Object>> withCpuWaits(
            List<Map<String, @Nullable Object>> runs, CpuWaits waits) {
        for (Map<String, @Nullable Object> run : runs) {
            run.put(
                    "cpu_wait_percent",
                    waits.starvedPercent(
                            (int) number(run, "node"),
                            number(run, "time"),
                            number(run, "duration_ms")));
        }
        return runs;
    }

    private static double number(Map<String, @Nullable Object> row, String column) {
        return ((Number) Objects.requireNonNull(row.get(column), column)).doubleValue();
    }

    private boolean isInPeriod(Event event) {
        long second = event.wallMillis() / 1_000;
        return second >= period.since() && second < period.until();
    }

    private Map<String, Object> page(Map<String, Object> content) {
        Map<String, Object> page = new HashMap<>(content);
        page.put("period", period);
        page.put("warnings", sql.takeWarnings());
        return page;
    }
}

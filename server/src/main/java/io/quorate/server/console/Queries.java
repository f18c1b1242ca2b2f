package io.quorate.server.console;

import java.util.Map;

/// The SQL behind the console's pages. No text of a request becomes part of it.
final class Queries {
    static final String REGIONS =
            """
            SELECT database::text, schema_name::text AS schema, table_name::text AS "table", region,
                   start_key, leader, array_to_string(replicas, ',') AS replicas, bytes,
                   requests_per_second AS requests, tables, colocation_group AS "group", slice, leader_zone AS zone
            FROM quorate_internal.table_regions
            LIMIT 5000
            """;

    static final String SIZES =
            """
            SELECT database, schema_name AS schema, table_name AS "table", partitions,
                   CASE WHEN partitions IS NULL THEN table_bytes ELSE partition_table_bytes END AS "tableBytes",
                   CASE WHEN partitions IS NULL THEN index_bytes ELSE partition_index_bytes END AS "indexBytes"
            FROM quorate_internal.table_sizes
            LIMIT 5000
            """;

    static final String JOBS =
            """
            SELECT id, kind, description, database, user_name AS "user", coordinator, status, phase, percent, error,
                   array_to_string(nodes, ', ') AS nodes, date_part('epoch', time_left) AS "secondsLeft",
                   date_part('epoch', coalesce(ended_at, clock_timestamp()) - started_at) AS seconds,
                   date_part('epoch', ended_at) AS ended
            FROM quorate_internal.jobs
            ORDER BY status IN ('running', 'canceling') DESC, started_at DESC NULLS LAST LIMIT 500
            """;

    static final String TRANSACTIONS =
            """
            SELECT pid, usename::text AS "user", datname::text AS database,
                   application_name AS application, state, query,
                   coalesce(wait_event = 'MemoryQueue', false) AS "isQueued",
                   date_part('epoch', clock_timestamp() - xact_start) AS seconds,
                   date_part('epoch', clock_timestamp() - state_change) AS "stateSeconds"
            FROM pg_stat_activity
            WHERE pid <> pg_backend_pid()
            ORDER BY xact_start NULLS LAST, pid
            LIMIT 2000
            """;

    /// `pg_blocking_pids` asks every node, so it is called for the first waits only.
    static final String WAITS =
            """
            SELECT pid, kind, mode, database, schema_name AS schema, relation, key,
                   CASE WHEN place <= 50 THEN array_to_string(pg_blocking_pids(pid), ',') END AS blockers
            FROM (SELECT *, row_number() OVER (ORDER BY pid) AS place FROM quorate_internal.awaited_locks) waiting
            """;

    /// The newest traces, and the one whose id is `$1`.
    static final String TRACES =
            """
            SELECT * FROM (
            SELECT trace_id, date_part('epoch', started_at) AS time, node, user_name, database_name, query,
                   duration_ms, spans, dropped_spans
            FROM quorate_internal.traces
            ORDER BY trace_id = $1 DESC, started_at DESC LIMIT 100
            ) traces
            ORDER BY time DESC
            """;

    static final String SPANS =
            """
            SELECT span_id, parent_id, depth, node, name, detail, start_ms, duration_ms
            FROM quorate_internal.trace_spans
            WHERE trace_id = $1
            """;

    /// `$1` is the text to search for. A share is of all statements, not of those found.
    private static final String STATEMENTS =
            """
            SELECT * FROM (
            SELECT queryid::text AS id, pg_get_userbyid(userid)::text AS "user",
                   datname::text AS database, query, plan, calls, errors, rows, plans, keys_read, round_trips, lock_time,
                   total_exec_time AS total, mean_exec_time AS mean, min_exec_time AS min,
                   max_exec_time AS max, mean_plan_time AS planning,
                   total_exec_time / nullif(sum(total_exec_time) OVER (), 0) AS share
            FROM pg_stat_statements LEFT JOIN pg_database ON pg_database.oid = dbid
            ) statements
            WHERE strpos(lower(query), lower($1::text)) > 0
            ORDER BY %s DESC, id
            LIMIT 100
            """;

    /// By the column to sort by.
    static final Map<String, String> STATEMENTS_BY =
            Map.of(
                    "total", STATEMENTS.formatted("total"),
                    "calls", STATEMENTS.formatted("calls"),
                    "mean", STATEMENTS.formatted("mean"),
                    "max", STATEMENTS.formatted("max"),
                    "rows", STATEMENTS.formatted("rows"),
                    "errors", STATEMENTS.formatted("errors"));

    private Queries() {}
}

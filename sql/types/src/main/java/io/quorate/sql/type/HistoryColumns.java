package io.quorate.sql.type;

import static io.quorate.sql.type.SqlType.FLOAT8;
import static io.quorate.sql.type.SqlType.INT4;
import static io.quorate.sql.type.SqlType.INT8;
import static io.quorate.sql.type.SqlType.TEXT;
import static io.quorate.sql.type.SqlType.TIMESTAMPTZ;

import io.quorate.sql.type.RowTypes.Field;
import java.util.ArrayList;
import java.util.List;

/// The columns of the `quorate_…_history` functions. All begin with `period_start`.
public final class HistoryColumns {
    private static final Group PLACE =
            new Group(TEXT, "database schema_name table_name index_name");

    public static final List<Field> METRICS =
            columns(
                    new Group(INT4, "node"),
                    new Group(FLOAT8, "seconds"),
                    new Group(INT8, "statements"),
                    new Group(FLOAT8, "statement_p50_ms statement_p99_ms"),
                    new Group(INT8, "commits"),
                    new Group(FLOAT8, "commit_p50_ms commit_p99_ms"),
                    new Group(INT8, "fsyncs"),
                    new Group(FLOAT8, "fsync_p50_ms fsync_p99_ms"),
                    new Group(INT8, "errors aborts deadlocks lock_waits"),
                    new Group(FLOAT8, "lock_wait_ms"),
                    new Group(
                            INT8, "conflicts region_reads region_writes log_bytes leader_changes"),
                    new Group(FLOAT8, "connections cpu_percent memory_bytes disk_free_bytes"),
                    new Group(FLOAT8, "pause_ms round_trip_ms"));

    public static final List<Field> STATEMENTS =
            columns(
                    new Group(TEXT, "user_name database"),
                    new Group(INT8, "queryid"),
                    new Group(TEXT, "query plan"),
                    new Group(INT8, "calls errors rows"),
                    new Group(FLOAT8, "total_ms plan_ms lock_ms read_ms commit_ms"),
                    new Group(INT8, "keys_read round_trips restarts"));

    public static final List<Field> SLOW_STATEMENTS =
            columns(
                    new Group(INT8, "runs id"),
                    new Group(TIMESTAMPTZ, "started_at"),
                    new Group(INT4, "node pid"),
                    new Group(TEXT, "user_name database_name application_name"),
                    new Group(INT8, "queryid"),
                    new Group(TEXT, "query stage sqlstate error"),
                    new Group(FLOAT8, "duration_ms plan_ms timestamp_ms lock_ms read_ms commit_ms"),
                    new Group(FLOAT8, "replication_ms disk_ms other_ms"),
                    new Group(INT4, "disk_node"),
                    new Group(INT8, "rows keys_read round_trips restarts"),
                    new Group(TEXT, "restart_reason plan trace_id"),
                    new Group(TEXT, "kind relation key"),
                    new Group(FLOAT8, "wait_ms"),
                    new Group(INT4, "queue_length holder_pid"),
                    new Group(TEXT, "holder_user holder_query"),
                    new Group(FLOAT8, "holder_ms"));

    public static final List<Field> TABLES =
            columns(
                    PLACE,
                    new Group(INT8, "seq_scans seq_rows index_scans inserts updates deletes"));

    public static final List<Field> CONTENTION =
            columns(
                    PLACE,
                    new Group(TEXT, "key"),
                    new Group(INT8, "waits"),
                    new Group(FLOAT8, "wait_ms longest_wait_ms"),
                    new Group(INT8, "conflicts"));

    public static final List<Field> KEY_RANGES =
            columns(
                    new Group(INT4, "key_range"),
                    PLACE,
                    new Group(TEXT, "first_key last_key"),
                    new Group(INT8, "requests"));

    /// Adjacent columns of one type.
    private record Group(SqlType type, String names) {}

    private HistoryColumns() {}

    private static List<Field> columns(Group... groups) {
        List<Field> columns = new ArrayList<>(List.of(new Field("period_start", TIMESTAMPTZ)));
        for (Group group : groups) {
            for (String name : group.names().split(" ", -1)) {
                columns.add(new Field(name, group.type()));
            }
        }
        return List.copyOf(columns);
    }
}

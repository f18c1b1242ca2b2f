package io.quorate.sql.system.trace;

import io.quorate.common.check.Check;
import io.quorate.common.env.NodeId;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.access.Principal;
import io.quorate.sql.access.RoleDirectory;
import io.quorate.sql.access.Securable;
import io.quorate.sql.catalog.AvailableExtension;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.catalog.SystemView.SystemColumn;
import io.quorate.sql.catalog.SystemView.SystemContext;
import io.quorate.sql.catalog.dialect.Difference;
import io.quorate.sql.catalog.dialect.PostgresVersion;
import io.quorate.sql.catalog.part.RightsDescriptor.Kind;
import io.quorate.sql.catalog.part.RightsDescriptor.Right;
import io.quorate.sql.monitor.StatementKey;
import io.quorate.sql.monitor.StatementMonitor;
import io.quorate.sql.monitor.StatementTotals;
import io.quorate.sql.monitor.Timing;
import io.quorate.sql.system.view.RowSet;
import io.quorate.sql.system.view.Shape;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// `pg_stat_statements` for the whole cluster: the columns of PostgreSQL's extension, then `errors`, `plan`, `round_trips`,
/// `keys_read`, `restarts` and `lock_time`. Those about buffers, the WAL and JIT are 0; exporters select them by name.
public final class StatementsView {
    private StatementsView() {}

    public static SystemView of(StatementMonitor monitor, PostgresVersion version) {
        return new Shape(
                        Schema.PG_CATALOG,
                        "pg_stat_statements",
                        SystemView.STATEMENTS_OID,
                        columns(version))
                .streamed((context, rows) -> fill(monitor, context, rows));
    }

    /// `pg_stat_statements_reset`.
    ///
    /// @param arguments none, or a user, a database and a query id, of which 0 matches all
    public static void reset(
            StatementMonitor monitor, Principal caller, @Nullable Object[] arguments) {
        caller.require(
                Right.EXECUTE,
                new Securable(
                        Kind.FUNCTION,
                        AvailableExtension.STATEMENTS_RESET_OID,
                        "function",
                        Schema.PG_CATALOG,
                        AvailableExtension.STATEMENTS_RESET));
        long[] pattern = new long[3];
        for (int i = 0; i < arguments.length; i++) {
            pattern[i] = (Long) Check.present(arguments[i], "the function is strict");
        }
        List<NodeId> silent = monitor.reset(new StatementKey(pattern[0], pattern[1], pattern[2]));
        if (!silent.isEmpty()) {
            throw new QuorateException(
                            ErrorCode.CANNOT_CONNECT_NOW,
                            "the statistics of " + silent + " were not reset: no answer")
                    .withDetail("Those of the other nodes were reset.");
        }
    }

    private static void fill(StatementMonitor monitor, SystemContext context, RowSet rows) {
        Principal reader = Principal.of(context);
        boolean readsAll = reader.hasPrivilegesOf(RoleDirectory.READ_ALL_STATS);

        for (StatementTotals totals : monitor.totals()) {
            RowSet.Row row =
                    rows.row()
                            .set("userid", totals.key().user())
                            .set("dbid", totals.key().database())
                            .set("toplevel", true)
                            .set("query", "<insufficient privilege>")
                            .set("plans", totals.planning().count())
                            .set("calls", totals.execution().count())
                            .set("rows", totals.rows())
                            .set("errors", totals.errors())
                            .set("round_trips", totals.roundTrips())
                            .set("keys_read", totals.work().keysRead())
                            .set("restarts", totals.work().restarts())
                            .set("lock_time", (Object) (totals.work().lockNanos() / 1e6));
            setTiming(row, "plan", totals.planning());
            setTiming(row, "exec", totals.execution());
            if (readsAll || reader.oid() == totals.key().user()) {
                row.set("queryid", totals.key().queryId())
                        .set("query", totals.query())
                        .set("plan", totals.plan().isEmpty() ? null : totals.plan());
            }
        }
    }

    private static void setTiming(RowSet.Row row, String stage, Timing timing) {
        row.set("total_" + stage + "_time", (Object) timing.total())
                .set("min_" + stage + "_time", (Object) timing.min())
                .set("max_" + stage + "_time", (Object) timing.max())
                .set("mean_" + stage + "_time", (Object) timing.mean())
                .set("stddev_" + stage + "_time", (Object) timing.standardDeviation());
    }

    private static List<SystemColumn> columns(PostgresVersion version) {
        List<SystemColumn> columns = new ArrayList<>();
        add(columns, SqlType.OID, "userid dbid");
        add(columns, SqlType.BOOL, "toplevel");
        columns.add(new SystemColumn("queryid", SqlType.INT8, false));
        add(columns, SqlType.TEXT, "query");
        add(columns, SqlType.INT8, "plans");
        add(
                columns,
                SqlType.FLOAT8,
                "total_plan_time min_plan_time max_plan_time mean_plan_time stddev_plan_time");
        add(columns, SqlType.INT8, "calls");
        add(
                columns,
                SqlType.FLOAT8,
                "total_exec_time min_exec_time max_exec_time mean_exec_time stddev_exec_time");
        add(columns, SqlType.INT8, "rows");
        add(
                columns,
                SqlType.INT8,
                "shared_blks_hit shared_blks_read shared_blks_dirtied shared_blks_written");
        add(
                columns,
                SqlType.INT8,
                "local_blks_hit local_blks_read local_blks_dirtied local_blks_written");
        add(columns, SqlType.INT8, "temp_blks_read temp_blks_written");
        add(
                columns,
                SqlType.FLOAT8,
                "blk_read_time blk_write_time temp_blk_read_time temp_blk_write_time");
        add(columns, SqlType.INT8, "wal_records wal_fpi wal_bytes jit_functions");
        add(columns, SqlType.FLOAT8, "jit_generation_time");
        for (String stage : List.of("inlining", "optimization", "emission")) {
            add(columns, SqlType.INT8, "jit_" + stage + "_count");
            add(columns, SqlType.FLOAT8, "jit_" + stage + "_time");
        }
        if (version.has(Difference.NEWER_STATEMENT_COLUMNS)) {
            add(
                    columns,
                    SqlType.FLOAT8,
                    "shared_blk_read_time shared_blk_write_time local_blk_read_time local_blk_write_time jit_deform_time");
            add(
                    columns,
                    SqlType.INT8,
                    "jit_deform_count wal_buffers_full parallel_workers_to_launch parallel_workers_launched");
            columns.add(new SystemColumn("stats_since", SqlType.TIMESTAMPTZ, false));
            columns.add(new SystemColumn("minmax_stats_since", SqlType.TIMESTAMPTZ, false));
        }
        add(columns, SqlType.INT8, "errors");
        columns.add(new SystemColumn("plan", SqlType.TEXT, false));
        add(columns, SqlType.INT8, "round_trips keys_read restarts");
        add(columns, SqlType.FLOAT8, "lock_time");
        return columns;
    }

    private static void add(List<SystemColumn> columns, SqlType type, String names) {
        for (String name : names.split(" ")) {
            columns.add(new SystemColumn(name, type, true));
        }
    }
}

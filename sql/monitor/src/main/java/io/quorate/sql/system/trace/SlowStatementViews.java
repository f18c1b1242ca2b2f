package io.quorate.sql.system.trace;

import static io.quorate.sql.system.trace.Columns.millis;
import static io.quorate.sql.system.trace.Columns.unlessEmpty;
import static io.quorate.sql.system.trace.Columns.unlessZero;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.trace.Breakdown;
import io.quorate.sql.access.Principal;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.catalog.SystemView.SystemColumn;
import io.quorate.sql.internal.trace.LockWait;
import io.quorate.sql.internal.trace.Origin;
import io.quorate.sql.internal.trace.SlowStatement;
import io.quorate.sql.monitor.StatementRecords;
import io.quorate.sql.system.view.Oids;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.datetime.DateTimes;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// `slow_statements`, `lock_waits` and `statement_errors` in `quorate_internal`, for the whole cluster.
public final class SlowStatementViews {
    public static final List<SystemColumn> STATEMENT_COLUMNS =
            new Columns()
                    .add(SqlType.INT8, "id")
                    .add(SqlType.TIMESTAMPTZ, "started_at")
                    .add(SqlType.INT4, "node", "pid")
                    .add(SqlType.TEXT, "user_name", "database_name", "application_name")
                    .add(SqlType.INT8, "queryid")
                    .add(SqlType.TEXT, "query", "stage", "sqlstate", "error")
                    .add(SqlType.FLOAT8, "duration_ms", "plan_ms", "timestamp_ms", "lock_ms")
                    .add(SqlType.FLOAT8, "read_ms", "commit_ms", "replication_ms", "disk_ms")
                    .add(SqlType.FLOAT8, "other_ms")
                    .add(SqlType.INT4, "disk_node")
                    .add(SqlType.INT8, "rows", "keys_read", "round_trips", "restarts")
                    .add(SqlType.TEXT, "restart_reason", "plan", "trace_id")
                    .list();

    public static final List<SystemColumn> WAIT_COLUMNS =
            new Columns()
                    .add(SqlType.INT8, "statement_id")
                    .add(SqlType.TEXT, "kind", "relation", "key")
                    .add(SqlType.FLOAT8, "wait_ms")
                    .add(SqlType.INT4, "queue_length", "holder_pid")
                    .add(SqlType.TEXT, "holder_user", "holder_query")
                    .add(SqlType.FLOAT8, "holder_ms")
                    .list();

    private static final List<SystemColumn> ERROR_COLUMNS =
            new Columns()
                    .add(SqlType.TEXT, "user_name", "database_name")
                    .add(SqlType.INT8, "queryid")
                    .add(SqlType.TEXT, "query", "sqlstate", "error")
                    .add(SqlType.INT8, "count")
                    .add(SqlType.TIMESTAMPTZ, "last_at")
                    .list();

    /// By SQLSTATE. Of several codes with one SQLSTATE, the first is PostgreSQL's.
    private static final Map<String, String> ERROR_NAMES =
            Stream.of(ErrorCode.values())
                    .collect(
                            Collectors.toUnmodifiableMap(
                                    ErrorCode::sqlState,
                                    code -> code.name().toLowerCase(Locale.ROOT),
                                    (first, _) -> first));

    private SlowStatementViews() {}

    public static SystemView statements(StatementRecords records) {
        return new SystemView(
                13_970,
                Oids.INTERNAL_SCHEMA,
                "slow_statements",
                STATEMENT_COLUMNS,
                (context, scan) ->
                        visible(records, Principal.of(context))
                                .forEach(each -> scan.add(statementRow(each))));
    }

    public static SystemView waits(StatementRecords records) {
        return new SystemView(
                13_971,
                Oids.INTERNAL_SCHEMA,
                "lock_waits",
                WAIT_COLUMNS,
                (context, scan) -> {
                    Principal reader = Principal.of(context);
                    visible(records, reader)
                            .forEach(each -> waitRows(each, reader).forEach(scan::add));
                });
    }

    public static SystemView errors(StatementRecords records) {
        return new SystemView(
                13_972,
                Oids.INTERNAL_SCHEMA,
                "statement_errors",
                ERROR_COLUMNS,
                (context, scan) -> {
                    Principal reader = Principal.of(context);
                    records.errors().stream()
                            .filter(each -> Visibility.sees(reader, each.origin().role()))
                            .forEach(each -> scan.add(errorRow(each)));
                });
    }

    public static @Nullable Object[] statementRow(SlowStatement statement) {
        Origin origin = statement.origin();
        Breakdown spent = statement.breakdown();
        String sqlState = statement.sqlState();
        return new @Nullable Object[] {
            statement.id(),
            DateTimes.fromWallMillis(statement.startMillis()),
            (long) statement.node(),
            (long) origin.processId(),
            origin.user(),
            origin.database(),
            origin.application(),
            statement.queryId(),
            statement.query(),
            statement.stage().label(),
            sqlState,
            sqlState == null ? null : ERROR_NAMES.get(sqlState),
            millis(statement.nanos()),
            millis(spent.planNanos()),
            millis(spent.timestampNanos()),
            millis(spent.lockNanos()),
            millis(spent.readNanos()),
            millis(spent.commitNanos()),
            millis(spent.replicationNanos()),
            millis(spent.diskNanos()),
            millis(statement.nanos() - spent.nanos()),
            unlessZero(spent.diskNode()),
            statement.rows(),
            spent.keysRead(),
            spent.roundTrips(),
            spent.restarts(),
            unlessEmpty(spent.restartReason()),
            unlessEmpty(statement.plan()),
            statement.traceId()
        };
    }

    /// For a reader who may see the statement.
    public static List<@Nullable Object[]> waitRows(SlowStatement statement, Principal reader) {
        List<@Nullable Object[]> rows = new ArrayList<>();
        for (LockWait wait : statement.waits()) {
            LockWait.Holder holder = wait.holder();
            rows.add(
                    new @Nullable Object[] {
                        statement.id(),
                        wait.kind().label(),
                        unlessEmpty(wait.relation()),
                        Visibility.keyOf(wait, reader),
                        millis(wait.nanos()),
                        (long) wait.queueLength(),
                        unlessZero(wait.holderProcessId()),
                        holder == null ? null : holder.origin().user(),
                        holder == null
                                ? null
                                : unlessEmpty(Visibility.statementsOf(holder, reader)),
                        holder == null ? null : millis(holder.nanos())
                    });
        }
        return rows;
    }

    private static @Nullable Object[] errorRow(StatementRecords.ErrorCount errors) {
        return new @Nullable Object[] {
            errors.origin().user(),
            errors.origin().database(),
            errors.queryId(),
            errors.query(),
            errors.sqlState(),
            ERROR_NAMES.get(errors.sqlState()),
            errors.count(),
            DateTimes.fromWallMillis(errors.lastMillis())
        };
    }

    private static Stream<SlowStatement> visible(StatementRecords records, Principal reader) {
        return records.statements().stream()
                .filter(each -> Visibility.sees(reader, each.origin().role()));
    }
}

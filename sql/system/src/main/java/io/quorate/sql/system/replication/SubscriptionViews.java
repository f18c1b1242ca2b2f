package io.quorate.sql.system.replication;

import io.quorate.common.env.Clock;
import io.quorate.sql.access.Principal;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.Subscription;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.catalog.SystemView.SystemColumn;
import io.quorate.sql.catalog.SystemView.SystemContext;
import io.quorate.sql.catalog.dialect.Difference;
import io.quorate.sql.ddl.subscription.SubscriptionProgress;
import io.quorate.sql.ddl.subscription.SubscriptionRows;
import io.quorate.sql.internal.replication.ConnectionString;
import io.quorate.sql.system.pgcatalog.Contents;
import io.quorate.sql.system.view.Oids;
import io.quorate.sql.system.view.RowSet;
import io.quorate.sql.system.view.Shape;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.datetime.DateTimes;
import io.quorate.txn.internal.TransactionManager;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// `pg_subscription`, `pg_subscription_rel`, `pg_stat_subscription`, `pg_stat_subscription_stats` and
/// `quorate_internal.subscriptions`. They show the state that was committed last.
public record SubscriptionViews(TransactionManager transactions, Clock clock) {
    private static final String HIDDEN = "<insufficient privilege>";
    private static final Shape STATUS =
            new Shape(
                    Oids.INTERNAL_SCHEMA,
                    "subscriptions",
                    13_940,
                    List.of(
                            new SystemColumn("name", SqlType.TEXT, true),
                            new SystemColumn("state", SqlType.TEXT, true),
                            new SystemColumn("tables", SqlType.INT4, true),
                            new SystemColumn("tables_ready", SqlType.INT4, true),
                            new SystemColumn("applied_lsn", SqlType.PG_LSN, false),
                            new SystemColumn("lag_seconds", SqlType.FLOAT8, false),
                            new SystemColumn("error_code", SqlType.TEXT, false),
                            new SystemColumn("error_message", SqlType.TEXT, false),
                            new SystemColumn("error_detail", SqlType.TEXT, false),
                            new SystemColumn("error_context", SqlType.TEXT, false),
                            new SystemColumn("error_lsn", SqlType.PG_LSN, false),
                            new SystemColumn("skip_lsn", SqlType.PG_LSN, false),
                            new SystemColumn("unfollowed", SqlType.TEXT, false)));

    private record State(
            Schema schema,
            Subscription subscription,
            @Nullable SubscriptionProgress progress,
            Map<Long, Long> tables,
            List<String> unfollowed) {
        long position() {
            return progress == null ? 0 : progress.position();
        }

        /// `srsubstate`: to be copied, ahead of the stream, or ready.
        String stateOf(long copied) {
            return copied == SubscriptionRows.UNCOPIED ? "i" : copied > position() ? "s" : "r";
        }
    }

    public void register(Contents contents) {
        contents.ofSession(Schema.PG_CATALOG, "pg_subscription", this::listSubscriptions);
        contents.ofSession(Schema.PG_CATALOG, "pg_subscription_rel", this::listTables);
        contents.ofSession(Schema.PG_CATALOG, "pg_stat_subscription", this::listWorkers);
        contents.ofSession(
                Schema.PG_CATALOG,
                "pg_stat_subscription_stats",
                SubscriptionViews::listErrorCounts);
    }

    public SystemView status() {
        return STATUS.streamed((context, rows) -> {
            for (State state : statesIn(context.schema())) {
                describe(state, Principal.of(context), rows.row());
            }
        });
    }

    private void listSubscriptions(SystemContext context, RowSet rows) {
        for (State state : allStates(context)) {
            Subscription each = state.subscription();
            Object streaming =
                    context.schema().has(Difference.STREAMING_MODE_LETTER)
                            ? (each.isStreaming() ? "t" : "f")
                            : each.isStreaming();
            rows.row()
                    .set("oid", each.oid())
                    .set("subdbid", state.schema().databaseOid())
                    .set("subskiplsn", each.skipLsn() < state.position() ? 0 : each.skipLsn())
                    .set("subname", each.name())
                    .set("subowner", each.ownerIn(state.schema()))
                    .set("subenabled", each.isEnabled())
                    .set("subbinary", each.isBinary())
                    .set("substream", streaming)
                    .set("subpasswordrequired", true)
                    .set("suborigin", "any")
                    .set("subtwophasestate", "d")
                    .set("subdisableonerr", each.disablesOnError())
                    .set(
                            "subconninfo",
                            Principal.of(context).isSuperuser()
                                    ? ConnectionString.parse(each.connection()).toString()
                                    : HIDDEN)
                    .set("subslotname", each.slot())
                    .set("subsynccommit", each.synchronousCommit())
                    .set("subpublications", SqlArray.of(SqlType.TEXT, each.publications()));
        }
    }

    private void listTables(SystemContext context, RowSet rows) {
        for (State state : statesIn(context.schema())) {
            state.tables()
                    .forEach((table, copied) ->
                            rows.row()
                                    .set("srsubid", state.subscription().oid())
                                    .set("srrelid", table)
                                    .set("srsubstate", state.stateOf(copied))
                                    .set("srsublsn", positive(copied)));
        }
    }

    private void listWorkers(SystemContext context, RowSet rows) {
        for (State state : allStates(context)) {
            RowSet.Row row =
                    rows.row()
                            .set("subid", state.subscription().oid())
                            .set("subname", state.subscription().name());
            SubscriptionProgress progress = state.progress();
            if (progress != null && state.subscription().isEnabled()) {
                row.set("pid", positive(progress.processId()))
                        .set("worker_type", "apply")
                        .set("received_lsn", positive(progress.received()))
                        .set("last_msg_send_time", progress.sourceMicros())
                        .set("last_msg_receipt_time", progress.savedMicros())
                        .set("latest_end_lsn", positive(progress.position()))
                        .set("latest_end_time", progress.sourceMicros());
            }
        }
    }

    /// Only the last error is kept, so the counts are null.
    private static void listErrorCounts(SystemContext context, RowSet rows) {
        for (Schema schema : context.schema().catalog().schemas()) {
            for (Subscription each : Subscription.allIn(schema.objects())) {
                rows.row().set("subid", each.oid()).set("subname", each.name());
            }
        }
    }

    private void describe(State state, Principal reader, RowSet.Row row) {
        SubscriptionProgress progress = state.progress();
        SubscriptionProgress.Failure failure = progress == null ? null : progress.failure();
        String phase =
                state.tables().containsValue(SubscriptionRows.UNCOPIED)
                        ? "copying"
                        : state.unfollowed().isEmpty() ? "streaming" : "incomplete";
        row.set("name", state.subscription().name())
                .set(
                        "state",
                        !state.subscription().isEnabled()
                                ? "disabled"
                                : failure != null ? "failing" : phase)
                .set("tables", state.tables().size())
                .set(
                        "tables_ready",
                        state.tables().values().stream()
                                .map(state::stateOf)
                                .filter("r"::equals)
                                .count())
                .set("applied_lsn", positive(state.position()))
                .set("skip_lsn", positive(state.subscription().skipLsn()));
        if (!state.unfollowed().isEmpty()) {
            row.set(
                    "unfollowed",
                    reader.isSuperuser() ? String.join("; ", state.unfollowed()) : HIDDEN);
        }
        if (progress != null) {
            row.set(
                    "lag_seconds",
                    progress.lagMicros(DateTimes.fromWallMillis(clock.wallMillis())) / 1e6);
        }
        if (failure != null) {
            row.set("error_code", failure.sqlState())
                    .set("error_lsn", positive(failure.lsn()))
                    .set("error_message", HIDDEN);
            // The texts may quote values of rows.
            if (reader.isSuperuser()) {
                row.set("error_message", failure.message())
                        .set("error_detail", failure.detail())
                        .set("error_context", failure.context());
            }
        }
    }

    private List<State> allStates(SystemContext context) {
        return context.schema().catalog().schemas().stream()
                .flatMap(schema -> statesIn(schema).stream())
                .toList();
    }

    private List<State> statesIn(Schema schema) {
        List<State> states = new ArrayList<>();
        for (Subscription each : Subscription.allIn(schema.objects())) {
            states.add(
                    SubscriptionRows.call(
                            transactions,
                            each.oid(),
                            rows -> {
                                Map<Long, Long> tables = rows.tables();
                                tables.keySet().removeIf(oid -> schema.table(oid) == null);
                                return new State(
                                        schema,
                                        rows.effective(each),
                                        rows.progress().orElse(null),
                                        tables,
                                        rows.unfollowed());
                            }));
        }
        return states;
    }

    private static @Nullable Long positive(long value) {
        return value > 0 ? value : null;
    }
}

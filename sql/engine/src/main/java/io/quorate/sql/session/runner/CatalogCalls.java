package io.quorate.sql.session.runner;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.access.Principal;
import io.quorate.sql.api.Client;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SystemView.SystemContext;
import io.quorate.sql.catalog.statistics.UsageCounter;
import io.quorate.sql.ddl.schema.RunningScript;
import io.quorate.sql.function.registry.Args;
import io.quorate.sql.history.HistoryFunctions;
import io.quorate.sql.lock.SessionLocks;
import io.quorate.sql.session.replication.SlotFunctions;
import io.quorate.sql.session.service.ClusterFunctions;
import io.quorate.sql.session.service.SnapshotExports;
import io.quorate.sql.session.service.SnapshotNames;
import io.quorate.sql.session.setting.StringSyntax;
import io.quorate.sql.session.state.SessionScope;
import io.quorate.sql.system.PrivilegeFunctions;
import io.quorate.sql.system.RelationSizes;
import io.quorate.sql.system.SystemCatalog;
import io.quorate.sql.system.pgcatalog.FileNodes;
import io.quorate.sql.system.pgcatalog.LargeObjectFamily;
import io.quorate.sql.system.trace.StatementsView;
import io.quorate.sql.type.NetworkTypes;
import io.quorate.sql.type.Types;
import io.quorate.sql.type.datetime.Interval;
import io.quorate.sql.type.encoding.TypeText;
import io.quorate.sql.type.value.XidSnapshot;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.Transaction;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The functions that ask about the catalog, the cluster or the session's snapshot, found by their names.
public final class CatalogCalls {
    /// Matches the functions whose result is SQL text.
    private static final Pattern DEFINITION_FUNCTION =
            Pattern.compile("pg_get_(expr|\\w+def|function_arguments|function_sqlbody).*");

    private final SystemCatalog system;
    private final ClusterFunctions cluster;
    private final SessionScope session;
    private final SlotFunctions slots;

    public CatalogCalls(
            SystemCatalog system,
            ClusterFunctions cluster,
            SessionScope session,
            SlotFunctions slots) {
        this.slots = slots;
        this.system = system;
        this.cluster = cluster;
        this.session = session;
    }

    @Nullable Object call(
            String function, @Nullable Object[] arguments, Schema schema, Transaction transaction) {
        Client client = session.login().client();
        return switch (function) {
            case "quorate_txn_status" -> cluster.outcomeOf(String.valueOf(arguments[0]));
            case "inet_client_addr" -> hostOf(client.address());
            case "inet_client_port" -> portOf(client.address());
            case "inet_server_addr" -> hostOf(client.serverAddress());
            case "inet_server_port" -> portOf(client.serverAddress());
            case "obj_description" ->
                    "pg_largeobject".equals(arguments[arguments.length - 1])
                                    && arguments[0] instanceof Long oid
                            ? LargeObjectFamily.commentOf(
                                    withFreshSnapshot(transaction), schema, oid)
                            : overCatalog(function, arguments, schema);
            case "pg_relation_filenode" ->
                    FileNodes.of((Long) Check.present(arguments[0], "it is strict"), schema);
            case "pg_current_wal_lsn" -> cluster.changeLog().current();
            case "pg_logical_emit_message" -> slots.emit(arguments);
            case "pg_create_logical_replication_slot",
                    "pg_drop_replication_slot",
                    "pg_replication_slot_advance",
                    "pg_logical_slot_get_binary_changes",
                    "pg_logical_slot_peek_binary_changes",
                    "pg_logical_slot_get_changes",
                    "pg_logical_slot_peek_changes" ->
                    slots.call(function, arguments);
            case "pg_control_system" -> cluster.controlSystem();
            case "pg_ls_tmpdir" -> cluster.temporaryFiles(session.principal(), arguments);
            case "pg_postmaster_start_time" -> cluster.startMicros();
            case "pg_current_snapshot" -> currentSnapshot(transaction);
            case "pg_export_snapshot" -> exportSnapshot(schema, transaction);
            case "pg_stat_statements_reset" -> {
                StatementsView.reset(cluster.monitor(), session.principal(), arguments);
                yield "";
            }
            case "pg_extension_config_dump" -> {
                RunningScript.dump(
                        session.script(),
                        Args.longAt(arguments, 0),
                        Args.textAt(arguments, 1),
                        session.schema(),
                        session.principal());
                yield "";
            }
            case "pg_reload_conf" -> {
                // ALTER SYSTEM takes effect at its commit, so nothing is left to load.
                requireSuperuser(function);
                yield true;
            }
            case "xid_age" ->
                    ageOf((Long) Check.present(arguments[0], "it is strict"), transaction);
            case "pg_stat_reset" -> resetUsage(function, _ -> true);
            case "pg_stat_reset_single_table_counters" ->
                    resetUsage(
                            function,
                            counter ->
                                    !counter.kind().isOfDatabase()
                                            && arguments[0] instanceof Long oid
                                            && oid
                                                    == (counter.index() == 0
                                                            ? counter.object()
                                                            : counter.index()));
            case "pg_stat_clear_snapshot" -> {
                session.usage().clearSnapshot();
                yield "";
            }
            case "pg_stat_force_next_flush" -> {
                session.usage().publish();
                yield "";
            }
            case "quorate_read_lag" ->
                    new Interval(0, 0, session.transactions().active().readLagNanos() / 1_000);
            default -> overCatalog(function, arguments, schema);
        };
    }

    HistoryFunctions history(SystemContext context) {
        return new HistoryFunctions(
                cluster.env(), cluster.meta().nodes(), Principal.of(context), context.warnings());
    }

    private @Nullable Object hostOf(@Nullable InetSocketAddress address) {
        return address == null
                ? null
                : TypeText.decode(
                        NetworkTypes.INET,
                        address.getAddress().getHostAddress().split("%", 2)[0],
                        session.format());
    }

    private static @Nullable Long portOf(@Nullable InetSocketAddress address) {
        return address == null ? null : Long.valueOf(address.getPort());
    }

    private void requireSuperuser(String function) {
        if (!session.principal().isSuperuser()) {
            throw Principal.refusal("permission denied for function " + function);
        }
    }

    private String resetUsage(String function, Predicate<UsageCounter> which) {
        requireSuperuser(function);
        session.usage().reset(which);
        return "";
    }

    private @Nullable Object overCatalog(
            String function, @Nullable Object[] arguments, Schema schema) {
        List<String> searchPath = session.searchPath();
        if (PrivilegeFunctions.answers(function)) {
            return new PrivilegeFunctions(
                            schema, system.names(schema, searchPath), session.principal())
                    .call(function, arguments);
        }
        if (RelationSizes.answers(function)) {
            return new RelationSizes(cluster.regions(), schema, session.principal())
                    .call(function, arguments);
        }
        Object result = system.call(function, arguments, schema, searchPath, session.format());
        return result instanceof String text && DEFINITION_FUNCTION.matcher(function).matches()
                ? new StringSyntax(session.settings()).show(text)
                : result;
    }

    /// As for a nested query, a plain INSERT must give up a snapshot that is only recent.
    private static Transaction withFreshSnapshot(Transaction transaction) {
        transaction.nest(Transaction.Nesting.SAME_VIEW).run();
        return transaction;
    }

    private XidSnapshot currentSnapshot(Transaction transaction) {
        Timestamp at = withFreshSnapshot(transaction).statement().readTimestamp();
        List<Long> running = session.transactions().locks().id().runningAt(at);
        return new XidSnapshot(
                running.isEmpty() ? at.value() : running.getFirst(), at.value(), running);
    }

    /// Counts from the transaction's id, or from its start if it has only read. A spare start is too early for that.
    private long ageOf(long xid, Transaction transaction) {
        Timestamp id =
                session.transactions().active().readsPast()
                        ? transaction.statement().readTimestamp()
                        : session.transactions().writerId().ifWriter(transaction);
        if (id == null && transaction.hasSpareStart()) {
            id = withFreshSnapshot(transaction).statement().readTimestamp();
        }
        return Types.xidAge(xid, Types.xid((id == null ? transaction.start() : id).value()));
    }

    private String exportSnapshot(Schema schema, Transaction transaction) {
        if (session.transactions().savepoints().count() > 0) {
            throw new QuorateException(
                    ErrorCode.ACTIVE_SQL_TRANSACTION,
                    "cannot export a snapshot from a subtransaction");
        }
        Timestamp snapshot = withFreshSnapshot(transaction).statement().readTimestamp();
        if (!session.transactions().active().hasArbitrarySnapshot()) {
            session.transactions().starter().requireGateway();
            new SnapshotExports(session.transactions().locks(), schema, snapshot)
                    .hold(SessionLocks.Scope.TRANSACTION);
        }
        return SnapshotNames.identifier(schema.databaseOid(), snapshot);
    }
}

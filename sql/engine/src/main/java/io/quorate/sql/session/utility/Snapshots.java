package io.quorate.sql.session.utility;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.api.Portal;
import io.quorate.sql.api.ResultColumn;
import io.quorate.sql.bind.scope.DeclaredParameters;
import io.quorate.sql.bind.scope.ParameterTypes;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.ddl.PastQuery;
import io.quorate.sql.parse.ast.Statement;
import io.quorate.sql.parse.ast.SystemTime;
import io.quorate.sql.parse.ast.TableStatement;
import io.quorate.sql.parse.ast.TransactionStatement.Modes;
import io.quorate.sql.parse.ast.UtilityStatement;
import io.quorate.sql.restore.History;
import io.quorate.sql.session.portal.RowPortals;
import io.quorate.sql.session.prepared.StatementHandle;
import io.quorate.sql.session.runner.RowStatement;
import io.quorate.sql.session.runner.StatementContext;
import io.quorate.sql.session.service.SnapshotExports;
import io.quorate.sql.session.service.SnapshotNames;
import io.quorate.sql.session.setting.Settings;
import io.quorate.sql.session.state.SessionScope;
import io.quorate.sql.session.transaction.ActiveTransaction;
import io.quorate.sql.session.transaction.ActiveTransaction.Snapshot;
import io.quorate.sql.session.transaction.TransactionBlock;
import io.quorate.sql.session.transaction.TransactionStarter;
import io.quorate.sql.session.transaction.VisibleSchema;
import io.quorate.sql.upgrade.SharedPartitions;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.api.LockMode;
import io.quorate.txn.api.TransactionOptions;
import io.quorate.txn.internal.Transaction;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Transactions that read at a chosen snapshot, with the schema of that time: AS OF SYSTEM TIME and SET TRANSACTION
/// SNAPSHOT.
final class Snapshots {
    private static final TransactionOptions READER =
            new TransactionOptions(Isolation.REPEATABLE_READ, LockMode.OPTIMISTIC, true, false, 0);

    private final SessionScope session;
    private final History history;
    private final ActiveTransaction active;
    private final TransactionBlock block;
    private final VisibleSchema visibleSchema;
    private final TransactionStarter starter;
    private final RowPortals portals;

    Snapshots(SessionScope session, History history, RowPortals portals) {
        this.session = session;
        this.history = history;
        this.portals = portals;
        active = session.transactions().active();
        block = session.transactions().block();
        visibleSchema = session.transactions().visibleSchema();
        starter = session.transactions().starter();
    }

    /// SET TRANSACTION SNAPSHOT.
    void adopt(String identifier) {
        session.warnOutsideBlock("SET TRANSACTION");
        requireNoQuery("SET TRANSACTION SNAPSHOT");
        if (session.settings().forStatements().isolation() == Isolation.READ_COMMITTED) {
            throw new QuorateException(
                    ErrorCode.FEATURE_NOT_SUPPORTED,
                    "a snapshot-importing transaction must have isolation level SERIALIZABLE or"
                            + " REPEATABLE READ");
        }
        Timestamp snapshot = SnapshotNames.exported(identifier, database(), now());
        Catalog catalog = catalogAt(snapshot);
        boolean isShared =
                new SnapshotExports(
                                session.transactions().locks(),
                                catalog.schema(database()),
                                snapshot)
                        .isHeld();
        starter.beginAt(snapshot, catalog, isShared ? Snapshot.SHARED : Snapshot.IMPORTED);
    }

    /// Makes the transaction a read-only one at the time in the modes of BEGIN or SET TRANSACTION, if there is one.
    void apply(Modes modes) {
        SystemTime time = modes.asOf();
        if (time == null) {
            return;
        }
        if (Boolean.FALSE.equals(modes.readOnly())) {
            throw new QuorateException(
                            ErrorCode.READ_ONLY_SQL_TRANSACTION,
                            "a transaction with AS OF SYSTEM TIME is read-only")
                    .withPosition(time.position());
        }
        beginAsOf(time);
    }

    /// Learns the parameters and columns of a statement that has AS OF SYSTEM TIME.
    StatementHandle describe(
            Statement statement, SystemTime time, String text, DeclaredParameters declaredTypes) {
        DeclaredParameters types =
                declaredTypes.withTypes(TimeParameters.declare(time, declaredTypes.types()));
        Statement source =
                statement instanceof TableStatement.CreateTableAs create
                        ? create.source()
                        : statement;
        StatementHandle query =
                source instanceof UtilityStatement.AsOf asOf ? plan(asOf, text, types) : null;
        StatementHandle handle =
                StatementHandle.ofUtility(
                        session,
                        statement,
                        text,
                        query != null && statement instanceof UtilityStatement.AsOf
                                ? query.outputs()
                                : null);
        if (query != null) {
            handle.inheritParameters(query);
        } else if (time.parameter() > 0) {
            handle.declareParameters(types, new ParameterTypes(types).finished());
        }
        return handle;
    }

    /// Against the schema of its time, or the current one while a parameter leaves the time open.
    private StatementHandle plan(
            UtilityStatement.AsOf asOf, String text, DeclaredParameters types) {
        Supplier<StatementHandle> planning =
                () -> portals.planner().prepare(text, asOf.query(), types);
        return asOf.time().parameter() > 0
                ? planning.get()
                : visibleSchema.withCatalog(catalogAt(timestampOf(asOf.time())), planning);
    }

    /// Opens the query of a CREATE TABLE AS, each time at the same snapshot.
    Supplier<PastQuery> queryFor(
            UtilityStatement.AsOf asOf,
            StatementHandle handle,
            @Nullable Object[] values,
            StatementContext parent) {
        Timestamp snapshot = timestampOf(asOf.time());
        return () -> {
            Catalog catalog = catalogAt(snapshot);
            Transaction reader = history.transactions().beginAt(READER, snapshot);
            reader.suspendAgeLimit();
            return new PastRows(
                    session.transactions(),
                    portals.runner(),
                    parent,
                    reader,
                    catalog,
                    new RowStatement(
                            schema ->
                                    portals.planner()
                                            .plan(asOf.query(), schema, handle.settledTypes()),
                            values,
                            null),
                    values);
        };
    }

    /// Runs a query in a transaction of its own.
    UtilityResult run(
            UtilityStatement.AsOf asOf, StatementHandle handle, @Nullable Object[] values) {
        if (block.isInBlock() || !block.isFresh()) {
            throw new QuorateException(
                            ErrorCode.ACTIVE_SQL_TRANSACTION,
                            "a query with AS OF SYSTEM TIME cannot run inside a transaction")
                    .withHint("Use BEGIN AS OF SYSTEM TIME instead.");
        }
        beginAsOf(asOf.time());
        StatementHandle query =
                portals.planner().prepare(handle.text(), asOf.query(), handle.settledTypes());
        return new UtilityResult.Delegated(new PastPortal(portals.open(query, values)));
    }

    private void beginAsOf(SystemTime time) {
        requireNoQuery("AS OF SYSTEM TIME");
        Timestamp snapshot = timestampOf(time);
        Catalog catalog = catalogAt(snapshot);
        Settings settings = session.settings();
        Settings.Phase phase = Settings.Phase.BEFORE_FIRST_QUERY;
        settings.set("transaction_read_only", "on", false, phase);
        if (settings.forStatements().isolation() == Isolation.READ_COMMITTED) {
            settings.set("transaction_isolation", "repeatable read", false, phase);
        }
        starter.beginAt(snapshot, catalog, Snapshot.AS_OF);
    }

    private void requireNoQuery(String what) {
        if (active.hasSnapshot()) {
            throw new QuorateException(
                    ErrorCode.ACTIVE_SQL_TRANSACTION, what + " must be called before any query");
        }
    }

    Timestamp timestampOf(SystemTime time) {
        return SnapshotNames.systemTime(time, session.format(), now(), history);
    }

    private Timestamp now() {
        Transaction clock = history.transactions().begin(READER);
        try {
            return clock.start();
        } finally {
            clock.rollback();
        }
    }

    private Catalog catalogAt(Timestamp snapshot) {
        Transaction reader = history.transactions().beginAt(READER, snapshot);
        try {
            Catalog catalog = history.schemas().catalogAt(reader, history.schemas().catalog());
            if (catalog.database(database()) == null) {
                throw new QuorateException(
                        ErrorCode.INVALID_CATALOG_NAME,
                        "database \"%s\" did not exist at that time"
                                .formatted(session.schema().database().name()));
            }
            SharedPartitions.requireNoneIn(
                    catalog.objects(database()), history.schemas().catalog().objects(database()));
            return catalog;
        } finally {
            reader.rollback();
        }
    }

    private long database() {
        return session.schema().databaseOid();
    }

    /// Ends the transaction with the query, so that no later statement before the next Sync reads the past.
    private final class PastPortal implements Portal {
        private final Portal query;
        private boolean isComplete;

        PastPortal(Portal query) {
            this.query = query;
        }

        @Override
        public List<ResultColumn> columns() {
            return query.columns();
        }

        @Override
        public boolean returnsRows() {
            return query.returnsRows();
        }

        @Override
        public Outcome execute(int rowsMax, RowSink sink) {
            Outcome outcome = query.execute(rowsMax, sink);
            if (outcome instanceof Outcome.Suspended) {
                block.refuseStatements();
            } else if (!isComplete) {
                isComplete = true;
                portals.runner().commits().commit();
            }
            return outcome;
        }

        @Override
        public void close() {
            query.close();
        }
    }
}

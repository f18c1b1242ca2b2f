package io.quorate.sql.session;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Env;
import io.quorate.common.error.QuorateException;
import io.quorate.common.error.Restart;
import io.quorate.sql.api.Portal;
import io.quorate.sql.api.Session.Notification;
import io.quorate.sql.ddl.lease.SchemaPin;
import io.quorate.sql.exec.CompiledPlan;
import io.quorate.sql.exec.NestedTables;
import io.quorate.sql.exec.NestedTables.Lock;
import io.quorate.sql.exec.constraint.DeferredChecks;
import io.quorate.sql.monitor.StatementKey;
import io.quorate.sql.nested.BodyRunner;
import io.quorate.sql.plan.explain.Meter;
import io.quorate.sql.plan.explain.PlanReport;
import io.quorate.sql.plpgsql.PlFunction;
import io.quorate.sql.session.body.SessionBodies.Allowed;
import io.quorate.sql.session.forward.ForwardReply.ClientError;
import io.quorate.sql.session.forward.ForwardReply.Result;
import io.quorate.sql.session.forward.ForwardRequest;
import io.quorate.sql.session.forward.ForwardRequest.Call;
import io.quorate.sql.session.forward.ForwardRequest.InLeaf;
import io.quorate.sql.session.forward.KeyLeaders;
import io.quorate.sql.session.forward.KeyLeaders.Home;
import io.quorate.sql.session.forward.RowBytes;
import io.quorate.sql.session.overload.SessionClaim;
import io.quorate.sql.session.prepared.StatementHandle;
import io.quorate.sql.session.runner.Fact;
import io.quorate.sql.session.runner.Forwarding;
import io.quorate.sql.session.runner.RowStatement;
import io.quorate.sql.session.runner.StatementContext;
import io.quorate.sql.session.runner.StatementResult;
import io.quorate.sql.session.state.SessionScope;
import io.quorate.sql.session.transaction.ReadLocks;
import io.quorate.sql.session.transaction.SessionTransaction;
import io.quorate.sql.session.transaction.WriterId;
import io.quorate.sql.type.ObjectNames;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.ValueSize;
import io.quorate.txn.api.LockMode;
import io.quorate.txn.api.TransactionOptions;
import io.quorate.txn.internal.LeafTransactions;
import io.quorate.txn.internal.LeafTransactions.Leaf;
import io.quorate.txn.internal.LeafTransactions.Whole;
import io.quorate.txn.internal.Transaction;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Runs the statements of one request in the transaction that the request asks for. It throws
/// [Restart#NEEDS_GATEWAY] for whatever a reply could not carry.
///
/// A request follows one of two protocols, [BriefWork] or [RoutineWork]. The protocol chooses the
/// transaction, the limits, and what the reply may carry.
abstract sealed class DelegateWork permits BriefWork, RoutineWork {
    /// Of the rows that go into a receipt, and again of its notices.
    static final int RECEIPT_BYTES_MAX = 32 << 10;

    private final Env env;
    final LeafTransactions leaves;
    private final KeyLeaders leaders;
    private final Delegate delegate;
    final SessionParts parts;
    final SessionScope session;
    final SessionTransaction transactions;
    final ForwardRequest request;
    private final RunLease lease;

    // The transaction, once a statement has begun it. At most one is set.
    private @Nullable Leaf leaf;
    private @Nullable Whole whole;

    private boolean isFirstCall = true;
    private int rowBytesLeft;

    /// The table locks of the running statement's own plan.
    private List<Lock> plannedLocks = List.of();

    /// Whether statements have run, and none has locked a row. The snapshot of the first then does for the next.
    private boolean hasLockedNothing;

    // For the reply, which describes them.
    private final Set<Lock> tableLocks = new LinkedHashSet<>();
    private List<Notification> notifications = List.of();
    private boolean isMisplaced;
    private boolean isQueued;

    /// @param leafRowBytesMax the limit on the rows of all statements, if they run in a leaf
    DelegateWork(
            Env env,
            LeafTransactions leaves,
            KeyLeaders leaders,
            Delegate delegate,
            ForwardRequest request,
            RunLease lease,
            int leafRowBytesMax) {
        this.env = env;
        this.leaves = leaves;
        this.leaders = leaders;
        this.delegate = delegate;
        this.request = request;
        this.lease = lease;
        parts = delegate.parts();
        session = parts.session();
        transactions = session.transactions();
        rowBytesLeft = request.scope() instanceof InLeaf ? leafRowBytesMax : RECEIPT_BYTES_MAX;
    }

    // The protocol.

    abstract Leaf beginLeaf(InLeaf scope, TransactionOptions options);

    abstract Whole beginWhole(ForwardRequest.Whole scope, TransactionOptions options);

    /// Returns the limit on the writes and locks of a leaf.
    abstract int leafBytesMax();

    /// Returns what the routines that a statement calls may do.
    abstract Allowed allowedFor(Call call);

    /// Returns what is called for each statement of a routine, if anything.
    abstract @Nullable Runnable nestedStatementCheck();

    /// Takes the tables that a statement's routines have used. Throws if the root cannot adopt them.
    abstract void noteNested(NestedTables used, Call call);

    /// Returns the tables of routines that the reply has to describe.
    abstract NestedTables nestedTables();

    /// Whether the statement has left something in the session that the reply cannot carry.
    abstract boolean hasLeftSessionState(boolean hasMessages);

    /// Whether the statements may run under a newer schema than the gateway's.
    abstract boolean followsSchemaChanges();

    /// Returns an error as the client gets it. Returns null if the gateway has to find out by a run
    /// of its own.
    abstract @Nullable ClientError forClient(QuorateException error);

    /// Whether a second run on this node would end in the same error.
    abstract boolean isLikelyAgain(QuorateException error);

    /// Whether the rows so far leave too little room for a further statement.
    abstract boolean isFull();

    // The steps that the protocols share.

    /// Gives the delegate's session the state of the gateway's.
    void takeOverSession() {
        InLeaf scope = request.scope() instanceof InLeaf inLeaf ? inLeaf : null;
        transactions.starter().delegateTo(this::begin);
        ReadLocks.Role role = scope == null ? ReadLocks.Role.WHOLE : ReadLocks.Role.LEAF;
        transactions.guard().readLocks().setRole(role);
        transactions
                .clock()
                .follow(
                        request.transactionMicros(),
                        request.statementMicros(),
                        request.clockMicros());
        transactions.active().skipHiddenRowsTo(scope == null ? 0 : scope.hiddenRows());
        transactions.captured().setLeaf(scope == null ? null : Restart.NEEDS_GATEWAY::error);
        WriterId.Root root =
                scope == null
                        ? null
                        : new WriterId.Root(scope.transactionId(), Restart.NEEDS_GATEWAY::error);
        transactions.writerId().setRoot(root);
        transactions.deferred().setPartial(scope != null && scope.hasChecks());
        parts.functions().sequences().setMayDraw(!hasSiblings());
        Runnable check = nestedStatementCheck();
        session.nestedTables().setListener(check == null ? null : _ -> check.run());
    }

    private Transaction begin(TransactionOptions options) {
        return switch (request.scope()) {
            case InLeaf scope -> {
                leaf = beginLeaf(scope, options);
                yield leaf.transaction();
            }
            case ForwardRequest.Whole scope -> {
                whole = beginWhole(scope, options);
                yield whole.transaction();
            }
        };
    }

    /// Begins a transaction that the delegate commits together with the receipt.
    Whole beginWithReceipt(
            ForwardRequest.Whole scope, TransactionOptions options, boolean hasRoutines) {
        TransactionOptions own =
                new TransactionOptions(
                        options.isolation(),
                        scope.isOptimistic() ? LockMode.OPTIMISTIC : LockMode.PESSIMISTIC,
                        options.readOnly(),
                        scope.isOptimistic() && !hasRoutines,
                        options.lockTimeoutMillis());
        return leaves.beginWhole(own, scope.receipt());
    }

    Result run(Call call) {
        transactions.settlement().beginStatement(request.acceptance());
        Result result =
                switch (call.kind()) {
                    case PLANNED -> runPlanned(call);
                    case UTILITY -> runUtility(call);
                    case PART -> runPart(call);
                };
        isFirstCall = false;
        return result;
    }

    private Result runPart(Call call) {
        beginStatement(call, List.of());
        StatementContext context = parts.runner().contexts().beginUtility();
        ByteSlice state;
        try (BodyRunner callers = parts.bodies().enterProcedure(context, false);
                BodyRunner body = parts.bodies().enterProcedure(context, false)) {
            // PG_CONTEXT lists the procedure's callers, which only the gateway knows.
            callers.describeBy(() -> {
                throw Restart.NEEDS_GATEWAY.error();
            });
            state = PlFunction.runPart(call.sql(), call.values(), body);
        }
        return endUtility(call, 0, state);
    }

    private Result runUtility(Call call) {
        int[] types = call.parameterTypes().stream().mapToInt(Integer::intValue).toArray();
        StatementHandle handle = delegate.utilities().prepare(call.sql(), types);
        RowBytes rows = new RowBytes(requireTypes(RowBytes.typesOf(handle), call.columnTypes()));
        beginStatement(call, List.of());
        try (Portal portal = delegate.utilities().portal(handle, valuesOf(call, handle))) {
            portal.execute(0, row -> keep(row, rows));
        }
        return endUtility(call, rows.count(), rows.bytes());
    }

    private Result endUtility(Call call, int rowCount, ByteSlice rows) {
        requireTransferable();
        ByteSlice changes = endStatement(call, !transactions.deferred().isEmpty());
        return new Result(0, false, rowCount, rows, ByteSlice.EMPTY, changes, false, false, null);
    }

    private Result runPlanned(Call call) {
        lease.limitStep(0);
        StatementHandle handle = delegate.prepare(call);
        @Nullable Object[] values = valuesOf(call, handle);
        PlanReport.Format explain = request.explain();
        Meter meter = explain == null ? null : new Meter(env.clock()::nanos);
        RowStatement statement =
                new RowStatement(
                        schema -> parts.statements().planner().planOf(handle, values, schema),
                        values,
                        meter);
        statement.noteIf(hasLockedNothing, Fact.HAS_FRESH_TIMESTAMP);
        long customRunsBefore = handle.choice().customRuns();
        CompiledPlan plan = statement.planFor(session.schema());
        RowBytes rows =
                new RowBytes(requireTypes(RowBytes.typesOf(plan.physical()), call.columnTypes()));
        awaitMemory(handle, plan);
        // Planning does not count, or a plan that is slow to make would never reach the cache.
        lease.limitStep(TimeUnit.MILLISECONDS.toNanos(request.limitMillis()));
        DeferredChecks.Mark earlierChecks = transactions.deferred().mark();
        beginStatement(call, plan.locks().all());
        long affectedRows;
        boolean isCountDurable;
        try (StatementResult result = parts.runner().run(statement, false, Forwarding.NONE)) {
            // A query with more rows than the client fetches has to stay open.
            int rowsMax =
                    call.rowsMax() == 0 || call.rowsMax() == Integer.MAX_VALUE
                            ? 0
                            : call.rowsMax() + 1;
            if (result.fetch(rowsMax, explain == null ? row -> keep(row, rows) : _ -> {})) {
                throw Restart.NEEDS_GATEWAY.error();
            }
            affectedRows = result.affectedRows();
            isCountDurable = result.isCountDurable();
        }
        parts.claim().endStatement(true);
        requireTransferable();
        if (isFirstCall && request.routedBy() != null && plan.forwardability().keys().isEmpty()) {
            Home home = leaders.of(session.nestedTables().runs(), session.callsBeforeStatement());
            isMisplaced = home == null || !home.node().equals(env.node());
        }
        ByteSlice checks =
                leaf == null ? ByteSlice.EMPTY : transactions.deferred().encodeSince(earlierChecks);
        ByteSlice changes = endStatement(call, checks.length() > 0);
        shareSnapshot(call, plan);
        rowBytesLeft -= rows.length() + checks.length() + changes.length();
        return new Result(
                affectedRows,
                isCountDurable,
                rows.count(),
                rows.bytes(),
                checks,
                changes,
                handle.choice().customRuns() > customRunsBefore,
                transactions.settlement().hasDependencies(),
                explain == null
                        ? null
                        : PlanReport.of(
                                Check.present(statement.lastPlan(), "it has run").physical(),
                                explain,
                                meter,
                                // The gateway's temporary tables may hide names.
                                delegate.hasTemporary()
                                        ? ObjectNames.NONE
                                        : session.format().names()));
    }

    /// Waits in this node's queue if the statement is known to be large.
    private void awaitMemory(StatementHandle handle, CompiledPlan plan) {
        if (!request.mayQueue()) {
            return;
        }
        SessionClaim claim = parts.claim();
        claim.expect(
                new StatementKey(
                        session.principal().oid(), session.login().database(), handle.queryId()),
                plan);
        long ageNanos =
                TimeUnit.MICROSECONDS.toNanos(request.clockMicros() - request.transactionMicros());
        isQueued = !claim.beginForwarded(ageNanos, RunLease.QUEUE_NANOS - lease.elapsedNanos());
        refuseIf(isQueued);
    }

    /// Whether the statement has not begun for lack of memory.
    boolean isQueued() {
        return isQueued;
    }

    /// Notes whether the next statement of a pipeline can do without a new timestamp.
    private void shareSnapshot(Call call, CompiledPlan plan) {
        Transaction transaction = transactions.active().current();
        hasLockedNothing =
                (isFirstCall || hasLockedNothing)
                        && transaction != null
                        && (!plan.physical().writes() || transaction.isOptimistic())
                        && !call.nested().ranStatements();
        if (transaction != null && hasLockedNothing && isFirstCall && request.calls().size() > 1) {
            // The snapshot that the later statements rely on. This one may have needed none.
            transaction.statement().readTimestamp();
        }
    }

    private static @Nullable Object[] valuesOf(Call call, StatementHandle handle) {
        List<SqlType> types = requireTypes(handle.parameters(), call.parameterTypes());
        return types.isEmpty()
                ? handle.literals()
                : handle.values(RowBytes.read(types, 1, call.values()).next());
    }

    private static List<SqlType> requireTypes(List<SqlType> types, List<Integer> expected) {
        refuseIf(!RowBytes.oidsOf(types).equals(expected));
        return types;
    }

    private void keep(@Nullable Object[] row, RowBytes rows) {
        refuseIf(rows.length() + ValueSize.ofRow(row) > rowBytesLeft);
        rows.add(row);
    }

    private void beginStatement(Call call, List<Lock> planned) {
        plannedLocks = planned;
        if (request.holdsAdvisoryLocks() && isFirstCall) {
            transactions.locks().fenceRemote();
        }
        parts.bodies().allow(delegate.hasTemporary() ? Allowed.NOTHING : allowedFor(call));
        session.nestedTables().start();
    }

    boolean hasSiblings() {
        return request.scope() instanceof InLeaf scope && scope.hasSiblings();
    }

    /// Notes what the statement has used, and returns a leaf's changes to published tables.
    private ByteSlice endStatement(Call call, boolean hasChecks) {
        NestedTables nested = session.nestedTables().end();
        noteNested(nested, call);
        // No root has plans for the deferred checks of routines.
        refuseIf(leaf != null && nested.ranStatements() && hasChecks);
        if (request.scope() instanceof InLeaf) {
            transactions
                    .locks()
                    .forEachTableLock(
                            (table, mode) -> tableLocks.add(ReadLocks.asPlanned(table, mode)));
        }
        // Without writes there is no receipt, which would tell whether they were sent.
        if (whole == null || !whole.transaction().hasWrites()) {
            notifications = transactions.channels().unsent();
            transactions.channels().rollbackTo(0);
        }
        return leaf == null ? ByteSlice.EMPTY : transactions.captured().takeEncoded();
    }

    /// Throws if the statement has left anything that a reply cannot carry, or ran under another schema.
    private void requireTransferable() {
        requireSchemaOfRoot();
        boolean hasMessages =
                !parts.notices().take().isEmpty() || transactions.channels().mark() > 0;
        refuseIf(hasLeftSessionState(hasMessages));
        refuseIf(transactions.deferred().hasTriggers() || isLeafTooLarge());
    }

    static void refuseIf(boolean needsGateway) {
        if (needsGateway) {
            throw Restart.NEEDS_GATEWAY.error();
        }
    }

    void requireSchemaOfRoot() {
        if (lacksSchemaOfRoot()) {
            throw Restart.NEEDS_GATEWAY.mark(SchemaPin.schemaChanged());
        }
    }

    boolean lacksSchemaOfRoot() {
        return !followsSchemaChanges() && session.schema().version() != request.schemaVersion();
    }

    boolean isLeafTooLarge() {
        return leaf != null && leaf.bytes() > leafBytesMax();
    }

    @Nullable Leaf leaf() {
        return leaf;
    }

    @Nullable Whole whole() {
        return whole;
    }

    List<Lock> tableLocks() {
        return List.copyOf(tableLocks);
    }

    List<Lock> plannedLocks() {
        return plannedLocks;
    }

    int rowBytesLeft() {
        return rowBytesLeft;
    }

    List<Notification> notifications() {
        return notifications;
    }

    boolean isMisplaced() {
        return isMisplaced;
    }
}

package io.quorate.sql.session;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Clock;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Slack;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.InternalErrors;
import io.quorate.common.error.QuorateException;
import io.quorate.common.error.Restart;
import io.quorate.sql.api.Portal;
import io.quorate.sql.api.Session.Notification;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.statistics.UsageTally;
import io.quorate.sql.ddl.lease.SchemaPin;
import io.quorate.sql.exec.CompiledPlan;
import io.quorate.sql.exec.NestedTables;
import io.quorate.sql.exec.NestedTables.Lock;
import io.quorate.sql.exec.constraint.DeferredChecks;
import io.quorate.sql.nested.BodyRunner;
import io.quorate.sql.plan.explain.Meter;
import io.quorate.sql.plan.explain.PlanReport;
import io.quorate.sql.plpgsql.PlFunction;
import io.quorate.sql.sequence.SequenceCache.Values;
import io.quorate.sql.session.body.BodyRules;
import io.quorate.sql.session.body.SessionBodies.Allowed;
import io.quorate.sql.session.forward.ForwardReply;
import io.quorate.sql.session.forward.ForwardReply.Ending;
import io.quorate.sql.session.forward.ForwardReply.Result;
import io.quorate.sql.session.forward.ForwardRequest;
import io.quorate.sql.session.forward.ForwardRequest.Call;
import io.quorate.sql.session.forward.ForwardRequest.InLeaf;
import io.quorate.sql.session.forward.ForwardRequest.Whole;
import io.quorate.sql.session.forward.ForwardWire;
import io.quorate.sql.session.forward.ForwardedDuplicate;
import io.quorate.sql.session.forward.KeyLeaders;
import io.quorate.sql.session.forward.KeyLeaders.Home;
import io.quorate.sql.session.forward.RoutineWire;
import io.quorate.sql.session.forward.RowBytes;
import io.quorate.sql.session.plancache.PlanChoice.CustomRuns;
import io.quorate.sql.session.prepared.StatementHandle;
import io.quorate.sql.session.runner.Fact;
import io.quorate.sql.session.runner.Forwarding;
import io.quorate.sql.session.runner.RowStatement;
import io.quorate.sql.session.runner.SequenceState;
import io.quorate.sql.session.runner.SessionSequences;
import io.quorate.sql.session.runner.StatementContext;
import io.quorate.sql.session.runner.StatementResult;
import io.quorate.sql.session.transaction.ReadLocks;
import io.quorate.sql.session.transaction.SessionTransaction;
import io.quorate.sql.session.transaction.WriterId;
import io.quorate.sql.type.ObjectNames;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.ValueSize;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.api.LockMode;
import io.quorate.txn.api.TransactionOptions;
import io.quorate.txn.internal.InternalTransaction;
import io.quorate.txn.internal.LeafTransactions;
import io.quorate.txn.internal.LeafTransactions.Receipt;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One forwarded request in a [Delegate].
final class DelegateRun {
    private static final Logger log = LoggerFactory.getLogger(DelegateRun.class);

    /// Of the rows of all statements, and again of their writes.
    private static final int BYTES_MAX = 1 << 20;

    /// Of the rows of a routine run.
    private static final int ROUTINE_ROW_BYTES_MAX = 4 << 20;

    /// Of the rows that go into a receipt, and again of its notices.
    private static final int RECEIPT_BYTES_MAX = 32 << 10;

    /// After this long the gateway may have gone on without the answer.
    private static final long LATE_NANOS = ForwardWire.CALL_NANOS * 3 / 4;

    /// A commit that is still being refused then, as by full disks, is given up in time for the answer. Without one the gateway has
    /// to resolve the receipt, which needs a write too.
    private static final long COMMIT_NANOS = ForwardWire.CALL_NANOS * 7 / 8;

    private static final long NANOS_PER_MILLI = 1_000_000;

    private final Env env;
    private final Clock clock;
    private final LeafTransactions leaves;
    private final KeyLeaders leaders;
    private final NodeId node;
    private final Delegate delegate;
    private final SessionParts parts;
    private final SessionTransaction transactions;
    private final SessionSequences sequences;
    private final ForwardRequest request;

    /// Null unless the request is a routine run.
    private final @Nullable RoutineRun routine;

    private final long arrivedNanos;
    private final List<Result> results = new ArrayList<>();
    private final List<Values> used = new ArrayList<>(0);
    private final UsageTally tally;

    /// The counts of the statements that succeeded.
    private final List<UsageTally.Count> usage = new ArrayList<>();

    /// The table locks of the statements that succeeded; null unless the reply reports them.
    private final @Nullable Set<Lock> tableLocks;

    private LeafTransactions.@Nullable Leaf leaf;
    private LeafTransactions.@Nullable Whole whole;
    private int rowBytesLeft;
    private boolean isMisplaced;

    /// Whether statements have run, and none has locked a row. The snapshot of the first then does for the next.
    private boolean hasLockedNothing;

    // After the last statement that succeeded.
    private SequenceState sequenceState;
    private int hiddenRows;

    // Of a routine run.
    private List<Lock> plannedLocks = List.of();
    private long nestedStatements;
    private NestedTables nestedTables = NestedTables.NONE;
    private List<Notification> notifications = List.of();
    private RoutineWire.@Nullable Failure clientError;

    DelegateRun(
            Env env,
            LeafTransactions leaves,
            KeyLeaders leaders,
            Delegate delegate,
            ForwardRequest request,
            @Nullable RoutineRun routine) {
        this.routine = routine;
        this.leaves = leaves;
        this.leaders = leaders;
        this.delegate = delegate;
        this.request = request;
        tableLocks = request.scope() instanceof InLeaf ? new LinkedHashSet<>() : null;
        this.env = env;
        clock = env.clock();
        node = env.node();
        parts = delegate.parts();
        tally = parts.session().usage().tally();
        transactions = parts.session().transactions();
        sequences = parts.functions().sequences();
        arrivedNanos = clock.nanos();
        rowBytesLeft =
                request.scope() instanceof Whole
                        ? RECEIPT_BYTES_MAX
                        : routine == null ? BYTES_MAX : ROUTINE_ROW_BYTES_MAX;
        sequenceState = request.sequences();
        hiddenRows = request.hiddenRows();
    }

    ForwardReply run() {
        transactions.starter().delegateTo(this::begin);
        transactions
                .guard()
                .readLocks()
                .setRole(
                        request.scope() instanceof InLeaf
                                ? ReadLocks.Role.LEAF
                                : ReadLocks.Role.WHOLE);
        transactions
                .clock()
                .follow(
                        request.transactionMicros(),
                        request.statementMicros(),
                        request.routine() == null
                                ? request.statementMicros()
                                : request.routine().clockMicros());
        transactions.active().skipHiddenRowsTo(request.hiddenRows());
        transactions
                .captured()
                .setLeaf(request.scope() instanceof InLeaf ? Restart.NEEDS_GATEWAY::error : null);
        transactions
                .writerId()
                .setRoot(
                        request.scope() instanceof InLeaf
                                ? new WriterId.Root(
                                        request.transactionId(), Restart.NEEDS_GATEWAY::error)
                                : null);
        sequences.setMayDraw(!(request.scope() instanceof InLeaf scope && scope.hasSiblings()));
        transactions
                .deferred()
                .setPartial(request.scope() instanceof InLeaf scope && scope.hasChecks());
        parts.session().nestedTables().setListener(routine == null ? null : _ -> refuseEarly());
        try {
            Ending ending = attend(this::runAll);
            // Outside the delegate's own cancellation, this is that of the gateway.
            if (Cancellation.isWanted()
                    || (routine == null
                            ? clock.nanos() - arrivedNanos > LATE_NANOS
                            : routine.isCancelled())) {
                clientError = null;
                ending = takeBack(Ending.FAILED);
                if (leaf != null) {
                    leaf.abandon();
                }
            }
            return request.scope() instanceof Whole ? commit(ending) : replyOfLeaf(ending);
        } finally {
            transactions.completion().rollback();
            parts.workspaces().closeAll();
            parts.notices().take();
            sequences.discard();
            tally.take();
        }
    }

    private <T> T attend(Supplier<T> work) {
        RoutineRun polled = routine;
        return parts.attend(polled == null ? work : () -> polled.attend(work));
    }

    /// Sets the time limit, 0 for none. A routine run has its lease instead.
    private void limit(long nanos) {
        if (routine == null) {
            parts.cancels().limit(nanos);
        }
    }

    private InternalTransaction begin(TransactionOptions options) {
        return switch (request.scope()) {
            case InLeaf scope -> {
                leaf =
                        routine == null
                                ? leaves.beginLeaf(scope.seed())
                                : leaves.beginCompleteLeaf(
                                        scope.seed(), options.lockTimeoutMillis());
                if (routine != null) {
                    leaf.setWaitCheck(this::yieldUnreachedTables);
                }
                yield leaf.transaction();
            }
            case Whole(Receipt receipt, boolean isOptimistic) -> {
                whole =
                        leaves.beginWhole(
                                new TransactionOptions(
                                        options.isolation(),
                                        isOptimistic ? LockMode.OPTIMISTIC : LockMode.PESSIMISTIC,
                                        options.readOnly(),
                                        isOptimistic
                                                && routine == null
                                                && !request.calls()
                                                        .getFirst()
                                                        .nested()
                                                        .ranStatements(),
                                        0),
                                receipt);
                if (routine != null) {
                    whole.setLockTimeout(options.lockTimeoutMillis());
                }
                yield whole.transaction();
            }
        };
    }

    private Ending runAll() {
        Schema schema = parts.session().schema();
        if (schema.version() != request.schemaVersion()) {
            return Ending.FAILED;
        }
        sequences.inherit(request.sequences(), schema);
        long untilNanos = arrivedNanos + request.limitMillis() * NANOS_PER_MILLI / 2;
        for (Call call : request.calls()) {
            if (!results.isEmpty()
                    && (clock.nanos() - untilNanos > 0 || rowBytesLeft < BYTES_MAX / 2)) {
                break;
            }
            sequences.startJournal();
            try {
                results.add(runCall(call));
            } catch (RuntimeException | Error failure) {
                QuorateException error = InternalErrors.ofStatement(failure);
                if (reportToClient(error)) {
                    sequenceState = sequences.changes(schema);
                    return Ending.FAILED;
                }
                log.debug("statement goes back to its gateway sqlstate={}", error.sqlState());
                sequences.putBack(sequences.endJournal(), schema);
                sequenceState =
                        new SequenceState(
                                sequenceState.current(),
                                sequenceState.lastOid(),
                                sequences.changes(schema).drawn());
                if (!isLikelyAgain(error)) {
                    return Ending.FAILED;
                }
                delegate.forget(call);
                return Ending.UNSUITED;
            }
            used.addAll(sequences.endJournal());
            usage.addAll(tally.take());
            sequenceState = sequences.changes(schema);
            hiddenRows = transactions.active().hiddenRows();
            if (leaf != null) {
                leaf.checkpoint();
            }
        }
        return Ending.DONE;
    }

    /// Puts the error of a routine run into the reply. False if the gateway has to find out by a run of its own.
    private boolean reportToClient(QuorateException error) {
        if (routine == null || (leaf == null && whole == null) || lacksSchemaOfRoot()) {
            return false;
        }
        QuorateException visible = parts.runner().visible(error);
        // A statement that is its whole transaction can run again after a conflict.
        if (!BodyRules.mayHandle(visible, transactions)
                || BodyRules.mayComeFromDelegate(visible)
                || (whole != null && visible.code() == ErrorCode.SERIALIZATION_FAILURE)) {
            return false;
        }
        clientError = RoutineWire.Failure.of(visible);
        return true;
    }

    /// Whether the next run would be refused too. A schema change passes.
    private boolean isLikelyAgain(QuorateException error) {
        return Restart.of(error) == Restart.NEEDS_GATEWAY
                ? error.code() != ErrorCode.SERIALIZATION_FAILURE
                : (routine == null
                        ? error.code() == ErrorCode.QUERY_CANCELED
                        : BodyRules.mayComeFromDelegate(error));
    }

    private Result runCall(Call call) {
        return switch (request.routine() == null
                ? RoutineWire.Kind.PLANNED
                : request.routine().kind()) {
            case PLANNED -> runOne(call);
            case UTILITY -> runUtility(call);
            case PART -> runPart(call);
        };
    }

    private Result runPart(Call call) {
        beginStatement(call, List.of());
        StatementContext context = parts.runner().beginUtility();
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

    /// DO or CALL.
    private Result runUtility(Call call) {
        StatementHandle handle =
                delegate.utilities()
                        .prepare(
                                call.sql(),
                                call.parameterTypes().stream()
                                        .mapToInt(Integer::intValue)
                                        .toArray());
        List<SqlType> columns = RowBytes.typesOf(handle);
        requireTypes(columns, call.columnTypes());
        RowBytes rows = new RowBytes(columns);
        beginStatement(call, List.of());
        try (Portal portal = delegate.utilities().portal(handle, valuesOf(call, handle))) {
            portal.execute(0, row -> keep(row, rows));
        }
        return endUtility(call, rows.count(), rows.bytes());
    }

    private Result endUtility(Call call, int rowCount, ByteSlice rows) {
        requireTransferable();
        return new Result(
                0,
                rowCount,
                rows,
                ByteSlice.EMPTY,
                endStatement(call, !transactions.deferred().isEmpty()),
                CustomRuns.NONE,
                null);
    }

    private Result runOne(Call call) {
        limit(0);
        StatementHandle handle = delegate.prepare(call);
        @Nullable Object[] values = valuesOf(call, handle);
        PlanReport.Format explain = request.explain();
        Meter meter = explain == null ? null : new Meter(clock::nanos);
        RowStatement statement =
                new RowStatement(
                        schema -> parts.statements().planner().planOf(handle, values, schema),
                        values,
                        meter);

        statement.noteIf(hasLockedNothing, Fact.HAS_FRESH_TIMESTAMP);

        CustomRuns customRunsBefore = handle.choice().customRuns();
        CompiledPlan plan = statement.planFor(parts.session().schema());
        List<SqlType> columns = RowBytes.typesOf(plan.physical());
        requireTypes(columns, call.columnTypes());
        // Planning does not count, or a plan that is slow to make would never reach the cache.
        limit(request.limitMillis() * NANOS_PER_MILLI);
        RowBytes rows = new RowBytes(columns);
        DeferredChecks.Mark earlierChecks = transactions.deferred().mark();
        beginStatement(call, plan.locks().all());
        long affectedRows;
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
        }
        requireTransferable();
        if (results.isEmpty()
                && request.route() != null
                && plan.forwardability().keys().isEmpty()) {
            Home home =
                    leaders.of(
                            parts.session().nestedTables().runs(),
                            parts.session().callsBeforeStatement());
            isMisplaced = home == null || !home.node().equals(node);
        }
        ByteSlice checks =
                leaf == null ? ByteSlice.EMPTY : transactions.deferred().encodeSince(earlierChecks);
        ByteSlice changes = endStatement(call, checks.length() > 0);
        InternalTransaction transaction = transactions.active().current();
        hasLockedNothing =
                (results.isEmpty() || hasLockedNothing)
                        && transaction != null
                        && (!plan.physical().writes() || transaction.isOptimistic())
                        && !call.nested().ranStatements();
        if (transaction != null
                && hasLockedNothing
                && results.isEmpty()
                && request.calls().size() > 1) {
            // The snapshot that the later statements rely on. This one may have needed none.
            transaction.statement().readTimestamp();
        }
        rowBytesLeft -= rows.length() + checks.length() + changes.length();
        return new Result(
                affectedRows,
                rows.count(),
                rows.bytes(),
                checks,
                changes,
                handle.choice().customRuns().since(customRunsBefore),
                explain == null
                        ? null
                        : PlanReport.of(
                                Check.present(statement.lastPlan(), "it has run").physical(),
                                explain,
                                meter,
                                // The gateway's temporary tables may hide names.
                                delegate.hasTemporary()
                                        ? ObjectNames.NONE
                                        : parts.session().format().names()));
    }

    private static @Nullable Object[] valuesOf(Call call, StatementHandle handle) {
        requireTypes(handle.parameters(), call.parameterTypes());
        return handle.parameters().isEmpty()
                ? handle.literals()
                : handle.values(RowBytes.read(handle.parameters(), 1, call.values()).next());
    }

    private static void requireTypes(List<SqlType> types, List<Integer> expected) {
        if (!RowBytes.oidsOf(types).equals(expected)) {
            throw Restart.NEEDS_GATEWAY.error();
        }
    }

    /// @param planned the table locks of the statement's own plan
    private void beginStatement(Call call, List<Lock> planned) {
        plannedLocks = planned;
        if (request.holdsAdvisoryLocks() && results.isEmpty()) {
            transactions.locks().fenceRemote();
        }
        parts.bodies().allow(allowedFor(call));
        parts.session().nestedTables().start();
    }

    /// Ends a routine run that waits for a row while another session wants a table that the run has not reached. The root has locked
    /// that table in advance, so if that session holds the row, there would be a deadlock that PostgreSQL does not have.
    private void yieldUnreachedTables() {
        if (Stream.concat(
                        plannedLocks.stream(), request.calls().getFirst().nested().locks().stream())
                .anyMatch(lock -> transactions.locks().lacksContended(lock.tag(), lock.mode()))) {
            throw Restart.NEEDS_GATEWAY.mark(SchemaPin.schemaChanged());
        }
    }

    /// Notes what the statement has used, and returns a leaf's changes to published tables.
    private ByteSlice endStatement(Call call, boolean hasChecks) {
        nestedTables = parts.session().nestedTables().end();
        requireCovered(call, hasChecks);
        if (tableLocks != null) {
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

    private Allowed allowedFor(Call call) {
        if (delegate.hasTemporary()) {
            return Allowed.NOTHING;
        }
        if (routine != null) {
            return Allowed.ALL;
        }
        // Siblings share one snapshot, but each statement of a routine needs its own.
        boolean hasSiblings = request.scope() instanceof InLeaf scope && scope.hasSiblings();
        return call.nested().ranStatements() && !hasSiblings
                ? Allowed.STATEMENTS
                : Allowed.EXPRESSIONS;
    }

    /// Except in a routine run, the root of a leaf has locked, pinned and seeded the tables that it expected, so the routines must have
    /// used just those. It never has plans for their deferred checks.
    private void requireCovered(Call call, boolean hasChecks) {
        if (leaf != null
                && ((routine == null && !nestedTables.equals(call.nested()))
                        || (nestedTables.ranStatements() && hasChecks))) {
            throw Restart.NEEDS_GATEWAY.error();
        }
    }

    /// Ends a routine run as soon as it is certain to be refused. The search for triggers is linear, so it becomes ever rarer.
    private void refuseEarly() {
        requireSchemaOfRoot();
        if (leaf == null
                ? Long.bitCount(++nestedStatements) == 1 && transactions.deferred().hasTriggers()
                : isLeafTooLarge() || !transactions.deferred().isEmpty()) {
            throw Restart.NEEDS_GATEWAY.error();
        }
    }

    private void keep(@Nullable Object[] row, RowBytes rows) {
        if (rows.length() + ValueSize.ofRow(row) > rowBytesLeft) {
            throw Restart.NEEDS_GATEWAY.error();
        }
        rows.add(row);
    }

    /// Throws if the statement has left anything that a reply cannot carry, or ran under another schema.
    private void requireTransferable() {
        requireSchemaOfRoot();
        boolean hasMessages =
                !parts.notices().take().isEmpty() || transactions.channels().mark() > 0;
        if ((routine == null ? hasMessages : parts.cursors().hasDeclared())
                || transactions.deferred().hasTriggers()
                || isLeafTooLarge()) {
            throw Restart.NEEDS_GATEWAY.error();
        }
    }

    private void requireSchemaOfRoot() {
        if (lacksSchemaOfRoot()) {
            throw Restart.NEEDS_GATEWAY.mark(SchemaPin.schemaChanged());
        }
    }

    /// A routine run follows schema changes as any session does, unless its root keeps a snapshot. A root checks the relations afterwards.
    private boolean lacksSchemaOfRoot() {
        boolean followsChanges =
                routine != null
                        && (request.scope() instanceof Whole
                                || transactions.active().isolation() == Isolation.READ_COMMITTED);
        return !followsChanges && parts.session().schema().version() != request.schemaVersion();
    }

    private boolean isLeafTooLarge() {
        return leaf != null
                && leaf.bytes() > (routine == null ? BYTES_MAX : RoutineWire.LEAF_BYTES_MAX);
    }

    /// No statement counts after all.
    private Ending takeBack(Ending ending) {
        results.clear();
        used.addAll(sequenceState.drawn());
        sequenceState = new SequenceState(Map.of(), 0, List.copyOf(used));
        used.clear();
        return ending;
    }

    private ForwardReply replyOfLeaf(Ending ending) {
        return leaf == null
                ? reply(ending, null, Timestamp.ZERO)
                : reply(ending, leaf.delta(ForwardedDuplicate::encode), leaf.lastSeen());
    }

    private ForwardReply commit(Ending ending) {
        LeafTransactions.Whole running = whole;
        if (running == null || results.isEmpty()) {
            return reply(
                    ending, null, running == null ? Timestamp.ZERO : running.unusedTimestamp());
        }
        boolean writes = running.transaction().hasWrites();
        boolean isOptimistic = running.transaction().isOptimistic();
        Ending success = writes ? Ending.COMMITTED : Ending.DONE;
        try {
            if (writes) {
                running.putReceipt(
                        ForwardWire.encode(
                                reply(success, null, Timestamp.ZERO, RECEIPT_BYTES_MAX)));
            }
            attend(() -> {
                limit(Math.max(1, arrivedNanos + Slack.stretch(env, COMMIT_NANOS) - clock.nanos()));
                return parts.runner().commit();
            });
            usage.addAll(tally.take());
            // The commit may have corrected the route.
            return reply(success, null, running.unusedTimestamp());
        } catch (QuorateException error) {
            if (reportToClient(error)) {
                results.clear();
                return reply(Ending.FAILED, null, running.unusedTimestamp());
            }
            log.debug("commit goes back to its gateway sqlstate={}", error.sqlState());
            boolean lostRow =
                    Restart.of(error) == Restart.NEWER_ROW
                            && isOptimistic
                            && results.getFirst().affectedRows() == 1;
            Ending failure =
                    error.code() == ErrorCode.TRANSACTION_RESOLUTION_UNKNOWN
                            ? Ending.UNKNOWN
                            : lostRow ? Ending.CONFLICT : Ending.FAILED;
            return reply(takeBack(failure), null, running.unusedTimestamp());
        }
    }

    private ForwardReply reply(Ending ending, @Nullable ByteSlice delta, Timestamp timestamp) {
        return reply(ending, delta, timestamp, Long.MAX_VALUE);
    }

    private ForwardReply reply(
            Ending ending, @Nullable ByteSlice delta, Timestamp timestamp, long noticeBytesMax) {
        return new ForwardReply(
                List.copyOf(results),
                ending,
                delta,
                sequenceState,
                List.copyOf(used),
                hiddenRows == request.hiddenRows() ? 0 : hiddenRows,
                timestamp,
                isMisplaced,
                tableLocks == null ? null : List.copyOf(tableLocks),
                request.route() == null ? null : leaders.correctionOf(request.route()),
                usage.isEmpty() ? null : List.copyOf(usage),
                routine == null
                        ? null
                        : new RoutineWire.Effects(
                                routine.undelivered(noticeBytesMax),
                                notifications,
                                nestedTables,
                                clientError));
    }
}

package io.quorate.sql.session.forward;

import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.internal.LruMap;
import io.quorate.common.version.ClusterFeature;
import io.quorate.sql.api.Session.Notification;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.exec.CompiledPlan;
import io.quorate.sql.parse.ast.UtilityStatement;
import io.quorate.sql.session.forward.ForwardReply.Ending;
import io.quorate.sql.session.forward.KeyLeaders.Home;
import io.quorate.sql.session.prepared.StatementHandle;
import io.quorate.sql.session.runner.SessionSequences;
import io.quorate.sql.session.state.NoticeQueue;
import io.quorate.sql.session.state.SessionScope;
import io.quorate.sql.session.transaction.SessionTransaction;
import io.quorate.txn.api.LockMode;
import io.quorate.txn.internal.InternalTransaction;
import org.jspecify.annotations.Nullable;

/// Sends statements as [routine runs][RoutineWire], and has those [watched][RoutineWatch] that begin on the gateway.
final class RoutineForwarder {
    /// How often one statement is sent. The second time follows a passing cause, such as a schema change or a lost node.
    private static final int SENDS_MAX = 2;

    /// So many runs stay on the gateway after a refusal.
    private static final int RUNS_AFTER_REFUSAL = 16;

    private static final int REMEMBERED_MAX = 64;

    /// A complete seed up to this size costs no more than a partial one.
    private static final int CHEAP_SEED_BYTES_MAX = 16 << 10;

    /// More rows than these are unlikely to fit into a receipt.
    private static final int RECEIPT_ROWS_MAX = 500;

    private final ForwardingNode node;
    private final SessionScope session;
    private final SessionTransaction transactions;
    private final SessionSequences sequences;
    private final NoticeQueue notices;
    private final Requests requests;
    private final WholeForwarder wholes;

    /// By [#keyOf], how many more runs of a statement stay here. 0 if its last run did not need the session.
    private final LruMap<Long, Integer> runsToStay = LruMap.unbounded();

    // Of the client's running statement.
    private @Nullable RoutineWatch watch;
    private int sends;

    RoutineForwarder(
            ForwardingNode node,
            SessionScope session,
            SessionSequences sequences,
            NoticeQueue notices,
            Requests requests,
            WholeForwarder wholes) {
        this.node = node;
        this.session = session;
        this.sequences = sequences;
        this.notices = notices;
        this.requests = requests;
        this.wholes = wholes;
        transactions = session.transactions();
        transactions.starter().onSessionUse(this::keepHere);
    }

    /// Whether the cluster and the session allow a run whose tables are not known beforehand.
    boolean isAvailable(Schema schema) {
        return ClusterFeature.ROUTINE_RUNS.isActive(node.env())
                && schema.temporaryNamespace() == null
                && transactions.deferred().hasDefaultModes()
                && !transactions.deferred().mayReorderChecks();
    }

    boolean hasCheapSeed() {
        InternalTransaction open = transactions.active().current();
        return open == null || node.leaves().completeSeedBytes(open) <= CHEAP_SEED_BYTES_MAX;
    }

    /// Whether the other node should commit a statement that stands alone. A listening session gets its own notifications from its commit.
    boolean suitsReceipt(@Nullable CompiledPlan plan) {
        // After a leaf has come back, the transaction here is open and may hold row locks.
        return transactions.active().current() == null
                && !transactions.active().isReadOnly()
                && transactions.channels().listening().isEmpty()
                && (plan == null
                        || !plan.physical().returnsRows()
                        || plan.physical().root().rows() <= RECEIPT_ROWS_MAX);
    }

    /// Before a statement runs here, if it could be sent.
    void watch(StatementHandle handle) {
        if (sends >= SENDS_MAX) {
            return;
        }
        Integer left = runsToStay.get(keyOf(handle));
        if (left == null || left == 0) {
            startWatch(left != null && sends == 0);
        } else if (left == 1) {
            runsToStay.remove(keyOf(handle));
        } else {
            remember(handle, left - 1);
        }
    }

    void startWatch(boolean movesAtOnce) {
        watch = new RoutineWatch(node, session, sequences, notices, movesAtOnce);
    }

    /// Whether a run was sent since [#endStatement].
    boolean hasSent() {
        return sends > 0;
    }

    void keepHere() {
        if (watch != null) {
            watch.stop();
        }
    }

    /// Whether a statement has begun here, and can still move.
    boolean isWatching() {
        return watch != null && watch.isWatching();
    }

    /// See [RoutineWatch#undo].
    Home undo() {
        return Check.present(watch, "the statement was watched").undo();
    }

    /// A DO or CALL has ended without using the session, so its next run moves at its first statement.
    void noteSuited(StatementHandle handle) {
        remember(handle, 0);
    }

    /// Also after a part or a transaction of a procedure, which will not run again.
    void endStatement() {
        sends = 0;
        notices.forgetRelayed();
        keepHere();
        watch = null;
    }

    /// Returns a reply with a result, or throws the statement's error. With any other reply, or null, it has to run here.
    @Nullable ForwardReply send(StatementHandle handle, RoutineCall statement) {
        ForwardReply reply =
                send(
                        statement.plan() == null
                                ? RoutineWire.Kind.UTILITY
                                : RoutineWire.Kind.PLANNED,
                        statement);
        if (reply != null && reply.ending() == Ending.UNSUITED) {
            sends = SENDS_MAX;
            remember(handle, RUNS_AFTER_REFUSAL);
        }
        return reply;
    }

    /// The same, without remembering a refusal.
    @Nullable ForwardReply send(RoutineWire.Kind kind, RoutineCall statement) {
        sends++;
        RoutineWire.RunId id =
                new RoutineWire.RunId(session.login().processId(), node.env().clock().nanos());
        PolledCall call =
                new PolledCall(
                        node,
                        statement.home(),
                        new RoutineWire.Start(id, kind, transactions.clock().nowMicros()),
                        notices);
        ForwardReply reply =
                statement.commits()
                        ? wholes.send(
                                statement.call(),
                                transactions.active().lockMode() == LockMode.OPTIMISTIC,
                                statement.home(),
                                statement.schema(),
                                statement.explain(),
                                call::send)
                        : new RoutineLeaf(node, session, sequences, requests, statement).run(call);
        RoutineWire.Effects effects = reply == null ? null : reply.effects();
        boolean hasEnded = reply != null && (!reply.results().isEmpty() || reply.failure() != null);
        node.count(hasEnded ? 1 : 0, !hasEnded);
        if (effects != null && (hasEnded || Cancellation.isWanted())) {
            call.relay(effects.notices());
        }
        if (effects != null && hasEnded) {
            apply(effects, statement);
            return reply;
        }
        call.throwIfInterrupted();
        notices.expectRepetition();
        return reply;
    }

    private void apply(RoutineWire.Effects effects, RoutineCall statement) {
        if (effects.failure() != null) {
            throw effects.failure().toError();
        }
        for (Notification each : effects.notifications()) {
            transactions.channels().send(each.channel(), each.payload());
        }
        if (statement.plan() != null && effects.tables().ranStatements()) {
            statement.plan().forwardability().noteNested(effects.tables());
        }
    }

    private void remember(StatementHandle handle, int runs) {
        runsToStay.put(keyOf(handle), runs);
        if (runsToStay.size() > REMEMBERED_MAX) {
            runsToStay.pollFirstEntry();
        }
    }

    /// The same for statements that differ only in their constants, but the code of a DO counts.
    private static long keyOf(StatementHandle handle) {
        return !handle.hasPlan() && handle.statement() instanceof UtilityStatement.Do block
                ? block.code().hashCode()
                : handle.queryId();
    }
}

package io.quorate.sql.session.forward;

import io.quorate.common.check.Check;
import io.quorate.common.error.Restart;
import io.quorate.sql.catalog.statistics.UsageTally;
import io.quorate.sql.exec.CompiledPlan;
import io.quorate.sql.session.forward.KeyLeaders.Home;
import io.quorate.sql.session.runner.Fact;
import io.quorate.sql.session.runner.SessionSequences;
import io.quorate.sql.session.state.NoticeQueue;
import io.quorate.sql.session.state.SessionScope;
import io.quorate.sql.session.transaction.SessionTransaction;
import io.quorate.sql.session.transaction.UndoLog;
import io.quorate.txn.internal.Transaction;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Watches the first statements of the routines that a client's statement runs on its gateway. If another node leads their keys, it
/// throws [Restart#NEEDS_LEADER], and can undo them. Until then it holds their notices back.
final class RoutineWatch {
    /// So many statements on tables show that a routine is worth moving.
    private static final int STATEMENTS_MIN = 8;

    // A move repeats the reads so far, and sends the transaction's writes along. For each of these
    // amounts it takes one statement to justify that.
    private static final int KEYS_PER_STATEMENT = 1_024;
    static final int BYTES_PER_STATEMENT = 32 << 10;

    /// A transaction with more writes and locks does not move, since its leaf needs room to grow.
    static final int MOVED_BYTES_MAX = ForwardWire.COMPLETE_LEAF_BYTES_MAX / 2;

    /// A notice forces the decision. The statement then moves unless that costs more than so many statements.
    private static final int FORCED_COST_MAX = 32;

    private final ForwardingNode node;
    private final SessionScope session;
    private final SessionTransaction transactions;
    private final NoticeQueue notices;
    private final boolean movesAtOnce;

    // The state before the client's statement.
    private final boolean hadTransaction;
    private final long keysReadBefore;
    private final int noticesBefore;
    private final List<UsageTally.Count> usageBefore;
    private final UndoLog.Mark mark;
    private final Runnable restoreSequences;

    private int statements;
    private boolean isWatching = true;
    private @Nullable Home target;

    /// @param movesAtOnce whether an earlier run has shown that it does not need the session
    RoutineWatch(
            ForwardingNode node,
            SessionScope session,
            SessionSequences sequences,
            NoticeQueue notices,
            boolean movesAtOnce) {
        this.node = node;
        this.session = session;
        this.notices = notices;
        this.movesAtOnce = movesAtOnce;
        transactions = session.transactions();
        Transaction open = transactions.active().current();
        hadTransaction = open != null;
        keysReadBefore = open == null ? 0 : open.keysRead();
        noticesBefore = notices.queued();
        usageBefore = session.usage().tally().take();
        session.usage().tally().addAll(usageBefore);
        mark = transactions.undo().mark(UndoLog.Scope.MOVE);
        restoreSequences = sequences.restartPoint();
        notices.holdTentatively(this::stop);
        session.nestedTables().start();
        session.nestedTables().setListener(this::beforeStatement);
    }

    private void beforeStatement(CompiledPlan plan) {
        if (plan.forwardability().keys().isEmpty()) {
            return;
        }
        statements++;
        Transaction open = transactions.active().current();
        long bytes = open == null ? 0 : node.leaves().completeSeedBytes(open);
        long keys = open == null ? 0 : open.keysRead() - keysReadBefore;
        long cost = keys / KEYS_PER_STATEMENT + bytes / BYTES_PER_STATEMENT;
        boolean hasNotice = notices.queued() > noticesBefore;
        if ((hasNotice && cost > FORCED_COST_MAX) || (hadTransaction && bytes > MOVED_BYTES_MAX)) {
            stop();
        } else if (hasNotice || statements > Math.max(cost, movesAtOnce ? 0 : STATEMENTS_MIN)) {
            decide();
        }
    }

    private void decide() {
        Home home =
                node.leaders().of(session.nestedTables().runs(), session.callsBeforeStatement());
        if (node.leaderOf(home) == Fact.LED_BY_OTHER_NODE) {
            target = home;
            throw Restart.NEEDS_LEADER.error();
        }
        // The first statements may still find an unknown leader.
        if (home != null || statements > STATEMENTS_MIN) {
            stop();
        }
    }

    boolean isWatching() {
        return isWatching;
    }

    /// The statement stays here.
    void stop() {
        if (isWatching) {
            isWatching = false;
            session.nestedTables().setListener(null);
            notices.endTentativeHold();
        }
    }

    /// Undoes the statement after [Restart#NEEDS_LEADER], and returns where it should run.
    ///
    /// The statement's locks are released. The next run would count them as older than its savepoints, so no exception handler could
    /// release them, and it might wait for a row while it holds a later one.
    Home undo() {
        Check.that(isWatching, "a statement moves before it has used the session");
        if (!hadTransaction) {
            transactions.completion().abandonAlone();
        }
        mark.restore();
        restoreSequences.run();
        session.usage().tally().take();
        session.usage().tally().addAll(usageBefore);
        notices.expectRepetition();
        stop();
        transactions.settlement().forgetEnded();
        return Check.present(target, "it has decided to move");
    }
}

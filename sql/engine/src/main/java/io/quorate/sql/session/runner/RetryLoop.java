package io.quorate.sql.session.runner;

import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Trace;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.statistics.UsageTally;
import io.quorate.sql.session.state.NoticeQueue;
import io.quorate.sql.session.transaction.SessionTransaction;
import io.quorate.sql.session.transaction.UndoLog;

/// Runs the [Attempts] of a statement, and undoes each one that has to be repeated.
final class RetryLoop {
    private final SessionFunctions functions;
    private final NoticeQueue notices;
    private final SessionTransaction transactions;
    private final UsageTally usage;

    RetryLoop(SessionFunctions functions, NoticeQueue notices) {
        this.functions = functions;
        this.notices = notices;
        transactions = functions.session().transactions();
        usage = functions.session().usage().tally();
    }

    <T> T run(UndoLog.Scope scope, Attempts<T> attempts) {
        return notices.holding(
                () -> transactions.locks().restartable(() -> attemptUntilDone(scope, attempts)));
    }

    private <T> T attemptUntilDone(UndoLog.Scope scope, Attempts<T> attempts) {
        UndoLog.Mark mark = transactions.undo().mark(scope);
        usage.beginAttempt();
        try {
            while (true) {
                try {
                    return attempts.run();
                } catch (QuorateException error) {
                    if (!attempts.retryAfter(error)) {
                        throw error;
                    }
                    noteRestart(error);
                }
                mark.restore();
                usage.restartAttempt();
                Cancellation.check();
            }
        } finally {
            usage.endAttempt();
        }
    }

    /// See [NoticeQueue#settleHeld].
    void settleNotices() {
        notices.settleHeld();
    }

    /// Counts a restart of the running statement.
    void noteRestart(QuorateException cause) {
        Trace.current().addRestart(functions.env(), cause);
    }
}

package io.quorate.sql.session.state;

import io.quorate.common.env.Env;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.api.Client;
import io.quorate.sql.session.service.Alarm;
import io.quorate.sql.session.setting.Settings;
import io.quorate.sql.session.transaction.TransactionBlock;
import io.quorate.sql.session.transaction.TransactionListener;

/// Ends the connection of a session whose transaction outlasts `transaction_timeout`. For the session's thread.
public final class TransactionTimeout implements TransactionListener {
    private final Settings settings;
    private final TransactionBlock block;
    private final Alarm alarm;

    /// The limit of the running timer; 0 if there is none.
    private long limitMillis;

    public TransactionTimeout(Env env, Client client, Settings settings, TransactionBlock block) {
        this.settings = settings;
        this.block = block;
        alarm =
                new Alarm(
                        env,
                        "transaction-timeout",
                        () ->
                                client.disconnect(
                                        new QuorateException(
                                                ErrorCode.TRANSACTION_TIMEOUT,
                                                "terminating connection due to transaction timeout")));
    }

    /// Starts the timer unless it runs. A changed setting counts from now.
    public void start() {
        limit(settings.forStatements().transactionTimeoutMillis());
    }

    public void stop() {
        limit(0);
    }

    private void limit(long millis) {
        if (millis != limitMillis) {
            limitMillis = millis;
            alarm.set(millis * 1_000_000);
        }
    }

    @Override
    public void endTransaction(boolean committed) {
        stop();
        if (block.isInRoutine()) {
            // A procedure continues in a new transaction.
            start();
        }
    }

    @Override
    public void beforeCommit() {}

    @Override
    public void release(int savepointsLeft) {}

    @Override
    public void rollbackTo(int savepointsBefore) {}
}

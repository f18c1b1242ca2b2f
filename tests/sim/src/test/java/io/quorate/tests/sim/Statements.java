package io.quorate.tests.sim;

import io.quorate.common.env.Env;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.api.LockMode;
import io.quorate.txn.api.TransactionOptions;
import io.quorate.txn.internal.Transaction;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/// How every client of transactions begins them, runs their statements and takes their errors.
public final class Statements {
    /// A single statement, run again from its beginning on a conflict.
    public static final TransactionOptions AUTOCOMMIT =
            options(Isolation.READ_COMMITTED, LockMode.PESSIMISTIC, true);

    public static final TransactionOptions SNAPSHOT =
            options(Isolation.REPEATABLE_READ, LockMode.PESSIMISTIC, false);

    public static final List<TransactionOptions> KINDS =
            List.of(
                    options(Isolation.READ_COMMITTED, LockMode.PESSIMISTIC, false),
                    SNAPSHOT,
                    options(Isolation.READ_COMMITTED, LockMode.OPTIMISTIC, false),
                    options(Isolation.REPEATABLE_READ, LockMode.OPTIMISTIC, false),
                    AUTOCOMMIT);

    private static final int TRIES_MAX = 10;
    private static final int PATIENT_TRIES_MAX = 20;

    /// After these a transaction certainly did nothing.
    private static final Set<ErrorCode> ABORTS =
            EnumSet.of(
                    ErrorCode.NEWER_ROW,
                    ErrorCode.SERIALIZATION_FAILURE,
                    ErrorCode.DEADLOCK_DETECTED,
                    ErrorCode.LOCK_NOT_AVAILABLE,
                    ErrorCode.SNAPSHOT_TOO_OLD,
                    ErrorCode.QUERY_CANCELED,
                    ErrorCode.CANNOT_CONNECT_NOW);

    private Statements() {}

    /// Runs a statement, again on a newer snapshot if a row is newer than the one it has.
    public static void run(Transaction transaction, Runnable body) {
        transaction.beginStatement();
        for (int tries = 1; ; tries++) {
            try {
                body.run();
                transaction.statement().checkWrites();
                return;
            } catch (QuorateException error) {
                if (error.code() != ErrorCode.NEWER_ROW || tries == TRIES_MAX) {
                    throw error;
                }
                transaction.restartStatement();
            }
        }
    }

    /// Tries a step again: a cluster that has just started, or lost a node, has no leaders yet.
    public static void patiently(Env env, Runnable step) {
        for (int tries = 1; ; tries++) {
            try {
                step.run();
                return;
            } catch (QuorateException error) {
                if (tries == PATIENT_TRIES_MAX) {
                    throw error;
                }
                env.tasks().sleepNanos(200_000_000);
            }
        }
    }

    public static boolean isUnknown(QuorateException error) {
        return error.code() == ErrorCode.TRANSACTION_RESOLUTION_UNKNOWN;
    }

    /// Throws if it is an error that no client should get here.
    public static void checkAborted(QuorateException error) {
        if (!ABORTS.contains(error.code())) {
            throw new AssertionError("a client gets " + error.code(), error);
        }
    }

    private static TransactionOptions options(
            Isolation isolation, LockMode lockMode, boolean autocommit) {
        return new TransactionOptions(isolation, lockMode, false, autocommit, 0);
    }
}

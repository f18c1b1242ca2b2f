package io.quorate.example;

import java.sql.SQLException;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import org.springframework.stereotype.Component;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;

/// Runs SERIALIZABLE transactions until they commit.
@Component
class Transactions {
    private static final int ATTEMPTS = 20;

    /// Conflict, deadlock, node shutting down, no majority.
    private static final Set<String> RETRYABLE = Set.of("40001", "40P01", "57P01", "57P03");

    private final TransactionTemplate template;

    Transactions(PlatformTransactionManager manager) {
        template = new TransactionTemplate(manager);
        template.setIsolationLevel(TransactionDefinition.ISOLATION_SERIALIZABLE);
    }

    /// The work must be idempotent: a connection may be lost after the commit has succeeded.
    void run(Runnable work) {
        for (int attempt = 1; ; attempt++) {
            try {
                template.executeWithoutResult(status -> work.run());
                return;
            } catch (RuntimeException error) {
                if (attempt == ATTEMPTS || !isRetryable(error)) {
                    throw error;
                }
                long delayMillisMax = Math.min(1000, 5L << attempt);
                LockSupport.parkNanos(
                        ThreadLocalRandom.current().nextLong(delayMillisMax) * 1_000_000);
            }
        }
    }

    private static boolean isRetryable(Throwable error) {
        for (Throwable cause = error; cause != null; cause = cause.getCause()) {
            if (cause instanceof SQLException sql) {
                // HikariCP reports no state for a connection that it has already closed.
                String state = sql.getSQLState();
                return state == null || state.startsWith("08") || RETRYABLE.contains(state);
            }
        }
        return false;
    }
}

package io.quorate.sql.session.setting;

import io.quorate.sql.parse.lex.BackslashStrings;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.api.LockMode;
import java.util.Locale;
import java.util.function.UnaryOperator;

/// The parsed values of the settings that every statement reads. A timeout of 0 means none.
public record StatementSettings(
        String applicationName,
        long timeoutMillis,
        long transactionTimeoutMillis,
        long lockTimeoutMillis,
        long idleSessionMillis,
        long idleTransactionMillis,
        long workBytes,
        long temporaryFileBytesMax,
        String planCacheMode,
        LockMode lockMode,
        Isolation isolation,
        boolean isReadOnly,
        boolean isReplica,
        ReadConsistency readConsistency,
        long stalenessMillisMax,
        boolean forwards,
        boolean traces,
        boolean hasStandardStrings) {
    /// Which replicas answer reads, and how fresh.
    public enum ReadConsistency {
        LEADER,
        FOLLOWER,
        STALE
    }

    /// About 30 years, so that a deadline in nanoseconds cannot overflow.
    private static final long TIMEOUT_MILLIS_MAX = 1_000_000_000_000L;

    /// @param value looks up a setting by name
    static StatementSettings of(UnaryOperator<String> value) {
        return new StatementSettings(
                value.apply("application_name"),
                millis(value.apply("statement_timeout")),
                millis(value.apply("transaction_timeout")),
                millis(value.apply("lock_timeout")),
                millis(value.apply("idle_session_timeout")),
                millis(value.apply("idle_in_transaction_session_timeout")),
                SettingCatalog.WORK_MEMORY.amount(value.apply("work_mem")) * 1024,
                fileBytes(value.apply(Settings.TEMP_FILE_LIMIT)),
                value.apply("plan_cache_mode"),
                value.apply("transaction_mode").equals("optimistic")
                        ? LockMode.OPTIMISTIC
                        : LockMode.PESSIMISTIC,
                switch (value.apply("transaction_isolation")) {
                    case "serializable" -> Isolation.SERIALIZABLE;
                    case "repeatable read" -> Isolation.REPEATABLE_READ;
                    default -> Isolation.READ_COMMITTED;
                },
                value.apply("transaction_read_only").equals("on"),
                value.apply(Settings.REPLICATION_ROLE).equals("replica"),
                ReadConsistency.valueOf(value.apply("read_consistency").toUpperCase(Locale.ROOT)),
                SettingCatalog.STALENESS.amount(value.apply("max_staleness")),
                value.apply("statement_forwarding").equals("on"),
                value.apply("tracing").equals("on"),
                value.apply(BackslashStrings.SETTING).equals("on"));
    }

    /// -1 for no limit.
    private static long fileBytes(String limit) {
        return limit.equals("-1") ? -1 : SettingCatalog.FILE_LIMIT.amount(limit) * 1024;
    }

    private static long millis(String timeout) {
        return Math.min(SettingCatalog.TIMEOUT.amount(timeout), TIMEOUT_MILLIS_MAX);
    }
}

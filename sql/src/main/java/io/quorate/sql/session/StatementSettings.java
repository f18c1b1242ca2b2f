package io.quorate.sql.session;

import io.quorate.txn.api.Isolation;
import io.quorate.txn.api.LockMode;
import java.util.function.UnaryOperator;

/// The settings that every statement asks for, read once.
///
/// @param timeoutMillis 0 for none, as `lockTimeoutMillis`
/// @param planCacheMode one of [PlanChoice#MODES]
/// @param inBlock between BEGIN and COMMIT
/// @param byDefault elsewhere
record StatementSettings(
        String applicationName,
        long timeoutMillis,
        long lockTimeoutMillis,
        long workBytes,
        String planCacheMode,
        LockMode lockMode,
        Modes inBlock,
        Modes byDefault) {
    /// Of a transaction.
    record Modes(Isolation isolation, boolean isReadOnly) {
        private Modes(String isolation, String readOnly) {
            this(
                    isolation.equals("repeatable read")
                            ? Isolation.REPEATABLE_READ
                            : Isolation.READ_COMMITTED,
                    readOnly.equals("on"));
        }
    }

    /// @param value of a setting, by its name
    static StatementSettings of(UnaryOperator<String> value) {
        return new StatementSettings(
                value.apply("application_name"),
                SettingDefinition.toMillis(value.apply("statement_timeout")),
                SettingDefinition.toMillis(value.apply("lock_timeout")),
                MemoryAmount.toBytes(value.apply("work_mem")),
                value.apply("plan_cache_mode"),
                value.apply("transaction_mode").equals("optimistic")
                        ? LockMode.OPTIMISTIC
                        : LockMode.PESSIMISTIC,
                new Modes(
                        value.apply("transaction_isolation"), value.apply("transaction_read_only")),
                new Modes(
                        value.apply("default_transaction_isolation"),
                        value.apply("default_transaction_read_only")));
    }
}

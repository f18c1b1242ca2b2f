package io.quorate.tests.sim.hot;

import io.quorate.common.error.QuorateException;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// One statement of a transaction.
///
/// @param sql called just before the statement is sent
/// @param listener takes the reply, unless the gateway dies or an earlier statement fails
/// @param expected the SQLSTATEs, or their classes, that the statement may get without a fault
record Step(
        Supplier<String> sql,
        Consumer<Reply> listener,
        List<String> expected,
        Savepoint savepoint) {
    /// Whether the statement has a savepoint. With one, an interactive transaction survives its error.
    enum Savepoint {
        NONE,
        UNDONE,
        UNDONE_ON_ERROR
    }

    static Step of(String sql) {
        return of(() -> sql, _ -> {});
    }

    static Step of(Supplier<String> sql, Consumer<Reply> listener) {
        return new Step(sql, listener, List.of(), Savepoint.NONE);
    }

    Step expecting(String... sqlStates) {
        return new Step(sql, listener, List.of(sqlStates), savepoint);
    }

    Step in(Savepoint newSavepoint) {
        return new Step(sql, listener, expected, newSavepoint);
    }

    boolean expects(QuorateException error) {
        return expected.stream().anyMatch(error.sqlState()::startsWith);
    }
}

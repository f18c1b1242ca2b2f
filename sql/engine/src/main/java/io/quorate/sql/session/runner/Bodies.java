package io.quorate.sql.session.runner;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.function.Volatility;
import io.quorate.sql.nested.BodyRunner;
import io.quorate.txn.internal.Transaction;
import org.jspecify.annotations.Nullable;

/// Runs the bodies of a session's routines.
public interface Bodies {
    /// See [io.quorate.sql.nested.RoutineHost#enter].
    BodyRunner enterFunction(StatementContext caller, Volatility volatility);

    /// For CALL and DO.
    ///
    /// @param caller of the utility statement
    /// @param mayEndTransaction false to refuse COMMIT and ROLLBACK even outside a transaction block
    BodyRunner enterProcedure(StatementContext caller, boolean mayEndTransaction);

    /// For a built-in function that writes. See [InnerStatements#requireSessionTransaction].
    void requireSessionTransaction();

    /// See [io.quorate.sql.function.CallContext#currentRowKey].
    @Nullable ByteSlice currentRowKey(
            String cursor, long tableOid, Schema schema, Transaction transaction);

    /// See [io.quorate.sql.function.CallContext#noteRowMove].
    void noteRowMove(ByteSlice key, @Nullable ByteSlice newKey);
}

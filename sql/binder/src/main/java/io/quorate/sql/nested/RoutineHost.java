package io.quorate.sql.nested;

import io.quorate.common.error.Restart;
import io.quorate.sql.function.CallContext;
import io.quorate.sql.function.Volatility;

/// The session behind a [CallContext], for functions that run statements.

public interface RoutineHost {
    /// Throws 0A000 where expressions are evaluated without a session.
    static RoutineHost of(CallContext context) {
        if (context instanceof RoutineHost host) {
            return host;
        }
        throw Restart.NEEDS_SESSION.error("a user-defined function cannot be called here");
    }

    /// Begins one call. The runner must be closed before the calling statement goes on. Throws 54001 if too many are open.
    ///
    /// Each statement of a VOLATILE function sees all earlier writes and, at READ COMMITTED, takes a new snapshot. Those of
    /// other functions see what the calling statement sees, and cannot write.
    BodyRunner enter(Volatility volatility);

    /// For the result of a set-returning function. It lasts as long as the calling statement, and spills to disk.
    RowStore newRowStore();
}

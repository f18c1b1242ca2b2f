package io.quorate.sql.exec.coprocessor;

import io.quorate.sql.algebra.Expr;
import org.jspecify.annotations.Nullable;

/// Computes expressions over one row at a time, as the gateway does.
public interface RowFunctions {
    /// For use by one thread.
    RowFunction compile(Expr expr);

    /// A compiled expression.
    interface RowFunction {
        @Nullable Object apply(@Nullable Object[] row);
    }
}

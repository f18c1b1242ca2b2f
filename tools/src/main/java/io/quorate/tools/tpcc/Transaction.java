package io.quorate.tools.tpcc;

import java.sql.SQLException;

/// A business transaction with its input, so that a retry repeats the same request.
sealed interface Transaction permits NewOrder, Payment, OrderStatus, Delivery, StockLevel {
    /// Runs all statements and ends the database transaction, unless it throws.
    void run(Session session) throws SQLException;
}

package io.quorate.tools.tpcc;

import java.sql.SQLException;
import java.util.Optional;

/// A business transaction with its input, so that a retry repeats the same request.
sealed interface Transaction permits NewOrder, Payment, OrderStatus, Delivery, StockLevel {
    /// Runs all statements and ends the database transaction, unless it throws.
    ///
    /// @return the order that it committed, if any
    Optional<PlacedOrder> run(Session session) throws SQLException;
}

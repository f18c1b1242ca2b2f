package io.quorate.tools.tpcc;

import io.quorate.tools.bank.SqlStates;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/// One client. It belongs to a warehouse, and draws its transactions from a shuffled deck.
final class Terminal {
    private final Session session;
    private final RandomValues random;
    private final int warehouse;

    /// For its stock-level transactions.
    private final int district;

    private final List<TransactionType> deck = new ArrayList<>();

    /// A transaction that ended as it should.
    ///
    /// @param latencyNanos of all attempts together
    record Completed(TransactionType type, long endNanos, long latencyNanos, int retries) {}

    /// @param number from 0
    Terminal(Session session, Scale scale, int number, long seed) {
        this.session = session;
        random = new RandomValues(seed, scale);
        warehouse = number % scale.warehouses() + 1;
        district = number / scale.warehouses() % Scale.DISTRICTS + 1;
    }

    /// Runs the next transaction, again after each serialization failure or deadlock.
    Completed runNext() throws SQLException {
        TransactionType type = drawCard();
        Transaction transaction =
                switch (type) {
                    case NEW_ORDER -> NewOrder.draw(random, warehouse);
                    case PAYMENT -> Payment.draw(random, warehouse);
                    case ORDER_STATUS -> OrderStatus.draw(random, warehouse);
                    case DELIVERY -> Delivery.draw(random, warehouse);
                    case STOCK_LEVEL -> StockLevel.draw(random, warehouse, district);
                };
        long start = System.nanoTime();
        for (int retries = 0; ; retries++) {
            try {
                transaction.run(session);
                long end = System.nanoTime();
                return new Completed(type, end, end - start, retries);
            } catch (SQLException error) {
                if (!SqlStates.isConflict(error)) {
                    throw new SQLException(
                            "%s failed with %s: %s"
                                    .formatted(type.label, error.getSQLState(), error.getMessage()),
                            error.getSQLState(),
                            error);
                }
                session.rollback();
            }
        }
    }

    private TransactionType drawCard() {
        if (deck.isEmpty()) {
            for (TransactionType type : TransactionType.values()) {
                deck.addAll(Collections.nCopies(type.cards, type));
            }
            random.shuffle(deck);
        }
        return deck.removeLast();
    }
}

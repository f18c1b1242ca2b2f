package io.quorate.tools.tpcc;

import io.quorate.tools.CommandSessions;
import io.quorate.tools.bank.SqlStates;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/// One client. It belongs to a warehouse, and draws its transactions from a shuffled deck.
public final class Terminal implements AutoCloseable {
    private final Session session;
    private final RandomValues random;
    private final int warehouse;

    /// For its stock-level transactions.
    private final int district;

    private final List<TransactionType> deck = new ArrayList<>();

    /// A transaction that ended as it should.
    ///
    /// @param latencyNanos of all attempts together
    public record Completed(
            TransactionType type,
            long endNanos,
            long latencyNanos,
            int retries,
            Optional<PlacedOrder> order) {}

    /// Connects to the server.
    ///
    /// @param number from 0
    public Terminal(String url, Scale scale, int number, long seed) throws SQLException {
        this(CommandSessions.openForWorkload(url), scale, number, seed);
    }

    /// Takes over a connection, and closes it in the end.
    public Terminal(Connection connection, Scale scale, int number, long seed) throws SQLException {
        session = new Session(connection);
        random = new RandomValues(seed, scale);
        warehouse = number % scale.warehouses() + 1;
        district = number / scale.warehouses() % Scale.DISTRICTS + 1;
    }

    /// Runs the next transaction, again after each serialization failure or deadlock.
    public Completed runNext() throws SQLException {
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
                Optional<PlacedOrder> order = transaction.run(session);
                long end = System.nanoTime();
                return new Completed(type, end, end - start, retries, order);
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

    @Override
    public void close() throws SQLException {
        session.close();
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

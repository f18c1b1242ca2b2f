package io.quorate.tests.sim.locality;

import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// What a client of the [Shop] does. `#` stands for the number of the run.
enum Operation {
    READ_BY_KEY("SELECT * FROM customers WHERE id = #"),
    READ_BY_UNIQUE_INDEX("SELECT * FROM customers WHERE email = 'c#@example.com'"),
    JOIN_OF_50_ROWS(
            """
            SELECT o.id, l.quantity, p.price FROM orders o JOIN lines l ON l.order_id = o.id \
            JOIN products p ON p.id = l.product WHERE o.customer = #\
            """),
    SUBQUERY_FOR_10_ROWS(
            """
            SELECT o.id, (SELECT sum(quantity) FROM lines l WHERE l.order_id = o.id) \
            FROM orders o WHERE o.customer = #\
            """),
    UPDATE_BY_KEY("UPDATE customers SET balance = balance + 1 WHERE id = #"),
    UPDATE_WITH_BEFORE_TRIGGER("UPDATE profiles SET visits = visits + 1 WHERE id = #"),
    INSERT_WITH_SERIAL_KEY("INSERT INTO orders (total) VALUES (#)"),
    UPSERT(
            """
            INSERT INTO products VALUES (#, 0, 1, 1) \
            ON CONFLICT (id) DO UPDATE SET stock = products.stock + 1\
            """),
    INSERT_WITH_FOREIGN_KEY("INSERT INTO orders (customer, total) VALUES (20#, 0)"),
    UPDATE_10_ROWS_BY_INDEX("UPDATE products SET price = price + 1 WHERE category = 1#"),
    INSERT_SELECT_50_ROWS(
            """
            INSERT INTO orders (customer, total) \
            SELECT id, # FROM customers WHERE id BETWEEN 301 AND 350\
            """),
    DELETE_10_ROWS_CASCADING_TO_50("DELETE FROM orders WHERE customer = 5#"),
    TRANSFER_IN_A_FUNCTION("SELECT transfer(41#, 42#, #)"),
    TRANSACTION_OF_2_UPDATES(
            "BEGIN",
            "UPDATE customers SET balance = balance - 1 WHERE id = #",
            "UPDATE customers SET balance = balance + 1 WHERE id = 40#",
            "COMMIT"),
    CHECKOUT_OF_12_STATEMENTS(
            "BEGIN",
            "SELECT id FROM customers WHERE email = 'c21#@example.com'",
            "INSERT INTO orders (customer, total) VALUES (21#, 0) RETURNING id",
            "SELECT price FROM products WHERE id = 10#",
            "UPDATE products SET stock = stock - 1 WHERE id = 10#",
            "INSERT INTO lines VALUES (currval('orders_id_seq'), 1, 10#, 1)",
            "SELECT price FROM products WHERE id = 50#",
            "UPDATE products SET stock = stock - 1 WHERE id = 50#",
            "INSERT INTO lines VALUES (currval('orders_id_seq'), 2, 50#, 1)",
            "SELECT price FROM products WHERE id = 90#",
            "UPDATE products SET stock = stock - 1 WHERE id = 90#",
            "INSERT INTO lines VALUES (currval('orders_id_seq'), 3, 90#, 1)",
            "UPDATE customers SET balance = balance - 1 WHERE id = 21#",
            "COMMIT"),
    BATCH_OF_50_INSERTS(
            row -> "INSERT INTO customers VALUES (1#0" + row + ", 'new#-" + row + "', 0)"),
    BATCH_OF_50_UPDATES(row -> "UPDATE products SET stock = stock + 1 WHERE id = " + row + "#");

    @SuppressWarnings("ImmutableEnumChecker") // The lists are unmodifiable.
    private final List<List<String>> requests;

    /// Statements that the client waits for one by one.
    Operation(String... statements) {
        requests = Stream.of(statements).map(List::of).toList();
    }

    /// A pipeline of BEGIN and 50 statements, and then COMMIT.
    Operation(IntFunction<String> statement) {
        List<String> pipeline = new ArrayList<>(List.of("BEGIN"));
        IntStream.range(10, 60).mapToObj(statement).forEach(pipeline::add);
        requests = List.of(List.copyOf(pipeline), List.of("COMMIT"));
    }

    /// The statements up to each Sync.
    ///
    /// @param run 1 to 9
    List<List<String>> requests(int run) {
        return requests.stream()
                .map(request -> request.stream().map(sql -> sql.replace("#", "" + run)).toList())
                .toList();
    }
}

"""The schema and the operations of tests/sim's `Shop` and `Operation`, with parameters in place of literals."""

from typing import NamedTuple

Statement = tuple[str | int, ...]  # the text, with ? for each parameter, and the parameters


class Operation(NamedTuple):
    statements: list[Statement]  # neighbours with the same text are a batch
    rows: int  # returned or changed by all of them
    reset: tuple[str, ...] = ()  # runs before each repetition, and is not timed


TABLES = ["customers", "products", "orders", "lines"]

LINES = "INSERT INTO lines SELECT o, l, 1 + (o * 7 + l * 131) % 1000, 1 FROM generate_series({}) o, generate_series(1, 5) l"

# Customer c has the orders c, c + 100 and so on, and each order has five lines.
SCHEMA = [
    "CREATE TABLE customers (id int PRIMARY KEY, email text UNIQUE, balance int)",
    "CREATE TABLE products (id int PRIMARY KEY, category int, price int, stock int)",
    "CREATE INDEX ON products (category)",
    "CREATE TABLE orders (id serial PRIMARY KEY, customer int REFERENCES customers, total int)",
    "CREATE INDEX ON orders (customer)",
    "CREATE TABLE lines (order_id int REFERENCES orders ON DELETE CASCADE, line int,"
    " product int REFERENCES products, quantity int, PRIMARY KEY (order_id, line))",
    "INSERT INTO customers SELECT i, 'c' || i || '@example.com', 0 FROM generate_series(1, 500) i",
    "INSERT INTO products SELECT i, i % 100, i, 1000 FROM generate_series(1, 1000) i",
    "INSERT INTO orders (customer, total) SELECT 1 + i % 100, 0 FROM generate_series(0, 999) i",
    LINES.format("1, 1000"),
    "ANALYZE",
]

DEBIT = "UPDATE customers SET balance = balance - ? WHERE id = ?"
CREDIT = "UPDATE customers SET balance = balance + ? WHERE id = ?"


def transaction(*statements: Statement) -> list[Statement]:
    return [("BEGIN",), *statements, ("COMMIT",)]


def buy(line: int, product: int) -> list[Statement]:
    return [
        ("SELECT price FROM products WHERE id = ?", product),
        ("UPDATE products SET stock = stock - ? WHERE id = ?", 1, product),
        ("INSERT INTO lines VALUES (currval('orders_id_seq'), ?, ?, ?)", line, product, 1),
    ]


OPERATIONS = {
    "READ_BY_KEY": Operation([("SELECT * FROM customers WHERE id = ?", 1)], 1),
    "READ_BY_UNIQUE_INDEX": Operation([("SELECT * FROM customers WHERE email = ?", "c1@example.com")], 1),
    "JOIN_OF_50_ROWS": Operation(
        [("SELECT o.id, l.quantity, p.price FROM orders o JOIN lines l ON l.order_id = o.id"
          " JOIN products p ON p.id = l.product WHERE o.customer = ?", 1)], 50),
    "SUBQUERY_FOR_10_ROWS": Operation(
        [("SELECT o.id, (SELECT sum(quantity) FROM lines l WHERE l.order_id = o.id) FROM orders o WHERE o.customer = ?", 1)],
        10),
    "UPDATE_BY_KEY": Operation([(CREDIT, 1, 1)], 1),
    "INSERT_WITH_SERIAL_KEY": Operation([("INSERT INTO orders (total) VALUES (?)", 1)], 1),
    "UPSERT": Operation(
        [("INSERT INTO products VALUES (?, ?, ?, ?) ON CONFLICT (id) DO UPDATE SET stock = products.stock + 1", 1, 0, 1, 1)], 1),
    "INSERT_WITH_FOREIGN_KEY": Operation([("INSERT INTO orders (customer, total) VALUES (?, ?)", 201, 0)], 1),
    "UPDATE_10_ROWS_BY_INDEX": Operation([("UPDATE products SET price = price + ? WHERE category = ?", 1, 11)], 10),
    "INSERT_SELECT_50_ROWS": Operation(
        [("INSERT INTO orders (customer, total) SELECT id, ? FROM customers WHERE id BETWEEN ? AND ?", 1, 301, 350)], 50,
        reset=("DELETE FROM orders WHERE id > 1000",)),
    "DELETE_10_ROWS_CASCADING_TO_50": Operation(
        [("DELETE FROM orders WHERE customer = ?", 51)], 10,
        reset=("INSERT INTO orders SELECT o, 51, 0 FROM generate_series(51, 1000, 100) o ON CONFLICT DO NOTHING",
               LINES.format("51, 1000, 100") + " ON CONFLICT DO NOTHING")),
    "TRANSACTION_OF_2_UPDATES": Operation(transaction((DEBIT, 1, 1), (CREDIT, 1, 401)), 2),
    "CHECKOUT_OF_12_STATEMENTS": Operation(
        transaction(
            ("SELECT id FROM customers WHERE email = ?", "c211@example.com"),
            ("INSERT INTO orders (customer, total) VALUES (?, ?) RETURNING id", 211, 0),
            *buy(1, 101), *buy(2, 501), *buy(3, 901),
            (DEBIT, 1, 211)), 12),
    "BATCH_OF_50_INSERTS": Operation(
        transaction(*(("INSERT INTO customers VALUES (?, ?, ?)", 11000 + row, f"new-{row}", 0) for row in range(10, 60))), 50,
        reset=("DELETE FROM customers WHERE id > 500",)),
    "BATCH_OF_50_UPDATES": Operation(
        transaction(*(("UPDATE products SET stock = stock + ? WHERE id = ?", 1, 10 * row + 1) for row in range(10, 60))), 50),
}

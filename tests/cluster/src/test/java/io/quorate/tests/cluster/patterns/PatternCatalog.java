package io.quorate.tests.cluster.patterns;

import java.sql.SQLException;
import java.util.List;

/// The patterns. To add one, write a method and list it in [#all]. Its name becomes that of a schema.
final class PatternCatalog {
    /// There are spare jobs, since PostgreSQL's loops lock ten rows at a time.
    private static final String JOBS =
            """
            CREATE TABLE job (id int PRIMARY KEY, state text NOT NULL DEFAULT 'new');
            CREATE TABLE result (job int NOT NULL);
            INSERT INTO job SELECT generate_series(1, {requests} + 100);
            """;

    private static final String ORDER_COLUMNS =
            """
            (id serial PRIMARY KEY, shop int NOT NULL DEFAULT 1, at timestamptz NOT NULL DEFAULT now(),
             paid int NOT NULL DEFAULT 0, revision int NOT NULL DEFAULT 0)
            """;

    private PatternCatalog() {}

    static List<ApplicationPattern> all() {
        return List.of(
                carts(),
                transfers(),
                randomSlots(),
                leastUsedSlot(),
                skipLockedQueue(),
                claimLoop(),
                claimByLimit(),
                upserts(),
                triggerTotals(),
                handledShortage(),
                joinedBackfill(),
                recentBackfill(),
                partitionedBackfill(),
                columnMigrations(),
                reloadedTable(),
                partitionsAndViews());
    }

    // Locks in a fixed order.

    /// A new item has a random id, so it may sort before those that another client has locked.
    private static ApplicationPattern carts() {
        return new ApplicationPattern(
                        "carts",
                        """
                        CREATE TABLE item (id uuid PRIMARY KEY, cart int NOT NULL, quantity int NOT NULL);
                        CREATE INDEX ON item (cart);
                        INSERT INTO item SELECT md5(g::text)::uuid, g, 0 FROM generate_series(1, 2) g
                        """,
                        client -> {
                            int cart = client.pick(2);
                            client.begin();
                            Object first =
                                    client.value(
                                            "SELECT id FROM item WHERE cart = ? ORDER BY id FOR UPDATE",
                                            cart);
                            client.run(
                                    "UPDATE item SET quantity = quantity + 1 WHERE id = ?", first);
                            client.run("INSERT INTO item VALUES (?, ?, 1)", client.uuid(), cart);
                            client.commit();
                        })
                .expect("SELECT sum(quantity) FROM item", "SELECT 2 * {requests}");
    }

    /// The application computes the new balance from the one that it has read.
    private static ApplicationPattern transfers() {
        return new ApplicationPattern(
                        "transfers",
                        """
                        CREATE TABLE account (id int PRIMARY KEY, balance int NOT NULL);
                        INSERT INTO account SELECT generate_series(1, 4), 1000
                        """,
                        client -> {
                            int from = client.pick(4);
                            int to = client.pick(4);
                            client.begin();
                            client.run(
                                    "SELECT FROM account WHERE id IN (?, ?) ORDER BY id FOR UPDATE",
                                    from,
                                    to);
                            Object balance =
                                    client.value("SELECT balance FROM account WHERE id = ?", from);
                            client.run(
                                    "UPDATE account SET balance = ? - 7 WHERE id = ?",
                                    balance,
                                    from);
                            client.run("UPDATE account SET balance = balance + 7 WHERE id = ?", to);
                            client.commit();
                        })
                .expect("SELECT sum(balance) FROM account", "SELECT 4000");
    }

    // Counters.

    private static ApplicationPattern randomSlots() {
        return counter(
                "random_slots",
                """
                INSERT INTO counter VALUES (floor(random() * 4), 1)
                ON CONFLICT (slot) DO UPDATE SET n = counter.n + 1
                """);
    }

    private static ApplicationPattern leastUsedSlot() {
        return counter(
                "least_used_slot",
                """
                UPDATE counter SET n = n + 1
                WHERE slot = (SELECT slot FROM counter ORDER BY n, slot LIMIT 1 FOR UPDATE)
                """);
    }

    private static ApplicationPattern counter(String name, String increment) {
        return new ApplicationPattern(
                        name,
                        """
                        CREATE TABLE counter (slot int PRIMARY KEY, n int NOT NULL);
                        CREATE TABLE visit (page int);
                        INSERT INTO counter SELECT generate_series(0, 2), 0
                        """,
                        client -> {
                            client.begin();
                            client.run(increment);
                            client.run("INSERT INTO visit VALUES (?)", client.pick(100));
                            client.commit();
                        })
                .expect("SELECT sum(n) FROM counter", "SELECT {requests}");
    }

    // Job queues. A worker that finds no job fails, since there are always enough.

    private static ApplicationPattern skipLockedQueue() {
        return queue(
                        "skip_locked_queue",
                        JOBS,
                        """
                        DELETE FROM job WHERE id = (SELECT id FROM job ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED)
                        RETURNING id
                        """)
                .expect("SELECT count(DISTINCT job) FROM result", "SELECT {requests}")
                .expect("SELECT count(*) FROM job", "SELECT 100");
    }

    private static ApplicationPattern claimLoop() {
        return queue(
                        "claim_loop",
                        JOBS
                                + """
                                CREATE TABLE paused (job int PRIMARY KEY);
                                INSERT INTO paused VALUES (2), (5);
                                CREATE FUNCTION claim() RETURNS int LANGUAGE plpgsql AS $$
                                DECLARE candidate int;
                                BEGIN
                                    FOR candidate IN
                                        SELECT id FROM job
                                        WHERE state = 'new' AND NOT EXISTS (SELECT FROM paused WHERE paused.job = job.id)
                                        ORDER BY id FOR UPDATE SKIP LOCKED
                                    LOOP
                                        UPDATE job SET state = 'taken' WHERE id = candidate;
                                        RETURN candidate;
                                    END LOOP;
                                    RETURN NULL;
                                END $$
                                """,
                        "SELECT claim()")
                .expect("SELECT count(DISTINCT job) FROM result", "SELECT {requests}")
                .expect("SELECT count(*) FROM result JOIN paused USING (job)", "SELECT 0");
    }

    /// PostgreSQL does not run the subquery again after a wait, and so gives one job to several workers.
    private static ApplicationPattern claimByLimit() {
        return queue(
                        "claim_by_limit",
                        JOBS,
                        """
                        UPDATE job SET state = 'taken'
                        WHERE id = (SELECT id FROM job WHERE state = 'new' ORDER BY id LIMIT 1)
                        RETURNING id
                        """)
                .expect(
                        "SELECT count(DISTINCT job) FROM result",
                        "SELECT count(*) FROM job WHERE state = 'taken'")
                .expectOfQuorate("SELECT count(DISTINCT job) FROM result", "SELECT {requests}");
    }

    private static ApplicationPattern queue(String name, String schema, String claim) {
        return new ApplicationPattern(
                name,
                schema,
                client -> {
                    client.begin();
                    client.run("INSERT INTO result VALUES (?)", client.value(claim));
                    client.commit();
                });
    }

    // Upserts, triggers and routines.

    /// A request finds or creates a tag, and counts three of its days in order.
    private static ApplicationPattern upserts() {
        return new ApplicationPattern(
                        "upserts",
                        """
                        CREATE TABLE tag (id serial PRIMARY KEY, name text UNIQUE NOT NULL);
                        CREATE TABLE daily (tag int REFERENCES tag, day int, hits int NOT NULL, PRIMARY KEY (tag, day))
                        """,
                        client -> {
                            String name = "tag " + client.pick(3);
                            client.begin();
                            client.run(
                                    "INSERT INTO tag (name) VALUES (?) ON CONFLICT DO NOTHING",
                                    name);
                            client.run(
                                    """
                                    INSERT INTO daily SELECT ?, ? + g, 1 FROM generate_series(0, 2) g ORDER BY g
                                    ON CONFLICT (tag, day) DO UPDATE SET hits = daily.hits + excluded.hits
                                    """,
                                    client.value("SELECT id FROM tag WHERE name = ?", name),
                                    client.pick(6));
                            client.commit();
                        })
                .expect("SELECT sum(hits) FROM daily", "SELECT 3 * {requests}");
    }

    /// A request adds two lines to an invoice, and then corrects one of the first lines.
    private static ApplicationPattern triggerTotals() {
        return new ApplicationPattern(
                        "trigger_totals",
                        """
                        CREATE TABLE invoice (id int PRIMARY KEY, total int NOT NULL DEFAULT 0);
                        CREATE TABLE line (id serial PRIMARY KEY, invoice int NOT NULL REFERENCES invoice, amount int NOT NULL);
                        CREATE FUNCTION keep_total() RETURNS trigger LANGUAGE plpgsql AS $$
                        BEGIN
                            UPDATE invoice SET total = total + NEW.amount - coalesce(OLD.amount, 0) WHERE id = NEW.invoice;
                            RETURN NULL;
                        END $$;
                        CREATE TRIGGER keep_total AFTER INSERT OR UPDATE ON line FOR EACH ROW EXECUTE FUNCTION keep_total();
                        INSERT INTO invoice VALUES (1), (2);
                        INSERT INTO line (invoice, amount) VALUES (1, 0), (1, 0), (2, 0), (2, 0)
                        """,
                        client -> {
                            int invoice = client.pick(2);
                            client.begin();
                            client.run(
                                    "INSERT INTO line (invoice, amount) VALUES (?, 10)", invoice);
                            client.run(
                                    "INSERT INTO line (invoice, amount) VALUES (?, 20)", invoice);
                            client.commit();
                            client.run(
                                    "UPDATE line SET amount = amount + 1 WHERE id = ?",
                                    client.pick(4));
                        })
                .expect("SELECT sum(amount) FROM line", "SELECT 31 * {requests}")
                .expect(
                        "SELECT count(*) FROM invoice i WHERE total <> (SELECT sum(amount) FROM line WHERE invoice = i.id)",
                        "SELECT 0");
    }

    /// A request reserves parts in order until it meets one that is sold out. Its handler releases them all, so it may then lock any part.
    private static ApplicationPattern handledShortage() {
        return new ApplicationPattern(
                        "handled_shortage",
                        """
                        CREATE TABLE part (id int PRIMARY KEY, stock int CHECK (stock >= 0), missed int NOT NULL DEFAULT 0);
                        CREATE TABLE inquiry (first_part int);
                        INSERT INTO part SELECT g, 16 - g FROM generate_series(1, 16) g
                        """,
                        client -> {
                            int first = client.pick(6);
                            client.begin();
                            client.run("INSERT INTO inquiry VALUES (?)", first);
                            client.run(
                                    """
                                    DO $$ BEGIN
                                        FOR i IN %d..16 LOOP
                                            UPDATE part SET stock = stock - 1 WHERE id = i;
                                        END LOOP;
                                    EXCEPTION WHEN check_violation THEN
                                        UPDATE part SET missed = missed + 1 WHERE id = %d;
                                    END $$
                                    """
                                            .formatted(first, client.pick(6)));
                            client.commit();
                        })
                .expect("SELECT sum(missed) FROM part", "SELECT {requests}")
                .expect("SELECT count(*) FROM part WHERE stock <> 16 - id", "SELECT 0");
    }

    // Backfills beside arriving orders.

    private static ApplicationPattern joinedBackfill() {
        return backfill(
                "joined_backfill",
                "CREATE TABLE orders " + ORDER_COLUMNS,
                "UPDATE orders SET revision = revision + shop.step FROM shop WHERE shop.id = orders.shop");
    }

    private static ApplicationPattern recentBackfill() {
        return backfill(
                "recent_backfill",
                "CREATE TABLE orders " + ORDER_COLUMNS,
                "UPDATE orders SET revision = revision + 1 WHERE at > now() - interval '1 day'");
    }

    private static ApplicationPattern partitionedBackfill() {
        return backfill(
                "partitioned_backfill",
                """
                CREATE TABLE orders %s PARTITION BY HASH (id);
                CREATE TABLE orders_0 PARTITION OF orders FOR VALUES WITH (MODULUS 2, REMAINDER 0);
                CREATE TABLE orders_1 PARTITION OF orders FOR VALUES WITH (MODULUS 2, REMAINDER 1)
                """
                        .formatted(ORDER_COLUMNS),
                "UPDATE orders SET revision = revision + 1 WHERE shop > 0");
    }

    private static ApplicationPattern backfill(String name, String orders, String update) {
        return new ApplicationPattern(
                        name,
                        orders
                                + """
                                ;
                                CREATE TABLE shop (id int PRIMARY KEY, step int NOT NULL);
                                CREATE TABLE payment (order_id int PRIMARY KEY);
                                INSERT INTO shop VALUES (1, 1);
                                INSERT INTO orders (shop) SELECT 1 FROM generate_series(1, 1000)
                                """,
                        PatternCatalog::orderAndPay)
                .beside(update)
                .expect(
                        "SELECT count(*) FROM orders WHERE id <= 1000 AND revision = {rounds}",
                        "SELECT 1000")
                .expect(
                        "SELECT count(*) FROM orders JOIN payment ON order_id = id WHERE paid = 1",
                        "SELECT {requests}");
    }

    private static void orderAndPay(PatternClient client) throws SQLException {
        Object order = client.value("INSERT INTO orders DEFAULT VALUES RETURNING id");
        client.begin();
        client.run("UPDATE orders SET paid = paid + 1 WHERE id = ?", order);
        client.run("INSERT INTO payment VALUES (?)", order);
        client.commit();
    }

    // Migrations beside transactions that read and then write, as those of an ORM do. Each
    // migration takes its strongest lock first, or it could deadlock in PostgreSQL too.

    private static ApplicationPattern columnMigrations() {
        return new ApplicationPattern(
                        "column_migrations",
                        """
                        CREATE TABLE customer (id int PRIMARY KEY, name text NOT NULL, logins int NOT NULL DEFAULT 0);
                        INSERT INTO customer SELECT g, 'name ' || g FROM generate_series(1, 50) g
                        """,
                        client -> {
                            int id = client.pick(50);
                            client.begin();
                            Object name =
                                    client.value("SELECT name FROM customer WHERE id = ?", id);
                            client.run(
                                    "UPDATE customer SET name = ?, logins = logins + 1 WHERE id = ?",
                                    name,
                                    id);
                            client.commit();
                        })
                .beside(
                        "ALTER TABLE customer ADD score int",
                        """
                        ALTER TABLE customer ALTER score SET DEFAULT 0;
                        UPDATE customer SET score = 0 WHERE score IS NULL;
                        ALTER TABLE customer ALTER score SET NOT NULL
                        """,
                        "CREATE INDEX ON customer (score)",
                        "ALTER TABLE customer ALTER score TYPE bigint",
                        "ALTER TABLE customer DROP score")
                .expect("SELECT sum(logins) FROM customer", "SELECT {requests}");
    }

    /// A request always finds its price, although each reload empties the table first.
    private static ApplicationPattern reloadedTable() {
        return new ApplicationPattern(
                        "reloaded_table",
                        """
                        CREATE TABLE price (product int PRIMARY KEY, cents int NOT NULL);
                        CREATE TABLE sale (product int NOT NULL, cents int NOT NULL);
                        INSERT INTO price SELECT g, 100 * g FROM generate_series(1, 20) g
                        """,
                        client -> {
                            int product = client.pick(20);
                            client.begin();
                            Object cents =
                                    client.value(
                                            "SELECT cents FROM price WHERE product = ?", product);
                            client.run("INSERT INTO sale VALUES (?, ?)", product, cents);
                            client.commit();
                        })
                .beside(
                        "TRUNCATE price; INSERT INTO price SELECT g, 100 * g + {round} FROM generate_series(1, 20) g")
                .expect(
                        "SELECT count(*) FROM sale WHERE cents / 100 = product",
                        "SELECT {requests}");
    }

    private static ApplicationPattern partitionsAndViews() {
        return new ApplicationPattern(
                        "partitions_and_views",
                        """
                        CREATE TABLE event (month int NOT NULL, kind int NOT NULL) PARTITION BY LIST (month);
                        CREATE TABLE event_0 PARTITION OF event FOR VALUES IN (0);
                        CREATE VIEW report AS SELECT kind, 0 AS edition FROM event
                        """,
                        client -> {
                            int kind = client.pick(5);
                            client.begin();
                            client.run("SELECT count(*) FROM report WHERE kind = ?", kind);
                            client.run("INSERT INTO event VALUES (0, ?)", kind);
                            client.commit();
                        })
                .beside(
                        "CREATE TABLE event_{round} PARTITION OF event FOR VALUES IN ({round})",
                        "CREATE OR REPLACE VIEW report AS SELECT kind, {round} AS edition FROM event",
                        "DROP TABLE event_{round}")
                .expect(
                        "SELECT count(*) FROM report WHERE edition = {rounds}",
                        "SELECT {requests}");
    }
}

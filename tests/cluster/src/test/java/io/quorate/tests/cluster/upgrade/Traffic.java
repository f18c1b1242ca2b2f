package io.quorate.tests.cluster.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tests.cluster.Await;
import io.quorate.tools.bank.SqlStates;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Statements that make nodes send each other every kind of message and store every kind of descriptor. Each step runs
/// once for each node, with a second session on the next node. A step is repeated after a conflict or a change of
/// leader; any other error or a wrong answer fails the test.
final class Traffic {
    private static final String TOTAL = "SELECT sum(balance) FROM account";
    private static final String MONEY = "30000";

    /// Detects a hang of the large load, whose pages run one at a time beside slow commits.
    private static final Duration LOAD_TIMEOUT = Duration.ofSeconds(400);

    private final List<String> urls;

    /// Those that [#definitions] has filled.
    private final List<String> schemas = new ArrayList<>();

    /// Those that [#routines] has filled.
    private final List<String> routineSchemas = new ArrayList<>();

    private int names;

    @FunctionalInterface
    private interface Step {
        void run(Client a, Client b) throws SQLException;
    }

    /// Creates tables with a region for each node.
    Traffic(List<String> urls) throws SQLException {
        this.urls = urls;
        try (Client client = new Client(urls.getFirst())) {
            client.run(
                    "CREATE TABLE account (id int PRIMARY KEY, owner text UNIQUE, balance int)",
                    "INSERT INTO account SELECT i, 'owner ' || i, 100 FROM generate_series(1, 300) i",
                    "ALTER TABLE account SPLIT AT (100), (200)",
                    "CREATE SEQUENCE ticket",
                    "CREATE TABLE article (id int PRIMARY KEY, views int, token int, body text)",
                    "INSERT INTO article SELECT i, 0, i, repeat(md5(i::text), 10000) FROM generate_series(1, 9) i",
                    "ALTER TABLE article SPLIT AT (4), (7)",
                    "CREATE TABLE member (id int PRIMARY KEY, email text, score int)",
                    "CREATE UNIQUE INDEX ON member (lower(email))",
                    "CREATE INDEX ON member (score) WHERE score % 2 = 0",
                    "INSERT INTO member SELECT i, 'First' || i, i FROM generate_series(1, 30) i",
                    "ALTER TABLE member SPLIT AT (10), (20)");
            // The new release lacks this setting, and must serve its logins and calls.
            client.run(
                    "ALTER SYSTEM SET ddl_read_wait = '41s'",
                    "ALTER ROLE ALL SET ddl_read_wait = '42s'",
                    "ALTER DATABASE quorate SET ddl_read_wait = '43s'",
                    "ALTER ROLE quorate SET ddl_read_wait = '44s'",
                    "CREATE FUNCTION patient() RETURNS int SET ddl_read_wait = '45s' RETURN 1");
        }
    }

    void run() {
        onEachNode("placement", Traffic::placement);
        onEachNode("transactions", Traffic::transactions);
        onEachNode("row locks", Traffic::rowLocks);
        onEachNode("deadlock", Traffic::deadlock);
        onEachNode("table locks", Traffic::tableLocks);
        onEachNode("a migration beside readers", this::migrationBesideReaders);
        onEachNode("a removed setting", Traffic::removedSetting);
        onEachNode("queries", Traffic::queries);
        onEachNode("sequences", Traffic::sequences);
        onEachNode("notifications", Traffic::notifications);
        onEachNode("monitoring", Traffic::monitoring);
        onEachNode("jobs", Traffic::jobs);
        onEachNode("wide rows", Traffic::wideRows);
        onEachNode("bulk writes", this::bulkWrites);
        // Once, since it leaves dozens of regions that a rebuilt node has to get.
        onFirstNodes(1, "large statements", this::largeStatements);
        onEachNode("tenants", this::tenants);
        onEachNode("additions of version 4", this::additions);
        onEachNode("additions of version 5", this::referenceTablesAndVectors);
        onEachNode("additions of version 7", this::stringsHintsAndRestrict);
        onEachNode("computed indexes", this::computedIndexes);
        onEachNode("roles and databases", this::rolesAndDatabases);
        onEachNode("definitions", this::definitions);
        onEachNode("earlier definitions", this::earlierDefinitions);
        onEachNode("routines", this::routines);
        onEachNode("earlier routines", this::earlierRoutines);
        onEachNode("flashback", this::flashback);
        onEachNode("change feed", this::changeFeed);
        onEachNode(
                "a default of version 4",
                (a, _) -> a.run("ALTER ROLE quorate SET synchronous_commit = off"));
    }

    private void onEachNode(String name, Step step) {
        onFirstNodes(urls.size(), name, step);
    }

    private void onFirstNodes(int count, String name, Step step) {
        for (int node = 0; node < count; node++) {
            String first = urls.get(node);
            String second = urls.get((node + 1) % urls.size());
            String what = name + " through node " + (node + 1);
            Await.until(
                    what,
                    () -> {
                        try (Client a = new Client(first);
                                Client b = new Client(second)) {
                            step.run(a, b);
                            return true;
                        } catch (SQLException error) {
                            if (SqlStates.isConflict(error) || SqlStates.isUnavailable(error)) {
                                System.out.println(what + " is repeated after " + error);
                                throw error;
                            }
                            throw new AssertionError(what, error);
                        }
                    });
        }
    }

    private static void placement(Client a, Client b) throws SQLException {
        a.run("ALTER TABLE account TRANSFER LEADER TO 1", "ALTER TABLE account SCATTER");
        assertThat(b.column("SHOW REGIONS FROM TABLE account", "leader"))
                .hasSizeGreaterThanOrEqualTo(3);
    }

    private static void transactions(Client a, Client b) throws SQLException {
        for (String mode : List.of("pessimistic", "optimistic")) {
            a.run("SET transaction_mode = " + mode);
            for (String level : List.of("READ COMMITTED", "REPEATABLE READ", "SERIALIZABLE")) {
                a.run(
                        "BEGIN ISOLATION LEVEL " + level,
                        "SELECT balance FROM account WHERE id = 250",
                        TOTAL,
                        "UPDATE account SET balance = balance - 2 WHERE id = 1",
                        "SAVEPOINT s",
                        "DELETE FROM account WHERE id = 160",
                        "ROLLBACK TO s",
                        "SELECT FROM account WHERE id IN (2, 120, 220) FOR SHARE",
                        "UPDATE account SET balance = balance + 1 WHERE owner IN ('owner 150', 'owner 250')",
                        "COMMIT");
                assertThat(b.value(TOTAL)).isEqualTo(MONEY);
            }
            for (int id : List.of(3, 130, 230)) {
                a.run(
                        "INSERT INTO account VALUES (%d) ON CONFLICT (id) DO UPDATE SET balance = account.balance"
                                .formatted(id));
            }
            expect(a.sqlState("INSERT INTO account VALUES (999, 'owner 7', 0)"), "23505");
        }
        a.run("BEGIN ISOLATION LEVEL SERIALIZABLE", TOTAL, touch(4));
        b.run("UPDATE account SET balance = balance + id - 141 WHERE id IN (140, 142)");
        expect(a.sqlState("COMMIT"), "40001");
    }

    private static void rowLocks(Client a, Client b) throws SQLException {
        for (int id : List.of(5, 150, 250)) {
            a.run("BEGIN", touch(id));
            expect(
                    b.sqlState("SELECT FROM account WHERE id = %d FOR UPDATE NOWAIT".formatted(id)),
                    "55P03");
            CompletableFuture<String> waiter = waiting(b, touch(id), a);
            a.run("COMMIT");
            expect(waiter.join(), Client.SUCCESS);
        }
    }

    private static void deadlock(Client a, Client b) throws SQLException {
        a.run("BEGIN", touch(6));
        b.run("BEGIN", touch(260));
        CompletableFuture<String> waiter = waiting(b, touch(6), a);
        String closer = a.sqlState(touch(260));
        expect(closer.equals(Client.SUCCESS) ? waiter.join() : closer, "40P01");
    }

    private static void tableLocks(Client a, Client b) throws SQLException {
        a.run("BEGIN", "LOCK account", "SELECT pg_advisory_xact_lock(1)");
        assertThat(b.value("SELECT pg_try_advisory_lock(1)")).isEqualTo("f");
        CompletableFuture<String> cancelled = waiting(b, TOTAL, a);
        a.run(
                "SELECT * FROM pg_locks",
                "SELECT pg_cancel_backend(%d)".formatted(b.postgres().getBackendPID()));
        expect(cancelled.join(), "57014");
        CompletableFuture<String> waiter = waiting(b, "SELECT pg_advisory_xact_lock(1)", a);
        a.run("COMMIT");
        expect(waiter.join(), Client.SUCCESS);
    }

    /// A migration waits for a reader that goes on to write, and then a reader waits for a migration.
    private void migrationBesideReaders(Client a, Client b) throws SQLException {
        String table = newName();
        String scale = "UPDATE %s SET n = n * 100".formatted(table);
        String increment = "UPDATE %s SET n = n + 1".formatted(table);
        a.run("CREATE TABLE %s AS SELECT 1 AS n".formatted(table), "BEGIN", "TABLE " + table);
        b.run("BEGIN");
        CompletableFuture<String> change =
                waiting(b, "ALTER TABLE %s ADD CHECK (n > 0)".formatted(table), a);
        a.run(increment, "COMMIT");
        expect(change.join(), Client.SUCCESS);
        b.run(scale);

        a.run("BEGIN");
        CompletableFuture<String> read = waiting(a, "TABLE " + table, b);
        b.run("COMMIT");
        expect(read.join(), Client.SUCCESS);
        a.run(increment, "COMMIT");
        assertThat(b.value("TABLE " + table)).isEqualTo("201");
        b.run("DROP TABLE " + table);
    }

    /// A node that lacks the setting shows none of its stored values.
    private static void removedSetting(Client a, Client b) throws SQLException {
        assertThat(a.value("SELECT patient()")).isEqualTo("1");
        if (b.sqlState("SHOW ddl_read_wait").equals("42704")) {
            String stored =
                    """
                    SELECT count(*) FROM (SELECT setconfig FROM pg_db_role_setting
                        UNION ALL SELECT proconfig FROM pg_proc WHERE proname = 'patient') s (c)
                    WHERE c::text LIKE '%ddl_read_wait%'
                    """;
            assertThat(b.value(stored)).isEqualTo("0");
        }
    }

    private static void queries(Client a, Client b) throws SQLException {
        assertThat(
                        a.value(
                                "SELECT count(*) FROM account WHERE owner ~ '^owner 1.$' AND id % 2 = 0"))
                .isEqualTo("5");
        assertThat(a.value("SELECT id FROM account ORDER BY id % 299 DESC LIMIT 1"))
                .isEqualTo("298");
        assertThat(a.value("SELECT count(*) FROM account GROUP BY id % 3")).isEqualTo("100");
        a.run("SET distributed_queries = on");
        assertThat(
                        a.value(
                                "SELECT count(*) FROM account x JOIN account y ON x.id = y.id % 100 + 1"))
                .isEqualTo("300");
        for (String consistency : List.of("follower", "stale")) {
            a.run("SET read_consistency = " + consistency);
            assertThat(a.value(TOTAL)).isEqualTo(MONEY);
        }
        a.run("RESET ALL", "BEGIN ISOLATION LEVEL REPEATABLE READ");
        b.run(
                "BEGIN ISOLATION LEVEL REPEATABLE READ",
                "SET TRANSACTION SNAPSHOT '%s'".formatted(a.value("SELECT pg_export_snapshot()")));
        assertThat(b.value(TOTAL)).isEqualTo(MONEY);
    }

    private static void sequences(Client a, Client b) throws SQLException {
        List<String> values = new ArrayList<>();
        for (Client client : List.of(a, b, a)) {
            values.addAll(
                    client.column(
                            "SELECT nextval('ticket') FROM generate_series(1, 40)", "nextval"));
        }
        assertThat(values).doesNotHaveDuplicates();
    }

    private static void notifications(Client a, Client b) throws SQLException {
        b.run("LISTEN news");
        a.run("NOTIFY news, 'hello'");
        Await.until("the notification arrives", () -> b.postgres().getNotifications().length > 0);
    }

    private static void monitoring(Client a, Client b) throws SQLException {
        int other = b.postgres().getBackendPID();
        assertThat(a.column("SELECT pid FROM pg_stat_activity", "pid")).contains("" + other);
        a.run(
                "SHOW NODES",
                "SHOW REGIONS",
                "SELECT * FROM pg_stat_statements",
                "SELECT * FROM quorate_internal.table_regions",
                "SELECT pg_total_relation_size('account')",
                "ANALYZE account");
        assertThat(a.value("SELECT pg_terminate_backend(%d)".formatted(other))).isEqualTo("t");
    }

    /// The other steps run index builds and ANALYZE in every mix of releases.
    private static void jobs(Client a, Client b) throws SQLException {
        a.run("ANALYZE account");
        assertThat(b.column("SHOW JOBS", "description")).contains("public.account");
        expect(
                b.sqlState(
                        "CANCEL JOB "
                                + a.value(
                                        "SELECT id FROM quorate_internal.jobs WHERE status = 'succeeded' LIMIT 1")),
                "55000");
    }

    /// Enough rows for a two-phase commit and an automatic split.
    private void bulkWrites(Client a, Client b) throws SQLException {
        String table = newName();
        a.run("BEGIN", "CREATE TABLE %s (id int PRIMARY KEY, body text)".formatted(table));
        a.copy(table, rows(0, 1000));
        a.run(
                "COMMIT",
                "ALTER TABLE %s SPLIT AT (1500)".formatted(table),
                "ALTER TABLE %s SCATTER".formatted(table));
        b.copy(table, rows(1000, 2000));
        a.run(
                "CREATE TEMP TABLE kept AS SELECT id FROM " + table,
                "DELETE FROM %s WHERE id %% 2 = 0".formatted(table));
        assertThat(a.value("SELECT count(*) FROM kept")).isEqualTo("2000");
        assertThat(b.value("SELECT count(*) FROM " + table)).isEqualTo("1000");
        a.run("TRUNCATE " + table);
        b.run("DROP TABLE " + table);
    }

    /// A load above 4 MiB, which becomes a job; index builds on more than 1 MiB, which run as tasks; and an update of more
    /// than 8,192 keys, which locks in batches and commits at bulk priority.
    private void largeStatements(Client a, Client b) throws SQLException {
        String table = newName();
        a.run("BEGIN", "CREATE TABLE %s (id int PRIMARY KEY, body text)".formatted(table));
        a.copy(table, rows(0, 22_000), LOAD_TIMEOUT);
        a.run("COMMIT", "CREATE UNIQUE INDEX ON %s ((-id))".formatted(table));
        b.run("CREATE INDEX CONCURRENTLY ON %s (length(body))".formatted(table));
        a.run("UPDATE %s SET body = 'short' WHERE id %% 2 = 0".formatted(table));
        assertThat(b.value("SELECT count(*) FROM " + table)).isEqualTo("22000");
        assertThat(b.value("SELECT count(*) FROM %s WHERE length(body) = 5".formatted(table)))
                .isEqualTo("11000");
        b.run("ADMIN CHECK TABLE " + table, "DROP TABLE " + table);
    }

    /// Forwarded changes with receipts, and commits over several regions of one node. The tables form a group.
    private void tenants(Client a, Client b) throws SQLException {
        String name = newName();
        a.run(
                "CREATE TABLE %s (id int PRIMARY KEY, orders int)".formatted(name),
                "CREATE TABLE %1$s_order (tenant int REFERENCES %1$s, id int, PRIMARY KEY (tenant, id))"
                        .formatted(name),
                "INSERT INTO %s VALUES (1, 0), (2, 0)".formatted(name),
                "ALTER TABLE %s SPLIT AT (2)".formatted(name),
                "ALTER TABLE %s SCATTER".formatted(name));
        for (int id = 0; id < 6; id++) {
            int tenant = 1 + id % 2;
            b.run("INSERT INTO %s_order VALUES (%d, %d)".formatted(name, tenant, id));
            a.run(
                    "BEGIN",
                    "SELECT orders FROM %s WHERE id = %d FOR UPDATE".formatted(name, tenant),
                    "UPDATE %s SET orders = orders + 2 WHERE id = %d".formatted(name, tenant),
                    "INSERT INTO %s_order VALUES (%d, %d)".formatted(name, tenant, 10 + id),
                    "COMMIT");
        }
        assertThat(
                        b.value(
                                "SELECT sum(orders) || ' ' || (SELECT count(*) FROM %1$s_order) FROM %1$s"
                                        .formatted(name)))
                .isEqualTo("12 12");
        a.run("CREATE INDEX ON %s_order (id) WITH (hash_buckets = 4)".formatted(name));
        b.run(
                "ADMIN CHECK TABLE %s_order".formatted(name),
                "DROP TABLE %1$s_order, %1$s".formatted(name));
    }

    /// The objects and columns that 0.4.0 added.
    private void additions(Client a, Client b) throws SQLException {
        String name = newName();
        for (String statement :
                List.of(
                        "SELECT lo_from_bytea(0, '%s')",
                        "CREATE TYPE %s AS RANGE (subtype = float8)",
                        "CREATE COLLATION %s (provider = icu, locale = 'und-u-ks-level2', deterministic = false)",
                        "CREATE SUBSCRIPTION %s CONNECTION 'host=127.0.0.1 user=nobody' PUBLICATION p WITH (connect = false)")) {
            a.run(statement.formatted(name));
        }
        String writer = "SELECT xmin FROM account WHERE id = 8";
        String before = a.value(writer);
        String update = touch(8) + " AND xmin = '%s' RETURNING xmin".formatted(before);
        assertThat(b.column(update, "xmin"))
                .doesNotContain(before)
                .containsExactly(a.value(writer));
    }

    private void referenceTablesAndVectors(Client a, Client b) throws SQLException {
        String name = newName();
        a.run(
                "CREATE EXTENSION IF NOT EXISTS vector",
                "CREATE TABLE %s (id int PRIMARY KEY, n int) WITH (reference = true)"
                        .formatted(name),
                "INSERT INTO %s VALUES (1, 1)".formatted(name),
                "CREATE TABLE %s_point (id int PRIMARY KEY, v vector(2))".formatted(name),
                "CREATE INDEX ON %s_point USING hnsw (v vector_l2_ops)".formatted(name));
        assertThat(b.value("SELECT n FROM " + name)).isEqualTo("1");
        a.run("UPDATE %s SET n = 2".formatted(name));
        assertThat(b.value("SELECT n FROM " + name)).isEqualTo("2");
        b.run("INSERT INTO %s_point VALUES (1, '[0,0]'), (2, '[5,5]')".formatted(name));
        a.run("SET enable_seqscan = off");
        assertThat(
                        a.value(
                                "SELECT id FROM %s_point ORDER BY v <-> '[4,4]' LIMIT 1"
                                        .formatted(name)))
                .isEqualTo("2");
        b.run("DROP TABLE %1$s, %1$s_point".formatted(name));
    }

    private void stringsHintsAndRestrict(Client a, Client b) throws SQLException {
        String name = newName();
        a.run(
                "CREATE TABLE %s (id int PRIMARY KEY, body text) WITH (fillfactor = 70)"
                        .formatted(name),
                "CREATE INDEX %1$s_body ON %1$s (body) WITH (fillfactor = 80)".formatted(name));
        a.run("SET standard_conforming_strings = off");
        a.run("INSERT INTO %s VALUES (1, 'a\\tb')".formatted(name));
        assertThat(b.value("SELECT body FROM " + name)).isEqualTo("a\tb");
        String options =
                "SELECT string_agg(o, ' ' ORDER BY o) FROM pg_class, unnest(reloptions) o WHERE relname IN ('%1$s', '%1$s_body')"
                        .formatted(name);
        assertThat(b.value(options)).isEqualTo("fillfactor=70 fillfactor=80");
        b.run("DROP TABLE " + name, "CREATE DATABASE %s POSTGRES_VERSION 18".formatted(name));
        for (String url : urls) {
            try (Client client = new Client(url.replace("/quorate?", "/" + name + "?"))) {
                client.run(
                        "CREATE TABLE IF NOT EXISTS parent AS SELECT 1 AS id",
                        "CREATE UNIQUE INDEX IF NOT EXISTS parent_id ON parent (id)",
                        "CREATE TABLE IF NOT EXISTS child (id int REFERENCES parent (id) ON DELETE RESTRICT)",
                        "INSERT INTO child VALUES (1)");
                expect(client.sqlState("DELETE FROM parent WHERE id = 1"), "23001");
            }
        }
        b.run("DROP DATABASE %s WITH (FORCE)".formatted(name));
    }

    /// Changes rows that any release wrote, under a unique expression index and a partial index.
    private void computedIndexes(Client a, Client b) throws SQLException {
        String name = newName();
        a.run(
                "ALTER TABLE member SCATTER",
                "BEGIN",
                "DELETE FROM member WHERE id % 3 = 0",
                "UPDATE member SET email = upper('%s_') || id, score = score + 1".formatted(name),
                "INSERT INTO member SELECT i, 'First' || i, i FROM generate_series(3, 30, 3) i",
                "COMMIT");
        expect(b.sqlState("INSERT INTO member VALUES (99, '%s_1', 0)".formatted(name)), "23505");
        b.run(
                "INSERT INTO member VALUES (99, 'FIRST3', 0) ON CONFLICT (lower(email)) DO UPDATE SET score = 4",
                "SET enable_seqscan = off");
        assertThat(b.value("SELECT id FROM member WHERE lower(email) = '%s_29'".formatted(name)))
                .isEqualTo("29");
        assertThat(b.column("SELECT id FROM member WHERE score % 2 = 0 AND score > 0", "id"))
                .hasSize(16)
                .containsExactlyInAnyOrderElementsOf(
                        a.column("SELECT id FROM member WHERE score & 1 = 0", "id"));
        a.run("ADMIN CHECK TABLE member");
    }

    private void rolesAndDatabases(Client a, Client b) throws SQLException {
        String name = newName();
        a.run(
                "CREATE ROLE %s LOGIN PASSWORD 'secret' CONNECTION LIMIT 9".formatted(name),
                "CREATE DATABASE %1$s OWNER %1$s".formatted(name),
                "GRANT SELECT (id) ON account TO " + name);
        for (String url : urls) {
            new Client(url.replace("quorate?user=quorate", name + "?password=secret&user=" + name))
                    .close();
        }
        b.run("SET ROLE " + name, "SELECT id FROM account");
        expect(b.sqlState(TOTAL), "42501");
        b.run("RESET ROLE", "DROP DATABASE %s WITH (FORCE)".formatted(name));
    }

    private void definitions(Client a, Client b) throws SQLException {
        String schema = newName();
        a.run(
                "BEGIN",
                "CREATE SCHEMA " + schema,
                "SET search_path = " + schema,
                "CREATE TYPE mood AS ENUM ('sad', 'glad')",
                "CREATE TYPE pair AS (x int, m mood)",
                "CREATE DOMAIN positive AS int CHECK (VALUE > 0)",
                """
                CREATE TABLE item (id serial PRIMARY KEY, n positive DEFAULT 1, p pair, name text CHECK (name ~ '^i'),
                    twice int GENERATED ALWAYS AS (id * 2) STORED)\
                """,
                "CREATE TABLE part (item int REFERENCES item, k int) PARTITION BY RANGE (k)",
                "CREATE TABLE low PARTITION OF part FOR VALUES FROM (0) TO (10)",
                "INSERT INTO item (p, name) SELECT ROW(i, 'glad')::pair, 'i' || i FROM generate_series(1, 20) i",
                "INSERT INTO part VALUES (1, 1), (2, 2)",
                """
                CREATE VIEW summary AS
                WITH glad AS (SELECT id, n, p FROM ONLY item WHERE (p).m = 'glad')
                SELECT DISTINCT ON (id) id, n, p, g, rank() OVER (ORDER BY id)
                FROM glad JOIN (SELECT item FROM part) q ON item = id, generate_series(1, 2) g ORDER BY id, g\
                """,
                "CREATE MATERIALIZED VIEW kept AS SELECT id FROM summary",
                "COMMIT",
                "CREATE INDEX CONCURRENTLY ON item (lower(name)) WHERE id > 1");
        b.run(
                "SET search_path = " + schema,
                "INSERT INTO item (name) VALUES ('it')",
                "ALTER TABLE item ADD size int DEFAULT 7",
                "ALTER TABLE item ALTER size TYPE bigint",
                "REFRESH MATERIALIZED VIEW kept");
        assertThat(a.value("SELECT sum(size) FROM item")).isEqualTo("147");
        schemas.add(schema);
    }

    /// What any release defined, through this node.
    private void earlierDefinitions(Client a, Client b) throws SQLException {
        for (String schema : schemas) {
            assertThat(a.value("SELECT sum((p).x) FROM %s.summary".formatted(schema)))
                    .isEqualTo("3");
            b.run("ADMIN CHECK TABLE %1$s.item, %1$s.part".formatted(schema));
        }
        a.run("ADMIN CHECK TABLE account");
    }

    private void routines(Client a, Client b) throws SQLException {
        String schema = newName();
        a.run(
                "BEGIN",
                "CREATE SCHEMA " + schema,
                "SET search_path = " + schema,
                "CREATE FUNCTION twice(n int) RETURNS int IMMUTABLE RETURN 2 * n",
                "CREATE TABLE counter (id int PRIMARY KEY, n int DEFAULT twice(0), words tsvector DEFAULT 'a b')",
                "CREATE TABLE audit (id int REFERENCES counter)",
                "CREATE INDEX ON counter (twice(n))",
                "CREATE INDEX ON counter USING gin (words)",
                "CREATE POLICY low ON counter USING (twice(id) < 9)",
                "CREATE FUNCTION bump(k int) RETURNS int BEGIN ATOMIC UPDATE counter SET n = n + 1 WHERE id = k RETURNING n; END",
                "CREATE FUNCTION log() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO audit VALUES (NEW.id); RETURN NEW; END'",
                "CREATE TRIGGER log BEFORE UPDATE ON counter FOR EACH ROW EXECUTE FUNCTION log()",
                "INSERT INTO counter VALUES (1)",
                "COMMIT");
        b.run("SET search_path = " + schema);
        assertThat(b.value("SELECT bump(1)")).isEqualTo("1");
        routineSchemas.add(schema);
    }

    /// Calls what any release defined, often enough for the statement to be forwarded.
    private void earlierRoutines(Client a, Client b) throws SQLException {
        for (String schema : routineSchemas) {
            a.run("SET search_path = " + schema, "SELECT bump(1)");
            for (int run = 0; run < 3; run++) {
                a.run(
                        "INSERT INTO counter VALUES (1) ON CONFLICT (id) DO UPDATE SET n = counter.n + 1");
            }
            b.run("SET search_path = " + schema, "ADMIN CHECK TABLE counter");
            assertThat(
                            b.value(
                                    "SELECT n - (SELECT count(*) FROM audit) FROM counter WHERE words @@ 'a'"))
                    .isEqualTo("0");
        }
    }

    /// The rows stay through the whole upgrade, so each form meets each kind of write.
    private static void wideRows(Client a, Client b) throws SQLException {
        a.run(
                "UPDATE article SET views = views + 1 WHERE id % 3 = 0",
                "UPDATE article SET token = token + 1, body = repeat(md5((token + 1)::text), 10000) WHERE id % 4 = 0",
                "UPDATE article SET id = 10 - id WHERE id IN (2, 8)");
        String whole = "SELECT count(*) FROM article WHERE body = repeat(md5(token::text), 10000)";
        assertThat(b.value(whole)).isEqualTo("9");
        assertThat(b.value("SELECT length(body) FROM article WHERE id = 3")).isEqualTo("320000");
        b.run("ADMIN CHECK TABLE article");
    }

    private void flashback(Client a, Client b) throws SQLException {
        String table = newName();
        a.run(
                "CREATE TABLE %s AS SELECT 1 AS n".formatted(table),
                "ALTER TABLE %s ALTER n TYPE bigint USING n * 100".formatted(table),
                "DROP TABLE " + table,
                // An older node must still be able to read the log of drops.
                "CREATE SCHEMA " + table,
                "DROP SCHEMA " + table);
        b.run("FLASHBACK TABLE %s TO BEFORE DROP".formatted(table));
        assertThat(a.value("TABLE " + table)).isEqualTo("100");
    }

    private void changeFeed(Client a, Client b) throws SQLException {
        String name = newName();
        a.run(
                "CREATE TABLE %s (id int PRIMARY KEY)".formatted(name),
                "CREATE PUBLICATION %1$s FOR TABLE %1$s".formatted(name),
                "SELECT pg_create_logical_replication_slot('%s', 'pgoutput')".formatted(name),
                "INSERT INTO %s VALUES (1)".formatted(name));
        assertThat(
                        b.value(
                                """
                                SELECT string_agg(chr(get_byte(data, 0)), '') FROM pg_logical_slot_get_binary_changes(
                                    '%1$s', NULL, NULL, 'proto_version', '1', 'publication_names', '%1$s')
                                """
                                        .formatted(name)))
                .isEqualTo("BRIC");
        b.run("SELECT pg_drop_replication_slot('%s')".formatted(name));
    }

    /// Starts a statement, and returns once it waits for the blocker.
    private static CompletableFuture<String> waiting(Client waiter, String sql, Client blocker)
            throws SQLException {
        String isBlocked =
                "SELECT %d = ANY (pg_blocking_pids(%d))"
                        .formatted(
                                blocker.postgres().getBackendPID(),
                                waiter.postgres().getBackendPID());
        CompletableFuture<String> outcome = waiter.begin(sql);
        Await.until(sql + " waits", () -> outcome.isDone() || blocker.value(isBlocked).equals("t"));
        if (outcome.isDone()) {
            throw new SQLException("the lock was lost with a leader: " + outcome.join(), "40001");
        }
        return outcome;
    }

    /// A missing lock conflict repeats the step, since a lock can be lost with a leader.
    private static void expect(String sqlState, String expected) throws SQLException {
        if (!sqlState.equals(expected)) {
            boolean isLostLock =
                    sqlState.equals(Client.SUCCESS) && List.of("55P03", "40P01").contains(expected);
            throw new SQLException(
                    sqlState + " in place of " + expected, isLostLock ? "40001" : sqlState);
        }
    }

    private static String touch(int id) {
        return "UPDATE account SET balance = balance WHERE id = " + id;
    }

    private static String rows(int from, int to) {
        return IntStream.range(from, to)
                .mapToObj(id -> id + "\t" + "x".repeat(200) + "\n")
                .collect(Collectors.joining());
    }

    private String newName() {
        return "traffic_" + ++names;
    }
}

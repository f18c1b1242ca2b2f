package io.quorate.tests.sim.locks;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.NodeId;
import io.quorate.region.api.KeyRange;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.ShopSchema;
import io.quorate.tests.sim.locks.SimulatedDatabase.Session;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.Transaction;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// FLASHBACK TABLE and CREATE TABLE AS of the past, seen from several gateways. Without `history_retention` this cluster
/// keeps old versions for a second.
class FlashbackTest {
    private static final int INT8 = 20;
    private static final int INTERVAL = 1186;
    private static final KeyRange TABLES = KeyRange.prefix(ByteSlice.utf8("t"));

    private final SimulatedDatabase database = new SimulatedDatabase(1, true);
    private final Session admin = database.connect(0);
    private final Session other = database.connect(1);

    FlashbackTest() {
        admin.run("ALTER SYSTEM SET history_retention = '1h'");
    }

    @AfterEach
    void close() {
        database.close();
    }

    @Test
    void aDroppedTableReturnsWithAllItsPartsAndPrerequisites() {
        admin.run(ShopSchema.ROLES + "; " + ShopSchema.CREATE);
        List<String> before = description();
        String oid = admin.ask("SELECT 'shop.orders'::regclass::oid");
        admin.run("CREATE VIEW totals AS SELECT sum(amount) FROM shop.orders");
        admin.run("DROP SCHEMA shop CASCADE");
        database.world.runFor(Duration.ofSeconds(4));

        String all = "FLASHBACK TABLE shop.orders, shop.visit, shop.customer TO BEFORE DROP";
        assertThat(other.ask("SET ROLE clerk; " + all)).isEqualTo("ERROR 42501");
        other.run("RESET ROLE; BEGIN; " + all + "; ROLLBACK");
        assertThat(admin.ask("TABLE shop.customer")).startsWith("ERROR");
        admin.notices();
        admin.run(all);
        assertThat(admin.notices())
                .contains("type \"state\" is restored too", "view totals is not restored");
        assertThat(description()).isEqualTo(before);
        assertThat(other.ask("SELECT 'shop.orders'::regclass::oid")).isEqualTo(oid);
        assertThat(other.ask("SELECT count(*) FROM pg_constraint WHERE NOT convalidated"))
                .isEqualTo("0");
        assertThat(other.ask("SET ROLE clerk; SELECT count(*) FROM shop.orders")).isEqualTo("30");
        assertThat(admin.ask(all)).isEqualTo("ERROR 42P01");

        other.run(
                "SET ROLE keeper; DROP TABLE shop.orders, shop.visit; DELETE FROM shop.customer WHERE id = 2");
        assertThat(other.ask("FLASHBACK TABLE shop.visit TO BEFORE DROP")).isEqualTo("ERROR 23503");
        other.run("BEGIN; FLASHBACK TABLE shop.orders TO BEFORE DROP");
        assertThat(other.ask(ShopSchema.INSERT)).isEqualTo("t");
        other.run("COMMIT");
        assertThat(other.notices()).anyMatch(each -> each.contains("\"orders\" is NOT VALID"));
        assertThat(admin.ask("DELETE FROM shop.customer WHERE id = 1")).isEqualTo("ERROR 23503");
        assertThat(admin.ask("ALTER TABLE shop.orders VALIDATE CONSTRAINT orders_customer_fkey"))
                .isEqualTo("ERROR 23503");

        admin.run(
                "INSERT INTO shop.customer VALUES (2, 'bob'); FLASHBACK TABLE shop.visit TO BEFORE DROP");
        admin.run("DROP TABLE shop.visit_early; FLASHBACK TABLE shop.visit_early TO BEFORE DROP");
        assertThat(other.ask("SELECT count(*) FROM shop.visit")).isEqualTo("11");
        admin.run(
                "ALTER TABLE shop.visit ATTACH PARTITION shop.visit_early FOR VALUES FROM (0) TO (10)");
        assertThat(other.ask("SELECT count(*) FROM shop.visit")).isEqualTo("20");

        admin.run("DROP TABLE shop.orders; ALTER DOMAIN shop.amount ADD CHECK (VALUE < 10)");
        assertThat(admin.ask("FLASHBACK TABLE shop.orders TO BEFORE DROP"))
                .isEqualTo("ERROR 55000");
    }

    @Test
    void aDropIsUndoneInPlaceUnlessItsTransactionWroteToTheTable() {
        admin.run("CREATE TABLE t (id serial PRIMARY KEY, v int); CREATE INDEX ON t (v)");
        admin.run("INSERT INTO t (v) VALUES (1), (2), (3)");
        admin.run("ALTER TABLE t SPLIT AT (2), (3)");
        String regions = "SHOW REGIONS FROM TABLE t";
        int split = admin.ask(regions).split(", ", -1).length;
        other.run("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1");
        admin.run("DROP TABLE t; FLASHBACK TABLE t TO BEFORE DROP");
        assertThat(admin.ask(regions).split(", ", -1))
                .as("a copy would lie in one region")
                .hasSize(split)
                .hasSizeGreaterThan(2);
        assertThat(other.ask("INSERT INTO t VALUES (9, 9)")).isEqualTo("ERROR 40001");
        other.run("ROLLBACK");

        admin.run("BEGIN; DROP INDEX t_v_idx; UPDATE t SET v = 0; DROP TABLE t; COMMIT");
        admin.run("CREATE TABLE t (id serial PRIMARY KEY)");
        assertThat(admin.ask("FLASHBACK TABLE t TO BEFORE DROP")).isEqualTo("ERROR 42P07");
        admin.run("BEGIN; FLASHBACK TABLE t TO BEFORE DROP RENAME TO u");
        other.send("FLASHBACK TABLE t TO BEFORE DROP RENAME TO w");
        assertThat(other.isDone()).isFalse();
        admin.run("COMMIT");
        assertThat(other.answer()).isEqualTo("ERROR 42P01");
        assertThat(other.ask("ADMIN CHECK TABLE u; SELECT sum(v) FROM u")).isEqualTo("6");
        assertThat(
                        other.ask(
                                "SELECT relname FROM pg_class WHERE relname ~ '^u_(pkey|id_seq)' ORDER BY 1"))
                .isEqualTo("u_id_seq, u_pkey");

        admin.run("DROP TABLE u");
        admin.run("BEGIN; FLASHBACK TABLE u TO BEFORE DROP; DELETE FROM u; DROP TABLE u; COMMIT");
        assertThat(other.ask("FLASHBACK TABLE u TO BEFORE DROP; SELECT sum(v) FROM u"))
                .isEqualTo("6");
    }

    @Test
    void theRowsOfALiveTableReturnUnderItsPresentDefinition() {
        admin.run(ShopSchema.ROLES + "; " + ShopSchema.CREATE);
        List<String> before = description();
        String asOf = " AS OF SYSTEM TIME " + admin.ask("SELECT txid_current()");
        admin.run("TRUNCATE shop.customer RESTART IDENTITY CASCADE");
        String truncated = " TO BEFORE TRUNCATE";
        assertThat(admin.ask("FLASHBACK TABLE shop.orders" + truncated)).isEqualTo("ERROR 23503");
        other.run("BEGIN; INSERT INTO shop.customer (name) VALUES ('late')");
        admin.send("FLASHBACK TABLE shop.orders, shop.visit, shop.customer" + truncated);
        assertThat(admin.isDone()).as("it waits for writers").isFalse();
        other.run("COMMIT");
        assertThat(admin.answer()).isEmpty();
        assertThat(description()).isEqualTo(before);
        assertThat(other.ask(ShopSchema.INSERT)).isEqualTo("t");

        admin.run("UPDATE shop.orders SET amount = 0; REVOKE ALL ON shop.orders FROM clerk");
        admin.run(
                "ALTER TABLE shop.orders ADD extra int DEFAULT 7, DROP place, ADD CONSTRAINT low CHECK (amount < 9)");
        assertThat(admin.ask("FLASHBACK TABLE shop.orders" + asOf)).isEqualTo("ERROR 23514");
        admin.run(
                "ALTER TABLE shop.orders DROP CONSTRAINT low; CREATE INDEX ON shop.orders (extra)");
        assertThat(other.ask("SET ROLE clerk; FLASHBACK TABLE shop.orders" + asOf))
                .isEqualTo("ERROR 42501");
        admin.run(
                "BEGIN ISOLATION LEVEL SERIALIZABLE; FLASHBACK TABLE shop.orders"
                        + asOf
                        + "; COMMIT");
        assertThat(other.ask("TABLE shop.orders")).isEqualTo("ERROR 42501");
        assertThat(
                        admin.ask(
                                "ADMIN CHECK TABLE shop.orders; SELECT sum(amount), sum(extra) FROM shop.orders"))
                .isEqualTo("1830|420");

        admin.run(
                "FLASHBACK TABLE shop.orders"
                        + asOf
                        + " RENAME TO public.old; ADMIN CHECK TABLE old");
        assertThat(admin.ask("SELECT count(place), sum(amount) FROM old")).isEqualTo("60|1830");
        admin.run("DROP TABLE shop.visit_early");
        assertThat(admin.ask("FLASHBACK TABLE shop.visit" + asOf)).isEqualTo("ERROR 55000");
        admin.run(
                "FLASHBACK TABLE shop.visit"
                        + asOf
                        + " RENAME TO tour; ADMIN CHECK TABLE shop.tour");
        assertThat(admin.ask("SELECT count(*) FROM shop.tour")).isEqualTo("20");
        assertThat(admin.ask("SELECT count(*) FROM shop.tour_rest")).isEqualTo("11");
        assertThat(admin.ask("FLASHBACK TABLE old" + truncated)).isEqualTo("ERROR 55000");
        assertThat(admin.ask("FLASHBACK TABLE old" + asOf)).isEqualTo("ERROR 42P01");
        assertThat(admin.ask("BEGIN READ ONLY; FLASHBACK TABLE shop.orders" + asOf))
                .isEqualTo("ERROR 25006");
    }

    @Test
    void aTableIsCreatedFromThePastAndItsTimeMayBeAParameter() {
        admin.run(
                "CREATE TABLE t (id int PRIMARY KEY, v int); INSERT INTO t VALUES (1, 10), (2, 20)");
        admin.run("CREATE SEQUENCE s; CREATE ROLE ann; GRANT CREATE ON SCHEMA public TO ann");
        admin.run(
                "CREATE FUNCTION v_of(k int) RETURNS int LANGUAGE plpgsql AS $$BEGIN RETURN (SELECT v FROM t WHERE id = k);END$$");
        String then = admin.ask("SELECT txid_current()");
        String asOf = " AS OF SYSTEM TIME " + then;
        database.world.runFor(Duration.ofSeconds(3));
        admin.run("UPDATE t SET v = 0");

        String sum = "SELECT sum(v) FROM t AS OF SYSTEM TIME $1";
        assertThat(other.ask(sum, 0, then)).isEqualTo("30");
        assertThat(other.ask(sum, INT8, then)).isEqualTo("30");
        assertThat(other.ask(sum, INTERVAL, "-2s")).isEqualTo("30");
        assertThat(other.ask(sum, 0, null)).isEqualTo("ERROR 22004");
        assertThat(other.ask(sum, 0, "soon")).isEqualTo("ERROR 22023");
        other.ask("BEGIN AS OF SYSTEM TIME $1", 0, then);
        assertThat(other.ask("SELECT sum(v) FROM t")).isEqualTo("30");
        other.ask("COMMIT");
        other.ask("CREATE TABLE a AS SELECT v FROM t AS OF SYSTEM TIME $1", 0, then);
        other.ask("CREATE TABLE b AS SELECT v FROM t" + asOf + " WHERE id = $1", 0, "2");
        assertThat(admin.ask("SELECT (SELECT sum(v) FROM a), v FROM b")).isEqualTo("30|20");
        other.ask("FLASHBACK TABLE t AS OF SYSTEM TIME $1", 0, then);
        assertThat(admin.ask("SELECT sum(v) FROM t")).isEqualTo("30");

        admin.run("BEGIN; DROP TABLE t; CREATE TABLE t AS SELECT id, v_of(id) AS v FROM t" + asOf);
        admin.run("INSERT INTO t VALUES (3, 1); COMMIT");
        assertThat(other.ask("SELECT sum(v) FROM t")).isEqualTo("31");
        assertThat(admin.ask("CREATE TABLE c AS SELECT nextval('s') FROM t" + asOf))
                .isEqualTo("ERROR 25006");
        assertThat(admin.ask("CREATE TABLE c AS SELECT * FROM t" + asOf + " FOR UPDATE"))
                .isEqualTo("ERROR 25006");
        assertThat(admin.ask("CREATE MATERIALIZED VIEW c AS SELECT * FROM t" + asOf))
                .isEqualTo("ERROR 0A000");
        assertThat(other.ask("SET ROLE ann; CREATE TABLE c AS SELECT * FROM t" + asOf))
                .isEqualTo("ERROR 42501");
    }

    @Test
    void theHistoryWindowIsASettingOfTheCluster() {
        assertThat(other.ask("SHOW history_retention")).isEqualTo("1h");
        assertThat(other.ask("SET history_retention = '2h'")).isEqualTo("ERROR 55P02");
        assertThat(other.ask("ALTER SYSTEM SET history_retention = '1min'"))
                .isEqualTo("ERROR 22023");
        assertThat(other.ask("ALTER SYSTEM SET shared_buffers = '8MB'")).isEqualTo("ERROR 0A000");
        assertThat(other.ask("BEGIN; ALTER SYSTEM RESET ALL")).isEqualTo("ERROR 25001");
        assertThat(other.ask("ROLLBACK; CREATE ROLE ann; SET ROLE ann; ALTER SYSTEM RESET ALL"))
                .isEqualTo("ERROR 42501");

        admin.run("CREATE TABLE t AS SELECT 1 AS x; DROP TABLE t");
        database.world.runFor(Duration.ofSeconds(6));
        assertThat(admin.ask("FLASHBACK TABLE t TO BEFORE DROP; TABLE t")).isEqualTo("1");
        admin.run("DROP TABLE t; ALTER SYSTEM RESET history_retention");
        assertThat(other.ask("SELECT current_setting('history_retention')")).isEqualTo("10min");
        database.world.runFor(Duration.ofSeconds(6));
        assertThat(admin.ask("FLASHBACK TABLE t TO BEFORE DROP"))
                .isIn("ERROR 42P01", "ERROR 72000");
    }

    @Test
    void theCollectorAndAFlashbackCannotBothHaveTheStorage() {
        admin.run("CREATE TABLE t AS SELECT 1 AS x; DROP TABLE t");
        assertThat(deadAt(now())).as("seen for the first time").isEmpty();
        Timestamp afterFirstLook = now();
        admin.run("FLASHBACK TABLE t TO BEFORE DROP; DROP TABLE t");
        assertThat(deadAt(afterFirstLook)).as("it had a name after that").isEmpty();

        admin.run("BEGIN; FLASHBACK TABLE t TO BEFORE DROP");
        assertThat(deadAt(now())).hasSize(1);
        assertThat(admin.ask("COMMIT")).isEqualTo("ERROR 72000");
        assertThat(other.ask("TABLE t")).isEqualTo("ERROR 42P01");
    }

    @Test
    void anIndexIsRebuiltIfWhatComputedItsEntriesHasChanged() {
        admin.run("CREATE TEXT SEARCH CONFIGURATION words (COPY = simple)");
        admin.run("CREATE FUNCTION step(int) RETURNS int IMMUTABLE RETURN $1 + 1");
        admin.run("CREATE FUNCTION place(int) RETURNS int IMMUTABLE RETURN step($1)");
        admin.run(
                "CREATE TABLE t (k int PRIMARY KEY, body text); INSERT INTO t VALUES (1, 'cats')");
        admin.run("CREATE INDEX ON t USING gin (to_tsvector('words', body))");
        admin.run("CREATE INDEX ON t (place(k))");
        admin.run("DROP TABLE t; FLASHBACK TABLE t TO BEFORE DROP; DROP TABLE t");
        assertThat(admin.notices()).isEmpty();

        admin.run(
                "ALTER TEXT SEARCH CONFIGURATION words ALTER MAPPING FOR asciiword WITH english_stem");
        admin.run("CREATE OR REPLACE FUNCTION step(int) RETURNS int IMMUTABLE RETURN $1 + 2");
        admin.run("FLASHBACK TABLE t TO BEFORE DROP");
        other.run("ADMIN CHECK TABLE t; SET enable_seqscan = off");
        assertThat(other.ask("SELECT k FROM t WHERE to_tsvector('words', body) @@ 'cat'"))
                .isEqualTo("1");
        assertThat(other.ask("SELECT k FROM t WHERE place(k) = 3")).isEqualTo("1");
    }

    @Test
    void oldRowsMeetThePresentConstraintsAndSequences() {
        admin.run("CREATE TABLE t (id serial PRIMARY KEY, v int, during int4range)");
        admin.run("INSERT INTO t (v, during) VALUES (1, '[1,5)'), (1, '[4,9)')");
        String flashback = "FLASHBACK TABLE t AS OF SYSTEM TIME " + now().value();
        admin.run("DELETE FROM t; SELECT setval('t_id_seq', 1, false)");
        admin.run("ALTER TABLE t ADD CONSTRAINT c EXCLUDE USING gist (during WITH &&)");
        assertThat(admin.ask(flashback)).isEqualTo("ERROR 23P01");
        admin.run("ALTER TABLE t DROP CONSTRAINT c, ADD CONSTRAINT d UNIQUE (v) DEFERRABLE");
        assertThat(admin.ask(flashback)).isEqualTo("ERROR 23505");
        admin.run("ALTER TABLE t DROP CONSTRAINT d, ADD UNIQUE (during) DEFERRABLE");
        admin.run(
                "CREATE TABLE r (id int); ALTER TABLE r ADD FOREIGN KEY (id) REFERENCES t NOT VALID");
        admin.run(flashback);
        assertThat(admin.notices()).anyMatch(each -> each.endsWith("is not checked"));
        assertThat(other.ask("INSERT INTO t (v) VALUES (3) RETURNING id > 2")).isEqualTo("t");
        assertThat(admin.ask("ALTER TABLE t ALTER during TYPE int4range USING '[1,2)'"))
                .as("any rewrite checks a deferrable constraint")
                .isEqualTo("ERROR 23505");
    }

    @Test
    void aCopyWithoutGrantsDoesNotRunItsOwnersCodeAsTheCaller() {
        String body =
                "FUNCTION f(i int) RETURNS int IMMUTABLE RETURN %d / (current_user = 'ann')::int";
        admin.run("CREATE ROLE ann; GRANT ALL ON SCHEMA public TO ann");
        other.run("SET ROLE ann; CREATE " + body.formatted(1));
        other.run("CREATE TABLE t AS SELECT 1 AS x; CREATE INDEX ON t (f(x))");
        String copy = "FLASHBACK TABLE t AS OF SYSTEM TIME " + now().value() + " RENAME TO ";
        other.run("GRANT SELECT ON t TO PUBLIC; CREATE OR REPLACE " + body.formatted(2));

        admin.run(copy + "kept; REINDEX TABLE kept");
        admin.run("ALTER TABLE t OWNER TO quorate; " + copy + "taken");
        assertThat(admin.notices()).noneMatch(each -> each.contains("out of date"));
        assertThat(
                        admin.ask(
                                "SELECT tablename, tableowner FROM pg_tables WHERE tablename IN ('kept', 'taken') ORDER BY 1"))
                .isEqualTo("kept|ann, taken|quorate");
        assertThat(other.ask("TABLE taken")).isEqualTo("ERROR 42501");
    }

    @Test
    void thePastShowsARoleNothingThatItMayNotReadNow() {
        admin.run("CREATE ROLE ann; CREATE TABLE t AS SELECT 1 AS x; GRANT SELECT ON t TO ann");
        admin.run("CREATE FUNCTION peek() RETURNS int SECURITY DEFINER RETURN (SELECT x FROM t)");
        String asOf = " AS OF SYSTEM TIME " + now().value();
        admin.run("FLASHBACK TABLE t" + asOf + " RENAME TO same");
        assertThat(other.ask("SET ROLE ann; TABLE same")).isEqualTo("1");

        admin.run("ALTER TABLE t ENABLE ROW LEVEL SECURITY");
        admin.run("FLASHBACK TABLE t" + asOf + " RENAME TO hidden");
        assertThat(other.ask("TABLE hidden")).isEqualTo("ERROR 42501");
        assertThat(other.ask("CREATE TEMP TABLE c AS SELECT * FROM t" + asOf + "; TABLE c"))
                .isEqualTo("ERROR 42501");

        admin.run("ALTER TABLE t DISABLE ROW LEVEL SECURITY; REVOKE ALL ON t FROM ann");
        admin.run("FLASHBACK TABLE t" + asOf + " RENAME TO revoked");
        assertThat(other.ask("TABLE revoked")).isEqualTo("ERROR 42501");
        assertThat(other.ask("CREATE TEMP TABLE d AS SELECT * FROM t" + asOf))
                .isEqualTo("ERROR 42501");

        String peek = "SELECT peek() FROM generate_series(1, 1)" + asOf;
        assertThat(other.ask(peek)).isEqualTo("ERROR 42501");
        admin.run("GRANT SELECT ON t TO ann");
        assertThat(other.ask(peek)).isEqualTo("1");
        admin.run("DROP FUNCTION peek");
        assertThat(other.ask(peek)).isEqualTo("ERROR 42501");
        assertThat(admin.ask(peek)).isEqualTo("1");
    }

    @Test
    void undoingADropCostsTheSameForAnySize() {
        assertThat(readsToUndoDrop("large", 3_000))
                .isLessThanOrEqualTo(readsToUndoDrop("small", 1));
    }

    @Test
    void rowsFromBeforeAUsingClauseDoNotReturnToTheirTable() {
        admin.run(
                "CREATE TABLE t (id int PRIMARY KEY, price int, gone int) PARTITION BY LIST (id)");
        admin.run("CREATE TABLE p PARTITION OF t DEFAULT; INSERT INTO t VALUES (1, 5, 0)");
        String flashback = "FLASHBACK TABLE t AS OF SYSTEM TIME " + now().value();
        admin.run(
                "ALTER TABLE t ALTER price TYPE bigint USING price::bigint, ALTER gone TYPE int USING 1");
        admin.run("ALTER TABLE t DROP gone");
        String toCents = "ALTER TABLE t ALTER price TYPE bigint USING price * 100; ";
        admin.run(
                "BEGIN; SAVEPOINT s; "
                        + toCents
                        + "ROLLBACK TO s; COMMENT ON TABLE p IS 'kept'; COMMIT");
        assertThat(other.ask(flashback + "; TABLE t")).isEqualTo("1|5");

        assertThat(admin.ask("BEGIN; " + toCents + flashback)).isEqualTo("ERROR 55000");
        admin.run("ROLLBACK; " + toCents + "TRUNCATE t");
        assertThat(other.ask(flashback)).isEqualTo("ERROR 55000");
        assertThat(other.ask(flashback + " RENAME TO old; SELECT price FROM old")).isEqualTo("5");
        admin.run("INSERT INTO t VALUES (1, 500); TRUNCATE t");
        assertThat(other.ask("FLASHBACK TABLE t TO BEFORE TRUNCATE; TABLE t")).isEqualTo("1|500");
        admin.run("BEGIN; TRUNCATE t; " + toCents + "COMMIT");
        assertThat(other.ask("FLASHBACK TABLE t TO BEFORE TRUNCATE")).isEqualTo("ERROR 55000");
    }

    @Test
    void aCopyAndTheLiveTablesDoNotAffectEachOther() {
        admin.run("CREATE TABLE customer (id int PRIMARY KEY); CREATE TABLE audit (id int)");
        admin.run(
                "CREATE TABLE invoice (id int REFERENCES customer ON DELETE CASCADE) PARTITION BY LIST (id)");
        admin.run("CREATE TABLE invoice_all PARTITION OF invoice DEFAULT");
        admin.run(
                "CREATE FUNCTION log() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO audit VALUES (OLD.id);RETURN NULL;END'");
        admin.run("CREATE TRIGGER log AFTER DELETE ON invoice FOR EACH ROW EXECUTE FUNCTION log()");
        admin.run("INSERT INTO customer VALUES (1), (2); INSERT INTO invoice VALUES (1), (2)");
        admin.run("FLASHBACK TABLE invoice AS OF SYSTEM TIME " + now().value() + " RENAME TO old");

        assertThat(other.ask("DELETE FROM customer WHERE id = 1; SELECT count(*) FROM old"))
                .isEqualTo("2");
        assertThat(
                        other.ask(
                                "TRUNCATE customer, invoice; DELETE FROM old WHERE id = 1; TABLE audit"))
                .isEqualTo("1");
        assertThat(admin.notices())
                .containsExactly(
                        "the copy of table \"invoice\" has no foreign key \"invoice_id_fkey\"",
                        "trigger \"log\" is disabled in the copy of table \"invoice\"");
        assertThat(
                        other.ask(
                                "ALTER TABLE old ENABLE TRIGGER log; DELETE FROM old; SELECT sum(id) FROM audit"))
                .isEqualTo("3");
    }

    @Test
    void aSharedSequenceThatWasSetBackGivesAWarning() {
        admin.run("CREATE SEQUENCE s; CREATE DOMAIN ticket AS int DEFAULT nextval('s')");
        admin.run("CREATE FUNCTION draw() RETURNS bigint RETURN nextval('s')");
        for (String column : List.of("int DEFAULT nextval('s')", "ticket", "int DEFAULT draw()")) {
            for (String change :
                    List.of("SELECT 1", "ALTER SEQUENCE s RESTART", "SELECT setval('s', 1)")) {
                admin.run("CREATE TABLE t (id " + column + ")");
                for (String removal : List.of("TRUNCATE", "DROP")) {
                    admin.run("INSERT INTO t VALUES (DEFAULT), (DEFAULT)");
                    admin.run(
                            "%1$s TABLE t; %2$s; FLASHBACK TABLE t TO BEFORE %1$s"
                                    .formatted(removal, change));
                    assertThat(admin.notices())
                            .as("%s, %s, %s", column, change, removal)
                            .hasSize(change.equals("SELECT 1") ? 0 : 1)
                            .allMatch(each -> each.startsWith("sequence \"s\" stands before"));
                }
                admin.run("DROP TABLE t");
            }
        }
    }

    /// Also checks that no key is written. The table has up to ten regions, so that a scan would take ten reads more.
    private long readsToUndoDrop(String table, int rows) {
        admin.run("CREATE TABLE %s (k int PRIMARY KEY, v int UNIQUE)".formatted(table));
        admin.run(
                "INSERT INTO %s SELECT n, n FROM generate_series(1, %d) n".formatted(table, rows));
        for (int key = 300; key < rows; key += 300) {
            admin.run("ALTER TABLE %s SPLIT AT (%d)".formatted(table, key));
        }
        admin.run("DROP TABLE " + table);
        long keys = storedKeys();
        long before = regionReads();
        admin.run("FLASHBACK TABLE %s TO BEFORE DROP".formatted(table));
        long reads = regionReads() - before;
        assertThat(storedKeys()).isEqualTo(keys).isGreaterThanOrEqualTo(2L * rows);
        assertThat(other.ask("SELECT count(*) FROM " + table)).isEqualTo(String.valueOf(rows));
        return reads;
    }

    private long regionReads() {
        return Cluster.NODES.stream()
                .mapToLong(node -> database.metric(node, "quorate_region_reads_total"))
                .sum();
    }

    /// The rows and index entries of all tables, also of dropped ones.
    private long storedKeys() {
        Cluster.Node node = database.cluster.node(Cluster.NODES.getFirst());
        return database.world.call(
                node.env(),
                () -> {
                    Transaction reader = node.transactions().readAt(node.tso().oracle().next());
                    try (Transaction.RowCursor cursor = reader.statement().scan(TABLES, false, 0)) {
                        return Stream.generate(cursor::next).takeWhile(Objects::nonNull).count();
                    } finally {
                        reader.rollback();
                    }
                });
    }

    /// What a collector would delete that had chosen this safe point.
    private List<KeyRange> deadAt(Timestamp safePoint) {
        NodeId node = database.others(database.host()).getFirst();
        return database.world.call(
                database.cluster.node(node).env(),
                () -> database.engines.graveyardOf(node).deadSince(safePoint));
    }

    private Timestamp now() {
        return new Timestamp(Long.parseLong(other.ask("SELECT txid_current()")));
    }

    private List<String> description() {
        List<String> answers = ShopSchema.DESCRIPTION.stream().map(other::ask).toList();
        assertThat(answers).noneMatch(answer -> answer.startsWith("ERROR"));
        return answers;
    }
}

package io.quorate.tests.sim.statements;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.Promise;
import io.quorate.tests.sim.schema.Scenario;
import java.time.Duration;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What a transaction relies on still holds when it draws its timestamps late, and beside schema changes.
class LateSnapshotTest {
    private static final String ROWS =
            IntStream.range(0, 100)
                    .mapToObj(id -> id + "\t" + id + "\n")
                    .collect(Collectors.joining());

    private final Scenario cluster = new Scenario();
    private final Scenario.Connection a = cluster.connect(1);
    private final Scenario.Connection b = cluster.connect(2);
    private final Scenario.Connection c = cluster.connect(3);

    LateSnapshotTest() {
        a.run("CREATE TABLE item (id int PRIMARY KEY, cart int, price int)");
        a.run("CREATE INDEX by_cart ON item (cart)");
        a.run("INSERT INTO item SELECT n, n, 10 FROM generate_series(1, 300) n; ANALYZE item");
        a.run("CREATE TABLE total (id int PRIMARY KEY, amount bigint)");
        a.run("INSERT INTO total VALUES (1, 0)");
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "CREATE TABLE staging (id int PRIMARY KEY, v int); TRUNCATE staging",
                "CREATE TABLE staging (id int PRIMARY KEY, v int UNIQUE)"
            })
    void aLoadAfterAPointReadOutlastsGarbageCollection(String script) {
        a.run("BEGIN; SELECT * FROM total WHERE id = 1; " + script);
        a.copy("COPY staging FROM STDIN", ROWS);
        cluster.world.runFor(Duration.ofSeconds(10));
        a.run("COMMIT; ADMIN CHECK TABLE staging");
        assertThat(b.query("SELECT count(*) FROM staging")).isEqualTo("100");
    }

    @Test
    void aTransactionDoesNotConflictWithItsOwnLoad() {
        a.run("BEGIN; CREATE TABLE t (id int PRIMARY KEY, v int); CREATE INDEX ON t (v)");
        a.copy("COPY t FROM STDIN", ROWS);
        a.run("UPDATE t SET v = -1 WHERE id = 1; COMMIT; ADMIN CHECK TABLE t");
        assertThat(b.query("SELECT id FROM t WHERE v = -1")).isEqualTo("1");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "REINDEX INDEX CONCURRENTLY by_cart",
                "DROP INDEX CONCURRENTLY by_cart",
                "DROP INDEX by_cart",
                "ALTER TABLE item ALTER price TYPE numeric",
                "TRUNCATE item",
                "ALTER TABLE item RENAME TO old; CREATE TABLE item (LIKE old)"
            })
    void aSchemaChangeHidesNoWriteSkew(String change) {
        // The rollback releases the table lock, for which the change would wait. The read counts.
        a.run("BEGIN ISOLATION LEVEL SERIALIZABLE; SAVEPOINT s");
        a.run("SELECT id FROM item WHERE cart = 5; ROLLBACK TO s");
        c.run(change);
        b.run("BEGIN ISOLATION LEVEL SERIALIZABLE; SELECT * FROM total");
        b.run("INSERT INTO item VALUES (1000, 5, 1); COMMIT");
        assertThat(a.query("UPDATE total SET amount = 1; COMMIT")).isEqualTo("ERROR 40001");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "CREATE TABLE copy AS SELECT * FROM item",
                "TABLE item; CREATE TABLE copy ()"
            })
    void aSerializableSchemaChangeValidatesItsReadsToo(String script) {
        a.run("BEGIN ISOLATION LEVEL SERIALIZABLE; " + script);
        assertThat(c.query("BEGIN; SET LOCAL lock_timeout = 100; TRUNCATE item"))
                .isEqualTo("ERROR 55P03");
        c.run("ROLLBACK; REINDEX TABLE item");
        assertThat(a.query("COMMIT")).isEqualTo("ERROR 40001");
    }

    @Test
    void serializableTransactionsGoOnBesideChangesThatHideNothing() {
        String read = "BEGIN ISOLATION LEVEL SERIALIZABLE; SELECT id FROM item WHERE cart = 5";
        String write = "UPDATE total SET amount = 1; COMMIT";
        a.run(read);
        c.run("COMMENT ON TABLE item IS 'for sale'; CREATE TABLE other ()");
        a.run(write);

        c.run("BEGIN; REINDEX TABLE item");
        a.run(read + "; " + write);
        a.run(read);
        b.run(read);
        c.run("COMMIT");
        assertThat(a.query(write)).isEqualTo("ERROR 40001");
        b.run("COMMIT");
    }

    @ParameterizedTest
    @ValueSource(strings = {"BEGIN; %s; COMMIT", "%s"})
    void aStatementThatWaitedForItsRowReadsNoDroppedIndex(String form) {
        b.run("BEGIN; UPDATE total SET amount = 7 WHERE id = 1");
        Promise<String> sum =
                a.startBlocked(
                        form.formatted(
                                "UPDATE total SET amount = (SELECT sum(price) FROM item"
                                        + " WHERE cart = 5) WHERE id = 1"));
        c.run("DROP INDEX CONCURRENTLY by_cart");
        c.run("BEGIN; UPDATE item SET price = 100 WHERE id = 5");
        c.run("INSERT INTO item VALUES (1000, 5, 1); COMMIT");
        b.run("COMMIT");
        assertThat(cluster.promptly(sum)).isEmpty();
        assertThat(b.query("SELECT amount FROM total")).isEqualTo("101");
    }

    @ParameterizedTest
    @ValueSource(strings = {"SELECT 1", "SELECT count(*) FROM pg_class", "VALUES (1)"})
    void theFirstQueryFixesTheSnapshotWhateverItReads(String query) {
        a.run("BEGIN ISOLATION LEVEL REPEATABLE READ; " + query);
        b.run("UPDATE total SET amount = 7");
        assertThat(a.query("SELECT amount FROM total")).isEqualTo("0");
    }

    @Test
    void aSavepointFixesNeitherSnapshotNorSchema() {
        a.run("BEGIN ISOLATION LEVEL REPEATABLE READ; SAVEPOINT s; SAVEPOINT t");
        b.run("UPDATE total SET amount = 7; ALTER TABLE total ADD y int DEFAULT 8");
        assertThat(a.query("SELECT amount, y FROM total")).isEqualTo("7|8");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "INSERT INTO total (id, y) VALUES (2, 2)",
                "SELECT * FROM later",
                "LOCK later",
                "COPY later FROM STDIN",
                "COPY total (y) TO STDOUT"
            })
    void whatWasCreatedAfterTheSnapshotAsksForARetry(String statement) {
        a.run("BEGIN; SELECT pg_advisory_xact_lock(6)");
        a.run("ALTER TABLE total ADD y int; CREATE TABLE later ()");
        Promise<String> locked =
                b.startBlocked(
                        "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT pg_advisory_xact_lock(6)");
        a.run("COMMIT");
        cluster.promptly(locked);
        assertThat(b.query("SAVEPOINT s; SELECT * FROM never")).isEqualTo("ERROR 42P01");
        assertThat(b.query("ROLLBACK TO s; " + statement)).isEqualTo("ERROR 40001");
    }

    @Test
    void anOldSnapshotShowsNothingThatTheRoleCouldNotReadThen() {
        a.run("CREATE ROLE low; CREATE VIEW prices AS SELECT price FROM item");
        a.run("GRANT SELECT ON total TO low");
        c.run("SET ROLE low; BEGIN ISOLATION LEVEL REPEATABLE READ; TABLE total");
        String then = a.query("SELECT txid_current()");
        String exported = a.query("SELECT pg_export_snapshot()");
        a.run("CREATE OR REPLACE VIEW prices AS SELECT 0 AS price; ALTER TABLE item DROP cart");
        a.run("GRANT SELECT ON item, prices TO low");

        b.run("SET ROLE low");
        String asOf = " AS OF SYSTEM TIME '" + then + "'";
        assertThat(b.query("SELECT * FROM total" + asOf)).isEqualTo("1|0");
        assertThat(b.query("SELECT * FROM item" + asOf)).isEqualTo("ERROR 42501");
        assertThat(b.query("BEGIN" + asOf + "; COPY item TO STDOUT")).isEqualTo("ERROR 42501");
        assertThat(b.query("ROLLBACK; SELECT * FROM prices" + asOf)).isEqualTo("ERROR 42501");
        b.run("BEGIN ISOLATION LEVEL REPEATABLE READ; SET TRANSACTION SNAPSHOT '" + exported + "'");
        assertThat(b.query("TABLE prices")).isEqualTo("ERROR 42501");
        assertThat(c.query("TABLE prices")).isEqualTo("ERROR 40001");
    }

    @Test
    void aGrantReachesARunningTransaction() {
        a.run("CREATE ROLE low");
        b.run("SET ROLE low; BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1");
        a.run("GRANT SELECT ON total TO low");
        assertThat(b.query("TABLE total")).isEqualTo("1|0");
    }
}

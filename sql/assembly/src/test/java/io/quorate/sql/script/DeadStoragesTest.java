package io.quorate.sql.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.KeyRange;
import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Portal;
import io.quorate.sql.api.Session;
import io.quorate.txn.api.Graveyard;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.api.LockMode;
import io.quorate.txn.api.TransactionOptions;
import io.quorate.txn.internal.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Which rows belong to nobody.
class DeadStoragesTest {
    private final LoneNode node = new LoneNode();
    private final QuorateSql engine = node.engine();
    private final Graveyard graveyard = engine.graveyard();
    private final Session session = open();

    @Test
    void rowsOfADroppedTableAreDeadOnceNobodyKnewItSince() {
        run("CREATE TABLE a (id int PRIMARY KEY, n int); CREATE INDEX ON a (n)");
        run("INSERT INTO a VALUES (1, 1), (2, 2)");
        assertThat(look()).isEmpty();
        run("DROP TABLE a");
        assertThat(graveyard.deadSince(node.next())).as("seen for the first time").isEmpty();
        List<KeyRange> dead = look();
        assertThat(dead).as("rows and index").hasSize(2);
        graveyard.buried(dead);
        assertThat(graveyard.deadSince(node.next())).as("as if new").isEmpty();
    }

    @Test
    void whatATruncateAndADroppedIndexLeaveIsDead() {
        run("CREATE TABLE a (id int PRIMARY KEY, n int); CREATE INDEX by_n ON a (n)");
        run("INSERT INTO a VALUES (1, 1)");
        run("TRUNCATE a");
        run("INSERT INTO a VALUES (2, 2)");
        run("DROP INDEX by_n");
        look();
        assertThat(look()).as("two of before, and one index of after").hasSize(3);
    }

    @Test
    void temporaryRowsLiveAsLongAsTheirSession() {
        run("CREATE TEMP TABLE a AS SELECT 1 AS x");
        look();
        assertThat(look()).isEmpty();
        session.close();
        look();
        assertThat(look()).hasSize(1);
    }

    @Test
    void aSilentNodeKeepsOnlyRowsThatMayBeItsOwn() {
        run("CREATE TABLE a AS SELECT 1 AS x; CREATE TEMP TABLE b AS SELECT 1 AS x");
        look();
        run("DROP TABLE a");
        session.close();
        node.setSilentNodes(30);
        look();
        assertThat(look()).as("the table that the schema named").hasSize(1);

        node.setSilentNodes(0);
        look();
        assertThat(look()).hasSize(2);
    }

    @Test
    void largeObjectsDieWithTheirDatabase() {
        run("SELECT lo_from_bytea(1, 'kept')");
        run("CREATE DATABASE other TEMPLATE quorate");
        look();
        assertThat(look()).isEmpty();
        run("DROP DATABASE other");
        look();
        assertThat(look()).hasSize(1);
    }

    @Test
    void aDroppedDatabaseLeavesOnlyDeadRows() {
        run("CREATE TABLE kept AS SELECT 1 AS x");
        List<ByteSlice> before = keysOfDatabases();
        run("CREATE DATABASE other");
        try (Session other = engine.open(QuorateSql.SUPERUSER, "other", Map.of())) {
            Statements.run(
                    other,
                    "CREATE TABLE a (id serial PRIMARY KEY, n int UNIQUE); INSERT INTO a (n) VALUES (1)");
            Statements.run(other, "ALTER SEQUENCE a_id_seq RESTART 5");
            Statements.run(other, "INSERT INTO a (n) VALUES (2)");
        }
        look();
        assertThat(look()).isEmpty();
        run("DROP DATABASE other");
        look();
        assertThat(look()).as("rows and index").hasSize(2);
        assertThat(keysOfDatabases()).isEqualTo(before);
    }

    /// Lists the keys of the databases' descriptors and counters.
    private List<ByteSlice> keysOfDatabases() {
        List<ByteSlice> keys = new ArrayList<>();
        Transaction reader =
                node.store()
                        .begin(
                                new TransactionOptions(
                                        Isolation.READ_COMMITTED,
                                        LockMode.PESSIMISTIC,
                                        true,
                                        false,
                                        0));
        for (String prefix : List.of("ma", "mb", "mq")) {
            try (Transaction.RowCursor rows =
                    reader.statement().scan(KeyRange.prefix(ByteSlice.utf8(prefix)), false, 0)) {
                for (var row = rows.next(); row != null; row = rows.next()) {
                    keys.add(row.key());
                }
            }
        }
        reader.rollback();
        return keys;
    }

    @Test
    void theFirstDatabaseStaysDroppedAndTakesNoOtherWithIt() {
        run("CREATE TABLE a AS SELECT 1 AS x; CREATE ROLE stays");
        session.close();
        try (Session other = engine.open(QuorateSql.SUPERUSER, "postgres", Map.of())) {
            Statements.run(other, "CREATE TABLE b AS SELECT 1 AS x");
            Statements.run(other, "DROP DATABASE quorate");
        }
        look();
        assertThat(look()).hasSize(1);
        try (Session restarted = node.engine().open(QuorateSql.SUPERUSER, "postgres", Map.of())) {
            assertThat(
                            Statements.answer(
                                    restarted,
                                    "SELECT x, 'stays'::regrole, (SELECT count(*) FROM pg_database) FROM b"))
                    .endsWith("1|stays|3");
        }
    }

    private List<KeyRange> look() {
        return graveyard.deadSince(node.next());
    }

    private Session open() {
        return engine.open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of());
    }

    private void run(String script) {
        for (String sql : script.split(";")) {
            try (Portal portal =
                    session.bind(session.prepare(sql, new int[0]), List.of(), new boolean[0])) {
                portal.execute(0, _ -> {});
            }
            session.sync();
        }
    }
}

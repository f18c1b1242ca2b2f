package io.quorate.sql.script.plans;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Session;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.codec.DescriptorCodec;
import io.quorate.sql.catalog.part.IndexAttribute;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.store.CatalogStore;
import io.quorate.sql.row.KeyText;
import io.quorate.sql.row.TableRows;
import io.quorate.sql.script.LoneNode;
import io.quorate.sql.script.Statements;
import io.quorate.sql.type.SessionFormat;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Which plans use an index under an ICU collation, and what becomes of one that another version of ICU built.
final class CollatedIndexTest {
    private final LoneNode node = new LoneNode();
    private Session session = open();

    private Session open() {
        return node.engine().open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of());
    }

    @BeforeEach
    void createTable() {
        Statements.run(
                session,
                """
                CREATE TABLE t (id int PRIMARY KEY, name varchar(20) COLLATE "de-x-icu" UNIQUE, plain text);
                INSERT INTO t SELECT n, (ARRAY['a', 'B', 'ö', 'Z'])[1 + n % 4] || n, 'p' || n
                FROM generate_series(1, 2000) n;
                ANALYZE t
                """);
    }

    @AfterEach
    void close() {
        session.close();
    }

    @Test
    void anIndexServesOrderAndRangesOnlyUnderItsOwnCollation() {
        for (String query :
                List.of(
                        "SELECT * FROM t ORDER BY name DESC LIMIT 3",
                        "SELECT * FROM t WHERE name = 'a4'",
                        "SELECT * FROM t WHERE name BETWEEN 'b1' AND 'b11'",
                        "SELECT * FROM t WHERE (name, id) > ('b', 1) ORDER BY name, id LIMIT 3",
                        "SELECT max(name) FROM t")) {
            assertThat(answer("EXPLAIN " + query)).contains("t_name_key").doesNotContain("Sort");
        }
        assertThat(answer("EXPLAIN SELECT id FROM t WHERE name > 'z99'"))
                .contains("(t.name COLLATE \"de-x-icu\" > 'z99'::text)");
        String prefix = "EXPLAIN SELECT * FROM t WHERE name LIKE 'a12%'";
        for (String query :
                List.of(
                        prefix,
                        "EXPLAIN SELECT * FROM t ORDER BY name COLLATE \"C\" LIMIT 3",
                        "EXPLAIN SELECT * FROM t WHERE name > 'ö99' COLLATE \"sv-x-icu\"")) {
            assertThat(answer(query)).doesNotContain("t_name_key");
        }
        Statements.run(session, "CREATE INDEX patterns ON t (name varchar_pattern_ops)");
        assertThat(answer(prefix)).contains("patterns");
    }

    @Test
    void anIndexOfAnotherVersionIsNotReadAndRefusesWritesUntilItIsRebuilt() {
        Statements.run(
                session,
                """
                CREATE INDEX mapped ON t ((length(upper(name))));
                CREATE INDEX partial ON t (id) WHERE name < 'b';
                CREATE INDEX unaffected ON t (plain)
                """);
        List<String> queries =
                List.of(
                        "SELECT id FROM t WHERE name = 'a4'",
                        "SELECT id FROM t ORDER BY name LIMIT 2",
                        "SELECT count(*) FROM t WHERE length(upper(name)) = 2",
                        "SELECT id FROM t WHERE name < 'b' AND id < 9 ORDER BY id");
        List<String> expected = queries.stream().map(this::answer).toList();
        String insert = "INSERT INTO t VALUES (0, 'a4')";
        for (String rebuild : List.of("REINDEX TABLE t", "REINDEX TABLE CONCURRENTLY t")) {
            assertThat(outdate()).containsExactly("t_name_key", "mapped", "partial");
            Statements.run(session, "SET enable_seqscan = off");
            assertThat(queries.stream().map(this::answer)).isEqualTo(expected);
            for (String write :
                    List.of(insert, insert + " ON CONFLICT DO NOTHING", "DELETE FROM t")) {
                assertThat(answer(write)).startsWith("ERROR 55000").contains("version mismatch");
            }
            assertThat(answer(rebuild)).isEqualTo("REINDEX");
            assertThat(answer(insert)).startsWith("ERROR 23505");
            assertThat(answer("EXPLAIN " + queries.get(1))).contains("t_name_key");
            assertThat(queries.stream().map(this::answer)).isEqualTo(expected);
            assertThat(answer("ADMIN CHECK TABLE t")).isEqualTo("ADMIN CHECK TABLE");
        }
    }

    /// Restarts with another version in the indexes that have one, and without their entries. Returns their names.
    private List<String> outdate() {
        session.close();
        Catalog catalog = node.follower().follow();
        TableDescriptor table = catalog.tables().iterator().next();
        Transaction raw = node.begin();
        List<String> names = new ArrayList<>();
        for (IndexDescriptor index : table.secondary()) {
            if (index.attribute(IndexAttribute.IcuVersion.class) != null) {
                names.add(index.name());
                table =
                        table.withIndex(
                                index.withStorage(node.allocateIds(1), 1)
                                        .with(new IndexAttribute.IcuVersion("50.1")));
            }
        }
        raw.statement()
                .put(
                        CatalogStore.descriptorOf(table.oid(), catalog).start(),
                        DescriptorCodec.write(table));
        raw.commit(Timestamp.MAX);
        session = open();
        return names;
    }

    @Test
    void aRegionBoundaryShowsTheTextOfAnEntry() {
        Statements.run(session, "CREATE INDEX covering ON t (name DESC) INCLUDE (plain)");
        TableDescriptor table = node.follower().follow().tables().iterator().next();
        TableRows rows = new TableRows(table);
        Object[] row = {1L, "Öl", "p"};
        ByteSlice key = rows.entry(table.secondary().getLast(), row, rows.rowKey(row)).key();
        assertThat(new KeyText(List.of(table), SessionFormat.DEFAULT).of(key))
                .startsWith("t@covering/Öl/");
    }

    @Test
    void aCopyOfTheDatabaseHasItsOwnCollations() {
        Statements.run(
                session,
                """
                CREATE COLLATION numbers (provider = icu, locale = 'en-u-kn');
                CREATE INDEX ON t (plain COLLATE numbers);
                ALTER TABLE t ADD own text COLLATE numbers;
                CREATE VIEW v AS SELECT max(plain COLLATE numbers) FROM t
                """);
        node.follower().expectAllOfIt();
        Statements.run(session, "CREATE DATABASE other TEMPLATE " + QuorateSql.DATABASE);
        Statements.run(session, "DROP COLLATION numbers CASCADE");
        session.close();
        session = node.engine().open(QuorateSql.SUPERUSER, "other", Map.of());
        assertThat(answer("SELECT * FROM v")).isEqualTo("max\np2000");
        assertThat(answer("SELECT collation for (own) FROM t LIMIT 1")).endsWith("\nnumbers");
        assertThat(answer("DROP COLLATION numbers CASCADE")).contains("3 other objects");
    }

    @Test
    void columnsThatRecordedNoCollationMatchC() {
        Statements.run(
                session,
                "CREATE DATABASE old TEMPLATE template0 LOCALE 'C' COLLATION_VERSION 'quorate 7'");
        session.close();
        session = node.engine().open(QuorateSql.SUPERUSER, "old", Map.of());
        Statements.run(
                session,
                """
                CREATE TABLE old (a text);
                CREATE VIEW v AS SELECT a FROM old
                """);
        Statements.run(
                session,
                """
                CREATE TABLE heir (a text COLLATE "C") INHERITS (old);
                CREATE OR REPLACE VIEW v AS SELECT a COLLATE "C" FROM old
                """);
    }

    private String answer(String sql) {
        return String.join("\n", Statements.answer(session, sql));
    }
}

package io.quorate.sql.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Session;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.row.LongValueWriter;
import io.quorate.sql.row.RowVersions;
import io.quorate.sql.row.TableRows;
import io.quorate.sql.type.RangeTypes;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.encoding.TypeText;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.Transaction;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// ADMIN CHECK TABLE finds corruption that is planted below the SQL layer, and REINDEX repairs indexes.
final class TableCheckTest {
    private static final String CHECK = "ADMIN CHECK TABLE parent, t";

    private final LoneNode node = new LoneNode();
    private final Session session =
            node.engine().open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of());

    @BeforeEach
    void createTables() {
        Statements.run(
                session,
                """
                CREATE DOMAIN word AS text CHECK (VALUE <> '');
                CREATE TABLE parent (id text PRIMARY KEY);
                CREATE TABLE t (id text PRIMARY KEY, required text NOT NULL CHECK (required <> 'bad'),
                    w word, ref text REFERENCES parent, u text UNIQUE, d text UNIQUE DEFERRABLE,
                    g text GENERATED ALWAYS AS (upper(id)) STORED);
                CREATE INDEX covering ON t (ref) INCLUDE (w);
                INSERT INTO parent VALUES ('p');
                INSERT INTO t SELECT 'k' || n, 'r', 'w', 'p', 'u' || n, 'd' || n FROM generate_series(1, 300) n;
                INSERT INTO t (id, required) VALUES ('null1', 'r'), ('null2', 'r')
                """);
        assertConsistent();
    }

    @AfterEach
    void close() {
        session.close();
    }

    @Test
    void findsAMissingEntryWhichEveryFormOfReindexRestores() {
        for (String target :
                List.of(
                        "INDEX t_u_key",
                        "INDEX t_pkey",
                        "TABLE t",
                        "SCHEMA public",
                        "DATABASE " + QuorateSql.DATABASE)) {
            write(raw ->
                    raw.statement()
                            .delete(
                                    entry("t_u_key", "k99", "r", "w", "p", "u99", "d99", "K99")
                                            .key()));
            assertThat(answer(CHECK))
                    .contains(
                            "XX002",
                            "\"t_u_key\" of table \"t\" lacks an entry",
                            "(u)=(u99) of row (id)=(k99)");
            assertThat(answer("REINDEX " + target)).isEqualTo("REINDEX");
            assertConsistent();
            assertThat(answer("SELECT id FROM t WHERE u = 'u99'")).isEqualTo("id\nk99");
        }
    }

    @Test
    void amcheckReportsTheDamagedIndexOnly() {
        Statements.run(session, "CREATE EXTENSION amcheck");
        write(raw ->
                raw.statement()
                        .delete(entry("t_u_key", "k99", "r", "w", "p", "u99", "d99", "K99").key()));
        put(entry("covering", "gone", "r", "w", "other", "other", "d2", "K1"));
        for (String function : List.of("bt_index_check", "bt_index_parent_check")) {
            String call = "SELECT " + function + "('%s')";
            assertThat(answer(call.formatted("t_u_key")))
                    .contains("ERROR XX002", "lacks an entry", "(id)=(k99)");
            assertThat(answer(call.formatted("covering"))).contains("ERROR XX002", "dangling");
            assertThat(answer(call.formatted("t_d_key"))).doesNotContain("ERROR");
            assertThat(answer(call.formatted("t_pkey"))).doesNotContain("ERROR");
        }
        assertThat(answer("SELECT count(*) FROM verify_heapam('t')")).isEqualTo("count\n0");
        Statements.run(
                session,
                "REINDEX TABLE t; SELECT bt_index_check('t_u_key'), bt_index_check('covering')");
    }

    @Test
    void amcheckListsDamagedRows() {
        Statements.run(session, "CREATE EXTENSION amcheck");
        Object[] row = {"x", null, "w", "p", "u", "d", "X"};
        write(raw -> {
            raw.statement().put(rows().rowKey(new Object[] {"k1"}), ByteSlice.of(1, 4, 100));
            raw.statement().put(rows().rowKey(row), valueOf(rows(), row));
        });
        assertThat(Statements.answer(session, "SELECT msg FROM verify_heapam('t')"))
                .satisfiesExactly(
                        heading -> assertThat(heading).isEqualTo("msg"),
                        first -> assertThat(first).contains("cannot be decoded"),
                        second -> assertThat(second).contains("\"required\"", "Row (id)=(x)"));
        assertThat(answer("SELECT count(*) FROM verify_heapam('t', on_error_stop => true)"))
                .isEqualTo("count\n1");
        assertThat(answer("SELECT bt_index_check('t_pkey')")).contains("ERROR XX001");
    }

    @Test
    void amcheckShowsValuesOnlyToReadersOfTheTable() {
        Statements.run(
                session,
                "CREATE EXTENSION amcheck; CREATE ROLE ann; GRANT EXECUTE ON ALL FUNCTIONS IN SCHEMA public TO ann");
        Statements.run(session, "SET ROLE ann");
        write(raw ->
                raw.statement()
                        .delete(entry("t_u_key", "k99", "r", "w", "p", "u99", "d99", "K99").key()));
        assertThat(answer("SELECT bt_index_check('t_u_key')"))
                .isEqualTo("ERROR XX002: index \"t_u_key\" of table \"t\" lacks an entry");
        Object[] row = {"secret", null, "w", "p", "u", "d", "SECRET"};
        write(raw -> raw.statement().put(rows().rowKey(row), valueOf(rows(), row)));
        String heap = "SELECT msg FROM verify_heapam('t')";
        assertThat(answer(heap)).isEqualTo("msg\ntable \"t\" has a damaged row");
        Statements.run(session, "RESET ROLE; GRANT SELECT ON t TO ann; SET ROLE ann");
        assertThat(answer(heap)).contains("(id)=(secret)");
    }

    @Test
    void findsDanglingEntries() {
        for (String id : List.of("gone", "k1")) {
            for (String index : List.of("t_u_key", "t_d_key", "covering")) {
                put(entry(index, id, "r", "w", "other", "other", "d2", "K1"));
                assertThat(answer(CHECK)).contains("XX002", index, "dangling");
                Statements.run(session, "BEGIN; REINDEX TABLE t; " + CHECK + "; ROLLBACK");
                assertThat(answer(CHECK)).contains("dangling");
                Statements.run(session, "REINDEX INDEX " + index);
                assertConsistent();
            }
        }
    }

    @Test
    void findsAStaleIncludedColumn() {
        put(entry("covering", "k1", "r", "stale", "p", "u1", "d1", "K1"));
        assertThat(answer(CHECK)).contains("XX002", "covering", "wrong entry", "(id)=(k1)");
    }

    @Test
    void findsAnEntryOutsideThePredicate() {
        Statements.run(session, "CREATE INDEX partial ON t (upper(u)) WHERE id > 'k5'");
        assertConsistent();
        put(entry("partial", "k1", "r", "w", "p", "u1", "d1", "K1", "U1", true));
        assertThat(answer(CHECK)).contains("XX002", "partial", "dangling", "(U1)");
    }

    @Test
    void findsViolatedConstraints() {
        assertThat(checkWith("x", null, "w", "p", "u", "d", "X"))
                .contains("XX001", "\"required\"", "(id)=(x)");
        assertThat(checkWith("x", "bad", "w", "p", "u", "d", "X"))
                .contains("XX001", "t_required_check");
        assertThat(checkWith("x", "r", "", "p", "u", "d", "X")).contains("XX001", "domain word");
        assertThat(checkWith("x", "r", "w", "q", "u", "d", "X"))
                .contains("XX001", "t_ref_fkey", "(ref)=(q)");
        assertThat(checkWith("x", "r", "w", "p", "u", "d", "Y"))
                .contains("XX001", "generated column \"g\"");
        assertThat(checkWith("x", "r", "w", "p", "u", "d7", "X"))
                .contains("XX001", "(d)=(d7) is duplicated");
        assertThat(checkWith("x", "r", "w", "p", "u7", "d", "X"))
                .contains("XX001", "(u)=(u7) is duplicated");
    }

    @Test
    void listsAllRowsOfAConstraintThatChangedItsMeaning() {
        Statements.run(
                session,
                """
                SET app.refused = 'none';
                CREATE FUNCTION ok(s text) RETURNS bool IMMUTABLE LANGUAGE sql
                    AS $$ SELECT s COLLATE "de-x-icu" !~ current_setting('app.refused') $$;
                CREATE DOMAIN good AS text CHECK (ok(VALUE));
                CREATE DOMAIN late AS good;
                CREATE TYPE pair AS (s good, n int);
                CREATE TABLE plain (id int PRIMARY KEY, s text CHECK (ok(s)));
                CREATE TABLE nested (id int PRIMARY KEY, p pair);
                CREATE TABLE mixed (id int PRIMARY KEY, s late, g late GENERATED ALWAYS AS ('g') STORED);
                INSERT INTO plain SELECT n, CASE n % 2 WHEN 0 THEN 'äb' ELSE '-' END FROM generate_series(1, 300) n;
                INSERT INTO nested SELECT id, (s, 1)::pair FROM plain;
                INSERT INTO mixed SELECT * FROM plain;
                ALTER DOMAIN late ADD CHECK (false) NOT VALID
                """);
        assertThat(answer("ADMIN CHECK TABLE plain, nested, mixed")).isEqualTo("ADMIN CHECK TABLE");
        Statements.run(session, "SET app.refused = '^\\wb'");
        assertThat(List.of("plain", "nested", "mixed"))
                .allSatisfy(table ->
                        assertThat(answer("ADMIN CHECK TABLE " + table))
                                .contains(
                                        "ERROR XX001",
                                        "(id)=(2)",
                                        "(id)=(200)",
                                        "first 100 of 150 rows")
                                .doesNotContain("(id)=(1)", "(id)=(202)"));
    }

    @Test
    void findsARowOutsideItsPartition() {
        Statements.run(
                session,
                """
                DROP TABLE t; CREATE TABLE whole (id text PRIMARY KEY) PARTITION BY LIST (id);
                CREATE TABLE t PARTITION OF whole FOR VALUES IN ('a'); INSERT INTO t VALUES ('a')
                """);
        assertConsistent();
        assertThat(checkWith("b")).contains("XX001", "partition constraint", "(id)=(b)");
    }

    @Test
    void findsBytesThatDoNotDecode() {
        write(raw ->
                raw.statement()
                        .put(
                                entry("t_u_key", "k1", "r", "w", "p", "u1", "d1", "K1").key(),
                                ByteSlice.of(9)));
        assertThat(answer(CHECK)).contains("XX002", "cannot be decoded");
        write(raw ->
                raw.statement().put(rows().rowKey(new Object[] {"k1"}), ByteSlice.of(1, 4, 100)));
        assertThat(answer(CHECK)).contains("XX001", "cannot be decoded");
    }

    @Test
    void refusesWhatItCannotCheck() {
        assertThat(answer("ADMIN CHECK TABLE t, nothing")).startsWith("ERROR 42P01");
        assertThat(answer("ADMIN CHECK TABLE pg_class")).startsWith("ERROR 42809");
        assertThat(answer("REINDEX SCHEMA nothing")).startsWith("ERROR 3F000");
        assertThat(answer("REINDEX DATABASE other")).startsWith("ERROR 0A000");
        assertThat(answer("BEGIN; SET CONSTRAINTS ALL DEFERRED; UPDATE t SET d = 'same'; " + CHECK))
                .contains("ERROR 55006");
    }

    @Test
    void findsRowsThatViolateAnExclusionConstraint() {
        Statements.run(
                session,
                """
                DROP TABLE t;
                CREATE TABLE t (id text PRIMARY KEY, r int4range, EXCLUDE USING gist (r WITH &&));
                INSERT INTO t VALUES ('a', '[1,5)'), ('b', '[7,9)')
                """);
        assertConsistent();
        Object range = TypeText.decode(RangeTypes.INT4RANGE, "[4,6)", SessionFormat.DEFAULT);
        assertThat(checkWith("c", range))
                .contains("ERROR XX001", "exclusion constraint \"t_r_excl\" is violated")
                .contains("Key (r)=([1,5)) conflicts with key (r)=([4,6)).");
    }

    @Test
    void findsValuesThatExceedTheirColumnsUntilThoseAreWidened() {
        Statements.run(
                session,
                """
                DROP TABLE t;
                CREATE TABLE t (id text PRIMARY KEY, v varchar(2), n numeric(3, 1));
                INSERT INTO t VALUES ('a', 'ab', 1), ('b', NULL, 'NaN')
                """);
        assertConsistent();
        Object fitting = TypeText.decode(SqlType.NUMERIC, "1.5", SessionFormat.DEFAULT);
        Object finer = TypeText.decode(SqlType.NUMERIC, "1.55", SessionFormat.DEFAULT);
        assertThat(checkWith("c", "ab", finer))
                .contains("XX001", "\"n\" does not fit its type numeric(3,1)");
        Object[] row = {"c", "unknown", fitting};
        write(raw -> raw.statement().put(rows().rowKey(row), valueOf(rows(), row)));
        assertThat(answer(CHECK)).contains("XX001", "\"v\" does not fit", "(id)=(c)");
        Statements.run(session, "ALTER TABLE t ALTER v TYPE varchar");
        assertConsistent();
        assertThat(answer("SELECT v FROM t WHERE id = 'c'")).endsWith("unknown");
    }

    /// The result of the check while `t` has one more row, with all its index entries.
    private String checkWith(Object... row) {
        TableRows rows = rows();
        Map<ByteSlice, ByteSlice> planted =
                new TreeMap<>(Map.of(rows.rowKey(row), valueOf(rows, row)));
        for (IndexDescriptor index : rows.table().secondary()) {
            TableRows.IndexEntry entry = entry(index.name(), row);
            planted.put(entry.key(), entry.value());
        }
        write(raw -> planted.forEach(raw.statement()::put));
        String result = answer(CHECK);
        write(raw -> planted.keySet().forEach(raw.statement()::delete));
        return result;
    }

    private TableRows.IndexEntry entry(String name, Object... row) {
        TableRows rows = rows();
        IndexDescriptor index =
                rows.table().secondary().stream()
                        .filter(each -> each.name().equals(name))
                        .findFirst()
                        .orElseThrow();
        return rows.entry(index, row, rows.rowKey(row));
    }

    private TableRows rows() {
        return new TableRows(
                (TableDescriptor)
                        node.follower()
                                .follow()
                                .schema(DatabaseDescriptor.FIRST_OID)
                                .find("public", "t", List.of()));
    }

    private void put(TableRows.IndexEntry entry) {
        write(raw -> raw.statement().put(entry.key(), entry.value()));
    }

    private static ByteSlice valueOf(TableRows rows, Object[] row) {
        return rows.rowValue(
                row,
                RowVersions.NO_WRITER,
                new LongValueWriter(LongValueWriter.NEVER),
                new ByteWriter(),
                new ByteWriter());
    }

    private void write(Consumer<Transaction> writes) {
        Transaction raw = node.begin();
        writes.accept(raw);
        raw.commit(Timestamp.MAX);
    }

    private void assertConsistent() {
        assertThat(answer(CHECK)).isEqualTo("ADMIN CHECK TABLE");
    }

    private String answer(String sql) {
        return String.join("\n", Statements.answer(session, sql));
    }
}

package io.quorate.sql.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Session;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.row.IndexTerms;
import io.quorate.sql.row.Keys;
import io.quorate.sql.row.TableRows;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.Transaction;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The entries of an inverted index, seen from below the SQL layer.
final class InvertedEntriesTest {
    private static final String CHECK = "ADMIN CHECK TABLE t";

    private final LoneNode node = new LoneNode();
    private final Session session =
            node.engine().open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of());

    @BeforeEach
    void createTable() {
        Statements.run(
                session,
                """
                CREATE TABLE t (id int PRIMARY KEY, a int[]); CREATE INDEX i ON t USING gin (a);
                INSERT INTO t VALUES (1, '{1,2,3}'), (2, '{}'), (3, NULL)
                """);
    }

    @AfterEach
    void close() {
        session.close();
    }

    @Test
    void aKeyHasTheColumnTheEscapedTermAndTheRow() {
        assertThat(keyOf(1, 256).slice(Keys.INDEX_PREFIX_BYTES))
                .hasToString("00" + "03820100ff" + "0001" + "1080000001");
    }

    /// An entry that was removed behind the update's back stays missing.
    @Test
    void anUpdateWritesOnlyTheEntriesThatChange() {
        write(raw -> raw.statement().delete(keyOf(1, 2)));
        Statements.run(session, "UPDATE t SET a = '{4,2,1}' WHERE id = 1");
        assertThat(answer(CHECK)).contains("XX002", "lacks an entry", "of row (id)=(1)");

        write(raw -> raw.statement().put(keyOf(1, 2), ByteSlice.of(1)));
        assertThat(answer(CHECK)).isEqualTo("ADMIN CHECK TABLE");
    }

    @Test
    void anUpdateComputesAnExpressionOnlyIfItsInputsChange() {
        answer(
                """
                CREATE FUNCTION noted(a int[]) RETURNS int[] IMMUTABLE LANGUAGE plpgsql
                    AS $$ BEGIN RAISE NOTICE 'computed'; RETURN a; END $$;
                ALTER TABLE t ADD n int; CREATE INDEX ON t USING gin (noted(a))
                """);
        assertThat(answer("UPDATE t SET n = 1 WHERE id = 1")).isEqualTo("UPDATE 1");
        assertThat(answer("UPDATE t SET a = a || 8 WHERE id = 1")).containsOnlyOnce("computed");

        Statements.run(session, "UPDATE t SET id = id + 10; UPDATE t SET a = a[2:] || 7");
        assertThat(answer(CHECK)).endsWith("ADMIN CHECK TABLE");
    }

    @Test
    void theCheckFindsSurplusEntriesWhichReindexRemoves() {
        ByteSlice cut = keyOf(1, 1).slice(0, Keys.INDEX_PREFIX_BYTES + 3);
        assertThat(checkWith(cut)).contains("XX002", "cannot be decoded");
        assertThat(checkWith(keyOf(1, 9))).contains("XX002", "dangling");
        assertThat(checkWith(keyOf(9, 1))).contains("XX002", "dangling");
    }

    @Test
    void onlyDistinctTermsCountTowardsTheLimit() {
        String insert =
                "INSERT INTO t SELECT 4, array_agg(n %% %d) FROM generate_series(1, 320000) n";
        assertThat(answer(insert.formatted(IndexTerms.TERMS_MAX + 1)))
                .startsWith(
                        "ERROR 54000: value has more than 250000 distinct terms for index \"i\"");
        assertThat(answer(insert.formatted(10))).isEqualTo("INSERT 0 1");
    }

    private String checkWith(ByteSlice key) {
        write(raw -> raw.statement().put(key, ByteSlice.of(1)));
        String result = answer(CHECK);
        assertThat(answer("REINDEX INDEX i; " + CHECK)).isEqualTo("REINDEX\nADMIN CHECK TABLE");
        return result;
    }

    private ByteSlice keyOf(long id, long element) {
        TableDescriptor table =
                (TableDescriptor)
                        node.follower()
                                .follow()
                                .schema(DatabaseDescriptor.FIRST_OID)
                                .find("public", "t", List.of());
        TableRows rows = new TableRows(table);
        Object[] row = {id, SqlArray.of(SqlType.INT4, List.of(element))};
        return rows.entries(table.secondary().getFirst(), row, rows.rowKey(row)).getFirst().key();
    }

    private void write(Consumer<Transaction> writes) {
        Transaction raw = node.begin();
        writes.accept(raw);
        raw.commit(Timestamp.MAX);
    }

    private String answer(String sql) {
        return String.join("\n", Statements.answer(session, sql));
    }
}

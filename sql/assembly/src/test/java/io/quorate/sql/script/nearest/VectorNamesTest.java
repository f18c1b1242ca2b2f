package io.quorate.sql.script.nearest;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Session;
import io.quorate.sql.script.LoneNode;
import io.quorate.sql.script.Statements;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// An application may have its own use for the names of the extension `vector`.
final class VectorNamesTest {
    private final QuorateSql engine = new LoneNode().engine();
    private Session session = engine.open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of());

    @AfterEach
    void close() {
        session.close();
        engine.close();
    }

    @Test
    void theSettingsAreCustomWithoutTheExtension() {
        assertValue("current_setting('hnsw.ef_search', true) IS NULL", "t");
        assertValue("count(*) FROM pg_settings WHERE name LIKE 'hnsw%'", "0");
        run("SET hnsw.ef_search = many; SET ivfflat.probes = '007'");
        String both = "current_setting('hnsw.ef_search'), current_setting('ivfflat.probes')";
        assertValue(both, "many|007");
        run("BEGIN; CREATE EXTENSION vector");
        assertValue(both, "40|7");
        assertThat(Statements.answer(session, "SET hnsw.ef_search = 0").toString())
                .contains("22023");
        run("ROLLBACK");
        assertValue(both, "many|007");
    }

    @Test
    void valuesFromBeforeTheExtensionFailNoLoginOrSearch() {
        run(
                """
                ALTER DATABASE quorate SET hnsw.ef_search = 5000; ALTER ROLE quorate SET ivfflat.probes = 3;
                CREATE FUNCTION nearest() RETURNS int LANGUAGE plpgsql SET hnsw.ef_search = many SET enable_seqscan = off
                    AS $$BEGIN RETURN (SELECT id FROM t ORDER BY v <-> '[2]' LIMIT 1); END$$;
                CREATE EXTENSION vector;
                CREATE TABLE t AS SELECT id, ARRAY[id]::vector(1) v FROM generate_series(1, 3) id;
                CREATE INDEX ON t USING hnsw (v vector_l2_ops)
                """);
        session.close();
        session =
                engine.open(
                        QuorateSql.SUPERUSER,
                        QuorateSql.DATABASE,
                        Map.of("hnsw.iterative_scan", "yes"));
        assertValue(
                "nearest(), setting, reset_val FROM pg_settings WHERE name = 'hnsw.ef_search'",
                "2|40|40");
        run("SET ivfflat.probes = 9; SET hnsw.max_scan_tuples = 9; RESET ALL");
        assertValue(
                "current_setting('ivfflat.probes'), current_setting('hnsw.max_scan_tuples')",
                "3|20000");
    }

    @Test
    void theSchemaOfAnExtensionHasOnlyItsOwnOverloads() {
        run(
                """
                CREATE FUNCTION sum(numeric) RETURNS int RETURN 7; CREATE FUNCTION strpos(text, text) RETURNS int RETURN 8;
                CREATE EXTENSION vector; CREATE EXTENSION citext
                """);
        assertValue("public.sum(1), sum(1), public.sum('[2]'::vector)", "7|1|[2]");
        assertValue("public.strpos('a'::text, 'a'), public.strpos('a'::citext, 'A')", "8|1");
    }

    @Test
    void functionsAndOperatorsOffThePathHideNothing() {
        run(
                """
                CREATE TYPE vector AS (x int, y int);
                CREATE FUNCTION vector_norm(vector) RETURNS int RETURN 7;
                CREATE FUNCTION hamming_distance(bit, bit) RETURNS int RETURN 8;
                CREATE OPERATOR <~> (FUNCTION = hamming_distance, LEFTARG = bit, RIGHTARG = bit);
                CREATE TABLE t (b bit); CREATE INDEX i ON t ((b <~> b)); CREATE SCHEMA ext
                """);
        assertValue("pg_get_indexdef('i'::regclass) LIKE '%(b <~> b)%'", "t");
        assertOwnObjects();
        run("CREATE EXTENSION vector SCHEMA ext");
        assertOwnObjects();
        assertValue("ext.vector_norm('[3,4]'), B'1' OPERATOR(ext.<~>) B'0'", "5|1");
        run("DROP OPERATOR <~> (bit, bit) CASCADE");
    }

    private void assertOwnObjects() {
        assertValue("vector_norm('(1,2)'), vector_norm(ROW(1, 2)), B'1' <~> B'0'", "7|7|8");
        assertValue(
                "'vector_norm'::regproc, 'hamming_distance(bit, bit)'::regprocedure::oid >= 16384",
                "vector_norm|t");
    }

    private void assertValue(String selected, String expected) {
        assertThat(Statements.answer(session, "SELECT " + selected))
                .as(selected)
                .endsWith(expected);
    }

    private void run(String script) {
        Statements.run(session, script);
    }
}

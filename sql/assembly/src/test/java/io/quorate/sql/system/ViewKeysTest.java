package io.quorate.sql.system;

import static io.quorate.sql.script.Statements.answer;
import static io.quorate.sql.script.Statements.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Session;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.script.LoneNode;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A search by a key of a system view finds the rows that a scan of the whole view finds.
final class ViewKeysTest {
    private static final String SCHEMA =
            """
            CREATE ROLE guest; CREATE SCHEMA other; CREATE EXTENSION citext; CREATE EXTENSION hstore SCHEMA other;
            CREATE TYPE mood AS ENUM ('sad', 'ok'); CREATE TYPE pair AS (a int, b mood); CREATE TYPE span AS RANGE (subtype = int);
            CREATE DOMAIN small AS int CHECK (VALUE < 9); CREATE COLLATION plain FROM "C"; CREATE SEQUENCE counter;
            CREATE TABLE t (id serial PRIMARY KEY, n small UNIQUE CHECK (n > 0), m mood[], c citext, s text COLLATE plain);
            CREATE TABLE other.t (id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, t int REFERENCES t, whole t, many t[],
                n int DEFAULT nextval('counter'), r int4range, EXCLUDE USING gist (r WITH &&));
            CREATE INDEX ON t (lower(s)) WHERE n > 1; CREATE TABLE heir () INHERITS (t);
            CREATE TABLE parted (k int PRIMARY KEY REFERENCES t) PARTITION BY LIST (k);
            CREATE TABLE other.one PARTITION OF parted FOR VALUES IN (1); CREATE TABLE _t (k int REFERENCES parted);
            CREATE VIEW v AS SELECT id, s FROM t GROUP BY id; CREATE MATERIALIZED VIEW mv AS TABLE v;
            CREATE FUNCTION keep() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NEW; END';
            CREATE FUNCTION total(t) RETURNS bigint RETURN (SELECT count(*) FROM heir);
            CREATE TRIGGER keep INSTEAD OF UPDATE ON v FOR EACH ROW EXECUTE FUNCTION keep();
            CREATE CONSTRAINT TRIGGER later AFTER INSERT ON parted FROM t FOR EACH ROW EXECUTE FUNCTION keep();
            CREATE POLICY own ON t USING (id IN (SELECT k FROM parted)); CREATE PUBLICATION feed FOR TABLE t;
            COMMENT ON COLUMN t.n IS 'a'; COMMENT ON INDEX t_pkey IS 'b'; COMMENT ON POLICY own ON t IS 'c';
            COMMENT ON FUNCTION keep IS 'd'; COMMENT ON PUBLICATION feed IS 'e'; COMMENT ON ROLE guest IS 'f';
            SELECT lo_from_bytea(7, 'x'), lo_from_bytea(8, 'y'); COMMENT ON LARGE OBJECT 7 IS 'g';
            CREATE TABLE a_b (); CREATE TABLE axb (); CREATE TABLE "a😀b" (); CREATE TABLE "a%b" (); CREATE TABLE a_bc (); CREATE TABLE a ();
            CREATE TEMP TABLE scratch (id serial PRIMARY KEY); GRANT UPDATE (n) ON t TO guest
            """;

    private final Session session =
            new LoneNode().engine().open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of());

    @BeforeEach
    void createObjects() {
        run(session, SCHEMA);
    }

    @AfterEach
    void close() {
        session.close();
    }

    @Test
    void everyValueOfEveryKeyFindsItsRows() {
        run(session, "BEGIN; CREATE TABLE uncommitted (id int PRIMARY KEY REFERENCES t)");
        List<SystemView> views = List.copyOf(Fixture.catalog().views().all());
        views.forEach(this::checkKeys);
        run(session, "SET ROLE guest");
        views.stream()
                .filter(view -> view.schema().equals("information_schema"))
                .forEach(this::checkKeys);
    }

    private void checkKeys(SystemView view) {
        String name = view.schema() + "." + view.name();
        for (SystemView.Key key : view.keys()) {
            String column = view.columns().get(key.column()).name();
            String schema =
                    key.schemaColumn() < 0 ? column : view.columns().get(key.schemaColumn()).name();
            String differing =
                    """
                    SELECT k FROM (SELECT %2$s AS k, %3$s AS s, array_agg(v::text ORDER BY v::text) AS whole FROM %1$s v GROUP BY 1, 2) g
                    WHERE whole <> ARRAY(SELECT v::text FROM %1$s v WHERE %2$s = k AND %3$s = s ORDER BY 1)
                    """
                            .formatted(name, column, schema);
            assertThat(answer(session, "EXPLAIN " + differing).toString())
                    .contains("Search Key: v." + column);
            assertThat(answer(session, differing)).as(name + "." + column).containsExactly("k");
            // One statement soon builds an index. With a statement for each value, all are searched
            // for.
            run(
                    session,
                    """
                    DO $$ DECLARE g record; BEGIN
                    FOR g IN SELECT %2$s AS k, %3$s AS s, array_agg(v::text ORDER BY v::text) AS whole FROM %1$s v GROUP BY 1, 2 LOOP
                        ASSERT g.whole = ARRAY(SELECT v::text FROM %1$s v WHERE %2$s = g.k AND %3$s = g.s ORDER BY 1), g.k::text;
                    END LOOP; END $$
                    """
                            .formatted(name, column, schema));
        }
    }

    @Test
    void everyFormOfConditionFindsItsRows() {
        for (String condition :
                List.of(
                        "LIKE 'a_b'",
                        "LIKE 'a\\_b'",
                        "LIKE 'a_b%'",
                        "LIKE 'a__'",
                        "LIKE 'a\\%b'",
                        "LIKE 'a%c'",
                        "LIKE '_t'",
                        "LIKE ''",
                        "LIKE 'pg_cl%'",
                        "LIKE 'a!_b' ESCAPE '!'",
                        "LIKE 'a\\'",
                        "ILIKE 'A_B'",
                        "~ '^(a_b)$'",
                        "~ '^(a.*)$'",
                        "~ '^(a|t)$'",
                        "~ '^(a\\.*)$'",
                        "IN ('t', NULL, 't', 'pair')",
                        "NOT IN ('t', 'v')",
                        "= ANY ('{t,NULL,counter}')",
                        "= ALL ('{}')",
                        "= (SELECT NULL::text)",
                        "= (SELECT 'v'::varchar)",
                        "IN (SELECT typname::text FROM pg_type)",
                        "::varchar(1) = 'a'")) {
            String query = "SELECT oid FROM pg_class WHERE %s %s ORDER BY 1";
            assertThat(answer(session, query.formatted("relname", condition)))
                    .as(condition)
                    .isEqualTo(answer(session, query.formatted("(relname || '')", condition)));
        }
    }

    @Test
    void everyKindOfJoinFindsItsRows() {
        for (String join :
                List.of(
                        "JOIN pg_attribute a ON attrelid%s = c.oid AND attnum = relnatts",
                        "LEFT JOIN pg_constraint ON confrelid%s = nullif(reltype, 1259) AND contype <> relkind",
                        "LEFT JOIN information_schema.columns ON table_name%s = relname",
                        "WHERE EXISTS (SELECT FROM pg_description WHERE objoid%s = relnatts)",
                        "WHERE NOT EXISTS (SELECT FROM pg_index WHERE indrelid%s = c.oid)")) {
            String query =
                    "SELECT c.oid, count(*) FROM pg_class c " + join + " GROUP BY 1 ORDER BY 1";
            String hidingKey = join.contains("table_name") ? " || ''" : "::int8::oid";
            assertThat(answer(session, "EXPLAIN ANALYZE " + query.formatted("")).toString())
                    .contains("Search Key");
            assertThat(answer(session, query.formatted("")))
                    .as(join)
                    .hasSizeGreaterThan(2)
                    .isEqualTo(answer(session, query.formatted(hidingKey)));
        }
    }

    @Test
    void aSubqueryFailsOnlyWhereTheFilterReachesIt() {
        String query =
                """
                WITH failing AS MATERIALIZED (SELECT (1 / n)::oid FROM generate_series(0, 1) n)
                SELECT count(*) FROM pg_class WHERE relname = '%s' AND oid = (%s)
                """;
        Map.of(
                        "SELECT oid FROM pg_class",
                        "21000",
                        "SELECT 'missing'::text::regclass",
                        "42P01",
                        "TABLE failing",
                        "22012")
                .forEach((subquery, state) -> {
                    assertThat(answer(session, query.formatted("nope", subquery)))
                            .containsExactly("count", "0");
                    assertThat(answer(session, query.formatted("t", subquery)).toString())
                            .contains(state);
                });
    }

    @Test
    void anOperandFailsOnlyWhereTheFilterReachesIt() {
        String query =
                "SELECT (SELECT relname FROM pg_class WHERE n <> '%s' AND oid = n::regclass) FROM unnest('{t,missing}'::text[]) n";
        assertThat(answer(session, query.formatted("missing"))).hasSize(3).contains("t");
        assertThat(answer(session, query.formatted("t")).toString()).contains("42P01");
        String guarded =
                "SELECT count(*) FROM pg_attribute WHERE to_regclass('missing') IS NOT NULL AND attrelid = (SELECT 'missing'::text::regclass)";
        assertThat(answer(session, guarded)).containsExactly("count", "0");
    }
}

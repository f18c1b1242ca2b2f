package io.quorate.tests.sim.locks;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testing.Scaled;
import io.quorate.testing.Tier;
import io.quorate.tests.sim.locks.SimulatedDatabase.Session;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Changes each kind of object that an index can depend on, behind each kind of path from the index
/// to it. ADMIN CHECK TABLE then judges the table that stayed, and those that each restore brings back.
@Scaled
final class StaleResultsTest {
    private static final String PAIR = "CREATE TYPE d.pair AS (a int, b text)";
    private static final String ROW = "CREATE TABLE d.pair (a int, b text)";
    private static final String PRINTED = "x || json_populate_record(NULL::d.pair, '{}')::text";
    private static final String AS_JSON =
            "x || to_json(json_populate_record(NULL::d.pair, '{}'))::text";
    private static final String MOOD = "CREATE TYPE d.mood AS ENUM ('sad', 'glad')";
    private static final String MOODS = "x || enum_range(NULL::d.mood)::text";
    private static final String F = "CREATE FUNCTION d.f(i int) RETURNS int IMMUTABLE RETURN i";
    private static final String G = "CREATE FUNCTION d.g(i int) RETURNS int IMMUTABLE RETURN -i";
    private static final String NEW_F =
            "CREATE OR REPLACE FUNCTION d.f(i int) RETURNS int IMMUTABLE RETURN i + 9";

    /// Which code sees a change.
    private enum Kind {
        /// All code that uses the object.
        DEFINITION,
        /// Only a quoted body.
        NAME
    }

    /// @param value an expression over the integer `x`, which the change alters
    private record Change(Kind kind, String objects, String value, String statement) {}

    private static final List<Change> CHANGES =
            List.of(
                    new Change(
                            Kind.DEFINITION,
                            PAIR,
                            PRINTED,
                            "ALTER TYPE d.pair ADD ATTRIBUTE c int"),
                    new Change(
                            Kind.DEFINITION, PAIR, PRINTED, "ALTER TYPE d.pair DROP ATTRIBUTE b"),
                    new Change(
                            Kind.DEFINITION,
                            PAIR,
                            AS_JSON,
                            "ALTER TYPE d.pair RENAME ATTRIBUTE b TO c"),
                    new Change(Kind.DEFINITION, ROW, PRINTED, "ALTER TABLE d.pair ADD c int"),
                    new Change(Kind.DEFINITION, ROW, AS_JSON, "ALTER TABLE d.pair RENAME b TO c"),
                    new Change(
                            Kind.DEFINITION,
                            ROW,
                            "x || to_json(json_populate_record(NULL::d.pair, '{\"a\": 1}'))::text",
                            "ALTER TABLE d.pair ALTER a TYPE numeric(4, 1)"),
                    new Change(
                            Kind.DEFINITION,
                            ROW,
                            "x || ((ROW(x, 'a')::d.pair).b < 'B')::text",
                            "ALTER TABLE d.pair ALTER b TYPE text COLLATE \"en-x-icu\""),
                    new Change(
                            Kind.DEFINITION,
                            "CREATE VIEW d.pair AS SELECT 1 AS a",
                            PRINTED,
                            "CREATE OR REPLACE VIEW d.pair AS SELECT 1 AS a, 2 AS b"),
                    new Change(
                            Kind.DEFINITION,
                            PAIR
                                    + "; CREATE DOMAIN d.pairs AS d.pair[]; CREATE TYPE d.nest AS (p d.pairs)",
                            "x || json_populate_record(NULL::d.nest, '{\"p\": [{}]}')::text",
                            "ALTER TYPE d.pair ADD ATTRIBUTE c int"),
                    new Change(
                            Kind.DEFINITION,
                            PAIR + "; CREATE TABLE d.lookup AS SELECT ROW(1, 'b')::d.pair AS p",
                            "x || (SELECT p::text FROM d.lookup)",
                            "ALTER TYPE d.pair ADD ATTRIBUTE c int"),
                    new Change(
                            Kind.DEFINITION,
                            MOOD,
                            MOODS,
                            "ALTER TYPE d.mood RENAME VALUE 'sad' TO 'low'"),
                    new Change(Kind.DEFINITION, MOOD, MOODS, "ALTER TYPE d.mood ADD VALUE 'calm'"),
                    new Change(Kind.DEFINITION, F, "d.f(x)", NEW_F),
                    new Change(
                            Kind.DEFINITION,
                            "CREATE FUNCTION d.f(i int) RETURNS int IMMUTABLE RETURN coalesce(i, 0)",
                            "x + coalesce(d.f(NULL), 9)",
                            "ALTER FUNCTION d.f STRICT"),
                    new Change(
                            Kind.DEFINITION,
                            "CREATE FUNCTION d.f(i int, j int = 1) RETURNS int IMMUTABLE RETURN i + j",
                            "d.f(x)",
                            "CREATE OR REPLACE FUNCTION d.f(i int, j int = 7) RETURNS int IMMUTABLE RETURN i + j"),
                    new Change(
                            Kind.DEFINITION,
                            "CREATE FUNCTION d.f() RETURNS text IMMUTABLE SET TimeZone = 'UTC' RETURN to_timestamp(0)::text",
                            "x || d.f()",
                            "ALTER FUNCTION d.f SET TimeZone = 'Asia/Kolkata'"),
                    new Change(
                            Kind.DEFINITION,
                            F
                                    + "; CREATE FUNCTION d.step(s int, i int) RETURNS int RETURN d.f(i); CREATE AGGREGATE d.last(int) (sfunc = d.step, stype = int)",
                            "(SELECT d.last(i) FROM (VALUES (x)) AS v (i))",
                            NEW_F),
                    new Change(
                            Kind.DEFINITION,
                            "CREATE VIEW d.rate AS SELECT 1 AS n",
                            "x + (SELECT n FROM d.rate)",
                            "CREATE OR REPLACE VIEW d.rate AS SELECT 8 AS n"),
                    new Change(
                            Kind.DEFINITION,
                            "CREATE TEXT SEARCH CONFIGURATION d.words (COPY = english)",
                            "x || to_tsvector('d.words', 'running')::text",
                            "ALTER TEXT SEARCH CONFIGURATION d.words ALTER MAPPING FOR asciiword WITH simple"),
                    new Change(
                            Kind.DEFINITION,
                            "CREATE DOMAIN d.small AS int; CREATE FUNCTION d.fits(i int) RETURNS bool LANGUAGE plpgsql AS 'BEGIN RETURN i::d.small > 0;EXCEPTION WHEN check_violation THEN RETURN false;END'",
                            "x || d.fits(x)::text",
                            "ALTER DOMAIN d.small ADD CHECK (VALUE < 0)"),
                    new Change(
                            Kind.NAME,
                            F
                                    + "; "
                                    + G
                                    + "; CREATE OPERATOR d.### (rightarg = int, function = d.f)",
                            "OPERATOR(d.###) x",
                            "DROP OPERATOR d.### (NONE, int); CREATE OPERATOR d.### (rightarg = int, function = d.g)"),
                    new Change(
                            Kind.NAME,
                            MOOD
                                    + "; CREATE FUNCTION d.f(d.mood) RETURNS int RETURN 1; CREATE FUNCTION d.g(d.mood) RETURNS int RETURN 8; CREATE CAST (d.mood AS int) WITH FUNCTION d.f",
                            "x + 'sad'::d.mood::int",
                            "DROP CAST (d.mood AS int); CREATE CAST (d.mood AS int) WITH FUNCTION d.g"),
                    new Change(
                            Kind.NAME,
                            "CREATE FUNCTION d.f(i bigint) RETURNS int RETURN -i",
                            "d.f(x)",
                            F),
                    new Change(
                            Kind.NAME,
                            F + "; " + G,
                            "d.f(x)",
                            "ALTER FUNCTION d.f RENAME TO h; ALTER FUNCTION d.g RENAME TO f"));

    /// A way from an index to a value.
    ///
    /// @param objects with the placeholders VALUE for the value, and LITERAL for it as a string
    /// @param isQuoted whether the value stands in a quoted body
    private record Path(String objects, String expression, boolean isQuoted) {}

    private static final List<Path> PATHS =
            List.of(
                    new Path(
                            "CREATE FUNCTION d.standard(x int) RETURNS text IMMUTABLE RETURN (VALUE)::text",
                            "d.standard(x)",
                            false),
                    new Path(
                            "CREATE OPERATOR d.@@@ (rightarg = int, function = d.standard)",
                            "OPERATOR(d.@@@) x",
                            false),
                    new Path(
                            "CREATE TYPE d.boxed AS (t text); CREATE FUNCTION d.box(x int) RETURNS d.boxed IMMUTABLE RETURN ROW(d.standard(x)); CREATE CAST (int AS d.boxed) WITH FUNCTION d.box",
                            "(x::d.boxed).t",
                            false),
                    new Path(
                            "CREATE FUNCTION d.with_default(x int, t text = d.standard(1)) RETURNS text IMMUTABLE RETURN x || t",
                            "d.with_default(x)",
                            false),
                    new Path(
                            "CREATE FUNCTION d.quoted(x int) RETURNS text IMMUTABLE LANGUAGE sql AS $$SELECT (VALUE)::text$$",
                            "d.quoted(x)",
                            true),
                    new Path(
                            "CREATE FUNCTION d.procedural(x int) RETURNS text IMMUTABLE LANGUAGE plpgsql AS $$BEGIN RETURN (VALUE)::text;END$$",
                            "d.procedural(x)",
                            true),
                    new Path(
                            "CREATE FUNCTION d.nested(x int) RETURNS text IMMUTABLE LANGUAGE plpgsql SET search_path = d AS $$DECLARE t text := quoted(x);BEGIN RETURN t;END$$",
                            "d.nested(x)",
                            true),
                    new Path(
                            "CREATE FUNCTION d.dynamic(i int) RETURNS text IMMUTABLE LANGUAGE plpgsql AS $$DECLARE t text;BEGIN EXECUTE 'SELECT (' || LITERAL || ')::text FROM (SELECT $1 AS x) AS one' INTO t USING i;RETURN t;END$$",
                            "d.dynamic(x)",
                            true));

    private final SimulatedDatabase database = new SimulatedDatabase(1, true);
    private final Session admin = database.connect(0);
    private final Session other = database.connect(1);
    private final List<String> faults = new ArrayList<>();

    @AfterEach
    void close() {
        database.close();
    }

    @Test
    void noChangeLeavesAnIndexStale() {
        admin.run("ALTER SYSTEM SET history_retention = '1h'");
        for (Change change : CHANGES) {
            // The default tier gives each change every third path.
            int stride = Tier.size(3, 1);
            List<Path> paths =
                    pathsOf(change).stream()
                            .filter(path ->
                                    (PATHS.indexOf(path) + CHANGES.indexOf(change)) % stride == 0)
                            .toList();
            try {
                run(change, paths);
            } catch (AssertionError failure) {
                throw new AssertionError(change.statement(), failure);
            }
        }
        assertThat(faults).isEmpty();
    }

    private static List<Path> pathsOf(Change change) {
        return PATHS.stream()
                .filter(path -> path.isQuoted() || change.kind() != Kind.NAME)
                .toList();
    }

    private void run(Change change, List<Path> paths) {
        admin.run("CREATE SCHEMA d; CREATE SCHEMA away; " + change.objects());
        for (Path path : pathsOf(change)) {
            admin.run(
                    path.objects()
                            .replace("VALUE", change.value())
                            .replace("LITERAL", "'" + change.value().replace("'", "''") + "'"));
        }
        for (String table : List.of("d.stayed", "d.dropped", "d.copied", "away.t")) {
            create(admin, "TABLE " + table, table, paths);
        }
        create(other, "TEMP TABLE own", "own", paths);
        String value = "SELECT d.quoted(2)";
        String before = admin.ask(value);
        String time = admin.ask("SELECT clock_timestamp()::text");
        admin.run("DROP TABLE d.dropped; DROP SCHEMA away CASCADE; DELETE FROM d.copied");

        admin.run(change.statement());
        assertThat(admin.ask(value)).isNotEqualTo(before).doesNotStartWith("ERROR");

        admin.run("FLASHBACK TABLE d.dropped TO BEFORE DROP");
        admin.run("FLASHBACK SCHEMA away TO BEFORE DROP");
        admin.run("FLASHBACK TABLE d.copied AS OF SYSTEM TIME '" + time + "' RENAME TO copy");
        admin.run("FLASHBACK TABLE d.copied AS OF SYSTEM TIME '" + time + "'");
        for (String table : List.of("d.dropped", "away.t", "d.copy", "d.copied")) {
            judge(change, table, paths);
        }
        judge(change, "d.stayed", paths);
        search(change, "own", paths);
        other.run("DROP TABLE own");
        admin.run("DROP SCHEMA d, away CASCADE");
    }

    private static void create(Session session, String definition, String table, List<Path> paths) {
        StringBuilder sql = new StringBuilder("CREATE " + definition + " (x int PRIMARY KEY)");
        paths.forEach(path ->
                sql.append("; CREATE INDEX ON %s ((%s))".formatted(table, path.expression())));
        session.run(sql + "; INSERT INTO " + table + " VALUES (1), (2), (3)");
    }

    private void judge(Change change, String table, List<Path> paths) {
        String answer = other.ask("ADMIN CHECK TABLE " + table);
        if (answer.startsWith("ERROR")) {
            faults.add("%s: %s of %s".formatted(change.statement(), answer, table));
        }
        search(change, table, paths);
    }

    private void search(Change change, String table, List<Path> paths) {
        other.run("SET enable_seqscan = off");
        for (Path path : paths) {
            String value =
                    other.ask(
                            "SELECT %s FROM (VALUES (2)) AS one (x)".formatted(path.expression()));
            String query =
                    "SELECT count(*) FROM %s WHERE x + 0 = 2 AND (%s) = '%s'"
                            .formatted(table, path.expression(), value.replace("'", "''"));
            if (!other.ask(query).equals("1")) {
                faults.add(
                        "%s: %s misses a row by %s"
                                .formatted(change.statement(), table, path.expression()));
            }
        }
    }
}

package io.quorate.tests.cluster.limits;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Generates statements over large but ordinary input: wide rows, long values, deep nesting and long lists.
final class LargeStatements {
    /// @param name short, for a failure's message
    /// @param mayBeInvalid whether a data exception (class 22) is a fair answer
    record Statement(String name, String sql, boolean mayBeInvalid) {}

    /// @param template makes a value of about `$n` stored bytes that differs with the integer `$i`
    /// @param expansion about how many times as much it takes on the heap
    record Kind(String type, String template, int expansion) {
        /// For values that the node can hold a few of.
        int bytesMax() {
            return Math.min(12_000_000, 50_000_000 / expansion);
        }

        String of(String seed, int bytes) {
            return "(" + template.replace("$i", seed).replace("$n", "" + bytes) + ")";
        }
    }

    static final List<Kind> KINDS =
            List.of(
                    new Kind("text", "$i || repeat('xxxxxxxxxx', $n / 10)", 1),
                    new Kind("jsonb", "('[' || repeat('1,', $n / 4) || $i || ']')::jsonb", 15),
                    new Kind("int[]", "array_fill(1000 + $i, ARRAY[$n / 4])", 7),
                    new Kind(
                            "jsonb",
                            "('{\"a\":[' || repeat('{\"id\":1,\"tags\":[\"b\"]},', $n / 25) || $i || ']}')::jsonb",
                            20),
                    new Kind("text", "$i || repeat(E'€\"\\\\\\x01 ,12', $n / 10)", 1),
                    new Kind("bytea", "($i || repeat('xxxxxxxxxx', $n / 10))::bytea", 1),
                    new Kind("text[]", "array_fill(repeat('x', 1000) || $i, ARRAY[$n / 1000])", 1));

    /// Rows of this size together do not fit the heap.
    static final int TOO_MANY_BYTES = 550_000_000;

    /// Queries over `$r`, whose rows have a key `id`, a copy `k` of it, and a large value `v`.
    private static final List<String> QUERIES =
            List.of(
                    "SELECT * FROM $r a",
                    "SELECT * FROM $r a ORDER BY k % 7, id DESC",
                    "SELECT id FROM $r a ORDER BY v",
                    "SELECT * FROM $r a ORDER BY k DESC LIMIT 900",
                    "SELECT DISTINCT v FROM $r a",
                    "SELECT DISTINCT ON (k % 100) * FROM $r a ORDER BY k % 100, id",
                    "SELECT count(*) FROM $r a GROUP BY v",
                    "SELECT count(*) FROM $r a GROUP BY ROLLUP (k % 3, v)",
                    "SELECT count(DISTINCT v) FROM $r a",
                    "SELECT max(v::text) FROM $r a GROUP BY k",
                    "SELECT array_agg(v) FROM $r a GROUP BY k",
                    "SELECT array_agg(a ORDER BY k DESC) FROM $r a",
                    "SELECT jsonb_agg(v) FROM $r a",
                    "SELECT jsonb_agg(to_json(v)) FROM $r a GROUP BY k % 2",
                    "SELECT json_agg(a) FROM $r a",
                    "SELECT jsonb_object_agg(id, v) FROM $r a",
                    "SELECT string_agg(v::text, ',') FROM $r a",
                    "SELECT mode() WITHIN GROUP (ORDER BY v) FROM $r a",
                    "SELECT ARRAY(SELECT a FROM $r a)",
                    "SELECT lag(v, 9) OVER (ORDER BY k) FROM $r a",
                    "SELECT rank() OVER (PARTITION BY v ORDER BY k) FROM $r a",
                    "SELECT cardinality(array_agg(a) OVER ()) FROM $r a",
                    "SELECT a.id FROM $r a JOIN $r b ON a.v = b.v",
                    "SELECT a.v, b.v FROM $r a FULL JOIN $r b ON a.k + 1 = b.k + 2",
                    "SELECT a.v, b.v FROM $r a JOIN $r b ON b.id = a.k + 1",
                    "SELECT a.id FROM $r a JOIN $r b ON a.v > b.v AND a.k < 3",
                    "SELECT b.v FROM generate_series(1, 300) g JOIN $r b ON b.id = g",
                    "SELECT b.v FROM generate_series(1, 300) g JOIN $r b ON b.k = g",
                    "SELECT v FROM $r a WHERE id = ANY (ARRAY(SELECT generate_series(1, 600)))",
                    "SELECT v FROM $r a WHERE k BETWEEN 1 AND 600 OR id = 700",
                    "SELECT id FROM $r a WHERE v NOT IN (SELECT v FROM $r b WHERE k > 1)",
                    "SELECT (SELECT v FROM $r b WHERE b.id = g) FROM generate_series(1, 300) g",
                    "SELECT b.v FROM generate_series(1, 9) g, LATERAL (SELECT v FROM $r c WHERE k > g LIMIT 50) b",
                    "SELECT v FROM $r a UNION SELECT v FROM $r b",
                    "SELECT v FROM $r a EXCEPT ALL SELECT v FROM $r b WHERE k > 1",
                    "WITH c AS MATERIALIZED (SELECT * FROM $r a) SELECT * FROM c UNION ALL SELECT * FROM c",
                    "WITH RECURSIVE c AS (SELECT id, v FROM $r a UNION SELECT id + 1, v FROM c WHERE id < 9) TABLE c",
                    "SELECT a::text, to_jsonb(a), row_to_json(a) FROM $r a",
                    "SELECT v, generate_series(1, 3) FROM $r a",
                    "COPY (SELECT * FROM $r a) TO STDOUT (FORMAT csv)",
                    "DECLARE c SCROLL CURSOR FOR SELECT * FROM $r a; MOVE LAST IN c; FETCH BACKWARD 20 FROM c",
                    "CREATE TABLE copy AS SELECT * FROM $r a");

    /// Statements over the table `$r`. The empty table `child` refers to it.
    private static final List<String> CHANGES =
            List.of(
                    "SELECT id FROM $r FOR UPDATE",
                    "UPDATE $r SET k = k + 1 RETURNING v",
                    "DELETE FROM $r WHERE k > 0 RETURNING *",
                    "SELECT id FROM $r FOR SHARE; DELETE FROM $r",
                    "INSERT INTO $r SELECT id + 100000, k, v FROM $r; SELECT v FROM $r WHERE k BETWEEN 1 AND 600",
                    "INSERT INTO $r SELECT * FROM $r ON CONFLICT DO NOTHING",
                    "INSERT INTO $r SELECT id, k FROM $r ON CONFLICT (id) DO UPDATE SET k = 0",
                    "MERGE INTO $r a USING generate_series(1, 600) g ON id = g WHEN MATCHED THEN UPDATE SET k = 0",
                    "WITH gone AS (DELETE FROM $r RETURNING *) SELECT count(v) FROM gone",
                    "INSERT INTO child SELECT id FROM $r",
                    "CREATE INDEX ON $r (md5(v::text))",
                    "CREATE INDEX ON $r (k) INCLUDE (v)",
                    "ALTER TABLE $r ALTER k TYPE text",
                    "ANALYZE $r");

    /// What stands before and behind the operand at each level, and the innermost operand.
    private record Nesting(String before, String core, String after) {}

    private static final List<Nesting> EXPRESSIONS =
            List.of(
                    new Nesting("(", "id = 0", " OR id = 1)"),
                    new Nesting("(id > 0 AND (id = 1 OR ", "id = 0", "))"),
                    new Nesting("NOT (", "id = 0", ")"),
                    new Nesting("(", "id = 0", ") BETWEEN false AND true"),
                    new Nesting("true BETWEEN SYMMETRIC (", "id = 0", ") AND true"),
                    new Nesting("(", "id = 0", ") IN (true, false, id = 1)"),
                    new Nesting("((", "id = 0", "), 1) IN ((true, 1), (false, 2))"),
                    new Nesting("(SELECT ", "id = 0", ") BETWEEN false AND true"),
                    new Nesting("CASE WHEN id = 1 THEN 1 ELSE ", "id", " END"),
                    new Nesting("CASE ", "id", " WHEN 1 THEN 2 WHEN 2 THEN 1 END"),
                    new Nesting("coalesce(nullif(", "id", ", 1), 2)"),
                    new Nesting("", "id", " + 1"),
                    new Nesting("concat(", "id", ", 'a')"),
                    new Nesting("row(", "'a b' || id", ")"),
                    new Nesting("ARRAY[row(", "'a b' || id", ")]"),
                    new Nesting("to_json(", "id", "::text)"),
                    new Nesting("quote_literal(", "id", ")"),
                    new Nesting("jsonb_build_object('a', ", "id", ")"),
                    new Nesting("(SELECT ", "id", ")"),
                    new Nesting("EXISTS (SELECT FROM small WHERE ", "id = 1", ")"),
                    new Nesting("id IN (SELECT id FROM small WHERE ", "id = 1", ")"));

    private static final List<Nesting> RELATIONS =
            List.of(
                    new Nesting("(SELECT * FROM ", "small", " s WHERE id > 0)"),
                    new Nesting("(SELECT id / 2 + id / 2 AS id FROM ", "small", " s)"),
                    new Nesting("(SELECT max(id) AS id FROM ", "small", " s GROUP BY id)"),
                    new Nesting("(SELECT row(id, id) AS id FROM ", "small", " s LIMIT 5)"),
                    new Nesting(
                            "(SELECT jsonb_build_array(id, id) AS id FROM ",
                            "small",
                            " s LIMIT 5)"),
                    new Nesting("(SELECT id::text || id AS id FROM ", "small", " s LIMIT 5)"),
                    new Nesting(
                            "(SELECT ARRAY[row(id), row(id)] AS id FROM ", "small", " s LIMIT 5)"),
                    new Nesting("(SELECT id FROM small LEFT JOIN ", "small", " s USING (id))"),
                    new Nesting(
                            "(WITH c AS (TABLE small) TABLE c UNION SELECT * FROM ",
                            "small",
                            " s)"));

    /// `$l` in the statement stands for the items, in which `$i` is their number.
    private record Listing(String statement, String item, String separator) {}

    private static final List<Listing> LISTS =
            List.of(
                    new Listing("SELECT $l FROM small", "id + $i", ","),
                    new Listing("SELECT $l FROM small", "sum(id + $i)", ","),
                    new Listing("SELECT $l FROM small", "sum(id) OVER (ORDER BY id + $i)", ","),
                    new Listing("SELECT $l FROM small", "(SELECT id + $i)", ","),
                    new Listing("SELECT id FROM small ORDER BY $l", "id + $i", ","),
                    new Listing("SELECT 1 FROM small GROUP BY $l", "id + $i", ","),
                    new Listing("SELECT * FROM small WHERE id IN ($l)", "$i", ","),
                    new Listing("SELECT * FROM small WHERE (id, id + 1) IN ($l)", "($i, 2)", ","),
                    new Listing("SELECT * FROM small WHERE $l", "id = $i", " OR "),
                    new Listing("SELECT * FROM small WHERE $l", "id <> -$i", " AND "),
                    new Listing("SELECT * FROM small WHERE $l", "(id > $i OR id < 2)", " AND "),
                    new Listing("SELECT * FROM small WHERE $l", "(id > $i AND id % 2 = 0)", " OR "),
                    new Listing("SELECT CASE $l END FROM small", "WHEN id = $i THEN $i", " "),
                    new Listing("SELECT ARRAY[$l], row($l) FROM small", "id + $i", ","),
                    new Listing("VALUES $l", "($i, 'a')", ","),
                    new Listing("VALUES ($l)", "$i", ","),
                    new Listing("INSERT INTO small VALUES $l ON CONFLICT DO NOTHING", "($i)", ","),
                    new Listing("$l", "SELECT $i", " UNION ALL "),
                    new Listing("$l", "SELECT id FROM small WHERE id = $i", " UNION "),
                    new Listing("$l", "SELECT $i", " EXCEPT "),
                    new Listing("WITH $l SELECT * FROM c1", "c$i AS (SELECT $i)", ","),
                    new Listing("SELECT 1 FROM small a $l", "JOIN small t$i ON t$i.id = a.id", " "),
                    new Listing("SELECT 1 FROM small a $l", "LEFT JOIN small t$i USING (id)", " "),
                    new Listing(
                            "CREATE TABLE columns ($l); SELECT * FROM columns", "c$i int", ","));

    /// Over a text `$t` of many repetitions of the second string.
    private static final List<List<String>> LONG_INPUTS =
            List.of(
                    List.of("$t::numeric", "1"),
                    List.of("('0.' || $t)::numeric", "1"),
                    List.of("($t || 'x')::numeric", "1"),
                    List.of("('1e' || $t)::numeric", "1"),
                    List.of("$t::bigint", "1"),
                    List.of("($t || 'x')::float8", "1"),
                    List.of("$t::money", "1"),
                    List.of("$t::xid8", "1"),
                    List.of("$t::interval", "1"),
                    List.of("('P' || $t || 'D')::interval", "1"),
                    List.of("('2020-01-01 10:00:00.' || $t)::timestamp", "1"),
                    List.of("$t::inet", "1"),
                    List.of("$t::tsvector", "1"),
                    List.of("$t::tsquery", "("),
                    List.of("$t::varbit", "1"),
                    List.of("$t::jsonb", "1"),
                    List.of("$t::jsonpath", "1"),
                    List.of("$t::jsonb", "["),
                    List.of("$t::int[]", "{"),
                    List.of("$t::int2vector", "1 "),
                    List.of("('[' || $t || '1]')::jsonb", "1e130000,"),
                    List.of("('[' || $t || '1]')::jsonb", "1e-99999999,"),
                    List.of("('{' || $t || '1}')::numeric[]", "1e130000,"),
                    List.of("('{' || $t || '[1,2)}')::int4multirange", "[1,2),"),
                    List.of("to_jsonb($t)", "\u0001"),
                    List.of(
                            "jsonb_pretty((repeat('[', 1000) || $t || '1' || repeat(']', 1000))::jsonb)",
                            "1,"),
                    List.of(
                            "('[' || $t || '2]')::jsonb @> ('[' || replace($t, '1', '2') || '2]')::jsonb",
                            "1,"),
                    List.of(
                            "string_to_array($t, ',') && string_to_array(replace($t, '1', '2') || 3, ',')",
                            "1,"),
                    List.of("strpos($t, left($t, 100000) || 'b')", "a"),
                    List.of("replace($t, 'a', $t)", "a"),
                    List.of("translate($t, replace($t, 'a', 'b'), 'c')", "a"),
                    List.of("btrim($t, replace($t, 'a', 'b') || 'a')", "a"));

    private final Random random;

    LargeStatements(long seed) {
        random = new Random(seed);
    }

    /// Every query over generated rows that are together larger than the heap.
    List<Statement> overGeneratedRows() {
        List<Statement> statements = new ArrayList<>();
        for (String query : QUERIES) {
            Kind kind = pick(KINDS);
            int bytes = between(kind.bytesMax() / 20, kind.bytesMax());
            String rows =
                    "(SELECT i AS id, i AS k, %s AS v FROM generate_series(1, %d) i)"
                            .formatted(
                                    kind.of("i", bytes), TOO_MANY_BYTES / kind.expansion() / bytes);
            String sql =
                    "SET LOCAL work_mem = '"
                            + pick(List.of("4MB", "64MB"))
                            + "'; "
                            + query.replace("$r", rows);
            statements.add(new Statement(sql, sql, false));
        }
        return shuffled(statements);
    }

    /// Every query and change over a table with the columns `id`, `k` and `v`.
    List<Statement> overTable(String table) {
        List<Statement> statements = new ArrayList<>();
        for (List<String> templates : List.of(QUERIES, CHANGES)) {
            for (String template : templates) {
                String sql = template.replace("$r", table);
                statements.add(new Statement(sql, sql, false));
            }
        }
        return shuffled(statements);
    }

    /// Every kind of nesting and list, over a table `small` with the key `id`.
    List<Statement> deepAndLong() {
        List<Statement> statements = new ArrayList<>();
        for (Nesting nesting : EXPRESSIONS) {
            statements.add(
                    nested(
                            pick(
                                    List.of(
                                            "SELECT $e FROM small",
                                            "SELECT count(*) FROM small WHERE ($e)::text <> ''",
                                            "CREATE VIEW deep AS SELECT ($e)::text FROM small; TABLE deep; SELECT pg_get_viewdef('deep')")),
                            nesting));
        }
        RELATIONS.forEach(nesting -> statements.add(nested("SELECT * FROM $e s", nesting)));
        for (Listing list : LISTS) {
            int count = between(300, 100_000);
            String items = joined(count, i -> list.item().replace("$i", "" + i), list.separator());
            statements.add(
                    new Statement(
                            count + " items of " + list,
                            list.statement().replace("$l", items),
                            false));
        }
        return shuffled(statements);
    }

    /// Input functions and others on one long value.
    List<Statement> longValues() {
        List<Statement> statements = new ArrayList<>();
        for (List<String> input : LONG_INPUTS) {
            int count = between(500_000, 25_000_000) / input.getLast().length();
            String text = "repeat('" + input.getLast() + "', " + count + ")";
            String sql = "SELECT " + input.getFirst().replace("$t", text);
            statements.add(new Statement(sql, sql, true));
        }
        return shuffled(statements);
    }

    private Statement nested(String statement, Nesting nesting) {
        int depth = between(20, 6_000);
        String nested =
                nesting.before().repeat(depth) + nesting.core() + nesting.after().repeat(depth);
        return new Statement(
                statement + " with " + depth + " levels of " + nesting,
                statement.replace("$e", nested),
                false);
    }

    static String joined(int count, IntFunction<String> item, String separator) {
        return IntStream.rangeClosed(1, count)
                .mapToObj(item)
                .collect(Collectors.joining(separator));
    }

    /// Each order of magnitude is as likely as another.
    int between(int least, int most) {
        return (int) (least * Math.pow((double) most / least, random.nextDouble()));
    }

    <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private List<Statement> shuffled(List<Statement> statements) {
        Collections.shuffle(statements, random);
        return statements;
    }
}

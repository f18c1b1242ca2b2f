package io.quorate.sql.compare.queries;

import io.quorate.sql.compare.Chance;
import io.quorate.sql.compare.Judge;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Generates queries whose plans take an order from indexes in part, through UNION ALL, a window or a merge join, with conditions
/// that are normalized or hashed.
final class OrderQueries {
    /// Rows as the integers `x` and `y` and the text `z`, each of which leads an index somewhere.
    private static final List<String> TABLES =
            List.of(
                    "SELECT id AS x, a AS y, c::text AS z FROM keyed",
                    "SELECT a AS x, id AS y, c::text AS z FROM keyed",
                    "SELECT a AS x, b::int AS y, c AS z FROM pairs",
                    "SELECT a AS x, 2 AS y, c AS z FROM indexed",
                    "SELECT a AS x, b::int AS y, c AS z FROM heap",
                    "SELECT a AS x, a AS y, c AS z FROM nothing");

    private final long seed;
    private final Chance random;

    private OrderQueries(long seed, Chance random) {
        this.seed = seed;
        this.random = random;
    }

    static Queries.Query query(long seed, long number) {
        return new OrderQueries(seed, new Chance(seed, number)).query();
    }

    private Queries.Query query() {
        String from = " FROM " + rows() + " t" + (random.in100(45) ? " WHERE " + condition(2) : "");
        return switch (random.below(15)) {
            case 0 -> unordered("SELECT min(%s), max(%s)%s".formatted(column(), column(), from));
            case 1 ->
                    ordered(
                            "SELECT x, count(*), max(y)"
                                    + from
                                    + " GROUP BY x ORDER BY x"
                                    + direction()
                                    + limit());
            case 2 ->
                    ordered(
                            "SELECT DISTINCT ON (x) x, y, z"
                                    + from
                                    + " ORDER BY "
                                    + keys("x", "y", "z")
                                    + limit());
            case 3 -> unordered("SELECT x, y, %s, %s%s".formatted(condition(3), list(), from));
            case 4 -> random.in100(60) ? unordered(byRowKey()) : locking();
            case 5, 6, 7 -> window(from);
            case 8, 9, 10 -> join();
            default ->
                    ordered(
                            "SELECT x, y, z"
                                    + (random.in100(30)
                                            ? ", (SELECT count(*) FROM pairs p WHERE p.a = t.y) + x"
                                            : "")
                                    + from
                                    + " ORDER BY "
                                    + anyKeys()
                                    + limit());
        };
    }

    private static Queries.Query unordered(String sql) {
        return new Queries.Query(sql, Judge.ROWS);
    }

    private static Queries.Query ordered(String sql) {
        return new Queries.Query(sql, Judge.ORDERED_ROWS);
    }

    private String rows() {
        StringBuilder rows =
                new StringBuilder(random.oneOf(random.in100(80) ? TABLES.subList(0, 4) : TABLES));
        for (int more = random.in100(55) ? 0 : 1 + random.below(3); more > 0; more--) {
            rows.append(random.in100(95) ? " UNION ALL " : " UNION ").append(random.oneOf(TABLES));
        }
        return "(" + rows + ")";
    }

    private String column() {
        return random.oneOf("x", "x", "y", "z");
    }

    private String anyKeys() {
        String constant =
                random.in100(15)
                        ? "CASE WHEN %s THEN y END DESC, "
                                .formatted(random.oneOf("false", "1 = 2", "NOT false"))
                        : "";
        return constant
                + (random.in100(60)
                        ? keys("x", "z", "y")
                        : random.in100(50) ? keys("y", "x", "z") : keys("z", "y", "x"));
    }

    private String keys(String... columns) {
        return Stream.of(columns)
                .map(column -> column + direction())
                .collect(Collectors.joining(", "));
    }

    private String direction() {
        return random.oneOf(
                "", "", "", "", " DESC", " DESC", " DESC", " NULLS FIRST", " DESC NULLS LAST");
    }

    private String limit() {
        return random.oneOf(
                "",
                " LIMIT 0",
                " LIMIT 1",
                " LIMIT 2",
                " LIMIT 3",
                " LIMIT 7",
                " LIMIT 4 OFFSET 2",
                " LIMIT 2 OFFSET 9");
    }

    /// Ordered by its keys, so that it may merge.
    private Queries.Query join() {
        boolean twoKeys = random.in100(30);
        String on =
                "u.x = t.x"
                        + (twoKeys ? " AND u.z = t.z" : "")
                        + random.oneOf("", "", "", " AND u.y <> t.y", " AND u.y = t.x");
        String order =
                " ORDER BY "
                        + (twoKeys ? keys("1", "2") : keys("1"))
                        + (random.in100(40) ? limit() : "");
        String keys = twoKeys ? "t.x, t.z" : "t.x";
        String from = " FROM " + rows() + " t";
        if (random.in100(30)) {
            return ordered(
                    "SELECT %s%s WHERE %sEXISTS (SELECT FROM %s u WHERE %s)%s"
                            .formatted(keys, from, random.oneOf("", "NOT "), rows(), on, order));
        }
        from += random.oneOf(" JOIN ", " LEFT JOIN ") + rows() + " u ON " + on;
        return ordered(
                random.in100(60)
                        ? "SELECT " + keys + from + order
                        : "SELECT %s, count(*), sum(u.y + t.y)%s GROUP BY %1$s%s"
                                .formatted(keys, from, order));
    }

    /// A call that counts rows has a unique order. Others see peers alike, and only their keys are returned.
    private Queries.Query window(String from) {
        boolean unique = random.in100(55);
        String source =
                unique
                        ? " FROM "
                                + random.oneOf(
                                        "(" + TABLES.get(0) + ") t",
                                        "(" + TABLES.get(0) + ") t WHERE " + condition(1))
                        : from;
        boolean partitioned = random.in100(30);
        String partition = unique ? "y" : "x";
        String order = (partitioned && !unique ? "z" : "x") + direction();
        String over =
                " OVER (" + (partitioned ? "PARTITION BY " + partition : "") + " ORDER BY " + order;
        String call = unique && random.in100(80) ? callByRows(over) : callByPeers(over);
        String rank = random.oneOf("rank()", "dense_rank()", unique ? "row_number()" : "rank()");
        String rows =
                "SELECT x, %s, %s AS v, %s%s) AS n%s"
                        .formatted(
                                unique ? "y" : partitioned ? "z" : "0", call, rank, over, source);
        if (random.in100(40)) {
            String bound =
                    random.oneOf(
                            "n <= %d",
                            "n < %d",
                            "n = %d",
                            "%d >= n",
                            "n > %d",
                            "n BETWEEN 2 AND %d",
                            "v <= %d",
                            "n <= %d AND x > 0");
            return unordered(
                    "SELECT * FROM (" + rows + ") w WHERE " + bound.formatted(random.below(9) - 1));
        }
        return ordered(
                rows
                        + " ORDER BY "
                        + (partitioned ? keys(partition) + ", " : "")
                        + (random.in100(85) ? order : keys("x") + ", 2")
                        + limit());
    }

    private String callByRows(String over) {
        String frame =
                random.oneOf(
                        "UNBOUNDED PRECEDING",
                        "2 PRECEDING",
                        "BETWEEN 1 PRECEDING AND 3 FOLLOWING",
                        "BETWEEN 2 FOLLOWING AND 1 FOLLOWING",
                        "BETWEEN 3 PRECEDING AND 1 PRECEDING",
                        "BETWEEN CURRENT ROW AND UNBOUNDED FOLLOWING",
                        "BETWEEN CURRENT ROW AND 2 FOLLOWING EXCLUDE CURRENT ROW");
        return random.in100(50)
                ? random.oneOf("sum(y)", "count(*)", "last_value(y)", "nth_value(x, 2)")
                        + over
                        + " ROWS "
                        + frame
                        + ")"
                : random.oneOf(
                                "lead(y)",
                                "lag(y)",
                                "lead(x, 4)",
                                "lag(x, -3, 99)",
                                "lead(x, y)",
                                "lead(x, NULL)",
                                "ntile(3)")
                        + over
                        + ")";
    }

    private String callByPeers(String over) {
        return random.oneOf("count(*)", "sum(y)", "max(y)")
                + over
                + random.oneOf(
                        "",
                        "",
                        " GROUPS 1 PRECEDING",
                        " GROUPS BETWEEN 2 PRECEDING AND 1 PRECEDING",
                        " GROUPS BETWEEN CURRENT ROW AND 1 FOLLOWING",
                        " RANGE CURRENT ROW EXCLUDE GROUP")
                + ")";
    }

    private String byRowKey() {
        String table = random.oneOf("keyed", "pairs", "indexed", "heap");
        if (SampleTables.isPartitioned(seed, table)) {
            // PostgreSQL's ctid is unique only within a partition.
            table += "_1";
        }
        String keys =
                "SELECT ctid FROM %s WHERE a %s %d"
                        .formatted(table, random.oneOf("=", "<"), random.below(5));
        return "SELECT a, c FROM %s WHERE %s"
                .formatted(
                        table,
                        random.oneOf(
                                        "ctid IN (%s)",
                                        "ctid = ANY (ARRAY(%s))",
                                        "ctid = ANY (ARRAY(%s)) AND c > 'a'",
                                        "NOT ctid IN (%s)")
                                .formatted(keys));
    }

    private Queries.Query locking() {
        String join =
                random.oneOf(
                        "",
                        "",
                        " JOIN indexed i ON i.a = t.y",
                        " LEFT JOIN indexed i ON i.a = t.y");
        return ordered(
                "SELECT x, y FROM (%s) t%s WHERE %s ORDER BY %s%s FOR %s%s%s"
                        .formatted(
                                TABLES.getFirst(),
                                join,
                                condition(1),
                                anyKeys(),
                                limit(),
                                random.oneOf("UPDATE", "SHARE"),
                                join.contains("LEFT") || random.in100(50) ? " OF t" : "",
                                random.oneOf("", " NOWAIT", " SKIP LOCKED")));
    }

    private String condition(int depth) {
        if (depth == 0) {
            return comparison();
        }
        return switch (random.below(8)) {
            case 0, 1, 2 -> "NOT (" + condition(depth - 1) + ")";
            case 3, 4 ->
                    "("
                            + condition(depth - 1)
                            + random.oneOf(" AND ", " OR ")
                            + condition(depth - 1)
                            + ")";
            case 5 ->
                    "(("
                            + condition(depth - 1)
                            + ")"
                            + random.oneOf(
                                    " = true",
                                    " = false",
                                    " <> true",
                                    " IS TRUE",
                                    " IS NOT FALSE",
                                    " IS NULL")
                            + ")";
            default -> comparison();
        };
    }

    private String comparison() {
        String number = random.oneOf("x", "x", "y");
        return switch (random.below(10)) {
            case 0 -> column() + random.oneOf(" IS NULL", " IS NOT NULL");
            case 1 ->
                    random.oneOf(
                            "(x, y) IS NULL",
                            "(x, y) IS NOT NULL",
                            "x IS DISTINCT FROM y",
                            "z LIKE 'a%'",
                            "z !~ 'b'",
                            "x < ALL ('{2,4}')");
            case 2, 3 -> list();
            case 4 ->
                    "EXISTS (SELECT %s FROM pairs p WHERE p.a = t.%s AND p.b > 1%s)"
                            .formatted(
                                    random.oneOf("p.c", "DISTINCT p.c"),
                                    number,
                                    random.oneOf(
                                            " LIMIT 1",
                                            " LIMIT 0",
                                            " LIMIT ALL",
                                            " LIMIT 1 OFFSET 1",
                                            " GROUP BY p.c",
                                            " GROUP BY p.c HAVING count(*) > 1",
                                            " ORDER BY 1 LIMIT 2"));
            default -> number + random.oneOf(" = ", " <> ", " < ", " <= ", " > ", " >= ") + value();
        };
    }

    /// Long enough to be hashed, mostly.
    private String list() {
        int size = 7 + random.below(8);
        String in = random.oneOf(" IN (", " NOT IN (");
        return switch (random.below(5)) {
            case 0 ->
                    "y"
                            + random.oneOf(" = ANY", " <> ALL", " <> ANY")
                            + " (ARRAY["
                            + values(size, this::value)
                            + "]::"
                            + random.oneOf("int[])", "bigint[])", "numeric[])");
            case 1 ->
                    "x + 1 = ANY (ARRAY(SELECT a FROM heap"
                            + random.oneOf("))", " WHERE a > 0))", " WHERE a <> t.y))");
            case 2 -> "y" + in + values(size, this::value) + ")";
            case 3 ->
                    "(y, z)"
                            + in
                            + values(
                                    size,
                                    () ->
                                            "("
                                                    + value()
                                                    + ", "
                                                    + random.oneOf(
                                                            "'x'", "'y'", "'a'", "'b'", "''",
                                                            "NULL")
                                                    + ")")
                            + ")";
            default ->
                    "(x, y)" + in + values(size, () -> "(" + value() + ", " + value() + ")") + ")";
        };
    }

    private static String values(int count, Supplier<String> value) {
        return Stream.generate(value).limit(count).collect(Collectors.joining(", "));
    }

    private String value() {
        return random.in100(4) ? "NULL" : "" + (random.below(10) - 1);
    }
}

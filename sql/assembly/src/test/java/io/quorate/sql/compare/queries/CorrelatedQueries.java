package io.quorate.sql.compare.queries;

import io.quorate.sql.compare.Chance;
import io.quorate.sql.compare.Judge;
import java.util.List;

/// Generates the forms whose plans avoid repeated or needless reads: subqueries that are correlated by
/// equalities, conditions without columns, anti-joins, and pages of joins and partitions. They have
/// NULLs, empty sides, inner subqueries, policies, and errors behind guards.
final class CorrelatedQueries {
    /// A table whose key finds many rows for a tenant, and one with policies.
    static final List<String> DEFINITIONS =
            List.of(
                    "CREATE TABLE note (tenant int, id int, a int, c text, PRIMARY KEY (tenant, id))",
                    "INSERT INTO note SELECT g % 2, g, nullif(g % 97, 3), chr(97 + g % 26) FROM generate_series(1, 800) g",
                    "CREATE TABLE secured AS SELECT a, c FROM note WHERE id < 400",
                    "ALTER TABLE secured ENABLE ROW LEVEL SECURITY",
                    "CREATE POLICY level ON secured USING (a > (SELECT current_setting('app.level')::int))",
                    "CREATE POLICY known ON secured USING (EXISTS (SELECT FROM heap h WHERE h.c = secured.c))");

    private static final List<String> TABLES =
            List.of("heap", "heap", "keyed", "pairs", "indexed", "nothing");

    private final Chance random;

    private CorrelatedQueries(Chance random) {
        this.random = random;
    }

    static Queries.Query query(long seed, long number) {
        return new CorrelatedQueries(new Chance(seed, number)).query();
    }

    private Queries.Query query() {
        Queries.Query query = form();
        return query.sql().contains("secured")
                ? rows("SET LOCAL app.level = 2; SET LOCAL ROLE pg_read_all_data; " + query.sql())
                : query;
    }

    private Queries.Query form() {
        return switch (random.below(8)) {
            case 0, 1 -> rows("SELECT o.a, o.c, %s FROM %s o".formatted(value(), table()));
            case 2 ->
                    rows(
                            "SELECT o.a, o.c FROM %s o WHERE %s OR %s"
                                    .formatted(table(), test(), test()));
            case 3 ->
                    rows(
                            "SELECT o.a, l.* FROM %s o %s JOIN LATERAL (%s) l ON true"
                                    .formatted(table(), random.oneOf("", "LEFT"), lateral()));
            case 4 -> rows(antiJoin());
            case 5 -> rows(joinAfterFunction());
            case 6 -> new Queries.Query(pageOfJoin(), Judge.ORDERED_ROWS);
            default -> new Queries.Query(pageOfPartitions(), Judge.ORDERED_ROWS);
        };
    }

    private static Queries.Query rows(String sql) {
        return new Queries.Query(sql, Judge.ROWS);
    }

    private String value() {
        return switch (random.below(8)) {
            case 0 -> "(SELECT %s FROM %s)".formatted(aggregate(), matches());
            case 1 ->
                    "(SELECT i.a + o.a FROM %s ORDER BY 1 %s LIMIT 1 OFFSET %d)"
                            .formatted(matches(), direction(), random.below(2));
            case 2 ->
                    "ARRAY(SELECT %s i.a FROM %s ORDER BY 1)"
                            .formatted(random.oneOf("", "DISTINCT"), matches());
            case 3 -> "CASE WHEN o.a > 1 THEN %s ELSE %s END".formatted(test(), test());
            case 4 -> "(SELECT count(*) FROM %s HAVING count(*) > o.a)".formatted(matches());
            // Only the rows that no argument asks for divide by zero.
            case 5 ->
                    "CASE WHEN o.a <> 2 THEN (SELECT max(10 / (i.a - 2)) FROM %s i WHERE i.a = o.a) END"
                            .formatted(table());
            case 6 -> "(SELECT k.a FROM keyed k WHERE o.a <> 0 AND k.id = 6 / o.a)";
            default -> test();
        };
    }

    private String test() {
        return switch (random.below(5)) {
            case 0, 1 ->
                    "%s EXISTS (SELECT %s FROM %s)"
                            .formatted(
                                    random.oneOf("", "NOT"),
                                    random.oneOf("", "i.c", "count(*)"),
                                    matches());
            case 2 ->
                    "o.a %s (SELECT i.a FROM %s)"
                            .formatted(random.oneOf("IN", "NOT IN", "> ALL", "< ANY"), matches());
            case 3 ->
                    "EXISTS (SELECT FROM %s %s)"
                            .formatted(
                                    matches(),
                                    random.oneOf("OFFSET 1", "GROUP BY i.c HAVING count(*) > 1"));
            default -> "o.a = " + random.below(4);
        };
    }

    private String lateral() {
        return switch (random.below(3)) {
            case 0 -> "SELECT %s FROM %s".formatted(aggregate(), matches());
            case 1 -> "SELECT i.a, row_number() OVER (ORDER BY i.a) FROM " + matches();
            default -> "SELECT i.a FROM %s ORDER BY 1 %s LIMIT 2".formatted(matches(), direction());
        };
    }

    private String aggregate() {
        return random.oneOf(
                "count(*)", "sum(i.a)", "min(i.c)", "count(DISTINCT i.c) + o.a", "sum(i.a + o.a)");
    }

    /// Returns a FROM and a WHERE clause, with the alias `i` and an equality with the outer row.
    private String matches() {
        String key =
                random.oneOf(
                        "i.a = o.a",
                        "o.c = i.c",
                        "i.a + 1 = o.a * 2",
                        "i.a = o.a AND i.c = o.c",
                        "i.a::numeric = o.a / 2.0");
        String other =
                random.oneOf(
                        "true",
                        "true",
                        "i.a > 1",
                        "i.c < o.c",
                        "o.a > 2",
                        "i.a + 0 > 99",
                        "i.c IS NULL");
        if (random.in100(35)) {
            other += " AND " + innerSubquery();
        }
        return switch (random.below(6)) {
            case 2 -> "note i WHERE i.tenant = o.a %% 2 AND %s AND %s".formatted(key, other);
            case 3 -> "secured i WHERE %s AND %s".formatted(key, other);
            case 0 ->
                    "%s i JOIN %s j ON j.a = i.a WHERE %s AND %s"
                            .formatted(table(), table(), key, other);
            case 1 ->
                    "%s i %s JOIN %s j ON j.c = i.c AND %s WHERE %s"
                            .formatted(table(), random.oneOf("", "LEFT"), table(), key, other);
            default -> "%s i WHERE %s AND %s".formatted(table(), key, other);
        };
    }

    /// Returns a condition with a subquery that reads the row `i`, the outer row, both or neither.
    private String innerSubquery() {
        String rows =
                "%s n WHERE %s"
                        .formatted(
                                table(),
                                random.oneOf(
                                        "n.a > 1",
                                        "n.a > 1",
                                        "n.c = i.c",
                                        "n.a < i.a",
                                        "n.c = o.c",
                                        "n.a = i.a AND n.c <> o.c"));
        return random.oneOf(
                        "i.a IN (SELECT n.a FROM %s)",
                        "i.a NOT IN (SELECT n.a + 1 FROM %s)",
                        "i.a <= (SELECT max(n.a) FROM %s)",
                        "o.a = (SELECT min(n.a) FROM %s)",
                        "EXISTS (SELECT FROM %s)",
                        "NOT EXISTS (SELECT FROM %s)")
                .formatted(rows);
    }

    private String antiJoin() {
        String right =
                random.oneOf(
                        table(),
                        table(),
                        "(SELECT k.id AS a, h.c FROM heap h LEFT JOIN keyed k ON k.id = h.a)");
        return "SELECT o.a, o.c, i.a, i.c FROM %s o LEFT JOIN %s i ON %s WHERE %s IS NULL AND %s"
                .formatted(
                        table(),
                        right,
                        random.oneOf(
                                "i.a = o.a",
                                "i.c = o.c",
                                "i.a > o.a",
                                "i.a IS NOT DISTINCT FROM o.a",
                                "i.a = o.a OR i.c = o.c"),
                        random.oneOf("i.a", "i.c", "i"),
                        random.oneOf("true", "o.a + 0 > 99", "coalesce(i.a, o.a) > 1"));
    }

    private String joinAfterFunction() {
        return "SELECT o.a, g, i.c FROM %s o %s JOIN generate_series(1, o.a) g ON %s LEFT JOIN %s i ON %s"
                .formatted(
                        table(),
                        random.oneOf("", "LEFT", "LEFT"),
                        random.oneOf("true", "g > o.a - 2"),
                        table(),
                        random.oneOf("i.a = o.a", "i.a = g", "i.c = o.c AND i.a > 2"));
    }

    private String pageOfJoin() {
        String small =
                random.oneOf(
                        "heap",
                        "nothing",
                        "(VALUES (1), (3), (3), (NULL))",
                        "unnest(ARRAY[0, 2, 5])");
        String condition = random.oneOf("i.a = o.a", "i.a < o.a");
        String join =
                random.in100(50)
                        ? "%s JOIN %s i (a) ON %s"
                                .formatted(random.oneOf("", "LEFT"), small, condition)
                        : "WHERE %s EXISTS (SELECT FROM %s i (a) WHERE %s)"
                                .formatted(random.oneOf("", "NOT"), small, condition);
        return "SELECT o.id, o.c FROM keyed o %s ORDER BY o.id %s LIMIT %d"
                .formatted(join, direction(), 1 + random.below(6));
    }

    private String pageOfPartitions() {
        String keys =
                random.oneOf(
                        "id FROM keyed",
                        "a, c FROM pairs",
                        "c, a FROM pairs",
                        "a, b FROM pairs",
                        "a, c FROM indexed",
                        "f, a FROM heap");
        return "SELECT %s WHERE %s ORDER BY 1 %s%s LIMIT %d OFFSET %d"
                .formatted(
                        keys,
                        random.oneOf("true", "c > 'a'", "a + 0 > 2"),
                        direction(),
                        keys.contains(",") ? ", 2 " + direction() : "",
                        1 + random.below(12),
                        random.below(3));
    }

    private String direction() {
        return random.oneOf("", "", "DESC", "DESC", "NULLS FIRST");
    }

    private String table() {
        return random.oneOf(TABLES);
    }
}

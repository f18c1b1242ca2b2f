package io.quorate.sql.compare.queries;

import io.quorate.sql.compare.Chance;
import io.quorate.sql.compare.Judge;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Generates trees of inner, outer, semi- and anti-joins of any shape, whose inputs are tables or subtrees that join
/// keys may pass into. Conditions are strict or not, and read one, two or three inputs.
final class JoinTreeQueries {
    /// Part of a FROM clause.
    ///
    /// @param numbers its integer columns
    private record From(String sql, List<String> numbers) {}

    private final Chance random;
    private int aliases;

    private JoinTreeQueries(Chance random) {
        this.random = random;
    }

    static Queries.Query query(long seed, long number) {
        return new JoinTreeQueries(new Chance(seed, number)).query();
    }

    private Queries.Query query() {
        From from = tree(2 + random.below(4), 2);
        String body = " FROM " + from.sql() + where(from, 1);
        String columns = number(from) + ", " + number(from) + ", " + number(from);
        return switch (random.below(5)) {
            case 0 ->
                    new Queries.Query(
                            "SELECT "
                                    + columns
                                    + body
                                    + " ORDER BY 1, 2, 3 LIMIT "
                                    + (1 + random.below(8)),
                            Judge.ORDERED_ROWS);
            case 1 ->
                    new Queries.Query(
                            "SELECT %s, count(*), sum(%s)%s GROUP BY 1"
                                    .formatted(number(from), number(from), body),
                            Judge.ROWS);
            // The joins run again for each outer row.
            case 2 ->
                    new Queries.Query(
                            "SELECT id, (SELECT count(%s)%s AND %s = o.id) FROM keyed o WHERE id < 4"
                                    .formatted(number(from), body, number(from)),
                            Judge.ROWS);
            default -> new Queries.Query("SELECT " + columns + body, Judge.ROWS);
        };
    }

    /// @param depth how deep subqueries may nest in it
    private From tree(int inputs, int depth) {
        if (inputs == 1) {
            return depth > 0 && random.in100(35) ? derived(depth - 1) : table();
        }
        int rightInputs = random.in100(65) ? 1 : 1 + random.below(inputs - 1);
        From left = tree(inputs - rightInputs, depth);
        if (rightInputs == 1 && depth > 0 && random.in100(10)) {
            return lateral(left, depth - 1);
        }
        From right = tree(rightInputs, depth);
        String kind =
                random.oneOf(
                        "JOIN",
                        "JOIN",
                        "JOIN",
                        "LEFT JOIN",
                        "LEFT JOIN",
                        "LEFT JOIN",
                        "LEFT JOIN",
                        "RIGHT JOIN",
                        "FULL JOIN");
        // PostgreSQL has full joins only on equalities.
        String on =
                kind.equals("FULL JOIN")
                        ? number(left) + " = " + number(right)
                        : condition(left, right);
        return new From(
                "(%s %s %s ON %s)".formatted(left.sql(), kind, right.sql(), on), both(left, right));
    }

    private From table() {
        String alias = "t" + aliases++;
        String table = random.oneOf("keyed", "keyed", "pairs", "indexed", "indexed", "heap");
        List<String> columns = table.equals("keyed") ? List.of("id", "a") : List.of("a", "b");
        return new From(
                table + " " + alias, columns.stream().map(column -> alias + "." + column).toList());
    }

    private From lateral(From left, int depth) {
        From inner = tree(1 + random.below(2), depth);
        String select =
                random.oneOf("%s, %s", "%s, %s", "min(%s), count(%s)")
                        .formatted(number(inner), number(inner));
        From right =
                named(
                        "SELECT %s FROM %s WHERE %s"
                                .formatted(select, inner.sql(), condition(left, inner)));
        return new From(
                "(%s %s LATERAL %s ON true)"
                        .formatted(left.sql(), random.oneOf("JOIN", "LEFT JOIN"), right.sql()),
                both(left, right));
    }

    private From derived(int depth) {
        From from = tree(1 + random.below(2), depth);
        String query =
                switch (random.below(12)) {
                    case 0 -> "SELECT %1$s, coalesce(%2$s, 1) %3$s";
                    case 1 -> "SELECT %1$s, 2 %3$s";
                    case 2 -> "SELECT %1$s, count(%2$s) %3$s GROUP BY 1";
                    // PostgreSQL 15 takes a ROLLUP of one column twice for sorted, and loses rows
                    // in a merge join.
                    case 3 ->
                            random.oneOf(
                                    "SELECT %1$s, %2$s %3$s GROUP BY 1, 2",
                                    "SELECT %1$s, %2$s + 0 %3$s GROUP BY ROLLUP (1, 2)");
                    case 4 -> "SELECT DISTINCT %1$s, %2$s %3$s";
                    case 5 -> "SELECT DISTINCT ON (1) %1$s, %2$s %3$s ORDER BY 1, 2";
                    // Without the sum, PostgreSQL 15 may drop rows where the count is compared with
                    // an outer value.
                    case 6 ->
                            "SELECT %1$s, count(*) OVER (PARTITION BY "
                                    + random.oneOf("%1$s", "%1$s", "%2$s")
                                    + ") + 0 %3$s";
                    case 7 ->
                            "SELECT %1$s, %2$s %3$s ORDER BY 1, 2 "
                                    + random.oneOf("LIMIT 7", "OFFSET 2");
                    case 8 -> "SELECT %1$s, (SELECT max(id) FROM keyed WHERE keyed.a = %2$s) %3$s";
                    default ->
                            "SELECT %1$s, %2$s %3$s "
                                    + random.oneOf(
                                            "UNION ALL",
                                            "UNION ALL",
                                            "UNION",
                                            "EXCEPT",
                                            "INTERSECT ALL")
                                    + branch();
                };
        return named(
                query.formatted(
                        number(from),
                        number(from),
                        "FROM " + from.sql() + (random.in100(30) ? where(from, depth) : "")));
    }

    private String branch() {
        From table = table();
        return " SELECT %s, %s FROM %s"
                .formatted(number(table), random.in100(25) ? "3" : number(table), table.sql());
    }

    private From named(String query) {
        String alias = "t" + aliases++;
        return new From(
                "(%s) %s (x, y)".formatted(query, alias), List.of(alias + ".x", alias + ".y"));
    }

    private String where(From from, int depth) {
        List<String> conjuncts = new ArrayList<>();
        conjuncts.add(
                random.in100(50)
                        ? number(from) + " = " + random.below(6)
                        : random.in100(50) ? restriction(from) : "true");
        while (depth > 0 && conjuncts.size() < 3 && random.in100(35)) {
            From inner = tree(1 + random.below(2), depth);
            String filter = random.in100(40) ? restriction(inner) : "true";
            conjuncts.add(
                    random.in100(70)
                            ? random.oneOf("", "NOT ")
                                    + "EXISTS (SELECT FROM %s WHERE %s AND %s)"
                                            .formatted(inner.sql(), condition(from, inner), filter)
                            : "%s IN (SELECT %s FROM %s WHERE %s)"
                                    .formatted(number(from), number(inner), inner.sql(), filter));
        }
        return " WHERE " + String.join(" AND ", conjuncts);
    }

    private String condition(From left, From right) {
        String form =
                switch (random.below(20)) {
                    case 0 -> "coalesce(%1$s, 1) = %2$s";
                    case 1 -> "%1$s = coalesce(%2$s, 1)";
                    case 2 -> "%1$s IS NOT DISTINCT FROM %2$s";
                    case 3 -> "%1$s + %3$s = %2$s";
                    case 4 -> "(%1$s = %2$s OR %3$s IS NULL AND %4$s = 1)";
                    case 5 -> "%2$s = 2";
                    case 6, 7 -> "%1$s = %2$s AND %3$s = %4$s";
                    case 8 -> "%1$s = %2$s AND %3$s <= %4$s";
                    case 9, 10 -> "%1$s = %2$s AND " + restriction(random.in100(50) ? left : right);
                    default -> random.oneOf("%1$s = %2$s", "%2$s = %1$s");
                };
        return form.formatted(number(left), number(right), number(left), number(right));
    }

    private String restriction(From from) {
        return random.oneOf(
                        "%s IS NULL",
                        "%s IS NOT NULL",
                        "%s < 3",
                        "NOT %s IN (1, 2)",
                        random.oneOf("%s", "NOT %s", "(%s) IS NOT TRUE").formatted(quantified()),
                        "coalesce(%s, 0) < 2",
                        "(%s > 1) IS NOT TRUE",
                        "(%s = 1 OR %s = 2)",
                        "(%s = 1 OR %s IS NULL)")
                .formatted(number(from), number(from));
    }

    /// Returns a comparison of `%s` with an array, which may be empty or have another column.
    private String quantified() {
        return "%%s %s (%s)"
                .formatted(
                        random.oneOf("= ANY", "< ANY", "<> ALL", "<= ALL"),
                        random.oneOf(
                                "ARRAY[1, 2]",
                                "ARRAY[1, %s]",
                                "ARRAY[]::int[]",
                                "ARRAY(SELECT a FROM nothing)"));
    }

    private String number(From from) {
        return random.oneOf(from.numbers());
    }

    private static List<String> both(From left, From right) {
        return Stream.concat(left.numbers().stream(), right.numbers().stream()).toList();
    }
}

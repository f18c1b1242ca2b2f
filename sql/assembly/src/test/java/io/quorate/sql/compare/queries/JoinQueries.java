package io.quorate.sql.compare.queries;

import io.quorate.sql.compare.Chance;
import io.quorate.sql.compare.Judge;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// Generates the queries that an optimizer has most to say about: joins on keys with constants, derived
/// tables, subqueries, groups, and an ORDER BY that an index may supply.
final class JoinQueries {
    /// @param unique columns that identify a row; empty if none do
    private record Table(String name, List<String> numbers, List<String> unique) {}

    private record Source(String alias, Table table) {}

    private static final List<Table> TABLES =
            List.of(
                    new Table("keyed", List.of("id", "id", "a"), List.of("id")),
                    new Table("pairs", List.of("a", "a", "b"), List.of("a", "c")),
                    new Table("indexed", List.of("a", "b"), List.of()),
                    new Table("heap", List.of("a", "b"), List.of()));

    private final Chance random;
    private final List<Source> sources = new ArrayList<>();

    /// The pairs of columns that the joins so far have equated.
    private final List<List<String>> equated = new ArrayList<>();

    private int aliases;

    private JoinQueries(Chance random) {
        this.random = random;
    }

    static Queries.Query query(long seed, long number) {
        return new JoinQueries(new Chance(seed, number)).query();
    }

    private Queries.Query query() {
        StringBuilder from = new StringBuilder(" FROM ").append(item(add()));
        for (int joins = random.below(4); joins > 0; joins--) {
            from.append(join());
        }
        List<String> where = new ArrayList<>();
        for (int i = random.below(3); i > 0; i--) {
            where.add(random.in100(30) ? subquery() : restriction(random.oneOf(sources)));
        }
        if (!where.isEmpty()) {
            from.append(" WHERE ").append(String.join(" AND ", where));
        }
        String first = number(random.oneOf(sources));
        String second = column(random.oneOf(sources));
        return switch (random.below(7)) {
            case 0 -> rows("SELECT " + first + ", " + second + from);
            case 1 -> rows("SELECT min(%s), max(%s)%s".formatted(first, second, from));
            case 2 ->
                    ordered(
                            "SELECT %s, count(*), max(%s)%s GROUP BY 1"
                                    .formatted(first, second, from),
                            1);
            case 3 ->
                    ordered(
                            "SELECT %s, %s, count(*)%s GROUP BY 2, 1"
                                    .formatted(first, second, from),
                            2);
            case 4 -> ordered("SELECT DISTINCT " + first + ", " + second + from, 2);
            case 5 -> ordered("SELECT DISTINCT ON (1) " + first + ", " + second + from, 2);
            default ->
                    random.in100(60)
                            ? ordered("SELECT " + first + from, 1)
                            : ordered("SELECT " + first + ", " + second + from, 2);
        };
    }

    private static Queries.Query rows(String sql) {
        return new Queries.Query(sql, Judge.ROWS);
    }

    private Queries.Query ordered(String sql, int keys) {
        String order = " ORDER BY 1" + direction() + (keys == 2 ? ", 2" + direction() : "");
        return new Queries.Query(
                sql + order + random.oneOf("", " LIMIT 1", " LIMIT 3", " LIMIT 4 OFFSET 2"),
                Judge.ORDERED_ROWS);
    }

    private String direction() {
        return random.oneOf("", "", "", " DESC", " DESC", " NULLS FIRST", " DESC NULLS LAST");
    }

    private Source add() {
        sources.add(newSource());
        return sources.getLast();
    }

    private Source newSource() {
        return new Source("t" + aliases++, random.oneOf(TABLES));
    }

    private String join() {
        Source earlier = random.oneOf(sources);
        Source next = add();
        String on =
                withRepetition(equality(earlier, next), next)
                        + (random.in100(25) ? " AND " + restriction(random.oneOf(sources)) : "");
        String kind = random.oneOf(" JOIN ", " JOIN ", " LEFT JOIN ", " LEFT JOIN ");
        if (random.in100(15)) {
            return "%sLATERAL (SELECT * FROM %s %s WHERE %s) %3$s ON %s"
                    .formatted(
                            kind,
                            next.table().name(),
                            next.alias(),
                            on,
                            random.in100(70) ? "true" : restriction(next));
        }
        return (random.in100(10) ? random.oneOf(" RIGHT JOIN ", " FULL JOIN ") : kind)
                + item(next)
                + " ON "
                + on;
    }

    /// Often adds an equality that follows from the new one and those of earlier joins.
    private String withRepetition(String equality, Source next) {
        List<String> pair = List.of(equality.split(" AND ", -1)[0].split(" = ", -1));
        List<String> ordered =
                pair.getFirst().startsWith(next.alias() + ".") ? pair.reversed() : pair;
        List<String> equal =
                equated.stream()
                        .filter(each -> each.contains(ordered.getFirst()))
                        .flatMap(List::stream)
                        .filter(column -> !column.equals(ordered.getFirst()))
                        .toList();
        equated.add(ordered);
        return equal.isEmpty() || random.in100(30)
                ? equality
                : equality + " AND " + random.oneOf(equal) + " = " + ordered.getLast();
    }

    private String equality(Source earlier, Source next) {
        List<String> unique = next.table().unique();
        if (unique.isEmpty() || random.in100(50)) {
            return random.in100(80)
                    ? number(earlier) + " = " + number(next)
                    : next.alias() + ".c = " + earlier.alias() + ".c";
        }
        return unique.stream()
                .map(column ->
                        next.alias()
                                + "."
                                + column
                                + " = "
                                + (column.equals("c") ? earlier.alias() + ".c" : number(earlier)))
                .collect(Collectors.joining(" AND "));
    }

    /// The table, or a derived table with its columns.
    private String item(Source source) {
        Table table = source.table();
        String key = table.numbers().getFirst();
        String other = table.numbers().getLast();
        String query =
                switch (random.below(12)) {
                    case 0 -> "(SELECT c, %2$s, %1$s FROM %3$s WHERE %2$s > 0)";
                    case 1 -> "(SELECT %1$s, coalesce(%2$s, 3) AS %2$s, c FROM %3$s)";
                    case 2 -> "(SELECT %1$s, count(*) AS %2$s, max(c) AS c FROM %3$s GROUP BY 1)";
                    case 3 -> "(SELECT %1$s, 2 AS %2$s, c FROM %3$s)";
                    case 4 -> "(SELECT %1$s, %2$s, c FROM %3$s ORDER BY 1, 2, 3 LIMIT 6)";
                    default -> "%3$s";
                };
        return query.formatted(key, other, table.name()) + " " + source.alias();
    }

    private String subquery() {
        Source outer = random.oneOf(sources);
        Source inner = newSource();
        String filter = random.in100(60) ? restriction(inner) : "true";
        return random.oneOf("", "", "NOT ")
                + (random.in100(50)
                        ? "EXISTS (SELECT FROM %s WHERE %s AND %s)"
                                .formatted(item(inner), equality(outer, inner), filter)
                        : "%s IN (SELECT %s FROM %s WHERE %s)"
                                .formatted(number(outer), number(inner), item(inner), filter));
    }

    private String restriction(Source source) {
        int value = random.below(7) - 1;
        return switch (random.below(9)) {
            case 0 -> number(source) + random.oneOf(" IS NULL", " IS NOT NULL");
            case 1 -> number(source) + random.oneOf(" < ", " >= ", " <> ") + value;
            case 2 -> number(source) + " IN (" + value + ", 2, NULL)";
            case 3 -> source.alias() + ".c = " + random.oneOf("'x'", "'y'", "'a'", "'x '::char(2)");
            case 4 ->
                    "(%s = %d OR %s = 2)"
                            .formatted(
                                    number(source),
                                    value,
                                    number(random.oneOf(sources.subList(0, 1))));
            default -> number(source) + " = " + value + random.oneOf("", "", "", "::int8", ".0");
        };
    }

    private String number(Source source) {
        return source.alias() + "." + random.oneOf(source.table().numbers());
    }

    private String column(Source source) {
        return random.in100(30) ? source.alias() + ".c" : number(source);
    }
}

package io.quorate.tests.sqllogic;

import io.quorate.sql.compare.Chance;
import io.quorate.tests.sqllogic.OrmSchema.Reference;
import java.util.ArrayList;
import java.util.List;

/// Generates the selective queries that ORMs write: joins along foreign keys in the order of the object graph, with a
/// condition on some table that is seldom the first.
final class OrmQueries {
    /// A table of the query, or a subquery that has its columns.
    private record Source(String table, String alias) {}

    /// A table that a foreign key connects with one of the query.
    private record Step(Source from, String fromColumn, Source to, String toColumn) {
        String condition() {
            return "%s.%s = %s.%s".formatted(to.alias(), toColumn, from.alias(), fromColumn);
        }
    }

    /// Each takes a column and two values.
    private static final List<String> SELECTIVE_FORMS =
            List.of(
                    "%s = %s",
                    "%s = %s",
                    "%s IN (%s, %s)",
                    "%s BETWEEN %s AND %s",
                    "%s = ANY (ARRAY[%s, %s])",
                    "%s IN (VALUES (%s), (%s))",
                    "(%1$s = %2$s OR %1$s = %3$s)");

    private final Chance random;
    private final List<Source> sources = new ArrayList<>();
    private final List<String> outputs = new ArrayList<>();
    private int aliases;

    private OrmQueries(Chance random) {
        this.random = random;
    }

    static String query(long seed, long number) {
        return new OrmQueries(new Chance(seed, number)).query();
    }

    private String query() {
        Reference first = random.oneOf(OrmSchema.REFERENCES);
        Source root = source(random.in100(50) ? first.child() : first.parent());
        select(root);
        StringBuilder from = new StringBuilder(root.table() + " " + root.alias());
        for (int joins = 1 + random.below(5); joins > 0; joins--) {
            from.append(join(step(random.oneOf(sources))));
        }
        List<String> where = new ArrayList<>();
        boolean paged = random.in100(15);
        if (!paged) {
            where.add(random.in100(25) ? subquery(true) : selective(random.oneOf(sources)));
        }
        if (random.in100(30)) {
            where.add(subquery(false));
        }
        String columns = String.join(", ", outputs);
        String body =
                " FROM " + from + (where.isEmpty() ? "" : " WHERE " + String.join(" AND ", where));
        if (paged || random.in100(15)) {
            // Rows that tie may come in any order, so only the key is compared.
            return "SELECT key FROM (SELECT %s.id AS key, concat(%s) AS rest%s ORDER BY 1 LIMIT 10) page WHERE rest <> ''"
                    .formatted(root.alias(), columns, body);
        }
        return random.oneOf(
                        "SELECT %s%s",
                        "SELECT %s%s",
                        "SELECT DISTINCT %s%s",
                        "SELECT %s, count(*)%s GROUP BY %1$s")
                .formatted(columns, body);
    }

    private String join(Step step) {
        String kind = random.oneOf(" JOIN ", " LEFT JOIN ");
        Source to = step.to();
        String on = " ON " + step.condition();
        switch (random.below(14)) {
            case 0 -> {
                Step next = step(to);
                select(to);
                select(next.to());
                return kind + "(" + joined(next, random.oneOf("JOIN", "LEFT JOIN")) + ")" + on;
            }
            case 1 -> {
                select(to);
                return kind
                        + "(SELECT *, coalesce(name, '') AS label FROM %s) %s"
                                .formatted(to.table(), to.alias())
                        + on
                        + " AND "
                        + to.alias()
                        + ".label <> 'x'";
            }
            case 2 -> {
                outputs.add(to.alias() + ".n");
                return kind
                        + "(SELECT %s, count(*) AS n FROM %s GROUP BY 1) %s"
                                .formatted(step.toColumn(), to.table(), to.alias())
                        + on;
            }
            case 3 -> {
                outputs.add(to.alias() + ".name");
                return kind
                        + "(SELECT %1$s, name FROM %2$s WHERE id %% 2 = 0 UNION ALL SELECT %1$s, 'odd' FROM %2$s WHERE id %% 2 = 1) %3$s"
                                .formatted(step.toColumn(), to.table(), to.alias())
                        + on;
            }
            case 4 -> {
                Step next = step(to);
                outputs.add(to.alias() + ".name");
                return kind
                        + "LATERAL (SELECT %s.name FROM %s WHERE %s) %s ON true"
                                .formatted(
                                        next.to().alias(),
                                        joined(next, "JOIN"),
                                        step.condition(),
                                        to.alias());
            }
            case 5 -> {
                outputs.add(to.alias() + ".name");
                return kind
                        + "LATERAL (SELECT name FROM %s %s WHERE %s ORDER BY id DESC LIMIT 1) %2$s ON true"
                                .formatted(to.table(), to.alias(), step.condition());
            }
            default -> {
                select(to);
                return kind + to.table() + " " + to.alias() + on;
            }
        }
    }

    private static String joined(Step step, String kind) {
        return "%s %s %s %s %s ON %s"
                .formatted(
                        step.from().table(),
                        step.from().alias(),
                        kind,
                        step.to().table(),
                        step.to().alias(),
                        step.condition());
    }

    /// @param selective whether few rows pass
    private String subquery(boolean selective) {
        Step step = step(random.oneOf(sources));
        Source last = step.to();
        String from = last.table() + " " + last.alias();
        if (random.in100(40)) {
            Step next = step(last);
            last = next.to();
            from = joined(next, "JOIN");
        }
        String filter = selective ? selective(last) : last.alias() + ".name <> 'n7'";
        return random.in100(60)
                ? "%sEXISTS (SELECT 1 FROM %s WHERE %s AND %s)"
                        .formatted(
                                selective ? "" : random.oneOf("", "NOT "),
                                from,
                                step.condition(),
                                filter)
                : "%s.%s IN (SELECT %s.%s FROM %s WHERE %s)"
                        .formatted(
                                step.from().alias(),
                                step.fromColumn(),
                                step.to().alias(),
                                step.toColumn(),
                                from,
                                filter);
    }

    private String selective(Source source) {
        int value = 1 + random.below(50);
        if (source.table().equals("usr") && random.in100(50)) {
            return "%s.email = 'u%d@x.org'".formatted(source.alias(), value);
        }
        List<String> columns = new ArrayList<>(List.of("id"));
        OrmSchema.REFERENCES.stream()
                .filter(each -> each.child().equals(source.table()))
                .forEach(each -> columns.add(each.column()));
        String column = source.alias() + "." + random.oneOf(columns);
        // Drivers often send another integer type than the column has.
        String cast = List.of("", "::int8", "::int2").get(value % 3);
        return random.oneOf(SELECTIVE_FORMS).formatted(column, value + cast, (value + 2) + cast);
    }

    private Step step(Source from) {
        Reference reference =
                random.oneOf(
                        OrmSchema.REFERENCES.stream()
                                .filter(each ->
                                        each.child().equals(from.table())
                                                || each.parent().equals(from.table()))
                                .toList());
        return reference.child().equals(from.table())
                ? new Step(from, reference.column(), source(reference.parent()), "id")
                : new Step(from, "id", source(reference.child()), reference.column());
    }

    private Source source(String table) {
        return new Source(table, "t" + aliases++);
    }

    private void select(Source source) {
        sources.add(source);
        outputs.add(source.alias() + ".name");
    }
}

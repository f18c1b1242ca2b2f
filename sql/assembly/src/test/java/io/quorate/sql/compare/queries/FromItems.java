package io.quorate.sql.compare.queries;

import io.quorate.sql.compare.Chance;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// Generates the FROM clause of one query: tables, queries, values and series, joined in every way.
final class FromItems {
    /// A common table that may be read.
    record Common(String name, List<Kind> kinds) {}

    private record Part(String sql, List<Scope.Item> items, boolean lateral) {}

    private final Chance chance;
    private final Terms terms;
    private final Names names;
    private final List<Common> commons;
    private final BiFunction<@Nullable Scope, List<Kind>, String> queries;
    private final @Nullable Scope outer;

    private final StringBuilder sql = new StringBuilder();
    private final List<Scope.Item> all = new ArrayList<>();
    // What ON may name: the columns since the last comma.
    private List<Scope.Item> joined = new ArrayList<>();

    /// Aliases that no other part of a statement has.
    static final class Names {
        private int taken;

        String next() {
            return "t" + ++taken;
        }
    }

    /// @param queries a query with columns of those kinds, which may look at the scope
    FromItems(
            Chance chance,
            Terms terms,
            Names names,
            List<Common> commons,
            BiFunction<@Nullable Scope, List<Kind>, String> queries,
            @Nullable Scope outer) {
        this.chance = chance;
        this.terms = terms;
        this.names = names;
        this.commons = commons;
        this.queries = queries;
        this.outer = outer;
    }

    String sql() {
        return sql.toString();
    }

    Scope scope() {
        return new Scope(all, outer);
    }

    FromItems generate() {
        Part first = part(false);
        sql.append(first.sql());
        all.addAll(first.items());
        joined.addAll(first.items());
        int more = chance.in100(50) ? 0 : chance.in100(80) ? 1 : 2;
        for (int i = 0; i < more; i++) {
            add(part(chance.in100(15)));
        }
        return this;
    }

    private void add(Part part) {
        if (chance.in100(20)) {
            sql.append(", ").append(part.sql());
            joined = new ArrayList<>(part.items());
            all.addAll(part.items());
            return;
        }
        String join =
                part.lateral()
                        ? chance.oneOf(" JOIN ", " LEFT JOIN ")
                        : chance.oneOf(
                                " JOIN ",
                                " JOIN ",
                                " LEFT JOIN ",
                                " LEFT JOIN ",
                                " RIGHT JOIN ",
                                " FULL JOIN ",
                                " CROSS JOIN ");
        sql.append(join).append(part.sql());
        Scope left = new Scope(joined, outer);
        Scope right = new Scope(part.items(), outer);
        String equality = equality(left, right);
        joined.addAll(part.items());
        all.addAll(part.items());
        if (join.equals(" CROSS JOIN ")) {
            return;
        }
        sql.append(" ON ");
        // PostgreSQL carries a FULL JOIN out only with an equality.
        if (join.equals(" FULL JOIN ")) {
            sql.append(equality.isEmpty() ? "true" : equality);
        } else if (!equality.isEmpty() && chance.in100(70)) {
            sql.append(equality);
            if (chance.in100(25)) {
                sql.append(" AND ").append(terms.of(Kind.TRUTH, new Scope(joined, outer), 1));
            }
        } else {
            sql.append(terms.of(Kind.TRUTH, new Scope(joined, outer), 1));
        }
    }

    /// `left column = right column`, or nothing where no two are of one kind.
    private String equality(Scope left, Scope right) {
        Kind kind = chance.oneOf(right.items()).kind();
        return left.of(kind).isEmpty()
                ? ""
                : "("
                        + chance.oneOf(left.of(kind)).sql()
                        + " = "
                        + chance.oneOf(right.of(kind)).sql()
                        + ")";
    }

    private Part part(boolean lateral) {
        String alias = names.next();
        if (lateral) {
            List<Kind> kinds = kinds();
            String query = queries.apply(new Scope(List.copyOf(all), outer), kinds);
            return named("LATERAL (" + query + ")", alias, kinds, true);
        }
        if (!commons.isEmpty() && chance.in100(40)) {
            Common common = chance.oneOf(commons);
            return named(common.name(), alias, common.kinds(), false);
        }
        int choice = chance.below(100);
        if (choice < 12) {
            List<Kind> kinds = kinds();
            return named("(" + queries.apply(null, kinds) + ")", alias, kinds, false);
        }
        if (choice < 17) {
            List<Kind> kinds = kinds();
            List<String> rows = new ArrayList<>();
            for (int i = chance.below(4); i >= 0; i--) {
                rows.add(
                        "("
                                + String.join(", ", kinds.stream().map(terms::constant).toList())
                                + ")");
            }
            return named("(VALUES " + String.join(", ", rows) + ")", alias, kinds, false);
        }
        if (choice < 20) {
            String series = "generate_series(" + chance.below(3) + ", " + chance.below(7) + ")";
            return named(series, alias, List.of(Kind.INTEGER), false);
        }
        SampleTables.Table table = chance.oneOf(SampleTables.ALL);
        List<Scope.Item> items = new ArrayList<>();
        for (SampleTables.Column column : table.columns()) {
            items.add(new Scope.Item(alias + "." + column.name(), column.kind(), true));
        }
        return new Part(table.name() + " AS " + alias, items, false);
    }

    List<Kind> kinds() {
        List<Kind> kinds = new ArrayList<>();
        for (int i = chance.below(3); i >= 0; i--) {
            kinds.add(terms.anyKind());
        }
        return kinds;
    }

    private static Part named(String source, String alias, List<Kind> kinds, boolean lateral) {
        List<Scope.Item> items = new ArrayList<>();
        List<String> columns = new ArrayList<>();
        for (int i = 0; i < kinds.size(); i++) {
            columns.add("c" + i);
            items.add(new Scope.Item(alias + ".c" + i, kinds.get(i), true));
        }
        String sql = source + " AS " + alias + "(" + String.join(", ", columns) + ")";
        return new Part(sql, items, lateral);
    }
}

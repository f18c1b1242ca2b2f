package io.quorate.sql.compare.queries;

import io.quorate.sql.compare.Chance;
import io.quorate.sql.compare.Judge;
import io.quorate.sql.compare.queries.FromItems.Common;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Generates one query over the [SampleTables] that has one right answer: whatever depends on an order
/// has an order without ties, and nothing that is computed can fail.
public final class Queries {
    /// @param judge of the answers
    public record Query(String sql, Judge judge) {}

    /// A condition over the rows of a FROM clause.
    record Filtered(String from, String condition) {}

    private static final int DEPTH_MAX = 3;

    private final Chance chance;
    private final Terms terms;
    private final FromItems.Names names = new FromItems.Names();
    private final List<Common> commons = new ArrayList<>();
    private int depth;

    private Queries(Chance chance) {
        this.chance = chance;
        terms =
                new Terms(
                        chance,
                        (scope, kind) -> subquery(scope, List.of(kind), true),
                        (scope, kind) -> subquery(scope, List.of(kind), false));
    }

    public static Query query(long seed, long number) {
        return new Queries(new Chance(seed, number)).whole();
    }

    /// As [#query], but every third is one of [JoinQueries], every sixth one of [OrderQueries], and every twelfth
    /// one of [JoinTreeQueries].
    public static Query mixed(long seed, long number) {
        if (number % 6 == 1) {
            return OrderQueries.query(seed, number);
        }
        if (number % 12 == 4) {
            return JoinTreeQueries.query(seed, number);
        }
        return number % 3 == 2 ? JoinQueries.query(seed, number) : query(seed, number);
    }

    static Filtered filtered(long seed, long number) {
        Queries queries = new Queries(new Chance(seed, number));
        FromItems from = queries.from(null);
        return new Filtered(from.sql(), queries.terms.of(Kind.TRUTH, from.scope(), 4));
    }

    private Query whole() {
        String with = chance.in100(15) ? with() : "";
        List<Kind> kinds = from(null).kinds();
        boolean ordered = chance.in100(30);
        String sql = with + body(null, kinds);
        return ordered
                ? new Query(sql + order(kinds.size()) + limit(), Judge.ORDERED_ROWS)
                : new Query(sql, Judge.ROWS);
    }

    private String with() {
        List<String> tables = new ArrayList<>();
        for (int i = chance.below(2); i >= 0; i--) {
            List<Kind> kinds = from(null).kinds();
            String name = "w" + commons.size();
            List<String> columns = new ArrayList<>();
            for (int column = 0; column < kinds.size(); column++) {
                columns.add("c" + column);
            }
            tables.add(
                    name
                            + "("
                            + String.join(", ", columns)
                            + ") AS "
                            + chance.oneOf("", "", "MATERIALIZED ", "NOT MATERIALIZED ")
                            + "("
                            + body(null, kinds)
                            + ")");
            commons.add(new Common(name, kinds));
        }
        if (chance.in100(20)) {
            commons.add(new Common("r", List.of(Kind.INTEGER, Kind.TEXT)));
            tables.add(
                    "r(c0, c1) AS (SELECT a, c FROM keyed WHERE id < 4 UNION "
                            + chance.oneOf("ALL ", "")
                            + "SELECT r.c0 + 1, r.c1 || 'a' FROM r WHERE r.c0 < 4)");
            return "WITH RECURSIVE " + String.join(", ", tables) + " ";
        }
        return "WITH " + String.join(", ", tables) + " ";
    }

    /// A query inside another, with an order wherever it has a limit.
    ///
    /// @param single whether it stands where one row at most may come, and so is given a limit
    private String subquery(@Nullable Scope outer, List<Kind> kinds, boolean single) {
        if (depth >= DEPTH_MAX) {
            return "SELECT "
                    + String.join(", ", kinds.stream().map(terms::constant).toList())
                    + (chance.in100(20) ? " WHERE false" : "");
        }
        depth++;
        String sql = body(outer, kinds);
        depth--;
        if (single) {
            return sql + order(kinds.size()) + " LIMIT 1";
        }
        return chance.in100(10) ? sql + order(kinds.size()) + limit() : sql;
    }

    private FromItems from(@Nullable Scope outer) {
        return new FromItems(
                        chance,
                        terms,
                        names,
                        commons,
                        (scope, kinds) -> subquery(scope, kinds, false),
                        outer)
                .generate();
    }

    /// By all columns, so that only equal rows tie.
    private String order(int columns) {
        List<String> keys = new ArrayList<>();
        for (int i = 1; i <= columns; i++) {
            keys.add(i + chance.oneOf("", "", " DESC", " NULLS FIRST", " DESC NULLS LAST"));
        }
        return " ORDER BY " + String.join(", ", keys);
    }

    private String limit() {
        return switch (chance.below(4)) {
            case 0 -> "";
            case 1 -> " OFFSET " + chance.below(3);
            case 2 -> " LIMIT " + chance.below(6);
            default -> " LIMIT " + chance.below(6) + " OFFSET " + chance.below(4);
        };
    }

    private String body(@Nullable Scope outer, List<Kind> kinds) {
        if (depth < DEPTH_MAX && chance.in100(10)) {
            depth++;
            String both =
                    select(outer, kinds)
                            + chance.oneOf(
                                    " UNION ",
                                    " UNION ALL ",
                                    " INTERSECT ",
                                    " INTERSECT ALL ",
                                    " EXCEPT ",
                                    " EXCEPT ALL ")
                            + select(outer, kinds);
            depth--;
            return both;
        }
        return select(outer, kinds);
    }

    private String select(@Nullable Scope outer, List<Kind> kinds) {
        FromItems from = from(outer);
        Scope scope = from.scope();
        String rest = " FROM " + from.sql();
        if (chance.in100(55)) {
            rest += " WHERE " + terms.of(Kind.TRUTH, scope, 3);
        }
        if (chance.in100(25)) {
            Groups groups = new Groups(chance, terms, scope);
            rest += groups.sql();
            scope = groups.scope();
        }
        List<String> items = new ArrayList<>();
        WindowCalls windowCalls = new WindowCalls(chance, terms, scope);
        for (Kind kind : kinds) {
            items.add(chance.in100(6) ? windowCalls.of(kind) : terms.of(kind, scope, 2));
        }
        return "SELECT " + (chance.in100(12) ? "DISTINCT " : "") + String.join(", ", items) + rest;
    }
}

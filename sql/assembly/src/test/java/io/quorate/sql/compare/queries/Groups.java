package io.quorate.sql.compare.queries;

import io.quorate.sql.compare.Chance;
import java.util.ArrayList;
import java.util.List;

/// Generates GROUP BY and HAVING, and the scope of what follows them.
final class Groups {
    private final Chance chance;
    private final Terms terms;
    private final Scope rows;
    private final List<Scope.Item> items = new ArrayList<>();
    private final String sql;

    Groups(Chance chance, Terms terms, Scope rows) {
        this.chance = chance;
        this.terms = terms;
        this.rows = rows;
        List<String> keys = new ArrayList<>();
        for (int i = chance.below(3); i > 0; i--) {
            Scope.Item item = chance.oneOf(rows.items());
            boolean plain = item.kind() != Kind.INTEGER || chance.in100(80);
            String key = plain ? item.sql() : "(" + item.sql() + " + 1)";
            if (!keys.contains(key)) {
                keys.add(key);
                items.add(new Scope.Item(key, item.kind(), plain));
            }
        }
        String groups = keys.isEmpty() ? "" : " GROUP BY " + grouping(keys);
        for (int i = chance.below(3); i >= 0; i--) {
            items.add(aggregate());
        }
        sql = groups + (chance.in100(25) ? " HAVING " + terms.of(Kind.TRUTH, scope(), 2) : "");
    }

    String sql() {
        return sql;
    }

    Scope scope() {
        return new Scope(items, rows.outer());
    }

    private String grouping(List<String> keys) {
        String all = String.join(", ", keys);
        if (chance.in100(75)) {
            return all;
        }
        items.add(new Scope.Item("grouping(" + all + ")", Kind.INTEGER, false));
        return switch (chance.below(3)) {
            case 0 -> "ROLLUP (" + all + ")";
            case 1 -> "CUBE (" + all + ")";
            default -> "GROUPING SETS ((" + all + "), (" + keys.getLast() + "), ())";
        };
    }

    private Scope.Item aggregate() {
        Kind kind = terms.anyKind();
        String value = terms.of(kind, rows, 1);
        String filter =
                chance.in100(15) ? " FILTER (WHERE " + terms.of(Kind.TRUTH, rows, 1) + ")" : "";
        String distinct = chance.in100(15) ? "DISTINCT " : "";
        return switch (chance.below(6)) {
            case 0 -> item("count(*)" + filter, Kind.INTEGER);
            case 1 -> item("count(" + distinct + value + ")" + filter, Kind.INTEGER);
            case 2 -> {
                String number = terms.of(chance.oneOf(List.of(Kind.INTEGER, Kind.NUMBER)), rows, 1);
                String call = chance.oneOf("sum(", "avg(") + distinct + number + ")";
                yield item(call + filter, Kind.NUMBER);
            }
            case 3 -> {
                String text = terms.of(Kind.TEXT, rows, 1);
                yield item(
                        "string_agg(" + distinct + text + ", '' ORDER BY " + text + ")" + filter,
                        Kind.TEXT);
            }
            case 4 -> {
                String truth = terms.of(Kind.TRUTH, rows, 1);
                yield item(
                        chance.oneOf("bool_and(", "bool_or(") + truth + ")" + filter, Kind.TRUTH);
            }
            default ->
                    kind == Kind.TRUTH
                            ? item("every(" + value + ")" + filter, kind)
                            : item(chance.oneOf("min(", "max(") + value + ")" + filter, kind);
        };
    }

    private static Scope.Item item(String sql, Kind kind) {
        return new Scope.Item(sql, kind, false);
    }
}

package io.quorate.sql.compare.queries;

import io.quorate.sql.compare.Chance;
import java.util.List;

/// Generates the window calls of a SELECT, whose answer no tie can change.
final class WindowCalls {
    /// Of two calls that tell equal rows apart each may do so in its own way, so there is one at most.
    private boolean tellsRowsApart;

    private final Chance chance;
    private final Terms terms;
    private final Scope scope;

    WindowCalls(Chance chance, Terms terms, Scope scope) {
        this.chance = chance;
        this.terms = terms;
        this.scope = scope;
    }

    String of(Kind kind) {
        String value = terms.of(kind, scope, 1);
        boolean total = chance.in100(40) && !tellsRowsApart;
        tellsRowsApart |= total;
        String call =
                switch (kind) {
                    case INTEGER ->
                            total
                                    ? chance.oneOf(
                                            "row_number()",
                                            "ntile(3)",
                                            "lag(" + value + ")",
                                            "lead(" + value + ", 2, 0)",
                                            "nth_value(" + value + ", 2)")
                                    : chance.oneOf(
                                            "rank()",
                                            "dense_rank()",
                                            "count(*)",
                                            "count(" + value + ")");
                    case NUMBER -> chance.oneOf("sum(", "avg(", "max(") + value + ")";
                    case TRUTH -> chance.oneOf("bool_or(", "bool_and(") + value + ")";
                    case TEXT, DATE, MOMENT ->
                            total
                                    ? chance.oneOf("first_value(", "last_value(", "lag(")
                                            + value
                                            + ")"
                                    : chance.oneOf("min(", "max(") + value + ")";
                };
        String partition =
                chance.in100(50) ? "PARTITION BY " + chance.oneOf(scope.items()).sql() + " " : "";
        return call + " OVER (" + partition + (total ? ordered() : peers()) + ")";
    }

    /// An order in which only rows tie that are equal in everything a query can see.
    private String ordered() {
        List<String> keys = scope.items().stream().map(Scope.Item::sql).toList();
        return "ORDER BY "
                + String.join(", ", keys)
                + chance.oneOf(
                        "",
                        " ROWS BETWEEN 1 PRECEDING AND 1 FOLLOWING",
                        " ROWS BETWEEN UNBOUNDED PRECEDING AND 1 PRECEDING",
                        " ROWS BETWEEN CURRENT ROW AND UNBOUNDED FOLLOWING EXCLUDE CURRENT ROW");
    }

    private String peers() {
        return chance.in100(30)
                ? ""
                : "ORDER BY "
                        + chance.oneOf(scope.items()).sql()
                        + chance.oneOf(
                                "",
                                " DESC",
                                " GROUPS BETWEEN 1 PRECEDING AND CURRENT ROW",
                                " RANGE BETWEEN CURRENT ROW AND UNBOUNDED FOLLOWING EXCLUDE GROUP");
    }
}

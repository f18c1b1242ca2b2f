package io.quorate.sql.compare.queries;

import io.quorate.sql.compare.Chance;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;

/// Generates expressions over a [Scope] that raise no errors when they are computed: which of them are
/// computed for which rows is for each database to choose.
final class Terms {
    private final Chance chance;
    private final BiFunction<Scope, Kind, String> values;
    private final BiFunction<Scope, Kind, String> subqueries;

    /// @param values a query of one column of that kind and one row at most, which may look at the scope
    /// @param subqueries the same with any number of rows
    Terms(
            Chance chance,
            BiFunction<Scope, Kind, String> values,
            BiFunction<Scope, Kind, String> subqueries) {
        this.chance = chance;
        this.values = values;
        this.subqueries = subqueries;
    }

    Kind anyKind() {
        return chance.oneOf(
                List.of(
                        Kind.INTEGER,
                        Kind.INTEGER,
                        Kind.INTEGER,
                        Kind.NUMBER,
                        Kind.TEXT,
                        Kind.TEXT,
                        Kind.TRUTH,
                        Kind.DATE,
                        Kind.MOMENT));
    }

    String of(Kind kind, Scope scope, int depth) {
        if (depth <= 0 || chance.in100(45)) {
            return leaf(kind, scope);
        }
        if (chance.in100(4)) {
            return "(" + values.apply(scope, kind) + ")";
        }
        if (chance.in100(15)) {
            return general(kind, scope, depth - 1);
        }
        return switch (kind) {
            case INTEGER -> integer(scope, depth - 1);
            case NUMBER -> number(scope, depth - 1);
            case TEXT -> text(scope, depth - 1);
            case TRUTH -> truth(scope, depth - 1);
            case DATE ->
                    "("
                            + of(Kind.DATE, scope, depth - 1)
                            + chance.oneOf(" + ", " - ")
                            + chance.below(4)
                            + ")";
            case MOMENT -> moment(scope, depth - 1);
        };
    }

    private String leaf(Kind kind, Scope scope) {
        List<Scope.Item> known = scope.of(kind);
        if (!known.isEmpty() && chance.in100(80)) {
            return chance.oneOf(known).sql();
        }
        Scope outer = scope.outer();
        if (outer != null) {
            List<Scope.Item> around = outer.of(kind).stream().filter(Scope.Item::plain).toList();
            if (!around.isEmpty() && chance.in100(80)) {
                return chance.oneOf(around).sql();
            }
        }
        return constant(kind);
    }

    String constant(Kind kind) {
        if (chance.in100(4)) {
            return switch (kind) {
                case INTEGER -> "NULL::int";
                case NUMBER -> "NULL::numeric";
                case TEXT -> "NULL::text";
                case TRUTH -> "NULL::boolean";
                case DATE -> "NULL::date";
                case MOMENT -> "NULL::timestamp";
            };
        }
        return switch (kind) {
            case INTEGER -> "" + chance.below(8);
            case NUMBER -> chance.oneOf("1.5", "0.25", "2.00", "3");
            case TEXT -> chance.oneOf("'a'", "'b'", "'x'", "''", "'ab'");
            case TRUTH -> chance.oneOf("true", "false");
            case DATE -> "date '2024-02-" + (25 + chance.below(5)) + "'";
            case MOMENT -> "timestamp '2024-02-" + (26 + chance.below(4)) + " 12:00'";
        };
    }

    /// What there is for every type.
    private String general(Kind kind, Scope scope, int depth) {
        String one = of(kind, scope, depth);
        String other = of(kind, scope, depth);
        return switch (chance.below(5)) {
            case 0 -> "coalesce(" + one + ", " + other + ")";
            case 1 -> "nullif(" + one + ", " + other + ")";
            case 2 -> chance.oneOf("greatest(", "least(") + one + ", " + other + ")";
            case 3 ->
                    "CASE WHEN "
                            + of(Kind.TRUTH, scope, depth)
                            + " THEN "
                            + one
                            + (chance.in100(70) ? " ELSE " + other : "")
                            + " END";
            default ->
                    "CASE "
                            + of(Kind.INTEGER, scope, depth)
                            + " WHEN "
                            + constant(Kind.INTEGER)
                            + " THEN "
                            + one
                            + " WHEN "
                            + of(Kind.INTEGER, scope, depth)
                            + " THEN "
                            + other
                            + " END";
        };
    }

    private String integer(Scope scope, int depth) {
        String one = of(Kind.INTEGER, scope, depth);
        return switch (chance.below(8)) {
            case 0, 1 -> "(" + one + " + " + of(Kind.INTEGER, scope, depth) + ")";
            case 2 -> "(" + one + " - " + of(Kind.INTEGER, scope, depth) + ")";
            case 3 -> "(" + one + " * " + chance.below(4) + ")";
            case 4 ->
                    "("
                            + one
                            + chance.oneOf(" / ", " % ")
                            + "nullif("
                            + of(Kind.INTEGER, scope, depth)
                            + ", 0))";
            case 5 -> "abs(" + one + ")";
            case 6 -> "length(" + of(Kind.TEXT, scope, depth) + ")";
            default -> "(- " + one + ")";
        };
    }

    private String number(Scope scope, int depth) {
        String one = of(Kind.NUMBER, scope, depth);
        return switch (chance.below(5)) {
            case 0 -> "(" + one + " + " + of(Kind.NUMBER, scope, depth) + ")";
            case 1 -> "(" + one + " - " + of(Kind.INTEGER, scope, depth) + ")";
            case 2 -> "(" + one + " * " + constant(Kind.NUMBER) + ")";
            case 3 -> chance.oneOf("round(", "floor(", "abs(") + one + ")";
            default -> of(Kind.INTEGER, scope, depth) + "::numeric";
        };
    }

    private String text(Scope scope, int depth) {
        String one = of(Kind.TEXT, scope, depth);
        return switch (chance.below(6)) {
            case 0, 1 -> "(" + one + " || " + of(Kind.TEXT, scope, depth) + ")";
            case 2 -> chance.oneOf("upper(", "lower(", "reverse(") + one + ")";
            case 3 ->
                    chance.oneOf("left(", "right(", "repeat(") + one + ", " + chance.below(4) + ")";
            case 4 -> "replace(" + one + ", 'a', " + of(Kind.TEXT, scope, depth) + ")";
            default -> of(Kind.INTEGER, scope, depth) + "::text";
        };
    }

    private String moment(Scope scope, int depth) {
        return switch (chance.below(3)) {
            case 0 -> of(Kind.DATE, scope, depth) + "::timestamp";
            case 1 -> "date_trunc('day', " + of(Kind.MOMENT, scope, depth) + ")";
            default ->
                    "("
                            + of(Kind.MOMENT, scope, depth)
                            + " + interval '"
                            + chance.oneOf("1 day", "2 hours", "1 month")
                            + "')";
        };
    }

    private String truth(Scope scope, int depth) {
        Kind kind = anyKind();
        String one = of(kind, scope, depth);
        return switch (chance.below(22)) {
            case 0, 1, 2, 3, 4, 5 ->
                    "("
                            + one
                            + chance.oneOf(" = ", " = ", " <> ", " < ", " <= ", " > ", " >= ")
                            + of(kind, scope, depth)
                            + ")";
            case 6, 7, 8 ->
                    "("
                            + of(Kind.TRUTH, scope, depth)
                            + chance.oneOf(" AND ", " OR ")
                            + of(Kind.TRUTH, scope, depth)
                            + ")";
            case 9 -> "(NOT " + of(Kind.TRUTH, scope, depth) + ")";
            case 10 -> "(" + one + chance.oneOf(" IS NULL)", " IS NOT NULL)");
            case 11 ->
                    "("
                            + of(Kind.TRUTH, scope, depth)
                            + chance.oneOf(" IS TRUE)", " IS NOT FALSE)", " IS UNKNOWN)");
            case 12 ->
                    "("
                            + one
                            + chance.oneOf(" IS DISTINCT FROM ", " IS NOT DISTINCT FROM ")
                            + of(kind, scope, depth)
                            + ")";
            case 13 ->
                    "("
                            + one
                            + chance.oneOf(" BETWEEN ", " NOT BETWEEN ", " BETWEEN SYMMETRIC ")
                            + of(kind, scope, depth)
                            + " AND "
                            + of(kind, scope, depth)
                            + ")";
            case 14 ->
                    "("
                            + one
                            + chance.oneOf(" IN (", " NOT IN (")
                            + list(kind, scope, depth)
                            + "))";
            case 15 -> "(" + one + " " + acrossTypes(kind, scope, depth) + ")";
            case 16 ->
                    "("
                            + of(Kind.TEXT, scope, depth)
                            + chance.oneOf(" LIKE ", " NOT LIKE ", " ILIKE ")
                            + chance.oneOf("'a%'", "'%b'", "'_'", "'%'")
                            + ")";
            case 17 ->
                    "("
                            + one
                            + chance.oneOf(" = ANY (ARRAY[", " <> ALL (ARRAY[", " < ANY (ARRAY[")
                            + list(kind, scope, depth)
                            + "]))";
            case 18 ->
                    "("
                            + one
                            + chance.oneOf(
                                    " IN (", " NOT IN (", " = ANY (", " <= ALL (", " > ANY (")
                            + subqueries.apply(scope, kind)
                            + "))";
            case 19, 20 ->
                    "("
                            + chance.oneOf("", "NOT ")
                            + "EXISTS ("
                            + subqueries.apply(scope, kind)
                            + "))";
            default ->
                    "(("
                            + one
                            + ", "
                            + of(Kind.INTEGER, scope, depth)
                            + chance.oneOf(") = (", ") < (", ") <> (")
                            + of(kind, scope, depth)
                            + ", "
                            + of(Kind.INTEGER, scope, depth)
                            + "))";
        };
    }

    /// Returns what follows an operand that is compared with a list, array or VALUES of another type.
    private String acrossTypes(Kind kind, Scope scope, int depth) {
        String form =
                chance.oneOf(
                        "IN (%s)",
                        "NOT IN (%s)",
                        "= ANY (ARRAY[%s])",
                        "<> ALL (ARRAY[%s])",
                        "< ANY (ARRAY[%s])",
                        ">= ANY (ARRAY[%s])",
                        "IN (VALUES (%s))",
                        "NOT IN (VALUES (%s))");
        // A subquery may not read the ungrouped columns of a grouped expression.
        List<String> values =
                form.contains("VALUES")
                        ? List.of(constant(kind), constant(kind))
                        : values(kind, scope, depth);
        return form.formatted(
                String.join(
                        form.contains("VALUES") ? "), (" : ", ",
                        values.stream().map(each -> "(" + each + ")" + castWithin(kind)).toList()));
    }

    /// Returns a cast to another type that the kind's values can be compared with.
    private static String castWithin(Kind kind) {
        return switch (kind) {
            case INTEGER -> "::int8";
            case NUMBER -> "::float8";
            case TEXT -> "::varchar";
            case DATE, MOMENT -> "::timestamptz";
            case TRUTH -> "";
        };
    }

    private String list(Kind kind, Scope scope, int depth) {
        return String.join(", ", values(kind, scope, depth));
    }

    private List<String> values(Kind kind, Scope scope, int depth) {
        List<String> values = new ArrayList<>();
        for (int i = chance.below(3); i >= 0; i--) {
            values.add(chance.in100(70) ? constant(kind) : of(kind, scope, depth));
        }
        return values;
    }
}

package io.quorate.sql.plan.explain;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.sql.algebra.AggregateCall;
import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.CollatedExprs;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.function.collation.CollationFunction;
import io.quorate.sql.type.ObjectNames;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.collation.IcuLocale;
import io.quorate.sql.type.encoding.TypeText;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Expressions as EXPLAIN prints them.
final class ExprText {
    private static final int HIDDEN_CHARS_MAX = 400;

    private final List<String> names;
    private final Function<Expr.Subquery, String> subqueryNames;
    private final Constants constants;

    /// @param names for the constants of the `reg…` types and enums
    record Constants(boolean areHidden, ObjectNames names) {
        /// Each is a `?`, and long expressions are cut: nested projections can double their length at every step.
        static final Constants HIDDEN = new Constants(true, ObjectNames.NONE);
    }

    private ExprText(
            List<String> names,
            Function<Expr.Subquery, String> subqueryNames,
            Constants constants) {
        this.constants = constants;
        this.names = names;
        this.subqueryNames = subqueryNames;
    }

    /// @param names of the row's slots; a slot without one prints as its number
    static String of(Expr expr, List<String> names, Constants constants) {
        return of(expr, names, subquery -> "SubPlan", constants);
    }

    static String of(
            Expr expr,
            List<String> names,
            Function<Expr.Subquery, String> subqueryNames,
            Constants constants) {
        String text = new ExprText(names, subqueryNames, constants).text(expr);
        return constants.areHidden() && text.length() > HIDDEN_CHARS_MAX
                ? text.substring(0, text.offsetByCodePoints(HIDDEN_CHARS_MAX + 1, -1)) + " ..."
                : text;
    }

    private String text(Expr expr) {
        return switch (expr) {
            case Expr.Constant constant ->
                    constants.areHidden() ? "?" : constant(constant.value(), constant.type());
            case Expr.ColumnRef column ->
                    column.slot() < names.size() ? names.get(column.slot()) : "#" + column.slot();
            case Expr.Correlated correlated -> "$" + correlated.index();
            case Expr.Parameter parameter -> "$" + (parameter.index() + 1);
            case Expr.Call call -> call(call.callee(), call.children());
            case Expr.Cast cast ->
                    cast.coercion().isIdentity() && !cast.explicit()
                            ? text(cast.operand())
                            : "(" + text(cast.operand()) + ")::" + cast.type().format();
            case Expr.And and -> "(" + joined(and.children(), " AND ") + ")";
            case Expr.Or or -> "(" + joined(or.children(), " OR ") + ")";
            case Expr.Not not -> "(NOT " + text(not.operand()) + ")";
            case Expr.IsNull isNull ->
                    "("
                            + text(isNull.operand())
                            + (isNull.negated() ? " IS NOT NULL)" : " IS NULL)");
            case Expr.IsTruth is ->
                    "("
                            + text(is.operand())
                            + (is.negated() ? " IS NOT " : " IS ")
                            + (is.truth() ? "TRUE)" : "FALSE)");
            case Expr.IsDistinct is ->
                    "("
                            + text(is.left())
                            + (is.negated() ? " IS NOT DISTINCT FROM " : " IS DISTINCT FROM ")
                            + text(is.right())
                            + ")";
            case Expr.Case branches -> branches(null, branches.children());
            case Expr.CaseOf branches ->
                    branches(
                            branches.children().getFirst(),
                            branches.children().subList(1, branches.children().size()));
            case Expr.Coalesce coalesce -> "COALESCE(" + joined(coalesce.children(), ", ") + ")";
            case Expr.NullIf nullIf ->
                    "NULLIF(" + text(nullIf.left()) + ", " + text(nullIf.right()) + ")";
            case Expr.Extreme extreme ->
                    (extreme.greatest() ? "GREATEST(" : "LEAST(")
                            + joined(extreme.children(), ", ")
                            + ")";
            case Expr.InList list ->
                    "("
                            + text(list.operand())
                            + (list.negated() ? " <> ALL (ARRAY[" : " = ANY (ARRAY[")
                            + joined(list.values(), ", ")
                            + "]))";
            case Expr.QuantifiedArray quantified ->
                    "("
                            + text(quantified.left())
                            + " "
                            + quantified.operator()
                            + (quantified.all() ? " ALL (" : " ANY (")
                            + text(quantified.array())
                            + "))";
            case Expr.ArrayOf array -> "ARRAY[" + joined(array.children(), ", ") + "]";
            case Expr.Subscript subscript -> subscript(subscript.children());
            case Expr.Row row -> "ROW(" + joined(row.fields(), ", ") + ")";
            case Expr.RowCompare compare -> rowCompare(compare);
            case Expr.Subquery subquery -> subquery(subquery);
            case Expr.PendingAggregate pending -> aggregate(pending.call());
            case Expr.DomainValue domain -> "(" + text(domain.operand()) + ")::" + domain.name();
            case Expr.PendingGrouping pending ->
                    "GROUPING(" + joined(pending.children(), ", ") + ")";
            case Expr.PendingWindow pending -> pending.call().name() + "() OVER";
        };
    }

    private String joined(List<Expr> expressions, String separator) {
        return expressions.stream().map(this::text).collect(Collectors.joining(separator));
    }

    private String call(Callee callee, List<Expr> arguments) {
        CollationFunction collating = CollationFunction.byOid(callee.oid());
        if (collating != null) {
            return collated(collating, callee, arguments);
        }
        if (callee.operator() == null) {
            return callee.name() + "(" + joined(arguments, ", ") + ")";
        }
        if (arguments.stream().anyMatch(each -> CollatedExprs.asKey(each) != null)
                && arguments.stream()
                        .anyMatch(each -> each instanceof Expr.Constant(ByteSlice _, _))) {
            return "("
                    + arguments.stream()
                            .map(each ->
                                    text(
                                            each instanceof Expr.Constant
                                                    ? CollatedExprs.valueOf(each, SqlType.TEXT)
                                                    : each))
                            .collect(Collectors.joining(" " + callee + " "))
                    + ")";
        }
        String symbol = callee.operator().symbol();
        return arguments.size() == 1
                ? "(" + symbol + " " + text(arguments.getFirst()) + ")"
                : "(" + text(arguments.get(0)) + " " + symbol + " " + text(arguments.get(1)) + ")";
    }

    /// A key is shown as its value with a COLLATE clause.
    private String collated(CollationFunction function, Callee callee, List<Expr> arguments) {
        String value = text(arguments.getFirst());
        if (arguments.size() > 1 && arguments.get(1) instanceof Expr.Constant(String locale, _)) {
            IcuLocale named = IcuLocale.decode(locale);
            value += " COLLATE \"" + named.name() + (named.isLibc() ? "\"" : "-x-icu\"");
        }
        return switch (function) {
            case KEY, SPELLED_KEY, SORT_KEY, DEEP_KEY, KEYED_VALUE, VALUE -> value;
            case UPPER, LOWER, INITCAP -> callee.name() + "(" + value + ")";
        };
    }

    private String branches(@Nullable Expr operand, List<Expr> children) {
        StringBuilder out = new StringBuilder("CASE");
        if (operand != null) {
            out.append(' ').append(text(operand));
        }
        for (int i = 0; i + 1 < children.size(); i += 2) {
            out.append(" WHEN ").append(text(children.get(i)));
            out.append(" THEN ").append(text(children.get(i + 1)));
        }
        return out.append(" ELSE ").append(text(children.getLast())).append(" END").toString();
    }

    private String subscript(List<Expr> children) {
        StringBuilder out = new StringBuilder(text(children.getFirst()));
        for (Expr index : children.subList(1, children.size())) {
            out.append('[').append(text(index)).append(']');
        }
        return out.toString();
    }

    private String rowCompare(Expr.RowCompare compare) {
        int width = compare.operators().size();
        List<Expr> operands = new ArrayList<>(compare.children());
        for (int i = 0; i < width; i++) {
            if (CollatedExprs.asKey(operands.get(i)) != null
                    && operands.get(width + i) instanceof Expr.Constant(ByteSlice _, _)) {
                operands.set(
                        width + i, CollatedExprs.valueOf(operands.get(width + i), SqlType.TEXT));
            }
        }
        return "(ROW("
                + joined(operands.subList(0, width), ", ")
                + ") "
                + compare.operators().getFirst()
                + " ROW("
                + joined(operands.subList(width, 2 * width), ", ")
                + "))";
    }

    private String subquery(Expr.Subquery subquery) {
        String name = subqueryNames.apply(subquery);
        return switch (subquery.kind()) {
            case SCALAR, ARRAY -> "(" + name + ")";
            case EXISTS -> "EXISTS(" + name + ")";
            case ANY, ALL ->
                    "("
                            + joined(subquery.left(), ", ")
                            + " "
                            + subquery.comparisons().getFirst()
                            + (subquery.kind() == Expr.SubqueryKind.ANY ? " ANY (" : " ALL (")
                            + name
                            + "))";
        };
    }

    static String aggregate(AggregateCall call, List<String> names, Constants constants) {
        return new ExprText(names, subquery -> "SubPlan", constants).aggregate(call);
    }

    private String aggregate(AggregateCall call) {
        StringBuilder out = new StringBuilder(call.function().name()).append('(');
        if (call.distinct()) {
            out.append("DISTINCT ");
        }
        int direct = call.directArguments();
        if (direct >= 0) {
            out.append(joined(call.arguments().subList(0, direct), ", "));
            out.append(") WITHIN GROUP (ORDER BY ").append(order(call)).append(')');
        } else {
            out.append(call.arguments().isEmpty() ? "*" : joined(call.arguments(), ", "));
            out.append(call.order().isEmpty() ? "" : " ORDER BY " + order(call)).append(')');
        }
        Expr filter = call.filter();
        if (filter != null) {
            out.append(" FILTER (WHERE ").append(text(filter)).append(')');
        }
        return out.toString();
    }

    private String order(AggregateCall call) {
        return call.order().stream()
                .map(order -> text(order.key()) + (order.descending() ? " DESC" : ""))
                .collect(Collectors.joining(", "));
    }

    private String constant(@Nullable Object value, SqlType type) {
        if (value == null) {
            return "NULL::" + type.format();
        }
        String text =
                TypeText.encode(type, value, SessionFormat.DEFAULT.withNames(constants.names()));
        TypeKind kind = type.kind();
        if (kind == TypeKind.BOOL) {
            return text.equals("t") ? "true" : "false";
        }
        if (kind == TypeKind.INT4 || kind == TypeKind.NUMERIC) {
            return text.startsWith("-") ? "'" + text + "'::" + type.format() : text;
        }
        return "'" + text.replace("'", "''") + "'::" + type.format();
    }
}

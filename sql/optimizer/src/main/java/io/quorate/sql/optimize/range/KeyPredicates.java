package io.quorate.sql.optimize.range;

import io.quorate.sql.algebra.CollatedExprs;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.function.SqlOperator;
import io.quorate.sql.optimize.range.TextPrefixes.Bound;
import io.quorate.sql.row.KeyComparison;
import io.quorate.sql.row.KeyConversion;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/// Translates predicates into terms over the columns of one index. Every row for which a predicate is true
/// satisfies one of its terms.
final class KeyPredicates {
    private static final List<Term> OPAQUE = List.of(Term.OPAQUE);

    private final List<KeyColumn> columns;
    private final Predicate<Expr> isGiven;

    KeyPredicates(List<KeyColumn> columns, Predicate<Expr> isGiven) {
        this.columns = columns;
        this.isGiven = isGiven;
    }

    List<Term> terms(Expr predicate) {
        return switch (predicate) {
            case Expr.And and -> allOf(and.children());
            case Expr.Or or -> asList(anyOf(or.children()), or);
            case Expr.RowCompare compare -> anyOf(alternatives(compare));
            default -> {
                for (int column = 0; column < columns.size(); column++) {
                    Term term = term(predicate, column);
                    if (!term.atoms().isEmpty()) {
                        yield predicate instanceof Expr.Call call
                                        && TextPrefixes.isGivenAtRun(call)
                                        && !term.exact()
                                ? List.of(term, withoutEnd(call, column))
                                : List.of(term);
                    }
                }
                yield predicate instanceof Expr.IsTruth test && test.truth() && !test.negated()
                        ? terms(test.operand())
                        : OPAQUE;
            }
        };
    }

    private List<Term> allOf(List<Expr> predicates) {
        List<Term> terms = List.of(Term.TRUE);
        for (Expr predicate : predicates) {
            List<Term> product = Term.product(terms, terms(predicate));
            terms = product != null ? product : terms.stream().map(Term.OPAQUE::and).toList();
        }
        return terms;
    }

    private List<Term> anyOf(List<Expr> predicates) {
        List<Term> terms = new ArrayList<>();
        for (Expr predicate : predicates) {
            if (isNeverTrue(predicate)) {
                continue;
            }
            for (Term term : terms(predicate)) {
                if (term.atoms().isEmpty()) {
                    return OPAQUE;
                }
                terms.add(term);
            }
        }
        return terms.isEmpty() ? OPAQUE : terms;
    }

    /// Makes one term of `a = x OR a = y`, as of `a IN (x, y)`. Returns other terms as they are.
    private static List<Term> asList(List<Term> terms, Expr source) {
        Atom first = null;
        List<Expr> operands = new ArrayList<>();
        for (Term term : terms) {
            Atom atom = term.exact() && term.atoms().size() == 1 ? term.atoms().getFirst() : null;
            if (atom == null || atom.comparison() != KeyComparison.EQUAL) {
                return terms;
            }
            first = first == null ? atom : first;
            if (atom.column() != first.column() || !atom.conversion().equals(first.conversion())) {
                return terms;
            }
            operands.addAll(atom.operands());
        }
        return first == null
                ? terms
                : List.of(
                        new Term(
                                List.of(
                                        new Atom(
                                                first.column(),
                                                KeyComparison.EQUAL,
                                                operands,
                                                first.conversion(),
                                                source)),
                                true));
    }

    static boolean isNeverTrue(Expr predicate) {
        return Exprs.conjuncts(predicate).stream().anyMatch(Expr.Constant.class::isInstance);
    }

    /// `(a, b) > (x, y)` is `a > x OR a = x AND b > y`, also with NULLs and whatever the columns' directions.
    private static List<Expr> alternatives(Expr.RowCompare compare) {
        int width = compare.operators().size();
        List<Expr> alternatives = new ArrayList<>();
        List<Expr> prefix = new ArrayList<>();
        for (int i = 0; i < width; i++) {
            List<Expr> pair = List.of(compare.children().get(i), compare.children().get(width + i));
            prefix.add(new Expr.Call(compare.operators().get(i), pair));
            alternatives.add(Exprs.and(prefix));
            prefix.set(i, new Expr.Call(compare.equalities().get(i), pair));
        }
        return alternatives;
    }

    private Term term(Expr predicate, int column) {
        KeyColumn key = columns.get(column);
        if (key.matches(predicate)) {
            return truth(column, true, predicate);
        }
        return switch (predicate) {
            case Expr.Not not when key.matches(not.operand()) -> truth(column, false, not);
            case Expr.IsTruth test when !test.negated() && key.matches(test.operand()) ->
                    truth(column, test.truth(), test);
            case Expr.IsNull test
                    when key.sharesNulls(test.operand()) && !(test.negated() && key.notNull()) ->
                    compared(
                            column,
                            test.negated() ? KeyComparison.NOT_NULL : KeyComparison.IS_NULL,
                            List.of(),
                            key.expr().type(),
                            test);
            case Expr.InList list when !list.negated() && key.matches(list.operand()) ->
                    compared(
                            column,
                            KeyComparison.EQUAL,
                            list.values(),
                            list.equality().argumentTypes().getLast(),
                            list);
            case Expr.QuantifiedArray any
                    when !any.all() && any.operator().isOperator("=") && key.matches(any.left()) ->
                    compared(
                            column,
                            KeyComparison.ELEMENT,
                            List.of(any.array()),
                            any.operator().argumentTypes().getLast(),
                            any);
            case Expr.QuantifiedArray any -> {
                Expr.Call bounded = ArrayBounds.comparison(any);
                yield bounded == null ? Term.OPAQUE : call(bounded, column, any);
            }
            case Expr.Call call when call.children().size() == 2 -> call(call, column, call);
            default -> Term.OPAQUE;
        };
    }

    private Term truth(int column, boolean value, Expr source) {
        return compared(
                column,
                KeyComparison.EQUAL,
                List.of(new Expr.Constant(value, SqlType.BOOL)),
                SqlType.BOOL,
                source);
    }

    private Term call(Expr.Call call, int column, Expr source) {
        KeyColumn key = columns.get(column);
        boolean onLeft = key.matches(CollatedExprs.withoutKey(call.children().getFirst()));
        Expr own = call.children().get(onLeft ? 0 : 1);
        if (!key.matches(CollatedExprs.withoutKey(own))) {
            return Term.OPAQUE;
        }
        SqlOperator operator = call.callee().operator();
        KeyComparison comparison =
                switch (operator == null ? "" : operator.symbol()) {
                    case "=" -> KeyComparison.EQUAL;
                    case "<" -> onLeft ? KeyComparison.LESS : KeyComparison.GREATER;
                    case "<=" -> onLeft ? KeyComparison.AT_MOST : KeyComparison.AT_LEAST;
                    case ">" -> onLeft ? KeyComparison.GREATER : KeyComparison.LESS;
                    case ">=" -> onLeft ? KeyComparison.AT_LEAST : KeyComparison.AT_MOST;
                    default -> null;
                };
        if (comparison != KeyComparison.EQUAL && !key.sortsAs(own)) {
            return Term.OPAQUE;
        }
        if (comparison == null) {
            return onLeft ? prefixed(call, column) : Term.OPAQUE;
        }
        int other = onLeft ? 1 : 0;
        CollatedExprs.Key collated = CollatedExprs.asKey(own);
        if (collated != null) {
            Expr operand = call.children().get(other);
            CollatedExprs.Key given = CollatedExprs.asKey(operand);
            Expr value =
                    given != null
                            ? given.value()
                            : CollatedExprs.valueOf(
                                    operand, collated.value().type().withTypmod(-1));
            return compared(
                    column, comparison, List.of(value), value.type().withTypmod(-1), source);
        }
        return compared(
                column,
                comparison,
                List.of(call.children().get(other)),
                call.callee().argumentTypes().get(other),
                source);
    }

    /// The range of a pattern without a prefix. It is empty for other patterns, and so counts for nothing in estimates.
    private Term withoutEnd(Expr.Call call, int column) {
        return Term.OPAQUE.and(
                textBound(
                        column,
                        KeyComparison.AT_LEAST,
                        TextPrefixes.bound(call, Bound.START_WITHOUT_END),
                        Expr.Constant.FALSE));
    }

    private Term prefixed(Expr.Call call, int column) {
        if (TextPrefixes.isGivenAtRun(call)) {
            return Term.OPAQUE
                    .and(
                            textBound(
                                    column,
                                    KeyComparison.AT_LEAST,
                                    TextPrefixes.bound(call, Bound.START),
                                    call))
                    .and(
                            textBound(
                                    column,
                                    KeyComparison.LESS,
                                    TextPrefixes.bound(call, Bound.END),
                                    call));
        }
        String prefix = TextPrefixes.requiredBy(call);
        if (prefix.isEmpty()) {
            return Term.OPAQUE;
        }
        Term from = Term.OPAQUE.and(textBound(column, KeyComparison.AT_LEAST, prefix, call));
        String end = TextPrefixes.end(prefix);
        return end == null ? from : from.and(textBound(column, KeyComparison.LESS, end, call));
    }

    private Term textBound(int column, KeyComparison comparison, String text, Expr source) {
        return textBound(column, comparison, new Expr.Constant(text, SqlType.TEXT), source);
    }

    private Term textBound(int column, KeyComparison comparison, Expr text, Expr source) {
        return compared(column, comparison, List.of(text), SqlType.TEXT, source);
    }

    private Term compared(
            int column, KeyComparison comparison, List<Expr> operands, SqlType type, Expr source) {
        SqlType columnType = columns.get(column).expr().type();
        if (!KeyConversion.supports(columnType, type) || !operands.stream().allMatch(isGiven)) {
            return Term.OPAQUE;
        }
        KeyConversion conversion = new KeyConversion(columnType, type);
        return new Term(
                List.of(new Atom(column, comparison, operands, conversion, source)),
                comparison.isEquality() || conversion.keepsOrder());
    }
}

package io.quorate.sql.optimize.statistics;

import io.quorate.sql.algebra.CollatedExprs;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.optimize.normalize.Disjunctions;
import io.quorate.sql.optimize.normalize.Parameters;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Which share of rows a condition lets pass: by the statistics of its columns, and where there are none
/// by its form, as PostgreSQL guesses.
public final class Selectivity {
    static final double EQUAL = 0.005;
    static final double RANGE = 1.0 / 3;
    static final double OTHER = 0.5;

    /// What a query finds for a row is often one of a few: the last order of the customer, say.
    private static final double FOUND_FOR_ROW = 0.1;

    /// A guess for rows newer than a time relative to now. Plans are cached, so the clock is not read.
    private static final double RECENT = 0.05;

    /// How many elements an array has that is not known yet.
    private static final int ELEMENTS = 10;

    /// Numbers of distinct values that differ by less than this factor may be estimates of one set.
    private static final double WIDER_FACTOR_MIN = 2;

    private final Columns columns;
    private final boolean restricted;

    /// What is known of the columns that a condition reads.
    public interface Columns {
        /// Null where nothing is known.
        @Nullable AnalyzedColumn of(int slot);

        /// The rows of the column's table if the column is a unique key, which needs no ANALYZE; else 0.
        double distinctByKey(int slot);

        /// The most distinct values of the column that filters leave to a join.
        default double distinctLeft(int slot) {
            return Double.POSITIVE_INFINITY;
        }

        /// The selectivity of a call that an inverted index could narrow; null for any other conjunct.
        @Nullable Double byTerms(Expr conjunct);
    }

    public Selectivity(Columns columns) {
        this(columns, false);
    }

    private Selectivity(Columns columns, boolean restricted) {
        this.columns = columns;
        this.restricted = restricted;
    }

    /// Of pairs of rows that passed what [Disjunctions#restriction] asks of each.
    public static Selectivity ofJoin(Columns columns) {
        return new Selectivity(columns, true);
    }

    public double of(Expr condition) {
        return ofAll(Exprs.conjuncts(condition));
    }

    public double ofAll(List<Expr> conjuncts) {
        double share = 1;
        // Two bounds of one column belong together: each leaves out what the other lets pass.
        Map<Integer, Double> ranges = new HashMap<>();
        Map<Integer, Comparison> firstBounds = new HashMap<>();
        Map<Expr, List<Expr>> collated = new LinkedHashMap<>();
        for (Expr written : conjuncts) {
            Expr conjunct = Parameters.expected(written);
            Comparison range = rangeOf(conjunct);
            if (conjunct instanceof Expr.Call call
                    && call.children().size() == 2
                    && CollatedExprs.asKey(call.children().getFirst()) != null) {
                collated.computeIfAbsent(call.children().getFirst(), _ -> new ArrayList<>())
                        .add(call);
            } else if (range == null) {
                share *= ofOne(conjunct);
            } else {
                ColumnSelectivity shares = range.shares();
                double present = 1 - shares.known().nullShare();
                double inside = shares.inRange(range.operator(), range.constant());
                ranges.merge(range.slot(), inside, (one, other) -> one + other - present);
                Comparison first = firstBounds.putIfAbsent(range.slot(), range);
                if (first != null && range.enclosesOneValueWith(first)) {
                    // The histogram has no rows between two equal bounds.
                    ranges.put(range.slot(), shares.equalTo(range.constant()));
                }
            }
        }
        // The histogram is in the order of code points. For another order it serves as a sample.
        for (List<Expr> bounds : collated.values()) {
            Double passing = passing(Exprs.and(bounds));
            share *=
                    passing != null
                            ? passing
                            : bounds.stream()
                                    .mapToDouble(this::ofOne)
                                    .reduce(1, (one, other) -> one * other);
        }
        for (double inside : ranges.values()) {
            share *= Math.max(ColumnSelectivity.LEAST, inside);
        }
        return conjuncts.size() < 2 ? share : share * MatchedKeys.correction(conjuncts, columns);
    }

    /// A column of which the values are known, and a constant that they can be compared with.
    ///
    /// @param operator as if the column stood on the left
    private record Comparison(
            int slot, ColumnSelectivity shares, String operator, Expr.Constant constant) {
        boolean enclosesOneValueWith(Comparison other) {
            return operator.endsWith("=")
                    && other.operator.endsWith("=")
                    && !operator.equals(other.operator)
                    && constant.equals(other.constant);
        }
    }

    private @Nullable Comparison comparisonOf(Expr conjunct) {
        if (!(conjunct instanceof Expr.Call call) || call.children().size() != 2) {
            return null;
        }
        Expr left = plain(call.children().get(0));
        Expr right = plain(call.children().get(1));
        for (String operator : List.of("=", "<", "<=", ">", ">=")) {
            if (call.callee().isOperator(operator)) {
                return left instanceof Expr.Constant constant
                        ? comparison(right, mirrored(operator), constant)
                        : right instanceof Expr.Constant constant
                                ? comparison(left, operator, constant)
                                : null;
            }
        }
        return null;
    }

    private @Nullable Comparison comparison(Expr side, String operator, Expr.Constant constant) {
        ColumnSelectivity shares = sharesOf(side);
        return side instanceof Expr.ColumnRef column
                        && shares != null
                        && constant.value() != null
                        && shares.isComparableWith(constant.type())
                ? new Comparison(column.slot(), shares, operator, constant)
                : null;
    }

    private static String mirrored(String operator) {
        return operator.startsWith("<")
                ? ">" + operator.substring(1)
                : operator.startsWith(">") ? "<" + operator.substring(1) : operator;
    }

    /// Without casts that change no order.
    private static Expr plain(Expr expr) {
        // A sort key has about the distinct values and NULLs of its column.
        CollatedExprs.Key key = CollatedExprs.asSortKey(expr);
        if (key != null) {
            return plain(key.value());
        }
        return expr instanceof Expr.Cast cast
                        && (cast.coercion().isIdentity()
                                || ValueLine.isWidening(cast.operand().type(), cast.type()))
                ? plain(cast.operand())
                : expr;
    }

    /// A bound of a column whose values are known; null if it is none.
    private @Nullable Comparison rangeOf(Expr conjunct) {
        Comparison comparison = comparisonOf(conjunct);
        return comparison == null
                        || comparison.operator().equals("=")
                        || comparison.shares().lacksValues()
                ? null
                : comparison;
    }

    private double ofOne(Expr conjunct) {
        return switch (conjunct) {
            case Expr.Constant constant -> Exprs.isTrue(constant) ? 1 : ColumnSelectivity.LEAST;
            case Expr.Or or -> Math.min(1, any(or.children()) / passedBefore(or));
            case Expr.RowCompare rows -> of(leadingComparison(rows));
            case Expr.Call call when isRecencyBound(call) -> RECENT;
            case Expr.IsNull isNull -> nullTest(isNull);
            case Expr.InList list
                    when !list.negated()
                            && plain(list.operand()) instanceof Expr.ColumnRef column ->
                    Math.min(
                            OTHER,
                            list.values().stream()
                                    .distinct()
                                    .mapToDouble(value -> equality(column, value))
                                    .sum());
            case Expr.QuantifiedArray any
                    when !any.all()
                            && any.operator().isOperator("=")
                            && plain(any.left()) instanceof Expr.ColumnRef column ->
                    anyOf(column, any.array());
            case Expr.Call call when call.callee().isOperator("=") && isOfColumns(call) ->
                    equality(plain(call.children().get(0)), plain(call.children().get(1)));
            default -> byValues(conjunct);
        };
    }

    private static Expr leadingComparison(Expr.RowCompare rows) {
        List<Expr> operands = rows.children();
        return new Expr.Call(
                rows.operators().getFirst(),
                List.of(operands.getFirst(), operands.get(operands.size() / 2)));
    }

    /// Whether it has the form `column > now() - …`.
    private static boolean isRecencyBound(Expr.Call call) {
        boolean greater = call.callee().isOperator(">") || call.callee().isOperator(">=");
        if (!greater && !call.callee().isOperator("<") && !call.callee().isOperator("<=")) {
            return false;
        }
        Expr bound = call.children().get(greater ? 1 : 0);
        return switch (bound.type().kind()) {
            case DATE, TIMESTAMP, TIMESTAMPTZ ->
                    plain(call.children().get(greater ? 0 : 1)) instanceof Expr.ColumnRef
                            && Exprs.isRowless(bound)
                            && Exprs.any(
                                    bound,
                                    each ->
                                            each instanceof Expr.Call clock
                                                    && clock.children().isEmpty());
            default -> false;
        };
    }

    private double nullTest(Expr.IsNull isNull) {
        ColumnSelectivity shares = sharesOf(plain(isNull.operand()));
        if (shares == null) {
            return byValues(isNull);
        }
        double share = shares.known().nullShare();
        return isNull.negated() ? 1 - share : share;
    }

    private double byValues(Expr conjunct) {
        Double byTerms = columns.byTerms(conjunct);
        if (byTerms != null) {
            return Math.max(ColumnSelectivity.LEAST, byTerms);
        }
        Double passing = passing(conjunct);
        return passing == null ? byForm(conjunct) : passing;
    }

    /// Whether a column is compared as it is, with whatever it may be.
    private static boolean isOfColumns(Expr.Call call) {
        return call.children().stream().anyMatch(side -> plain(side) instanceof Expr.ColumnRef);
    }

    /// By the values that are known of the only column that it reads.
    private @Nullable Double passing(Expr conjunct) {
        BitSet slots = Exprs.slots(conjunct);
        AnalyzedColumn known = slots.cardinality() == 1 ? columns.of(slots.nextSetBit(0)) : null;
        return known == null ? null : known.shares().passing(conjunct);
    }

    private static double byForm(Expr conjunct) {
        return switch (conjunct) {
            case Expr.Call call when call.callee().isOperator("=") -> EQUAL;
            case Expr.Call call
                    when call.callee().isOperator("<")
                            || call.callee().isOperator(">")
                            || call.callee().isOperator("<=")
                            || call.callee().isOperator(">=") ->
                    RANGE;
            case Expr.IsNull isNull -> isNull.negated() ? 1 - EQUAL : EQUAL;
            case Expr.InList list when !list.negated() ->
                    Math.min(OTHER, list.values().size() * EQUAL);
            case Expr.QuantifiedArray any when !any.all() && any.operator().isOperator("=") ->
                    Math.min(OTHER, ELEMENTS * EQUAL);
            default -> OTHER;
        };
    }

    private @Nullable ColumnSelectivity sharesOf(Expr expr) {
        AnalyzedColumn known =
                expr instanceof Expr.ColumnRef column ? columns.of(column.slot()) : null;
        return known == null ? null : known.shares();
    }

    /// @param left without casts, as the other
    private double equality(Expr left, Expr right) {
        if (left instanceof Expr.ColumnRef first && right instanceof Expr.ColumnRef second) {
            double distinct =
                    distinct(first) > distinct(second)
                            ? sharedDistinct(first, second)
                            : sharedDistinct(second, first);
            return distinct < 1 ? EQUAL : 1 / distinct;
        }
        boolean isLeft = left instanceof Expr.ColumnRef;
        if ((isLeft ? right : left) instanceof Expr.Subquery query
                && !query.arguments().isEmpty()) {
            return FOUND_FOR_ROW;
        }
        ColumnSelectivity shares = sharesOf(isLeft ? left : right);
        if (shares == null) {
            return EQUAL;
        }
        return (isLeft ? right : left) instanceof Expr.Constant constant
                        && constant.value() != null
                        && shares.isComparableWith(constant.type())
                ? shares.equalTo(constant)
                : shares.equalToAny();
    }

    /// The number of values over which a join of two columns spreads. A filter is assumed to keep
    /// values that the other column has, as one year of a long calendar is a year with sales.
    ///
    /// @param wider the column with more distinct values
    private double sharedDistinct(Expr.ColumnRef wider, Expr.ColumnRef narrower) {
        double few = distinct(narrower);
        double many = distinct(wider);
        return few < 1 || many < WIDER_FACTOR_MIN * few
                ? many
                : Math.max(few, Math.min(many, columns.distinctLeft(wider.slot())));
    }

    private double distinct(Expr column) {
        ColumnSelectivity shares = sharesOf(column);
        return shares == null
                ? columns.distinctByKey(((Expr.ColumnRef) column).slot())
                : shares.known().distinct();
    }

    private double anyOf(Expr.ColumnRef column, Expr array) {
        if (!(plain(array) instanceof Expr.Constant constant)
                || !(constant.value() instanceof SqlArray known)) {
            return Math.min(OTHER, ELEMENTS * equality(column, array));
        }
        SqlType type = known.elementType();
        double share = 0;
        for (Object element : known.toArray()) {
            share += equality(column, new Expr.Constant(element, type));
        }
        return Math.min(OTHER, share);
    }

    /// The share of pairs that the sides of a join let pass before.
    private double passedBefore(Expr.Or or) {
        if (!restricted) {
            return 1;
        }
        double share = 1;
        for (Object source : sources(Exprs.slots(or))) {
            Expr restriction = Disjunctions.restriction(or, slots -> areFrom(source, slots));
            share *= restriction == null ? 1 : new Selectivity(columns).of(restriction);
        }
        return share;
    }

    /// The analysed tables that the columns come from.
    private List<Object> sources(BitSet slots) {
        return slots.stream()
                .mapToObj(columns::of)
                .filter(Objects::nonNull)
                .map(AnalyzedColumn::source)
                .distinct()
                .toList();
    }

    private boolean areFrom(Object source, BitSet slots) {
        return slots.stream()
                .mapToObj(columns::of)
                .allMatch(column -> column != null && column.source() == source);
    }

    private double any(List<Expr> conditions) {
        double none = 1;
        for (Expr condition : conditions) {
            none *= 1 - of(condition);
        }
        return 1 - none;
    }
}

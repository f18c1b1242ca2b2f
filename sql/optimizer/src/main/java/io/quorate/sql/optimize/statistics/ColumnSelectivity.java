package io.quorate.sql.optimize.statistics;

import io.quorate.common.check.Check;
import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.catalog.statistics.ColumnStatistics;
import io.quorate.sql.catalog.statistics.ColumnStatistics.Common;
import io.quorate.sql.exec.expression.Folding;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.value.Datums;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Which share of a table's rows one column lets pass, by what ANALYZE found in it.
///
/// @param type of the column
/// @param highest gives the column's present highest value, or null if that is unknown
record ColumnSelectivity(ColumnStatistics known, SqlType type, Supplier<@Nullable Object> highest) {
    /// A range that the statistics say is empty may still have some rows.
    static final double LEAST = 1e-6;

    private static final double MIDDLE = 0.5;

    private static final Set<String> QUICK_FUNCTIONS =
            Set.of(
                    "abs",
                    "btrim",
                    "collation_key",
                    "date_part",
                    "date_trunc",
                    "extract",
                    "floor",
                    "left",
                    "length",
                    "lower",
                    "ltrim",
                    "mod",
                    "right",
                    "round",
                    "rtrim",
                    "starts_with",
                    "substr",
                    "substring",
                    "trunc",
                    "upper");

    /// Whether the column's values can be compared with those of a type.
    boolean isComparableWith(SqlType other) {
        return family(type) == family(other) || ValueLine.haveBoth(type, other);
    }

    /// Whether the statistics have only counts, as those of a table that is confined to some zones.
    boolean lacksValues() {
        return known.distinct() >= 2 && known.common().isEmpty() && known.bounds().isEmpty();
    }

    private int compare(Object own, Expr.Constant constant) {
        Object value = valueOf(constant);
        return family(type) == family(constant.type())
                ? Datums.compare(type, own, value)
                : Double.compare(
                        ValueLine.place(type, own), ValueLine.place(constant.type(), value));
    }

    private static Object valueOf(Expr.Constant constant) {
        return Check.present(constant.value(), "nothing is compared with NULL");
    }

    /// The rows that have some value, if nothing else is known of it.
    double equalToAny() {
        return known.distinct() < 1 ? LEAST : (1 - known.nullShare()) / known.distinct();
    }

    /// @param value not NULL, and comparable
    double equalTo(Expr.Constant value) {
        if (known.distinct() < 1) {
            return LEAST;
        }
        for (Common common : known.common()) {
            if (compare(common.value(), value) == 0) {
                return common.share();
            }
        }
        double others = 1 - known.nullShare() - known.commonShare();
        return Math.max(LEAST, others / Math.max(1, known.distinct() - known.common().size()));
    }

    /// @param operator one of `<`, `<=`, `>`, `>=`
    /// @param value not NULL, and comparable
    double inRange(String operator, Expr.Constant value) {
        boolean wantsLess = operator.startsWith("<");
        double share = 0;
        for (Common common : known.common()) {
            int order = compare(common.value(), value);
            boolean isIn = order == 0 ? operator.endsWith("=") : (order < 0) == wantsLess;
            share += isIn ? common.share() : 0;
        }
        double below = below(value);
        return share + othersShare() * (wantsLess ? below : 1 - below);
    }

    private double othersShare() {
        return Math.max(0, 1 - known.nullShare() - known.commonShare());
    }

    /// Which part of the values between the bounds lies below one.
    private double below(Expr.Constant value) {
        List<Object> bounds = known.bounds();
        if (bounds.size() < 2) {
            return MIDDLE;
        }
        int low = 0;
        int high = bounds.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (compare(bounds.get(middle), value) < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        if (low == 0) {
            return 0;
        }
        int parts = bounds.size() - 1;
        int part = Math.min(low, parts);
        Object end = part == parts ? grown(bounds.get(part)) : bounds.get(part);
        return compare(end, value) < 0
                ? 1
                : (part - 1 + between(bounds.get(part - 1), value, end)) / parts;
    }

    /// Moves the last bound up to the column's highest value. Ids and times grow beyond what ANALYZE saw.
    private Object grown(Object lastBound) {
        Object now = ValueLine.of(type) == null ? null : highest.get();
        return now != null && Datums.compare(type, now, lastBound) > 0 ? now : lastBound;
    }

    /// How far a value is on the way from one bound to the next.
    private double between(Object from, Expr.Constant value, Object to) {
        if (!ValueLine.haveBoth(type, value.type())) {
            return MIDDLE;
        }
        double start = ValueLine.place(type, from);
        double length = ValueLine.place(type, to) - start;
        double way = ValueLine.place(value.type(), valueOf(value)) - start;
        return Double.isFinite(length) && length > 0 ? Math.clamp(way / length, 0, 1) : MIDDLE;
    }

    /// Asks a condition of the values that are known: the common ones, and the bounds in the place of all
    /// others. Null where it cannot be asked when a plan is made, or not cheaply.
    ///
    /// @param condition over this column alone
    @Nullable Double passing(Expr condition) {
        List<Object> values = values();
        if (values.isEmpty() || !isQuick(condition)) {
            return null;
        }
        List<@Nullable Object> answers = Folding.computeAll(condition, values);
        double share = 0;
        int passed = 0;
        for (int i = 0; i < answers.size(); i++) {
            if (Boolean.TRUE.equals(answers.get(i))) {
                if (i < known.common().size()) {
                    share += known.common().get(i).share();
                } else {
                    passed++;
                }
            }
        }
        int bounds = known.bounds().size();
        // That none of them passes does not mean that no value does.
        return share + (bounds == 0 ? LEAST : othersShare() * Math.max(MIDDLE, passed) / bounds);
    }

    /// How many different values an expression over this column alone gives; as many as the column has, if
    /// more cannot be said.
    double distinctOf(Expr expr) {
        if (expr instanceof Expr.ColumnRef) {
            return known.distinct();
        }
        List<Object> values = values();
        if (values.isEmpty() || !isQuick(expr) || !Datums.isComparable(expr.type())) {
            return known.distinct();
        }
        List<Object> found = new ArrayList<>();
        for (Object each : Folding.computeAll(expr, values)) {
            if (each != null) {
                found.add(each);
            }
        }
        found.sort((left, right) -> Datums.compare(expr.type(), left, right));
        int distinct = found.isEmpty() ? 0 : 1;
        for (int i = 1; i < found.size(); i++) {
            distinct += Datums.equal(expr.type(), found.get(i - 1), found.get(i)) ? 0 : 1;
        }
        // Where half of them differ, others differ too.
        return distinct > found.size() * MIDDLE ? known.distinct() : Math.max(1, distinct);
    }

    /// The common ones, then the bounds.
    private List<Object> values() {
        List<Object> values = new ArrayList<>(known.common().size() + known.bounds().size());
        known.common().forEach(common -> values.add(common.value()));
        values.addAll(known.bounds());
        return values;
    }

    /// Whether it can be computed now, and gives nothing that is much longer than what it is given.
    private static boolean isQuick(Expr expr) {
        return Exprs.isImmutable(expr)
                && !Exprs.any(
                        expr,
                        each ->
                                switch (each) {
                                    case Expr.Parameter _, Expr.Correlated _ -> true;
                                    case Expr.Call call -> !isQuick(call.callee());
                                    default -> false;
                                });
    }

    private static boolean isQuick(Callee callee) {
        return callee.operator() == null
                ? QUICK_FUNCTIONS.contains(callee.name())
                : !callee.isOperator("^");
    }

    /// Types of one family are compared with each other by the order of their keys.
    private static TypeKind family(SqlType type) {
        return switch (type.kind()) {
            case INT2, INT4, INT8 -> TypeKind.INT8;
            case TEXT, VARCHAR -> TypeKind.TEXT;
            default -> type.kind();
        };
    }
}

package io.quorate.sql.algebra;

import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.sql.algebra.Expr.And;
import io.quorate.sql.algebra.Expr.Call;
import io.quorate.sql.algebra.Expr.ColumnRef;
import io.quorate.sql.algebra.Expr.Constant;
import io.quorate.sql.algebra.Expr.Subquery;
import io.quorate.sql.function.SettingDependence;
import io.quorate.sql.function.Volatility;
import io.quorate.sql.type.CastContext;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.cast.Casts;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.IntUnaryOperator;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/// Walks and rewrites over expressions.
public final class Exprs {

    private Exprs() {}

    /// Rewrites from the leaves up: `mapping` sees each expression with its operands done.
    public static Expr rewrite(Expr expr, UnaryOperator<Expr> mapping) {
        List<Expr> children = expr.children();
        if (children.isEmpty()) {
            return mapping.apply(expr);
        }
        Cancellation.step();
        List<Expr> changed = new ArrayList<>(children.size());
        boolean different = false;
        for (Expr child : children) {
            Expr rewritten = rewrite(child, mapping);
            different |= rewritten != child;
            changed.add(rewritten);
        }
        return mapping.apply(different ? expr.withChildren(changed) : expr);
    }

    /// The same expression over a row in which slot `i` has become `mapping(i)`.
    public static Expr mapSlots(Expr expr, IntUnaryOperator mapping) {
        return rewrite(
                expr,
                each ->
                        each instanceof ColumnRef column
                                ? new ColumnRef(mapping.applyAsInt(column.slot()), column.type())
                                : each);
    }

    public static Expr shift(Expr expr, int by) {
        return by == 0 ? expr : mapSlots(expr, slot -> slot + by);
    }

    /// The expression with others in the place of columns, as if it stood below the projection that makes them.
    public static Expr replaceColumns(Expr expr, List<Expr> columns) {
        return rewrite(
                expr, each -> each instanceof ColumnRef column ? columns.get(column.slot()) : each);
    }

    /// Whether it or any operand is such; looks not into the queries of subqueries.
    public static boolean any(Expr expr, Predicate<Expr> predicate) {
        if (predicate.test(expr)) {
            return true;
        }
        for (Expr child : expr.children()) {
            Cancellation.step();
            if (any(child, predicate)) {
                return true;
            }
        }
        return false;
    }

    /// The slots of the row that it reads.
    public static BitSet slots(Expr expr) {
        BitSet slots = new BitSet();
        collectSlots(expr, slots);
        return slots;
    }

    private static void collectSlots(Expr expr, BitSet slots) {
        if (expr instanceof ColumnRef column) {
            slots.set(column.slot());
        }
        for (Expr child : expr.children()) {
            collectSlots(child, slots);
        }
    }

    /// Whether it has the same value for every row of one execution.
    public static boolean isRowless(Expr expr) {
        return !any(expr, each -> each instanceof ColumnRef) && !isVolatile(expr);
    }

    /// Whether computing it twice in one statement may give two answers, or repeats a side effect. An
    /// uncorrelated subquery runs once, so it is not volatile whatever it contains.
    public static boolean isVolatile(Expr expr) {
        return any(
                expr,
                each ->
                        callsItself(each, callee -> callee.volatility() == Volatility.VOLATILE)
                                || (each instanceof Subquery subquery
                                        && (subquery.initPlan() == 0
                                                || !subquery.arguments().isEmpty())
                                        && Rels.isVolatile(subquery.query())));
    }

    /// The key of the row that a `tid` names.
    public static Expr rowKey(Expr tid) {
        return new Expr.Cast(
                tid,
                SqlType.BYTEA,
                Check.present(
                        Casts.find(SqlType.TID, SqlType.BYTEA, CastContext.ASSIGNMENT),
                        "it is built in"),
                false);
    }

    /// Whether it matters that it is computed at all: it must be neither dropped nor computed ahead.
    public static boolean hasSideEffects(Expr expr) {
        return isVolatile(expr)
                || any(expr, each -> each instanceof Subquery subquery && subquery.initPlan() != 0);
    }

    /// Whether it has the same value for the same row in all sessions, for ever.
    public static boolean isImmutable(Expr expr) {
        return !any(
                expr,
                each ->
                        switch (each) {
                            case Expr.Cast cast ->
                                    cast.coercion().dependsOnSession()
                                            && (isOfSession(cast.type())
                                                    || isOfSession(cast.operand().type()))
                                            && !printsImmutably(cast);
                            case Subquery subquery -> true;
                            default ->
                                    callees(each).stream()
                                            .anyMatch(callee ->
                                                    callee.volatility() != Volatility.IMMUTABLE);
                        });
    }

    /// Whether the root of an expression calls such a function. Through a user's operator, ANY and NULLIF may call any function.
    public static boolean callsItself(Expr expr, Predicate<Callee> test) {
        if (expr instanceof Expr.Leaf) {
            return false;
        }
        if (expr instanceof Call call) {
            return test.test(call.callee());
        }
        for (Callee callee : callees(expr)) {
            if (test.test(callee)) {
                return true;
            }
        }
        return false;
    }

    /// Returns `value` with `unused` in a dead branch, where the binder sees its columns until the optimizer removes it.
    public static Expr withUnused(Expr value, Expr unused) {
        Expr never = Expr.Constant.nullOf(value.type());
        return new Expr.Case(
                List.of(Expr.Constant.TRUE, value, new Expr.IsNull(unused, false), never, never),
                value.type());
    }

    /// The functions and operators that the expression itself calls.
    public static List<Callee> callees(Expr expr) {
        return switch (expr) {
            case Call call -> List.of(call.callee());
            case Expr.IsDistinct distinct -> List.of(distinct.equality());
            case Expr.NullIf nullIf -> List.of(nullIf.equality());
            case Expr.InList list -> List.of(list.equality());
            case Expr.QuantifiedArray quantified -> List.of(quantified.operator());
            case Expr.CaseOf branches -> branches.equalities();
            case Expr.RowCompare compare -> compare.operators();
            case Subquery subquery -> subquery.comparisons();
            default -> List.of();
        };
    }

    private static boolean printsImmutably(Expr.Cast cast) {
        return cast.type().kind().isString()
                && SettingDependence.hasImmutableText(cast.operand().type());
    }

    /// Whether the text of values, or what they are in another type, depends on settings.
    private static boolean isOfSession(SqlType type) {
        return switch (type.kind()) {
            case DATE, TIME, TIMETZ, TIMESTAMP, TIMESTAMPTZ, INTERVAL, OID, ENUM -> true;
            case ARRAY, RANGE, MULTIRANGE -> {
                SqlType element = type.element();
                yield element != null && isOfSession(element);
            }
            default -> false;
        };
    }

    /// Whether it calls a user's function, which may run statements. Looks not into subqueries.
    public static boolean callsRoutine(Expr expr) {
        return any(expr, each -> callsItself(each, Callee::runsStatements));
    }

    public static boolean containsSubquery(Expr expr) {
        return any(expr, each -> each instanceof Subquery);
    }

    public static boolean isTrue(Expr expr) {
        return expr instanceof Constant constant && Boolean.TRUE.equals(constant.value());
    }

    /// The conditions that must all hold, without TRUE; empty where nothing is asked.
    public static List<Expr> conjuncts(Expr condition) {
        List<Expr> conjuncts = new ArrayList<>();
        collectConjuncts(condition, conjuncts);
        return conjuncts;
    }

    private static void collectConjuncts(Expr condition, List<Expr> conjuncts) {
        if (condition instanceof And and) {
            and.children().forEach(child -> collectConjuncts(child, conjuncts));
        } else if (!isTrue(condition)) {
            conjuncts.add(condition);
        }
    }

    /// All of them; TRUE for none.
    public static Expr and(List<Expr> conditions) {
        return switch (conditions.size()) {
            case 0 -> Constant.TRUE;
            case 1 -> conditions.getFirst();
            default -> new And(List.copyOf(conditions));
        };
    }

    /// Whether it evaluates to an iterator over a set: the call of such a function, with or without domain checks.
    public static boolean returnsSet(Expr expr) {
        return expr instanceof Expr.DomainValue domain
                ? returnsSet(domain.operand())
                : expr instanceof Expr.Call call && call.callee().returnsSet();
    }
}

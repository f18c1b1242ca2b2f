package io.quorate.sql.exec.expression;

import io.quorate.common.check.Check;
import io.quorate.common.memory.StatementMemory;
import io.quorate.sql.algebra.BoundStatement;
import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.Certainty;
import io.quorate.sql.algebra.EqualityList;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Expr.Constant;
import io.quorate.sql.algebra.Expr.Subquery;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.exec.runtime.Evaluator;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.runtime.GroupKey;
import io.quorate.sql.function.Implementation;
import io.quorate.sql.plan.PartialRead;
import io.quorate.sql.plan.Scalar;
import io.quorate.sql.plan.Subplan;
import io.quorate.sql.type.Coercion;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.ValueSize;
import io.quorate.sql.type.value.Datums;
import io.quorate.sql.vector.Column;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Compiles expressions to closures.
public final class ExpressionCompiler {
    /// Those of the expression that no subquery has taken yet, last first.
    private final List<Subplan> subplans;

    private final boolean hashesLists;

    private ExpressionCompiler(List<Subplan> subplans, boolean hashesLists) {
        this.hashesLists = hashesLists;
        this.subplans = subplans;
    }

    public static Evaluator evaluatorOf(Scalar scalar) {
        ExpressionCompiler compiler =
                new ExpressionCompiler(
                        new ArrayList<>(scalar.subplans().reversed()), scalar.hashesLists());
        return scalar.isFilter()
                        && scalar.expr() instanceof Expr.And and
                        && Exprs.callsRoutine(and)
                        && !and.children().contains(Constant.FALSE)
                ? Conditions.guarded(and, compiler.compileAll(and.children()))
                : compiler.compile(scalar.expr());
    }

    /// @param expr has no subqueries
    public static Evaluator evaluatorOf(Expr expr) {
        return new ExpressionCompiler(List.of(), true).compile(expr);
    }

    private Evaluator compile(Expr expr) {
        return switch (expr) {
            case Constant constant -> {
                Object value = constant.value();
                yield (frame, row) -> value;
            }
            case Expr.ColumnRef column -> {
                int slot = column.slot();
                yield Column.isNumber(column.type())
                        ? (frame, row) -> row[slot]
                        : new Selections.ColumnValue(slot);
            }
            case Expr.Correlated correlated -> {
                int index = correlated.index();
                yield (frame, row) -> frame.argument(index);
            }
            case Expr.Parameter parameter -> {
                int index = parameter.index();
                yield (frame, row) -> {
                    @Nullable Object[] values = frame.context().parameters();
                    if (index >= values.length) {
                        throw Expr.Parameter.undefined(index + 1);
                    }
                    return values[index];
                };
            }
            case Expr.Call call when Certainty.isNull(call) -> nullOf(call);
            case Expr.Call call -> call(call.callee(), arguments(call));
            case Expr.Cast cast -> cast(cast);
            case Expr.DomainValue domain ->
                    DomainChecks.evaluator(
                            domain,
                            compile(domain.operand()),
                            compileAll(
                                    domain.checks().stream()
                                            .map(BoundStatement.BoundCheck::condition)
                                            .toList()),
                            compileAll(
                                    domain.parts().stream()
                                            .map(Expr.DomainValue.PartCheck::check)
                                            .toList()));
            // The other parts do not matter, and are not looked at.
            case Expr.And and when and.children().contains(Expr.Constant.FALSE) ->
                    (frame, row) -> false;
            case Expr.Or or when or.children().contains(Expr.Constant.TRUE) -> (frame, row) -> true;
            case Expr.And and -> Conditions.and(compileAll(and.children()));
            case Expr.Or or -> or(or);
            case Expr.Not not -> Conditions.not(compile(not.operand()));
            case Expr.IsNull isNull ->
                    Conditions.isNull(
                            compile(isNull.operand()), isNull.negated(), isNull.operand().type());
            case Expr.IsTruth isTruth ->
                    Conditions.isTruth(
                            compile(isTruth.operand()), isTruth.truth(), isTruth.negated());
            case Expr.IsDistinct distinct ->
                    Conditions.isDistinct(
                            distinct.equality().implementation(),
                            compile(distinct.left()),
                            compile(distinct.right()),
                            distinct.negated());
            case Expr.InList list when Certainty.isNull(list) -> nullOf(list);
            case Expr.InList list -> inList(list);
            case Expr.QuantifiedArray quantified -> quantifiedArray(quantified);
            case Expr.RowCompare compare ->
                    Conditions.rowCompare(compare, compileAll(compare.children()));
            case Expr.Case branches -> new Selections.Case(compileAll(branches.children()));
            case Expr.CaseOf branches when Certainty.isNull(branches) -> (frame, row) -> null;
            case Expr.CaseOf branches -> branchesOf(branches, compileAll(branches.children()));
            case Expr.Coalesce coalesce -> new Selections.Coalesce(compileAll(coalesce.children()));
            case Expr.NullIf nullIf -> nullIf(nullIf);
            case Expr.Extreme extreme -> extreme(extreme, compileAll(extreme.children()));
            case Expr.ArrayOf array -> Composites.array(array, compileAll(array.children()));
            case Expr.Subscript subscript -> Composites.subscript(compileAll(subscript.children()));
            case Expr.Row row -> Composites.row(row, compileAll(row.children()));
            case Subquery subquery -> subquery(subquery);
            case Expr.PendingAggregate pending ->
                    throw Check.unreachable("an aggregate is a column when a plan is made");
            case Expr.PendingGrouping pending ->
                    throw Check.unreachable("GROUPING is a column when a plan is made");
            case Expr.PendingWindow pending ->
                    throw Check.unreachable("a window call is a column when a plan is made");
        };
    }

    /// An argument that only parameters decide, as in `a LIKE upper($1)`, is computed once for all rows.
    private Evaluator[] arguments(Expr.Call call) {
        Evaluator[] arguments = compileAll(call.children());
        for (int i = 0; i < arguments.length; i++) {
            Expr argument = call.children().get(i);
            if (!(argument instanceof Expr.Leaf)
                    && !(argument instanceof Expr.Cast cast && cast.coercion().isIdentity())
                    && Exprs.any(argument, each -> each instanceof Expr.Parameter)
                    && EqualityList.isFixed(argument)
                    && !Exprs.callsRoutine(argument)
                    && !Exprs.slots(call).isEmpty()) {
                arguments[i] = once(arguments[i]);
            }
        }
        return arguments;
    }

    private static Evaluator once(Evaluator evaluator) {
        Evaluator[] only = {evaluator};
        return (frame, row) ->
                frame.statement().kept(only, () -> Evaluator.all(only, frame, row))[0];
    }

    private Evaluator[] compileAll(List<Expr> expressions) {
        return expressions.stream().map(this::compile).toArray(Evaluator[]::new);
    }

    /// As PostgreSQL, which folds constants from the leaves up: what reads rows is not computed any
    /// more, what does not still is, for its errors.
    private Evaluator nullOf(Expr expr) {
        Evaluator[] constants =
                expr.children().stream()
                        .filter(Certainty::isComputedConstant)
                        .map(this::compile)
                        .toArray(Evaluator[]::new);
        return (frame, row) -> {
            Evaluator.all(constants, frame, row);
            return null;
        };
    }

    private Evaluator inList(Expr.InList list) {
        Evaluator[] children = compileAll(list.children());
        Evaluator hashed = hashesLists ? HashedLists.inList(list, children) : null;
        return hashed != null ? hashed : Conditions.inList(list, children);
    }

    private Evaluator quantifiedArray(Expr.QuantifiedArray expr) {
        Evaluator left = compile(expr.left());
        Evaluator array =
                hashesLists
                                && expr.array() instanceof Expr.Call call
                                && HashedLists.convertsTids(call)
                        ? HashedLists.convertedOnce(call, compile(call.children().getFirst()))
                        : compile(expr.array());
        Evaluator hashed = hashesLists ? HashedLists.quantifiedArray(expr, left, array) : null;
        return hashed != null ? hashed : Conditions.quantifiedArray(expr, left, array);
    }

    private Evaluator or(Expr.Or or) {
        EqualityList list = hashesLists ? EqualityList.of(or) : null;
        if (list == null) {
            return Conditions.or(compileAll(or.children()));
        }
        List<Evaluator> branches = new ArrayList<>();
        branches.add(
                HashedLists.lookup(
                        GroupKey.types(list.types()),
                        compileAll(list.operands()),
                        compileAll(list.values())));
        list.others().forEach(other -> branches.add(compile(other)));
        return Conditions.or(branches.toArray(Evaluator[]::new));
    }

    private Evaluator cast(Expr.Cast cast) {
        Coercion coercion = cast.coercion();
        Evaluator operand = compile(cast.operand());
        if (coercion.isIdentity()) {
            return operand;
        }
        if (cast.operand() instanceof Constant constant && !coercion.dependsOnSession()) {
            // A constant that does not fit fails when it is computed, not before.
            Evaluator folded = Folding.tryFold(constant.value(), coercion);
            if (folded != null) {
                return folded;
            }
        }
        return (frame, row) -> coerced(coercion, operand.evaluate(frame, row), frame);
    }

    private Evaluator nullIf(Expr.NullIf nullIf) {
        Evaluator left = compile(nullIf.left());
        Evaluator right = compile(nullIf.right());
        Implementation equality = nullIf.equality().implementation();
        return (frame, row) -> {
            Object value = left.evaluate(frame, row);
            Object other = right.evaluateBeside(value, frame, row);
            if (value == null || other == null) {
                return value;
            }
            Object equal = equality.call(frame.call(), new Object[] {value, other});
            return Boolean.TRUE.equals(equal) ? null : value;
        };
    }

    private Evaluator subquery(Subquery subquery) {
        Evaluator[] left = compileAll(subquery.left());
        Evaluator[] arguments = compileAll(subquery.arguments());
        for (int i = subplans.size() - 1; i >= 0; i--) {
            if (subplans.get(i).subquery() == subquery) {
                return new SubqueryEvaluator(subplans.remove(i), left, arguments);
            }
        }
        throw Check.unreachable("every subquery that can be evaluated has a plan");
    }

    private static Evaluator call(Callee callee, Evaluator[] arguments) {
        PartialRead partial = PartialRead.of(callee);
        if (partial == null) {
            return call(callee.implementation(), arguments);
        }
        arguments[0] = arguments[0].leavingUnread();
        return call(partial.around(callee.implementation()), arguments);
    }

    private static Evaluator call(Implementation implementation, Evaluator[] arguments) {
        switch (arguments.length) {
            case 1 -> {
                Evaluator only = arguments[0];
                return (frame, row) ->
                        implementation.call(frame.call(), new Object[] {only.evaluate(frame, row)});
            }
            case 2 -> {
                Evaluator left = arguments[0];
                Evaluator right = arguments[1];
                return (frame, row) -> {
                    Object first = left.evaluate(frame, row);
                    Object second =
                            ValueSize.estimate(first) < StatementMemory.LARGE_BYTES
                                    ? right.evaluate(frame, row)
                                    : right.evaluateBeside(first, frame, row);
                    return implementation.call(frame.call(), new Object[] {first, second});
                };
            }
            default -> {
                return (frame, row) ->
                        implementation.call(frame.call(), Evaluator.all(arguments, frame, row));
            }
        }
    }

    private static Evaluator branchesOf(Expr.CaseOf expr, Evaluator[] children) {
        List<Callee> equalities = expr.equalities();
        List<@Nullable Coercion> coercions = expr.coercions();
        return (frame, row) -> {
            Object operand = children[0].evaluate(frame, row);
            int last = children.length - 1;
            for (int i = 1; i < last; i += 2) {
                int branch = i / 2;
                Object left = coerced(coercions.get(branch), operand, frame);
                Object equal =
                        equalities
                                .get(branch)
                                .implementation()
                                .call(
                                        frame.call(),
                                        new Object[] {
                                            left, children[i].evaluateBeside(operand, frame, row)
                                        });
                if (Boolean.TRUE.equals(equal)) {
                    return children[i + 1].evaluateBeside(operand, frame, row);
                }
            }
            return children[last].evaluateBeside(operand, frame, row);
        };
    }

    private static Evaluator extreme(Expr.Extreme expr, Evaluator[] children) {
        SqlType type = expr.type();
        int sign = expr.greatest() ? 1 : -1;
        return (frame, row) -> {
            Object best = null;
            for (Evaluator child : children) {
                Object value = child.evaluateBeside(best, frame, row);
                if (value != null
                        && (best == null || sign * Datums.compare(type, value, best) > 0)) {
                    best = value;
                }
            }
            return best;
        };
    }

    private static @Nullable Object coerced(
            @Nullable Coercion coercion, @Nullable Object value, Frame frame) {
        if (coercion == null || value == null) {
            return value;
        }
        SessionFormat format =
                coercion.dependsOnSession() ? frame.call().format() : SessionFormat.DEFAULT;
        return coercion.apply(value, format);
    }
}

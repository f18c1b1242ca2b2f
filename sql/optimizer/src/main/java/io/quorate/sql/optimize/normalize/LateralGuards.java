package io.quorate.sql.optimize.normalize;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.GuardedConditions;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.algebra.Rel.JoinKind;
import io.quorate.sql.algebra.Rels;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Places conditions before the lateral functions and subqueries that they guard, wherever they are
/// written. Queries depend on that for their errors and side effects, so it is not optional.
///
/// - A conjunct on the left side of a lateral join filters that side, even if it is volatile.
/// - A conjunct on the right side moves into the subquery.
/// - The outputs of a simple subquery move above an inner join, where only those that are read are
///   computed.
///
/// As in PostgreSQL, the ON of a left join does not keep a left row from the function.
final class LateralGuards {
    private LateralGuards() {}

    /// Rewrites one query. Its subqueries and lateral sides are rewritten when they are planned.
    static Rel placed(Rel rel) {
        if (!hasLateral(rel)) {
            return rel;
        }
        Rel same = rel.withInputs(rel.inputs().stream().map(LateralGuards::placed).toList());
        return switch (same) {
            case Rel.Filter filter -> filtered(filter.input(), filter.condition());
            case Rel.Join join -> withOnPlaced(join);
            case Rel.Lateral lateral -> withOutputsAbove(withOnPlaced(lateral));
            default -> same;
        };
    }

    private static boolean hasLateral(Rel rel) {
        return rel instanceof Rel.Lateral
                || rel.inputs().stream().anyMatch(LateralGuards::hasLateral);
    }

    private static Rel filtered(Rel input, Expr condition) {
        Rel rel = input;
        List<Expr> above = new ArrayList<>();
        for (Expr conjunct : withCommonGuards(condition, input)) {
            Rel guarded = tryPlace(rel, conjunct);
            if (guarded == null) {
                above.add(conjunct);
            } else {
                rel = guarded;
            }
        }
        return above.isEmpty() ? rel : new Rel.Filter(rel, Exprs.and(above));
    }

    /// Returns the conjuncts of a condition, and what all branches of an OR require of the left side
    /// of an inner lateral join, if they differ only in their values. [Disjunctions] cannot factor
    /// that out in a cached plan, where equal literals are different parameters.
    private static List<Expr> withCommonGuards(Expr condition, Rel rel) {
        List<Expr> conjuncts = Exprs.conjuncts(condition);
        if (rel instanceof Rel.Lateral lateral && lateral.kind() == JoinKind.INNER) {
            int width = lateral.left().types().size();
            for (Expr conjunct : Exprs.conjuncts(condition)) {
                Expr guard = Disjunctions.restriction(conjunct, slots -> slots.length() <= width);
                if (guard != null
                        && Exprs.slots(conjunct).length() > width
                        && guard.children().stream()
                                        .map(LateralGuards::withoutValues)
                                        .distinct()
                                        .count()
                                == 1) {
                    conjuncts.add(guard);
                }
            }
        }
        return conjuncts;
    }

    private static Expr withoutValues(Expr expr) {
        return Exprs.rewrite(
                expr,
                each ->
                        each instanceof Expr.Constant || each instanceof Expr.Parameter
                                ? Expr.Constant.nullOf(each.type())
                                : each);
    }

    /// Applies a conjunct at a lateral join inside a relation. Returns null if it guards none.
    private static @Nullable Rel tryPlace(Rel rel, Expr conjunct) {
        if (Exprs.slots(conjunct).isEmpty() || !hasLateral(rel)) {
            return null;
        }
        return switch (rel) {
            case Rel.Lateral lateral -> tryPlaceAt(lateral, conjunct);
            case Rel.Filter filter -> withInput(rel, tryPlace(filter.input(), conjunct));
            case Rel.Project project when passesOn(project, Exprs.slots(conjunct)) ->
                    withInput(
                            rel,
                            tryPlace(
                                    project.input(),
                                    Exprs.replaceColumns(conjunct, project.expressions())));
            case Rel.Join join ->
                    tryPlaceInSide(
                            join,
                            conjunct,
                            join.kind() == JoinKind.INNER || join.kind() == JoinKind.LEFT,
                            join.kind() == JoinKind.INNER || join.kind() == JoinKind.RIGHT);
            default -> null;
        };
    }

    private static @Nullable Rel withInput(Rel rel, @Nullable Rel input) {
        return input == null ? null : rel.withInputs(List.of(input));
    }

    private static boolean passesOn(Rel.Project project, BitSet slots) {
        return slots.stream()
                .allMatch(slot -> project.expressions().get(slot) instanceof Expr.ColumnRef);
    }

    private static Rel.@Nullable Join tryPlaceInSide(
            Rel.Join join, Expr conjunct, boolean mayFilterLeft, boolean mayFilterRight) {
        int width = join.left().types().size();
        BitSet slots = Exprs.slots(conjunct);
        Rel left = join.left();
        Rel right = join.right();
        if (mayFilterLeft && slots.length() <= width) {
            left = tryPlace(left, conjunct);
        } else if (mayFilterRight && slots.nextSetBit(0) >= width) {
            right = tryPlace(right, Exprs.shift(conjunct, -width));
        } else {
            return null;
        }
        return left == null || right == null
                ? null
                : new Rel.Join(join.kind(), left, right, join.condition(), join.isExplicit());
    }

    private static @Nullable Rel tryPlaceAt(Rel.Lateral lateral, Expr conjunct) {
        int width = lateral.left().types().size();
        if (lateral.kind() == JoinKind.LEFT && NullRejection.of(conjunct).length() > width) {
            Rel inner =
                    new Rel.Lateral(
                            JoinKind.INNER,
                            lateral.left(),
                            lateral.right(),
                            lateral.arguments(),
                            lateral.condition());
            return filtered(placed(inner), conjunct);
        }
        if (Exprs.slots(conjunct).length() <= width) {
            return lateral.kind() == JoinKind.INNER || lateral.kind() == JoinKind.LEFT
                    ? withLeftFiltered(lateral, conjunct)
                    : null;
        }
        return lateral.kind() == JoinKind.INNER ? tryPlaceInRight(lateral, conjunct) : null;
    }

    private static Rel.Lateral withLeftFiltered(Rel.Lateral lateral, Expr conjunct) {
        Rel left = tryPlace(lateral.left(), conjunct);
        return (Rel.Lateral)
                lateral.withInputs(List.of(left != null ? left : and(lateral.left(), conjunct)));
    }

    private static Rel and(Rel rel, Expr conjunct) {
        if (!(rel instanceof Rel.Filter filter)) {
            return new Rel.Filter(rel, conjunct);
        }
        List<Expr> conjuncts = Exprs.conjuncts(filter.condition());
        conjuncts.add(conjunct);
        return new Rel.Filter(filter.input(), Exprs.and(conjuncts));
    }

    private static Rel withOnPlaced(Rel.Join written) {
        JoinKind kind = written.kind();
        Rel.Join join = written;
        List<Expr> shared = new ArrayList<>();
        for (Expr conjunct : Exprs.conjuncts(written.condition())) {
            Rel.Join guarded =
                    tryPlaceInSide(
                            join,
                            conjunct,
                            kind == JoinKind.INNER || kind == JoinKind.RIGHT,
                            kind == JoinKind.INNER || kind == JoinKind.LEFT);
            if (guarded == null) {
                shared.add(conjunct);
            } else {
                join = guarded;
            }
        }
        return new Rel.Join(kind, join.left(), join.right(), Exprs.and(shared), join.isExplicit());
    }

    private static Rel.Lateral withOnPlaced(Rel.Lateral written) {
        int width = written.left().types().size();
        Rel.Lateral lateral = written;
        List<Expr> shared = new ArrayList<>();
        for (Expr conjunct : withCommonGuards(written.condition(), written)) {
            BitSet slots = Exprs.slots(conjunct);
            Rel.Lateral guarded = null;
            if (slots.length() > width) {
                guarded = tryPlaceInRight(lateral, conjunct);
            } else if (lateral.kind() == JoinKind.INNER
                    && (!slots.isEmpty() || !Exprs.isVolatile(conjunct))) {
                guarded = withLeftFiltered(lateral, conjunct);
            }
            if (guarded == null) {
                shared.add(conjunct);
            } else {
                lateral = guarded;
            }
        }
        return new Rel.Lateral(
                lateral.kind(),
                lateral.left(),
                lateral.right(),
                lateral.arguments(),
                Exprs.and(shared));
    }

    /// Filters the subquery of a lateral join, which gets the left columns as further arguments.
    /// Returns null if the conjunct can spare it no computation.
    private static Rel.@Nullable Lateral tryPlaceInRight(Rel.Lateral lateral, Expr conjunct) {
        int width = lateral.left().types().size();
        Rel source = sourceOf(lateral.right());
        if (Exprs.hasSideEffects(conjunct)
                || source instanceof Rel.Limit
                || (Exprs.slots(conjunct).nextSetBit(0) < width && !isSimple(source))
                || !computes(lateral.right())) {
            return null;
        }
        List<Expr> arguments = new ArrayList<>(lateral.arguments());
        UnaryOperator<Expr> inside =
                each -> {
                    if (each instanceof Expr.ColumnRef column && column.slot() >= width) {
                        return Exprs.shift(column, -width);
                    }
                    if (each instanceof Expr.ColumnRef || each instanceof Expr.Correlated) {
                        if (!arguments.contains(each)) {
                            arguments.add(each);
                        }
                        return new Expr.Correlated(arguments.indexOf(each), each.type());
                    }
                    return each;
                };
        Rel right = belowOutputs(lateral.right(), Exprs.rewrite(conjunct, inside));
        return new Rel.Lateral(
                lateral.kind(), lateral.left(), right, arguments, lateral.condition());
    }

    /// Keeps the projections on top, where decorrelation expects them.
    private static Rel belowOutputs(Rel query, Expr conjunct) {
        return query instanceof Rel.Project project
                        && project.expressions().stream().noneMatch(Exprs::hasSideEffects)
                ? new Rel.Project(
                        belowOutputs(
                                project.input(),
                                Exprs.replaceColumns(conjunct, project.expressions())),
                        project.expressions())
                : and(query, conjunct);
    }

    /// The relation below all projections and filters.
    private static Rel sourceOf(Rel query) {
        return query instanceof Rel.Project || query instanceof Rel.Filter
                ? sourceOf(query.inputs().getFirst())
                : query;
    }

    /// Whether a query with this source has only a select list, FROM and WHERE.
    private static boolean isSimple(Rel source) {
        return source instanceof Rel.Leaf
                || source instanceof Rel.SecuredScan
                || source instanceof Rel.Join
                || source instanceof Rel.Lateral;
    }

    /// Whether a query computes values that may fail, which a filter above it could spare.
    private static boolean computes(Rel query) {
        return switch (query) {
            case Rel.Lateral _ -> true;
            case Rel.Leaf _ -> false;
            default ->
                    (!(query instanceof Rel.Filter || query instanceof Rel.Join)
                                    && Rels.expressions(query).stream()
                                            .anyMatch(LateralGuards::mayFail))
                            || query.inputs().stream().anyMatch(LateralGuards::computes);
        };
    }

    /// As [GuardedConditions#mayFail], where the arguments count as columns.
    private static boolean mayFail(Expr expr) {
        return GuardedConditions.mayFail(
                Exprs.rewrite(
                        expr,
                        each ->
                                each instanceof Expr.Correlated
                                        ? new Expr.ColumnRef(0, each.type())
                                        : each));
    }

    /// Moves the select list of a simple subquery above its join, if an output may fail.
    private static Rel withOutputsAbove(Rel.Lateral lateral) {
        if (!(lateral.right() instanceof Rel.Project project)
                || !isSimple(sourceOf(project))
                || project.expressions().stream().noneMatch(LateralGuards::mayFail)
                || !project.expressions().stream().allMatch(LateralGuards::isMovable)
                || !lateral.arguments().stream().allMatch(LateralGuards::isMovable)) {
            return lateral;
        }
        boolean isOneRow =
                project.input() instanceof Rel.Values values
                        && values.types().isEmpty()
                        && values.rows().size() == 1;
        if (lateral.kind() != JoinKind.INNER
                && !(lateral.kind() == JoinKind.LEFT
                        && isOneRow
                        && Exprs.isTrue(lateral.condition()))) {
            return lateral;
        }
        List<Expr> outputs = new ArrayList<>();
        for (SqlType type : lateral.left().types()) {
            outputs.add(new Expr.ColumnRef(outputs.size(), type));
        }
        int width = outputs.size();
        List<Expr> read = new ArrayList<>();
        UnaryOperator<Expr> outside =
                each ->
                        switch (each) {
                            case Expr.ColumnRef _ ->
                                    Exprs.shift(LateSubqueries.carried(each, read), width);
                            case Expr.Correlated argument ->
                                    lateral.arguments().get(argument.index());
                            default -> each;
                        };
        project.expressions().forEach(output -> outputs.add(Exprs.rewrite(output, outside)));
        Expr condition = Exprs.replaceColumns(lateral.condition(), outputs);
        return new Rel.Project(
                isOneRow
                        ? filtered(lateral.left(), condition)
                        : new Rel.Lateral(
                                JoinKind.INNER,
                                lateral.left(),
                                new Rel.Project(project.input(), read),
                                lateral.arguments(),
                                condition),
                outputs);
    }

    private static boolean isMovable(Expr expr) {
        return !Exprs.hasSideEffects(expr) && !Exprs.containsSubquery(expr);
    }
}

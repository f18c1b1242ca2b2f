package io.quorate.sql.optimize.normalize;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.GuardedConditions;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.algebra.Rels;
import io.quorate.sql.algebra.SortKey;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Moves the volatile output columns of a query block above its ORDER BY and DISTINCT ON, so that they are
/// computed in the order of the result and not for rows beyond LIMIT. Sort keys stay below. Stable outputs move too,
/// unless a key is volatile, so that they see the effects of the outputs to their left.
///
/// This is semantics, not optimization. It must see the binder's tree, where the projection directly under a
/// sort is the select list of the same block.
public final class VolatileOutputs {
    private VolatileOutputs() {}

    /// Subqueries and lateral sides are rewritten when they are planned.
    static Rel postponed(Rel rel) {
        Rel top = rel instanceof Rel.Distinct distinct ? distinct.input() : rel;
        if (top instanceof Rel.Sort sort
                && sort.input() instanceof Rel.Project project
                && isVolatile(project)) {
            return split(
                    withGuarded(project),
                    sort.keys(),
                    rel instanceof Rel.Distinct distinct ? distinct.slots() : List.of());
        }
        List<Rel> inputs = rel.inputs();
        Rel done =
                inputs.isEmpty()
                        ? rel
                        : rel.withInputs(inputs.stream().map(VolatileOutputs::postponed).toList());
        return switch (done) {
            case Rel.Limit limit when limit.offset() == null -> lowered(limit);
            case Rel.Filter filter -> filtered(filter.input(), filter.condition());
            default -> done;
        };
    }

    /// Returns outputs with the expressions of their input in place of its columns, if one that may
    /// fail is read conditionally, as by CASE. Otherwise returns null.
    public static @Nullable List<Expr> withGuarded(List<Expr> outputs, List<Expr> input) {
        Predicate<Expr> isGuard =
                each ->
                        (each instanceof Expr.Case
                                        || each instanceof Expr.CaseOf
                                        || each instanceof Expr.Coalesce
                                        || each instanceof Expr.And
                                        || each instanceof Expr.Or)
                                && Exprs.slots(each).stream()
                                        .mapToObj(input::get)
                                        .anyMatch(GuardedConditions::mayFail);
        return outputs.stream().anyMatch(each -> Exprs.any(each, isGuard))
                        && input.stream().noneMatch(Exprs::hasSideEffects)
                ? outputs.stream().map(each -> Exprs.replaceColumns(each, input)).toList()
                : null;
    }

    private static Rel.Project withGuarded(Rel.Project project) {
        if (!(project.input() instanceof Rel.Project view)) {
            return project;
        }
        List<Expr> outputs = withGuarded(project.expressions(), view.expressions());
        return outputs == null ? project : withGuarded(new Rel.Project(view.input(), outputs));
    }

    /// A condition on the other columns of a subquery or view is applied before its volatile outputs.
    private static Rel filtered(Rel input, Expr condition) {
        if (!hasVolatileOutputs(input)) {
            return new Rel.Filter(input, condition);
        }
        List<Expr> below = new ArrayList<>();
        List<Expr> above = new ArrayList<>();
        for (Expr conjunct : Exprs.conjuncts(condition)) {
            Expr moved =
                    input instanceof Rel.Project project
                            ? Exprs.replaceColumns(conjunct, project.expressions())
                            : conjunct;
            if (Exprs.isVolatile(moved)) {
                above.add(conjunct);
            } else {
                below.add(moved);
            }
        }
        Rel rel =
                below.isEmpty()
                        ? input
                        : input.withInputs(
                                List.of(filtered(input.inputs().getFirst(), Exprs.and(below))));
        return above.isEmpty() ? rel : new Rel.Filter(rel, Exprs.and(above));
    }

    private static boolean hasVolatileOutputs(Rel rel) {
        return switch (rel) {
            case Rel.Project project -> isVolatile(project) || hasVolatileOutputs(project.input());
            case Rel.Sort sort -> hasVolatileOutputs(sort.input());
            default -> false;
        };
    }

    private static Rel split(Rel.Project project, List<SortKey> keys, List<Integer> distinctOn) {
        List<Expr> below = new ArrayList<>(project.expressions());
        List<Expr> above = new ArrayList<>();
        List<Integer> keySlots = new ArrayList<>(distinctOn);
        keys.forEach(key -> keySlots.add(key.slot()));
        boolean hasVolatileKey = keySlots.stream().map(below::get).anyMatch(Exprs::isVolatile);
        for (Expr output : project.expressions()) {
            int slot = above.size();
            boolean moves = hasVolatileKey ? Exprs.isVolatile(output) : !Exprs.isImmutable(output);
            if (keySlots.contains(slot) || !moves) {
                above.add(new Expr.ColumnRef(slot, output.type()));
            } else {
                below.set(slot, Expr.Constant.nullOf(output.type()));
                above.add(
                        Exprs.rewrite(
                                output,
                                each ->
                                        each instanceof Expr.ColumnRef
                                                ? LateSubqueries.carried(each, below)
                                                : each));
            }
        }
        Rel sorted = new Rel.Sort(new Rel.Project(postponed(project.input()), below), keys);
        return new Rel.Project(
                distinctOn.isEmpty() ? sorted : new Rel.Distinct(sorted, distinctOn), above);
    }

    /// Puts a limit back on its sort, which then keeps only the top rows. Not with OFFSET: the outputs of
    /// skipped rows are computed.
    private static Rel lowered(Rel.Limit limit) {
        List<Rel.Project> projections = new ArrayList<>();
        Rel rel = limit.input();
        while (rel instanceof Rel.Project project) {
            projections.addFirst(project);
            rel = project.input();
        }
        if (!(rel instanceof Rel.Sort) || projections.stream().noneMatch(Rels::isVolatile)) {
            return limit;
        }
        rel = limit.withInputs(List.of(rel));
        for (Rel.Project project : projections) {
            rel = project.withInputs(List.of(rel));
        }
        return rel;
    }

    private static boolean isVolatile(Rel.Project project) {
        return project.expressions().stream().anyMatch(Exprs::isVolatile);
    }
}

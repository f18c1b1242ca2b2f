package io.quorate.sql.optimize.normalize;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.algebra.SortKey;
import java.util.ArrayList;
import java.util.List;

/// Moves the correlated subqueries and the calls of users' functions in a select list above its ORDER BY where a LIMIT
/// follows, so that they run only for the rows that are returned. Sort keys stay below.
final class LateSubqueries {
    private LateSubqueries() {}

    static Rel postponed(Rel rel) {
        return postponed(rel, false);
    }

    /// @param isLimited whether a LIMIT reads the relation's rows one by one
    private static Rel postponed(Rel rel, boolean isLimited) {
        boolean limitsInput =
                rel instanceof Rel.Limit limit
                        ? limit.limit() != null
                        : isLimited && (rel instanceof Rel.Project || rel instanceof Rel.LockRows);
        boolean changed = false;
        List<Rel> inputs = new ArrayList<>();
        for (Rel input : rel.inputs()) {
            inputs.add(postponed(input, limitsInput));
            changed |= inputs.getLast() != input;
        }
        Rel same = changed ? rel.withInputs(inputs) : rel;
        return isLimited
                        && same instanceof Rel.Sort sort
                        && sort.input() instanceof Rel.Project project
                ? split(sort, project)
                : same;
    }

    private static Rel split(Rel.Sort sort, Rel.Project project) {
        List<Expr> below = new ArrayList<>();
        List<Expr> above = new ArrayList<>();
        boolean moved = false;
        for (Expr output : project.expressions()) {
            int slot = above.size();
            if (isCostly(output) && sort.keys().stream().noneMatch(key -> key.slot() == slot)) {
                moved = true;
                above.add(
                        Exprs.rewrite(
                                output,
                                each ->
                                        each instanceof Expr.ColumnRef
                                                ? carried(each, below)
                                                : each));
            } else {
                above.add(new Expr.ColumnRef(below.size(), output.type()));
                below.add(output);
            }
        }
        if (!moved) {
            return sort;
        }
        List<SortKey> keys =
                sort.keys().stream()
                        .map(key -> key.withSlot(((Expr.ColumnRef) above.get(key.slot())).slot()))
                        .toList();
        return new Rel.Project(new Rel.Sort(new Rel.Project(project.input(), below), keys), above);
    }

    private static boolean isCostly(Expr output) {
        return Exprs.any(
                        output,
                        each ->
                                (each instanceof Expr.Subquery
                                                || (each instanceof Expr.Call call
                                                        && call.callee().isUserDefined()))
                                        && !Exprs.slots(each).isEmpty())
                && !Exprs.hasSideEffects(output);
    }

    /// Passes an input column through the sort.
    static Expr carried(Expr column, List<Expr> below) {
        if (!below.contains(column)) {
            below.add(column);
        }
        return new Expr.ColumnRef(below.indexOf(column), column.type());
    }
}

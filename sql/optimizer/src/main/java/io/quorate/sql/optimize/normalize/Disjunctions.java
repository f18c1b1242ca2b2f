package io.quorate.sql.optimize.normalize;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Finds in conditions joined by OR what can be asked earlier: `a AND b OR a AND c` is `a AND (b OR c)`, by which
/// tables can be joined, and a table that every branch asks something need not give rows that no branch wants.
/// PostgreSQL does both (`find_duplicate_ors`, `extract_restriction_or_clauses`).
public final class Disjunctions {
    private Disjunctions() {}

    /// The relation with such conditions in its filters and joins.
    static Rel factored(Rel rel) {
        List<Rel> inputs = rel.inputs();
        Rel same =
                inputs.isEmpty()
                        ? rel
                        : rel.withInputs(inputs.stream().map(Disjunctions::factored).toList());
        return same instanceof Rel.Filter
                        || same instanceof Rel.SecuredScan
                        || same instanceof Rel.Join
                        || same instanceof Rel.Lateral
                ? same.mapExpressions(Disjunctions::factored)
                : same;
    }

    private static Expr factored(Expr condition) {
        if (!Exprs.any(condition, each -> each instanceof Expr.Or)) {
            return condition;
        }
        List<Expr> factored = new ArrayList<>();
        for (Expr conjunct : Exprs.conjuncts(condition)) {
            factored.addAll(conjunct instanceof Expr.Or or ? parts(or) : List.of(conjunct));
        }
        return Exprs.and(factored);
    }

    /// What all branches ask, then what is left of them.
    private static List<Expr> parts(Expr.Or or) {
        List<List<Expr>> branches = branches(or);
        List<Expr> parts = new ArrayList<>();
        for (Expr conjunct : branches.getFirst()) {
            if (!Exprs.isVolatile(conjunct)
                    && branches.stream().allMatch(branch -> branch.contains(conjunct))
                    && !parts.contains(conjunct)) {
                parts.add(conjunct);
            }
        }
        if (parts.isEmpty()) {
            return List.of(or);
        }
        branches.forEach(branch -> branch.removeAll(parts));
        if (branches.stream().noneMatch(List::isEmpty)) {
            parts.add(or.withChildren(branches.stream().map(Exprs::and).toList()));
        }
        return parts;
    }

    private static List<List<Expr>> branches(Expr.Or or) {
        List<List<Expr>> branches = new ArrayList<>();
        for (Expr branch : or.children()) {
            if (branch instanceof Expr.Or inner) {
                branches.addAll(branches(inner));
            } else {
                branches.add(Exprs.conjuncts(branch));
            }
        }
        return branches;
    }

    /// What must hold for some columns, whatever the others are; null if that is nothing.
    ///
    /// @param are whether these slots, at least one, are all among the columns
    public static @Nullable Expr restriction(Expr condition, Predicate<BitSet> are) {
        if (!(condition instanceof Expr.Or or)) {
            return null;
        }
        List<Expr> restrictions = new ArrayList<>();
        for (List<Expr> branch : branches(or)) {
            List<Expr> own = new ArrayList<>();
            for (Expr conjunct : branch) {
                BitSet slots = Exprs.slots(conjunct);
                if (!slots.isEmpty()
                        && are.test(slots)
                        && !Exprs.isVolatile(conjunct)
                        && !Exprs.containsSubquery(conjunct)) {
                    own.add(conjunct);
                }
            }
            if (own.isEmpty()) {
                return null;
            }
            restrictions.add(Exprs.and(own));
        }
        return or.withChildren(restrictions);
    }
}

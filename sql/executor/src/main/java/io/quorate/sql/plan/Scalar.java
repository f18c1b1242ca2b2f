package io.quorate.sql.plan;

import io.quorate.sql.algebra.Expr;
import java.util.List;

/// A scalar expression in a plan, with the plans of its subqueries. Compared by identity: the executor
/// finds its compiled form by it.
public final class Scalar {
    private final Expr expr;
    private final List<Subplan> subplans;
    private final boolean hashesLists;
    private final boolean isFilter;

    Scalar(Expr expr, List<Subplan> subplans, boolean hashesLists, boolean isFilter) {
        this.isFilter = isFilter;
        this.hashesLists = hashesLists;
        this.expr = expr;
        this.subplans = List.copyOf(subplans);
    }

    /// @param expr has no subqueries
    public static Scalar of(Expr expr) {
        return new Scalar(expr, List.of(), true, false);
    }

    public Expr expr() {
        return expr;
    }

    /// Whether its long lists and arrays are searched by a hash table.
    public boolean hashesLists() {
        return hashesLists;
    }

    /// Whether it selects rows, by conjuncts whose order the planner chose.
    public boolean isFilter() {
        return isFilter;
    }

    /// One for each subquery that can be evaluated, from left to right, and after those in its operands.
    public List<Subplan> subplans() {
        return subplans;
    }
}

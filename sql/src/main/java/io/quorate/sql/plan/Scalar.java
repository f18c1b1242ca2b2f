package io.quorate.sql.plan;

import io.quorate.sql.algebra.Expr;
import java.util.List;

/// A scalar expression in a plan, with the plans of its subqueries. Compared by identity: the executor
/// finds its compiled form by it.
public final class Scalar {
    private final Expr expr;
    private final List<Subplan> subplans;
    private final boolean hashesLists;

    Scalar(Expr expr, List<Subplan> subplans, boolean hashesLists) {
        this.hashesLists = hashesLists;
        this.expr = expr;
        this.subplans = List.copyOf(subplans);
    }

    /// @param expr has no subqueries
    public static Scalar of(Expr expr) {
        return new Scalar(expr, List.of(), true);
    }

    public Expr expr() {
        return expr;
    }

    /// Whether its long lists and arrays are searched by a hash table.
    public boolean hashesLists() {
        return hashesLists;
    }

    /// One for each subquery that can be evaluated, from left to right, and after those in its operands.
    public List<Subplan> subplans() {
        return subplans;
    }
}

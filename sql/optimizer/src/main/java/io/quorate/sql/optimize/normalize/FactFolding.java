package io.quorate.sql.optimize.normalize;

import io.quorate.sql.algebra.BoundStatement;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/// Removes from a statement with parameters what folding would remove if they were constants. The result is right for
/// all values of which the same [Fact]s hold.
public final class FactFolding {
    private final ConstantFolding folding;
    private int factsUsed;

    private FactFolding(Predicate<Fact> facts) {
        folding =
                new ConstantFolding(fact -> {
                    boolean holds = facts.test(fact);
                    factsUsed += holds ? 1 : 0;
                    return holds;
                });
    }

    /// The facts that would simplify a statement. The simplified one may have further ones.
    public static Set<Fact> usefulFacts(BoundStatement statement) {
        Set<Fact> asked = new LinkedHashSet<>();
        apply(
                statement,
                fact -> {
                    asked.add(fact);
                    return false;
                });
        return asked;
    }

    public static BoundStatement apply(BoundStatement statement, Predicate<Fact> facts) {
        return statement.mapQueries(new FactFolding(facts)::query);
    }

    private Rel query(Rel query) {
        Rel folded = relation(query);
        int before = factsUsed;
        Rel marked = ExcludedBranches.marked(folded, folding);
        return factsUsed == before ? folded : marked;
    }

    private Rel relation(Rel rel) {
        List<Rel> inputs = new ArrayList<>();
        for (Rel input : rel.inputs()) {
            inputs.add(relation(input));
        }
        Rel same = rel.withInputs(inputs);
        return switch (same) {
            case Rel.Change change -> new Rel.Change(change.statement().mapQueries(this::query));
            case Rel.Filter _, Rel.Join _ -> same.mapExpressions(this::condition);
            case Rel.Lateral lateral ->
                    new Rel.Lateral(
                            lateral.kind(),
                            lateral.left(),
                            query(lateral.right()),
                            lateral.arguments().stream().map(this::value).toList(),
                            condition(lateral.condition()));
            case Rel.Values _ -> same.mapExpressions(this::cell);
            default -> same.mapExpressions(this::value);
        };
    }

    /// A cell of VALUES reads no column, so the branches that it does not take run nothing. Folding them would need a plan for each
    /// combination of the rows' branches.
    private Expr cell(Expr expr) {
        return switch (expr) {
            case Expr.Leaf _ -> expr;
            case Expr.Case _, Expr.CaseOf _, Expr.Coalesce _, Expr.Cast _, Expr.DomainValue _ ->
                    expr.withChildren(expr.children().stream().map(this::cell).toList());
            default -> value(expr);
        };
    }

    private Expr condition(Expr expr) {
        return folded(expr, folding::condition);
    }

    private Expr value(Expr expr) {
        return folded(expr, folding::simplified);
    }

    private Expr folded(Expr written, UnaryOperator<Expr> how) {

        Expr expr =
                Exprs.rewrite(
                        written,
                        each ->
                                each instanceof Expr.Subquery subquery
                                        ? subquery.withQuery(
                                                query(subquery.query()), subquery.type())
                                        : each);
        if (!Exprs.any(expr, FactFolding::mayHaveFacts)) {
            return expr;
        }
        int before = factsUsed;
        Expr folded = how.apply(expr);
        return factsUsed == before ? expr : keepingTables(folded, expr);
    }

    private static boolean mayHaveFacts(Expr expr) {
        return expr instanceof Expr.Parameter
                || (expr instanceof Expr.Subquery subquery
                        && subquery.query() instanceof Rel.Limit);
    }

    /// A statement also locks the tables of subqueries that never run. So those stay in a dead branch until the query is planned.
    private static Expr keepingTables(Expr folded, Expr original) {
        return subqueries(folded) == subqueries(original) || Exprs.returnsSet(original)
                ? folded
                : new Expr.Case(List.of(Expr.Constant.TRUE, folded, original), original.type());
    }

    private static int subqueries(Expr expr) {
        int count = expr instanceof Expr.Subquery ? 1 : 0;
        for (Expr child : expr.children()) {
            count += subqueries(child);
        }
        return count;
    }
}

package io.quorate.sql.optimize.normalize;

import io.quorate.sql.algebra.BoundStatement;
import io.quorate.sql.algebra.EqualityList;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Expr.Constant;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.algebra.Rels;
import java.util.Collection;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Puts values in the place of parameters.
public final class Parameters {
    private Parameters() {}

    public static boolean occurIn(Expr expr) {
        return Exprs.any(expr, each -> each instanceof Expr.Parameter);
    }

    /// Whether parameters decide its value, and nothing else does.
    public static boolean decide(Expr expr) {
        return occurIn(expr) && EqualityList.isFixed(expr) && !Exprs.callsRoutine(expr);
    }

    /// The expression with the values of one run, folded.
    public static Expr folded(Expr expr, @Nullable Object[] values) {
        return ConstantFolding.fold(Exprs.rewrite(expr, constants(values)));
    }

    /// The expression with the [expected][Expr.Parameter#expected] values, folded. For estimates only.
    public static Expr expected(Expr expr) {
        if (!Exprs.any(
                expr,
                each -> each instanceof Expr.Parameter parameter && parameter.expected() != null)) {
            return expr;
        }
        return ConstantFolding.fold(
                Exprs.rewrite(
                        expr,
                        each ->
                                each instanceof Expr.Parameter(_, _, Constant value)
                                                && value != null
                                        ? value
                                        : each));
    }

    /// Replaces a parameter with its value.
    public static UnaryOperator<Expr> constants(@Nullable Object[] values) {
        return each ->
                each instanceof Expr.Parameter parameter
                        ? new Constant(values[parameter.index()], parameter.type())
                        : each;
    }

    /// Rewrites the expressions of a statement's queries, from the leaves up.
    public static BoundStatement rewrite(BoundStatement statement, UnaryOperator<Expr> mapping) {
        UnaryOperator<Rel> inRelation =
                rel ->
                        rel instanceof Rel.Change change
                                ? new Rel.Change(rewrite(change.statement(), mapping))
                                : rel.mapExpressions(expr -> Exprs.rewrite(expr, mapping));
        return statement.mapQueries(query -> Rels.rewrite(query, inRelation));
    }

    /// Visits the relations that [#rewrite] reaches.
    public static void walk(BoundStatement statement, Consumer<Rel> visitor) {
        Consumer<Rel> inRelation =
                rel -> {
                    if (rel instanceof Rel.Change change) {
                        walk(change.statement(), visitor);
                    } else {
                        visitor.accept(rel);
                    }
                };
        statement.mapQueries(query -> {
            Rels.walk(query, inRelation);
            return query;
        });
    }

    /// Adds those in an expression, without those in the queries of its subqueries.
    public static void collect(Expr expr, Collection<? super Expr.Parameter> found) {
        if (expr instanceof Expr.Parameter parameter) {
            found.add(parameter);
        }
        expr.children().forEach(child -> collect(child, found));
    }
}

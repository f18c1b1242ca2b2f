package io.quorate.sql.stored;

import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.catalog.TypeVersions;
import io.quorate.sql.function.resolve.Functions;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Node;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.parse.ast.TableExpression;
import io.quorate.sql.parse.ast.Trees;

/// Keeps a definition out of the catalog while a node of cluster version 2 may have to bind it and could not: that node
/// would fail every statement that needs the definition.
public final class DefinitionVersions {
    private DefinitionVersions() {}

    /// Throws 0A000 if the tree uses a function, operator, type or syntax that came after version 2.
    public static void requireVersionTwo(Node tree, Resolution resolution, Functions functions) {
        Trees.walk(
                tree,
                node -> {
                    Expr value = resolution.values.get(node);
                    if (value != null) {
                        requireRoutines(value, functions);
                        TypeVersions.check(value.type());
                    }
                    if (node instanceof TableExpression.TableFunction function
                            && function.call() instanceof Expression.Cast) {
                        throw TypeVersions.clusterTooOld("CAST in FROM");
                    }
                    if (node instanceof Expression.ColumnReference column
                            && BoundSql.columnIndex(column.last()) >= 0) {
                        throw TypeVersions.clusterTooOld("a row of columns with the same name");
                    }
                    if (node instanceof Query query && query.withTies()) {
                        throw TypeVersions.clusterTooOld("WITH TIES");
                    }
                });
    }

    /// Those of the node itself; its operands are nodes of their own.
    private static void requireRoutines(Expr value, Functions functions) {
        switch (value) {
            case Expr.DomainValue domain -> requireRoutines(domain.operand(), functions);
            case Expr.Call call -> require(call.callee(), functions);
            case Expr.QuantifiedArray any -> require(any.operator(), functions);
            case Expr.Subquery query ->
                    query.comparisons().forEach(each -> require(each, functions));
            case Expr.PendingAggregate aggregate
                    when functions.isAfterVersionTwo(aggregate.call().function().oid()) ->
                    throw TypeVersions.clusterTooOld(
                            "function " + aggregate.call().function().name());
            default -> {}
        }
    }

    private static void require(Callee callee, Functions functions) {
        if (functions.isAfterVersionTwo(callee.oid())) {
            throw TypeVersions.clusterTooOld(
                    (callee.operator() == null ? "function " : "operator ") + callee);
        }
    }
}

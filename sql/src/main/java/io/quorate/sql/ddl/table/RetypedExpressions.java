package io.quorate.sql.ddl.table;

import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.bind.DefinitionBinder;
import io.quorate.sql.catalog.CheckDescriptor;
import io.quorate.sql.catalog.ColumnDescriptor;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Node;
import io.quorate.sql.parse.ast.Trees;
import io.quorate.sql.parse.print.AstPrinter;
import io.quorate.sql.stored.BoundSql;
import io.quorate.sql.type.encoding.TypeText;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;

/// Fits a table's stored expressions to new column types. An expression that is no longer valid gets the casts
/// that were implicit under the old types, as in PostgreSQL. If that fails too, its constants are read again as
/// literals, so that `CHECK (state <> 'closed')` survives a change from text to an enum, which PostgreSQL refuses.
final class RetypedExpressions {
    private RetypedExpressions() {}

    static TableDescriptor fit(TableDescriptor before, TableDescriptor after, DdlSession session) {
        DefinitionBinder binder = session.definitions();
        List<CheckDescriptor> checks = new ArrayList<>(after.checks());
        checks.replaceAll(check ->
                check.withExpression(
                        fit(
                                check.expressionSql(),
                                before,
                                tree -> binder.check(tree, after),
                                session)));
        List<ColumnDescriptor> columns = new ArrayList<>();
        for (ColumnDescriptor column : after.columns()) {
            String sql = column.defaultSql();
            if (sql != null && column.isHidden()) {
                sql =
                        fit(
                                sql,
                                before,
                                tree -> {
                                    session.typeOfIndexed(tree, false, after);
                                    return binder.key(tree, false, after);
                                },
                                session);
            }
            columns.add(column.withDefault(sql));
        }
        return after.change().checks(checks).columns(columns).build();
    }

    private static String fit(
            String sql,
            TableDescriptor before,
            Function<Expression, String> bind,
            DdlSession session) {
        Expression stored = Parser.parseExpression(sql);
        try {
            return bind.apply(stored);
        } catch (QuorateException mismatch) {
            List<Supplier<Expression>> alternatives =
                    List.of(
                            () ->
                                    Parser.parseExpression(
                                            AstPrinter.expression(
                                                    session.definitions().deparse(sql, before))),
                            () -> Trees.rewrite(stored, node -> asLiteral(node, session)));
            for (Supplier<Expression> alternative : alternatives) {
                try {
                    return bind.apply(alternative.get());
                } catch (QuorateException again) {
                    mismatch.addSuppressed(again);
                }
            }
            throw mismatch;
        }
    }

    private static Node asLiteral(Node node, DdlSession session) {
        if (!(BoundSql.read(node) instanceof BoundSql.Value value)) {
            return node;
        }
        Expr.Constant constant = value.decode(session.changes().known());
        return new Expression.StringLiteral(
                TypeText.encode(
                        constant.type(),
                        Objects.requireNonNull(constant.value()),
                        session.format()),
                0);
    }
}

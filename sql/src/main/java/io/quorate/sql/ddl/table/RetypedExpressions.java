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
import io.quorate.sql.stored.BoundSql;
import io.quorate.sql.type.encoding.TypeText;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;

/// Fits a table's stored expressions to new column types. Constants keep their types where the expression
/// stays valid. Otherwise they are read again as literals, so that `CHECK (state <> 'closed')` survives a
/// change from text to an enum, which PostgreSQL refuses.

final class RetypedExpressions {
    private RetypedExpressions() {}

    static TableDescriptor fit(TableDescriptor after, DdlSession session) {
        DefinitionBinder binder = session.definitions();
        List<CheckDescriptor> checks = new ArrayList<>(after.checks());
        checks.replaceAll(check ->
                check.withExpression(
                        fit(check.expressionSql(), tree -> binder.check(tree, after), session)));
        List<ColumnDescriptor> columns = new ArrayList<>();
        for (ColumnDescriptor column : after.columns()) {
            String sql = column.defaultSql();
            if (sql != null && column.isHidden()) {
                sql =
                        fit(
                                sql,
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

    private static String fit(String sql, Function<Expression, String> bind, DdlSession session) {
        Expression stored = Parser.parseExpression(sql);
        try {
            return bind.apply(stored);
        } catch (QuorateException mismatch) {
            try {
                return bind.apply(Trees.rewrite(stored, node -> asLiteral(node, session)));
            } catch (QuorateException again) {
                mismatch.addSuppressed(again);
                throw mismatch;
            }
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

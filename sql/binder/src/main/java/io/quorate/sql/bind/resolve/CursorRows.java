package io.quorate.sql.bind.resolve;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.DeclaredType;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.bind.scope.Errors;
import io.quorate.sql.bind.scope.Scope;
import io.quorate.sql.catalog.part.VersionColumn;
import io.quorate.sql.function.Volatility;
import io.quorate.sql.nested.Variables;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.parse.ast.TableExpression;
import io.quorate.sql.type.SqlType;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Binds both ends of WHERE CURRENT OF. A cursor's query returns the `ctid` of each updatable table after its own columns, and
/// the change looks for the row with that key.
public final class CursorRows {
    /// The name of those columns, which no statement can write.
    public static final String COLUMN_NAME = "";

    private static final int CURRENT_OF_OID = -998_002;

    private CursorRows() {}

    /// Prepares the binding of a cursor's query. It is updatable if it locks rows or reads a single table.
    public static void track(Query query, Binding binding) {
        if (query.body() instanceof Query.Select select
                && select.distinct() == null
                && select.groupBy() == null
                && (!query.locking().isEmpty()
                        || (select.from().size() == 1
                                && select.from().getFirst()
                                        instanceof TableExpression.TableReference))) {
            binding.trackRowsOf(query);
        }
    }

    /// The further columns of a tracked query that is not grouped.
    public static List<Scope.Column> columns(Query query, Scope scope) {
        return scope.tables().stream()
                .filter(table -> query.locking().isEmpty() || table.keySlot() >= 0)
                .flatMap(table -> Stream.ofNullable(ctidOf(table)))
                .toList();
    }

    public static OutputColumn describe(Scope.Column ctid) {
        return new OutputColumn(
                COLUMN_NAME, SqlType.TID, ctid.tableOid(), ctid.number(), DeclaredType.PLAIN);
    }

    /// The condition, for a change of the first table in scope.
    public static Expr condition(Expression.CurrentOf current, Scope scope, Binding binding) {
        Scope.Column ctid = ctidOf(scope.tables().getFirst());
        if (ctid == null) {
            throw Errors.error(
                    ErrorCode.FEATURE_NOT_SUPPORTED,
                    "WHERE CURRENT OF on a view is not implemented",
                    0);
        }
        Expr name = nameOf(current, binding);
        Callee currentRow =
                new Callee(
                        CURRENT_OF_OID,
                        "current_of",
                        null,
                        List.of(name.type(), SqlType.OID),
                        SqlType.BYTEA,
                        false,
                        false,
                        Volatility.STABLE,
                        (context, arguments) -> {
                            if (!(arguments[0] instanceof String cursor)) {
                                throw new QuorateException(
                                        ErrorCode.UNDEFINED_OBJECT,
                                        "cursor variable \"" + current.cursor() + "\" is null");
                            }
                            return context.currentRowKey(cursor, ctid.tableOid());
                        });
        Expr key =
                new Expr.Call(
                        currentRow, List.of(name, new Expr.Constant(ctid.tableOid(), SqlType.OID)));
        return new OperatorBinder(binding, new Coercer(binding))
                .infix("=", Exprs.rowKey(ctid.expr()), key, current.position());
    }

    /// The value of a cursor variable of that name, or else the name itself.
    private static Expr nameOf(Expression.CurrentOf current, Binding binding) {
        Variables variables = binding.parameters().variables();
        Variables.Variable variable =
                variables == null ? null : variables.find(List.of(current.cursor()), false);
        return variable != null && variable.type().sameTypeAs(SqlType.REFCURSOR)
                ? binding.parameters().reference(variable)
                : new Expr.Constant(current.cursor(), SqlType.TEXT);
    }

    private static Scope.@Nullable Column ctidOf(Scope.Table table) {
        return table.hidden().stream()
                .filter(column -> column.number() == VersionColumn.CTID.id())
                .findFirst()
                .orElse(null);
    }
}
